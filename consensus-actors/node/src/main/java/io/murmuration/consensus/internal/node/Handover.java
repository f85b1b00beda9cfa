package io.murmuration.consensus.internal.node;

import akka.actor.typed.ActorSystem;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.GroupAdmin;
import io.murmuration.consensus.Kv;
import io.murmuration.consensus.autopilot.AbsenceTracker;
import io.murmuration.consensus.autopilot.DecommissionPlan.Step;
import io.murmuration.consensus.autopilot.Departure;
import io.murmuration.consensus.autopilot.Goal;
import io.murmuration.consensus.autopilot.GroupView;
import io.murmuration.consensus.bootstrap.Fleet;
import io.murmuration.consensus.bootstrap.NodeAdvertisement.Stage;
import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.internal.client.Timing;
import io.murmuration.membership.Membership;
import io.murmuration.membership.member.MembershipView;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits until the replicas of a node that leaves are relieved, as {@link Departure} says: that of
 * the store, and on a transient node then those of applications. Only the node's actor uses it.
 */
final class Handover {

    /** The node. {@link #execute} runs work in its actor, and may be called on any thread. */
    interface Node extends Executor {

        /** Returns its replicas; null while it changes its cluster. */
        @Nullable
        ReplicaHost hosts();

        /** Returns whether it has accepted to found a cluster that has not started here yet. */
        boolean isFounding();

        /** Advertises how far the node has come. */
        void leaves(Stage stage);
    }

    /** What has become of the replica of the store. */
    enum Outcome {
        /** It is still in its group, as a voter or a learner. */
        STAYS,
        /** It was removed, or there was none. */
        OUT,
        /** It is the only voter, and no other node can take over. */
        LAST
    }

    private static final Logger LOG = LoggerFactory.getLogger(Handover.class);
    private static final Duration ANSWER = Duration.ofSeconds(1);

    private static final Duration SLOW_ANSWER = Duration.ofSeconds(3);

    /** Reasons for waiting that end sooner are not logged. */
    private static final long LOGGED_AFTER_NANOS = 1_000_000_000L;

    private final Node node;
    private final Goal goal;
    private final Timing timing;
    private final Membership membership;
    private final Duration patience;
    private final CompletableFuture<Outcome> outcome = new CompletableFuture<>();
    private long untilNanos;
    private Runnable progress = () -> {};
    private boolean awaited;
    private int groups;

    /** @param patience for how long the node waits for others */
    Handover(Node node, Goal goal, ActorSystem<?> system, Duration patience) {
        this.node = node;
        this.goal = goal;
        this.patience = patience;
        timing = Timing.of(system);
        membership = Membership.get(system);
        untilNanos = timing.nowNanos() + patience.toNanos();
    }

    void begin() {
        node.leaves(Stage.LEAVING);
        leaveStore();
    }

    /** The node needs the store no longer. Until now, a last voter would still hand over. */
    CompletableFuture<Outcome> await() {
        awaited = true;
        return outcome;
    }

    /** Waits likewise, and runs {@code extended} whenever the time limit restarts. */
    CompletableFuture<Outcome> await(Runnable extended) {
        progress = extended;
        return await();
    }

    /** Ends the handover where it is. Returns its outcome. */
    Outcome end() {
        outcome.complete(Outcome.STAYS);
        return outcome.join();
    }

    private void leaveStore() {
        ReplicaHost hosts = node.hosts();
        HostedReplica store = hosts == null ? null : hosts.hosted(Coordination.STORE);
        if (outcome.isDone()) {
            return;
        }
        if (hosts != null && store != null && (goal.isTransient() || store.mayBeRelieved(goal.voters()))) {
            new Wait(hosts, store).look();
        } else if (hosts == null || !goal.isTransient() || hosts.hasLostStore()) {
            outcome.complete(Outcome.STAYS);
        } else if (node.isFounding() && timing.nowNanos() - untilNanos < 0) {
            // The other founders count on its vote, until the proposer gives up.
            later(this::leaveStore);
        } else if (awaited || hosts.replicaId() != 0) {
            leaveGroups(hosts);
        } else {
            // A founding that is under way may still give this node a replica.
            later(this::leaveStore);
        }
    }

