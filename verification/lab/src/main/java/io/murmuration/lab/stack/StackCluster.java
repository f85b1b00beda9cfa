package io.murmuration.lab.stack;

import io.murmuration.consensus.api.WatchSpec;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.group.GroupEvent;
import io.murmuration.consensus.group.GroupReplica;
import io.murmuration.consensus.internal.record.RaftRecorder;
import io.murmuration.consensus.raft.Configuration;
import io.murmuration.consensus.raft.ReplicaSet;
import io.murmuration.consensus.raft.SnapshotMeta;
import io.murmuration.consensus.store.Bounds;
import io.murmuration.consensus.watch.WatchLimits;
import io.murmuration.consensus.wire.GroupId;
import io.murmuration.lab.raft.Contents;
import io.murmuration.lab.raft.SnapshotContent;
import io.murmuration.lab.simulation.PlannedCluster;
import io.murmuration.lab.simulation.Simulation;
import io.murmuration.lab.simulation.Tally;
import io.murmuration.lab.simulation.Timeline;
import io.murmuration.lab.simulation.Violation;
import io.murmuration.membership.internal.record.RecordClock;
import io.murmuration.membership.internal.record.RecordFolder;
import io.murmuration.testkit.history.RevisionOrder;
import io.murmuration.testkit.history.Verdict;
import io.murmuration.testkit.history.WatchRecording;
import io.murmuration.testkit.history.WatchValidator;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Nodes and clients in virtual time, with their faults. First the faults of the plan occur. Then
 * all faults end, and the cluster must recover: requests are answered, replicas are equal, watches
 * are complete. Finally the recorded histories are checked.
 */
final class StackCluster extends PlannedCluster<StackPlan> {

    static final long GROUP = GroupId.of("store");
    static final long CLUSTER_ID = 77;

    private static final long RECOVERY_LIMIT_NANOS = 40_000_000_000L;
    private static final long RECOVERY_STEP_NANOS = 50_000_000;
    private static final int MIN_COMMITTED = 120;
    private static final int FINAL_RESPONSES = 15;

    private final StackPlan plan = plan();
    private final Tally tally = tally();
    private final Simulation simulation = simulation();
    private final List<StackNode> nodes = new ArrayList<>();
    private final List<StackClient> clients = new ArrayList<>();
    private final StackNetwork network;
    private final Oracle oracle;
    private final Members members;
    private final StackFaults faults;
    private final List<WatchRecording> recordings = new ArrayList<>();
    private BiConsumer<StackNode, GroupEvent> listener = (node, event) -> {};
    private @Nullable Violation violation;
    private boolean faultsEnded;
    private @Nullable Path records;
    private long recordBytes;
    private int steps;
    private long responses;
    private long responsesWanted;

    StackCluster(StackPlan plan, Timeline timeline) {
        super(plan, timeline);
        network = new StackNetwork(this, simulation.random("network"));
        oracle = new Oracle(this);
        members = new Members(this);
        faults = new StackFaults(this);
        for (int i = 0; i <= plan.nodes(); i++) {
            nodes.add(new StackNode(this, i));
        }
        found();
        for (int i = 0; i < plan.clients(); i++) {
            clients.add(new StackClient(this, nodes.size() + i, i));
        }
    }

    private void found() {
        List<StackNode> initial = nodes.subList(0, plan.nodes());
        ReplicaSet voters = ReplicaSet.EMPTY;
        for (StackNode node : initial) {
            voters = voters.with(node.id());
        }
        List<ReplicaAddress> addresses =
                initial.stream().map(StackNode::address).toList();
        SnapshotMeta start = new SnapshotMeta(1, 1, Configuration.of(voters, ReplicaSet.EMPTY));
        SnapshotContent content = Contents.read(GroupReplica.initialSnapshot(addresses, plan.limits()));
        initial.forEach(founder -> founder.bootstrap(start, content));
    }

    @Override
    protected void run() {
        try {
            nodes.forEach(StackNode::start);
            clients.forEach(StackClient::start);
            playFaults(faults::start, plan.lengthNanos());
            endFaults();
            awaitRecovery();
            checkHistories();
        } finally {
            tally.add(Tally.Common.EVENTS, simulation.events());
            tally.add(Tally.Common.COMMITTED, oracle.lastApplied());
            for (StackNode node : nodes) {
                tally.add(Count.WRITES_LOST, node.disk().lost());
                tally.add(Count.TORN_WRITES, node.disk().torn());
            }
        }
    }

