package io.murmuration.consensus.queue;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.queue.QueueCommand.Action;
import io.murmuration.consensus.queue.QueueCommand.Answer;
import io.murmuration.consensus.queue.QueueCommand.Claim;
import io.murmuration.consensus.queue.QueueCommand.Settlement;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A consumer's side of a queue, from its registration until it is removed or its session is lost.
 * It learns of its claims by a watch, passes each to the application once, and settles them, many
 * at once. One command is under way at a time. Single-threaded.
 */
public final class Subscription {

    /** Sends requests and calls the application. */
    public interface Effects {

        /**
         * Sends a command with the consumer's session, and repeats it until that is lost. {@link
         * Subscription#answered} or {@link Subscription#refused} follows.
         */
        void send(QueueCommand command);

        /** Watches the keys of the claims. {@link Subscription#changed} follows. */
        void watch(KeyRange claims, long fromRevision);

        /** Reads the keys of the claims until that succeeds. {@link Subscription#read} follows. */
        void look(KeyRange claims);

        /** The consumer has claimed an item. */
        void delivered(Claim claim, QueuedItem item);

        /** A settlement was done, or not, because the consumer no longer had the claim. */
        void settled(Settlement settlement, boolean held);

        /** The time of a claim is over, or the session was lost: another consumer gets the item. */
        void lost(Claim claim);

        /** Calls {@link Subscription#woken} after this time, also when the consumer is over. */
        default void wake(long nanos) {}

        /**
         * Returns the claims that no thread has begun to work on. None will begin them any more.
         * Only for consumers with threads.
         */
        default List<Claim> takeBack() {
            return List.of();
        }

        /**
         * The consumer is removed. Nothing follows.
         *
         * @param why null if it was closed
         */
        void over(@Nullable CoordinationException why);
    }

    private static final class Held {
        final long sinceNanos;

        /** Whether a settlement that ends the claim waits or is under way. */
        boolean ends;

        /** Whether the watch has told the end of the claim. */
        boolean deleted;

        Held(long sinceNanos) {
            this.sinceNanos = sinceNanos;
        }
    }

    /** Time until a consumer that was refused is removed, and between the attempts to do so. */
    private static final long PAUSE_NANOS = Duration.ofMillis(500).toNanos();

    private final QueueCommand.Subscribe request;
    private final Effects effects;

    /** Null if the application settles items at any time, in any order. */
    private final @Nullable Pace pace;

    private final Map<Claim, Held> claims = new TreeMap<>();

    /** Lost claims on which threads still work. */
    private final Set<Claim> late = new TreeSet<>();

    /** Has the threads now; null if they are still those of this consumer. */
    private @Nullable Subscription successor;

    private final ArrayDeque<Settlement> waiting = new ArrayDeque<>();

    /**
     * Claims whose end an answer has told, but not the watch yet, which may still tell an extension
     * of them.
     */
    private final Set<Claim> ended = new TreeSet<>();

    private @Nullable QueueCommand sent;
    private long consumer;
    private boolean looking;
    private boolean waking;
    private boolean hasSettled;
    private boolean last;

    /** Whether its threads begin no further item. */
    private boolean draining;

    /** Whether the cluster has confirmed that it gives no further item. */
    private boolean getsNoMore;

    private boolean closing;
    private boolean over;

    /** Whether it is over, but has to be removed from the cluster. */
    private boolean remains;

    /** Creates a consumer that begins each item when it gets it. */
    public Subscription(QueueCommand.Subscribe request, Effects effects) {
        this(request, null, effects);
    }

    private Subscription(QueueCommand.Subscribe request, @Nullable Pace pace, Effects effects) {
        this.request = request;
        this.pace = pace;
        this.effects = effects;
    }

    /**
     * Creates a consumer whose threads work on the items in the order of their delivery, and settle
     * each once, also if it was lost.
     *
     * @param request its prefetch counts while tasks are short
     */
    public static Subscription withThreads(int threads, QueueCommand.Subscribe request, Effects effects) {
        QueueCommand.Subscribe first = new QueueCommand.Subscribe(
                request.queue(),
                request.session(),
                threads,
                request.claimNanos(),
                request.deliveriesMax(),
                request.node());
        return new Subscription(first, new Pace(threads, request), effects);
    }

    /**
     * Passes the threads on to the next consumer, before that is started. This one is over, but
     * threads may still work on its items.
     */
    public void passThreadsTo(Subscription next) {
        next.late.addAll(late);
        successor = next;
    }

    public void start() {
        int free = Math.max(1, request.prefetch() - late.size());
        send(new QueueCommand.Subscribe(
                request.queue(),
                request.session(),
                free,
                request.claimNanos(),
                request.deliveriesMax(),
                request.node()));
    }

    private void send(QueueCommand command) {
        sent = command;
        effects.send(command);
    }

