package io.murmuration.consensus.store;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Caller;

/**
 * The kept changes of the store by revision. Call it from the thread that applies commands, between
 * two commands.
 */
public interface History {

    /** Returns the newest revision; 0 while nothing was changed. Revisions have no gaps. */
    long revision();

    /**
     * Returns the oldest revision whose changes are kept, from 1; the changes of all later
     * revisions are kept too. It only grows. The newest revision is always kept, so this is at most
     * {@link #revision}, or 1 in an unchanged store.
     */
    long compactedBelow();

    /**
     * Passes the changes of revision {@code from} and later ones to the sink, in order. Stops after
     * the newest revision, or once at least {@code maxBytes} were passed. Revisions are never
     * split.
     *
     * @param from a revision above the newest one passes nothing
     * @return the revision to continue with: one above the last passed, {@code from} if none was
     * @throws IllegalArgumentException if {@code from} is below {@link #compactedBelow}
     */
    long read(long from, long maxBytes, RevisionSink sink);

    /**
     * Skips revisions that do not change a key. Returns its first change from {@code from} on, or
     * the revision after the newest. For a key that has changed often, it may skip nothing.
     *
     * @param from from {@link #compactedBelow} to the revision after the newest
     */
    long nextChange(Bytes key, long from);

    /** Says whether a user's watch leaves out a key, although the user may read its range. */
    default boolean hides(Bytes key, Caller caller) {
        return false;
    }
}
