package io.murmuration.lab.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.lab.faults.Program;
import io.murmuration.lab.faults.UpgradeRun;
import io.murmuration.lab.faults.WholeMachine;
import java.io.IOException;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A rolling upgrade of a cluster with real processes. The properties {@code
 * murmuration.upgrade.rounds} and {@code murmuration.upgrade.seed} set the number of runs and the
 * seed of the clients' work, {@code murmuration.upgrade.from} the milestone, 1 to 4.
 */
@Tag("process")
@Tag("upgrades")
@ExtendWith(WholeMachine.class)
class UpgradeTest {

    /** All, or the one whose number is given. */
    private static Stream<EarlierRelease> milestones() {
        int only = Integer.getInteger("murmuration.upgrade.from", 0);
        List<EarlierRelease> all = List.of(
                EarlierRelease.MILESTONE_1,
                EarlierRelease.MILESTONE_2,
                EarlierRelease.MILESTONE_3,
                EarlierRelease.MILESTONE_4);
        return only == 0 ? all.stream() : Stream.of(all.get(only - 1));
    }

    static Stream<Arguments> runs() {
        long first = Long.getLong("murmuration.upgrade.seed", 1);
        return LongStream.range(first, first + Long.getLong("murmuration.upgrade.rounds", 1))
                .boxed()
                .flatMap(seed -> milestones().map(from -> Arguments.of(from, seed)));
    }

    @ParameterizedTest(name = "from {0}, seed {1}")
    @MethodSource("runs")
    void aClusterIsUpgradedNodeByNodeWhileClientsWork(EarlierRelease from, long seed, TestReporter reporter)
            throws Exception {
        Program old = from.program();

        UpgradeRun.Report report =
                UpgradeRun.run(old, seed, moment -> reporter.publishEntry(moment.who(), moment.what()));

        reporter.publishEntry("upgrade", report.millis() + " ms, seed " + seed + ", " + report.operations());
        assertThat(report.violations())
                .as(
                        "nodes of %s and of this build in one cluster, seed %d. The old nodes cannot be changed:"
                                + " look for what this build sends, stores or expects otherwise than they do."
                                + " Data and logs are in %s",
                        from, seed, report.folder())
                .isEmpty();
        assertThat(report.operations().get("acknowledged")).isGreaterThan(1_000);
        assertThat(report.operations().get("locks-taken")).isPositive();
        assertThat(ProcessHandle.current().children().filter(ProcessHandle::isAlive))
                .isEmpty();
    }

    @Test
    void aHistoryWithoutTheCommitFailsTheTestAndSaysWhatToDo() {
        assertThatThrownBy(() -> new EarlierRelease("0000000", "verification/lab").program())
                .isInstanceOf(IOException.class)
                .hasMessageContaining("git fetch --unshallow");
    }
}
