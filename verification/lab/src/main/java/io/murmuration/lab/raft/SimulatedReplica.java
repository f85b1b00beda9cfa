package io.murmuration.lab.raft;

import io.murmuration.consensus.raft.ConfigChange;
import io.murmuration.consensus.raft.Proposal;
import io.murmuration.consensus.raft.Raft;
import io.murmuration.consensus.raft.RaftMessage;
import io.murmuration.consensus.raft.RaftMessage.AppendEntries;
import io.murmuration.consensus.raft.RaftMessage.InstallSnapshot;
import io.murmuration.consensus.raft.RaftMessage.SnapshotChunk;
import io.murmuration.consensus.raft.RaftMessage.SnapshotChunkReply;
import io.murmuration.consensus.raft.RaftSettings;
import io.murmuration.consensus.raft.Ready;
import io.murmuration.consensus.raft.Ready.StorageAppend;
import io.murmuration.consensus.raft.Role;
import io.murmuration.consensus.raft.SnapshotMeta;
import io.murmuration.lab.raft.ScriptedGroup.Step;
import io.murmuration.lab.simulation.Simulation;
import io.murmuration.lab.simulation.Tally;
import java.util.ArrayDeque;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * One replica: runs a {@link Raft} core with its disk, clock and state machine, and executes each
 * {@link Ready}. It may crash between any two events. While it is paused, messages wait in a
 * bounded buffer and its clock continues.
 */
final class SimulatedReplica implements Simulation.Target, VirtualDisk.Owner, SnapshotMover.Peer {

    /** Whether its process runs. */
    enum Status {
        RUNNING,
        CRASHED,
        /** Its disk is lost: it never restarts under this id. */
        GONE
    }

    private static final int TICK = 0;
    private static final int WAKE = 1;
    private static final int LATE_TICK = 2;
    private static final int MAX_WAITING = 1_000;
    private static final int MAX_TICKS_AT_ONCE = 20;

    private final RaftCluster cluster;
    private final Simulation simulation;
    private final int index;
    private final String name;
    private final SplittableRandom random;
    private final ReplicaClock clock;
    private final VirtualDisk disk;
    private final LogMirror mirror = new LogMirror();
    private final ArrayDeque<RaftMessage> socket = new ArrayDeque<>();
    private final ReplicaReads reads;

    private Status status = Status.CRASHED;
    private @Nullable Raft core;
    private Applier applier;
    private int life;
    private long sleepsUntil;
    private @Nullable SnapshotMover snapshots;
    private @Nullable SnapshotContent arrivedContent;
    private final LeasePromise leasePromise;
    private LivenessChecker livenessChecker;

    /** Creates a replica with an empty disk. */
    SimulatedReplica(RaftCluster cluster, int index) {
        this.cluster = cluster;
        this.index = index;
        simulation = cluster.simulation();
        name = "r" + (index + 1);
        random = simulation.random("replica/" + name);
        leasePromise = new LeasePromise(name);
        clock = new ReplicaClock(random.nextLong(), cluster.drawPace(random));
        disk = new VirtualDisk(simulation, this, random.split(), cluster.plan().diskOf(index));
        reads = new ReplicaReads(this, cluster);
        livenessChecker = new LivenessChecker(settings(), name, cluster.capacity());
        applier = new Applier(this, cluster);
    }

    /** Returns the index of the replica with this id. */
    static int indexOf(long id) {
        return (int) id - 1;
    }

    int index() {
        return index;
    }

    @Override
    public long id() {
        return index + 1L;
    }

    /** Makes it a founding member of the group. */
    void bootstrap(SnapshotMeta start) {
        disk.log().found(start, HashMachine.initial(start.index()).content(0));
    }

    /** Starts the process from its disk. */
    void start() {
        life++;
        if (disk.isDamaged()) {
            lose("its log is damaged");
            return;
        }
        status = Status.RUNNING;
        sleepsUntil = simulation.nowNanos();
        DurableLog log = disk.log();
        applier = new Applier(this, cluster);
        mirror.reset(log);
        core = new Raft(settings(), log, log.snapshotIndex(), random.nextLong(), localNanos());
        snapshots = new SnapshotMover(this, cluster.plan().chunkBytes());
        livenessChecker = new LivenessChecker(settings(), name, cluster.capacity());
        cluster.note(name, "starts in term " + log.hardState().term() + " with entries up to " + log.lastIndex());
        if (log.snapshotIndex() > 0) {
            applier.restore();
        }
        cluster.oracle().started(this);
        simulation.at(
                simulation.nowNanos()
                        + clock.toTrue(random.nextLong(cluster.plan().tickNanos())),
                this,
                TICK,
                life);
        processOutput();
    }

    private RaftSettings settings() {
        RaftSettings template = cluster.plan().template();
        int priority = cluster.plan().has(RaftPlan.Feature.PRIORITIES) ? 10 - index % 4 : 10;
        return new RaftSettings(
                id(),
                template.elections().withPriority(priority),
                template.flow(),
                template.reads(),
                template.switches());
    }

