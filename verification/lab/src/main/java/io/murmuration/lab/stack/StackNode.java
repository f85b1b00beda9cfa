package io.murmuration.lab.stack;

import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.exchange.Response;
import io.murmuration.consensus.group.GroupEffects;
import io.murmuration.consensus.group.GroupEvent;
import io.murmuration.consensus.group.GroupReplica;
import io.murmuration.consensus.group.GroupSettings;
import io.murmuration.consensus.machine.Chunks;
import io.murmuration.consensus.raft.RaftMessage;
import io.murmuration.consensus.raft.RaftMessage.InstallSnapshot;
import io.murmuration.consensus.raft.RaftMessage.SnapshotChunk;
import io.murmuration.consensus.raft.RaftMessage.SnapshotChunkReply;
import io.murmuration.consensus.raft.Ready.StorageAppend;
import io.murmuration.consensus.raft.Role;
import io.murmuration.consensus.raft.SnapshotMeta;
import io.murmuration.consensus.session.SessionTable;
import io.murmuration.consensus.store.Store;
import io.murmuration.consensus.watch.WatchHub;
import io.murmuration.consensus.wire.Packet;
import io.murmuration.lab.raft.Contents;
import io.murmuration.lab.raft.ReplicaClock;
import io.murmuration.lab.raft.SnapshotContent;
import io.murmuration.lab.raft.SnapshotMover;
import io.murmuration.lab.raft.VirtualDisk;
import io.murmuration.lab.simulation.Simulation;
import io.murmuration.lab.simulation.Tally;
import io.murmuration.lab.simulation.Violation;
import java.util.ArrayDeque;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * A node: runs a {@link GroupReplica} with its disk, its clocks and the store. It may crash between
 * any two events. While it is paused, packets wait and its clock continues.
 */
