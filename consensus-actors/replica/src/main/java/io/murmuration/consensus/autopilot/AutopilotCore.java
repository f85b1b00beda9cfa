package io.murmuration.consensus.autopilot;

import io.murmuration.consensus.bootstrap.Fleet;
import io.murmuration.consensus.exchange.AutopilotReport;
import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.exchange.GroupStatus.ReplicaStatus;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.group.GroupEvent;
import io.murmuration.consensus.raft.Role;
import io.murmuration.membership.member.MembershipView;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Manages the voters of a group. In that of an application on nodes with volumes, it only replaces
 * absent ones. Single-threaded.
 *
 * <p>Every replica has one, which tracks which replicas are absent. That of the leader also lets
 * {@link Autopilot} choose the next step, runs it and reports it. There is one step at a time.
 */
public final class AutopilotCore {

    /** The node of the replica. */
    public interface Node {

        /** Returns the members as it sees them. */
        MembershipView view();

        /** Returns those members with what they advertise. A node may keep them parsed. */
        default Fleet fleet() {
            return Fleet.of(view());
        }

        /** Returns the nodes whose votes an application's group follows; none for the store. */
        default List<String> votersOfStore() {
            return List.of();
        }

        /**
         * Returns the most replicas of an application's group whose only voter is on this node, or
         * whose voters are changing; 0 if there is no such group.
         */
        default int replicasOfLoneGroup() {
            return 0;
        }

        /** Calls {@link AutopilotCore#wake} after a delay. At most one such call is due. */
        void wakeAfter(Duration delay);

        /** Hands the replica the report with which it answers. */
        void report(AutopilotReport report);

        /** Tells listeners of a new step or other warnings; the step is empty if there is none. */
        void news(String step, List<String> warnings);

        /** Tells the operator of a problem. */
        void warn(String warning);

        /** Tells the operator that a step begins. */
        void stepBegins(String step, String group);

        /** Tells the operator that a step has failed. */
        void stepFailed(String step, Throwable failure);

        /** The status could not be read. The core tries again. */
        void lookFailed(Throwable failure);
    }

    /**
     * The group, and its replica on this node.
     *
     * @param endpoint of that replica
     */
    public record Group(boolean isStore, long clusterId, String endpoint, GroupCalls calls) {}

    /** The time between two calls of {@link #tick}. */
    public static final Duration TICK = Duration.ofSeconds(1);

    private static final Duration SOON = Duration.ofMillis(20);
    private static final Duration ANSWER = Duration.ofSeconds(5);

    /** The second instance has so long to join the groups of the first, and to vote in them. */
    private static final Duration GROUPS_JOINED = Duration.ofSeconds(10);

    private static final Duration GROUPS_GROWN = Duration.ofMinutes(1);

    /** A step is refused while the one before it ends. So many failures in a row are unusual. */
    private static final int USUAL_FAILURES = 20;

    /** Maximum length of the reason for a pause in a report. */
    private static final int MAX_REASON = 200;

    private final Node node;
    private final Goal goal;
    private final Group group;
    private final AbsenceTracker absenceTracker = new AbsenceTracker();
    private List<ReplicaAddress> members = List.of();
    private boolean leads;
    private boolean busy;
    private boolean wakeDue;
    private int restTicks;

    /** A status counts the voters of both halves of a joint configuration, so none is used then. */
    private boolean joint;

    /** Whether the configuration or the leader has changed since the last look began. */
    private boolean outdated;

    /** Whether a node waits for the next step. */
    private boolean hurries;

    private boolean keepsVote;
    private boolean keepsLead;

    /** What follows the step that is under way; null if none is. */
    private @Nullable Runnable afterStep;

    /** How often in a row the last step has failed. */
    private int failures;

    /** Since when the store could have had a second voter; null if it cannot. */
    private @Nullable Long growsNanos;

    private String lastStep = "";
    private List<String> warnings = List.of();

    public AutopilotCore(Node node, Goal goal, Group group) {
        this.node = node;
        this.goal = goal;
        this.group = group;
    }

