package io.murmuration.consensus.transport;

import io.murmuration.consensus.api.Caller;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.wire.Lane;
import io.murmuration.consensus.wire.LinkFrame;
import io.murmuration.consensus.wire.Packet;
import io.murmuration.membership.internal.crash.ObservedPort;
import io.murmuration.security.key.Subject;
import java.net.InetSocketAddress;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An incoming connection. */
final class Incoming implements Connection.Owner {

    /**
     * A connection is closed after this many silent ping intervals. The side that connected pings
     * more often; see {@link Outgoing}.
     */
    static final int SILENT_INTERVALS = 30;

    private final SocketShared shared;
    private final SocketTransport transport;
    private final OutQueue queue;
    private final Connection connection;
    private final long deadlineNanos;
    private final String host;
    private final SelectionKey key;
    private boolean greeted;

    /** Whether it has no place, and its first requests decide if another client gives way. */
    private boolean onTrial;

    private boolean writes;
    private boolean ofReplica;
    private boolean ofObserver;
    private boolean paused;
    private @Nullable Subject peer;
    private boolean owesPong; // a ping arrived while the socket was blocked
    private long id;
    private String node = "";
    private boolean awaitsCommits;

    Incoming(SocketTransport transport, SocketShared shared, SelectionKey key) {
        this.transport = transport;
        this.shared = shared;
        this.queue = new OutQueue(shared.settings.bounds().answerBytes(), shared.answersWaiting);
        this.connection = new Connection(shared, key, queue, 0, this);
        this.key = key;
        this.host = hostOf(key);
        this.deadlineNanos = System.nanoTime()
                + shared.settings.patience().handshakeTimeout().toNanos();
    }

    private static String hostOf(SelectionKey key) {
        return key.channel() instanceof SocketChannel channel
                        && channel.socket().getRemoteSocketAddress() instanceof InetSocketAddress address
                ? address.getAddress().getHostAddress()
                : "";
    }

    void start(SocketChannel channel) {
        SocketSettings.Encryption encryption = shared.settings.encryption();
        connection.start(
                encryption == null
                        ? ByteStream.plain(channel)
                        : TlsStream.accepting(
                                shared.loop,
                                shared.loop.tls(),
                                encryption.keys().current(),
                                channel));
    }

    @Override
    public void secured(@Nullable Subject other) {
        peer = other;
    }

    @Override
    public void refused(String why) {
        refuse(why);
    }

    @Override
    public void announced() {
        shared.places.announced(this);
    }

    @Override
    public boolean mayWait() {
        return !ofReplica;
    }

    /** Reads what has arrived, without waiting for the turn of this connection. */
    void readNow() {
        if (key.isValid() && (key.interestOps() & SelectionKey.OP_READ) != 0) {
            connection.resumed();
        }
    }

    /** Closes a connection that has no place, since newer ones need the room. */
    void dismiss() {
        if (onTrial) {
            refuseClient();
        } else {
            shared.counts.handshakesRefused++;
            shared.refusals.refused("too many handshakes are unfinished, so the oldest give way", System.nanoTime());
            end("too many handshakes");
        }
    }

    private void refuseClient() {
        shared.counts.clientsRefused++;
        refuse(shared.handshake.full(shared.places.whyFull()));
    }

    /** Tells the peer why, and closes the connection. */
    private void refuse(String why) {
        shared.counts.handshakesRefused++;
        shared.refusals.refused(why, System.nanoTime());
        connection.send(new LinkFrame.Refused(why));
        end("refused");
    }

    /** @param moved whether this node was in another cluster, whose packets must not arrive */
    void identify(LinkFrame.Identify frame, boolean moved) {
        if (greeted) {
            connection.send(frame);
            if (moved && !ofObserver) {
                end("this node belongs to another cluster now");
            }
        }
    }

    /** Sends a response. Closes the connection if the client does not read its responses. */
    void answer(Packet packet, int sizeBytes) {
        if (!connection.send(packet, sizeBytes)) {
            shared.counts.droppedFull++;
            shared.loop.execute(() -> end("the peer reads too slowly: more than "
                    + shared.settings.bounds().answerBytes() + " bytes of responses are queued"));
        } else if (!paused && queue.bytes() > shared.settings.bounds().answerBytes() / 4) {
            paused = true;
            connection.reading(false);
        }
    }

