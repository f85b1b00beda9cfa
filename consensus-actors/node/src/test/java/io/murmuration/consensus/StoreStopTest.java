package io.murmuration.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import akka.Done;
import io.murmuration.consensus.internal.client.Timing;
import java.time.Duration;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class StoreStopTest {

    private final TreeMap<Long, Runnable> timers = new TreeMap<>();
    private final CompletableFuture<Done> stopped = new CompletableFuture<>();
    private long nanos;

    private final StoreStop<Done> stop = new StoreStop<>(
            new Timing() {
                @Override
                public long nowNanos() {
                    return nanos;
                }

                @Override
                public Runnable after(Duration delay, Runnable work) {
                    long due = nanos + delay.toNanos();
                    timers.put(due, work);
                    return () -> timers.remove(due);
                }

                @Override
                public Runnable again(Duration most, Runnable work) {
                    return after(most, work);
                }
            },
            Duration.ofSeconds(40));

    private final CompletableFuture<Done> outcome = stop.await(stopped).toCompletableFuture();

    private void pass(int seconds) {
        nanos += Duration.ofSeconds(seconds).toNanos();
        while (!timers.isEmpty() && timers.firstKey() <= nanos) {
            timers.pollFirstEntry().getValue().run();
        }
    }

    @Test
    void aBackupThatMakesProgressIsAwaitedForHours() {
        for (int i = 0; i < 1_000; i++) {
            pass(39);
            stop.moved(100);
        }
        assertThat(outcome).isNotDone();

        stopped.complete(Done.getInstance());

        assertThat(outcome).isCompleted();
        assertThat(timers).isEmpty();
    }

    @Test
    void aBackupThatStandsStillIsGivenUpAfterTheTimeForItsSync() {
        stop.moved(100 << 20);
        pass(139);
        assertThat(outcome).isNotDone();
        pass(1);
        assertThat(outcome).isCompletedExceptionally();
    }
}
