package io.murmuration.consensus;

import static io.murmuration.consensus.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.exchange.GroupStatus.ReplicaStatus;
import io.murmuration.consensus.group.StoredGroup;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Writes the data directory of a node with all kinds of data in it, and what the node reports about
 * that. {@link StoredDirectoryTest} opens it with all later releases. The normal build does not run
 * this: {@code docs/internals/log.md} says when and how to.
 */
class StoredDirectory {

    /**
     * The longest time to live that a group grants: sessions outlive every test. The first call to
     * a group of version 1 waits until 128 MiB of segments are read.
     */
    private static final String SETTINGS = """
            murmuration.consensus {
              storage = disk
              expect = 1
              store.quota = 64 MiB
              client { session-ttl = 24 h, candidate-ttl = 24 h, attempt = 100 ms, deadline = 50 s }
              locks.session-ttl = 24 h
            }
            """;

    private static final String FOLLOWER = """
            murmuration.consensus {
              expect = 0
              autopilot.voters = 1
              client { session-ttl = 24 h, candidate-ttl = 24 h }
            }
            """;

    /**
     * Starts a node with a data directory. New segments are small, since a new one is filled with
     * zeros.
     */
    static TestNode start(Path dataDirectory) {
        return start(dataDirectory, "1 MiB");
    }

    private static TestNode start(Path dataDirectory, String segment) {
        String where =
                "murmuration.consensus { data-dir = \"" + dataDirectory + "\", raft.segment-size = " + segment + " }";
        TestNode node = TestNode.joined("alpha", SETTINGS + where, List.of());
        get(node.coordination.start());
        return node;
    }

    /** Starts a node that joins the cluster of {@code other}. */
    static TestNode follow(TestNode other) {
        TestNode node = TestNode.joined("beta", FOLLOWER, List.of(other));
        get(node.coordination.start());
        return node;
    }

    /** Returns whether two replicas have the whole log. */
    static boolean isCaughtUp(GroupStatus status) {
        return status.replicas().size() == 2
                && status.replicas().stream().allMatch(each -> each.matchIndex() == status.lastIndex());
    }

    @Test
    void write(@TempDir Path folder) throws Exception {
        String name = System.getProperty("murmuration.stored", "");
        assertThat(name).as("-Dmurmuration.stored, such as version-2").isNotEmpty();
        Path resources =
                Path.of(System.getProperty("murmuration.root"), "consensus-actors/node/src/test/resources/stored");
        Files.createDirectories(resources);
        assertThat(resources.resolve(name + ".zip")).as("what a release wrote").doesNotExist();
        Path data = folder.resolve("data");
        Path packed = folder.resolve("packed.zip");
        List<String> lines;
        try (TestNode node = start(data, "64 MiB")) {
            SomeOfEverything content = new SomeOfEverything(node.coordination);
            ReplicatedGroup<String, Long> counter = node.coordination.run(CountingMachine.REPLICATED);
            get(counter.apply("2"));
            content.campaign();
            content.write("first");
            takeSnapshots(node, counter);
            get(counter.apply("40"));
            content.write("second");
            lines = new ArrayList<>(StoreAccount.of(node.coordination));
            // The node still runs: these are the files that a crash leaves.
            PackedDirectory.pack(data, packed);
        }
        Path copy = folder.resolve("copy");
        PackedDirectory.unpack(packed, copy);
        lines.addAll(StoredGroup.read(copy));
        Files.write(resources.resolve(name + ".txt"), lines);
        Files.copy(packed, resources.resolve(name + ".zip"));
    }

    /** Adds a replica, so that snapshots are taken and sent, and removes it again. */
    private static void takeSnapshots(TestNode node, ReplicatedGroup<String, Long> counter) {
        List<GroupAdmin> groups = List.of(node.coordination.admin(), counter.admin());
        try (TestNode other = follow(node)) {
            other.coordination.run(CountingMachine.REPLICATED);
            for (GroupAdmin group : groups) {
                TestNode.await(group::status, StoredDirectory::isCaughtUp);
            }
        }
        for (GroupAdmin group : groups) {
            for (ReplicaStatus replica : get(group.status()).replicas()) {
                if (replica.address().node().equals("beta")) {
                    get(group.remove(replica.address().replica()));
                }
            }
        }
    }
}
