package io.murmuration.consensus;

import static io.murmuration.consensus.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.murmuration.consensus.api.Bytes;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Counts what all threads of this process allocate, so no other test may run meanwhile. */
@Tag("real-time")
@Tag("slow")
@Isolated
class WriteCostTest {

    private static final int IN_FLIGHT = 256;
    private static final Bytes VALUE = Bytes.wrap(new byte[256]);
    private static final List<Bytes> KEYS =
            IntStream.range(0, 1_024).mapToObj(i -> Bytes.of("k" + i)).toList();

    private final List<TestNode> nodes = new ArrayList<>();

    @TempDir
    private Path folder;

    @AfterEach
    void stop() {
        nodes.forEach(TestNode::close);
    }

    @Test
    @SuppressWarnings("InlineFormatString") // It is too long for its call.
    void aWriteOf256BytesAllocatesAtMost6KiBInThreeNodesAndTheirClient() throws InterruptedException {
        for (String name : List.of("a", "b", "c")) {
            String settings =
                    "murmuration.consensus { expect = 3, storage = disk, raft.segment-size = 64M, data-dir = \"%s\" }";
            nodes.add(TestNode.joined(name, settings.formatted(folder.resolve(name)), nodes));
        }
        nodes.stream().map(node -> node.coordination.start()).toList().forEach(TestNode::get);
        String address = get(nodes.get(0).coordination.admin().status())
                .replicas()
                .get(0)
                .address()
                .endpoint();

        try (MurmurationClient client = MurmurationClient.connect(address)) {
            // Timers allocate too, and more for each write while the machine is busy.
            long least = Long.MAX_VALUE;
            for (int window = 0; window < 5; window++) {
                long before = allocatedBytes();
                int writes = write(client.kv(), 80);
                least = Math.min(least, (allocatedBytes() - before) / writes);
            }

            assertThat(least).isBetween(4L * VALUE.size(), 6L << 10);
        }
    }

    /** Returns how many writes it has made. */
    private static int write(Kv kv, int rounds) {
        CompletableFuture<?>[] round = new CompletableFuture<?>[IN_FLIGHT];
        for (int done = 0; done < rounds * IN_FLIGHT; ) {
            for (int i = 0; i < IN_FLIGHT; i++) {
                round[i] = kv.put(KEYS.get(done++ % KEYS.size()), VALUE).toCompletableFuture();
            }
            for (CompletableFuture<?> write : round) {
                write.join();
            }
        }
        return rounds * IN_FLIGHT;
    }

    private static long allocatedBytes() {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        return Arrays.stream(threads.getThreadAllocatedBytes(threads.getAllThreadIds()))
                .filter(bytes -> bytes > 0)
                .sum();
    }
}
