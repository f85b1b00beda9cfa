package io.murmuration.consensus.transport;

import akka.actor.Address;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.murmuration.consensus.transport.SocketSettings.Patience;
import io.murmuration.consensus.wire.Handshake;
import io.murmuration.consensus.wire.Lane;
import io.murmuration.consensus.wire.LinkFrame;
import io.murmuration.consensus.wire.Packet;
import io.murmuration.consensus.wire.PacketCodec;
import io.murmuration.membership.internal.actor.OwnDispatcher;
import io.murmuration.membership.internal.variant.Variant;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends packets as messages between typed actors, for networks that allow no connections but
 * Akka's. An endpoint is the address of an actor. Slower than {@link SocketTransport}: all lanes
 * share one queue, and each message passes Artery's stages.
 *
 * <p>{@code murmuration-consensus-artery.conf} configures the serializer. Belongs to one thread, or
 * to an executor that runs one task at a time.
 */
public final class ArteryTransport implements Transport {

    /**
     * Size of a part, below Artery's default {@code maximum-frame-size} of 256 KiB with all
     * overhead.
     */
    static final int PIECE_BYTES = 192 << 10;

    private static final Logger LOG = LoggerFactory.getLogger(ArteryTransport.class);
    private static final String NAME = "agreement-";
    private static final AtomicLong NUMBERS = new AtomicLong();
    private static final byte[] NOTHING = {};

    /** Handshake and timeouts. */
    private record Terms(Handshake handshake, Patience patience) {}

    private final ActorSystem<?> system;
    private final ActorRefResolver resolver;
    private final ActorRef<ArteryMessage> actor;
    private final Executor owner;
    private final Receiver receiver;
    private final Handshake handshake;
    private final Patience patience;
    private final String endpoint;
    private final long life = ThreadLocalRandom.current().nextLong();
    private final PacketCodec codec = new PacketCodec();
    private final KnownEndpoints<ArteryPeer> peers = new KnownEndpoints<>(ArteryPeer::isIdle);
    private final Map<Long, ArteryPeer> connections = new LinkedHashMap<>();
    private final TransportCounts counts = new TransportCounts();
    private long serial;
    private boolean open = true;

    private ArteryTransport(
            ActorSystem<?> system, ActorRef<ArteryMessage> actor, Terms terms, Executor owner, Receiver receiver) {
        this.system = system;
        resolver = ActorRefResolver.get(system);
        this.actor = actor;
        handshake = terms.handshake();
        patience = terms.patience();
        this.owner = owner;
        this.receiver = receiver;
        // Without the actor's uid: a member can publish only a short address.
        String whole = resolver.toSerializationFormat(actor);
        this.endpoint = whole.substring(0, (whole + "#").indexOf('#'));
    }

    /**
     * Opens a transport.
     *
     * @param owner executor of the receiver; all methods must be called on it
     * @throws IllegalStateException if the system has no remoting
     */
    public static ArteryTransport open(
            ActorSystem<?> system, String cluster, String node, Executor owner, Receiver receiver) {
        return open(system, new Handshake(cluster, node), Patience.DEFAULT, owner, receiver);
    }

    /**
     * Opens a transport with other timeouts; only the ping interval and the silence limit are used.
     */
    static ArteryTransport open(
            ActorSystem<?> system, Handshake handshake, Patience patience, Executor owner, Receiver receiver) {
        Address address = system.address();
        if (address.host().isEmpty() || address.port().isEmpty()) {
            throw new IllegalStateException(
                    "consensus over Artery needs remoting: set akka.actor.provider = cluster, or"
                            + " include \"murmuration-consensus-artery.conf\"");
        }
        CompletableFuture<ArteryTransport> ready = new CompletableFuture<>();
        ActorRef<ArteryMessage> actor = system.systemActorOf(
                behavior(ready, patience), NAME + NUMBERS.incrementAndGet(), OwnDispatcher.props());
        ArteryTransport transport = new ArteryTransport(system, actor, new Terms(handshake, patience), owner, receiver);
        ready.complete(transport);
        return transport;
    }

