package io.murmuration.etcd.internal.http;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;

/** Runs work on the event loop of the port, in order. Work that comes together wakes it once. */
final class PortThread implements Executor {

    /** After so many tasks the event loop looks at its sockets. */
    private static final int BATCH = 1_024;

    private final Executor loop;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean scheduled = new AtomicBoolean();

    PortThread(Executor loop) {
        this.loop = loop;
    }

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
        schedule();
    }

    private void schedule() {
        if (!scheduled.get() && scheduled.compareAndSet(false, true)) {
            try {
                loop.execute(this::drain);
            } catch (RejectedExecutionException closed) {
                tasks.clear();
                scheduled.set(false);
            }
        }
    }

    private void drain() {
        try {
            Runnable task;
            for (int done = 0; done < BATCH && (task = tasks.poll()) != null; done++) {
                task.run();
            }
        } finally {
            scheduled.set(false);
            if (!tasks.isEmpty()) {
                schedule();
            }
        }
    }
}
