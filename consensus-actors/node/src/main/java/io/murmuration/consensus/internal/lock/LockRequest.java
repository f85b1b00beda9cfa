package io.murmuration.consensus.internal.lock;

import io.murmuration.consensus.Session;
import io.murmuration.consensus.api.Acquire;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.internal.client.ClientFuture;
import io.murmuration.consensus.lock.LockAcquisition;
import io.murmuration.consensus.lock.OwnerId;
import java.time.Duration;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * One request of this node for a lock. Runs what its {@link LockAcquisition} decides. Everything
 * runs on the client's thread, except {@link #isValid} and what it reads.
 */
public final class LockRequest extends WaitingLockRequest {

    /** Receives the result of the request, on the client's thread. */
    public interface Listener {

        void held(LockRequest call);

        void notFree();

        void failed(CoordinationException why);

        /** Called before anyone else can acquire the lock. */
        void lost();
    }

    private final RecipeClient client;
    private final Session session;
    private final OwnerId owner;
    private final boolean failsOnDeadlock;
    private final Listener listener;
    private final CompletableFuture<Void> released = new ClientFuture<>();
    private Runnable cancelLimit = () -> {};
    private boolean isRepeated;
    private volatile boolean held;
    private volatile long holdUntilNanos;
    private volatile long token;

    public LockRequest(
            RecipeClient client, Session session, Acquire request, boolean failsOnDeadlock, Listener listener) {
        super(client.groupClient(), request);
        this.client = client;
        this.session = session;
        this.owner = OwnerId.of(request.session(), request.owner());
        this.failsOnDeadlock = failsOnDeadlock;
        this.listener = listener;
    }

    /** Sends the request as soon as these requests of its owner have left their queues. */
    void start(List<LockRequest> leaving) {
        client.counts.asked();
        if (leaving.isEmpty()) {
            startAfter(Collections.emptyIterator());
            return;
        }
        isRepeated = leaving.stream()
                .anyMatch(other -> other.request().names().equals(request().names()));
        startAfter(leaving.stream().filter(this::isRefusedBeside).iterator());
    }

    private void startAfter(Iterator<LockRequest> leaving) {
        if (leaving.hasNext()) {
            CompletionStage<Void> gone = leaving.next().released;
            gone.whenComplete((done, failure) -> client.run(() -> startAfter(leaving)));
        } else if (!acquisition().isOver()) {
            acquisition().start(client.nowNanos());
        }
    }

    /** Says whether the store refuses this request while its owner has that one. */
    private boolean isRefusedBeside(LockRequest other) {
        Acquire mine = request();
        Acquire theirs = other.request();
        return mine.space() == theirs.space()
                && !Collections.disjoint(mine.names(), theirs.names())
                && (mine.mode() != theirs.mode() || !mine.names().equals(theirs.names()));
    }

    /** Withdraws the request: its caller no longer waits for it. */
    public void withdraw(CoordinationException why) {
        acquisition().withdraw(why);
    }

    /** Releases the lock, on any thread. Completed when that is confirmed. */
    public CompletionStage<Void> release() {
        held = false;
        client.run(() -> {
            if (acquisition().isHeld()) {
                client.leaves(this);
            }
            acquisition().release();
        });
        return released.copy();
    }

    void sessionLost(CoordinationException why) {
        acquisition().sessionLost(why);
    }

    Session session() {
        return session;
    }

    OwnerId owner() {
        return owner;
    }

    boolean failsOnDeadlock() {
        return failsOnDeadlock;
    }

    /** Says whether its owner had the lock already, other than by a request that was leaving. */
    public boolean isHeldTwice() {
        return acquisition().isAgain() && !isRepeated;
    }

    public long token() {
        return token;
    }

    boolean isHeld() {
        return acquisition().isHeld();
    }

    long heldNanos(long nowNanos) {
        return acquisition().heldNanos(nowNanos);
    }

    public boolean isValid() {
        return held && session.isValid() && (request().holdNanos() == 0 || client.nowNanos() - holdUntilNanos < 0);
    }

    public long validUntilNanos() {
        long until = session.validUntilNanos();
        return request().holdNanos() > 0 && holdUntilNanos - until < 0 ? holdUntilNanos : until;
    }

    @Override
    public void run(Runnable work) {
        // Responses and events already arrive on the client's thread.
        work.run();
    }

    @Override
    public void runAfter(Duration delay, Runnable work) {
        client.runAfter(delay, work);
    }

    @Override
    public void watch(Bytes key, long fromRevision) {
        client.deadlocks().waits(this);
        super.watch(key, fromRevision);
    }

    @Override
    public void held() {
        token = acquisition().token();
        holdUntilNanos = acquisition().holdUntilNanos();
        held = true;
        client.counts.held(acquisition().waitedNanos());
        client.held(this);
        if (acquisition().hasLimit()) {
            awaitLimit();
        }
        listener.held(this);
    }

    private void awaitLimit() {
        long left = Math.max(0, holdUntilNanos - client.nowNanos());
        cancelLimit = client.runAfter(Duration.ofNanos(left), () -> {
            acquisition().elapsed(client.nowNanos());
            if (acquisition().isHeld()) {
                // The limit can be longer than the longest timer.
                awaitLimit();
            }
        });
    }

    @Override
    public void notFree() {
        client.counts.notHeld();
        end(null);
        listener.notFree();
    }

    @Override
    public void failed(CoordinationException why) {
        client.counts.notHeld();
        client.deadlocks().forget(this);
        if (acquisition().isOver()) {
            end(null);
        } else {
            client.leaves(this);
        }
        listener.failed(why);
    }

    @Override
    public void lost() {
        client.counts.lost(acquisition().heldNanos(client.nowNanos()));
        held = false;
        end(CoordinationException.refused(Reason.NOT_HOLDER, "the lock was lost before it was released"));
        listener.lost();
    }

    @Override
    public void over(@Nullable CoordinationException why) {
        if (acquisition().wasHeld()) {
            client.counts.released(acquisition().heldNanos(client.nowNanos()));
        }
        end(why);
    }

    private void end(@Nullable CoordinationException why) {
        cancelLimit.run();
        client.forget(this, session.id());
        if (why == null) {
            released.complete(null);
        } else {
            released.completeExceptionally(why);
        }
    }
}
