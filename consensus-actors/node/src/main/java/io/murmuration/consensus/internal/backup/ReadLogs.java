package io.murmuration.consensus.internal.backup;

import io.murmuration.consensus.Backup;
import io.murmuration.consensus.group.FrozenGroup;
import io.murmuration.consensus.internal.backup.FormerGroups.Copy;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The logs that a node has read for other nodes. The list only grows, as they copy from it while
 * the node tries the unreadable ones again. Thread-safe.
 */
public final class ReadLogs {

    private final Map<String, Copy> copies = new LinkedHashMap<>();
    private boolean isCleared;

    public synchronized boolean has(String log) {
        return copies.containsKey(log);
    }

    public synchronized void add(String log, Copy copy) {
        if (isCleared || copies.putIfAbsent(log, copy) != null) {
            copy.parts().clear();
        }
    }

    /** Adds the states of running replicas. They stay in the heap, as the disk takes no writes. */
    public void addAll(Backup running) {
        for (Backup.Group each : running.positions()) {
            String log = "heap " + each.name();
            if (!has(log)) {
                FormerGroups one = new FormerGroups();
                FrozenGroup state = Objects.requireNonNull(running.group(each.name()));
                one.offer(state, running.head().clusterId(), 0, "the heap of this node");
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
