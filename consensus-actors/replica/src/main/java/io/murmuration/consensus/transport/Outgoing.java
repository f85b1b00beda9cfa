package io.murmuration.consensus.transport;

import io.murmuration.consensus.wire.Handshake;
import io.murmuration.consensus.wire.Lane;
import io.murmuration.consensus.wire.LinkFrame;
import io.murmuration.consensus.wire.Packet;
import io.murmuration.consensus.wire.PacketCodec;
import io.murmuration.membership.internal.crash.ObservedPort;
import io.murmuration.security.key.Subject;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.Objects;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * One lane to one endpoint. Connects when there is something to send, and again after a lost
 * connection.
 */
final class Outgoing implements Connection.Owner {

    /** The state of a lane. */
    private enum State {
        IDLE,
        DIALLING,
        GREETING,
        OPEN,
        /** The last attempt to connect failed: the next one follows after a back-off. */
        WAITING,
        CLOSED
    }

    /** An unused connection is pinged less often, by this factor. */
    static final int IDLE_PING_FACTOR = 10;

    /** The same for the connection of an observer: every ten minutes by default. */
    static final int OBSERVER_PING_FACTOR = 1_200;

    /**
     * After more than {@link #QUICK_LOSSES_MAX} losses in a row, each within this time of
     * connecting, it backs off before it connects again.
     */
    private static final long QUICK_NANOS = 1_000_000_000;

    private static final int QUICK_LOSSES_MAX = 2;

    /**
     * A ping may wait this many times the limit of silence while the socket accepts data. After a
     * longer cut, TCP would wait about as long again before it sends anything.
     */
    private static final int UNPROVEN_FACTOR = 3;

    /** See {@link #doublings}. */
    private static final int MAX_DOUBLINGS = 3;

    /** Quick attempts to connect after a loss, which find out whether the process still runs. */
    private static final int PROBES = 10;

    private static final long PROBE_NANOS = 2_000_000;

    private final SocketShared shared;
    private final SocketTransport transport;
    private final RandomGenerator random;
    private final String endpoint;
    private final Lane lane;
    private final OutQueue queue;
    private final CommitNotices notices;
    private String node = "";
    private State state = State.IDLE;
    private long attempt; // distinguishes the callbacks of this attempt to connect from those of earlier ones
    private long deadlineNanos;
    private int failures;

    /**
     * How often a client's time for a handshake or a ping is doubled, since it was too short. A
     * port that is busy with a crowd would never catch up if all of them kept connecting anew.
     */
    private int doublings;

    private int turn; // selects one of the addresses of a name
    private boolean lastRefused;
    private String lastFailure = "the last connection attempt failed";
    private int pendingReports; // reports to the receiver that are on their way
    private int quickLosses;
    private int probes;
    private boolean mustDial;
    private long openedNanos;
    private boolean isUsed;
    private long pingNanos;
    private boolean pinged;
    private long id;
    private @Nullable SelectionKey dialling;
    private @Nullable Connection connection;
    private @Nullable Subject peer;
    private @Nullable ObservedPort observed;
    private @Nullable InetSocketAddress dialled;
    private boolean withoutTls; // the endpoint has no keys, and that is allowed

    Outgoing(SocketTransport transport, SocketShared shared, String endpoint, Lane lane, RandomGenerator random) {
        this.transport = transport;
        this.shared = shared;
        this.endpoint = endpoint;
        this.lane = lane;
        this.random = random;
        this.queue = new OutQueue(shared.settings.bounds().queueBytes());
        this.notices = new CommitNotices(shared.loop, this::sendNow);
    }

    /** Makes this lane keep a connection without packets, and report to {@code port} only. */
    void observe(ObservedPort port) {
        observed = port;
        sweep(System.nanoTime());
    }

    /** Sends or queues a packet of this lane. */
    void send(Packet packet) {
        notices.send(packet, shared.awaitingCommits.contains(node));
    }

