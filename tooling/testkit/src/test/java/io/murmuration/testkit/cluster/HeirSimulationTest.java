package io.murmuration.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.bootstrap.ArbiterMark;
import io.murmuration.consensus.bootstrap.Fleet;
import io.murmuration.consensus.internal.node.ArbiterWatch;
import io.murmuration.consensus.log.MemoryDirectory;
import io.murmuration.membership.Membership;
import io.murmuration.testkit.cluster.Platform.Instance;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The only instance goes before its heir is ready, while the arbiter is away or being moved. The
 * store keeps its writes, or the new instances say where those are and found no other.
 */
@Tag("cluster")
@Tag("slow")
@Tag("simulations")
class HeirSimulationTest {

    /** In this time, a new instance claims a store whose leader has gone. */
    private static final Duration CLAIM = Duration.ofSeconds(45);

    private static final String IMPORT = "murmuration-test.import.backup";

    @TempDir
    private Path top;

    private final List<String> acknowledged = new ArrayList<>();
    private SplittableRandom random;
    private Platform platform;
    private String setting;
    private String story;

    static LongStream seeds() {
        return SeedRange.oneFor(10);
    }

    @AfterEach
    void close() {
        platform.close();
    }

    /** The former instance is stopped while its heir is only a member. */
    @ParameterizedTest
    @MethodSource("seeds")
    void aMoveToAnotherArbiterOutlastsAnEarlyStop(long seed) throws IOException {
        begin(seed, "1 h");
        Instance old = startAndWrite(arbiter("former"));
        platform.startsConsensus = random.nextBoolean();
        Instance heir = platform.launch(1, "").getFirst();
        platform.startsConsensus = true;
        platform.awaitExactly(() -> viewOf(heir).view().members().size() == 2);
        platform.pass(Duration.ofMillis(random.nextInt(1 << random.nextInt(9))));

        CompletionStage<?> stopped = old.process.leave();
        platform.pass(Duration.ofMillis(random.nextInt(5_000)));
        heir.coordination.start();
        awaitEnd(old, stopped);
        platform.pass(CLAIM);

        judge(List.of(heir), "");
    }

    /** The former instance is lost before its heir votes, and further ones start. */
    @ParameterizedTest
    @MethodSource("seeds")
    void newInstancesWaitForAStoreThatHasStayedInTheFormerArbiter(long seed) throws IOException {
        begin(seed, "5 s");
        Instance old = startAndWrite(arbiter("former"));
        platform.pass(Duration.ofSeconds(10));
        Instance first = startMember();
        boolean isLearner = seed % 2 == 0;
        if (isLearner) {
            first.coordination.start();
            awaitMember(
                    first,
                    each -> each.advertisement().replicaId() != 0
                            && each.advertisement().arbiterMark() == ArbiterMark.FREE);
        }
        platform.crash(List.of(old));
        first.coordination.start();
        platform.pass(Duration.ofSeconds(1 + random.nextInt(60)));
        List<Instance> waiting = new ArrayList<>(
                seed % 4 < 2
                        ? platform.launch(1 + random.nextInt(2), "")
                        : List.of(platform.restart(old, new MemoryDirectory(old.name()))));
        if (isLearner) {
            platform.pass(CLAIM);
            assertThat(first.waiting).as(story).doesNotContain("by itself");
            platform.crash(List.of(first));
        } else {
            waiting.add(first);
        }
        platform.pass(CLAIM);

        assertThat(waiting).as(story).allMatch(each -> each.waiting.contains("start an instance with that arbiter"));
        List<Instance> remedy = platform.start(1, arbiter("former"));
        platform.pass(CLAIM);
        platform.stop(remedy);
        judge(waiting, "");
    }

