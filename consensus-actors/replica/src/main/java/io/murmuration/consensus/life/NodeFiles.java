package io.murmuration.consensus.life;

import io.murmuration.consensus.bootstrap.Acceptance;
import io.murmuration.consensus.bootstrap.Acceptance.Origin;
import io.murmuration.consensus.bootstrap.Claim;
import io.murmuration.consensus.bootstrap.ClusterRecord.Saved;
import io.murmuration.consensus.bootstrap.GenerationNote;
import io.murmuration.consensus.bootstrap.Standing;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The directory of a node. A change is durable when its call returns or answers. A call without a
 * callback throws if it fails; callbacks come later, on the thread of the {@link NodeLife}.
 */
public interface NodeFiles {

    /**
     * A cluster that was built for a claim.
     *
     * @param backup from which it continues; null for a replica or an empty store
     * @param isFromReplica whether it continues a replica, of this node or of another one
     * @param loss where it comes from, if it may lack acknowledged writes; else empty
     * @param wallMicros when the node began to build it
     */
    record Built(@Nullable Saved backup, boolean isFromReplica, String loss, long wallMicros) {}

    Standing standing();

    /** Returns the cluster of the files; 0 if they have none. */
    default long cluster() {
        return standing() instanceof Standing.Initialised files ? files.clusterId() : 0;
    }

    @Nullable
    GenerationNote note();

    /** Stores a note; null deletes it. */
    void note(@Nullable GenerationNote note);

    /** Returns the process that ended while it had the directory open; 0 if none is certain. */
    long crashedHolder();

    /** Returns whether the files were replaced in part, which only a new process repairs. */
    boolean isHalfReplaced();

    /** Returns the groups whose logs were set aside, and return with a replica of a cluster. */
    default List<String> soundLogs(long cluster) {
        return List.of();
    }

    /** Returns whether an error is a lack of space or a failed read, which may end. */
    boolean mayPass(Exception error);

    /** Stores an acceptance; that of a transient node takes the place of an earlier one. */
    void accept(Acceptance acceptance);

    /** Reads what a transient cluster without a record would begin with. */
    void prepare(Consumer<Origin> then, Consumer<Exception> failed);

    /** Creates the logs of a transient founder. */
    void found(Acceptance acceptance, Runnable then, Consumer<Exception> failed);

    /** Takes back the replica that a claim has just replaced in vain, if it is of that cluster. */
    default void takeBack(long cluster) {}

    /**
     * Replaces the files by those of a cluster whose only voter is this node. Logs are closed.
     *
     * @param isOvertaken whether the claim cannot win any more. Then it waits for no other node
     */
    void build(Claim claim, BooleanSupplier isOvertaken, Consumer<Built> then, Consumer<Exception> failed);

    /** Deletes the files, and records that the node has known a cluster. */
    void becomeClient();

    /** Moves the files away, so that the node is as good as new. */
    void setAside(String why);

    /** Moves the files away, so that the node may only join. Returns what it has done, and why. */
    String setAsideAndRejoin(String why);

    /** Deletes the files. */
    void discard();
}
