package io.murmuration.lab.swim;

import io.murmuration.gossip.random.SeededRandom;
import io.murmuration.lab.simulation.Simulation;
import io.murmuration.membership.internal.record.RecordFolder;
import io.murmuration.membership.internal.replay.SwimRecorder;
import io.murmuration.membership.member.Address;
import io.murmuration.membership.member.Attributes;
import io.murmuration.membership.member.MembershipEvent;
import io.murmuration.membership.member.NodeId;
import io.murmuration.membership.member.Tags;
import io.murmuration.membership.swim.Effects;
import io.murmuration.membership.swim.Packet;
import io.murmuration.membership.swim.RefuseReason;
import io.murmuration.membership.swim.Self;
import io.murmuration.membership.swim.Swim;
import io.murmuration.membership.wire.Decoded;
import io.murmuration.membership.wire.PacketCodec;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * One simulated process at a time: it runs a {@link Swim} core. Its monotonic clock starts at a
 * random value. This exposes a core that compares the clocks of two nodes or fails when time
 * overflows.
 *
 * <p>While it is paused it does nothing: packets wait in a bounded socket buffer and timers are
 * late. The first input after the pause tells the core that the process has not run.
 */
final class SimulatedNode implements Effects, VirtualNetwork.Receiver, Simulation.Target {

    private static final int TIMER = 0;
    private static final int WAKE = 1;
    private static final int MAX_TICKS_AT_ONCE = 1_000;

    private final SwimCluster cluster;
    private final Simulation simulation;
    private final int index;
    private final Address address;
    private final SplittableRandom random;
    private final long clockOffset;
    private final Queue<QueuedPacket> socket = new ArrayDeque<>();

    private SwimCluster.Status status = SwimCluster.Status.NEW;
    private @Nullable Swim swim;
    private Effects effects = this;
    private NodeId id;
    private int run;
    private long timerAt = Long.MAX_VALUE;
    private long pausedUntil;
    private boolean paused;
    private long pausedAt;
    private long socketDrops;
    private int leaveAcks;

    private record QueuedPacket(int from, ByteBuffer bytes) {}

    SimulatedNode(SwimCluster cluster, Simulation simulation, int index, String name, Address address) {
        this.cluster = cluster;
        this.simulation = simulation;
        this.index = index;
        this.address = address;
        random = simulation.random("node/" + name);
        clockOffset = random.nextLong();
        id = new NodeId(name, 1);
    }

    void start(long uid) {
        run++;
        id = new NodeId(id.name(), uid);
        paused = false;
        pausedAt = simulation.nowNanos();
        pausedUntil = pausedAt;
        socket.clear();
        timerAt = Long.MAX_VALUE;
        leaveAcks = 0;
        status = SwimCluster.Status.JOINING;
        PacketCodec codec = cluster.codec(index);
        Attributes attributes = new Attributes(
                1, address, Collections.emptySortedMap(), Tags.none(), codec.oldestVersion(), codec.newestVersion());
        RecordFolder folder = cluster.recordOf(id.name(), this::localNanos);
        RandomGenerator chance = folder == null ? random.split() : new SeededRandom(random.nextLong());
        Swim core = new Swim(cluster.settings(), new Self(id, attributes), PacketCodec::sizeOf, chance, localNanos());
        swim = core;
        if (folder != null) {
            SwimRecorder recorder = new SwimRecorder(this);
            recorder.start(core, cluster.settings(), () -> folder);
            effects = recorder;
        }
        cluster.started(this);
        core.join(cluster.seedAddresses(), localNanos(), effects);
        runDue(core);
    }

    /** Ends the process without notifying others. */
    void stop(SwimCluster.Status how) {
        status = how;
        socket.clear();
        swim = null;
        cluster.stopped(this);
    }

    void leave() {
        Swim core = runningCore();
        status = SwimCluster.Status.LEAVING;
        core.leave(localNanos(), effects);
        runDue(core);
    }

    void updateTags(Tags tags) {
        Swim core = runningCore();
        core.updateTags(tags, localNanos(), effects);
        runDue(core);
    }

    private Swim runningCore() {
        Swim core = core();
        if (paused) {
            throw new IllegalStateException(id + " is paused: it cannot process a command");
        }
        core.ran(localNanos());
        return core;
    }

    void pause(long nanos) {
        Swim core = swim;
        if (core == null) {
            return;
        }
        if (!paused) {
            core.ran(localNanos());
            paused = true;
            pausedAt = simulation.nowNanos();
            pausedUntil = pausedAt;
        }
        long end = simulation.nowNanos() + nanos;
        if (end > pausedUntil || nanos == 0) {
            pausedUntil = end;
            simulation.at(end, this, WAKE, run);
        }
    }

