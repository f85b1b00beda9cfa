package io.murmuration.management.internal.http;

import io.murmuration.consensus.CoordinationStats;
import io.murmuration.consensus.autopilot.Goal;
import io.murmuration.consensus.autopilot.PromotionWait;
import io.murmuration.consensus.autopilot.PromotionWait.Advice;
import io.murmuration.consensus.bootstrap.NodeAdvertisement;
import io.murmuration.consensus.exchange.AutopilotReport;
import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.group.GroupSettings;
import io.murmuration.consensus.internal.node.ArbiterWatch;
import io.murmuration.membership.member.MembershipView;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Readiness for consensus: the group has a leader with a majority, and this node has applied what
 * was committed when it started. A client needs only the leader. So does a transient node without
 * a replica, if its heap would hold the store. A new replica also votes if its vote is needed, and
 * the ports of the node have begun to serve.
 */
final class ConsensusReadiness {

    /** The answers of the leader. */
    private record Said(GroupStatus status, AutopilotReport report) {}

    private static final Logger LOG = LoggerFactory.getLogger(ConsensusReadiness.class);

    private static final long ANSWER_MILLIS = 2_000;

    private static final long UNKNOWN = -1;

    private final ManagedNode node;

    /** The leader's commit index in its first answer, which is not below that of the start. */
    private volatile long wanted = UNKNOWN;

    /** The cluster of that index: a recovered one may have a shorter log. */
    private volatile long cluster;

    /** The cluster in which this node no longer waits for its vote, whichever voter fails. */
    private volatile long settledIn;

    /** The cluster in which it was ready without a replica. It stays ready when it gets one. */
    private volatile long clientIn;

    private final PromotionWait promotion = new PromotionWait();

    ConsensusReadiness(ManagedNode node) {
        this.node = node;
    }

    /**
     * Returns why this node is not ready; empty if it is.
     *
     * @param needsAgreement whether the store must work, too
     */
    Optional<String> notReady(boolean needsAgreement) throws InterruptedException {
        Optional<String> own = node.notReady();
        if (own.isPresent()) {
            return own;
        }
        if (node.view().isolated() && !servesAlone()) {
            return Optional.of("the node is isolated: it receives nothing from other nodes");
        }
        return needsAgreement ? ofStore().or(node::startingPort) : Optional.empty();
    }

    /** An isolated node may have been replaced. It needs its arbiter to rule that out. */
    private boolean servesAlone() throws InterruptedException {
        Optional<ClusterStore> store = node.store();
        if (store.isEmpty()
                || store.get()
                        .arbiter()
                        .filter(known -> known.problem().isEmpty())
                        .isEmpty()) {
            return false;
        }
        boolean isOnlyVoter = answer(node.consensusStats()).stream()
                .flatMap(stats -> stats.replicas().stream())
                .map(CoordinationStats.Replica::status)
                .anyMatch(own -> own.group().equals(GroupSettings.STORE) && isOnlyVoter(own));
        return isOnlyVoter && !isRefused(store.get());
    }

    private static boolean isOnlyVoter(GroupStatus own) {
        return own.replicas().stream()
                .filter(each -> !each.role().equals("learner"))
                .map(each -> each.address().replica())
                .toList()
                .equals(List.of(own.replica()));
    }

    private Optional<String> ofStore() throws InterruptedException {
        Optional<ClusterStore> known = node.store();
        if (known.isEmpty()) {
            return Optional.of("this node takes no part in consensus");
        }
        ClusterStore store = known.get();
        Optional<GroupStatus> leader = status(store, "");
        if (leader.isEmpty() || !leader.get().quorum()) {
            String lost = RaftRoutes.lostMajority(store);
            String why = lost.isEmpty() ? store.waiting() : lost;
            return Optional.of("no leader with a majority answers" + (why.isEmpty() ? "" : ": " + why));
        }
        // The leader says that, as this node may have another arbiter, or none.
        String forming = leader.get().account().whyNoCommands();
        if (!forming.isEmpty()) {
            return Optional.of(forming);
        }
        String waiting = store.waiting();
        if (!waiting.isEmpty() && (hasNeverUsedArbiter(store) || isRefused(store))) {
            return Optional.of(waiting);
        }
        if (mayPause(store) && isRefused(store)) {
            return Optional.of("the store answers no reads: its leader may wait for the arbiter");
        }
        Optional<NodeAdvertisement> unfit = advertised().filter(own -> own.stage() == NodeAdvertisement.Stage.UNFIT);
        if (unfit.isPresent() && !unfit.get().isTransient()) {
            return Optional.empty(); // a learner that the store has outgrown is a client
        }
        if (unfit.isPresent() && !store.waiting().isEmpty()) {
            return Optional.of(store.waiting());
        }
        if (isTransientClient() && store.waiting().isEmpty() && !node.hasReplica()) {
            clientIn = leader.get().clusterId();
        }
        return store.isClient() || clientIn == leader.get().clusterId()
                ? Optional.empty()
                : behind(store, leader.get());
    }

