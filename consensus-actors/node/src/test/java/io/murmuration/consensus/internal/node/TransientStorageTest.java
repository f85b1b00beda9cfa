package io.murmuration.consensus.internal.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.murmuration.consensus.CoordinationSettings;
import io.murmuration.consensus.bootstrap.Acceptance;
import io.murmuration.consensus.bootstrap.Standing;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.log.FileErrors;
import io.murmuration.consensus.log.MemoryDirectory;
import io.murmuration.consensus.log.NodeDirectory;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class TransientStorageTest {

    private static final long NOON = 1_798_286_400_000_000L;
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final String BACKUP = "murmuration-shop.20261228T231909263Z.r1798499947675545.i3.backup";

    @TempDir
    private Path folder;

    private final NodeDirectory former = new MemoryDirectory("former").open();
    private final NodeDirectory next = new MemoryDirectory("next").open();

    private TransientStorage storage(NodeDirectory directory) {
        Map<String, Object> settings =
                Map.of("murmuration.consensus.transient", true, "murmuration.consensus.backup.dir", folder.toString());
        return new TransientStorage(
                CoordinationSettings.from(ConfigFactory.parseMap(settings).withFallback(ConfigFactory.load())),
                "shop",
                directory);
    }

    private void found(NodeDirectory directory, long family, String backup) throws IOException {
        List<ReplicaAddress> founders = List.of(new ReplicaAddress(1, "n1", "n1:7200"));
        Acceptance.Origin origin = new Acceptance.Origin(NOON, backup, false);
        storage(directory).found(new Acceptance("n1", family << Integer.SIZE, founders, origin), "n1");
    }

    @BeforeEach
    void foundTheFormerCluster() throws IOException {
        found(former, 1, "");
    }

    @AfterEach
    void close() {
        former.close();
        next.close();
    }

    @Test
    void aFounderThatCannotOpenItsBackupDoesNotEndTheFormerCluster() throws IOException {
        assertThatIOException().isThrownBy(() -> found(next, 2, BACKUP)).withMessageContaining("cannot be opened");
        storage(former).leaveFormerCluster(LONG);
        assertThat(former.standing()).isInstanceOf(Standing.Initialised.class);

        found(next, 3, "");
        storage(former).leaveFormerCluster(LONG);
        assertThat(former.standing()).isNotInstanceOf(Standing.Initialised.class);
    }

    /** The backup is a sparse file. */
    @Test
    @EnabledOnOs({OS.LINUX, OS.MAC})
    void aFounderWithoutRoomDoesNotEndTheFormerCluster(@TempDir Path data) throws IOException {
        try (RandomAccessFile backup =
                new RandomAccessFile(folder.resolve(BACKUP).toFile(), "rw")) {
            backup.setLength(data.toFile().getTotalSpace() + 1);
        }

        try (NodeDirectory small = NodeDirectory.open(data)) {
            assertThatThrownBy(() -> found(small, 2, BACKUP)).matches(FileErrors::isFull);
        }

        storage(former).leaveFormerCluster(LONG);
        assertThat(former.standing()).isInstanceOf(Standing.Initialised.class);
    }

    /** The backup is damaged, so the founder stops while it creates its logs. */
    @Test
    void theFormerClusterIsOverBeforeAFounderHasItsLogs() throws IOException {
        Files.writeString(folder.resolve(BACKUP), "not a backup");

        assertThatIOException().isThrownBy(() -> found(next, 2, BACKUP));

        storage(former).leaveFormerCluster(LONG);
        assertThat(former.standing()).isNotInstanceOf(Standing.Initialised.class);
    }

    /** A named pipe without a writer blocks its reader, as a hanging network file system does. */
    @Test
    @EnabledOnOs({OS.LINUX, OS.MAC})
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void aLateAnswerOfTheFolderStillCounts() throws Exception {
        found(next, 2, "");
        Path clusters = folder.resolve("murmuration-shop.clusters");
        byte[] recorded = Files.readAllBytes(clusters);
        Files.delete(clusters);
        assertThat(new ProcessBuilder("mkfifo", clusters.toString()).start().waitFor())
                .isZero();

        CompletableFuture<Void> left =
                CompletableFuture.runAsync(() -> storage(former).leaveFormerCluster(Duration.ZERO));
        Files.write(clusters, recorded);
        left.get();

        assertThat(former.standing()).isNotInstanceOf(Standing.Initialised.class);
    }
}
