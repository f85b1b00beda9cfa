package io.murmuration.management.internal.node;

import akka.actor.typed.ActorSystem;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.internal.node.ArbiterWatch;
import io.murmuration.consensus.internal.node.HeapShares;
import io.murmuration.consensus.internal.node.LocalTree;
import io.murmuration.consensus.internal.node.PortFigures;
import io.murmuration.consensus.internal.node.ServingNode;
import io.murmuration.consensus.internal.node.StartingPorts;
import io.murmuration.management.internal.http.Metric;
import io.murmuration.membership.Membership;
import io.murmuration.membership.Recording;
import io.murmuration.membership.SecuritySettings;
import io.murmuration.security.LiveKeys;
import io.murmuration.services.Services;
import io.murmuration.services.internal.ConsulFigures;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The metrics of a node, without those of its management endpoint, which need not run. Thread-safe.
 */
public final class MetricSource {

    private static final Logger LOG = LoggerFactory.getLogger(MetricSource.class);

    private final ActorSystem<?> system;
    private final Membership membership;
    private final Optional<Coordination> coordination;
    private final Optional<LiveKeys> keys;
    private final Optional<WorkMetrics> work;

    /**
     * @param coordination empty if the node takes no part in consensus
     * @param keys empty if the node has none
     */
    MetricSource(ActorSystem<?> system, Optional<Coordination> coordination, Optional<LiveKeys> keys) {
        this.system = system;
        this.membership = Membership.get(system);
        this.coordination = coordination;
        this.keys = keys;
        this.work = coordination.map(WorkMetrics::new);
    }

    Optional<PortFigures> zookeeper() {
        return coordination.flatMap(known -> LocalTree.get(system).figures());
    }

    Optional<ConsulFigures> consul() {
        return ConsulFigures.of(system);
    }

    Optional<String> startingPort() {
        return StartingPorts.get(system).notServing();
    }

    ServingNode serving() {
        return ServingNode.get(system);
    }

    long heapBytes() {
        return HeapShares.of(system.settings().config()).bytes();
    }

    /**
     * Returns the metrics of the node of {@code system}. Does not start it.
     *
     * @throws IllegalArgumentException if a setting of the membership is invalid
     */
    public static MetricSource of(ActorSystem<?> system) {
        return new MetricSource(
                system,
                coordination(system),
                Optional.ofNullable(
                        SecuritySettings.from(system.settings().config()).keys()));
    }

    /** Returns the access to consensus; empty if the node is not configured for it. */
    public static Optional<Coordination> coordination(ActorSystem<?> system) {
        try {
            return Optional.of(Coordination.get(system));
        } catch (IllegalArgumentException e) {
            LOG.debug("the node takes no part in consensus: {}", e.getMessage());
            return Optional.empty();
        }
    }

    /**
     * Returns the metrics. Those of consensus are missing while it does not answer. Sends nothing
     * to other nodes, as this one reads its own replica.
     */
    public CompletionStage<List<Metric>> read() {
        return membership.stats().thenCombine(ofConsensus(), (stats, ofConsensus) -> {
            List<Metric> metrics = new ArrayList<>(NodeMetrics.of(membership.view(), stats));
            metrics.addAll(ofConsensus);
            metrics.addAll(NodeMetrics.ofClocksAndSharedState(membership));
            metrics.addAll(GossipMetrics.of(membership));
            metrics.add(NodeMetrics.of(Recording.of(system)));
            coordination.ifPresent(known -> {
                metrics.add(Metric.gauge(
                        "murmuration_answering",
                        "1 while the node has restored what it holds and keeps up with the majority, else 0",
                        serving().whyNotAnswering().isEmpty() ? 1 : 0));
                metrics.addAll(NodeMetrics.of(known.locks().stats()));
                metrics.add(NodeMetrics.ofBackups(known.settings()));
                metrics.addAll(NodeMetrics.ofRateLimits(known.rateLimitStats()));
                metrics.addAll(EntityMetrics.of(known.entityStats()));
            });
            ArbiterWatch.get(system).status().ifPresent(arbiter -> metrics.addAll(NodeMetrics.of(arbiter)));
            zookeeper().ifPresent(port -> metrics.addAll(NodeMetrics.of(port)));
            consul().ifPresent(port -> metrics.addAll(NodeMetrics.of(port)));
            keys.ifPresent(known -> metrics.addAll(NodeMetrics.of(known)));
            Services.started(system).ifPresent(services -> metrics.addAll(NodeMetrics.of(services.stats())));
            return metrics;
        });
    }

    private CompletionStage<List<Metric>> ofConsensus() {
        return coordination
                .map(Coordination::stats)
                .orElseGet(() -> CompletableFuture.failedStage(new IllegalStateException("no consensus")))
                .thenCompose(stats -> work.map(known -> known.read(stats))
                        .orElseGet(() -> CompletableFuture.completedStage(List.of()))
                        .thenApply(ofWork -> Stream.concat(ConsensusMetrics.of(stats).stream(), ofWork.stream())
                                .toList()))
                .exceptionally(failure -> List.of());
    }
}
