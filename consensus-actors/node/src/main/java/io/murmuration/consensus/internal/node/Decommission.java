package io.murmuration.consensus.internal.node;

import akka.actor.typed.ActorSystem;
import io.murmuration.consensus.GroupAdmin;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.autopilot.DecommissionPlan;
import io.murmuration.consensus.autopilot.DecommissionPlan.Deed;
import io.murmuration.consensus.autopilot.DecommissionPlan.Ending;
import io.murmuration.consensus.autopilot.DecommissionPlan.Leaver;
import io.murmuration.consensus.autopilot.DecommissionPlan.Silence;
import io.murmuration.consensus.autopilot.DecommissionPlan.Step;
import io.murmuration.consensus.bootstrap.Fleet;
import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.exchange.GroupStatus.ReplicaStatus;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.consensus.internal.client.Timing;
import io.murmuration.membership.Membership;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes a replica from its group permanently. If needed, another replica first becomes a voter or
 * the leader, so that the group keeps a majority. Reads the group's status again after each step,
 * because others change the group too.
 */
public final class Decommission {

    /**
     * Requests the removal of all replicas of a node.
     *
     * @param lastMayGo whether that succeeds if a group has no other replica; else it fails
     */
    public record Request(Duration patience, boolean lastMayGo, CompletableFuture<Void> done)
            implements ReplicaHostCommand {}

    /**
     * Whether the last live replica of the group may go, and the error if it must stay.
     *
     * @param awaitsHeir whether its state would be lost, and another node may be about to run it
     */
    record Last(Ending ending, boolean awaitsHeir, String refusal) {}

    private static final Logger LOG = LoggerFactory.getLogger(Decommission.class);

    /** A longer patience would overflow a deadline in nanoseconds. */
    private static final Duration LONGEST = Duration.ofDays(365);

    /** A node that runs a group asks for a replica within this time. */
    private static final Duration HEIR = Duration.ofSeconds(10);

    private static final Duration PAUSE = Duration.ofMillis(50);
    private static final Duration ANSWER = Duration.ofSeconds(1);

    /**
     * Replicas that a leader has not heard for this long count as dead. It hears all live ones
     * sooner. With little time left, the limit is shorter.
     */
    private static final Duration GONE_AFTER = Duration.ofSeconds(2);

    private final String name;
    private final GroupClient groupClient;
    private final GroupAdmin group;
    private final Supplier<Leaver> leaver;
    private final Silence silence;
    private final Last last;
    private final long heirNanos;
    private final long untilNanos;
    private final CompletableFuture<Void> gone = new CompletableFuture<>();

    /** @param leaver called before each step, on the client's threads */
    Decommission(String name, GroupClient groupClient, Supplier<Leaver> leaver, Duration patience, Last last) {
        this.name = name;
        this.groupClient = groupClient;
        this.leaver = leaver;
        this.last = last;
        group = new GroupAdmin(groupClient.within(ANSWER));
        silence = new Silence(goneAfter(patience));
        heirNanos = groupClient.timing().nowNanos() + Math.min(HEIR.toNanos(), patience.toNanos() / 2);
        untilNanos = groupClient.timing().nowNanos() + patience.toNanos();
    }

    private static Duration goneAfter(Duration patience) {
        Duration half = patience.dividedBy(2);
        return half.compareTo(GONE_AFTER) < 0 ? half : GONE_AFTER;
    }

    /**
     * Passes on what is left of the patience when the node knows whether it is the last one. A
     * member that has said nothing yet may use the store already, or never start consensus.
     */
    public static void afterGossip(ActorSystem<?> system, Duration patience, Consumer<Duration> then) {
        afterGossip(system, goneAfter(patience), patience.compareTo(LONGEST) < 0 ? patience : LONGEST, then);
    }

    private static void afterGossip(ActorSystem<?> system, Duration most, Duration patience, Consumer<Duration> then) {
        if (most.compareTo(PAUSE) >= 0
                && Fleet.of(Membership.get(system).view()).hasOnlyUndeclared()) {
            Timing.of(system)
                    .forCallbacks()
                    .after(PAUSE, () -> afterGossip(system, most.minus(PAUSE), patience.minus(PAUSE), then));
        } else {
            then.accept(patience);
        }
    }

    /**
     * Removes a node's replicas, one from each group. Completes the request when all are removed.
     *
     * @param last begin when the first ones have succeeded
     */
    static void begin(Request request, List<Decommission> first, List<Decommission> last) {
        all(first).thenCompose(done -> all(last)).whenComplete((done, failure) -> {
            if (failure == null) {
                request.done().complete(null);
            } else {
                request.done().completeExceptionally(GroupClient.reasonOf(failure));
            }
        });
    }

