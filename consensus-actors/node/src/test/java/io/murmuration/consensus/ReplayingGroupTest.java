package io.murmuration.consensus;

import static io.murmuration.consensus.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.api.ReadMode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A replay takes no virtual time, and no file in memory vanishes, so these need a real node. */
@Tag("real-time")
@Tag("slow")
class ReplayingGroupTest {

    private static final long COMMANDS = 500;

    @TempDir
    private Path folder;

    private Murmuration start(String directory) throws InterruptedException {
        Murmuration node = Murmuration.start(Map.of(
                "murmuration.membership.name",
                "alone",
                "murmuration.membership.bind.port",
                0,
                "murmuration.membership.profile",
                "fast",
                "murmuration.consensus.expect",
                1,
                "murmuration.consensus.transient",
                true,
                "murmuration.consensus.storage",
                "disk",
                "murmuration.consensus.data-dir",
                folder.resolve("now").resolve(directory).toString(),
                "murmuration.consensus.arbiter.url",
                folder.resolve("now/arbiter").toString(),
                "murmuration.consensus.raft.segment-size",
                "1 MiB"));
        node.awaitCluster(Duration.ofMinutes(1));
        return node;
    }

    /** Takes 10 ms for each command. */
    private record Slow(Replicated.Machine<String, Long> counter, CompletableFuture<Boolean> hasBegun)
            implements Replicated.Machine<String, Long> {

        @Override
        public Long apply(String command) {
            hasBegun.complete(true);
            LockSupport.parkNanos(10_000_000);
            return counter.apply(command);
        }

        @Override
        public Long answer(String question) {
            return counter.answer(question);
        }

        @Override
        public byte[] snapshot() {
            return counter.snapshot();
        }

        @Override
        public void restore(byte[] snapshot) {
            counter.restore(snapshot);
        }
    }

    /** Leaves the files as a crash would. */
    private void writeAndCrash() throws IOException, InterruptedException {
        Path now = folder.resolve("now");
        Path image = folder.resolve("image");
        try (Murmuration node = start("first")) {
            // The first call waits for the start of the group, which a cold JVM makes slow.
            ReplicatedGroup<String, Long> group =
                    node.coordination().run(CountingMachine.REPLICATED).within(Duration.ofSeconds(50));
            for (int i = 0; i < COMMANDS; i++) {
                get(group.apply("1"));
            }
            try (Stream<Path> files = Files.walk(now)) {
                for (Path each : files.filter(file -> !file.endsWith("lock")).toList()) {
                    Files.copy(each, image.resolve(now.relativize(each)));
                }
            }
        }
        Files.move(now, folder.resolve("ended"));
        Files.move(image, now);
    }

    @Test
    void theFinalBackupHasTheEntriesThatAGroupHasNotReplayedYet() throws Exception {
        writeAndCrash();
        try (Murmuration node = start("first")) {
            CompletableFuture<Boolean> hasBegun = new CompletableFuture<>();
            node.coordination()
                    .run(Replicated.of(
                            "counter",
                            () -> new Slow(new CountingMachine(), hasBegun),
                            CountingMachine.REPLICATED.codec()));
            get(hasBegun);
        }

        assertThat(countOfNextCluster()).isEqualTo(COMMANDS);
    }

    private long countOfNextCluster() throws InterruptedException {
        try (Murmuration next = start("next")) {
            return get(next.coordination().run(CountingMachine.REPLICATED).ask("0", ReadMode.LINEARIZABLE));
        }
    }

    @Test
    void itHasTheStateInTheHeapOfAGroupWhoseFolderIsGone() throws Exception {
        try (Murmuration node = start("first")) {
            get(node.coordination().run(CountingMachine.REPLICATED).apply("7"));
            CompletableFuture<Boolean> stopped = new CompletableFuture<>();
            node.coordination()
                    .listen(
                            event -> {
                                if (event instanceof CoordinationEvent.Stopped) {
                                    stopped.complete(true);
                                }
                            },
                            Runnable::run);

            Files.move(folder.resolve("now/first/groups/counter"), folder.resolve("gone"));
            get(stopped);
        }

        assertThat(countOfNextCluster()).isEqualTo(7);
    }
}