    /** Ends the process. {@code loss} decides what remains of unsynced writes. */
    void crash(VirtualDisk.Loss loss) {
        life++;
        cluster.note(name, "crashes, loss of unsynced writes: " + loss);
        disk.crash(loss);
        stop(Status.CRASHED);
    }

    private void lose(String why) {
        cluster.note(name, "is lost for good: " + why);
        life++;
        disk.crash(VirtualDisk.Loss.UNSYNCED);
        stop(Status.GONE);
    }

    private void stop(Status how) {
        Raft ended = core;
        if (ended != null) {
            cluster.tally().add(Count.STALLS, ended.counters().stalls());
        }
        status = how;
        core = null;
        socket.clear();
        snapshots = null;
        arrivedContent = null;
        reads.clear();
        cluster.oracle().stopped(this);
    }

    /** Pauses the process until {@code nanos}. */
    void pause(long nanos) {
        if (isRunning() && nanos > sleepsUntil) {
            cluster.note(name, "is paused");
            sleepsUntil = nanos;
            simulation.at(nanos, this, WAKE, life);
        }
    }

    /** Ends a pause now. */
    void endPause() {
        if (isRunning() && !isAwake()) {
            sleepsUntil = simulation.nowNanos();
            wake();
        }
    }

    void pace(double rate) {
        clock.pace(rate, simulation.nowNanos());
    }

    @Override
    public void fire(int kind, int ofLife) {
        if (ofLife != life) {
            return;
        }
        switch (kind) {
            case TICK -> tick();
            case WAKE -> wake();
            default -> lateTick();
        }
    }

    private void tick() {
        long now = simulation.nowNanos();
        if (now < sleepsUntil) {
            long missed = cluster.plan().has(RaftPlan.Feature.TICKS_CATCH_UP)
                    ? Math.min(
                            MAX_TICKS_AT_ONCE,
                            (sleepsUntil - now) / cluster.plan().tickNanos())
                    : 0;
            for (long i = 0; i <= missed; i++) {
                simulation.at(sleepsUntil, this, i == 0 ? TICK : LATE_TICK, life);
            }
            return;
        }
        simulation.at(now + clock.toTrue(cluster.plan().tickNanos()), this, TICK, life);
        lateTick();
    }

    private void lateTick() {
        livenessChecker.tick();
        leasePromise.before(core());
        core().tick(localNanos());
        leasePromise.after(core(), localNanos());
        livenessChecker.ticked(core());
        snapshots().tick();
        processOutput();
    }

    private void wake() {
        while (isAwake() && !socket.isEmpty()) {
            step(socket.remove());
        }
    }

    void receive(RaftMessage message) {
        if (isAwake()) {
            step(message);
        } else if (socket.size() < MAX_WAITING) {
            socket.add(message);
        }
    }

    private void step(RaftMessage message) {
        cluster.observer().at(this, Step.RECEIVE, message);
        if (!isRunning()) {
            return;
        }
        if (message instanceof SnapshotChunk chunk) {
            SnapshotMover.Whole whole = snapshots().onChunk(chunk);
            if (whole != null) {
                arrivedContent = whole.content();
                stepCore(whole.install());
            }
        } else if (message instanceof SnapshotChunkReply reply) {
            snapshots().onReply(reply);
        } else {
            stepCore(message);
        }
        processOutput();
    }

    private void stepCore(RaftMessage message) {
        livenessChecker.receives(message, core());
        long commit = core().commitIndex();
        leasePromise.before(core());
        core().step(message, localNanos());
        leasePromise.after(core(), localNanos());
        leasePromise.received(message, core(), localNanos());
        if (message instanceof AppendEntries append) {
            cluster.oracle().follows(this, append, commit);
        }
        livenessChecker.received(message, core());
    }

    /** Executes everything that the core outputs. */
    private void processOutput() {
        cluster.oracle().observe(this);
        Raft raft = core();
        while (core != null && raft.hasReady()) {
            handle(raft.ready(localNanos()));
            if (core != null) {
                cluster.oracle().observe(this);
            }
        }
        if (core != null) {
            cluster.oracle().idle(this);
        }
    }

    private void handle(Ready ready) {
        StorageAppend append = ready.append();
        if (append != null) {
            cluster.oracle().appends(this, append);
            if (append.snapshot() != null) {
                // From now on the configuration is that of the snapshot. Earlier entries must not
                // be applied any more.
                applier.clear();
            }
        }
        if (ready.roleChange() != null) {
            cluster.note(name, "becomes " + ready.roleChange() + " in term " + core().term());
            cluster.observer().at(this, Step.CHANGE_ROLE, core().role());
            if (!isRunning()) {
                return;
            }
        }
        List<RaftMessage> messages = ready.messages();
        for (int i = 0; i < messages.size(); i++) {
            livenessChecker.sends(messages.get(i), core());
            send(messages.get(i));
            if (!isRunning()) {
                return;
            }
        }
        if (append != null) {
            cluster.observer().at(this, Step.WRITE, disk);
            if (!isRunning()) {
                return;
            }
            livenessChecker.writes(append);
            disk.append(append, append.snapshot() == null ? null : arrivedContent);
        }
        reads.granted(ready.reads());
        applier.add(ready.committed());
    }

