package io.murmuration.etcd.internal.kv;

import io.murmuration.etcd.internal.call.Code;
import io.murmuration.etcd.internal.call.EtcdException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The share of the heap for all reads that are larger than one response of the store. Thread-safe.
 */
final class ReadMemory {

    /** Heap that the program and the usual requests need. */
    private static final long SPARED_BYTES = 48L << 20;

    private static final long MIN_BYTES = 4L << 20;

    private final long mostBytes;
    private final AtomicLong taken = new AtomicLong();

    ReadMemory(long mostBytes) {
        this.mostBytes = mostBytes;
    }

    /**
     * Returns an eighth of the rest of the heap: a response is copied three times on its way out.
     */
    static ReadMemory of(long heapBytes) {
        return new ReadMemory(Math.max(MIN_BYTES, (heapBytes - SPARED_BYTES) / 8));
    }

    /** What one read has of it. For one thread. */
    final class Part {

        private long bytes;

        /**
         * Takes more bytes, or gives some back.
         *
         * @throws EtcdException if they do not fit; it then keeps those that it had
         */
        void add(long more) {
            if (bytes + more > mostBytes) {
                throw new EtcdException(
                        Code.RESOURCE_EXHAUSTED,
                        "murmuration: the response has more than the " + mostBytes + " bytes that this node's heap"
                                + " allows: read it in pages with a limit, or start the node with more heap (-Xmx)");
            }
            if (taken.addAndGet(more) > mostBytes && more > 0) {
                taken.addAndGet(-more);
                throw EtcdException.tooManyRequests();
            }
            bytes += more;
        }

        void release() {
            add(-bytes);
        }
    }
}
