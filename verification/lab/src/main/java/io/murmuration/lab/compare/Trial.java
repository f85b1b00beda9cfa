package io.murmuration.lab.compare;

import io.murmuration.lab.model.Effect;
import io.murmuration.lab.model.Liar;
import io.murmuration.lab.model.Network;
import io.murmuration.lab.model.Node;
import io.murmuration.lab.model.Stamped;
import io.murmuration.lab.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * One run of one algorithm. A subclass makes the requests of its problem, and throws a violation of
 * a {@link Property} as soon as it sees one.
 */
abstract class Trial implements Network.Observer {

    /** Is told what happens, for traces and counts. */
    interface Listener {

        void message(Stamped stamped, int to, boolean arrived);

        void note(int id, String what);
    }

    /**
     * What a run starts with.
     *
     * @param f number of faulty replicas to tolerate
     */
    record Setup(Algorithm algorithm, int f, Simulation simulation, Listener listener) {}

    final Algorithm algorithm;
    final int f;
    final int n;
    final Simulation simulation;
    final Network network;

    private final Listener listener;
    private long beganAt;
    private long decidedAt = Outcome.NEVER;
    private int rounds;
    private int decisions;

    /** Creates the replicas, and after them this many clients or other helpers. */
    Trial(Setup setup, int helpers, Function<Node.Setup, Node> helper) {
        algorithm = setup.algorithm;
        f = setup.f;
        n = algorithm.replicas(f);
        simulation = setup.simulation;
        listener = setup.listener;
        List<Node> nodes = new ArrayList<>();
        for (int id = 0; id < n + helpers; id++) {
            Node.Setup own = new Node.Setup(id, n, simulation.random("node " + id));
            nodes.add(id < n ? algorithm.replica(own) : helper.apply(own));
        }
        network = new Network(simulation, nodes, this);
    }

    static Trial of(Setup setup) {
        return switch (setup.algorithm.problem()) {
            case CONSENSUS -> new ConsensusTrial(setup);
            case ELECTION -> new ElectionTrial(setup);
            case LOCK -> new LockTrial(setup);
            case COMMIT -> new CommitTrial(setup);
        };
    }

    /** Makes the requests of a scenario. Runs {@code strike} at the worst moment for a fault. */
    abstract void play(Scenario scenario, Runnable strike);

    /** Returns who speaks for the liars of a scenario. */
    abstract Liar liar(List<Integer> liars);

    /** Describes how a scenario without a violation has ended. */
    abstract String result();

    /** Describes a violation in a word or two. */
    abstract String failure(Property violated);

    /** Is called in each tick of a run with random faults, and makes requests at random. */
    abstract void request(SplittableRandom random);

    /** Lets time pass after the last fault, and throws if the algorithm does not terminate. */
    abstract void terminate();

    /** Sees an effect of an honest node. */
    abstract void on(int id, Effect effect);

    /** Is told that a random fault begins at a node. */
    void disturbed(ModelFault fault, int id) {}

    @Override
    public void stepped(int id, List<Effect> effects) {
        for (Effect effect : effects) {
            if (network.isHonest(id)) {
                on(id, effect);
            }
        }
    }

    @Override
    public final void message(Stamped stamped, int to, boolean arrived) {
        listener.message(stamped, to, arrived);
    }

    final void note(int id, String what) {
        listener.note(id, what);
    }

    /** Returns the name of a node: n for replicas, c for clients, r for the register. */
    final String name(int id) {
        return (id < n ? "n" : algorithm == Algorithm.LEASE ? "r" : "c") + id;
    }

    final long now() {
        return simulation.nowNanos() / Network.MILLI;
    }

    /** Lets time pass until a condition holds; returns whether it did within the limit. */
    final boolean await(BooleanSupplier condition, long limitMillis) {
        return simulation.runUntil(condition, Duration.ofMillis(limitMillis));
    }

    /** Returns the honest replicas that are up. */
    final IntStream honest() {
        return IntStream.range(0, n).filter(id -> network.isUp(id) && network.isHonest(id));
    }

    /** Returns the replica that leads in the highest term, or 0 if none does. */
    final int leader() {
        int leader = Node.NONE;
        for (int id = 0; id < n; id++) {
            if (network.leaderOf(id) == id
                    && (leader == Node.NONE
                            || network.node(id).term() > network.node(leader).term())) {
                leader = id;
            }
        }
        return Math.max(0, leader);
    }

    /** Makes two requests at once. Each reaches one half of the replicas a millisecond later. */
    final void race(Runnable first, Runnable second) {
        for (int half = 0; half < 2; half++) {
            for (int id = 1 - half; id < n; id += 2) {
                network.slow(id, Network.MILLI);
            }
            (half == 0 ? first : second).run();
            network.heal();
        }
    }

    /** Starts to measure time, messages and rounds. */
    final void begin() {
        beganAt = now();
        decidedAt = Outcome.NEVER;
        rounds = 0;
        network.resetCounts();
    }

    /** Notes that a node has reached a decision. The last one counts for the time. */
    final void reached(int id) {
        decisions++;
        decidedAt = now();
        rounds = Math.max(rounds, network.rounds(id));
    }

    final int decisions() {
        return decisions;
    }

    final long millis() {
        return decidedAt == Outcome.NEVER ? Outcome.NEVER : decidedAt - beganAt;
    }

    /** Returns the time, after the number of nodes that took part unless all honest ones did. */
    final String timeOf(long nodes) {
        long all = honest().count();
        return (nodes == all ? "" : nodes + " of " + all + ", ") + Outcome.TIME;
    }

    final Outcome outcome(String text, boolean twoThings) {
        return new Outcome(text, millis(), twoThings, network.messages(), rounds);
    }
}
