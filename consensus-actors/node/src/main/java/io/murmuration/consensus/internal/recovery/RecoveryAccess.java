package io.murmuration.consensus.internal.recovery;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * What the management endpoint can ask about a lost majority. It checks no rights. Thread-safe.
 *
 * @param node runs work in the node's actor
 */
public record RecoveryAccess(Consumer<Consumer<NodeRecovery>> node) {

    /**
     * The result of a recovery.
     *
     * @param node whose log continues; empty if the new cluster existed before
     * @param term of the last entry of that log
     * @param nodes that belong to the new cluster, without those of role client
     * @param behind live nodes that still belong to the former cluster
     * @param backup which had more than the log, and continues in its place; empty if none
     */
    public record Recovered(
            long formerClusterId,
            long clusterId,
            String node,
            long term,
            long lastIndex,
            List<String> nodes,
            List<String> behind,
            String backup) {}

    /** Returns why this node finds no majority, and what repairs that; empty if it finds one. */
    public CompletionStage<String> lostMajority() {
        CompletableFuture<String> text = new CompletableFuture<>();
        node.accept(recovery -> text.complete(recovery.lostMajority()));
        return text;
    }

    /**
     * Makes a new cluster of the most advanced log that this node reaches. While one call is under
     * way, further calls get its result.
     *
     * @return fails with a {@link io.murmuration.consensus.api.CoordinationException}, for example
     *     while a majority answers
     */
    public CompletionStage<Recovered> recover() {
        CompletableFuture<CompletionStage<Recovered>> started = new CompletableFuture<>();
        node.accept(recovery -> started.complete(recovery.recover()));
        return started.thenCompose(outcome -> outcome);
    }
}
