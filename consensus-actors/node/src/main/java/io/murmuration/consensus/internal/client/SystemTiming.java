package io.murmuration.consensus.internal.client;

import akka.actor.Cancellable;
import akka.actor.typed.ActorSystem;
import io.murmuration.membership.Surroundings;
import io.murmuration.membership.internal.actor.OwnDispatcher;
import java.time.Duration;
import scala.concurrent.ExecutionContext;

/** Timers on Akka's scheduler, whose work runs on {@code dispatcher}. */
record SystemTiming(ActorSystem<?> system, Surroundings surroundings, ExecutionContext dispatcher) implements Timing {

    @Override
    public long nowNanos() {
        return surroundings.nowNanos();
    }

    @Override
    public Runnable again(Duration most, Runnable work) {
        long chance = surroundings.seeds().getAsLong();
        return after(Duration.ofNanos(Math.floorMod(chance, most.toNanos()) + 1), work);
    }

    @Override
    public Runnable after(Duration delay, Runnable work) {
        try {
            Cancellable waiting = system.scheduler().scheduleOnce(Timing.bounded(delay), work, dispatcher);
            return waiting::cancel;
        } catch (IllegalStateException ended) {
            // The actor system has ended, and everything that waits in it fails anyway.
            return () -> {};
        }
    }

    @Override
    public Timing forCallbacks() {
        return new SystemTiming(system, surroundings, OwnDispatcher.callbacks(system));
    }
}
