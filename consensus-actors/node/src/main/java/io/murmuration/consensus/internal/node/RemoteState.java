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
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Reads the state of an application's group from its leader, part by part. */
final class RemoteState {

    private static final Duration PAUSE = Duration.ofMillis(100);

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

    /**
     * Returns a state with every command that was acknowledged before this call. It begins again
     * if a copy is interrupted, for as long as the group has a leader.
     *
     * @param own what the node has, which may be enough beside a leader of an earlier release
     */
    static CompletionStage<FrozenGroup> read(
            String name, GroupClient group, @Nullable FrozenGroup own, BooleanSupplier isOver) {
        return new GroupAdmin(group).status().thenCompose(status -> {
            ReplicaAddress leader = leaderOf(status);
            if (leader.level() < FeatureLevel.PARKED_GROUPS) {
                if (own == null || !status.quorum() || own.index() < status.commitIndex()) {
                    throw CoordinationException.refused(Reason.UNSUPPORTED, "its leader runs an earlier release");
                }
                return CompletableFuture.completedStage(own);
            }
            return new RemoteState(name, group, leader.endpoint()).next(0).exceptionallyCompose(failure -> {
                if (isOver.getAsBoolean() || GroupClient.reasonOf(failure).reason() == Reason.UNSUPPORTED) {
                    return CompletableFuture.failedStage(failure);
                }
                CompletableFuture<Boolean> later = new CompletableFuture<>();
                group.timing().after(PAUSE, () -> later.complete(true));
                return later.thenCompose(now -> read(name, group, own, isOver));
            });
        });
    }

    private static ReplicaAddress leaderOf(GroupStatus status) {
        return status.replicas().stream()
                .map(GroupStatus.ReplicaStatus::address)
                .filter(each -> each.replica() == status.leader())
                .findFirst()
                .orElseThrow(() -> CoordinationException.refused(Reason.UNAVAILABLE, "it has no leader"));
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
