package io.murmuration.zookeeper.internal.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.Kv;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Caller;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.Permission;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.api.WatchSpec;
import io.murmuration.testkit.cluster.Cluster;
import io.murmuration.testkit.junit.MurmurationTest;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What reads and watches of keys show of the tree. Ann has a right to all keys. */
@Tag("cluster")
@MurmurationTest(nodes = 1)
class TreeRightsTest {

    private static final String ZNODE = "/_zookeeper/data/app";

    private Coordination node;
    private Kv ann;
    private TestClient client;

    @BeforeEach
    void aUserAndAClient(Cluster cluster) {
        node = cluster.leader().coordination();
        ann = node.as(Caller.user("ann", "")).kv();
        client = new TestPort(cluster, cluster.leader()).connect();
        cluster.await(node.users().allow("keys", List.of(new Permission(KeyRange.ALL, true, true))));
        cluster.await(node.users().grant("ann", "keys"));
    }

    private static List<String> keys(List<WatchEvent> events) {
        return events.stream()
                .filter(WatchEvent.Changed.class::isInstance)
                .flatMap(event -> ((WatchEvent.Changed) event).changes().stream())
                .map(change -> change.entry().key().utf8())
                .toList();
    }

    private static List<WatchEvent> watch(Kv kv, WatchSpec spec) {
        List<WatchEvent> events = new ArrayList<>();
        kv.watch(spec, events::add);
        return events;
    }

    @Test
    void aWideReadOrWatchOfAUserLeavesOutTheTree(Cluster cluster) {
        WatchSpec all = WatchSpec.of(KeyRange.ALL);
        List<WatchEvent> ofNode = watch(node.kv(), all);
        List<WatchEvent> current = watch(ann, all);
        cluster.await("the watches are open", () -> !ofNode.isEmpty() && !current.isEmpty());
        client.create("/app", TestClient.PERSISTENT);
        cluster.await(node.kv().put("/x", "1"));
        List<WatchEvent> past = watch(ann, all.from(1));

        cluster.await(
                "the last event",
                () -> List.of(ofNode, current, past).stream()
                        .allMatch(events -> keys(events).contains("/x")));
        assertThat(keys(ofNode)).contains(ZNODE);
        assertThat(keys(current)).noneMatch(key -> key.startsWith("/_zookeeper"));
        assertThat(keys(past)).noneMatch(key -> key.startsWith("/_zookeeper"));
        assertThat(cluster.await(node.kv().get(ZNODE))).isPresent();
        assertThat(cluster.await(ann.find(Op.Range.of(KeyRange.ALL), ReadMode.LINEARIZABLE))
                        .entries())
                .extracting(entry -> entry.key().utf8())
                .contains("/x")
                .noneMatch(key -> key.startsWith("/_zookeeper"));
    }

    @Test
    void aWatchOfTheTreeEndsWithTheRoleRoot(Cluster cluster) {
        cluster.await(node.users().grant("ann", "root"));
        List<WatchEvent> seen = watch(ann, WatchSpec.of(KeyRange.prefix(Bytes.of("/_zookeeper/"))));
        cluster.await("the watch is open", () -> !seen.isEmpty());
        client.create("/app", TestClient.PERSISTENT);
        cluster.await("the event", () -> keys(seen).contains(ZNODE));

        cluster.await(node.users().revoke("ann", "root"));
        cluster.await("the end", () -> seen.get(seen.size() - 1) instanceof WatchEvent.Ended);
        assertThat(seen.get(seen.size() - 1).toString()).contains("may not read ZooKeeper's tree");
    }
}
