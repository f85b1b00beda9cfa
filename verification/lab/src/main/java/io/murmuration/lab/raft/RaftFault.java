package io.murmuration.lab.raft;

import io.murmuration.lab.simulation.Fault;
import java.util.SplittableRandom;

/** The kinds of faults. */
enum RaftFault implements Fault.Kind {
    /** A share of all messages is lost. */
    LOSS,
    /** Messages from and to one replica are delayed. */
    DELAY,
    /** A share of all messages arrives twice. */
    DUPLICATION,
    /** A share of all messages is delayed. */
    REORDERING,
    /** Messages from one replica to some others are lost. */
    ONE_WAY_CUT,
    /** One replica and some others cannot reach each other; the rest reach both. */
    LINK_CUT,
    /** Two sides cannot reach each other. */
    PARTITION,
    /** A process is paused; its clock continues. */
    PAUSE,
    /** A clock changes its rate. */
    CLOCK,
    /** A process is killed; everything it wrote stays. */
    KILL,
    /** A machine loses power, and everything that was not synced. */
    POWER_LOSS,
    /** A machine loses power, and the unsynced writes are torn. */
    TORN_WRITE,
    /** A disk does not respond for some time. */
    DISK_STALL,
    /** A sync fails: the replica is lost for good. */
    DISK_FAILURE,
    /**
     * A bit of an earlier batch flips, which the next start detects: the replica is lost for
     * good.
     */
    BIT_FLIP;

    /** Returns whether the affected replica may be lost for good. */
    boolean isFatal() {
        return this == DISK_FAILURE || this == BIT_FLIP;
    }

    @Override
    public long maxMillis(SplittableRandom random) {
        return switch (this) {
            case DISK_FAILURE -> 100;
            case KILL -> random.nextBoolean() ? 60 : 1_200;
            case POWER_LOSS, TORN_WRITE, BIT_FLIP -> 1_200;
            case PAUSE, DISK_STALL -> 900;
            default -> 1_500;
        };
    }
}
