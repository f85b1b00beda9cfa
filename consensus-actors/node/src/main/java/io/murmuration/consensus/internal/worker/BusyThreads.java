package io.murmuration.consensus.internal.worker;

import io.murmuration.consensus.internal.client.RunningCode;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The threads on which the actors of one worker, or the entities of one type, run code of the
 * application. An interrupt reaches only that code, never the next task of the thread. Thread-safe.
 */
final class BusyThreads {

    /** With whether each was interrupted. */
    private final Map<Thread, Boolean> threads = new ConcurrentHashMap<>();

    /** The current thread begins to run such code. */
    void enter() {
        threads.put(Thread.currentThread(), false);
    }

    /** Returns whether {@link #interrupt} has reached the code that the current thread runs. */
    boolean wasInterrupted() {
        // Unlike a plain read, this waits for an interrupt that is under way.
        return Boolean.TRUE.equals(threads.computeIfPresent(Thread.currentThread(), (thread, was) -> was));
    }

    /** The code of the current thread has ended. */
    void leave() {
        if (Boolean.TRUE.equals(threads.remove(Thread.currentThread()))) {
            Thread.interrupted();
        }
    }

    /** Interrupts the code that runs now. */
    void interrupt() {
        for (Thread busy : threads.keySet()) {
            // The thread cannot leave while its entry is computed.
            threads.computeIfPresent(busy, (thread, before) -> {
                if (RunningCode.endsThisNode(thread)) {
                    return before;
                }
                thread.interrupt();
                return true;
            });
        }
    }

    /** Returns how many of them wait for the end of this node, which must not wait for them. */
    long endingThisNode() {
        return threads.keySet().stream().filter(RunningCode::endsThisNode).count();
    }
}
