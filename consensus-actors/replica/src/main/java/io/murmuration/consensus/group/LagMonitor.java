package io.murmuration.consensus.group;

import java.util.ArrayDeque;

/**
 * Decides whether a working majority has been ahead of this replica for too long. That is so if the
 * replica has not applied an entry that was committed ten seconds ago. A replica that is always a
 * little behind applies each entry sooner.
 *
 * <p>Time counts only while confirmations arrive, so neither an outage nor a pause of this process
 * makes a replica lag.
 */
final class LagMonitor {

    private static final long SECOND = 1_000_000_000;

    /** A replica lags when a committed entry has waited so long. */
    private static final long LAG_NANOS = 10 * SECOND;

    /** It has caught up when no entry has waited so long. */
    private static final long CAUGHT_UP_NANOS = 3 * SECOND;

    /** The time between two confirmations counts at most so much. */
    private static final long GAP_NANOS = 2 * SECOND;

    /** After so long a silence no majority works, and nobody may have a newer state. */
    private static final long SILENCE_NANOS = 5 * SECOND;

    private static final long SPACING_NANOS = SECOND / 4;
    private static final int MOST_MARKS = 64;

    /** An index that was committed at this time of {@link #workedNanos}. */
    private record Mark(long index, long atNanos) {}

    /** Those that are not applied yet, the oldest first. */
    private final ArrayDeque<Mark> marks = new ArrayDeque<>();

    /** For how long a majority has been confirming. */
    private long workedNanos;

    private long heardNanos;
    private boolean hasHeard;
    private boolean isBehind;
    private boolean lags;
    private boolean hasKeptUp;

    /** A leader with a majority has said that this index is committed. */
    void committed(long index, long nowNanos) {
        workedNanos += hasHeard ? Math.min(nowNanos - heardNanos, GAP_NANOS) : 0;
        heardNanos = nowNanos;
        hasHeard = true;
        Mark last = marks.peekLast();
        if (marks.size() == MOST_MARKS) {
            // The earlier time stays, so the replica never looks fresher than it is.
            marks.add(new Mark(index, marks.removeLast().atNanos));
        } else if (last == null || workedNanos - last.atNanos >= SPACING_NANOS) {
            marks.add(new Mark(index, workedNanos));
        }
    }

    /** Decides anew, for a replica that has applied the entries up to this index. */
    void applied(long index, long nowNanos) {
        while (!marks.isEmpty() && marks.element().index <= index) {
            marks.remove();
        }
        long waited = marks.isEmpty() ? 0 : workedNanos - marks.element().atNanos;
        isBehind = waited >= (isBehind ? CAUGHT_UP_NANOS : LAG_NANOS);
        lags = isBehind && nowNanos - heardNanos < SILENCE_NANOS;
        hasKeptUp |= hasHeard && marks.isEmpty();
    }

    boolean lags() {
        return lags;
    }

    /** Returns whether it has lagged and not caught up, even if no majority works any more. */
    boolean isBehind() {
        return isBehind;
    }

    /** Returns whether the replica has ever had all that it knew to be committed. */
    boolean hasKeptUp() {
        return hasKeptUp;
    }
}
