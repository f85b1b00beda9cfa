package io.murmuration.consensus.internal.caller;

import io.murmuration.security.internal.BoundedMap;
import java.time.Duration;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Counts the wrong passwords in a row of each user. From some number on, the user waits half a
 * second after one, and twice as long after each further one, up to 32 s. Thread-safe.
 */
public final class WrongPasswords {

    private static final int MOST_USERS = 10_000;
    private static final long FIRST_WAIT_NANOS = Duration.ofMillis(500).toNanos();
    private static final int MOST_DOUBLINGS = 6;

    /** @param nextNanos before which no password of the user is checked */
    private record Failures(int count, long nextNanos) {}

    private final LongSupplier clock;
    private final int waitsAfter;
    private final Map<String, Failures> failures = BoundedMap.leastRecentlyUsed(MOST_USERS);

    /** @param waitsAfter the number of wrong passwords after which a user first waits */
    public WrongPasswords(LongSupplier clock, int waitsAfter) {
        this.clock = clock;
        this.waitsAfter = waitsAfter;
    }

    /** Returns how long no password of a user may be checked; 0 if one may be now. */
    public synchronized long nanosToWait(String user) {
        Failures known = failures.get(user);
        return known == null ? 0 : Math.max(0, known.nextNanos - clock.getAsLong());
    }

    /** Notes the result of a check. */
    public synchronized void note(String user, boolean fits) {
        Failures before = failures.remove(user);
        if (!fits) {
            int count = before == null ? 1 : Math.min(before.count + 1, waitsAfter + MOST_DOUBLINGS);
            long wait = count < waitsAfter ? 0 : FIRST_WAIT_NANOS << (count - waitsAfter);
            failures.put(user, new Failures(count, clock.getAsLong() + wait));
        }
    }
}