final class StackNode
        implements Simulation.Target, GroupEffects, VirtualDisk.Owner, SnapshotMover.Peer, SimulatedProcess {

    /** An input for the replica, processed now or after a pause. */
    private interface Input {
        void process(GroupReplica replica, long nowNanos);
    }

    private static final int TICK = 0;
    private static final int TURN = 1;
    private static final int WAKE = 2;
    private static final int MAX_WAITING = 2_000;
    private static final int CHUNK_BYTES = 4_096;
    private static final long TURN_NANOS = 20_000;

    private final StackCluster cluster;
    private final Simulation simulation;
    private final int place;
    private final SplittableRandom random;
    private final ReplicaClock clock;
    private final VirtualDisk disk;
    private final ArrayDeque<Input> waiting = new ArrayDeque<>();
    private @Nullable GroupReplica replica;
    private @Nullable ObservedStore machine;
    private @Nullable SnapshotMover mover;
    private @Nullable SnapshotContent arrived;
    private int life;
    private boolean stopped;
    private boolean turnDue;
    private long sleepsUntil;
    private long wallOffsetMillis;
    private Role role = Role.FOLLOWER;
    private long quorumLostAt = -1;

    StackNode(StackCluster cluster, int place) {
        this.cluster = cluster;
        this.place = place;
        simulation = cluster.simulation();
        random = simulation.random("node/" + place);
        clock = new ReplicaClock(random.nextLong(), cluster.drawPace(random));
        disk = new VirtualDisk(simulation, this, random.split(), cluster.plan().disk());
    }

    @Override
    public long id() {
        return place + 1L;
    }

    ReplicaAddress address() {
        return new ReplicaAddress(id(), toString(), endpoint());
    }

    String endpoint() {
        return "n" + id() + ":7000";
    }

    /** Makes it a founding member of the group. */
    void bootstrap(SnapshotMeta start, SnapshotContent content) {
        disk.log().found(start, content);
    }

    /** Starts the process from its disk. */
    void start() {
        life++;
        sleepsUntil = simulation.nowNanos();
        SessionTable sessions = new SessionTable();
        ObservedStore observed = new ObservedStore(new Store(sessions, cluster.bounds()), this, cluster);
        WatchHub watches = new WatchHub(observed.store(), this, cluster.watchLimits());
        GroupReplica started =
                new GroupReplica(settings(), new GroupReplica.Parts(observed, sessions, watches), disk.log(), this);
        machine = observed;
        mover = new SnapshotMover(this, CHUNK_BYTES);
        replica = started;
        role = Role.FOLLOWER;
        stopped = false;
        turnDue = false;
        cluster.note(toString(), "starts");
        int now = life;
        started.start(random.nextLong(), localNanos());
        cluster.record(this);
        if (now == life) {
            simulation.at(simulation.nowNanos() + random.nextLong(cluster.plan().tickNanos()), this, TICK, life);
            scheduleTurn();
        }
    }

    GroupSettings settings() {
        return new GroupSettings(
                "store",
                StackCluster.CLUSTER_ID,
                address(),
                cluster.plan().nodes(),
                cluster.plan().settingsOf(id()),
                cluster.plan().tickNanos(),
                cluster.plan().limits());
    }

    /** Ends the process. {@code loss} decides what remains of unsynced writes. */
    void crash(VirtualDisk.Loss loss) {
        cluster.note(toString(), "crashes, loss of unsynced writes: " + loss);
        life++;
        disk.crash(loss);
        replica = null;
        machine = null;
        mover = null;
        arrived = null;
        waiting.clear();
        quorumLostAt = -1;
    }

    void pause(long nanos) {
        if (isRunning() && nanos > sleepsUntil) {
            cluster.note(toString(), "is paused");
            sleepsUntil = nanos;
            simulation.at(nanos, this, WAKE, life);
        }
    }

    void pace(double rate) {
        clock.pace(rate, simulation.nowNanos());
    }

    void jumpWallClock(long millis) {
        wallOffsetMillis += millis;
    }

    @Override
    public void fire(int kind, int ofLife) {
        if (ofLife != life) {
            return;
        }
        switch (kind) {
            case TICK -> tick();
            case TURN -> {
                turnDue = false;
                if (isAwake()) {
                    turn();
                }
            }
            default -> wake();
        }
    }

    private void tick() {
        long now = simulation.nowNanos();
        if (now < sleepsUntil) {
            simulation.at(sleepsUntil, this, TICK, life);
            return;
        }
        simulation.at(now + clock.toTrue(cluster.plan().tickNanos()), this, TICK, life);
        SnapshotMover moving = mover;
        if (moving != null) {
            moving.tick();
        }
        process(GroupReplica::tick);
    }

    private void wake() {
        while (isAwake() && !waiting.isEmpty()) {
            process(waiting.remove());
        }
        scheduleTurn();
    }

    /** Passes an input to the replica, now or after a pause. */
    private void input(Input input) {
        if (isAwake() && waiting.isEmpty()) {
            process(input);
        } else if (isRunning() && waiting.size() < MAX_WAITING) {
            waiting.add(input);
        }
    }

    private void process(Input input) {
        GroupReplica given = replica;
        if (given != null && !stopped) {
            input.process(given, localNanos());
            scheduleTurn();
        }
    }

    /** Schedules a turn after all inputs of the present moment. */
    private void scheduleTurn() {
        if (!turnDue) {
            turnDue = true;
            simulation.at(simulation.nowNanos() + 1, this, TURN, life);
        }
    }

    private void turn() {
        GroupReplica turning = replica;
        if (turning != null && !stopped && turning.turn(localNanos(), wallMillis())) {
            turnDue = true;
            simulation.at(simulation.nowNanos() + TURN_NANOS, this, TURN, life);
        }
        cluster.checkBroken();
    }

    @Override
    public void arrives(long connection, Packet packet) {
        if (packet instanceof Packet.Ask ask) {
            Request request = ask.request();
            input((to, now) -> to.request(connection, request, now));
        } else if (packet instanceof Packet.ToReplica toReplica) {
            RaftMessage message = toReplica.message();
            input((to, now) -> receive(to, message, now));
        }
    }

    private void receive(GroupReplica to, RaftMessage message, long now) {
        SnapshotMover moving = mover;
        if (moving != null && message instanceof SnapshotChunk chunk) {
            SnapshotMover.Whole whole = moving.onChunk(chunk);
            if (whole != null) {
                arrived = whole.content();
                to.snapshotArrived(whole.install(), now);
            }
        } else if (moving != null && message instanceof SnapshotChunkReply reply) {
            moving.onReply(reply);
        } else {
            to.receive(message, now);
        }
    }

    /** Membership has declared a process dead because its port refuses. */
    void crashed(long process) {
        input((to, now) -> to.crashed(process, now));
    }

    @Override
    public void lost(SimulatedProcess other, boolean refused) {
        input((to, now) -> {
            if (refused) {
                to.gone(((StackNode) other).id());
            } else {
                to.unreachable(((StackNode) other).id());
            }
        });
    }

    @Override
    public void closed(long connection) {
        input((to, now) -> to.closed(connection));
    }

    @Override
    public void send(RaftMessage message) {
        cluster.tally().add(message.kind());
        StackNode to = cluster.nodeOf(message.to());
        if (to != null) {
            cluster.network().sendToPeer(this, to, new Packet.ToReplica(StackCluster.GROUP, message));
        }
    }

    @Override
    public void sendPart(RaftMessage part) {
        send(part);
    }

    @Override
    public void snapshotSent(long to, boolean atPeer) {
        input((given, now) -> given.snapshotSent(to, atPeer));
    }

    @Override
    public void respond(long origin, Response response) {
        cluster.tally().add(response.getClass());
        cluster.network().answer(this, origin, new Packet.Answer(StackCluster.GROUP, response));
    }

    @Override
    public void store(StorageAppend append) {
        disk.append(append, append.snapshot() == null ? null : arrived);
    }

    @Override
    public void stored(StorageAppend append) {
        cluster.tally().add(Tally.Common.DISK_EVENTS);
        if (append.snapshot() != null) {
            cluster.tally().add(Count.SNAPSHOTS_INSTALLED);
        }
        input((to, now) -> to.stored(append, now));
    }

    @Override
    public void syncFailed() {
        throw new IllegalStateException("disks do not fail in this simulation");
    }

    @Override
    public void sendSnapshot(InstallSnapshot install) {
        cluster.tally().add(install.kind());
        SnapshotMeta kept = disk.log().snapshot();
        SnapshotMover moving = mover;
        if (kept == null || kept.index() != install.snapshot().index() || moving == null) {
            snapshotSent(install.to(), false);
            return;
        }
        moving.send(install, disk.log().content());
    }

    @Override
    public void writeSnapshot(SnapshotMeta meta, Chunks content) {
        cluster.tally().add(Count.SNAPSHOTS_TAKEN);
        disk.compact(meta, Contents.read(content), 0);
    }

    @Override
    public void compacted(SnapshotMeta meta) {
        input((to, now) -> to.snapshotWritten(meta, true));
    }

    @Override
    public Chunks openSnapshot(SnapshotMeta meta) {
        SnapshotMeta kept = disk.log().snapshot();
        if (kept == null || kept.index() != meta.index()) {
            throw new IllegalStateException(this + " cannot open " + meta + ": the snapshot on disk is " + kept);
        }
        return Contents.cut(disk.log().content(), random);
    }

    @Override
    public void compact(long upTo) {
        disk.log().trim(upTo);
    }

    @Override
    public void publish(GroupEvent event) {
        cluster.published(this, event);
        if (event instanceof GroupEvent.LeaderChanged changed) {
            if (changed.role() == Role.LEADER && role != Role.LEADER) {
                cluster.tally().add(Count.ELECTIONS);
            }
            role = changed.role();
        } else if (event instanceof GroupEvent.QuorumLost) {
            quorumLostAt = simulation.nowNanos();
            cluster.tally().add(Count.QUORUM_LOST);
        } else if (event instanceof GroupEvent.QuorumRegained) {
            quorumLostAt = -1;
            cluster.tally().add(Count.QUORUM_REGAINED);
        } else if (event instanceof GroupEvent.Reconfigured) {
            cluster.tally().add(Count.CONFIG_CHANGES);
        } else if (event instanceof GroupEvent.Diverged diverged) {
            cluster.broke(new Violation(Invariant.SAME_STATE, this + " " + diverged));
        }
    }

    @Override
    public void stop(String reason) {
        cluster.note(toString(), "stops: " + reason);
        stopped = true;
        if (!cluster.mayStop(this)) {
            cluster.broke(new Violation(Invariant.SOUND, this + " stops: " + reason));
        }
    }

    @Override
    public int place() {
        return place;
    }

    @Override
    public int life() {
        return life;
    }

    @Override
    public boolean isRunning() {
        return replica != null;
    }

    boolean isAwake() {
        return isRunning() && simulation.nowNanos() >= sleepsUntil;
    }

    boolean isStopped() {
        return stopped;
    }

    boolean leads() {
        return isRunning() && !stopped && role == Role.LEADER;
    }

    boolean hasLostQuorum() {
        return quorumLostAt >= 0;
    }

    GroupReplica replica() {
        GroupReplica running = replica;
        if (running == null) {
            throw new IllegalStateException(this + " is not running");
        }
        return running;
    }

    long stateHash() {
        ObservedStore observed = machine;
        return observed == null ? 0 : observed.hash();
    }

    VirtualDisk disk() {
        return disk;
    }

    long localNanos() {
        return clock.at(simulation.nowNanos());
    }

    /** Returns the time of its wall clock. */
    long wallMillis() {
        return wallNanos() / 1_000_000;
    }

    long wallNanos() {
        return (1_700_000_000_000L + wallOffsetMillis) * 1_000_000 + simulation.nowNanos();
    }

    @Override
    public long sleepsUntil() {
        return sleepsUntil;
    }

    @Override
    public String toString() {
        return "n" + id();
    }
}
