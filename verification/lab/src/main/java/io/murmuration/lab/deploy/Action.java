package io.murmuration.lab.deploy;

import io.murmuration.lab.simulation.Fault;
import java.util.SplittableRandom;

/** The steps of a deployment, and the faults that strike it. */
enum Action implements Fault.Kind {
    /** One by one, a new instance gets ready and an old one stops. */
    SURGE,
    /** One by one, an old instance stops and a new one starts. */
    ONE_DOWN,
    /** All new instances get ready, then all old ones stop at once. */
    BLUE_GREEN,
    SCALE,
    /** All instances stop, and new ones start. */
    RECREATE,
    /** The instances become two, and one of them is lost. */
    LOSE_ONE_OF_TWO,
    /** The instances of more than half of the voters are lost at one moment. */
    LOSE_MAJORITY,
    LOSE_ALL,
    /** Without an arbiter, all instances crash and return with their files, mostly too late. */
    RETURN,
    /** A pod ends with its disk, and a new one takes its place. */
    CRASH,
    /** A process is killed, and starts again in its pod. */
    RESTART,
    PARTITION,
    PAUSE,
    /** One instance reaches no other, and perhaps not the arbiter. */
    CUT,
    /** The arbiter is away, for all instances or for some. */
    OUTAGE,
    /** Calls to the arbiter are slow, lose their answers, or land late. */
    SHAKY;

    boolean isFault() {
        return compareTo(CRASH) >= 0;
    }

    boolean isLoss() {
        return this == LOSE_ONE_OF_TWO || this == LOSE_MAJORITY || this == LOSE_ALL;
    }

    /** Returns whether only plans with an arbiter have it. It may outlast a lease. */
    boolean needsArbiter() {
        return isLoss() || compareTo(PAUSE) >= 0;
    }

    @Override
    public long maxMillis(SplittableRandom random) {
        if (needsArbiter()) {
            return random.nextBoolean() ? 70_000 : 20_000;
        }
        return random.nextInt(3) == 0 ? 12_000 : 3_000;
    }
}
