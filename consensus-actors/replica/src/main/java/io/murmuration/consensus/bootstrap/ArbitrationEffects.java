package io.murmuration.consensus.bootstrap;

import io.murmuration.consensus.bootstrap.ClusterRecord.Saved;
import io.murmuration.consensus.group.ReplicaFacts;
import org.jspecify.annotations.Nullable;

/** The actions of a node for its {@link Arbitration}. None calls back before it returns. */
public interface ArbitrationEffects {

    /** Reads the record; answered by {@link Arbitration#found} or {@link Arbitration#failed}. */
    void read();

    /** Answered by {@link Arbitration#swapped} or {@link Arbitration#failed}. */
    void swap(@Nullable String version, byte[] record);

    long wallMicros();

    /** Returns a number that changes while a scheduled backup advances. */
    long backupProgress();

    /**
     * Writes something else to the arbiter; answered by {@link Arbitration#tested} or
     * {@link Arbitration#failed}.
     */
    void test();

    /** Writes, reads and deletes a file; answered by {@link Arbitration#fileTested}. */
    void testFile();

    /**
     * Looks the seeds up for {@link Arbitration#listed}, as a bootstrap does, and asks the replicas
     * for their status.
     */
    void lookAround();

    /** Stores the note durably. Returns false if that has failed. */
    boolean note(GenerationNote note);

    /** Has the replica of a group vote for itself in a new term. */
    void seal(String group);

    void takeOver(String group, long term);

    /** Asks the leader of a group, which is on this node, to let that voter lead. */
    void transfer(String group, long voter);

    /**
     * Stops the replicas and builds a cluster; answered by {@link Arbitration#built} or
     * {@link Arbitration#notBuilt}.
     */
    void build(Claim claim);

    /**
     * Returns why the node itself cannot claim; empty if it can. One that has failed would
     * never serve, and one whose log is not open would replace it by a backup.
     */
    String whyNotClaim(@Nullable ReplicaFacts store);

    /** The node may go on with what its directory has now. */
    void start();

    /** Stops the replicas, sets the files aside, and starts over as an empty node. */
    void superseded(String why);

    /** Stops the replicas for good, and changes no file. */
    void stop(String why);

    /** The record names this backup, or there is no record that could. */
    void recorded(Saved backup);

    /** {@link Arbitration#close} has ended: with a closed record, or in vain. */
    void closed(boolean isDone);
}
