package io.murmuration.consensus.internal.node;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * What the port for clients of ZooKeeper tells those who observe its node.
 *
 * @param notServing why it takes no clients; empty if it does
 * @param outstanding writes that are not answered yet
 * @param bufferBytes the heap that requests and answers take
 * @param requests received since its start
 * @param closed connections since its start, by the cause
 */
public record PortFigures(
        String notServing,
        int connections,
        int watches,
        int outstanding,
        long bufferBytes,
        long requests,
        Map<String, Long> closed) {

    public PortFigures {
        closed = Collections.unmodifiableMap(new TreeMap<>(closed));
    }

    /** Returns those of a port that does not listen. */
    public static PortFigures notOpen(String why) {
        return new PortFigures(why, 0, 0, 0, 0, 0, Map.of());
    }

    public boolean serves() {
        return notServing.isEmpty();
    }
}
