package io.murmuration.lab.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Replaces instances as platforms do, the leader among them, while those that stay are called. The
 * pauses of writes are figures; {@code murmuration.pause.millis} sets a limit for them, which needs
 * a quiet machine.
 */
@Tag("process")
@Tag("rollouts")
@ExtendWith(WholeMachine.class)
class OrderlyStepsTest {

    private static final Duration MOST = Duration.ofMillis(Long.getLong("murmuration.pause.millis", Long.MAX_VALUE));

    private final SteadyCalls calls = new SteadyCalls();
    private final Deployment deployment;
    private final TestReporter reporter;

    OrderlyStepsTest(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder, TestReporter reporter) throws Exception {
        deployment = new Deployment(folder);
        this.reporter = reporter;
    }

    @AfterEach
    void end() {
        calls.close();
        deployment.close();
    }

    @Test
    void noCallFailsAtTransientInstancesThatStay() throws Exception {
        play(Deployment.TRANSIENT, 1);
    }

    @Test
    void noCallFailsAtDefaultInstancesThatStay() throws Exception {
        play(Deployment.LASTING, 3);
    }

    private void play(Function<Instance, List<String>> options, int fewest) throws Exception {
        calls.begin(deployment.add(3, options));
        calls.takeWaits();

        Instance leader = deployment.leader();
        calls.begin(deployment.add(1, options));
        remove(List.of(leader));
        check("surge");

        remove(List.of(deployment.leader()));
        calls.begin(deployment.add(1, options));
        check("one down");

        List<Instance> blue = deployment.instances();
        calls.begin(deployment.add(3, options));
        remove(blue);
        check("blue-green");

        calls.begin(deployment.add(2, options));
        remove(deployment.instances().subList(0, 5 - fewest));
        check("from 5 to " + fewest);

        calls.end(deployment.instances());
        assertThat(calls.failures()).isEmpty();
        calls.assertNothingIsLost(deployment.leader());
    }

    private void remove(List<Instance> instances) throws Exception {
        calls.end(instances);
        deployment.remove(instances);
    }

    private void check(String step) {
        calls.awaitProgress();
        deployment.awaitAllVote();
        SteadyCalls.Waits waits = calls.takeWaits();
        reporter.publishEntry(
                step,
                "longest pause " + waits.pause().toMillis() + " ms, slowest write "
                        + waits.slowest().toMillis() + " ms");
        assertThat(calls.failures()).as("failed calls: %s", step).isEmpty();
        assertThat(waits.pause()).as("the longest pause: %s", step).isLessThan(MOST);
    }
}
