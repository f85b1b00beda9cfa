package io.murmuration.lab.swim;

import io.murmuration.lab.simulation.Simulation;
import java.time.Duration;
import java.util.Arrays;
import java.util.SplittableRandom;

/**
 * A simple failure detector to compare with: every node sends a heartbeat to each of its observers
 * every second, and an observer that receives none for a fixed time declares it dead. It knows
 * nothing of pauses, neither its own nor others', and sends no indirect probes. A member that
 * several observers consider dead counts once.
 *
 * <p>A small model that gets the same pauses and the same loss as the simulated cluster, so that
 * the figures can be compared. It sends no packets.
 *
 * @param observers observers of each node
 * @param interval time between heartbeats
 * @param timeout how long an observer waits for a heartbeat
 */
public record FixedTimeout(int observers, Duration interval, Duration timeout) {

    private static final long LATENCY_NANOS = 600_000;
    private static final double HOUR_NANOS = 3600e9;

    /** Returns four observers, a heartbeat every second and a timeout of five. */
    public static FixedTimeout standard() {
        return new FixedTimeout(4, Duration.ofSeconds(1), Duration.ofSeconds(5));
    }

    /** The pauses of one node: their starts and ends, in order. */
    private static final class PauseTimes {

        private final long[] starts;
        private final long[] ends;

        private PauseTimes(long[] starts, long[] ends) {
            this.starts = starts;
            this.ends = ends;
        }

        static PauseTimes draw(PauseModel model, SplittableRandom random, long horizonNanos) {
            long[] starts = new long[16];
            long[] ends = new long[16];
            int count = 0;
            long at = model.sampleGapNanos(random);
            while (at < horizonNanos) {
                if (count == starts.length) {
                    starts = Arrays.copyOf(starts, 2 * count);
                    ends = Arrays.copyOf(ends, 2 * count);
                }
                starts[count] = at;
                ends[count] = at + model.sampleLengthNanos(random);
                at = ends[count++] + model.sampleGapNanos(random);
            }
            return new PauseTimes(Arrays.copyOf(starts, count), Arrays.copyOf(ends, count));
        }

        /** Returns the first time from {@code nanos} on at which the node runs. */
        long runsAt(long nanos) {
            int at = Arrays.binarySearch(starts, nanos);
            int pause = at >= 0 ? at : -at - 2;
            return pause >= 0 && nanos < ends[pause] ? ends[pause] : nanos;
        }
    }

    /**
     * Returns how often a live member is declared dead.
     *
     * @param seed gives the same pauses as in a simulated cluster of the same seed
     * @param nodeHours total running time of all nodes
     */
    public long falseDeaths(long seed, int nodes, double nodeHours, double loss, PauseModel pauses) {
        Simulation source = new Simulation(seed);
        long horizonNanos = (long) (nodeHours / nodes * HOUR_NANOS);
        PauseTimes[] times = new PauseTimes[nodes];
        for (int node = 0; node < nodes; node++) {
            times[node] = PauseTimes.draw(pauses, source.random("pauses/" + SwimCluster.name(node)), horizonNanos);
        }
        SplittableRandom random = source.random("baseline");
        int watching = Math.min(observers, nodes - 1);
        long deaths = 0;
        for (int subject = 0; subject < nodes; subject++) {
            PauseTimes[] watchers = new PauseTimes[watching];
            for (int i = 0; i < watching; i++) {
                watchers[i] = times[(subject + 1 + i) % nodes];
            }
            deaths += falseDeaths(times[subject], watchers, loss, horizonNanos, random);
        }
        return deaths;
    }

    private long falseDeaths(
            PauseTimes subject, PauseTimes[] watchers, double loss, long horizonNanos, SplittableRandom random) {
        long[] lastReadAt = new long[watchers.length];
        long deadUntil = -1;
        long deaths = 0;
        long sentAt = subject.runsAt((long) (random.nextDouble() * interval.toNanos()));
        Arrays.fill(lastReadAt, sentAt);
        while (sentAt < horizonNanos) {
            for (int i = 0; i < watchers.length; i++) {
                if (random.nextDouble() < loss) {
                    continue;
                }
                long arrivesAt = sentAt + LATENCY_NANOS;
                long readAt = watchers[i].runsAt(arrivesAt);
                long timesOutAt = watchers[i].runsAt(lastReadAt[i] + timeout.toNanos());
                // If timer and packet both wait for the end of the observer's pause, either may
                // come first.
                boolean both = timesOutAt == readAt && readAt > arrivesAt;
                if (timesOutAt < readAt || (both && random.nextBoolean())) {
                    deaths += timesOutAt > deadUntil ? 1 : 0;
                    deadUntil = Math.max(deadUntil, readAt);
                }
                lastReadAt[i] = readAt;
            }
            sentAt = subject.runsAt(sentAt + interval.toNanos());
        }
        return deaths;
    }
}
