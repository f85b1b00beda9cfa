package io.murmuration.security;

import io.murmuration.security.PeerCheck.RefusedException;
import io.murmuration.security.internal.BoundedMap;
import io.murmuration.security.key.Subject;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Whom the certificates of clients name. A check takes a millisecond, so its result is kept for a
 * minute, or until the keys change. Thread-safe.
 */
public final class ClientCertificates {

    private static final int MOST = 1_000;
    private static final long VALID_MILLIS = Duration.ofMinutes(1).toMillis();

    private record Checked(
            LiveKeys.Version by,
            long atMillis,
            @Nullable Subject subject,
            @Nullable RefusedException refusal) {}

    private final LiveKeys keys;
    private final Map<List<X509Certificate>, Checked> checked =
            Collections.synchronizedMap(BoundedMap.leastRecentlyUsed(MOST));

    public ClientCertificates(LiveKeys keys) {
        this.keys = keys;
    }

    /** Returns whom a chain names, as {@link PeerCheck} does. */
    public Subject subjectOf(List<X509Certificate> chain) throws RefusedException {
        LiveKeys.Version current = keys.current();
        long now = System.currentTimeMillis();
        Checked known = checked.get(chain);
        if (known == null || !known.by.equals(current) || Math.abs(now - known.atMillis) >= VALID_MILLIS) {
            try {
                Subject subject = PeerCheck.check(current.keys(), chain, Instant.ofEpochMilli(now));
                checked.put(chain, new Checked(current, now, subject, null));
                return subject;
            } catch (RefusedException e) {
                checked.put(chain, new Checked(current, now, null, e));
                throw e;
            }
        } else if (known.refusal != null) {
            throw known.refusal.again();
        }
        return Objects.requireNonNull(known.subject);
    }

    /** Says whether a user or node counts no longer, whatever it shows. */
    public boolean isRevoked(String name) {
        return Subject.names(keys.current().keys().revoked(), name);
    }
}
