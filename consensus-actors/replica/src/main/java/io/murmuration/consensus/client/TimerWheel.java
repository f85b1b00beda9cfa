package io.murmuration.consensus.client;

import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A timer wheel for calls. Setting a timer takes constant time, and a turn visits little more than
 * the timers that are due. A timer beyond one round waits in the last slot and is set again from
 * there.
 */
final class TimerWheel {

    private static final int SLOTS = 256;
    private static final long SLOT_NANOS = 8_000_000;

    private final long startNanos;

    /** Null where no timer was set since the slot's last turn. */
    private final @Nullable CallQueue[] slots = new CallQueue[SLOTS];

    private long turned;

    TimerWheel(long nowNanos) {
        startNanos = nowNanos;
    }

    /** Sets a call's timer to its {@link Call#wakeNanos}. */
    void set(Call call) {
        long slot = Math.max(turned, (call.wakeNanos - startNanos) / SLOT_NANOS);
        int index = indexOf(Math.min(slot, turned + SLOTS - 1));
        CallQueue timers = slots[index];
        if (timers == null) {
            timers = new CallQueue();
            slots[index] = timers;
        }
        timers.add(call.timer);
    }

    private static int indexOf(long slot) {
        return (int) slot & (SLOTS - 1);
    }

    /** Returns how long no timer is due; one that is far ahead counts as due after a round. */
    long idleNanos(long nowNanos) {
        for (long slot = turned; slot < turned + SLOTS; slot++) {
            CallQueue timers = slots[indexOf(slot)];
            if (timers != null && !timers.isEmpty()) {
                return startNanos + slot * SLOT_NANOS - nowNanos;
            }
        }
        return Long.MAX_VALUE;
    }

    /**
     * Passes the calls that are due to {@code due}. A timer that it sets is not visited in the same
     * turn.
     */
    void turn(long nowNanos, ObjLongConsumer<Call> due) {
        long last = Math.max(turned, (nowNanos - startNanos) / SLOT_NANOS);
        long rounds = Math.min(last - turned, SLOTS - 1);
        CallQueue seen = new CallQueue();
        for (long slot = last - rounds; slot <= last; slot++) {
            CallQueue timers = slots[indexOf(slot)];
            if (timers != null) {
                seen.takeAll(timers);
                slots[indexOf(slot)] = null;
            }
        }
        turned = last;
        for (@Nullable Call call = seen.first(); call != null; call = seen.first()) {
            call.timer.leave();
            if (nowNanos - call.wakeNanos >= 0) {
                due.accept(call, nowNanos);
            } else {
                set(call);
            }
        }
    }
}
