package io.murmuration.management.internal.http;

import io.murmuration.config.ConfigService;
import io.murmuration.consensus.Config;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.Kv;
import io.murmuration.consensus.UserAdmin;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Reading;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.StoreStatus;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.api.TxnResult;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.api.WatchSpec;
import io.murmuration.consensus.exchange.AutopilotReport;
import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.internal.recovery.RecoveryAccess;
import io.murmuration.services.Services;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * The replicated store of a node that takes part in consensus, for the management endpoint.
 * Thread-safe; no method blocks. Stages fail with {@link
 * io.murmuration.consensus.api.CoordinationException}.
 */
public interface ManagedStore {

    /** Returns the access to consensus with the rights of the user. */
    Coordination coordination();

    /** Returns whether this node stores nothing and does not vote. */
    boolean isClient();

    /** Returns the users and roles. */
    default UserAdmin users() {
        throw CoordinationException.refused(Reason.UNSUPPORTED, "this node has no users");
    }

    /**
     * Completes if the user whose rights this store has may read or write these keys, for work that
     * this node does itself.
     */
    default CompletionStage<Void> require(boolean writes, List<KeyRange> ranges) {
        return CompletableFuture.completedFuture(null);
    }

    /** Notes in the audit log what this node has changed for the user, as the store cannot. */
    default void changed(String action, List<KeyRange> ranges) {}

    /**
     * Completes if the user may read everything. Without a majority, the rights count that this
     * node knows.
     */
    default CompletionStage<Void> requireForBackup() {
        return CompletableFuture.completedFuture(null);
    }

    /**
     * Says that a request or stream uses this store until the result is run.
     *
     * @param ranges that the stream shows by work of this node itself
     * @param ended called with the reason when the user may no longer read one of them
     */
    default Runnable use(List<KeyRange> ranges, Consumer<String> ended) {
        return () -> {};
    }

    /** Finds keys. */
    CompletionStage<Reading> find(Op.Range range, ReadMode mode);

    /** Runs a transaction. */
    CompletionStage<TxnResult> commit(Txn txn);

    /** Returns how full the store is. */
    CompletionStage<StoreStatus> status();

    /**
     * Calls {@code watcher} with each change until the result is closed. It must return quickly.
     */
    AutoCloseable watch(WatchSpec spec, Consumer<WatchEvent> watcher);

    /** Returns the keys. */
    default Kv kv() {
        throw CoordinationException.refused(Reason.UNSUPPORTED, "this node has no keys");
    }

    /** Returns the shared configuration. */
    default Config config() {
        throw CoordinationException.refused(Reason.UNSUPPORTED, "this node has no configuration");
    }

    /** Returns what this node does with the configuration, with its own rights. */
    default ConfigService configService() {
        throw CoordinationException.refused(Reason.UNSUPPORTED, "this node has no configuration");
    }

    /** Returns who has published a document: the user, beside whom the request names. */
    default String publisher(String named) {
        return named;
    }

    /** Returns the catalogue of services. */
    default Services services() {
        throw CoordinationException.refused(Reason.UNSUPPORTED, "this node has no catalogue of services");
    }

    /** Returns the group as the replica at {@code endpoint} sees it; empty for any replica. */
    CompletionStage<GroupStatus> group(String endpoint);

    /** Returns the address of a live node's replica, if it has one. */
    Optional<ReplicaAddress> address(String node);

    /** Transfers leadership to a replica. */
    CompletionStage<Void> transfer(long replica);

    /** Adds a replica as a learner. */
    CompletionStage<Void> add(ReplicaAddress replica);

    /** Makes a learner a voter. */
    CompletionStage<Void> promote(long replica);

    /** Removes a replica for good. */
    CompletionStage<Void> remove(long replica);

    /** Makes a live node remove its replicas from all groups for good. */
    default CompletionStage<Void> decommission(ReplicaAddress node) {
        throw CoordinationException.refused(Reason.UNSUPPORTED, "this node cannot decommission others");
    }

    /** Returns which voters are gone and what repairs that; empty while a majority answers. */
    default CompletionStage<String> lostMajority() {
        return CompletableFuture.completedFuture("");
    }

    /**
     * Makes a new cluster of the running nodes, if the user may change the replicas. Without a
     * majority, the rights count that the nearest replica knows.
     */
    default CompletionStage<RecoveryAccess.Recovered> recover() {
        throw CoordinationException.refused(Reason.UNSUPPORTED, "this node cannot recover a cluster");
    }

    /** Returns the latest status of the autopilot. */
    CompletionStage<AutopilotReport> autopilot();

    /** Pauses the autopilot; {@code why} is shown in its status. */
    CompletionStage<Void> pauseAutopilot(String why);

    /** Resumes the autopilot. */
    CompletionStage<Void> resumeAutopilot();

    /** Returns what this node is waiting for before it can take part; empty if nothing. */
    String waiting();
}
