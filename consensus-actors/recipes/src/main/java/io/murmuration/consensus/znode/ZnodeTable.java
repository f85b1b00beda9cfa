package io.murmuration.consensus.znode;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.command.Limits;
import io.murmuration.consensus.command.Output;
import io.murmuration.consensus.machine.Applied;
import io.murmuration.consensus.machine.KeyStore;
import io.murmuration.consensus.znode.ZnodeListener.Outcome;
import io.murmuration.consensus.znode.ZnodeListener.Result;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * ZooKeeper's tree in a store. A zxid is a revision of the store plus the offset of an import, and
 * a session is one of its leases. Single-threaded: the port reads the tree on the thread of the
 * replica, between two commands.
 */
public final class ZnodeTable {

    /** Ephemeral znodes of one session, which all go at one revision. */
    public static final int MAX_EPHEMERALS = Limits.DELETIONS;

    /** The longest time-out that a port gives by default. */
    public static final int USUAL_TIMEOUT_MILLIS = 40_000;

    private static final String USAGE = "/zookeeper_stats";
    private static final String LIMITS = "/zookeeper_limits";
    private static final AccessList READ_ONLY =
            new AccessList(List.of(new AccessList.Entry(AccessList.READ, Identity.ANYONE)));

    private final KeyStore keys;
    private final ZnodeListener listener;
    private final EmptyContainers containers;
    private final ZnodeImport imports;

    /** The log time at which a recovered tree opens; {@link Long#MAX_VALUE} = it is open. */
    private long opensNanos;

    public ZnodeTable(KeyStore keys, ZnodeListener listener) {
        this.keys = keys;
        this.listener = listener;
        containers = new EmptyContainers(keys);
        imports = new ZnodeImport(keys, this::plant);
        KeyValue closed = keys.get(ZnodeKeys.CLOSED);
        opensNanos = closed == null
                ? Long.MAX_VALUE
                : ByteBuffer.wrap(closed.value().toArray()).getLong();
    }

    /**
     * Takes no clients before this log time. A client whose node has vanished relies on its locks
     * for its time-out. These may be newer than a restored state, so keeping its ephemeral znodes
     * would not be enough.
     *
     * @param unknownSince the log time from which it waits for sessions whose time-out it does not
     *     know; empty if it knows them all. A port that allows longer ones prolongs that wait
     */
    public void close(long untilLogNanos, OptionalLong unknownSince) {
        opensNanos = untilLogNanos;
        Output value = new Output(2 * Long.BYTES).i8(opensNanos);
        unknownSince.ifPresent(value::i8);
        keys.put(ZnodeKeys.CLOSED, value.toValue(), 0);
    }

    /** Takes clients again. */
    public void open() {
        opensNanos = Long.MAX_VALUE;
        keys.delete(ZnodeKeys.CLOSED);
    }

    /** Returns the log time at which the tree opens; 0 = it is open. */
    public long closedUntil() {
        return isClosed() ? opensNanos : 0;
    }

    /** Returns the longest time-out that a session may have had, also one that is not known. */
    public int longestTimeoutMillis() {
        KeyValue longest = keys.get(ZnodeKeys.LONGEST_TIMEOUT);
        return longest == null
                ? USUAL_TIMEOUT_MILLIS
                : ByteBuffer.wrap(longest.value().toArray()).getInt();
    }

    void allow(int timeoutMillis) {
        if (timeoutMillis <= longestTimeoutMillis()) {
            return;
        }
        Bytes longest = new Output(Integer.BYTES).i4(timeoutMillis).toValue();
        keys.put(ZnodeKeys.LONGEST_TIMEOUT, longest, 0);
        // The former cluster may have got the same setting after its backup.
        KeyValue closed = keys.get(ZnodeKeys.CLOSED);
        if (closed != null && closed.value().size() > Long.BYTES) {
            long since = ByteBuffer.wrap(closed.value().toArray()).getLong(Long.BYTES);
            close(Math.max(opensNanos, since + timeoutMillis * 1_000_000L), OptionalLong.of(since));
        }
    }

    /** Returns whether the tree has had a client, or a port that allows long time-outs. */
    public boolean isUsed() {
        return keys.count(ZnodeKeys.ALL) > 0;
    }

    /** Returns whether clients of a former cluster may still rely on their sessions. */
    public boolean isClosed() {
        return opensNanos != Long.MAX_VALUE;
    }

