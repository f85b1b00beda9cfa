package io.murmuration.consensus.worker;

/**
 * The lifecycle of one candidate of an election: it requests leadership, is granted it with a
 * token, works, is told to stop a margin before its session may expire, and releases the
 * leadership.
 *
 * <p>Work starts under a token only after the work under the previous token has ended on this node,
 * and leadership is released only after the work has ended. So the next leader starts when no work
 * runs any more, unless the session was lost: then only the margin separates them.
 *
 * <p>Pure and single-threaded; times are monotonic nanoseconds that may overflow.
 */
public final class LeadershipLifecycle {

    /** Actions of the lifecycle. They must not call back before they return. */
    public interface Effects {

        /** Requests leadership; answered by {@link #granted} or {@link #lost}. */
        void ask();

        /** Starts the work; {@link #ended} reports its end, whatever the cause. */
        void start(long token);

        /** Tells the work to stop; answered by {@link #ended}. */
        void stop(String why);

        /** Stops the work immediately; answered by {@link #ended}. */
        void halt();

        /** Releases the leadership or withdraws the request; answered by {@link #released}. */
        void release();

        /** The candidate has left: no work runs and no request is pending. The last action. */
        void left();
    }

    /**
     * Timing of a candidate; all but the margin are positive.
     *
     * @param marginNanos before the session may expire, at which the work is told to stop
     * @param stopNanos that the work has to end after it was told to stop
     * @param firstRestNanos before work that ended by itself is restarted; doubles each time
     * @param longestRestNanos upper bound of the pause. Work that ran at least this long restarts
     *     after the first pause again
     */
    public record Settings(long marginNanos, long stopNanos, long firstRestNanos, long longestRestNanos) {

        public Settings {
            if (marginNanos < 0 || stopNanos < 1 || firstRestNanos < 1 || longestRestNanos < firstRestNanos) {
                throw new IllegalArgumentException("leadership settings are out of range: marginNanos " + marginNanos
                        + ", stopNanos " + stopNanos + ", firstRestNanos " + firstRestNanos + ", longestRestNanos "
                        + longestRestNanos + "; marginNanos must not be negative, the others must be positive, and"
                        + " firstRestNanos must not exceed longestRestNanos");
            }
        }
    }

    /**
     * Work that returns gives its turn to other candidates, after this time at the earliest. Work
     * that returns at once would keep the group busy with its elections otherwise.
     */
    static final long SHORTEST_TURN_NANOS = 1_000_000_000;

    /** State of a candidate. */
    public enum Phase {
        /** Leadership was not requested yet. */
        OUT,
        /** The request is in the queue. */
        WAITING,
        /**
         * Leader, but the work is not running: it pauses before a restart, or the session may
         * expire too soon.
         */
        RESTING,
        WORKING,
        /** The work was told to stop. */
        STOPPING,
        /** The leadership is being released. */
        RELEASING,
        /** Left the election. */
        LEFT
    }

    private final Settings settings;
    private final Effects effects;
    private Phase phase = Phase.OUT;
    private long token;

    /** Whether the session of the request or leadership is not known to be lost. */
    private boolean bound;

    private boolean leaving;
    private long validUntilNanos;

    /** End of the current phase: of the pause, or of the time the work has to stop. */
    private long dueNanos;

    private boolean halted;
    private boolean returned;
    private long startedNanos;
    private long restNanos;

    /** Whether the last turn ended since the work failed. The pause after that may not be over. */
    private boolean gaveUp;

    private long restedNanos;

    public LeadershipLifecycle(Settings settings, Effects effects) {
        this.settings = settings;
        this.effects = effects;
        restNanos = settings.firstRestNanos();
    }

    public Phase phase() {
        return phase;
    }

    /** Returns the token of the leadership; 0 = never was the leader. */
    public long token() {
        return token;
    }

    /** Says whether work of this node may act under the token now. */
    public boolean isValid(long nowNanos) {
        boolean isLeader = phase == Phase.RESTING || phase == Phase.WORKING || phase == Phase.STOPPING;
        return isLeader && bound && nowNanos - validUntilNanos < 0;
    }

    /** Requests leadership for the first time. */
    public void begin() {
        if (phase == Phase.OUT && !leaving) {
            ask();
        }
    }

    private void ask() {
        phase = Phase.WAITING;
        bound = true;
        effects.ask();
    }

    /**
     * The candidate is the leader.
     *
     * @param validUntilNanos until when no other candidate can be the leader
     */
    public void granted(long token, long validUntilNanos, long nowNanos) {
        if (phase != Phase.WAITING) {
            return;
        }
        this.token = token;
        this.validUntilNanos = validUntilNanos;
        phase = Phase.RESTING;
        dueNanos = nowNanos;
        if (!gaveUp) {
            restNanos = settings.firstRestNanos();
        } else if (restedNanos - nowNanos > 0) {
            dueNanos = restedNanos;
        }
        gaveUp = false;
        tick(nowNanos);
    }

    /** The session was renewed. */
    public void renewed(long validUntilNanos, long nowNanos) {
        if (bound && validUntilNanos - this.validUntilNanos > 0) {
            this.validUntilNanos = validUntilNanos;
        }
        tick(nowNanos);
    }

