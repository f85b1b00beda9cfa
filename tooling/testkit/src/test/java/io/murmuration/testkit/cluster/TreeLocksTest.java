package io.murmuration.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.Held;
import io.murmuration.consensus.Lock;
import io.murmuration.consensus.Locks;
import io.murmuration.consensus.ReadWriteLock;
import io.murmuration.testkit.junit.MurmurationTest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

@Tag("cluster")
@MurmurationTest(nodes = 3)
@Tag("slow")
class TreeLocksTest {

    private static final Duration SHORT = Duration.ofMillis(500);

    @Test
    void aReaderOfATreeGetsItWhenTheNodeOfAWriterBelowHasCrashed(Cluster cluster) {
        Held orders = cluster.await(cluster.node(1)
                .coordination()
                .locks()
                .tree("tenant/7/orders")
                .write()
                .acquireAsync());
        Coordination other = cluster.node(2).coordination();
        CompletableFuture<Held> export =
                other.locks().tree("tenant/7").read().acquireAsync().toCompletableFuture();
        cluster.await(other.locks().tree("tenant/8").write().acquireAsync());
        cluster.time().advance(SHORT);
        assertThat(export).isNotDone();
        assertThat(cluster.await(other.locks().list("tenant/7/"))).hasSize(2);

        cluster.faults().crash(cluster.node(1));

        assertThat(cluster.await(export).token()).isGreaterThan(orders.token());
        cluster.await(export.join().release());
        assertThat(cluster.await(other.locks().list("tenant/7/"))).isEmpty();
    }

    @Test
    void aLateRequestNamesTheHolderAboveOrBelowIt(Cluster cluster) {
        Coordination node = cluster.node(1).coordination();
        cluster.await(node.locks().tree("a/b").write().acquireAsync());

        for (String path : new String[] {"a", "a/b/c"}) {
            assertThatThrownBy(
                            () -> cluster.await(node.locks().tree(path).read().acquireAsync(SHORT)))
                    .hasMessageContaining("tree lock '" + path + "' was not acquired within 500 ms: 'a/b' is held by");
        }
    }

    @Test
    void aLateRequestNamesTheWaiterAboveIt(Cluster cluster) {
        Coordination node = cluster.node(1).coordination();
        cluster.await(node.locks().tree("a/b").write().acquireAsync());
        cluster.node(2).coordination().locks().tree("a").read().acquireAsync();
        cluster.time().advance(SHORT);

        assertThatThrownBy(() -> cluster.await(node.locks().tree("a/c").write().acquireAsync(SHORT)))
                .hasMessageContaining("500 ms: node-2 waits for 'a', and later requests queue behind it");
    }

    @Test
    void aRequestThatWasGivenUpIsNotInTheWayOfItsOwner(Cluster cluster) {
        Node node = cluster.follower();
        Locks locks = node.coordination().locks();
        for (ReadWriteLock lock : List.of(locks.tree("a/b"), locks.readWrite("a"))) {
            cluster.await(cluster.await(lock.read().acquireAsync()).release());
            cluster.faults().isolate(node);
            assertThatThrownBy(() -> cluster.await(lock.read().acquireAsync(SHORT)))
                    .hasMessageContaining("within 500 ms");
            CompletionStage<Held> write = lock.write().acquireAsync();
            cluster.time().advance(SHORT);
            cluster.faults().heal();

            cluster.await(cluster.await(write).release());
            assertThat(cluster.await(locks.list())).isEmpty();
        }
    }

    @Test
    void aRequestThatIsRepeatedIsNotLoggedAsHeldTwice(Cluster cluster) {
        Node node = cluster.follower();
        Lock lock = node.coordination().locks().tree("a/b").write();
        cluster.await(cluster.await(lock.acquireAsync()).release());
        Logger logger = (Logger) LoggerFactory.getLogger(Lock.class);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        logger.setLevel(Level.WARN);
        logger.addAppender(lines);
        try {
            cluster.faults().isolate(node);
            assertThatThrownBy(() -> cluster.await(lock.acquireAsync(SHORT))).hasMessageContaining("within 500 ms");
            CompletionStage<Held> repeated = lock.acquireAsync();
            cluster.time().advance(SHORT);
            cluster.faults().heal();
            cluster.await(repeated);
            cluster.time().advance(SHORT);
            assertThat(lines.list).isEmpty();

            cluster.await(lock.acquireAsync());
            assertThat(lines.list).hasSize(1);
        } finally {
            logger.detachAppender(lines);
        }
    }

    @Test
    void aRequestThatClosesACircleThroughATreeAndANameFails(Cluster cluster) {
        Locks one = cluster.node(1).coordination().locks().as("one");
        Locks two = cluster.node(2).coordination().locks().as("two");
        cluster.await(one.tree("a/b").write().acquireAsync());
        Held name = cluster.await(two.lock("name").acquireAsync());
        CompletableFuture<Held> first = one.lock("name").acquireAsync().toCompletableFuture();
        cluster.time().advance(SHORT);

        assertThatThrownBy(() ->
                        cluster.await(two.tree("a").read().failOnDeadlock().acquireAsync()))
                .hasMessageContaining("(owner two) waits for 'a/', held by")
                .hasMessageContaining("(owner one) waits for 'name', held by");
        name.close();
        assertThat(cluster.await(first).isValid()).isTrue();
    }
}