    /** Handles the response to the command under way. */
    public void answered(Answer answer) {
        QueueCommand done = sent;
        sent = null;
        if (over || done == null) {
            return;
        }
        switch (done) {
            case QueueCommand.Subscribe _ -> {
                consumer = answer.number();
                effects.watch(keys(), consumer);
            }
            case QueueCommand.Settle settle -> finished(settle.settlements(), answer);
            case QueueCommand.Resize resize -> {
                if (pace != null) {
                    pace.answered();
                }
                finished(resize.settlements(), answer);
                if (draining && resize.prefetch() == 0) {
                    getsNoMore = true;
                    returnWaiting();
                }
            }
            default -> {
                end(null);
                return;
            }
        }
        next();
    }

    /** Returns the key that exists while the consumer has this claim. */
    public Bytes key(Claim claim) {
        return QueueKey.claim(QueueKey.queue(request.queue()), consumer, claim);
    }

    private KeyRange keys() {
        return QueueKey.claims(request.queue(), consumer);
    }

    private void finished(List<Settlement> settlements, Answer answer) {
        for (int i = 0; i < settlements.size(); i++) {
            finished(settlements.get(i), answer.held().get(i));
        }
    }

    private void finished(Settlement settlement, boolean held) {
        boolean ends = settlement.action() != Action.EXTEND;
        if (!held && ends && pace != null) {
            pace.changed(); // the claim ended before, and the cluster believes that its thread is busy
        }
        if (ends) {
            forget(settlement.claim());
        } else if (!held) {
            gone(settlement.claim()); // the watch may say so later
        }
        effects.settled(settlement, held);
    }

    private void forget(Claim claim) {
        Held held = claims.remove(claim);
        if (held != null && !held.deleted) {
            ended.add(claim);
        }
    }

    /** The command under way is not done and never will be. */
    public void refused(CoordinationException why) {
        if (over) {
            removeLater(why);
            return;
        }
        if (sent instanceof QueueCommand.Resize resize && isNotUnderstood(why.reason())) {
            sent = null;
            last = false;
            if (pace != null) {
                pace.refused();
            }
            for (int i = resize.settlements().size() - 1; i >= 0; i--) {
                waiting.addFirst(resize.settlements().get(i));
            }
            next();
            return;
        }
        end(why);
        removeLater(why);
    }

    /** The cluster would give items to a consumer that is over as long as its session lives. */
    private void removeLater(CoordinationException why) {
        if (consumer != 0 && why.reason() != Reason.UNKNOWN_SESSION) {
            remains = true;
            effects.wake(PAUSE_NANOS);
        }
    }

    private QueueCommand removal() {
        return new QueueCommand.Unsubscribe(request.queue(), request.session(), consumer);
    }

    private static boolean isNotUnderstood(Reason reason) {
        return reason == Reason.UNSUPPORTED || reason == Reason.MALFORMED;
    }

    private void next() {
        if (over || sent != null || consumer == 0) {
            return;
        }
        if (!waiting.isEmpty() || (pace != null && pace.isUntold() && !closing)) {
            List<Settlement> batch = new ArrayList<>();
            Set<Claim> settled = new TreeSet<>();
            while (!waiting.isEmpty()
                    && batch.size() < QueueValidation.BATCH
                    && settled.add(waiting.getFirst().claim())) {
                batch.add(waiting.removeFirst());
            }
            send(settling(batch));
        } else if (closing) {
            send(removal());
        }
    }

    private QueueCommand settling(List<Settlement> batch) {
        if (last) {
            return new QueueCommand.Resize(request.queue(), request.session(), consumer, 1, 0, batch);
        }
        if (pace == null || !pace.isUntold()) {
            return new QueueCommand.Settle(request.queue(), request.session(), consumer, batch);
        }
        if (waiting.stream().noneMatch(each -> each.action() == Action.RETURN)) {
            pace.told(); // otherwise again with the next ones, as no other command returns items
        }
        int busy = Math.min(late.size(), pace.threads());
        int threads = pace.threads() - busy;
        int size = threads == 0 || draining ? 0 : pace.size() - busy;
        return new QueueCommand.Resize(request.queue(), request.session(), consumer, threads, size, batch);
    }

    /** Ends or extends a claim. {@link Effects#settled} follows. */
    public void settle(Settlement settlement, long nowNanos) {
        boolean ends = settlement.action() != Action.EXTEND;
        Held held = claims.get(settlement.claim());
        if (over || held == null || held.ends) {
            effects.settled(settlement, false);
            if (ends) {
                free(settlement.claim());
            }
            return;
        }
        held.ends = ends;
        if (ends && pace != null) {
            hasSettled = true;
            pace.ended(nowNanos - held.sinceNanos);
        }
        waiting.add(settlement);
        next();
    }

    /** No thread works on this lost claim any more. */
    private void free(Claim claim) {
        if (successor != null) {
            successor.free(claim);
        } else if (late.remove(claim) && pace != null) {
            pace.changed();
            next();
        }
    }

    /** Says that no item is wanted after the next one that is settled. */
    public void takeNoMore() {
        last = true;
    }

