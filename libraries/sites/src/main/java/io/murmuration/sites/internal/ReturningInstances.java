package io.murmuration.sites.internal;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.services.api.ServiceInstance;
import io.murmuration.services.catalog.InstanceCodec;
import io.murmuration.services.catalog.Maintenance;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The instances of a site that have gone with their process, and may be about to return. A node
 * that restarts ends its old sessions, then registers its instances, and then checks them. The link
 * does not see the site's members, so the copy keeps such an instance for a moment if its service
 * has no other in rotation. Keys are those at the site. Not thread-safe.
 */
final class ReturningInstances {

    /** A new process gets so long to register an instance. */
    private static final long REGISTERING_NANOS = TimeUnit.SECONDS.toNanos(4);

    /** If it has done so, it gets so long in all to bring the instance into rotation. */
    private static final long CHECKING_NANOS = TimeUnit.SECONDS.toNanos(10);

    private record Seen(long uid, boolean isUsable, long session, Bytes mark) {}

    private record Gone(Seen former, long atNanos) {}

    /** What the site has, marks of maintenance included, by service and key. */
    private final Map<String, Map<Bytes, Seen>> services = new HashMap<>();

    private final Map<Bytes, Gone> gone = new HashMap<>();

    /** Notes a key of the site. */
    void put(KeyValue entry, long nowNanos) {
        Seen now = decoded(entry.key(), entry.value(), entry.session());
        if (now != null) {
            Seen before = services.computeIfAbsent(Spellings.serviceOf(entry.key()), first -> new HashMap<>())
                    .put(entry.key(), now);
            compare(entry.key(), before, nowNanos);
        }
    }

    /**
     * Notes that the site no longer has a key. Returns the session of an instance that this keeps
     * in the copy, else 0. If that session still lives, {@link #deregistered} must follow.
     */
    long delete(Bytes key, long nowNanos) {
        String service = Spellings.serviceOf(key);
        Map<Bytes, Seen> others = services.get(service);
        Seen before = others == null ? null : others.remove(key);
        services.remove(service, Map.of());
        compare(key, before, nowNanos);
        return before != null && gone.containsKey(key) && !isInRotation(service) ? before.session : 0;
    }

    /** Notes a key that the copy has, after all those of the site. */
    void present(Bytes key, Bytes value, long nowNanos) {
        compare(key, decoded(key, value, 0), nowNanos);
    }

    /** The process of a deleted instance runs, so it has removed that instance itself. */
    void deregistered(Bytes key) {
        gone.remove(key);
    }

    private void compare(Bytes key, @Nullable Seen before, long nowNanos) {
        Seen now = atSite(key);
        if (before != null && before.uid != 0 && !Maintenance.isMark(key) && (now == null || now.uid != before.uid)) {
            gone.putIfAbsent(key, new Gone(before, nowNanos));
        }
    }

    /** Returns the keys whose changes must wait. */
    Set<Bytes> held(long nowNanos) {
        Map<String, Boolean> inRotation = new HashMap<>();
        Set<Bytes> keys = new HashSet<>();
        gone.entrySet().removeIf(each -> {
            long most = atSite(each.getKey()) == null ? REGISTERING_NANOS : CHECKING_NANOS;
            return nowNanos - each.getValue().atNanos >= most
                    || inRotation.computeIfAbsent(Spellings.serviceOf(each.getKey()), this::isInRotation);
        });
        gone.forEach((key, instance) -> {
            keys.add(key);
            if (atSite(instance.former.mark) == null) {
                // A mark goes after its instance.
                keys.add(instance.former.mark);
            }
        });
        return keys;
    }

    private @Nullable Seen atSite(Bytes key) {
        return services.getOrDefault(Spellings.serviceOf(key), Map.of()).get(key);
    }

    private boolean isInRotation(String service) {
        Map<Bytes, Seen> all = services.getOrDefault(service, Map.of());
        return all.values().stream().anyMatch(each -> each.isUsable && !all.containsKey(each.mark));
    }

    /** Returns null for other keys, and for what a newer release has written. */
    private static @Nullable Seen decoded(Bytes key, Bytes value, long session) {
        if (Spellings.serviceOf(key).isEmpty()) {
            return null;
        }
        try {
            ServiceInstance instance = InstanceCodec.decode(key, value);
            return new Seen(
                    instance.uid(),
                    instance.isUsable() && !Maintenance.isMark(key),
                    session,
                    Maintenance.key(instance.service(), instance.id()));
        } catch (IllegalArgumentException unknown) {
            return null;
        }
    }
}