    /** Returns the zxid of the last change that this replica has applied. */
    public long zxid() {
        return keys.revision() + imports.zxidOffset();
    }

    /** Returns whether an import has begun and not finished. The tree takes no session then. */
    public boolean isImporting() {
        return imports.isUnfinished();
    }

    ZnodeImport imports() {
        return imports;
    }

    private ZnodeDraft draft() {
        return new ZnodeDraft(keys, zxid() + 1);
    }

    void attach(ZnodeRequest.Attach request) {
        Bytes key = ZnodeKeys.session(request.session());
        KeyValue known = keys.get(key);
        boolean fits = known == null
                ? request.isNew() && keys.isLive(request.session())
                : known.value().startsWith(request.passwordHash());
        if (!fits || isImporting()) {
            listener.applied(request, new Outcome(zxid(), List.of(), ZnodeError.SESSION_EXPIRED));
            return;
        }
        if (stored(ZnodePaths.ROOT) == null) {
            plant();
        }
        Output value = new Output(request.passwordHash().size() + Long.BYTES);
        keys.put(
                key,
                value.bytes(request.passwordHash()).i8(request.connection()).toValue(),
                request.session());
        listener.applied(request, new Outcome(zxid() + 1, List.of(), null));
    }

    /** Creates the znodes that a new ZooKeeper has, with the fields that they have there. */
    private void plant() {
        ZnodeDraft draft = draft();
        for (String path : ZnodePaths.FIXED) {
            int children = path.equals(ZnodePaths.ROOT) ? 1 : path.equals(ZnodePaths.SYSTEM) ? 2 : 0;
            boolean isConfig = path.equals(ZnodePaths.CONFIG);
            Znode znode = new Znode(
                    0,
                    0,
                    new Znode.Data(0, 0, 0, 0),
                    new Znode.Children(0, 0, children),
                    isConfig ? -1 : 0,
                    isConfig ? READ_ONLY : AccessList.OPEN,
                    0,
                    false);
            draft.put(path, znode, Bytes.EMPTY);
        }
        draft.commit(listener);
    }

    void write(Applied at, ZnodeRequest.Write request) {
        List<Result> results = new ArrayList<>(request.ops().size());
        ZnodeDraft draft = draft();
        ZnodeError error = null;
        try {
            checkConnection(request);
            ZnodeWrite write =
                    new ZnodeWrite(draft, at, request, countEphemerals(request.session()), containers.deleted);
            for (ZnodeOp op : request.ops()) {
                results.add(write.apply(op));
            }
            draft.reserve();
        } catch (ZnodeError.Thrown failed) {
            error = failed.error();
        } catch (CoordinationException full) {
            results.clear();
            error = ZnodeError.NO_ROOM;
        }
        boolean changed = error == null && commit(draft, at);
        listener.applied(request, new Outcome(changed ? draft.zxid() : zxid(), results, error));
    }

    /** A write that a client has given up must not overtake those of its next connection. */
    private void checkConnection(ZnodeRequest request) {
        KeyValue session = keys.get(ZnodeKeys.session(request.session()));
        if (session == null) {
            throw ZnodeError.SESSION_EXPIRED.exception();
        }
        Bytes value = session.value();
        if (ByteBuffer.wrap(value.toArray()).getLong(value.size() - Long.BYTES) != request.connection()) {
            throw ZnodeError.SESSION_MOVED.exception();
        }
    }

    private boolean commit(ZnodeDraft draft, Applied at) {
        containers.note(draft, at);
        return draft.commit(listener);
    }

    /** Deletes these keys of sessions that have ended, and changes the parents of their znodes. */
    public void sessionsEnded(Applied at, List<Bytes> bound) {
        ZnodeDraft draft = draft();
        List<Long> sessions = new ArrayList<>();
        for (Bytes key : bound) {
            KeyValue session = ZnodeKeys.isSession(key) ? keys.get(key) : null;
            if (session != null) {
                sessions.add(session.session());
                keys.delete(key);
            } else if (ZnodeKeys.isData(key)) {
                draft.delete(ZnodeKeys.pathOfData(key, keys));
            }
        }
        commit(draft, at);
        sessions.forEach(session -> listener.sessionEnded(session, draft.zxid()));
    }

    /** Returns the log time at which {@link #elapsed} has work; {@link Long#MAX_VALUE} = never. */
    public long dueNanos() {
        return Math.min(containers.dueNanos(), opensNanos);
    }

