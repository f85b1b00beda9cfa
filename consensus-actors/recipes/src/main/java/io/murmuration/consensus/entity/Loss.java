package io.murmuration.consensus.entity;

import io.murmuration.consensus.api.Outcome;
import io.murmuration.consensus.api.Reason;

/**
 * Why a message is not known to be handled.
 *
 * @param outcome {@code NOT_DONE} if it was dropped, {@code UNKNOWN} if it may have been handled
 */
public record Loss(Outcome outcome, Reason reason, String why) {

    private static final int LONGEST = 1_000;

    public Loss {
        why = why.length() > LONGEST ? why.substring(0, LONGEST) + "..." : why;
    }

    /** Returns the loss of a message that no actor has handled, or will. */
    public static Loss dropped(Reason reason, String why) {
        return new Loss(Outcome.NOT_DONE, reason, why);
    }

    public static Loss unknown(Reason reason, String why) {
        return new Loss(Outcome.UNKNOWN, reason, why);
    }

    public boolean isDropped() {
        return outcome == Outcome.NOT_DONE;
    }
}
