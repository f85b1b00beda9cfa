package io.murmuration.consensus.internal.backup;

import io.murmuration.consensus.Backup;
import io.murmuration.consensus.group.FrozenGroup;
import io.murmuration.consensus.group.Parking;
import io.murmuration.consensus.internal.backup.FormerGroups.Copy;
import io.murmuration.consensus.machine.Chunks;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The logs that a node has read for other nodes. The list only grows, as they copy from it while
 * the node tries the unreadable ones again. Thread-safe.
 */
public final class ReadLogs {

    /** What another node wants of the store. */
    public enum Wanted {
        NOTHING,
        END,
        STATE
    }

    /**
     * How much the node has of the store.
     *
     * @param applied the index up to which any copy or backup of it has the entries
     */
    public record StoreEnd(Parking.Log log, long applied) {

        public static final StoreEnd NONE = new StoreEnd(Parking.Log.NONE, 0);
    }

    private final Map<String, Copy> copies = new LinkedHashMap<>();
    private boolean isCleared;
    private StoreEnd store = StoreEnd.NONE;

    public synchronized StoreEnd store() {
        return store;
    }

    public synchronized void store(StoreEnd end) {
        store = end;
    }

    public synchronized boolean has(String log) {
        return copies.containsKey(log);
    }

    public synchronized void add(String log, Copy copy) {
        if (isCleared || copies.putIfAbsent(log, copy) != null) {
            copy.parts().clear();
        }
    }

    /**
     * Adds the states of running replicas. They stay in the heap, as the disk may take no writes.
     *
     * @throws IllegalStateException if they need more than a fifth of it
     */
    public void addAll(Backup running) {
        AtomicLong room = new AtomicLong(Runtime.getRuntime().maxMemory() / 5);
        for (Backup.Group each : running.positions()) {
            String log = "heap " + each.name();
            if (!has(log)) {
                FrozenGroup state = Objects.requireNonNull(running.group(each.name()));
                Chunks content = () -> {
                    byte[] part = state.content().next();
                    if (part != null && room.addAndGet(-part.length) < 0) {
                        throw new IllegalStateException("its heap has no room for a copy");
                    }
                    return part;
                };
                FormerGroups one = new FormerGroups();
                one.offer(
                        new FrozenGroup(each.name(), each.index(), each.term(), each.version(), content),
                        running.head().clusterId(),
                        0,
                        "the heap of this node");
                add(log, one.all().get(0));
            }
        }
    }

    public synchronized List<Copy> all() {
        return List.copyOf(copies.values());
    }

    /** Frees the copies, also those that are still being read. */
    public synchronized void clear() {
        isCleared = true;
        copies.values().forEach(each -> each.parts().clear());
        copies.clear();
    }
}
