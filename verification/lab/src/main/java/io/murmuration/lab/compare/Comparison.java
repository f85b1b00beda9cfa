package io.murmuration.lab.compare;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Plays scenarios, each with {@value #RUNS} seeds in a row.
 *
 * @param f number of faulty replicas to tolerate
 * @param seed the first seed
 */
public record Comparison(int f, long seed) {

    public static final int RUNS = 21;
    public static final int MAX_F = 5;

    /** One algorithm in one scenario, with all its runs in the order of their times. */
    public record Cell(Algorithm algorithm, Scenario scenario, List<Run> runs) {

        /** Returns the runs that decided two things, or else those with the most frequent end. */
        private List<Run> typical() {
            return runs.stream()
                    .filter(run -> run.outcome.twoThings() || twoThings() == 0)
                    .map(one -> runs.stream()
                            .filter(other -> other.outcome.isLike(one.outcome))
                            .toList())
                    .max(Comparator.comparingInt(List::size))
                    .orElseThrow();
        }

        /** Returns the typical run with the median time. */
        public Run shown() {
            List<Run> typical = typical();
            return typical.get(typical.size() / 2);
        }

        /** Returns the number of runs that decided two things. */
        public long twoThings() {
            return runs.stream().filter(run -> run.outcome.twoThings()).count();
        }

        /** Returns the run with the fewest messages: no timer has added to them. */
        public Outcome cheapest() {
            return runs.stream()
                    .map(Run::outcome)
                    .min(Comparator.comparingInt(Outcome::messages))
                    .orElseThrow();
        }

        /** Describes the typical runs: the middle half of their times, and their number. */
        public String text() {
            Outcome shown = shown().outcome;
            List<Long> times =
                    typical().stream().map(run -> run.outcome.millis()).toList();
            long low = times.get(times.size() / 4);
            long high = times.get(3 * times.size() / 4);
            return shown.text().replace(Outcome.TIME, (low == high ? "" : low + "-") + high + " ms")
                    + (times.size() == RUNS ? "" : " in " + times.size() + " of " + RUNS);
        }
    }

    public record Run(long seed, Outcome outcome, Trace trace) {}

    public Comparison {
        if (f < 1 || f > MAX_F) {
            throw new IllegalArgumentException("tolerate must be from 1 to " + MAX_F + ": " + f);
        }
    }

    public Cell play(Algorithm algorithm, Scenario scenario) {
        List<Run> runs = new ArrayList<>();
        for (int i = 0; i < RUNS; i++) {
            ScriptedRun run = new ScriptedRun(algorithm, scenario, f, seed + i);
            runs.add(new Run(seed + i, run.play(), run.trace()));
        }
        runs.sort(Comparator.comparingLong(run -> run.outcome.millis()));
        return new Cell(algorithm, scenario, runs);
    }
}
