package io.murmuration.lab.simulation;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of running a plan.
 *
 * @param tally counters
 * @param violated the violated guarantee, or null
 * @param message describes the violation; empty if there is none
 * @param traceHash hash of everything that happened, in order
 * @param timeline the last events, if recorded
 */
public record SeedRun(
        Plan<?> plan,
        Tally tally,
        @Nullable Guarantee violated,
        String message,
        long traceHash,
        List<String> timeline) {}