    /**
     * The session has ended, or the request is no longer in the queue: nothing is held any more.
     */
    public void lost(long nowNanos) {
        bound = false;
        if (validUntilNanos - nowNanos > 0) {
            validUntilNanos = nowNanos;
        }
        switch (phase) {
            case WAITING, RESTING, RELEASING -> again();
            case WORKING -> stop("the session was lost", nowNanos);
            default -> {}
        }
    }

    /** The work has ended: it was told to stop, ended by itself, or failed. */
    public void ended(long nowNanos) {
        if (phase == Phase.WORKING && leaving) {
            release();
        } else if (phase == Phase.WORKING) {
            phase = Phase.RESTING;
            dueNanos = nextRestEnd(nowNanos);
        } else if (phase == Phase.STOPPING) {
            release();
        }
    }

    /** The work has got something done, so its next pause is the shortest one again. */
    public void progressed() {
        restNanos = settings.firstRestNanos();
    }

    private long nextRestEnd(long nowNanos) {
        if (nowNanos - startedNanos >= settings.longestRestNanos()) {
            restNanos = settings.firstRestNanos();
        }
        long end = nowNanos + restNanos;
        restNanos = Math.min(settings.longestRestNanos(), restNanos * 2);
        return end;
    }

    /**
     * The work has failed several times: other candidates take their turn. If they fail, too, the
     * pauses here go on growing.
     */
    public void gaveUp(long nowNanos) {
        if (phase == Phase.WORKING && !leaving) {
            gaveUp = true;
            restedNanos = nextRestEnd(nowNanos);
        }
        returned(nowNanos);
    }

    /** The work has done what it had to do: other candidates take their turn. */
    public void returned(long nowNanos) {
        if (phase == Phase.WORKING && !leaving) {
            returned = true;
            tick(nowNanos);
        } else {
            ended(nowNanos);
        }
    }

    private void release() {
        if (bound) {
            phase = Phase.RELEASING;
            effects.release();
        } else {
            again();
        }
    }

    /** The leadership was released, or the request withdrawn. */
    public void released() {
        if (phase == Phase.RELEASING) {
            again();
        }
    }

    private void again() {
        if (leaving) {
            phase = Phase.LEFT;
            effects.left();
        } else {
            ask();
        }
    }

    /** Gives up leadership and rejoins the election behind all other candidates. */
    public void resign(String why, long nowNanos) {
        if (phase == Phase.WORKING) {
            stop(why, nowNanos);
        } else if (phase == Phase.RESTING) {
            release();
        }
    }

    /** Leaves the election: gives up leadership or withdraws the request. */
    public void leave(String why, long nowNanos) {
        leaving = true;
        switch (phase) {
            case OUT -> again();
            case WAITING -> release();
            default -> resign(why, nowNanos);
        }
    }

    /** Does the same, but lets work that runs end by itself. */
    public void leaveWhenDone(String why, long nowNanos) {
        if (phase == Phase.WORKING && !returned) {
            leaving = true;
        } else {
            leave(why, nowNanos);
        }
    }

    private void stop(String why, long nowNanos) {
        phase = Phase.STOPPING;
        halted = false;
        dueNanos = nowNanos + settings.stopNanos();
        effects.stop(why);
    }

    /** Handles the passing of time. */
    public void tick(long nowNanos) {
        if (phase == Phase.WORKING && isNearExpiry(nowNanos)) {
            stop("the session was not confirmed in time", nowNanos);
        } else if (phase == Phase.WORKING && returned && nowNanos - turnEndNanos() >= 0) {
            stop(gaveUp ? "its task has failed several times" : "its task has returned", nowNanos);
        } else if (phase == Phase.RESTING && nowNanos - dueNanos >= 0 && !isNearExpiry(nowNanos)) {
            phase = Phase.WORKING;
            startedNanos = nowNanos;
            returned = false;
            effects.start(token);
        } else if (phase == Phase.STOPPING && !halted && nowNanos - haltNanos() >= 0) {
            halted = true;
            effects.halt();
        }
    }

    private long turnEndNanos() {
        return startedNanos + SHORTEST_TURN_NANOS;
    }

    private boolean isNearExpiry(long nowNanos) {
        return nowNanos - (validUntilNanos - settings.marginNanos()) >= 0;
    }

    /**
     * The time to stop ends with the session at the latest: after that, another node may run the
     * work.
     */
    private long haltNanos() {
        return validUntilNanos - dueNanos < 0 ? validUntilNanos : dueNanos;
    }

    /** Returns when to call {@link #tick} next if nothing else happens before. */
    public long wakeNanos(long nowNanos) {
        return switch (phase) {
            case WORKING -> {
                long marginStart = validUntilNanos - settings.marginNanos();
                yield returned && turnEndNanos() - marginStart < 0 ? turnEndNanos() : marginStart;
            }
            case RESTING -> isNearExpiry(nowNanos) ? nowNanos + settings.firstRestNanos() : dueNanos;
            case STOPPING -> halted ? nowNanos + settings.stopNanos() : haltNanos();
            default -> nowNanos + settings.longestRestNanos();
        };
    }
}