    private static CompletionStage<Void> all(List<Decommission> decommissions) {
        decommissions.forEach(Decommission::look);
        return CompletableFuture.allOf(
                decommissions.stream().map(each -> each.gone).toArray(CompletableFuture<?>[]::new));
    }

    private void look() {
        look("");
    }

    private void look(String endpoint) {
        group.status(endpoint).whenComplete((status, failure) -> {
            if (status == null) {
                next(failure);
                return;
            }
            Step step = DecommissionPlan.next(
                    status,
                    leaver.get(),
                    silence.gone(status, groupClient.timing().nowNanos()));
            String leader = step.deed() == Deed.ASK ? endpointOf(step.replica(), status) : "";
            if (endpoint.isEmpty() && !leader.isEmpty()) {
                look(leader);
            } else {
                take(step, status);
            }
        });
    }

    private static String endpointOf(long replica, GroupStatus status) {
        for (ReplicaStatus each : status.replicas()) {
            if (each.address().replica() == replica) {
                return each.address().endpoint();
            }
        }
        return "";
    }

    private void take(Step step, GroupStatus status) {
        switch (step.deed()) {
            case NOTHING -> gone.complete(null);
            case ALONE -> {
                if (!last.ending().allows(status)) {
                    gone.completeExceptionally(CoordinationException.refused(Reason.CHANGE_REFUSED, last.refusal()));
                } else if (last.awaitsHeir() && groupClient.timing().nowNanos() - heirNanos < 0) {
                    next(CoordinationException.refused(Reason.CHANGE_REFUSED, last.refusal()));
                } else {
                    if (last.awaitsHeir()) {
                        LOG.warn("a group in memory ends with this node, as no other one runs it: group={}", name);
                    }
                    gone.complete(null);
                }
            }
            case ASK ->
                next(CoordinationException.refused(
                        Reason.UNAVAILABLE, "group '" + name + "' has no leader at the moment"));
            case WAIT ->
                next(CoordinationException.refused(Reason.UNAVAILABLE, "it is not known yet which replicas stay"));
            case PROMOTE -> ifSafe(step, status, () -> group.promote(step.replica()));
            case TRANSFER -> ifSafe(step, status, () -> group.transfer(step.replica()));
            case REMOVE -> ifSafe(step, status, () -> group.remove(step.replica()));
        }
    }

    private void ifSafe(Step step, GroupStatus status, Supplier<CompletionStage<?>> change) {
        List<ReplicaStatus> voters = DecommissionPlan.votersAfter(status, leaver.get(), step);
        Set<Long> answered = ConcurrentHashMap.newKeySet();
        answered.add(status.replica());
        CompletableFuture<?>[] asked = voters.stream()
                .filter(each -> each.active() && each.address().replica() != status.replica())
                .map(each -> group.status(each.address().endpoint())
                        .handle((own, failure) -> own != null && answered.add(own.replica()))
                        .toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new);
        CompletionStage<Void> all = CompletableFuture.allOf(asked);
        all.thenCompose(none -> DecommissionPlan.isSafe(voters, answered)
                        ? change.get().thenApply(done -> true)
                        : CompletableFuture.<Boolean>failedStage(withoutMajority(voters, answered)))
                .whenComplete((done, failure) -> next(failure));
    }

    private CoordinationException withoutMajority(List<ReplicaStatus> voters, Set<Long> answered) {
        List<String> silent = voters.stream()
                .map(ReplicaStatus::address)
                .filter(each -> !answered.contains(each.replica()))
                .map(ReplicaAddress::node)
                .toList();
        return CoordinationException.refused(
                Reason.CHANGE_REFUSED,
                "no majority of the voters of group '" + name + "' would be left, as " + silent
                        + " did not answer for it: let those nodes run it, or remove them with `raft remove` if they"
                        + " are gone for good");
    }

    /**
     * Continues with the next step. A rejected step is tried again, since another change may have
     * been in progress.
     */
    private void next(@Nullable Throwable refused) {
        if (groupClient.timing().nowNanos() - untilNanos >= 0) {
            gone.completeExceptionally(
                    refused != null
                            ? refused
                            : CoordinationException.refused(
                                    Reason.DEADLINE, "the replica of group '" + name + "' was not removed in time"));
        } else if (refused == null) {
            look();
        } else {
            groupClient.timing().forCallbacks().after(PAUSE, this::look);
        }
    }
}
