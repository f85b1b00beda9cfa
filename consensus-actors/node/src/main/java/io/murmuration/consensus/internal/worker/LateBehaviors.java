package io.murmuration.consensus.internal.worker;

import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;

/** Disposes of behaviors whose factory has outlasted its session. */
final class LateBehaviors {

    private LateBehaviors() {}

    /**
     * Gives a behavior {@link PostStop}, so that it can release what its factory has acquired. A
     * deferred one gets nothing: it would have to be started, beside its successor.
     *
     * @return the behavior with which the actor of {@code context} stops
     */
    static <M> Behavior<M> discard(Behavior<M> late, ActorContext<M> context) {
        if (!Behavior.isDeferred(late)) {
            Behavior.interpretSignal(late, context.asScala(), PostStop.instance());
        }
        return Behaviors.stopped();
    }
}