    private void leaveGroups(ReplicaHost hosts) {
        node.leaves(Stage.OUT);
        List<HostedReplica> others = hosts.groupsOfApplications();
        groups = others.size();
        if (groups == 0) {
            outcome.complete(Outcome.OUT);
        }
        others.forEach(each -> new Wait(hosts, each).look());
    }

    private void later(Runnable work) {
        timing.after(Departure.PAUSE, () -> node.execute(work));
    }

    /** The wait of one replica. */
    private final class Wait {

        private final ReplicaHost hosts;
        private final HostedReplica replica;
        private final boolean isStore;
        private final GroupAdmin admin;
        private final Kv kv;
        private final Departure departure;
        private Duration answer = ANSWER;
        private String reason = "";
        private String logged = "";
        private long sinceNanos;

        Wait(ReplicaHost hosts, HostedReplica replica) {
            this.hosts = hosts;
            this.replica = replica;
            isStore = replica.replicated == null;
            admin = new GroupAdmin(hosts.calls(replica.name).within(SLOW_ANSWER));
            kv = new Kv(hosts.calls(Coordination.STORE));
            long now = timing.nowNanos();
            departure = new Departure(replica.replica, goal.isTransient(), now, Math.max(0, untilNanos - now));
        }

        void look() {
            kv.within(answer).get(GroupAdmin.AUTOPILOT_PAUSED).whenComplete((paused, failure) -> {
                if (failure != null) {
                    node.execute(() -> looked(null, false));
                } else {
                    admin.within(answer)
                            .status()
                            .whenComplete((status, none) -> node.execute(() -> looked(status, paused.isPresent())));
                }
            });
        }

        private void looked(@Nullable GroupStatus status, boolean paused) {
            if (outcome.isDone()) {
                return;
            }
            long now = timing.nowNanos();
            MembershipView view = membership.view();
            boolean slow = status == null
                    && untilNanos - now > SLOW_ANSWER.toNanos() * 2
                    && replica.majorityMayAnswer(view, goal.isTransient());
            if (slow) {
                departure.majorityLives(now);
            }
            answer = slow ? SLOW_ANSWER : status == null ? ANSWER : answer;
            Step step = status == null ? departure.unanswered(now) : next(status, view, paused, now);
            switch (step.deed()) {
                case NOTHING -> relieved();
                case ALONE -> alone();
                case PROMOTE -> again(admin.promote(step.replica()));
                case TRANSFER -> again(admin.transfer(step.replica()));
                case REMOVE -> again(admin.remove(step.replica()));
                case ASK, WAIT -> {
                    log(now);
                    later(this::look);
                }
            }
        }

        private Step next(GroupStatus status, MembershipView view, boolean paused, long now) {
            GroupView group = GroupView.of(status, view, new AbsenceTracker(), goal, isStore);
            if (goal.isTransient() && !hosts.hasBackups() && departure.extendForHeir(status.replicas(), group, now)) {
                untilNanos = now + patience.toNanos();
                progress.run();
            }
            Fleet fleet = isStore ? Fleet.of(view) : new Fleet(view.self(), List.of());
            return departure.next(status, group, fleet, paused, now);
        }

        private void again(CompletionStage<Void> change) {
            change.whenComplete((done, failure) -> later(this::look));
        }

        private void log(long now) {
            if (!departure.why().equals(reason)) {
                reason = departure.why();
                sinceNanos = now;
            } else if (!reason.equals(logged) && now - sinceNanos >= LOGGED_AFTER_NANOS) {
                logged = reason;
                LOG.info("waiting to leave: group={} reason={}", replica.name, reason);
            }
        }

        private void relieved() {
            if (!departure.isRemoved() && !departure.why().isEmpty()) {
                LOG.warn("this node leaves without a handover: group={} reason={}", replica.name, departure.why());
            }
            if (!isStore) {
                leftGroup();
            } else if (goal.isTransient() && departure.isRemoved()) {
                hosts.release(replica);
                leaveGroups(hosts);
            } else {
                outcome.complete(Outcome.STAYS);
            }
        }

        private void alone() {
            if (!isStore) {
                LOG.warn("no other instance runs this group, so its state ends with this one: group={}", replica.name);
                leftGroup();
            } else if (awaited) {
                outcome.complete(Outcome.LAST);
            } else {
                later(this::look);
            }
        }

        private void leftGroup() {
            if (--groups == 0) {
                outcome.complete(Outcome.OUT);
            }
        }
    }
}
