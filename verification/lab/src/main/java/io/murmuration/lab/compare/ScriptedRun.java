package io.murmuration.lab.compare;

import io.murmuration.lab.algorithms.Paxos;
import io.murmuration.lab.model.Liar;
import io.murmuration.lab.model.Network;
import io.murmuration.lab.model.Stamped;
import io.murmuration.lab.simulation.Simulation;
import io.murmuration.lab.simulation.Violation;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/**
 * One algorithm in one scenario: it starts without faults, and is then watched for three seconds.
 */
final class ScriptedRun implements Trial.Listener {

    private static final long LATENCY = 5;
    private static final long START = 2_000;
    private static final long WATCHED = 3_000;
    private static final long SLOWNESS = 100;
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final Scenario scenario;
    private final Trial trial;
    private final Network network;
    private final Trace trace;
    private final int leader;
    private boolean watched;

    ScriptedRun(Algorithm algorithm, Scenario scenario, int f, long seed) {
        this.scenario = scenario;
        trial = Trial.of(new Trial.Setup(algorithm, f, new Simulation(seed), this));
        network = trial.network;
        trace = new Trace(
                IntStream.range(0, network.size()).mapToObj(trial::name).toList());
        network.latency(LATENCY, LATENCY);
        network.start();
        trial.await(() -> false, START);
        leader = trial.leader();
    }

    Outcome play() {
        watched = true;
        trial.begin();
        note(leader, network.leaderOf(leader) == leader ? "is the leader" : "counts as the leader");
        try {
            trial.play(scenario, this::strike);
            trial.await(() -> false, WATCHED);
            return trial.outcome(trial.result(), false);
        } catch (IllegalStateException e) {
            if (e.getCause() instanceof Violation violation && violation.guarantee() instanceof Property property) {
                trace.end("VIOLATED: " + violation.getMessage());
                return trial.outcome(trial.failure(property), true);
            }
            throw e;
        }
    }

    Trial trial() {
        return trial;
    }

    Trace trace() {
        return trace;
    }

    private void strike() {
        int follower = below(trial.f);
        switch (scenario) {
            case CALM, TWO_CLIENTS -> {}
            case DUEL -> duel();
            case DEAD_LEADER -> fault(leader, "dies", () -> network.crash(leader));
            case PARTITION -> partition();
            case SLOW_NODE -> slow(follower);
            case SLOW_LEADER -> slow(leader);
            case LOSSY -> {
                network.lose(0.2);
                network.reorder(0.2);
            }
            case PAUSE -> pause(trial.algorithm.problem() == Problem.LOCK ? trial.n : leader);
            case CLOCK_JUMP -> fault(follower, "sees its clock jump", () -> network.moveClock(follower, 1_000));
            case LIARS -> lie(trial.f);
            case MORE_LIARS -> lie(trial.f + 1);
        }
    }

    /** Returns the replica that is so many places below the leader, counted in a ring. */
    private int below(int places) {
        return Math.floorMod(leader - places, trial.n);
    }

    private List<Integer> leaderAndOthers(int count) {
        return IntStream.range(0, count).mapToObj(this::below).toList();
    }

    private void duel() {
        for (int id = 0; id < trial.n; id++) {
            if (network.node(id) instanceof Paxos paxos) {
                int proposer = id;
                paxos.backOff(false);
                trial.simulation.after(SECOND, () -> fault(proposer, "begins to back off", () -> paxos.backOff(true)));
            }
        }
    }

    private void partition() {
        List<Integer> minority = leaderAndOthers(trial.f);
        boolean[] cutOff = new boolean[network.size()];
        for (int id = 0; id < cutOff.length; id++) {
            cutOff[id] = minority.contains(id) || (id == trial.n && trial.algorithm != Algorithm.LEASE);
            if (cutOff[id]) {
                note(id, "is in the minority");
            }
        }
        for (int from = 0; from < cutOff.length; from++) {
            for (int to = 0; to < cutOff.length; to++) {
                if (cutOff[from] != cutOff[to]) {
                    network.cut(from, to);
                }
            }
        }
    }

    private void slow(int id) {
        fault(id, "becomes slow", () -> network.slow(id, SLOWNESS * Network.MILLI));
    }

    private void pause(int id) {
        fault(id, "pauses", () -> network.pause(id));
        trial.simulation.after(SECOND, () -> fault(id, "goes on", () -> network.resume(id)));
    }

    private void lie(int count) {
        List<Integer> liars = leaderAndOthers(count);
        Liar liar = trial.liar(liars);
        liars.forEach(id -> fault(id, "lies", () -> network.lie(id, liar)));
    }

    private void fault(int id, String what, Runnable action) {
        note(id, what);
        action.run();
    }

    @Override
    public void message(Stamped stamped, int to, boolean arrived) {
        if (watched) {
            trace.message(trial.now() - START, stamped, to, arrived);
        }
    }

    @Override
    public void note(int id, String what) {
        if (watched) {
            trace.note(trial.now() - START, id, what);
        }
    }
}
