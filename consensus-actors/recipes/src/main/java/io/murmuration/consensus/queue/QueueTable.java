package io.murmuration.consensus.queue;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.Outcome;
import io.murmuration.consensus.api.QueueItem;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.machine.Applied;
import io.murmuration.consensus.machine.KeyStore;
import io.murmuration.consensus.queue.QueueCommand.Answer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * All queues of a store. Items are kept in the store's keys only; this table knows the consumers,
 * and when claims and delays end. It holds no state that cannot be rebuilt from the keys.
 *
 * <p>Each call is one command. Its changes belong to one revision and change each key at most once.
 * Afterwards no item is ready in a queue where a consumer has room. An item is delivered by
 * priority, then by its number, to the consumer with the fewest claims.
 *
 * <p>Rejected commands throw {@link CoordinationException} and change nothing. The response is kept
 * with the client's session, and its length is part of the state hash, so the messages must be the
 * same in all releases. Those of {@link QueueValidation} may change: invalid commands never get
 * into the log.
 */
public final class QueueTable {

    /** Number of claims and delays that end by one entry of the log; the next one ends others. */
    private static final int DUE_AT_ONCE = 1_000;

    /** Maximum number of items that the consumers of one session may claim. */
    static final int CLAIMS_OF_SESSION = 40_000;

    /** Bytes of items from which a queue has a backlog. */
    private static final long BACKLOG_BYTES = 256 << 10;

    private final KeyStore store;
    private final TreeMap<Bytes, Consumers> queues = new TreeMap<>();

    /** Number of items that the consumers of each session may claim. */
    private final TreeMap<Long, Integer> claimsOfSessions = new TreeMap<>();

    /** Keys by the log time at which their claim or delay ends. */
    private final TreeMap<Long, TreeSet<Bytes>> due = new TreeMap<>();

    public QueueTable(KeyStore store) {
        this.store = store;
    }

    /** Reads consumers, claims and delays from the store after a restart. */
    public void restore() {
        Bytes from = QueueKey.ALL;
        KeyRange all = KeyRange.prefix(from);
        KeyValue next = store.first(all);
        while (next != null) {
            Bytes queue = QueueKey.queueOf(next.key());
            restore(queue);
            next = store.first(new KeyRange(QueueStatus.behind(queue), all.to()));
        }
    }

    private void restore(Bytes queue) {
        for (KeyValue entry : store.all(QueueKey.range(queue, QueueKey.CONSUMER))) {
            enter(queue, Consumer.of(queue, entry));
        }
        for (KeyValue entry : store.all(QueueKey.range(queue, ItemState.CLAIMED.letter))) {
            Consumers consumers = queues.get(queue);
            Consumer consumer = consumers == null ? null : consumers.get(QueueKey.number(queue, entry.key(), 0));
            if (consumers != null && consumer != null) {
                consumers.count(consumer, 1);
            }
            schedule(QueuedItem.of(entry).dueNanos(), entry.key());
        }
        scheduleDelayed(queue);
    }

    /** Returns the first existing keys of a range. */
    private List<KeyValue> first(KeyRange range, int limit) {
        List<KeyValue> found = new ArrayList<>();
        KeyValue next = store.first(range);
        while (next != null && found.size() < limit) {
            found.add(next);
            next = store.first(new KeyRange(next.key().concat(Bytes.wrap(new byte[1])), range.to()));
        }
        return found;
    }

    /** Runs a command. */
    public Answer run(Applied at, QueueCommand command) {
        Bytes queue = QueueKey.queue(command.queue());
        return switch (command) {
            case QueueCommand.Put put -> put(at, queue, put);
            case QueueCommand.Subscribe subscribe -> subscribe(at, queue, subscribe);
            case QueueCommand.Settle settle -> {
                Consumer consumer = consumer(queue, settle.session(), settle.consumer());
                List<QueuedItem> ready = new ArrayList<>();
                List<Boolean> held = settle(at, queue, consumer, settle.settlements(), ready);
                assign(queue, ready, at);
                yield new Answer(0, held);
            }
            case QueueCommand.Resize resize -> resize(at, queue, resize);
            case QueueCommand.Unsubscribe unsubscribe -> unsubscribe(at, queue, unsubscribe);
            case QueueCommand.MoveDead dead -> moveDead(at, queue, dead);
            case QueueCommand.Move move -> move(at, queue, move);
        };
    }

