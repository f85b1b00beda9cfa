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
    /** A pod ends with its disk, and a new one takes its place. */
    CRASH,
    /** A process is killed, and starts again in its pod. */
    RESTART,
    PARTITION;

    boolean isFault() {
        return this == CRASH || this == RESTART || this == PARTITION;
    }

    @Override
    public long maxMillis(SplittableRandom random) {
        return random.nextInt(3) == 0 ? 12_000 : 3_000;
    }
}
