package io.murmuration.consensus.internal.node;

import io.murmuration.consensus.GroupAdmin;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.exchange.Response;
import io.murmuration.consensus.group.FrozenGroup;
import io.murmuration.consensus.group.GroupImage;
import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.consensus.machine.FeatureLevel;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Reads the state of an application's group from its leader, part by part. */
final class RemoteState {

    private final String name;
    private final GroupClient group;
    private final String leader;
    private final List<byte[]> parts = new ArrayList<>();
    private long offset;

    private RemoteState(String name, GroupClient group, String leader) {
        this.name = name;
        this.group = group;
        this.leader = leader;
    }

    /** The state has every command that was acknowledged before this call. */
    static CompletionStage<FrozenGroup> read(String name, GroupClient group) {
        return new GroupAdmin(group)
                .status()
                .thenCompose(status -> new RemoteState(name, group, leaderOf(status)).next(0));
    }

    private static String leaderOf(GroupStatus status) {
        return status.replicas().stream()
                .map(GroupStatus.ReplicaStatus::address)
                .filter(each -> each.replica() == status.leader() && each.level() >= FeatureLevel.PARKED_GROUPS)
                .map(ReplicaAddress::endpoint)
                .findFirst()
                .orElseThrow(() -> CoordinationException.refused(
                        Reason.UNSUPPORTED, "the leader of the group runs an earlier release"));
    }

    private CompletionStage<FrozenGroup> next(long index) {
        long from = offset;
        return group.body(
                        (core, deadline, now) ->
                                core.askAt(leader, id -> new Request.CopyState(id, index, from), deadline, now),
                        done -> done)
                .thenCompose(this::take);
    }

    private CompletionStage<FrozenGroup> take(Response.Done done) {
        ByteBuffer body = ByteBuffer.wrap(done.body());
        long term = body.getLong();
        long version = body.getLong();
        long bytes = body.getLong();
        byte[] part = new byte[body.remaining()];
        body.get(part);
        parts.add(part);
        offset += part.length;
        return offset < bytes
                ? next(done.index())
                : CompletableFuture.completedStage(
                        new FrozenGroup(name, done.index(), term, version, GroupImage.chunks(parts)));
    }
}
