package io.murmuration.consensus.internal.worker;

import akka.actor.typed.Behavior;
import akka.actor.typed.BehaviorInterceptor;
import akka.actor.typed.Signal;
import akka.actor.typed.Terminated;
import akka.actor.typed.TypedActorContext;
import akka.actor.typed.javadsl.Behaviors;
import io.murmuration.consensus.Leadership;

/**
 * Passes messages of any class, and the ends of watched actors, to a worker only while this node
 * certainly leads its election.
 */
final class LeadershipInterceptor extends BehaviorInterceptor<Object, Object> {

    private final Leadership leadership;
    private final Runnable rejected;

    private LeadershipInterceptor(Leadership leadership, Runnable rejected) {
        super(Object.class);
        this.leadership = leadership;
        this.rejected = rejected;
    }

    static <M> Behavior<M> around(Behavior<M> behavior, Leadership leadership, Runnable rejected) {
        Behavior<Object> any = behavior.unsafeCast();
        return Behaviors.intercept(() -> new LeadershipInterceptor(leadership, rejected), any)
                .narrow();
    }

    @Override
    public Behavior<Object> aroundReceive(
            TypedActorContext<Object> context, Object message, ReceiveTarget<Object> target) {
        if (leadership.isValid()) {
            return target.apply(context, message);
        }
        rejected.run();
        return Behaviors.same();
    }

    /**
     * An actor that missed such an end would wait for ever if the session were confirmed after all.
     */
    @Override
    public Behavior<Object> aroundSignal(
            TypedActorContext<Object> context, Signal signal, SignalTarget<Object> target) {
        return signal instanceof Terminated && !leadership.isValid()
                ? Behaviors.stopped()
                : target.apply(context, signal);
    }
}
