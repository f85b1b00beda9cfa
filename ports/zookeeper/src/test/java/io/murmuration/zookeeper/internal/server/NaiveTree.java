package io.murmuration.zookeeper.internal.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.znode.AccessList;
import io.murmuration.consensus.znode.Identity;
import io.murmuration.consensus.znode.Znode;
import io.murmuration.consensus.znode.ZnodeError;
import io.murmuration.consensus.znode.ZnodeListener.Change;
import io.murmuration.consensus.znode.ZnodeOp;
import io.murmuration.consensus.znode.ZnodePaths;
import io.murmuration.consensus.znode.ZnodeTable;
import io.murmuration.zookeeper.internal.server.TestClient.Stat;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeMap;

/** ZooKeeper's tree, written to be obviously right. A change gives a new tree. */
final class NaiveTree {
    /** Lets everybody read and change the list, and no more. */
    static final AccessList CLOSED =
            new AccessList(List.of(new AccessList.Entry(AccessList.READ | AccessList.ADMIN, Identity.ANYONE)));

    record Event(Change change, String path) {}

    /** @param results as {@link #describe} and {@link #failure} give them */
    record Done(NaiveTree tree, List<String> results, List<Event> events) {}

    private static final class Entry implements Cloneable {
        Bytes data = Bytes.EMPTY;
        AccessList acl = AccessList.OPEN;
        long czxid;
        long mzxid;
        long pzxid;
        long owner;
        int version;
        int cversion;
        int aversion;
        int created;
        boolean isContainer;

        @Override
        public Entry clone() {
            try {
                return (Entry) super.clone();
            } catch (CloneNotSupportedException e) {
                throw new AssertionError(e);
            }
        }
    }

    private final TreeMap<String, Entry> entries = new TreeMap<>();

    /** The events of the change that has made this tree. */
    private final List<Event> events = new ArrayList<>();

    static NaiveTree planted() {
        NaiveTree tree = new NaiveTree();
        ZnodePaths.FIXED.forEach(path -> tree.entries.put(path, new Entry()));
        // As in a new ZooKeeper, whose own znodes do not count as created.
        tree.entries.forEach(
                (path, entry) -> entry.cversion = -tree.children(path).size());
        return tree;
    }

    private NaiveTree copy() {
        NaiveTree copy = new NaiveTree();
        entries.forEach((path, entry) -> copy.entries.put(path, entry.clone()));
        return copy;
    }

    static List<String> failure(int code, int part) {
        return List.of("error " + code + " in part " + part);
    }

    /** Returns what a client learns of an operation that has succeeded. */
    static String describe(ZnodeOp op, String path, Stat stat) {
        return op instanceof ZnodeOp.Delete || op instanceof ZnodeOp.Check ? "done" : path + " " + stat;
    }

    Done apply(List<ZnodeOp> ops, long session, long zxid) {
        NaiveTree next = copy();
        List<String> results = new ArrayList<>();
        try {
            for (ZnodeOp op : ops) {
                String path = next.apply(op, session, zxid);
                results.add(describe(op, path, next.stat(path)));
            }
        } catch (ZnodeError.Thrown failed) {
            return new Done(this, failure(failed.error().code(), results.size()), List.of());
        }
        return new Done(next, results, next.events);
    }

    private String apply(ZnodeOp op, long session, long zxid) {
        if (op instanceof ZnodeOp.Create create) {
            return create(create, session, zxid);
        } else if (op instanceof ZnodeOp.Delete delete) {
            open(parentOf(delete.path()));
            checkVersion(get(delete.path()).version, delete.version());
            check(children(delete.path()).isEmpty(), ZnodeError.NOT_EMPTY);
            remove(delete.path(), zxid);
            return delete.path();
        } else if (op instanceof ZnodeOp.SetData set) {
            Entry entry = open(set.path());
            checkVersion(entry.version++, set.version());
            entry.data = set.data();
            entry.mzxid = zxid;
            events.add(new Event(Change.DATA, set.path()));
            return set.path();
        } else if (op instanceof ZnodeOp.SetAcl set) {
            checkVersion(get(set.path()).aversion++, set.version());
            get(set.path()).acl = set.acl();
            return set.path();
        }
        ZnodeOp.Check check = (ZnodeOp.Check) op;
        checkVersion(get(check.path()).version, check.version());
        return check.path();
    }