    /**
     * The store has moved on, and its instance is lost as one with the first arbiter starts. An
     * instance that has only used another path to that arbiter must not hold the claim up.
     */
    @ParameterizedTest
    @MethodSource("seeds")
    void aCrashInAMoveBackDoesNotReviveTheOldBackup(long seed) throws IOException {
        begin(seed, "5 s");
        boolean isSame = seed % 2 == 0;
        boolean isRecreated = seed % 4 == 3;
        String other = arbiter(isSame ? "volume" : "other");
        Instance old = startAndWrite("");
        Instance moved = platform.start(1, other).getFirst();
        platform.stop(List.of(old));
        platform.pass(Duration.ofSeconds(10));
        write(moved);
        if (isRecreated) {
            platform.stop(List.of(moved));
            moved = platform.start(1, other).getFirst();
        }
        platform.pass(Duration.ofSeconds(15));
        if (isSame) {
            // Its leader is lost first, so the record is idle when the newcomer sees this path.
            Files.createSymbolicLink(top.resolve("third"), top.resolve("volume"));
            Instance follower = platform.start(1, arbiter("third")).getFirst();
            platform.crash(List.of(moved));
            moved = follower;
        }
        Instance first = startMember();
        if (isRecreated) {
            // A cluster that neither the record nor the seeds name may be a trial.
            first.coordination.start();
            awaitMember(
                    first,
                    each -> each.name().equals(first.name())
                            && each.advertisement().clusterId() != 0);
        }
        platform.crash(List.of(moved));
        first.coordination.start();
        platform.pass(Duration.ofSeconds(1 + random.nextInt(40)));
        List<Instance> back = new ArrayList<>(platform.launch(random.nextInt(isRecreated ? 1 : 0, 3), ""));
        if (!isRecreated) {
            // Otherwise it may have a log by now, and stops beside the record of another store.
            back.add(first);
        }
        platform.pass(CLAIM.multipliedBy(2));

        if (!isSame) {
            for (Instance each : back) {
                // Without a lease, the first newcomer itself is in the way of a claim.
                assertThat(each.waiting).as(story).containsAnyOf("gone on in another arbiter", "still belongs to");
            }
            if (isRecreated) {
                platform.stop(platform.running);
            }
            back = replaceAllByOneAt("other");
        }
        judge(back, isSame ? "" : other);
    }

    /** Those that still refuse must not mislead it, also if it has another path to that folder. */
    private List<Instance> replaceAllByOneAt(String folder) throws IOException {
        Files.createSymbolicLink(top.resolve("alias"), top.resolve(folder));
        List<Instance> refusing = List.copyOf(platform.running);
        List<Instance> next = platform.launch(1, arbiter("alias"));
        platform.pass(Duration.ofSeconds(5));
        platform.stop(refusing);
        platform.pass(CLAIM);
        return next;
    }

    /** A store that was imported or copied leaves a closed record, and has granted locks since. */
    @ParameterizedTest
    @MethodSource("seeds")
    void aClaimOfAClosedRecordWarnsOfTheClusterThatItHasSeenElsewhere(long seed) throws IOException {
        begin(seed, "5 s");
        platform.stop(List.of(startAndWrite("")));
        copyTo(top.resolve("other"), seed % 2 == 0);
        Instance moved = platform.start(1, arbiter("other")).getFirst();
        platform.await(moved.coordination.kv().put("later", "lost"));
        platform.pass(Duration.ofSeconds(10));

        Instance first = replaceAfterCrash(moved, seed % 3);

        CompletableFuture<?> lock =
                first.coordination.locks().lock("stock").acquireAsync().toCompletableFuture();
        platform.pass(Duration.ofSeconds(2));
        assertThat(lock).as(story).isNotDone();
        assertThat(lossAt(first)).as(story).contains("another arbiter");
        platform.await(lock);
        judge(List.of(first), "");
        assertThat(lossAt(platform.running.getFirst())).as(story).isEmpty();
    }

    /** The operator brings the store back while newcomers that doubt their record still wait. */
    @ParameterizedTest
    @MethodSource("seeds")
    void aDoubtAboutAClosedRecordKeepsNobodyFromAnImport(long seed) throws IOException {
        begin(seed, "5 s");
        platform.stop(List.of(startAndWrite("")));
        copyTo(top.resolve("other"), true);
        Instance moved = startAndWrite(arbiter("other"));
        platform.pass(Duration.ofSeconds(10));
        String three = "murmuration.consensus.expect = 3";
        platform.startsConsensus = false;
        List<Instance> back = new ArrayList<>(platform.launch(2, three));
        platform.startsConsensus = true;
        back.forEach(each -> platform.await(each.joined));
        platform.pass(Duration.ofSeconds(2));
        platform.crash(List.of(moved));
        back.forEach(each -> each.coordination.start());
        platform.pass(CLAIM.multipliedBy(2));

        Files.copy(
                backupsIn("other").reversed().stream()
                        .filter(each -> !each.endsWith(IMPORT))
                        .findFirst()
                        .orElseThrow(),
                Files.createDirectory(top.resolve("mended")).resolve(IMPORT));
        mount("mended");
        back.addAll(platform.start(1, three));

        judge(back, "");
    }

