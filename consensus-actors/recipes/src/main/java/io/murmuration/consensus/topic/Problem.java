package io.murmuration.consensus.topic;

import io.murmuration.consensus.api.Bytes;

/**
 * What the store has of a message for which the listener of a named subscriber fails.
 *
 * @param failures how often it has failed; 0 if an operator has skipped the message
 */
public record Problem(long position, int failures, String error) {

    private static final int ERROR_LENGTH = 200;

    /** The error of a message that an operator has skipped, unless the listener keeps it. */
    public static final String SKIPPED = "skipped";

    public static final Problem NONE = new Problem(0, 0, "");

    public Problem {
        error = error.substring(0, Math.min(error.length(), ERROR_LENGTH));
    }

    /** Reads what {@link #encode} has written; {@link #NONE} for anything else. */
    public static Problem decode(Bytes value) {
        String text = value.utf8();
        int first = text.indexOf(' ');
        int second = text.indexOf(' ', first + 1);
        try {
            return second < 0
                    ? NONE
                    : new Problem(
                            Long.parseLong(text, 0, first, 10),
                            Integer.parseInt(text, first + 1, second, 10),
                            text.substring(second + 1));
        } catch (NumberFormatException foreign) {
            return NONE;
        }
    }

    public Bytes encode() {
        return Bytes.of(position + " " + failures + " " + error);
    }

    /** Returns whether an operator has skipped the message at this position, or a later one. */
    public boolean skips(long next) {
        return failures == 0 && position > 0 && position >= next;
    }
}
