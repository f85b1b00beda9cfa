package io.murmuration.consensus.life;

import io.murmuration.consensus.bootstrap.Arbitration;
import io.murmuration.consensus.bootstrap.ClusterRecord;
import io.murmuration.consensus.bootstrap.ClusterRecord.Saved;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The calls of a node to its arbiter. Each gets one answer, later, on the node's thread. */
public interface ArbiterCalls {

    /**
     * What the files beside the record say.
     *
     * @param isOver whether a list of an earlier release says that the node's files are outdated
     * @param isFollowed whether that list has a cluster after that of the record
     * @param isForeign whether there is no record, but backups that the cluster does not continue
     */
    record Beside(boolean isOver, boolean isFollowed, boolean isForeign) {}

    /** Takes the answers. */
    interface Answers {

        /** The arbiter has this record, or none. */
        void found(@Nullable String version, @Nullable ClusterRecord record, Beside beside);

        /** The swap is done, with this version; or refused, with none. */
        void swapped(@Nullable String version);

        void tested();

        /** The call has failed. A swap may still land. */
        void failed(String why);

        /** The arbiter has failed its test. */
        void ignoresConditions(String why);
    }

    /** Returns where the arbiter is, without any password. */
    String place();

    /** Returns the time of the wall clock, for the record. */
    long wallMicros();

    /** Returns a number that changes while a scheduled backup advances. */
    long backupProgress();

    /**
     * Reads the record.
     *
     * @param cluster that would create a missing record without a claim; 0 for none
     * @param unnoted the cluster of files that no record has named; 0 for none
     */
    void read(long cluster, long unnoted, Answers answers);

    void swap(@Nullable String version, byte[] record, Answers answers);

    /** Writes something other than the record. */
    void test(Answers answers);

    /** Writes, reads and deletes a file, beside other calls. Passes why that has failed, or "". */
    void testFile(Consumer<String> then);

    /** Tells nodes of earlier releases that a cluster has begun, from this backup or none. */
    void began(long cluster, @Nullable Saved backup);

    /** Shows operators and scheduled backups what the node knows now. */
    void report(Arbitration known);

    void close();
}
