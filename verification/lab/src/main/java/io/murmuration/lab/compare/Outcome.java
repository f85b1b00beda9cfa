package io.murmuration.lab.compare;

/**
 * How one run of a scenario ended.
 *
 * @param text what happened, with {@link #TIME} in place of the time
 * @param millis time until the decision, {@link #NEVER} if there was none
 * @param twoThings whether two things were decided
 * @param messages between nodes, without heartbeats
 * @param rounds length of the longest chain of messages before the decision
 */
public record Outcome(String text, long millis, boolean twoThings, int messages, int rounds) {

    public static final long NEVER = Long.MAX_VALUE;

    static final String TIME = "<time>";

    /** Returns what happened, and when. */
    public String describe() {
        return text.replace(TIME, millis + " ms");
    }

    /** Returns whether both ended in the same way, which the first word says. */
    boolean isLike(Outcome other) {
        return twoThings == other.twoThings && (twoThings || firstWord().equals(other.firstWord()));
    }

    private String firstWord() {
        return text.replaceFirst("[^a-z].*", "");
    }
}