    /** Returns a ready instance. The one that has seen the lost one need not make the claim. */
    private Instance replaceAfterCrash(Instance lost, long way) {
        Instance witness = startMember();
        if (way == 0) {
            // It stops beside the record of another store, and stays a member.
            witness.coordination.start();
            awaitMember(
                    witness,
                    each -> each.name().equals(witness.name())
                            && each.advertisement().replicaId() != 0);
        }
        platform.crash(List.of(lost));
        witness.coordination.start();
        platform.pass(way == 0 ? CLAIM : Duration.ofSeconds(1 + random.nextInt(3)));
        // The lowest name claims first.
        Instance next = way == 1
                ? platform.restart(lost, new MemoryDirectory(lost.name()))
                : platform.launch(1 + random.nextInt(2), "").getFirst();
        platform.await(next.joined);
        write(next);
        return next;
    }

    private void copyTo(Path other, boolean isImport) throws IOException {
        Path volume = top.resolve("volume");
        if (isImport) {
            Path last = backupsIn("volume").getLast();
            Files.copy(last, Files.createDirectory(other).resolve(IMPORT));
            return;
        }
        try (Stream<Path> files = Files.walk(volume)) {
            for (Path file : files.toList()) {
                Files.copy(file, other.resolve(volume.relativize(file)));
            }
        }
    }

    private static String lossAt(Instance instance) {
        return ArbiterWatch.get(instance.process.system())
                .status()
                .orElseThrow()
                .loss();
    }

    private List<Path> backupsIn(String folder) throws IOException {
        try (Stream<Path> files = Files.list(top.resolve(folder))) {
            return files.filter(each -> each.toString().endsWith(".backup"))
                    .sorted()
                    .toList();
        }
    }

    /** A platform that evicts the only instance starts the next one at the same time. */
    @ParameterizedTest
    @MethodSource("seeds")
    void theLastVoterTakesAnHeirThatStartsDuringItsStopInAnOutage(long seed) throws IOException {
        begin(seed, "1 h");
        Instance old = startAndWrite("");
        unmount();
        platform.pass(Duration.ofSeconds(seed % 2 == 0 ? 0 : random.nextInt(40)));

        CompletionStage<?> stopped = old.process.leave();
        platform.pass(Duration.ofMillis(random.nextInt(12_000)));
        List<Instance> heir = platform.launch(1, "");
        awaitEnd(old, stopped);
        mount("volume");

        // The heir makes up for the backup that the outage has cost it.
        platform.pass(Duration.ofSeconds(15));
        platform.crash(heir);
        judge(platform.start(1), "");
    }

