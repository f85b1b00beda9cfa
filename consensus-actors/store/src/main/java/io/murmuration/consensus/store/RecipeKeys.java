package io.murmuration.consensus.store;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.machine.Growth;
import io.murmuration.consensus.machine.KeyStore;
import io.murmuration.consensus.machine.SessionView;
import java.util.SortedSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The keys of the store, as recipes see them. */
record RecipeKeys(KeySpace keys, SessionView sessions) implements KeyStore {

    @Override
    public long revision() {
        return keys.revision();
    }

    @Override
    public long numberItems(int count) {
        return keys.numberItems(count);
    }

    @Override
    public boolean isLive(long session) {
        return sessions.isOpen(session);
    }

    @Override
    public void reserve(int count, long bytes) {
        Transaction.checkQuota(count * Growth.OVERHEAD_BYTES + bytes, keys);
    }

    @Override
    public @Nullable KeyValue get(Bytes key) {
        Version version = keys.get(key);
        return version == null ? null : version.entry();
    }

    @Override
    public boolean scan(KeyRange range, Predicate<KeyValue> visitor) {
        return keys.scan(range, KeySpace.NOW, false, version -> visitor.test(version.entry()));
    }

    @Override
    public long count(KeyRange range) {
        return keys.count(range);
    }

    @Override
    public long queueBytes(Bytes queue) {
        return keys.usage().queueBytes(queue);
    }

    @Override
    public SortedSet<Bytes> boundTo(long session) {
        return keys.boundTo(session);
    }

    @Override
    public void put(Bytes key, Bytes value, long session) {
        keys.put(key, value, session);
    }

    @Override
    public void delete(Bytes key) {
        Version version = keys.get(key);
        if (version != null) {
            keys.delete(version);
        }
    }

    @Override
    public @Nullable KeyValue last(KeyRange range) {
        KeyValue[] last = {null};
        keys.scan(range, KeySpace.NOW, true, version -> {
            last[0] = version.entry();
            return false;
        });
        return last[0];
    }
}
