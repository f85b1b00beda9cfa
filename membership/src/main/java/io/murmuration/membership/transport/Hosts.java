package io.murmuration.membership.transport;

import akka.actor.typed.javadsl.ActorContext;
import io.murmuration.membership.discovery.LookupThreads;
import io.murmuration.security.internal.BoundedMap;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Cache of resolved host names. Look-ups run on other threads, not in the actor. While a name is
 * not resolved, the latest packet to it waits. While an expired address is looked up again, the old
 * one is used.
 */
final class Hosts {

    /** The result of a look-up. {@code address} is null if the name is not known. */
    record Found(String host, @Nullable InetAddress address) {}

    /** Time to look up a name again that was not known. */
    record Again(String host) {}

    private static final int MAX_HOSTS = 4_096;
    private static final long TTL_NANOS = 30_000_000_000L;
    private static final Duration RETRY = Duration.ofSeconds(1);

    /** How long a packet waits for the address of its host. */
    private static final long PACKET_WAIT_NANOS = 60_000_000_000L;

    private final Map<String, Entry> entries = BoundedMap.leastRecentlyUsed(MAX_HOSTS);
    private final ActorContext<Object> context;
    private final LongSupplier nanoClock;
    private @Nullable InetAddress source;

    Hosts(ActorContext<Object> context, LongSupplier nanoClock) {
        this.context = context;
        this.nanoClock = nanoClock;
    }

    /** Sets the address of the socket, which limits the addresses that it can reach. */
    void sendFrom(InetAddress bound) {
        source = bound;
    }

    /**
     * Returns whether the socket can send to {@code target}. A socket that is bound to an IPv6
     * address cannot send to IPv4 addresses, and vice versa. Only a wildcard reaches both.
     */
    boolean reaches(InetAddress target) {
        return reaches(source, target);
    }

    private static boolean reaches(@Nullable InetAddress source, InetAddress target) {
        return source == null
                || source.isAnyLocalAddress()
                || source instanceof Inet4Address == target instanceof Inet4Address;
    }

    /**
     * Returns the first address that {@code source} can reach, or the first of all if there is
     * none.
     */
    static InetAddress choose(List<InetAddress> found, @Nullable InetAddress source) {
        return found.stream().filter(each -> reaches(source, each)).findFirst().orElse(found.get(0));
    }

    /**
     * Returns the address of {@code host} if it is known. Starts a look-up if it is not, or if it
     * has expired.
     */
    @Nullable
    InetAddress find(String host) {
        Entry entry = entries.get(host);
        if (entry == null) {
            InetAddress literal = Literals.parse(host).orElse(null);
            boolean lasting = literal != null || !Literals.isName(host);
            entry = new Entry(literal, lasting, nanoClock.getAsLong());
            entries.put(host, entry);
        }
        if (!entry.lasting && nanoClock.getAsLong() - entry.dueNanos >= 0) {
            ask(host, entry);
        }
        return entry.address;
    }

    private void ask(String host, Entry entry) {
        if (!entry.asked) {
            entry.asked = true;
            context.pipeToSelf(lookUp(host), (address, failure) -> new Found(host, address));
        }
    }

    /** Keeps a packet until the address of its host is known. Replaces an earlier packet. */
    void await(TransportCommand.Send send) {
        Entry entry = entries.get(send.to().host());
        if (entry != null) {
            entry.waiting = send;
            entry.waitsUntilNanos = nanoClock.getAsLong() + PACKET_WAIT_NANOS;
        }
    }

    /** Processes the result of a look-up. Returns the packet that waited for it. */
    TransportCommand.@Nullable Send found(Found found) {
        Entry entry = entries.get(found.host());
        if (entry == null) {
            return null;
        }
        long now = nanoClock.getAsLong();
        entry.asked = false;
        entry.answeredNanos = now;
        if (found.address() == null) {
            if (!entry.unknown) {
                context.getLog().warn("host not known, retrying every second: host={}", found.host());
            }
            entry.unknown = true;
            entry.dueNanos = now + RETRY.toNanos();
            if (entry.waiting != null && now - entry.waitsUntilNanos < 0) {
                context.scheduleOnce(RETRY, context.getSelf(), new Again(found.host()));
            }
            return null;
        }
        if (entry.unknown || (entry.address != null && !found.address().equals(entry.address))) {
            context.getLog().info("host has a new address: host={} address={}", found.host(), found.address());
        }
        entry.unknown = false;
        entry.address = found.address();
        entry.dueNanos = now + TTL_NANOS;
        TransportCommand.Send waiting = entry.waiting;
        entry.waiting = null;
        return waiting;
    }

    void again(Again again) {
        Entry entry = entries.get(again.host());
        if (entry != null) {
            ask(again.host(), entry);
        }
    }

    /**
     * Makes the address of a host expire, but at the earliest one second after its last look-up.
     */
    void lookUpAgain(String host) {
        Entry entry = entries.get(host);
        if (entry != null && !entry.unknown) {
            entry.dueNanos = Math.min(entry.dueNanos, entry.answeredNanos + RETRY.toNanos());
        }
    }

    /** Returns the address of {@code host}. Asks the name service if it is a name. */
    CompletionStage<InetAddress> lookUp(String host) {
        InetAddress from = source;
        return Literals.parse(host)
                .<CompletionStage<InetAddress>>map(CompletableFuture::completedFuture)
                .orElseGet(() -> LookupThreads.supply(() -> ask(host, from)));
    }

    private static InetAddress ask(String host, @Nullable InetAddress source) {
        try {
            return choose(List.of(InetAddress.getAllByName(host)), source);
        } catch (UnknownHostException e) {
            throw new CompletionException(e);
        }
    }

    private static final class Entry {

        final boolean lasting;

        @Nullable
        InetAddress address;

        /** The latest packet to this host, while it waits for the address. */
        TransportCommand.@Nullable Send waiting;

        long waitsUntilNanos;
        boolean asked;

        /** Whether the last look-up did not find the host. */
        boolean unknown;

        long answeredNanos;
        long dueNanos;

        Entry(@Nullable InetAddress address, boolean lasting, long dueNanos) {
            this.address = address;
            this.lasting = lasting;
            this.dueNanos = dueNanos;
        }
    }
}