    /** Newcomers see the winner of a claim before they read its record. */
    @ParameterizedTest
    @MethodSource("seeds")
    void instancesThatClaimAClosedRecordTogetherWarnOfNothing(long seed) throws IOException {
        begin(seed, "5 s");
        startAndWrite("");
        for (int round = 0; round < 3; round++) {
            platform.stop(platform.running);
            for (int count = 2 + random.nextInt(3); count > 0; count--) {
                platform.launch(1, "");
                platform.pass(Duration.ofMillis(random.nextInt(1 << random.nextInt(12))));
            }
            platform.running.forEach(each -> platform.await(each.joined));
            write(platform.running.getFirst());

            assertThat(platform.running).as(story).allMatch(each -> lossAt(each).isEmpty());
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void theLastVoterAcknowledgesNoWriteWhileItWaitsForItsArbiter(long seed) throws IOException {
        begin(seed, "1 h");
        Instance old = startAndWrite("");
        Instance client =
                platform.start(1, "murmuration.consensus.role = client").getFirst();
        platform.pass(Duration.ofSeconds(20));
        unmount();

        CompletionStage<?> stopped = old.process.leave();
        platform.pass(Duration.ofSeconds(2 + random.nextInt(8)));
        CompletableFuture<?> late = client.coordination.kv().put("late", "lost").toCompletableFuture();
        awaitEnd(old, stopped);

        assertThat(late.state()).as(story).isNotEqualTo(CompletableFuture.State.SUCCESS);
    }

    /** The platform ends the process early. The record was deleted, or all that the arbiter had. */
    @ParameterizedTest
    @MethodSource("seeds")
    void aWaitForTheRecordKeepsNoWriteFromTheArbiter(long seed) throws IOException {
        begin(seed, "1 h");
        boolean isServer = seed % 3 == 0;
        boolean isEmptied = seed % 3 != 2;
        String url = FillableArbiter.SCHEME + top.resolve("volume");
        String more = isServer ? "murmuration.consensus { backup.dir = \"\", arbiter.url = \"" + url + "\" }" : "";
        Instance old = startAndWrite(more);
        platform.pass(Duration.ofSeconds(10));
        write(old);
        try (Stream<Path> files = Files.list(top.resolve("volume"))) {
            for (Path file : files.toList()) {
                if (isEmptied || file.getFileName().toString().contains(".record")) {
                    Files.move(file, top.resolve(file.getFileName()));
                }
            }
        }

        var _ = old.process.leave();
        platform.pass(Duration.ofSeconds(3 + random.nextInt(10)));
        platform.crash(List.of(old));

        if (isEmptied) {
            // The folder may be a mount point, which must not fill up.
            assertThat(backupsIn("volume")).as(story).hasSize(1);
        }
        judge(platform.start(1, more), more);
    }

    /** The last voter serves the others, which wait for the record. The platform ends them all. */
    @ParameterizedTest
    @MethodSource("seeds")
    void instancesThatStopTogetherSaveToAnArbiterThatWasEmptied(long seed) throws IOException {
        begin(seed, "1 h");
        Instance old = startAndWrite("");
        platform.start((int) (seed % 3), "");
        platform.pass(Duration.ofSeconds(20));
        write(old);
        mount(Files.createDirectory(top.resolve("emptied")).getFileName().toString());
        // A lease ends in that time.
        platform.pass(Duration.ofSeconds(seed % 2 == 0 ? random.nextInt(3) : 40));

        for (Instance each : platform.running) {
            var _ = each.process.leave();
        }
        platform.pass(Duration.ofSeconds(10));
        platform.crash(platform.running);

        judge(platform.start(1), "");
    }

    /** The last voter waits for a member that never starts consensus, and loses its arbiter. */
    @ParameterizedTest
    @MethodSource("seeds")
    void aWaitForAnHeirKeepsNoWriteFromTheArbiter(long seed) throws IOException {
        begin(seed, "1 h");
        Instance old = startAndWrite("");
        Instance member = startMember();
        platform.pass(Duration.ofSeconds(2));
        write(old);

        CompletionStage<?> stopped = old.process.leave();
        platform.pass(Duration.ofSeconds(2 + random.nextInt(5)));
        unmount();
        awaitEnd(old, stopped);
        platform.stop(List.of(member));
        mount("volume");

        judge(platform.start(1), "");
    }

    private void begin(long seed, String backupEvery) throws IOException {
        random = new SplittableRandom(seed);
        setting = random.nextBoolean() ? "backup.dir" : "arbiter.url";
        story = "seed " + seed + ", " + setting;
        Files.createDirectory(top.resolve("volume"));
        mount("volume");
        platform = new Platform("transient = on\nexpect = 1\nbackup.every = " + backupEvery + "\n" + folder("mount"));
    }

    private String folder(String name) {
        return setting + " = \"" + top.resolve(name) + "\"\n";
    }

    private String arbiter(String name) {
        return "murmuration.consensus." + folder(name);
    }

    private void mount(String name) throws IOException {
        Files.deleteIfExists(top.resolve("mount"));
        Files.createSymbolicLink(top.resolve("mount"), top.resolve(name));
    }

    /** Leaves a path that fails, or with a lease also a mount point that is empty. */
    private void unmount() throws IOException {
        if (setting.equals("arbiter.url") && random.nextBoolean()) {
            Files.createDirectory(top.resolve("outage"));
        } else {
            Files.createFile(top.resolve("outage"));
        }
        mount("outage");
    }

    private Instance startAndWrite(String more) {
        Instance instance = platform.start(1, more).getFirst();
        write(instance);
        return instance;
    }

    private void write(Instance instance) {
        String key = "key " + acknowledged.size();
        platform.await(instance.coordination.kv().put(key, "written"));
        acknowledged.add(key);
    }

    /** Starts an instance that has joined the others, but has not started consensus. */
    private Instance startMember() {
        platform.startsConsensus = false;
        Instance member = platform.launch(1, "").getFirst();
        platform.startsConsensus = true;
        platform.await(member.joined);
        return member;
    }

    private static Membership viewOf(Instance instance) {
        return Membership.get(instance.process.system());
    }

    private void awaitMember(Instance seer, Predicate<Fleet.Instance> wanted) {
        platform.awaitExactly(
                () -> Fleet.of(viewOf(seer).view()).instances().stream().anyMatch(wanted));
    }

    private void awaitEnd(Instance leaver, CompletionStage<?> stopped) {
        platform.await(stopped);
        platform.crash(List.of(leaver));
    }

    /** These instances serve, and a cluster that follows them has every write. */
    private void judge(List<Instance> serving, String more) {
        serving.forEach(this::write);
        platform.stop(platform.running);
        Instance next = platform.start(1, more).getFirst();
        for (String key : acknowledged) {
            assertThat(platform.await(next.coordination.kv().get(key)))
                    .as("%s: the store has %s", story, key)
                    .isPresent();
        }
    }
}
