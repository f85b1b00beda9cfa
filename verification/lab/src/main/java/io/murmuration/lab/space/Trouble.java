package io.murmuration.lab.space;

import io.murmuration.lab.simulation.Fault;
import java.util.SplittableRandom;

/** The kinds of faults. */
enum Trouble implements Fault.Kind {
    /** Another program takes a part of the free space of a disk. */
    FILL_PART,
    /** Another program takes all space of a disk, also what is freed meanwhile. */
    FILL,
    /** Another program takes the free space of every disk. */
    FILL_ALL,
    CRASH,
    /** A process is killed while it writes or receives its next snapshot. */
    CRASH_IN_SNAPSHOT,
    /** A process is down for so long that it needs a snapshot. */
    AWAY,
    PARTITION,
    /** The parts of snapshots reach all replicas slowly. */
    SLOW_LINK;

    boolean fills() {
        return this == FILL_PART || this == FILL || this == FILL_ALL;
    }

    @Override
    public long maxMillis(SplittableRandom random) {
        return this == CRASH || this == CRASH_IN_SNAPSHOT ? 1_000 : this == AWAY || this == SLOW_LINK ? 6_000 : 3_000;
    }
}
