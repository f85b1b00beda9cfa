package io.murmuration.consensus.internal.node;

import io.murmuration.consensus.CoordinationEvent;
import io.murmuration.consensus.internal.client.ListenerCalls;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes events to a listener, one at a time on its executor. If the listener is too far behind,
 * the oldest events are dropped and logged.
 */
public final class ListenerQueue {

    private static final Logger LOG = LoggerFactory.getLogger(ListenerQueue.class);
    private static final int MAX_WAITING = 1_000;
    private static final int RETRY_SECONDS = 1;

    private final Consumer<CoordinationEvent> listener;
    private final Executor executor;
    private final Queue<CoordinationEvent> waiting = new ArrayDeque<>();
    private boolean running;
    private volatile boolean closed;

    public ListenerQueue(Consumer<CoordinationEvent> listener, Executor executor) {
        this.listener = listener;
        this.executor = executor;
    }

    public void close() {
        closed = true;
    }

    void tell(CoordinationEvent event) {
        synchronized (waiting) {
            if (waiting.size() >= MAX_WAITING) {
                LOG.warn("listener too slow, event dropped: listener={} event={}", listener, waiting.remove());
            }
            waiting.add(event);
        }
        start();
    }

    private void start() {
        synchronized (waiting) {
            if (running || waiting.isEmpty()) {
                return;
            }
            running = true;
        }
        try {
            executor.execute(this::drain);
        } catch (RuntimeException refused) {
            synchronized (waiting) {
                running = false;
            }
            if (!closed) {
                LOG.warn("listener's executor refuses tasks, tried again soon: listener={}", listener, refused);
                CompletableFuture.delayedExecutor(RETRY_SECONDS, TimeUnit.SECONDS, Runnable::run)
                        .execute(this::start);
            }
        }
    }

    private void drain() {
        for (CoordinationEvent event = next(); event != null; event = next()) {
            ListenerCalls.tell(listener, event);
        }
    }

    private @Nullable CoordinationEvent next() {
        synchronized (waiting) {
            CoordinationEvent event = closed ? null : waiting.poll();
            running = event != null;
            return event;
        }
    }
}