    private void sendNow(Packet packet) {
        int size = shared.packets.encodedSize(packet);
        if (lane == Lane.CLIENT && (state == State.WAITING || pendingReports > 0)) {
            shared.counts.droppedUnreachable++;
            if (pendingReports == 0) {
                report(lastRefused, lastFailure);
            }
            return;
        }
        Connection current = connection;
        boolean taken = current != null ? current.send(packet, size) : queue.offer(packet, size, System.nanoTime());
        if (!taken) {
            shared.counts.droppedFull++;
            if (lane == Lane.CLIENT) {
                loseAll("more than " + shared.settings.bounds().queueBytes() + " bytes are queued for it");
            }
            return;
        }
        isUsed = true;
        connect();
    }

    /** Opens the connection, unless there is one or it has to back off. */
    void connect() {
        if (state == State.IDLE) {
            dial();
        }
    }

    /**
     * Returns whether this lane can be forgotten: it has no connection, and nothing to send or
     * report.
     */
    boolean isIdle() {
        boolean rests = state == State.IDLE || (state == State.WAITING && !mustDial);
        return rests && queue.isEmpty() && notices.isEmpty() && pendingReports == 0;
    }

    /**
     * Tells the peer to which cluster this node belongs.
     *
     * @param moved whether it has left one, whose messages must not reach the next
     */
    void identify(LinkFrame.Identify frame, boolean moved) {
        if (moved && lane != Lane.CLIENT && state != State.OPEN) {
            notices.clear();
            shared.counts.droppedStale += queue.clear();
        }
        if (connection != null) {
            connection.send(frame);
        }
    }

    /** Checks the timeouts. */
    void sweep(long nowNanos) {
        if (PeerNames.isRevoked(shared.settings.encryption(), peer)) {
            refused("its certificate was revoked");
            return;
        }
        switch (state) {
            case DIALLING, GREETING -> {
                if (nowNanos - deadlineNanos >= 0) {
                    giveUpUnlessAnswered();
                }
            }
            case OPEN -> sweepOpen(nowNanos);
            case IDLE -> {
                if (observed != null && observed.dials(nowNanos)) {
                    dial();
                }
            }
            case WAITING, CLOSED -> {}
        }
    }

    /** The answer may have arrived, and not have had its turn on a busy loop. */
    private void giveUpUnlessAnswered() {
        State before = state;
        long mine = attempt;
        if (connection != null) {
            connection.resumed();
        } else if (dialling != null) {
            connectable(dialling);
        }
        if (state == before && attempt == mine) {
            long millis = shared.settings.patience().handshakeTimeout().toMillis() << doublings;
            waitLonger(state == State.GREETING);
            fail(state == State.DIALLING ? "connect timed out" : "handshake timed out after " + millis + " ms", false);
        }
    }

    private void waitLonger(boolean wanted) {
        doublings = wanted && lane == Lane.CLIENT ? Math.min(doublings + 1, MAX_DOUBLINGS) : 0;
    }

    void close() {
        if (connection != null) {
            connection.close();
        }
        abandon();
        notices.clear();
        state = State.CLOSED;
    }

    @Override
    public void link(LinkFrame frame) {
        if (frame instanceof LinkFrame.Refused refused) {
            failures = Integer.SIZE;
            probes = 0;
            if (Handshake.isFull(refused.why())) {
                shared.refusals.refused(refused.why(), System.nanoTime());
            }
            fail("refused: " + refused.why(), false);
        } else if (frame instanceof LinkFrame.Welcome welcome && state == State.GREETING) {
            boolean known = welcome.version() >= Handshake.OLDEST_VERSION && welcome.version() <= PacketCodec.VERSION;
            String foreign = shared.handshake.foreign(welcome.clusterId());
            String otherName = PeerNames.mismatch(peer, welcome.node());
            if (otherName != null) {
                fail(otherName, false);
            } else if (!known || foreign != null) {
                fail(known ? String.valueOf(foreign) : "unsupported protocol version " + welcome.version(), false);
            } else if (observed != null
                    && !observed.welcomed(welcome.uid(), welcome.address(), Objects.requireNonNull(dialled))) {
                fail("another process, or at another address", false);
            } else {
                node = welcome.node();
                opened();
            }
        } else if (frame instanceof LinkFrame.Goodbye && observed != null) {
            observed.provesNothing();
        } else if (frame instanceof LinkFrame.Identify identify) {
            String foreign = shared.handshake.foreign(identify.clusterId());
            if (foreign != null) {
                fail(foreign, false);
            }
        }
    }

