package io.murmuration.zookeeper.internal.server;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.znode.AccessList;
import io.murmuration.consensus.znode.Identity;
import io.murmuration.consensus.znode.Znode;
import io.murmuration.consensus.znode.ZnodeError;
import io.murmuration.consensus.znode.ZnodeListener.Change;
import io.murmuration.consensus.znode.ZnodePaths;
import io.murmuration.consensus.znode.ZnodeTable;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Answers the requests that this node's replica can answer alone, and sets their watches. */
final class Reads {

    /** The names of so many children or more are kept for the next client that asks. */
    private static final int MANY_CHILDREN = 1_000;

    /** The further parts of a {@code multiRead} fail after these bytes, or this effort: 0.1 s. */
    private static final int MULTI_BYTES = 8 << 20;

    private static final long MULTI_EFFORT = 2_000_000;

    /** Of reading and checking one entry of an access list. */
    private static final long ENTRY_EFFORT = 12;

    /** The zxid of an event that a client has missed. */
    private static final long UNKNOWN_ZXID = -1;

    /** The kinds that {@code removeWatches} means, by their numbers from 1. */
    private static final List<Integer> REMOVED =
            List.of(Watches.CHILDREN, Watches.DATA, Watches.ANY, Watches.PERSISTENT, Watches.RECURSIVE);

    /** The children of a znode in Jute. They are the same as long as its czxid and pzxid are. */
    private record Names(String path, long czxid, Znode.Children children, Bytes encoded) {}

    private final Connections connections;
    private final Watches watches;
    private final LongSupplier storeEffort;
    private final long maxKeptBytes;
    private @Nullable Names kept;
    private long listEffort;

    Reads(Connections connections, Watches watches, LongSupplier storeEffort, long maxKeptBytes) {
        this.connections = connections;
        this.watches = watches;
        this.storeEffort = storeEffort;
        this.maxKeptBytes = maxKeptBytes;
    }

    /** Returns a number that grows with the work of the store, and of checking access lists. */
    long effort() {
        return storeEffort.getAsLong() + listEffort;
    }

    private void allow(Znode znode, int rights, Connection connection) {
        listEffort += ENTRY_EFFORT * znode.acl().entries().size();
        znode.acl().check(rights, connection.shown);
    }

    /**
     * Writes the body of an answer.
     *
     * @throws ZnodeError.Thrown if the answer is an error; what was written is then to be dropped
     */
    void answer(int type, JuteReader in, Connection connection, ZnodeTable tree) {
        JuteWriter out = connection.out;
        switch (type) {
            case Types.EXISTS -> exists(in.text(), in.flag(), connection, tree);
            case Types.GET_DATA, Types.GET_CHILDREN, Types.GET_CHILDREN2 ->
                get(type, in.text(), in.flag(), connection, tree);
            case Types.GET_ACL ->
                acl(readable(in.text(), AccessList.READ | AccessList.ADMIN, connection, tree), connection);
            case Types.GET_ALL_CHILDREN_NUMBER -> {
                String path = orRoot(in.text());
                readable(path, AccessList.READ, connection, tree);
                out.i4((int) tree.countBelow(path));
            }
            case Types.MULTI_READ -> multi(in, connection, tree);
            case Types.GET_EPHEMERALS -> {
                String prefix = in.textOrEmpty();
                out.texts(tree.ephemerals(connection.session).stream()
                        .filter(path -> prefix.isBlank() || path.startsWith(prefix))
                        .toList());
            }
            case Types.ADD_WATCH -> {
                String path = in.text();
                int mode = in.i4();
                check(mode == 0 || mode == 1, ZnodeError.MARSHALLING);
                watches.add(connection, path, mode == 0 ? Watches.PERSISTENT : Watches.RECURSIVE);
                out.i4(0);
            }
            case Types.CHECK_WATCHES, Types.REMOVE_WATCHES ->
                remove(in.text(), in.i4(), type == Types.REMOVE_WATCHES, connection);
            case Types.WHO_AM_I -> {
                out.i4(connection.shown.size());
                connection.shown.forEach(each -> out.text(each.scheme()).text(userOf(each)));
            }
            // A ZooKeeper without SASL answers with no token.
            case Types.SASL -> out.buffer(null);
            case Types.RECONFIG -> throw ZnodeError.RECONFIG_DISABLED.exception();
            default -> throw ZnodeError.UNIMPLEMENTED.exception();
        }
    }

    /** The empty path is another name of the root, which clients with a chroot of / can send. */
    private static String orRoot(String path) {
        return path.isEmpty() ? ZnodePaths.ROOT : path;
    }

    private Znode readable(String path, int rights, Connection connection, ZnodeTable tree) {
        Znode znode = tree.find(orRoot(path));
        if (znode == null) {
            throw ZnodeError.NO_NODE.exception();
        }
        allow(znode, rights, connection);
        return znode;
    }

    private void exists(String path, boolean watch, Connection connection, ZnodeTable tree) {
        check(path.indexOf(0) < 0, ZnodeError.BAD_ARGUMENTS);
        Znode znode = tree.find(orRoot(path));
        if (znode != null) {
            allow(znode, AccessList.READ, connection);
        }
        if (watch) {
            watches.add(connection, path, Watches.DATA);
        }
        if (znode == null) {
            throw ZnodeError.NO_NODE.exception();
        }
        connection.out.stat(znode);
    }

