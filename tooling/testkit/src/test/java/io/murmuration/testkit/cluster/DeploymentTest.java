package io.murmuration.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.Coordination;
import io.murmuration.testkit.cluster.Platform.Instance;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rolling updates in which each instance has a new name and an empty disk. */
@Tag("cluster")
class DeploymentTest {

    private static final Duration PROMPTLY = Duration.ofSeconds(2);

    /** Writes at one instance that stays, one call after the other. */
    private static final class Writer {

        final List<Throwable> failures = new CopyOnWriteArrayList<>();
        final Platform platform;
        final Coordination coordination;
        volatile Duration longest = Duration.ZERO;
        final AtomicInteger written = new AtomicInteger();

        Writer(Platform platform) {
            this.platform = platform;
            Instance client =
                    platform.start(1, "murmuration.consensus.role = client").get(0);
            platform.running.remove(client);
            coordination = client.coordination;
            write(client);
        }

        private void write(Instance at) {
            Duration began = platform.elapsed();
            coordination
                    .kv()
                    .put("written", Integer.toString(written.get() + 1))
                    .whenComplete((done, failure) -> {
                        if (failure != null) {
                            failures.add(failure);
                        }
                        Duration took = platform.elapsed().minus(began);
                        longest = took.compareTo(longest) > 0 ? took : longest;
                        written.incrementAndGet();
                        at.process
                                .system()
                                .scheduler()
                                .scheduleOnce(
                                        Duration.ofMillis(20),
                                        () -> write(at),
                                        at.process.system().executionContext());
                    });
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"off", "on"})
    void orderlyStepsPauseWritesForLessThanASecondAndFailNoCall(String isTransient) {
        try (Platform platform = new Platform("transient = " + isTransient)) {
            platform.start(3);
            Writer writer = new Writer(platform);

            for (int surge = 0; surge < 3; surge++) {
                platform.start(1);
                assertThat(platform.stop(platform.running.subList(0, 1))).isLessThan(PROMPTLY);
            }
            for (int oneDown = 0; oneDown < 3; oneDown++) {
                assertThat(platform.stop(platform.running.subList(0, 1))).isLessThan(PROMPTLY);
                platform.start(1);
            }
            List<Instance> green = platform.start(3);
            platform.stop(platform.running.subList(0, 3));
            int before = writer.written.get();
            platform.await("writes go on", () -> writer.written.get() > before + 5);

            assertThat(platform.voters())
                    .containsExactlyInAnyOrderElementsOf(
                            green.stream().map(Instance::name).toList());
            assertThat(writer.failures).isEmpty();
            assertThat(writer.longest).isLessThan(Duration.ofSeconds(1));
        }
    }

    @Test
    void allNodesThatStopTogetherEndPromptly() {
        try (Platform platform = new Platform("")) {
            platform.start(3);
            platform.start(2);
            platform.pass(PROMPTLY);

            assertThat(platform.stop(platform.running)).isLessThan(Duration.ofSeconds(5));
        }
    }

    @Test
    void aPausedAutopilotAndALearnerThatMayNotVoteRelieveNobody() {
        try (Platform platform = new Platform("")) {
            List<Instance> first = platform.start(3);
            platform.start(1, "murmuration.membership.tags.voter = no");
            assertThat(platform.stop(first.subList(0, 1))).isLessThan(PROMPTLY);
            platform.pass(Duration.ofSeconds(10));
            assertThat(platform.voters()).containsExactly("node-1", "node-2", "node-3");

            platform.await(first.get(1).coordination.admin().pauseAutopilot("disks"));
            platform.start(1);
            platform.pass(Duration.ofSeconds(10));
            assertThat(platform.voters()).containsExactly("node-1", "node-2", "node-3");

            platform.await(first.get(1).coordination.admin().resumeAutopilot());
            platform.pass(Duration.ofSeconds(10));
            assertThat(platform.voters()).containsExactly("node-2", "node-3", "node-5");
        }
    }

    @Test
    void anInitialMemberKeepsItsVoteBesideALearnerThatIsNone() {
        try (Platform platform = new Platform("initial-members = [node-1, node-2, node-3]")) {
            List<Instance> first = platform.start(3);
            platform.start(1);
            platform.pass(PROMPTLY);

            assertThat(platform.stop(first.subList(0, 1))).isLessThan(PROMPTLY);
            platform.pass(Duration.ofSeconds(20));

            assertThat(platform.voters()).containsExactly("node-1", "node-2", "node-3");
        }
    }

    @Test
    void theOnlyVoterHandsOverToItsSuccessor() {
        try (Platform platform = new Platform("expect = 1")) {
            platform.await(platform.start(1).get(0).coordination.kv().put("kept", "yes"));
            Instance next = platform.start(1).get(0);

            platform.stop(platform.running.subList(0, 1));

            assertThat(platform.voters()).containsExactly(next.name());
            assertThat(platform.await(next.coordination.kv().get("kept"))).isPresent();
        }
    }
}