    @Override
    public void ping() {
        if (System.nanoTime() - pingNanos
                < shared.settings.patience().pingInterval().toNanos()) {
            waitLonger(false);
        }
        pinged = false;
    }

    @Override
    public void received(List<Packet> packets) {
        shared.receiver.answered(endpoint, packets);
    }

    @Override
    public void drained() {}

    @Override
    public void broken(String why) {
        if (state == State.GREETING && peer == null && maySpeakOpen()) {
            withoutTls = true;
            leave();
            dial();
            return;
        }
        if (state != State.OPEN) {
            boolean silent = shared.settings.encryption() != null && peer == null;
            fail("handshake failed: " + why + (silent ? " (has it ended, or has it no keys?)" : ""), false);
            return;
        }
        lost(why);
    }

    /**
     * Returns whether the endpoint may be an older node, or one without keys, and has to be served.
     */
    private boolean maySpeakOpen() {
        SocketSettings.Encryption encryption = shared.settings.encryption();
        return encryption != null && encryption.acceptOpen() && !withoutTls;
    }

    private void sweepOpen(long nowNanos) {
        Connection current = connection;
        if (current == null) {
            return;
        }
        boolean asked = pinged || current.isBlocked();
        if (asked && isSilent(current, nowNanos)) {
            // The answer may have arrived, and not have had its turn on a busy loop.
            current.resumed();
            if (current.isOpen() && isSilent(current, nowNanos)) {
                current.close();
                if (observed != null) {
                    observed.provesNothing();
                }
                long millis = shared.settings.patience().silenceLimit().toMillis() << doublings;
                waitLonger(true);
                lost("silent for " + millis + " ms");
            }
            return;
        }
        if (lane == Lane.CLIENT && isUsed && !asked && current.lastHeardNanos() - current.lastProgressNanos() > 0) {
            // A response has shown what a ping would.
            isUsed = false;
            pingNanos = current.lastProgressNanos();
        }
        int factor = observed != null ? OBSERVER_PING_FACTOR : IDLE_PING_FACTOR;
        long interval = shared.settings.patience().pingInterval().toNanos() * (isUsed ? 1 : factor);
        if (!pinged && nowNanos - pingNanos >= interval && current.sendPing()) {
            pinged = true;
            pingNanos = nowNanos;
            isUsed = false;
        }
    }

    private boolean isSilent(Connection current, long nowNanos) {
        long limit = shared.settings.patience().silenceLimit().toNanos() << doublings;
        boolean unproven =
                pinged && Math.min(nowNanos - pingNanos, nowNanos - current.lastProofNanos()) > UNPROVEN_FACTOR * limit;
        return unproven
                || Math.min(nowNanos - current.lastHeardNanos(), nowNanos - current.lastProgressNanos()) > limit;
    }

    private void dial() {
        state = State.DIALLING;
        long mine = ++attempt;
        deadlineNanos =
                System.nanoTime() + shared.settings.patience().connectTimeout().toNanos();
        InetSocketAddress pinned = observed == null ? null : observed.pinned();
        if (pinned != null) {
            resolved(mine, pinned, null);
            return;
        }
        Endpoints.resolve(endpoint, turn).whenComplete((address, failure) -> {
            if (shared.loop.isCurrent()) {
                resolved(mine, address, failure);
            } else {
                shared.loop.execute(() -> resolved(mine, address, failure));
            }
        });
    }

