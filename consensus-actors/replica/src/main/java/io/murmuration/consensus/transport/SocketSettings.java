package io.murmuration.consensus.transport;

import io.murmuration.membership.member.Binding;
import io.murmuration.security.LiveKeys;
import io.murmuration.security.internal.OpenFiles;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Settings of a {@link SocketTransport}.
 *
 * @param cluster name of the cluster; nodes of another are refused
 * @param node name of this node
 * @param binding where it listens; the host is an IP address, or localhost
 * @param bounds limits of queues and connections
 * @param patience timeouts and intervals
 * @param anyCluster whether it connects to clusters of any name
 * @param encryption keys for TLS; null if connections are not encrypted
 */
public record SocketSettings(
        String cluster,
        String node,
        Binding binding,
        Bounds bounds,
        Patience patience,
        boolean anyCluster,
        @Nullable Encryption encryption) {

    private static final int MAX_NAME_LENGTH = 255;

    /** The highest limit of clients. */
    public static final int MAX_CLIENTS = 1_000_000;

    /**
     * How connections are encrypted.
     *
     * @param acceptOpen whether peers without TLS are accepted, too, and called if need be: while a
     *     cluster goes over to keys
     */
    public record Encryption(LiveKeys keys, boolean acceptOpen) {}

    /**
     * Limits of queues and connections.
     *
     * @param queueBytes that may wait for one lane of one peer. More: longer stalls without loss
     * @param answerBytes of responses that may wait for one client before its connection is closed
     * @param maxClients connections of clients that are not members
     * @param files from which each of these takes one
     */
    public record Bounds(long queueBytes, long answerBytes, int maxClients, OpenFiles files) {

        public static final Bounds DEFAULT = new Bounds(16 << 20, 64 << 20, 16_384);

        /** Creates limits within the files of this process. */
        public Bounds(long queueBytes, long answerBytes, int maxClients) {
            this(queueBytes, answerBytes, maxClients, OpenFiles.ofProcess());
        }

        public Bounds {
            if (queueBytes < 1 || answerBytes < 1) {
                throw new IllegalArgumentException(
                        "queueBytes = " + queueBytes + ", answerBytes = " + answerBytes + ": must be at least 1");
            }
            if (maxClients < 1 || maxClients > MAX_CLIENTS) {
                throw new IllegalArgumentException("maxClients = " + maxClients + ": must be from 1 to " + MAX_CLIENTS);
            }
        }
    }

    /**
     * Timeouts and intervals.
     *
     * @param connectTimeout after which an attempt to connect has failed
     * @param handshakeTimeout after which a connection without a handshake is closed
     * @param minBackoff wait after the first failed attempt to connect; doubles with each further
     *     one, with jitter
     * @param maxBackoff the longest such wait
     * @param pingInterval between pings on a connection in use
     * @param silenceLimit time without a response after which a connection is closed and opened
     *     again
     * @param staleAfter age at which waiting packets are dropped, except requests and responses
     */
    public record Patience(
            Duration connectTimeout,
            Duration handshakeTimeout,
            Duration minBackoff,
            Duration maxBackoff,
            Duration pingInterval,
            Duration silenceLimit,
            Duration staleAfter) {

        public static final Patience DEFAULT = new Patience(
                Duration.ofSeconds(1),
                Duration.ofSeconds(2),
                Duration.ofMillis(20),
                Duration.ofMillis(500),
                Duration.ofMillis(500),
                Duration.ofSeconds(2),
                Duration.ofSeconds(1));

        public Patience {
            checkPositive("connectTimeout", connectTimeout);
            checkPositive("handshakeTimeout", handshakeTimeout);
            checkPositive("minBackoff", minBackoff);
            checkPositive("maxBackoff", maxBackoff);
            checkPositive("pingInterval", pingInterval);
            checkPositive("silenceLimit", silenceLimit);
            checkPositive("staleAfter", staleAfter);
        }

        private static void checkPositive(String what, Duration duration) {
            if (duration.isNegative() || duration.isZero()) {
                throw new IllegalArgumentException(what + " = " + duration + ": must be positive");
            }
        }
    }

    public SocketSettings {
        checkName("cluster", cluster);
        checkName("node", node);
    }

    /** Returns the settings of a node that listens on a free port of the loopback address. */
    public static SocketSettings loopback(String cluster, String node) {
        return new SocketSettings(cluster, node, Binding.loopback(), Bounds.DEFAULT, Patience.DEFAULT, false, null);
    }

    /** Returns these settings with another binding. */
    public SocketSettings at(Binding other) {
        return new SocketSettings(cluster, node, other, bounds, patience, anyCluster, encryption);
    }

    /** Returns these settings with other limits. */
    public SocketSettings within(Bounds other) {
        return new SocketSettings(cluster, node, binding, other, patience, anyCluster, encryption);
    }

    /** Returns these settings with other timeouts. */
    public SocketSettings with(Patience other) {
        return new SocketSettings(cluster, node, binding, bounds, other, anyCluster, encryption);
    }

    /** Returns these settings for a client that may connect to clusters of any name. */
    public SocketSettings toAnyCluster() {
        return new SocketSettings(cluster, node, binding, bounds, patience, true, encryption);
    }

    /** Returns these settings with keys; null for none. */
    public SocketSettings encryptedBy(@Nullable Encryption other) {
        return new SocketSettings(cluster, node, binding, bounds, patience, anyCluster, other);
    }

    private static void checkName(String what, String name) {
        if (name.isEmpty() || name.length() > MAX_NAME_LENGTH) {
            throw new IllegalArgumentException(
                    what + " = '" + name + "': must have from 1 to " + MAX_NAME_LENGTH + " characters");
        }
    }
}
