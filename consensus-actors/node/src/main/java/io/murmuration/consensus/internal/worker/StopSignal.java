package io.murmuration.consensus.internal.worker;

import akka.actor.typed.Behavior;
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
    private static final Signal SIGNAL = PoisonPill$.MODULE$;

    /** Has the guard give the signal. It is a message, and so keeps its place among others. */
    static final Object STOP = new Stop();

    private record Stop() {}

    /** Wraps a stop message, which need not pass Akka's check of serializers. */
    record Message(Object message) {}

    /** An actor that has taken the signal has not stopped in time. */
    record Deadline() {}

    /** Only a handler for all signals takes this one. */
    private record Unknown() implements Signal {}

    private StopSignal() {}

    /** Gives the signal to the actor below its guard, and returns how that goes on. */
    static Behavior<Object> give(TypedActorContext<Object> context, WorkerSettings<?> settings) {
        Behavior<Object> next = Behavior.start(AkkaStash.signal(context, SIGNAL), context);
        if (Behavior.isUnhandled(next)) {
            return Behaviors.stopped();
        } else if (!Behavior.isAlive(next)
                || AkkaStash.isPersistent(context.asScala().currentBehavior())) {
            return next;
        } else if (!Behavior.isUnhandled(AkkaStash.signal(context, new Unknown()))) {
            return Behaviors.stopped();
        }
        context.asJava().scheduleOnce(settings.stopDeadline(), context.asJava().getSelf(), new Deadline());
        return next;
    }
}
