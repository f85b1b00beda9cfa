package io.murmuration.lab.stack;

import org.jspecify.annotations.Nullable;

/** What a client does with one part of the product between two restarts. */
interface RecipeWorkload {

    /** Does something, or nothing. Called again and again. */
    void run();

    /** Called when a session of the client is lost. */
    void lost(long session);

    /** Describes what is in progress, or returns null if there is nothing. */
    @Nullable
    String inProgress();
}
