package io.murmuration.consensus.durable;

import io.murmuration.consensus.command.Input;
import io.murmuration.consensus.command.Output;

/**
 * The room that the effect of an item has not found. Its handler runs again when the store has that
 * room, and not at each look: one that ends the process only at times would never stop doing so.
 *
 * @param need of the effect
 * @param isTick whether the item comes again after it
 * @param stateRevision on which the handler has decided
 * @param lastMillis when it has done so; 0 if the item has never lacked room
 * @param changedRuns of the handler that have followed a change, and found no room either
 * @param idleRuns the same for those that have followed none
 */
public record Shortage(Need need, boolean isTick, long stateRevision, long lastMillis, int changedRuns, int idleRuns) {

    /**
     * The bytes that an effect adds.
     *
     * @param storeBytes as the quota of the store counts them
     * @param typeBytes those of them that belong to the type of its entity
     * @param otherType a hash of another type whose quota it exceeds
     * @param otherBytes that it adds there; 0 if there is no such type
     * @param otherQuota of that type, as {@link Target#quotaBytes}
     */
    public record Need(int heapBytes, int storeBytes, int typeBytes, int otherType, int otherBytes, long otherQuota) {

        static final Need NONE = new Need(0, 0, 0, 0, 0, 0);
    }

    public static final Shortage NONE = new Shortage(Need.NONE, false, 0, 0, 0, 0);

    private static final long CHANGED_MILLIS = 1_000;

    /** With the same state, only the time or a new release can change a decision. */
    private static final long IDLE_MILLIS = 600_000;

    private static final int MOST_RUNS = 30;

    static Shortage read(Input in) {
        Need need = new Need(in.i4(), in.i4(), in.i4(), in.i4(), in.i4(), in.i8());
        return new Shortage(need, in.flag(), in.i8(), in.i8(), in.u1(), in.u1());
    }

    Output write(Output out) {
        out.i4(need.heapBytes).i4(need.storeBytes).i4(need.typeBytes);
        out.i4(need.otherType).i4(need.otherBytes).i8(need.otherQuota);
        return out.flag(isTick).i8(stateRevision).i8(lastMillis).u1(changedRuns).u1(idleRuns);
    }

    boolean needsRoom() {
        return need.heapBytes > 0 || need.storeBytes > 0 || need.typeBytes > 0 || need.otherBytes > 0;
    }

    /** Returns this as the successor of what its item was read with. */
    Shortage after(Shortage former, long nowMillis) {
        // A run with room has lost that to another, and says nothing about the next decision.
        int more = former.lastMillis == 0 || former.needsRoom() ? 0 : 1;
        boolean isChanged = former.isChanged(stateRevision);
        return new Shortage(
                need,
                isTick,
                stateRevision,
                nowMillis,
                Math.min(MOST_RUNS, former.changedRuns + (isChanged ? more : 0)),
                Math.min(MOST_RUNS, former.idleRuns + (isChanged ? 0 : more)));
    }

    private boolean isChanged(long revisionOfState) {
        return isTick || revisionOfState != stateRevision;
    }

    /**
     * Returns this without its need if the handler may now decide on a smaller effect. Each such
     * run doubles the pause before the next of its kind.
     *
     * @param longestMillis the period of a repeated reminder
     */
    Shortage at(long nowMillis, long revisionOfState, long longestMillis) {
        long pause = isChanged(revisionOfState) ? CHANGED_MILLIS << changedRuns : IDLE_MILLIS << idleRuns;
        if (isTick && need.otherBytes > 0) {
            // Only the sender knows the quota of the other type, so only a run finds a raised one.
            pause = Math.min(pause, IDLE_MILLIS);
        }
        return Math.abs(nowMillis - lastMillis) < Math.min(longestMillis, pause)
                ? this
                : new Shortage(Need.NONE, isTick, stateRevision, lastMillis, changedRuns, idleRuns);
    }
}
