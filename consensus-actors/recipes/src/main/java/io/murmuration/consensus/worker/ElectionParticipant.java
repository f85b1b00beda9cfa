package io.murmuration.consensus.worker;

import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.lock.LockAcquisition;
import org.jspecify.annotations.Nullable;

/**
 * Participates in one election on behalf of one node: finds a session, requests leadership under
 * it, and runs the work by its {@link LeadershipLifecycle} while it is the leader. If the session
 * or leadership is lost it requests leadership again, until it leaves.
 *
 * <p>Pure and single-threaded; times are monotonic nanoseconds that may overflow.
 */
public final class ElectionParticipant {

    /** Actions of the participant. They must not call back before they return. */
    public interface Effects {

        /** Finds a session; answered by {@link #opened} or {@link #notOpened}. */
        void open();

        /**
         * Creates a request for leadership under that session, without starting it. Its progress is
         * reported by {@link #held}, {@link #gone} and {@link #over}.
         */
        LockAcquisition request();

        /** Starts the work; {@link #ended} reports its end, whatever the cause. */
        void start(long token, LeadershipValidity leadershipValidity);

        /** Tells the work to stop; answered by {@link #ended}. */
        void stop(String why);

        /** Stops the work immediately; answered by {@link #ended}. */
        void halt();

        /** The participant has left: no work runs and no request is pending. The last action. */
        void left();
    }

    /** Delay before a rejected request, or a failed search for a session, is repeated. */
    private static final long RETRY_NANOS = 100_000_000;

    private enum Search {
        /** A session was found, or none is needed. */
        DONE,
        RESTING,
        OPENING
    }

    private final Effects effects;
    private final LeadershipLifecycle leadershipLifecycle;
    private Search search = Search.DONE;
    private long searchNanos;
    private boolean wasRefused;
    private boolean nothingToRelease;
    private long nowNanos;
    private @Nullable LockAcquisition acquisition;
    private LeadershipValidity leadershipValidity = new LeadershipValidity();

    public ElectionParticipant(LeadershipLifecycle.Settings settings, Effects effects) {
        this.effects = effects;
        leadershipLifecycle = new LeadershipLifecycle(settings, new Actions());
    }

    public LeadershipLifecycle.Phase phase() {
        return leadershipLifecycle.phase();
    }

    /** Starts to participate. */
    public void begin(long nowNanos) {
        run(nowNanos, leadershipLifecycle::begin);
    }

    /** A session was found. */
    public void opened(long nowNanos) {
        run(nowNanos, () -> {
            if (search == Search.OPENING) {
                search = Search.DONE;
                LockAcquisition request = effects.request();
                acquisition = request;
                request.start(nowNanos);
            }
        });
    }

    /** No session is available now. */
    public void notOpened(long nowNanos) {
        run(nowNanos, () -> {
            if (search == Search.OPENING) {
                rest();
            }
        });
    }

    /**
     * A request of this participant was granted.
     *
     * @param validUntilNanos of its session
     */
    public void held(LockAcquisition request, long validUntilNanos, long nowNanos) {
        run(nowNanos, () -> {
            if (request == acquisition && leadershipLifecycle.phase() == LeadershipLifecycle.Phase.WAITING) {
                leadershipValidity = new LeadershipValidity();
                leadershipLifecycle.granted(request.token(), validUntilNanos, nowNanos);
            }
        });
    }

    /** A request was rejected, or its leadership was lost, while the session is alive. */
    public void gone(LockAcquisition request, long nowNanos) {
        run(nowNanos, () -> {
            if (request == acquisition && leadershipLifecycle.phase() != LeadershipLifecycle.Phase.RELEASING) {
                wasRefused = true;
                lose();
            }
        });
    }

    /** A request was released or withdrawn. */
    public void over(LockAcquisition request, long nowNanos) {
        run(nowNanos, () -> {
            if (request == acquisition) {
                acquisition = null;
                leadershipLifecycle.released();
            }
        });
    }

