package io.murmuration.consensus.transport;

import akka.annotation.InternalApi;
import io.murmuration.consensus.raft.RaftMessage;
import io.murmuration.consensus.wire.Lane;
import io.murmuration.consensus.wire.LinkFrame;
import io.murmuration.consensus.wire.Packet;
import io.murmuration.membership.internal.crash.ObservedPort;
import io.murmuration.membership.member.NodeId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.SelectionKey;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Sends packets over its own TCP connections: one for each lane to each endpoint, opened when there
 * is something to send. {@code docs/internals/transport.md} has the rules.
 *
 * <p>Belongs to the thread of the {@link EventLoop} that it was opened on; the receiver is called
 * there, never from within a call of this class.
 */
public final class SocketTransport implements Transport {

    private static final long SWEEP_NANOS = 250_000_000;
    private static final int LANES = Lane.values().length;
    private static final int SLOT_BITS = 22;

    private final SocketShared shared;
    private final @Nullable ServerSocketChannel server;
    private final String endpoint;
    private final RandomGenerator random = new SplittableRandom();
    private final KnownEndpoints<@Nullable Outgoing[]> peers = new KnownEndpoints<>(SocketTransport::areIdle);
    private final Set<Incoming> incoming = new LinkedHashSet<>();
    private final Map<Map.Entry<NodeId, String>, Outgoing> observed = new HashMap<>();
    private @Nullable Slot[] slots = new Slot[16];
    private final ArrayDeque<Integer> freeSlots = new ArrayDeque<>();
    private int usedSlots;
    private long serial;
    private boolean open = true;
    private OwnPort.@Nullable Port ownPort;
    private OwnPort.@Nullable Client ownClient;

    /** A connection and its id, which contains the index of its slot and is never reused. */
    private record Slot(
            long id, Connection connection, @Nullable Incoming incoming) {}

    private SocketTransport(SocketShared shared, @Nullable ServerSocketChannel server, String endpoint) {
        this.shared = shared;
        this.server = server;
        this.endpoint = endpoint;
    }

