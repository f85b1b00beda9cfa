package io.murmuration.consensus.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.ref.Reference;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the store counts is within a quarter of the heap that it takes, in a JVM of its own. */
@Tag("process")
@Tag("slow")
class HeapCountTest {

    private static final int TOTAL_BYTES = 24 << 20;
    private static final int[][] KEYS_AND_VALUES = {{13, 4}, {4_000, 0}, {13, 500}, {13, 4_100}, {13, 600_000}};

    private enum Use {
        KEYS,
        BOUND,
        CREATIONS,
        OVERWRITES,
        DELETIONS,
        ALL_DELETED
    }

    @ParameterizedTest
    @ValueSource(strings = {"-XX:+UseG1GC", "-XX:+UseSerialGC"})
    void keysAndHistoryTakeWhatTheyCount(String collector) throws IOException, InterruptedException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        String classes = System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
        Process measuring = new ProcessBuilder(
                        java,
                        collector,
                        "-Xmx256m",
                        "-XX:MarkSweepDeadRatio=0",
                        // A thread's first object after a collection would count as a whole buffer.
                        "-XX:-UseTLAB",
                        "-cp",
                        classes,
                        Measure.class.getName())
                .redirectErrorStream(true)
                .start();
        List<String> lines = new String(measuring.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                .lines()
                .filter(line -> !line.startsWith("Picked up"))
                .toList();

        assertThat(measuring.waitFor()).as(lines.toString()).isZero();
        assertThat(lines).hasSize(KEYS_AND_VALUES.length * Use.values().length);
        assertThat(lines)
                .allSatisfy(line -> assertThat(Double.parseDouble(line.substring(0, line.indexOf(' '))))
                        .isBetween(0.75, 1.25));
    }

    /** Prints the count divided by the heap, for each size and use. */
    static final class Measure {

        private Measure() {}

        public static void main(String[] none) {
            PrintStream parent =
                    new PrintStream(new FileOutputStream(FileDescriptor.out), true, StandardCharsets.UTF_8);
            for (int[] sizes : KEYS_AND_VALUES) {
                for (Use use : Use.values()) {
                    parent.println(ratio(sizes[0], sizes[1], use) + " " + use + " " + sizes[0] + " " + sizes[1]);
                }
            }
        }

        private static double ratio(int keyBytes, int valueBytes, Use use) {
            long before = used();
            KeySpace keys = new KeySpace(new Bounds(
                    Long.MAX_VALUE, use.compareTo(Use.BOUND) > 0 && use != Use.ALL_DELETED ? Long.MAX_VALUE : 0));
            keys.countPacked(true);
            for (int i = 0; keys.heapBytes() + keys.historyBytes() < TOTAL_BYTES; i++) {
                int number = use == Use.OVERWRITES ? 0 : i * 0x9e3779b9;
                Bytes key =
                        Bytes.wrap(ByteBuffer.allocate(keyBytes).putInt(number).array());
                keys.put(key, Bytes.wrap(new byte[valueBytes]), use == Use.BOUND ? 1 : 0);
                keys.finish();
                if (use == Use.DELETIONS) {
                    keys.delete(Objects.requireNonNull(keys.get(key)));
                    keys.finish();
                }
            }
            if (use == Use.ALL_DELETED) {
                long full = used();
                keys.live(KeyRange.ALL).stream().limit(50_000).forEach(keys::delete);
                keys.finish();
                if (used() - full > 8 << 20) {
                    throw new AssertionError("a deletion of keys of " + keyBytes + " bytes takes " + (used() - full));
                }
            }
            try {
                return (keys.heapBytes() + keys.historyBytes()) / (double) (used() - before);
            } finally {
                Reference.reachabilityFence(keys);
            }
        }

        private static long used() {
            System.gc();
            return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
        }
    }
}
