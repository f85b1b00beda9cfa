package io.murmuration.consensus.internal.topic;

import io.murmuration.consensus.DurableTopic.Message;
import io.murmuration.consensus.DurableTopic.Status;
import io.murmuration.consensus.GroupAdmin;
import io.murmuration.consensus.Kv;
import io.murmuration.consensus.WatchHandle;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Compare;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.OpResult;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Reading;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.api.TxnResult;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.api.WatchSpec;
import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.consensus.topic.Problem;
import io.murmuration.consensus.topic.Retention;
import io.murmuration.consensus.topic.TopicKeys;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads and writes the keys of one topic. No request depends on an earlier one of another process,
 * so publishers never conflict.
 *
 * @param nextTrimNanos from when a full store makes it trim
 */
public record TopicStore(Kv kv, TopicKeys keys, AtomicLong nextTrimNanos) {

    /** Messages in one read. */
    static final int PAGE = 1_000;

    /** In place of a position that a recovery has lost, and that a new message has got since. */
    static final long USED_AGAIN = -1;

    /** A recovery moves revisions to the clock in microseconds, so by more than this. */
    private static final long RECOVERY_REVISIONS = 1_000_000;

    /** Messages that one command deletes; it takes some milliseconds. */
    private static final int DELETIONS = 5_000;

    private static final Logger LOG = LoggerFactory.getLogger(TopicStore.class);

    /** Time between two trims for a full store: each reads the sizes of all messages. */
    private static final long REFUSED_TRIM_NANOS = Duration.ofSeconds(1).toNanos();

    public TopicStore(Kv kv, TopicKeys keys) {
        this(kv, keys, new AtomicLong(kv.timing().nowNanos()));
    }

    /**
     * Adds messages, and trims the topic if that is due. Returns the position of the last one,
     * after the trim: a process that ends then has done its part.
     */
    public CompletionStage<Long> append(List<Bytes> payloads) {
        List<Op> ops = new ArrayList<>();
        ops.add(Op.Range.of(keys.retention()));
        for (Bytes payload : payloads) {
            ops.add(new Op.PutSequential(keys.sizes(), Bytes.of(Integer.toString(payload.size())), 0));
            ops.add(new Op.PutSequential(keys.messages(), payload, 0));
        }
        return commitOrTrim(new Txn(List.of(), ops, List.of())).thenCompose(result -> {
            long last = TopicKeys.position(((OpResult.Put) result.results().get(ops.size() - 1)).key());
            return CompletableFuture.completedStage(
                            ((OpResult.Found) result.results().get(0)).entries())
                    .thenCompose(stored -> trimIfDue(stored, payloads, last))
                    .handle((trimmed, failure) -> {
                        if (failure != null) {
                            LOG.warn(
                                    "old messages stay until the next trim: topic={} why={}",
                                    keys.topic(),
                                    GroupClient.causeOf(failure).getMessage());
                        }
                        return last;
                    });
        });
    }

    /**
     * Only publishers trim. If what is beyond the retention fills the store, the one that is
     * refused must do so, or no other ever would. It stays refused: a later message of the same
     * publisher may be stored first.
     */
    private CompletionStage<TxnResult> commitOrTrim(Txn messages) {
        return kv.commit(messages).exceptionallyCompose(failure -> {
            CompletionStage<Void> trimmed = GroupClient.reasonOf(failure).reason() == Reason.QUOTA && mayTrimNow()
                    ? read(Op.Range.of(keys.retention()))
                            .thenCompose(stored -> trim(retention(stored.entries()), stored.entries()))
                    : CompletableFuture.completedStage(null);
            return trimmed.exceptionally(also -> null) // the next refusal trims again
                    .thenCompose(done -> CompletableFuture.failedStage(GroupClient.causeOf(failure)));
        });
    }

    private boolean mayTrimNow() {
        long now = kv.timing().nowNanos();
        long next = nextTrimNanos.get();
        return now - next >= 0 && nextTrimNanos.compareAndSet(next, now + REFUSED_TRIM_NANOS);
    }

    private CompletionStage<Void> trimIfDue(List<KeyValue> stored, List<Bytes> payloads, long last) {
        Retention retention = retention(stored);
        for (int i = 0; i < payloads.size(); i++) {
            if (retention.isTrimDue(
                    last - payloads.size() + 1 + i, payloads.get(i).size())) {
                return trim(retention, stored);
            }
        }
        return CompletableFuture.completedStage(null);
    }