    private void resolved(long mine, @Nullable InetSocketAddress address, @Nullable Throwable failure) {
        if (mine != attempt || state != State.DIALLING) {
            return;
        }
        if (address == null) {
            fail(failure == null ? "no address" : String.valueOf(failure.getMessage()), false);
            return;
        }
        SocketChannel channel = null;
        try {
            channel = SocketChannel.open();
            dialled = address;
            channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
            SelectionKey key = shared.loop.register(channel, SelectionKey.OP_CONNECT, this::connectable);
            dialling = key;
            // On the same machine, the connection is open when connect returns.
            if (channel.connect(address) || channel.finishConnect()) {
                greet(key);
            }
        } catch (IOException e) {
            if (channel != null) {
                SocketShared.closeQuietly(channel);
            }
            failDial(e);
        }
    }

    @SuppressWarnings("ReferenceEquality") // Only the same object counts.
    private void connectable(SelectionKey key) {
        if (key != dialling) {
            return;
        }
        try {
            if (((SocketChannel) key.channel()).finishConnect()) {
                greet(key);
            }
        } catch (IOException e) {
            failDial(e);
        }
    }

    private void failDial(IOException e) {
        fail(String.valueOf(e.getMessage()), isRefusal(e));
    }

    /**
     * Returns whether the connection was refused. The type of the exception decides, since its text
     * depends on the machine's language. The JDK throws the same type when TCP times out, but the
     * connect timeout is shorter.
     */
    static boolean isRefusal(IOException failure) {
        return failure instanceof ConnectException;
    }

    private void greet(SelectionKey key) {
        dialling = null;
        state = State.GREETING;
        deadlineNanos = System.nanoTime()
                + (shared.settings.patience().handshakeTimeout().toNanos() << doublings);
        long stale = lane == Lane.CLIENT
                ? 0
                : shared.settings.patience().staleAfter().toNanos();
        Connection fresh = new Connection(shared, key, queue, stale, this);
        connection = fresh;
        fresh.start(streamOf((SocketChannel) key.channel()));
    }

    private ByteStream streamOf(SocketChannel channel) {
        SocketSettings.Encryption encryption = shared.settings.encryption();
        return encryption == null || withoutTls
                ? ByteStream.plain(channel)
                : TlsStream.connecting(shared, encryption.keys().current(), channel, endpoint);
    }

    @Override
    public void secured(@Nullable Subject other) {
        peer = other;
        Connection current = connection;
        if (other != null && other.kind() == Subject.Kind.USER) {
            fail("its certificate names user " + other.name() + ", not a node", false);
        } else if (current != null) {
            current.send(shared.handshake.greeting(lane, transport.endpoint()));
        }
    }

    @Override
    public void refused(String why) {
        failures = Integer.SIZE;
        fail(why, false);
    }

    private void opened() {
        Connection current = connection;
        if (current == null) {
            return;
        }
        state = State.OPEN;
        withoutTls = false;
        failures = 0;
        probes = 0;
        pinged = false;
        openedNanos = System.nanoTime();
        pingNanos = openedNanos;
        id = transport.enter(current, null);
        shared.counts.connectionsOpened++;
        shared.counts.outgoing++;
        SocketShared.LOG.debug("connected: endpoint={} lane={}", endpoint, lane);
        if (observed == null) {
            shared.outages.reached(endpoint);
        }
        current.handshakeDone();
    }

