package io.murmuration.testkit.junit;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.Session;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.testkit.cluster.Cluster;
import io.murmuration.testkit.cluster.Node;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("cluster")
@MurmurationTest(nodes = 3)
class OwnerTest {

    @Test
    void aKeyOfASessionIsDeletedSoonAfterItsNodeCrashes(Cluster cluster) {
        Node owner = cluster.leader();
        Session session = cluster.await(owner.coordination().openSession(Duration.ofSeconds(5)));
        cluster.await(owner.coordination().kv().put(Bytes.of("owner"), Bytes.of(owner.name()), session));

        cluster.faults().crash(owner);

        Node other = cluster.leader();
        assertThat(cluster.await(other.coordination().kv().get("owner")))
                .map(KeyValue::value)
                .contains(Bytes.of(owner.name()));
        cluster.time().advance(Duration.ofSeconds(10));
        assertThat(cluster.await(other.coordination().kv().get("owner"))).isEmpty();
    }
}
