package io.murmuration.lab.actors;

import java.util.ArrayDeque;
import java.util.function.BooleanSupplier;

/** Runs tasks late and in order, as a connection delivers. While it is blocked, they wait. */
final class Channel {

    private static final long RETRY_NANOS = 250 * ActorsPlan.MILLI;

    /** Runs a task later, in a process or in the store. */
    interface Clock {
        void after(long nanos, Runnable task);
    }

    private record Task(long dueNanos, Runnable work) {}

    private final ActorsCluster cluster;
    private final Clock receiver;
    private final BooleanSupplier isBlocked;
    private final ArrayDeque<Task> tasks = new ArrayDeque<>();

    Channel(ActorsCluster cluster, Clock receiver, BooleanSupplier isBlocked) {
        this.cluster = cluster;
        this.receiver = receiver;
        this.isBlocked = isBlocked;
    }

    void send(long nanos, Runnable work) {
        tasks.add(new Task(cluster.nowNanos() + nanos, work));
        if (tasks.size() == 1) {
            receiver.after(nanos, this::deliver);
        }
    }

    private void deliver() {
        if (isBlocked.getAsBoolean()) {
            receiver.after(RETRY_NANOS, this::deliver);
            return;
        }
        tasks.element().work().run();
        tasks.remove();
        if (!tasks.isEmpty()) {
            receiver.after(Math.max(0, tasks.element().dueNanos() - cluster.nowNanos()), this::deliver);
        }
    }
}
