package io.murmuration.lab.space;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.group.GroupEvent;
import io.murmuration.consensus.group.GroupSettings;
import io.murmuration.consensus.machine.HeapEstimate;
import io.murmuration.consensus.raft.Progress;
import io.murmuration.consensus.raft.Raft;
import io.murmuration.consensus.store.StoreCodec;
import io.murmuration.lab.simulation.Violation;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Checks heaps, disks and states. {@link Workload} checks what it has written. */
final class Judge {

    /** The log may always keep this much before a snapshot (L-13). */
    private static final long LEAST_KEPT_BYTES = 1 << 20;

    /** The records around an entry that has a batch of its own. */
    private static final long ENTRY_BYTES = 200;

    private final SpaceCluster cluster;
    private boolean foreignFiles;
    private long smallDiskUntilNanos;
    private long largestHeapBytes;
    private long largestStateBytes;
    private @Nullable Violation broken;

    Judge(SpaceCluster cluster) {
        this.cluster = cluster;
    }

    void sawForeignFiles() {
        foreignFiles = true;
    }

    /** Notes a violation within a turn, where the replica would catch an exception. */
    void broke(Invariant invariant, String what) {
        broken = broken == null ? new Violation(invariant, what) : broken;
    }

    void published(Node node, GroupEvent event) {
        if (event instanceof GroupEvent.Diverged) {
            broke(Invariant.SAME_STATE, node + " " + event);
        } else if (event instanceof GroupEvent.HeapTooSmall) {
            node.outgrown = true;
            cluster.tally().add(Count.HEAPS_OUTGROWN);
            GroupSettings.Heap heap = node.settings.heap();
            if (largestHeapBytes <= (node.votes() ? heap.mostBytes() : heap.stateBytes())) {
                broke(
                        Invariant.HEAP,
                        node + " stops with " + event + " and " + heap + "; the store took " + largestHeapBytes
                                + " bytes at most");
            }
        } else if (event instanceof GroupEvent.DiskFull && !foreignFiles) {
            long withSpace = cluster.nodes.stream()
                    .filter(each -> each.votes() && !lacksSpace(each))
                    .count();
            if (2 * withSpace <= cluster.plan().voters()) {
                broke(Invariant.QUOTA_FIRST, describe());
            }
        }
    }

    /** A leader that sends a snapshot for long has three of them, and may wait for the transfer. */
    private boolean lacksSpace(Node node) {
        return node.replica != null && node.replica.full && cluster.nowNanos() > node.excusedUntilNanos;
    }

    void turned(Node node, Replica replica) {
        if (node.disk.hiddenBytes() > 0) {
            node.excusedUntilNanos = cluster.nowNanos() + 2 * SpacePlan.SECOND;
        }
        if (needsSmallDisk(replica.core.raft())) {
            smallDiskUntilNanos = cluster.nowNanos() + SpacePlan.SECOND;
        }
        if (broken != null) {
            throw broken;
        }
        if (broken != null) {
            throw broken;
        }
        HeapEstimate footprint = replica.store.footprint();
        largestHeapBytes = Math.max(largestHeapBytes, footprint.heapBytes());
        largestStateBytes = Math.max(largestStateBytes, replica.store.sizeBytes());
        long taken = footprint.heapBytes() + (replica.isWritingSnapshot() ? footprint.frozenBytes() : 0);
        GroupSettings.Heap heap = node.settings.heap();
        // Applying stops after the entry that exceeds a limit.
        long most = heap.mostBytes() + heap.frozenBytes() + cluster.plan().storeBytes() / 12;
        Invariant.HEAP.require(node.outgrown || taken <= most, () -> node + " takes " + taken + " bytes of " + heap);
        Invariant.LOG_BOUNDED.require(node.disk.space().takenBytes() <= mostBytes(replica), this::describe);
    }

