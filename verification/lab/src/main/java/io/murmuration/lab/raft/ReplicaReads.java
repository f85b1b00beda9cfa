package io.murmuration.lab.raft;

import io.murmuration.consensus.raft.Ready.ReadGrant;
import io.murmuration.lab.simulation.Simulation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/**
 * The reads at one replica. Sends each to the core, waits until its index is applied, checks the
 * lease again if the response relies on one, and then responds. Some responses are delayed.
 */
final class ReplicaReads {

    private static final int MAX_WAITING = 1_000;

    private final SimulatedReplica replica;
    private final RaftCluster cluster;
    private final Map<Long, Read> pending = new HashMap<>();
    private final List<Granted> granted = new ArrayList<>();

    private record Read(long floor, boolean byFollower) {}

    private record Granted(ReadGrant grant, Read pending) {}

    ReplicaReads(SimulatedReplica replica, RaftCluster cluster) {
        this.replica = replica;
        this.cluster = cluster;
    }

    /** Starts a read that must return everything up to {@code floor}. */
    void ask(long floor, boolean lease) {
        if (pending.size() < MAX_WAITING) {
            long context = cluster.nextContext();
            pending.put(context, new Read(floor, !replica.leads()));
            replica.core().read(context, lease, replica.localNanos());
        }
    }

    void granted(List<ReadGrant> grants) {
        for (int i = 0; i < grants.size(); i++) {
            ReadGrant grant = grants.get(i);
            Read read = pending.remove(grant.context());
            Invariant.FRESH_READS.require(read != null, () -> replica + " responds to an unknown read: " + grant);
            if (grant.isRefused()) {
                continue;
            }
            if (grant.lease()) {
                cluster.oracle().leaseGranted(replica, grant.validUntilNanos());
            }
            if (read != null) {
                add(new Granted(grant, read));
            }
        }
        if (!grants.isEmpty()) {
            applied();
        }
    }

    private void add(Granted read) {
        if (replica.random().nextInt(4) > 0) {
            granted.add(read);
            return;
        }
        int life = replica.life();
        Simulation simulation = cluster.simulation();
        long due = simulation.nowNanos() + replica.random().nextLong(60_000_000);
        simulation.at(due, (kind, value) -> respondLater(read, life), 0, 0);
    }

    private void respondLater(Granted read, int life) {
        if (replica.life() != life) {
            return;
        }
        if (!replica.isAwake()) {
            cluster.simulation().at(replica.sleepsUntil(), (kind, value) -> respondLater(read, life), 0, 0);
            return;
        }
        granted.add(read);
        applied();
        replica.processed();
    }

    /** Called when more entries have been applied. Responds to the reads that can be completed. */
    void applied() {
        if (granted.isEmpty()) {
            return;
        }
        List<Granted> expired = new ArrayList<>();
        for (Iterator<Granted> each = granted.iterator(); each.hasNext(); ) {
            Granted read = each.next();
            if (replica.machine().index() >= read.grant.index()) {
                each.remove();
                if (read.grant.lease() && !replica.core().leaseHolds(replica.localNanos())) {
                    expired.add(read);
                } else {
                    respond(read);
                }
            }
        }
        for (Granted read : expired) {
            cluster.tally().add(Count.LEASES_REFUSED);
            ask(read.pending.floor, false);
        }
    }

    private void respond(Granted read) {
        // Checks the granted index, not the state, which may happen to be newer.
        long seen = read.grant.index();
        Invariant.FRESH_READS.require(
                seen >= read.pending.floor,
                () -> replica + " responds to a read " + (read.grant.lease() ? "by lease " : "") + "at " + seen
                        + ", but acknowledged before was " + read.pending.floor);
        Invariant.LEASES_APART.require(
                !read.grant.lease() || replica.core().leaseHolds(replica.localNanos()),
                () -> replica + " responds to a read by an expired lease");
        cluster.tally().add(Count.READS);
        if (read.grant.lease()) {
            cluster.tally().add(Count.LEASE_READS);
        } else if (read.pending.byFollower) {
            cluster.tally().add(Count.FOLLOWER_READS);
        }
    }

    /** Drops all reads when the process ends. */
    void clear() {
        pending.clear();
        granted.clear();
    }
}