    /**
     * Opens a transport that listens for connections. From now on it calls {@code receiver} on this
     * thread.
     *
     * @throws IllegalStateException if the caller is not on an event loop
     * @throws UncheckedIOException if the address cannot be bound; the message names it
     */
    public static SocketTransport open(SocketSettings settings, Receiver receiver) {
        EventLoop loop = EventLoop.current();
        SocketShared shared = new SocketShared(loop, settings, receiver);
        try {
            ServerSocketChannel server = ServerSocketChannel.open();
            try {
                server.setOption(StandardSocketOptions.SO_REUSEADDR, true);
                server.bind(
                        new InetSocketAddress(
                                settings.binding().bindHost(),
                                settings.binding().bindPort()),
                        Listener.BACKLOG);
                int bound = ((InetSocketAddress) server.getLocalAddress()).getPort();
                int port = settings.binding().advertisePort() == 0
                        ? bound
                        : settings.binding().advertisePort();
                String host = settings.binding().advertiseHost().isEmpty()
                        ? settings.binding().bindHost()
                        : settings.binding().advertiseHost();
                SocketTransport transport = new SocketTransport(shared, server, Endpoints.of(host, port));
                loop.register(server, SelectionKey.OP_ACCEPT, new Listener(loop, server::accept, transport::accepted));
                loop.schedule(SWEEP_NANOS, transport::sweep);
                return transport;
            } catch (IOException | RuntimeException e) {
                server.close();
                throw e;
            }
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "cannot listen at "
                            + Endpoints.of(
                                    settings.binding().bindHost(),
                                    settings.binding().bindPort()) + " (" + e.getMessage()
                            + "): set murmuration.consensus.bind.port to a free port, or to 0 for any",
                    e);
        }
    }

    /**
     * Opens a transport that does not listen: it sends and receives responses only.
     *
     * @throws IllegalStateException if the caller is not on an event loop
     */
    public static SocketTransport dialling(SocketSettings settings, Receiver receiver) {
        EventLoop loop = EventLoop.current();
        SocketTransport transport = new SocketTransport(new SocketShared(loop, settings, receiver), null, "");
        loop.schedule(SWEEP_NANOS, transport::sweep);
        return transport;
    }

    /** Lets the transport that dials reach the one that listens without a socket. Returns this. */
    @InternalApi
    public SocketTransport joinedBy(OwnPort own) {
        if (server == null) {
            ownClient = own.client(shared);
        } else {
            ownPort = own.port(shared, endpoint);
        }
        return this;
    }

    @Override
    public String endpoint() {
        return endpoint;
    }

    @Override
    public void markTransient() {
        shared.handshake.markTransient();
    }

    @Override
    public void identify(long clusterId) {
        long former = shared.handshake.clusterId();
        shared.handshake.identify(clusterId);
        LinkFrame.Identify frame = new LinkFrame.Identify(clusterId);
        boolean moved = former != 0 && former != clusterId;
        for (Outgoing[] lanes : peers.all()) {
            for (Outgoing lane : lanes) {
                if (lane != null) {
                    lane.identify(frame, moved);
                }
            }
        }
        for (Incoming connection : List.copyOf(incoming)) {
            connection.identify(frame, moved);
        }
        if (moved && ownPort != null) {
            ownPort.cut("this node belongs to another cluster now");
        }
    }

    @Override
    public void observe(Map<NodeId, String> processes, Observer observer) {
        for (Map.Entry<NodeId, String> process : List.copyOf(observed.keySet())) {
            if (!processes.entrySet().contains(process)) {
                Objects.requireNonNull(observed.remove(process)).close();
            }
        }
        processes.forEach((process, at) -> {
            if (open && !observed.containsKey(Map.entry(process, at))) {
                Outgoing lane = new Outgoing(this, shared, at, Lane.OBSERVER, random);
                observed.put(Map.entry(process, at), lane);
                lane.observe(new ObservedPort(process, observer::broken, System.nanoTime()));
            }
        });
    }

    @Override
    public void runsAs(long uid) {
        shared.uid = uid;
    }

    @Override
    public void send(String to, Packet packet) {
        if (!open) {
            shared.counts.droppedUnreachable++;
            return;
        }
        @Nullable Outgoing[] lanes = peers.use(to);
        // Requests keep their order, so none passes those that wait for a socket to the own port.
        if (ownClient != null && (lanes == null || areIdle(lanes)) && ownClient.send(to, packet)) {
            return;
        }
        if (lanes == null) {
            lanes = new Outgoing[LANES];
            if (!peers.add(to, lanes)) {
                shared.counts.droppedFull++;
                shared.loop.execute(() -> tellFull(to));
                return;
            }
        }
        laneOf(lanes, to, Lane.of(packet)).send(packet);
        if (packet instanceof Packet.ToReplica replica && replica.message() instanceof RaftMessage.RequestVote) {
            // The handshake passes while the votes are stored, and not before the first entry.
            laneOf(lanes, to, Lane.LOG).connect();
        }
    }

    private Outgoing laneOf(@Nullable Outgoing[] lanes, String to, Lane wanted) {
        Outgoing lane = lanes[wanted.number()];
        if (lane == null) {
            lane = new Outgoing(this, shared, to, wanted, random);
            lanes[wanted.number()] = lane;
        }
        return lane;
    }

    @Override
    public void answer(long connection, Packet packet) {
        if (connection < 0 && ownPort != null) {
            ownPort.answer(connection, packet);
            return;
        }
        int place = (int) (connection & ((1 << SLOT_BITS) - 1));
        Slot slot = open && place < slots.length ? slots[place] : null;
        if (slot == null || slot.id != connection) {
            shared.counts.droppedUnreachable++;
            return;
        }
        int size = shared.packets.encodedSize(packet);
        if (slot.incoming != null) {
            slot.incoming.answer(packet, size);
        } else if (!slot.connection.send(packet, size)) {
            shared.counts.droppedFull++;
        }
    }

    @Override
    public boolean hasRoomForAnswers() {
        long own = ownPort == null ? 0 : ownPort.queuedBytes();
        return own + shared.answersWaiting.bytes() <= shared.settings.bounds().answerBytes() / 2
                && !shared.pool.isExhausted();
    }

    @Override
    public void afterSending(Runnable work) {
        shared.loop.afterEndOfTurn(work);
    }

    @Override
    public boolean repeat(long intervalNanos, BooleanSupplier work) {
        repeatAt(System.nanoTime() + intervalNanos, intervalNanos, work);
        return true;
    }

    private void repeatAt(long dueNanos, long intervalNanos, BooleanSupplier work) {
        long delayNanos = dueNanos - System.nanoTime();
        // A process that was paused leaves out the runs that it has missed.
        long nextNanos = delayNanos < -intervalNanos ? dueNanos - delayNanos : dueNanos;
        shared.loop.schedule(Math.max(0, delayNanos), () -> {
            if (work.getAsBoolean()) {
                repeatAt(nextNanos + intervalNanos, intervalNanos, work);
            }
        });
    }

    @Override
    public long connectionsLost() {
        return shared.counts.connectionsLost;
    }

    @Override
    public ClientPlaces clients() {
        return new ClientPlaces(shared.places.clients(), shared.places.limit(), shared.counts.clientsRefused);
    }

    /** Returns the settings with which it was opened. */
    public SocketSettings settings() {
        return shared.settings;
    }

    /** Returns the counters since the transport was opened. */
    public TransportStats stats() {
        shared.counts.incoming = incoming.size();
        return shared.counts.toStats();
    }

    @Override
    public void close() {
        if (!open) {
            return;
        }
        open = false;
        if (ownPort != null) {
            ownPort.close();
        } else if (ownClient != null) {
            ownClient.close();
        }
        if (server != null) {
            SocketShared.closeQuietly(server);
        }
        for (Outgoing[] lanes : peers.all()) {
            for (Outgoing lane : lanes) {
                if (lane != null) {
                    lane.close();
                }
            }
        }
        for (Incoming connection : incoming) {
            connection.close();
            shared.places.left(connection);
        }
        observe(Map.of(), (process, refuses) -> {});
        peers.clear();
        incoming.clear();
    }

    private void tellFull(String endpoint) {
        if (open) {
            shared.receiver.unreachable(endpoint, false, KnownEndpoints.FULL);
        }
    }

    private static boolean areIdle(@Nullable Outgoing[] lanes) {
        for (Outgoing lane : lanes) {
            if (lane != null && !lane.isIdle()) {
                return false;
            }
        }
        return true;
    }

    /** Registers a connection; returns its id. */
    long enter(Connection connection, @Nullable Incoming from) {
        int place = freeSlots.isEmpty() ? usedSlots++ : freeSlots.pop();
        if (place == slots.length) {
            slots = Arrays.copyOf(slots, 2 * slots.length);
        }
        long id = (++serial << SLOT_BITS) | place;
        slots[place] = new Slot(id, connection, from);
        return id;
    }

    /** Removes a connection. */
    void exit(long id) {
        int place = (int) (id & ((1 << SLOT_BITS) - 1));
        slots[place] = null;
        freeSlots.push(place);
    }

    void left(Incoming connection) {
        incoming.remove(connection);
        shared.places.left(connection);
    }

    private void accepted(SocketChannel channel) {
        try {
            channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
            SelectionKey key = shared.loop.register(channel, SelectionKey.OP_READ, ready -> {});
            Incoming connection = new Incoming(this, shared, key);
            incoming.add(connection);
            shared.places.arrived(connection);
            connection.start(channel);
            dismissSurplus();
        } catch (IOException e) {
            SocketShared.LOG.debug("connection closed before it was served: channel={}", channel, e);
            SocketShared.closeQuietly(channel);
        }
    }

    /** Closes the oldest unfinished handshakes, until there is room for the others. */
    private void dismissSurplus() {
        for (Incoming oldest = shared.places.surplus(); oldest != null; oldest = shared.places.surplus()) {
            // Its greeting may have arrived, and not have had its turn.
            oldest.readNow();
            if (oldest == shared.places.surplus()) {
                oldest.dismiss();
            }
        }
    }

    private void sweep() {
        if (!open) {
            return;
        }
        shared.loop.schedule(SWEEP_NANOS, this::sweep);
        long nowNanos = System.nanoTime();
        for (Outgoing[] lanes : peers.all()) {
            for (Outgoing lane : lanes) {
                if (lane != null) {
                    lane.sweep(nowNanos);
                }
            }
        }
        observed.values().forEach(lane -> lane.sweep(nowNanos));
        for (Incoming connection : List.copyOf(incoming)) {
            connection.sweep(nowNanos);
        }
    }
}
