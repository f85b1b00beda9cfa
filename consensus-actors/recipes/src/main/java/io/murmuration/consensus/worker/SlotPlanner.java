package io.murmuration.consensus.worker;

import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;

/**
 * Plans which member owns which slot, on the one node that coordinates a sharded worker. Slots of
 * members that are gone are reassigned at once, since no work runs on them. Slots of live members
 * move a few at a time: the next one moves when an earlier one has arrived, or has timed out.
 *
 * <p>Pure and single-threaded; times are monotonic nanoseconds that may overflow.
 */
public final class SlotPlanner {

    private final long patienceNanos;
    private long[] plan;
    private final int atOnce;

    /** The slots that move, and since when. */
    private final Map<Integer, Long> moving = new TreeMap<>();

    /**
     * @param holders initial owner of each slot, {@link ShardAllocation#NOBODY} for free ones
     * @param patienceNanos time that a slot has to arrive, positive
     * @param atOnce how many slots may move at the same time
     */
    public SlotPlanner(long[] holders, long patienceNanos, int atOnce) {
        this.atOnce = atOnce;
        plan = holders.clone();
        this.patienceNanos = patienceNanos;
    }

    /** Returns the planned owner of each slot. */
    public long[] plan() {
        return plan.clone();
    }

    /**
     * Updates the plan; returns whether it changed.
     *
     * @param members that can own slots now
     * @param holders current owner of each slot
     */
    public boolean look(long[] members, long[] holders, long nowNanos) {
        return look(members, new long[0], holders, nowNanos);
    }

    /** @param newest the members with the version that came last; none unless versions differ */
    boolean look(long[] members, long[] newest, long[] holders, long nowNanos) {
        long[] before = plan;
        long[] target = newest.length == 0
                ? ShardAllocation.of(members, plan)
                : ShardAllocation.inRollout(members, newest, plan);
        long[] next = plan.clone();
        for (int slot = 0; slot < next.length; slot++) {
            if (!isMember(members, next[slot])) {
                next[slot] = target[slot];
            }
        }
        moving.entrySet()
                .removeIf(move -> isOver(move.getKey(), next, holders) || nowNanos - move.getValue() >= patienceNanos);
        for (int slot = 0; slot < next.length && moving.size() < atOnce; slot++) {
            if (next[slot] != target[slot]) {
                next[slot] = target[slot];
                moving.put(slot, nowNanos);
            }
        }
        plan = next;
        return !Arrays.equals(before, next);
    }

    private boolean isOver(int slot, long[] next, long[] holders) {
        boolean arrived = holders[slot] == next[slot];
        boolean planned = plan[slot] == next[slot];
        return arrived || !planned;
    }

    private static boolean isMember(long[] members, long owner) {
        for (long member : members) {
            if (member == owner) {
                return true;
            }
        }
        return false;
    }
}
