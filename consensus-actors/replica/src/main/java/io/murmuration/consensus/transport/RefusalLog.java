package io.murmuration.consensus.transport;

import io.murmuration.security.internal.BoundedMap;
import java.util.Map;
import org.slf4j.Logger;

/** Logs why connections are refused, each reason once a minute: a refused peer tries again. */
final class RefusalLog {

    private static final long MINUTE_NANOS = 60_000_000_000L;
    private static final int MAX_REASONS = 64;

    private final Logger log;
    private final Map<String, Long> loggedNanos = BoundedMap.firstInFirstOut(MAX_REASONS);

    RefusalLog(Logger log) {
        this.log = log;
    }

    void refused(String why, long nowNanos) {
        Long last = loggedNanos.get(why);
        if (last == null || nowNanos - last >= MINUTE_NANOS) {
            loggedNanos.remove(why);
            loggedNanos.put(why, nowNanos);
            log.warn("connection refused: {}", why);
        }
    }
}
