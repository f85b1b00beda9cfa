package io.murmuration.lab.faults;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** The events and the clock of a run. Thread-safe. */
public final class FaultTimeline {

    private static final long POLL_MILLIS = 20;

    /**
     * An event.
     *
     * @param atMillis time since the start of the run
     * @param who the node, or {@code run}
     */
    public record Moment(long atMillis, String who, String what) {}

    private final long startNanos = System.nanoTime();
    private final List<Moment> moments = new ArrayList<>();
    private final Consumer<Moment> audience;

    FaultTimeline(Consumer<Moment> audience) {
        this.audience = audience;
    }

    long nowMillis() {
        return millis(System.nanoTime());
    }

    /** Converts a value of {@link System#nanoTime} to the time since the start of the run. */
    long millis(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(nanos - startNanos);
    }

    synchronized void tell(String who, String what) {
        Moment moment = new Moment(nowMillis(), who, what);
        moments.add(moment);
        audience.accept(moment);
    }

    synchronized List<Moment> moments() {
        return List.copyOf(moments);
    }

    /** Waits. */
    void pass(long millis) throws InterruptedException {
        Thread.sleep(millis);
    }

    /** Waits for a condition; returns whether it held within that time. */
    boolean await(long withinMillis, BooleanSupplier condition) throws InterruptedException {
        long until = nowMillis() + withinMillis;
        while (!condition.getAsBoolean()) {
            if (nowMillis() > until) {
                return false;
            }
            pass(POLL_MILLIS);
        }
        return true;
    }
}
