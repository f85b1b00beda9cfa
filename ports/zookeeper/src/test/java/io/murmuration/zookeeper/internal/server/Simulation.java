package io.murmuration.zookeeper.internal.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.internal.node.LocalTree;
import io.murmuration.consensus.znode.ZnodeOp;
import io.murmuration.consensus.znode.ZnodeTable;
import io.murmuration.testkit.cluster.Cluster;
import io.murmuration.testkit.cluster.ClusterSettings;
import io.murmuration.testkit.cluster.Node;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/** Three servers and their clients in virtual time, with a {@link Judge}. */
final class Simulation implements AutoCloseable {
    static final String QUEUE = "/queue";
    static final long SECOND = 1_000_000_000;

    private static final Duration TICK = Duration.ofMillis(50);

    /** A replica that misses a second of writes needs a snapshot. */
    private static final String CONFIG =
            "murmuration.consensus { store.quota = 1 MiB, raft { snapshot-entries = 20, kept-entries = 5 } }";

    final Cluster cluster;
    final SplittableRandom random;
    final Judge judge = new Judge();
    final List<SimulatedServer> servers = new ArrayList<>();
    final List<SimulatedClient> clients = new ArrayList<>();

    /** Runs after the clients have handled what has arrived. */
    Runnable eachTick = () -> {};

    private int lastValue = 100_000;

    Simulation(long seed) {
        cluster = Cluster.start(new ClusterSettings(3, seed, CONFIG));
        random = new SplittableRandom(seed);
        cluster.nodes().forEach(node -> servers.add(new SimulatedServer(cluster, node, judge, random.split())));
        SimulatedClient first = connect(servers.get(0), 10_000);
        run(
                first,
                Ask.write(
                        Ask.create(Ask.REGISTER, value(), ZnodeOp.Kind.PERSISTENT),
                        Ask.create(QUEUE, "", ZnodeOp.Kind.PERSISTENT)),
                Ask.CLOSE);
    }

    long now() {
        return cluster.time().nowNanos();
    }

    /** Returns data that no other write has, always of the same size. */
    String value() {
        return Integer.toString(++lastValue);
    }

    ZnodeOp set(String path, int version) {
        return new ZnodeOp.SetData(path, Bytes.of(value()), version);
    }

    SimulatedClient connect(SimulatedServer server, int timeoutMillis) {
        clients.add(new SimulatedClient(this, server, timeoutMillis));
        return clients.get(clients.size() - 1);
    }

    /** Sends requests at once, and waits until they are answered or given up. */
    void run(SimulatedClient client, Ask... asks) {
        until("a client connects", client::isConnected);
        List.of(asks).forEach(client::send);
        until("a client has its answers", () -> client.pending() == 0);
    }

    /** Returns the server that runs so many places behind this one now. */
    SimulatedServer serverAfter(SimulatedServer server, int places) {
        return servers.get((cluster.nodes().indexOf(server.node) + places) % servers.size());
    }

    SimulatedServer leader() {
        return servers.get(cluster.nodes().indexOf(cluster.leader()));
    }

    void tick() {
        cluster.time().advance(TICK);
        clients.removeIf(each -> each.isOver);
        clients.forEach(SimulatedClient::tick);
        assertThat(clients.stream().filter(SimulatedClient::believesInLock).count())
                .as("holders of the lock")
                .isLessThan(2);
        eachTick.run();
    }

    void pass(long nanos) {
        for (long end = now() + nanos; now() < end; ) {
            tick();
        }
    }

    void until(String what, BooleanSupplier holds) {
        for (long end = now() + 60 * SECOND; !holds.getAsBoolean(); tick()) {
            if (now() > end) {
                judge.check();
                throw new AssertionError("not within a minute: " + what + "\n" + cluster.describe());
            }
        }
    }

    void kill(SimulatedServer server) {
        cluster.faults().crash(server.node);
        server.isDead = true;
    }

    /** Ends all faults of servers and of the links between them. */
    void mend() {
        cluster.faults().heal();
        for (SimulatedServer server : servers) {
            if (!server.isDead) {
                cluster.faults().resume(server.node);
                cluster.time().advance(Duration.ZERO);
                server.goOn();
            }
        }
        Node[] dead = servers.stream()
                .filter(each -> each.isDead)
                .map(each -> each.node)
                .toArray(Node[]::new);
        cluster.faults().restart(dead);
        servers.replaceAll(each -> each.isDead ? new SimulatedServer(cluster, each.node, judge, random.split()) : each);
    }

    /** Kills the clients, and checks the history, the trees, and that nothing is left behind. */
    void judge() {
        eachTick = () -> {};
        mend();
        clients.forEach(SimulatedClient::kill);
        cluster.time().advance(Duration.ofSeconds(25));
        NaiveTree tree = judge.check();
        for (SimulatedServer server : servers) {
            ZnodeTable table = LocalTree.get(server.node.system()).tree();
            tree.assertSameAs(table);
            assertThat(table.sessions()).as("sessions").isEmpty();
            assertNothingLeft(server.port.server.figures());
        }
    }

    static void assertNothingLeft(Figures figures) {
        assertThat(new long[] {figures.connections(), figures.watches(), figures.outstanding(), figures.bufferBytes()})
                .as("%s", figures)
                .containsOnly(0);
    }

    @Override
    public void close() {
        cluster.close();
    }
}
