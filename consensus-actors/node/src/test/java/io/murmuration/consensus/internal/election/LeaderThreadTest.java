package io.murmuration.consensus.internal.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.Leadership;
import io.murmuration.consensus.Session;
import io.murmuration.consensus.worker.LeadershipValidity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("real-time")
class LeaderThreadTest {

    /** Akka would end the process if the error got to the actor. */
    @Test
    void aStepFailsIfTheProcessMayHaveNoMoreThreads() {
        OutOfMemoryError noThread = new OutOfMemoryError("unable to create native thread");
        List<Throwable> failures = new ArrayList<>();
        LeaderThread thread = new LeaderThread(
                LeaderSteps.of(leadership -> {}), (pause, thrown) -> failures.add(thrown), work -> new Thread(work) {
                    @Override
                    public synchronized void start() {
                        throw noThread;
                    }
                });

        thread.start(new Leadership(
                "jobs/hourly",
                1,
                new Session(1, 1, Duration.ofSeconds(1), command -> {}, () -> 0),
                new LeadershipValidity()));

        assertThat(failures).containsExactly(noThread);
    }
}
