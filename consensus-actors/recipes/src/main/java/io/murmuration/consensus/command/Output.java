package io.murmuration.consensus.command;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Compare;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.Op;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/** Writes commands, queries, responses and snapshots, big-endian, into a buffer that grows. */
public final class Output {

    /** Bytes of a command with one put, without its key and value. */
    public static final int PUT_BYTES = 2 + 1 + 8 + 2 + 4;

    /** Bytes that {@link #entry} writes, without key and value. */
    public static final int ENTRY_BYTES = 2 + 4 * 8 + 4;

    private static final int KEPT_BYTES = 4 << 10;

    private ByteBuffer bytes;

    public Output(int capacity) {
        bytes = ByteBuffer.allocate(capacity);
    }

    public int size() {
        return bytes.position();
    }

    /** Returns the written bytes. Nothing may be written afterwards. */
    public byte[] toBytes() {
        return bytes.hasRemaining() ? Arrays.copyOf(bytes.array(), bytes.position()) : bytes.array();
    }

    /** Returns the written bytes as the value of a key. */
    public Bytes toValue() {
        return Bytes.wrap(toBytes());
    }

    /** Returns and removes the first {@code length} bytes that were written. */
    public byte[] takeFirst(int length) {
        byte[] taken = Arrays.copyOf(bytes.array(), length);
        dropFirst(length);
        return taken;
    }

    /** Removes the first {@code length} bytes that were written. */
    public void dropFirst(int length) {
        bytes.flip().position(length);
        bytes.compact();
    }

    /** Returns the array with the written bytes, which is valid until more are written. */
    public byte[] array() {
        return bytes.array();
    }

    /** Returns the written bytes, and begins anew. A buffer that has grown large is not kept. */
    byte[] takeAll() {
        if (bytes.capacity() <= KEPT_BYTES) {
            return takeFirst(size());
        }
        byte[] all = toBytes();
        bytes = ByteBuffer.allocate(KEPT_BYTES);
        return all;
    }

    public Output u1(int value) {
        room(1).put((byte) value);
        return this;
    }

    public Output u2(int value) {
        room(2).putShort((short) value);
        return this;
    }

    public Output i4(int value) {
        room(4).putInt(value);
        return this;
    }

    public Output i8(long value) {
        room(8).putLong(value);
        return this;
    }

    public Output flag(boolean value) {
        return u1(value ? 1 : 0);
    }

    /** Makes room for this many more bytes at once. */
    public Output reserve(int length) {
        room(length);
        return this;
    }

    /** Overwrites a byte that was written before. */
    public void setU1(int at, int value) {
        bytes.put(at, (byte) value);
    }

    public void setI4(int at, int value) {
        bytes.putInt(at, value);
    }

    public void setI8(int at, long value) {
        bytes.putLong(at, value);
    }

    /** Writes bytes without their length. */
    public Output bytes(Bytes value) {
        value.writeTo(room(value.size()));
        return this;
    }

    public Output bytes(byte[] array, int from, int length) {
        room(length).put(array, from, length);
        return this;
    }

    public Output key(Bytes key) {
        return u2(key.size()).bytes(key);
    }

    public Output value(Bytes value) {
        return i4(value.size()).bytes(value);
    }

    /** Writes a text, truncated to 1,000 characters. */
    public Output text(String text) {
        byte[] utf8 = text.substring(0, Math.min(1000, text.length())).getBytes(StandardCharsets.UTF_8);
        u2(utf8.length);
        room(utf8.length).put(utf8);
        return this;
    }

    public Output range(KeyRange range) {
        Bytes to = range.to();
        if (to == null) {
            return u1(Input.ENDLESS).key(range.from());
        }
        if (range.isSingle()) {
            return u1(Input.SINGLE).key(range.from());
        }
        return u1(Input.BOUNDED).key(range.from()).key(to);
    }

    public Output guards(List<Compare> guards) {
        i4(guards.size());
        for (Compare guard : guards) {
            range(guard.range())
                    .u1(Input.TARGETS.indexOf(guard.target()))
                    .u1(Input.RELATIONS.indexOf(guard.relation()))
                    .i8(guard.number())
                    .value(guard.value());
        }
        return this;
    }

    public Output ops(List<Op> ops) {
        i4(ops.size());
        for (Op op : ops) {
            op(op);
        }
        return this;
    }

    private void op(Op op) {
        if (op instanceof Op.Put put) {
            u1(Input.PUT).put(put);
        } else if (op instanceof Op.PutSequential put) {
            u1(Input.PUT_SEQUENTIAL).i8(put.session()).key(put.prefix()).value(put.value());
        } else if (op instanceof Op.Delete delete) {
            u1(Input.DELETE).flag(delete.wantPrevious()).range(delete.range());
        } else if (op instanceof Op.Range search) {
            u1(Input.RANGE).search(search);
        }
    }

    public Output put(Op.Put put) {
        return flag(put.wantPrevious()).i8(put.session()).key(put.key()).value(put.value());
    }

    public Output search(Op.Range search) {
        int flags = (search.keysOnly() ? Input.KEYS_ONLY : 0)
                | (search.countOnly() ? Input.COUNT_ONLY : 0)
                | (search.descending() ? Input.DESCENDING : 0);
        return u1(flags).i8(search.revision()).i4(search.limit()).range(search.range());
    }

    public Output entry(KeyValue entry) {
        return entry(entry, entry.value());
    }

    /** Writes an entry with another value, for example an empty one. */
    public Output entry(KeyValue entry, Bytes value) {
        return key(entry.key())
                .i8(entry.createRevision())
                .i8(entry.modRevision())
                .i8(entry.version())
                .i8(entry.session())
                .value(value);
    }

    /** Returns how many bytes {@link #entry} writes for it. */
    public static int sizeBytes(KeyValue entry) {
        return ENTRY_BYTES + entry.key().size() + entry.value().size();
    }

    private ByteBuffer room(int length) {
        if (bytes.remaining() < length) {
            int capacity = Math.max(bytes.position() + length, 2 * bytes.capacity());
            ByteBuffer larger = ByteBuffer.allocate(capacity);
            larger.put(bytes.flip());
            bytes = larger;
        }
        return bytes;
    }
}
