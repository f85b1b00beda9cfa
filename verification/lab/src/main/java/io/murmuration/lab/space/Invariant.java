package io.murmuration.lab.space;

import io.murmuration.lab.simulation.Guarantee;

/** The guarantees of a group with finite disks and heaps. */
public enum Invariant implements Guarantee {
    WRITES_KEPT("no acknowledged key or queue item is lost"),
    SAME_STATE("replicas that have applied the same entries have the same state"),
    HEAP("a replica stays within its heap, and stops only if the store has outgrown that"),
    QUOTA_FIRST("without files of other programs, a majority of the voters always has space"),
    ROOM_TO_FREE("without files of other programs, a full store refuses no lock, delete or acknowledgement"),
    LOG_BOUNDED("the files of a log stay within their bounds, and unfinished ones are removed"),
    PROGRESS("when the faults end, clients free space, and the store accepts writes again"),
    CAUGHT_UP("every replica whose disk and heap hold the store catches up without a restart"),
    SOUND("nothing throws an exception, and every log opens");

    private final String rule;

    Invariant(String rule) {
        this.rule = rule;
    }

    @Override
    public String rule() {
        return rule;
    }
}