    private void get(int type, String path, boolean watch, Connection connection, ZnodeTable tree) {
        Znode znode = readable(path, AccessList.READ, connection, tree);
        if (watch) {
            watches.add(connection, path, type == Types.GET_DATA ? Watches.DATA : Watches.CHILDREN);
        }
        if (type == Types.GET_DATA) {
            connection.out.buffer(tree.data(orRoot(path), znode));
        } else {
            children(orRoot(path), znode, connection.out, tree);
        }
        if (type != Types.GET_CHILDREN) {
            connection.out.stat(znode);
        }
    }

    private void children(String path, Znode znode, JuteWriter out, ZnodeTable tree) {
        out.i4(znode.children().count());
        if (znode.children().count() < MANY_CHILDREN) {
            tree.children(path, out::buffer);
            return;
        }
        Names names = kept;
        if (names == null
                || !names.path.equals(path)
                || names.czxid != znode.czxid()
                || !names.children.equals(znode.children())) {
            ByteQueue bytes = new ByteQueue(grown -> {});
            tree.children(path, new JuteWriter(bytes)::buffer);
            byte[] encoded = new byte[bytes.size()];
            bytes.peek().get(encoded);
            names = new Names(path, znode.czxid(), znode.children(), Bytes.wrap(encoded));
            kept = encoded.length <= maxKeptBytes ? names : null;
        }
        out.raw(names.encoded);
    }

    /** Only who may change an access list sees the hashes of its passwords. */
    private static void acl(Znode znode, Connection connection) {
        boolean seesHashes = znode.acl().allows(AccessList.ADMIN, connection.shown);
        connection.out.i4(znode.acl().entries().size());
        for (AccessList.Entry entry : znode.acl().entries()) {
            Identity identity = entry.identity();
            boolean hidden = !seesHashes && identity.scheme().equals(Identity.DIGEST);
            connection
                    .out
                    .i4(entry.rights())
                    .text(identity.scheme())
                    .text(hidden ? userOf(identity) + ":x" : identity.id());
        }
        connection.out.stat(znode);
    }

    private static String userOf(Identity identity) {
        String id = identity.id();
        return identity.scheme().equals(Identity.DIGEST) ? id.substring(0, id.indexOf(':')) : id;
    }

    private void multi(JuteReader in, Connection connection, ZnodeTable tree) {
        JuteWriter out = connection.out;
        long begun = effort();
        for (Integer type = in.part(); type != null; type = in.part()) {
            check(type == Types.GET_DATA || type == Types.GET_CHILDREN, ZnodeError.MARSHALLING);
            String path = in.text();
            in.flag();
            int before = out.size();
            try {
                if (before >= MULTI_BYTES || effort() - begun >= MULTI_EFFORT) {
                    connections.refused(connection, Refusal.MULTI_READ, "");
                    throw ZnodeError.NO_ROOM.exception();
                }
                out.part(type);
                get(type, path, false, connection, tree);
            } catch (ZnodeError.Thrown failed) {
                out.cut(before);
                out.failedPart(failed.error().code());
            }
        }
        out.endOfParts();
    }

    private void remove(String path, int type, boolean removes, Connection connection) {
        check(type >= 1 && type <= REMOVED.size(), ZnodeError.MARSHALLING);
        int kinds = REMOVED.get(type - 1);
        check((watches.kinds(connection, path) & kinds) != 0, ZnodeError.NO_WATCHER);
        if (removes) {
            watches.remove(connection, path, kinds);
        }
    }

    /**
     * Sets the watches of a client that comes back, and sends the events that it has missed.
     *
     * @throws ZnodeError.Thrown if the request is malformed, or there is no room for a watch
     */
    void setWatches(boolean withPersistent, JuteReader in, Connection connection, ZnodeTable tree) {
        long seen = in.i8();
        List<List<String>> lists = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            lists.add(i < 3 || withPersistent ? in.texts() : List.of());
        }
        for (String path : lists.get(0)) {
            Znode znode = tree.find(path);
            Change missed = znode == null ? Change.DELETED : znode.data().mzxid() > seen ? Change.DATA : null;
            resume(connection, path, Watches.DATA, missed);
        }
        for (String path : lists.get(1)) {
            resume(connection, path, Watches.DATA, tree.find(path) == null ? null : Change.CREATED);
        }
        for (String path : lists.get(2)) {
            Znode znode = tree.find(path);
            Change missed = znode == null ? Change.DELETED : znode.children().pzxid() > seen ? Change.CHILDREN : null;
            resume(connection, path, Watches.CHILDREN, missed);
        }
        lists.get(3).forEach(path -> watches.add(connection, path, Watches.PERSISTENT));
        lists.get(4).forEach(path -> watches.add(connection, path, Watches.RECURSIVE));
    }

    private void resume(Connection connection, String path, int kind, @Nullable Change missed) {
        if (missed == null) {
            watches.add(connection, path, kind);
        } else {
            watches.send(connection, missed, path, UNKNOWN_ZXID);
        }
    }

    private static void check(boolean holds, ZnodeError otherwise) {
        if (!holds) {
            throw otherwise.exception();
        }
    }
}
