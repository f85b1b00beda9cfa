package io.murmuration.lab.compare;

import io.murmuration.lab.algorithms.LeaseRegister;
import io.murmuration.lab.model.Liar;
import io.murmuration.lab.model.Network;
import io.murmuration.lab.model.Node;
import io.murmuration.lab.model.Stamped;
import io.murmuration.lab.simulation.Fault;
import io.murmuration.lab.simulation.PlannedCluster;
import io.murmuration.lab.simulation.Tally;
import io.murmuration.lab.simulation.Timeline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;

/** One algorithm under the faults of a plan that it allows, and then in a calm network. */
final class RandomRun extends PlannedCluster<AlgorithmPlan> implements Trial.Listener {

    /** What is counted for one algorithm: a kind of fault, the class of a message, or a figure. */
    record Count(Algorithm algorithm, Object what) {}

    static final String DECISIONS = "decisions";

    private static final long CALM_LATENCY = 5;
    private static final long LONGEST_FAULT_NANOS = 1_000 * Network.MILLI;

    private final Algorithm algorithm;
    private final Trial trial;
    private final Network network;
    private final SplittableRandom random = simulation().random("requests");
    private final Liar liar;
    private final List<Runnable> faultsOfLinks = new ArrayList<>();
    private final Set<Integer> faulty = new TreeSet<>();
    private final Set<Integer> stopped = new TreeSet<>();

    RandomRun(AlgorithmPlan plan, Algorithm algorithm, Timeline timeline) {
        super(plan, timeline);
        this.algorithm = algorithm;
        trial = Trial.of(new Trial.Setup(algorithm, plan.f(), simulation(), this));
        network = trial.network;
        liar = new RandomLiar(network, trial.n, simulation().random("lies"));
    }

    @Override
    protected void run() {
        long latency = algorithm.isSynchronous() ? Math.min(Node.MAX_DELAY, plan().maxLatency()) : plan().maxLatency();
        double loss = algorithm.allows(ModelFault.LOSS) ? plan().loss() : 0;
        Runnable endLoss = ofLinks(() -> network.lose(loss));
        if (latency > Node.MAX_DELAY || loss > 0) {
            trial.disturbed(ModelFault.SLOW, 0);
        }
        for (int id = 0; id < network.size(); id++) {
            network.moveClock(id, random.nextLong(LeaseRegister.MAX_SKEW + 1));
        }
        network.latency(1, latency);
        network.start();
        request();
        for (Fault<ModelFault> fault : plan().faults()) {
            if (algorithm.allows(fault.kind())) {
                simulation().after(Duration.ofNanos(fault.atNanos()), () -> begin(fault));
            }
        }
        simulation().runUntil(AlgorithmPlan.ROUGH_NANOS + LONGEST_FAULT_NANOS);
        endLoss.run();
        network.latency(1, CALM_LATENCY);
        note("the network", "is calm");
        trial.terminate();
        tally().add(new Count(algorithm, DECISIONS), trial.decisions());
        tally().add(Tally.Common.EVENTS, simulation().events());
    }

    private void request() {
        trial.request(random);
        simulation().after(Duration.ofMillis(Node.TICK), this::request);
    }

    private void begin(Fault<ModelFault> fault) {
        ModelFault kind = fault.kind();
        boolean lasts = kind == ModelFault.STOP || kind == ModelFault.LIE;
        int id = fault.isOfLeader()
                ? trial.leader()
                : Math.floorMod(fault.choice() >> 1, lasts ? trial.n : network.size());
        if (lasts && (faulty.size() == trial.f || !faulty.add(id))) {
            return;
        }
        tally().add(kind);
        tally().add(new Count(algorithm, kind));
        trial.disturbed(kind, id);
        String what = "fault #" + fault.number() + ", " + kind.name().toLowerCase(Locale.ROOT);
        note(what, "begins (node " + trial.name(id) + ")");
        Runnable end = inflict(fault, id);
        if (!lasts && kind != ModelFault.CLOCK_JUMP) {
            simulation().after(Duration.ofNanos(fault.lengthNanos()), () -> {
                note(what, "ends");
                end.run();
            });
        }
    }

    /** Starts a fault, and returns what ends it. */
    private Runnable inflict(Fault<ModelFault> fault, int id) {
        double strength = fault.strength();
        switch (fault.kind()) {
            case CRASH -> network.crash(id);
            case STOP -> {
                stopped.add(id);
                network.crash(id);
            }
            case PAUSE -> network.pause(id);
            case CLOCK_JUMP -> network.moveClock(id, (long) (2_000 * strength) - 1_000);
            case LIE -> network.lie(id, liar);
            case PARTITION -> {
                return ofLinks(() -> partition(fault));
            }
            case LOSS -> {
                return ofLinks(() -> network.lose(0.7 * strength));
            }
            case DUPLICATION -> {
                return ofLinks(() -> network.duplicate(strength));
            }
            case REORDERING -> {
                return ofLinks(() -> network.reorder(strength));
            }
            case SLOW -> {
                return ofLinks(() -> network.slow(id, (long) (2 * Node.TIMEOUT * Network.MILLI * strength)));
            }
        }
        return fault.kind() == ModelFault.PAUSE ? () -> network.resume(id) : () -> restart(id);
    }

    private void restart(int id) {
        if (!network.isUp(id) && !stopped.contains(id)) {
            network.restart(id);
        }
    }

    private Runnable ofLinks(Runnable fault) {
        faultsOfLinks.add(fault);
        fault.run();
        return () -> {
            faultsOfLinks.remove(fault);
            network.heal();
            faultsOfLinks.forEach(Runnable::run);
        };
    }

    /** A weak partition cuts one direction only. */
    private void partition(Fault<ModelFault> fault) {
        for (int from = 0; from < network.size(); from++) {
            for (int to = 0; to < network.size(); to++) {
                if (fault.side(from) != fault.side(to) && (fault.side(from) || fault.strength() > 0.25)) {
                    network.cut(from, to);
                }
            }
        }
    }

    @Override
    public void message(Stamped stamped, int to, boolean arrived) {
        if (arrived) {
            tally().add(new Count(algorithm, stamped.message().getClass()));
        }
        if (isNoted() && arrived && !stamped.message().isHeartbeat()) {
            message(() ->
                    trial.name(stamped.from()) + " > " + trial.name(to) + "  " + Trace.describe(stamped.message()));
        }
    }

    @Override
    public void note(int id, String what) {
        note(trial.name(id), what);
    }
}
