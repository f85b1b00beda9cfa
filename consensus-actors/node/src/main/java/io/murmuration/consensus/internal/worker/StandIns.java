package io.murmuration.consensus.internal.worker;

import io.murmuration.consensus.Election;
import io.murmuration.consensus.Kv;
import io.murmuration.consensus.Leases;
import io.murmuration.consensus.api.Acquire;
import io.murmuration.consensus.api.LockSpace;
import io.murmuration.consensus.internal.election.LeaderElector;
import io.murmuration.consensus.internal.lock.ElectionWatch;
import io.murmuration.consensus.lock.LockEntry;
import io.murmuration.consensus.lock.LockKey;
import io.murmuration.consensus.lock.LockMessages;
import io.murmuration.consensus.worker.WorkerLocation;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Keeps other nodes from starting the actors that this node could not stop. Its session ends with
 * the node, but their threads end only with the process. So the node enters a candidate that runs
 * nothing into each of their elections. That candidate leads next, until its lease expires.
 */
final class StandIns {

    /** Akka's shutdown waits 10 s for such an actor, and some seconds for the cluster. */
    static final Duration TIME = Duration.ofSeconds(20);

    private final LeaderElector.Context context;

    StandIns(LeaderElector.Context context) {
        this.context = context;
    }

    /** Adds a stand-in to each election of these workers that this node still leads. */
    CompletionStage<Void> add(List<String> workers) {
        return context.sessions()
                .get()
                .thenCompose(session -> new Leases(context.store())
                        .grant(TIME)
                        .thenCompose(lease -> all(workers.stream()
                                .map(worker -> add(worker, session.id(), lease))
                                .toList())));
    }

    private CompletionStage<Void> add(String worker, long session, long lease) {
        Kv kv = new Kv(context.store());
        return all(List.of(
                        Election.prefix(WorkerNames.singleton(worker)),
                        LockKey.queue(LockSpace.ELECTIONS, WorkerNames.slots(worker)))
                .stream()
                .map(prefix -> ElectionWatch.once(kv, prefix)
                        .thenCompose(queues -> all(queues.stream()
                                .filter(entry -> entry.isHeld() && entry.session() == session)
                                .map(entry -> standIn(entry, lease))
                                .toList())))
                .toList());
    }

    /** It has the holder's value, since older nodes take it for the worker. */
    private CompletionStage<Void> standIn(LockEntry holder, long lease) {
        Acquire request = Acquire.candidate(
                        holder.names().get(0), WorkerLocation.STAND_IN, holder.value(), lease, holder.owner())
                .from(holder.node());
        return context.store()
                .command(() -> LockMessages.encode(request), LockMessages::decode)
                .thenAccept(grant -> {});
    }

    private static CompletionStage<Void> all(List<CompletionStage<Void>> steps) {
        return CompletableFuture.allOf(
                steps.stream().map(CompletionStage::toCompletableFuture).toArray(CompletableFuture<?>[]::new));
    }
}
