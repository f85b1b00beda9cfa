package io.murmuration.consensus.internal.node;

import io.murmuration.consensus.Backup;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.Kv;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.group.FrozenGroup;
import io.murmuration.consensus.group.GroupImage;
import io.murmuration.consensus.group.Parking;
import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.consensus.internal.client.Timing;
import io.murmuration.consensus.internal.node.GroupLogs.State;
import io.murmuration.consensus.raft.Configuration;
import io.murmuration.consensus.raft.ReplicaSet;
import io.murmuration.consensus.store.Store;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Collects a {@link Backup} from a node's replicas, and from the leaders of other groups. */
public final class BackupCollector {

    private static final Logger LOG = LoggerFactory.getLogger(BackupCollector.class);
    private static final Duration ANSWER = Duration.ofSeconds(3);
    private static final Duration PAUSE = Duration.ofMillis(50);
    private static final Duration PATIENCE = Duration.ofSeconds(7);

    /** Nothing shows whether an application's snapshot is slow, or its replica hangs. */
    private static final Duration SNAPSHOT = Duration.ofSeconds(30);

    /**
     * The cluster and the node of a backup.
     *
     * @param node its name
     */
    record Place(long clusterId, String node) {}

    private final Consumer<ReplicaHostCommand> node;
    private final GroupClient store;
    private final Timing timing;
    private final CompletableFuture<Backup> outcome = new CompletableFuture<>();
    private long revision;

    /** The backup with the groups fetched so far; null until the node has returned its state. */
    private final AtomicReference<@Nullable Backup> collected = new AtomicReference<>();

    private BackupCollector(Consumer<ReplicaHostCommand> node, GroupClient store, Timing timing) {
        this.node = node;
        this.store = store;
        this.timing = timing;
    }

    /**
     * Requests the node's state until it includes everything that was acknowledged before this
     * call. Without a majority, returns the state as it is.
     */
    public static CompletionStage<Backup> ask(Kv kv, Consumer<ReplicaHostCommand> node, Timing timing) {
        BackupCollector freezing = new BackupCollector(node, kv.client(), timing);
        kv.within(ANSWER).status().whenComplete((status, failure) -> {
            freezing.revision = failure == null ? status.revision() : 0;
            freezing.ask(failure == null);
        });
        Runnable callOff = timing.after(ANSWER.plus(PATIENCE), freezing::finish);
        return freezing.outcome.whenComplete((backup, failure) -> callOff.run());
    }

    private void ask(boolean current) {
        CompletableFuture<Backup> answer = new CompletableFuture<>();
        node.accept(new ReplicaHostCommand.Freeze(answer, current, false));
        CompletionStage<Backup> answered = answer;
        answered.whenComplete((backup, failure) -> {
            if (failure != null) {
                outcome.completeExceptionally(refusal(failure));
            } else if (backup.revision() >= revision) {
                addOthers(backup, current);
            } else if (!outcome.isDone()) {
                timing.after(PAUSE, () -> ask(current));
            }
        });
    }

    private void addOthers(Backup ofNode, boolean current) {
        collected.set(ofNode);
        CompletableFuture<?>[] others = ofNode.head().missing().stream()
                .map(name -> fetch(name, ofNode)
                        .thenAccept(found -> add(found, current))
                        .toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new);
        CompletionStage<Void> all = CompletableFuture.allOf(others);
        all.whenComplete((done, failure) -> finish());
    }

    /** Only a leader that a majority confirms knows that a state lacks nothing. */
    private CompletionStage<FrozenGroup> fetch(String name, Backup ofNode) {
        return RemoteState.read(name, store.of(name).within(ANSWER), ofNode.group(name), outcome::isDone)
                .whenComplete((found, failure) -> {
                    if (failure != null) {
                        String why = GroupClient.reasonOf(failure).getMessage();
                        LOG.info("no leader has given its state for the backup: group={} reason={}", name, why);
                    }
                });
    }

    private void add(FrozenGroup found, boolean current) {
        collected.updateAndGet(before -> Objects.requireNonNull(before).with(found, current));
    }

    private void finish() {
        Backup backup = collected.get();
        if (backup == null) {
            outcome.completeExceptionally(late());
        } else {
            outcome.complete(backup);
        }
    }

