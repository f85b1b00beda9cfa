package io.murmuration.consensus.internal.node;

import io.murmuration.consensus.Kv;
import io.murmuration.consensus.group.Parking;
import io.murmuration.consensus.internal.backup.OfferFiles;
import io.murmuration.consensus.internal.backup.OfferFiles.Left;
import io.murmuration.consensus.internal.node.GroupLogs.State;
import io.murmuration.consensus.log.FileErrors;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A transient voter that stops while the store is away cannot {@linkplain Parking offer} its log.
 * It leaves the offer at the arbiter, and a replica that has no leader puts it into the store.
 *
 * <p>The voter may start again with its files, and the offer must not count after that. So each
 * voter has a key in the store, which its next start deletes before it reads the offers there. An
 * offer from the arbiter is put only while that key is unchanged. Only the node's actor uses it.
 */
final class LeftOffers {

    private static final Logger LOG = LoggerFactory.getLogger(ReplicaHost.class);

    private final ReplicaHost host;
    private final ApplicationGroups groups;
    private final Executor actor;
    private final Executor aside;

    /** By the names of the groups: the revision of this node's key. */
    private final Map<String, Long> revisions = new HashMap<>();

    private final Set<String> registering = new HashSet<>();
    private final Map<String, Left> own = new TreeMap<>();

    /** The groups share a read, so an arbiter that hangs holds one thread. */
    private CompletableFuture<List<Left>> reading = CompletableFuture.completedFuture(List.of());

    LeftOffers(ReplicaHost host, ApplicationGroups groups, Executor actor, Executor aside) {
        this.host = host;
        this.groups = groups;
        this.actor = actor;
        this.aside = aside;
    }

    private @Nullable OfferFiles files() {
        return host.inArbiter == null ? null : host.inArbiter.offers();
    }

    /**
     * Creates the key of a voter that has a leader. The leader deletes those of former replicas.
     *
     * @param again whether to look although this voter has a key
     */
    void register(HostedReplica each, boolean again) {
        if (files() == null
                || !each.configuration.isVoter(each.replica)
                || (revisions.containsKey(each.name) && !again)
                || !registering.add(each.name)) {
            return;
        }
        Set<Long> kept = each.isReadyLeader() ? new HashSet<>() : null;
        if (kept != null) {
            each.addresses.forEach(address -> kept.add(address.replica()));
        }
        ParkedGroup.addVoterKey(groups.kv(), each.name, each.replica, kept)
                .whenCompleteAsync(
                        (revision, failure) -> {
                            registering.remove(each.name);
                            if (revision != null && each.equals(host.hosted(each.name))) {
                                revisions.put(each.name, revision);
                            }
                        },
                        actor);
    }

    /**
     * Voids what a replica that starts has left, and then returns what the store has of its group.
     *
     * @param replica 0 if this node has no log
     */
    CompletionStage<ParkedGroup> takeBack(String name, long replica) {
        revisions.remove(name);
        own.remove(name);
        return replica == 0
                ? groups.inStore(name)
                : ParkedGroup.deleteVoterKey(groups.kv(), name, replica)
                        .thenComposeAsync(deleted -> groups.inStore(name), actor);
    }

    /** Notes the offer of a log whose replica acknowledges nothing more. Completes in the actor. */
    CompletionStage<State> note(String name, Supplier<CompletionStage<State>> last) {
        Long revision = revisions.get(name);
        return last.get()
                .thenApplyAsync(
                        state -> {
                            Parking.Log log = state.log();
                            if (revision != null && revision.equals(revisions.get(name)) && log.replica() != 0) {
                                String endpoint = host.self(log.replica()).endpoint();
                                own.put(name, new Left(name, revision, new Parking.Offer(endpoint, log)));
                            }
                            return state;
                        },
                        actor);
    }

    /** Returns the offers that this node may leave once all its replicas have stopped. */
    List<Left> own() {
        return List.copyOf(own.values());
    }

    /** Puts the offers that voters of a group have left into the store. */
    void relay(String name) {
        OfferFiles files = files();
        if (files == null) {
            return;
        }
        long cluster = host.clusterId();
        if (reading.isDone()) {
            reading = CompletableFuture.supplyAsync(() -> read(files, cluster), aside);
        }
        var unused = reading.thenAcceptAsync(
                all -> {
                    CompletionStage<?> last = CompletableFuture.completedStage(true);
                    for (Left each : all) {
                        last = each.group().equals(name) ? last.thenComposeAsync(before -> put(each), actor) : last;
                    }
                },
                actor);
    }

    private List<Left> read(OfferFiles files, long cluster) {
        List<String> problems = new ArrayList<>();
        try {
            return files.read(cluster, problems);
        } catch (IOException e) {
            problems.add(FileErrors.text(e));
            return List.of();
        } finally {
            actor.execute(() -> problems.forEach(this::warn));
        }
    }

    private void warn(String problem) {
        if (groups.isNews("left offers " + problem.replaceAll("[0-9]", ""))) {
            LOG.warn("a group without a leader may miss the log of a voter that has stopped: reason={}", problem);
        }
    }

    private CompletionStage<?> put(Left left) {
        Kv kv = groups.kv();
        return groups.inStore(left.group())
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
