package io.murmuration.lab.compare;

import java.util.Locale;

/**
 * The situations in which algorithms are compared. Node 0 counts as the leader of an algorithm that
 * has none.
 */
public enum Scenario {
    CALM("no fault"),
    TWO_CLIENTS("two clients ask at once, each nearer to half of the replicas"),
    DUEL("as two-clients, but proposers of Paxos back off only after a second"),
    DEAD_LEADER("the leader dies; of a commit, when all have voted"),
    PARTITION("the leader, f - 1 others and the first client are cut off"),
    SLOW_NODE("messages from and to a follower take 100 ms longer"),
    SLOW_LEADER("messages from and to the leader take 100 ms longer"),
    LOSSY("a fifth of the messages is lost, and a fifth is up to 300 ms late"),
    PAUSE("the leader pauses for a second; of a lock, its holder"),
    CLOCK_JUMP("the clock of a follower jumps a second ahead"),
    LIARS("the leader and f - 1 others lie"),
    MORE_LIARS("the same with f + 1 liars");

    private final String text;

    Scenario(String text) {
        this.text = text;
    }

    /** Returns its name on the command line. */
    public String title() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns what happens. */
    public String text() {
        return text;
    }

    boolean concerns(Problem problem) {
        return switch (this) {
            case DUEL, MORE_LIARS -> problem == Problem.CONSENSUS;
            case TWO_CLIENTS -> problem == Problem.CONSENSUS || problem == Problem.LOCK;
            default -> true;
        };
    }

    /** Returns whether a second client asks, so that there are two things to decide. */
    boolean hasRival() {
        return switch (this) {
            case CALM, DEAD_LEADER, SLOW_NODE, SLOW_LEADER, LOSSY -> false;
            default -> true;
        };
    }
}