    /** Checks the timeouts. */
    void sweep(long nowNanos) {
        if (PeerNames.isRevoked(shared.settings.encryption(), peer)) {
            refuse("the certificate of the peer was revoked");
            return;
        }
        if (!greeted && nowNanos - deadlineNanos >= 0) {
            // Its greeting may have arrived, and not have had its turn.
            readNow();
            if (!greeted) {
                end("handshake timed out");
            }
            return;
        }
        if (onTrial && nowNanos - deadlineNanos >= 0) {
            refuseClient();
            return;
        }
        long silence = shared.settings.patience().pingInterval().toNanos()
                * (ofObserver ? 3 * Outgoing.OBSERVER_PING_FACTOR : SILENT_INTERVALS);
        boolean silent = nowNanos - connection.lastHeardNanos() > silence;
        if (silent && nowNanos - connection.lastProgressNanos() > silence) {
            end("silent for " + silence / 1_000_000 + " ms");
            return;
        }
        long patience = shared.settings.patience().silenceLimit().toNanos();
        boolean stuck =
                (!queue.isEmpty() || connection.isBlocked()) && nowNanos - connection.lastProgressNanos() > patience;
        if (stuck && (!transport.hasRoomForAnswers() || shared.pool.isScarce())) {
            end("the peer stopped reading its responses, and other connections need the memory");
        } else if (shared.pool.isScarce() && connection.stallsSince(nowNanos - patience)) {
            end("the peer stopped within a frame, and other connections need the memory");
        }
    }

    void close() {
        if (ofObserver) {
            connection.send(new LinkFrame.Goodbye());
        }
        connection.close();
    }

    @Override
    public void link(LinkFrame frame) {
        if (frame instanceof LinkFrame.Greeting greeting && !greeted) {
            greet(greeting);
        } else if (frame instanceof LinkFrame.Identify identify) {
            String foreign = shared.handshake.foreign(identify.clusterId());
            if (foreign != null) {
                refuse(foreign);
            }
        } else if (frame instanceof LinkFrame.Refused refused) {
            end("refused: " + refused.why());
        }
    }

    private void greet(LinkFrame.Greeting greeting) {
        String stranger = PeerNames.refusalOf(shared.settings.encryption(), peer, greeting);
        LinkFrame answer = stranger == null ? shared.handshake.answer(greeting) : new LinkFrame.Refused(stranger);
        if (answer instanceof LinkFrame.Refused refused) {
            refuse(refused.why());
            return;
        }
        Places.Kind kind = kindOf(greeting);
        if (!shared.places.admit(this, kind, greeting.node())) {
            if (kind == Places.Kind.REPLICA) {
                refuse("node " + shared.handshake.node() + " has " + Places.MAX_OF_REPLICAS
                        + " connections of replicas: give some nodes the role client");
                return;
            }
            onTrial = shared.places.hasReader() && shared.receiver.leads();
            if (!onTrial) {
                refuseClient();
                return;
            }
        }
        ofReplica = kind == Places.Kind.REPLICA;
        if (!ofReplica) {
            connection.ration();
        }
        ofObserver = ofReplica && greeting.lane() == Lane.OBSERVER.number();
        connection.send(ofObserver && answer instanceof LinkFrame.Welcome welcome ? forObserver(welcome) : answer);
        greeted = true;
        node = greeting.node();
        id = transport.enter(connection, this);
        shared.counts.connectionsOpened++;
        connection.handshakeDone();
    }

    private Places.Kind kindOf(LinkFrame.Greeting greeting) {
        if (peer != null && peer.kind() == Subject.Kind.USER) {
            return Places.Kind.CLIENT;
        }
        if (greeting.lane() != Lane.CLIENT.number()) {
            return Places.Kind.REPLICA;
        }
        return greeting.anyCluster() ? Places.Kind.CLIENT : Places.Kind.MEMBER;
    }

