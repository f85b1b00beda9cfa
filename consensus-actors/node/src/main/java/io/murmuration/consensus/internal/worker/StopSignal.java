package io.murmuration.consensus.internal.worker;

import akka.actor.typed.Behavior;
import akka.actor.typed.BehaviorInterceptor.SignalTarget;
import akka.actor.typed.Signal;
import akka.actor.typed.TypedActorContext;
import akka.actor.typed.internal.PoisonPill$;
import akka.actor.typed.javadsl.Behaviors;

/**
 * Stops an actor that has no stop message, as Akka's sharding does. Akka's persistence knows the
 * signal, and stops when it has finished its write. An actor that does not know it stops at once.
 */
final class StopSignal {

    /** An internal class of Akka. {@code StopSignalTest} holds what it does. */
    static final Signal SIGNAL = PoisonPill$.MODULE$;

    /** Wraps a stop message, which need not pass Akka's check of serializers. */
    record Message(Object message) {}

    /** An actor that has taken the signal has not stopped in time. */
    record Deadline() {}

    /** Only a handler for all signals takes this one. */
    private record Unknown() implements Signal {}

    private StopSignal() {}

    /** Gives the signal to an actor, and returns how that goes on. */
    static Behavior<Object> give(
            TypedActorContext<Object> context, SignalTarget<Object> target, WorkerSettings<?> settings) {
        Behavior<Object> current = context.asScala().currentBehavior();
        if (AkkaStash.isInBackoff(current)) {
            // Its messages have waited in the region, and go to the next life.
            return Behaviors.stopped();
        }
        Behavior<Object> next = Behavior.start(target.apply(context, SIGNAL), context);
        if (Behavior.isUnhandled(next)) {
            return Behaviors.stopped();
        } else if (!Behavior.isAlive(next) || AkkaStash.isPersistent(current)) {
            return next;
        } else if (!Behavior.isUnhandled(target.apply(context, new Unknown()))) {
            return Behaviors.stopped();
        }
        context.asJava().scheduleOnce(settings.stopDeadline(), context.asJava().getSelf(), new Deadline());
        return next;
    }
}
