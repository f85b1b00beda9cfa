package io.murmuration.agent.node;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class MarkingTriggerTest {

    private static final long MIB = 1 << 20;
    private static final long SECOND = 1_000_000_000;

    /** Its last cycle took from second 0 to second 1, and left so much. */
    private static MarkingTrigger after(long oldMib, long mostMib) {
        MarkingTrigger growth = new MarkingTrigger(mostMib * MIB, 0);
        growth.cycled(oldMib * MIB, oldMib * MIB, 0, SECOND);
        return growth;
    }

    private static boolean isDue(MarkingTrigger growth, long oldMib, long roomMib, long second) {
        return growth.isDue(oldMib * MIB, roomMib * MIB, second * SECOND);
    }

    @Test
    void aSmallStoreKeepsLittleGarbageInALargeHeap() {
        MarkingTrigger growth = after(40, 6_000);

        assertThat(isDue(growth, 55, 55, 10)).isFalse();
        assertThat(isDue(growth, 57, 57, 10)).isTrue();
    }

    @Test
    void aStoreThatIsLoadedIsMarkedSeldom() {
        MarkingTrigger growth = after(600, 6_000);

        assertThat(isDue(growth, 900, 900, 2)).isFalse();
        assertThat(isDue(growth, 1_000, 1_000, 2)).isTrue();
        assertThat(isDue(growth, 700, 700, 5)).isTrue();
    }

    @Test
    void aHeapThatIsNearlyFullIsMarkedWithoutAPause() {
        assertThat(isDue(after(600, 700), 630, 630, 1)).isTrue();
    }

    @Test
    void freedRoomIsGivenBackWhenTheCollectionsHaveEndedAndOnlyOnceIfTheHeapKeepsIt() {
        MarkingTrigger growth = after(1_000, 6_000);

        assertThat(isDue(growth, 500, 1_000, 10)).isFalse();
        assertThat(isDue(growth, 500, 1_000, 11)).isTrue();
        growth.cycled(500 * MIB, 1_000 * MIB, 11 * SECOND, 12 * SECOND);
        assertThat(isDue(growth, 500, 1_000, 100)).isFalse();
    }
}
