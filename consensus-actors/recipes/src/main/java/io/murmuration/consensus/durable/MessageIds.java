package io.murmuration.consensus.durable;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.machine.KeyStore;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Deletes the expired ids of messages as log time passes. That needs no command, which a full store
 * would refuse.
 */
final class MessageIds {

    /** Ids go in batches this far apart, so a cluster writes seldom for them. */
    private static final long BATCH_NANOS = 10_000_000_000L;

    /** Ids that one entry of the log deletes at most. */
    private static final int AT_ONCE = 2_000;

    private final KeyStore keys;

    /** When the oldest id of each type goes. It follows from the keys alone. */
    private final TreeMap<String, Long> due = new TreeMap<>();

    private long dueNanos = Long.MAX_VALUE;

    MessageIds(KeyStore keys) {
        this.keys = keys;
        KeyRange rest = KeyRange.prefix(Bytes.of(EntityKeys.ROOT));
        for (KeyValue first = keys.first(rest); first != null; first = keys.first(rest)) {
            Bytes prefix = EntityKeys.prefixOf(first.key());
            look(EntityKeys.of(prefix));
            rest = new KeyRange(Objects.requireNonNull(KeyRange.prefix(prefix).to()), rest.to());
        }
    }

    /** The ids of a type have changed. */
    void look(EntityKeys type) {
        KeyValue first = keys.first(KeyRange.prefix(type.expiries()));
        Long next = first == null ? null : (type.timeOfExpiry(first.key()) / BATCH_NANOS + 1) * BATCH_NANOS;
        Long before = next == null ? due.remove(type.type()) : due.put(type.type(), next);
        if (!Objects.equals(before, next)) {
            dueNanos = due.values().stream().min(Long::compare).orElse(Long.MAX_VALUE);
        }
    }

    long dueNanos() {
        return dueNanos;
    }

    void elapsed(long logNanos) {
        int left = AT_ONCE;
        for (String name : dueNanos <= logNanos ? List.copyOf(due.keySet()) : List.<String>of()) {
            EntityKeys type = new EntityKeys(name);
            for (; left > 0 && due.getOrDefault(name, Long.MAX_VALUE) <= logNanos; left--) {
                KeyValue expiry = Objects.requireNonNull(keys.first(KeyRange.prefix(type.expiries())));
                keys.delete(expiry.key());
                KeyValue seen = keys.get(expiry.value());
                // The id may have been used again.
                if (seen != null && EntityKeys.timeOf(seen.value()) <= logNanos) {
                    keys.delete(seen.key());
                }
                look(type);
            }
        }
    }
}
