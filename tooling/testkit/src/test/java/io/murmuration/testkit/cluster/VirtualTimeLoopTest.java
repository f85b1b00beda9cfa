package io.murmuration.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("real-time")
class VirtualTimeLoopTest {

    private static final Duration LONG_IN_REAL_TIME = Duration.ofMillis(1_100);

    /** On a busy machine, a thread may wait seconds for a processor. */
    @Test
    void timeWaitsForBlockingWorkThatStillComputes() {
        VirtualTimeLoop virtualTimeLoop = new VirtualTimeLoop();
        AtomicReference<Duration> end = new AtomicReference<>();
        Runnable work = virtualTimeLoop.blocking(() -> {
            long since = System.nanoTime();
            while (System.nanoTime() - since < LONG_IN_REAL_TIME.toNanos()) {
                Thread.onSpinWait();
            }
            end.set(virtualTimeLoop.elapsed());
        });

        new Thread(work).start();
        virtualTimeLoop.pass(Duration.ofSeconds(5), () -> false);
        virtualTimeLoop.close();

        assertThat(end.get()).isEqualTo(Duration.ZERO);
    }

    @Test
    void timePassesForBlockingWorkThatWaitsForIt() {
        VirtualTimeLoop virtualTimeLoop = new VirtualTimeLoop();
        CountDownLatch timePassed = new CountDownLatch(1);
        Runnable work = virtualTimeLoop.blocking(() -> {
            try {
                timePassed.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });

        new Thread(work).start();
        virtualTimeLoop.pass(Duration.ofSeconds(5), () -> false);
        timePassed.countDown();
        virtualTimeLoop.close();

        assertThat(virtualTimeLoop.elapsed()).isEqualTo(Duration.ofSeconds(5));
    }
}
