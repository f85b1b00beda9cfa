package io.murmuration.zookeeper.internal.server;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Finds the sessions whose connections a limit closes again and again. Each new connection would
 * renew such a session, so its client would keep its locks and could do nothing.
 *
 * <p>The session is ended when its client connects the next time. Until then the client may not
 * know that it has lost its connection, and may find room at another node.
 */
final class StuckSessions {

    /** A session is stuck with so many strikes, each within a minute of the one before. */
    static final int STRIKES = 3;

    private static final long KEPT_NANOS = 60_000_000_000L;

    private record Strikes(int count, long nanos) {}

    /** The oldest comes first. */
    private final Map<Long, Strikes> bySession = new LinkedHashMap<>();

    void add(long session, int strikes, long nowNanos) {
        forget(nowNanos);
        Strikes before = bySession.remove(session);
        bySession.put(session, new Strikes(strikes + (before == null ? 0 : before.count), nowNanos));
    }

    boolean contains(long session, long nowNanos) {
        forget(nowNanos);
        Strikes strikes = bySession.get(session);
        return strikes != null && strikes.count >= STRIKES;
    }

    private void forget(long nowNanos) {
        Iterator<Strikes> all = bySession.values().iterator();
        while (all.hasNext() && nowNanos - all.next().nanos > KEPT_NANOS) {
            all.remove();
        }
    }
}
