package io.murmuration.etcd.internal.auth;

import io.murmuration.etcd.internal.call.Code;
import io.murmuration.etcd.internal.call.EtcdException;
import io.murmuration.security.LiveKeys;
import io.murmuration.security.PeerCheck;
import io.murmuration.security.internal.BoundedMap;
import io.murmuration.security.key.Subject;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Whom the certificates of clients name. A check takes a millisecond, so its result is kept for a
 * minute, or until the keys change. Thread-safe.
 */
final class Certificates {

    private static final int MOST = 1_000;
    private static final long VALID_MILLIS = Duration.ofMinutes(1).toMillis();

    private record Checked(
            LiveKeys.Version by, long atMillis, @Nullable Subject subject, String refusal) {}

    private final LiveKeys keys;
    private final Map<List<X509Certificate>, Checked> checked = BoundedMap.leastRecentlyUsed(MOST);

    Certificates(LiveKeys keys) {
        this.keys = keys;
    }

    /**
     * Returns whom a chain names.
     *
     * @throws EtcdException if there is none, or it is not accepted
     */
    synchronized Subject subjectOf(List<X509Certificate> chain) {
        if (chain.isEmpty()) {
            throw EtcdException.noUser();
        }
        LiveKeys.Version current = keys.current();
        long now = System.currentTimeMillis();
        Checked known = checked.get(chain);
        if (known == null || !known.by.equals(current) || Math.abs(now - known.atMillis) >= VALID_MILLIS) {
            try {
                known = new Checked(
                        current, now, PeerCheck.check(current.keys(), chain, Instant.ofEpochMilli(now)), "");
            } catch (PeerCheck.RefusedException e) {
                known = new Checked(current, now, null, String.valueOf(e.getMessage()));
            }
            checked.put(chain, known);
        }
        if (known.subject == null) {
            throw new EtcdException(Code.UNAUTHENTICATED, "murmuration: " + known.refusal);
        }
        return known.subject;
    }

    /** Says whether a user or node counts no longer, whatever it shows. */
    boolean isRevoked(String name) {
        return Subject.names(keys.current().keys().revoked(), name);
    }
}
