package io.murmuration.lab.stack;

import io.murmuration.consensus.api.Acquire;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.OpResult;
import io.murmuration.consensus.api.RangeResult;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.api.TxnResult;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.api.WatchSpec;
import io.murmuration.consensus.client.ClientCore;
import io.murmuration.consensus.client.ClientEffects;
import io.murmuration.consensus.client.ClientSettings;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.exchange.Response;
import io.murmuration.consensus.session.SessionState;
import io.murmuration.consensus.store.StoreCodec;
import io.murmuration.consensus.wire.Packet;
import io.murmuration.lab.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A client of a {@link ScriptedCluster}. It sends the requests that a scenario specifies. */
public final class ScriptedClient implements Simulation.Target, ClientEffects, SimulatedProcess {

    /** The result of one request. */
    public static final class Answer {

        private boolean ended;
        private long ageNanos;
        private @Nullable TxnResult result;
        private @Nullable CoordinationException failure;

        public boolean hasEnded() {
            return ended;
        }

        /** Returns the response, or null if there is none or the call failed. */
        public @Nullable TxnResult result() {
            return result;
        }

        public @Nullable CoordinationException failure() {
            return failure;
        }

        /** Returns how old the result may be. */
        public long ageNanos() {
            return ageNanos;
        }

        /** Returns the result of a range read, which must have succeeded. */
        public OpResult.Found found() {
            TxnResult answered = result;
            if (answered == null) {
                throw new IllegalStateException("no response: " + failure);
            }
            return (OpResult.Found) answered.results().get(0);
        }
    }

    /** A change of a session's state. */
    public record SessionChange(long atNanos, long session, SessionState state) {}

    private static final int TICK = 0;
    private static final int WAKE = 1;

    private final StackCluster cluster;
    private final Simulation simulation;
    private final int place;
    private final long tickNanos;
    private final ClientCore core;
    private final Map<Long, Answer> answers = new TreeMap<>();
    private final Map<Long, Boolean> commands = new TreeMap<>();
    private final LockRequests lockRequests = new LockRequests(new LockHost());
    private final List<ScriptedLock> locks = new ArrayList<>();
    private final List<ScriptedRecipes> recipes = new ArrayList<>();
    private final List<String> heard = new ArrayList<>();
    private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
    private final List<SessionChange> sessionChanges = new ArrayList<>();
    private final List<String> redirects = new ArrayList<>();
    private long requests;
    private long sleepsUntil;

    ScriptedClient(StackCluster cluster, int place, long tickNanos, long seed) {
        this.cluster = cluster;
        this.place = place;
        this.tickNanos = tickNanos;
        simulation = cluster.simulation();
        core = new ClientCore(ClientSettings.DEFAULT, this, seed, simulation.nowNanos());
        simulation.at(simulation.nowNanos() + tickNanos, this, 0, 0);
    }

    /** Sets the endpoints that it may use, the nearest first. */
    public void know(List<String> endpoints) {
        core.endpoints(endpoints, simulation.nowNanos());
    }

    public Answer command(Txn txn, Duration patience) {
        long now = simulation.nowNanos();
        return started(core.command(StoreCodec.encode(txn), now + patience.toNanos(), now), true);
    }

    public Answer read(Op.Range range, ReadMode mode, Duration patience) {
        long now = simulation.nowNanos();
        return started(core.query(mode, StoreCodec.encode(range), now + patience.toNanos(), now), false);
    }

    /** Opens a session; returns its id. */
    public long openSession(Duration ttl, Duration patience) {
        long now = simulation.nowNanos();
        return core.openSession(ttl.toMillis(), now + patience.toNanos(), now).session();
    }

    /**
     * Requests a lock, or takes part in an election, under one of this client's sessions. Waits as
     * long as the session lives.
     */
    public ScriptedLock claim(Acquire request) {
        ScriptedLock claim = new ScriptedLock(lockRequests, request);
        locks.add(claim);
        claim.start();
        return claim;
    }

    /** Uses queues, barriers, services and configuration, under one of this client's sessions. */
    public ScriptedRecipes recipes(String name, long session) {
        ScriptedRecipes started = new ScriptedRecipes(cluster, this, lockRequests, name, session);
        recipes.add(started);
        return started;
    }

    /** Releases a lock, or cancels the request for it. The client no longer relies on it. */
    public void release(ScriptedLock claim) {
        claim.release(CoordinationException.refused(Reason.DEADLINE, "no longer needed"));
    }

    /** Pauses its process. Its clock continues, and packets wait. */
    public void pause(Duration length) {
        sleepsUntil = simulation.nowNanos() + length.toNanos();
        simulation.at(sleepsUntil, this, WAKE, 0);
    }

    /** Returns the kinds of events it received, in order, as a view. */
    public List<String> heard() {
        return heard;
    }

    private Answer started(long call, boolean command) {
        Answer answer = new Answer();
        answers.put(call, answer);
        commands.put(call, command);
        return answer;
    }

    /** Returns until when a session is certainly valid. */
    public long validUntil(long session) {
        return core.validUntil(session);
    }

