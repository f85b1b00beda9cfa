package io.murmuration.consensus;

import akka.actor.typed.ActorRef;
import akka.annotation.InternalApi;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.internal.election.ElectionActor;
import io.murmuration.consensus.internal.election.LeaderElector;
import io.murmuration.consensus.lock.LockValidation;
import io.murmuration.membership.internal.actor.OwnDispatcher;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A candidate of an election. It takes part until it is closed. If its session is lost, it joins
 * the queue again under a new session, after the waiting candidates of its priority. Thread-safe.
 */
public final class Candidacy implements AutoCloseable {

    private final ActorRef<Object> actor;
    private final CompletionStage<Void> ended;
    private final Executor callbacks;

    /**
     * Proclamations without an answer. The actor answers none that arrive after the candidate has
     * withdrawn.
     */
    private final Map<Long, CompletableFuture<Void>> proclaiming = new ConcurrentHashMap<>();

    private final AtomicLong proclaimed = new AtomicLong();
    private volatile boolean hasWithdrawn;

    /** @param callbacks completes the futures, to keep the application off the actor's thread */
    Candidacy(ActorRef<Object> actor, CompletionStage<Void> ended, Executor callbacks) {
        this.actor = actor;
        this.callbacks = callbacks;
        this.ended = OwnDispatcher.completedOn(callbacks, ended);
        ended.thenRun(() -> {
            hasWithdrawn = true;
            proclaiming.values().forEach(Candidacy::withdrawn);
        });
    }

    /**
     * Gives up leadership, if this candidate is the leader, and goes to the end of the queue. The
     * next candidate becomes the leader.
     */
    public void resign() {
        actor.tell(new LeaderElector.Resign("resigned", new CompletableFuture<>()));
    }

    /** Withdraws when {@code other} has stopped. */
    @InternalApi
    public void endWith(ActorRef<?> other) {
        actor.tell(new ElectionActor.EndWith(other));
    }

    /** Changes the value that observers see. */
    public CompletionStage<Void> proclaim(String value) {
        return proclaim(Bytes.of(value));
    }

    /**
     * Changes the value that observers see. Of several values in quick succession, they may miss
     * some, but not the last.
     *
     * @param value at most 64 KiB
     * @return completed when the change is committed, or saved for the next time that the candidate
     *     joins the queue; fails with {@link CoordinationException} if the value is too large or
     *     the candidate has withdrawn, and nothing has changed then
     */
    public CompletionStage<Void> proclaim(Bytes value) {
        try {
            LockValidation.checkShown(value);
        } catch (CoordinationException refused) {
            return CompletableFuture.failedFuture(refused);
        }
        CompletableFuture<Void> done = new CompletableFuture<>();
        long number = proclaimed.incrementAndGet();
        proclaiming.put(number, done);
        actor.tell(new ElectionActor.Show(value, done));
        if (hasWithdrawn) {
            withdrawn(done);
        }
        return done.whenCompleteAsync((nothing, failure) -> proclaiming.remove(number), callbacks);
    }

    private static void withdrawn(CompletableFuture<Void> proclaimed) {
        proclaimed.completeExceptionally(
                CoordinationException.refused(Reason.UNAVAILABLE, "the candidate has withdrawn"));
    }

    /** Withdraws. Completed when the candidate has left the queue and its listener was called. */
    public CompletionStage<Void> withdraw() {
        actor.tell(new ElectionActor.Leave("withdrawn"));
        return ended;
    }

    /** Withdraws because this node stops. Its task may end by itself, if it can. */
    CompletionStage<Void> finish() {
        actor.tell(new ElectionActor.Finish());
        return ended;
    }

    /** Withdraws without waiting for it. */
    @Override
    public void close() {
        withdraw();
    }
}
