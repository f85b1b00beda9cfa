package io.murmuration.consul.internal.call;

import java.util.ArrayList;
import java.util.List;

/** The bytes of an answer, in parts that several answers may share. */
public final class Body {
    private static final byte[] OPEN = {'['};
    private static final byte[] COMMA = {','};
    private static final byte[] CLOSE = {']'};
    private static final int REFERENCE_BYTES = 8;

    private final List<byte[]> parts;
    private final long size;
    private final long heapBytes;

    private Body(List<byte[]> parts, boolean isKept) {
        this.parts = parts;
        long bytes = 0;
        for (byte[] part : parts) {
            bytes += part.length;
        }
        size = bytes;
        heapBytes = isKept ? (long) parts.size() * REFERENCE_BYTES : bytes;
    }

    public static Body of(byte[] bytes) {
        return new Body(List.of(bytes), false);
    }

    /**
     * Returns a JSON array.
     *
     * @param areKept whether the elements stay on the heap without this body, too
     */
    public static Body array(List<byte[]> elements, boolean areKept) {
        List<byte[]> parts = new ArrayList<>(2 * elements.size() + 2);
        parts.add(OPEN);
        for (byte[] element : elements) {
            if (parts.size() > 1) {
                parts.add(COMMA);
            }
            parts.add(element);
        }
        parts.add(CLOSE);
        return new Body(parts, areKept);
    }

    public List<byte[]> parts() {
        return parts;
    }

    public long size() {
        return size;
    }

    /** Returns how much of the heap is free when no answer has this body any more. */
    public long heapBytes() {
        return heapBytes;
    }
}
