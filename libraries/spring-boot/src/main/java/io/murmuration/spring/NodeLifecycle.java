package io.murmuration.spring;

import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import io.murmuration.consensus.Murmuration;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.membership.SettingsReader;
import io.murmuration.services.Services;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.context.SmartLifecycle;

/**
 * Starts the node when the first bean asks for it, and stops it when other life cycles have ended,
 * while the beans that its workers use still exist.
 */
final class NodeLifecycle implements SmartLifecycle, DisposableBean {

    static final int PHASE = -1000;

    private static final Logger LOG = LoggerFactory.getLogger(NodeLifecycle.class);
    private static final String HOOK = "akka.coordinated-shutdown.run-by-jvm-shutdown-hook";

    private final ActorSystem<?> system;
    private final Duration patience;
    private @Nullable Murmuration joined;
    private volatile State state = State.NEW;

    private enum State {
        NEW,
        RUNNING,
        STOPPED
    }

    private static final class ContextStops implements CoordinatedShutdown.Reason {

        @Override
        public String toString() {
            return "the application context stops";
        }
    }

    /** @param patience how long the application's start waits for a cluster; zero: not at all */
    NodeLifecycle(ActorSystem<?> system, Duration patience) {
        this.system = system;
        this.patience = patience;
        if (SettingsReader.of(system.settings().config()).onOff(HOOK)) {
            LOG.warn("the actor system ends at the same time as the application, not after it: set {} = off", HOOK);
        }
    }

    /** Returns the node, which has joined: workers need its name. */
    synchronized Murmuration node() {
        Murmuration node = joined;
        if (node == null) {
            Services.started(system).ifPresent(Services::deferDefined);
            try {
                node = Murmuration.join(system);
            } catch (IllegalStateException e) {
                throw new StartException(String.valueOf(e.getMessage()), "", e);
            }
            joined = node;
        }
        return node;
    }

    @Override
    public void start() {
        if (state == State.STOPPED) {
            throw new IllegalStateException(
                    "the node of this application context has stopped and cannot start again: create a new context");
        }
        node();
        if (!patience.isZero()) {
            awaitCluster(patience);
        }
        state = State.RUNNING;
    }

    /** @throws StartException if no majority answers in time */
    void awaitCluster(Duration limit) {
        Murmuration node = node();
        try {
            node.awaitCluster(limit);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while this node was waiting for a cluster", e);
        } catch (IllegalStateException | CoordinationException e) {
            throw new StartException(String.valueOf(e.getMessage()), "", e);
        }
    }

    @Override
    public boolean isRunning() {
        return state == State.RUNNING;
    }

    /**
     * Blocks, because Spring waits for a callback only as long as a phase may take, and the process
     * would then end in the middle of a handover or a final backup. Akka's phases bound the wait.
     */
    @Override
    public void stop() {
        state = State.STOPPED;
        CoordinatedShutdown.get(system)
                .runAll(new ContextStops())
                .toCompletableFuture()
                .join();
    }

    /** Stops the node if the context could not start. */
    @Override
    public void destroy() {
        if (state != State.STOPPED) {
            stop();
        }
    }

    @Override
    public int getPhase() {
        return PHASE;
    }

    /** Test contexts that are not in use are paused. A node cannot join again. */
    @Override
    public boolean isPauseable() {
        return false;
    }
}
