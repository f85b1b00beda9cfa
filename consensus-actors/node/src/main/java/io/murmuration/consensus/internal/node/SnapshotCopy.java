package io.murmuration.consensus.internal.node;

import io.murmuration.consensus.machine.Chunks;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** The content of a snapshot in the heap, for a leader whose disk takes no file of it. */
final class SnapshotCopy {

    /** By their offsets. */
    private final TreeMap<Long, byte[]> parts = new TreeMap<>();

    private long totalBytes;

    /** @throws IllegalStateException if the content has more than {@code mostBytes} */
    SnapshotCopy(Chunks content, long mostBytes) {
        for (byte[] part = content.next(); part != null; part = content.next()) {
            parts.put(totalBytes, part);
            totalBytes += part.length;
            if (totalBytes > mostBytes) {
                throw new IllegalStateException("it has more than the " + mostBytes + " bytes that fit the heap");
            }
        }
    }

    long totalBytes() {
        return totalBytes;
    }

    /** Returns content from {@code offset} on, up to {@code maxBytes}. */
    byte[] read(long offset, int maxBytes) {
        byte[] bytes = new byte[(int) Math.min(maxBytes, totalBytes - offset)];
        for (int done = 0; done < bytes.length; ) {
            Map.Entry<Long, byte[]> part = Objects.requireNonNull(parts.floorEntry(offset + done));
            int from = (int) (offset + done - part.getKey());
            int count = Math.min(bytes.length - done, part.getValue().length - from);
            System.arraycopy(part.getValue(), from, bytes, done, count);
            done += count;
        }
        return bytes;
    }
}
