package io.murmuration.testkit.cluster;

import static io.murmuration.testkit.cluster.ArbiterTest.read;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.Backup;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.log.MemoryDirectory;
import io.murmuration.consensus.log.NodeDirectory;
import io.murmuration.testkit.cluster.Platform.Instance;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A person takes a transient cluster back to an older state, and it crashes just after that. */
@Tag("cluster")
@Tag("slow")
class ChoiceOfBackupTest {

    private static final Duration A_WHILE = Duration.ofSeconds(20);
    private static final String NO_LEASE = "murmuration.consensus.arbiter.lease = 0s";

    @TempDir
    private Path folder;

    @TempDir
    private Path away;

    private Platform platform;
    private Path good;

    @BeforeEach
    void open() {
        platform = new Platform("transient = on\nexpect = 1\nbackup.every = 1h\narbiter.url = \""
                + FillableArbiter.SCHEME + folder + "\"");
    }

    @AfterEach
    void close() {
        platform.close();
        FillableArbiter.free(folder);
    }

    private List<String> backups() throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(".backup"))
                    .toList();
        }
    }

    private void moveBackupsAwayBut(List<String> kept) throws IOException {
        for (String name : backups()) {
            if (!kept.contains(name)) {
                Files.move(folder.resolve(name), away.resolve(name));
            }
        }
    }

    private Instance startAndSettle() {
        Instance started = platform.start(1).get(0);
        platform.pass(A_WHILE);
        return started;
    }

    /** Returns the backups that a cluster has added, with this value in its store and a group. */
    private List<String> runClusterWith(String value) throws IOException {
        List<String> before = backups();
        Instance only = startAndSettle();
        platform.await(only.coordination.kv().put("key", value));
        platform.await(only.coordination.run(Memo.REPLICATED).apply(value));
        platform.stop(List.of(only));
        return backups().stream().filter(name -> !before.contains(name)).toList();
    }

    /** Returns an instance with the state "good", which waits to be the next cluster. */
    private Instance restoreOverALaterState() throws IOException {
        good = folder.resolve(Collections.max(runClusterWith("good")));
        runClusterWith("bad");
        return restore();
    }

    private Instance restore() throws IOException {
        MemoryDirectory disk = new MemoryDirectory("restored");
        try (NodeDirectory directory = disk.open();
                InputStream file = Files.newInputStream(good)) {
            Backup.restore(file, directory);
        }
        return platform.launch(disk);
    }

    /** Returns a restored instance whose first backup fails. */
    private Instance fillTheArbiterOf(Instance restored) {
        platform.awaitExactly(() -> restored.waiting.contains("stored a backup"));
        FillableArbiter.fill(folder);
        return restored;
    }

    private Instance restartWithoutALeaseInTheWait() throws IOException {
        Instance restored = fillTheArbiterOf(restoreOverALaterState());
        platform.crash(platform.running);
        return platform.restart(restored, NO_LEASE);
    }

    private void write(Instance at) {
        platform.await(at.joined);
        platform.await(at.coordination.kv().within(Duration.ofMinutes(2)).put("other", "any"));
    }

    private void assertNextClusterHas(String value) {
        platform.crash(platform.running);
        Instance next = platform.start(1).get(0);
        assertThat(read(platform, next)).isEqualTo(value);
        assertThat(platform.await(next.coordination.run(Memo.REPLICATED).ask("", ReadMode.LINEARIZABLE)))
                .isEqualTo(value);
    }

    @Test
    void aCrashAtTheFirstWriteDoesNotUndoARestore() throws IOException {
        write(restoreOverALaterState());

        assertNextClusterHas("good");
    }

    @Test
    void norDoesItAfterAnOutageInTheFirstBackup() throws IOException {
        Instance restored = restoreOverALaterState();
        platform.awaitExactly(() -> restored.waiting.contains("stored a backup"));
        FillableArbiter.takeAway(folder, false);
        platform.pass(A_WHILE.multipliedBy(3));
        FillableArbiter.free(folder);

        write(restored);

        assertNextClusterHas("good");
    }

    @Test
    void norAfterOneBackupHasFailed() throws IOException {
        Instance restored = fillTheArbiterOf(restoreOverALaterState());
        platform.pass(Duration.ofSeconds(2));
        assertThat(restored.waiting).contains("stored a backup");
        FillableArbiter.free(folder);

        write(restored);

        assertNextClusterHas("good");
    }

    @Test
    void norAfterARestartInAnOutageWithoutALease() throws IOException {
        Instance unleased = restartWithoutALeaseInTheWait();
        platform.pass(Duration.ofSeconds(2));
        platform.crash(platform.running);
        FillableArbiter.takeAway(folder, false);

        Instance again = platform.restart(unleased, NO_LEASE);
        platform.pass(A_WHILE);
        var early = again.coordination.kv().put("other", "any").toCompletableFuture();
        platform.pass(A_WHILE);

        assertThat(early).isCompletedExceptionally();
        assertThat(again.waiting).contains("arbiter");
        FillableArbiter.free(folder);
        write(again);
        assertNextClusterHas("good");
    }

    @Test
    void theLeaderTellsAnInstanceWithoutItsArbiterThatItTakesNoCommands() throws IOException {
        Instance leader = restartWithoutALeaseInTheWait();
        platform.awaitExactly(() -> leader.waiting.contains("stored a backup"));
        platform.pass(Duration.ofSeconds(1));
        FillableArbiter.takeAway(folder, false);
        String other = "\nmurmuration.consensus.arbiter.url = \"" + FillableArbiter.SCHEME + away + "\"";
        Instance elsewhere = platform.launch(1, NO_LEASE + other).get(0);
        platform.pass(A_WHILE);

        assertThat(whyNoCommands(elsewhere)).contains("stored a backup");
        FillableArbiter.free(folder);
        write(elsewhere);
        assertThat(whyNoCommands(elsewhere)).isEmpty();
    }

    private Path save(Instance at, String name) throws IOException {
        Backup backup = platform.await(at.coordination.backup());
        try (OutputStream file = Files.newOutputStream(away.resolve(name))) {
            backup.writeTo(file);
        }
        return away.resolve(name);
    }

    @Test
    void aGroupThatARestoredBackupMissesDoesNotComeFromAReplacedOne() throws IOException {
        runClusterWith("old");
        // This instance does not run the group, and its backup has only the store.
        Backup whole = platform.await(startAndSettle().coordination.backup());
        Backup.Head head = whole.head();
        good = away.resolve("good");
        try (OutputStream file = Files.newOutputStream(good)) {
            new Backup(
                            new Backup.Head(head.clusterId(), head.node(), head.taken(), true, List.of("memo")),
                            List.of(whole.group(Coordination.STORE)))
                    .writeTo(file);
        }
        platform.stop(platform.running);
        List<String> before = backups();

        write(restore());
        platform.stop(platform.running);

        List<String> own =
                backups().stream().filter(name -> !before.contains(name)).toList();
        assertThat(own).isNotEmpty();
        for (String name : own) {
            try (InputStream file = Files.newInputStream(folder.resolve(name))) {
                assertThat(Backup.verify(file).groups()).map(Backup.Group::name).containsExactly(Coordination.STORE);
            }
        }
    }

    private String whyNoCommands(Instance asked) {
        return platform.await(asked.coordination.admin().status()).account().whyNoCommands();
    }

    @ParameterizedTest
    @ValueSource(strings = {"import", "restore", "files", "save"})
    void whatARestoreHasGivenUpNeverComesBackByItself(String wayOut) throws IOException {
        good = Files.copy(folder.resolve(Collections.max(runClusterWith("good"))), away.resolve("good"));
        Path bad = folder.resolve(Collections.max(runClusterWith("bad")));
        Path imported = folder.resolve(bad.getFileName().toString().replaceFirst("\\..*", ".import.backup"));
        Instance stale = startAndSettle();
        platform.crash(platform.running);
        Files.copy(bad, imported);
        Instance restored = fillTheArbiterOf(restore());
        write(restored);
        platform.await(restored.coordination.run(Memo.REPLICATED).ask("", ReadMode.LINEARIZABLE));
        Path own = save(restored, "own");
        platform.crash(platform.running);
        FillableArbiter.free(folder);

        Instance back = platform.restart(stale);
        platform.pass(A_WHILE.multipliedBy(4));
        assertThat(back.waiting).contains("was restored from the backup of", "repeat the restore");

        switch (wayOut) {
            case "import" -> Files.copy(good, imported, StandardCopyOption.REPLACE_EXISTING);
            case "save" -> Files.copy(own, imported, StandardCopyOption.REPLACE_EXISTING);
            case "files" -> platform.restart(restored);
            default -> {
                platform.crash(platform.running);
                restore();
            }
        }
        write(platform.running.getFirst());
        platform.pass(A_WHILE);
        assertNextClusterHas("good");
    }

    @Test
    void aVoterThatHasMissedTheEndOfTheWaitServesInAnOutageWithoutALease() throws IOException {
        Instance first = restartWithoutALeaseInTheWait();
        Instance late = platform.launch(2, NO_LEASE).get(1);
        platform.awaitExactly(() -> late.waiting.contains("stored a backup"));
        platform.pass(Duration.ofSeconds(2));
        assertThat(late.waiting).contains("stored a backup");
        platform.crash(List.of(late));
        FillableArbiter.free(folder);
        write(first);
        platform.pass(Duration.ofSeconds(1));
        FillableArbiter.takeAway(folder, false);

        Instance back = platform.restart(late, NO_LEASE);
        platform.pass(A_WHILE);

        assertThat(platform.voters()).contains(back.name());
        assertThat(back.waiting).doesNotContain("takes no writes");
    }

    @Test
    void aVoterThatIsLostDuringTheWaitNeedsNoSuccessor() throws IOException {
        runClusterWith("good");
        startAndSettle();
        platform.await(platform.running.get(0).coordination.kv().put("other", "any"));
        platform.crash(platform.running);
        FillableArbiter.fill(folder);
        List<Instance> next = platform.launch(3, "murmuration.consensus.expect = 3");
        platform.awaitExactly(() -> next.stream().anyMatch(each -> each.waiting.contains("stored a backup")));
        platform.pass(Duration.ofSeconds(4));
        assertThat(platform.voters()).hasSize(3);
        assertThat(next.get(0).waiting).contains("stored a backup");

        platform.crash(List.of(next.get(2)));
        FillableArbiter.free(folder);

        write(next.get(0));
        assertThat(read(platform, next.get(0))).isEqualTo("good");
    }

    @Test
    void aStoreThatHasMovedToAnotherArbiterIsNotReplacedByAnEmptyOne() {
        String other = "murmuration.consensus.arbiter.url = \"" + FillableArbiter.SCHEME + away + "\"";
        Instance old = startAndSettle();
        platform.await(old.coordination.kv().put("key", "kept"));
        FillableArbiter.fill(away);
        platform.launch(1, other);
        platform.pass(A_WHILE);
        platform.stop(List.of(old));
        platform.pass(A_WHILE);
        platform.crash(platform.running);
        FillableArbiter.free(away);

        Instance next = platform.launch(1, other).get(0);
        platform.pass(A_WHILE.multipliedBy(3));

        assertThat(next.waiting).contains("has left no backup", "import.backup");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void backupsThatArePutBackDoNotReplaceAnEmptyStoreSilently(int crashes) throws IOException {
        List<String> bad = runClusterWith("bad");
        moveBackupsAwayBut(List.of());
        try (Stream<Path> files = Files.list(folder)) {
            for (Path record :
                    files.filter(each -> each.toString().contains(".record")).toList()) {
                Files.move(record, away.resolve(record.getFileName()));
            }
        }
        FillableArbiter.fill(folder);
        for (int i = 0; i < crashes; i++) {
            write(platform.start(1).get(0));
            platform.crash(platform.running);
        }
        FillableArbiter.free(folder);
        for (String name : bad) {
            Files.move(away.resolve(name), folder.resolve(name));
        }

        Instance next = platform.launch(1, "").get(0);
        platform.pass(A_WHILE.multipliedBy(3));

        assertThat(next.waiting).contains("is newer than the record");
    }

    @Test
    void aStoreThatDoesNotFitIntoItsArbiterStillTakesWrites() throws IOException {
        Instance restored = fillTheArbiterOf(restoreOverALaterState());
        Duration began = platform.elapsed();

        write(restored);

        assertThat(platform.elapsed().minus(began)).isBetween(Duration.ofSeconds(5), Duration.ofSeconds(15));
        platform.pass(Duration.ofSeconds(1));
        assertThat(restored.waiting).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aBackupThatIsPutBackCountsOnlyAsASecondChoice(boolean isChosen) throws IOException {
        List<String> monday = runClusterWith("monday");
        List<String> tuesday = runClusterWith("tuesday");
        moveBackupsAwayBut(monday);
        assertThat(read(platform, platform.start(1).get(0))).isEqualTo("monday");
        platform.crash(platform.running);

        if (isChosen) {
            moveBackupsAwayBut(monday);
        }
        for (String name : tuesday) {
            Files.move(away.resolve(name), folder.resolve(name));
        }

        assertNextClusterHas(isChosen ? "tuesday" : "monday");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aStaleDiskDoesNotUndoTheChoiceOfAnOlderBackup(boolean hasCrashed) throws IOException {
        List<String> good = runClusterWith("good");
        runClusterWith("bad");
        Instance second = startAndSettle();
        Instance stale = startAndSettle();
        platform.await(second.coordination.kv().put("key", "bad"));
        platform.pass(A_WHILE);
        platform.crash(List.of(stale));
        platform.pass(A_WHILE.multipliedBy(2));
        if (hasCrashed) {
            platform.crash(List.of(second));
        } else {
            platform.stop(List.of(second));
        }
        moveBackupsAwayBut(good);
        platform.start(1);
        platform.crash(platform.running);

        Instance back = platform.restart(stale);
        platform.pass(A_WHILE.multipliedBy(2));

        assertThat(read(platform, back)).isEqualTo("good");
    }
}
