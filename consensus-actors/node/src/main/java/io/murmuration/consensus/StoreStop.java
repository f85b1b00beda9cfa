package io.murmuration.consensus;

import io.murmuration.consensus.internal.client.Timing;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits for a step of the stop of consensus on this node, for as long as its handover or its last
 * backup makes progress. Any thread may use it.
 */
final class StoreStop<T> {

    /**
     * The phase of Akka's shutdown for this wait. Akka's shutdown hook holds the process for the
     * time of the phases that have a task, so only transient nodes add one. The
     * name is sorted right after {@link StopPhase#OWN}.
     */
    static final String PHASE = "murmuration-store-stop";

    /** The time of that phase. */
    static final Duration LONGEST = Duration.ofDays(2);

    private static final Logger LOG = LoggerFactory.getLogger(StoreStop.class);

    private final Timing timing;
    private final Duration silence;
    private final AtomicLong bytes = new AtomicLong();
    private final CompletableFuture<T> outcome = new CompletableFuture<>();
    private volatile long movedNanos;
    private volatile Runnable callOff = () -> {};

    /** @param silence for how long it waits without progress */
    StoreStop(Timing timing, Duration silence) {
        this.timing = timing;
        this.silence = silence;
        movedNanos = timing.nowNanos();
    }

    /** There is progress, in which a backup has written or read back this many more bytes. */
    void moved(long more) {
        bytes.addAndGet(more);
        movedNanos = timing.nowNanos();
    }

    /** Returns the result of {@code stopped}, or a {@link TimeoutException}. Call it once. */
    CompletionStage<T> await(CompletionStage<T> stopped) {
        look();
        stopped.whenComplete((done, failure) -> {
            callOff.run();
            if (failure == null) {
                outcome.complete(done);
            } else {
                outcome.completeExceptionally(failure);
            }
        });
        return outcome;
    }

    private void look() {
        if (outcome.isDone()) {
            return;
        }
        // A sync shows no progress, and a mounted bucket may upload the whole file in it.
        Duration allowed = silence.plusSeconds(bytes.get() >> 20);
        Duration left = allowed.minusNanos(timing.nowNanos() - movedNanos);
        if (left.compareTo(Duration.ZERO) > 0) {
            callOff = timing.after(left, this::look);
        } else {
            LOG.error(
                    "consensus does not stop, and a last backup is not finished if one was begun: silence={}"
                            + " advice=\"check the disk and the arbiter\"",
                    allowed);
            outcome.completeExceptionally(new TimeoutException("consensus has made no progress for " + allowed));
        }
    }
}
