package io.murmuration.consensus;

import io.murmuration.consensus.api.Acquire;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.internal.client.BlockingCall;
import io.murmuration.consensus.internal.client.ClientFuture;
import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.consensus.internal.client.Timing;
import io.murmuration.consensus.internal.lock.HolderSearch;
import io.murmuration.consensus.internal.lock.LockOwner;
import io.murmuration.consensus.internal.lock.LockRequest;
import io.murmuration.consensus.internal.lock.RecipeClient;
import io.murmuration.consensus.lock.Deadlock;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A lock, a shared lock, permits of a semaphore, a lock on a tree, or several locks at once.
 * Creating it requests nothing; each call that acquires it does. Thread-safe.
 *
 * <p>Requests are served in their order. Futures fail with {@link CoordinationException}: {@link
 * Reason#DEADLINE} if the lock was not granted in time, {@link Reason#UNKNOWN_SESSION} if the
 * session was lost meanwhile. They are completed on this node's client thread: use their {@code
 * Async} methods for code that may block.
 *
 * <p>A deadlock is logged, and the error of a request that waited in it shows the circle. See also
 * {@link #failOnDeadlock}.
 */
public final class Lock {

    private static final Logger LOG = LoggerFactory.getLogger(Lock.class);

    private static final long NO_SESSION = -1;

    private final RecipeClient client;
    private final @Nullable Session session;
    private final LockOwner owner;
    private final Request request;
    private final Options options;

    private record Options(Duration delay, boolean failsOnDeadlock) {}

    /** Creates the request for an acquisition. */
    @FunctionalInterface
    interface Request {

        Acquire of(long session, Bytes owner);
    }

    Lock(RecipeClient client, @Nullable Session session, LockOwner owner, Request request) {
        this(client, session, owner, request, new Options(Duration.ZERO, false));
    }

    private Lock(RecipeClient client, @Nullable Session session, LockOwner owner, Request request, Options options) {
        this.client = client;
        this.session = session;
        this.owner = owner;
        this.request = request;
        this.options = options;
    }

    /**
     * Returns this lock with a delay: if the holder's session ends while it holds the lock, nobody
     * can acquire it for so long. This is for resources that cannot check tokens. It does not apply
     * to a release. If an owner acquires the lock several times, the longest delay counts until its
     * last release.
     */
    public Lock withDelay(Duration changed) {
        return new Lock(client, session, owner, request, new Options(changed, options.failsOnDeadlock()));
    }

    /**
     * Returns this lock with requests that fail if they close a circle of waiting owners, with
     * {@link Reason#DEADLOCK} and the circle in the message. The request is withdrawn; the
     * owner keeps its other locks, and should release them before it tries again. This is for
     * owners that release nothing while they wait. It has no effect on permits, nor while a replica
     * of an older release answers.
     */
    public Lock failOnDeadlock() {
        return new Lock(client, session, owner, request, new Options(options.delay(), true));
    }

    /**
     * Acquires the lock, without a limit on the wait. Cancelling the future withdraws the request,
     * even if it has just been granted.
     */
    public CompletionStage<Held> acquireAsync() {
        return acquire(Optional.empty(), owner::shouldWarn);
    }

    /**
     * Acquires the lock within {@code timeout}, or withdraws the request. Cancelling the future
     * withdraws it, too.
     *
     * @param timeout zero: acquires the lock only if it is free and nobody waits for it
     */
    public CompletionStage<Held> acquireAsync(Duration timeout) {
        return acquire(Optional.of(timeout), owner::shouldWarn);
    }

    private CompletableFuture<Held> acquire(Optional<Duration> limit, BooleanSupplier warns) {
        Optional<Duration> timeout = limit.map(Timing::bounded);
        CompletableFuture<Held> result = new ClientFuture<>();
        boolean waits = !timeout.equals(Optional.of(Duration.ZERO));
        ask(waits, waits ? timeout : Optional.of(client.groupClient().deadline()), new Outcomes<>(result, warns) {
            @Override
            boolean complete(Held held) {
                return result.complete(held);
            }

            @Override
            public void notFree() {
                failLate("is not free", this);
            }
        });
        return result;
    }

    /**
     * Acquires the lock within {@code timeout}, and blocks until then. Must not be called on the
     * client thread, where futures of this node are completed.
     *
     * @throws CoordinationException for the same reasons as the futures
     * @throws InterruptedException if this thread is interrupted; the request is withdrawn
     */
    public Held acquire(Duration timeout) throws InterruptedException {
        owner.requests(true);
        // A thread that blocks for a lock that it already holds does so on purpose.
        CompletableFuture<Held> result = acquire(Optional.of(timeout), () -> false);
        try {
            return result.get();
        } catch (ExecutionException failed) {
            throw BlockingCall.reasonOf(failed);
        } catch (InterruptedException interrupted) {
            withdraw(result);
            throw interrupted;
        }
    }

    /** Withdraws a request, or releases the lock if it was granted at the same moment. */
    static void withdraw(CompletableFuture<Held> result) {
        if (!result.cancel(false) && !result.isCompletedExceptionally()) {
            result.join().release();
        }
    }

    /** Acquires the lock only if it is free and nobody waits for it. */
    public CompletionStage<Optional<Held>> tryAcquire() {
        CompletableFuture<Optional<Held>> result = new ClientFuture<>();
        ask(false, Optional.of(client.groupClient().deadline()), new Outcomes<>(result, owner::shouldWarn) {
            @Override
            boolean complete(Held held) {
                return result.complete(Optional.of(held));
            }

            @Override
            public void notFree() {
                result.complete(Optional.empty());
            }
        });
        return result;
    }

    private void ask(boolean waits, Optional<Duration> timeout, Outcomes<?> outcomes) {
        owner.requests(false);
        LockOwner.Flow flow = outcomes.flow;
        // Reports an invalid request here, to the caller.
        asked(1, flow);
        opened().whenComplete((open, failure) -> {
            if (failure != null) {
                outcomes.failed(GroupClient.reasonOf(failure));
            } else {
                Acquire asked = asked(open.id(), flow);
                client.run(() -> begin(open, waits ? asked : asked.atOnce(), outcomes));
            }
        });
        timeout.ifPresent(time -> limit(outcomes, time));
    }

    private CompletionStage<Session> opened() {
        return session == null ? client.session() : CompletableFuture.completedStage(session);
    }

    private void limit(Outcomes<?> outcomes, Duration time) {
        Runnable callOff = client.timing()
                .after(time, () -> failLate("was not acquired within " + time.toMillis() + " ms", outcomes));
        whenOver(outcomes.result, failure -> callOff.run());
    }

    /** Fails with a message that names holder or deadlock, if a short look finds one. */
    private void failLate(String what, Outcomes<?> outcomes) {
        // The caller does not wait for a session that is not open yet: it holds nothing.
        AtomicLong own = new AtomicLong(NO_SESSION);
        opened().thenAccept(open -> own.set(open.id()));
        Acquire asked = asked(own.get(), outcomes.flow);
        String late = asked.space().word() + " '" + String.join("' and '", asked.names()) + "' " + what;
        CompletionStage<String> held = HolderSearch.holders(client.groupClient(), asked)
                .handle((holders, failure) -> holders == null || holders.isEmpty() ? late : late + ": " + holders);
        client.run(() -> client.deadlocks()
                .of(outcomes.call)
                .exceptionally(failure -> Optional.empty())
                .thenCombine(
                        held,
                        (circle, text) -> circle.map(Deadlock::describe)
                                .map(steps -> late + ": deadlock: " + steps)
                                .orElse(text))
                .thenAccept(text ->
                        client.run(() -> outcomes.giveUp(CoordinationException.refused(Reason.DEADLINE, text)))));
    }

    private static void whenOver(CompletionStage<?> result, Consumer<@Nullable Throwable> then) {
        result.whenComplete((value, failure) -> then.accept(failure));
    }

    private void begin(Session open, Acquire asked, Outcomes<?> outcomes) {
        if (outcomes.result.isDone()) {
            return;
        }
        LockRequest call = new LockRequest(client, open, asked, options.failsOnDeadlock(), outcomes);
        outcomes.call = call;
        client.begin(call, open);
        whenOver(outcomes.result, failure -> {
            if (failure != null) {
                client.run(() -> call.withdraw(GroupClient.reasonOf(failure)));
            }
        });
    }

    private Acquire asked(long underSession, LockOwner.Flow flow) {
        Acquire asked = request.of(underSession, owner.in(flow)).from(client.node());
        return options.delay().isZero()
                ? asked
                : asked.delayedBy(options.delay().toNanos());
    }

    /** Completes the future of a request. */
    private abstract static class Outcomes<T> implements LockRequest.Listener {

        private final CompletableFuture<T> result;
        private final BooleanSupplier warns;
        private final LockOwner.Flow flow = LockOwner.flow();
        private @Nullable LockRequest call;
        private @Nullable Held held;

        /**
         * @param warns called if the owner already had the lock; returns whether to log a warning
         */
        Outcomes(CompletableFuture<T> result, BooleanSupplier warns) {
            this.result = result;
            this.warns = warns;
        }

        abstract boolean complete(Held granted);

        @Override
        public void held(LockRequest request) {
            Held granted = new Held(request);
            held = granted;
            if (request.isHeldTwice() && warns.getAsBoolean()) {
                LOG.warn(
                        "lock held twice by one owner: names={} advice=call Coordination.locks() for each request that"
                                + " must exclude others, or name the owner with Locks.as if this is intended",
                        granted.names());
            }
            if (!LockOwner.within(flow, () -> complete(granted))) {
                granted.close();
            }
        }

        /** Withdraws the request before its caller learns of it and makes the next one. */
        void giveUp(CoordinationException why) {
            if (call != null) {
                call.withdraw(why);
            }
            failed(why);
        }

        @Override
        public void failed(CoordinationException why) {
            result.completeExceptionally(why);
        }

        @Override
        public void lost() {
            Held gone = held;
            if (gone != null) {
                gone.lost();
            }
        }
    }
}
