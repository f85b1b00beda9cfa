package io.murmuration.consensus.znode;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;

/**
 * The keys of the tree. A znode has two, since its data can fill a value. Both are bound to the
 * session of an ephemeral znode.
 *
 * <pre>
 *   /_zookeeper/data/app/config      the data of /app/config
 *   /_zookeeper/nodes/app//config    its other fields: see {@link Znode}
 *   /_zookeeper/empty/app            when the container /app is looked at
 *   /_zookeeper/deleted/app          the access list of that container, for a while after its end
 *   /_zookeeper/sessions/1a2b        the connection of a session, and the hash of its password
 *   /_zookeeper/import               the number of an import, until it has finished
 *   /_zookeeper/closed               until when a recovered tree takes no clients
 *   /_zookeeper/zxid-offset          by how much zxids exceed revisions, after an import
 * </pre>
 *
 * <p>No path has two slashes in a row, so the children of a znode are one range, and all znodes
 * below it are another.
 */
public final class ZnodeKeys {

    private static final String TOP = "/_zookeeper/";
    private static final String DATA = TOP + "data";
    private static final String NODES = TOP + "nodes";
    private static final String EMPTY = TOP + "empty";
    private static final String DELETED = TOP + "deleted";
    private static final String SESSIONS = TOP + "sessions/";
    private static final Bytes DATA_BYTES = Bytes.of(DATA);
    private static final Bytes SESSIONS_BYTES = Bytes.of(SESSIONS);

    /** All keys of the tree. */
    public static final KeyRange ALL = KeyRange.prefix(Bytes.of(TOP));

    static final Bytes IMPORT = Bytes.of(TOP + "import");
    static final Bytes CLOSED = Bytes.of(TOP + "closed");
    static final Bytes ZXID_OFFSET = Bytes.of(TOP + "zxid-offset");
    static final KeyRange ALL_DATA = KeyRange.prefix(DATA_BYTES);
    static final KeyRange ALL_NODES = KeyRange.prefix(Bytes.of(NODES));
    static final KeyRange ALL_EMPTY = KeyRange.prefix(Bytes.of(EMPTY));
    static final KeyRange ALL_DELETED = KeyRange.prefix(Bytes.of(DELETED));
    static final KeyRange ALL_SESSIONS = KeyRange.prefix(SESSIONS_BYTES);

    private ZnodeKeys() {}

    public static boolean isOurs(Bytes key) {
        return key.startsWith(ALL.from());
    }

    public static boolean isSession(Bytes key) {
        return key.startsWith(SESSIONS_BYTES);
    }

    static boolean isData(Bytes key) {
        return key.startsWith(DATA_BYTES);
    }

    static Bytes data(String path) {
        return Bytes.of(DATA + path);
    }

    static String pathOfData(Bytes key) {
        return key.utf8().substring(DATA.length());
    }

    static Bytes node(String path) {
        int slash = path.lastIndexOf('/');
        return Bytes.of(
                slash < 0 || path.equals(ZnodePaths.ROOT)
                        ? NODES + (slash < 0 ? path : "")
                        : NODES + path.substring(0, slash) + "/" + path.substring(slash));
    }

    /** Returns the keys with the fields of the children. A child's name follows its beginning. */
    static KeyRange children(String path) {
        return KeyRange.prefix(Bytes.of(NODES + withSlash(path) + "/"));
    }

    /** Returns the keys with the fields of all znodes below this one. */
    static KeyRange below(String path) {
        return KeyRange.prefix(Bytes.of(NODES + withSlash(path)));
    }

    private static String withSlash(String path) {
        return path.equals(ZnodePaths.ROOT) ? path : path + "/";
    }

    static Bytes empty(String path) {
        return Bytes.of(EMPTY + path);
    }

    static String pathOfEmpty(Bytes key) {
        return key.utf8().substring(EMPTY.length());
    }

    static Bytes deleted(String path) {
        return Bytes.of(DELETED + path);
    }

    static String pathOfDeleted(Bytes key) {
        return key.utf8().substring(DELETED.length());
    }

    /** Returns the key that a session of ZooKeeper has as long as it lives. */
    public static Bytes session(long session) {
        return Bytes.of(SESSIONS + Long.toHexString(session));
    }
}