    /**
     * Says whether this leader hears no majority whose disks hold three times the store. A minority
     * may have smaller ones, and a leader that depends on it has no room for anything.
     */
    private boolean needsSmallDisk(Raft raft) {
        if (raft.leader() != raft.id() || !cluster.plan().has(SpacePlan.Feature.UNEQUAL_DISKS)) {
            return false;
        }
        List<Node> heard = new ArrayList<>();
        for (Node node : cluster.nodes) {
            Progress peer = raft.tracker().get(node.identity.replicaId());
            if (node.votes() && (node.identity.replicaId() == raft.id() || (peer != null && peer.isHeard()))) {
                heard.add(node);
            }
        }
        int voters = cluster.plan().voters();
        long large = heard.stream()
                .filter(node -> node.disk.capacityBytes >= 3 * largestStateBytes)
                .count();
        return heard.size() < voters && 2 * large <= voters;
    }

    /**
     * Returns the bound of a log's files: three snapshots, the entries that are kept before the
     * newest one (L-13), those that make the next one due (L-12) or come while it is written,
     * and the segments that are partly used or spare.
     */
    private long mostBytes(Replica replica) {
        SpacePlan plan = cluster.plan();
        long due = Math.max(plan.limits().snapshotBytes(), largestStateBytes);
        long entries = replica.log.lastIndex() - replica.log.firstIndex() + 1;
        return 3 * largestStateBytes
                + 2 * Math.max(LEAST_KEPT_BYTES, due)
                + due
                + (plan.has(SpacePlan.Feature.SLOW_DISKS) ? 12L : 4L) * plan.storeBytes()
                + entries * ENTRY_BYTES
                + (plan.log().sparesKept() + 4L) * plan.log().segmentBytes();
    }

    void refused(CoordinationException why) {
        boolean excused = cluster.nodes.stream().anyMatch(node -> cluster.nowNanos() <= node.excusedUntilNanos);
        Invariant.ROOM_TO_FREE.require(
                foreignFiles || excused || cluster.nowNanos() < smallDiskUntilNanos || why.reason() != Reason.QUOTA,
                () -> String.valueOf(why.getMessage()));
    }

    private List<Replica> replicas() {
        return cluster.nodes.stream()
                .map(node -> node.replica)
                .filter(Objects::nonNull)
                .toList();
    }

    /** The store is nearly empty at the end, so every disk holds it. */
    boolean haveCaughtUp() {
        List<Replica> all = replicas();
        long last = all.stream().mapToLong(each -> each.log.lastIndex()).max().orElse(0);
        return cluster.nodes.stream().allMatch(node -> node.outgrown || node.replica != null)
                && all.stream()
                        .allMatch(each -> !each.full
                                && each.log.lastIndex() == last
                                && each.core.status().appliedIndex() == last);
    }

    void compareStates() {
        byte[] everything = StoreCodec.encode(Op.Range.of(KeyRange.ALL));
        long states = replicas().stream()
                .map(each -> List.of(each.store.hash(), Bytes.wrap(each.store.query(ByteBuffer.wrap(everything)))))
                .distinct()
                .count();
        Invariant.SAME_STATE.require(states == 1, this::describe);
    }

    /** Returns whether no unfinished file is left, and no deleted one is still open. */
    boolean areTidy() {
        return cluster.nodes.stream()
                .filter(node -> !node.outgrown)
                .map(node -> node.disk)
                .allMatch(disk -> disk.bytesOf(".tmp") == 0 && disk.hiddenBytes() == 0);
    }

    String describe() {
        List<String> lines = new ArrayList<>();
        for (Node node : cluster.nodes) {
            Replica replica = node.replica;
            String state = replica == null
                    ? "is down"
                    : "has entries " + replica.log.firstIndex() + " to " + replica.log.lastIndex() + ", a state of "
                            + replica.store.sizeBytes() + " bytes" + (replica.full ? ", no space" : "");
            lines.add(node + " " + state + " and a " + node.disk);
        }
        return String.join("; ", lines);
    }
}
