package io.murmuration.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.Held;
import io.murmuration.testkit.junit.MurmurationTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Requests for a lock use up the node's limit of pending requests. */
@Tag("cluster")
@MurmurationTest(nodes = 1, config = "murmuration.consensus.client.max-waiting = 20")
class LockWaitersTest {

    private static final Duration SHORT = Duration.ofMillis(100);

    @Test
    void aLockCanBeReleasedWhileItsNodeHasTheMostRequestsWaiting(Cluster cluster) {
        Coordination node = cluster.node(1).coordination();
        Held held = cluster.await(node.locks().lock("busy").acquireAsync());
        List<CompletableFuture<Held>> waiting = new ArrayList<>();
        do {
            waiting.add(node.locks().lock("busy").acquireAsync().toCompletableFuture());
            cluster.time().advance(SHORT);
        } while (!waiting.get(waiting.size() - 1).isDone());
        assertThat(waiting.get(waiting.size() - 1)).isCompletedExceptionally();

        cluster.await(held.release());

        assertThat(cluster.await(waiting.get(0)).isValid()).isTrue();
    }
}
