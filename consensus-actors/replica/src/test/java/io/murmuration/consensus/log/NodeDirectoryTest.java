package io.murmuration.consensus.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.consensus.bootstrap.Acceptance;
import io.murmuration.consensus.bootstrap.GenerationNote;
import io.murmuration.consensus.bootstrap.Standing;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.raft.SnapshotMeta;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NodeDirectoryTest {

    private static final Acceptance ACCEPTANCE = new Acceptance(
            "a", 0xc1, List.of(new ReplicaAddress(0xa, "a", "h:1"), new ReplicaAddress(0xb, "b", "h:2")));
    private static final Standing EMPTY = new Standing.Empty(true);
    private static final Standing JOINS_ONLY = new Standing.Empty(false);

    @TempDir
    Path folder;

    @Test
    void storedDataSurvivesARestart() {
        try (NodeDirectory directory = open()) {
            assertThat(directory.standing()).isEqualTo(EMPTY);
            directory.storeAcceptance(ACCEPTANCE);
        }
        try (NodeDirectory directory = open()) {
            assertThat(directory.standing()).isEqualTo(new Standing.Accepted(ACCEPTANCE));
            directory.storeAcceptance(ACCEPTANCE);
            directory.found(0xc1, 0xa);
            directory.found(0xc1, 0xa);
        }
        try (NodeDirectory directory = open()) {
            assertThat(directory.standing()).isEqualTo(new Standing.Initialised(0xc1, 0xa));
            assertThat(directory.setAsideBecause()).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"interrupted", "half back", "won", "replaced", "damaged"})
    void filesThatAClaimHasSetAsideReturnOnlyIfItWasInterrupted(String how) throws IOException {
        try (NodeDirectory directory = open()) {
            found(directory.logDisk("store")).close();
            directory.found(0xc1, 0xa);
            directory.noteClaim();
            directory.setAside("a test", !how.equals("damaged"));
            directory.note(new GenerationNote(GenerationNote.Kind.UNCLAIMED, 1, 1, 2, 0xc2, ""));
            if (how.equals("won")) {
                directory.note(new GenerationNote(GenerationNote.Kind.RECORDED, 1, 1, 2, 0xc2, ""));
            } else if (how.equals("replaced")) {
                directory.takeBack(cluster -> cluster == 0xc3);
            }
            directory.discard();
        }
        if (how.equals("half back")) {
            Files.move(data().resolve("aside-1/groups"), data().resolve("groups"));
        }

        try (NodeDirectory directory = open()) {
            boolean isBack = how.equals("interrupted") || how.equals("half back");
            assertThat(directory.standing()).isEqualTo(isBack ? new Standing.Initialised(0xc1, 0xa) : EMPTY);
            assertThat(directory.groups()).hasSize(isBack ? 1 : 0);
        }
    }

    /** Fails that call and each later one, as after a crash or on a disk that has gone. */
    private static NodeStorage failing(NodeStorage place, AtomicInteger callsLeft) {
        return (NodeStorage) Proxy.newProxyInstance(
                NodeStorage.class.getClassLoader(), new Class<?>[] {NodeStorage.class}, (proxy, method, arguments) -> {
                    if (!method.getName().equals("top") && callsLeft.decrementAndGet() < 0) {
                        throw new IOException("Input/output error");
                    }
                    return method.invoke(place, arguments);
                });
    }

    /** Interrupts work at each of its calls, and the next try at each too. The third one ends. */
    private static void keepsLogWhereverInterrupted(Consumer<NodeDirectory> work) throws IOException {
        NodeStorage.Memory start = new NodeStorage.Memory("a", false);
        try (NodeDirectory directory = NodeDirectory.open(start)) {
            directory.logDisk("store");
            NodeFile.write(directory.logDisk("memo"), "kept", new byte[0]);
            NodeFile.write(directory.copyDisk("copied"), "kept", new byte[0]);
            directory.found(0xc1, 0xa);
        }
        for (NodeStorage.Memory once : interrupted(start, work)) {
            for (NodeStorage.Memory twice : interrupted(once, work)) {
                try (NodeDirectory directory = NodeDirectory.open(twice)) {
                    work.accept(directory);
                    assertThat(directory.logDisk("memo").list()).containsExactly("kept");
                    assertThat(directory.copyDisk("copied").list()).containsExactly("kept");
                }
            }
        }
    }

    private static List<NodeStorage.Memory> interrupted(NodeStorage.Memory start, Consumer<NodeDirectory> work) {
        List<NodeStorage.Memory> states = new ArrayList<>();
        while (true) {
            NodeStorage.Memory place = start.copy();
            AtomicInteger callsLeft = new AtomicInteger(states.size());
            try (NodeDirectory directory = NodeDirectory.open(failing(place, callsLeft))) {
                work.accept(directory);
                return states;
            } catch (IOException | LogException e) {
                assertThat(callsLeft).as(e.toString()).hasNegativeValue();
                states.add(place.copy());
            }
        }
    }

    @Test
    void aClaimThatIsInterruptedAnywhereCostsNoLog() throws IOException {
        keepsLogWhereverInterrupted(directory -> {
            assertThat(directory.standing()).isEqualTo(new Standing.Initialised(0xc1, 0xa));
            directory.noteClaim();
            directory.setAside("a claim", true);
            directory.discard();
            directory.storeAcceptance(ACCEPTANCE);
            directory.logDisk("memo");
            try {
                directory.takeBack(any -> true);
            } catch (LogException e) {
                assertThat(directory.isHalfReplaced())
                        .as("the node must not go on")
                        .isTrue();
                throw e;
            }
        });
    }

    @Test
    void aRejoinThatIsInterruptedAnywhereCostsNoSoundLog() throws IOException {
        keepsLogWhereverInterrupted(directory -> {
            if (directory.standing().equals(new Standing.Initialised(0xc1, 0xa))) {
                directory.noteDamage("store");
                directory.setAside("damage");
            }
            directory.logDisk("store");
            directory.found(0xc1, 0xb);
            assertThat(directory.asideWithSound(0xc2, "memo")).isEmpty();
            directory.takeBackSound(0xc1, "memo");
            directory.takeBackSound(0xc1, "copied");
        });
    }

    /** The moves are those of {@code replace}, in its order. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void aReplacementThatACrashInterruptedIsFinished(int movesMissing) throws IOException {
        try (NodeDirectory directory = open()) {
            found(directory.logDisk("store")).close();
            directory.found(0xc1, 0xa);
            found(directory.successorDisk("next-store")).close();
            directory.replace(0xc2, 0xa);
        }
        String[][] moves = {
            {"groups", "aside-1/groups"}, {"aside-1/next/groups", "groups"},
            {"node", "aside-1/node"}, {"aside-1/next/node", "node"}
        };
        Files.createDirectories(data().resolve("aside-1/next"));
        for (int i = moves.length - 1; i >= moves.length - movesMissing; i--) {
            Files.move(data().resolve(moves[i][1]), data().resolve(moves[i][0]));
        }

        try (NodeDirectory directory = open()) {
            assertThat(directory.standing()).isEqualTo(new Standing.Initialised(0xc2, 0xa));
            assertThat(directory.groups()).containsExactly("next-store");
            assertThat(data().resolve("aside-1/groups/store")).isNotEmptyDirectory();
            assertThat(data().resolve("aside-1/next")).doesNotExist();
        }
    }

    @Test
    void anAcceptanceOrIdentityIsNeverReplaced() {
        try (NodeDirectory directory = open()) {
            directory.storeAcceptance(ACCEPTANCE);
            Acceptance other = new Acceptance("a", 0xd2, ACCEPTANCE.replicas());
            assertThatThrownBy(() -> directory.storeAcceptance(other)).isInstanceOf(IllegalStateException.class);

            directory.found(0xc1, 0xa);
            assertThatThrownBy(() -> directory.found(0xc1, 0xb)).isInstanceOf(IllegalStateException.class);
            assertThatThrownBy(() -> directory.storeAcceptance(ACCEPTANCE)).isInstanceOf(IllegalStateException.class);
        }
    }

    @Test
    void onlyOneProcessAtATimeCanOpenIt() {
        try (NodeDirectory directory = open()) {
            assertThatThrownBy(this::open)
                    .isInstanceOf(LogRefusedException.class)
                    .hasMessageContaining(directory.place())
                    .hasMessageContaining("another node has it open");
        }
        open().close();
    }

    @Test
    void aForeignDirectoryIsRefusedAndLeftAlone() throws IOException {
        Files.writeString(folder.resolve("thesis.txt"), "chapter 1");

        assertThatThrownBy(() -> NodeDirectory.open(folder))
                .isInstanceOf(LogRefusedException.class)
                .hasMessageContaining("thesis.txt");
        assertThat(new RealDisk(folder).list()).containsExactly("thesis.txt");
    }

    @Test
    void filesOfTheFileSystemAreAccepted() throws IOException {
        Files.createDirectories(data().resolve("lost+found"));
        try (NodeDirectory directory = open()) {
            directory.found(0xc1, 0xa);
            found(directory.logDisk("store")).close();
        }
        Files.createFile(data().resolve("groups/.DS_Store"));
        Files.createFile(data().resolve("groups/store/.nfs00000000004a3f2b00000001"));

        try (NodeDirectory directory = open()) {
            assertThat(directory.standing()).isEqualTo(new Standing.Initialised(0xc1, 0xa));
            assertThat(directory.groups()).containsExactly("store");
            Logs.open(directory.logDisk("store")).close();
        }
    }

    /** Its working directory may be this one. */
    @ParameterizedTest
    @ValueSource(strings = {"hs_err_pid17.log", "replay_pid17.log", "java_pid17.hprof", "core", "core.17"})
    void filesOfACrashedJvmDoNotKeepTheNodeFromStarting(String name) throws IOException {
        try (NodeDirectory directory = open()) {
            directory.found(0xc1, 0xa);
        }
        Files.createFile(data().resolve(name));

        try (NodeDirectory directory = open()) {
            assertThat(directory.standing()).isEqualTo(new Standing.Initialised(0xc1, 0xa));
        }
    }

    @Test
    void aDirectoryThatCannotBeMadeIsRefusedWithTheReason() throws IOException {
        Path file = Files.createFile(data());

        assertThatThrownBy(() -> NodeDirectory.open(file)).hasMessageContaining("a file with this name exists");
    }

    @Test
    void aDamagedIdentityIsSetAsideAndTheNodeOnlyJoins() throws IOException {
        try (NodeDirectory directory = open()) {
            directory.found(0xc1, 0xa);
            found(directory.logDisk("store")).close();
        }
        flip(data().resolve("node/identity"), 20);

        try (NodeDirectory directory = open()) {
            assertThat(directory.standing()).isEqualTo(JOINS_ONLY);
            assertThat(directory.setAsideBecause()).contains("identity").contains("aside-1");
            assertThat(directory.groups()).isEmpty();
        }
        assertThat(data().resolve("aside-1/groups/store/identity")).exists();
        assertThat(data().resolve("aside-1/node/identity")).exists();
        try (NodeDirectory directory = open()) {
            assertThat(directory.standing()).isEqualTo(JOINS_ONLY);
            directory.found(0xc1, 0xd);
        }
        try (NodeDirectory directory = open()) {
            assertThat(directory.standing()).isEqualTo(new Standing.Initialised(0xc1, 0xd));
        }
    }

    @Test
    void aDamagedAcceptanceIsNotForgottenButKeptAside() throws IOException {
        try (NodeDirectory directory = open()) {
            directory.storeAcceptance(ACCEPTANCE);
        }
        flip(data().resolve("node/acceptance"), 20);

        try (NodeDirectory directory = open()) {
            assertThat(directory.standing()).isEqualTo(JOINS_ONLY);
        }
    }

    @Test
    void logsWithoutAnIdentityAreSetAside() {
        try (NodeDirectory directory = open()) {
            found(directory.logDisk("store")).close();
        }

        try (NodeDirectory directory = open()) {
            assertThat(directory.standing()).isEqualTo(JOINS_ONLY);
            assertThat(directory.setAsideBecause()).contains("[store]");
        }
    }

    @Test
    void aDamagedLogIsSetAsideAgainAndAgain() {
        try (NodeDirectory directory = open()) {
            directory.found(0xc1, 0xa);
            directory.logDisk("store");
            directory.setAside("The log is damaged");
            directory.found(0xc1, 0xd);
            directory.logDisk("store");
            directory.setAside("The log is damaged");

            assertThat(directory.standing()).isEqualTo(JOINS_ONLY);
            assertThat(directory.setAsideBecause())
                    .startsWith("The log is damaged")
                    .contains("aside-2");
        }
        assertThat(data().resolve("aside-1/groups/store")).exists();
        assertThat(data().resolve("aside-2/groups/store")).exists();
    }

    @Test
    void aTransientNodeKeepsTheFilesOfItsLastTwoClusters() throws IOException {
        try (NodeDirectory directory = open()) {
            for (int cluster = 1; cluster <= 4; cluster++) {
                directory.found(cluster, 0xa);
                directory.logDisk("store");
                directory.setAside("The cluster was replaced");
                directory.deleteOldAside();
            }
            assertThat(directory.hasSetAside("store")).isFalse();
        }
        assertThat(List.of("aside-1", "aside-2"))
                .allSatisfy(each -> assertThat(data().resolve(each)).doesNotExist());
        assertThat(data().resolve("aside-3/groups/store")).exists();
        assertThat(data().resolve("aside-4/groups/store")).exists();
    }

    @Test
    void theNewestFilesStayAfterAPersonHasRemovedOlderFolders() throws IOException {
        for (String each : List.of("aside-9", "aside-10", "aside-mine")) {
            Files.createDirectories(data().resolve(each + "/node"));
        }
        try (NodeDirectory directory = open()) {
            directory.found(1, 0xa);
            directory.logDisk("store");
            directory.setAside("The cluster was replaced");
            directory.deleteOldAside();
        }
        assertThat(data().resolve("aside-11/groups/store")).exists();
        assertThat(data().resolve("aside-10/node")).exists();
        assertThat(data().resolve("aside-mine/node")).exists();
        assertThat(data().resolve("aside-9")).doesNotExist();
    }

    @Test
    void aGapInTheNumbersHidesNoGroupAndNoReplacement() throws IOException {
        Files.createDirectories(data().resolve("aside-2/groups/counter"));
        Files.createDirectories(data().resolve("aside-4/next/node"));
        Files.createFile(data().resolve("aside-4/next/node/complete"));

        try (NodeDirectory directory = open()) {
            assertThat(directory.hasSetAside("counter")).isTrue();
        }
        assertThat(data().resolve("node/complete")).exists();
    }

    @Test
    void aResetNeedsForceAndForgetsAllButKeepsTheFiles() {
        assertThat(NodeDirectory.reset(data(), false)).contains("nothing to reset");
        try (NodeDirectory directory = open()) {
            directory.storeAcceptance(ACCEPTANCE);
            assertThatThrownBy(() -> NodeDirectory.reset(data(), true)).hasMessageContaining("another node");
        }

        assertThatThrownBy(() -> NodeDirectory.reset(data(), false))
                .isInstanceOf(LogRefusedException.class)
                .hasMessageContaining("--force");
        assertThat(NodeDirectory.reset(data(), true)).contains("aside-1");

        try (NodeDirectory directory = open()) {
            assertThat(directory.standing()).isEqualTo(EMPTY);
            directory.found(0xc1, 0xa);
            directory.setAside("The log is damaged");
        }
        NodeDirectory.reset(data(), true);
        try (NodeDirectory directory = open()) {
            assertThat(directory.standing()).isEqualTo(EMPTY);
        }
    }

    /** As after a restore that found no room on the disk. */
    @Test
    void aReplacementThatFailedLeavesNothingBehind() throws IOException {
        try (NodeDirectory directory = open()) {
            NodeFile.write(directory.successorDisk("store"), "identity", new byte[] {1});
            directory.successorDisk("counter");

            directory.giveUpSuccessor();

            assertThat(data().resolve("aside-1")).doesNotExist();
        }
    }

    @Test
    void aCopyIsRefusedUnderAnotherNameAndTheMessageSaysWhatToDo() {
        try (NodeDirectory directory = open()) {
            directory.usedBy("n3");
            directory.found(0xc1, 0xa);
        }

        try (NodeDirectory copy = open()) {
            assertThatThrownBy(() -> copy.usedBy("n4"))
                    .isInstanceOf(LogRefusedException.class)
                    .hasMessageContaining("'n3'")
                    .hasMessageContaining("'n4'")
                    .hasMessageContaining("`murmuration raft adopt --data " + data() + " --name n4`");
        }
        try (NodeDirectory directory = open()) {
            directory.usedBy("n3");
        }
    }

    @Test
    void aNodeThatIsNamedByItsAddressIsAcceptedAndChangesNothing() {
        try (NodeDirectory directory = open()) {
            directory.usedBy("n3");
            directory.storeAcceptance(ACCEPTANCE);
            directory.found(0xc1, 0xa);
        }
        try (NodeDirectory directory = open()) {
            directory.usedBy("");
        }
        try (NodeDirectory directory = open()) {
            assertThatThrownBy(() -> directory.usedBy("n4")).hasMessageContaining("'n3'");
        }
    }

    @Test
    void aDirectoryOfAnEarlierReleaseTakesTheNameThatItIsOpenedUnder() {
        try (NodeDirectory directory = open()) {
            directory.found(0xc1, 0xa);
        }
        try (NodeDirectory directory = open()) {
            directory.usedBy("n3");
            assertThat(directory.standing()).isEqualTo(new Standing.Initialised(0xc1, 0xa));
        }
        try (NodeDirectory directory = open()) {
            assertThatThrownBy(() -> directory.usedBy("n4")).hasMessageContaining("'n3'");
        }
    }

    @Test
    void aNodeWithoutAnAcceptanceMayBeRenamed() {
        try (NodeDirectory directory = open()) {
            directory.usedBy("n3");
        }
        try (NodeDirectory directory = open()) {
            directory.usedBy("n4");
            directory.found(0xc1, 0xa);
            directory.setAside("The log is damaged");
        }
        try (NodeDirectory directory = open()) {
            directory.usedBy("n5");
        }
    }

    @Test
    void anotherNodeGoesOnWithADirectoryThatItAdopted() {
        try (NodeDirectory directory = open()) {
            directory.usedBy("n3");
            assertThatThrownBy(() -> NodeDirectory.adopt(data(), "n4")).hasMessageContaining("another node");
        }
        assertThatThrownBy(() -> NodeDirectory.adopt(data(), "n4")).isInstanceOf(LogRefusedException.class);
        try (NodeDirectory directory = open()) {
            directory.usedBy("n3");
            directory.found(0xc1, 0xa);
        }

        assertThat(NodeDirectory.adopt(data(), "n4")).contains("'n3'").contains("'n4'");

        try (NodeDirectory directory = open()) {
            directory.usedBy("n4");
            assertThat(directory.standing()).isEqualTo(new Standing.Initialised(0xc1, 0xa));
            assertThatThrownBy(() -> directory.usedBy("n3")).hasMessageContaining("'n4'");
        }
    }

    @Test
    void aNewerFormatIsRefusedAndLeftAlone() throws IOException {
        Disk node = RealDisk.create(data().resolve("node"));
        NodeFile.write(node, "identity", new byte[16]);
        byte[] bytes = Files.readAllBytes(data().resolve("node/identity"));
        bytes[11] = 2;
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, 12);
        crc.update(bytes, 16, 16);
        ByteBuffer.wrap(bytes).putInt(12, (int) crc.getValue());
        Files.write(data().resolve("node/identity"), bytes);

        assertThatThrownBy(this::open).isInstanceOf(LogRefusedException.class).hasMessageContaining("format 2");
        assertThat(data().resolve("node/identity")).exists();
    }

    @Test
    void oneGroupCanBeSetAsideWhileTheNodeKeepsItsIdentity() throws IOException {
        for (NodeDirectory opened : List.of(open(), NodeDirectory.inMemory("n1"))) {
            try (NodeDirectory directory = opened) {
                directory.found(0xc1, 0xa);
                found(directory.logDisk("counter")).close();
                found(directory.logDisk("store")).close();
                assertThat(directory.hasSetAside("counter")).isFalse();

                assertThat(directory.setGroupAside("counter")).isEqualTo("aside-1");

                assertThat(directory.groups()).containsExactly("store");
                assertThat(directory.hasSetAside("counter")).isTrue();
                assertThat(directory.hasSetAside("store")).isFalse();
                assertThat(directory.standing()).isEqualTo(new Standing.Initialised(0xc1, 0xa));
            }
        }
        assertThat(data().resolve("aside-1/groups/counter/identity")).exists();
        open().close();
    }

    @Test
    void groupsHavePlainNames() {
        try (NodeDirectory directory = open()) {
            for (String bad : new String[] {"", "..", "a/b", "Store", "-x", "x".repeat(65)}) {
                assertThatThrownBy(() -> directory.logDisk(bad)).isInstanceOf(IllegalArgumentException.class);
            }
            directory.logDisk("store");
            directory.logDisk("counter-2");
            assertThat(directory.groups()).containsExactly("counter-2", "store");
        }
    }

    @Test
    void inMemoryItDoesTheSame() {
        try (NodeDirectory directory = NodeDirectory.inMemory("n1")) {
            directory.storeAcceptance(ACCEPTANCE);
            found(directory.logDisk("store")).close();
            directory.found(0xc1, 0xa);
            assertThat(directory.groups()).containsExactly("store");
            assertThat(Logs.open(directory.logDisk("store")).lastIndex()).isEqualTo(1);
            directory.setAside("The log is damaged");

            assertThat(directory.standing()).isEqualTo(JOINS_ONLY);
            assertThat(directory.groups()).isEmpty();
        }
    }

    @Test
    void aCrashLeavesAnAcceptanceCompletelyOrNotAtAll() throws IOException {
        CrashPlace place = new CrashPlace();
        CrashStates crashes = new CrashStates(1, 8);
        int[] seen = {0};
        Standing[] before = {EMPTY};
        Standing[] after = {new Standing.Accepted(ACCEPTANCE)};
        place.node.listener = () -> crashes.of(place.node, state -> {
            seen[0]++;
            assertThat(standingOf(state)).isIn(before[0], after[0]);
        });
        NodeDirectory directory = NodeDirectory.open(place);
        directory.storeAcceptance(ACCEPTANCE);
        crashes.of(place.node, state -> assertThat(standingOf(state)).isEqualTo(after[0]));

        before[0] = after[0];
        after[0] = new Standing.Initialised(0xc1, 0xa);
        directory.found(0xc1, 0xa);
        crashes.of(place.node, state -> assertThat(standingOf(state)).isEqualTo(after[0]));
        assertThat(seen[0]).isGreaterThan(10);
    }

    private static Standing standingOf(Map<String, byte[]> files) {
        CrashPlace place = new CrashPlace();
        place.node = CrashDisk.of(files);
        try (NodeDirectory directory = NodeDirectory.open(place)) {
            return directory.standing();
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    /** The node's own files on a disk that crashes; the rest in memory. */
    private static final class CrashPlace implements NodeStorage {
        private final Map<String, Disk> others = new TreeMap<>();
        private CrashDisk node = new CrashDisk();

        @Override
        public Disk top() {
            return others.computeIfAbsent("", MemoryDisk::new);
        }

        @Override
        public Disk folder(String name) {
            return name.equals("node") ? node : others.computeIfAbsent(name, MemoryDisk::new);
        }

        @Override
        public boolean has(String name) {
            return name.equals("node") || others.containsKey(name);
        }

        @Override
        public List<String> names() {
            return List.of();
        }

        @Override
        public List<String> namesIn(String name) {
            return List.of();
        }

        @Override
        public void move(String name, String into) {
            throw new IllegalStateException(name + " into " + into);
        }

        @Override
        public void moveOut(String name, String from) {
            throw new IllegalStateException(name + " from " + from);
        }

        @Override
        public void removeEmpty(String name) {
            throw new IllegalStateException(name);
        }

        @Override
        public void delete(String name) {
            throw new IllegalStateException(name);
        }
    }

    private static SegmentedLog found(Disk disk) {
        InitialSnapshot beginning = new InitialSnapshot(new SnapshotMeta(1, 1, Logs.INITIAL), () -> null);
        return SegmentedLog.found(disk, Logs.IDENTITY, beginning, Logs.SMALL, new Random(1));
    }

    private Path data() {
        return folder.resolve("data");
    }

    private NodeDirectory open() {
        return NodeDirectory.open(data());
    }

    private static void flip(Path file, int at) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[at] ^= 1;
        Files.write(file, bytes);
    }
}
