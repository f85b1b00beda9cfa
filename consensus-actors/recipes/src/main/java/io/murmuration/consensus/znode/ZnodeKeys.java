package io.murmuration.consensus.znode;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.machine.KeyStore;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The keys of the tree. A znode has two, since its data can fill a value. Both are bound to the
 * session of an ephemeral znode.
 *
 * <pre>
 *   /_zookeeper/data/app/config      the data of /app/config
 *   /_zookeeper/nodes/app//config    its other fields: see {@link Znode}
 *   /_zookeeper/paths/ALIAS          a path that does not fit a key: see {@code LongPaths}
 *   /_zookeeper/empty/app            when the container /app is looked at
 *   /_zookeeper/deleted/app          the access list of that container, for a while after its end
 *   /_zookeeper/sessions/1a2b        the connection of a session, and the hash of its password
 *   /_zookeeper/import               the number of an import, until it has finished
 *   /_zookeeper/closed               until when a recovered tree takes no clients
 *   /_zookeeper/longest-timeout      that a port has allowed a session, if above the default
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
    private static final String PATHS = TOP + "paths/";
    private static final String EMPTY = TOP + "empty";
    private static final String DELETED = TOP + "deleted";
    private static final String SESSIONS = TOP + "sessions/";
    private static final Bytes DATA_BYTES = Bytes.of(DATA);
    private static final Bytes SESSIONS_BYTES = Bytes.of(SESSIONS);

    /** All keys of the tree. */
    public static final KeyRange ALL = KeyRange.prefix(Bytes.of(TOP));

    static final Bytes IMPORT = Bytes.of(TOP + "import");
    static final Bytes CLOSED = Bytes.of(TOP + "closed");
    static final Bytes LONGEST_TIMEOUT = Bytes.of(TOP + "longest-timeout");
    static final Bytes ZXID_OFFSET = Bytes.of(TOP + "zxid-offset");
    static final KeyRange ALL_DATA = KeyRange.prefix(DATA_BYTES);
    static final KeyRange ALL_NODES = KeyRange.prefix(Bytes.of(NODES));
    static final KeyRange ALL_PATHS = KeyRange.prefix(Bytes.of(PATHS));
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
        return data(path, LongPaths::aliasOf);
    }

    static Bytes data(String path, UnaryOperator<String> aliases) {
        return Bytes.of(DATA + LongPaths.shorten(path, aliases));
    }

    static String pathOfData(Bytes key, KeyStore keys) {
        return Objects.requireNonNull(expand(key.utf8().substring(DATA.length()), keys));
    }

    /** Returns the key whose value is a long path. It is bound to no session. */
    static Bytes path(String path, UnaryOperator<String> aliases) {
        return Bytes.of(PATHS + aliases.apply(path));
    }

    /** Undoes {@link LongPaths#shorten}. Returns null for a long path whose znode has gone. */
    static @Nullable String expand(String shortened, KeyStore keys) {
        String alias = LongPaths.aliasIn(shortened);
        if (alias == null) {
            return shortened;
        }
        KeyValue path = keys.get(Bytes.of(PATHS + alias));
        return path == null ? null : path.value().utf8();
    }

    /** Returns the path of a znode that exists, from a key that ends with its alias. */
    static String longPathOf(Bytes key, KeyStore keys) {
        return Objects.requireNonNull(expand(key.utf8(), keys));
    }

    static Bytes node(String path) {
        return node(path, LongPaths::aliasOf);
    }

    static Bytes node(String path, UnaryOperator<String> aliases) {
        int slash = path.lastIndexOf('/');
        if (LongPaths.needsAlias(path)) {
            String parent = LongPaths.shorten(path.substring(0, Math.max(0, slash)), aliases);
            return Bytes.of(NODES + parent + "//" + aliases.apply(path));
        }
        return Bytes.of(
                slash < 0 || path.equals(ZnodePaths.ROOT)
                        ? NODES + (slash < 0 ? path : "")
                        : NODES + path.substring(0, slash) + "/" + path.substring(slash));
    }

    /** Returns the keys with the fields of the children. A name or an alias follows its start. */
    static KeyRange children(String path) {
        return KeyRange.prefix(Bytes.of(NODES + withSlash(LongPaths.shorten(path)) + "/"));
    }

    /**
     * Returns the keys with the fields of all znodes below this one. For a long path it also has
     * those below the other long paths of the same anchor.
     */
    static KeyRange below(String path) {
        String start = ZnodePaths.isLong(path) ? LongPaths.anchorOf(path) + "/" + LongPaths.MARK : withSlash(path);
        return KeyRange.prefix(Bytes.of(NODES + start));
    }

    private static String withSlash(String path) {
        return path.equals(ZnodePaths.ROOT) ? path : path + "/";
    }

    static Bytes empty(String shortened) {
        return Bytes.of(EMPTY + shortened);
    }

    static String shortenedOfEmpty(Bytes key) {
        return key.utf8().substring(EMPTY.length());
    }

    static Bytes deleted(String path) {
        return Bytes.of(DELETED + LongPaths.shorten(path));
    }

    static String pathOfDeleted(Bytes key) {
        return key.utf8().substring(DELETED.length());
    }

    /** Returns the key that a session of ZooKeeper has as long as it lives. */
    public static Bytes session(long session) {
        return Bytes.of(SESSIONS + Long.toHexString(session));
    }
}
