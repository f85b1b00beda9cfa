package io.murmuration.zookeeper.internal.server;

import io.murmuration.consensus.internal.node.PortFigures;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * What a server has at one moment, and what it has counted since its start.
 *
 * @param notServing why it takes no clients; empty if it does
 * @param outstanding writes that are not answered yet
 * @param bufferBytes the heap that requests and answers take
 * @param closed connections, by the reason
 */
public record Figures(
        String notServing,
        int connections,
        int watches,
        int outstanding,
        long bufferBytes,
        long received,
        long answered,
        Map<Closing, Long> closed) {

    /** Returns them for metrics, with a count for every reason. */
    public PortFigures forNode() {
        Map<String, Long> causes = new TreeMap<>();
        for (Closing why : Closing.values()) {
            causes.put(why.name().toLowerCase(Locale.ROOT).replace('_', '-'), closed.getOrDefault(why, 0L));
        }
        return new PortFigures(notServing, connections, watches, outstanding, bufferBytes, received, causes);
    }
}
