package io.murmuration.lab.detectors;

import io.murmuration.lab.simulation.Simulation;
import io.murmuration.lab.swim.PauseModel;
import io.murmuration.lab.swim.VirtualNetwork;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;

/**
 * One run of one detector. The cluster forms and comes to rest. During the faults, false
 * deaths and traffic are counted. Then nodes crash one by one, while loss, cut links and pauses go
 * on, which gives the detection time. The faults depend on the seed, and not on the detector.
 */
final class Trial {

    /** Faults that end are repeated in rounds of this length. */
    static final Duration ROUND = Duration.ofSeconds(150);

    private static final double LOSS = 0.01;
    private static final int CRASHES = 21;
    private static final Duration BETWEEN_CRASHES = Duration.ofSeconds(4);
    private static final Duration MAX_DETECTION = Duration.ofSeconds(40);
    private static final Duration MIN_REST = Duration.ofMinutes(1);
    private static final Duration REST_PER_NODE = Duration.ofMillis(100);
    private static final Duration MAX_FORMING = Duration.ofMinutes(20);
    private static final Duration POLL = Duration.ofMillis(100);

    final VirtualNetwork network;
    final SplittableRandom random;
    private final Simulation simulation;
    private final Verdicts verdicts;
    private final Cluster cluster;
    private final Comparison.Plan plan;
    private final double timeout;
    private final List<Verdicts.Crash> crashes = new ArrayList<>();
    private final List<Long> agreements = new ArrayList<>();
    private int round;

    Trial(Comparison.Plan plan, Detector detector, double timeout) {
        this.plan = plan;
        this.timeout = timeout;
        Cluster.Site site = Cluster.Site.of(plan.seed(), plan.nodes(), 0);
        simulation = site.simulation();
        network = site.network();
        verdicts = site.verdicts();
        random = simulation.random("faults");
        cluster = detector.cluster(site, timeout);
    }

    /** Returns the traffic of a cluster without faults, loss or pauses. */
    Outcome.Traffic idle() {
        form(nodes());
        return trafficOf(ROUND.multipliedBy(2));
    }

    Outcome play(Scenario scenario) {
        form(scenario.founders(nodes()));
        long suspicionsBefore = verdicts.falseSuspicions();
        long deathsBefore = verdicts.falseDeaths();
        long heldBefore = verdicts.heldDeadNanos();
        loss(LOSS);
        pauses(all(), PauseModel.standard());
        scenario.begin(this);
        Outcome.Traffic traffic = trafficOf(length());
        long suspicions = verdicts.falseSuspicions() - suspicionsBefore;
        long deaths = verdicts.falseDeaths() - deathsBefore;
        long held = verdicts.heldDeadNanos() - heldBefore;
        double agreement = median(agreements.stream().mapToLong(nanos -> nanos));
        if (crashes.isEmpty()) {
            crashOneByOne();
        }
        return new Outcome(
                timeout,
                suspicions,
                deaths,
                held / 1e9,
                ofCrashes(crash -> crash.suspected),
                ofCrashes(crash -> crash.declared),
                ofCrashes(crash -> crash.knownToAll),
                agreement,
                traffic);
    }

    private void form(int founders) {
        BitSet first = new BitSet();
        first.set(0, founders);
        startTogether(first);
        if (!simulation.runUntil(() -> agreements.get(0) != Verdicts.NEVER, MAX_FORMING)) {
            throw new IllegalStateException("the cluster has not formed in " + MAX_FORMING + ": " + plan);
        }
        agreements.clear();
        // Each node still repeats the news of each join, which takes longer with more nodes.
        Duration rest = REST_PER_NODE.multipliedBy(nodes());
        simulation.run(rest.compareTo(MIN_REST) > 0 ? rest : MIN_REST);
    }

    private Outcome.Traffic trafficOf(Duration length) {
        long packets = cluster.packets();
        long bytes = cluster.bytes();
        double nodeSeconds = 0;
        for (long second = 0; second < length.toSeconds(); second++) {
            simulation.run(Duration.ofSeconds(1));
            nodeSeconds += verdicts.runningNodes();
        }
        return new Outcome.Traffic(
                (cluster.packets() - packets) / nodeSeconds, (cluster.bytes() - bytes) / nodeSeconds);
    }

