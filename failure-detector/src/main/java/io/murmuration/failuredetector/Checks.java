package io.murmuration.failuredetector;

/** Checks arguments. The message is built only if a check fails. */
final class Checks {

    private Checks() {}

    /** Throws an exception with {@code demand} and the value unless {@code condition} holds. */
    static void check(boolean condition, String demand, Object value) {
        if (!condition) {
            throw new IllegalArgumentException(demand + ": " + value);
        }
    }

    /**
     * Returns {@code to − from}, which is correct even if the readings overflow. Throws an
     * exception if time goes back.
     */
    static long elapsedNanos(long fromNanos, long toNanos) {
        long elapsed = toNanos - fromNanos;
        check(elapsed >= 0, "time must not go back, but went back by this many nanoseconds", -elapsed);
        return elapsed;
    }
}
