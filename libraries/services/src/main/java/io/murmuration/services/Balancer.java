package io.murmuration.services;

import io.murmuration.services.api.Balancing;
import io.murmuration.services.api.ServiceInstance;
import io.murmuration.services.api.ServiceView;
import io.murmuration.services.catalog.InstanceChoice;
import io.murmuration.services.internal.ServiceFeed;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Chooses an instance of one service for each request of a client. Reads no more than memory:
 * {@code next} neither blocks nor fails while the cluster does not answer, and returns what was in
 * rotation then. Thread-safe; use one for all requests of a process.
 */
public final class Balancer implements AutoCloseable {

    /** One in this many requests goes to any instance, so that one that was slow is tried again. */
    private static final int EXPLORED = 32;

    private static final double NEWEST = 0.2;

    /** How long an instance gets no request after one has failed. */
    private static final Duration AVOIDED = Duration.ofSeconds(5);

    private final Balancing balancing;
    private final String zone;
    private final LongSupplier clock;
    private final AtomicInteger turn =
            new AtomicInteger(ThreadLocalRandom.current().nextInt());
    private final Map<String, Double> nanos = new ConcurrentHashMap<>();

    /** Until when instances are avoided, by their {@link #key}. */
    private final Map<String, Long> avoided = new ConcurrentHashMap<>();

    private volatile List<ServiceInstance> inRotation = List.of();
    private volatile Known known = new Known(List.of(), new long[0]);
    private @Nullable ServiceFeed feed;

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Known(List<ServiceInstance> instances, long[] hashes) {}

    /** @param clock monotonic time in nanoseconds */
    Balancer(Balancing balancing, String zone, LongSupplier clock) {
        this.balancing = balancing;
        this.zone = zone;
        this.clock = clock;
    }

    void follow(ServiceFeed newFeed) {
        feed = newFeed;
    }

    void update(ServiceView view) {
        inRotation = view.instances();
        Set<String> ids = inRotation.stream().map(Balancer::key).collect(Collectors.toCollection(HashSet::new));
        nanos.keySet().retainAll(ids);
        avoided.keySet().retainAll(ids);
        refresh();
    }

    /** An instance of another site may have the same id as one here. */
    private static String key(ServiceInstance instance) {
        return instance.node().indexOf(' ') < 0 ? instance.id() : instance.node() + " " + instance.id();
    }

    /** Chooses among all instances that are not avoided, or among all if there is no other. */
    private synchronized void refresh() {
        List<ServiceInstance> all = inRotation;
        List<ServiceInstance> others = avoided.isEmpty()
                ? all
                : all.stream().filter(each -> !avoided.containsKey(key(each))).toList();
        List<ServiceInstance> usable = others.isEmpty() ? all : others;
        if (balancing == Balancing.SAME_ZONE_FIRST) {
            usable = InstanceChoice.near(usable, zone);
        }
        boolean hashed = balancing == Balancing.CONSISTENT_HASH;
        known = new Known(
                usable, hashed ? usable.stream().mapToLong(InstanceChoice::hash).toArray() : new long[0]);
    }

    /**
     * Returns the instance for the next request; empty if none is in rotation.
     *
     * @throws IllegalStateException for {@link Balancing#CONSISTENT_HASH}, which needs a key
     */
    public Optional<ServiceInstance> next() {
        if (balancing == Balancing.CONSISTENT_HASH) {
            throw new IllegalStateException("a consistent hash needs a key: call next(key)");
        }
        return choose("");
    }

    /**
     * Returns the instance for the next request of {@code key}; empty if none is in rotation. Only
     * {@link Balancing#CONSISTENT_HASH} heeds the key. Its time grows with the number of instances:
     * 10,000 take some 30 microseconds.
     */
    public Optional<ServiceInstance> next(String key) {
        return choose(key);
    }

    private Optional<ServiceInstance> choose(String key) {
        if (!avoided.isEmpty()) {
            long time = clock.getAsLong();
            if (avoided.values().removeIf(until -> time - until >= 0)) {
                refresh();
            }
        }
        Known now = known;
        if (now.instances().isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                switch (balancing) {
                    case CONSISTENT_HASH -> InstanceChoice.ofKey(now.instances(), now.hashes(), key);
                    case LEAST_LATENCY -> faster(now.instances());
                    default -> InstanceChoice.ofTurn(now.instances(), turn.getAndIncrement());
                });
    }

    private ServiceInstance faster(List<ServiceInstance> instances) {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        ServiceInstance one = instances.get(random.nextInt(instances.size()));
        ServiceInstance other = instances.get(random.nextInt(instances.size()));
        boolean any = random.nextInt(EXPLORED) == 0;
        return any || nanos(one) <= nanos(other) ? one : other;
    }

    private double nanos(ServiceInstance instance) {
        return Objects.requireNonNullElse(nanos.get(key(instance)), 0.0);
    }

    /**
     * Reports how long a request to an instance took, for {@link Balancing#LEAST_LATENCY}.
     */
    public void took(ServiceInstance instance, Duration time) {
        if (balancing != Balancing.LEAST_LATENCY) {
            return;
        }
        nanos.merge(key(instance), (double) time.toNanos(), (before, now) -> before + NEWEST * (now - before));
    }

    /**
     * Reports that an instance did not answer. It gets no request for 5 s, unless there is no
     * other: a process that was killed stays in rotation until its node is declared dead.
     */
    public void failed(ServiceInstance instance) {
        if (inRotation.stream().anyMatch(each -> key(each).equals(key(instance)))) {
            avoided.put(key(instance), clock.getAsLong() + AVOIDED.toNanos());
            refresh();
        }
    }

    /** Stops following the service. {@code next} goes on with what is known. */
    @Override
    public void close() {
        if (feed != null) {
            feed.close();
        }
    }
}
