package io.murmuration.consensus.internal.node;

import io.murmuration.consensus.Backup;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.group.Parking;
import io.murmuration.consensus.group.ReplicaFacts;
import io.murmuration.consensus.internal.backup.ReadLogs;
import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.consensus.internal.client.Timing;
import io.murmuration.consensus.transport.Aside;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves the state of running replicas for the next cluster, without their disk, and the logs
 * that a node cannot give away as it stops. Only the node's actor uses it.
 */
final class StoreSaver {

    /** A backup may fail, or have the store but lack a running group. */
    private enum Saved {
        NOTHING,
        STORE,
        ALL_GROUPS
    }

    /** Says where and when a backup may be written. */
    private enum Occasion {
        /** The backup must not hide one that is unreadable now. */
        CLAIM,
        /** Another node is to find the backup. */
        HANDOVER,
        /** The last voter waits, and may be killed before its final backup. */
        WAIT
    }

    private static final Logger LOG = LoggerFactory.getLogger(TransientStorage.class);
    private static final Duration ANSWER = Duration.ofSeconds(30);
    private static final Duration CATCHING_UP = Duration.ofMillis(200);
    private static final long RETRY_NANOS = Duration.ofSeconds(5).toNanos();

    /** The store usually takes the logs of a node that stops within this time. */
    private static final Duration GIVING = Duration.ofSeconds(2);

    /** Each failure may cost a full arbiter an old backup. */
    private static final int MOST_FAILURES = 10;

    private final CoordinationActor node;
    private final ReplicaHost host;
    private final TransientStorage storage;
    private final Timing timing;
    private final Executor aside;

    /** The last try, and where the log of the store ended then. */
    private CompletableFuture<Saved> saving = CompletableFuture.completedFuture(Saved.NOTHING);

    private Parking.Log end = Parking.Log.NONE;
    private long retryNanos;

    /** A write to the disk, since a backup of that log has lacked something. */
    private @Nullable CompletableFuture<Boolean> probe;

    private boolean owesGroups;
    private boolean hasSavedGroups;
    private boolean isLeavingOffers;
    private int failures;

    StoreSaver(CoordinationActor node, ReplicaHost host, TransientStorage storage) {
        this.node = node;
        this.host = host;
        this.storage = storage;
        timing = Timing.of(node.getContext().getSystem());
        aside = node.getContext().getSystem().dispatchers().lookup(Aside.WORK);
    }

    /**
     * A disk may show only in a claim that it hangs. So the replicas run until the arbiter has
     * their state. A full arbiter must not stop the claim, so a disk that works will do too.
     */
    boolean mayClose(ReplicaFacts store) {
        if (!endOf(store).equals(end)) {
            save(endOf(store), Occasion.CLAIM);
            return false;
        } else if (!saving.isDone() || saving.join() == Saved.ALL_GROUPS) {
            return saving.isDone();
        }
        if (probe == null) {
            probe = CompletableFuture.supplyAsync(storage::takesWrite, aside);
        } else if (probe.getNow(false)) {
            return true;
        } else if (timing.nowNanos() - retryNanos >= 0) {
            probe = probe.isDone() ? null : probe;
            save(end, Occasion.HANDOVER);
        }
        return false;
    }

    boolean hasSaved(ReplicaFacts store) {
        boolean isNew = !endOf(store).equals(end);
        if (!isNew && saving.getNow(Saved.NOTHING) != Saved.NOTHING) {
            return true;
        } else if (isNew || timing.nowNanos() - retryNanos >= 0) {
            save(endOf(store), Occasion.HANDOVER);
        }
        return false;
    }

    void saveAhead(ReplicaFacts store) {
        save(endOf(store), Occasion.WAIT);
    }

    boolean isSaving() {
        return !saving.isDone();
    }

    /**
     * Tells a claimant where the log of the store ends, and gives it that store if it asks. A
     * replica whose disk is full or hangs saves it at once, as its groups may never open again.
     */
    CompletionStage<?> offer(ReadLogs into, boolean isAsked) {
        HostedReplica store = host.hosted(Coordination.STORE);
        if (store == null || (store.hasFailed && !store.diskFull)) {
            return CompletableFuture.completedStage(true);
        }
        return inspect(store)
                .thenComposeAsync(
                        facts -> {
                            if (facts == null || facts.lastIndex() == 0) {
                                return CompletableFuture.completedStage(null);
                            }
                            into.store(new ReadLogs.StoreEnd(endOf(facts), facts.appliedIndex()));
                            if (isAsked) {
                                return give(endOf(facts), into);
                            }
                            return store.diskFull
                                    ? save(endOf(facts), Occasion.HANDOVER).thenAccept(saved -> {})
                                    : CompletableFuture.completedStage(null);
                        },
                        node);
    }

    /** A copy takes more heap than a backup, so it comes second. */
    private CompletionStage<Void> give(Parking.Log log, ReadLogs into) {
        return save(log, Occasion.HANDOVER)
                .thenComposeAsync(
                        saved -> saved != Saved.NOTHING
                                ? CompletableFuture.<Void>completedStage(null)
                                : whenCaughtUp(-1).thenAcceptAsync(into::addAll, aside),
                        node)
                .exceptionally(failure -> {
                    throw new IllegalStateException("it can neither save nor copy its store: to give that up, stop"
                            + " the node (" + GroupClient.causeOf(failure).getMessage() + ")");
                });
    }

