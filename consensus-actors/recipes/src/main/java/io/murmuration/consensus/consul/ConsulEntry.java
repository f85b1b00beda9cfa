package io.murmuration.consensus.consul;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyValue;
import org.jspecify.annotations.Nullable;

/**
 * A key as Consul's clients see it.
 *
 * @param lockIndex how often its lock was granted
 * @param session that holds its lock; empty if none does
 */
public record ConsulEntry(
        Bytes key, Bytes value, long flags, long lockIndex, String session, long createIndex, long modifyIndex) {

    /** Joins an entry with the keys {@link Beside} it. */
    public static ConsulEntry of(Bytes key, KeyValue entry, @Nullable KeyValue flags, @Nullable KeyValue lock) {
        KeyLock now = KeyLock.of(lock);
        return new ConsulEntry(
                key,
                entry.value(),
                Beside.flagsOf(entry, flags),
                now.index(),
                now.holder(),
                entry.createRevision(),
                entry.modRevision());
    }

    ConsulEntry withoutValue() {
        return new ConsulEntry(key, Bytes.EMPTY, flags, lockIndex, session, createIndex, modifyIndex);
    }
}
