package io.murmuration.lab.simulation;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The summed results of many seeds. All except {@code wallSeconds} depend on the seeds alone.
 *
 * @param first the first seed
 * @param seeds number of seeds that were run
 * @param counted number of those in which enough happened to count as a test
 * @param steps number of events in all runs
 * @param failures violations, ordered by seed
 * @param figures counters by name
 * @param missing kinds of faults, messages and role changes that never occurred although enough
 *     seeds were run to expect them
 * @param traceHash hash over all runs, independent of their order
 * @param wallSeconds real time of the runs
 */
public record SeedReport(
        long first,
        long seeds,
        long counted,
        long steps,
        List<Failure> failures,
        Map<String, Long> figures,
        List<String> missing,
        String traceHash,
        double wallSeconds) {

    /**
     * A seed whose run violated an invariant.
     *
     * @param message describes the violation
     */
    public record Failure(long seed, Guarantee invariant, String message) {}

    /** Returns whether every invariant held in every run, and nothing is missing. */
    public boolean holds() {
        return failures.isEmpty() && missing.isEmpty();
    }

    /** Returns every figure by its JSON name, in a fixed order. */
    public Map<String, Object> fields() {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("first_seed", first);
        fields.put("seeds", seeds);
        fields.put("seeds_counted", counted);
        fields.put("steps", steps);
        fields.put("violations", failures.size());
        fields.putAll(figures);
        fields.put("failed_seeds", failures.stream().map(Failure::seed).toList());
        fields.put(
                "failed_invariants",
                failures.stream().map(each -> each.invariant.name()).toList());
        fields.put("missing", missing);
        fields.put("trace_hash", traceHash);
        fields.put("wall_seconds", Math.rint(wallSeconds * 100) / 100);
        return fields;
    }
}
