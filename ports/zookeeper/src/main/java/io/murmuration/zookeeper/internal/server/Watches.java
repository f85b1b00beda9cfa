package io.murmuration.zookeeper.internal.server;

import io.murmuration.consensus.znode.AccessList;
import io.murmuration.consensus.znode.ZnodeError;
import io.murmuration.consensus.znode.ZnodeListener.Change;
import io.murmuration.consensus.znode.ZnodePaths;
import io.murmuration.zookeeper.internal.server.Connection.Stage;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The watches of a server's connections. The kinds that one has at a path are a sum of bits.
 *
 * <p>New watches have one share of the heap. What returning clients bring along does not count
 * there, and all watches together have two shares: that is the room for a node that fails.
 */
final class Watches {

    /** Once, when the znode is created, changed or deleted. */
    static final int DATA = 1;

    /** Once, when a child or the znode itself comes or goes. */
    static final int CHILDREN = 2;

    /** Both, again and again. */
    static final int PERSISTENT = 4;

    /** As {@link #DATA}, again and again, for all znodes below it too. */
    static final int RECURSIVE = 8;

    static final int ANY = DATA | CHILDREN | PERSISTENT | RECURSIVE;

    /** The heap that a connection's watches at one path take, without the path. */
    private static final int ENTRY_BYTES = 300;

    private static final int CONNECTED = 3;

    private final Connections connections;
    private final long maxBytes;
    private final Map<String, Map<Connection, Integer>> byPath = new HashMap<>();
    private long heapBytes;
    private long newBytes;
    private int count;
    private int recursive;
    private long changes;

    Watches(Connections connections, long maxBytes) {
        this.connections = connections;
        this.maxBytes = maxBytes;
    }

    int count() {
        return count;
    }

    int countPaths() {
        return byPath.size();
    }

    /** @throws ZnodeError.Thrown if the watches take their whole share of the heap */
    void add(Connection connection, String path, int kind) {
        int before = kinds(connection, path);
        if (before == 0) {
            long bytes = bytesOf(path);
            boolean isNew = !connection.isReturning && connection.watchBytes + bytes > connection.broughtBytes;
            if (heapBytes + bytes > 2 * maxBytes || (isNew && newBytes + bytes > maxBytes)) {
                connections.refused(connection, Refusal.WATCH, "");
                throw ZnodeError.NO_ROOM.exception();
            }
            grown(connection, bytes);
            connection.watched.add(path);
        }
        byPath.computeIfAbsent(path, first -> new LinkedHashMap<>(2)).put(connection, before | kind);
        counted(before, before | kind);
    }

    private void grown(Connection connection, long bytes) {
        heapBytes += bytes;
        newBytes -= Math.max(0, connection.watchBytes - connection.broughtBytes);
        connection.watchBytes += bytes;
        if (connection.isReturning) {
            connection.broughtBytes = Math.max(connection.broughtBytes, connection.watchBytes);
        }
        newBytes += Math.max(0, connection.watchBytes - connection.broughtBytes);
    }

    private static long bytesOf(String path) {
        return ENTRY_BYTES + 2L * path.length();
    }

    private void counted(int before, int after) {
        count += Integer.bitCount(after) - Integer.bitCount(before);
        recursive += Integer.bitCount(after & RECURSIVE) - Integer.bitCount(before & RECURSIVE);
    }

    int kinds(Connection connection, String path) {
        Map<Connection, Integer> watchers = byPath.get(path);
        return watchers == null ? 0 : watchers.getOrDefault(connection, 0);
    }

    void remove(Connection connection, String path, int kinds) {
        Map<Connection, Integer> watchers = byPath.get(path);
        Integer before = watchers == null ? null : watchers.get(connection);
        if (watchers == null || before == null) {
            return;
        }
        if (keeps(connection, path, before, kinds)) {
            watchers.put(connection, before & ~kinds);
        } else {
            watchers.remove(connection);
        }
        if (watchers.isEmpty()) {
            byPath.remove(path);
        }
    }

    /** Counts the removal of some kinds; returns whether the connection has others at the path. */
    private boolean keeps(Connection connection, String path, int before, int removed) {
        counted(before, before & ~removed);
        if ((before & ~removed) != 0) {
            return true;
        }
        connection.watched.remove(path);
        grown(connection, -bytesOf(path));
        return false;
    }

    void removeAll(Connection connection) {
        while (!connection.watched.isEmpty()) {
            remove(connection, connection.watched.iterator().next(), ANY);
        }
    }

    /** Sends the events of a change, one to each connection that watches and may read the znode. */
    void fire(Change change, String path, AccessList acl, long zxid) {
        if (count == 0) {
            return;
        }
        changes++;
        Event event = new Event(change, path, acl, zxid);
        int once = change == Change.DELETED ? DATA | CHILDREN : change == Change.CHILDREN ? CHILDREN : DATA;
        boolean goesUp = change != Change.CHILDREN;
        fire(event, path, once | PERSISTENT | (goesUp ? RECURSIVE : 0), once);
        String above = path;
        while (goesUp && recursive > 0 && !above.equals(ZnodePaths.ROOT)) {
            above = ZnodePaths.parentOf(above);
            fire(event, above, RECURSIVE, 0);
        }
    }

    private record Event(Change change, String path, AccessList acl, long zxid) {}

    private void fire(Event event, String watched, int kinds, int once) {
        Map<Connection, Integer> watchers = byPath.get(watched);
        if (watchers == null) {
            return;
        }
        for (Iterator<Map.Entry<Connection, Integer>> all = watchers.entrySet().iterator(); all.hasNext(); ) {
            Map.Entry<Connection, Integer> watch = all.next();
            Connection connection = watch.getKey();
            int has = watch.getValue();
            if ((has & kinds) != 0 && connection.lastChange != changes && connection.mayRead(event.acl)) {
                connection.lastChange = changes;
                send(connection, event.change, event.path, event.zxid);
            }
            if (keeps(connection, watched, has, once)) {
                watch.setValue(has & ~once);
            } else {
                all.remove();
            }
        }
        if (watchers.isEmpty()) {
            byPath.remove(watched);
        }
    }

    void send(Connection connection, Change change, String path, long zxid) {
        if (connection.stage != Stage.OPEN && connection.stage != Stage.ENDING) {
            return;
        }
        int type = switch (change) {
            case CREATED -> 1;
            case DELETED -> 2;
            case DATA -> 3;
            case CHILDREN -> 4;
        };
        connection
                .out
                .begin(Types.EVENT_XID, zxid, null)
                .i4(type)
                .i4(CONNECTED)
                .text(path)
                .end();
        connections.wake(connection);
        connections.fit();
    }
}
