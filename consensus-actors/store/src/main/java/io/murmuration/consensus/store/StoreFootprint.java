package io.murmuration.consensus.store;

import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.command.StoreCommand;
import io.murmuration.consensus.machine.Growth;
import io.murmuration.consensus.machine.HeapEstimate;
import io.murmuration.consensus.machine.Reserve;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Estimates the heap that a store uses. The replicated quota counts the bytes of keys and values,
 * and 128 for each key. While the group has replicas of earlier releases, a key counts what it
 * takes in their heaps.
 */
final class StoreFootprint implements HeapEstimate {

    /**
     * The history may use what the state leaves of the smallest heap's share, but at least one part
     * in {@value} of that share.
     */
    private static final int MIN_HISTORY_PART = 8;

    /** The limit of the history changes in steps of one part in {@value} of that share. */
    private static final int HISTORY_STEPS = 16;

    /** Limit of the history if the live data exceeds what the smallest heap can hold. */
    private static final long MIN_HISTORY_BYTES = 1 << 20;

    /** The refusal of a full store names counters that take one part in {@value} of the state. */
    private static final int NAMED_PART = 8;

    private final Store store;
    private final @Nullable Bounds wished;

    /** @param wished the highest bounds that this node sets; null = it sets none */
    StoreFootprint(Store store, @Nullable Bounds wished) {
        this.store = store;
        this.wished = wished;
    }

    @Override
    public long takenBytes() {
        KeySpace keys = store.keys();
        long ofKeys = keys.countsPacked()
                ? keys.heapBytes()
                : keys.liveBytes() + keys.liveKeys() * Growth.KEY_BYTES + keys.boundKeys() * Growth.BOUND_BYTES;
        return ofKeys + keys.lockBytes();
    }

    @Override
    public long reservedBytes(Reserve reserve) {
        return store.keys().usage().bytesOf(reserve);
    }

    @Override
    public Growth growth(ByteBuffer command, boolean overfull) {
        try {
            return growthOf(store.read(command), overfull);
        } catch (CoordinationException unreadable) {
            return Growth.NONE;
        }
    }

    static Growth growthOf(StoreCommand command, boolean overfull) {
        try {
            return command.growth(overfull);
        } catch (CoordinationException refused) {
            return Growth.NONE; // it is rejected when it is applied, and changes nothing
        }
    }

    @Override
    public long quotaBytes(long heldBytes) {
        return wished == null ? heldBytes : Math.min(wished.quotaBytes(), heldBytes);
    }

    /** Names the counters of sequential keys if they are a good part of the state. */
    @Override
    public String remedy() {
        long bytes = store.keys().counterBytes();
        return bytes < takenBytes() / NAMED_PART
                ? HeapEstimate.super.remedy()
                : "delete keys, delete counters of sequential keys, which take " + bytes
                        + " bytes (`murmuration kv del-counters PREFIX`)";
    }

    /**
     * Replicas also check the quota when they apply a command. The quota stays above the live data,
     * so that commands the leader has logged are not rejected. Reserves, or a start with a smaller
     * heap, can bring the live data above the configured quota.
     */
    @Override
    public byte @Nullable [] fit(long heldBytes, boolean isSure, long pendingBytes) {
        if (wished == null) {
            return null;
        }
        Bounds now = store.keys().bounds();
        long quota = quotaBytes(heldBytes);
        long live = store.keys().liveBytes() + pendingBytes;
        long history = Math.min(wished.historyBytes(), historyBytes(heldBytes, now.historyBytes()));
        if (!isSure) {
            quota = Math.min(quota, now.quotaBytes());
            history = Math.min(history, now.historyBytes());
        }
        long margin = quota / MARGIN_PART;
        if (live + margin / 2 > quota) {
            boolean fits = now.quotaBytes() >= live + margin / 2 && now.quotaBytes() <= live + 2 * margin;
            quota = fits ? now.quotaBytes() : live + margin;
        }
        boolean fits = quota == now.quotaBytes() && history == now.historyBytes();
        return fits ? null : StoreCodec.encodeBounds(new Bounds(quota, history));
    }

    private long historyBytes(long heldBytes, long now) {
        long room = heldBytes - takenBytes();
        if (room < 0) {
            return Math.min(now, MIN_HISTORY_BYTES);
        }
        long step = Math.max(1, heldBytes / HISTORY_STEPS);
        long most = Math.max(heldBytes / MIN_HISTORY_PART, room / step * step);
        // A state that grows and shrinks by a little does not need an entry in the log each time.
        return now < most && most - now <= step ? now : most;
    }

    @Override
    public long heapBytes() {
        return store.keys().heapBytes() + store.keys().packedHistoryBytes();
    }

    @Override
    public long restoredBytes() {
        return store.restoredBytes();
    }

    @Override
    public long frozenBytes() {
        return store.keys().frozenBytes();
    }

    @Override
    public void discard() {
        store.discard();
    }
}
