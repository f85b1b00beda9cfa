package io.murmuration.lab.stack;

import io.murmuration.consensus.group.GroupEvent;
import io.murmuration.lab.raft.VirtualDisk;
import io.murmuration.lab.simulation.Timeline;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/**
 * Nodes with the replicated store, and clients, in virtual time and with the product's settings.
 * For scenarios: there are no faults except those that a scenario injects. Nodes and clients are
 * numbered from 1. Not thread-safe.
 */
public final class ScriptedCluster {

    /**
     * An event that a node published.
     *
     * @param node number of the node
     */
    public record Told(long atNanos, int node, GroupEvent event) {}

    private final StackCluster cluster;
    private final int nodes;
    private final List<ScriptedClient> clients = new ArrayList<>();
    private final List<Told> told = new ArrayList<>();

    /**
     * Bootstraps and starts a group.
     *
     * @param tick tick of the nodes; an election takes ten to twenty
     */
    public ScriptedCluster(int nodes, int clients, Duration tick, long seed) {
        this.nodes = nodes;
        cluster = new StackCluster(StackPlan.quiet(nodes, clients, tick.toNanos(), seed), Timeline.NONE);
        cluster.listen((node, event) -> told.add(new Told(nowNanos(), (int) node.id(), event)));
        for (int i = 0; i < nodes; i++) {
            cluster.nodeAt(i).start();
        }
        SplittableRandom random = cluster.simulation().random("stage");
        for (int i = 0; i < clients; i++) {
            this.clients.add(new ScriptedClient(cluster, nodes + 1 + i, tick.toNanos() / 2, random.nextLong()));
        }
    }

    /** Makes all nodes record what they take in, each in a folder of its name. */
    public void record(Path folder) {
        cluster.record(folder, 16 << 20);
    }

    public ScriptedClient client(int number) {
        return clients.get(number - 1);
    }

    /** Returns the endpoint of a node. */
    public String endpoint(int node) {
        return cluster.nodeAt(node - 1).endpoint();
    }

    /** Returns the leader of the newest term, or 0. */
    public int leader() {
        StackNode leader = cluster.leader();
        return leader == null ? 0 : (int) leader.id();
    }

    public long nowNanos() {
        return cluster.nowNanos();
    }

    public void run(Duration length) {
        cluster.simulation().run(length);
    }

    /** Runs until a condition holds; returns whether it did within {@code limit}. */
    public boolean runUntil(BooleanSupplier condition, Duration limit) {
        return cluster.simulation().runUntil(condition, limit);
    }

    /** Cuts these nodes and clients off from all others. */
    public void cutOff(List<Integer> cutNodes, List<Integer> cutClients) {
        int capacity = cluster.capacity();
        boolean[] cut = new boolean[capacity];
        cutNodes.forEach(node -> cut[node - 1] = true);
        cutClients.forEach(client -> cut[nodes + client] = true);
        for (int a = 0; a < capacity; a++) {
            for (int b = 0; b < capacity; b++) {
                if (cut[a] != cut[b]) {
                    cluster.network().cut(a, b);
                }
            }
        }
    }

    /** Pauses a node's process. Its clock continues. */
    public void pauseNode(int node, Duration length) {
        cluster.nodeAt(node - 1).pause(nowNanos() + length.toNanos());
    }

    /** Ends a node's process. The other nodes learn at once that it refuses connections. */
    public void killNode(int node) {
        StackNode killed = cluster.nodeAt(node - 1);
        killed.crash(VirtualDisk.Loss.NOTHING);
        cluster.network().ended(killed, true);
        for (StackNode other : cluster.nodes()) {
            if (other.isRunning()) {
                other.lost(killed, true);
            }
        }
    }

    /** Starts the process of a node that was killed. */
    public void restartNode(int node) {
        cluster.nodeAt(node - 1).start();
    }

    /** Makes the leader hand its leadership over. */
    public void transferLeadership(int to) {
        StackNode from = cluster.nodeAt(leader() - 1);
        from.replica().raft().transferLeadership(to, from.localNanos());
    }

    /** Moves a node's wall clock. */
    public void jumpWallClock(int node, Duration by) {
        cluster.nodeAt(node - 1).jumpWallClock(by.toMillis());
    }

    public void heal() {
        cluster.network().heal();
    }

    /** Returns the index of the last entry in a node's log. */
    public long lastIndex(int node) {
        return cluster.nodeAt(node - 1).replica().raft().lastIndex();
    }

    /** Returns the term of an entry in a node's log, -1 if it is absent. */
    public long termAt(int node, long index) {
        return cluster.nodeAt(node - 1).disk().log().term(index);
    }

    /** Returns the index up to which a node has applied the log. */
    public long applied(int node) {
        return cluster.nodeAt(node - 1).replica().status().appliedIndex();
    }

    /** Returns a hash of a node's state. Equal states have equal hashes. */
    public long stateHash(int node) {
        return cluster.nodeAt(node - 1).stateHash();
    }

    /** Returns the events of all nodes so far, in order, as a view. */
    public List<Told> told() {
        return told;
    }
}
