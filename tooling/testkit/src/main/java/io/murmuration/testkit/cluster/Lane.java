package io.murmuration.testkit.cluster;

import com.typesafe.config.Config;
import io.murmuration.membership.SettingsReader;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Work queued for one start of one node. Akka creates executors and schedulers by class name, so
 * they find their lane by the number in the node's configuration.
 *
 * <p>Non-final fields belong to {@link VirtualTimeLoop} and are guarded by its lock.
 */
final class Lane implements Executor {

    /** The setting with the number of a node's lane. */
    static final String KEY = "murmuration.testkit.lane";

    private static final AtomicLong NUMBERS = new AtomicLong();
    private static final Map<Long, Lane> OPEN = new ConcurrentHashMap<>();

    final long number = NUMBERS.incrementAndGet();
    final VirtualTimeLoop virtualTimeLoop;
    final Links links;
    /** The number of the node. */
    final int node;
    /** Whether the node is paused or crashed: none of its work runs. */
    boolean halted;
    /** Work that became due while the lane was halted. */
    final ArrayDeque<Runnable> heldWork = new ArrayDeque<>();

    /** Timers that became due while the lane was halted. */
    final List<VirtualTimeLoop.Alarm> heldTimers = new ArrayList<>();
    /** Writes in progress on other threads. */
    int writes;

    private Lane(VirtualTimeLoop virtualTimeLoop, Links links, int node) {
        this.virtualTimeLoop = virtualTimeLoop;
        this.links = links;
        this.node = node;
    }

    static Lane open(VirtualTimeLoop virtualTimeLoop, Links links, int node) {
        Lane lane = new Lane(virtualTimeLoop, links, node);
        OPEN.put(lane.number, lane);
        return lane;
    }

    static Lane of(Config settings) {
        long number = Long.parseLong(SettingsReader.of(settings).text(KEY));
        Lane lane = OPEN.get(number);
        if (lane == null) {
            throw new IllegalStateException("lane " + number + " is closed: do not set " + KEY + ", Cluster does");
        }
        return lane;
    }

    void close() {
        OPEN.remove(number);
    }

    @Override
    public void execute(Runnable work) {
        virtualTimeLoop.run(this, work);
    }
}
