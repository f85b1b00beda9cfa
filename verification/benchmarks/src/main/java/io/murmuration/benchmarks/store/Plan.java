package io.murmuration.benchmarks.store;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Settings of the store benchmark.
 *
 * @param rounds how often each contender is measured, each time with new processes
 * @param window length of each window of writes or reads
 * @param warmUp how long a cluster is under load before the first window
 * @param inFlight numbers of concurrent operations; the highest is first, when everything is warm
 * @param parts what is measured
 * @param kills leaders of each contender that are killed in a row in the last round; one in each
 *     other round
 */
public record Plan(int rounds, Duration window, Duration warmUp, List<Integer> inFlight, Set<Part> parts, int kills) {

    /** The parts that can be measured. */
    public enum Part {
        WRITES,
        READS,
        FAILOVER,
        MEMORY;

        /** Returns its name on the command line. */
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Sorts the concurrencies, the highest first. */
    public Plan {
        inFlight = inFlight.stream().sorted(Comparator.reverseOrder()).toList();
    }

    int most() {
        return inFlight.get(0);
    }

    boolean has(Part part) {
        return parts.contains(part);
    }

    /**
     * Returns whether there are windows with this concurrency. For memory alone, the highest is
     * enough.
     */
    boolean hasWindows(int concurrency) {
        return has(Part.WRITES) || has(Part.READS) || (has(Part.MEMORY) && concurrency == most());
    }
}
