package io.murmuration.consensus.internal.node;

import io.murmuration.consensus.Kv;
import io.murmuration.consensus.group.Parking;
import io.murmuration.consensus.internal.backup.OfferFiles;
import io.murmuration.consensus.internal.backup.OfferFiles.Left;
import io.murmuration.consensus.internal.node.GroupLogs.State;
import io.murmuration.consensus.log.FileErrors;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A transient voter that stops while the store is away cannot {@linkplain Parking offer} its log.
 * It leaves the offer at the arbiter, and a node that finds no leader puts it into the store.
 *
 * <p>The voter may start again with its files, and the offer must not count after that. So each
 * replica has a key in the store, which each start writes before it reads the offers there. An
 * offer from the arbiter is put only while that key is unchanged. Only the node's actor uses it.
 */
final class LeftOffers {

    private static final Logger LOG = LoggerFactory.getLogger(ReplicaHost.class);

    private final ReplicaHost host;
    private final ApplicationGroups groups;
    private final Executor actor;
    private final Executor aside;

    /** The keys and the last end of the log of one group on this node. */
    private static final class Own {

        /** The keys of the group as last seen: their revisions by their replicas. */
        final Map<Long, Long> keys = new HashMap<>();

        boolean isAsking;
        long starts;

        /** Null unless the replica has stopped there. */
        Parking.@Nullable Log end;
    }

    private static final Duration PAUSE = Duration.ofSeconds(1);

    /** A replica that a group does not list may still join it, and then lose the store. */
    private static final int KEPT_UNLISTED = 8;

    /** By the names of the groups. */
    private final Map<String, Own> own = new TreeMap<>();

    private List<Left> written = List.of();

    /** The groups share a read, so an arbiter that hangs holds one thread. */
    private CompletableFuture<List<Left>> reading = CompletableFuture.completedFuture(List.of());

    private CompletableFuture<?> tidying = CompletableFuture.completedFuture(true);
    private boolean isUntidy;

    LeftOffers(ReplicaHost host, ApplicationGroups groups, Executor actor, Executor aside) {
        this.host = host;
        this.groups = groups;
        this.actor = actor;
        this.aside = aside;
    }

    private @Nullable OfferFiles files() {
        return host.inArbiter == null ? null : host.inArbiter.offers();
    }

    private Own own(String name) {
        return own.computeIfAbsent(name, first -> new Own());
    }

    /**
     * Writes the key of a replica that starts, which voids what it has left. Then returns what the
     * store has of its group.
     *
     * @param ofLog the replica; 0 if this node has no log yet
     */
    CompletionStage<ParkedGroup> takeBack(String name, long ofLog) {
        if (ofLog == 0 && files() == null) {
            return groups.inStore(name);
        }
        return read(name)
                .thenComposeAsync(
                        keys -> keys.containsKey(ofLog)
                                ? renew(name, ofLog, keys.get(ofLog))
                                : create(name, ofLog == 0 ? host.replicaId() : ofLog),
                        actor)
                .thenRunAsync(ofLog == 0 ? () -> {} : this::tidy, actor)
                .thenComposeAsync(written -> groups.inStore(name), actor);
    }

    /** A replica also runs if a full store refuses its key, and asks again later. */
    private CompletionStage<Long> create(String name, long replica) {
        // The offer of a log that this node has lost still counts.
        return files() == null || own(name).keys.containsKey(replica)
                ? CompletableFuture.completedStage(0L)
                : put(groups.kv(), name, replica).exceptionally(refused -> 0L);
    }

    private CompletionStage<Long> renew(String name, long replica, long before) {
        Kv kv = groups.kv();
        return put(kv, name, replica)
                // A full store still takes a deletion.
                .exceptionallyCompose(refused -> ParkedGroup.deleteReplicaKeys(kv, name, Map.of(replica, before)));
    }

    private CompletionStage<Long> put(Kv kv, String name, long replica) {
        return ParkedGroup.putReplicaKey(kv, name, replica)
                .thenApplyAsync(revision -> own(name).keys.merge(replica, revision, Math::max), actor);
    }