    /**
     * Handles the loss of an open connection: reports it, and connects again at once to find out
     * whether the process still runs. A client does that only for its next request.
     */
    private void lost(String why) {
        leave();
        if (observed != null) {
            state = State.IDLE;
            if (observed.lost(System.nanoTime())) {
                probes = PROBES;
                dial();
            }
            return;
        }
        shared.counts.connectionsLost++;
        dropRequests();
        SocketShared.LOG.debug("connection lost: endpoint={} lane={} why={}", endpoint, lane, why);
        report(false, why);
        probes = lane == Lane.CLIENT ? 0 : PROBES;
        quickLosses = System.nanoTime() - openedNanos < QUICK_NANOS ? quickLosses + 1 : 0;
        if (quickLosses > QUICK_LOSSES_MAX) {
            lastRefused = false;
            lastFailure = why;
            waitToDial(lane != Lane.CLIENT);
        } else if (lane == Lane.CLIENT) {
            state = State.IDLE;
        } else {
            dial();
        }
    }

    /**
     * Drops all requests together. The sender learns only that the endpoint failed, and sends all
     * of them again. Therefore the peer has to forget those that it received, watches above all.
     */
    private void loseAll(String why) {
        dropRequests();
        if (state == State.OPEN) {
            lost(why);
        } else {
            report(false, why);
        }
    }

    private void fail(String why, boolean refused) {
        boolean wasOpen = state == State.OPEN;
        withoutTls = false;
        turn += state == State.DIALLING ? 1 : 0;
        abandon();
        if (observed != null) {
            probes = observed.failed(refused, System.nanoTime()) ? Math.max(0, probes - 1) : 0;
            if (probes == 0) {
                observed.provesNothing();
            }
            waitToDial(probes > 0);
            return;
        }
        shared.counts.dialsFailed += wasOpen ? 0 : 1;
        shared.counts.connectionsLost += wasOpen ? 1 : 0;
        dropRequests();
        lastRefused = refused;
        lastFailure = why;
        shared.outages.failed(endpoint, why, System.nanoTime());
        probes = refused ? 0 : Math.max(0, probes - 1);
        waitToDial(probes > 0);
        report(refused, why);
    }

    private void waitToDial(boolean inAnyCase) {
        state = State.WAITING;
        mustDial = inAnyCase;
        failures = Math.min(failures + 1, Integer.SIZE - 1);
        long mine = ++attempt;
        shared.loop.schedule(probes > 0 ? PROBE_NANOS : backoffNanos(), () -> waited(mine));
    }

    private void waited(long mine) {
        if (mine != attempt || state != State.WAITING) {
            return;
        }
        long stale = System.nanoTime() - shared.settings.patience().staleAfter().toNanos();
        shared.counts.droppedStale += queue.dropBefore(stale);
        state = State.IDLE;
        if (mustDial || !queue.isEmpty()) {
            dial();
        }
    }

    private long backoffNanos() {
        long least = shared.settings.patience().minBackoff().toNanos();
        long most = shared.settings.patience().maxBackoff().toNanos();
        long full = Math.min(most, least << Math.min(failures - 1, Long.numberOfLeadingZeros(least) - 1));
        return full / 2 + random.nextLong(full / 2 + 1);
    }

    private void dropRequests() {
        if (lane == Lane.CLIENT) {
            shared.counts.droppedUnreachable += queue.clear();
        }
    }

    /**
     * Reports that the endpoint is unreachable, but never within a call of the owner. Requests that
     * are sent before the report are dropped, since the sender will consider them lost.
     */
    private void report(boolean refused, String why) {
        pendingReports++;
        shared.loop.atEndOfTurn(() -> {
            pendingReports--;
            if (state != State.CLOSED) {
                shared.receiver.unreachable(endpoint, refused, why);
            }
        });
    }

    private void abandon() {
        if (dialling != null) {
            SocketShared.closeQuietly(dialling.channel());
            dialling = null;
        }
        leave();
    }

    private void leave() {
        Connection former = connection;
        peer = null;
        if (former != null) {
            connection = null;
            former.close();
            if (state == State.OPEN) {
                transport.exit(id);
                shared.counts.outgoing--;
            }
        }
    }
}
