package io.murmuration.lab.deploy;

import io.murmuration.consensus.bootstrap.GenerationNote;
import io.murmuration.consensus.bootstrap.Standing;
import io.murmuration.consensus.raft.Ready.StorageAppend;
import io.murmuration.consensus.raft.SnapshotMeta;
import io.murmuration.lab.raft.VirtualDisk;
import io.murmuration.lab.simulation.Simulation;
import io.murmuration.membership.member.Address;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** An address with a disk. Its process may restart; when the pod is gone, so is the disk. */
final class Pod implements VirtualDisk.Owner {

    final int place;
    final String name;
    final String zone;
    final Address address;
    final String endpoint;
    final long startNanos;
    long goneNanos = Long.MAX_VALUE;

    /** Since when the seeds do not list it, although it runs. */
    long unlistedNanos = Long.MAX_VALUE;

    /** The replicas whose logs it has deleted or replaced, each with its cluster. */
    final List<Standing> formers = new ArrayList<>();

    /** Whether it was told to stop. */
    boolean stopping;

    /** The other instances that were ready then. */
    List<Pod> heirs = List.of();

    /** The cluster that it has entered last; 0 = none. */
    long known;

    Standing standing = new Standing.Empty(true);
    VirtualDisk disk;

    @Nullable
    GenerationNote note;

    @Nullable
    Node node;

    private final Simulation simulation;
    private final SplittableRandom random;
    private final VirtualDisk.Pace pace;

    Pod(Simulation simulation, int place, DeployPlan plan) {
        this.simulation = simulation;
        this.place = place;
        random = simulation.random("pod/" + place);
        // The order of the names says nothing about age.
        name = (char) ('a' + random.nextInt(26)) + Integer.toString(place);
        zone = plan.has(DeployPlan.Feature.ZONES) ? "z" + random.nextInt(3) : "";
        address = new Address("pod" + place, 7100);
        endpoint = name + ":7000";
        pace = new VirtualDisk.Pace(200_000, 3 * DeployPlan.MILLI, plan.isSteady());
        startNanos = simulation.nowNanos();
        disk = new VirtualDisk(simulation, this, random.split(), pace);
    }

    boolean exists() {
        return goneNanos == Long.MAX_VALUE;
    }

    /** Returns whether the platform counts on it. */
    boolean stays() {
        return exists() && !stopping && unlistedNanos == Long.MAX_VALUE;
    }

    boolean isReady() {
        return node != null && node.isReady();
    }

    /** Deletes the log, and records {@code next}. */
    void reset(Standing next) {
        disk.crash(VirtualDisk.Loss.UNSYNCED);
        disk = new VirtualDisk(simulation, this, random.split(), pace);
        formers.add(standing);
        standing = next;
        note = null;
    }

    @Override
    public void stored(StorageAppend append) {
        if (node != null && node.replica != null) {
            node.replica.input((core, now) -> core.stored(append, now));
        }
    }

    @Override
    public void compacted(SnapshotMeta meta) {
        if (node != null && node.replica != null) {
            node.replica.input((core, now) -> core.snapshotWritten(meta, true));
        }
    }

    @Override
    public void syncFailed() {
        throw new IllegalStateException("disks do not fail in this simulation");
    }

    @Override
    public long sleepsUntil() {
        return node == null ? 0 : node.pausedUntilNanos;
    }

    @Override
    public String toString() {
        return name;
    }
}
