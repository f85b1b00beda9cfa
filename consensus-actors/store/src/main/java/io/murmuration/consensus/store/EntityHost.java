package io.murmuration.consensus.store;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Compare;
import io.murmuration.consensus.durable.EntityTable;
import io.murmuration.consensus.lock.LockTable;

/** The store, as the commands of entities see it. */
record EntityHost(RecipeKeys keys, LockTable locks) implements EntityTable.Host {

    @Override
    public boolean holds(Compare guard) {
        return locks.holds(guard.range().from(), guard.number());
    }

    @Override
    public long bytesOf(Bytes prefix) {
        return keys.keys().usage().entityBytes(prefix);
    }

    @Override
    public long quotaBytes() {
        return keys.keys().bounds().quotaBytes();
    }
}
