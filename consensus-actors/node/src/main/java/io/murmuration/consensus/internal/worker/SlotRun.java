package io.murmuration.consensus.internal.worker;

import io.murmuration.consensus.Leadership;
import org.jspecify.annotations.Nullable;

/** One run of a slot on this node, from its start until its actors have ended. Thread-safe. */
final class SlotRun implements Origin {

    final LocalRegion<?> region;
    final int slot;
    final Leadership leadership;
    volatile boolean isStopping;

    /** Whether it has used half of its time to stop. */
    volatile boolean isOverdue;

    /** Whether the region has halted it by itself. Only the region uses it. */
    boolean isHalted;

    /** Whether one of its actors has handled a message. */
    volatile boolean hasHandled;

    SlotRun(LocalRegion<?> region, int slot, Leadership leadership) {
        this.region = region;
        this.slot = slot;
        this.leadership = leadership;
    }

    @Override
    public SlotRun run() {
        return this;
    }

    /** A child stops with its parent, whatever it has asked. */
    @Override
    public @Nullable OpenAsks asks() {
        return null;
    }

    /** This thread begins to run code of the application, and has entered {@link #busy}. */
    void begin(Origin origin) {
        CURRENT.set(origin);
    }

    BusyThreads busy() {
        return region.runs().busy();
    }

    /** The application's code on this thread has returned. */
    void end() {
        CURRENT.set(null);
        busy().leave();
    }
}
