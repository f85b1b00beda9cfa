package io.murmuration.consensus.internal.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.murmuration.consensus.Backup;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.CoordinationSettings;
import io.murmuration.consensus.bootstrap.Acceptance;
import io.murmuration.consensus.bootstrap.Standing;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.group.FrozenGroup;
import io.murmuration.consensus.internal.backup.TransientBackups;
import io.murmuration.consensus.internal.backup.TransientFounding;
import io.murmuration.consensus.log.FileErrors;
import io.murmuration.consensus.log.MemoryDirectory;
import io.murmuration.consensus.log.NodeDirectory;
import io.murmuration.consensus.machine.Chunks;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@Tag("process")
class TransientStorageTest {

    private static final long NOON = 1_798_286_400_000_000L;
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final String BACKUP = "murmuration-shop.20261228T231909263Z.r1798499947675545.i3.backup";
    private static final List<ReplicaAddress> FOUNDERS = List.of(new ReplicaAddress(1, "n1", "n1:7200"));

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

    private static Acceptance proposal(long family, String backup) {
        return new Acceptance("n1", family << Integer.SIZE, FOUNDERS, new Acceptance.Origin(NOON, backup, false));
    }

    private void found(NodeDirectory directory, long family, String backup) throws IOException {
        storage(directory).found(proposal(family, backup), "n1");
    }

    private Path save(Chunks store, int groupsOfApplications) throws IOException {
        List<FrozenGroup> groups = new ArrayList<>(List.of(new FrozenGroup(Coordination.STORE, 1, 1, 1, store)));
        for (int i = 0; i < groupsOfApplications; i++) {
            groups.add(new FrozenGroup("counter" + i, 1, 1, 1, () -> null));
        }
        Backup.Head head = new Backup.Head(1, "n1", Instant.EPOCH, true, List.of());
        return new TransientBackups(folder, "shop", 1).save(new Backup(head, groups));
    }

    /** Makes it a sparse file. */
    private static void grow(Path file, long bytes) throws IOException {
        try (RandomAccessFile grown = new RandomAccessFile(file.toFile(), "rw")) {
            grown.setLength(Math.max(grown.length(), bytes));
        }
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

    @Test
    @EnabledOnOs({OS.LINUX, OS.MAC})
    void aFounderWithoutRoomDoesNotEndTheFormerCluster(@TempDir Path data) throws IOException {
        grow(folder.resolve(BACKUP), data.toFile().getTotalSpace() + 1);

        try (NodeDirectory small = NodeDirectory.open(data)) {
            assertThatThrownBy(() -> found(small, 2, BACKUP)).matches(FileErrors::isFull);
        }

        storage(former).leaveFormerCluster(LONG);
        assertThat(former.standing()).isInstanceOf(Standing.Initialised.class);
    }

    /** The disk has 5 GB beside the backup, and the first segments of the groups take 10 GB. */
    @Test
    @EnabledOnOs({OS.LINUX, OS.MAC})
    void theProposerNeedsRoomForTheGroupsOfApplicationsToo(@TempDir Path data) throws IOException {
        Chunks empty =
                new TransientFounding(1, FOUNDERS, NOON, null, false).snapshot().content();
        Path backup = save(empty, 5_000);

        try (NodeDirectory small = NodeDirectory.open(data)) {
            TransientStorage founder = storage(small);
            Acceptance proposal = proposal(2, founder.origin(NOON).backup());
            grow(backup, data.toFile().getUsableSpace() - 5_000_000_000L);

            assertThatThrownBy(() -> founder.found(proposal, "n1")).matches(FileErrors::isFull);
        }

        storage(former).leaveFormerCluster(LONG);
        assertThat(former.standing()).isInstanceOf(Standing.Initialised.class);
    }

    /** The founder gets as far as reading the backup, which has only zeros. */
    @Test
    @EnabledOnOs({OS.LINUX, OS.MAC})
    void aFounderThatCrashedAfterItsLogsNeedsNoRoomForThemAgain(@TempDir Path data) throws IOException {
        grow(folder.resolve(BACKUP), data.toFile().getTotalSpace() + 1);

        try (NodeDirectory crashed = NodeDirectory.open(data)) {
            crashed.storeAcceptance(proposal(2, BACKUP));
            crashed.logDisk(Coordination.STORE).close();

            assertThatIOException().isThrownBy(() -> found(crashed, 2, BACKUP)).withMessage("this is not a backup");
        }
    }

    @Test
    void aFounderThatCannotLoadTheStoreKnowsThatBeforeAnyProposal() throws IOException {
        save(() -> null, 0);

        assertThatIOException().isThrownBy(() -> storage(next).origin(NOON));
    }

    @Test
    void aProposerThatHasStalledDoesNotEndTheClusterThatReplacedIt() throws IOException {
        try (NodeDirectory stalled = new MemoryDirectory("stalled").open()) {
            TransientStorage late = storage(stalled);
            Acceptance proposal = proposal(2, late.origin(NOON).backup());
            found(next, 3, "");

            assertThatIOException()
                    .isThrownBy(() -> late.found(proposal, "n1"))
                    .withMessageContaining("another cluster began");
        }

        storage(next).leaveFormerCluster(LONG);
        assertThat(next.standing()).isInstanceOf(Standing.Initialised.class);
    }

    @Test
    void aProposerGoesOnAfterTheEndOfTheFormerClusterAndTheRecordOfItsOwn() throws IOException {
        TransientStorage proposer = storage(next);
        Acceptance proposal = proposal(2, proposer.origin(NOON).backup());
        TransientBackups others = new TransientBackups(folder, "shop", 1);
        others.ended(1L << Integer.SIZE);
        others.began(proposal.clusterId());

        proposer.found(proposal, "n1");

        assertThat(next.standing()).isInstanceOf(Standing.Initialised.class);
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
