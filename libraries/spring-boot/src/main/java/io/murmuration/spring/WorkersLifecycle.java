package io.murmuration.spring;

import io.murmuration.consensus.Coordination;
import io.murmuration.security.internal.Daemons;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.springframework.context.SmartLifecycle;

/**
 * Starts code that runs under leadership when the application is ready. Stops it, with all workers
 * of the node, before the web server drains: the next node takes over while this one still answers.
 */
final class WorkersLifecycle implements SmartLifecycle {

    /** The web server drains in {@code DEFAULT_PHASE - 1024}. */
    static final int PHASE = DEFAULT_PHASE - 512;

    private final Coordination coordination;
    private final LeaderGates gates;
    private final ServicesListener services;
    private final Duration patience;
    private final boolean ownsNode;
    private volatile boolean running;

    /**
     * @param patience how long to wait for the code of workers
     * @param ownsNode false in a child context whose parent has the node
     */
    WorkersLifecycle(
            Coordination coordination,
            LeaderGates gates,
            ServicesListener services,
            Duration patience,
            boolean ownsNode) {
        this.ownsNode = ownsNode;
        this.coordination = coordination;
        this.gates = gates;
        this.services = services;
        this.patience = patience;
    }

    @Override
    public void start() {
        gates.open(coordination);
        running = true;
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    @Override
    public void stop(Runnable callback) {
        running = false;
        if (!ownsNode) {
            Daemons.start("murmuration-child-stop", () -> leave(callback));
            return;
        }
        // A context that is stopped, not closed, has told nobody before.
        coordination.beginToLeave();
        services.deregister();
        coordination.stopWorkers(patience).whenComplete((done, failure) -> callback.run());
    }

    /** A child context ends its own elections only. Its parent stops the node later. */
    private void leave(Runnable callback) {
        try {
            gates.leave(patience.minus(patience.dividedBy(4)));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            callback.run();
        }
    }

    @Override
    public void stop() {
        CompletableFuture<Void> stopped = new CompletableFuture<>();
        stop(() -> stopped.complete(null));
        stopped.join();
    }

    @Override
    public int getPhase() {
        return PHASE;
    }

    @Override
    public boolean isPauseable() {
        return false;
    }
}
