package io.murmuration.lab.stack;

import io.murmuration.consensus.api.Caller;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.client.ClientCore;
import io.murmuration.consensus.client.ClientEffects;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.exchange.Response;
import io.murmuration.consensus.session.SessionState;
import io.murmuration.consensus.wire.Packet;
import io.murmuration.lab.raft.ReplicaClock;
import io.murmuration.lab.simulation.Simulation;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A client's process: runs a {@link ClientCore} with its clock. {@link ClientWorkload} decides what
 * it requests.
 */
final class StackClient implements Simulation.Target, ClientEffects, SimulatedProcess {

    private static final int TICK = 0;
    private static final int WAKE = 1;
    private static final int RUN = 2;
    private static final long LATE_TICKS = 4;

    /** The client's state of a session. */
    private static final class Held {
        final int ofRun;
        SessionState state = SessionState.CONNECTED;
        boolean closing;

        Held(int ofRun) {
            this.ofRun = ofRun;
        }
    }

    private final StackCluster cluster;
    private final Simulation simulation;
    private final int place;
    private final String name;
    private final @Nullable Caller user;
    private final SplittableRandom random;
    private final ReplicaClock clock;
    private final ArrayDeque<Consumer<ClientCore>> waiting = new ArrayDeque<>();
    private final Map<Long, Held> sessions = new TreeMap<>();
    private final Set<Long> sent = new TreeSet<>();
    private ClientCore core;
    private ClientWorkload clientWorkload;
    private int life;
    private int takenForCrashedIn = -1;
    private final Set<Long> endOnCrash = new TreeSet<>();
    private long sleepsUntil;
    private boolean dead;

    /** Whether the core was called since its last tick, or had something to do then. */
    private boolean called = true;

    StackClient(StackCluster cluster, int place, int number) {
        this.cluster = cluster;
        this.place = place;
        simulation = cluster.simulation();
        name = "c" + (number + 1);
        user = number == 1 ? Caller.user(Caller.ADMIN, name) : null; // the others act as nodes
        random = simulation.random("client/" + number);
        clock = new ReplicaClock(random.nextLong(), cluster.drawPace(random));
        clientWorkload = new ClientWorkload(cluster, this, random);
        core = newCore();
    }

    private ClientCore newCore() {
        return new ClientCore(cluster.plan().client(), this, random.nextLong(), localNanos());
    }

    /**
     * Ends the process in the midst of what it does. It sends and hears nothing more, and another
     * one starts.
     */
    void die() {
        cluster.note(name, "is killed at a step of a recipe");
        dead = true;
        cluster.network().ended(this, true);
        int ofRun = life;
        simulation.at(
                simulation.nowNanos(),
                (kind, value) -> {
                    if (ofRun == life) {
                        start();
                    }
                },
                0,
                0);
    }

    boolean isDead() {
        return dead;
    }

    /** Starts a new process without the state of the previous one. */
    void start() {
        dead = false;
        life++;
        sleepsUntil = simulation.nowNanos();
        waiting.clear();
        clientWorkload.end();
        core = newCore();
        clientWorkload = new ClientWorkload(cluster, this, random);
        core.endpoints(cluster.endpoints(random), localNanos());
        simulation.at(simulation.nowNanos() + 1 + random.nextLong(StackPlan.CLIENT_TICK_NANOS), this, TICK, life);
        simulation.at(simulation.nowNanos() + 2, this, RUN, life);
    }

    void pause(long nanos) {
        if (nanos > sleepsUntil) {
            cluster.note(name, "is paused");
            sleepsUntil = nanos;
            simulation.at(nanos, this, WAKE, life);
        }
    }

    void pace(double rate) {
        clock.pace(rate, simulation.nowNanos());
    }

    @Override
    public void fire(int kind, int ofRun) {
        if (ofRun != life) {
            return;
        }
        if (kind == WAKE) {
            wake();
        } else if (!isAwake()) {
            simulation.at(sleepsUntil, this, kind, life);
        } else if (kind == TICK) {
            simulation.at(simulation.nowNanos() + clock.toTrue(StackPlan.CLIENT_TICK_NANOS), this, TICK, life);
            // As in the product: after a quiet tick, the next one comes when the core wants it.
            boolean due = core.idleNanos(localNanos()) <= 0;
            if (due || called) {
                called = due;
                core.tick(localNanos());
            }
            clientWorkload.checkDeadlines(localNanos());
        } else {
            called = true;
            simulation.at(simulation.nowNanos() + clientWorkload.run(core, localNanos()), this, RUN, life);
        }
    }

    private void wake() {
        while (isAwake() && !waiting.isEmpty()) {
            called = true;
            waiting.remove().accept(core);
        }
    }

    /**
     * Runs work in a separate step after this time of the client's clock, unless the client
     * restarts before.
     */
    void later(long nanos, Runnable work) {
        later(localNanos() + nanos, work, life);
    }