    private CompletionStage<Saved> save(Parking.Log log, Occasion occasion) {
        if (saving.isDone() && !(saving.join() == Saved.ALL_GROUPS && log.equals(end))) {
            probe = log.equals(end) ? probe : null;
            end = log;
            List<String> groups =
                    host.groupsOfApplications().stream().map(each -> each.name).toList();
            saving = whenCaughtUp(-1)
                    .thenApplyAsync(all -> write(all, log, groups, occasion), aside)
                    .handleAsync(
                            (saved, failure) -> {
                                retryNanos = timing.nowNanos() + RETRY_NANOS;
                                return failure == null ? saved : Saved.NOTHING;
                            },
                            node)
                    .toCompletableFuture();
        }
        return saving;
    }

    private Saved write(Backup all, Parking.Log log, List<String> groups, Occasion occasion) {
        if (occasion == Occasion.CLAIM && storage.wouldHideBackup(all)) {
            return Saved.NOTHING;
        }
        List<String> given =
                groups.stream().filter(each -> all.group(each) != null).toList();
        if (!storage.saveRunning(all, log, given, occasion == Occasion.WAIT)) {
            return Saved.NOTHING;
        }
        return given.equals(groups) ? Saved.ALL_GROUPS : Saved.STORE;
    }

    /** Sets whether the node has left the store, and has yet to give it the logs of its groups. */
    void owesGroups(boolean owes) {
        owesGroups = owes;
    }

    /** Saves them unless the store takes them soon. The node goes on giving them meanwhile. */
    void saveGroupsSoon() {
        node.after(GIVING, this::closeAndSaveGroups);
    }

    private void closeAndSaveGroups() {
        if (!owesGroups || !host.isRunning()) {
            return;
        }
        List<HostedReplica> open = host.groupsOfApplications();
        if (host.groups.givesLastLogs()) {
            open.forEach(HostedReplica::drain);
        }
        if (!host.groups.givesLastLogs() || !open.isEmpty() || host.isActive()) {
            node.after(CATCHING_UP, this::closeAndSaveGroups);
            return;
        }
        saveOwedGroups(() -> {
            if (!hasSavedGroups && ++failures < MOST_FAILURES) {
                node.after(GIVING, this::closeAndSaveGroups);
            }
        });
    }

    /** Tries once, if neither the store nor the arbiter has those logs. They must be closed. */
    void saveOwedGroups(Runnable then) {
        if (hasSavedGroups || !owesGroups) {
            then.run();
        } else {
            saveGroups(then);
        }
    }

    /** Tries once, for groups that are handed over to nodes which may write no backup. */
    void closeAndSaveAll(Consumer<Boolean> then) {
        List<HostedReplica> open = host.groupsOfApplications();
        open.forEach(HostedReplica::drain);
        if (hasSavedGroups || !host.isRunning()) {
            then.accept(hasSavedAll());
        } else if (!open.isEmpty() || host.isActive()) {
            node.after(CATCHING_UP, () -> closeAndSaveAll(then));
        } else {
            saveGroups(() -> then.accept(hasSavedAll()));
        }
    }

    private boolean hasSavedAll() {
        return hasSavedGroups && !storage.hasUnreadLog();
    }

    private void saveGroups(Runnable then) {
        long cluster = host.clusterId();
        String self = node.view().self();
        node.aside(
                () -> storage.saveGroups(cluster, self),
                isSaved -> {
                    hasSavedGroups |= isSaved;
                    if (isSaved && owesGroups) {
                        LOG.info("the arbiter has the logs of groups that the store has not taken");
                    }
                    then.run();
                },
                error -> {
                    LOG.error("the logs of groups were not saved", error);
                    then.run();
                });
    }

    /** Leaves the offers at the arbiter if the store is slow. Returns whether that has all. */
    boolean leavesOffers() {
        if (!isLeavingOffers) {
            isLeavingOffers = true;
            node.after(GIVING.dividedBy(2), () -> {
                if (owesGroups && host.isRunning()) {
                    host.groups.left.write(node, isDone -> isLeavingOffers = false);
                }
            });
        }
        return host.groups.left.areWritten(host.groups.handover.owed());
    }

    boolean hasSavedGroups() {
        return hasSavedGroups;
    }

    /** After a restart, a replica may have more entries to apply than a backup takes. */
    private CompletionStage<Backup> whenCaughtUp(long applied) {
        HostedReplica store = host.hosted(Coordination.STORE);
        if (store == null) {
            return CompletableFuture.failedStage(new IllegalStateException("its replica has stopped"));
        }
        return inspect(store)
                .thenComposeAsync(
                        facts -> {
                            if (facts == null || !host.isRunning()) {
                                throw new IllegalStateException("its replica does not answer");
                            } else if (facts.appliedIndex() == facts.lastIndex() || facts.appliedIndex() == applied) {
                                return host.backupOfRunning(store, timing);
                            }
                            CompletableFuture<Long> later = new CompletableFuture<>();
                            node.after(CATCHING_UP, () -> later.complete(facts.appliedIndex()));
                            return later.thenComposeAsync(this::whenCaughtUp, node);
                        },
                        node);
    }

    /** Completes with null if the replica has ended, or is held up. */
    private CompletionStage<@Nullable ReplicaFacts> inspect(HostedReplica store) {
        CompletableFuture<ReplicaFacts> facts = new CompletableFuture<>();
        store.actor.tell(new RaftActor.Inspect(facts));
        timing.after(ANSWER, () -> facts.cancel(false));
        return facts.handle((answer, failure) -> answer);
    }

    private static Parking.Log endOf(ReplicaFacts store) {
        return new Parking.Log(store.replica(), store.lastTerm(), store.lastIndex(), List.of());
    }
}