    /** Deletes the containers that have stayed empty, and opens a recovered tree. */
    public void elapsed(Applied at) {
        if (opensNanos <= at.logNanos()) {
            open();
        }
        ZnodeDraft draft = draft();
        containers.elapsed(draft, at);
        draft.commit(listener);
    }

    @Nullable
    Znode stored(String path) {
        KeyValue entry = keys.get(ZnodeKeys.node(path));
        return entry == null ? null : Znode.of(entry);
    }

    /** Returns the fields of a znode; null if there is none. */
    public @Nullable Znode find(String path) {
        Znode znode = stored(path);
        Bytes usage = znode == null ? null : usage(path);
        if (znode == null || usage == null) {
            return znode;
        }
        Znode.Data data = znode.data();
        return znode.with(new Znode.Data(data.mzxid(), data.mtime(), data.version(), usage.size()));
    }

    /** Returns the data of a znode that {@link #find} has returned. */
    public @Nullable Bytes data(String path, Znode znode) {
        if (znode.data().length() < 0) {
            return null;
        }
        Bytes usage = usage(path);
        KeyValue entry = usage == null ? keys.get(ZnodeKeys.data(path)) : null;
        return entry == null ? usage : entry.value();
    }

    /**
     * Returns what is used of a quota, if this znode is the one that shows it. It is counted when
     * it is read, so that quotas cost writes nothing.
     */
    private @Nullable Bytes usage(String path) {
        if (!path.endsWith(USAGE) || !path.startsWith(ZnodePaths.QUOTAS + "/")) {
            return null;
        }
        String quota = ZnodePaths.parentOf(path);
        if (stored(quota + LIMITS) == null) {
            return null;
        }
        String counted = quota.substring(ZnodePaths.QUOTAS.length());
        Znode top = stored(counted);
        long[] bytes = {top == null ? 0 : top.dataLength()};
        scanBelow(counted, entry -> bytes[0] += Znode.of(entry).dataLength());
        return Bytes.of("count=" + (top == null ? 0 : 1 + countBelow(counted)) + ",bytes=" + bytes[0]);
    }

    /** Passes the names of a znode's children in UTF-8. */
    public void children(String path, Consumer<Bytes> names) {
        KeyRange range = ZnodeKeys.children(path);
        int from = range.from().size();
        int name = path.equals(ZnodePaths.ROOT) ? 1 : path.length() + 1;
        keys.scan(range, entry -> {
            byte[] key = entry.key().toArray();
            names.accept(
                    key[from] == LongPaths.MARK
                            ? Bytes.of(ZnodeKeys.longPathOf(entry.key(), keys).substring(name))
                            : Bytes.wrap(Arrays.copyOfRange(key, from, key.length)));
            return true;
        });
    }

    /** Returns the number of all znodes below one. Only below a long path it visits each. */
    public long countBelow(String path) {
        if (!ZnodePaths.isLong(path)) {
            return keys.count(ZnodeKeys.below(path));
        }
        long[] count = {0};
        scanBelow(path, entry -> count[0]++);
        return count[0];
    }

    private void scanBelow(String path, Consumer<KeyValue> visitor) {
        boolean isExact = !ZnodePaths.isLong(path);
        String start = path + "/";
        keys.scan(ZnodeKeys.below(path), entry -> {
            if (isExact || ZnodeKeys.longPathOf(entry.key(), keys).startsWith(start)) {
                visitor.accept(entry);
            }
            return true;
        });
    }

    /** Returns the paths of a session's ephemeral znodes. */
    public List<String> ephemerals(long session) {
        return keys.boundTo(session).stream()
                .filter(ZnodeKeys::isData)
                .map(key -> ZnodeKeys.pathOfData(key, keys))
                .toList();
    }

    /** Returns the number of a session's ephemeral znodes. */
    public int countEphemerals(long session) {
        // A session has one key of its own, two for each ephemeral znode, and any that were put
        // with it as their lease.
        SortedSet<Bytes> bound = keys.boundTo(session);
        int others = bound.headSet(ZnodeKeys.ALL.from()).size()
                + bound.tailSet(Objects.requireNonNull(ZnodeKeys.ALL.to())).size();
        return (bound.size() - others) / 2;
    }

    /** Returns the sessions of all clients of ZooKeeper in the cluster. */
    public List<Long> sessions() {
        return keys.all(ZnodeKeys.ALL_SESSIONS).stream().map(KeyValue::session).toList();
    }
}