    /**
     * Makes all nodes record what they take in, each in a folder of its name below {@code folder}.
     *
     * @param ringBytes limit of the files of one node
     */
    void record(Path folder, long ringBytes) {
        records = folder;
        recordBytes = ringBytes;
        nodes.forEach(this::record);
    }

    /** Begins to record a node, if that is wanted and the node runs. */
    void record(StackNode node) {
        if (records != null && node.isRunning()) {
            RecordClock clock = new RecordClock(node::wallNanos, node::localNanos);
            RecordFolder folder = RecordFolder.written(records.resolve(node.toString()), recordBytes, clock);
            RaftRecorder.of(node.settings(), node.replica(), () -> folder);
        }
    }

    private void endFaults() {
        note("fault", "all faults end");
        faults.stop();
        for (StackNode node : nodes) {
            node.disk().endStall();
            if (!node.isRunning()) {
                node.start();
            }
        }
        responsesWanted =
                responses + Math.max((long) FINAL_RESPONSES * clients.size(), MIN_COMMITTED - oracle.lastApplied());
        faultsEnded = true;
    }

    private void awaitRecovery() {
        long end = simulation.nowNanos() + RECOVERY_LIMIT_NANOS;
        String pendingRecovery = pendingRecovery();
        while (simulation.nowNanos() < end && pendingRecovery != null) {
            simulation.runUntil(simulation.nowNanos() + RECOVERY_STEP_NANOS);
            pendingRecovery = pendingRecovery();
        }
        if (pendingRecovery != null) {
            throw new Violation(Invariant.PROGRESS, "40 s after the last fault: " + pendingRecovery + "; " + this);
        }
    }

    /** Returns why the cluster has not recovered, or null if it has. */
    private @Nullable String pendingRecovery() {
        if (!workIsDone()) {
            return "too few requests were answered";
        }
        for (StackClient client : clients) {
            if (client.clientWorkload().inProgress() > 0) {
                return client + " waits for " + client.clientWorkload().oldest();
            }
            String claims = client.clientWorkload().locks().inProgress();
            if (claims != null) {
                return claims;
            }
            String worker = client.clientWorkload().workers().pendingRecovery();
            if (worker != null) {
                return worker;
            }
            for (RecipeWorkload recipe : client.clientWorkload().recipes()) {
                String open = recipe.inProgress();
                if (open != null) {
                    return open;
                }
            }
            String behind = client.clientWorkload().watches().behind(oracle.lastRevision());
            if (behind != null) {
                return behind;
            }
        }
        for (RecipeOracle recipe : oracle.recipes()) {
            String remaining = recipe.remaining();
            if (remaining != null) {
                return remaining;
            }
        }
        String locks = oracle.locks().remaining();
        if (locks != null) {
            return locks;
        }
        StackNode leader = leader();
        if (leader == null) {
            return "there is no leader";
        }
        Configuration now = leader.replica().raft().configuration();
        if (now.isJoint()) {
            return "the configuration is joint: " + now;
        }
        for (int i = 0; i < now.replicas().size(); i++) {
            StackNode node = nodeAt((int) now.replicas().at(i) - 1);
            boolean equal = node.isRunning()
                    && node.replica().status().appliedIndex()
                            == leader.replica().status().lastIndex()
                    && node.stateHash() == leader.stateHash();
            if (!equal) {
                return node + " has another state than " + leader;
            }
            if (node.hasLostQuorum()) {
                return node + " has not regained its quorum";
            }
        }
        return null;
    }

    private void checkHistories() {
        Verdict verdict = RevisionOrder.check(oracle.history(), oracle.revisionMakers());
        if (verdict instanceof Verdict.Violated violated) {
            throw new Violation(Invariant.STRICTLY_SERIALIZABLE, violated.timeline());
        }
        oracle.locks().check();
        WatchValidator validator = WatchValidator.of(RevisionOrder.changes(oracle.history(), oracle.revisionMakers()));
        List<WatchRecording> open = clients.stream()
                .flatMap(client -> client.clientWorkload().watches().open().stream())
                .toList();
        for (WatchRecording recording : recordings) {
            var breach = open.contains(recording)
                    ? validator.checkComplete(recording, oracle.lastRevision())
                    : validator.check(recording);
            if (breach.isPresent()) {
                throw new Violation(Invariant.WATCHED, breach.get().toString());
            }
        }
    }

