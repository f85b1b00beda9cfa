package io.murmuration.services.internal.dns;

import io.murmuration.security.internal.BoundedMap;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * The addresses of the hosts that instances name. The resolver of the machine is asked in the
 * background; what it has said is kept, and renewed while it is in use. Thread-safe.
 */
final class HostAddresses {

    /** Asks the resolver of the machine; may block. */
    interface Lookup {

        InetAddress[] find(String host) throws UnknownHostException;
    }

    /** Hosts that are remembered. The one that was not asked for the longest is forgotten first. */
    static final int MOST = 2_000;

    /** Addresses of one host. */
    private static final int ADDRESSES = 32;

    /** After this time, the next question leads to a new lookup. */
    static final long RENEW_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Addresses that the resolver no longer finds are used for this time. */
    static final long KEEP_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final class Host {

        /** Completed by the first lookup. */
        final CompletableFuture<List<InetAddress>> first = new CompletableFuture<>();

        List<InetAddress> addresses = List.of();
        long foundNanos;
        long askedNanos;
        boolean asking;
    }

    private final Lookup lookup;
    private final Executor threads;
    private final LongSupplier clock;
    private final Map<String, Host> hosts = BoundedMap.leastRecentlyUsed(MOST);

    /** @param threads run the lookups; they may refuse one, which is tried again later */
    HostAddresses(Lookup lookup, Executor threads, LongSupplier clock) {
        this.lookup = lookup;
        this.threads = threads;
        this.clock = clock;
    }

    /**
     * Returns the addresses of a host; none if it has none. Only the first question for a host
     * waits for the resolver.
     */
    CompletionStage<List<InetAddress>> of(String name) {
        Host host;
        boolean ask;
        CompletionStage<List<InetAddress>> answer;
        synchronized (this) {
            host = hosts.computeIfAbsent(name, none -> new Host());
            boolean known = host.first.isDone();
            ask = !host.asking && (!known || clock.getAsLong() - host.askedNanos >= RENEW_NANOS);
            host.asking |= ask;
            answer = known ? CompletableFuture.completedStage(host.addresses) : host.first;
        }
        if (ask) {
            try {
                threads.execute(() -> look(name, host));
            } catch (RejectedExecutionException busy) {
                found(host, List.of());
            }
        }
        return answer;
    }

    private void look(String name, Host host) {
        List<InetAddress> found = List.of();
        try {
            found = Stream.of(lookup.find(name)).limit(ADDRESSES).toList();
        } catch (UnknownHostException | RuntimeException none) {
            // The host has no addresses for now.
        }
        found(host, found);
    }

    private void found(Host host, List<InetAddress> found) {
        List<InetAddress> addresses;
        synchronized (this) {
            long now = clock.getAsLong();
            if (!found.isEmpty()) {
                host.foundNanos = now;
            }
            if (!found.isEmpty() || now - host.foundNanos >= KEEP_NANOS) {
                host.addresses = found;
            }
            host.askedNanos = now;
            host.asking = false;
            addresses = host.addresses;
        }
        host.first.complete(addresses);
    }
}
