package io.murmuration.testkit.cluster;

import akka.actor.AbstractScheduler;
import akka.actor.Cancellable;
import akka.event.LoggingAdapter;
import com.typesafe.config.Config;
import java.io.Closeable;
import java.util.concurrent.ThreadFactory;
import scala.concurrent.ExecutionContext;
import scala.concurrent.duration.FiniteDuration;

/** Makes Akka's timers follow the cluster's time. Akka creates this class by name. */
public final class LaneScheduler extends AbstractScheduler implements Closeable {

    private static final double FREQUENCY_HERTZ = 1e9;

    private final Lane lane;

    /** Creates the scheduler of the actor system with this configuration. */
    public LaneScheduler(Config config, LoggingAdapter log, ThreadFactory threadFactory) {
        lane = Lane.of(config);
    }

    // The deprecation is for callers. Akka's own scheduleAtFixedRate still calls this method.
    @SuppressWarnings("deprecation")
    @Override
    public Cancellable schedule(
            FiniteDuration initialDelay, FiniteDuration interval, Runnable work, ExecutionContext executor) {
        return lane.virtualTimeLoop.alarm(
                lane, initialDelay.toNanos(), Math.max(1, interval.toNanos()), () -> executor.execute(work));
    }

    @Override
    public Cancellable scheduleOnce(FiniteDuration delay, Runnable work, ExecutionContext executor) {
        return lane.virtualTimeLoop.alarm(lane, delay.toNanos(), 0, () -> executor.execute(work));
    }

    @Override
    public double maxFrequency() {
        return FREQUENCY_HERTZ;
    }

    @Override
    public void close() {
        lane.virtualTimeLoop.forget(lane);
    }
}
