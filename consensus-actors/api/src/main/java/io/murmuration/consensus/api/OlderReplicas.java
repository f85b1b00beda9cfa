package io.murmuration.consensus.api;

/**
 * Explains how replicas of earlier releases refuse a command that they do not know, for clients of
 * this release in a cluster that is being upgraded.
 */
public final class OlderReplicas {

    private OlderReplicas() {}

    /** Returns what to do if a replica does not know the command, otherwise the same message. */
    public static String explain(String message) {
        // What all milestones answer to a command in order, and the first two to an unknown one.
        return (message.startsWith("invalid sequence ") && message.contains("(acknowledged below -"))
                        || (message.contains(" of unknown kind ")
                                && message.endsWith(": is its sender a newer release?"))
                        || (message.startsWith("unknown kind of ")
                                && message.endsWith("; the sender may run a newer release"))
                ? "the nodes of this cluster do not know this command yet: upgrade all of them first, then retry"
                : message;
    }
}
