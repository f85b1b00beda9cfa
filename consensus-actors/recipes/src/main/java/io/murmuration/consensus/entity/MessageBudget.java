package io.murmuration.consensus.entity;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Counts all messages that wait on a node. An id may have as many as are still free, so one busy
 * entity takes half of the capacity at most, and leaves room for the others (dynamic thresholds,
 * Choudhury and Hahne 1998).
 */
final class MessageBudget {

    private final int capacity;
    private final Map<String, Integer> byId = new LinkedHashMap<>();
    private int size;

    MessageBudget(int capacity) {
        this.capacity = capacity;
    }

    /** Counts a message if there is room for it; returns whether there was. */
    boolean admit(String id) {
        if (byId.getOrDefault(id, 0) >= capacity - size) {
            return false;
        }
        add(id);
        return true;
    }

    /** Counts a message that was admitted once, and has come back. */
    void add(String id) {
        byId.merge(id, 1, Integer::sum);
        size++;
    }

    void remove(String id) {
        byId.computeIfPresent(id, (same, count) -> count == 1 ? null : count - 1);
        size--;
    }

    int size() {
        return size;
    }
}
