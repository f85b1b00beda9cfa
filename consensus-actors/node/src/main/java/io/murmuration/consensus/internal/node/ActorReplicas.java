package io.murmuration.consensus.internal.node;

import io.murmuration.consensus.Backup;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.Kv;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.autopilot.HandoverCore;
import io.murmuration.consensus.bootstrap.Acceptance;
import io.murmuration.consensus.bootstrap.ClusterRecord;
import io.murmuration.consensus.group.ReplicaFacts;
import io.murmuration.consensus.internal.backup.RepeatableBackup;
import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.consensus.life.LocalReplicas;
import io.murmuration.consensus.life.StoredBackup;
import io.murmuration.consensus.log.DamagedLogException;
import io.murmuration.consensus.store.StoreCodec;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A {@link ReplicaHost}, for the life of its node. Only the node's actor uses it.
 *
 * @param arbiter null if the node has none
 * @param gone runs when the replicas were abandoned, and have stopped
 */
record ActorReplicas(
        CoordinationActor node, ReplicaHost hosts, @Nullable ArbiterClient arbiter, StoreSaver saver, Runnable gone)
        implements LocalReplicas {

    private static final Duration SLOW_GIVING = Duration.ofSeconds(5);

    @Override
    public void found(Acceptance acceptance, long replica) {
        hosts.found(acceptance, replica);
    }

    @Override
    public void join(long cluster, long replica) {
        hosts.join(cluster, replica);
    }

    @Override
    public void founded() {
        hosts.founded();
    }

    @Override
    public String begin(long cluster, long replica) {
        try {
            hosts.begin(cluster, replica);
        } catch (DamagedLogException damaged) {
            return String.valueOf(damaged.getMessage());
        }
        node.pendingGroups.takeAll().forEach(hosts.groups::run);
        return "";
    }

    private HandoverCore.Replica of(HostedReplica each) {
        ActorCalls calls = new ActorCalls(hosts.calls(Coordination.STORE), hosts.calls(each.name), node);
        return new HandoverCore.Replica(
                each.name, each::own, calls, keeps -> each.autopilot.tell(new AutopilotActor.KeepLead(keeps)));
    }

    @Override
    public HandoverCore.@Nullable Replica store() {
        HostedReplica store = hosts.hosted(Coordination.STORE);
        return store == null ? null : of(store);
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
    public boolean hasArbiter() {
        return arbiter != null;
    }

    @Override
    public void releaseStore() {
        hosts.release();
        saver.owesGroups(arbiter != null);
    }

    @Override
    public boolean changesGroups() {
        return hosts.groups.isBusy();
    }

    @Override
    public void parkGroups(Set<String> relieved, Runnable then) {
        hosts.groups.parkAll(relieved, () -> {
            saver.owesGroups(false);
            then.run();
        });
        saver.saveGroupsSoon();
        node.after(SLOW_GIVING, () -> {
            if (!saver.hasSavedGroups()) {
                hosts.groups.handover.warnOfOwed();
            }
        });
    }

    @Override
    public List<String> withLogs() {
        return List.copyOf(hosts.groups.withLogs());
    }

    @Override
    public void saveGroups(Consumer<Boolean> then) {
        saver.closeAndSaveAll(then);
    }

    /** A group continues from a backup only with the offer of that log. */
    @Override
    public boolean offerSavedGroups() {
        return saver.hasSavedGroups() && (hosts.groups.handover.offerOwed() || saver.leavesOffers());
    }

    @Override
    public void leaveOffers(Consumer<Boolean> then) {
        hosts.groups.left.write(node, then);
    }

    @Override
    public boolean isActive() {
        return hosts.isActive();
    }

    @Override
    public boolean isRestarted() {
        return hosts.isRestarted();
    }

    @Override
    public boolean isOutOfOrder() {
        return hosts.isDecommissioning() || hosts.hasFailed();
    }

    @Override
    public boolean isOutgrown() {
        return hosts.isOutgrown();
    }

    @Override
    public String outdated() {
        return hosts.outdated();
    }

    /** A node with a port for clients of ZooKeeper always has a replica. */
    @Override
    public boolean isWanted() {
        return hosts.tree().isWanted()
                || node.pendingGroups.needsReplica()
                || hosts.groups.needsThisNode(node.settings.goal().voters());
    }

    @Override
    public void askWhetherStoreFits(Consumer<@Nullable String> then) {
        GroupClient store = hosts.calls(Coordination.STORE);
        // While the store pauses, only such a read lets this node relieve a voter.
        ReadMode recent = new ReadMode.Stale(Duration.ofSeconds(1));
        new Kv(store.within(Duration.ofSeconds(2)))
                .status()
                .exceptionallyCompose(
                        failure -> store.query(recent, StoreCodec::encodeFullStatus, StoreCodec::decodeStatus))
                .whenComplete((status, failure) ->
                        node.execute(() -> then.accept(status == null ? null : hosts.whyNotHeld(status))));
    }

    @Override
    public void setLeaving(boolean leaves) {
        if (leaves && !hosts.leaving && hosts.isTransient()) {
            hosts.groups.collectOffers();
        }
        hosts.leaving = leaves;
    }

    @Override
    public void inspect(Consumer<List<ReplicaFacts>> then) {
        hosts.inspect().thenAcceptAsync(then, node);
    }

    @Override
    public void seal(String group) {
        tell(group, new RaftActor.Seal());
    }

    @Override
    public void takeOver(String group, long term) {
        tell(group, new RaftActor.TakeOver(term));
    }

    private void tell(String group, RaftActor.Command command) {
        HostedReplica replica = hosts.hosted(group);
        if (replica != null) {
            replica.actor.tell(command);
        }
    }

    @Override
    public void keepVote(Consumer<Boolean> then) {
        HostedReplica store = hosts.hosted(Coordination.STORE);
        if (store == null) {
            then.accept(false);
        } else {
            store.autopilot.tell(new AutopilotActor.KeepVote(stepped -> node.execute(() -> then.accept(stepped))));
        }
    }

    @Override
    public void permitted() {
        hosts.tellAll(new RaftActor.Permitted());
    }

    @Override
    public void freeze(boolean isLast, Consumer<Frozen> then, Consumer<String> refused) {
        CompletableFuture<Backup> frozen = new CompletableFuture<>();
        hosts.on(new ReplicaHostCommand.Freeze(frozen, isLast, true));
        CompletionStage<Backup> result = frozen;
        result.whenComplete((last, failure) -> node.execute(() -> {
            if (last == null) {
                refused.accept(String.valueOf(failure.getMessage()));
            } else {
                boolean hasGroups = last.positions().size() > 1;
                then.accept(new FrozenState(new RepeatableBackup(last), hasGroups, arbiter, new AtomicLong()));
            }
        }));
    }

    private record FrozenState(
            RepeatableBackup last,
            boolean hasGroups,
            @Nullable ArbiterClient arbiter,
            AtomicLong bytes) implements Frozen {

        @Override
        public void save(boolean isFinal, LongConsumer progress, Consumer<@Nullable StoredBackup> then) {
            // An arbiter reports no bytes for those that it sends from its buffer.
            LongConsumer count = more -> bytes.addAndGet(Math.max(1, more));
            Objects.requireNonNull(arbiter).saveLast(last.fromStart(), isFinal, count.andThen(progress), then);
        }

        @Override
        public long moved() {
            return bytes.get();
        }

        @Override
        public boolean mayRepeat(boolean isEarly) {
            // A smaller backup needs the other half of the time.
            return Objects.requireNonNull(arbiter).mayRepeatLast(isEarly || !hasGroups);
        }

        @Override
        public boolean mayOverlap() {
            return Objects.requireNonNull(arbiter).hasServers();
        }

        @Override
        public void saveWhatFits(Runnable then) {
            Objects.requireNonNull(arbiter).saveWhatFits(last.fromStart(), then);
        }
    }

    @Override
    public boolean mayClose(ReplicaFacts store) {
        return saver.mayClose(store);
    }

    @Override
    public boolean hasSaved(ReplicaFacts store) {
        return saver.hasSaved(store);
    }

    @Override
    public void saveAhead(ReplicaFacts store) {
        saver.saveAhead(store);
    }

    @Override
    public boolean isSaving() {
        return saver.isSaving();
    }

    @Override
    public void abandon(Runnable then) {
        hosts.groups.wanted().forEach(node.pendingGroups::add);
        // The cluster may end while this node stops. Only a claim has asked for its logs.
        ClusterRecord record = arbiter == null ? null : arbiter.record();
        if (record != null && record.cluster() != hosts.clusterId()) {
            saver.owesGroups(false);
        }
        hosts.abandon(() -> saver.saveOwedGroups(() -> {
            gone.run();
            then.run();
        }));
    }

    @Override
    public void retire(Runnable then) {
        hosts.stop(then);
    }
}
