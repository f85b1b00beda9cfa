package io.murmuration.lab.deploy;

import io.murmuration.consensus.autopilot.HandoverCore;
import io.murmuration.consensus.autopilot.HandoverCore.Outcome;
import io.murmuration.consensus.bootstrap.NodeAdvertisement.Stage;
import io.murmuration.membership.member.MembershipView;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Carries out the effects of a {@link HandoverCore}. A simulated node has only the store. */
final class Leaving implements HandoverCore.Node, HandoverCore.Replicas {

    final HandoverCore core;

    /** When its time limit has started last. */
    long sinceNanos;

    private final Node node;
    private @Nullable Consumer<Outcome> awaited;
    private @Nullable Outcome outcome;

    Leaving(Node node, Duration patience) {
        this.node = node;
        sinceNanos = node.now();
        core = new HandoverCore(this, node.world.plan().goal(), patience);
    }

    /** The node needs the store no longer. */
    void await(Consumer<Outcome> then) {
        core.await();
        awaited = then;
        if (outcome != null) {
            ended(outcome);
        }
    }

    @Override
    public void ended(Outcome reached) {
        outcome = reached;
        Consumer<Outcome> then = awaited;
        if (then != null) {
            node.after(0, () -> then.accept(reached));
        }
    }

    @Override
    public MembershipView view() {
        return node.gossip.view();
    }

    @Override
    public HandoverCore.Replicas replicas() {
        return this;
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
        node.after(delay.toNanos(), () -> input.accept(node.now()));
    }

    @Override
    public void extended() {
        sinceNanos = node.now();
    }

    @Override
    public void waits(String group, String reason) {
        node.note("waits to leave: " + reason);
    }

    @Override
    public void notRelieved(String group, String reason) {
        node.note("leaves without a handover: " + reason);
    }

    @Override
    public void lastOf(String group) {
        throw new IllegalStateException("applications have no groups in this simulation");
    }

    @Override
    public HandoverCore.@Nullable Replica store() {
        Replica store = node.replica;
        return store == null
                ? null
                : new HandoverCore.Replica("store", store::own, new StoreCalls(node.calls, () -> true));
    }

    @Override
    public List<HandoverCore.Replica> others() {
        return List.of();
    }

    @Override
    public boolean hasBegun() {
        return node.replicaId != 0;
    }

    /** A replica that stops by itself ends the run. */
    @Override
    public boolean hasLostStore() {
        return false;
    }

    @Override
    public boolean hasBackups() {
        return node.world.hasBackups();
    }

    @Override
    public void releaseStore() {
        if (node.replica != null) {
            node.replica.close();
        }
        node.stopReplica();
    }
}