    private static Retention retention(List<KeyValue> stored) {
        return stored.isEmpty() ? Retention.DEFAULT : Retention.decode(stored.get(0));
    }

    /** Trims first, which makes room for the key in a full store. */
    public CompletionStage<Void> retain(Retention retention) {
        return read(Op.Range.of(keys.retention()))
                .thenCompose(stored -> trim(retention, stored.entries()))
                .thenCompose(trimmed -> kv.put(keys.retention(), retention.encode()))
                .thenApply(revision -> null);
    }

    /** Deletes what is beyond the retention, unless the stored one is changed meanwhile. */
    private CompletionStage<Void> trim(Retention retention, List<KeyValue> stored) {
        Compare unchanged = Compare.unchangedSince(
                keys.retention(), stored.isEmpty() ? 0 : stored.get(0).modRevision());
        return newestBeyond(retention, KeyRange.prefix(keys.sizes()), 0, 0)
                .thenCompose(position -> deleteUpTo(position, List.of(unchanged)));
    }

    /** Returns the position of the newest message that is not kept; 0 if all are. */
    private CompletionStage<Long> newestBeyond(Retention retention, KeyRange sizes, long counted, long summed) {
        int limit = (int) Math.min(PAGE, retention.messages() - counted + 1);
        return read(new Op.Range(sizes, 0, limit, false, false, true)).thenCompose(page -> {
            long count = counted;
            long sum = summed;
            for (KeyValue size : page.entries()) {
                sum += TopicKeys.number(size.value().utf8(), size.key());
                if (!retention.keeps(++count, sum)) {
                    return CompletableFuture.completedStage(TopicKeys.position(size.key()));
                }
            }
            if (!page.more()) {
                return CompletableFuture.completedStage(0L);
            }
            Bytes oldest = page.entries().get(page.entries().size() - 1).key();
            return newestBeyond(retention, new KeyRange(sizes.from(), oldest), count, sum);
        });
    }

    /** Deletes messages and sizes from the oldest on, so that the rest never has a gap. */
    private CompletionStage<Void> deleteUpTo(long position, List<Compare> guards) {
        if (position <= 0) {
            return CompletableFuture.completedStage(null);
        }
        return keptIn(KeyRange.prefix(keys.sizes()), false).thenCompose(oldest -> {
            if (oldest.position() == 0 || oldest.position() > position) {
                return CompletableFuture.completedStage(null);
            }
            long end = Math.min(position, oldest.position() + DELETIONS - 1);
            List<Op> both = List.of(
                    new Op.Delete(TopicKeys.upTo(keys.messages(), end), false),
                    new Op.Delete(TopicKeys.upTo(keys.sizes(), end), false));
            return kv.commit(new Txn(guards, both, List.of()))
                    .thenCompose(done -> deleteUpTo(done.succeeded() && end < position ? position : 0, guards));
        });
    }

    /** Deletes all but the newest size, which says where the positions go on. */
    public CompletionStage<Void> delete() {
        return last().thenCompose(last -> deleteUpTo(last - 1, List.of())
                .thenCompose(older -> kv.commit(Txn.of(
                        new Op.Delete(TopicKeys.upTo(keys.messages(), last), false),
                        new Op.Delete(keys.subscribers(), false),
                        new Op.Delete(keys.problems(), false),
                        new Op.Delete(KeyRange.single(keys.retention()), false))))
                .thenApply(done -> null));
    }

    public CompletionStage<Status> status() {
        return edge(keys.messages(), false)
                .thenCompose(first -> last().thenCombine(
                                read(Op.Range.of(keys.retention())),
                                (last, stored) ->
                                        new Status(first == 0 ? last + 1 : first, last, retention(stored.entries()))));
    }

    /** Returns the position of the newest message that was published; 0 if none was. */
    CompletionStage<Long> last() {
        return edge(keys.sizes(), true);
    }

    private CompletionStage<Long> edge(Bytes prefix, boolean newest) {
        return read(new Op.Range(KeyRange.prefix(prefix), 0, 1, true, false, newest))
                .thenApply(found -> found.first()
                        .map(entry -> TopicKeys.position(entry.key()))
                        .orElse(0L));
    }

    /** A state of the store that was read. Each recovery gives the cluster another id. */
    record Seen(long cluster, long revision) {}

    private CompletionStage<Long> cluster() {
        return new GroupAdmin(kv.client()).status().thenApply(GroupStatus::clusterId);
    }

