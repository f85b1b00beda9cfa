package io.murmuration.lab.deploy;

import io.murmuration.consensus.autopilot.AbsenceTracker;
import io.murmuration.consensus.autopilot.DecommissionPlan;
import io.murmuration.consensus.autopilot.Departure;
import io.murmuration.consensus.autopilot.Goal;
import io.murmuration.consensus.autopilot.GroupView;
import io.murmuration.consensus.bootstrap.NodeAdvertisement.Stage;
import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.exchange.Response;
import io.murmuration.consensus.raft.Configuration;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Runs the {@link Departure} of a node, as the product's class of this name does. */
final class Handover {

    enum Outcome {
        STAYS,
        OUT,
        LAST
    }

    private static final long ANSWER = DeployPlan.SECOND;
    private static final long SLOW_ANSWER = 3 * DeployPlan.SECOND;

    private final Node node;
    private final Goal goal;
    private final long untilNanos;
    private long answerNanos = ANSWER;
    private @Nullable Consumer<Outcome> awaited;
    private @Nullable Outcome outcome;
    private String said = "";

    Handover(Node node, long patienceNanos) {
        this.node = node;
        goal = node.world.plan().goal();
        untilNanos = node.now() + patienceNanos;
    }

    void begin() {
        node.leaves(Stage.LEAVING);
        leaveStore();
    }

    /** The node needs the store no longer. */
    void await(Consumer<Outcome> then) {
        awaited = then;
        Outcome known = outcome;
        if (known != null) {
            node.after(0, () -> then.accept(known));
        }
    }

    void end(Outcome reached) {
        if (outcome == null) {
            outcome = reached;
            if (awaited != null) {
                await(awaited);
            }
        }
    }

    private void leaveStore() {
        Replica replica = node.replica;
        if (outcome != null) {
            return;
        }
        if (replica != null && (goal.isTransient() || mayBeRelieved(replica.configuration))) {
            long patience = Math.max(0, untilNanos - node.now());
            look(new Departure(replica.id(), goal.isTransient(), node.now(), patience));
        } else if (!goal.isTransient()) {
            end(Outcome.STAYS);
        } else if (node.isFounding() && node.now() < untilNanos) {
            later(this::leaveStore);
        } else if (awaited != null || node.replicaId != 0) {
            out();
        } else {
            later(this::leaveStore);
        }
    }

    private boolean mayBeRelieved(Configuration now) {
        int voters = now.voters().size();
        return now.isJoint() || !now.learners().isEmpty() || voters > goal.voters() || voters == 2;
    }

    private void out() {
        node.leaves(Stage.OUT);
        end(Outcome.OUT);
    }

    private void later(Runnable work) {
        node.after(Departure.PAUSE.toNanos(), work);
    }

    private void look(Departure departure) {
        node.calls.confirmLeader(answerNanos, confirmed -> {
            if (confirmed == null) {
                looked(departure, null);
            } else {
                node.calls.ask(
                        Request.DescribeGroup::new,
                        answerNanos,
                        response ->
                                looked(departure, response instanceof Response.Group group ? group.status() : null));
            }
        });
    }

    private void looked(Departure departure, @Nullable GroupStatus status) {
        if (outcome != null) {
            return;
        }
        boolean slow = status == null
                && untilNanos - node.now() > 2 * SLOW_ANSWER
                && node.replica != null
                && node.replica.majorityMayAnswer(goal.isTransient());
        if (slow) {
            departure.majorityLives(node.now());
        }
        answerNanos = slow ? SLOW_ANSWER : status == null ? ANSWER : answerNanos;
        DecommissionPlan.Step step = status == null
                ? departure.unanswered(node.now())
                : departure.next(
                        status,
                        GroupView.of(status, node.gossip.view(), new AbsenceTracker(), goal, true),
                        node.gossip.fleet(),
                        false,
                        node.now());
        if (!departure.why().equals(said) && !departure.why().isEmpty()) {
            said = departure.why();
            node.note("waits to leave: " + said);
        }
        Runnable again = () -> later(() -> look(departure));
        Consumer<LongFunction<Request>> change =
                request -> node.calls.ask(request, SLOW_ANSWER, response -> again.run());
        switch (step.deed()) {
            case NOTHING -> relieved(departure);
            case ALONE -> {
                if (awaited == null) {
                    again.run();
                } else {
                    end(Outcome.LAST);
                }
            }
            case PROMOTE -> change.accept(id -> new Request.PromoteReplica(id, step.replica()));
            case TRANSFER -> change.accept(id -> new Request.TransferLeader(id, step.replica()));
            case REMOVE -> change.accept(id -> new Request.RemoveReplica(id, step.replica()));
            case ASK, WAIT -> again.run();
        }
    }

    private void relieved(Departure departure) {
        if (goal.isTransient() && departure.isRemoved()) {
            if (node.replica != null) {
                node.replica.close();
            }
            node.stopReplica();
            out();
        } else {
            end(Outcome.STAYS);
        }
    }
}
