package io.murmuration.consensus.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.machine.HeapEstimate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node that was upgraded, and is started with the same command, holds what it held before. */
class HeapSharesTest {

    /** The heap that the launcher of milestone 1 gave to a node. */
    private static final int LAUNCHER_BEFORE = 64;

    @Test
    void theLimitOfClientsFollowsTheHeapUnlessItIsSet() {
        HeapShares shares = new HeapShares(256L << 20, 0, false);

        assertThat(shares.ofConnections(0, false).maxClients()).isEqualTo(16_384);
        assertThat(shares.ofConnections(0, true).maxClients()).isEqualTo(2_048);
        assertThat(shares.ofConnections(7, true).maxClients()).isEqualTo(7);
        assertThat(new HeapShares(64L << 20, 0, false).ofConnections(0, true).maxClients())
                .isEqualTo(1_024);
    }

    /** Returns the limit of the store in milestone 1: a third of the heap. */
    private static long before(int heapMib) {
        return heap(heapMib) / 3;
    }

    /** Returns the size from which the store takes no more keys. */
    private static long now(int heapMib) {
        long state = new HeapShares(heap(heapMib), 0, false).state(false);
        return state - state / HeapEstimate.MARGIN_PART;
    }

    /** Returns what a JVM with this limit reports: the launcher's leaves out 2 MiB. */
    private static long heap(int mib) {
        return (mib - 2L) << 20;
    }

    @Test
    void theSmallestHeapOfTheLauncherHoldsAsMuchAsInMilestone1() {
        assertThat(now(96)).isGreaterThan(before(LAUNCHER_BEFORE));
    }

    @ParameterizedTest
    @ValueSource(ints = {64, 96, 512, 1_024, 65_536})
    void aNodeThatWasGivenItsHeapHoldsAtLeastAsMuchAsOneThatSharesIt(int heapMib) {
        long heap = heap(heapMib);
        assertThat(new HeapShares(heap, Long.MAX_VALUE, false).state(false))
                .isBetween(new HeapShares(heap, 0, false).state(false), heap / 10 * 7);
    }

    @Test
    void aTransientNodeTakesAQuarterOfTheHeapUnlessItIsSet() {
        assertThat(new HeapShares(1L << 30, 0, true).bytes()).isEqualTo(256L << 20);
        assertThat(new HeapShares(1L << 30, 600L << 20, true).bytes()).isEqualTo(600L << 20);
    }

    @Test
    void theAdviceNamesWhatLimitsTheNodeAndIsEnough() {
        long state = 100L << 20;
        assertThat(new HeapShares(96L << 20, Long.MAX_VALUE, false).adviceFor(state, false))
                .endsWith("-Xmx270m");
        assertThat(new HeapShares(96L << 20, 0, true).adviceFor(state, false)).containsPattern("-Xmx10[89]\\dm");
        assertThat(new HeapShares(1L << 30, 64L << 20, true).adviceFor(state, false))
                .contains("heap to 27");
    }

    @ParameterizedTest
    @ValueSource(ints = {128, 256, 1_024, 65_536})
    void aStoreThatWasNineTenthsFullTakesMoreInTheSameHeap(int heapMib) {
        assertThat(now(heapMib)).isGreaterThan(before(heapMib) / 10 * 9);
    }
}