    private Answer put(Applied at, Bytes queue, QueueCommand.Put put) {
        long items = QueueStatus.items(queue, store);
        if (items + put.items().size() > put.capacity()) {
            throw new CoordinationException(
                    Outcome.NOT_DONE,
                    Reason.QUOTA,
                    "queue '" + put.queue() + "' is full: it has " + items + " items, and " + put.capacity()
                            + " are allowed",
                    items);
        }
        checkBytes(queue, put);
        long bytes = 0;
        for (QueueItem item : put.items()) {
            bytes +=
                    queue.size() + 33 + QueuedItem.HEADER_BYTES + item.content().size();
        }
        store.reserve(put.items().size(), bytes);
        long first = store.numberItems(put.items().size());
        long number = first;
        List<QueuedItem> ready = new ArrayList<>();
        for (QueueItem item : put.items()) {
            QueuedItem queued = new QueuedItem(number++, item.priority(), 0, 0, item.content());
            makeReady(queue, queued, after(at, item.delay().toNanos()), ready);
        }
        assign(queue, ready, at);
        return answer(first);
    }

    private void checkBytes(Bytes queue, QueueCommand.Put put) {
        long has = store.queueBytes(queue);
        long more = 0;
        for (QueueItem item : put.items()) {
            more += QueuedItem.countedBytes(item.content().size());
        }
        if (more > put.capacityBytes()) {
            throw CoordinationException.refused(
                    Reason.TOO_LARGE,
                    "the items take " + more + " bytes, and all of queue '" + put.queue() + "' may take "
                            + put.capacityBytes());
        } else if (has + more > put.capacityBytes()) {
            throw new CoordinationException(
                    Outcome.NOT_DONE,
                    Reason.QUOTA,
                    "queue '" + put.queue() + "' is full: its items take " + has + " bytes, and " + put.capacityBytes()
                            + " are allowed",
                    has);
        }
    }

    /** Says whether a queue has consumers, and no backlog to speak of. */
    boolean keepsUp(String name) {
        Bytes queue = QueueKey.queue(name);
        return store.queueBytes(queue) < BACKLOG_BYTES && store.count(QueueKey.range(queue, QueueKey.CONSUMER)) > 0;
    }

    private Answer subscribe(Applied at, Bytes queue, QueueCommand.Subscribe request) {
        if (!store.isLive(request.session())) {
            throw new CoordinationException(
                    Outcome.NOT_DONE,
                    Reason.UNKNOWN_SESSION,
                    "session " + Long.toHexString(request.session()) + " has ended or never was: open one, then ask",
                    request.session());
        }
        if (request.prefetch() > unreserved(request.session())) {
            throw CoordinationException.refused(
                    Reason.TOO_LARGE,
                    "the consumers of session " + Long.toHexString(request.session()) + " could claim more than "
                            + CLAIMS_OF_SESSION + " items: open another session");
        }
        Consumer consumer = new Consumer(store.revision() + 1, request);
        Bytes value = consumer.encode();
        Bytes key = QueueKey.key(queue, QueueKey.CONSUMER, consumer.number);
        store.reserve(1, key.size() + value.size());
        store.put(key, value, request.session());
        enter(queue, consumer);
        assign(queue, new ArrayList<>(), at);
        return answer(consumer.number);
    }

    /** Returns how many more items the consumers of a session may have. */
    private int unreserved(long session) {
        return CLAIMS_OF_SESSION - claimsOfSessions.getOrDefault(session, 0);
    }

    private void enter(Bytes queue, Consumer consumer) {
        queues.computeIfAbsent(queue, none -> new Consumers()).add(consumer);
        reserve(consumer.session, consumer.reserved());
    }

    private void reserve(long session, int more) {
        int sum = claimsOfSessions.getOrDefault(session, 0) + more;
        if (sum == 0) {
            claimsOfSessions.remove(session);
        } else {
            claimsOfSessions.put(session, sum);
        }
    }

    private Answer resize(Applied at, Bytes queue, QueueCommand.Resize request) {
        Consumer consumer = consumer(queue, request.session(), request.consumer());
        List<QueuedItem> ready = new ArrayList<>();
        List<Boolean> held = settle(at, queue, consumer, request.settlements(), ready);
        if (consumer != null) {
            int most = unreserved(consumer.session) + consumer.reserved();
            resize(queue, consumer, request.threads(), Math.min(request.prefetch(), most));
        }
        assign(queue, ready, at);
        return new Answer(0, held);
    }

    private void resize(Bytes queue, Consumer consumer, int threads, int prefetch) {
        Consumers consumers = queues.get(queue);
        if (consumers != null && (consumer.threads != threads || consumer.prefetch != prefetch)) {
            reserve(consumer.session, -consumer.reserved());
            consumers.resize(consumer, threads, prefetch);
            reserve(consumer.session, consumer.reserved());
            store.put(QueueKey.key(queue, QueueKey.CONSUMER, consumer.number), consumer.encode(), consumer.session);
        }
    }

