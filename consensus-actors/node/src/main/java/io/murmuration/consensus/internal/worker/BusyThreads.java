package io.murmuration.consensus.internal.worker;

import akka.actor.typed.PostStop;
import akka.actor.typed.Signal;
import io.murmuration.consensus.internal.client.RunningCode;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The threads on which the actors of one worker, or the entities of one type, run code of the
 * application. An interrupt reaches only that code, never the next task of the thread. Thread-safe.
 */
final class BusyThreads {

    private enum State {
        RUNS,
        SPARED,
        INTERRUPTED
    }

    private final Map<Thread, State> threads = new ConcurrentHashMap<>();
    private volatile boolean halting;

    /** The current thread begins to run such code. */
    void enter() {
        threads.put(Thread.currentThread(), State.RUNS);
    }

    /** Does the same for the code that handles a signal. */
    void enter(Signal signal) {
        threads.put(Thread.currentThread(), halting && signal instanceof PostStop ? State.SPARED : State.RUNS);
    }

    /** The actors are stopped now. A {@link PostStop} that begins later is not interrupted. */
    void halting() {
        halting = true;
    }

    /** Returns whether {@link #interrupt} has reached the code that the current thread runs. */
    boolean wasInterrupted() {
        // Unlike a plain read, this waits for an interrupt that is under way.
        return threads.computeIfPresent(Thread.currentThread(), (thread, state) -> state) == State.INTERRUPTED;
    }

    /** The code of the current thread has ended. */
    void leave() {
        if (threads.remove(Thread.currentThread()) == State.INTERRUPTED) {
            Thread.interrupted();
        }
    }

    /** Interrupts the code that runs now, unless it has been interrupted already. */
    void interrupt() {
        for (Thread busy : threads.keySet()) {
            // The thread cannot leave while its entry is computed.
            threads.computeIfPresent(busy, (thread, before) -> {
                if (before != State.RUNS || RunningCode.endsThisNode(thread)) {
                    return before;
                }
                thread.interrupt();
                return State.INTERRUPTED;
            });
        }
    }

    /** Returns the threads that run such code now, except those that wait for this node's end. */
    List<Thread> threads() {
        return threads.keySet().stream()
                .filter(thread -> !RunningCode.endsThisNode(thread))
                .toList();
    }

    /** Returns how many of them wait for the end of this node, which must not wait for them. */
    long endingThisNode() {
        return threads.keySet().stream().filter(RunningCode::endsThisNode).count();
    }
}
