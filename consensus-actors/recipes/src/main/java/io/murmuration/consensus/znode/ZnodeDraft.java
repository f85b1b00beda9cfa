package io.murmuration.consensus.znode;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.machine.Growth;
import io.murmuration.consensus.machine.KeyStore;
import io.murmuration.consensus.znode.ZnodeListener.Change;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The changes of one revision, before they are made. A transaction may change a znode several times
 * and then fail, whereas a key changes once in a revision and nothing can be undone.
 */
final class ZnodeDraft {

    private record Event(Change change, String path, AccessList acl) {}

    /** One znode; null stands for none. */
    private static final class Versions {
        final @Nullable Znode stored;

        @Nullable
        Znode now;

        /** Null while the data are those that are stored. */
        @Nullable
        Bytes data;

        boolean isChanged;

        Versions(@Nullable Znode stored) {
            this.stored = stored;
            now = stored;
        }
    }

    private final KeyStore keys;
    private final long zxid;
    private final Map<String, Versions> znodes = new LinkedHashMap<>();
    private final List<Event> events = new ArrayList<>();

    /** Hashes each long path once: one of a megabyte takes some ten milliseconds. */
    private final UnaryOperator<String> aliases;

    ZnodeDraft(KeyStore keys, long zxid) {
        this(keys, zxid, LongPaths::aliasOf);
    }

    ZnodeDraft(KeyStore keys, long zxid, UnaryOperator<String> aliasOf) {
        Map<String, String> known = new LinkedHashMap<>();
        aliases = path -> known.computeIfAbsent(path, aliasOf);
        this.keys = keys;
        this.zxid = zxid;
    }

    long zxid() {
        return zxid;
    }

    private Versions versions(String path) {
        return znodes.computeIfAbsent(path, first -> {
            KeyValue entry = keys.get(ZnodeKeys.node(path, aliases));
            return new Versions(entry == null ? null : Znode.of(entry));
        });
    }

    @Nullable
    Znode find(String path) {
        return versions(path).now;
    }

    /** @throws ZnodeError.Thrown if there is none */
    Znode get(String path) {
        Znode znode = find(path);
        if (znode == null) {
            throw ZnodeError.NO_NODE.exception();
        }
        return znode;
    }

    /** Sets the fields of a znode, and tells no watch. */
    void put(String path, @Nullable Znode znode) {
        Versions versions = versions(path);
        versions.now = znode;
        versions.isChanged = true;
    }

    /** Sets its data, too. */
    void put(String path, Znode znode, @Nullable Bytes data) {
        put(path, znode);
        versions(path).data = data == null ? Bytes.EMPTY : data;
    }

    void setData(String path, Znode znode, @Nullable Bytes data) {
        put(path, znode, data);
        events.add(new Event(Change.DATA, path, znode.acl()));
    }

    /** Adds a child to a znode that exists. */
    void create(String path, Znode znode, @Nullable Bytes data) {
        put(path, znode, data);
        events.add(new Event(Change.CREATED, path, znode.acl()));
        countChild(ZnodePaths.parentOf(path), 1);
    }

    /** Deletes a znode that exists and has no children. */
    void delete(String path) {
        events.add(new Event(Change.DELETED, path, get(path).acl()));
        put(path, null);
        countChild(ZnodePaths.parentOf(path), -1);
    }

    private void countChild(String path, int sign) {
        Znode parent = get(path);
        Znode.Children before = parent.children();
        put(path, parent.with(new Znode.Children(zxid, before.created() + Math.max(0, sign), before.count() + sign)));
        events.add(new Event(Change.CHILDREN, path, parent.acl()));
    }

    /** @throws CoordinationException if the store has no room for the changes */
    void reserve() {
        long bytes = 0;
        for (Map.Entry<String, Versions> each : znodes.entrySet()) {
            Versions versions = each.getValue();
            bytes += sizeBytes(each.getKey(), versions.now) - sizeBytes(each.getKey(), versions.stored);
        }
        keys.reserve(0, bytes);
    }

    /** Returns about what the quota counts, and no more than the leader has allowed for. */
    private static long sizeBytes(String path, @Nullable Znode znode) {
        if (znode == null) {
            return 0;
        }
        long ofPath = ZnodePaths.isLong(path) ? Growth.OVERHEAD_BYTES + path.length() : 0;
        long ofKeys =
                2 * (Growth.OVERHEAD_BYTES + LongPaths.asLongAsShortened(path).length());
        return ofPath + ofKeys + znode.acl().sizeBytes() + znode.dataLength();
    }

    /** Returns the containers that these changes leave without children, with their fields. */
    Map<String, Znode> leftEmpty() {
        Map<String, Znode> empty = new LinkedHashMap<>();
        znodes.forEach((path, versions) -> {
            if (versions.isChanged && versions.now != null && versions.now.isLeftEmpty()) {
                empty.put(path, versions.now);
            }
        });
        return empty;
    }

    /** Changes the keys, and tells the listener. Returns whether any key has changed. */
    boolean commit(ZnodeListener listener) {
        boolean any = false;
        for (Map.Entry<String, Versions> each : znodes.entrySet()) {
            if (each.getValue().isChanged) {
                commit(each.getKey(), each.getValue());
                any = true;
            }
        }

        for (Event event : events) {
            listener.changed(event.change, event.path, event.acl, zxid);
        }
        return any;
    }

    private void commit(String path, Versions versions) {
        Znode now = versions.now;
        if (now == null && ZnodePaths.isLong(path)) {
            keys.delete(ZnodeKeys.path(path, aliases));
        } else if (versions.stored == null && ZnodePaths.isLong(path)) {
            keys.put(ZnodeKeys.path(path, aliases), Bytes.of(path), 0);
        }
        if (now == null) {
            keys.delete(ZnodeKeys.node(path, aliases));
            keys.delete(ZnodeKeys.data(path, aliases));
            return;
        }
        keys.put(ZnodeKeys.node(path, aliases), now.encode(), now.owner());
        if (versions.data != null) {
            keys.put(ZnodeKeys.data(path, aliases), versions.data, now.owner());
        }
    }
}
