package io.murmuration.consensus.internal.worker;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import io.murmuration.consensus.Leadership;
import io.murmuration.consensus.WorkerEvent;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.internal.client.ListenerCalls;
import io.murmuration.consensus.internal.election.LeaderElector;
import io.murmuration.consensus.internal.election.LeaderElector.RunInActor;
import io.murmuration.consensus.worker.WorkerMailbox;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes part in the election of one worker, runs its behavior while this node leads, and passes
 * messages to it. Messages that arrive while another node leads go back to this node's proxy, which
 * knows that node.
 */
final class WorkerActor<M> extends AbstractBehavior<Object>
        implements LeaderElector.Work, WorkerMailbox.Effects<M, ActorRef<M>> {

    /** Takes part in the election, from now on or again. */
    record Begin() {}

    /**
     * Gives up leadership, or withdraws. The actor stays, to forward messages that are on their
     * way.
     */
    record Leave(String why, CompletableFuture<Void> left) {}

    /** A run of the behavior has stopped. */
    record RunEnded(long run) {}

    /** A message was rejected, because this node may no longer lead. */
    record Rejected() {}

    /**
     * Describes the worker.
     *
     * @param runs counts its runs
     * @param proxy receives the worker's location, as {@link SingletonProxyActor.Located} and
     *     {@link SingletonProxyActor.Stopped}
     */
    record Plan<M>(
            LeaderElector.Context electionContext,
            LeaderElector.Candidate candidate,
            String worker,
            Class<M> type,
            LongFunction<Behavior<M>> behavior,
            WorkerSettings<M> settings,
            WorkerRuns runs,
            ActorRef<Object> proxy) {}

    private static final Logger LOG = LoggerFactory.getLogger(WorkerActor.class);
    private static final Duration MOMENT = Duration.ofMillis(50);

    static <M> Behavior<Object> create(Plan<M> plan) {
        return Behaviors.setup(context -> Behaviors.withTimers(timers -> new WorkerActor<>(context, timers, plan)));
    }

    private final Plan<M> plan;
    private final SlotCandidate candidate;
    private volatile @Nullable Leadership led;
    private final WorkerMailbox<M, ActorRef<M>> workerMailbox;

    /** The last token whose end the listener knows. */
    private long stoppedToken;

    private WorkerActor(ActorContext<Object> context, TimerScheduler<Object> timers, Plan<M> plan) {
        super(context);
        this.plan = plan;
        workerMailbox = new WorkerMailbox<>(plan.settings().bufferMessages(), this);
        String place = ActorRefResolver.get(context.getSystem()).toSerializationFormat(context.getSelf());
        candidate = new SlotCandidate(
                plan.electionContext(),
                plan.settings(),
                plan.candidate().withValue(Bytes.of(place)),
                this,
                new LeaderElector.Owner(context.getSelf(), timers));
        plan.runs().add(new WorkerRuns.Parent(context.getSelf(), child -> led, this::halt));
    }

    @Override
    public Receive<Object> createReceive() {
        return newReceiveBuilder()
                .onMessage(RunInActor.class, runInActor -> then(runInActor.work()))
                .onMessage(Begin.class, begin -> then(candidate::begin))
                .onMessage(Leave.class, leave -> then(() -> candidate.leave(leave.why(), leave.left())))
                .onMessage(
                        LeaderElector.Resign.class,
                        resign -> then(() -> candidate.elector().resign(resign)))
                .onMessage(RunEnded.class, this::onRunEnded)
                .onMessage(Rejected.class, away -> lost("they arrived when the worker's session may have expired"))
                .onAnyMessage(this::onMessage)
                .build();
    }

    private Behavior<Object> then(Runnable work) {
        work.run();
        workerMailbox.follow(candidate.elector().phase());
        // Stays after it has left the election: messages on their way here are forwarded to the
        // next leader.
        return this;
    }

    private Behavior<Object> onMessage(Object message) {
        if (!plan.type().isInstance(message)) {
            return lost("they are not of type " + plan.type().getName());
        }
        workerMailbox.take(plan.type().cast(message));
        return this;
    }

    private Behavior<Object> lost(String why) {
        plan.proxy().tell(new SingletonProxyActor.Lost(why));
        return this;
    }

    private Behavior<Object> onRunEnded(RunEnded ended) {
        plan.runs().ended();
        return then(() -> {
            if (workerMailbox.ended(ended.run())) {
                candidate.elector().ended();
            }
        });
    }

    @Override
    public void deliver(ActorRef<M> run, M message) {
        run.tell(message);
    }

    @Override
    public void forward(M message) {
        plan.proxy().tell(message);
    }

    @Override
    public void forwardLater(M message) {
        getContext().scheduleOnce(MOMENT, plan.proxy(), message);
    }

    @Override
    public void dropped() {
        lost("the worker is not running at the moment, and the buffer is full");
    }

    @Override
    public void here(long token) {
        LOG.info("worker started: worker={} token={}", plan.worker(), token);
        plan.proxy().tell(new SingletonProxyActor.Located<>(token, getContext().getSelf(), ""));
        ListenerCalls.tell(plan.settings().listener(), new WorkerEvent.Started(plan.worker(), token));
    }

    @Override
    public void gone(long token) {
        plan.proxy().tell(new SingletonProxyActor.Stopped(token));
        if (stoppedToken != token) {
            // Between two runs, there was none to stop.
            reportStop(token, "this node has ceased to lead before the worker started again");
        }
    }

    private void reportStop(long token, String why) {
        stoppedToken = token;
        ListenerCalls.tell(plan.settings().listener(), new WorkerEvent.Stopped(plan.worker(), token, why));
    }

    @Override
    public void start(Leadership leadership) {
        led = leadership;
        plan.runs().started(workerMailbox.token() != 0);
        long run = workerMailbox.begin(leadership.epoch());
        ActorRef<Object> self = getContext().getSelf();
        try {
            Behavior<M> behavior =
                    plan.runs().create(self.path(), () -> plan.behavior().apply(leadership.epoch()));
            if (!leadership.isValid()) {
                // A slow factory can outlast the session.
                LOG.warn(
                        "worker not started, its session may have expired: worker={} token={}",
                        plan.worker(),
                        leadership.epoch());
                // This run gets no messages: they wait for the next one.
                spawn(Behaviors.setup(context -> LateBehaviors.discard(behavior, context)), leadership, run);
                return;
            }
            workerMailbox.running(spawn(behavior, leadership, run));
        } catch (OutOfMemoryError e) {
            throw e;
        } catch (Throwable e) {
            LOG.error(
                    "worker not started, its behavior cannot be created: worker={} token={}",
                    plan.worker(),
                    leadership.epoch(),
                    ListenerCalls.printable(e));
            self.tell(new RunEnded(run));
        }
    }

    private ActorRef<M> spawn(Behavior<M> behavior, Leadership leadership, long run) {
        ActorRef<Object> self = getContext().getSelf();
        ActorRef<M> child = getContext()
                .spawn(
                        LeadershipInterceptor.around(
                                behavior, leadership, plan.runs().busy(), () -> self.tell(new Rejected())),
                        "run-" + run);
        getContext().watchWith(child, new RunEnded(run));
        return child;
    }

    @Override
    public void stop(String why) {
        LOG.info("worker stopping: worker={} token={} reason={}", plan.worker(), workerMailbox.token(), why);
        reportStop(workerMailbox.token(), why);
        ActorRef<M> child = workerMailbox.place();
        M stopMessage = plan.settings().stopMessage();
        if (child != null && stopMessage != null) {
            child.tell(stopMessage);
        } else {
            halt();
        }
    }

    @Override
    public void halt() {
        ActorRef<M> child = workerMailbox.place();
        if (child != null) {
            getContext().stop(child);
        }
    }

    @Override
    public void left() {
        candidate.left();
    }
}
