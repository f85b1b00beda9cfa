package io.murmuration.lab.deploy;

import io.murmuration.consensus.Backup;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.autopilot.HandoverCore;
import io.murmuration.consensus.bootstrap.Acceptance;
import io.murmuration.consensus.bootstrap.Standing;
import io.murmuration.consensus.group.FrozenGroup;
import io.murmuration.consensus.group.GroupReplica;
import io.murmuration.consensus.group.GroupSettings;
import io.murmuration.consensus.group.Parking;
import io.murmuration.consensus.group.Permit;
import io.murmuration.consensus.group.ReplicaFacts;
import io.murmuration.consensus.internal.backup.RepeatableBackup;
import io.murmuration.consensus.life.LocalReplicas;
import io.murmuration.consensus.life.StoredBackup;
import io.murmuration.consensus.log.InitialSnapshot;
import io.murmuration.consensus.raft.Configuration;
import io.murmuration.consensus.raft.SnapshotMeta;
import io.murmuration.consensus.store.StoreCodec;
import io.murmuration.lab.raft.VirtualDisk;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/** The replicas of a simulated node in one cluster: only the store. Every heap holds that. */
final class Hosted implements LocalReplicas {

    /** Whether its replica is being handed over. */
    boolean leaves;

    final Permit permit;

    private final Node node;
    private boolean hasBegun;
    private boolean isMade;
    private boolean isSaving;
    private boolean isSaved;
    private long savedIndex;
    private long saveNanos;

    Hosted(Node node, Permit permit) {
        this.node = node;
        this.permit = permit;
    }

    @Override
    public void found(Acceptance acceptance, long replica) {
        node.files.begin(
                acceptance,
                new InitialSnapshot(
                        new SnapshotMeta(1, 1, Configuration.of(acceptance.replicaIds())),
                        GroupReplica.initialSnapshot(acceptance.replicas())));
        isMade = true;
    }

    @Override
    public void join(long cluster, long replica) {
        node.pod.reset(new Standing.Initialised(cluster, replica));
        isMade = true;
    }

    @Override
    public void founded() {
        isMade = true;
    }

    @Override
    public String begin(long cluster, long replica) {
        hasBegun = true;
        node.replica = new Replica(node, this, cluster, replica);
        return "";
    }

    @Override
    public HandoverCore.@Nullable Replica store() {
        Replica store = node.replica;
        return store == null
                ? null
                : new HandoverCore.Replica(
                        GroupSettings.STORE, store::own, new StoreCalls(node.calls, () -> true), store.pilot::keepLead);
    }

    @Override
    public List<HandoverCore.Replica> others() {
        return List.of();
    }

    @Override
    public boolean hasBegun() {
        return hasBegun;
    }

    /** A replica that stops by itself ends the run. */
    @Override
    public boolean hasLostStore() {
        return false;
    }

    @Override
    public boolean hasArbiter() {
        return node.arbiter != null;
    }

    @Override
    public boolean hasSaved(ReplicaFacts store) {
        save(store, false);
        return isSaved;
    }

    @Override
    public void saveAhead(ReplicaFacts store) {
        save(store, true);
    }

    private void save(ReplicaFacts store, boolean isAhead) {
        Replica own = node.replica;
        isSaved &= savedIndex >= store.lastIndex();
        if (own == null || isSaving || isSaved || (!isAhead && node.world.nowNanos() < saveNanos)) {
            return;
        }
        ArbiterLink arbiter = Objects.requireNonNull(node.arbiter);
        isSaving = true;
        savedIndex = store.lastIndex();
        Backup backup = arbiter.backupOf(own.cluster, own.core.freeze(), false);
        Consumer<@Nullable StoredBackup> then = stored -> {
            isSaving = false;
            isSaved = stored != null;
            node.needsHeir &= !isSaved;
            saveNanos = node.world.nowNanos() + 5 * DeployPlan.SECOND;
        };
        if (isAhead) {
            arbiter.saveAhead(backup, then);
        } else {
            arbiter.save(backup, false, then);
        }
    }

    @Override
    public boolean isSaving() {
        return isSaving;
    }

    @Override
    public void releaseStore() {
        boolean couldSave = node.arbiter != null && node.arbiter.hasWorked && node.pod.stopping;
        node.needsHeir = couldSave
                && !isSaved
                && node.replica != null
                && node.replica.configuration.voters().size() > 0;
        if (node.replica != null) {
            node.replica.close();
        }
        stopReplica();
    }

    private void stopReplica() {
        if (node.replica != null) {
            node.replica.running = false;
            node.replica = null;
            // A log that is closed has all that was written.
            node.pod.disk.crash(VirtualDisk.Loss.NOTHING);
        }
    }

    @Override
    public boolean isActive() {
        return hasBegun;
    }

    @Override
    public boolean isRestarted() {
        return hasBegun && !isMade;
    }

    @Override
    public boolean isOutOfOrder() {
        return false;
    }

    @Override
    public boolean isOutgrown() {
        return false;
    }

    @Override
    public String outdated() {
        return "";
    }

    @Override
    public boolean isWanted() {
        return false;
    }

