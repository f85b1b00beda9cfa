package io.murmuration.consensus;

import akka.annotation.InternalApi;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Outcome;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.autopilot.GroupCalls;
import io.murmuration.consensus.exchange.AutopilotReport;
import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.exchange.Response;
import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.consensus.internal.node.GroupBootstrap;
import io.murmuration.consensus.machine.FeatureLevel;
import io.murmuration.consensus.machine.QuietTimes;
import io.murmuration.consensus.store.MemberNotes;
import io.murmuration.consensus.store.QuietMessages;
import io.murmuration.consensus.store.StoreCodec;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongFunction;
import java.util.stream.IntStream;

/** Status and members of a group. Thread-safe; fails as {@link Kv} does. */
public final class GroupAdmin {

    /**
     * While this key is in the store, the autopilot is paused; the value says why. It is an
     * ordinary key: it can be watched, or bound to a lease so that the pause ends with its owner.
     */
    public static final String AUTOPILOT_PAUSED = GroupCalls.PAUSE;

    private static final int WHY_CHARACTERS_MOST = 200;

    private final GroupClient groupClient;

    @InternalApi
    public GroupAdmin(GroupClient groupClient) {
        this.groupClient = groupClient;
    }

    /** Returns the same group with another deadline for each call. */
    public GroupAdmin within(Duration deadline) {
        return new GroupAdmin(groupClient.within(deadline));
    }

    /** Returns the status of the group, from its leader. */
    public CompletionStage<GroupStatus> status() {
        return status("");
    }

    /**
     * Returns the status of the group from the replica at this endpoint, with or without a leader.
     */
    public CompletionStage<GroupStatus> status(String endpoint) {
        return groupClient
                .ask((core, deadline, now) -> core.askAt(endpoint, Request.DescribeGroup::new, deadline, now))
                .thenApply(response -> {
                    if (response instanceof Response.Group group) {
                        return group.status();
                    }
                    throw unexpected();
                });
    }

    /** Transfers leadership to a replica. Completed when the transfer has started. */
    public CompletionStage<Void> transfer(long replica) {
        return ask("", id -> new Request.TransferLeader(id, replica));
    }

    /**
     * Adds a replica as a learner, or updates its address. The autopilot promotes it once it has
     * caught up, while there are fewer voters than wanted.
     */
    public CompletionStage<Void> add(ReplicaAddress replica) {
        return ask("", id -> new Request.AddReplica(id, replica));
    }

    /** Makes a learner a voter. */
    public CompletionStage<Void> promote(long replica) {
        return ask("", id -> new Request.PromoteReplica(id, replica));
    }

    /** Removes a replica permanently. Rejected if that would leave no live majority. */
    public CompletionStage<Void> remove(long replica) {
        return ask("", id -> new Request.RemoveReplica(id, replica));
    }

    /**
     * Changes roles in one configuration change: a learner that has caught up becomes a voter, a
     * voter becomes a learner, and a replica is removed permanently. 0 leaves a part out. Rejected
     * if the voters before or after the change lack a majority that is reachable and has caught up.
     * Also rejected if it concerns the leader, which must transfer leadership first.
     */
    public CompletionStage<Void> reseat(long promote, long demote, long remove) {
        return ask("", id -> new Request.Reseat(id, promote, demote, remove));
    }

    /**
     * Makes another node, or this one, remove its replicas from all groups permanently, as {@link
     * Coordination#decommission} does. Afterwards it can be stopped.
     * If it restarts, it joins again.
     *
     * @param node the address of its replica
     * @return completed when the replicas are removed. Fails if no other replica could take over,
     *     and with {@link Reason#UNSUPPORTED} if the node runs an older release
     */
    public CompletionStage<Void> decommission(ReplicaAddress node) {
        if (node.level() < FeatureLevel.DECOMMISSION) {
            return CompletableFuture.failedFuture(CoordinationException.refused(
                    Reason.UNSUPPORTED,
                    "node '" + node.node() + "' runs a release that cannot be decommissioned by request: upgrade it, "
                            + "or stop it, then remove its replica"));
        }
        // The request names no node, and another one may have taken the address.
        return status(node.endpoint())
                .thenCompose(there -> isOther(there, node)
                        ? CompletableFuture.<Void>failedStage(CoordinationException.refused(
                                Reason.CHANGE_REFUSED,
                                "another node than '" + node.node() + "' runs at " + node.endpoint()
                                        + ": remove the replica of a node that is gone"))
                        : ask(node.endpoint(), Request.Decommission::new));
    }

