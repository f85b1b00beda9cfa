package io.murmuration.consensus.internal.election;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import io.murmuration.consensus.Election;
import io.murmuration.consensus.ElectionListener;
import io.murmuration.consensus.Leadership;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.internal.client.ListenerCalls;
import io.murmuration.consensus.internal.election.LeaderElector.RunInActor;
import io.murmuration.consensus.internal.lock.ElectionWatch;
import io.murmuration.consensus.worker.LeadershipLifecycle;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes part in an election for a listener, and makes all calls of that listener. */
public final class ElectionActor extends AbstractBehavior<Object> implements LeaderElector.Work {

    /** Changes the candidate's value. */
    public record Show(Bytes value, CompletableFuture<Void> done) {}

    /** Withdraws permanently. */
    public record Leave(String why) {}

    /** Withdraws permanently because this node stops. The task may end by itself, if it can. */
    public record Finish() {}

    /** Withdraws when {@code other} stops. */
    public record EndWith(ActorRef<?> other) {}

    /**
     * Describes the candidate.
     *
     * @param steps run while it leads; null if the listener does all
     * @param endsByItself whether a step returns soon when this node stops; it is interrupted
     *     otherwise
     * @param ended completed when it has withdrawn
     */
    public record Plan(
            LeaderElector.Context electionContext,
            LeadershipLifecycle.Settings settings,
            LeaderElector.Candidate candidate,
            ElectionListener listener,
            @Nullable LeaderSteps steps,
            boolean endsByItself,
            CompletableFuture<Void> ended) {}

    private static final Logger LOG = LoggerFactory.getLogger(ElectionActor.class);

    public static Behavior<Object> create(Plan plan) {
        return Behaviors.setup(context -> Behaviors.withTimers(timers -> new ElectionActor(context, timers, plan)));
    }

    /** After so many failures in a row the other candidates take their turn. */
    private static final int FAILURES_OF_A_TURN = 3;

    private enum Timer {
        NEXT_STEP
    }

    private final Plan plan;
    private final LeaderElector leaderElector;
    private final ElectionWatch leaders;
    private final @Nullable LeaderThread thread;
    private final TimerScheduler<Object> timers;

    private @Nullable Leadership led;

    /** Set while the task waits for its next step. */
    private @Nullable Leadership paused;

    private boolean finishing;

    /** Failures of the task in a row. */
    private int failures;

    private ElectionActor(ActorContext<Object> context, TimerScheduler<Object> timers, Plan plan) {
        super(context);
        this.plan = plan;
        this.timers = timers;
        var self = context.getSelf();
        leaderElector = new LeaderElector(
                plan.electionContext(),
                plan.settings(),
                plan.candidate(),
                this,
                task -> self.tell(new RunInActor(task)));
        leaders = Election.follow(
                plan.electionContext().store(),
                plan.candidate().election(),
                leader -> self.tell(new RunInActor(() -> ListenerCalls.tell(plan.listener()::newLeader, leader))));
        LeaderSteps steps = plan.steps();
        thread = steps == null
                ? null
                : new LeaderThread(
                        steps, (pause, thrown) -> self.tell(new RunInActor(() -> onStepEnded(pause, thrown))));
        leaderElector.begin();
    }

    @Override
    public Receive<Object> createReceive() {
        return newReceiveBuilder()
                .onMessage(RunInActor.class, runInActor -> then(runInActor.work()))
                .onMessage(LeaderElector.Resign.class, resign -> then(() -> leaderElector.resign(resign)))
                .onMessage(Leave.class, leave -> then(() -> leaderElector.leave(leave.why())))
                .onMessage(Finish.class, finish -> then(this::finish))
                .onMessage(Show.class, this::onShow)
                .onMessage(EndWith.class, this::onEndWith)
                .build();
    }

    private Behavior<Object> then(Runnable work) {
        work.run();
        return leaderElector.phase() == LeadershipLifecycle.Phase.LEFT ? Behaviors.stopped() : this;
    }

    private void finish() {
        String why = "this node stops";
        if (plan.endsByItself()) {
            finishing = true;
            leaderElector.leaveWhenDone(why);
            nextStep();
        } else {
            leaderElector.leave(why);
        }
    }

    private Behavior<Object> onShow(Show show) {
        leaderElector.proclaim(show.value()).whenComplete((done, failure) -> {
            if (failure == null) {
                show.done().complete(null);
            } else {
                show.done().completeExceptionally(failure);
            }
        });
        return this;
    }

    private Behavior<Object> onEndWith(EndWith end) {
        getContext().watchWith(end.other(), new Leave("the candidate's actor has stopped"));
        return this;
    }

    @Override
    public void start(Leadership leadership) {
        LOG.info("became leader: election={} epoch={}", leadership.election(), leadership.epoch());
        ListenerCalls.tell(plan.listener()::started, leadership);
        led = leadership;
        if (thread != null) {
            thread.start(leadership);
        }
    }

    private void nextStep() {
        Leadership leadership = paused;
        if (leadership != null && thread != null) {
            paused = null;
            timers.cancel(Timer.NEXT_STEP);
            thread.start(leadership);
        }
    }

    /** Leadership is released only when the task has returned. */
    private void onStepEnded(Optional<Duration> pause, @Nullable Throwable thrown) {
        LeaderThread ended = Objects.requireNonNull(thread);
        ended.over();
        if (leaderElector.phase() == LeadershipLifecycle.Phase.STOPPING) {
            leaderElector.ended();
        } else if (pause.isPresent()) {
            paused = led;
            timers.startSingleTimer(
                    Timer.NEXT_STEP, new RunInActor(this::nextStep), finishing ? Duration.ZERO : pause.get());
        } else if (thrown == null) {
            failures = 0;
            leaderElector.returned();
        } else {
            failures++;
            LOG.error(
                    "task of the leader failed and will be started again: election={}",
                    plan.candidate().election(),
                    thrown);
            if (failures % FAILURES_OF_A_TURN == 0) {
                leaderElector.gaveUp();
            } else {
                leaderElector.ended();
            }
        }
    }

    @Override
    public void stop(String why) {
        LOG.info("no longer leader: election={} reason={}", plan.candidate().election(), why);
        ListenerCalls.tell(plan.listener()::stopped, why);
        if (thread != null && thread.isRunning()) {
            thread.interrupt();
        } else {
            paused = null;
            timers.cancel(Timer.NEXT_STEP);
            getContext().getSelf().tell(new RunInActor(leaderElector::ended));
        }
    }

    /** A listener was called already. A task is interrupted again, in case it missed the first. */
    @Override
    public void halt() {
        if (thread != null && thread.isRunning()) {
            LOG.warn(
                    "task of a former leader still runs, leadership is not released: election={} stack={}",
                    plan.candidate().election(),
                    thread.stack());
            thread.interrupt();
        }
    }

    @Override
    public void left() {
        leaders.close();
        plan.ended().complete(null);
    }
}
