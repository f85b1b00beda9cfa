package io.murmuration.consensus.internal.worker;

import akka.actor.typed.Behavior;
import akka.actor.typed.Signal;
import akka.actor.typed.TypedActorContext;
import akka.actor.typed.internal.InterceptorImpl;
import akka.actor.typed.internal.PoisonPill$;
import akka.actor.typed.javadsl.Behaviors;
import java.time.Duration;

/**
 * Stops an actor that has no stop message, as Akka's sharding does. Akka's persistence knows the
 * signal, and stops when it has finished its stash. An actor that leaves it unhandled stops at
 * once.
 *
 * <p>The signal is an internal class of Akka, and so is the stack of behaviors. {@code
 * StopSignalTest} holds what this class assumes about them.
 */
final class StopSignal {

    static final Signal SIGNAL = PoisonPill$.MODULE$;

    /** Wraps a stop message, which need not pass Akka's check of serializers. */
    record Message(Object message) {}

    /** What an actor that has got the signal sends to itself. */
    enum Reminder {
        RESTARTED,
        DEADLINE
    }

    private static final Duration LOOK = Duration.ofMillis(50);

    private StopSignal() {}

    /** Returns how the actor goes on, given what its behavior has made of the signal. */
    static Behavior<Object> after(TypedActorContext<Object> context, Behavior<Object> next, LocalRegion<?> region) {
        Behavior<?> innermost = innermost(context);
        if (!Behavior.isAlive(next)) {
            return next;
        } else if (Behavior.isUnhandled(next) || innermost == Behaviors.ignore()) {
            return Behaviors.stopped();
        } else if (innermost == Behaviors.empty()) {
            // A supervisor in its backoff has stashed the signal. It will unstash it where this
            // class cannot see the answer, so the signal is repeated then.
            schedule(context, LOOK, Reminder.RESTARTED);
        } else if (!isPersistent(context.asScala().currentBehavior())) {
            // It may be a handler for all signals, which will never stop.
            schedule(context, region.type().settings().stopDeadline(), Reminder.DEADLINE);
        }
        return next;
    }

    static Behavior<Object> remind(TypedActorContext<Object> context, Reminder reminder, LocalRegion<?> region) {
        if (reminder == Reminder.DEADLINE) {
            region.reports().unfinished(context.asJava().getSelf());
            return Behaviors.stopped();
        } else if (innermost(context) == Behaviors.empty()) {
            schedule(context, LOOK, reminder);
        } else {
            context.asJava().getSelf().tell(SIGNAL);
        }
        return Behaviors.same();
    }

    private static void schedule(TypedActorContext<Object> context, Duration delay, Reminder reminder) {
        context.asJava().scheduleOnce(delay, context.asJava().getSelf(), reminder);
    }

    private static Behavior<?> innermost(TypedActorContext<Object> context) {
        Behavior<?> behavior = context.asScala().currentBehavior();
        while (behavior instanceof InterceptorImpl<?, ?> outer) {
            behavior = outer.nestedBehavior();
        }
        return behavior;
    }

    private static boolean isPersistent(Behavior<?> behavior) {
        return behavior instanceof InterceptorImpl<?, ?> outer
                && (outer.interceptor().getClass().getName().contains(".persistence.typed.")
                        || isPersistent(outer.nestedBehavior()));
    }
}
