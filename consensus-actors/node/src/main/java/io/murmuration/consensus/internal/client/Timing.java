package io.murmuration.consensus.internal.client;

import akka.actor.typed.ActorSystem;
import io.murmuration.membership.Surroundings;
import io.murmuration.membership.internal.actor.OwnDispatcher;
import java.time.Duration;

/** Clock and timers of this node, for classes that are not actors. Thread-safe. */
public interface Timing {

    /** Longest delay of a timer. Akka rejects delays that are much longer. */
    Duration FARTHEST = Duration.ofDays(100);

    /** Returns the duration, at most {@link #FARTHEST}: longer ones do not fit into a number. */
    static Duration bounded(Duration duration) {
        return duration.compareTo(FARTHEST) < 0 ? duration : FARTHEST;
    }

    /** Returns monotonic time. */
    long nowNanos();

    /**
     * Runs {@code work} after a delay of at most {@link #FARTHEST}. Returns a task that cancels it.
     * The work runs on the toolkit's own dispatcher: it must not block, and needs {@link
     * #forCallbacks} to reach code of the application.
     */
    Runnable after(Duration delay, Runnable work);

    /**
     * Runs {@code work} again after a failure, with a random delay of up to {@code most}, so that
     * callers that failed together do not all retry at once. Calls inside {@code work} have their
     * own backoff.
     */
    Runnable again(Duration most, Runnable work);

    /** Returns timers whose work may call the application, or complete one of its futures. */
    default Timing forCallbacks() {
        return this;
    }

    /** Returns the clock of the node's environment, and Akka's scheduler, which follows it. */
    static Timing of(ActorSystem<?> system) {
        return new SystemTiming(system, Surroundings.of(system), OwnDispatcher.of(system));
    }
}
