package io.murmuration.consensus.worker;

/**
 * Whether work may act as the leader. To be checked immediately before each action. It becomes
 * invalid when the session may have expired, and permanently when the leadership is known to have
 * ended. Thread-safe.
 */
public final class LeadershipValidity {

    private volatile boolean over;

    /**
     * Says whether the leadership is certainly still held.
     *
     * @param validUntilNanos until when the session is confirmed
     */
    public boolean isValid(long validUntilNanos, long nowNanos) {
        return !over && nowNanos - validUntilNanos < 0;
    }

    /** The leadership has ended, or is given up. */
    public void end() {
        over = true;
    }
}
