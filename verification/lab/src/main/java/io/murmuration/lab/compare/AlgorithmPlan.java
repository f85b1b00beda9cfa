package io.murmuration.lab.compare;

import io.murmuration.lab.simulation.Fault;
import io.murmuration.lab.simulation.Plan;
import io.murmuration.lab.simulation.SeedRun;
import io.murmuration.lab.simulation.Tally;
import io.murmuration.lab.simulation.Timeline;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * The faults of one seed. Each algorithm runs on its own, and meets those that it allows.
 *
 * @param f number of faulty replicas to tolerate
 * @param maxLatency of a message in milliseconds, until the network is calm
 * @param loss share of messages that are lost until then, if the algorithm allows that
 * @param features the algorithms
 */
record AlgorithmPlan(
        long seed, int f, long maxLatency, double loss, Set<Algorithm> features, List<Fault<ModelFault>> faults)
        implements Plan<ModelFault> {

    /** The time in which faults begin. */
    static final long ROUGH_NANOS = 2_000_000_000L;

    private static final long[] LATENCIES = {2, 10, 20, 50};
    private static final double[] LOSSES = {0, 0, 0.15, 0.35};

    static AlgorithmPlan draw(long seed, Set<Algorithm> algorithms) {
        SplittableRandom random = new SplittableRandom(seed * 0x9E3779B97F4A7C15L + 0x36);
        List<ModelFault> usual = List.of(ModelFault.CRASH, ModelFault.PARTITION, ModelFault.LOSS);
        return new AlgorithmPlan(
                seed,
                1 + random.nextInt(2),
                LATENCIES[random.nextInt(LATENCIES.length)],
                LOSSES[random.nextInt(LOSSES.length)],
                algorithms,
                Fault.drawAll(random, List.of(ModelFault.values()), usual, 30, ROUGH_NANOS));
    }

    @Override
    public String size() {
        return "f = " + f + ", latency up to " + maxLatency + " ms, loss " + loss;
    }

    @Override
    public double driftRatio() {
        return 0;
    }

    @Override
    public AlgorithmPlan without(Enum<?> feature) {
        Set<Algorithm> rest = EnumSet.noneOf(Algorithm.class);
        features.stream().filter(each -> !each.equals(feature)).forEach(rest::add);
        return new AlgorithmPlan(seed, f, maxLatency, loss, rest, faults);
    }

    @Override
    public AlgorithmPlan withFaults(List<Fault<ModelFault>> kept) {
        return new AlgorithmPlan(seed, f, maxLatency, loss, features, kept);
    }

    @Override
    public SeedRun run(Timeline timeline) {
        Tally tally = new Tally();
        long hash = 0;
        for (Algorithm algorithm : features) {
            SeedRun run = new RandomRun(this, algorithm, timeline).result(Property.SOUND);
            tally.add(run.tally());
            hash += run.traceHash();
            if (run.violated() != null) {
                String message = run.message() + ", in " + algorithm.title();
                return new SeedRun(this, tally, run.violated(), message, hash, run.timeline());
            }
        }
        return new SeedRun(this, tally, null, "", hash, timeline.lines());
    }
}