    /**
     * Requests the state of each group. Called on the node's own thread.
     *
     * @param state of the store's replica
     */
    static void begin(ReplicaHostCommand.Freeze freeze, Place place, ReplicaHost host, Supplier<Store> state) {
        CompletionStage<Boolean> ready = freeze.isFinal() ? host.groups.end() : CompletableFuture.completedStage(true);
        ready.thenCompose(now -> {
                    HostedReplica replica = host.hosted(Coordination.STORE);
                    if (replica == null) {
                        throw nothing();
                    }
                    CompletableFuture<FrozenGroup> frozen = new CompletableFuture<>();
                    // The actor of the replica runs this, so it reads the state that is frozen.
                    CompletionStage<Known> store =
                            frozen.thenApply(first -> Known.in(first, state.get(), place.clusterId()));
                    replica.actor.tell(new RaftActor.Freeze(frozen, freeze.last(), freeze.isFinal()));
                    return store.thenCombine(
                            host.groups.states(freeze.last()),
                            (known, states) -> backup(freeze, place, timeOf(freeze, replica), known, states));
                })
                .whenComplete((backup, failure) -> {
                    if (failure == null) {
                        freeze.backup().complete(backup);
                    } else {
                        freeze.backup().completeExceptionally(GroupClient.causeOf(failure));
                    }
                });
    }

    /** Collects what the running replicas have, without waiting for a write to their disk. */
    static CompletionStage<Backup> ofRunning(
            HostedReplica replica, Place place, ReplicaHost host, Supplier<Store> state, Timing timing) {
        // It counts like the last backup of a voter that was not relieved.
        ReplicaHostCommand.Freeze last = new ReplicaHostCommand.Freeze(new CompletableFuture<>(), false, true);
        Instant now = timeOf(last, replica);
        CompletableFuture<FrozenGroup> frozen = new CompletableFuture<>();
        CompletionStage<Known> store = frozen.thenApply(first -> Known.in(first, state.get(), place.clusterId()));
        replica.actor.tell(new RaftActor.FreezeWithEntries(frozen));
        CompletionStage<List<State>> all = CompletableFuture.completedStage(new ArrayList<>());
        for (HostedReplica each : host.groupsOfApplications()) {
            all = all.thenCombine(stateOf(each, timing), (states, next) -> {
                states.add(next);
                return states;
            });
        }
        return store.thenCombine(all, (known, states) -> backup(last, place, now, known, states));
    }

    private static CompletionStage<State> stateOf(HostedReplica group, Timing timing) {
        CompletableFuture<FrozenGroup> frozen = new CompletableFuture<>();
        group.actor.tell(new RaftActor.FreezeWithEntries(frozen));
        timing.after(SNAPSHOT, () -> frozen.completeExceptionally(late()));
        List<ReplicaSet> voters = List.of(group.configuration.voters());
        return frozen.thenApply(state -> State.of(
                        state, null, new Parking.Log(group.replica, state.term(), state.index(), voters), false))
                .exceptionally(failure -> {
                    String why = GroupClient.causeOf(failure).getMessage();
                    LOG.warn("a replica has given no state for the backup: group={} reason={}", group.name, why);
                    return State.none(group.name);
                });
    }

    /**
     * The store, with what it says about the groups of applications.
     *
     * @param given the best logs, which a restore would forget, and a later backup may inherit
     */
    private record Known(
            FrozenGroup store, List<String> founded, Map<String, Parking> parked, Map<String, State> given) {

        static Known in(FrozenGroup frozen, Store store, long cluster) {
            List<String> founded = GroupLogs.foundedIn(store);
            Map<String, Parking> parked = new TreeMap<>();
            founded.forEach(group -> parked.put(group, ParkedGroup.in(store, group, cluster)));
            return new Known(frozen, founded, parked, givenLogs(store, cluster));
        }

        private static State bestLog(ParkedGroup group, Store store) {
            List<byte[]> parts = group.partKeys().stream()
                    .map(key -> ParkedGroup.find(store, KeyRange.single(key))
                            .get(0)
                            .value()
                            .toArray())
                    .toList();
            Parking.Log best = group.parking().best();
            long snapshotIndex = best.index() - GroupImage.countEntries(GroupImage.chunks(parts));
            FrozenGroup frozen = new FrozenGroup(group.name(), snapshotIndex, best.term(), 0, GroupImage.chunks(parts));
            return State.of(frozen, null, best, group.parking().isParked());
        }

        /** Returns the most advanced state of each group. */
        Collection<State> bestOf(List<State> ofNode) {
            Map<String, State> best = new TreeMap<>(given);
            for (State each : ofNode) {
                if (!parked.getOrDefault(each.group(), Parking.NONE).replaces(each.log())) {
                    best.merge(each.group(), each, (kept, own) -> kept.log().isAheadOf(own.log()) ? kept : own);
                }
            }
            return best.values();
        }

        /** Returns whether the logs of a node that ends would park a group, with those given. */
        boolean hasMajority(String group, List<State> ofNode) {
            Parking parking = parked.getOrDefault(group, Parking.NONE);
            return ofNode.stream()
                    .filter(own -> own.group().equals(group) && parking.lacks(own.log()))
                    .anyMatch(own -> parking.with(own.log(), 1).isParked());
        }
    }

