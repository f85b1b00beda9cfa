package io.murmuration.consensus.client;

import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Outcome;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * Commands that are applied in the order in which they were given to a {@link ClientCore}. After
 * one of them has failed, all later ones fail, so none is applied without those before it. Only the
 * thread of that core uses it.
 */
public final class Order {

    /** The commands that are not finished, oldest first. */
    final ArrayDeque<Call.Command> pending = new ArrayDeque<>();

    private @Nullable CoordinationException failure;

    /** Notes that a command has failed, also one that was never given to the core. */
    public void failed(CoordinationException why) {
        if (failure == null) {
            failure = why;
        }
    }

    /** Returns the error for a new command; null if none has failed. */
    public @Nullable CoordinationException refusal() {
        return failure == null ? null : behind(failure, Outcome.NOT_DONE);
    }

    static CoordinationException behind(CoordinationException first, Outcome outcome) {
        return new CoordinationException(
                outcome, first.reason(), "an earlier write in this order has failed: " + first.getMessage(), 0);
    }
}