    /** The session is lost, and its requests with it. */
    public void sessionLost(CoordinationException why, long nowNanos) {
        run(nowNanos, () -> {
            LockAcquisition request = acquisition;
            if (request != null) {
                // Later reports of this request are ignored.
                acquisition = null;
                request.sessionLost(why);
                lose();
            }
        });
    }

    private void lose() {
        acquisition = null;
        leadershipValidity.end();
        leadershipLifecycle.lost(nowNanos);
    }

    /** The work has ended: it was told to stop, ended by itself, or failed. */
    public void ended(long nowNanos) {
        run(nowNanos, () -> {
            if (leadershipLifecycle.phase() == LeadershipLifecycle.Phase.STOPPING) {
                leadershipValidity.end();
            }
            leadershipLifecycle.ended(nowNanos);
        });
    }

    /** The work has got something done, so its next pause is the shortest one again. */
    public void progressed() {
        leadershipLifecycle.progressed();
    }

    /** The work has done what it had to do: other candidates take their turn. */
    public void returned(long nowNanos) {
        run(nowNanos, () -> leadershipLifecycle.returned(nowNanos));
    }

    /** The work has failed several times: other candidates take their turn. */
    public void gaveUp(long nowNanos) {
        run(nowNanos, () -> leadershipLifecycle.gaveUp(nowNanos));
    }

    /** Gives up leadership and rejoins the election behind all other candidates. */
    public void resign(String why, long nowNanos) {
        run(nowNanos, () -> leadershipLifecycle.resign(why, nowNanos));
    }

    /** Leaves the election: gives up leadership or withdraws the request. */
    public void leave(String why, long nowNanos) {
        run(nowNanos, () -> leadershipLifecycle.leave(why, nowNanos));
    }

    /** Does the same, but lets work that runs end by itself. */
    public void leaveWhenDone(String why, long nowNanos) {
        run(nowNanos, () -> leadershipLifecycle.leaveWhenDone(why, nowNanos));
    }

    /**
     * Handles the passing of time, or a confirmation of the session.
     *
     * @param validUntilNanos of the session; ignored if there is none
     */
    public void tick(long validUntilNanos, long nowNanos) {
        run(nowNanos, () -> {
            if (search == Search.RESTING && nowNanos - searchNanos >= 0) {
                open();
            }
            if (acquisition == null) {
                leadershipLifecycle.tick(nowNanos);
            } else {
                leadershipLifecycle.renewed(validUntilNanos, nowNanos);
            }
        });
    }

    /** Returns when to call {@link #tick} next if nothing else happens before. */
    public long wakeNanos(long nowNanos) {
        return search == Search.RESTING ? searchNanos : leadershipLifecycle.wakeNanos(nowNanos);
    }

    private void run(long now, Runnable step) {
        nowNanos = now;
        step.run();
        if (nothingToRelease) {
            nothingToRelease = false;
            leadershipLifecycle.released();
        }
    }

    private void open() {
        search = Search.OPENING;
        effects.open();
    }

    private void rest() {
        search = Search.RESTING;
        searchNanos = nowNanos + RETRY_NANOS;
    }

    /** Carries out the actions of the lifecycle. */
    private final class Actions implements LeadershipLifecycle.Effects {

        @Override
        public void ask() {
            if (wasRefused) {
                wasRefused = false;
                rest();
            } else {
                open();
            }
        }

        @Override
        public void start(long token) {
            effects.start(token, leadershipValidity);
        }

        @Override
        public void stop(String why) {
            effects.stop(why);
        }

        @Override
        public void halt() {
            leadershipValidity.end();
            effects.halt();
        }

        @Override
        public void release() {
            leadershipValidity.end();
            search = Search.DONE;
            LockAcquisition request = acquisition;
            if (request == null) {
                nothingToRelease = true;
            } else if (request.isHeld()) {
                request.release();
            } else {
                request.withdraw(CoordinationException.refused(Reason.UNAVAILABLE, "the candidate has left"));
            }
        }

        @Override
        public void left() {
            effects.left();
        }
    }
}