    /**
     * The first messages after some position.
     *
     * @param more whether the store had further ones
     */
    record Page(List<Message> messages, Seen seen, boolean more) {}

    /** The id is read first, so that no recovery after the page goes unnoticed. */
    CompletionStage<Page> pageAfter(long position) {
        Op.Range next = Op.Range.of(TopicKeys.after(keys.messages(), position)).withLimit(PAGE);
        return cluster()
                .thenCompose(cluster -> read(next)
                        .thenApply(found -> new Page(
                                found.entries().stream()
                                        .map(TopicStore::message)
                                        .toList(),
                                new Seen(cluster, found.revision()),
                                found.more())));
    }

    static Message message(KeyValue entry) {
        return new Message(TopicKeys.position(entry.key()), entry.value());
    }

    /** Watches the messages that are published after a revision. */
    WatchHandle watchAfter(long revision, Consumer<WatchEvent> watcher) {
        return kv.watch(
                new WatchSpec(KeyRange.prefix(keys.messages()), Bytes.EMPTY, revision + 1, false, true, false, false),
                watcher);
    }

    public CompletionStage<OptionalLong> position(Bytes subscriber) {
        return read(Op.Range.of(subscriber))
                .thenApply(found -> found.first()
                        .map(entry ->
                                OptionalLong.of(TopicKeys.number(entry.value().utf8(), subscriber)))
                        .orElse(OptionalLong.empty()));
    }

    /** Stores a position, unless a greater one is stored. */
    CompletionStage<TxnResult> advance(Bytes subscriber, long position) {
        Bytes digits = TopicKeys.digits(position);
        Compare isFurther =
                new Compare(KeyRange.single(subscriber), Compare.Target.VALUE, Compare.Relation.GREATER, 0, digits);
        return kv.commit(new Txn(List.of(isFurther), List.of(), List.of(Op.put(subscriber, digits))));
    }

    /** Says whether this position or an older one is kept, so that none after it was deleted. */
    CompletionStage<Boolean> keepsUpTo(long position) {
        return read(new Op.Range(TopicKeys.upTo(keys.sizes(), position), 0, 1, true, false, false))
                .thenApply(found -> found.first().isPresent());
    }

    /**
     * A position that is kept.
     *
     * @param position 0 if there is none
     * @param published the revision at which its message was published
     * @param restored whether a recovery has come after that
     * @param revision of the store that was read
     */
    private record Kept(long position, long published, boolean restored, long revision) {}

    /** The position of the newest message, and when it was the newest. */
    record Newest(long position, Seen seen) {}

    CompletionStage<Newest> newest() {
        return cluster()
                .thenCompose(cluster -> keptIn(KeyRange.prefix(keys.sizes()), true)
                        .thenApply(kept -> new Newest(kept.position(), new Seen(cluster, kept.revision()))));
    }

    /**
     * Returns the newest position that is kept, up to this one; 0 if none is; or {@link
     * #USED_AGAIN}.
     *
     * @param seen a state in which the message at the position had been published
     */
    CompletionStage<Long> newestUpTo(long position, Seen seen) {
        return keptIn(TopicKeys.upTo(keys.sizes(), position), true)
                .thenCompose(kept -> kept.position() > 0 || position == 0
                        ? CompletableFuture.completedStage(
                                kept.published() > seen.revision() ? USED_AGAIN : kept.position())
                        : hasBegunAgain(seen).thenApply(again -> again ? USED_AGAIN : 0));
    }

    /**
     * Says whether a recovery has lost the whole topic since a state. The positions of a topic that
     * it keeps jump ahead, so a low position that was published after a recovery is of a new one.
     * That holds whoever has deleted the messages before it.
     */
    private CompletionStage<Boolean> hasBegunAgain(Seen seen) {
        return keptIn(KeyRange.prefix(keys.sizes()), false).thenCompose(oldest -> {
            long later = oldest.published() - seen.revision();
            return oldest.position() <= TopicKeys.RESTORE_JUMP && later > (oldest.restored() ? RECOVERY_REVISIONS : 0)
                    ? cluster().thenApply(now -> now != seen.cluster())
                    : CompletableFuture.completedStage(false);
        });
    }

    /** A size is put once, and a recovery raises its revision and version equally. */
    private CompletionStage<Kept> keptIn(KeyRange sizes, boolean newest) {
        return read(new Op.Range(sizes, 0, 1, true, false, newest))
                .thenApply(found -> found.first()
                        .map(size -> new Kept(
                                TopicKeys.position(size.key()),
                                size.createRevision() - (size.version() - 1),
                                size.version() > 1,
                                found.revision()))
                        .orElse(new Kept(0, 0, false, found.revision())));
    }