    private void crashOneByOne() {
        BitSet crashed = new BitSet();
        for (int i = 0; i < CRASHES; i++) {
            measuredCrash(another(crashed));
            simulation.run(BETWEEN_CRASHES);
        }
        simulation.run(MAX_DETECTION);
    }

    private double ofCrashes(ToLongFunction<Verdicts.Crash> time) {
        return median(crashes.stream().filter(crash -> !crash.foreseen).mapToLong(time));
    }

    /** Returns the median of nanoseconds, in seconds. */
    static double median(LongStream nanos) {
        long[] sorted = nanos.sorted().toArray();
        if (sorted.length == 0) {
            return Double.NaN;
        }
        long upper = sorted[sorted.length / 2];
        return upper == Verdicts.NEVER ? Double.POSITIVE_INFINITY : (sorted[(sorted.length - 1) / 2] + upper) / 2e9;
    }

    int nodes() {
        return plan.nodes();
    }

    /** Returns how long the faults last. */
    Duration length() {
        return Duration.ofMinutes(plan.minutes());
    }

    int round() {
        return round;
    }

    BitSet all() {
        BitSet all = new BitSet();
        all.set(0, nodes());
        return all;
    }

    /** Draws this share of the nodes, and no seed. */
    BitSet some(double share) {
        BitSet chosen = new BitSet();
        for (long i = Math.round(share * nodes()); i > 0; i--) {
            another(chosen);
        }
        return chosen;
    }

    private int another(BitSet chosen) {
        int node;
        do {
            node = random.nextInt(Cluster.SEEDS, nodes());
        } while (chosen.get(node));
        chosen.set(node);
        return node;
    }

    void after(Duration delay, Runnable action) {
        simulation.after(delay, action);
    }

    void eachRound(Runnable faults) {
        for (int i = 0; i < length().dividedBy(ROUND); i++) {
            int number = i;
            after(ROUND.multipliedBy(i), () -> {
                round = number;
                faults.run();
            });
        }
    }

    void loss(double share) {
        network.conditions(network.conditions().withLoss(share));
    }

    void pauses(BitSet nodes, PauseModel model) {
        nodes.stream().forEach(node -> pauseAfter(0, node, model, random.split()));
    }

    private void pauseAfter(long nanos, int node, PauseModel model, SplittableRandom own) {
        after(Duration.ofNanos(nanos + model.sampleGapNanos(own)), () -> {
            long length = model.sampleLengthNanos(own);
            cluster.pause(node, length);
            pauseAfter(length, node, model, own);
        });
    }

    /** Ends all cuts later. Verdicts across {@code cut} are right until the round ends. */
    void healAfter(Duration length, Verdicts.Cut cut) {
        verdicts.cut(cut);
        after(length, () -> {
            network.heal();
            awaitAgreement(POLL);
        });
        after(ROUND.minus(POLL), () -> verdicts.cut(Verdicts.Cut.NONE));
    }

    void start(int node) {
        verdicts.started(node);
        cluster.start(node);
    }

    /** Starts the nodes within a second. */
    void startTogether(BitSet nodes) {
        nodes.stream().forEach(node -> after(Duration.ofNanos(random.nextLong(Model.SECOND)), () -> start(node)));
        awaitAgreement(Duration.ofSeconds(1));
    }

    private void awaitAgreement(Duration first) {
        agreements.add(Verdicts.NEVER);
        poll(first, agreements.size() - 1, simulation.nowNanos());
    }

    private void poll(Duration delay, int index, long since) {
        after(delay, () -> {
            if (verdicts.agreed()) {
                agreements.set(index, simulation.nowNanos() - since);
            } else {
                poll(POLL, index, since);
            }
        });
    }

    void crash(int node) {
        cluster.crash(node);
        verdicts.crashed(node);
    }

    /** Crashes a node, and counts it in the detection time. */
    void measuredCrash(int node) {
        cluster.crash(node);
        crashes.add(verdicts.crashed(node));
    }
}
