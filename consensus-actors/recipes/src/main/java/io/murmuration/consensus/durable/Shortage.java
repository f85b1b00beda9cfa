package io.murmuration.consensus.durable;

import io.murmuration.consensus.command.Input;
import io.murmuration.consensus.command.Output;

/**
 * The room that the effect of an item has not found. Its handler runs again when the store has that
 * room, and not at each look: one that ends the process only at times would never stop doing so.
 *
 * @param heapBytes by which the effect grows the heap
 * @param storeBytes that it adds, as the quota of the store counts them
 * @param typeBytes those of them that belong to the type of its entity
 * @param isTick whether the item comes again after it
 * @param stateRevision on which the handler has decided
 * @param sinceMillis when the item first lacked room; 0 if it never has
 * @param waitedSeconds from then to the last time
 */
public record Shortage(
        int heapBytes,
        int storeBytes,
        int typeBytes,
        boolean isTick,
        long stateRevision,
        long sinceMillis,
        int waitedSeconds) {

    public static final Shortage NONE = new Shortage(0, 0, 0, false, 0, 0, 0);

    /** With the same state, only the time or a new release can change a decision. */
    static final long UNCHANGED_MILLIS = 600_000;

    static Shortage read(Input in) {
        return new Shortage(in.i4(), in.i4(), in.i4(), in.flag(), in.i8(), in.i8(), in.i4());
    }

    Output write(Output out) {
        return out.i4(heapBytes)
                .i4(storeBytes)
                .i4(typeBytes)
                .flag(isTick)
                .i8(stateRevision)
                .i8(sinceMillis)
                .i4(waitedSeconds);
    }

    boolean needsRoom() {
        return heapBytes > 0 || storeBytes > 0 || typeBytes > 0;
    }

    /** Returns this as the successor of an earlier one of the same item. */
    Shortage after(Shortage former, long nowMillis) {
        long since = former.sinceMillis == 0 || former.sinceMillis > nowMillis ? nowMillis : former.sinceMillis;
        int waited = (int) Math.min(Integer.MAX_VALUE, (nowMillis - since) / 1_000);
        return new Shortage(heapBytes, storeBytes, typeBytes, isTick, stateRevision, since, waited);
    }

    /**
     * Returns this without its bytes if the handler may now decide on a smaller effect. Each such
     * run doubles the pause before the next.
     *
     * @param longestMillis the period of a repeated reminder
     */
    Shortage at(long nowMillis, long revisionOfState, long longestMillis) {
        long waitedMillis = waitedSeconds * 1_000L;
        long least = isTick || revisionOfState != stateRevision ? 1_000 : UNCHANGED_MILLIS;
        long pause = Math.min(longestMillis, Math.max(least, waitedMillis));
        return Math.abs(nowMillis - sinceMillis - waitedMillis) < pause
                ? this
                : new Shortage(0, 0, 0, isTick, stateRevision, sinceMillis, waitedSeconds);
    }
}