    /** Returns whether the replica leads, and has committed an entry of its term. */
    public boolean leads() {
        return leads;
    }

    /** Takes an event of the replica. */
    public void published(GroupEvent event) {
        if (event instanceof GroupEvent.Reconfigured changed) {
            members = changed.addresses();
            joint = changed.configuration().isJoint();
            outdated = true;
        } else if (event instanceof GroupEvent.LeaderChanged changed) {
            leads = changed.role() == Role.LEADER && changed.ready();
            outdated = true;
            if (!leads) {
                lastStep = "";
                warnings = List.of();
            }
        }
        lookSoon();
    }

    /** The members have changed. */
    public void membersChanged() {
        lookSoon();
    }

    /**
     * Takes no more steps while this replica is the only voter, since its node is about to end the
     * group. Passes on whether a step was under way, once that has ended.
     */
    public void keepVote(Consumer<Boolean> then) {
        keepsVote = true;
        if (afterStep == null) {
            then.accept(false);
        } else {
            afterStep = () -> then.accept(true);
        }
    }

    /** Sets whether this leader, if it leaves, lets its {@link Departure} choose the next one. */
    public void keepLead(boolean keeps) {
        keepsLead = keeps;
    }

    private void lookSoon() {
        restTicks = 0;
        if (leads && !wakeDue) {
            wakeDue = true;
            node.wakeAfter(SOON);
        }
    }

    /** The delay of {@link Node#wakeAfter} has passed. */
    public void wake() {
        wakeDue = false;
        if (busy) {
            lookSoon();
        } else if (leads && (goal.isTransient() || node.fleet().isAnyLeaving())) {
            // The other steps keep the pace of the ticks.
            look();
        }
    }

    /** A {@link #TICK} has passed. */
    public void tick(long nowNanos) {
        if (!leads) {
            Set<Long> live = node.fleet().instances().stream()
                    .filter(each -> each.member().isLive() && each.holds(group.clusterId()))
                    .flatMap(each ->
                            group.isStore() ? Stream.of(each.advertisement().replicaId()) : replicasAt(each.name()))
                    .collect(Collectors.toCollection(TreeSet::new));
            absenceTracker.observe(members.stream().map(ReplicaAddress::replica).toList(), live::contains, nowNanos);
        } else if (restTicks > 0) {
            restTicks--;
        } else if (!busy) {
            look();
        }
    }

    /** A node advertises only its replica of the store. Its others may have different ids. */
    private Stream<Long> replicasAt(String name) {
        return members.stream().filter(each -> each.node().equals(name)).map(ReplicaAddress::replica);
    }

    private void look() {
        busy = true;
        outdated = false;
        Look look = new Look();
        group.calls().readPause(ANSWER, (why, failure, now) -> {
            // The reason is free text, and reports are sent over the network.
            look.paused = why != null && why.length() > MAX_REASON ? why.substring(0, MAX_REASON) + "..." : why;
            answered(look, failure, now);
        });
        group.calls().status(group.endpoint(), ANSWER, (status, failure, now) -> {
            look.status = status;
            answered(look, failure, now);
        });
    }

    /** The results of two calls that run at once. */
    private static final class Look {
        int open = 2;

        @Nullable
        GroupStatus status;

        @Nullable
        String paused;

        @Nullable
        Throwable failure;
    }

    private void answered(Look look, @Nullable Throwable failure, long now) {
        look.failure = look.failure == null ? failure : look.failure;
        if (--look.open > 0) {
            return;
        }
        busy = false;
        GroupStatus status = look.status;
        if (look.failure != null) {
            node.lookFailed(look.failure);
        } else if (status != null
                && leads
                && !joint
                && !outdated
                && status.role().equals("leader")) {
            observe(status, now);
            act(status, look.paused, now);
        }
        if (hurries && !busy) {
            lookSoon();
        }
    }

    private void observe(GroupStatus status, long now) {
        Map<Long, Boolean> active = new TreeMap<>();
        for (ReplicaStatus replica : status.replicas()) {
            active.put(replica.address().replica(), replica.active());
        }
        absenceTracker.observe(active.keySet(), id -> active.getOrDefault(id, false), now);
    }