    @Override
    public void askWhetherStoreFits(Consumer<@Nullable String> then) {
        byte[] query = StoreCodec.encodeStatus();
        node.calls.read(query, 2 * DeployPlan.SECOND, first -> {
            if (first == null) {
                ReadMode recent = new ReadMode.Stale(Duration.ofSeconds(1));
                node.calls.read(recent, query, 3 * DeployPlan.SECOND, next -> then.accept(next == null ? null : ""));
            } else {
                then.accept("");
            }
        });
    }

    @Override
    public void setLeaving(boolean now) {
        if (now && !leaves) {
            node.world.judge.leaves(node.pod);
            node.world.moment(node, Count.FAULTS_IN_HANDOVER);
        }
        leaves = now;
    }

    /** The facts travel, as between actors. */
    @Override
    public void inspect(Consumer<List<ReplicaFacts>> then) {
        List<ReplicaFacts> facts = node.replica == null ? List.of() : List.of(node.replica.core.facts(node.now()));
        node.after(1, () -> then.accept(facts));
    }

    private void tell(ObjLongConsumer<GroupReplica> input) {
        Replica own = node.replica;
        if (own != null) {
            own.after(1, () -> own.input(input));
        }
    }

    @Override
    public void seal(String group) {
        node.note("seals its replica");
        tell((core, now) -> core.seal(now));
        node.world.moment(node, Count.FAULTS_IN_CLAIM);
    }

    @Override
    public void takeOver(String group, long term) {
        node.note("takes over in term " + term);
        node.world.tally().add(Count.TAKE_OVERS);
        tell((core, now) -> core.takeOver(term, now));
        node.world.moment(node, Count.FAULTS_IN_CLAIM);
    }

    @Override
    public void keepVote(Consumer<Boolean> then) {
        if (node.replica == null) {
            then.accept(false);
        } else {
            node.replica.pilot.keepVote(then);
        }
    }

    @Override
    public void permitted() {
        tell((core, now) -> {});
    }

    @Override
    public void freeze(boolean isLast, Consumer<Frozen> then, Consumer<String> refused) {
        Replica own = node.replica;
        FrozenGroup last;
        try {
            if (own == null) {
                throw new IllegalStateException("this node has no replica");
            }
            last = isLast ? own.core.seal() : own.core.abandon();
        } catch (IllegalStateException e) {
            node.after(0, () -> refused.accept(String.valueOf(e.getMessage())));
            return;
        }
        if (isLast) {
            node.note("ends its cluster");
            node.world.judge.sealed(node.pod, own.cluster);
            node.world.moment(node, Count.FAULTS_IN_HANDOVER);
        }
        long index = node.pod.disk.log().lastIndex();
        Parking.Log end = new Parking.Log(0, node.pod.disk.log().term(index), index, List.of());
        Last frozen = new Last(own.cluster, last, end);
        // The groups of applications are collected meanwhile.
        node.after(node.random.nextLong(100 * DeployPlan.MILLI), () -> {
            then.accept(frozen);
            frozen.isClosing = true;
        });
    }

    private final class Last implements Frozen {
        private final long cluster;
        private final FrozenGroup store;
        private final Parking.Log end;
        private @Nullable RepeatableBackup backup;
        private long firstTryNanos;
        private boolean endsCluster;
        private boolean isClosing;

        Last(long cluster, FrozenGroup store, Parking.Log end) {
            this.cluster = cluster;
            this.store = store;
            this.end = end;
        }

        @Override
        public void save(boolean isFinal, LongConsumer progress, Consumer<@Nullable StoredBackup> then) {
            ArbiterLink arbiter = Objects.requireNonNull(node.arbiter);
            if (backup == null) {
                Invariant.BACKUP_FIRST.require(!isClosing, () -> node + " has closed its logs first");
                firstTryNanos = node.world.nowNanos();
                backup = new RepeatableBackup(arbiter.backupOf(cluster, store, isFinal));
            }
            endsCluster = isFinal;
            arbiter.save(backup.fromStart(), isFinal, stored -> {
                if (stored != null && !isFinal) {
                    node.isLastAstray = stored.isAstray();
                    if (!stored.isAstray()) {
                        node.world.judge.leftLog(cluster, end);
                    }
                }
                then.accept(stored);
            });
        }

        @Override
        public void saveWhatFits(Runnable then) {
            if (endsCluster) {
                node.gaveFinalUp(firstTryNanos);
            }
            then.run();
        }
    }

    @Override
    public void abandon(Runnable then) {
        boolean ran = node.replica != null;
        stopReplica();
        if (ran) {
            node.after(node.random.nextLong(20 * DeployPlan.MILLI), then);
        } else {
            then.run();
        }
    }

    @Override
    public void retire(Runnable then) {
        if (node.replica != null) {
            node.replica.input(GroupReplica::retire);
        }
        awaitOtherLeader(node.now() + DeployPlan.SECOND, then);
    }

    private void awaitOtherLeader(long untilNanos, Runnable then) {
        Replica own = node.replica;
        if (own != null && own.pilot.leads() && own.addresses.size() > 1 && node.now() < untilNanos) {
            node.after(10 * DeployPlan.MILLI, () -> awaitOtherLeader(untilNanos, then));
        } else {
            node.after(0, then);
        }
    }
}
