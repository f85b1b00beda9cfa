package io.murmuration.consensus.group;

import io.murmuration.consensus.raft.Progress;
import io.murmuration.consensus.raft.Raft;
import io.murmuration.consensus.raft.ReplicaSet;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;

/**
 * Finds how much state the disks of a majority of the voters hold. Unlike a small heap, one full
 * disk does not limit the group: other programs can fill it at any time, and its replica waits.
 */
final class DiskQuota {

    /** What the disk of a replica holds. */
    record Held(long replica, long bytes) {}

    private static final Comparator<Held> LARGEST_FIRST = (one, other) -> Long.compare(other.bytes(), one.bytes());

    private final ReplicaContext context;
    private final TreeMap<Long, Long> reported = new TreeMap<>();

    DiskQuota(ReplicaContext context) {
        this.context = context;
    }

    /** A replica has reported how much state its disk holds; 0 = unknown. */
    void reported(long replica, long bytes) {
        reported.put(replica, bytes == 0 ? Long.MAX_VALUE : bytes);
    }

    void forget() {
        reported.clear();
    }

    /** Returns the smallest disk of the majority with the largest ones, among those that answer. */
    Held ofMajority() {
        Raft raft = context.raft();
        ReplicaSet voters = raft.configuration().voters();
        if (!reported.isEmpty()) {
            reported.keySet().removeIf(replica -> !raft.configuration().contains(replica));
        }
        if (voters.size() == 1 && voters.at(0) == raft.id()) {
            return new Held(raft.id(), context.diskHeldBytes());
        }
        List<Held> disks = new ArrayList<>();
        List<Held> silent = new ArrayList<>();
        for (int i = 0; i < voters.size(); i++) {
            long voter = voters.at(i);
            Progress peer = raft.tracker().get(voter);
            if (voter == raft.id()) {
                disks.add(new Held(voter, context.diskHeldBytes()));
            } else if (peer != null && peer.isHeard()) {
                disks.add(new Held(voter, reported.getOrDefault(voter, Long.MAX_VALUE)));
            } else if (reported.containsKey(voter)) {
                silent.add(new Held(voter, reported.getOrDefault(voter, Long.MAX_VALUE)));
            }
        }
        int majority = voters.size() / 2 + 1;
        if (disks.size() < majority) {
            // What is accepted now will be committed with one of the others.
            disks.addAll(silent);
        }
        disks.sort(LARGEST_FIRST);
        // An entry is committed only if a majority can store it. A larger state would leave the
        // group unable to commit even the deletions that free space.
        return disks.size() < majority ? new Held(0, Long.MAX_VALUE) : disks.get(majority - 1);
    }
}
