package io.murmuration.lab.space;

import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.group.GroupSettings;
import io.murmuration.consensus.log.InitialSnapshot;
import io.murmuration.consensus.log.ReplicaIdentity;
import io.murmuration.consensus.log.SegmentedLog;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** A machine with its disk and heap. Its process is a {@link Replica}. */
final class Node {

    private static final long CLUSTER = 1;

    final SpaceCluster cluster;
    final int place;
    final SplittableRandom random;
    final FiniteDisk disk;
    final GroupSettings settings;
    final long syncNanos;

    @Nullable
    Replica replica;

    /** How long it stays down after a crash in its next snapshot; 0 = it does not crash. */
    long doomedNanos;

    /** Until when a deleted snapshot that it has sent may explain a full disk. */
    long excusedUntilNanos;

    /** Whether it has given its replica up. */
    boolean outgrown;

    final ReplicaIdentity identity;

    Node(SpaceCluster cluster, int place) {
        this.cluster = cluster;
        this.place = place;
        SpacePlan plan = cluster.plan();
        long id = place + 1L;
        random = cluster.simulation().random("node/" + place);
        identity = new ReplicaIdentity(CLUSTER, id);
        disk = new FiniteDisk(
                plan.drawDiskBytes(random), plan.has(SpacePlan.Feature.COPY_ON_WRITE), random, cluster.tally());
        boolean slow = plan.has(SpacePlan.Feature.SLOW_DISKS) && random.nextBoolean();
        syncNanos = (slow ? 20 + random.nextInt(130) : 2) * SpacePlan.MILLI;
        settings = new GroupSettings(
                "store",
                CLUSTER,
                new ReplicaAddress(id, "n" + id, "n" + id + ":7000"),
                0,
                plan.raft(id),
                SpacePlan.TICK,
                plan.limits(),
                plan.drawHeap(random, !votes()));
    }

    boolean votes() {
        return place < cluster.plan().voters();
    }

    void found(InitialSnapshot first) {
        SegmentedLog.found(disk, identity, first, cluster.plan().log(), random).close();
    }

    void start() {
        if (replica == null && !outgrown) {
            cluster.tally().add(Count.STARTS_ON_FULL_DISK, disk.freeBytes() == 0 ? 1 : 0);
            replica = new Replica(
                    this, SegmentedLog.open(disk, identity, cluster.plan().log(), random));
            replica.start();
        }
    }

    /** Ends the process, and starts it again later. */
    void crash(long downNanos) {
        if (replica != null) {
            replica.note("ends");
            replica = null;
            disk.crash();
            cluster.after(downNanos, this::start);
            cluster.disconnect(this);
        }
    }

    @Override
    public String toString() {
        return settings.self().node();
    }
}