    void started(HostedReplica each) {
        own(each.name).starts++;
        own(each.name).end = null;
        register(each, true);
    }

    /**
     * Creates the key of a running replica. The leader also deletes the oldest of other replicas.
     *
     * @param again whether to look although it is known to have one
     */
    void register(HostedReplica each, boolean again) {
        Own log = own(each.name);
        if (files() == null || log.isAsking || (log.keys.containsKey(each.replica) && !again)) {
            return;
        }
        log.isAsking = true;
        Kv kv = groups.kv();
        read(each.name)
                .thenCompose(keys -> {
                    Map<Long, Long> former = keys.entrySet().stream()
                            .filter(key ->
                                    each.addresses.stream().noneMatch(address -> address.replica() == key.getKey()))
                            .sorted(Map.Entry.<Long, Long>comparingByValue().reversed())
                            .skip(KEPT_UNLISTED)
                            .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
                    if (!keys.containsKey(each.replica)) {
                        return put(kv, each.name, each.replica);
                    }
                    return each.isReadyLeader() && !former.isEmpty() && !former.containsKey(each.replica)
                            ? ParkedGroup.deleteReplicaKeys(kv, each.name, former)
                                    .whenCompleteAsync((at, failure) -> tidy(), actor)
                            : CompletableFuture.completedStage(0L);
                })
                .whenCompleteAsync((done, triedAgainLater) -> log.isAsking = false, actor);
    }

    /**
     * Finds the key of a log that an earlier process has run. A revision from the disk would not
     * do: a copy of the directory could then leave an offer while the voter still takes writes.
     */
    void inherit(String name) {
        if (files() != null && groups.mayStart()) {
            read(name)
                    .whenCompleteAsync(
                            (keys, failure) -> {
                                if (failure == null) {
                                    tidy();
                                } else {
                                    groups.after(PAUSE, () -> inherit(name));
                                }
                            },
                            actor);
        }
    }

    /** Completes in the actor. */
    private CompletionStage<Map<Long, Long>> read(String name) {
        return ParkedGroup.replicaKeys(groups.kv(), name)
                .thenApplyAsync(
                        keys -> {
                            Map<Long, Long> known = own(name).keys;
                            known.keySet().retainAll(keys.keySet());
                            keys.forEach((replica, revision) -> known.merge(replica, revision, Math::max));
                            return keys;
                        },
                        actor);
    }

    /** Notes the end of a log whose replica acknowledges nothing more. Completes in the actor. */
    CompletionStage<State> note(String name, Supplier<CompletionStage<State>> last) {
        Own log = own(name);
        long starts = log.starts;
        return last.get()
                .thenApplyAsync(
                        state -> {
                            if (starts == log.starts
                                    && state.log().hasVoter(state.log().replica())) {
                                log.end = state.log();
                            }
                            return state;
                        },
                        actor);
    }

    /** Returns whether the arbiter has the offers of these groups. */
    boolean areWritten(Set<String> names) {
        return written.stream().map(Left::group).collect(Collectors.toSet()).containsAll(names);
    }

    /**
     * Leaves the offers at the arbiter. No replica of this node may start any more.
     *
     * @param writer outlasts the replicas
     * @param then gets false if that has failed
     */
    void write(CoordinationActor writer, Consumer<Boolean> then) {
        OfferFiles files = files();
        List<Left> all = new ArrayList<>();
        own.forEach((name, log) -> {
            Parking.Log end = log.end;
            Long revision = end == null ? null : log.keys.get(end.replica());
            if (end != null && revision != null) {
                all.add(new Left(
                        name,
                        revision,
                        new Parking.Offer(host.self(end.replica()).endpoint(), end)));
            } else if (end != null && files != null && groups.isNews(name + " has no key")) {
                LOG.warn("a group may wait for this node, which the store has not noted as its voter: group={}", name);
            }
        });
        if (files == null || all.isEmpty() || all.equals(written)) {
            then.accept(true);
            return;
        }
        long cluster = host.clusterId();
        long node = host.replicaId();
        writer.aside(
                () -> {
                    files.write(cluster, node, Instant.now(), all);
                    return all;
                },
                done -> {
                    written = done;
                    then.accept(true);
                },
                error -> {
                    if (groups.isNews("offers not left")) {
                        LOG.error(
                                "groups may wait for this node, as the arbiter lacks the offers of their logs:"
                                        + " reason={}",
                                error.getMessage());
                    }
                    then.accept(false);
                });
    }

