package io.murmuration.lab.raft;

import io.murmuration.consensus.raft.ConfigChange;
import io.murmuration.consensus.raft.ConfigChangeException;
import io.murmuration.consensus.raft.Entry;
import io.murmuration.consensus.raft.EntryType;
import io.murmuration.consensus.raft.SnapshotMeta;
import io.murmuration.lab.raft.ScriptedGroup.Step;
import io.murmuration.lab.simulation.Simulation;
import java.util.ArrayDeque;
import java.util.List;

/**
 * The state machine of a replica between two restarts. Applies committed entries, at once or with a
 * delay, and takes snapshots of its state.
 */
final class Applier implements Simulation.Target {

    private static final long MAX_DELAY_NANOS = 4_000_000;
    private static final long MAX_LONG_DELAY_NANOS = 150_000_000;
    private static final int MAX_BATCH = 64;

    private final SimulatedReplica replica;
    private final RaftCluster cluster;
    private final HashMachine machine = new HashMachine();
    private final ArrayDeque<Entry> waiting = new ArrayDeque<>();
    private boolean scheduled;
    private long lastSnapshotIndex;

    /** Starts from the snapshot on the disk, if there is one. */
    Applier(SimulatedReplica replica, RaftCluster cluster) {
        this.replica = replica;
        this.cluster = cluster;
        lastSnapshotIndex = replica.disk().log().snapshotIndex();
    }

    HashMachine machine() {
        return machine;
    }

    /** Replaces the state by the snapshot on the disk. */
    void restore() {
        machine.restore(replica.disk().log().content());
        cluster.oracle().restored(replica);
    }

    /** Drops the waiting entries: a snapshot replaces them. */
    void clear() {
        waiting.clear();
    }

    void add(List<Entry> committed) {
        if (!committed.isEmpty()) {
            waiting.addAll(committed);
            schedule();
        }
    }

    private void schedule() {
        if (!cluster.plan().has(RaftPlan.Feature.SLOW_APPLY)) {
            apply(Integer.MAX_VALUE);
        } else if (!scheduled) {
            scheduled = true;
            long max = replica.random().nextInt(12) == 0 ? MAX_LONG_DELAY_NANOS : MAX_DELAY_NANOS;
            long delay = replica.random().nextLong(max);
            cluster.simulation().at(cluster.simulation().nowNanos() + delay, this, 0, replica.life());
        }
    }

    @Override
    public void fire(int kind, int ofLife) {
        if (ofLife != replica.life()) {
            return;
        }
        if (!replica.isAwake()) {
            cluster.simulation().at(replica.sleepsUntil(), this, 0, ofLife);
            return;
        }
        scheduled = false;
        apply(1 + replica.random().nextInt(MAX_BATCH));
        if (!waiting.isEmpty()) {
            schedule();
        }
        replica.processed();
    }

    private void apply(int max) {
        for (int i = 0; i < max && !waiting.isEmpty(); i++) {
            Entry entry = waiting.remove();
            cluster.observer().at(replica, Step.APPLY, entry);
            if (!replica.isRunning()) {
                return;
            }
            machine.apply(entry);
            cluster.oracle().applied(replica, entry);
            if (entry.type() == EntryType.CONFIGURATION) {
                configure(entry);
            } else {
                cluster.observer().applied(replica, entry);
            }
            cluster.observer().at(replica, Step.APPLIED, entry);
            if (!replica.isRunning()) {
                return;
            }
            snapshotIfDue();
        }
        replica.core().applied(machine.index());
        replica.applied();
    }

    private void configure(Entry entry) {
        try {
            replica.core().apply(ConfigChange.decode(entry.payload()));
            replica.reconfigured();
        } catch (ConfigChangeException impossible) {
            cluster.note(replica.toString(), "skips change " + entry.index() + ": " + impossible.getMessage());
        }
        cluster.oracle().configured(replica, entry.index(), replica.core().configuration());
    }

    private void snapshotIfDue() {
        RaftPlan plan = cluster.plan();
        if (plan.has(RaftPlan.Feature.SNAPSHOTS) && machine.index() - lastSnapshotIndex >= plan.snapshotEvery()) {
            snapshot();
        }
    }

    /** Takes a snapshot of the applied state, unless the latest one already covers it. */
    void snapshot() {
        long applied = machine.index();
        if (applied > lastSnapshotIndex) {
            lastSnapshotIndex = applied;
            RaftPlan plan = cluster.plan();
            SnapshotMeta meta = new SnapshotMeta(
                    applied, replica.mirror().term(applied), replica.core().configuration());
            replica.disk().compact(meta, machine.content(plan.snapshotBytes()), applied - plan.snapshotTail());
            cluster.tally().add(Count.SNAPSHOTS_TAKEN);
        }
    }
}
