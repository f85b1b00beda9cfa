package io.murmuration.consul.internal.http;

import io.murmuration.consul.internal.call.Body;
import java.util.IdentityHashMap;

/** Counts the heap that unfinished requests and unsent answers take. */
final class ClientMemory {
    /**
     * Requests and answers of this size are always taken: the number of connections bounds them.
     */
    private static final int SMALL = 8 << 10;

    private final long limit;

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