    /** Returns for each settlement whether the consumer had the claim. */
    private List<Boolean> settle(
            Applied at,
            Bytes queue,
            @Nullable Consumer consumer,
            List<QueueCommand.Settlement> settlements,
            List<QueuedItem> ready) {
        List<Boolean> held = new ArrayList<>();
        for (QueueCommand.Settlement each : settlements) {
            Bytes key = consumer == null ? Bytes.EMPTY : QueueKey.claim(queue, consumer.number, each.claim());
            KeyValue claimed = consumer == null ? null : store.get(key);
            held.add(claimed != null);
            if (claimed == null || consumer == null) {
                continue;
            }
            QueuedItem item = QueuedItem.of(claimed);
            switch (each.action()) {
                case ACKNOWLEDGE -> release(queue, consumer, key, item);
                case RETRY -> {
                    release(queue, consumer, key, item);
                    giveBack(queue, item, consumer, after(at, each.nanos()), ready);
                }
                case EXTEND -> {
                    unschedule(item.dueNanos(), key);
                    QueuedItem extended = item.extendedUntil(at.logNanos() + each.nanos());
                    store.put(key, extended.encode(), consumer.session);
                    schedule(extended.dueNanos(), key);
                }
                case RETURN -> {
                    release(queue, consumer, key, item);
                    ready.add(item.undelivered());
                }
            }
        }
        return held;
    }

    private @Nullable Consumer consumer(Bytes queue, long session, long number) {
        Consumers consumers = queues.get(queue);
        Consumer consumer = consumers == null ? null : consumers.get(number);
        return consumer != null && consumer.session == session ? consumer : null;
    }

    /** Ends a claim. */
    private void release(Bytes queue, Consumer consumer, Bytes key, QueuedItem item) {
        store.delete(key);
        unschedule(item.dueNanos(), key);
        Consumers consumers = queues.get(queue);
        if (consumers != null) {
            consumers.count(consumer, -1);
        }
    }

    /**
     * Puts an item back that its consumer has not acknowledged.
     *
     * @param readyNanos log time at which it can be delivered again; 0 = now
     */
    private void giveBack(Bytes queue, QueuedItem item, Consumer consumer, long readyNanos, List<QueuedItem> ready) {
        QueuedItem free = item.free(item.deliveries());
        if (item.deliveries() >= consumer.deliveriesMax) {
            store.put(QueueKey.key(queue, ItemState.DEAD.letter, item.number()), free.encode(), 0);
        } else {
            makeReady(queue, free, readyNanos, ready);
        }
    }

    private void makeReady(Bytes queue, QueuedItem item, long readyNanos, List<QueuedItem> ready) {
        if (readyNanos == 0) {
            ready.add(item);
            return;
        }
        store.put(QueueKey.key(queue, ItemState.DELAYED.letter, readyNanos, item.number()), item.encode(), 0);
        scheduleDelayed(queue);
    }

    /** Returns the log time after a delay; 0 without one. */
    private static long after(Applied at, long delayNanos) {
        return delayNanos == 0 ? 0 : at.logNanos() + delayNanos;
    }

    private Answer unsubscribe(Applied at, Bytes queue, QueueCommand.Unsubscribe request) {
        Consumer consumer = consumer(queue, request.session(), request.consumer());
        if (consumer == null) {
            return answer(0);
        }
        leave(queue, consumer);
        List<QueuedItem> ready = new ArrayList<>();
        for (KeyValue claimed : store.all(QueueKey.claims(queue, consumer.number))) {
            QueuedItem item = QueuedItem.of(claimed);
            release(queue, consumer, claimed.key(), item);
            ready.add(item.undelivered());
        }
        int count = ready.size();
        assign(queue, ready, at);
        return answer(count);
    }

    private void leave(Bytes queue, Consumer consumer) {
        store.delete(QueueKey.key(queue, QueueKey.CONSUMER, consumer.number));
        Consumers consumers = queues.get(queue);
        if (consumers != null) {
            consumers.remove(consumer);
        }
        reserve(consumer.session, -consumer.reserved());
    }

    private Answer move(Applied at, Bytes queue, QueueCommand.Move request) {
        List<QueuedItem> ready = new ArrayList<>();
        List<KeyValue> moved = first(QueueKey.range(queue, request.from().letter), request.limit());
        for (KeyValue entry : moved) {
            store.delete(entry.key());
            if (request.ready()) {
                ready.add(QueuedItem.of(entry).free(0));
            }
        }
        if (request.from() == ItemState.DELAYED) {
            scheduleDelayed(queue);
        }
        assign(queue, ready, at);
        return answer(moved.size());
    }