    private void act(GroupStatus status, @Nullable String paused, long now) {
        boolean chooses = group.isStore() || goal.isTransient();
        GroupView groupView = GroupView.of(status, node.view(), absenceTracker, goal, group.isStore())
                .following(chooses ? node.votersOfStore() : List.of());
        hurries = chooses && paused == null && groupView.isAnyLeaving();
        Decision decision = chooses ? Autopilot.decide(groupView, goal) : Autopilot.replace(groupView, goal);
        Step step = decision.step();
        // A learner that is catching up may be promoted with the next tick.
        restTicks = decision.restTicks(status.replicas().stream().allMatch(ReplicaStatus::active)
                && groupView.replicaInfos().stream().allMatch(ReplicaInfo::caughtUp));
        boolean waits = waitsForGroups(groupView, paused == null ? step : null, now);
        if (paused != null) {
            String text = "paused: " + paused + (step == null ? "" : "; otherwise: " + decision.reason());
            report(text, true, decision.warnings(), "");
        } else if (waits) {
            report("the groups of the application get a second voter first", false, decision.warnings(), "");
        } else if (step == null || (keepsLead && hurries && step instanceof Step.HandOver)) {
            report(decision.reason(), false, decision.warnings(), "");
        } else if (!keepsVote
                || groupView.replicaInfos().stream().filter(ReplicaInfo::voter).count() > 1) {
            if (!hurries || !lastStep.startsWith(decision.reason())) {
                node.stepBegins(decision.reason(), status.group());
                lastStep = decision.reason();
                report(decision.reason(), false, decision.warnings(), decision.reason());
            }
            busy = true;
            afterStep = () -> {};
            // Only this leader may reseat: under the next one, the step may cost a voter.
            String at = step instanceof Step.Reseat ? group.endpoint() : GroupCalls.LEADER;
            group.calls()
                    .change(at, id -> request(id, step), ANSWER, (done, failure, later) -> stepped(decision, failure));
        }
    }

    /**
     * A group that has lost its only voter recovers only with the store, so the store must not
     * outlive this node before the groups do. It does not wait for ever, as the other instances
     * may never run them.
     */
    private boolean waitsForGroups(GroupView view, @Nullable Step step, long now) {
        boolean grows = step instanceof Step.Reseat reseat
                && reseat.promote() != 0
                && view.replicaInfos().stream().filter(ReplicaInfo::voter).count() == 1;
        if (!grows || hurries || !group.isStore() || !goal.isTransient()) {
            growsNanos = null;
            return false;
        }
        if (growsNanos == null) {
            growsNanos = now;
        }
        int replicas = node.replicasOfLoneGroup();
        return replicas > 0 && now - growsNanos < (replicas > 1 ? GROUPS_GROWN : GROUPS_JOINED).toNanos();
    }

    private static Request request(long id, Step step) {
        return step instanceof Step.Reseat reseat
                ? new Request.Reseat(id, reseat.promote(), reseat.demote(), reseat.remove())
                : new Request.TransferLeader(id, ((Step.HandOver) step).to());
    }

    private void report(String text, boolean paused, List<String> found, String step) {
        boolean differ = !found.equals(warnings);
        if (differ && group.isStore()) {
            found.forEach(node::warn);
        }
        warnings = found;
        node.report(new AutopilotReport(goal.voters(), paused, text, lastStep, found));
        if ((differ || !step.isEmpty()) && group.isStore()) {
            node.news(step, found);
        }
    }

    private void stepped(Decision decision, @Nullable Throwable failure) {
        busy = false;
        failures = failure == null ? 0 : failures + 1;
        if (failure != null && (!hurries || failures == USUAL_FAILURES)) {
            node.stepFailed(decision.reason(), failure);
            lastStep = decision.reason() + " (failed: " + failure.getMessage() + ")";
        }
        if (hurries || failure == null) {
            lookSoon();
        }
        Runnable next = afterStep;
        afterStep = null;
        if (next != null) {
            next.run();
        }
    }
}
