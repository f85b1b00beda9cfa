package io.murmuration.consensus.internal.lock;

import io.murmuration.consensus.Held;
import io.murmuration.consensus.LockTask;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Outcome;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.internal.client.RunningCode;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Runs code under a lock, on a thread of its own, and releases the lock when it has returned. */
public final class LockedThread extends Thread {

    private final RunningCode node;
    private final Held held;
    private final @Nullable LockedThread caller;
    private final long origin = origin();

    private LockedThread(RunningCode node, Held held, Runnable task) {
        super(task, "murmuration-lock-" + held.name());
        this.node = node;
        this.held = held;
        caller = Thread.currentThread() instanceof LockedThread outer ? outer : null;
        setDaemon(true);
    }

    /**
     * Returns the id of the current thread; under a lock, that of the thread which waits for the
     * code, outside of all locks.
     */
    static long origin() {
        Thread current = Thread.currentThread();
        return current instanceof LockedThread inner ? inner.origin : current.threadId();
    }

    /** Returns the lock of this name under which the current thread runs; null if there is none. */
    public static @Nullable Held current(RunningCode node, String lock) {
        LockedThread each = Thread.currentThread() instanceof LockedThread inner ? inner : null;
        while (each != null) {
            if (each.node == node && each.held.name().equals(lock) && each.held.isValid()) {
                return each.held;
            }
            each = each.caller;
        }
        return null;
    }

    /**
     * Runs {@code task} and waits for it. If the caller is interrupted, the task is too.
     *
     * @param node on which the lock is held
     * @throws CoordinationException if the lock was lost before the task returned, or if the node
     *     stops and the task was interrupted for that
     */
    public static <X extends Exception> void run(RunningCode node, Held held, LockTask<X> task)
            throws X, InterruptedException {
        AtomicReference<@Nullable Throwable> thrown = new AtomicReference<>();
        Thread thread = new LockedThread(node, held, () -> {
            try {
                task.run(held);
            } catch (Throwable failure) {
                thrown.set(failure);
            }
        });
        RunningCode.Run run;
        try {
            run = node.begin(thread, thread::interrupt);
        } catch (CoordinationException stopping) {
            held.close();
            throw stopping;
        }
        thread.start();
        held.onLost(thread::interrupt);
        boolean interrupted = false;
        while (thread.isAlive()) {
            try {
                thread.join();
            } catch (InterruptedException stop) {
                interrupted = true;
                thread.interrupt();
            }
        }
        boolean lost = !held.isValid();
        held.close();
        run.close();
        Throwable failure = thrown.get();
        if (lost || (run.wasInterrupted() && failure != null)) {
            throw cutOff(held.name(), node.isStopping(), failure);
        }
        if (interrupted) {
            throw new InterruptedException("interrupted while code ran under lock '" + held.name() + "'");
        }
        if (failure instanceof Error error) {
            throw error;
        }
        if (failure != null) {
            @SuppressWarnings("unchecked") // the compiler checked that the task throws no other checked type
            X declared = (X) failure;
            throw declared;
        }
    }

    private static CoordinationException cutOff(String lock, boolean stopping, @Nullable Throwable failure) {
        CoordinationException cutOff = new CoordinationException(
                Outcome.UNKNOWN,
                stopping ? Reason.UNAVAILABLE : Reason.UNKNOWN_SESSION,
                stopping
                        ? "this node is shutting down: the code under lock '" + lock + "' was interrupted"
                        : "lock '" + lock + "' was lost while its code ran",
                0);
        if (failure != null) {
            cutOff.addSuppressed(failure);
        }
        return cutOff;
    }
}
