package io.murmuration.consensus.group;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;

/** In each tenth of a second, the majority commits one entry and says so. */
class LagMonitorTest {

    private static final long TENTH = 100_000_000;

    private final LagMonitor monitor = new LagMonitor();
    private long now = Long.MAX_VALUE - 50 * TENTH;
    private long committed;
    private long applied;

    /** Returns in how many of these tenths the replica has lagged. */
    private int run(int tenths, LongUnaryOperator applies) {
        int lagging = 0;
        for (int i = 0; i < tenths; i++) {
            now += TENTH;
            monitor.committed(++committed, now);
            applied = Math.max(applied, applies.applyAsLong(committed));
            monitor.applied(applied, now);
            lagging += monitor.lags() ? 1 : 0;
        }
        return lagging;
    }

    private void silence(int tenths) {
        now += tenths * TENTH;
        monitor.applied(applied, now);
    }

    @Test
    void aReplicaThatAppliesNothingLagsAfterTenSeconds() {
        assertThat(run(100, all -> 0)).isZero();
        assertThat(run(5_000, all -> 0)).isEqualTo(5_000);
        assertThat(monitor.hasKeptUp()).isFalse();
    }

    @Test
    void aReplicaThatIsAlwaysNineSecondsBehindNeverLags() {
        assertThat(run(5_000, all -> all - 90)).isZero();
    }

    @Test
    void aReplicaThatAppliesTooSlowlyLagsAlthoughItMakesProgress() {
        assertThat(run(195, all -> all / 2)).isZero();
        run(15, all -> all / 2);
        assertThat(run(5_000, all -> all / 2)).isEqualTo(5_000);
    }

    @Test
    void aReplicaLagsUntilItHasNearlyCaughtUp() {
        run(1_000, all -> 0);
        assertThat(run(300, all -> all - 50)).isEqualTo(300);
        run(1, all -> all - 20);
        assertThat(run(300, all -> all - 50)).isZero();
    }

    @Test
    void anOutageOrAPauseDoesNotCount() {
        run(10, all -> 0);
        silence(600);
        assertThat(monitor.lags()).isFalse();
        assertThat(run(50, all -> 0)).isZero();
    }

    @Test
    void aReplicaLagsOnlyWhileAMajorityWorks() {
        run(200, all -> 0);
        silence(40);
        assertThat(monitor.lags()).isTrue();
        silence(10);
        assertThat(monitor.lags()).isFalse();
        assertThat(run(1, all -> 0)).isOne();
    }
}