    private Answer moveDead(Applied at, Bytes queue, QueueCommand.MoveDead request) {
        KeyValue dead = store.get(QueueKey.key(queue, ItemState.DEAD.letter, request.item()));
        if (dead == null) {
            return answer(0);
        }
        store.delete(dead.key());
        List<QueuedItem> ready = new ArrayList<>();
        if (request.ready()) {
            ready.add(QueuedItem.of(dead).free(0));
        }
        assign(queue, ready, at);
        return answer(1);
    }

    private static Answer answer(long number) {
        return new Answer(number, List.of());
    }

    /**
     * Gives items to the consumers that have room, and stores the others as ready.
     *
     * @param loose items that are in no key at the moment
     */
    private void assign(Bytes queue, List<QueuedItem> loose, Applied at) {
        loose.sort(null);
        KeyRange stored = QueueKey.range(queue, ItemState.READY.letter);
        Consumers consumers = queues.get(queue);
        Consumer consumer = consumers == null ? null : consumers.next();
        int next = 0;
        while (consumers != null && consumer != null) {
            KeyValue waiting = store.first(stored);
            QueuedItem item = waiting == null ? null : QueuedItem.of(waiting);
            if (next < loose.size() && (item == null || loose.get(next).compareTo(item) < 0)) {
                item = loose.get(next++);
            } else if (waiting != null) {
                store.delete(waiting.key());
            }
            if (item == null) {
                break;
            }
            claim(queue, item, consumer, at.logNanos());
            consumers.count(consumer, 1);
            consumer = consumers.next();
        }
        for (QueuedItem item : loose.subList(next, loose.size())) {
            store.put(item.readyKey(queue), item.encode(), 0);
        }
        if (consumers != null && consumers.isIdle()) {
            queues.remove(queue);
        }
    }

    private void claim(Bytes queue, QueuedItem item, Consumer consumer, long logNanos) {
        QueuedItem claimed = item.claimedUntil(logNanos + consumer.claimNanos);
        QueueCommand.Claim claim = new QueueCommand.Claim(store.revision() + 1, item.number());
        Bytes key = QueueKey.claim(queue, consumer.number, claim);
        store.put(key, claimed.encode(), consumer.session);
        schedule(claimed.dueNanos(), key);
    }

    /** Returns the claims of a consumer that wait behind those that its threads work on. */
    private Set<Bytes> waiting(Bytes queue, Consumer consumer) {
        if (consumer.claims <= consumer.threads) {
            return new TreeSet<>();
        }
        TreeMap<ClaimedTurn, Bytes> turns = new TreeMap<>();
        for (KeyValue claimed : store.all(QueueKey.claims(queue, consumer.number))) {
            turns.put(new ClaimedTurn(QueueKey.claimOf(claimed.key()), QueuedItem.of(claimed)), claimed.key());
        }
        return turns.values().stream().skip(consumer.threads).collect(Collectors.toCollection(TreeSet::new));
    }

    /**
     * Ends a claim that its consumer has not settled. The item is ready again, or dead if it was
     * delivered too often. If it was not begun, that delivery does not count.
     */
    private void end(Bytes queue, Consumer consumer, KeyValue claimed, boolean begun, List<QueuedItem> ready) {
        QueuedItem item = QueuedItem.of(claimed);
        release(queue, consumer, claimed.key(), item);
        if (begun) {
            giveBack(queue, item, consumer, 0, ready);
        } else {
            ready.add(item.undelivered());
        }
    }

    /**
     * Removes the consumers of ended sessions, and ends their claims.
     *
     * <p>A consumer with more items than threads begins the next one before the cluster knows that
     * the one before is done. If that next one has ended the process, its delivery did not count.
     * So that this happens once, the others then get no more items than they have threads, until
     * they ask for more.
     *
     * @param keys of queues that are bound to the sessions
     */
    public void sessionsEnded(Applied at, Collection<Bytes> keys) {
        TreeMap<Bytes, List<Consumer>> gone = new TreeMap<>();
        for (Bytes key : keys) {
            Bytes queue = QueueKey.queueOf(key);
            Consumers consumers = queues.get(queue);
            if (consumers != null && QueueKey.letterOf(queue, key) == QueueKey.CONSUMER) {
                Consumer consumer = consumers.get(QueueKey.number(queue, key, 0));
                if (consumer != null) {
                    gone.computeIfAbsent(queue, none -> new ArrayList<>()).add(consumer);
                }
            }
        }
        for (Map.Entry<Bytes, List<Consumer>> each : gone.entrySet()) {
            Bytes queue = each.getKey();
            each.getValue().forEach(consumer -> leave(queue, consumer));
            List<QueuedItem> ready = new ArrayList<>();
            boolean anyWaited = false;
            for (Consumer consumer : each.getValue()) {
                Set<Bytes> waiting = waiting(queue, consumer);
                anyWaited |= !waiting.isEmpty();
                for (KeyValue claimed : store.all(QueueKey.claims(queue, consumer.number))) {
                    end(queue, consumer, claimed, !waiting.contains(claimed.key()), ready);
                }
            }
            Consumers others = queues.get(queue);
            if (anyWaited && others != null) {
                others.withWaitingItems().forEach(other -> resize(queue, other, other.threads, other.threads));
            }
            assign(queue, ready, at);
        }
    }

