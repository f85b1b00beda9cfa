package io.murmuration.consensus.internal.worker;

import org.jspecify.annotations.Nullable;

/** The worker or entity for which a thread runs code of the application. */
interface Origin {

    ThreadLocal<@Nullable Origin> CURRENT = new ThreadLocal<>();

    /** Returns the run for which this thread works; null outside workers and entities. */
    static @Nullable SlotRun currentRun() {
        Origin current = CURRENT.get();
        return current == null ? null : current.run();
    }

    SlotRun run();

    /** Returns the asks for which its stop waits; null if it waits for none. */
    @Nullable
    OpenAsks asks();
}