    /** Called when a node publishes an event. */
    void published(StackNode node, GroupEvent event) {
        note(node.toString(), event.toString());
        listener.accept(node, event);
    }

    /** Sets the listener for events of nodes. */
    void listen(BiConsumer<StackNode, GroupEvent> changed) {
        listener = changed;
    }

    /** Records a violation. The run ends with the next event. */
    void broke(Violation found) {
        if (violation == null) {
            violation = found;
        }
    }

    void checkBroken() {
        Violation found = violation;
        if (found != null) {
            throw found;
        }
    }

    /** Returns a recording that is checked at the end. */
    WatchRecording records(String name, WatchSpec spec) {
        WatchRecording recording = new WatchRecording(name, spec);
        recordings.add(recording);
        return recording;
    }

    /** Called before and after each step of a client's recipes: kills it if the plan says so. */
    void step(StackClient client) {
        if (!faultsEnded && ++steps == plan.killedStep()) {
            tally.add(Count.CLIENT_STEP_KILLS);
            client.die();
        }
    }

    void acknowledged() {
        responses++;
    }

    boolean isCalm() {
        return faultsEnded;
    }

    boolean workIsDone() {
        return faultsEnded && responses >= responsesWanted;
    }

    /** Returns whether a replica may stop for good. */
    boolean mayStop(StackNode node) {
        return node == additionalNode() && members.isRemoved();
    }

    StackNode additionalNode() {
        return nodes.get(plan.nodes());
    }

    /** Returns the leader of the newest term, or null. */
    @Nullable
    StackNode leader() {
        StackNode newest = null;
        for (StackNode node : nodes) {
            if (node.leads()
                    && (newest == null
                            || node.replica().raft().term()
                                    > newest.replica().raft().term())) {
                newest = node;
            }
        }
        return newest;
    }

    List<StackNode> nodes() {
        return nodes;
    }

    StackNode nodeAt(int place) {
        return nodes.get(place);
    }

    @Nullable
    StackNode nodeAt(String endpoint) {
        for (StackNode node : nodes) {
            if (node.endpoint().equals(endpoint)) {
                return node;
            }
        }
        return null;
    }

    @Nullable
    StackNode nodeOf(long replica) {
        return replica >= 1 && replica <= nodes.size() ? nodes.get((int) replica - 1) : null;
    }

    StackNode anyNode(SplittableRandom source) {
        return nodes.get(source.nextInt(plan.nodes()));
    }

    StackClient client(int number) {
        return clients.get(number);
    }

    /**
     * Returns the client with this name, which changes with each restart; null if it has restarted.
     */
    @Nullable
    StackClient clientNamed(String life) {
        for (StackClient client : clients) {
            if (client.clientWorkload().clientName().equals(life)) {
                return client;
            }
        }
        return null;
    }

    /** Returns the endpoints for a client, in random order. */
    List<String> endpoints(SplittableRandom source) {
        int first = source.nextInt(plan.nodes());
        List<String> endpoints = new ArrayList<>();
        for (int i = 0; i < plan.nodes(); i++) {
            endpoints.add(nodes.get((first + i) % plan.nodes()).endpoint());
        }
        return endpoints;
    }

    /** Returns the limits of the store. Its history is short, so that compaction occurs. */
    Bounds bounds() {
        return new Bounds(64 << 20, plan.has(StackPlan.Feature.COMPACTION) ? 6_000 : 4 << 20);
    }

    WatchLimits watchLimits() {
        return new WatchLimits(1_000, 100, 128, 8, 2_000, 8_000, 1 << 20, 1_500, 50, 5);
    }

    int capacity() {
        return plan.nodes() + 1 + plan.clients();
    }

    StackNetwork network() {
        return network;
    }

    Oracle oracle() {
        return oracle;
    }

    Members members() {
        return members;
    }

    /** Describes the state of every node in one line. */
    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        for (StackNode node : nodes) {
            text.append(node).append(node.isStopped() ? " stopped " : " ");
            text.append(node.isRunning() ? node.replica().status() : "down").append("; ");
        }
        return text.toString();
    }
}