    private void send(RaftMessage message) {
        cluster.oracle().sends(this, message);
        if (!(message instanceof InstallSnapshot install)) {
            transmit(message);
            return;
        }
        cluster.tally().add(message.kind());
        if (install.snapshot().configuration().contains(install.to())) {
            snapshots().send(install, disk.log().content());
        } else {
            // The snapshot was taken before the receiver was added, so it cannot use it. Take a new
            // one.
            applier.snapshot();
            reportUnusableLater(install.to(), life);
        }
    }

    private void transmit(RaftMessage message) {
        cluster.observer().at(this, Step.SEND, message);
        if (isRunning()) {
            cluster.network().send(message);
            cluster.observer().at(this, Step.SENT, message);
        }
    }

    private void reportUnusableLater(long peer, int ofLife) {
        long due = Math.max(simulation.nowNanos() + 30_000_000, sleepsUntil);
        simulation.at(
                due,
                (kind, value) -> {
                    if (ofLife == life && isAwake()) {
                        core().reportSnapshot(peer, false);
                        processOutput();
                    } else if (ofLife == life) {
                        reportUnusableLater(peer, ofLife);
                    }
                },
                0,
                0);
    }

    @Override
    public void sendPart(RaftMessage part) {
        transmit(part);
    }

    @Override
    public void snapshotSent(long to, boolean arrived) {
        core().reportSnapshot(to, arrived);
    }

    @Override
    public void written() {
        cluster.observer().at(this, Step.WRITTEN, disk);
    }

    @Override
    public void stored(StorageAppend append) {
        if (append.mustSync()) {
            cluster.observer().at(this, Step.SYNCED, disk);
            if (!isRunning()) {
                return;
            }
        }
        cluster.tally().add(Tally.Common.DISK_EVENTS);
        livenessChecker.stored(append);
        if (append.snapshot() != null) {
            applier.restore();
        }
        int now = life;
        for (RaftMessage response : append.responses()) {
            if (life != now) {
                return;
            }
            cluster.tally().add(response.kind());
            if (response.to() == id()) {
                cluster.oracle().sends(this, response);
                core().step(response, localNanos());
                processOutput();
            } else {
                send(response);
            }
        }
    }

    @Override
    public void syncFailed() {
        lose("its disk has failed");
    }

    /** Called when more entries have been applied. */
    void applied() {
        reads.applied();
    }

    /** Called when the configuration has changed. */
    void reconfigured() {
        livenessChecker.resetSilence();
    }

    /** Proposes commands of a client. */
    Proposal propose(List<byte[]> commands) {
        Proposal verdict = core().propose(commands);
        processOutput();
        return verdict;
    }

    Proposal propose(ConfigChange change) {
        Proposal verdict = core().propose(change);
        processOutput();
        return verdict;
    }

    /** Starts a client's read that must return everything up to {@code floor}. */
    void read(long floor, boolean lease) {
        reads.ask(floor, lease);
        processOutput();
    }

    void transferTo(long target) {
        core().transferLeadership(target, localNanos());
        livenessChecker.resetSilence();
        processOutput();
    }

    void hint(long leader) {
        livenessChecker.hinted();
        core().hint(leader);
        processOutput();
    }

    void unreachable(long peer) {
        if (isAwake()) {
            core().reportUnreachable(peer);
            processOutput();
        }
    }

    /** Processes the core's output after an input from outside this class. */
    void processed() {
        processOutput();
    }

    /** Returns whether it will never restart, even if it still runs. */
    boolean isDoomed() {
        return status == Status.GONE || disk.isLost();
    }

    Status status() {
        return status;
    }

    boolean isRunning() {
        return status == Status.RUNNING;
    }

    /** Returns whether it runs and is not paused. */
    boolean isAwake() {
        return isRunning() && simulation.nowNanos() >= sleepsUntil;
    }

    boolean leads() {
        Raft raft = core;
        return raft != null && raft.role() == Role.LEADER;
    }

    Raft core() {
        Raft raft = core;
        if (raft == null) {
            throw new IllegalStateException(name + " is not running");
        }
        return raft;
    }

    private SnapshotMover snapshots() {
        SnapshotMover mover = snapshots;
        if (mover == null) {
            throw new IllegalStateException(name + " is not running");
        }
        return mover;
    }

    LogMirror mirror() {
        return mirror;
    }

    VirtualDisk disk() {
        return disk;
    }

    HashMachine machine() {
        return applier.machine();
    }

    long localNanos() {
        return clock.at(simulation.nowNanos());
    }

    @Override
    public long sleepsUntil() {
        return sleepsUntil;
    }

    int life() {
        return life;
    }

    SplittableRandom random() {
        return random;
    }

    @Override
    public String toString() {
        return name;
    }
}
