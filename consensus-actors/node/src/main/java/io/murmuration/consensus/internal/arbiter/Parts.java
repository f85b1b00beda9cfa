package io.murmuration.consensus.internal.arbiter;

import java.io.IOException;
import java.io.OutputStream;
import java.util.Objects;

/** Splits a file into parts of one size, of which the heap holds one at a time. */
public final class Parts extends OutputStream {

    /** Stores a part. */
    @FunctionalInterface
    public interface Sink {
        /** Takes the first {@code length} bytes, which change after the call. Places begin at 0. */
        void take(int place, byte[] bytes, int length, boolean last) throws IOException;
    }

    private final byte[] part;
    private final Sink sink;
    private int length;
    private int place;

    private Parts(int partBytes, Sink sink) {
        this.part = new byte[partBytes];
        this.sink = sink;
    }

    /** Returns the number of parts. Only the last is shorter, and an empty file has one. */
    public static int split(Arbiter.Content content, int partBytes, Sink sink) throws IOException {
        Parts parts = new Parts(partBytes, sink);
        content.writeTo(parts);
        parts.pass(true);
        return parts.place;
    }

    private void pass(boolean last) throws IOException {
        sink.take(place, part, length, last);
        place++;
        length = 0;
    }

    @Override
    public void write(int one) throws IOException {
        if (length == part.length) {
            pass(false);
        }
        part[length++] = (byte) one;
    }

    @Override
    public void write(byte[] bytes, int offset, int count) throws IOException {
        Objects.checkFromIndexSize(offset, count, bytes.length);
        for (int done = 0; done < count; ) {
            if (length == part.length) {
                pass(false);
            }
            int taken = Math.min(count - done, part.length - length);
            System.arraycopy(bytes, offset + done, part, length, taken);
            length += taken;
            done += taken;
        }
    }
}
