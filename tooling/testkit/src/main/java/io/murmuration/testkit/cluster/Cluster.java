package io.murmuration.testkit.cluster;

import io.murmuration.consensus.log.MemoryDirectory;
import io.murmuration.membership.member.Member;
import io.murmuration.membership.member.MembershipView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Real nodes in one process, for tests of code that uses {@code Membership} and {@code
 * Coordination}. Network and disks are in memory, and {@link #faults} breaks them. Time is virtual:
 * it passes only in {@code await} and {@link Time#advance}. An hour takes some seconds.
 *
 * <p>Call it from the test's thread only. Between calls the nodes still process messages at once,
 * but no timeout, heartbeat or expiry fires.
 */
public final class Cluster implements AutoCloseable {

    /** The name of the cluster, and of each node's actor system. */
    public static final String NAME = "test";

    /** How long {@code await} waits, in the cluster's time. */
    public static final Duration PATIENCE = Duration.ofSeconds(60);

    private static final Logger LOG = LoggerFactory.getLogger(Cluster.class);
    private static final Duration STEP = Duration.ofMillis(10);

    private final ClusterSettings settings;
    private final VirtualTimeLoop virtualTimeLoop = new VirtualTimeLoop();
    private final Links links = new Links();
    private final Time time = new Time(virtualTimeLoop);
    private final Faults faults = new Faults(this, links);
    private final SplittableRandom random;
    private final List<Node> nodes = new ArrayList<>();
    private final List<MemoryDirectory> disks = new ArrayList<>();
    private final List<NodeInstance> instances = new ArrayList<>();

    private Cluster(ClusterSettings settings) {
        this.settings = settings;
        random = new SplittableRandom(settings.seed());
    }

    /** Starts a cluster. Returns when all nodes have joined and the store has a leader. */
    public static Cluster start(ClusterSettings settings) {
        if (settings.nodes() % 2 == 0) {
            LOG.warn(
                    "an even number of nodes tolerates no more failures than one less: nodes={} tolerated={}",
                    settings.nodes(),
                    settings.nodes() / 2 - 1);
        }
        Cluster cluster = new Cluster(settings);
        try {
            cluster.startNodes();
        } catch (RuntimeException | Error e) {
            try {
                cluster.close();
            } catch (RuntimeException | Error second) {
                e.addSuppressed(second);
            }
            throw e;
        }
        return cluster;
    }

    private void startNodes() {
        for (int number = 1; number <= settings.nodes(); number++) {
            disks.add(new MemoryDirectory(Node.name(number)));
            nodes.add(new Node(number, startNode(number)));
        }
        join(nodes);
        leader();
    }

    private NodeInstance startNode(int number) {
        Lane lane = Lane.open(virtualTimeLoop, links, number);
        NodeInstance nodeInstance = NodeInstance.start(
                new NodeInstance.Start(lane, disks.get(number - 1), settings.of(number, lane.number), random.split()));
        instances.add(nodeInstance);
        return nodeInstance;
    }

    void fillDisk(Node node) {
        disks.get(node.number() - 1).fill();
    }

    void freeDisk(Node node) {
        disks.get(node.number() - 1).free();
    }

    void damageLog(Node node, String group) {
        disks.get(node.number() - 1).damage(group);
    }

    /** Returns a copy of a node's disk in its present state. */
    MemoryDirectory imageOf(Node node) {
        return disks.get(node.number() - 1).afterCrash();
    }

    /** Replaces the disk of a stopped node by this copy. */
    void replaceDisk(Node node, MemoryDirectory image) {
        disks.set(node.number() - 1, image.afterCrash());
    }

    void restart(List<Node> stopped) {
        for (Node node : stopped) {
            int at = node.number() - 1;
            disks.set(at, disks.get(at).afterCrash());
            node.restarted(startNode(node.number()));
        }
        join(stopped);
    }

    private void join(List<Node> starting) {
        CompletableFuture<?>[] joins =
                starting.stream().map(node -> node.nodeInstance().join()).toArray(CompletableFuture<?>[]::new);
        await(CompletableFuture.allOf(joins));
    }

    /** Returns all nodes in the order of their names, stopped ones included. */
    public List<Node> nodes() {
        return List.copyOf(nodes);
    }

    /** Returns the node with this number, from 1. */
    public Node node(int number) {
        if (number < 1 || number > nodes.size()) {
            throw new IllegalArgumentException(
                    "there is no node " + number + ": they are numbered from 1 to " + nodes.size());
        }
        return nodes.get(number - 1);
    }

    /**
     * Returns the leader of the store. Lets time pass until a majority of all nodes agrees on it.
     */
    public Node leader() {
        await("a majority agrees on a leader", () -> agreedLeader() != null);
        Node leader = agreedLeader();
        if (leader == null) {
            throw new AssertionError("the leader was lost again\n" + describe());
        }
        return leader;
    }

    /** Returns the first running node that does not lead the store. */
    public Node follower() {
        Node leader = leader();
        return nodes.stream()
                .filter(node -> node.state() == Node.State.RUNNING && node != leader)
                .findFirst()
                .orElseThrow(() -> new AssertionError("no node except the leader is running\n" + describe()));
    }

    private @Nullable Node agreedLeader() {
        for (Node candidate : nodes) {
            Node.Leader claimed = candidate.leader();
            if (claimed != null
                    && claimed.name().equals(candidate.name())
                    && nodesWithLeader(claimed) > nodes.size() / 2) {
                return candidate;
            }
        }
        return null;
    }

    private long nodesWithLeader(Node.Leader leader) {
        return nodes.stream().filter(each -> leader.equals(each.leader())).count();
    }

    /** Returns the faults that a test can inject. */
    public Faults faults() {
        return faults;
    }

    /** Returns the clock of all nodes. */
    public Time time() {
        return time;
    }

    /**
     * Lets time pass until {@code result} is complete, for at most {@link #PATIENCE}.
     *
     * @return the result. If the stage failed, its exception is thrown, a checked one within a
     *     {@link CompletionException}.
     * @throws AssertionError with the state of the cluster, if it is not complete by then
     */
    public <T> T await(CompletionStage<T> result) {
        return await(result, PATIENCE);
    }

    /** The same, for at most {@code most} of the cluster's time. */
    public <T> T await(CompletionStage<T> result, Duration most) {
        CompletableFuture<T> future = result.toCompletableFuture();
        if (!virtualTimeLoop.pass(most, future::isDone)) {
            throw new AssertionError("no result after " + most + " of the cluster's time\n" + describe());
        }
        try {
            return future.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    /**
     * Lets time pass until a condition holds, for at most {@link #PATIENCE}. It is checked every 10
     * ms.
     *
     * @param what describes the condition in the error
     * @throws AssertionError with the state of the cluster, if it does not hold by then
     */
    public void await(String what, BooleanSupplier condition) {
        Duration end = time.elapsed().plus(PATIENCE);
        settle();
        while (!condition.getAsBoolean()) {
            if (time.elapsed().compareTo(end) >= 0) {
                throw new AssertionError(
                        "condition not met after " + PATIENCE + " of the cluster's time: " + what + "\n" + describe());
            }
            time.advance(STEP);
        }
    }

    /** Processes all pending work without letting time pass. */
    void settle() {
        time.advance(Duration.ZERO);
    }

    /** Describes the cluster for people: running nodes, leaders and the view of each node. */
    public String describe() {
        StringBuilder text = new StringBuilder("cluster of " + nodes.size() + " after " + time.elapsed()
                + " of its time, seed " + settings.seed() + "\n");
        for (Node node : nodes) {
            Node.Leader leader = node.leader();
            text.append("  ").append(node);
            if (node.state() == Node.State.RUNNING) {
                text.append(
                        leader == null
                                ? ", knows no leader"
                                : ", led by " + leader.name() + " in term " + leader.term());
                text.append(", sees ").append(seen(node.membership().view()));
            }
            text.append(cutFrom(node)).append("\n");
        }
        return text.toString();
    }

    private static String seen(MembershipView view) {
        return view.byName().values().stream()
                .map((Member member) -> member.name() + " " + member.state())
                .collect(Collectors.joining(", "));
    }

    private String cutFrom(Node node) {
        String cut = nodes.stream()
                .filter(other -> links.isCut(node.number(), other.number()))
                .map(Node::name)
                .collect(Collectors.joining(", "));
        return cut.isEmpty() ? "" : ", link cut to " + cut;
    }

    /** Stops all nodes. When it returns, nothing runs any more. */
    @Override
    public void close() {
        try {
            CompletableFuture<?> ends = CompletableFuture.allOf(
                    instances.stream().map(NodeInstance::terminate).toArray(CompletableFuture<?>[]::new));
            // Threads outside the cluster need real time to end.
            if (!virtualTimeLoop.pass(PATIENCE, ends::isDone)) {
                ends.orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
            }
        } finally {
            instances.forEach(NodeInstance::forget);
            virtualTimeLoop.close();
        }
    }
}
