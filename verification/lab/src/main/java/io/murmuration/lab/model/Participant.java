package io.murmuration.lab.model;

/** A node that has done its part of one transaction. It decides one of two values in slot 0. */
public interface Participant {

    String COMMIT = "commit";
    String ABORT = "abort";

    /** Makes it vote no. Called before the transaction begins. */
    void willVoteNo();

    /** Makes it ask all for their votes, unless it has done so. */
    void begin();
}
