package io.murmuration.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Virtual time beside work in the common pool, through which Akka passes the reply to an ask. */
@Tag("real-time")
class CommonPoolTest {

    private final VirtualTimeLoop loop = new VirtualTimeLoop();

    @AfterEach
    void close() {
        loop.close();
    }

    @Test
    void timeStandsStillWhileThePoolWorks() {
        CompletableFuture<Void> slow = CompletableFuture.runAsync(
                () -> {
                    long began = System.nanoTime();
                    while (System.nanoTime() - began < 30_000_000) {
                        Thread.onSpinWait();
                    }
                },
                ForkJoinPool.commonPool());

        assertThat(loop.pass(Duration.ofHours(1), slow::isDone)).isTrue();
        assertThat(loop.elapsed()).isZero();
    }

    @Test
    void timePassesBesideWorkThatWaitsForIt() {
        ForkJoinPool.commonPool().execute(() -> {
            while (loop.elapsed().isZero()) {
                Thread.onSpinWait();
            }
        });

        loop.pass(Duration.ofHours(1), () -> false);

        assertThat(loop.elapsed()).isEqualTo(Duration.ofHours(1));
    }
}
