package io.murmuration.zookeeper.internal.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.znode.ZnodeListener.Change;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Does what ZooKeeper's own client does: it pings, moves to the next server when one is silent, and
 * sets its watches again. After an expiry it opens a new session. It tells the {@link Judge} all.
 */
final class SimulatedClient {
    /** The kinds of watches, in the order of their lists in {@code setWatches}. */
    enum Kind {
        DATA,
        ABSENT,
        CHILDREN
    }

    record Watch(Kind kind, String path) {
        boolean isFiredBy(NaiveTree.Event event) {
            return event.path().equals(path)
                    && (event.change() == Change.DELETED
                            || (event.change() == Change.CHILDREN) == (kind == Kind.CHILDREN));
        }
    }

    /** @param told the highest zxid that any client had been told when it was sent */
    record Call(Ask ask, int xid, long session, SimulatedSocket socket, long told) {}

    /**
     * What a client has got for a call.
     *
     * @param seen the zxid of its answer before
     * @param watches those that have not fired, each with the zxid at which it was set
     */
    record Answer(long zxid, List<String> results, long seen, Map<Watch, Long> watches) {}

    private static final List<Change> EVENTS = List.of(Change.CREATED, Change.DELETED, Change.DATA, Change.CHILDREN);

    /** It does nothing before this time. */
    long pausedUntilNanos;

    /** It reaches no other server than that of its socket before this time. */
    long confinedUntilNanos;

    boolean isOver;
    int expiries;

    private final Simulation simulation;
    private final Judge judge;
    private final int timeoutMillis;
    private final ArrayDeque<Call> pending = new ArrayDeque<>();
    private final Map<Watch, Long> watches = new LinkedHashMap<>();
    private SimulatedSocket socket;
    private boolean isGreeted;
    private boolean holdsLock;
    private long session;
    private Bytes password = Bytes.EMPTY;
    private long lastZxid;
    private long eventZxid;
    private long heardNanos;
    private long sentNanos;
    private int lastXid;

    SimulatedClient(Simulation simulation, SimulatedServer first, int timeoutMillis) {
        this.simulation = simulation;
        this.timeoutMillis = timeoutMillis;
        judge = simulation.judge;
        connect(first);
    }

    SimulatedSocket socket() {
        return socket;
    }

    boolean isConnected() {
        return isGreeted
                && !isOver
                && simulation.now() >= pausedUntilNanos
                && simulation.now() - heardNanos < trustNanos();
    }

    private long trustNanos() {
        return timeoutMillis * 1_000_000L * 2 / 3;
    }

    boolean believesInLock() {
        return holdsLock && isConnected();
    }

    int pending() {
        return pending.size();
    }

    private void connect(SimulatedServer server) {
        socket = new SimulatedSocket(server);
        heardNanos = simulation.now();
        socket.message(
                out -> out.i4(0).i8(lastZxid).i4(timeoutMillis).i8(session).buffer(password));
    }

    /** Gives up the connection and its calls, and connects to the next server. */
    void move() {
        socket.end();
        isGreeted = false;
        pending.clear();
        connect(simulation.serverAfter(socket.server, simulation.now() < confinedUntilNanos ? 0 : 1));
    }

    void kill() {
        socket.end();
        isOver = true;
    }

    /** Needs a connection. */
    void send(Ask ask) {
        send(ask, ask::writeTo);
        holdsLock &= !ask.equals(Ask.RELEASE) && !ask.equals(Ask.CLOSE);
    }

    private void send(Ask ask, Consumer<JuteWriter> body) {
        Call call = new Call(ask, ask.type() == Types.PING ? Types.PING_XID : ++lastXid, session, socket, judge.told());
        pending.add(call);
        judge.sent(call);
        sentNanos = simulation.now();
        socket.message(out -> body.accept(out.i4(call.xid).i4(ask.type())));
    }

    void tick() {
        if (isOver || simulation.now() < pausedUntilNanos) {
            return;
        }
        while (!socket.arrived.isEmpty()) {
            SimulatedSocket.Arrived next = socket.arrived.remove();
            heardNanos = next.nanos();
            if (isGreeted) {
                take(next.in());
            } else {
                greeted(next.in());
            }
            judge.trusts(session, heardNanos + trustNanos());
        }
        if (isOver) {
            socket.end();
        } else if (socket.isClosed() || simulation.now() - heardNanos >= trustNanos() / (isGreeted ? 1 : 2)) {
            move();
        } else if (isGreeted && simulation.now() - sentNanos >= trustNanos() / 2) {
            send(Ask.of(Types.PING, ""));
        }
    }

    private void greeted(JuteReader in) {
        in.i4();
        in.i4();
        session = in.i8();
        password = in.buffer();
        isGreeted = session != 0;
        if (!isGreeted) {
            expiries++;
            holdsLock = false;
            watches.clear();
            return;
        }
        send(Ask.of(Types.SET_WATCHES, ""), out -> {
            out.i8(lastZxid);
            for (Kind kind : Kind.values()) {
                out.texts(watches.keySet().stream()
                        .filter(each -> each.kind == kind)
                        .map(Watch::path)
                        .toList());
            }
        });
    }

    private void take(JuteReader in) {
        int xid = in.i4();
        long zxid = in.i8();
        int error = in.i4();
        if (xid == Types.EVENT_XID) {
            Change change = EVENTS.get(in.i4() - 1);
            in.i4();
            NaiveTree.Event event = new NaiveTree.Event(change, in.text());
            eventZxid = Math.max(eventZxid, zxid);
            judge.event(event, zxid, Map.copyOf(watches));
            watches.keySet().removeIf(watch -> watch.isFiredBy(event));
        } else {
            Call call = pending.remove();
            assertThat(xid).as("answers are in the order of the requests").isEqualTo(call.xid);
            assertThat(zxid)
                    .as("an answer is not older than an event before it")
                    .isGreaterThanOrEqualTo(eventZxid);
            List<String> results = call.ask.results(error, in);
            if (call.ask.type() == Types.SET_WATCHES) {
                // As with ZooKeeper, a znode that came and went meanwhile gives no event.
                watches.replaceAll((watch, since) -> watch.kind == Kind.ABSENT ? zxid : since);
            }
            judge.answered(call, new Answer(zxid, results, lastZxid, Map.copyOf(watches)));
            lastZxid = zxid;
            learn(call.ask, error, results);
        }
    }

    private void learn(Ask ask, int error, List<String> results) {
        isOver |= ask.equals(Ask.CLOSE);
        if (ask.isRead() && (error == 0 || ask.type() == Types.EXISTS)) {
            Kind kind = error != 0 ? Kind.ABSENT : ask.type() == Types.GET_CHILDREN2 ? Kind.CHILDREN : Kind.DATA;
            watches.putIfAbsent(new Watch(kind, ask.path()), lastZxid);
        }
        if (ask.equals(Ask.ACQUIRE) || ask.path().equals(Ask.LOCK)) {
            holdsLock |= results.get(0).contains("owner=" + session + ",")
                    && pending.stream().noneMatch(each -> each.ask.equals(Ask.RELEASE) || each.ask.equals(Ask.CLOSE));
        }
    }
}
