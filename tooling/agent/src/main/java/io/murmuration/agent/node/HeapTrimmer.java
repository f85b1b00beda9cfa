package io.murmuration.agent.node;

import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Has the collector give back heap that is not in use. G1 enlarges the heap whenever it collects
 * often, also if the young generation has a fixed size and gains nothing by it. It shrinks the heap
 * only after a concurrent cycle, which a busy node without old garbage never starts.
 */
final class HeapTrimmer {

    /** Set by the launcher where {@code System.gc()} starts a concurrent cycle, and no pause. */
    private static final String PROPERTY = "murmuration.heap.trim";

    /** The young generation, and some regions more. */
    private static final long SPARE_BYTES = 64L << 20;

    private HeapTrimmer() {}

    @SuppressWarnings("FutureReturnValueIgnored") // it runs until the process ends, and throws nothing
    static void startIfWanted() {
        if (Boolean.getBoolean(PROPERTY)) {
            ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor(task -> {
                Thread made = new Thread(task, "murmuration-heap");
                made.setDaemon(true);
                return made;
            });
            thread.scheduleWithFixedDelay(HeapTrimmer::trim, 1, 1, TimeUnit.SECONDS);
        }
    }

    private static void trim() {
        long total = Runtime.getRuntime().totalMemory();
        long used = total - Runtime.getRuntime().freeMemory();
        if (total > used + used * 2 / 5 + SPARE_BYTES) {
            System.gc();
        }
    }
}