    private static Behavior<ArteryMessage> behavior(CompletableFuture<ArteryTransport> ready, Patience patience) {
        return Behaviors.withTimers(timers -> {
            timers.startTimerWithFixedDelay(ArteryMessage.Word.TICK, patience.pingInterval());
            return Behaviors.receive(ArteryMessage.class)
                    .onMessage(ArteryFrame.class, frame -> {
                        hand(ready, transport -> transport.take(frame));
                        return Behaviors.same();
                    })
                    .onMessageEquals(ArteryMessage.Word.TICK, () -> {
                        hand(ready, ArteryTransport::tick);
                        return Behaviors.same();
                    })
                    .onMessageEquals(ArteryMessage.Word.STOP, Behaviors::stopped)
                    .build();
        });
    }

    private static void hand(CompletableFuture<ArteryTransport> ready, Consumer<ArteryTransport> task) {
        ArteryTransport transport = ready.join();
        transport.owner.execute(() -> {
            if (transport.open) {
                task.accept(transport);
            }
        });
    }

    @Override
    public String endpoint() {
        return endpoint;
    }

    @Override
    public void markTransient() {
        handshake.markTransient();
    }

    @Override
    public void identify(long clusterId) {
        handshake.identify(clusterId);
    }

    @Override
    public void send(String to, Packet packet) {
        ArteryPeer peer = open ? peer(to) : null;
        if (peer == null) {
            counts.droppedUnreachable++;
        } else {
            peer.requestSent(System.nanoTime());
            send(peer, packet);
        }
    }

    @Override
    public void answer(long connection, Packet packet) {
        ArteryPeer peer = open ? connections.get(connection) : null;
        if (peer == null) {
            counts.droppedUnreachable++;
        } else {
            send(peer, packet);
        }
    }

    @Override
    public long connectionsLost() {
        return counts.connectionsLost;
    }

    /** Returns the counters since the transport was opened. */
    public TransportStats stats() {
        return counts.toStats();
    }

    @Override
    public void close() {
        if (open) {
            open = false;
            actor.tell(ArteryMessage.Word.STOP);
            peers.clear();
            connections.clear();
        }
    }

    private @Nullable ArteryPeer peer(String to) {
        ArteryPeer known = peers.use(to);
        if (known != null) {
            return known;
        }
        Optional<String> mismatch = Variant.mismatch(system, to);
        if (mismatch.isPresent()) {
            owner.execute(() -> receiver.unreachable(to, false, mismatch.get()));
            return null;
        }
        try {
            ArteryPeer fresh = new ArteryPeer(to, resolver.resolveActorRef(to));
            if (peers.add(to, fresh)) {
                return fresh;
            }
            owner.execute(() -> receiver.unreachable(to, false, KnownEndpoints.FULL));
        } catch (IllegalArgumentException e) {
            owner.execute(() -> receiver.unreachable(to, false, "invalid actor address: " + e.getMessage()));
        }
        return null;
    }

    private void send(ArteryPeer peer, Packet packet) {
        byte[] bytes = new byte[codec.encodedSize(packet)];
        codec.encode(packet, ByteBuffer.wrap(bytes));
        long sequence = ++peer.sequence;
        for (int offset = 0; offset < bytes.length; offset += PIECE_BYTES) {
            int length = Math.min(bytes.length - offset, PIECE_BYTES);
            peer.actor.tell(frame(peer, ArteryFrame.Kind.PACKET, sequence, ByteBuffer.wrap(bytes, offset, length)));
        }
        counts.packetsSent++;
        counts.bytesSent += bytes.length;
    }

    private void say(ArteryPeer peer, ArteryFrame.Kind kind, byte[] bytes) {
        peer.actor.tell(frame(peer, kind, 0, ByteBuffer.wrap(bytes)));
    }

    /** Creates a frame of the remaining bytes of {@code part}, which contains the whole packet. */
    private ArteryFrame frame(ArteryPeer peer, ArteryFrame.Kind kind, long sequence, ByteBuffer part) {
        byte[] bytes = new byte[part.remaining()];
        part.duplicate().get(bytes);
        return new ArteryFrame(
                kind,
                endpoint,
                life,
                peer.calls,
                peer.serves,
                handshake.cluster(),
                handshake.clusterId(),
                System.nanoTime(),
                sequence,
                part.position(),
                part.capacity(),
                bytes);
    }