    private void later(long dueNanos, Runnable work, int ofRun) {
        // The clock's rate may change meanwhile, so the last wait must be short.
        long left = Math.max(0, dueNanos - localNanos());
        long step = left <= StackPlan.CLIENT_TICK_NANOS ? left : left - left / 10;
        long at = simulation.nowNanos() + (step == 0 ? 0 : 1 + clock.toTrue(step));
        simulation.at(
                at,
                (kind, value) -> {
                    if (ofRun == life && step < left) {
                        later(dueNanos, work, ofRun);
                    } else if (ofRun == life) {
                        input(to -> work.run());
                    }
                },
                0,
                0);
    }

    private void input(Consumer<ClientCore> input) {
        if (dead) {
            return;
        }
        if (isAwake() && waiting.isEmpty()) {
            called = true;
            input.accept(core);
        } else {
            waiting.add(input);
        }
    }

    @Override
    public void arrives(long connection, Packet packet) {
        if (packet instanceof Packet.Answer answer) {
            String endpoint = cluster.nodeAt((int) connection).endpoint();
            cluster.message(() -> this + " gets from " + endpoint + " " + answer.response());
            input(to -> to.response(endpoint, answer.response(), localNanos()));
        }
    }

    @Override
    public void lost(SimulatedProcess other, boolean refused) {
        String endpoint = ((StackNode) other).endpoint();
        cluster.message(() -> this + " lost the connection to " + endpoint + (refused ? ", refused" : ""));
        input(to -> to.lost(endpoint, refused, "closed", localNanos()));
    }

    @Override
    public void closed(long connection) {
        throw new IllegalStateException("clients accept no connections");
    }

    @Override
    public void send(String endpoint, Request own) {
        if (dead) {
            return;
        }
        Request request = user == null ? own : new Request.AsUser(user, own);
        cluster.tally().add(own.getClass());
        if (user != null) {
            cluster.tally().add(request.getClass());
        }
        if (own instanceof Request.Command command && !sent.add(31 * command.session() + command.sequence())) {
            cluster.tally().add(Count.COMMANDS_REPEATED);
        }
        cluster.message(() -> this + " sends to " + endpoint + " " + request);
        StackNode node = cluster.nodeAt(endpoint);
        if (node != null) {
            cluster.network().sendToNode(this, node, new Packet.Ask(StackCluster.GROUP, request));
        }
    }

    @Override
    public void completed(long call, Response response) {
        clientWorkload.completed(call, response);
    }

    @Override
    public void failed(long call, CoordinationException why) {
        clientWorkload.failed(call, why);
    }

    @Override
    public void session(long session, SessionState state) {
        Held held = sessions.computeIfAbsent(session, any -> new Held(life));
        cluster.oracle().holds(session, this);
        cluster.note(name, "has session " + Long.toHexString(session) + " " + state);
        Invariant.SOUND.require(
                held.state != SessionState.LOST, () -> name + " has session " + session + " " + state + " after LOST");
        held.state = state;
        switch (state) {
            case SUSPECT -> cluster.tally().add(Count.SESSIONS_SUSPECT);
            case RECONNECTED -> cluster.tally().add(Count.SESSIONS_RECONNECTED);
            case LOST -> cluster.tally().add(Count.SESSIONS_LOST);
            default -> {}
        }
        clientWorkload.session(session, state);
    }

    @Override
    public void watched(long watch, List<WatchEvent> events) {
        clientWorkload.watched(watch, events);
    }

    /** Called when this client closes the session itself. */
    void closing(long session) {
        Held held = sessions.get(session);
        if (held != null) {
            held.closing = true;
        }
    }

    /** Returns the number of the present process, as the owner of sessions. */
    long process() {
        return (long) place() << 32 | life;
    }

    void takenForCrashed() {
        takenForCrashedIn = life;
    }

    void endsOnCrash(long session) {
        endOnCrash.add(session);
    }

    /** Returns whether a session may end while this client relies on it. */
    boolean mayEndEarly(long session) {
        return takenForCrashedIn == life && endOnCrash.contains(session);
    }

    /** Called when the group has just ended a session of this client. */
    void sessionEnded(long session) {
        Held held = sessions.get(session);
        if (held == null || held.closing || held.ofRun != life) {
            return;
        }
        long left = core.validUntil(session) - localNanos();
        if (left > 0 && mayEndEarly(session)) {
            cluster.tally().add(Count.SESSIONS_ENDED_EARLY);
            return;
        }
        Invariant.SESSION_TIME.require(
                left <= 0,
                () -> name + " relies on session " + Long.toHexString(session) + " for another " + left
                        + " ns, but it has ended");
        boolean knows = held.state == SessionState.LOST;
        Invariant.LOST_IS_TOLD.require(
                knows || !isAwake() || left > -LATE_TICKS * StackPlan.CLIENT_TICK_NANOS,
                () -> name + " has session " + Long.toHexString(session) + " " + held.state + ", " + -left
                        + " ns after it may have ended");
    }

    @Nullable
    SessionState stateOf(long session) {
        Held held = sessions.get(session);
        return held == null ? null : held.state;
    }

    ClientWorkload clientWorkload() {
        return clientWorkload;
    }

    ClientCore core() {
        return core;
    }

    long localNanos() {
        return clock.at(simulation.nowNanos());
    }

    boolean isAwake() {
        return simulation.nowNanos() >= sleepsUntil;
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
        return true;
    }

    String name() {
        return name;
    }

    @Override
    public String toString() {
        return name;
    }
}
