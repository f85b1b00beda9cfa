package io.murmuration.agent.node;

import io.murmuration.consensus.Coordination;
import io.murmuration.security.internal.Daemons;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Has the collector give back heap that is not in use. Collectors shrink the heap only when they
 * look at its old objects, which a node that makes no old garbage never causes.
 */
final class HeapTrimmer {

    /** The launcher names its collector here: with G1, {@code System.gc()} does not pause. */
    private static final String COLLECTOR = System.getProperty("murmuration.heap.trim", "");

    private static final long YOUNG_BYTES = 32L << 20;
    private static final int GARBAGE_BYTES = 64 << 10;

    /** G1 compacts old regions in up to so many of the young collections after a cycle. */
    private static final int MIXED_COLLECTIONS = 10;

    private static final int STATE_SECONDS = 10;
    private static final int GROWTH_MILLIS = 200;

    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(Daemons.named("murmuration-heap"));

    private long largestStateBytes;

    @SuppressWarnings("unused") // keeps the compiler from leaving the garbage out
    private volatile byte @Nullable [] garbage;

    /** @param coordination null if the node takes no part in consensus */
    @SuppressWarnings("FutureReturnValueIgnored") // they run until the process ends, and throw nothing
    void start(@Nullable Coordination coordination) {
        if (COLLECTOR.equals("g1")) {
            thread.execute(this::watchOldObjects);
        }
        if (!COLLECTOR.isEmpty() && coordination != null) {
            thread.scheduleWithFixedDelay(() -> askState(coordination), STATE_SECONDS, STATE_SECONDS, TimeUnit.SECONDS);
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // it runs until the process ends, and throws nothing
    private void watchOldObjects() {
        MemoryPoolMXBean old = ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getName().equals("G1 Old Gen"))
                .findFirst()
                .orElseThrow();
        MarkingTrigger growth = new MarkingTrigger(Runtime.getRuntime().maxMemory() - YOUNG_BYTES, System.nanoTime());
        thread.scheduleWithFixedDelay(() -> collectIfDue(old, growth), 0, GROWTH_MILLIS, TimeUnit.MILLISECONDS);
    }

    private static void collectIfDue(MemoryPoolMXBean old, MarkingTrigger growth) {
        long began = System.nanoTime();
        if (growth.isDue(old.getUsage().getUsed(), Runtime.getRuntime().totalMemory() - YOUNG_BYTES, began)) {
            System.gc();
            growth.cycled(
                    old.getUsage().getUsed(),
                    Runtime.getRuntime().totalMemory() - YOUNG_BYTES,
                    began,
                    System.nanoTime());
        }
    }

    private void askState(Coordination coordination) {
        CompletionStage<Long> bytes = coordination
                .stats()
                .thenApply(stats -> stats.replicas().stream()
                        .mapToLong(replica -> replica.usage().snapshotBytes())
                        .sum());
        bytes.thenAcceptAsync(this::trimIfShrunk, thread);
    }

    private void trimIfShrunk(long stateBytes) {
        largestStateBytes = Math.max(largestStateBytes, stateBytes);
        if (largestStateBytes > 2 * stateBytes + YOUNG_BYTES) {
            largestStateBytes = stateBytes;
            System.gc();
            if (COLLECTOR.equals("g1")) {
                // An idle node would have no young collections.
                for (long made = 0; made < MIXED_COLLECTIONS * YOUNG_BYTES; made += GARBAGE_BYTES) {
                    garbage = new byte[GARBAGE_BYTES];
                }
                System.gc();
            }
        }
    }
}