    @Override
    public void fire(int kind, int value) {
        Swim core = swim;
        if (core == null || value != run) {
            return;
        }
        if (kind == WAKE) {
            if (paused && simulation.nowNanos() == pausedUntil) {
                wake(core);
            }
        } else if (simulation.nowNanos() == timerAt) {
            timerAt = Long.MAX_VALUE;
            if (!paused) {
                core.ran(localNanos());
                runDue(core);
            }
        }
    }

    /** After a pause, the timer or the socket may be served first: chance decides. */
    private void wake(Swim core) {
        paused = false;
        boolean tickFirst = socket.isEmpty() || random.nextBoolean();
        if (tickFirst) {
            core.tick(localNanos(), effects);
        }
        QueuedPacket next;
        while (swim == core && (next = socket.poll()) != null) {
            process(core, next.from, next.bytes);
        }
        if (swim == core) {
            if (!tickFirst) {
                core.tick(localNanos(), effects);
            }
            runDue(core);
        }
    }

    @Override
    public void receive(int from, ByteBuffer bytes) {
        Swim core = swim;
        if (core == null) {
            return;
        }
        if (paused) {
            if (socket.size() >= cluster.socketPackets()) {
                socketDrops++;
                return;
            }
            ByteBuffer copy = ByteBuffer.allocate(bytes.remaining());
            socket.add(new QueuedPacket(from, copy.put(bytes).flip()));
            return;
        }
        core.ran(localNanos());
        process(core, from, bytes);
        runDue(core);
    }

    private void process(Swim core, int from, ByteBuffer bytes) {
        Decoded decoded = cluster.codec(index).decode(bytes);
        if (decoded instanceof Decoded.Read read) {
            core.receive(cluster.address(from), read.packet(), localNanos(), effects);
        } else if (decoded instanceof Decoded.OtherVersion other) {
            core.receiveUnreadable(cluster.address(from), other.header(), other.join(), localNanos(), effects);
        } else if (decoded instanceof Decoded.Malformed malformed) {
            throw new IllegalStateException("a packet of node " + from + " cannot be decoded: " + malformed.reason());
        }
    }

    /** Runs everything that is due now, and sets the timer for the next deadline. */
    private void runDue(Swim core) {
        for (int ticks = 0; swim == core; ticks++) {
            long waitNanos = core.nextDeadlineNanos() - localNanos();
            if (waitNanos > 0) {
                long due = simulation.nowNanos() + Math.min(waitNanos, Long.MAX_VALUE / 4);
                if (due < timerAt) {
                    timerAt = due;
                    simulation.at(due, this, TIMER, run);
                }
                return;
            }
            if (ticks == MAX_TICKS_AT_ONCE) {
                throw new IllegalStateException(id + " has a deadline that stays due after a thousand ticks");
            }
            core.tick(localNanos(), effects);
        }
    }

    @Override
    public void send(Address to, Packet packet) {
        cluster.send(index, to, packet);
    }

    @Override
    public void publish(MembershipEvent event) {
        cluster.published(this, event);
    }

    @Override
    public void publishGroup(GroupChange change) {
        cluster.publishedGroup(this, change);
    }

    @Override
    public void up() {
        if (status == SwimCluster.Status.JOINING) {
            status = SwimCluster.Status.UP;
        }
    }

    @Override
    public void refused(Address by, RefuseReason reason, String detail) {
        stop(SwimCluster.Status.REFUSED);
    }

    @Override
    public void renewUid(NodeId renewed) {
        id = renewed;
        cluster.renewed(this);
    }

    @Override
    public void superseded(NodeId by) {
        stop(SwimCluster.Status.SUPERSEDED);
    }

    @Override
    public void left(int acknowledged) {
        leaveAcks = acknowledged;
        stop(SwimCluster.Status.LEFT);
    }

    @Override
    public void note(Note note) {
        cluster.noted(this, note);
    }

    Swim core() {
        Swim core = swim;
        if (core == null) {
            throw new IllegalStateException(id + " is not running: its status is " + status);
        }
        return core;
    }

    boolean runs() {
        return swim != null;
    }

    boolean isPaused() {
        return paused;
    }

    /**
     * Returns whether this process is paused, or was within the last {@code nanos}, for at least
     * {@code length}.
     */
    boolean pausedLately(long nanos, long length) {
        return pausedUntil - pausedAt >= length && simulation.nowNanos() - pausedUntil <= nanos;
    }

    int index() {
        return index;
    }

    NodeId id() {
        return id;
    }

    Address address() {
        return address;
    }

    SwimCluster.Status status() {
        return status;
    }

    long socketDrops() {
        return socketDrops;
    }

    int leaveAcks() {
        return leaveAcks;
    }

    long localNanos() {
        return simulation.nowNanos() + clockOffset;
    }
}
