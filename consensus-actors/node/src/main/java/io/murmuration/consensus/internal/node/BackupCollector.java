package io.murmuration.consensus.internal.node;

import io.murmuration.consensus.Backup;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.Kv;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.group.FrozenGroup;
import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.consensus.internal.client.Timing;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** Collects the state of a node's groups for a {@link Backup}. */
public final class BackupCollector {

    private static final Duration ANSWER = Duration.ofSeconds(3);
    private static final Duration PAUSE = Duration.ofMillis(50);
    private static final Duration PATIENCE = Duration.ofSeconds(7);

    /**
     * The cluster and the node of a backup.
     *
     * @param node its name
     */
    record Place(long clusterId, String node) {}

    private final Consumer<ReplicaHostCommand> node;
    private final Timing timing;
    private final CompletableFuture<Backup> outcome = new CompletableFuture<>();
    private long revision;

    private BackupCollector(Consumer<ReplicaHostCommand> node, Timing timing) {
        this.node = node;
        this.timing = timing;
    }

    /**
     * Requests the node's state until it includes everything that was acknowledged before this
     * call. Without a majority, returns the state as it is.
     */
    public static CompletionStage<Backup> ask(Kv kv, Consumer<ReplicaHostCommand> node, Timing timing) {
        BackupCollector freezing = new BackupCollector(node, timing);
        kv.within(ANSWER).status().whenComplete((status, failure) -> {
            freezing.revision = failure == null ? status.revision() : 0;
            freezing.ask(failure == null);
        });
        Runnable callOff = timing.after(ANSWER.plus(PATIENCE), () -> freezing.outcome.completeExceptionally(late()));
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
                outcome.complete(backup);
            } else if (!outcome.isDone()) {
                timing.after(PAUSE, () -> ask(current));
            }
        });
    }

    /** Requests the state of each replica. Called on the node's own thread. */
    static void begin(ReplicaHostCommand.Freeze freeze, Place place, Collection<HostedReplica> hostedReplica) {
        List<HostedReplica> replicas = new ArrayList<>(hostedReplica);
        replicas.removeIf(each -> each.name.equals(Coordination.STORE));
        CompletableFuture<FrozenGroup> store = new CompletableFuture<>();
        hostedReplica.stream()
                .filter(each -> each.name.equals(Coordination.STORE))
                .findFirst()
                .ifPresentOrElse(
                        each -> each.actor.tell(new RaftActor.Freeze(store, freeze.last())),
                        () -> store.completeExceptionally(nothing()));
        List<String> missing = new ArrayList<>();
        CompletableFuture<List<FrozenGroup>> all = store.thenApply(first -> new ArrayList<>(List.of(first)));
        for (HostedReplica each : replicas) {
            CompletableFuture<FrozenGroup> group = new CompletableFuture<>();
            each.actor.tell(new RaftActor.Freeze(group, freeze.last() && each.isOnlyVoter()));
            all = all.thenCombine(
                    group.exceptionally(notNow -> new FrozenGroup(each.name, 0, 0, 0, () -> null)), (groups, next) -> {
                        if (next.index() == 0) {
                            missing.add(next.group());
                        } else {
                            groups.add(next);
                        }
                        return groups;
                    });
        }
        CompletionStage<List<FrozenGroup>> frozen = all;
        frozen.whenComplete((groups, failure) -> {
            if (failure == null) {
                Instant now = Instant.ofEpochMilli(System.currentTimeMillis());
                freeze.backup()
                        .complete(new Backup(
                                new Backup.Head(place.clusterId(), place.node(), now, freeze.current(), missing),
                                groups));
            } else {
                freeze.backup().completeExceptionally(failure);
            }
        });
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
