package io.murmuration.consensus.api;

import io.murmuration.security.internal.Fingerprint;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Immutable bytes: a key or a value. Ordered as unsigned bytes, so ASCII keys are in the order of
 * their text.
 */
public final class Bytes implements Comparable<Bytes> {

    public static final Bytes EMPTY = new Bytes(new byte[0]);

    /** Up to this length, the first compiler makes a loop faster than the JDK's comparison. */
    private static final int SHORT_BYTES = 16;

    private final byte[] bytes;
    private int hash;

    private Bytes(byte[] bytes) {
        this.bytes = bytes;
    }

    /** Returns a copy of {@code bytes}. */
    public static Bytes copyOf(byte[] bytes) {
        return bytes.length == 0 ? EMPTY : new Bytes(bytes.clone());
    }

    /** Wraps {@code bytes} without a copy: they must not be modified afterwards. */
    public static Bytes wrap(byte[] bytes) {
        return bytes.length == 0 ? EMPTY : new Bytes(bytes);
    }

    /** Returns the UTF-8 encoding of the text. */
    public static Bytes of(String text) {
        return wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    public int size() {
        return bytes.length;
    }

    public boolean isEmpty() {
        return bytes.length == 0;
    }

    public byte at(int place) {
        return bytes[place];
    }

    /** Returns a copy. */
    public byte[] toArray() {
        return bytes.clone();
    }

    /** Writes them to {@code target}. */
    public void writeTo(ByteBuffer target) {
        target.put(bytes);
    }

    /** Decodes them as UTF-8; malformed input becomes the replacement character. */
    public String utf8() {
        return new String(bytes, StandardCharsets.UTF_8);
    }

    public boolean startsWith(Bytes prefix) {
        byte[] start = prefix.bytes;
        if (start.length > bytes.length) {
            return false;
        }
        // Most keys differ from most prefixes in their first bytes.
        int early = Math.min(start.length, SHORT_BYTES);
        for (int i = 0; i < early; i++) {
            if (bytes[i] != start[i]) {
                return false;
            }
        }
        return early == start.length || Arrays.equals(bytes, early, start.length, start, early, start.length);
    }

    /** Returns these bytes followed by {@code more}. */
    public Bytes concat(Bytes more) {
        byte[] both = Arrays.copyOf(bytes, bytes.length + more.bytes.length);
        System.arraycopy(more.bytes, 0, both, bytes.length, more.bytes.length);
        return wrap(both);
    }

    @Override
    public int compareTo(Bytes other) {
        return compareTo(other.bytes, 0, other.bytes.length);
    }

    /** Compares them with a part of an array, as {@link #compareTo(Bytes)} does. */
    public int compareTo(byte[] others, int from, int length) {
        int common = Math.min(bytes.length, length);
        if (common > SHORT_BYTES) {
            return Arrays.compareUnsigned(bytes, 0, bytes.length, others, from, from + length);
        }
        for (int i = 0; i < common; i++) {
            if (bytes[i] != others[from + i]) {
                return (bytes[i] & 0xff) - (others[from + i] & 0xff);
            }
        }
        return bytes.length - length;
    }

    @Override
    public boolean equals(Object other) {
        return this == other || (other instanceof Bytes that && Arrays.equals(bytes, that.bytes));
    }

    @Override
    public int hashCode() {
        if (hash == 0) {
            hash = Arrays.hashCode(bytes);
        }
        return hash;
    }

    /**
     * Returns a 64-bit hash that is the same in every process and release. It guards against
     * accidental collisions, not against attackers.
     */
    public long fingerprint() {
        return Fingerprint.of(bytes, 0, bytes.length);
    }

    /** Returns them as text, for logs and messages. */
    @Override
    public String toString() {
        return utf8();
    }
}