    /** Returns the state changes of its sessions, in order, as a view. */
    public List<SessionChange> sessionChanges() {
        return sessionChanges;
    }

    /**
     * Returns the endpoints that it was redirected to, in order, as a view; empty if there was no
     * leader.
     */
    public List<String> redirects() {
        return redirects;
    }

    /** Returns how many requests it has sent. */
    public long requests() {
        return requests;
    }

    @Override
    public void fire(int kind, int value) {
        if (simulation.nowNanos() < sleepsUntil) {
            simulation.at(sleepsUntil, this, kind, 0);
            return;
        }
        while (!waiting.isEmpty()) {
            waiting.remove().run();
        }
        if (kind == TICK) {
            core.tick(simulation.nowNanos());
            simulation.at(simulation.nowNanos() + tickNanos, this, TICK, 0);
        }
    }

    private void process(Runnable process) {
        if (simulation.nowNanos() < sleepsUntil || !waiting.isEmpty()) {
            waiting.add(process);
        } else {
            process.run();
        }
    }

    @Override
    public void arrives(long connection, Packet packet) {
        if (packet instanceof Packet.Answer answer) {
            if (answer.response() instanceof Response.NotLeader elsewhere) {
                redirects.add(elsewhere.endpoint());
            }
            String endpoint = cluster.nodeAt((int) connection).endpoint();
            process(() -> core.response(endpoint, answer.response(), simulation.nowNanos()));
        }
    }

    @Override
    public void lost(SimulatedProcess other, boolean refused) {
        String endpoint = ((StackNode) other).endpoint();
        process(() -> core.lost(endpoint, refused, "closed", simulation.nowNanos()));
    }

    @Override
    public void closed(long connection) {
        throw new IllegalStateException("clients accept no connections");
    }

    @Override
    public void send(String endpoint, Request request) {
        requests++;
        StackNode node = cluster.nodeAt(endpoint);
        if (node != null) {
            cluster.network().sendToNode(this, node, new Packet.Ask(StackCluster.GROUP, request));
        }
    }

    @Override
    public void completed(long call, Response response) {
        heard.add("answer");
        if (lockRequests.completed(call, response)) {
            return;
        }
        Answer answer = answers.remove(call);
        Boolean command = commands.remove(call);
        if (answer == null || command == null || !(response instanceof Response.Done done)) {
            return;
        }
        answer.ended = true;
        answer.ageNanos = done.ageNanos();
        try {
            answer.result = command ? StoreCodec.decodeTxnResult(done.body()) : found(done.body());
        } catch (CoordinationException refused) {
            answer.failure = refused;
        }
    }

    private static TxnResult found(byte[] body) {
        RangeResult range = StoreCodec.decodeRange(body);
        OpResult.Found found = new OpResult.Found(range.entries(), range.count(), range.more());
        return new TxnResult(range.revision(), true, List.of(found));
    }

    @Override
    public void failed(long call, CoordinationException why) {
        heard.add("failure");
        if (lockRequests.failed(call, why)) {
            return;
        }
        Answer answer = answers.remove(call);
        commands.remove(call);
        if (answer != null) {
            answer.ended = true;
            answer.failure = why;
        }
    }

    @Override
    public void session(long session, SessionState state) {
        heard.add("session " + state);
        if (state == SessionState.LOST) {
            CoordinationException why = CoordinationException.refused(Reason.UNKNOWN_SESSION, "the session is lost");
            locks.forEach(claim -> claim.sessionLost(session, why));
            recipes.forEach(each -> each.sessionLost(session));
        }
        sessionChanges.add(new SessionChange(simulation.nowNanos(), session, state));
    }

    @Override
    public void watched(long watch, List<WatchEvent> events) {
        heard.add("watch");
        lockRequests.watched(watch, events);
    }

    @Override
    public int place() {
        return place;
    }

    @Override
    public int life() {
        return 1;
    }

    @Override
    public boolean isRunning() {
        return true;
    }

    /** This client, as its lock requests see it. */
    private final class LockHost implements LockRequests.Host {

        private static final long ENDLESS_NANOS = Long.MAX_VALUE / 4;

        @Override
        public long command(long session, byte[] command) {
            return core.command(session, command, nowNanos() + ENDLESS_NANOS, nowNanos());
        }

        @Override
        public long query(byte[] question) {
            return core.query(ReadMode.LINEARIZABLE, question, nowNanos() + ENDLESS_NANOS, nowNanos());
        }

        @Override
        public long watch(WatchSpec spec) {
            return core.watch(spec, nowNanos());
        }

        @Override
        public void cancelWatch(long watch) {
            core.cancelWatch(watch, nowNanos());
        }

        @Override
        public void watchTaken(long watch, long revision) {
            core.watchTaken(watch, revision, nowNanos());
        }

        @Override
        public long validUntil(long session) {
            return core.validUntil(session);
        }

        @Override
        public long nowNanos() {
            return simulation.nowNanos();
        }

        @Override
        public void later(long nanos, Runnable work) {
            simulation.at(nowNanos() + nanos, (kind, value) -> process(work), 0, 0);
        }
    }
}
