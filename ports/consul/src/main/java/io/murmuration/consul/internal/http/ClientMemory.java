package io.murmuration.consul.internal.http;

import io.murmuration.consul.internal.call.Body;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts the heap that unfinished requests and unsent answers take. When there is no room, clients
 * that stall are dropped, the longest stalled first.
 */
final class ClientMemory {

    /** An exchange that waits for its client. */
    interface Holder {

        boolean isStalled();

        /** Gives the socket what it has room for, which shows the progress of a slow client. */
        void writeNow();

        /** Closes the connection and frees what the exchange holds. Returns the client's host. */
        String drop();
    }

    private static final Logger LOG = LoggerFactory.getLogger(ClientMemory.class);

    /**
     * Requests and answers of this size are always taken: the number of connections bounds them.
     */
    private static final int SMALL = 4 << 10;

    /** An answer is written in pieces, each when the socket has taken the one before. */
    static final int LARGE_PIECE = 128 << 10;

    /** Those of all connections wait outside the heap, which has a limit too. */
    static final int SMALL_PIECE = 4 << 10;

    private final long limit;
    private long largePieces;

    /** How many connections send each body. */
    private final IdentityHashMap<Body, Integer> sending = new IdentityHashMap<>();

    /** In the order of their last progress. */
    private final Set<Holder> holders = new LinkedHashSet<>();

    private long used;
    private long dropped;

    ClientMemory(long limit) {
        this.limit = limit;
    }

    /**
     * Takes room for more bytes of a request that has {@code total} with them; false if there is
     * none.
     */
    boolean take(long bytes, long total) {
        while (total > SMALL && used > 0 && used + bytes > limit) {
            Holder oldest = holders.isEmpty() ? null : holders.iterator().next();
            if (oldest == null || !oldest.isStalled()) {
                return false;
            }
            oldest.writeNow();
            if (oldest.isStalled()) {
                drop(oldest);
            }
        }
        used += bytes;
        return true;
    }

    private void drop(Holder holder) {
        forget(holder);
        String client = holder.drop();
        if (Long.bitCount(++dropped) == 1) {
            LOG.warn(
                    "connection at Consul's port closed, it stalls and others need its memory: client={} dropped={}",
                    client,
                    dropped);
        }
    }

    void progressed(Holder holder) {
        holders.remove(holder);
        holders.add(holder);
    }

    /** The exchange does not wait for its client any more. */
    void forget(Holder holder) {
        holders.remove(holder);
    }

    /**
     * Returns how large a piece of an answer with so many bytes may be. {@link #freePiece} follows.
     */
    int takePiece(long answerBytes) {
        if (answerBytes <= SMALL_PIECE || (largePieces + 1) * LARGE_PIECE > limit / 2) {
            return SMALL_PIECE;
        }
        largePieces++;
        return LARGE_PIECE;
    }

    void freePiece(int size) {
        largePieces -= size == LARGE_PIECE ? 1 : 0;
    }

    void free(long bytes) {
        used -= bytes;
    }

    boolean take(Body body) {
        if (!sending.containsKey(body) && !take(body.heapBytes(), body.heapBytes())) {
            return false;
        }
        sending.merge(body, 1, Integer::sum);
        return true;
    }

    void free(Body body) {
        if (sending.merge(body, -1, Integer::sum) == 0) {
            sending.remove(body);
            free(body.heapBytes());
        }
    }
}
