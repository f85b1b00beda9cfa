package io.murmuration.etcd.internal.cluster;

import akka.actor.typed.ActorSystem;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.GroupAdmin;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.store.MemberNotes;
import io.murmuration.etcd.internal.call.Code;
import io.murmuration.etcd.internal.call.EtcdCall;
import io.murmuration.etcd.internal.call.EtcdException;
import io.murmuration.etcd.internal.call.Headers;
import io.murmuration.etcd.internal.call.Methods;
import io.murmuration.etcd.internal.proto.Member;
import io.murmuration.etcd.internal.proto.MemberAddRequest;
import io.murmuration.etcd.internal.proto.MemberAddResponse;
import io.murmuration.etcd.internal.proto.MemberListRequest;
import io.murmuration.etcd.internal.proto.MemberListResponse;
import io.murmuration.etcd.internal.proto.MemberPromoteRequest;
import io.murmuration.etcd.internal.proto.MemberPromoteResponse;
import io.murmuration.etcd.internal.proto.MemberRemoveRequest;
import io.murmuration.etcd.internal.proto.MemberRemoveResponse;
import io.murmuration.etcd.internal.proto.MemberUpdateRequest;
import io.murmuration.etcd.internal.proto.MemberUpdateResponse;
import io.murmuration.membership.Membership;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * etcd's Cluster service. Nodes join by themselves here and the autopilot seats them, so adding a
 * member only notes that it may come.
 */
public final class ClusterService {

    private static final Pattern PEER_URL = Pattern.compile("https?://([\\w.-]+|\\[[0-9a-fA-F:.]+]):\\d{1,5}");

    /** How long a list waits for the leader, before it shows what this node knows. */
    private static final Duration LEADER_PATIENCE = Duration.ofSeconds(1);

    private final Coordination coordination;
    private final OwnNode node;
    private final Membership membership;
    private final Headers headers;

    public ClusterService(ActorSystem<?> system, OwnNode node, Headers headers) {
        coordination = Coordination.get(system);
        this.node = node;
        membership = Membership.get(system);
        this.headers = headers;
    }

    public void addTo(Methods methods) {
        String name = "etcdserverpb.Cluster/Member";
        String path = "cluster/member/";
        methods.unary(name + "List", path + "list", MemberListRequest.getDefaultInstance(), this::list);
        methods.unary(name + "Add", path + "add", MemberAddRequest.getDefaultInstance(), this::add);
        methods.unary(name + "Update", path + "update", MemberUpdateRequest.getDefaultInstance(), this::update);
        methods.unary(name + "Remove", path + "remove", MemberRemoveRequest.getDefaultInstance(), this::remove);
        methods.unary(name + "Promote", path + "promote", MemberPromoteRequest.getDefaultInstance(), this::promote);
    }

    private CompletionStage<MemberListResponse> list(EtcdCall call, MemberListRequest request) {
        InetAddress local = call.link().localAddress();
        return (request.getLinearizable() ? agreed() : known())
                .thenApply(members -> MemberListResponse.newBuilder()
                        .setHeader(headers.plain())
                        .addAllMembers(members.all().stream()
                                .map(each -> ClientUrl.seenAt(local, each))
                                .toList())
                        .build());
    }

    /** Returns the members as a majority has them. */
    private CompletionStage<Members> agreed() {
        return membersOf(coordination.admin(), membership);
    }

    static CompletionStage<Members> membersOf(GroupAdmin admin, Membership membership) {
        return admin.notes(ReadMode.LINEARIZABLE)
                .thenCompose(notes -> admin.status().thenApply(group -> new Members(group, membership.view(), notes)));
    }

    /** Does the same if the leader answers soon; else returns those that this node knows. */
    private CompletionStage<Members> known() {
        return node.view().thenCompose(own -> {
            Supplier<CompletionStage<Members>> local = () -> coordination
                    .admin()
                    .within(LEADER_PATIENCE)
                    .notes(Headers.NEAREST)
                    .handle((notes, failure) ->
                            new Members(own.group(), membership.view(), failure == null ? notes : Map.of()));
            return own.leader() == 0
                    ? local.get()
                    : membersOf(coordination.admin().within(LEADER_PATIENCE), membership)
                            .exceptionallyCompose(failure -> local.get());
        });
    }

