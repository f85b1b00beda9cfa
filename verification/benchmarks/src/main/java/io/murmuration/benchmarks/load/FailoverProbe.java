package io.murmuration.benchmarks.load;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/** A single writer, and how long its writes fail after a kill. */
final class FailoverProbe {

    private static final long GIVE_UP_MILLIS = 100;
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final int WRITES_BEFORE = 200;

    private final LoadTarget target;
    private final ClosedLoop values;
    private final int keys;
    private final LongSupplier nanoTime;
    private int written;

    FailoverProbe(LoadTarget target, ClosedLoop values, int keys, LongSupplier nanoTime) {
        this.target = target;
        this.values = values;
        this.keys = keys;
        this.nanoTime = nanoTime;
    }

    /**
     * Writes until enough writes in a row have succeeded, kills, and continues. One clock measures
     * it: that of this process, from before the kill to the end of the first successful write that
     * started after it.
     *
     * @return empty if no write succeeded in time, before the kill or after it
     */
    Optional<Duration> nextWriteAfter(Runnable kill, Duration within) throws InterruptedException {
        long deadline = nanoTime.getAsLong() + within.toNanos();
        int inARow = 0;
        while (inARow < WRITES_BEFORE) {
            inARow = write() ? inARow + 1 : 0;
            if (nanoTime.getAsLong() - deadline > 0) {
                return Optional.empty();
            }
        }
        long start = nanoTime.getAsLong();
        kill.run();
        while (nanoTime.getAsLong() - start < within.toNanos()) {
            if (write()) {
                return Optional.of(Duration.ofNanos(nanoTime.getAsLong() - start));
            }
        }
        return Optional.empty();
    }

    private boolean write() throws InterruptedException {
        LockSupport.parkNanos(PAUSE_NANOS);
        int index = written++;
        CompletionStage<?> write;
        try {
            write = target.write(index % keys, values.value(index));
        } catch (RuntimeException e) {
            return false;
        }
        try {
            write.toCompletableFuture().get(GIVE_UP_MILLIS, TimeUnit.MILLISECONDS);
            return true;
        } catch (ExecutionException | TimeoutException | CancellationException e) {
            return false;
        }
    }
}
