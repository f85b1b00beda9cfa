package io.murmuration.zookeeper.internal.server;

/**
 * The limits of a server. With clients that resume their sessions, connections, buffers and watches
 * may take twice as much.
 *
 * @param superDigest the id that passes every access list; empty = none
 * @param bufferBytes for the requests and answers of all connections together
 * @param watchBytes for the watches of all connections together
 */
public record ServerSettings(
        int minTimeoutMillis,
        int maxTimeoutMillis,
        int maxConnections,
        String superDigest,
        long bufferBytes,
        long watchBytes) {}