    /** Says that the threads begin no further item. Items that wait for them go to others. */
    public void drain() {
        if (pace != null && !draining) {
            draining = true;
            pace.changed();
            next();
            wakeIfAnyWaits();
        }
    }

    /** Gives items to others that wait while all threads are busy for long. */
    public void woken() {
        waking = false;
        if (remains) {
            remains = false;
            send(removal());
        }
        if (over || closing || pace == null || !pace.isUnderstood() || !anyWaits(pace)) {
            return;
        }
        if (getsNoMore) {
            returnWaiting();
            next();
        } else if (!hasSettled && !draining) {
            pace.slowDown();
            returnWaiting();
            next();
        }
        wakeIfAnyWaits();
    }

    private void returnWaiting() {
        for (Claim claim : effects.takeBack()) {
            Held held = claims.get(claim);
            if (held != null && pace != null) {
                held.ends = true;
                waiting.add(new Settlement(claim, Action.RETURN, 0));
                pace.changed();
            }
            late.remove(claim);
        }
    }

    private boolean anyWaits(Pace known) {
        long unsettled = claims.values().stream().filter(held -> !held.ends).count();
        return unsettled + late.size() > (draining ? 0 : known.threads());
    }

    private void wakeIfAnyWaits() {
        if (pace != null && !waking && anyWaits(pace)) {
            waking = true;
            hasSettled = false;
            effects.wake(pace.patienceNanos);
        }
    }

    /** Handles a change of the claims. */
    public void changed(WatchEvent.Changed changed, long nowNanos) {
        List<ClaimedTurn> fresh = new ArrayList<>();
        for (WatchEvent.Change change : changed.changes()) {
            Claim claim = QueueKey.claimOf(change.entry().key());
            if (change.isDelete()) {
                deleted(claim);
            } else if (!claims.containsKey(claim) && !ended.contains(claim)) {
                fresh.add(new ClaimedTurn(claim, QueuedItem.of(change.entry())));
            }
        }
        deliver(fresh, nowNanos);
    }

    private void deleted(Claim claim) {
        ended.remove(claim);
        Held held = claims.get(claim);
        if (held != null) {
            held.deleted = true;
            gone(claim);
        }
    }

    /** A claim no longer exists. If its end was asked for, the answer says how it ended. */
    private void gone(Claim claim) {
        Held held = claims.get(claim);
        if (!over && held != null && !held.ends) {
            forget(claim);
            if (pace != null) {
                late.add(claim);
            }
            effects.lost(claim);
        }
    }

    private void deliver(List<ClaimedTurn> fresh, long nowNanos) {
        fresh.sort(null);
        for (ClaimedTurn each : fresh) {
            if (!over) {
                claims.put(each.claim(), new Held(nowNanos));
                effects.delivered(each.claim(), each.item());
            }
        }
        wakeIfAnyWaits();
    }

    /** The watch has ended, or missed changes. */
    public void watchEnded() {
        if (!over && !looking) {
            looking = true;
            effects.look(keys());
        }
    }

    /** Handles the result of a read, which has all claims as of {@code revision}. */
    public void read(long revision, List<KeyValue> entries, long nowNanos) {
        if (over) {
            return;
        }
        Set<Claim> present = new TreeSet<>();
        List<ClaimedTurn> fresh = new ArrayList<>();
        for (KeyValue entry : entries) {
            Claim claim = QueueKey.claimOf(entry.key());
            present.add(claim);
            if (!claims.containsKey(claim) && !ended.contains(claim)) {
                fresh.add(new ClaimedTurn(claim, QueuedItem.of(entry)));
            }
        }
        if (looking && pace != null) {
            pace.changed(); // claims may have begun and ended unseen
        }
        looking = false;
        ended.retainAll(present);
        for (Claim claim : List.copyOf(claims.keySet())) {
            if (!present.contains(claim)) {
                deleted(claim);
            }
        }
        effects.watch(keys(), revision + 1);
        deliver(fresh, nowNanos);
        next();
    }

    /**
     * Removes the consumer after the settlements that wait. Items that it has not settled are ready
     * again, as if never delivered.
     */
    public void close() {
        closing = true;
        next();
    }

    /** The session of the consumer is lost. */
    public void sessionLost(CoordinationException why) {
        if (!over) {
            end(why);
        }
    }

    private void end(@Nullable CoordinationException why) {
        over = true;
        List<Settlement> unsettled = new ArrayList<>();
        if (sent instanceof QueueCommand.Settle settle) {
            unsettled.addAll(settle.settlements());
        } else if (sent instanceof QueueCommand.Resize resize) {
            unsettled.addAll(resize.settlements());
        }
        unsettled.addAll(waiting);
        waiting.clear();
        List<Claim> lost = new ArrayList<>();
        claims.forEach((claim, held) -> {
            if (!held.ends) {
                lost.add(claim);
            }
        });
        claims.clear();
        if (pace != null) {
            late.addAll(lost);
        }
        unsettled.forEach(settlement -> effects.settled(settlement, false));
        lost.forEach(effects::lost);
        effects.over(why);
    }
}
