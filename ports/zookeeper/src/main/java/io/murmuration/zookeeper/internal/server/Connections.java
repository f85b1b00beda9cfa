package io.murmuration.zookeeper.internal.server;

import io.murmuration.zookeeper.internal.server.Connection.Stage;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The connections of a server: which have work, what they take of the heap, and why they end. */
final class Connections {

    private static final Logger LOG = LoggerFactory.getLogger("io.murmuration.zookeeper.ZooKeeperPort");

    /** Each reason for closing or refusing is logged once in this time. */
    private static final long QUIET_NANOS = 10_000_000_000L;

    /** A client that has read nothing for so long gives way to the others. */
    private static final long STALL_NANOS = 5_000_000_000L;

    private final Server.Effects effects;
    private final long maxBytes;
    private final Map<Long, Connection> byNumber = new LinkedHashMap<>();
    private final ArrayDeque<Connection> ready = new ArrayDeque<>();
    private final Map<Closing, Long> closed = new EnumMap<>(Closing.class);
    private final Map<Refusal, Long> refused = new EnumMap<>(Refusal.class);
    private final Map<Enum<?>, Long> loggedNanos = new LinkedHashMap<>();
    private long expelled;
    private long lastNumber;
    private long heapBytes;
    private int returning;
    private @Nullable Connection spared;
    private long mostSparedBytes;

    Connections(Server.Effects effects, long maxBytes, RandomGenerator random) {
        this.effects = effects;
        this.maxBytes = maxBytes;
        lastNumber = random.nextLong();
    }

    Connection add(Link link) {
        Connection connection = new Connection(++lastNumber, link, this::grown, effects.nowNanos());
        byNumber.put(connection.number, connection);
        return connection;
    }

    /** Returns a connection that is not closed; null if this server has none of that number. */
    @Nullable
    Connection find(long number) {
        Connection connection = byNumber.get(number);
        return connection == null || connection.stage == Stage.CLOSED ? null : connection;
    }

    /** Returns all connections, with the closed ones that have not had their last turn. */
    Collection<Connection> all() {
        return byNumber.values();
    }

    /** Gives a connection a turn soon. */
    void wake(Connection connection) {
        if (!connection.isReady) {
            connection.isReady = true;
            ready.add(connection);
            effects.wake();
        }
    }

    int countReady() {
        return ready.size();
    }

    Connection nextReady() {
        Connection connection = ready.remove();
        connection.isReady = false;
        return connection;
    }

    void grown(long bytes) {
        heapBytes += bytes;
    }

    long heapBytes() {
        return heapBytes;
    }

    void setReturning(Connection connection, boolean isReturning) {
        returning += (isReturning ? 1 : 0) - (connection.isReturning ? 1 : 0);
        connection.isReturning = isReturning;
    }

    /**
     * Closes the connections that take the most, stalled ones first, until all fit. The one that
     * has last got an answer of half the limit or more does not count: what the tree has accepted
     * can be read. The limit is twice as high while clients return, as those of a failed node ask
     * for everything at once.
     */
    void fit() {
        long limit = returning > 0 ? 2 * maxBytes : maxBytes;
        if (heapBytes - sparedBytes() > limit) {
            all().forEach(Connection::dropEmptyBuffers);
        }
        while (heapBytes - sparedBytes() > limit) {
            long now = effects.nowNanos();
            Connection largest = all().stream()
                    .max(Comparator.comparing((Connection each) -> isStalled(each, now))
                            .thenComparingLong(each -> each.heapBytes() - (each == spared ? sparedBytes() : 0)))
                    .orElseThrow();
            largest.strikes = 1;
            close(largest, Closing.BUFFERS, "");
        }
    }

    private boolean isStalled(Connection connection, long now) {
        return connection != spared
                && connection.stage != Stage.CLOSED
                && connection.isBlocked
                && now - connection.blockedNanos >= STALL_NANOS;
    }

    /** A request has been answered, which may have taken much. */
    void answered(Connection connection) {
        if (connection.output.heapBytes() > maxBytes / 2) {
            spared = connection;
            mostSparedBytes = connection.output.heapBytes();
        }
        fit();
    }

    private long sparedBytes() {
        return spared == null ? 0 : Math.min(mostSparedBytes, spared.output.heapBytes());
    }

    /**
     * Frees what a connection holds. Its socket and its watches go in its next turn, so this may be
     * called while watches fire.
     */
    void close(Connection connection, Closing why, String detail) {
        if (connection.stage == Stage.CLOSED) {
            return;
        }
        connection.stage = Stage.CLOSED;
        connection.input.clear();
        connection.output.clear();
        heapBytes -= connection.writeBytes + connection.identityBytes;
        connection.identityBytes = 0;
        connection.shown = List.of();
        connection.writeBytes = 0;
        wake(connection);
        closed.merge(why, 1L, Long::sum);
        if (!why.text.isEmpty() && isTimeToLog(why)) {
            LOG.warn(
                    "connection of a ZooKeeper client closed: client={} session={} times={} reason={}",
                    connection.link.client(),
                    Long.toHexString(connection.session),
                    closed.get(why),
                    detail.isEmpty() ? why.text : why.text + ": " + detail);
        }
    }

    /** Logs why a request has failed, as its error does not tell the client. */
    void refused(Connection connection, Refusal why, String detail) {
        long times = refused.merge(why, 1L, Long::sum);
        if (isTimeToLog(why)) {
            LOG.warn(
                    "request of a ZooKeeper client refused with {}: client={} session={} times={} reason={}",
                    why.error,
                    connection.link.client(),
                    Long.toHexString(connection.session),
                    times,
                    detail.isEmpty() ? why.text : detail);
        }
    }

    /** Logs that the server ends a session. */
    void expelled(Connection connection) {
        expelled++;
        if (isTimeToLog(Closing.SESSION_ENDED)) {
            LOG.warn(
                    "session of a ZooKeeper client ended: client={} session={} times={} reason={}",
                    connection.link.client(),
                    Long.toHexString(connection.session),
                    expelled,
                    "its watches do not fit this node, or its requests and answers have not fitted three times");
        }
    }

    private boolean isTimeToLog(Enum<?> reason) {
        Long last = loggedNanos.get(reason);
        boolean isTime = last == null || effects.nowNanos() - last >= QUIET_NANOS;
        if (isTime) {
            loggedNanos.put(reason, effects.nowNanos());
        }
        return isTime;
    }

    void remove(Connection connection) {
        byNumber.remove(connection.number);
        setReturning(connection, false);
    }

    /** Returns how many connections were closed for each reason. */
    Map<Closing, Long> closed() {
        return new EnumMap<>(closed);
    }
}