    /** A node without an arbiter, or one that finds no record, does not know of a lease. */
    private boolean mayPause(ClusterStore store) {
        return store.arbiter()
                .map(known -> known.leaseMillis() > 0 || known.generation() == 0)
                .orElseGet(() -> node.view().members().stream()
                        .flatMap(member -> NodeAdvertisement.of(member).stream())
                        .anyMatch(each -> each.arbiterMark() != 0));
    }

    /** A rollout must not replace the instances that can renew the lease by those that cannot. */
    private static boolean hasNeverUsedArbiter(ClusterStore store) {
        return store.arbiter().filter(ArbiterWatch.Status::isUnproven).isPresent();
    }

    /** A leader without a permit still describes its group. */
    private static boolean isRefused(ClusterStore store) throws InterruptedException {
        return answer(store.status()).isEmpty();
    }

    private Optional<NodeAdvertisement> advertised() {
        MembershipView view = node.view();
        return view.member(view.self()).flatMap(NodeAdvertisement::of);
    }

    private boolean isTransientClient() {
        return advertised()
                .filter(own ->
                        own.isTransient() && own.state() == NodeAdvertisement.State.INITIALISED && own.replicaId() == 0)
                .isPresent();
    }

    private Optional<String> behind(ClusterStore store, GroupStatus leader) throws InterruptedException {
        if (wanted == UNKNOWN || cluster != leader.clusterId()) {
            wanted = leader.commitIndex();
            cluster = leader.clusterId();
        }
        Optional<ReplicaAddress> address = store.address(node.view().self());
        if (address.isEmpty()) {
            return Optional.of("this node has no replica yet: " + store.waiting());
        }
        Optional<GroupStatus> own = leader.replica() == address.get().replica()
                ? Optional.of(leader)
                : status(store, address.get().endpoint());
        if (own.isEmpty()) {
            return Optional.of("the replica of this node does not answer");
        }
        long applied = own.get().appliedIndex();
        if (applied < wanted) {
            return Optional.of("this node has applied " + applied + " of the " + wanted
                    + " entries that were committed when it started");
        }
        if (settledIn != leader.clusterId() && !votes(own.get())) {
            Optional<String> vote = awaitedVote(store, own.get().replica());
            if (vote.isPresent()) {
                return vote;
            }
        }
        settledIn = leader.clusterId();
        return Optional.empty();
    }

    /** A new replica may not have applied the entry that adds it yet. */
    private static boolean votes(GroupStatus own) {
        return own.replicas().stream()
                .anyMatch(each -> each.address().replica() == own.replica()
                        && !each.role().equals("learner"));
    }

    /** Asks the leader again, as its first answer may be from before this learner joined. */
    private Optional<String> awaitedVote(ClusterStore store, long replica) throws InterruptedException {
        Optional<Said> said = answer(store.group("").thenCombine(store.autopilot(), Said::new));
        if (said.isEmpty()) {
            return Optional.of("the leader has not said yet whether the vote of this node is needed");
        }
        GroupStatus leader = said.get().status();
        AutopilotReport report = said.get().report();
        Advice advice = report.paused() ? Advice.READY : advise(replica, leader, goalOf(leader, report, store.goal()));
        String word = report.word().isEmpty() ? "" : "; the autopilot says: " + report.word();
        if (advice == Advice.STALLED) {
            LOG.warn("this node is ready without a vote: the leader does not make it a voter{}", word);
        }
        return advice == Advice.WAIT
                ? Optional.of("the vote of this node is needed, and it is not a voter yet" + word)
                : Optional.empty();
    }

    private synchronized Advice advise(long replica, GroupStatus leader, Goal goal) {
        return promotion.advise(replica, leader, node.view(), goal, System.nanoTime());
    }

    /** The settings of this node stand in for those that the leader has not published. */
    private Goal goalOf(GroupStatus leader, AutopilotReport report, Goal own) {
        boolean isTransient = leader.replicas().stream()
                .filter(each -> each.address().replica() == leader.leader())
                .findFirst()
                .flatMap(each -> node.view().member(each.address().node()))
                .flatMap(NodeAdvertisement::of)
                .map(NodeAdvertisement::isTransient)
                .orElse(own.isTransient());
        int voters = report.wanted() == 0 ? own.voters() : report.wanted();
        return new Goal(voters, own.absenceNanos(), isTransient, own.named());
    }

    private static Optional<GroupStatus> status(ClusterStore store, String endpoint) throws InterruptedException {
        return answer(store.group(endpoint));
    }

    private static <T> Optional<T> answer(CompletionStage<T> asked) throws InterruptedException {
        try {
            return Optional.of(asked.toCompletableFuture().get(ANSWER_MILLIS, TimeUnit.MILLISECONDS));
        } catch (ExecutionException | TimeoutException e) {
            return Optional.empty();
        }
    }
}
