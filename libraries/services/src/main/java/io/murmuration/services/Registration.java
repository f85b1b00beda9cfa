package io.murmuration.services;

import akka.actor.typed.ActorRef;
import akka.annotation.InternalApi;
import io.murmuration.membership.internal.actor.OwnDispatcher;
import io.murmuration.services.api.Health;
import io.murmuration.services.api.ServiceDefinition;
import io.murmuration.services.api.ServiceInstance;
import io.murmuration.services.internal.OwnInstance;
import io.murmuration.services.internal.RegistryActor;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * An instance that this process has registered for itself. It is in the catalogue until this is
 * closed or the process ends. If the process was cut off for so long that the cluster has removed
 * it, it is registered again by itself. Thread-safe; no method blocks.
 */
public final class Registration implements AutoCloseable {

    private final OwnInstance own;
    private final ActorRef<RegistryActor.Command> registry;
    private final Executor callbacks;
    private final CompletableFuture<ServiceInstance> registered;
    private final List<AutoCloseable> follows = new ArrayList<>();

    Registration(OwnInstance own, ActorRef<RegistryActor.Command> registry, Executor callbacks) {
        this.callbacks = callbacks;
        this.registered = OwnDispatcher.completedOn(callbacks, own.registered());
        this.own = own;
        this.registry = registry;
    }

    /** Adds what ends with this registration. */
    void follow(AutoCloseable follow) {
        follows.add(follow);
    }

    /** Returns what was registered. */
    public ServiceDefinition definition() {
        return own.definition();
    }

    /**
     * Returns a stage that is completed when the instance is in the catalogue. While the cluster
     * does not answer, this node goes on trying, and logs why. The stage fails with {@link
     * IllegalStateException} if this process is no member and the instance has no address, or if
     * this node ends.
     */
    public CompletionStage<ServiceInstance> registered() {
        return registered.minimalCompletionStage();
    }

    /** Reports that the instance works, for {@link io.murmuration.services.api.Check#ttl}. */
    public void pass() {
        report(Health.PASSING, "");
    }

    /** Reports that the instance works, but needs attention. */
    public void warn(String reason) {
        report(Health.WARNING, reason);
    }

    /** Reports that the instance does not work: it leaves rotation. */
    public void fail(String reason) {
        report(Health.CRITICAL, reason);
    }

    /**
     * Reports the health of the instance.
     *
     * @throws IllegalStateException if it has no check of the kind {@code TTL}
     */
    public void report(Health health, String reason) {
        if (!own.reports()) {
            throw new IllegalStateException(
                    "this instance does not report its health: add Check.ttl(...) to its definition");
        }
        registry.tell(new RegistryActor.Report(own, health, reason));
    }

    /**
     * Makes the instance critical whatever its checks say, for as long as this registration lasts.
     *
     * @param reason empty to let the checks decide again
     * @return completed when the catalogue has that; this node goes on trying until then
     */
    @InternalApi
    public CompletionStage<Void> withhold(String reason) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        registry.tell(new RegistryActor.Withhold(own, reason, done));
        return done;
    }

    /**
     * Replaces an instance of {@link Services#registerStated}, in one write.
     *
     * @return completed when the catalogue has that; this node goes on trying until then
     */
    @InternalApi
    public CompletionStage<Void> state(OwnInstance.Stated stated) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        registry.tell(new RegistryActor.State(own, stated, done));
        return done;
    }

    /** Removes the instance. Completed when it is no longer in the catalogue. */
    public CompletionStage<Void> deregister() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        registry.tell(new RegistryActor.Deregister(own, done));
        // Afterwards, so that a registration that is possible only now is handled after this one.
        for (AutoCloseable follow : follows) {
            try {
                follow.close();
            } catch (Exception impossible) {
                throw new IllegalStateException(impossible);
            }
        }
        return OwnDispatcher.completedOn(callbacks, done);
    }

    /** Removes the instance without waiting. */
    @Override
    public void close() {
        deregister();
    }
}
