package io.murmuration.lab.faults;

import io.murmuration.consensus.Session;
import io.murmuration.consensus.api.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The keys bound to sessions, which have the session's id in their names. Thread-safe. */
final class EphemeralKeys {

    private static final String PREFIX = "ephemeral/";

    private final Map<Long, Session> valid = new TreeMap<>();
    private final List<String> taken = new ArrayList<>();
    private int expired;

    static Bytes key(long session) {
        return Bytes.of(PREFIX + Long.toHexString(session));
    }

    synchronized void opened(Session session) {
        valid.put(session.id(), session);
    }

    /** The client is about to end the session, so its keys may be deleted from now on. */
    synchronized void ending(Session session) {
        valid.remove(session.id());
    }

    /** A watcher saw that the keys of these sessions were deleted at this revision. */
    synchronized void deleted(Set<Long> sessions, long revision) {
        for (long id : sessions) {
            Session session = valid.get(id);
            if (session != null) {
                expired++;
                if (session.isValid()) {
                    taken.add("keys of session " + Long.toHexString(id) + " were deleted at revision " + revision
                            + " while its client saw it as valid");
                }
            }
        }
    }

    synchronized int expired() {
        return expired;
    }

    /** Returns the violations: sessions whose keys were deleted too early. */
    synchronized List<String> taken() {
        return List.copyOf(taken);
    }
}
