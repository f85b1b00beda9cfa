package io.murmuration.services.internal.dns;

import io.murmuration.consensus.internal.node.ServingNode;
import io.murmuration.security.internal.Daemons;
import io.murmuration.services.api.ServiceInstance;
import io.murmuration.services.internal.CatalogCopy;
import io.murmuration.services.internal.FailoverCopy;
import io.murmuration.services.internal.Members;
import java.net.InetAddress;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Answers from a copy of the catalogue. Thread-safe. */
public final class CatalogSource implements DnsAnswers.Source {

    /** How long a service of this node may take until its first instance is in rotation. */
    static final long STARTING_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final int LOOKUPS = 8;
    private static final int LOOKUP_SECONDS = 2;

    private final FailoverCopy copy;
    private final ServingNode node;
    private final Members members;
    private final LongSupplier clock;
    private final HostAddresses hosts;

    /**
     * Services of this node without an instance in rotation since its start. Their programs may
     * have worked all the time, and are only checked again.
     */
    private final Set<String> starting = ConcurrentHashMap.newKeySet();

    private volatile long completeNanos;
    private volatile boolean complete;

    /**
     * @param copy of all services; the caller starts and closes it
     * @param own services of which this node registers an instance at its start
     */
    public CatalogSource(FailoverCopy copy, Set<String> own, ServingNode node, Members members, LongSupplier clock) {
        this.copy = copy;
        this.node = node;
        this.members = members;
        this.clock = clock;
        own.forEach(service -> starting.add(service.toLowerCase(Locale.ROOT)));
        ThreadPoolExecutor threads = new ThreadPoolExecutor(
                LOOKUPS,
                LOOKUPS,
                10,
                TimeUnit.SECONDS,
                new ArrayBlockingQueue<>(HostAddresses.MOST),
                Daemons.named("dns-lookup"));
        threads.allowCoreThreadTimeOut(true);
        hosts = new HostAddresses(InetAddress::getAllByName, threads, clock);
    }

    @Override
    public boolean isBehind() {
        return !node.whyBehind().isEmpty();
    }

    @Override
    public boolean knows(String service) {
        if (!complete) {
            if (!copy.isComplete() || !node.whyNotRestored().isEmpty()) {
                return false;
            }
            completeNanos = clock.getAsLong();
            complete = true;
        }
        if (starting.contains(service)
                && (!inRotation(service).isEmpty() || clock.getAsLong() - completeNanos >= STARTING_NANOS)) {
            starting.remove(service);
        }
        return !starting.contains(service)
                && !(members.awaited().contains(service) && inRotation(service).isEmpty());
    }

    @Override
    public boolean has(String service) {
        return !copy.spellings(service).isEmpty();
    }

    @Override
    public List<ServiceInstance> inRotation(String service) {
        return copy.inRotation(copy.spellings(service));
    }

    @Override
    public boolean lacks(String service) {
        return copy.awaits(service) && !has(service);
    }

    @Override
    public Optional<DnsAnswers.Source> site(String name) {
        Optional<CatalogCopy> instances = copy.sites().of(name);
        return instances.isPresent() || copy.sites().isNamed(name)
                ? Optional.of(new Site(name, instances.orElse(null)))
                : Optional.empty();
    }

    /** Answers from the copy of a linked site, however old that is. */
    private final class Site implements DnsAnswers.Source {

        private final String name;

        /** Null while only the settings of this node name the site. */
        private final @Nullable CatalogCopy instances;

        Site(String name, @Nullable CatalogCopy instances) {
            this.name = name;
            this.instances = instances;
        }

        @Override
        public boolean lacks(String service) {
            return instances == null
                    || !copy.sites().isCopied(name)
                    || copy.sites().awaits(name, service);
        }

        @Override
        public boolean knows(String service) {
            return instances == null || instances.isComplete();
        }

        @Override
        public boolean has(String service) {
            return instances != null && !instances.spellings(service).isEmpty();
        }

        @Override
        public List<ServiceInstance> inRotation(String service) {
            CatalogCopy known = Objects.requireNonNull(instances);
            return known.spellings(service).stream()
                    .flatMap(spelling -> known.inRotation(spelling).stream())
                    .toList();
        }

        @Override
        public CompletionStage<List<InetAddress>> addresses(String host) {
            return CatalogSource.this.addresses(host);
        }
    }

    @Override
    public CompletionStage<List<InetAddress>> addresses(String host) {
        CompletableFuture<List<InetAddress>> found = hosts.of(host).toCompletableFuture();
        return found.isDone() ? found : found.copy().completeOnTimeout(List.of(), LOOKUP_SECONDS, TimeUnit.SECONDS);
    }
}
