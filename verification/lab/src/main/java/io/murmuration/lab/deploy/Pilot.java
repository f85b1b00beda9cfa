package io.murmuration.lab.deploy;

import io.murmuration.consensus.autopilot.AbsenceTracker;
import io.murmuration.consensus.autopilot.Autopilot;
import io.murmuration.consensus.autopilot.Decision;
import io.murmuration.consensus.autopilot.Goal;
import io.murmuration.consensus.autopilot.GroupView;
import io.murmuration.consensus.autopilot.Step;
import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.group.GroupEvent;
import io.murmuration.consensus.raft.Role;
import java.util.Map;
import java.util.TreeMap;

/** Runs the {@link Autopilot} of a replica, as {@code AutopilotActor} does. */
final class Pilot {

    private static final long DEADLINE = 5 * DeployPlan.SECOND;

    private final Node node;
    private final Replica replica;
    private final Goal goal;
    private final AbsenceTracker absences = new AbsenceTracker();
    private boolean leads;
    private boolean busy;
    private boolean lookDue;
    private boolean hurries;
    private boolean outdated;
    private int restTicks;
    private String said = "";

    Pilot(Node node, Replica replica) {
        this.node = node;
        this.replica = replica;
        goal = node.world.plan().goal();
    }

    boolean leads() {
        return leads;
    }

    void published(GroupEvent event) {
        outdated |= event instanceof GroupEvent.LeaderChanged || event instanceof GroupEvent.Reconfigured;
        if (event instanceof GroupEvent.LeaderChanged changed) {
            leads = changed.role() == Role.LEADER && changed.ready();
        }
        lookSoon();
    }

    void lookSoon() {
        restTicks = 0;
        if (leads && !lookDue) {
            lookDue = true;
            replica.after(20 * DeployPlan.MILLI, () -> {
                lookDue = false;
                if (busy) {
                    lookSoon();
                } else if (leads && (goal.isTransient() || node.gossip.fleet().isAnyLeaving())) {
                    look();
                }
            });
        }
    }

    void tick() {
        if (!leads) {
            absences.observe(
                    replica.addresses.stream().map(ReplicaAddress::replica).toList(),
                    id -> !node.located(id).isEmpty(),
                    node.now());
        } else if (restTicks > 0) {
            restTicks--;
        } else if (!busy) {
            look();
        }
    }

    private void look() {
        busy = true;
        outdated = false;
        // The actor asks for both at once, so the status is older than the confirmation.
        GroupStatus status = replica.core.status();
        node.calls.confirmLeader(DEADLINE, confirmed -> {
            busy = false;
            boolean current = confirmed != null && !outdated && !replica.configuration.isJoint();
            if (current && replica.running && leads && status.role().equals("leader")) {
                act(status);
            }
            if (hurries && !busy) {
                lookSoon();
            }
        });
    }

    private void act(GroupStatus status) {
        Map<Long, Boolean> active = new TreeMap<>();
        status.replicas().forEach(each -> active.put(each.address().replica(), each.active()));
        absences.observe(active.keySet(), id -> active.getOrDefault(id, false), node.now());
        GroupView group = GroupView.of(status, node.gossip.view(), absences, goal, true);
        hurries = group.isAnyLeaving();
        Decision decision = Autopilot.decide(group, goal);
        restTicks = decision.restTicks(!active.containsValue(false));
        Step step = decision.step();
        if (step == null) {
            return;
        }
        if (!decision.reason().equals(said)) {
            said = decision.reason();
            node.note("autopilot: " + said);
            node.world.moment(node, Count.FAULTS_IN_HANDOVER);
        }
        busy = true;
        String at = step instanceof Step.Reseat ? replica.self.endpoint() : "";
        node.calls.askAt(at, id -> request(id, step), DEADLINE, response -> {
            busy = false;
            if (hurries || response != null) {
                lookSoon();
            }
        });
    }

    private static Request request(long id, Step step) {
        return step instanceof Step.Reseat reseat
                ? new Request.Reseat(id, reseat.promote(), reseat.demote(), reseat.remove())
                : new Request.TransferLeader(id, ((Step.HandOver) step).to());
    }
}
