package io.murmuration.consensus.machine;

import org.jspecify.annotations.Nullable;

/** The content of a snapshot, read part by part. Used by one thread at a time. */
@FunctionalInterface
public interface Chunks {

    /** Returns the next part, which is never empty; null at the end. */
    byte @Nullable [] next();

    /** Takes a part, which is valid during the call only. */
    @FunctionalInterface
    interface Sink {
        void write(byte[] bytes, int length);
    }

    /**
     * Passes on all remaining parts. Unlike {@link #next}, it may use one array for all of them.
     */
    default void writeTo(Sink sink) {
        for (byte[] part = next(); part != null; part = next()) {
            sink.write(part, part.length);
        }
    }
}