    private static boolean isOther(GroupStatus there, ReplicaAddress node) {
        return there.replica() != node.replica()
                && there.replicas().stream()
                        .map(GroupStatus.ReplicaStatus::address)
                        .noneMatch(each ->
                                each.replica() == there.replica() && each.node().equals(node.node()));
    }

    /** Sets the note about a member id, or deletes it if the text is empty. Takes no revision. */
    @InternalApi
    public CompletionStage<Void> note(long member, String text) {
        return groupClient
                .command(() -> MemberNotes.encode(member, text), StoreCodec::decodeRevision)
                .thenApply(revision -> null);
    }

    /** Returns all notes by their member ids. */
    @InternalApi
    public CompletionStage<SortedMap<Long, String>> notes(ReadMode mode) {
        return groupClient.query(mode, MemberNotes::encodeQuery, MemberNotes::decode);
    }

    /** Returns for how long the store still waits for the holders of a former cluster. */
    @InternalApi
    public CompletionStage<QuietTimes> quietTimes(ReadMode mode) {
        return groupClient.query(mode, QuietMessages::encodeQuery, QuietMessages::decode);
    }

    /** Ends that wait, and returns what was left of it. Needs the right to change replicas. */
    @InternalApi
    public CompletionStage<QuietTimes> endQuietTimes() {
        return groupClient.command(QuietMessages::encodeEnd, QuietMessages::decode);
    }

    /**
     * Returns the groups of applications that run on some node, and have no leader. One that runs
     * nowhere may be out of use.
     *
     * @param answer how long the leader of a group may take, and after it the other replicas
     */
    @InternalApi
    public CompletionStage<List<String>> leaderless(Duration answer) {
        return GroupBootstrap.founded(store()).thenCompose(names -> {
            List<CompletableFuture<Boolean>> lack = names.stream()
                    .map(name -> lacksLeader(new GroupAdmin(groupClient.of(name).within(answer))))
                    .map(CompletionStage::toCompletableFuture)
                    .toList();
            return all(lack)
                    .thenApply(lacks -> IntStream.range(0, names.size())
                            .filter(lacks::get)
                            .mapToObj(names::get)
                            .toList());
        });
    }

    private CompletionStage<Boolean> lacksLeader(GroupAdmin group) {
        return group.status()
                .thenApply(led -> false)
                .exceptionallyCompose(silent -> status().thenCompose(store -> all(store.replicas().stream()
                                .map(node -> group.status(node.address().endpoint())
                                        .handle((there, none) -> Optional.ofNullable(there))
                                        .toCompletableFuture())
                                .toList()))
                        .thenApply(views -> views.stream().anyMatch(Optional::isPresent)
                                && views.stream()
                                        .flatMap(Optional::stream)
                                        .allMatch(view -> view.leader() == 0 || !view.quorum())));
    }

    private static <T> CompletionStage<List<T>> all(List<CompletableFuture<T>> answers) {
        return CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> answers.stream().map(CompletableFuture::join).toList());
    }

    /** Returns the latest report of the autopilot, which manages the voters. */
    public CompletionStage<AutopilotReport> autopilot() {
        return groupClient
                .ask((core, deadline, now) -> core.ask(Request.DescribeAutopilot::new, deadline, now))
                .thenApply(response -> {
                    if (response instanceof Response.Autopilot autopilot) {
                        return autopilot.report();
                    }
                    throw unexpected();
                });
    }

    private static CoordinationException unexpected() {
        return new CoordinationException(
                Outcome.NOT_DONE, Reason.UNSUPPORTED, "the response has an unexpected type", 0);
    }

    /**
     * Pauses the autopilot of all groups until {@link #resumeAutopilot}, whichever node leads. It
     * continues to observe, and {@link #autopilot()} reports what it would do.
     *
     * @param why shown to operators; 1 to 200 characters
     */
    public CompletionStage<Void> pauseAutopilot(String why) {
        if (why.isBlank() || why.length() > WHY_CHARACTERS_MOST) {
            throw new IllegalArgumentException(
                    "the reason must have 1 to " + WHY_CHARACTERS_MOST + " characters, not " + why.length());
        }
        return store().put(AUTOPILOT_PAUSED, why).thenApply(revision -> null);
    }

    /** Ends the pause of the autopilot. */
    public CompletionStage<Void> resumeAutopilot() {
        return store().delete(AUTOPILOT_PAUSED).thenApply(deleted -> null);
    }

    private Kv store() {
        return new Kv(groupClient.of(Coordination.STORE));
    }

    private CompletionStage<Void> ask(String endpoint, LongFunction<Request> request) {
        return groupClient
                .ask((core, deadline, now) -> core.askAt(endpoint, request, deadline, now))
                .thenApply(done -> null);
    }
}
