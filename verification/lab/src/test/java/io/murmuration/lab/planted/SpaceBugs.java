package io.murmuration.lab.planted;

import java.util.List;

/** Bugs of finite disks and heaps. */
final class SpaceBugs {

    static final List<Bug> ALL = List.of(
            Bug.of("disk", "the leader ignores the disks")
                    .at("group.DiskQuota", "disks.size() < majority ? new Held", "majority > 0 ? new Held")
                    .foundBy("QUOTA_FIRST", "PROGRESS"),
            Bug.of("disk", "a replica has no way past a state that its disk does not hold")
                    .at("group.Snapshotter", "sizeBytes() < freeBytes", "sizeBytes() < 0")
                    .foundBy("CAUGHT_UP"),
            Bug.of("disk", "the kept log is not bounded in bytes")
                    .at("group.Compaction", "Math.max(index - kept, indexWithin(keptBytes))", "index - kept")
                    .foundBy("LOG_BOUNDED"),
            Bug.of("heap", "a replica does not look at its heap")
                    .at("group.GroupReplica", "throw new HeapTooSmallException(taken, !learns);", "")
                    .foundBy("HEAP"));

    private SpaceBugs() {}
}
