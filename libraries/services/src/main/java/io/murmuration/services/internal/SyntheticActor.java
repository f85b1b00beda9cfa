package io.murmuration.services.internal;

import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import io.murmuration.membership.Surroundings;
import io.murmuration.services.Services;
import io.murmuration.services.SyntheticCheck;
import io.murmuration.services.api.Check;
import io.murmuration.services.api.Health;
import io.murmuration.services.api.ServiceInstance;
import io.murmuration.services.health.DampedInstances;
import io.murmuration.services.health.HealthTracker;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the instances of a service that were registered on their behalf, one after the other, and
 * reports what has changed. Runs on one node at a time.
 */
public final class SyntheticActor extends AbstractBehavior<SyntheticActor.Command> {

    /** The most bytes of a service's name that become part of the name of its worker. */
    private static final int NAME_BYTES = 128;

    /** A message to this actor. */
    public sealed interface Command {}

    private record Begin() implements Command {}

    /** @param others the instances that were not checked */
    private record Ended(List<Outcome> outcomes, List<ServiceInstance> others) implements Command {}

    private record Outcome(ServiceInstance instance, Health health, String reason) {}

    private static final Logger LOG = LoggerFactory.getLogger(SyntheticActor.class);

    private final Services services;
    private final String service;
    private final Check thresholds;
    private final SyntheticCheck check;
    private final Executor executor;
    private final Surroundings surroundings;
    private Map<String, HealthTracker> trackers = new TreeMap<>();

    private SyntheticActor(
            ActorContext<Command> context, Services services, String service, Check thresholds, SyntheticCheck check) {
        super(context);
        this.services = services;
        this.service = service;
        this.thresholds = thresholds;
        this.check = check;
        executor = context.getSystem().dispatchers().lookup(DispatcherSelector.blocking());
        surroundings = Surroundings.of(context.getSystem());
        context.getSelf().tell(new Begin());
    }

    /**
     * Returns the behaviour.
     *
     * @param thresholds of each instance; only its interval and thresholds matter
     */
    public static Behavior<Command> create(Services services, String service, Check thresholds, SyntheticCheck check) {
        return Behaviors.setup(context -> new SyntheticActor(context, services, service, thresholds, check));
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(Begin.class, begin -> {
                    getContext()
                            .pipeToSelf(
                                    round(),
                                    (ended, failure) -> failure == null ? ended : new Ended(List.of(), List.of()));
                    return this;
                })
                .onMessage(Ended.class, this::onEnded)
                .build();
    }

    /** Checks all instances once, on a thread that may block. */
    private CompletionStage<Ended> round() {
        return services.list(service)
                .thenCompose(all -> CompletableFuture.supplyAsync(
                        () -> {
                            List<Outcome> outcomes = new ArrayList<>();
                            List<ServiceInstance> others = new ArrayList<>();
                            for (ServiceInstance instance : all) {
                                if (instance.node().isEmpty()) {
                                    outcomes.add(attempt(instance));
                                } else {
                                    others.add(instance);
                                }
                            }
                            return new Ended(outcomes, others);
                        },
                        executor));
    }

    private Outcome attempt(ServiceInstance instance) {
        try {
            check.run(instance);
            return new Outcome(instance, Health.PASSING, "");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new Outcome(instance, instance.health(), "interrupted");
        } catch (Exception e) {
            return new Outcome(instance, Health.CRITICAL, String.valueOf(e.getMessage()));
        }
    }

    private Behavior<Command> onEnded(Ended ended) {
        Map<String, HealthTracker> known = new TreeMap<>();
        List<ServiceInstance> inRotation = new ArrayList<>(ended.others());
        long now = surroundings.nowNanos();
        for (Outcome outcome : ended.outcomes()) {
            ServiceInstance instance = outcome.instance();
            HealthTracker tracker = trackers.getOrDefault(
                    instance.id(),
                    new HealthTracker(List.of(thresholds), services.settings().damping(), instance.health(), now));
            known.put(instance.id(), tracker);
            tracker.result(0, outcome.health(), outcome.reason(), now);
            inRotation.add(instance.with(tracker.health(), tracker.reason()));
        }
        inRotation.removeIf(instance -> !services.isInRotation(instance));
        for (Outcome outcome : ended.outcomes()) {
            ServiceInstance instance = outcome.instance();
            HealthTracker tracker = Objects.requireNonNull(known.get(instance.id()));
            if (tracker.isHeldBack() && DampedInstances.isNeeded(inRotation, instance.id())) {
                tracker.release();
            }
            if (tracker.health() != instance.health()) {
                services.report(service, instance.id(), tracker.health(), tracker.reason())
                        .whenComplete((done, failure) -> {
                            if (failure != null) {
                                LOG.warn("health not reported, trying again: {}", failure.getMessage());
                            }
                        });
            }
        }
        if (!ended.outcomes().isEmpty()) {
            trackers = known;
        }
        Duration pause = thresholds.interval();
        getContext().scheduleOnce(pause, getContext().getSelf(), new Begin());
        return this;
    }

    /** Returns the name of the worker for a service, also for one whose name no worker can have. */
    public static String workerName(String service) {
        byte[] name = service.getBytes(StandardCharsets.UTF_8);
        return service.contains("#") || name.length > NAME_BYTES
                ? "service-check/" + UUID.nameUUIDFromBytes(name)
                : "service-check-" + service;
    }
}