    /** Ends the trial: returns whether this client has got a place for these requests. */
    private boolean claimsPlace(List<Packet> packets) {
        onTrial = false;
        if (shared.places.admit(this, Places.Kind.CLIENT, node)) {
            return true;
        }
        Incoming reader = packets.stream().anyMatch(Incoming::needsLeader) ? shared.places.displace(this) : null;
        (reader == null ? this : reader).refuseClient();
        return reader != null;
    }

    /** Each client asks that now and then. It is answered without a place, and displaces nobody. */
    private static boolean areAboutGroup(List<Packet> packets) {
        return packets.stream().allMatch(packet -> requestOf(packet) instanceof Request.DescribeGroup);
    }

    private static boolean needsLeader(Packet packet) {
        Request request = requestOf(packet);
        if (request instanceof Request.Query query) {
            return !(query.mode() instanceof ReadMode.AtLeast || query.mode() instanceof ReadMode.Stale);
        }
        return !(request instanceof Request.OpenWatch
                || request instanceof Request.AckWatch
                || request instanceof Request.CancelWatch);
    }

    private static boolean mayChange(Packet packet) {
        Request request = requestOf(packet);
        return needsLeader(packet) && !(request instanceof Request.Query || request instanceof Request.DescribeGroup);
    }

    private static @Nullable Request requestOf(Packet packet) {
        if (packet instanceof Packet.Ask ask) {
            return ask.request() instanceof Request.AsUser as ? as.request() : ask.request();
        }
        return null;
    }

    private LinkFrame forObserver(LinkFrame.Welcome welcome) {
        return ((SocketChannel) key.channel()).socket().getLocalSocketAddress() instanceof InetSocketAddress local
                ? new LinkFrame.Welcome(
                        welcome.version(), welcome.clusterId(), welcome.node(), shared.uid, ObservedPort.text(local))
                : welcome;
    }

    @Override
    public void ping() {
        if (greeted) {
            owesPong = !connection.sendPing();
        }
    }

    @Override
    public void received(List<Packet> packets) {
        if (onTrial && (!connection.isOpen() || (!areAboutGroup(packets) && !claimsPlace(packets)))) {
            return;
        }
        if (!writes && packets.stream().anyMatch(Incoming::mayChange)) {
            writes = true;
            shared.places.writes(this);
        }
        Subject user = peer != null && peer.kind() == Subject.Kind.USER ? peer : null;
        if (user == null) {
            noteCommands(packets);
            shared.receiver.received(id, packets);
        } else if (PeerNames.areRequests(packets)) {
            shared.receiver.received(id, PeerNames.asUser(Caller.user(user.name(), host), packets));
        } else {
            refuse("user " + user.name() + " sent a message that only nodes may send");
        }
    }

    private void noteCommands(List<Packet> packets) {
        for (int i = packets.size() - 1; i >= 0; i--) {
            if (packets.get(i) instanceof Packet.Ask ask && ask.request() instanceof Request.Command command) {
                awaitCommits(command.inOrder());
                return;
            }
        }
    }

    private void awaitCommits(boolean awaits) {
        if (awaits && !awaitsCommits) {
            shared.awaitingCommits.add(node);
        } else if (!awaits && awaitsCommits) {
            shared.awaitingCommits.remove(node);
        }
        awaitsCommits = awaits;
    }

    @Override
    public void drained() {
        if (paused) {
            paused = false;
            connection.reading(true);
        }
        if (owesPong) {
            owesPong = !connection.sendPing();
        }
    }

    @Override
    public void broken(String why) {
        gone(why);
    }

    private void end(String why) {
        if (connection.isOpen()) {
            connection.close();
            gone(why);
        }
    }

    private void gone(String why) {
        queue.clear();
        awaitCommits(false);
        transport.left(this);
        if (greeted) {
            transport.exit(id);
            shared.counts.connectionsLost += ofObserver ? 0 : 1;
            SocketShared.LOG.debug("incoming connection closed: why={}", why);
            shared.receiver.closed(id);
        }
    }
}
