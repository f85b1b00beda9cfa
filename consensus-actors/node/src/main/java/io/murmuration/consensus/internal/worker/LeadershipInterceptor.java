package io.murmuration.consensus.internal.worker;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.BehaviorInterceptor;
import akka.actor.typed.PostStop;
import akka.actor.typed.PreRestart;
import akka.actor.typed.Signal;
import akka.actor.typed.TypedActorContext;
import akka.actor.typed.internal.BehaviorImpl;
import akka.actor.typed.internal.InterceptorImpl;
import akka.actor.typed.internal.UnstashException;
import akka.actor.typed.javadsl.Behaviors;
import io.murmuration.consensus.internal.client.ListenerCalls;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.util.control.NonFatal;

/**
 * Starts the child of a worker or an entity, and passes messages of any class and signals to it,
 * only while this node certainly leads its election.
 */
final class LeadershipInterceptor extends BehaviorInterceptor<Object, Object> {

    private static final Logger LOG = LoggerFactory.getLogger(LeadershipInterceptor.class);

    /** The actor that this thread has entered through its guard. */
    private static final ThreadLocal<@Nullable ActorRef<?>> GUARDED = new ThreadLocal<>();

    private final SlotRun run;
    private final BusyThreads busy;
    private boolean hasDropped;

    private LeadershipInterceptor(SlotRun run) {
        super(Object.class);
        this.run = run;
        busy = run.busy();
    }

    static <M> Behavior<M> around(Behavior<M> behavior, SlotRun run) {
        Behavior<Object> any = behavior.unsafeCast();
        // Guards would pile up. Akka's way against that drops the outer one, which a restart needs.
        return Behaviors.setup(context -> context.getSelf().equals(GUARDED.get())
                        ? any
                        : Behaviors.intercept(() -> new LeadershipInterceptor(run), any))
                .narrow();
    }

    @Override
    public Behavior<Object> aroundStart(TypedActorContext<Object> context, PreStartTarget<Object> target) {
        if (!run.leadership.isValid()) {
            return expired();
        }
        busy.enter();
        return run(context, () -> target.start(context));
    }

    @Override
    public Behavior<Object> aroundReceive(
            TypedActorContext<Object> context, Object message, ReceiveTarget<Object> target) {
        if (run.leadership.isValid()) {
            busy.enter();
            return run(context, () -> pass(context, message, target));
        } else if (AkkaStash.isOwn(message)) {
            return expired();
        }
        if (!hasDropped) {
            hasDropped = true;
            LOG.warn(
                    "messages dropped: actor={} reason=the session of its worker may have expired",
                    context.asJava().getSelf().path());
        }
        return Behaviors.same();
    }

    private Behavior<Object> pass(TypedActorContext<Object> context, Object message, ReceiveTarget<Object> target) {
        Behavior<Object> before = context.asScala().currentBehavior();
        try {
            Behavior<Object> next = target.apply(context, message);
            if (!AkkaStash.isStranded(before, message, next)) {
                return next;
            }
        } catch (Throwable e) {
            if (!NonFatal.apply(e)
                    || !AkkaStash.isStranded(before, message, Behaviors.same())
                    || !AkkaStash.resumes(context.asScala(), e, this)) {
                throw e;
            }
        }
        IllegalStateException stranded = AkkaStash.stranded();
        if (AkkaStash.resumes(context.asScala(), stranded, this)) {
            // No supervisor catches this form of a failure.
            return BehaviorImpl.failed(stranded);
        }
        throw stranded;
    }

    /** The end of a backoff is a signal too, with which Akka runs the setup and its stash. */
    static boolean beginsWork(Signal signal) {
        return !(signal instanceof PostStop || signal instanceof PreRestart);
    }

    /**
     * The session may be confirmed after all. The child would then wait for ever for what it has
     * missed, and its parent for the child, so both end.
     */
    private Behavior<Object> expired() {
        run.region.expired(run);
        return Behaviors.stopped();
    }

    @Override
    public Behavior<Object> aroundSignal(
            TypedActorContext<Object> context, Signal signal, SignalTarget<Object> target) {
        if (beginsWork(signal) && !run.leadership.isValid()) {
            return expired();
        }
        busy.enter(signal);
        return run(context, () -> target.apply(context, signal));
    }

    /**
     * Runs the code for which the thread has entered {@link #busy}, and leaves. Akka would pass an
     * {@link InterruptedException} on to the thread of its dispatcher.
     */
    private Behavior<Object> run(TypedActorContext<Object> context, Supplier<Behavior<Object>> code) {
        Origin before = run.begin(run);
        ActorRef<?> outer = GUARDED.get();
        GUARDED.set(context.asJava().getSelf());
        try {
            AkkaStash.guardStashes(context.asScala(), run.leadership, false);
            Behavior<Object> next = AkkaStash.without(this, Behavior.start(code.get(), context));
            // The guard of a stash may have stopped it.
            return Behavior.isAlive(next) || run.leadership.isValid() ? next : expired();
        } catch (Exception e) {
            // Scala throws undeclared checked exceptions.
            Throwable printable = ListenerCalls.printable(e);
            if (!busy.wasInterrupted()) {
                // Akka logs it in the parent, which fails too if the text cannot be read.
                if (printable instanceof UnstashException<?> failure) {
                    // A supervisor around this guard resumes with that behavior.
                    Behavior<Object> failed = failure.behavior().unsafeCast();
                    throw new UnstashException<>(
                            failure.cause(), new InterceptorImpl<>(this, AkkaStash.without(this, failed)));
                } else if (printable instanceof RuntimeException unchecked) {
                    throw unchecked;
                }
                throw e;
            }
            LOG.warn(
                    "worker interrupted, because this node stops: actor={}",
                    context.asJava().getSelf().path(),
                    printable);
            return Behaviors.stopped();
        } finally {
            GUARDED.set(outer);
            run.end(before);
        }
    }
}
