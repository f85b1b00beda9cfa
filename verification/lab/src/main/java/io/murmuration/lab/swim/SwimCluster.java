package io.murmuration.lab.swim;

import io.murmuration.lab.simulation.Simulation;
import io.murmuration.lab.simulation.TraceHash;
import io.murmuration.membership.internal.record.RecordClock;
import io.murmuration.membership.internal.record.RecordFolder;
import io.murmuration.membership.member.Address;
import io.murmuration.membership.member.MemberState;
import io.murmuration.membership.member.MembershipEvent;
import io.murmuration.membership.member.NodeId;
import io.murmuration.membership.member.Tags;
import io.murmuration.membership.swim.Effects;
import io.murmuration.membership.swim.Packet;
import io.murmuration.membership.swim.Swim;
import io.murmuration.membership.swim.SwimSettings;
import io.murmuration.membership.wire.PacketCodec;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Many {@link Swim} cores as the nodes {@code n0001}, {@code n0002} and so on of one simulation.
 * Their packets are encoded and decoded by the product's codec.
 *
 * <p>Nodes are given by index, from 0: index 6 is {@code n0007}.
 */
public final class SwimCluster {

    /** The state of a simulated node. */
    public enum Status {
        /** It was never started. */
        NEW,
        /** It is running and joining. */
        JOINING,
        /** It is running and a member. */
        UP,
        /** It is running and leaving. */
        LEAVING,
        /** It has left and stopped. */
        LEFT,
        /** It was killed. */
        CRASHED,
        /** It was not admitted and has stopped. */
        REFUSED,
        /** It has stopped because another process has its name. */
        SUPERSEDED
    }

    /** What a restarted node remembers of its previous instance. */
    public enum Memory {
        /** Its last uid: the next one is greater. */
        KEPT,
        /** Nothing, but its clock has advanced. */
        LOST,
        /** Nothing, and its clock was set back by an hour. */
        LOST_AND_CLOCK_SET_BACK
    }

    /** Is notified of what nodes publish, and of their starts and stops. */
    public interface Listener {

        /** {@code node} has started. {@link SwimCluster#core} has its view. */
        default void started(int node) {}

        /** {@code node}, not admitted so far, continues with another uid and a new view. */
        default void renewed(int node) {}

        /** {@code node} has stopped. */
        default void stopped(int node) {}

        /**
         * {@code observer} publishes an event about {@code subject}, or -1 if it is about no node.
         */
        default void published(int observer, int subject, MembershipEvent event) {}

        /** {@code observer} publishes a change of a group. */
        default void publishedGroup(int observer, Effects.GroupChange change) {}

        /** {@code node} sends {@code packet}, which may be lost. */
        default void sent(int node, Address to, Packet packet) {}

        /** {@code node} has a message for its log. */
        default void noted(int node, Effects.Note note) {}
    }

    private static final long EPOCH_MILLIS = 1_700_000_000_000L;
    private static final int RANDOM_UID_BITS = 20;
    private static final Duration RECENT = Duration.ofSeconds(30);
    private static final Duration LONG_PAUSE = Duration.ofSeconds(2);

    private final Simulation simulation;
    private final VirtualNetwork network;
    private final SwimSettings settings;
    private final ByteBuffer scratch = ByteBuffer.allocate(VirtualNetwork.MAX_BYTES);
    private final SplittableRandom random;
    private final ViewTable views;
    private final FalseAlarms falseAlarms;
    private final List<SimulatedNode> nodes = new ArrayList<>();
    private final Map<Address, Integer> byAddress = new HashMap<>();
    private final List<Address> seeds = new ArrayList<>();
    private final List<Listener> listeners = new ArrayList<>();
    private final PacketCodec[] codecs;
    private final long[] lastUid;
    private final long[] startedAtNanos;
    private double runningNodeSeconds;
    private long countedUntilNanos;
    private int socketPackets = 256;
    private boolean pausesEnded;
    private @Nullable Path records;
    private long recordBytes;