    /**
     * Returns the log time at which the next claim or delay ends; {@link Long#MAX_VALUE} = never.
     */
    public long dueNanos() {
        return due.isEmpty() ? Long.MAX_VALUE : due.firstKey();
    }

    /** Ends the claims and delays whose time is over, up to a limit. */
    public void elapsed(Applied at) {
        TreeMap<Bytes, List<QueuedItem>> ready = new TreeMap<>();
        Map<Consumer, Expired> expired = new LinkedHashMap<>();
        for (int count = 0; count < DUE_AT_ONCE && dueNanos() <= at.logNanos(); ) {
            // All that end at one moment do so together: the leader waits for each moment once.
            for (Bytes key : new ArrayList<>(due.firstEntry().getValue())) {
                Bytes queue = QueueKey.queueOf(key);
                elapsed(queue, key, expired, ready.computeIfAbsent(queue, none -> new ArrayList<>()));
                count++;
            }
        }
        expired.forEach((consumer, claims) -> {
            if (claims.begun > 0) {
                // Threads may still be busy with them. The consumer says when they are not.
                int threads = Math.max(0, consumer.threads - claims.begun);
                resize(claims.queue, consumer, threads, Math.min(consumer.prefetch, threads));
            }
        });
        ready.forEach((queue, items) -> assign(queue, items, at));
    }

    private void elapsed(Bytes queue, Bytes key, Map<Consumer, Expired> expired, List<QueuedItem> ready) {
        KeyValue entry = store.get(key);
        Consumers consumers = queues.get(queue);
        if (entry == null || consumers == null) {
            throw new IllegalStateException("key " + key + " is due, but does not exist");
        }
        if (QueueKey.letterOf(queue, key) == ItemState.DELAYED.letter) {
            store.delete(key);
            scheduleDelayed(queue);
            ready.add(QueuedItem.of(entry));
            return;
        }
        Consumer consumer = consumers.get(QueueKey.number(queue, key, 0));
        if (consumer == null) {
            throw new IllegalStateException("the consumer of claim " + key + " does not exist");
        }
        boolean begun = true;
        if (consumer.hasThreads()) {
            Expired claims = expired.computeIfAbsent(consumer, each -> new Expired(queue, waiting(queue, each)));
            begun = !claims.waiting.contains(key);
            claims.begun += begun ? 1 : 0;
        }
        end(queue, consumer, entry, begun, ready);
    }

    /** Claims of a consumer whose time is over. */
    private static final class Expired {
        final Bytes queue;
        final Set<Bytes> waiting;
        int begun;

        Expired(Bytes queue, Set<Bytes> waiting) {
            this.queue = queue;
            this.waiting = waiting;
        }
    }

    /** Schedules the delayed item of a queue that is ready first, instead of the former one. */
    private void scheduleDelayed(Bytes queue) {
        KeyValue first = store.first(QueueKey.range(queue, ItemState.DELAYED.letter));
        Bytes next = first == null ? null : first.key();
        Consumers consumers = queues.computeIfAbsent(queue, none -> new Consumers());
        Bytes former = consumers.nextDelayed;
        if (next != null && Objects.equals(next, former)) {
            return;
        }
        if (former != null) {
            unschedule(QueueKey.number(queue, former, 0), former);
        }
        if (next != null) {
            schedule(QueueKey.number(queue, next, 0), next);
        }
        consumers.nextDelayed = next;
        if (consumers.isIdle()) {
            queues.remove(queue);
        }
    }

    private void schedule(long dueNanos, Bytes key) {
        due.computeIfAbsent(dueNanos, none -> new TreeSet<>()).add(key);
    }

    private void unschedule(long dueNanos, Bytes key) {
        due.computeIfPresent(dueNanos, (then, keys) -> {
            keys.remove(key);
            return keys.isEmpty() ? null : keys;
        });
    }
}
