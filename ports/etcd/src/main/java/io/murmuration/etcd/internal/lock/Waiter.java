package io.murmuration.etcd.internal.lock;

import io.murmuration.consensus.WatchHandle;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.api.WatchSpec;
import io.murmuration.etcd.internal.call.Code;
import io.murmuration.etcd.internal.call.EtcdCall;
import io.murmuration.etcd.internal.call.EtcdException;
import io.murmuration.etcd.internal.lock.KeyQueue.Place;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A call that waits until its key is the first of a queue. It watches the key before its own, so a
 * release wakes one waiter. If the call ends sooner, its key is deleted. For the port's thread.
 *
 * <p>A client that gives a call up and repeats it, perhaps at another node, has two calls with one
 * key, whose writes arrive in any order. Three rules keep the one from deleting what the other has
 * won. Each call writes the key, and deletes it only at the mod revision of that write. A call that
 * finds the key in the first place never deletes it. And a call wins only at a mod revision of its
 * own.
 */
final class Waiter {

    private static final Duration RETRY = Duration.ofMillis(500);

    /**
     * The key has become the first.
     *
     * @param joined the revision at which it was added, or found
     * @param revision one at which it is the first
     */
    record Turn(KeyValue own, long joined, long revision) {}

    private final EtcdCall call;
    private final KeyQueue queue;
    private final String expired;
    private final CompletableFuture<Turn> turn = new CompletableFuture<>();
    private final CompletableFuture<Void> over = new CompletableFuture<>();
    private final List<WatchHandle> watches = new ArrayList<>(2);
    private Runnable joining = () -> {};

    /** The key as this call has last written it. */
    private volatile @Nullable KeyValue own;

    private long joinedAt;

    /** Whether another call has written the key, and may delete it. This one then joins again. */
    private volatile boolean isShared;

    /** Whether no other call can have won with the key as this one has written it. */
    private boolean mayLeave;

    private boolean isLeaving;

    /** @param expired the error for a key that is deleted while it waits */
    Waiter(EtcdCall call, KeyQueue queue, String expired) {
        this.call = call;
        this.queue = queue;
        this.expired = expired;
    }

    /** Is completed when it has its turn, or has left the queue. */
    CompletionStage<Void> over() {
        return over;
    }

    /** See {@link KeyQueue#join}. */
    CompletionStage<Turn> join(long lease, @Nullable Bytes value) {
        joining = () -> after(queue.join(lease, value, call), this::joined);
        joining.run();
        return turn;
    }

    private void joined(Place place, @Nullable Throwable failure) {
        if (failure != null) {
            boolean hasExpired = own != null && EtcdException.of(failure).code() == Code.NOT_FOUND;
            fail(hasExpired ? new EtcdException(Code.UNKNOWN, expired) : failure);
            return;
        }
        boolean isFirstJoin = own == null;
        own = Objects.requireNonNull(place.own());
        joinedAt = place.revision();
        isShared = !place.isNew();
        mayLeave = place.isNew();
        if (isFirstJoin) {
            call.onClose(this::leave);
        } else if (call.isClosed()) {
            leave();
        }
        if (!place.isNew()) {
            look();
        } else if (!call.isClosed()) {
            at(place);
        }
    }

    private void at(Place place) {
        KeyValue mine = Objects.requireNonNull(own);
        KeyValue now = place.own();
        KeyValue before = place.before();
        if (now == null || now.createRevision() != mine.createRevision()) {
            mayLeave = false;
            if (!isShared || call.isClosed()) {
                fail(new EtcdException(Code.UNKNOWN, expired));
            } else if (before != null) {
                joining.run();
            } else {
                // The key may have been first, and another call may have won and released with it.
                fail(new EtcdException(
                        Code.UNAVAILABLE, "murmuration: another call of this lease has deleted the key"));
            }
        } else if (before != null) {
            isShared |= now.modRevision() != mine.modRevision();
            mayLeave = true;
            await(mine.key(), before.key(), place.revision());
        } else if (now.modRevision() == mine.modRevision() || call.isClosed()) {
            over.complete(null);
            turn.complete(new Turn(mine, joinedAt, place.revision()));
        } else {
            takeOver(mine);
        }
    }

    /** The call that has written the key last may be about to delete it. */
    private void takeOver(KeyValue mine) {
        mayLeave = false;
        isShared = true;
        after(queue.takeOver(mine), (place, failure) -> {
            if (failure != null) {
                lookAgainAfter(failure);
                return;
            }
            KeyValue now = place.own();
            own = now != null && now.createRevision() == mine.createRevision() ? now : mine;
            at(place);
        });
    }

    private void await(Bytes key, Bytes before, long after) {
        if (call.isClosed()) {
            leave();
            return;
        }
        CompletableFuture<WatchEvent> changed = new CompletableFuture<>();
        watch(new WatchSpec(KeyRange.single(before), Bytes.EMPTY, after + 1, false, false, true, false), changed);
        watch(WatchSpec.of(KeyRange.single(key)).from(after + 1), changed);
        call.then(changed, event -> {
            closeWatches();
            if (event instanceof WatchEvent.Ended) {
                queue.kv.timing().again(RETRY, this::look);
            } else {
                look();
            }
        });
    }

    private void watch(WatchSpec spec, CompletableFuture<WatchEvent> changed) {
        watches.add(queue.kv.watch(spec, event -> {
            if (event instanceof WatchEvent.Changed written
                    && !written.changes().get(0).isDelete()) {
                isShared = true;
            }
            if (!(event instanceof WatchEvent.Progress)) {
                changed.complete(event);
            }
        }));
    }

    /** Keeps its place while the cluster has no leader. */
    private void look() {
        KeyValue mine = Objects.requireNonNull(own);
        after(queue.find(mine.key(), mine.createRevision()), (place, failure) -> {
            if (isLeaving) {
                return;
            }
            if (failure == null) {
                at(place);
            } else {
                lookAgainAfter(failure);
            }
        });
    }

    private void lookAgainAfter(Throwable failure) {
        if (passes(failure)) {
            queue.kv.timing().again(RETRY, this::look);
        } else if (mayLeave) {
            turn.completeExceptionally(failure);
        } else {
            fail(failure);
        }
    }

    private void fail(Throwable why) {
        over.complete(null);
        turn.completeExceptionally(why);
    }

    /** If the key may hold the lock for another call, what is in progress comes here again. */
    private void leave() {
        closeWatches();
        if (mayLeave && !isLeaving && !over.isDone()) {
            isLeaving = true;
            delete(Objects.requireNonNull(own));
        }
    }

    /** Tries until the cluster answers: the client may keep its lease alive for ever. */
    private void delete(KeyValue mine) {
        after(KeyQueue.leave(queue.kv, mine), (done, failure) -> {
            if (failure != null && passes(failure)) {
                queue.kv.timing().again(RETRY, () -> delete(mine));
            } else {
                over.complete(null);
            }
        });
    }

    private static boolean passes(Throwable failure) {
        Code code = EtcdException.of(failure).code();
        return code == Code.UNAVAILABLE || code == Code.RESOURCE_EXHAUSTED;
    }

    private void closeWatches() {
        watches.forEach(WatchHandle::close);
        watches.clear();
    }

    /** Goes on on the port's thread, also if the call has ended. */
    private <T> void after(CompletionStage<T> stage, BiConsumer<T, @Nullable Throwable> next) {
        stage.whenCompleteAsync(next, call.link().executor());
    }
}