    /**
     * Creates {@code capacity} nodes without starting them. The first {@code seeds} of them are the
     * seed nodes of all.
     */
    public SwimCluster(Simulation simulation, VirtualNetwork network, SwimSettings settings, int capacity, int seeds) {
        this.simulation = simulation;
        this.network = network;
        this.settings = settings;
        random = simulation.random("cluster");
        views = new ViewTable(capacity);
        falseAlarms = new FalseAlarms(this, network, capacity);
        lastUid = new long[capacity];
        startedAtNanos = new long[capacity];
        codecs = new PacketCodec[capacity];
        Arrays.fill(codecs, new PacketCodec());
        for (int i = 0; i < capacity; i++) {
            Address address = new Address("10.0." + i / 250 + "." + (1 + i % 250), 7100);
            nodes.add(new SimulatedNode(this, simulation, i, name(i), address));
            byAddress.put(address, i);
            if (i < seeds) {
                this.seeds.add(address);
            }
        }
    }

    /** Creates a simulation with a cluster of {@code nodes} and its network. */
    public static SwimCluster of(long seed, int nodes, SwimSettings settings, VirtualNetwork.Conditions conditions) {
        Simulation simulation = new Simulation(seed);
        VirtualNetwork network = new VirtualNetwork(simulation, nodes, conditions);
        return new SwimCluster(simulation, network, settings, nodes, 3);
    }

    /** Returns the name of the node with this index. */
    public static String name(int index) {
        return String.format(Locale.ROOT, "n%04d", index + 1);
    }

    /** Returns the index of the node with this name, such as {@code n0007} or {@code n7}. */
    public static int index(String name) {
        int number = 0;
        for (int i = 1; i < name.length(); i++) {
            number = 10 * number + Character.digit(name.charAt(i), 10);
        }
        if (number < 1 || name.charAt(0) != 'n') {
            throw new IllegalArgumentException("nodes are called n1, n2 and so on: '" + name + "'");
        }
        return number - 1;
    }

    /** Adds a listener. */
    public void listen(Listener listener) {
        listeners.add(listener);
    }

    /**
     * Makes all nodes that start from now on record what they take in, each in a folder of its name
     * below {@code folder}. The run is another one than without records.
     *
     * @param ringBytes limit of the files of one node
     */
    public void record(Path folder, long ringBytes) {
        records = folder;
        recordBytes = ringBytes;
    }

    @Nullable
    RecordFolder recordOf(String name, LongSupplier nanos) {
        RecordClock clock = new RecordClock(() -> EPOCH_MILLIS * 1_000_000 + simulation.nowNanos(), nanos);
        return records == null ? null : RecordFolder.written(records.resolve(name), recordBytes, clock);
    }

    /** Makes all nodes pause from now on, as {@code model} says. */
    public void pauses(PauseModel model) {
        for (int i = 0; i < nodes.size() && model.perHour() > 0; i++) {
            new Pauses(this, i, model).start();
        }
    }

    /** Ends the pauses of {@link #pauses}. A pause in progress continues. */
    public void endPauses() {
        pausesEnded = true;
    }

    /**
     * Replaces the release of {@code node}, which must not be running: it will understand the
     * versions of {@code codec}. By default all nodes understand those of this code.
     */
    public void install(int node, PacketCodec codec) {
        if (runs(node)) {
            throw new IllegalStateException(name(node) + " is running: stop it before installing another release");
        }
        codecs[node] = codec;
    }

    /** Starts {@code count} nodes at random times within {@code span}. */
    public void startAll(int count, Duration span) {
        for (int i = 0; i < count; i++) {
            int node = i;
            simulation.after(Duration.ofNanos((long) (random.nextDouble() * span.toNanos())), () -> start(node));
        }
    }

    /** Starts a node for the first time. */
    public void start(int node) {
        restart(node, Memory.KEPT);
    }

    /** Starts a node again. Does nothing if it is running. */
    public void restart(int node, Memory memory) {
        if (nodes.get(node).runs()) {
            return;
        }
        long millis = EPOCH_MILLIS + simulation.nowNanos() / 1_000_000;
        if (memory == Memory.LOST_AND_CLOCK_SET_BACK) {
            millis -= Duration.ofHours(1).toMillis();
        }
        long uid = millis << RANDOM_UID_BITS | random.nextInt(1 << RANDOM_UID_BITS);
        nodes.get(node).start(memory == Memory.KEPT ? Math.max(uid, lastUid[node] + 1) : uid);
    }

