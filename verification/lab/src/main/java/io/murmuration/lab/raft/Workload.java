package io.murmuration.lab.raft;

import io.murmuration.consensus.raft.Entry;
import io.murmuration.consensus.raft.Proposal;
import io.murmuration.lab.simulation.Simulation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

/**
 * The clients. They propose unique commands, singly and in batches, mostly to the leader, and read
 * from any replica. A command is acknowledged when the replica that accepted it applies it before
 * its next restart.
 */
final class Workload implements Simulation.Target, Observer {

    private static final long FINISH_SPACING_NANOS = 40_000_000;

    private static final long MAX_QUIET_NANOS = 700_000_000;
    private static final int QUIET_EACH = 60;

    private final RaftCluster cluster;
    private final RaftPlan plan;
    private final SplittableRandom random;
    private final Proposals proposals;
    private long[] acceptedBy = new long[1024];
    private long acknowledgedIndex;
    private long acknowledged;
    private long quietUntilNanos;
    private boolean finishing;
    private long targetAcknowledged;

    Workload(RaftCluster cluster, Proposals proposals) {
        this.cluster = cluster;
        this.plan = cluster.plan();
        this.proposals = proposals;
        random = cluster.simulation().random("workload");
    }

    void start() {
        cluster.simulation().at(cluster.simulation().nowNanos() + 1, this, 0, 0);
    }

    /** Continues only until this many more commands are acknowledged. */
    void finish(long more) {
        finishing = true;
        targetAcknowledged = acknowledged + more;
    }

    /** Returns whether enough commands were acknowledged after the faults. */
    boolean isDone() {
        return finishing && acknowledged >= targetAcknowledged;
    }

    @Override
    public void fire(int kind, int value) {
        if (isDone()) {
            return;
        }
        SimulatedReplica leader = cluster.leader();
        if (!finishing && random.nextInt(3) == 0) {
            leader = cluster.anyLeader(random);
        }
        SimulatedReplica target =
                leader == null || (!finishing && random.nextInt(8) == 0) ? cluster.anyAwake(random) : leader;
        if (target != null && target.isAwake()) {
            if (plan.has(RaftPlan.Feature.READS) && (isQuiet() || random.nextInt(3) == 0)) {
                read(target);
            } else if (finishing || !isQuiet()) {
                propose(target);
            }
        }
        long spacing = finishing ? FINISH_SPACING_NANOS : (long) (2 * random.nextDouble() * plan.spacingNanos());
        cluster.simulation().at(cluster.simulation().nowNanos() + 1 + spacing, this, 0, 0);
    }

    /**
     * Now and then nothing is written for a while. So a replica that receives nothing has missed
     * nothing.
     */
    private boolean isQuiet() {
        long now = cluster.simulation().nowNanos();
        if (now > quietUntilNanos && random.nextInt(QUIET_EACH) == 0) {
            quietUntilNanos = now + random.nextLong(MAX_QUIET_NANOS);
        }
        return !finishing && now < quietUntilNanos;
    }

    private void read(SimulatedReplica leader) {
        SimulatedReplica other = random.nextInt(4) == 0 ? cluster.anyAwake(random) : null;
        SimulatedReplica reader = other == null ? leader : other;
        reader.read(acknowledgedIndex, plan.has(RaftPlan.Feature.LEASES));
    }

    private void propose(SimulatedReplica target) {
        int count = finishing || random.nextInt(4) > 0 ? 1 : 2 + random.nextInt(7);
        boolean large = plan.has(RaftPlan.Feature.LARGE_COMMANDS) && random.nextInt(16) == 0;
        List<byte[]> commands = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            byte[] command = proposals.next(large ? random.nextInt(1_500) : random.nextInt(40), random);
            int number = Proposals.numberOf(command);
            if (number >= acceptedBy.length) {
                acceptedBy = Arrays.copyOf(acceptedBy, 2 * acceptedBy.length);
            }
            acceptedBy[number] = identity(target);
            commands.add(command);
        }
        Proposal verdict = target.propose(commands);
        if (verdict != Proposal.ACCEPTED && verdict != Proposal.FORWARDED) {
            cluster.tally().add(Count.PROPOSALS_REFUSED);
        }
    }

    private static long identity(SimulatedReplica replica) {
        return (long) replica.index() << 32 | replica.life();
    }

    /**
     * Called when a replica has applied an entry. If it had accepted the command, the client gets
     * its response.
     */
    @Override
    public void applied(SimulatedReplica replica, Entry entry) {
        int number = Proposals.numberOf(entry);
        if (number > 0 && acceptedBy[number] == identity(replica)) {
            acceptedBy[number] = -1;
            acknowledged++;
            acknowledgedIndex = Math.max(acknowledgedIndex, entry.index());
            cluster.tally().add(Count.ACKNOWLEDGED);
        }
    }
}
