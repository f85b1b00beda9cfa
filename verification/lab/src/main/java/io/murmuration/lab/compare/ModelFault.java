package io.murmuration.lab.compare;

import io.murmuration.lab.simulation.Fault;
import java.util.SplittableRandom;

/** The random faults of models. At most f replicas stop or lie, and these two never end. */
enum ModelFault implements Fault.Kind {
    /** A node crashes, and restarts with its disk. */
    CRASH,
    STOP,
    PARTITION,
    LOSS,
    DUPLICATION,
    REORDERING,
    SLOW,
    PAUSE,
    CLOCK_JUMP,
    LIE;

    @Override
    public long maxMillis(SplittableRandom random) {
        return random.nextInt(3) == 0 ? 30 : 800;
    }
}
