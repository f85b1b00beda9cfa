package io.murmuration.consensus.internal.node;

import akka.actor.typed.ActorSystem;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.autopilot.Goal;
import io.murmuration.consensus.autopilot.HandoverCore;
import io.murmuration.consensus.bootstrap.NodeAdvertisement.Stage;
import io.murmuration.consensus.internal.client.Timing;
import io.murmuration.membership.Membership;
import io.murmuration.membership.member.MembershipView;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a {@link HandoverCore} in the node's actor. Only that actor uses it. */
final class Handover implements HandoverCore.Node {

    /** The node. {@link #execute} runs work in its actor, and may be called on any thread. */
    interface Node extends Executor {

        /** Returns its replicas; null while it changes its cluster. */
        @Nullable
        ReplicaHost hosts();

        /** Returns whether it has accepted to found a cluster that has not started here yet. */
        boolean isFounding();

        /** Advertises how far the node has come. */
        void leaves(Stage stage);
    }

    /** See {@link HandoverCore.Outcome}. */
    enum Outcome {
        STAYS,
        OUT,
        LAST
    }

    private static final Logger LOG = LoggerFactory.getLogger(Handover.class);

    private final Node node;
    private final Timing timing;
    private final Membership membership;
    private final HandoverCore core;
    private final CompletableFuture<Outcome> outcome = new CompletableFuture<>();
    private Runnable progress = () -> {};

    /** @param patience for how long the node waits for others */
    Handover(Node node, Goal goal, ActorSystem<?> system, Duration patience) {
        this.node = node;
        timing = Timing.of(system);
        membership = Membership.get(system);
        core = new HandoverCore(this, goal, patience);
    }

    void begin() {
        core.begin(timing.nowNanos());
    }

    /** The node needs the store no longer. Until now, a last voter would still hand over. */
    CompletableFuture<Outcome> await() {
        core.await();
        return outcome;
    }

    /** Waits likewise, and runs {@code extended} whenever the time limit restarts. */
    CompletableFuture<Outcome> await(Runnable extended) {
        progress = extended;
        return await();
    }

    /** Ends the handover where it is. Returns its outcome. */
    Outcome end() {
        core.end();
        return outcome.join();
    }

    @Override
    public MembershipView view() {
        return membership.view();
    }

    @Override
    public HandoverCore.@Nullable Replicas replicas() {
        ReplicaHost hosts = node.hosts();
        return hosts == null ? null : new Hosted(hosts, hosts.hosted(Coordination.STORE), node);
    }

    @Override
    public boolean isFounding() {
        return node.isFounding();
    }

    @Override
    public void leaves(Stage stage) {
        node.leaves(stage);
    }

    @Override
    public void after(Duration delay, LongConsumer input) {
        timing.after(delay, () -> node.execute(() -> input.accept(timing.nowNanos())));
    }

    @Override
    public void extended() {
        progress.run();
    }

    @Override
    public void waits(String group, String reason) {
        LOG.info("waiting to leave: group={} reason={}", group, reason);
    }

    @Override
    public void notRelieved(String group, String reason) {
        LOG.warn("this node leaves without a handover: group={} reason={}", group, reason);
    }

    @Override
    public void lastOf(String group) {
        LOG.warn("no other instance runs this group, so its state ends with this one: group={}", group);
    }

    @Override
    public void ended(HandoverCore.Outcome reached) {
        outcome.complete(Outcome.valueOf(reached.name()));
    }

    private record Hosted(ReplicaHost hosts, @Nullable HostedReplica ofStore, Executor actor)
            implements HandoverCore.Replicas {

        private HandoverCore.Replica of(HostedReplica each) {
            ActorCalls calls = new ActorCalls(hosts.calls(Coordination.STORE), hosts.calls(each.name), actor);
            return new HandoverCore.Replica(each.name, each::own, calls);
        }

        @Override
        public HandoverCore.@Nullable Replica store() {
            return ofStore == null ? null : of(ofStore);
        }

        @Override
        public List<HandoverCore.Replica> others() {
            return hosts.groupsOfApplications().stream().map(this::of).toList();
        }

        @Override
        public boolean hasBegun() {
            return hosts.replicaId() != 0;
        }

        @Override
        public boolean hasLostStore() {
            return hosts.hasLostStore();
        }

        @Override
        public boolean hasBackups() {
            return hosts.hasBackups();
        }

        @Override
        public void releaseStore() {
            hosts.release(Objects.requireNonNull(ofStore));
        }
    }
}