    private String create(ZnodeOp.Create create, long session, long zxid) {
        Entry parent = open(parentOf(create.path()));
        String path =
                create.path() + (create.isSequential() ? String.format(Locale.ROOT, "%010d", parent.created) : "");
        check(!entries.containsKey(path), ZnodeError.NODE_EXISTS);
        check(parent.owner == 0, ZnodeError.NO_CHILDREN_FOR_EPHEMERALS);
        Entry entry = new Entry();
        entry.data = create.data();
        entry.czxid = zxid;
        entry.mzxid = zxid;
        entry.pzxid = zxid;
        entry.owner = create.kind() == ZnodeOp.Kind.EPHEMERAL ? session : 0;
        entry.isContainer = create.kind() == ZnodeOp.Kind.CONTAINER;
        entries.put(path, entry);
        parent.created++;
        childChanged(Change.CREATED, path, zxid);
        return path;
    }

    private void remove(String path, long zxid) {
        entries.remove(path);
        childChanged(Change.DELETED, path, zxid);
    }

    private void childChanged(Change change, String path, long zxid) {
        get(parentOf(path)).cversion++;
        get(parentOf(path)).pzxid = zxid;
        events.add(new Event(change, path));
        events.add(new Event(Change.CHILDREN, parentOf(path)));
    }

    /** Deletes znodes that no client has asked to delete. */
    Done without(List<String> paths, long zxid) {
        NaiveTree next = copy();
        paths.forEach(path -> next.remove(path, zxid));
        return new Done(next, List.of(), next.events);
    }

    List<String> paths() {
        return List.copyOf(entries.keySet());
    }

    List<String> ephemerals(Set<Long> sessions) {
        return paths().stream()
                .filter(path -> sessions.contains(get(path).owner))
                .toList();
    }

    boolean isLeftEmpty(String path) {
        return get(path).isContainer && get(path).created > 0 && children(path).isEmpty();
    }

    Bytes data(String path) {
        return get(path).data;
    }

    List<String> children(String path) {
        return entries.keySet().stream()
                .filter(each -> !each.equals("/") && parentOf(each).equals(path))
                .map(each -> each.substring(each.lastIndexOf('/') + 1))
                .toList();
    }

    /** Returns null if there is no such znode. */
    Stat stat(String path) {
        Entry at = entries.get(path);
        if (at == null) {
            return null;
        }
        int length = at.data == null ? 0 : at.data.size();
        return new Stat(
                at.czxid,
                at.mzxid,
                at.version,
                at.cversion,
                at.owner,
                length,
                children(path).size(),
                at.pzxid);
    }

    static Stat statOf(Znode znode) {
        ByteQueue bytes = new ByteQueue(grown -> {});
        new JuteWriter(bytes).stat(znode);
        return Stat.read(new JuteReader(bytes.peek()));
    }

    void assertSameAs(ZnodeTable table) {
        assertThat(table.countBelow("/")).as("znodes below the root").isEqualTo(entries.size() - 1);
        entries.forEach((path, entry) -> {
            Znode znode = table.find(path);
            assertThat(znode).as(path).isNotNull();
            List<String> names = new ArrayList<>();
            table.children(path, name -> names.add(name.utf8()));
            names.sort(null);
            assertThat(Arrays.asList(statOf(znode), table.data(path, znode), names))
                    .as(path)
                    .isEqualTo(Arrays.asList(stat(path), entry.data, children(path)));
            if (!path.equals("/zookeeper/config")) {
                assertThat(List.of(znode.acl(), znode.aversion()))
                        .as(path)
                        .isEqualTo(List.of(entry.acl, entry.aversion));
            }
        });
    }

    private static String parentOf(String path) {
        return path.substring(0, Math.max(1, path.lastIndexOf('/')));
    }

    private Entry get(String path) {
        check(entries.containsKey(path), ZnodeError.NO_NODE);
        return entries.get(path);
    }

    private Entry open(String path) {
        check(get(path).acl.equals(AccessList.OPEN), ZnodeError.NO_AUTH);
        return get(path);
    }

    private static void checkVersion(int version, int expected) {
        check(expected == -1 || expected == version, ZnodeError.BAD_VERSION);
    }

    private static void check(boolean holds, ZnodeError otherwise) {
        if (!holds) {
            throw otherwise.exception();
        }
    }
}
