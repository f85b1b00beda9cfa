package io.murmuration.consensus.transport;

import io.murmuration.consensus.wire.LinkCodec;
import io.murmuration.consensus.wire.PacketCodec;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * A pool of direct buffers. Small buffers have one size. Large ones have at most twice the
 * requested size, since every connection may hold two. It counts what it has lent, so that
 * thousands of connections do not hold one each. For one thread.
 */
final class BufferPool {

    static final int SMALL_BYTES = 128 << 10;
    static final int LARGE_BYTES = PacketCodec.MAX_BYTES + LinkCodec.PREFIX_BYTES;

    private static final int SMALL_KEPT = 32;
    private static final int LARGE_KEPT = 2;

    private static final int SCRATCH_BYTES = 256 << 10;

    /** When clients hold so many bytes, they wait for a buffer to receive a large frame. */
    static final long SCARCE_BYTES = 16 << 20;

    /** What a socket is read into. It is empty between two calls. */
    final ByteBuffer scratch = ByteBuffer.allocateDirect(SCRATCH_BYTES);

    private final Set<Runnable> waiting = new LinkedHashSet<>();
    private long lentBytes;
    private long ofClientsBytes;
    private final ArrayDeque<ByteBuffer> small = new ArrayDeque<>();
    private final ArrayDeque<ByteBuffer> large = new ArrayDeque<>();

    /**
     * Returns an empty buffer of at least this size.
     *
     * @param bytes at most {@link #LARGE_BYTES}
     */
    ByteBuffer take(int bytes) {
        ByteBuffer buffer = bytes > SMALL_BYTES ? takeLarge(bytes) : takeSmall();
        lentBytes += buffer.capacity();
        return buffer;
    }

    /** Does the same for a client. Only these buffers count towards {@link #isScarce}. */
    ByteBuffer takeForClient(int bytes) {
        ByteBuffer buffer = take(bytes);
        ofClientsBytes += buffer.capacity();
        return buffer;
    }

    /** Returns whether a buffer can be lent for a whole turn, to save a little work. */
    boolean hasSpare() {
        return lentBytes < (long) SMALL_KEPT * SMALL_BYTES;
    }

    boolean isScarce() {
        return ofClientsBytes >= SCARCE_BYTES;
    }

    /** Returns whether responses that are not read hold so much that no more should be made. */
    boolean isExhausted() {
        return ofClientsBytes >= 2 * SCARCE_BYTES;
    }

    /** Runs {@code taker} when buffers are no longer scarce, after those that wait already. */
    void await(Runnable taker) {
        waiting.add(taker);
    }

    void cancel(Runnable taker) {
        waiting.remove(taker);
    }

    private ByteBuffer takeSmall() {
        ByteBuffer kept = small.pollFirst();
        return kept != null ? kept.clear() : ByteBuffer.allocateDirect(SMALL_BYTES);
    }

    private ByteBuffer takeLarge(int bytes) {
        Iterator<ByteBuffer> each = large.iterator();
        while (each.hasNext()) {
            ByteBuffer kept = each.next();
            if (kept.capacity() >= bytes) {
                each.remove();
                return kept.clear();
            }
        }
        int size = Integer.highestOneBit(bytes - 1) << 1;
        return ByteBuffer.allocateDirect(Math.min(size, LARGE_BYTES));
    }

    /** Returns a buffer of {@link #takeForClient}. */
    void giveFromClient(ByteBuffer buffer) {
        ofClientsBytes -= buffer.capacity();
        give(buffer);
        while (!isScarce() && !waiting.isEmpty()) {
            Runnable first = waiting.iterator().next();
            waiting.remove(first);
            first.run();
        }
    }

    /** Returns a buffer to the pool. */
    void give(ByteBuffer buffer) {
        lentBytes -= buffer.capacity();
        if (buffer.capacity() == SMALL_BYTES) {
            if (small.size() < SMALL_KEPT) {
                small.addFirst(buffer);
            }
        } else {
            large.addFirst(buffer);
            if (large.size() > LARGE_KEPT) {
                large.removeLast();
            }
        }
    }
}
