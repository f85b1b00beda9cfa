package io.murmuration.consensus.internal.worker;

import io.murmuration.consensus.CoordinationStats;
import io.murmuration.consensus.EntityStats;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Counts the runs of one worker on this node. Thread-safe. */
final class WorkerRuns {

    private final Supplier<EntityStats> messages;
    private final BooleanSupplier haveEnded;
    private final BusyThreads busy = new BusyThreads();
    private int running;
    private long restarts;

    WorkerRuns(Supplier<EntityStats> messages, BooleanSupplier haveEnded) {
        this.haveEnded = haveEnded;
        this.messages = messages;
    }

    /** @param again whether the former run has ended by itself */
    synchronized void started(boolean again) {
        running++;
        restarts += again ? 1 : 0;
    }

    synchronized void ended() {
        running--;
    }

    BusyThreads busy() {
        return busy;
    }

    /**
     * Returns whether all actors have stopped, with their children, or stop this node themselves.
     */
    boolean haveEnded() {
        return haveEnded.getAsBoolean() || (awaited() == 0 && busy.threads().isEmpty());
    }

    /** Returns for how many runs a node that stops has to wait. */
    long awaited() {
        return Math.max(0, stats().running() - busy.endingThisNode());
    }

    synchronized CoordinationStats.Worker stats() {
        EntityStats now = messages.get();
        return new CoordinationStats.Worker(now.name(), running, restarts, now.waiting(), now.dropped(), now.unknown());
    }
}
