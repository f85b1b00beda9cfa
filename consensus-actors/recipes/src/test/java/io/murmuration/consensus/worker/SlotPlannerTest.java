package io.murmuration.consensus.worker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.consensus.api.Bytes;
import java.util.Arrays;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SlotPlannerTest {

    private static final long PATIENCE = 100;

    private static int differences(long[] a, long[] b) {
        int count = 0;
        for (int i = 0; i < a.length; i++) {
            count += a[i] == b[i] ? 0 : 1;
        }
        return count;
    }

    @Test
    void severalSlotsMoveAtOnceAndTheNextWhenOneHasArrived() {
        long[] members = {1, 2};
        long[] holders = new long[16];
        Arrays.fill(holders, 1);
        SlotPlanner planner = new SlotPlanner(holders, PATIENCE, 3);

        planner.look(members, holders, 0);
        assertThat(Arrays.stream(planner.plan()).filter(owner -> owner == 2)).hasSize(3);
        assertThat(planner.look(members, holders, 1)).isFalse();

        holders[Arrays.mismatch(holders, planner.plan())] = 2;
        planner.look(members, holders, 2);
        assertThat(Arrays.stream(planner.plan()).filter(owner -> owner == 2)).hasSize(4);
    }

    @Test
    void freeSlotsAreAssignedAtOnce() {
        SlotPlanner planner = new SlotPlanner(new long[6], PATIENCE, 1);

        assertThat(planner.look(new long[] {1, 2}, new long[6], 0)).isTrue();

        assertThat(planner.plan()).containsOnly(1, 2);
        assertThat(planner.look(new long[] {1, 2}, new long[6], 1)).isFalse();
    }

    @Test
    void slotsOfLiveMembersMoveOneAtATime() {
        long[] holders = {1, 1, 1, 1};
        SlotPlanner planner = new SlotPlanner(holders, PATIENCE, 1);

        assertThat(planner.look(new long[] {1, 2}, holders, 0)).isTrue();
        long[] first = planner.plan();
        assertThat(differences(first, holders)).isEqualTo(1);
        assertThat(planner.look(new long[] {1, 2}, holders, 99)).isFalse();

        assertThat(planner.look(new long[] {1, 2}, first, 99)).isTrue();
        assertThat(differences(planner.plan(), holders)).isEqualTo(2);
        assertThat(planner.look(new long[] {1, 2}, planner.plan(), 100)).isFalse();
    }

    @Test
    void aSlotThatDoesNotArriveDelaysOthersOnlyUntilItsTimeout() {
        long[] holders = {1, 1, 1, 1};
        SlotPlanner planner = new SlotPlanner(holders, PATIENCE, 1);
        planner.look(new long[] {1, 2}, holders, 0);

        assertThat(planner.look(new long[] {1, 2}, holders, PATIENCE)).isTrue();

        assertThat(differences(planner.plan(), holders)).isEqualTo(2);
    }

    @Test
    void slotsOfADeadMemberMoveAtOnceEvenIfAnotherIsMoving() {
        long[] holders = {1, 1, 1, 1, 3, 3};
        SlotPlanner planner = new SlotPlanner(holders, PATIENCE, 1);
        planner.look(new long[] {1, 2, 3}, holders, 0);

        assertThat(planner.look(new long[] {1, 2}, holders, 1)).isTrue();

        assertThat(planner.plan()).doesNotContain(3);
    }

    @ParameterizedTest
    @ValueSource(longs = {31, 32, 33})
    void slotsEndUpEvenAndMoveOneAtATimeWhateverMembersDo(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        for (int run = 0; run < 50; run++) {
            long[] holders = new long[random.nextInt(1, 40)];
            SlotPlanner planner = new SlotPlanner(holders, PATIENCE, 1);
            long[] members = {};
            for (long now = 0; now < 2_000; now++) {
                if (random.nextInt(100) == 0) {
                    members =
                            random.longs(random.nextInt(1, 6), 1, 8).distinct().toArray();
                }
                long[] before = planner.plan();
                planner.look(members, holders, now);
                int moves = 0;
                for (int slot = 0; slot < holders.length; slot++) {
                    long owner = before[slot];
                    boolean lives = Arrays.stream(members).anyMatch(each -> each == owner);
                    moves += lives && planner.plan()[slot] != owner ? 1 : 0;
                }
                assertThat(moves).isLessThanOrEqualTo(1);
                int slot = random.nextInt(holders.length);
                holders[slot] = planner.plan()[slot];
            }
            long[] last = planner.plan();
            for (long now = 2_000; planner.look(members, last, now); now += 1) {
                last = planner.plan();
            }
            assertThat(ShardAllocation.of(members, last)).isEqualTo(last);
        }
    }

    @Test
    void aPlanIsDecodedAsItWasEncoded() {
        long[] owners = {7, 0, -3, 7, Long.MAX_VALUE};

        assertThat(SlotPlan.decode(SlotPlan.encode(owners), 5)).isEqualTo(owners);
        assertThat(SlotPlan.encode(new long[] {5, 0}).toArray())
                .containsExactly(1, 0, 2, 0, 1, 0, 0, 0, 0, 0, 0, 0, 5, 0, 1, 0, 0);
    }

    @Test
    void anInvalidPlanIsRejected() {
        Bytes plan = SlotPlan.encode(new long[] {5, 5});

        assertThatThrownBy(() -> SlotPlan.decode(plan, 3)).hasMessageContaining("3 slots");
        assertThatThrownBy(() -> SlotPlan.decode(Bytes.EMPTY, 3)).hasMessageContaining("truncated");
        byte[] bad = plan.toArray();
        bad[bad.length - 1] = 9;
        assertThatThrownBy(() -> SlotPlan.decode(Bytes.wrap(bad), 2)).isInstanceOf(IllegalArgumentException.class);
    }
}
