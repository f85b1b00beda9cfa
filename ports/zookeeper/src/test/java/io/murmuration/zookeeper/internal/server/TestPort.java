package io.murmuration.zookeeper.internal.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.internal.node.LocalTree;
import io.murmuration.testkit.cluster.Cluster;
import io.murmuration.testkit.cluster.Node;
import java.util.SplittableRandom;
import java.util.concurrent.Executor;
import java.util.function.UnaryOperator;

/** A server at a node of a cluster in virtual time. After a restart the node needs a new one. */
final class TestPort {

    static final ServerSettings SETTINGS = new ServerSettings(4_000, 40_000, 100, "", 8 << 20, 1 << 20);

    final Cluster cluster;
    final Node node;
    final Server server;
    final Executor thread;
    private final StoreCalls calls;
    private boolean isWorkComing;

    TestPort(Cluster cluster, Node node) {
        this(cluster, node, SETTINGS);
    }

    TestPort(Cluster cluster, Node node, ServerSettings settings) {
        this(cluster, node, settings, UnaryOperator.identity());
    }

    /** @param between gets the node's effects, and returns those for the server */
    TestPort(Cluster cluster, Node node, ServerSettings settings, UnaryOperator<Server.Effects> between) {
        this.cluster = cluster;
        this.node = node;
        LocalTree replica = LocalTree.get(node.system());
        thread = replica.thread();
        calls = new StoreCalls(node.coordination().kv().client(), thread, this::wake);
        long seed = node.name().hashCode() ^ cluster.time().nowNanos();
        server = new Server(between.apply(calls), replica, settings, 2181, new SplittableRandom(seed));
        thread.execute(() -> {
            replica.listen(server, failure -> {
                throw failure;
            });
            tick();
        });
    }

    private void wake() {
        if (!isWorkComing) {
            isWorkComing = true;
            thread.execute(() -> {
                boolean hasMore = server.work();
                isWorkComing = false;
                if (hasMore) {
                    wake();
                }
            });
        }
    }

    private void tick() {
        server.tick();
        calls.store().timing().after(Server.TICK, () -> thread.execute(this::tick));
    }

    /** Returns a client with a new session of ten seconds. */
    TestClient connect() {
        cluster.await("the port serves", () -> server.figures().notServing().isEmpty());
        TestClient client = new TestClient(this);
        assertThat(client.connect(0, null, 0)).isNotZero();
        return client;
    }
}
