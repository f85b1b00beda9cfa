package io.murmuration.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.Session;
import io.murmuration.consensus.api.Caller;
import io.murmuration.testkit.junit.MurmurationTest;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node keeps the sessions that it has opened for a user. */
@Tag("cluster")
@MurmurationTest(nodes = 1)
class UserSessionTest {

    @Test
    void anIdleSessionOutlivesItsTtl(Cluster cluster) {
        Coordination node = cluster.node(1).coordination();
        cluster.await(node.users().grant("ann", "root"));
        Session session = cluster.await(node.as(Caller.user("ann", "here")).openSession(Duration.ofSeconds(3)));

        cluster.time().advance(Duration.ofSeconds(10));

        assertThat(session.isValid()).isTrue();
    }
}
