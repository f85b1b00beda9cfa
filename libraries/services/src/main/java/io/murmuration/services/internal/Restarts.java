package io.murmuration.services.internal;

import io.murmuration.security.internal.BoundedMap;
import io.murmuration.services.api.ServiceInstance;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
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
    private record Started(long uid, long formerUid, long atNanos) {}

    private final LongSupplier clock;
    private final Map<String, Lost> lost = BoundedMap.firstInFirstOut(MOST_NODES);
    private final Map<String, Started> started = BoundedMap.firstInFirstOut(MOST_NODES);
    private volatile boolean isQuiet = true;

    Restarts(LongSupplier clock) {
        this.clock = clock;
    }

    /** An instance has gone with the process of its node. */
    synchronized void lost(ServiceInstance instance) {
        Lost ofNode = lost.get(instance.node());
        if (ofNode == null || ofNode.uid < instance.uid()) {
            ofNode = new Lost(instance.uid(), new HashSet<>());
            lost.put(instance.node(), ofNode);
        }
        ofNode.services.add(instance.service().toLowerCase(Locale.ROOT));
    }

    /** A new process has joined with this name, in place of another or of none. */
    synchronized void started(String node, long uid, long formerUid) {
        started.put(node, new Started(uid, formerUid, clock.getAsLong()));
        isQuiet = false;
    }

    /** Returns the names, in small letters, of the services that may be about to come back. */
    Set<String> awaited() {
        return isQuiet ? Set.of() : collect();
    }

    private synchronized Set<String> collect() {
        long now = clock.getAsLong();
        Set<String> services = new HashSet<>();
        for (Iterator<Map.Entry<String, Started>> all = started.entrySet().iterator(); all.hasNext(); ) {
            Map.Entry<String, Started> node = all.next();
            Lost before = lost.get(node.getKey());
            if (now - node.getValue().atNanos >= AWAITED_NANOS) {
                all.remove();
            } else if (before != null && before.uid < node.getValue().uid && before.uid >= node.getValue().formerUid) {
                services.addAll(before.services);
            }
        }
        isQuiet = started.isEmpty();
        return services;
    }
}
