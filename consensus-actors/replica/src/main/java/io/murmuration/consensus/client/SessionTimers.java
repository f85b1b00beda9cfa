package io.murmuration.consensus.client;

import io.murmuration.consensus.session.IdMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A timer for each session, the earliest first. A timer is never moved to a later time, so a
 * renewal costs nothing here: whoever takes a timer that is due too early sets it again.
 */
final class SessionTimers {

    /** @param number orders the timers of one moment */
    private record Timer(long nanos, long number, ClientSession session) implements Comparable<Timer> {

        @Override
        public int compareTo(Timer other) {
            int order = Long.signum(nanos - other.nanos);
            return order != 0 ? order : Long.compare(number, other.number);
        }
    }

    private final IdMap<Timer> bySession = new IdMap<>();
    private final TreeSet<Timer> timers = new TreeSet<>();
    private long lastNumber;

    /** Makes the timer of a session due at this time at the latest. */
    void set(ClientSession session, long nanos) {
        Timer former = bySession.get(session.id);
        if (former == null || nanos - former.nanos < 0) {
            remove(session);
            Timer timer = new Timer(nanos, ++lastNumber, session);
            bySession.put(session.id, timer);
            timers.add(timer);
        }
    }

    void remove(ClientSession session) {
        Timer timer = bySession.remove(session.id);
        if (timer != null) {
            timers.remove(timer);
        }
    }

    /** Removes the earliest timer if it is due, and returns its session; else null. */
    @Nullable
    ClientSession takeDue(long nowNanos) {
        if (idleNanos(nowNanos) > 0) {
            return null;
        }
        ClientSession session = timers.first().session;
        remove(session);
        return session;
    }

    /** Returns how long no timer is due; the largest number if there is none. */
    long idleNanos(long nowNanos) {
        return timers.isEmpty() ? Long.MAX_VALUE : timers.first().nanos - nowNanos;
    }

    boolean isEmpty() {
        return timers.isEmpty();
    }
}