    private void take(ArteryFrame frame) {
        ArteryPeer peer = peer(frame.from());
        if (peer == null) {
            counts.droppedFull++;
            return;
        }
        long nowNanos = System.nanoTime();
        boolean lostItsRequests = peer.lostItsRequests(frame);
        boolean lostOurRequests = peer.lostOurRequests(frame);
        peer.record(frame, nowNanos);
        if (lostItsRequests) {
            close(peer);
        }
        if (peer.connection == 0) {
            peer.connection = ++serial;
            connections.put(peer.connection, peer);
        }
        if (lostOurRequests && peer.isCalled()) {
            lose(peer, "the node restarted or closed the connection");
        }
        switch (frame.kind()) {
            case PING -> say(peer, ArteryFrame.Kind.PONG, NOTHING);
            case PONG -> {}
            case REFUSED -> lose(peer, "refused: " + new String(frame.bytes(), StandardCharsets.UTF_8));
            case PACKET -> takePacket(peer, frame, nowNanos);
        }
    }

    private void takePacket(ArteryPeer peer, ArteryFrame frame, long nowNanos) {
        LinkFrame answer = handshake.answer(new LinkFrame.Greeting(
                Handshake.OLDEST_VERSION,
                PacketCodec.VERSION,
                Lane.CONTROL.number(),
                frame.cluster(),
                frame.clusterId(),
                frame.from(),
                frame.from()));
        if (answer instanceof LinkFrame.Refused refused) {
            counts.handshakesRefused++;
            say(peer, ArteryFrame.Kind.REFUSED, refused.why().getBytes(StandardCharsets.UTF_8));
            return;
        }
        boolean fresh = peer.isFresh(frame, nowNanos);
        byte[] whole = peer.whole(frame);
        if (whole == null) {
            return;
        }
        counts.bytesReceived += whole.length;
        try {
            Packet packet = codec.decode(ByteBuffer.wrap(whole));
            if (packet == null) {
                counts.unknownKinds++;
            } else if (!fresh && Lane.of(packet) != Lane.CLIENT) {
                counts.droppedStale++;
            } else {
                counts.packetsReceived++;
                deliver(peer, packet);
            }
        } catch (IllegalArgumentException e) {
            counts.malformed++;
            LOG.warn("malformed packet dropped: from={} why={}", peer.endpoint, e.getMessage());
        }
    }

    private void deliver(ArteryPeer peer, Packet packet) {
        if (packet instanceof Packet.Answer) {
            receiver.answered(peer.endpoint, List.of(packet));
        } else {
            receiver.received(peer.connection, List.of(packet));
        }
    }

    private void tick() {
        long nowNanos = System.nanoTime();
        long pingNanos = patience.pingInterval().toNanos();
        long silenceNanos = patience.silenceLimit().toNanos();
        for (ArteryPeer peer : peers.all()) {
            if (peer.waitedNanos(nowNanos) > silenceNanos) {
                lose(peer, "silent for " + silenceNanos / 1_000_000 + " ms");
            } else if (peer.isPingDue(nowNanos, pingNanos * Outgoing.IDLE_PING_FACTOR)) {
                peer.requestSent(nowNanos);
                say(peer, ArteryFrame.Kind.PING, NOTHING);
            }
            if (peer.connection != 0 && peer.silentNanos(nowNanos) > pingNanos * Incoming.SILENT_INTERVALS) {
                peer.serves++;
                close(peer);
            }
        }
    }

    /** Gives up the requests to a peer. The next frame tells the peer, which then forgets them. */
    private void lose(ArteryPeer peer, String why) {
        peer.lost();
        receiver.unreachable(peer.endpoint, false, why);
    }

    /** Closes the connection of a peer's requests. */
    private void close(ArteryPeer peer) {
        long former = peer.connection;
        if (former != 0) {
            peer.connection = 0;
            connections.remove(former);
            counts.connectionsLost++;
            receiver.closed(former);
        }
    }
}
