package io.murmuration.services.internal;

import io.murmuration.security.internal.BoundedMap;
import io.murmuration.services.api.ServiceInstance;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * The services that nodes had before a restart. A node is a member again before it has registered
 * its instances again, and meanwhile nobody knows whether it still has them. Thread-safe.
 */
final class Restarts {

    /** A node that has come back gets so long for its registrations. */
    private static final long AWAITED_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final int MOST_NODES = 1_000;

    private record Lost(long uid, Set<String> services) {}

    /** @param formerUid of the process before; 0 if that is not known */
    private record Started(long uid, long formerUid) {}

    /** @param sinceNanos when the store has answered; empty before that */
    private record Awaited(Set<String> services, OptionalLong sinceNanos) {}

    private final LongSupplier clock;
    private final Consumer<Runnable> whenStoreAnswers;
    private final Map<String, Lost> lost = BoundedMap.firstInFirstOut(MOST_NODES);

    /** The processes that have not been awaited yet. */
    private final Map<String, Started> started = BoundedMap.firstInFirstOut(MOST_NODES);

    private final Map<String, Awaited> awaited = BoundedMap.firstInFirstOut(MOST_NODES);
    private boolean isAsking;
    private volatile boolean isQuiet = true;

    /** @param whenStoreAnswers runs a task as soon as a majority has answered */
    Restarts(LongSupplier clock, Consumer<Runnable> whenStoreAnswers) {
        this.clock = clock;
        this.whenStoreAnswers = whenStoreAnswers;
    }

    /** An instance has gone with the process of its node. */
    synchronized void lost(ServiceInstance instance) {
        Lost ofNode = lost.get(instance.node());
        if (ofNode == null || ofNode.uid < instance.uid()) {
            ofNode = new Lost(instance.uid(), new HashSet<>());
            lost.put(instance.node(), ofNode);
        }
        ofNode.services.add(instance.service().toLowerCase(Locale.ROOT));
        awaitIfBack(instance.node());
    }

    /** A new process has joined with this name, in place of another or of none. */
    synchronized void started(String node, long uid, long formerUid) {
        started.put(node, new Started(uid, formerUid));
        awaitIfBack(node);
    }

    /** Nobody can register without a majority, so the time begins with an answer of the store. */
    private void awaitIfBack(String node) {
        Lost before = lost.get(node);
        Started now = started.get(node);
        if (before != null && now != null && before.uid < now.uid && before.uid >= now.formerUid) {
            started.remove(node);
            awaited.put(node, new Awaited(before.services, OptionalLong.empty()));
            isQuiet = false;
            if (!isAsking) {
                isAsking = true;
                whenStoreAnswers.accept(this::storeHasAnswered);
            }
        }
    }

    private synchronized void storeHasAnswered() {
        isAsking = false;
        OptionalLong now = OptionalLong.of(clock.getAsLong());
        awaited.replaceAll((node, each) -> each.sinceNanos.isEmpty() ? new Awaited(each.services, now) : each);
    }

    /** Returns the names, in small letters, of the services that may be about to come back. */
    Set<String> awaited() {
        return isQuiet ? Set.of() : collect();
    }

    private synchronized Set<String> collect() {
        long now = clock.getAsLong();
        awaited.values().removeIf(each -> now - each.sinceNanos.orElse(now) >= AWAITED_NANOS);
        isQuiet = awaited.isEmpty();
        Set<String> services = new HashSet<>();
        awaited.values().forEach(each -> services.addAll(each.services));
        return services;
    }
}