    /**
     * Stores a position as {@link #advance} does, unless a recovery has lost its message and the
     * position may be that of another one.
     *
     * @param seen a state in which the message had been published
     */
    CompletionStage<?> advanceUnlessLost(Bytes subscriber, long position, Seen seen) {
        Bytes digits = TopicKeys.digits(position);
        Bytes size = keys.sizes().concat(digits);
        List<Compare> usual = List.of(
                isBefore(subscriber, position),
                Compare.present(size),
                Compare.number(size, Compare.Target.CREATE_REVISION, Compare.Relation.LESS, seen.revision() + 1));
        return kv.commit(new Txn(usual, List.of(Op.put(subscriber, digits)), List.of()))
                .thenCompose(done -> {
                    CompletionStage<TxnResult> unchanged = CompletableFuture.completedStage(done);
                    return done.succeeded()
                            ? unchanged
                            : isLost(position, seen)
                                    .thenCompose(lost -> lost ? unchanged : advance(subscriber, position));
                });
    }

    private CompletionStage<Boolean> isLost(long position, Seen seen) {
        return last().thenCompose(
                        last -> newestUpTo(position, seen).thenApply(kept -> last < position || kept == USED_AGAIN));
    }

    /** A problem, and the key that has it. */
    record Noted(Bytes key, Problem problem) {}

    private CompletionStage<Problem> problem(String subscriber) {
        return read(Op.Range.of(keys.problem(subscriber))).thenApply(TopicStore::problemIn);
    }

    private static Problem problemIn(Reading found) {
        return found.first().map(entry -> Problem.decode(entry.value())).orElse(Problem.NONE);
    }

    /**
     * Returns what the store has of the problem of one subscription, which may be the mark of a
     * skip. If another subscription of the name has passed the message, it stores the problem under
     * a key of its own. The position is read first, since a skip moves it and leaves its mark.
     */
    CompletionStage<Noted> lookUp(String subscriber, Problem own) {
        return position(keys.subscriber(subscriber))
                .thenCompose(stored -> problem(subscriber)
                        .thenCompose(common -> stored.orElse(0) < own.position() || common.skips(own.position())
                                ? CompletableFuture.completedStage(new Noted(keys.problem(subscriber), common))
                                : reportPassed(passed(subscriber, own.position()), own)));
    }

    private CompletionStage<Noted> reportPassed(Bytes key, Problem own) {
        return read(Op.Range.of(key)).thenCompose(found -> {
            Problem known = problemIn(found);
            if (known.skips(own.position()) || known.failures() >= own.failures()) {
                return CompletableFuture.completedStage(new Noted(key, known));
            }
            Compare unchanged = Compare.unchangedSince(
                    key, found.first().map(KeyValue::modRevision).orElse(0L));
            return kv.commit(Txn.onlyIf(unchanged, Op.put(key, own.encode()))).thenApply(done -> new Noted(key, own));
        });
    }

    private Bytes passed(String subscriber, long position) {
        return keys.passedProblems(subscriber).concat(TopicKeys.digits(position));
    }

    /**
     * Deletes the problems that subscriptions may have left when their process died. One that still
     * fails stores its problem again within a second.
     */
    CompletionStage<?> dropPassed(String subscriber) {
        KeyRange all = KeyRange.prefix(keys.passedProblems(subscriber));
        return read(new Op.Range(all, 0, 1, true, false, false))
                .thenCompose(found -> found.first().isEmpty()
                        ? CompletableFuture.completedStage(null)
                        : kv.commit(Txn.of(new Op.Delete(all, false))).thenApply(done -> null));
    }

    /** Stores a problem, unless the stored position has passed its message. */
    CompletionStage<TxnResult> report(String subscriber, Problem problem) {
        Compare hasPassed = new Compare(
                KeyRange.single(keys.subscriber(subscriber)),
                Compare.Target.VALUE,
                Compare.Relation.GREATER,
                0,
                TopicKeys.digits(problem.position() - 1));
        return kv.commit(
                new Txn(List.of(hasPassed), List.of(), List.of(Op.put(keys.problem(subscriber), problem.encode()))));
    }

    /** Deletes the problem of a subscription that has gone on after this position. */
    void solved(String subscriber, long position) {
        clear(keys.problem(subscriber));
        withdraw(subscriber, position);
    }

