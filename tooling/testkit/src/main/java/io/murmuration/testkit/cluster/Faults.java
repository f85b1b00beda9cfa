package io.murmuration.testkit.cluster;

import akka.annotation.InternalApi;
import io.murmuration.testkit.cluster.Node.State;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Faults that a test can inject into a {@link Cluster}. Each takes effect at once; its consequences
 * follow as time passes. Call it from the test's thread only.
 *
 * <p>A fault that is already in effect changes nothing.
 */
public final class Faults {

    private static final Logger LOG = LoggerFactory.getLogger(Faults.class);

    private final Cluster cluster;
    private final Links links;

    Faults(Cluster cluster, Links links) {
        this.cluster = cluster;
        this.links = links;
    }

    /** Drops everything sent between two nodes, in both directions, without notifying them. */
    public void cut(Node one, Node other) {
        cutOneWay(one, other);
        cutOneWay(other, one);
    }

    /** Drops everything sent from one node to the other. */
    public void cutOneWay(Node from, Node to) {
        if (from == to) {
            throw new IllegalArgumentException("cannot cut " + from.name() + " from itself");
        }
        cluster.settle();
        LOG.info("fault: cut from={} to={}", from.name(), to.name());
        links.cutOneWay(from.number(), to.number());
    }

    /** Cuts these nodes off from all others. They still reach each other. */
    public void isolate(Node... side) {
        List<Node> inside = List.of(side);
        for (Node one : inside) {
            for (Node other : cluster.nodes()) {
                if (!inside.contains(other)) {
                    cut(one, other);
                }
            }
        }
    }

    /**
     * Resets all connections from and to a node and refuses new ones, as a firewall does. The node
     * runs on, and its gossip passes. It lasts until {@link #heal()} or a restart.
     */
    public void firewall(Node node) {
        inject(node, "put a firewall around", State.RUNNING, State.PAUSED);
        links.connections.reject(Links.endpoint(node.number()));
        links.connections.reject(Links.client(node.number()));
    }

    /**
     * Drops the entries and snapshots that are sent to a node, so that it falls behind while it
     * hears the leader. It lasts until {@link #heal()}.
     */
    @InternalApi
    public void starve(Node node) {
        inject(node, "starve", State.RUNNING, State.PAUSED);
        links.connections.starve(Links.endpoint(node.number()));
    }

    /** Restores the link between two nodes. */
    public void heal(Node one, Node other) {
        cluster.settle();
        LOG.info("fault ends: cut between={} and={}", one.name(), other.name());
        links.healOneWay(one.number(), other.number());
        links.healOneWay(other.number(), one.number());
    }

    /** Restores all links. */
    public void heal() {
        for (Node one : cluster.nodes()) {
            for (Node other : cluster.nodes()) {
                if (one.number() < other.number()) {
                    heal(one, other);
                }
            }
            links.connections.accept(Links.endpoint(one.number()));
            links.connections.accept(Links.client(one.number()));
        }
    }

    /**
     * Pauses a node as SIGSTOP or a long garbage collection would: it runs nothing, messages to it
     * wait, and its clock goes on.
     */
    public void pause(Node node) {
        if (node.state() == State.PAUSED) {
            return;
        }
        inject(node, "pause", State.RUNNING);
        node.nodeInstance().pause();
        node.state(State.PAUSED);
    }

    /** Resumes a paused node. */
    public void resume(Node node) {
        if (node.state() == State.RUNNING) {
            return;
        }
        inject(node, "resume", State.PAUSED);
        node.nodeInstance().resume();
        node.state(State.RUNNING);
    }

    /**
     * Kills a node as SIGKILL would: it stops at once, its connections break, and its written data
     * stays. Its observers know of it within 100 ms. In the first four seconds after a start they
     * can need half a second more, as they have not yet measured their round trips.
     */
    public void crash(Node node) {
        if (node.state() == State.CRASHED) {
            return;
        }
        inject(node, "crash", State.RUNNING, State.PAUSED);
        node.nodeInstance().crash();
        node.state(State.CRASHED);
    }

    /**
     * Makes a node's writes fail, as on a full disk: its replicas stop at the next write. After
     * {@link #freeDisk}, or {@link #crash} and {@link #restart}, there is space again.
     */
    public void fillDisk(Node node) {
        inject(node, "fill the disk of", State.RUNNING, State.PAUSED);
        cluster.fillDisk(node);
    }

    /** Ends what {@link #fillDisk} has begun. The node's replicas then go on by themselves. */
    public void freeDisk(Node node) {
        inject(node, "free the disk of", State.RUNNING, State.PAUSED);
        cluster.freeDisk(node);
    }

    /**
     * Flips a bit in the log of a crashed node.
     *
     * @param group {@code store}, or a group of the application
     * @throws IllegalArgumentException if the node has no replica of this group
     */
    public void damageLog(Node node, String group) {
        inject(node, "damage the log of", State.CRASHED);
        cluster.damageLog(node, group);
    }

    /**
     * Restarts nodes that have crashed or left, with the data they had written. Lets time pass
     * until they have joined.
     */
    public void restart(Node... stopped) {
        for (Node node : stopped) {
            inject(node, "restart", State.CRASHED, State.LEFT);
        }
        cluster.restart(List.of(stopped));
    }

    /** Shuts a node down and lets time pass until it has left. */
    public void leave(Node node) {
        if (node.state() == State.LEFT) {
            return;
        }
        inject(node, "leave", State.RUNNING);
        cluster.await(node.nodeInstance().leave());
        node.state(State.LEFT);
    }

    private void inject(Node node, String fault, State... allowed) {
        List<State> states = List.of(allowed);
        if (!states.contains(node.state())) {
            throw new IllegalStateException("cannot " + fault + " " + node + ": its state must be one of " + states);
        }
        cluster.settle();
        LOG.info("fault: {} node={}", fault, node.name());
    }
}
