package io.murmuration.consensus.group;

import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.exchange.Response;
import io.murmuration.consensus.exchange.WatchService;
import io.murmuration.consensus.machine.Chunks;
import io.murmuration.consensus.raft.Configuration;
import io.murmuration.consensus.raft.LogStoreException;
import io.murmuration.consensus.raft.MemoryLog;
import io.murmuration.consensus.raft.RaftMessage;
import io.murmuration.consensus.raft.RaftMessage.InstallSnapshot;
import io.murmuration.consensus.raft.RaftSettings;
import io.murmuration.consensus.raft.Ready.StorageAppend;
import io.murmuration.consensus.raft.Role;
import io.murmuration.consensus.raft.SnapshotMeta;
import java.io.Serial;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** One replica with its disk, its outgoing messages and its clients' responses. */
final class Node implements GroupEffects {

    static final long CLIENT = 7;

    final long id;
    final List<GroupEvent> events = new ArrayList<>();
    final ArrayDeque<RaftMessage> outbox = new ArrayDeque<>();
    private final Cluster cluster;
    private GroupSettings settings;
    private final MemoryLog log;
    private final TreeMap<Long, List<byte[]>> snapshots = new TreeMap<>();
    /** Snapshots received from other replicas: the log may start after them at the next start. */
    private final ArrayDeque<SnapshotMeta> arrived = new ArrayDeque<>();

    private final TreeMap<Long, List<Response>> answers = new TreeMap<>();
    private final ArrayDeque<StorageAppend> writes = new ArrayDeque<>();
    CounterMachine machine = new CounterMachine();
    GroupReplica replica;

    @Nullable
    String stopReason;
    /** The error of every write, if the disk has failed. */
    @Nullable
    String diskFailure;

    /** Whether the replica's own snapshots stay incomplete. */
    boolean snapshotsStall;

    boolean snapshotsFail;

    private @Nullable SnapshotMeta stalledSnapshot;

    /** How many of the next snapshots of a leader do not arrive. */
    int refusesSnapshots;

    Runnable atSnapshot = () -> {};

    /** Whether its own snapshots leave the log as it is. */
    boolean keepsLog;
    /** Whether writes and snapshots stall. */
    boolean diskStalls;

    /** The maximum number of responses in one turn. */
    int mostAnswersInTurn;

    private int answersInTurn;

    private int lives;
    private Permit permit = Permit.ALWAYS;

    /** How often watchers were told to open their watches at another replica. */
    int movedWatches;

    long snapshotsTaken;
    /** The size that it reports of each snapshot. */
    long snapshotBytes;
    /** The index up to which the replica has asked to cut the log. */
    long compactedUpTo;

    private final class NoWatches implements WatchService {

        @Override
        public void open(long origin, Request.OpenWatch request) {}

        @Override
        public void ack(long origin, Request.AckWatch request) {}

        @Override
        public void cancel(long origin, Request.CancelWatch request) {}

        @Override
        public void closed(long origin) {}

        @Override
        public void applied() {}

        @Override
        public void tick() {}

        @Override
        public void moveAway(String why) {
            movedWatches++;
        }
    }

    private static final class DiskFailure extends LogStoreException {

        @Serial
        private static final long serialVersionUID = 1;

        DiskFailure(String message) {
            super(message, null);
        }
    }

    private Node(Cluster cluster, GroupSettings settings, MemoryLog log) {
        this.cluster = cluster;
        this.settings = settings;
        this.log = log;
        id = settings.self().replica();
        machine.successor = next -> machine = next;
        replica = new GroupReplica(settings, machine, new NoWatches(), log, this);
    }

    static Node founder(Cluster cluster, GroupSettings settings, Configuration founders, List<ReplicaAddress> all) {
        Node node = new Node(cluster, settings, new MemoryLog(new SnapshotMeta(1, 1, founders)));
        node.snapshots.put(1L, drain(GroupReplica.initialSnapshot(all, settings.limits())));
        node.start();
        return node;
    }

    static Node newcomer(Cluster cluster, GroupSettings settings) {
        Node node = new Node(cluster, settings, new MemoryLog(Configuration.EMPTY));
        node.start();
        return node;
    }

    static GroupSettings settings(ReplicaAddress self, int expected, GroupSettings.Limits limits) {
        RaftSettings raft = RaftSettings.of(self.replica());
        return new GroupSettings(GroupSettings.STORE, 99, self, expected, raft, Cluster.TICK_NANOS, limits);
    }

    /** Restarts the process with a release that supports feature levels up to {@code level}. */
    void restartAt(int level) {
        settings = settings(settings.self().atLevel(level), settings.expectedVoters(), settings.limits());
        restart();
    }

    /** Restarts the process with another heap. */
    void restartWith(GroupSettings.Heap heap) {
        settings = new GroupSettings(
                settings.group(),
                settings.clusterId(),
                settings.self(),
                settings.expectedVoters(),
                settings.raft(),
                settings.tickNanos(),
                settings.limits(),
                heap);
        restart();
    }

    ReplicaAddress self() {
        return settings.self();
    }

