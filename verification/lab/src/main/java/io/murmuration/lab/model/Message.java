package io.murmuration.lab.model;

/** What one node sends to another. Implemented by records. */
public interface Message {

    /** Returns whether an idle cluster sends it too. Counts and traces leave such messages out. */
    default boolean isHeartbeat() {
        return false;
    }
}
