package io.murmuration.management.internal.http;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Limits the heap that all running requests use together. A request that does not fit waits until
 * others have ended. Thread-safe.
 */
final class RequestMemory {

    /** A body is in memory several times: as bytes, as text and in messages. */
    private static final int COPIES = 5;

    private static final int UNIT_BYTES = 1 << 10;
    private static final long MIN_BYTES = 8 << 20;
    private static final long MOST_BYTES = 128 << 20;
    private static final int PART = 5;

    private final int units;
    private final Semaphore free;

    /** Returns a fifth of the node's heap, from 8 to 128 MiB. */
    static RequestMemory of(long heapBytes) {
        return new RequestMemory(Math.max(MIN_BYTES, Math.min(MOST_BYTES, heapBytes / PART)));
    }

    /** Returns the limit of the values that wait in one stream of events. */
    long streamBytes() {
        return Math.max(1 << 20, (long) units * UNIT_BYTES / 12);
    }

    RequestMemory(long bytes) {
        units = (int) Math.min(Integer.MAX_VALUE, bytes / UNIT_BYTES);
        free = new Semaphore(units, true);
    }

    /**
     * Reserves memory for a body, and waits for it if necessary. A body larger than the limit
     * reserves all memory.
     *
     * @return the argument for {@link #give}; negative if no memory became free in time
     */
    int take(long bodyBytes, long millis) throws InterruptedException {
        int wanted = (int) Math.min(units, COPIES * bodyBytes / UNIT_BYTES);
        // A request without a body does not wait behind others.
        return wanted == 0 || free.tryAcquire(wanted, millis, TimeUnit.MILLISECONDS) ? wanted : -1;
    }

    void give(int taken) {
        free.release(taken);
    }

    /** What one request has reserved. For one thread. */
    final class Share implements AutoCloseable {

        private int taken;

        /**
         * Reserves memory for a body as {@link RequestMemory#take} does, in place of what was
         * reserved before. Returns whether there was enough in time.
         */
        boolean take(long bodyBytes, long millis) throws InterruptedException {
            close();
            int more = RequestMemory.this.take(bodyBytes, millis);
            taken = Math.max(0, more);
            return more >= 0;
        }

        /** Keeps what a response needs that waits for its client, and gives back the rest. */
        void keep(long bytes) {
            int kept = (int) Math.min(taken, (bytes + UNIT_BYTES - 1) / UNIT_BYTES);
            give(taken - kept);
            taken = kept;
        }

        @Override
        public void close() {
            give(taken);
            taken = 0;
        }
    }
}