    /** Returns the best log of each group that nodes have given to the store. */
    static Map<String, State> givenLogs(Store store, long cluster) {
        Map<String, State> given = new TreeMap<>();
        for (String group : GroupLogs.foundedIn(store)) {
            Parking parking = ParkedGroup.in(store, group, cluster);
            if (parking.parts() > 0) {
                given.put(group, Known.bestLog(new ParkedGroup(group, 0, parking), store));
            }
        }
        return given;
    }

    private static Instant timeOf(ReplicaHostCommand.Freeze freeze, HostedReplica store) {
        long now = System.currentTimeMillis();
        return freeze.last() && !freeze.isFinal()
                ? timeOf(now, store.replica, store.configuration)
                : Instant.ofEpochMilli(now);
    }

    /**
     * Returns the last millisecond that belongs to a replica. Replicas that stop together would
     * otherwise write different logs to files of one name.
     */
    static Instant timeOf(long nowMillis, long replica, Configuration of) {
        List<Long> all = Stream.of(of.voters(), of.outgoing(), of.learners(), ReplicaSet.of(replica))
                .flatMapToLong(each -> Arrays.stream(each.toArray()))
                .distinct()
                .boxed()
                .toList();
        return Instant.ofEpochMilli(nowMillis - Math.floorMod(nowMillis - all.indexOf(replica), all.size()));
    }

    private static Backup backup(
            ReplicaHostCommand.Freeze freeze, Place place, Instant now, Known known, List<State> states) {
        List<FrozenGroup> groups = new ArrayList<>(List.of(known.store()));
        Set<String> missing = new TreeSet<>(known.founded());
        Set<String> outdated = new TreeSet<>();
        for (State each : known.bestOf(states)) {
            FrozenGroup frozen = each.frozen();
            if (frozen != null) {
                groups.add(frozen);
                missing.remove(each.group());
                if (!each.isCurrent() && !(freeze.isFinal() && known.hasMajority(each.group(), states))) {
                    outdated.add(each.group());
                }
            }
        }
        if (freeze.isFinal() && !missing.isEmpty()) {
            LOG.error("the final backup lacks groups, of which this node has no state: groups={}", missing);
        }
        boolean current = freeze.current() && outdated.isEmpty();
        if (freeze.isFinal() && !current) {
            LOG.warn("the final backup may lack the last writes of groups that have other voters: groups={}", outdated);
        }
        // Their state stays in the backup, as it may be all that is left of them.
        missing.addAll(outdated);
        return new Backup(new Backup.Head(place.clusterId(), place.node(), now, current, List.copyOf(missing)), groups);
    }

    private static Throwable refusal(Throwable failure) {
        Throwable cause = GroupClient.causeOf(failure);
        return cause instanceof CoordinationException
                ? cause
                : CoordinationException.refused(Reason.UNAVAILABLE, String.valueOf(cause.getMessage()));
    }

    static CoordinationException nothing() {
        return CoordinationException.refused(
                Reason.UNAVAILABLE, "this node has no replica to back up: ask another node");
    }

    private static CoordinationException late() {
        return CoordinationException.refused(
                Reason.DEADLINE,
                "this node's replica did not return its state in time: try again, or ask another node");
    }
}
