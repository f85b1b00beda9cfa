package io.murmuration.consensus;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.pattern.StatusReply;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.ConfigEvent;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.Publication;
import io.murmuration.consensus.api.Published;
import io.murmuration.consensus.api.QueueItem;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Reading;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.api.TxnResult;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.api.WatchSpec;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Messages of {@link Coordination#manager()}: the operations of {@link Kv} and of the other
 * classes, for actors. Errors are {@link io.murmuration.consensus.api.CoordinationException}s.
 */
public sealed interface CoordinationCommand {

    /** Runs all operations of one branch of a transaction, at one revision. */
    record Commit(Txn txn, ActorRef<StatusReply<TxnResult>> replyTo) implements CoordinationCommand {}

    /** Reads a range. */
    record Find(Op.Range range, ReadMode mode, ActorRef<StatusReply<Reading>> replyTo) implements CoordinationCommand {}

    /** Publishes configuration: all edits at one revision, or none. */
    record Publish(Publication publication, ActorRef<StatusReply<Published>> replyTo) implements CoordinationCommand {}

    /**
     * Sends the documents whose names start with {@code prefix} to {@code watcher}, and then each
     * change once, until {@link UnwatchConfig} or the actor stops. It pauses as {@link Watch} does.
     */
    record WatchConfig(String prefix, ActorRef<ConfigEvent> watcher) implements CoordinationCommand {}

    /**
     * Ends all configuration watches of {@code watcher}. Events that are already in its mailbox
     * still arrive.
     */
    record UnwatchConfig(ActorRef<ConfigEvent> watcher) implements CoordinationCommand {}

    /**
     * Calls any other operation of {@link Coordination} that returns a future: {@code new Ask<>(all
     * -> all.config().history("limits"), replyTo)}. Works within this process only.
     *
     * @param question must not block; a stage without a value needs one, as in {@code
     *     thenApply(nothing -> Done.getInstance())}
     */
    record Ask<T>(Function<Coordination, CompletionStage<T>> question, ActorRef<StatusReply<T>> replyTo)
            implements CoordinationCommand {}

    /**
     * Opens a session that this node keeps alive. Its handle is thread-safe. The session is closed
     * if {@code replyTo} stops before it is open.
     */
    record OpenSession(Duration ttl, ActorRef<StatusReply<Session>> replyTo) implements CoordinationCommand {}

    /**
     * Acquires a lock, a shared lock, permits, or several locks at once.
     *
     * @param lock made by {@link Coordination#locks}
     * @param timeout after which the request is withdrawn; zero: acquires the lock only if it is
     *     free
     * @param replyTo receives the lock. Its handle is thread-safe, and {@code close} releases it;
     *     the end of this actor does not. If the actor stops before the reply, as that of an {@code
     *     ask} does at its timeout, the request is withdrawn
     */
    record AcquireLock(Lock lock, Duration timeout, ActorRef<StatusReply<Held>> replyTo)
            implements CoordinationCommand {}

    /**
     * Takes part in an election, until the handle withdraws or {@code candidate} stops.
     *
     * @param value visible to all observers, at most 64 KiB
     * @param priority 0 to {@link Election#TOP_PRIORITY}; the waiting candidate with the highest is
     *     next
     * @param candidate receives an event when it becomes the leader and when it no longer is
     * @param replyTo receives the handle to proclaim, to resign and to withdraw; it is thread-safe
     */
    record Campaign(
            String election,
            Bytes value,
            int priority,
            ActorRef<ElectionEvent> candidate,
            ActorRef<StatusReply<Candidacy>> replyTo)
            implements CoordinationCommand {}

    /**
     * Sends the current leader to {@code observer}, and then each change of the leader or of its
     * value, until {@link Unobserve} or until the actor stops. The constructor rejects names that
     * no election can have. {@link Election#watchLeader} also tells when nobody leads.
     */
    record Observe(String election, ActorRef<Leader> observer) implements CoordinationCommand {

        public Observe {
            Election.checkName(election);
        }
    }

    /**
     * Ends all observations of {@code observer}. Messages that are already in its mailbox still
     * arrive.
     */
    record Unobserve(ActorRef<Leader> observer) implements CoordinationCommand {}

    /**
     * Puts 1 to 128 items in a queue, all or none, as {@link Queue#put(QueueItem...)} does.
     *
     * @param queue made by {@link Coordination#queue}
     * @param replyTo receives the number of the first item; the others follow it
     */
    record PutItems(Queue queue, List<QueueItem> items, ActorRef<StatusReply<Long>> replyTo)
            implements CoordinationCommand {

        public PutItems {
            items = List.copyOf(items);
        }
    }

    /**
     * Delivers the items of a queue to {@code consumer}, until the handle is closed or the actor
     * stops. Items that it has not settled are then ready for other consumers. The delivery counts
     * only for those whose content it has read, so an item that stops each actor becomes dead.
     * Of several such items, the one read last becomes dead first, and the others get another try.
     *
     * @param queue made by {@link Coordination#queue}. Its prefetch limits the items in the mailbox
     * @param consumer has to settle each delivery: acknowledges it, or gives it back. If the time
     *     of the claim ends before, also in the mailbox, another consumer gets the item; {@link
     *     Delivery#isLost} tells
     * @param replyTo receives the handle, which is thread-safe, or the error if a limit of the
     *     queue is not allowed
     */
    record Consume(Queue queue, ActorRef<Delivery> consumer, ActorRef<StatusReply<QueueConsumer>> replyTo)
            implements CoordinationCommand {}

    /**
     * Arrives at a barrier.
     *
     * @param barrier made by {@link Coordination#barrier}
     * @param patience after which the party gives up
     * @param replyTo is told when all parties have arrived. If the actor stops before, the party
     *     gives up
     */
    record ArriveAtBarrier(Barrier barrier, Duration patience, ActorRef<StatusReply<Done>> replyTo)
            implements CoordinationCommand {}

    /**
     * Enters a double barrier.
     *
     * @param barrier made by {@link Coordination#doubleBarrier}
     * @param patience after which the party gives up
     * @param replyTo receives the party when all have entered. Its handle is thread-safe, and
     *     {@code leaveAsync} leaves; the end of this actor does not. If the actor stops before the
     *     reply, the party gives up
     */
    record EnterBarrier(DoubleBarrier barrier, Duration patience, ActorRef<StatusReply<DoubleBarrier.Inside>> replyTo)
            implements CoordinationCommand {}

    /**
     * Counts a latch down.
     *
     * @param latch made by {@link Coordination#latch}
     * @param by 1 to 1,000,000
     * @param replyTo receives what is left
     */
    record CountDown(Latch latch, int by, ActorRef<StatusReply<Integer>> replyTo) implements CoordinationCommand {}

    /**
     * Waits until a latch is open.
     *
     * @param latch made by {@link Coordination#latch}
     * @param patience after which the wait fails
     * @param replyTo is told when the latch is open. The wait ends with this actor
     */
    record AwaitLatch(Latch latch, Duration patience, ActorRef<StatusReply<Done>> replyTo)
            implements CoordinationCommand {}

    /**
     * Runs a scheduled job with the guarantees of {@link Coordination#schedule}, until the handle
     * withdraws or {@code worker} stops. Send this on every node that may run the job.
     *
     * @param worker receives {@link JobEvent.Started} for each run, one at a time, and says when it
     *     is finished. A run that it has not finished when it stops runs again, here or on another
     *     node
     * @param replyTo receives the handle to withdraw, or to resign in favour of another node; it is
     *     thread-safe
     */
    record ScheduleJob(Job job, ActorRef<JobEvent> worker, ActorRef<StatusReply<Candidacy>> replyTo)
            implements CoordinationCommand {}

    /**
     * Sends changes of keys to {@code watcher}, until {@link Unwatch} or until the actor stops. The
     * watch pauses while about 16 MiB of events wait in the actor's mailbox, and goes on from the
     * store's history, or ends with {@link WatchEvent.Compacted}.
     *
     * @param watcher receives events in order; each revision is complete and sent once
     */
    record Watch(WatchSpec spec, ActorRef<WatchEvent> watcher) implements CoordinationCommand {}

    /** Ends all watches of {@code watcher}. Events that are already in its mailbox still arrive. */
    record Unwatch(ActorRef<WatchEvent> watcher) implements CoordinationCommand {}

    /**
     * Sends the events of this node to {@code subscriber} until it stops. The first describe the
     * current state.
     */
    record Subscribe(ActorRef<CoordinationEvent> subscriber) implements CoordinationCommand {}
}
