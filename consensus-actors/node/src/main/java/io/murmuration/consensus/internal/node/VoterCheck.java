package io.murmuration.consensus.internal.node;

import io.murmuration.consensus.GroupAdmin;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.autopilot.DecommissionPlan;
import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.exchange.GroupStatus.ReplicaStatus;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.exchange.Request.Reseat;
import io.murmuration.consensus.internal.client.GroupClient;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongFunction;

/**
 * Asks the voters on which a change counts. A leader counts a dead replica as present for about a
 * second, which is long enough for a script that stops one node and then changes another.
 */
public final class VoterCheck {

    private static final Duration ANSWER = Duration.ofSeconds(3);

    private final GroupClient groupClient;
    private final long untilNanos;

    private VoterCheck(GroupClient groupClient) {
        this.groupClient = groupClient;
        untilNanos = groupClient.timing().nowNanos() + groupClient.deadline().toNanos();
    }

    /**
     * Sends a request, unless it needs a replica that the leader counts as present, but that does
     * not answer. The leader judges all else. The client's deadline is that of the whole.
     *
     * @param effect what the request does to the roles
     */
    public static CompletionStage<Void> change(GroupClient groupClient, Reseat effect, LongFunction<Request> request) {
        VoterCheck check = new VoterCheck(groupClient);
        return new GroupAdmin(groupClient)
                .status()
                .thenCompose(status -> check.ask(status, effect))
                .thenCompose(safe ->
                        groupClient.within(check.left()).ask((core, deadline, now) -> core.ask(request, deadline, now)))
                .thenApply(done -> null);
    }

    private Duration left() {
        return Duration.ofNanos(Math.max(1, untilNanos - groupClient.timing().nowNanos()));
    }

    private GroupAdmin briefly() {
        Duration half = left().dividedBy(2);
        return new GroupAdmin(groupClient.within(half.compareTo(ANSWER) < 0 ? half : ANSWER));
    }

    private CompletionStage<Void> ask(GroupStatus status, Reseat effect) {
        List<ReplicaStatus> before =
                status.replicas().stream().filter(VoterCheck::votes).toList();
        List<ReplicaStatus> after = votersAfter(status, effect);
        return after.equals(before)
                ? CompletableFuture.completedStage(null)
                : answering(briefly(), status, after).thenAccept(answered -> judge(after, answered, effect.promote()));
    }

    private static boolean votes(ReplicaStatus replica) {
        return !replica.role().equals("learner");
    }

    /** A promotion also removes the former replicas of its node. */
    private static List<ReplicaStatus> votersAfter(GroupStatus status, Reseat change) {
        List<String> replaced = status.replicas().stream()
                .filter(each -> each.address().replica() == change.promote() && !votes(each))
                .map(each -> each.address().node())
                .toList();
        return status.replicas().stream()
                .filter(each -> {
                    long id = each.address().replica();
                    boolean goes = id == change.demote()
                            || id == change.remove()
                            || (id != status.leader()
                                    && replaced.contains(each.address().node()));
                    return id == change.promote() || (votes(each) && !goes);
                })
                .toList();
    }

    /** Returns the replica that has given the status, and those of these voters that answer now. */
    static CompletionStage<Set<Long>> answering(GroupAdmin group, GroupStatus status, List<ReplicaStatus> voters) {
        Set<Long> answered = ConcurrentHashMap.newKeySet();
        answered.add(status.replica());
        CompletableFuture<?>[] asked = voters.stream()
                .filter(each -> each.active() && each.address().replica() != status.replica())
                .map(each -> group.status(each.address().endpoint())
                        .handle((own, failure) -> own != null && answered.add(own.replica()))
                        .toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new);
        return CompletableFuture.allOf(asked).thenApply(none -> answered);
    }

    private static void judge(List<ReplicaStatus> voters, Set<Long> answered, long promoted) {
        List<ReplicaAddress> silent = voters.stream()
                .filter(ReplicaStatus::active)
                .map(ReplicaStatus::address)
                .filter(each -> !answered.contains(each.replica()))
                .toList();
        boolean isNeeded = !DecommissionPlan.isSafe(voters, answered)
                || silent.stream().anyMatch(each -> each.replica() == promoted);
        if (!silent.isEmpty() && isNeeded) {
            throw CoordinationException.refused(
                    Reason.CHANGE_REFUSED,
                    "the change needs "
                            + silent.stream().map(ReplicaAddress::node).toList()
                            + ", which did not answer: retry when those nodes run");
        }
    }
}
