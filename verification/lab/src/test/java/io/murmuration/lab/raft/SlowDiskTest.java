package io.murmuration.lab.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.raft.RaftSettings;
import io.murmuration.lab.raft.ScriptedGroup.Setup;
import io.murmuration.lab.raft.ScriptedGroup.Write;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Groups with the product's settings, whose syncs take longer than an election timeout. */
@Tag("lab")
class SlowDiskTest {

    private static final int SEEDS = Integer.getInteger("murmuration.seeds", 400) / 100;
    private static final Duration TICK = Duration.ofMillis(50);

    @ParameterizedTest(name = "{1} of {0} disks")
    @CsvSource({"1,1", "2,1", "2,2", "3,1", "3,2", "3,3", "5,1", "5,2", "5,3", "5,4", "5,5"})
    void aGroupElectsALeaderKeepsItAndReplacesIt(int voters, int slow) {
        for (int seed = 1; seed <= SEEDS; seed++) {
            for (Duration sync : List.of(Duration.ofSeconds(1), Duration.ofMillis(2_500))) {
                play(voters, slow, sync, true, seed);
                play(voters, slow, sync, false, seed);
            }
        }
    }

    private static void play(int voters, int slow, Duration sync, boolean steady, int seed) {
        RaftSettings.Elections product = RaftSettings.Elections.DEFAULT;
        Duration fast = Duration.ofMillis(1);
        ScriptedGroup group = new ScriptedGroup(
                new Setup(voters, TICK, product.electionTicks(), product.heartbeatTicks(), fast, fast), seed);
        IntStream.rangeClosed(1, slow).forEach(id -> group.syncTakes(id, sync, steady));
        String run = "seed " + seed + ", syncs of " + (steady ? "" : "up to ") + sync;

        assertThat(commitsWithin(group, sync.multipliedBy(12))).as(run).isTrue();
        // An uneven disk has not shown its longest sync yet.
        write(group, steady ? 0 : 100, sync);
        int leader = group.leader();
        long term = group.core(leader).term();
        group.run(Duration.ofSeconds(20));
        assertThat(write(group, 50, sync)).as(run).allMatch(Write::isAcknowledged);
        assertThat(group.core(leader).term()).as(run).isEqualTo(term);

        group.write(leader);
        group.crash(leader);
        if (voters < 3) {
            group.restart(leader);
        }
        assertThat(commitsWithin(group, sync.multipliedBy(12))).as(run).isTrue();
    }

    private static boolean commitsWithin(ScriptedGroup group, Duration limit) {
        long before = group.acknowledged();
        for (int i = 0; i < limit.dividedBy(TICK) && group.acknowledged() == before; i++) {
            if (group.leader() != 0) {
                group.write(group.leader());
            }
            group.run(TICK);
        }
        return group.acknowledged() > before;
    }

    /** Writes five times in each sync, and waits until the last write can be durable. */
    private static List<Write> write(ScriptedGroup group, int count, Duration sync) {
        List<Write> writes = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            assertThat(group.runUntil(() -> group.leader() != 0, sync.multipliedBy(12)))
                    .isTrue();
            writes.add(group.write(group.leader()));
            group.run(sync.dividedBy(5));
        }
        group.run(sync.multipliedBy(4));
        return writes;
    }
}
