package io.murmuration.consensus;

import akka.annotation.InternalApi;
import io.murmuration.consensus.exchange.Response;
import io.murmuration.consensus.internal.client.ClientActor;
import io.murmuration.consensus.internal.client.ClientFuture;
import io.murmuration.consensus.internal.client.ListenerCalls;
import io.murmuration.consensus.session.SessionState;
import io.murmuration.membership.Surroundings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * A session that this node keeps alive. When it ends, everything bound to it is deleted or
 * released. It ends when it is closed, or one TTL after the last confirmed keep-alive. Thread-safe.
 *
 * <p>{@link #isValid} returns false <em>before</em> anyone else can acquire what the session held,
 * provided that clocks drift no more than stated. Call it right before each use.
 */
public final class Session implements AutoCloseable {

    private static final Duration CLOSING = Duration.ofSeconds(10);

    private final long group;
    private final long id;
    private final Duration ttl;
    private final Consumer<ClientActor.Command> client;
    private final LongSupplier clock;

    /** How often each was added. Thousands of consumers or parties may share a session. */
    private final Map<Consumer<SessionState>, Integer> listeners = new LinkedHashMap<>();

    private volatile SessionState state = SessionState.CONNECTED;
    private volatile long validUntilNanos;

    @InternalApi
    public Session(long group, long id, Duration ttl, Consumer<ClientActor.Command> client, LongSupplier clock) {
        this.group = group;
        this.id = id;
        this.ttl = ttl;
        this.client = client;
        this.clock = clock;
    }

    /** Returns the id, which binds keys to the session. */
    public long id() {
        return id;
    }

    public Duration ttl() {
        return ttl;
    }

    /** Returns the last known state. See {@link #isValid} for the current validity. */
    public SessionState state() {
        return state;
    }

    /**
     * Returns until when the session certainly lives, on the clock of {@link Surroundings}: the
     * machine's.
     */
    public long validUntilNanos() {
        return validUntilNanos;
    }

    /** Returns whether the session certainly lives at this moment. */
    public boolean isValid() {
        return state != SessionState.LOST && nowNanos() - validUntilNanos < 0;
    }

    long nowNanos() {
        return clock.getAsLong();
    }

    /**
     * Calls {@code listener} with each change of the state, in order. {@code LOST} is the last.
     * Calls are made on this node's client thread and must not block there.
     */
    public void listen(Consumer<SessionState> listener) {
        synchronized (listeners) {
            listeners.merge(listener, 1, Integer::sum);
        }
    }

    /** Removes a listener. */
    @InternalApi
    public void forget(Consumer<SessionState> listener) {
        synchronized (listeners) {
            listeners.computeIfPresent(listener, (same, times) -> times == 1 ? null : times - 1);
        }
    }

    /** Ends the session now. Completed when everything bound to it is deleted or released. */
    public CompletionStage<Void> end() {
        CompletableFuture<Response> answer = new ClientFuture<>();
        client.accept(new ClientActor.Call(
                group, (core, deadline, now) -> core.closeSession(id, deadline, now), CLOSING.toNanos(), answer));
        return answer.thenApply(done -> null);
    }

    /** Ends the session without waiting for the answer. */
    @Override
    public void close() {
        end();
    }

    @InternalApi
    public void confirmed(long untilNanos) {
        validUntilNanos = untilNanos;
    }

    @InternalApi
    public void changed(SessionState next) {
        state = next;
        List<Consumer<SessionState>> told = new ArrayList<>();
        synchronized (listeners) {
            listeners.forEach((listener, times) -> told.addAll(Collections.nCopies(times, listener)));
        }
        told.forEach(listener -> ListenerCalls.tell(listener, next));
    }
}
