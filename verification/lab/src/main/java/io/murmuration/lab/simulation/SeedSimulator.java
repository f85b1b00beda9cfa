package io.murmuration.lab.simulation;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * Runs the simulations of many seeds on several threads, each run on one thread. The result depends
 * neither on the number of threads nor on the order of the runs.
 */
public abstract class SeedSimulator {

    private static final int MAX_FAILURES = 20;

    /** The number of seeds from which on every kind of event is expected. */
    private static final int SEEDS_FOR_ALL = 1_000;

    private final String name;
    private final int maxTries;

    /**
     * Creates a simulator.
     *
     * @param name its command
     * @param maxTries number of runs to find a smaller one that fails in the same way
     */
    protected SeedSimulator(String name, int maxTries) {
        this.name = name;
        this.maxTries = maxTries;
    }

    /** Derives the run of a seed. */
    protected abstract Plan<?> draw(long seed);

    /** Returns all figures by name, in a fixed order. */
    protected abstract Map<String, Long> figures(Tally tally);

    /** Returns the expected events that never occurred. By default, each figure is expected. */
    protected List<String> missing(Tally tally) {
        return figures(tally).entrySet().stream()
                .filter(figure -> figure.getValue() == 0)
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Returns the figures of these counts and faults. */
    protected static Map<String, Long> named(Tally tally, Enum<?>[] counts, Enum<?>[] faults) {
        Map<String, Long> figures = new TreeMap<>();
        for (Enum<?> each : counts) {
            figures.put(each.name().toLowerCase(Locale.ROOT), tally.get(each));
        }
        for (Enum<?> each : faults) {
            figures.put("fault_" + each.name().toLowerCase(Locale.ROOT), tally.get(each));
        }
        return figures;
    }

    /** Returns whether enough happened in a run to count it as a test. */
    protected boolean counts(Tally tally) {
        return tally.isWorthCounting();
    }

    /** Runs one seed. */
    public final SeedRun run(long seed) {
        return draw(seed).run(Timeline.NONE);
    }

    /**
     * Runs the seeds from {@code first} to {@code last}, both included. Starts no more of them
     * after {@value #MAX_FAILURES} failures.
     */
    public final SeedReport run(long first, long last, SeedPool.Limits limits) {
        return run(first, last, limits, MAX_FAILURES);
    }

    /**
     * Returns the first seed whose run violates a guarantee, or {@code last + 1} if there is none.
     */
    public final long firstFailure(long first, long last) {
        List<SeedReport.Failure> found =
                run(first, last, SeedPool.Limits.none(), 1).failures();
        return found.isEmpty() ? last + 1 : found.get(0).seed();
    }

    private SeedReport run(long first, long last, SeedPool.Limits limits, int mostFailures) {
        long startNanos = System.nanoTime();
        Sums sums = new Sums();
        long seeds = new SeedPool(first, last, limits, seed -> sums.add(run(seed)) >= mostFailures).run();
        synchronized (sums) {
            sums.failures.sort(Comparator.comparingLong(SeedReport.Failure::seed));
            return new SeedReport(
                    first,
                    seeds,
                    sums.counted,
                    sums.tally.get(Tally.Common.EVENTS),
                    List.copyOf(sums.failures),
                    figures(sums.tally),
                    seeds >= SEEDS_FOR_ALL ? missing(sums.tally) : List.of(),
                    String.format(Locale.ROOT, "%016x", sums.traceHash),
                    (System.nanoTime() - startNanos) / 1e9);
        }
    }

    private final class Sums {

        private final Tally tally = new Tally();
        private final List<SeedReport.Failure> failures = new ArrayList<>();
        private long counted;
        private long traceHash;

        /** Adds a run; returns the number of failures if it has failed, otherwise 0. */
        synchronized int add(SeedRun run) {
            tally.add(run.tally());
            counted += counts(run.tally()) ? 1 : 0;
            traceHash += run.traceHash();
            Guarantee violated = run.violated();
            if (violated == null) {
                return 0;
            }
            failures.add(new SeedReport.Failure(run.plan().seed(), violated, run.message()));
            return failures.size();
        }
    }

    /**
     * Reduces the run of a failing seed while it still violates the same guarantee, and describes
     * the smallest run found, line by line.
     *
     * @throws IllegalArgumentException if the seed does not fail
     */
    public final List<String> explain(long seed) {
        SeedRun failed = run(seed);
        return describe(failed, Shrinker.shrink(failed, maxTries));
    }

    /** Describes a failed run, and the smallest one that fails the same way. */
    public final List<String> describe(SeedRun failed, SeedRun small) {
        Plan<?> plan = small.plan();
        List<String> lines = new ArrayList<>();
        lines.add("seed " + plan.seed() + ": " + failed.message());
        lines.add("");
        lines.add(String.format(
                Locale.ROOT,
                "%s; the smallest failing run has features %s and %d of %d faults:",
                plan.size(),
                plan.features(),
                plan.faults().size(),
                failed.plan().faults().size()));
        plan.faults().forEach(fault -> lines.add("  " + fault));
        lines.add("");
        lines.add("its last events, in seconds from the start:");
        lines.addAll(small.timeline());
        lines.add("");
        lines.add("repeat: ./murmuration simulate " + name + " --seeds " + plan.seed() + ".." + plan.seed());
        return lines;
    }
}
