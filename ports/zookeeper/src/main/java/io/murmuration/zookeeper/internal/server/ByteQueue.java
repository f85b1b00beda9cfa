package io.murmuration.zookeeper.internal.server;

import java.nio.ByteBuffer;
import java.util.function.LongConsumer;

/** Bytes that wait. Its array grows as they come, and the owner is told by how much. */
public final class ByteQueue {

    private static final int FIRST_BYTES = 256;

    /** Above this size an array grows by a quarter, and is not kept when it is empty. */
    private static final int LARGE_BYTES = 256 << 10;

    private final LongConsumer grown;

    /** Its position is the end of the bytes that wait. */
    private ByteBuffer bytes = ByteBuffer.allocate(0);

    private int first;

    /** @param grown gets each change of {@link #heapBytes} */
    public ByteQueue(LongConsumer grown) {
        this.grown = grown;
    }

    public int size() {
        return bytes.position() - first;
    }

    int heapBytes() {
        return bytes.capacity();
    }

    /** Returns a buffer into which so many bytes can be put at the end. */
    ByteBuffer room(int length) {
        if (bytes.remaining() >= length) {
            return bytes;
        }
        int needed = Math.addExact(size(), length);
        // The bytes move only if that frees as much as it copies.
        if (needed <= bytes.capacity() && first >= size()) {
            bytes.flip().position(first).compact();
        } else {
            int spare = needed > LARGE_BYTES ? needed / 4 : Math.max(needed, FIRST_BYTES);
            replace(ByteBuffer.allocate(needed + spare).put(peek()));
        }
        first = 0;
        return bytes;
    }

    private void replace(ByteBuffer other) {
        long more = (long) other.capacity() - bytes.capacity();
        bytes = other;
        grown.accept(more);
    }

    /** Returns the bytes that wait, without taking them. */
    public ByteBuffer peek() {
        return bytes.slice(first, size());
    }

    int intAt(int offset) {
        return bytes.getInt(first + offset);
    }

    void setIntAt(int offset, int value) {
        bytes.putInt(first + offset, value);
    }

    /**
     * Takes bytes from the beginning. A buffer from {@link #peek} keeps them until the next put.
     */
    public void skip(int length) {
        first += length;
        if (size() == 0 && bytes.capacity() > LARGE_BYTES) {
            clear();
        } else if (size() == 0) {
            first = 0;
            bytes.clear();
        }
    }

    /** Takes bytes from the end, until so many are left. */
    void cut(int size) {
        bytes.position(first + size);
    }

    /** Drops the bytes and the array. */
    void clear() {
        first = 0;
        if (bytes.capacity() > 0) {
            replace(ByteBuffer.allocate(0));
        }
    }
}
