package io.murmuration.consensus.internal.backup;

import io.murmuration.consensus.internal.backup.FormerGroups.Copy;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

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
