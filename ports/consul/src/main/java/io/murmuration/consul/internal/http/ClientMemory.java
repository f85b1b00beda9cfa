package io.murmuration.consul.internal.http;

import io.murmuration.consul.internal.call.Body;
import java.util.IdentityHashMap;

/** Counts the heap that unfinished requests and unsent answers take. */
final class ClientMemory {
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

    private long used;

    ClientMemory(long limit) {
        this.limit = limit;
    }

    /**
     * Takes room for more bytes of a request that has {@code total} with them; false if there is
     * none.
     */
    boolean take(long bytes, long total) {
        if (total > SMALL && used > 0 && used + bytes > limit) {
            return false;
        }
        used += bytes;
        return true;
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