    /** Puts the offers that voters of a group have left into the store. It needs no replica. */
    void relay(String name, long cluster) {
        OfferFiles files = files();
        if (files == null) {
            return;
        }
        if (reading.isDone()) {
            reading = CompletableFuture.supplyAsync(() -> readOffers(files, cluster), aside);
        }
        var _ = reading.thenAcceptAsync(
                all -> {
                    CompletionStage<?> last = CompletableFuture.completedStage(true);
                    for (Left each : all) {
                        if (each.group().equals(name)) {
                            last = last.thenComposeAsync(before -> relay(each, cluster), actor);
                        }
                    }
                },
                actor);
    }

    private List<Left> readOffers(OfferFiles files, long cluster) {
        List<String> problems = new ArrayList<>();
        try {
            return files.read(cluster, problems).values().stream()
                    .flatMap(List::stream)
                    .toList();
        } catch (IOException e) {
            problems.add(FileErrors.text(e));
            return List.of();
        } finally {
            actor.execute(() -> problems.forEach(this::warn));
        }
    }

    /**
     * Deletes the files whose offers no longer count, or are in a later file. It follows each
     * start with a log, and each deletion of keys. The next one makes up for a failure.
     */
    private void tidy() {
        OfferFiles files = files();
        isUntidy = !tidying.isDone();
        if (files == null || isUntidy) {
            return;
        }
        long cluster = host.clusterId();
        tidying = onAside(() -> files.read(cluster, new ArrayList<>())).thenCompose(all -> {
            CompletionStage<?> last = CompletableFuture.completedStage(true);
            for (Map.Entry<String, List<Left>> file :
                    OfferFiles.withoutRepeated(all).entrySet()) {
                last = last.thenComposeAsync(before -> anyCounts(file.getValue()), actor)
                        .thenCompose(counts -> counts
                                ? CompletableFuture.completedStage(true)
                                : onAside(() -> files.delete(file.getKey())));
            }
            return last;
        });
        var _ = tidying.whenCompleteAsync(
                (done, failure) -> {
                    if (isUntidy) {
                        tidy();
                    }
                },
                actor);
    }

    private CompletionStage<Boolean> anyCounts(List<Left> offers) {
        CompletionStage<Boolean> any = CompletableFuture.completedStage(false);
        for (Left each : offers) {
            any = any.thenComposeAsync(counts -> counts ? CompletableFuture.completedStage(true) : counts(each), actor);
        }
        return any;
    }

    private CompletionStage<Boolean> counts(Left left) {
        Parking.Log log = left.offer().log();
        return ParkedGroup.hasReplicaKey(groups.kv(), left.group(), log.replica(), left.revision())
                .thenCombine(
                        groups.inStore(left.group()),
                        (isUnchanged, found) -> isUnchanged && !found.parking().replaces(log));
    }

    private <T> CompletableFuture<T> onAside(Callable<T> work) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return work.call();
                    } catch (Exception e) {
                        throw new CompletionException(e);
                    }
                },
                aside);
    }

    private void warn(String problem) {
        if (groups.isNews("left offers " + problem.replaceAll("[0-9]", ""))) {
            LOG.warn("a group without a leader may miss the log of a voter that has stopped: reason={}", problem);
        }
    }

    private CompletionStage<?> relay(Left left, long cluster) {
        Kv kv = groups.kv();
        return ParkedGroup.read(kv, left.group(), cluster)
                .thenCompose(found -> found.offerIfUnchanged(kv, left.offer(), left.revision()))
                .whenComplete((isPut, failure) -> {
                    if (failure == null && isPut) {
                        LOG.info(
                                "a voter has left the offer of its log at the arbiter: group={} endpoint={}",
                                left.group(),
                                left.offer().endpoint());
                    }
                })
                .handle((isPut, triedAgainLater) -> true);
    }
}
