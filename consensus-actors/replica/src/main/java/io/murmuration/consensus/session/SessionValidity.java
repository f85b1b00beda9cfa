package io.murmuration.consensus.session;

import org.jspecify.annotations.Nullable;

/**
 * A client's estimate of how long its session is certainly valid: one TTL from when the last
 * confirmed request was <em>sent</em>, less the possible clock drift. The leader counts from when
 * that request arrived, which is later, so the client learns of the end before any other client can
 * (S-4).
 *
 * <p>Each change of state is returned once, by the call that causes it. LOST is final and checked
 * first: a confirmation that is processed after the session's time has passed, for example after a
 * pause of this process, does not restore the session.
 *
 * <p>Pure and single-threaded; times are monotonic nanoseconds that may overflow.
 */
public final class SessionValidity {

    /** Keep-alives per TTL. Retries of an unanswered keep-alive are more frequent. */
    private static final int KEEP_ALIVES = 3;

    private static final int RETRIES = 6;
    private static final int RETRIES_SUSPECT = 12;

    private final long ttlNanos;
    private final long sureNanos;
    private final long suspectNanos;

    private long confirmedNanos;
    private long sentNanos;
    private SessionState state = SessionState.CONNECTED;

    /**
     * Starts the clock of a session that was opened.
     *
     * @param driftRatio maximum difference in speed between two clocks, from 0 to below 1
     * @param suspectRatio part of the TTL without a confirmation after which the session is
     *     SUSPECT, above 0
     * @param sentNanos when the request that opened the session was first sent
     */
    public SessionValidity(long ttlMillis, double driftRatio, double suspectRatio, long sentNanos) {
        if (ttlMillis < 1 || !(driftRatio >= 0 && driftRatio < 1) || !(suspectRatio > 0)) {
            throw new IllegalArgumentException("invalid session: TTL " + ttlMillis + " ms, drift ratio " + driftRatio
                    + ", suspect ratio " + suspectRatio);
        }
        ttlNanos = ttlMillis * 1_000_000;
        sureNanos = (long) (ttlNanos * (1 - driftRatio));
        suspectNanos = Math.min(sureNanos, (long) (ttlNanos * suspectRatio));
        confirmedNanos = sentNanos;
        this.sentNanos = sentNanos;
    }

    public SessionState state() {
        return state;
    }

    /** Returns until when the session is certainly valid if nothing more is confirmed. */
    public long validUntil() {
        return confirmedNanos + sureNanos;
    }

    /** Returns whether the session is certainly valid now. */
    public boolean isValid(long nowNanos) {
        return state != SessionState.LOST && nowNanos - validUntil() < 0;
    }

    /** Updates the state. Returns the new state if it changed, otherwise null. */
    public @Nullable SessionState tick(long nowNanos) {
        if (state == SessionState.LOST) {
            return null;
        }
        if (!isValid(nowNanos)) {
            return become(SessionState.LOST);
        }
        boolean suspect = nowNanos - confirmedNanos >= suspectNanos;
        return suspect && state != SessionState.SUSPECT ? become(SessionState.SUSPECT) : null;
    }

    /**
     * A response has renewed the session: that of a keep-alive, or of any other request of the
     * session.
     *
     * @param requestSentNanos when the answered attempt was sent; when the first attempt was sent,
     *     if they cannot be distinguished
     * @return the new state if it changed, otherwise null
     */
    public @Nullable SessionState confirmed(long requestSentNanos, long nowNanos) {
        if (state == SessionState.LOST || !isValid(nowNanos)) {
            return tick(nowNanos);
        }
        if (requestSentNanos - confirmedNanos > 0) {
            confirmedNanos = requestSentNanos;
        }
        if (nowNanos - confirmedNanos >= suspectNanos) {
            return tick(nowNanos);
        }
        return state == SessionState.SUSPECT ? become(SessionState.RECONNECTED) : null;
    }

    /**
     * A replica has reported that the session ended. Returns LOST, or null if it was lost already.
     */
    public @Nullable SessionState ended() {
        return state == SessionState.LOST ? null : become(SessionState.LOST);
    }

    /** A keep-alive was sent. */
    public void sent(long nowNanos) {
        sentNanos = nowNanos;
    }

    /** Returns whether a keep-alive should be sent now. */
    public boolean isKeepAliveDue(long nowNanos) {
        return state != SessionState.LOST && nowNanos - nextKeepAlive() >= 0;
    }

    /**
     * Returns when the next keep-alive should be sent: a third of the TTL after the last confirmed
     * request was sent. An unanswered keep-alive is repeated after a sixth of the TTL, and after a
     * twelfth if the session is SUSPECT.
     */
    public long nextKeepAlive() {
        if (sentNanos - confirmedNanos <= 0) {
            return confirmedNanos + ttlNanos / KEEP_ALIVES;
        }
        return sentNanos + ttlNanos / (state == SessionState.SUSPECT ? RETRIES_SUSPECT : RETRIES);
    }

    /** Returns when the next keep-alive or {@link #tick} is due; the session must not be LOST. */
    public long next() {
        return nextKeepAlive() - nextChange() < 0 ? nextKeepAlive() : nextChange();
    }

    /** Returns when the state changes if nothing is confirmed; the session must not be LOST. */
    public long nextChange() {
        return state == SessionState.SUSPECT ? validUntil() : confirmedNanos + suspectNanos;
    }

    private SessionState become(SessionState next) {
        state = next;
        return next;
    }
}
