package io.murmuration.consensus.bootstrap;

import static io.murmuration.consensus.bootstrap.RecordCalls.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;

/** Commands wait for the first backup while it advances, and not for ever. */
class FirstBackupTest {

    private final FirstBackup backup = new FirstBackup(0);
    private long second;

    private void pass(int seconds, LongUnaryOperator progress, boolean arbiterWorks) {
        for (int i = 0; i < seconds; i++) {
            second++;
            backup.look(progress.applyAsLong(second), arbiterWorks, second * SECOND);
        }
    }

    @Test
    void oneThatHangsIsGivenUpAfterHalfAMinute() {
        pass(29, _ -> 0, true);
        assertThat(backup.isGivenUp()).isFalse();

        pass(1, _ -> 0, true);
        assertThat(backup.isGivenUp()).isTrue();
    }

    @Test
    void aSlowOneIsAwaited() {
        pass(3_600, now -> now / 20, true);

        assertThat(backup.isGivenUp()).isFalse();
    }

    @Test
    void neitherAnOutageNorAPauseCounts() {
        pass(100, _ -> 0, false);
        for (int i = 0; i < 10; i++) {
            backup.failed(false);
        }
        second += 100;
        pass(1, _ -> 0, true);

        assertThat(backup.isGivenUp()).isFalse();
    }

    @Test
    void theClusterOfASurvivingReplicaOwesItToo() {
        ClusterRecord restored = ClusterRecord.after(null, 1, 1);
        restored.owesBackup = true;

        assertThat(ClusterRecord.after(restored.copy(), 2, 1).holdsCommands()).isTrue();
        restored.state = ClusterRecord.State.CLOSED;
        assertThat(ClusterRecord.after(restored, 2, 1).holdsCommands()).isFalse();
    }
}