    /** Kills the process of {@code node}. Does nothing if it is not running. */
    public void crash(int node) {
        if (nodes.get(node).runs()) {
            nodes.get(node).stop(Status.CRASHED);
        }
    }

    /** Makes {@code node} leave. Does nothing if it is not running, or paused. */
    public void leave(int node) {
        SimulatedNode leaving = nodes.get(node);
        if (leaving.runs() && !leaving.isPaused()) {
            leaving.leave();
        }
    }

    /** Pauses {@code node} for that long. Does nothing if it is not running. */
    public void pause(int node, Duration length) {
        nodes.get(node).pause(length.toNanos());
    }

    /** Changes the tags of {@code node}, which must be running. */
    public void updateTags(int node, Tags tags) {
        nodes.get(node).updateTags(tags);
    }

    /** Returns whether every running node considers every other running node alive. */
    public boolean allKnowAll() {
        return views.allKnowAll();
    }

    /**
     * Returns how many running nodes consider the current instance of {@code subject} to be in this
     * state.
     */
    public int count(int subject, MemberState state) {
        return views.count(subject, state);
    }

    /**
     * Returns whether {@code observer} considers the current instance of {@code subject} to be in
     * this state.
     */
    public boolean holds(int observer, int subject, MemberState state) {
        return views.holds(observer, subject, state);
    }

    /**
     * Returns whether every other running node considers the running {@code node} alive or
     * suspected.
     */
    public boolean allKnow(int node) {
        return count(node, MemberState.ALIVE) + count(node, MemberState.SUSPECT) == views.runningNodes() - 1;
    }

    /** Returns whether every running node considers the stopped {@code node} dead. */
    public boolean allHoldDead(int node) {
        return count(node, MemberState.DEAD) == views.runningNodes();
    }

    /** Returns whether every running node that is not paused considers {@code node} dead. */
    public boolean allAwakeHoldDead(int node) {
        int missing = views.runningNodes() - count(node, MemberState.DEAD);
        for (int observer = 0; observer < nodes.size() && missing > 0; observer++) {
            if (runs(observer) && !holds(observer, node, MemberState.DEAD)) {
                if (!isPaused(observer)) {
                    return false;
                }
                missing--;
            }
        }
        return true;
    }

    /** Returns whether the digests of all running nodes are equal. */
    public boolean digestsEqual() {
        Long first = null;
        for (SimulatedNode node : nodes) {
            if (node.runs()) {
                long digest = node.core().digest();
                if (first != null && first != digest) {
                    return false;
                }
                first = digest;
            }
        }
        return true;
    }

    /** Returns the number of running nodes. */
    public int runningNodes() {
        return views.runningNodes();
    }

    /** Returns the largest possible number of nodes. */
    public int capacity() {
        return nodes.size();
    }

    /** Returns the total running time of all nodes, in hours. */
    public double nodeHours() {
        countNodeSeconds();
        return runningNodeSeconds / 3600;
    }

    private void countNodeSeconds() {
        runningNodeSeconds += (simulation.nowNanos() - countedUntilNanos) * 1e-9 * views.runningNodes();
        countedUntilNanos = simulation.nowNanos();
    }

    /** Returns the state of {@code node}. */
    public Status status(int node) {
        return nodes.get(node).status();
    }

    /** Returns whether {@code node} is running, paused or not. */
    public boolean runs(int node) {
        return nodes.get(node).runs();
    }

    /** Returns whether {@code node} is paused. */
    public boolean isPaused(int node) {
        return nodes.get(node).runs() && nodes.get(node).isPaused();
    }

    /** Returns whether {@code node} has paused for seconds, now or within the last half minute. */
    boolean pausedLately(int node) {
        return nodes.get(node).pausedLately(RECENT.toNanos(), LONG_PAUSE.toNanos());
    }

    /** Returns when {@code node} was last started. */
    public long startedAtNanos(int node) {
        return startedAtNanos[node];
    }

