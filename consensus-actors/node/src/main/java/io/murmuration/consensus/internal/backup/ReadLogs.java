package io.murmuration.consensus.internal.backup;

import io.murmuration.consensus.Backup;
import io.murmuration.consensus.group.FrozenGroup;
import io.murmuration.consensus.group.ReplicaFacts;
import io.murmuration.consensus.internal.backup.FormerGroups.Copy;
import io.murmuration.consensus.machine.Chunks;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The logs that a node has read for other nodes. The list only grows, as they copy from it while
 * the node tries the unreadable ones again. Thread-safe.
 */
public final class ReadLogs {

    private final Map<String, Copy> copies = new LinkedHashMap<>();
    private boolean isCleared;
    private @Nullable ReplicaFacts store;

    /** Returns how far the node's replica of the store is; null unless it runs. */
    public synchronized @Nullable ReplicaFacts store() {
        return store;
    }

    public synchronized void store(ReplicaFacts facts) {
        store = facts;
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
