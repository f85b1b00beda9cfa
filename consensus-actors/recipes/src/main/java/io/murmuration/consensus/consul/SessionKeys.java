package io.murmuration.consensus.consul;

import io.murmuration.consensus.api.Bytes;
import java.util.List;

/** The keys of Consul's sessions. */
public final class SessionKeys {

    /** Before the id of a session. With a TTL, the key is bound to a lease. */
    public static final Bytes SESSIONS = Bytes.of("/_consul/sessions/");

    /**
     * Before the name of a node with the port. The key is bound to a lease that the node renews.
     */
    public static final Bytes AGENTS = Bytes.of("/_consul/agents/");

    /**
     * Before the name of a node, a slash, and the id of a session that has checks there. The key is
     * bound to the lease of the node.
     */
    public static final Bytes CHECKED = Bytes.of("/_consul/checked/");

    /** The prefixes of the keys that only {@link ConsulTable} writes. */
    public static final List<Bytes> OF_TABLE = List.of(SESSIONS, CHECKED, Beside.LOCK.prefix());

    static final int ID_BYTES = 36;

    private SessionKeys() {}

    public static Bytes session(String id) {
        return SESSIONS.concat(Bytes.of(id));
    }

    public static Bytes agent(String node) {
        return AGENTS.concat(Bytes.of(node));
    }

    /** Returns the key of a session with checks; for an empty id, the prefix of all of the node. */
    public static Bytes checked(String node, String id) {
        return CHECKED.concat(Bytes.of(node + "/" + id));
    }

    /** Says whether a session ends with this key. */
    public static boolean endsSession(Bytes key) {
        return key.startsWith(SESSIONS) || key.startsWith(CHECKED);
    }

    /** Returns the session of such a key. */
    public static String idOf(Bytes key) {
        String text = key.utf8();
        return text.substring(text.length() - ID_BYTES);
    }
}