    /** Returns how many members acknowledged that {@code node} left. */
    public int goodbyesHeard(int node) {
        return nodes.get(node).leaveAcks();
    }

    /**
     * Returns how many packets were dropped because the socket buffers of paused nodes were full.
     */
    public long socketDrops() {
        return nodes.stream().mapToLong(SimulatedNode::socketDrops).sum();
    }

    /** Returns the current or last identity of {@code node}. */
    public NodeId id(int node) {
        return nodes.get(node).id();
    }

    /** Returns the core of {@code node}, which must be running. It is for reading only. */
    public Swim core(int node) {
        return nodes.get(node).core();
    }

    /** Returns the monotonic clock of {@code node}. */
    public long localNanos(int node) {
        return nodes.get(node).localNanos();
    }

    /** Returns the address of {@code node}. */
    public Address address(int node) {
        return nodes.get(node).address();
    }

    /** Returns the counts of live members that were suspected or declared dead. */
    public FalseAlarms falseAlarms() {
        return falseAlarms;
    }

    /** Returns the simulation that runs this cluster. */
    public Simulation simulation() {
        return simulation;
    }

    /** Returns the network between the nodes. */
    public VirtualNetwork network() {
        return network;
    }

    /** Limits how many packets wait for a paused node. Further ones are dropped. */
    public void socketPackets(int most) {
        socketPackets = most;
    }

    boolean pausesEnded() {
        return pausesEnded;
    }

    int socketPackets() {
        return socketPackets;
    }

    SwimSettings settings() {
        return settings;
    }

    PacketCodec codec(int node) {
        return codecs[node];
    }

    List<Address> seedAddresses() {
        return Collections.unmodifiableList(seeds);
    }

    void send(int from, Address to, Packet packet) {
        @Nullable Integer destination = byAddress.get(to);
        scratch.clear();
        codecs[from].encode(packet, scratch);
        scratch.flip();
        for (Listener listener : listeners) {
            listener.sent(from, to, packet);
        }
        if (destination != null) {
            network.send(from, destination, scratch);
        }
    }

    void started(SimulatedNode node) {
        countNodeSeconds();
        lastUid[node.index()] = node.id().uid();
        startedAtNanos[node.index()] = simulation.nowNanos();
        network.attach(node.index(), node);
        views.start(node.index(), node.id().uid());
        falseAlarms.restarted(node.index());
        listeners.forEach(listener -> listener.started(node.index()));
    }

    void renewed(SimulatedNode node) {
        lastUid[node.index()] = node.id().uid();
        views.newUid(node.index(), node.id().uid());
        falseAlarms.restarted(node.index());
        listeners.forEach(listener -> listener.renewed(node.index()));
    }

    void stopped(SimulatedNode node) {
        countNodeSeconds();
        network.detach(node.index());
        if (node.status() == Status.LEFT) {
            falseAlarms.left(node.index());
        }
        views.stop(node.index());
        listeners.forEach(listener -> listener.stopped(node.index()));
    }

    void published(SimulatedNode node, MembershipEvent event) {
        if (!node.runs()) {
            return;
        }
        int observer = node.index();
        int subject = -1;
        TraceHash trace = simulation.trace();
        trace.add((long) observer << 32 ^ event.version());
        if (event instanceof MembershipEvent.MemberChanged change) {
            subject = index(change.member().name());
            trace.add(
                    change.member().id().uid() ^ ViewTable.code(change.member().state()));
            trace.add(change.member().incarnation());
            views.changed(observer, subject, change);
            falseAlarms.changed(observer, subject, change);
        } else if (event instanceof MembershipEvent.MemberRemoved removed) {
            subject = index(removed.id().name());
            views.removed(observer, subject, removed.id().uid());
        }
        for (Listener listener : listeners) {
            listener.published(observer, subject, event);
        }
    }

    void publishedGroup(SimulatedNode node, Effects.GroupChange change) {
        listeners.forEach(listener -> listener.publishedGroup(node.index(), change));
    }

    void noted(SimulatedNode node, Effects.Note note) {
        listeners.forEach(listener -> listener.noted(node.index(), note));
    }

    long currentUid(int node) {
        return views.uidOf(node);
    }
}
