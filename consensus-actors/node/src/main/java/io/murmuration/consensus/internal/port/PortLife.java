package io.murmuration.consensus.internal.port;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import io.murmuration.consensus.internal.node.ServingNode;
import io.murmuration.consensus.transport.Aside;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.Logger;

/** Opens a port once, reports the outcome, and closes the port with its node. Thread-safe. */
public final class PortLife {

    /** What differs between ports. */
    @FunctionalInterface
    public interface Protocol {

        /** Tells the node what it must know before it starts. Runs on the caller's thread. */
        default void announce(ServingNode node) {}

        /** Listens at an address. May block. */
        Open open(InetSocketAddress at) throws IOException;

        /** Notes that the port will not serve. */
        default void notOpened(ServingNode node, String why) {}
    }

    /** A port that listens, and what closes it. */
    public record Open(InetSocketAddress address, Supplier<CompletionStage<?>> close) {}

    private final ActorSystem<?> system;
    private final String product;
    private final Logger log;
    private final PortAddress at;
    private final Protocol protocol;
    private final AtomicBoolean isStarted = new AtomicBoolean();
    private final CompletableFuture<InetSocketAddress> address = new CompletableFuture<>();

    /** @param product whose clients the port serves */
    public PortLife(ActorSystem<?> system, String product, Logger log, PortAddress at, Protocol protocol) {
        this.system = system;
        this.product = product;
        this.log = log;
        this.at = at;
        this.protocol = protocol;
    }

    /** Opens the port if its settings say so. Returns this object. */
    public PortLife startedIfEnabled() {
        if (at.enabled()) {
            start();
        }
        return this;
    }

    /** Opens the port, and returns its address. Further calls return the outcome of the first. */
    public CompletionStage<InetSocketAddress> start() {
        if (isStarted.compareAndSet(false, true)) {
            ServingNode node = ServingNode.get(system);
            node.opens(product);
            protocol.announce(node);
            system.dispatchers().lookup(Aside.WORK).execute(() -> open(node));
        }
        return address.minimalCompletionStage();
    }

    private void open(ServingNode node) {
        try {
            Open port = protocol.open(at.resolve());
            // Clients turn to other nodes while this one can still answer what it has begun.
            CoordinatedShutdown.get(system)
                    .addTask(
                            CoordinatedShutdown.PhaseServiceUnbind(),
                            "murmuration-close-" + product.toLowerCase(Locale.ROOT),
                            () -> port.close().get().thenApply(closed -> Done.getInstance()));
            node.listens();
            log.info("{} port opened: address={}", product, port.address());
            address.complete(port.address());
        } catch (IOException | RuntimeException | LinkageError e) { // Akka ends the process at the last
            String why = String.valueOf(e.getMessage());
            log.error("{} port not opened: {}", product, why);
            protocol.notOpened(node, why);
            node.report(product, why);
            address.completeExceptionally(e);
        }
    }
}
