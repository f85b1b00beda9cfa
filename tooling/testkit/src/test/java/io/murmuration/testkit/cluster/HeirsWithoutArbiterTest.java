package io.murmuration.testkit.cluster;

import static io.murmuration.testkit.cluster.ArbiterTest.read;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.ClusterRecovery;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.log.MemoryDirectory;
import io.murmuration.consensus.log.NodeDirectory;
import io.murmuration.testkit.cluster.Platform.Instance;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A rollout brings instances that cannot use the arbiter, as with a wrong password. */
@Tag("cluster")
@Tag("slow")
class HeirsWithoutArbiterTest {

    private static final Duration A_WHILE = Duration.ofSeconds(20);

    @TempDir
    private Path top;

    private Platform platform;

    /** The old and the new instances reach one folder through links of their own. */
    @BeforeEach
    void open() throws IOException {
        Files.createDirectory(top.resolve("folder"));
        Files.createFile(top.resolve("nothing"));
        link("old", "folder");
        link("new", "nothing");
        platform = new Platform("transient = on\nexpect = 1\nbackup.every = 1h\narbiter.url = \"" + top + "/old\"");
    }

    @AfterEach
    void close() {
        platform.close();
    }

    private void link(String name, String target) {
        try {
            Files.deleteIfExists(top.resolve(name));
            Files.createSymbolicLink(top.resolve(name), top.resolve(target));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private List<Instance> launch(int count, String link) {
        List<Instance> launched =
                platform.launch(count, "murmuration.consensus.arbiter.url = \"" + top + "/" + link + "\"");
        platform.pass(A_WHILE);
        return List.copyOf(launched);
    }

    private void put(Instance at, String value) {
        platform.await(at.coordination.kv().put("key", value));
    }

    private String readAfterACrashOfAll() {
        platform.crash(platform.running);
        return read(platform, platform.start(1).get(0));
    }

    @ParameterizedTest
    @CsvSource({"1, false", "3, false", "3, true"})
    void theLastOldInstanceLeavesEachWriteInABackup(int instances, boolean together) {
        List<Instance> old = launch(instances, "old");
        launch(instances, "new");
        put(old.get(0), "kept");

        if (together) {
            platform.stop(old);
        } else {
            old.forEach(each -> platform.stop(List.of(each)));
        }

        assertThat(readAfterACrashOfAll()).isEqualTo("kept");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 20})
    void alsoIfItsHeirHasUsedTheArbiterUntilSomeSecondsAgo(int seconds) {
        List<Instance> old = launch(1, "old");
        link("new", "folder");
        launch(1, "new");
        link("new", "nothing");
        platform.pass(Duration.ofSeconds(seconds));
        put(old.get(0), "kept");

        platform.stop(old);

        assertThat(readAfterACrashOfAll()).isEqualTo("kept");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void alsoIfItsHeirMayWriteTheRecordButNoFile(boolean fromItsStart) throws IOException {
        List<Instance> old = launch(1, "old");
        link("new", "folder");
        List<Instance> heirs = new ArrayList<>(fromItsStart ? List.of() : launch(1, "new"));
        blockTestFiles();
        heirs.addAll(fromItsStart ? launch(1, "new") : List.of());
        put(old.get(0), "kept");

        assertThat(heirs.get(0).waiting.contains("takes no backup")).isEqualTo(fromItsStart);
        platform.stop(old);
        platform.crash(heirs);
        unblockTestFiles();

        assertThat(readAfterACrashOfAll()).isEqualTo("kept");
    }

    @Test
    void anInstanceThatHasNeverPassedTheTestOfAFileStillLeavesItsWrites() throws IOException {
        List<Instance> first = launch(1, "old");
        blockTestFiles();
        List<Instance> second = launch(1, "old");
        platform.stop(first);
        launch(1, "new");
        put(second.get(0), "kept");

        platform.stop(second);
        unblockTestFiles();

        assertThat(readAfterACrashOfAll()).isEqualTo("kept");
    }

    @ParameterizedTest
    @CsvSource({"nothing, true", "nothing, false", "folder, true", "folder, false"})
    void aGroupKeepsWhatItHasAcknowledgedWhileItsNodeStops(String place, boolean heirRunsIt) throws IOException {
        Instance old = launch(1, "old").get(0);
        var memo = old.coordination.run(Memo.REPLICATED);
        platform.await(memo.apply("0"));
        link("new", place);
        Instance heir = launch(1, "new").get(0);
        if (heirRunsIt) {
            heir.coordination.run(Memo.REPLICATED);
            platform.pass(A_WHILE);
        }
        blockTestFiles();
        AtomicInteger acknowledged = new AtomicInteger();

        var left = old.process.leave();
        // Later writes reach only the heir, and may be lost with it.
        for (int i = 1; i <= (heirRunsIt ? 100 : 3_000) && !left.isDone(); i++) {
            int number = i;
            var _ = memo.apply(Integer.toString(number))
                    .thenRun(() -> acknowledged.accumulateAndGet(number, Math::max));
            platform.pass(Duration.ofMillis(10));
        }
        platform.await(left);
        platform.crash(platform.running);
        unblockTestFiles();

        Instance next = platform.start(1).get(0);
        String kept = platform.await(next.coordination.run(Memo.REPLICATED).ask("", ReadMode.LINEARIZABLE));
        assertThat(Integer.parseInt(kept))
                .isGreaterThanOrEqualTo(acknowledged.get())
                .isPositive();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void alsoIfTheLastInstanceThatCanSaveDoesNotRunThatGroup(boolean heirRunsItLate) {
        List<Instance> old = launch(2, "old");
        var memo = old.get(0).coordination.run(Memo.REPLICATED);
        platform.await(memo.apply("first"));
        Instance heir = launch(1, "new").get(0);
        if (!heirRunsItLate) {
            heir.coordination.run(Memo.REPLICATED);
        }
        platform.pass(A_WHILE);
        platform.await(memo.apply("kept"));

        platform.stop(List.of(old.get(0)));
        heir.coordination.run(Memo.REPLICATED);
        platform.pass(A_WHILE);
        platform.stop(List.of(old.get(1)));
        platform.crash(platform.running);

        var next = platform.start(1).get(0).coordination.run(Memo.REPLICATED);
        assertThat(platform.await(next.ask("", ReadMode.LINEARIZABLE))).isEqualTo("kept");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anInstanceKeepsALogThatItsBackupCouldNotRead(boolean isDamaged) {
        Instance old = launch(1, "old").get(0);
        List<Instance> all = List.of(old, launch(1, "new").get(0));
        for (Instance each : all) {
            platform.await(each.coordination.run(Memo.REPLICATED).apply("kept"));
            platform.await(each.coordination.run(Memo.named("other")).apply("kept"));
        }
        platform.pass(A_WHILE);
        if (isDamaged) {
            old.disk.damage("memo");
        }

        platform.stop(List.of(old));

        try (NodeDirectory files = old.disk.afterCrash().open()) {
            assertThat(files.groups().contains("memo")).isEqualTo(isDamaged);
        }
    }

    @Test
    void aLostGroupMakesNoCrashLoopOfOrderlyRestarts() throws IOException {
        Instance first = launch(1, "old").get(0);
        Instance other = launch(1, "old").get(0);
        platform.await(first.coordination.run(Memo.REPLICATED).apply("lost"));
        platform.crash(List.of(first));
        platform.pass(A_WHILE);
        platform.stop(List.of(other));
        platform.stop(platform.start(1));
        Instance last = platform.start(1).get(0);
        platform.pass(A_WHILE);
        List<String> before = namesIn("folder", ".backup");

        for (int i = 0; i < 5; i++) {
            put(last, "value" + i);
            platform.pass(A_WHILE);
        }

        assertThat(namesIn("folder", ".backup")).containsExactlyInAnyOrderElementsOf(before);
    }

    @Test
    void theFilesThatAnInstanceHasKeptBesideAnHeirCanBeRecovered() {
        Instance old = launch(1, "old").get(0);
        Instance heir = launch(1, "old").get(0);
        put(old, "kept");
        link("old", "nothing");
        platform.stop(List.of(old));
        platform.crash(List.of(heir));

        MemoryDirectory copy = old.disk.afterCrash();
        try (NodeDirectory directory = copy.open()) {
            ClusterRecovery.recover(directory);
        }

        try (Platform apart = new Platform("expect = 1")) {
            Instance reader = apart.launch(copy);
            apart.pass(A_WHILE);
            assertThat(read(apart, reader)).isEqualTo("kept");
        }
    }

    private void unblockTestFiles() throws IOException {
        for (String name : namesIn("folder", ".file")) {
            Files.move(top.resolve("folder").resolve(name), top.resolve(name));
        }
    }

    private void blockTestFiles() throws IOException {
        for (int i = 0; i < 64; i++) {
            Files.createDirectories(top.resolve("folder/murmuration-test_test" + i + ".file/in-the-way"));
        }
    }

    private List<String> namesIn(String folder, String end) throws IOException {
        try (Stream<Path> files = Files.list(top.resolve(folder))) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(end))
                    .toList();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void heirsThatCanSaveTheStoreCostNoBackupAndLittleTime(int instances) throws IOException {
        List<Instance> old = launch(instances, "old");
        launch(instances, "old");
        platform.running.forEach(each -> each.coordination.run(Memo.REPLICATED));
        platform.pass(A_WHILE);
        put(old.get(0), "kept");
        List<String> before = namesIn("folder", ".backup");

        old.forEach(each -> assertThat(platform.stop(List.of(each))).isLessThan(Duration.ofSeconds(3)));

        assertThat(namesIn("folder", ".backup")).containsExactlyInAnyOrderElementsOf(before);
        assertThat(namesIn("folder", ".file")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void theFirstInstanceAtANewArbiterServesBesideThoseWhoseArbiterIsDead(int instances) throws IOException {
        put(launch(instances, "old").get(0), "kept");
        link("old", "nothing");
        Files.createDirectory(top.resolve("other"));

        Instance next = launch(1, "other").get(0);
        platform.pass(A_WHILE);

        assertThat(namesIn("other", ".record@record")).hasSize(1);
        assertThat(read(platform, next)).isEqualTo("kept");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void alsoIfItsOwnArbiterIsAwayForAMoment(boolean heirHasUsedIt) {
        List<Instance> old = launch(1, "old");
        link("new", heirHasUsedIt ? "folder" : "nothing");
        launch(1, "new");
        link("new", "nothing");
        put(old.get(0), "kept");
        link("old", "nothing");
        platform.pass(Duration.ofSeconds(6));

        var _ = old.get(0).process.leave();
        platform.pass(Duration.ofSeconds(8));
        link("old", "folder");
        platform.pass(A_WHILE);

        assertThat(readAfterACrashOfAll()).isEqualTo("kept");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void anOldInstanceThatStaysKeepsTheStoreServing(int leaving) {
        List<Instance> old = launch(2, "old");
        launch(2, "new");

        platform.stop(List.of(old.get(leaving)));

        put(old.get(1 - leaving), "next");
        assertThat(read(platform, platform.running.get(1))).isEqualTo("next");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void theFirstInstanceOfARollbackServesBesideThem(int instances) {
        List<Instance> old = launch(1, "old");
        put(old.get(0), "kept");
        launch(instances, "new");
        platform.stop(old);

        assertThat(read(platform, launch(1, "old").get(0))).isEqualTo("kept");
    }

    @Test
    void soDoesTheFirstWithANewPasswordBesideThreeVotersThatHaveLostTheirs() {
        put(launch(3, "old").get(0), "kept");
        link("old", "nothing");
        link("new", "folder");

        Instance next = launch(1, "new").get(0);
        platform.pass(A_WHILE);

        assertThat(read(platform, next)).isEqualTo("kept");
    }
}
