package io.murmuration.consensus.life;

import io.murmuration.consensus.autopilot.Goal;
import io.murmuration.consensus.bootstrap.Arbitration;
import java.time.Duration;

/**
 * The settings of a {@link NodeLife}.
 *
 * @param expect the number of instances that found a cluster; 0 = this node only joins one
 * @param lease 0 for none
 * @param waitForVoters before a claim that may lose writes
 * @param isOnlyFolder whether the arbiter is only a folder for backups, which may fail its test
 */
public record LifeSettings(Goal goal, int expect, Duration lease, Duration waitForVoters, boolean isOnlyFolder) {

    private static final long SETTLE_NANOS = Duration.ofMillis(300).toNanos();

    Arbitration.Settings ofArbitration(String place) {
        int first = Math.max(1, Math.min(expect, goal.voters()));
        return new Arbitration.Settings(
                place.hashCode(),
                lease.toMillis(),
                expect,
                first > 2 && first % 2 == 0 ? first - 1 : first,
                waitForVoters.toNanos(),
                SETTLE_NANOS);
    }
}
