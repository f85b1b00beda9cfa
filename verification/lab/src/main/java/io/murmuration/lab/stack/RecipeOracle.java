package io.murmuration.lab.stack;

import io.murmuration.consensus.api.WatchEvent.Changed;
import org.jspecify.annotations.Nullable;

/** The true state of one part of the product, by a model of its own. */
interface RecipeOracle {

    /**
     * Called when the first replica has applied a command, of whatever part.
     *
     * @param made the changes of the store; null if there are none
     */
    void applied(byte[] command, byte[] answer, @Nullable Changed made);

    /** Called when sessions have ended. */
    default void ended(long[] sessions, @Nullable Changed made) {
        changed(made);
    }

    /** Called when time or the end of sessions has changed the store. */
    default void changed(@Nullable Changed made) {}

    /** Describes what clients should have finished, or returns null if there is nothing. */
    default @Nullable String remaining() {
        return null;
    }
}
