package io.murmuration.lab.space;

import io.murmuration.consensus.exchange.Response;
import io.murmuration.consensus.exchange.WatchService;
import io.murmuration.consensus.group.GroupEffects;
import io.murmuration.consensus.group.GroupEvent;
import io.murmuration.consensus.group.GroupReplica;
import io.murmuration.consensus.log.SegmentedLog;
import io.murmuration.consensus.log.SnapshotReader;
import io.murmuration.consensus.machine.Chunks;
import io.murmuration.consensus.raft.RaftMessage;
import io.murmuration.consensus.raft.RaftMessage.InstallSnapshot;
import io.murmuration.consensus.raft.RaftMessage.SnapshotChunk;
import io.murmuration.consensus.raft.RaftMessage.SnapshotChunkReply;
import io.murmuration.consensus.raft.Ready.StorageAppend;
import io.murmuration.consensus.raft.SnapshotMeta;
import io.murmuration.consensus.session.SessionTable;
import io.murmuration.consensus.store.Store;
import java.util.function.ObjLongConsumer;

/** One process of a node. It runs a {@link GroupReplica} on its log, as {@code RaftActor} does. */
final class Replica implements GroupEffects {

    private static final int LOOK_TICKS = 20;

    final GroupReplica core;
    final Store store;
    final SegmentedLog log;

    /** Whether it has told that its disk is full. */
    boolean full;

    private final Node node;
    private final SpaceCluster cluster;
    private final LogWriter writer;
    private final Snapshots snapshots;
    private boolean turnDue;
    private long ticks;

    Replica(Node node, SegmentedLog log) {
        this.node = node;
        this.log = log;
        cluster = node.cluster;
        SessionTable sessions = new SessionTable();
        store = new Store(sessions, cluster.plan().bounds(), cluster.plan().bounds());
        core = new GroupReplica(
                node.settings, new GroupReplica.Parts(store, sessions, WatchService.none(this)), log, this);
        writer = new LogWriter(this, log, cluster.plan().log().batchBytes());
        snapshots = new Snapshots(this, log.snapshots(), node.place + 1L);
    }

    void start() {
        note("starts");
        try {
            core.start(node.random.nextLong(), cluster.nowNanos());
        } catch (IllegalArgumentException refused) {
            if (!node.outgrown) {
                throw refused;
            }
            node.crash(0);
        }
        writer.look();
        after(node.random.nextLong(SpacePlan.TICK), this::tick);
    }

    /** Runs work later, unless the process has ended. */
    private void after(long nanos, Runnable work) {
        cluster.after(nanos, () -> {
            if (node.replica == this) {
                work.run();
            }
        });
    }

    void afterDisk(Runnable work) {
        after(node.random.nextLong(node.syncNanos / 2, node.syncNanos), work);
    }

    private void tick() {
        after(SpacePlan.TICK, this::tick);
        core.diskHas(writer.space());
        if (++ticks % (writer.waits() ? LOOK_TICKS / 10 : LOOK_TICKS) == 0) {
            writer.look();
        }
        input(GroupReplica::tick);
        snapshots.tick();
    }

    /** Passes an input to the core. A turn follows all inputs of this moment. */
    void input(ObjLongConsumer<GroupReplica> input) {
        input.accept(core, cluster.nowNanos());
        wantTurn();
    }

    private void wantTurn() {
        if (!turnDue) {
            turnDue = true;
            after(1_000, this::turn);
        }
    }

    private void turn() {
        turnDue = false;
        if (core.turn(cluster.nowNanos(), 0)) {
            wantTurn();
        }
        cluster.judge.turned(node, this);
        if (node.outgrown) {
            node.crash(0);
        }
    }

    void receive(RaftMessage message) {
        if (message instanceof SnapshotChunk chunk) {
            if (core.snapshotOffered(chunk.snapshot(), chunk.totalBytes())) {
                snapshots.onChunk(chunk);
            }
        } else if (message instanceof SnapshotChunkReply reply) {
            snapshots.onReply(reply);
        } else {
            input((to, now) -> to.receive(message, now));
        }
    }

    boolean isWritingSnapshot() {
        return snapshots.isWriting();
    }

    /** A part of a snapshot goes to the disk. */
    void writesSnapshot() {
        long downNanos = node.doomedNanos;
        if (downNanos > 0) {
            node.doomedNanos = 0;
            count(Count.CRASHES_IN_SNAPSHOT);
            after(0, () -> node.crash(downNanos));
        }
    }

    void count(Count what) {
        cluster.tally().add(what);
    }

    void note(String what) {
        if (cluster.isNoted()) {
            cluster.note(node.toString(), what + " (state " + store.sizeBytes() + "; " + node.disk + ")");
        }
    }

    @Override
    public void send(RaftMessage message) {
        cluster.send(node, message);
    }

    @Override
    public void respond(long origin, Response response) {
        cluster.answer(node, response);
    }

    @Override
    public void store(StorageAppend append) {
        writer.offer(append);
    }

    @Override
    public void sendSnapshot(InstallSnapshot install) {
        snapshots.send(install);
    }

    @Override
    public void writeSnapshot(SnapshotMeta meta, Chunks content) {
        snapshots.write(meta, content);
    }

    @Override
    public Chunks openSnapshot(SnapshotMeta meta) {
        return log.snapshots().open(meta).chunks();
    }

    @Override
    public long snapshotBytes(SnapshotMeta meta) {
        try (SnapshotReader reader = log.snapshots().open(meta)) {
            return reader.totalBytes();
        }
    }

    @Override
    public void keepRoom(long snapshotBytes) {
        log.keepRoom(snapshotBytes);
    }

    @Override
    public void compact(long upTo) {
        log.compact(upTo);
        writer.look();
    }

    @Override
    public void publish(GroupEvent event) {
        if (event instanceof GroupEvent.DiskFull) {
            full = true;
            count(Count.DISKS_FULL);
            note("has a full disk");
        } else if (event instanceof GroupEvent.DiskFreed) {
            full = false;
            note("has space again");
        } else if (event instanceof GroupEvent.LeaderChanged changed && changed.ready()) {
            note("leads in term " + changed.term());
        }
        cluster.judge.published(node, event);
    }

    @Override
    public void stop(String reason) {
        note(reason);
        if (!node.outgrown) {
            cluster.judge.broke(Invariant.SOUND, reason);
        }
    }
}
