package io.murmuration.consensus;

import static io.murmuration.consensus.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.type;

import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.LockSpace;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.Release;
import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.group.StoredGroup;
import io.murmuration.consensus.lock.LockEntry;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Opens data directories that released versions have written. {@link StoredDirectory} wrote them
 * with the sources of those versions. It writes another one for each new version of a stored
 * format.
 */
@Tag("real-time")
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class StoredDirectoryTest {

    private static final String ADVICE = "A directory that a released version wrote is not read as it was written:"
            + " keep the reader for that version, or migrate what it wrote (docs/internals/log.md says how).";

    @TempDir
    Path folder;

    static List<String> versions() throws IOException, URISyntaxException {
        try (Stream<Path> files = Files.list(stored(""))) {
            return files.map(file -> String.valueOf(file.getFileName()))
                    .filter(name -> name.endsWith(".zip"))
                    .map(name -> name.substring(0, name.length() - 4))
                    .sorted()
                    .toList();
        }
    }

    private static Path stored(String name) throws URISyntaxException {
        return Path.of(Objects.requireNonNull(StoredDirectoryTest.class.getResource("/stored/" + name))
                .toURI());
    }

    private Path unpacked(String version) throws Exception {
        Path data = Files.createTempDirectory(folder, version);
        PackedDirectory.unpack(stored(version + ".zip"), data);
        return data;
    }

    /** Reads the log without a node first: an unreadable entry would stop the node. */
    private static List<String> read(Path data) {
        try {
            return StoredGroup.read(data);
        } catch (RuntimeException refused) {
            throw new AssertionError(ADVICE, refused);
        }
    }

    @ParameterizedTest
    @MethodSource("versions")
    void allThatAReleaseStoredIsThereAndIsSentToANewReplica(String version) throws Exception {
        Path data = unpacked(version);
        List<String> ofLog = read(data);
        try (TestNode node = StoredDirectory.start(data)) {
            List<String> found = new ArrayList<>(StoreAccount.of(node.coordination));
            found.addAll(ofLog);
            assertThat(found).as(ADVICE).containsExactlyElementsOf(Files.readAllLines(stored(version + ".txt")));
            ReplicatedGroup<String, Long> counter = node.coordination.run(CountingMachine.REPLICATED);
            assertThat(get(counter.ask("", ReadMode.LINEARIZABLE))).as(ADVICE).isEqualTo(42);

            Kv kv = node.coordination.kv();
            Op.Range all = Op.Range.of(KeyRange.ALL);
            Op.Range compacted = all.atRevision(get(kv.status()).oldestRevision() - 1);
            assertThatThrownBy(() -> get(kv.find(compacted, ReadMode.LINEARIZABLE)))
                    .cause()
                    .asInstanceOf(type(CoordinationException.class))
                    .returns(Reason.COMPACTED, CoordinationException::reason);

            try (TestNode other = StoredDirectory.follow(node)) {
                other.coordination.run(CountingMachine.REPLICATED);
                assertSameState(node.coordination.admin());
                assertSameState(counter.admin());
                ReadMode here = new ReadMode.Stale(Duration.ofMinutes(1));
                List<KeyValue> copied =
                        get(other.coordination.kv().find(all, here)).entries();
                assertThat(copied)
                        .isEqualTo(get(kv.find(all, ReadMode.LINEARIZABLE)).entries());
            }
        }
    }

    @ParameterizedTest
    @MethodSource("versions")
    void theNodeContinuesAndOpensItsDirectoryAgain(String version) throws Exception {
        Path data = unpacked(version);
        read(data);
        Path packed = folder.resolve("packed.zip");
        List<String> left;
        try (TestNode node = StoredDirectory.start(data)) {
            Coordination coordination = node.coordination;
            LockEntry holder = holderOf("first-exclusive", coordination);

            get(coordination
                    .locks()
                    .submit(new Release(
                            LockSpace.LOCKS, "first-exclusive", holder.session(), holder.owner(), holder.token())));
            get(coordination.kv().put("later", "1"));
            get(coordination.config().publish("limits", "later"));
            get(coordination.run(CountingMachine.REPLICATED).apply("1"));

            LockEntry next = holderOf("first-exclusive", coordination);
            assertThat(next.owner()).isNotEqualTo(holder.owner());
            assertThat(next.token()).isGreaterThan(holder.token());
            assertThat(get(coordination.locks().lock("first-closed").tryAcquire()))
                    .isEmpty();
            left = StoreAccount.of(coordination);
            // The node still runs, so these are the files that a crash leaves.
            PackedDirectory.pack(data, packed);
        }
        Path copy = folder.resolve("copy");
        PackedDirectory.unpack(packed, copy);
        try (TestNode node = StoredDirectory.start(copy)) {
            assertThat(StoreAccount.of(node.coordination)).containsExactlyElementsOf(left);
            assertThat(get(node.coordination.run(CountingMachine.REPLICATED).ask("", ReadMode.LINEARIZABLE)))
                    .isEqualTo(43);
        }
    }

    private static LockEntry holderOf(String lock, Coordination coordination) {
        return get(coordination.locks().list()).stream()
                .filter(entry -> entry.isHeld() && entry.names().contains(lock))
                .findFirst()
                .orElseThrow();
    }

    /** Waits until the new replica has applied everything, and compares its hash. */
    private static void assertSameState(GroupAdmin group) {
        GroupStatus leader = TestNode.await(group::status, StoredDirectory::isCaughtUp);
        String joined = leader.replicas().stream()
                .filter(replica -> replica.address().replica() != leader.leader())
                .map(replica -> replica.address().endpoint())
                .findFirst()
                .orElseThrow();
        List<GroupStatus> both = TestNode.await(
                () -> group.status().thenCombine(group.status(joined), List::of),
                pair -> pair.get(0).appliedIndex() == pair.get(1).appliedIndex());
        assertThat(both.get(1).replica()).isNotEqualTo(both.get(0).replica());
        assertThat(both.get(1).machineHash()).isEqualTo(both.get(0).machineHash());
    }
}
