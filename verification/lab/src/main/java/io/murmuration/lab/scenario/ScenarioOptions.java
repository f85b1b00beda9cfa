package io.murmuration.lab.scenario;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * How to run a scenario.
 *
 * @param seed seed of all random choices
 * @param effort number and length of the runs
 * @param progress is notified of the progress, on any thread
 */
public record ScenarioOptions(long seed, Effort effort, Progress progress) {

    /** The number and length of a scenario's runs. */
    public enum Effort {
        /** A few seconds in all, for tests. */
        QUICK,
        /** As many runs as the question needs, but less than a minute. */
        NORMAL,
        /** All possible runs. */
        FULL
    }

    /** Is notified of the progress of a scenario. May be called by several threads at once. */
    @FunctionalInterface
    public interface Progress {

        /** This many of all runs are done. */
        void at(int done, int all);
    }

    /** Returns options without a progress listener. */
    public static ScenarioOptions of(long seed, Effort effort) {
        return new ScenarioOptions(seed, effort, (done, all) -> {});
    }

    /** Returns one of three numbers, depending on the effort. */
    int pick(int quick, int normal, int full) {
        return switch (effort) {
            case QUICK -> quick;
            case NORMAL -> normal;
            case FULL -> full;
        };
    }

    /** Returns the seed of one run. Seeds of neighbouring runs are unrelated. */
    long seed(int run) {
        long mixed = (seed ^ run * 0x9E3779B97F4A7C15L) * 0xBF58476D1CE4E5B9L;
        return mixed ^ mixed >>> 29;
    }

    /** Executes many runs in parallel, and returns their results in order. */
    <T> List<T> each(int runs, IntFunction<T> run) {
        AtomicInteger done = new AtomicInteger();
        return IntStream.range(0, runs)
                .parallel()
                .mapToObj(i -> {
                    T result = run.apply(i);
                    progress.at(done.incrementAndGet(), runs);
                    return result;
                })
                .toList();
    }
}
