package io.murmuration.etcd.internal.call;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;

/** What the port has done since it opened. Thread-safe. */
public final class CallCounts {

    /** The calls of one method. */
    public static final class OfMethod {

        final AtomicLong started = new AtomicLong();
        final AtomicLongArray handled = new AtomicLongArray(Code.values().length);

        public long started() {
            return started.get();
        }

        /** Returns how many have ended with this code. */
        public long handled(Code code) {
            return handled.get(code.number());
        }
    }

    final AtomicLong receivedBytes = new AtomicLong();
    final AtomicLong sentBytes = new AtomicLong();

    /** Returns the size of all requests, as protocol buffers. */
    public long receivedBytes() {
        return receivedBytes.get();
    }

    /** Returns the size of all responses, as protocol buffers. */
    public long sentBytes() {
        return sentBytes.get();
    }
}
