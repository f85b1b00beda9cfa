package io.murmuration.lab.faults;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The result of a run.
 *
 * @param settings settings of the run
 * @param operations counts by name: operations by their result, revisions, expired sessions, locks
 * @param faults number of faults by kind
 * @param outages times without an acknowledged write, the longest first
 * @param reasons number of failures by outcome and reason, of reads and writes
 * @param violations violated guarantees; empty if there are none
 * @param moments the timeline
 * @param millis duration of the run
 * @param folder directory of the nodes' data; empty if it was removed
 */
public record FaultReport(
        FaultSettings settings,
        Map<String, Long> operations,
        Map<String, Integer> faults,
        List<Outage> outages,
        Map<String, Integer> reasons,
        List<String> violations,
        List<FaultTimeline.Moment> moments,
        long millis,
        String folder) {

    /**
     * A time without an acknowledged write, in milliseconds of the run.
     *
     * @param kind the fault that overlaps it; {@code none} without a fault
     * @param afterMillis the part of it after the end of that fault
     */
    public record Outage(long fromMillis, long toMillis, String kind, long afterMillis) {

        long millis() {
            return toMillis - fromMillis;
        }
    }

    /** Returns the longest outage by kind of fault. */
    public Map<String, Long> worstOutageMillis() {
        Map<String, Long> worst = new TreeMap<>();
        outages.forEach(outage -> worst.merge(outage.kind(), outage.millis(), Math::max));
        return worst;
    }

    /**
     * Returns by kind of fault the longest time from its end to the next acknowledged write. It
     * includes the restart of killed processes.
     */
    public Map<String, Long> worstRecoveryMillis() {
        Map<String, Long> worst = new TreeMap<>();
        outages.forEach(outage -> worst.merge(outage.kind(), outage.afterMillis(), Math::max));
        return worst;
    }

    /** Returns whether there are no violations. */
    public boolean held() {
        return violations.isEmpty();
    }
}