    private CompletionStage<MemberAddResponse> add(EtcdCall call, MemberAddRequest request) {
        Member added = Member.newBuilder()
                .setID(ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE))
                .addAllPeerURLs(checked(request.getPeerURLsList()))
                .setIsLearner(request.getIsLearner())
                .build();
        return changed(members -> note(call, members, added))
                .thenApply(all -> MemberAddResponse.newBuilder()
                        .setHeader(headers.plain())
                        .setMember(added)
                        .addAllMembers(all)
                        .build());
    }

    private CompletionStage<MemberUpdateResponse> update(EtcdCall call, MemberUpdateRequest request) {
        List<String> urls = checked(request.getPeerURLsList());
        return changed(members -> {
                    Member before = find(members, request.getID());
                    Member after = before.toBuilder()
                            .clearPeerURLs()
                            .addAllPeerURLs(urls)
                            .build();
                    if (before.getName().isEmpty() || members.hasUrlOf(after)) {
                        return note(call, members, after);
                    } else if (!before.equals(after)) {
                        throw refused("a node publishes its own address: restart it with the new one");
                    }
                    return CompletableFuture.completedFuture(null);
                })
                .thenApply(all -> MemberUpdateResponse.newBuilder()
                        .setHeader(headers.plain())
                        .addAllMembers(all)
                        .build());
    }

    private CompletionStage<MemberRemoveResponse> remove(EtcdCall call, MemberRemoveRequest request) {
        GroupAdmin admin = call.coordination().admin();
        long id = request.getID();
        return changed(members -> {
                    Member member = find(members, id);
                    if (member.getName().isEmpty()) {
                        return admin.note(id, "");
                    }
                    ReplicaAddress replica = members.replica(id)
                            .orElseThrow(
                                    () -> refused("the node has no replica, and is listed while it runs: stop it"));
                    // A node that runs would join again, unless it removes its replica itself.
                    boolean leaves = members.isLive(replica.node())
                            && members.group().replicas().size() > 1;
                    return explained(
                            leaves ? admin.decommission(replica) : admin.remove(id),
                            "re-configuration failed due to not enough started members");
                })
                .thenApply(all -> MemberRemoveResponse.newBuilder()
                        .setHeader(headers.plain())
                        .addAllMembers(all)
                        .build());
    }

    private CompletionStage<MemberPromoteResponse> promote(EtcdCall call, MemberPromoteRequest request) {
        String behind = "can only promote a learner member which is in sync with leader";
        long id = request.getID();
        return changed(members -> {
                    if (!find(members, id).getIsLearner()) {
                        throw EtcdException.server(Code.FAILED_PRECONDITION, "can only promote a learner member");
                    }
                    return explained(call.coordination().admin().promote(id), behind);
                })
                .thenApply(all -> MemberPromoteResponse.newBuilder()
                        .setHeader(headers.plain())
                        .addAllMembers(all)
                        .build());
    }

    /** Makes a change, and returns the members after it. */
    private CompletionStage<List<Member>> changed(Function<Members, CompletionStage<Void>> change) {
        return agreed().thenCompose(change).thenCompose(done -> agreed()).thenApply(Members::all);
    }

    private static CompletionStage<Void> note(EtcdCall call, Members members, Member member) {
        if (members.hasUrlOf(member)) {
            throw EtcdException.server(Code.FAILED_PRECONDITION, "Peer URLs already exists");
        }
        return call.coordination().admin().note(member.getID(), Members.noteOf(member));
    }

    private static Member find(Members members, long id) {
        return members.find(id).orElseThrow(() -> EtcdException.server(Code.NOT_FOUND, "member not found"));
    }

    /** Gives etcd's text to the group's refusal of a change. */
    private static CompletionStage<Void> explained(CompletionStage<Void> change, String text) {
        return change.exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                failure.getCause() instanceof CoordinationException why && why.reason() == Reason.CHANGE_REFUSED
                        ? EtcdException.server(Code.FAILED_PRECONDITION, text)
                        : failure));
    }

    private static EtcdException refused(String why) {
        return new EtcdException(Code.FAILED_PRECONDITION, "murmuration: " + why);
    }

    /** Returns peer URLs in order. Each has a scheme, a host and a port, and nothing else. */
    private static List<String> checked(List<String> urls) {
        long length = urls.stream().mapToLong(url -> url.length() + 1L).sum();
        if (urls.isEmpty()
                || length > MemberNotes.NOTE_BYTES / 2
                || !urls.stream().map(String::strip).allMatch(PEER_URL.asMatchPredicate())) {
            throw EtcdException.server(Code.INVALID_ARGUMENT, "given member URLs are invalid");
        }
        return urls.stream().map(String::strip).sorted().distinct().toList();
    }
}
