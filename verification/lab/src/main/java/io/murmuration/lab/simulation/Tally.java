package io.murmuration.lab.simulation;

import java.util.HashMap;
import java.util.Map;
import java.util.stream.LongStream;

/** Counters of one run, or the sum of many. Each counts a value of an enum, a class or a record. */
public final class Tally {

    /** What every simulation counts. */
    public enum Common {
        EVENTS,
        NETWORK_EVENTS,
        DISK_EVENTS,
        COMMITTED
    }

    private final Map<Object, long[]> counts = new HashMap<>();

    public void add(Object what) {
        add(what, 1);
    }

    public void add(Object what, long many) {
        counts.computeIfAbsent(what, any -> new long[1])[0] += many;
    }

    public void add(Tally other) {
        other.counts.forEach((what, cell) -> add(what, cell[0]));
    }

    public long get(Object what) {
        long[] cell = counts.get(what);
        return cell == null ? 0 : cell[0];
    }

    /**
     * Returns whether enough happened in the run to count it as a test: sufficient faults, and at
     * least 100 committed entries.
     */
    boolean isWorthCounting() {
        return hadEnoughFaults() && get(Common.COMMITTED) >= 100;
    }

    /**
     * Returns whether the run had at least 2,000 network and disk events, and 5 faults of 3 kinds.
     */
    public boolean hadEnoughFaults() {
        long[] faults = counts.entrySet().stream()
                .filter(each -> each.getKey() instanceof Fault.Kind)
                .mapToLong(each -> each.getValue()[0])
                .toArray();
        long happened = LongStream.of(faults).sum();
        return get(Common.NETWORK_EVENTS) + get(Common.DISK_EVENTS) >= 2_000 && happened >= 5 && faults.length >= 3;
    }
}
