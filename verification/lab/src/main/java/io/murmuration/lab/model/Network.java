package io.murmuration.lab.model;

import io.murmuration.lab.simulation.FaultyNetwork;
import io.murmuration.lab.simulation.Simulation;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Runs nodes in virtual time, and carries and stamps their messages. Besides the faults of the
 * links, nodes may crash, pause, lie, and have wrong clocks.
 */
public final class Network extends FaultyNetwork {

    /** Nanoseconds in a millisecond. */
    public static final long MILLI = 1_000_000;

    private static final long MAX_REORDERING = 3 * Node.TIMEOUT;

    /** Sees what happens. */
    public interface Observer {

        /** A message between two nodes has arrived, or would have now. */
        void message(Stamped stamped, int to, boolean arrived);

        /** A node has handled an input. */
        void stepped(int id, List<Effect> effects);
    }

    private static final class Machine {
        private final Node node;
        private final List<Runnable> backlog = new ArrayList<>();
        private boolean up;
        private boolean paused;
        private long clockOffset;
        private int rounds;
        private @Nullable Liar liar;

        Machine(Node node) {
            this.node = node;
        }
    }

    private final Simulation simulation;
    private final SplittableRandom random;
    private final List<Machine> machines;
    private final Observer observer;
    private long minLatency;
    private long maxLatency;
    private int messages;

    /** Connects nodes, which are in the order of their ids. They run after {@link #start}. */
    public Network(Simulation simulation, List<Node> nodes, Observer observer) {
        super(simulation.random("faults of links"), nodes.size(), 0);
        this.simulation = simulation;
        this.observer = observer;
        random = simulation.random("network");
        machines = nodes.stream().map(Machine::new).toList();
    }

    public void start() {
        for (int id = 0; id < size(); id++) {
            restart(id);
            simulation.at(simulation.nowNanos() + random.nextLong(Node.TICK * MILLI), this::tick, 0, id);
        }
    }

    private void tick(int kind, int id) {
        simulation.at(simulation.nowNanos() + Node.TICK * MILLI, this::tick, kind, id);
        Node node = node(id);
        input(id, () -> {
            node.ticks++;
            node.tick();
        });
    }

    /** Lets a node handle an input now, unless it is down or paused. */
    public void input(int id, Runnable input) {
        if (!isRunning(id)) {
            return;
        }
        List<Effect> effects = node(id).step(clock(id), input);
        for (Effect effect : effects) {
            if (effect instanceof Effect.Send send) {
                send(id, send.to(), send.message(), true);
            }
        }
        observer.stepped(id, effects);
    }

    private void send(int from, int to, Message message, boolean honest) {
        int round = message.isHeartbeat() ? 0 : machines.get(from).rounds + 1;
        if (from == to) {
            simulation.at(simulation.nowNanos(), (kind, value) -> deliver(new Stamped(from, message), to, 0), 0, 0);
            return;
        }
        messages += message.isHeartbeat() ? 0 : 1;
        for (int copies = isDuplicated() ? 2 : 1; copies > 0; copies--) {
            long nanos = minLatency * MILLI
                    + latencyNanos(from, to, (maxLatency - minLatency) * MILLI)
                    + reorderingNanos(MAX_REORDERING * MILLI);
            simulation.at(
                    simulation.nowNanos() + nanos, (kind, value) -> arrive(from, to, message, honest, round), 0, 0);
        }
    }

    /** A liar chooses its words at the last moment, with all that it has heard until then. */
    private void arrive(int from, int to, Message sent, boolean honest, int round) {
        Liar liar = machines.get(from).liar;
        Message message = liar != null && honest ? liar.instead(to, sent) : sent;
        if (message == null) {
            return;
        }
        Stamped stamped = new Stamped(from, message);
        boolean arrives = isUp(to) && !isCut(from, to) && random.nextDouble() >= loss();
        simulation.trace().add(simulation.nowNanos() + 31L * from + to);
        observer.message(stamped, to, arrives);
        if (arrives) {
            deliver(stamped, to, round);
        }
    }

    private void deliver(Stamped stamped, int to, int round) {
        Machine machine = machines.get(to);
        if (machine.paused) {
            machine.backlog.add(() -> deliver(stamped, to, round));
        } else if (machine.up) {
            machine.rounds = Math.max(machine.rounds, round);
            if (machine.liar != null) {
                machine.liar.hear(stamped, (receiver, lie) -> send(to, receiver, lie, false));
            }
            input(to, () -> machine.node.receive(stamped));
        }
    }

    /** Sets the limits of the time that a message takes without faults. */
    public void latency(long min, long max) {
        minLatency = min;
        maxLatency = max;
    }

    public void crash(int id) {
        Machine machine = machines.get(id);
        machine.up = false;
        machine.paused = false;
        machine.backlog.clear();
    }

    public void restart(int id) {
        machines.get(id).up = true;
        input(id, node(id)::restart);
    }

    /** Stops a running node. Its clock goes on, and its messages wait. */
    public void pause(int id) {
        machines.get(id).paused = isUp(id);
    }

    public void resume(int id) {
        Machine machine = machines.get(id);
        machine.paused = false;
        List<Runnable> waited = List.copyOf(machine.backlog);
        machine.backlog.clear();
        waited.forEach(Runnable::run);
    }

    public void moveClock(int id, long millis) {
        machines.get(id).clockOffset += millis;
    }

    public void lie(int id, Liar liar) {
        machines.get(id).liar = liar;
    }

    private long clock(int id) {
        return simulation.nowNanos() / MILLI + machines.get(id).clockOffset;
    }

    public int size() {
        return machines.size();
    }

    public Node node(int id) {
        return machines.get(id).node;
    }

    public boolean isUp(int id) {
        return machines.get(id).up;
    }

    public boolean isRunning(int id) {
        return isUp(id) && !machines.get(id).paused;
    }

    public boolean isHonest(int id) {
        return machines.get(id).liar == null;
    }

    /** Returns whom a node takes for the leader now; {@link Node#NONE} if it is not running. */
    public int leaderOf(int id) {
        node(id).now = clock(id);
        return isRunning(id) ? node(id).leader() : Node.NONE;
    }

    /** Starts to count messages and rounds anew. Heartbeats never count. */
    public void resetCounts() {
        messages = 0;
        machines.forEach(machine -> machine.rounds = 0);
    }

    public int messages() {
        return messages;
    }

    /** Returns the length of the longest chain of messages that has reached a node. */
    public int rounds(int id) {
        return machines.get(id).rounds;
    }
}