    static ReplicaAddress address(long id) {
        return new ReplicaAddress(id, "node-" + id, "host-" + id + ":1");
    }

    /** Obeys a permit, also after a restart. */
    void obey(Permit to) {
        permit = to;
        replica.obey(to);
    }

    private void start() {
        replica.obey(permit);
        replica.start(cluster.seed + 31 * id + 1_000L * ++lives, cluster.now);
    }

    /** Restarts the process. What was not written is lost. */
    void restart() {
        writes.clear();
        outbox.clear();
        for (SnapshotMeta each : arrived) {
            if (log.term(each.index()) == each.term()) {
                log.compact(each);
            }
        }
        boolean deepStack = machine.deepStack;
        boolean mayDiffer = machine.mayDiffer;
        machine = new CounterMachine();
        machine.deepStack = deepStack;
        machine.mayDiffer = mayDiffer;
        machine.successor = next -> machine = next;
        replica = new GroupReplica(settings, machine, new NoWatches(), log, this);
        start();
    }

    boolean leads() {
        return stopReason == null && replica.raft().role() == Role.LEADER;
    }

    void ask(Request request) {
        replica.request(CLIENT, request, cluster.now);
    }

    /**
     * Returns the response to the request, of which there is at most one; null if there is none
     * yet.
     */
    @Nullable
    Response answer(long request) {
        List<Response> given = answers.getOrDefault(request, List.of());
        if (given.size() > 1) {
            throw new AssertionError("answered more than once: " + given);
        }
        return given.isEmpty() ? null : given.get(0);
    }

    /** Completes the waiting writes, then runs one turn. Returns whether anything was done. */
    boolean work() {
        boolean wrote = false;
        while (!diskStalls && !writes.isEmpty()) {
            StorageAppend append = writes.remove();
            log.store(append);
            replica.stored(append, cluster.now);
            wrote = true;
        }
        answersInTurn = 0;
        boolean more = replica.turn(cluster.now, cluster.wallMillis);
        mostAnswersInTurn = Math.max(mostAnswersInTurn, answersInTurn);
        return wrote || more || (!diskStalls && !writes.isEmpty());
    }

    long firstIndex() {
        return log.firstIndex();
    }

    long snapshotIndex() {
        return snapshots.lastKey();
    }

    long lastStored() {
        return log.lastIndex();
    }

    @Override
    public void send(RaftMessage message) {
        outbox.add(message);
    }

    @Override
    public void store(StorageAppend append) {
        if (diskFailure != null) {
            throw new DiskFailure(diskFailure);
        }
        writes.add(append);
    }

    @Override
    public void sendSnapshot(InstallSnapshot install) {
        outbox.add(install);
    }

    @Override
    public boolean sendFromHeap(InstallSnapshot install, Chunks content) {
        snapshots.put(install.snapshot().index(), drain(content));
        return outbox.add(install);
    }

    /** Receives a complete snapshot of another replica. */
    void install(InstallSnapshot install, Node from) {
        atSnapshot.run();
        List<byte[]> content = refusesSnapshots-- > 0
                ? null
                : from.snapshots.get(install.snapshot().index());
        if (content != null) {
            snapshots.put(install.snapshot().index(), content);
            arrived.add(install.snapshot());
            replica.snapshotArrived(install, cluster.now);
        }
        from.replica.snapshotSent(id, content != null);
    }

    @Override
    public void writeSnapshot(SnapshotMeta meta, Chunks content) {
        if (snapshotsFail) {
            replica.snapshotWritten(meta, false);
            return;
        }
        snapshotsTaken++;
        snapshots.put(meta.index(), drain(content));
        if (!keepsLog) {
            log.compact(meta);
        }
        if (snapshotsStall) {
            stalledSnapshot = meta;
        } else {
            replica.snapshotWritten(meta, true);
        }
    }

    /** Completes the stalled snapshot. */
    void endStalledSnapshot() {
        snapshotsStall = false;
        SnapshotMeta meta = stalledSnapshot;
        if (meta != null) {
            stalledSnapshot = null;
            replica.snapshotWritten(meta, true);
        }
    }

    private static List<byte[]> drain(Chunks content) {
        List<byte[]> parts = new ArrayList<>();
        for (byte[] part = content.next(); part != null; part = content.next()) {
            parts.add(part);
        }
        return parts;
    }

    @Override
    public Chunks openSnapshot(SnapshotMeta meta) {
        List<byte[]> parts = snapshots.get(meta.index());
        if (parts == null) {
            throw new IllegalStateException("no snapshot at " + meta.index());
        }
        ArrayDeque<byte[]> rest = new ArrayDeque<>(parts);
        return rest::poll;
    }

    @Override
    public void compact(long upTo) {
        compactedUpTo = upTo;
    }

    @Override
    public long snapshotBytes(SnapshotMeta meta) {
        return snapshotBytes;
    }

    @Override
    public void publish(GroupEvent event) {
        events.add(event);
    }

    @Override
    public void stop(String reason) {
        stopReason = reason;
    }

    @Override
    public void respond(long origin, Response response) {
        answersInTurn++;
        answers.computeIfAbsent(response.id(), key -> new ArrayList<>()).add(response);
    }
}
