package io.murmuration.lab.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.lab.raft.ScriptedGroup.Setup;
import io.murmuration.lab.raft.ScriptedGroup.Write;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The stage itself: a fault that it does not play would let every scenario hold. */
@Tag("lab")
class ScriptedGroupTest {

    private static final Duration SOON = Duration.ofSeconds(2);
    private static final Setup SLOW_DISK =
            new Setup(3, Duration.ofMillis(15), 11, 2, Duration.ofNanos(250_000), Duration.ofMillis(5));

    private static ScriptedGroup led(Setup setup) {
        ScriptedGroup group = new ScriptedGroup(setup, 5);
        group.campaign(1);
        assertThat(group.runUntil(() -> group.leads(1), SOON)).isTrue();
        group.run(Duration.ofMillis(100));
        return group;
    }

    @Test
    void aWriteIsAcknowledgedAndAppliedByAll() {
        ScriptedGroup group = led(Setup.lan(3));

        Write write = group.write(1);
        assertThat(write.isAcknowledged()).isFalse();
        group.run(Duration.ofMillis(100));

        assertThat(write.isAcknowledged()).isTrue();
        assertThat(group.isReplicated()).isTrue();
        // After the founding and the leader's first entry.
        assertThat(write.index()).isEqualTo(3);
    }

    @Test
    void aFollowerAcknowledgesNoWrite() {
        ScriptedGroup group = led(Setup.lan(3));

        Write write = group.write(2);
        group.run(SOON);

        assertThat(write.isAcknowledged()).isFalse();
        assertThat(write.index()).isZero();
    }

    @Test
    void unsyncedWritesAreLostInACrash() {
        ScriptedGroup group = led(SLOW_DISK);
        long before = group.log(1).lastIndex();

        group.write(1);
        group.run(Duration.ofMillis(4));
        group.crash(1);
        group.run(Duration.ofMillis(4));

        assertThat(group.log(1).lastIndex()).isEqualTo(before);
    }

    @Test
    void unsyncedWritesMaySurviveACrash() {
        ScriptedGroup group = led(SLOW_DISK);
        long before = group.log(1).lastIndex();

        group.write(1);
        group.run(Duration.ofMillis(4));
        group.crash(1, true);

        assertThat(group.log(1).lastIndex()).isEqualTo(before + 1);
    }

    @Test
    void aLinkThatIsCutOneWayLosesThatWayOnly() {
        ScriptedGroup group = led(Setup.lan(3));

        group.cut(1, 2);
        Write write = group.write(1);
        group.run(Duration.ofMillis(50));

        assertThat(write.isAcknowledged()).isTrue();
        assertThat(group.log(2).lastIndex()).isLessThan(write.index());
        group.heal();
        group.run(SOON);
        assertThat(group.log(2).lastIndex()).isGreaterThanOrEqualTo(write.index());
    }

    @Test
    void twoThatTakeThemselvesForLeadersAreTimed() {
        ScriptedGroup group = led(Setup.lan(3));

        group.isolate(1);
        assertThat(group.runUntil(() -> group.leader() != 1, SOON)).isTrue();
        group.run(SOON);

        assertThat(group.leads(1)).isFalse();
        assertThat(group.longestTwoLeaders()).isLessThan(Duration.ofMillis(330));
    }

    @Test
    void aCommittedEntryThatDiffersEndsTheRun() {
        ScriptedGroup group = new ScriptedGroup(Setup.lan(3), 5, 1, new int[][] {{1, 2}, {1, 2}, {1, 3}});
        group.run(SOON);

        assertThatThrownBy(() -> new ScriptedGroup(Setup.lan(3), 5, 2, new int[][] {{1, 2}, {1, 2}, {1, 3}}))
                .hasMessageContaining("STATE_MACHINE_SAFETY");
    }

    @Test
    void aReplicaThatRunsIsNotStartedAgain() {
        ScriptedGroup group = led(Setup.lan(3));

        assertThatThrownBy(() -> group.restart(2)).hasMessageContaining("n2 is running");
    }
}
