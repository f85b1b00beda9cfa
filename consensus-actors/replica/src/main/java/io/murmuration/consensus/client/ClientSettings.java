package io.murmuration.consensus.client;

/**
 * Settings of a client.
 *
 * @param firstBackoffNanos bound of the first back-off; each back-off is random between 0 and a
 *     bound that doubles (full jitter)
 * @param maxBackoffNanos limit of that bound
 * @param attemptNanos response timeout, after which a request is sent to another replica
 * @param sessionTtlMillis TTL of the client's own session, in which its commands run once
 * @param driftRatio by which the speed of two clocks may differ
 * @param suspectRatio share of a session's TTL without renewal after which the session is SUSPECT
 * @param maxWaiting limit of pending calls, watches included; further calls are rejected, except
 *     that as many again may release something or close sessions
 * @param endsSessionsOnCrash whether the sessions of this process end when its port refuses
 * @param fixedEndpoints whether redirects are followed only to endpoints that it was given
 */
public record ClientSettings(
        long firstBackoffNanos,
        long maxBackoffNanos,
        long attemptNanos,
        long sessionTtlMillis,
        double driftRatio,
        double suspectRatio,
        int maxWaiting,
        boolean endsSessionsOnCrash,
        boolean fixedEndpoints) {

    public static final ClientSettings DEFAULT =
            new ClientSettings(5_000_000, 500_000_000, 1_000_000_000, 30_000, 0.05, 0.5, 65_536);

    public ClientSettings {
        boolean fit = firstBackoffNanos >= 1
                && maxBackoffNanos >= firstBackoffNanos
                && attemptNanos >= 1
                && sessionTtlMillis >= 1
                && driftRatio >= 0
                && driftRatio < 1
                && suspectRatio > 0
                && maxWaiting >= 1;
        if (!fit) {
            throw new IllegalArgumentException("client settings out of range: firstBackoffNanos " + firstBackoffNanos
                    + ", maxBackoffNanos " + maxBackoffNanos + ", attemptNanos " + attemptNanos
                    + ", sessionTtlMillis " + sessionTtlMillis + ", driftRatio " + driftRatio
                    + ", suspectRatio "
                    + suspectRatio + ", maxWaiting " + maxWaiting
                    + "; driftRatio must be 0 to below 1, all others positive, and firstBackoffNanos at most"
                    + " maxBackoffNanos");
        }
    }

    /** Creates settings with which a client follows every redirect. */
    public ClientSettings(
            long firstBackoffNanos,
            long maxBackoffNanos,
            long attemptNanos,
            long sessionTtlMillis,
            double driftRatio,
            double suspectRatio,
            int maxWaiting,
            boolean endsSessionsOnCrash) {
        this(
                firstBackoffNanos,
                maxBackoffNanos,
                attemptNanos,
                sessionTtlMillis,
                driftRatio,
                suspectRatio,
                maxWaiting,
                endsSessionsOnCrash,
                false);
    }

    /** Creates settings with which no crash ends a session. */
    public ClientSettings(
            long firstBackoffNanos,
            long maxBackoffNanos,
            long attemptNanos,
            long sessionTtlMillis,
            double driftRatio,
            double suspectRatio,
            int maxWaiting) {
        this(
                firstBackoffNanos,
                maxBackoffNanos,
                attemptNanos,
                sessionTtlMillis,
                driftRatio,
                suspectRatio,
                maxWaiting,
                false);
    }

    /** Returns a copy with another {@link #fixedEndpoints}. */
    public ClientSettings withFixedEndpoints(boolean fixed) {
        return new ClientSettings(
                firstBackoffNanos,
                maxBackoffNanos,
                attemptNanos,
                sessionTtlMillis,
                driftRatio,
                suspectRatio,
                maxWaiting,
                endsSessionsOnCrash,
                fixed);
    }
}
