package io.murmuration.management.internal.node;

import io.murmuration.consensus.CoordinationStats;
import io.murmuration.consensus.api.Caller;
import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.internal.node.PortFigures;
import io.murmuration.management.internal.http.ClusterStore;
import io.murmuration.management.internal.http.ManagedNode;
import io.murmuration.management.internal.http.Metric;
import io.murmuration.management.internal.http.Timeline;
import io.murmuration.management.internal.http.Trends;
import io.murmuration.management.internal.http.Watched;
import io.murmuration.membership.MemberDetails;
import io.murmuration.membership.Membership;
import io.murmuration.membership.MembershipListener;
import io.murmuration.membership.member.Member;
import io.murmuration.membership.member.MembershipEvent;
import io.murmuration.membership.member.MembershipView;
import io.murmuration.membership.member.Tags;
import io.murmuration.services.internal.ConsulFigures;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Gives the management endpoint access to this node: membership, metrics, store and shutdown. */
final class ClusterNode implements ManagedNode {

    private static final String JOINING = "the node has not joined yet";

    private final Membership membership;
    private final Optional<ClusterStore> store;
    private final Optional<UserStores> users;
    private final Optional<ConsensusObserver> observer;
    private final MetricSource metrics;
    private final boolean endsProcess;
    private final Runnable stop;
    private volatile String notReady = JOINING;
    private volatile String stopped = "";
    private volatile String unreachable = "";

    /**
     * @param consensus empty if the node takes no part in it
     * @param endsProcess whether {@code stop} ends the process
     * @param stop makes the node leave
     */
    ClusterNode(
            Membership membership,
            Optional<ConsensusObserver> consensus,
            MetricSource metrics,
            boolean endsProcess,
            Runnable stop) {
        this.metrics = metrics;
        this.users = consensus.map(ConsensusObserver::users);
        this.observer = consensus;
        this.membership = membership;
        this.store = consensus.map(ConsensusObserver::store);
        this.endsProcess = endsProcess;
        this.stop = stop;
    }

    /** Sets why consensus has stopped on this node; empty if it runs. */
    void stopped(String why) {
        stopped = why;
    }

    @Override
    public long heapBytes() {
        return metrics.heapBytes();
    }

    /** Marks the node as ready for requests, unless {@link #notReady} was called before. */
    void ready() {
        if (notReady.equals(JOINING)) {
            notReady = "";
        }
    }

    /** Marks the node as not ready for requests, for good. */
    void notReady(String reason) {
        notReady = reason;
    }

    /** Sets why other nodes cannot reach this one; empty if they can. */
    void unreachable(String reason) {
        unreachable = reason;
    }

    @Override
    public MembershipView view() {
        return membership.view();
    }

    @Override
    public Membership membership() {
        return membership;
    }

    @Override
    public CompletionStage<Map<String, Watched>> watched() {
        return membership.details().thenApply(ClusterNode::byName);
    }

    private static Map<String, Watched> byName(List<MemberDetails> details) {
        Map<String, Watched> byName = new TreeMap<>();
        for (MemberDetails member : details) {
            byName.put(member.member().name(), new Watched(member.phi(), member.observers()));
        }
        return byName;
    }

    @Override
    public CompletionStage<Member> updateTags(Tags tags) {
        return membership.updateTags(tags);
    }

    @Override
    public CompletionStage<Member> remove(String name) {
        return membership.remove(name);
    }

    @Override
    public boolean canLeave() {
        // A node that leaves before it has joined can no longer join.
        return endsProcess || !view().members().isEmpty();
    }

    @Override
    public void leave() {
        notReady("the node is leaving");
        stop.run();
    }

    @Override
    public CompletionStage<List<Metric>> metrics() {
        return metrics.read();
    }

    @Override
    public Optional<PortFigures> zookeeper() {
        return metrics.zookeeper();
    }

    @Override
    public Optional<ConsulFigures> consul() {
        return metrics.consul();
    }

    @Override
    public boolean hasReplica() {
        return observer.filter(ConsensusObserver::hasReplica).isPresent();
    }

    @Override
    public Optional<String> notAnswering() {
        return Optional.of(metrics.serving().whyNotAnswering()).filter(why -> !why.isEmpty());
    }

    @Override
    public Optional<String> startingPort() {
        return metrics.startingPort();
    }

    @Override
    public CompletionStage<String> storeVersion() {
        return consensusStats().handle((stats, failure) -> stats == null ? "" : version(stats));
    }

    @Override
    public CompletionStage<CoordinationStats> consensusStats() {
        return observer.map(ConsensusObserver::stats).orElseGet(ManagedNode.super::consensusStats);
    }

    @Override
    public void record(Timeline timeline, Trends trends) {
        observer.ifPresent(consensus -> consensus.record(timeline, trends));
    }

    @Override
    public String clusterName() {
        return membership.settings().swim().cluster();
    }

    private static String version(CoordinationStats stats) {
        StringBuilder version = new StringBuilder();
        for (CoordinationStats.Replica replica : stats.replicas()) {
            GroupStatus status = replica.status();
            version.append(status.appliedIndex())
                    .append(' ')
                    .append(status.term())
                    .append(' ');
            version.append(status.leader()).append(' ').append(status.quorum()).append(' ');
            status.replicas().forEach(each -> version.append(each.active()).append(each.role()));
        }
        return version.toString();
    }

    @Override
    public Optional<String> notReady() {
        if (!stopped.isEmpty()) {
            return Optional.of(stopped);
        }
        if (!notReady.isEmpty()) {
            return Optional.of(notReady);
        } else if (!unreachable.isEmpty()) {
            return Optional.of(unreachable);
        }
        String behind = metrics.serving().whyOutdated();
        return behind.isEmpty() ? Optional.empty() : Optional.of("the node sends clients to other nodes: " + behind);
    }

    @Override
    public Optional<ClusterStore> store() {
        return store;
    }

    @Override
    public Optional<ClusterStore> store(@Nullable Caller caller) throws InterruptedException {
        return caller == null || users.isEmpty()
                ? store
                : Optional.of(users.get().of(caller));
    }

    @Override
    public AutoCloseable listen(Listener listener) {
        return membership.listen(
                new MembershipListener() {
                    @Override
                    public void onSnapshot(MembershipView view) {
                        listener.snapshot(view);
                    }

                    @Override
                    public void onEvent(MembershipEvent event) {
                        listener.event(event);
                    }
                },
                Runnable::run);
    }
}
