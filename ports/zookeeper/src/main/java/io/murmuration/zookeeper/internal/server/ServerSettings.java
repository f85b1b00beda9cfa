package io.murmuration.zookeeper.internal.server;

/**
 * The limits of a server.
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
