package io.murmuration.zookeeper.internal.server;

import java.util.Map;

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
        Map<Closing, Long> closed) {}