    /** Deletes the problem of a subscription that others of its name have passed. */
    CompletionStage<?> withdraw(String subscriber, long position) {
        return clear(passed(subscriber, position));
    }

    /** The mark of a skip stays, as a subscription may not have seen it yet. */
    private CompletionStage<?> clear(Bytes key) {
        return read(Op.Range.of(key)).thenCompose(found -> {
            if (found.first().isEmpty()) {
                return CompletableFuture.completedStage(null);
            }
            Problem problem = problemIn(found);
            Op change = problem.failures() == 0
                    ? markSkipped(key, problem.position())
                    : new Op.Delete(KeyRange.single(key), false);
            return kv.commit(Txn.onlyIf(
                            Compare.unchangedSince(key, found.entries().get(0).modRevision()), change))
                    .thenApply(done -> null);
        });
    }

    private static Op markSkipped(Bytes key, long position) {
        return Op.put(key, new Problem(position, 0, Problem.SKIPPED).encode());
    }

    /**
     * Moves a subscriber past the message for which it fails; returns its position, if there is
     * one. Of several subscriptions that fail, it moves the one with the oldest message.
     */
    public CompletionStage<OptionalLong> skip(String subscriber) {
        keys.subscriber(subscriber);
        Bytes prefix = keys.passedProblems(subscriber);
        return read(Op.Range.of(KeyRange.prefix(prefix)).withLimit(PAGE)).thenCompose(found -> {
            for (KeyValue entry : found.entries()) {
                Problem problem = Problem.decode(entry.value());
                if (problem.failures() > 0) {
                    Op olderMarks = new Op.Delete(new KeyRange(prefix, entry.key()), false);
                    return kv.commit(Txn.of(olderMarks, markSkipped(entry.key(), problem.position())))
                            .thenApply(done -> OptionalLong.of(problem.position()));
                }
            }
            return skipAtPosition(subscriber);
        });
    }

    private CompletionStage<OptionalLong> skipAtPosition(String subscriber) {
        return problem(subscriber).thenCompose(problem -> {
            if (problem.failures() == 0) {
                return skipMissed(subscriber);
            }
            return skipTo(subscriber, problem.position())
                    .thenCompose(done -> done.succeeded()
                            ? CompletableFuture.completedStage(OptionalLong.of(problem.position()))
                            : skipMissed(subscriber));
        });
    }

    /** A running subscription learns of it by the mark: it may have the messages in its memory. */
    private CompletionStage<TxnResult> skipTo(String subscriber, long position) {
        Bytes key = keys.subscriber(subscriber);
        List<Op> both =
                List.of(Op.put(key, TopicKeys.digits(position)), markSkipped(keys.problem(subscriber), position));
        return kv.commit(new Txn(List.of(isBefore(key, position)), both, List.of()));
    }

    private static Compare isBefore(Bytes subscriber, long position) {
        return new Compare(
                KeyRange.single(subscriber),
                Compare.Target.VALUE,
                Compare.Relation.LESS,
                0,
                TopicKeys.digits(position));
    }

    /** Moves a subscriber past the messages that are no longer kept. */
    private CompletionStage<OptionalLong> skipMissed(String subscriber) {
        return position(keys.subscriber(subscriber))
                .thenCombine(status(), (stored, topic) -> {
                    long last = topic.first() - 1;
                    boolean misses =
                            stored.orElse(last) < last && !TopicKeys.isJumpOfRestore(stored.getAsLong(), topic.first());
                    return misses ? OptionalLong.of(last) : OptionalLong.empty();
                })
                .thenCompose(last -> last.isEmpty()
                        ? CompletableFuture.completedStage(last)
                        : skipTo(subscriber, last.getAsLong()).thenApply(done -> last));
    }

    /** Deletes the position and the problem of a subscriber; returns whether it had a position. */
    public CompletionStage<Boolean> forget(String subscriber) {
        return kv.commit(Txn.of(
                        new Op.Delete(KeyRange.single(keys.subscriber(subscriber)), false),
                        new Op.Delete(KeyRange.single(keys.problem(subscriber)), false),
                        new Op.Delete(KeyRange.prefix(keys.passedProblems(subscriber)), false)))
                .thenApply(done -> ((OpResult.Deleted) done.results().get(0)).count() > 0);
    }

    private CompletionStage<Reading> read(Op.Range range) {
        return kv.find(range, ReadMode.LINEARIZABLE);
    }
}
