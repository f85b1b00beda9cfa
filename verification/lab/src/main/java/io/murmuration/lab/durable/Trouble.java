package io.murmuration.lab.durable;

import io.murmuration.lab.simulation.Fault;
import java.util.SplittableRandom;

/** The kinds of faults. Each concerns the node of one slot, unless it says otherwise. */
enum Trouble implements Fault.Kind {
    /** The slot moves at once, as in a rolling update. */
    MOVE(100),
    CRASH(4_000),
    /** The slot moves if the pause is long, and the node goes on afterwards all the same. */
    PAUSE(6_000),
    /** Requests or their answers are lost, and some arrive seconds late. */
    STORE_CUT(5_000),
    /** Lives end in the middle of their commands, and the next ones have the same token. */
    LIVES_HALTED(2_000),
    SLOW_WATCH(5_000),
    /** All nodes stop, and the store is restored from a snapshot without its history. */
    SCALE_TO_ZERO(20_000),
    /** The quota of the type, or the store, admits no more bytes. */
    QUOTA_FULL(20_000),
    /** Handlers throw, each twice at most for a command. */
    FAILING_HANDLERS(3_000);

    private final long maxMillis;

    Trouble(long maxMillis) {
        this.maxMillis = maxMillis;
    }

    @Override
    public long maxMillis(SplittableRandom random) {
        return maxMillis;
    }
}
