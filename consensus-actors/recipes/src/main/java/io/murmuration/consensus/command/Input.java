package io.murmuration.consensus.command;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Compare;
import io.murmuration.consensus.api.Compare.Relation;
import io.murmuration.consensus.api.Compare.Target;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.Reason;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;

/**
 * Reads what {@link Output} wrote. Each method throws {@link CoordinationException} for malformed
 * bytes, before it allocates memory for them.
 */
public final class Input {

    static final int SINGLE = 0;
    static final int BOUNDED = 1;
    static final int ENDLESS = 2;

    public static final int PUT = 1;
    public static final int PUT_SEQUENTIAL = 2;
    public static final int DELETE = 3;
    public static final int RANGE = 4;

    static final int KEYS_ONLY = 1;
    static final int COUNT_ONLY = 2;
    static final int DESCENDING = 4;

    public static final List<Target> TARGETS = List.of(Target.values());
    public static final List<Relation> RELATIONS = List.of(Relation.values());

    private final byte[] bytes;
    private final int end;
    private final int size;
    private int at;
    private int mostValueBytes = Limits.VALUE_BYTES;

    /** Reads big-endian from the buffer's position, which it does not move. */
    public Input(ByteBuffer buffer) {
        size = buffer.remaining();
        if (buffer.hasArray()) {
            bytes = buffer.array();
            at = buffer.arrayOffset() + buffer.position();
        } else {
            bytes = new byte[size];
            buffer.get(buffer.position(), bytes);
        }
        end = at + size;
    }

    Input(byte[] bytes, int from, int end) {
        this.bytes = bytes;
        this.at = from;
        this.end = end;
        this.size = end - from;
    }

    /** Returns the array that it reads, which must not be changed. */
    public byte[] array() {
        return bytes;
    }

    /** Returns the place of the next byte in the {@link #array}. */
    public int position() {
        return at;
    }

    /** Returns how many bytes there were to read at first. */
    public int size() {
        return size;
    }

    /** Returns a second reader that starts where this one is now. */
    public Input fork() {
        return new Input(bytes, at, end);
    }

    /** Accepts values of up to {@link Limits#LARGE_VALUE_BYTES} from now on. */
    public Input withLargeValues() {
        mostValueBytes = Limits.LARGE_VALUE_BYTES;
        return this;
    }

    public int u1() {
        return bytes[take(1)] & 0xff;
    }

    public int u2() {
        int from = take(2);
        return (bytes[from] & 0xff) << 8 | (bytes[from + 1] & 0xff);
    }

    public int i4() {
        return intAt(take(4));
    }

    public long i8() {
        int from = take(8);
        return (long) intAt(from) << 32 | (intAt(from + 4) & 0xffffffffL);
    }

    private int intAt(int from) {
        return bytes[from] << 24
                | (bytes[from + 1] & 0xff) << 16
                | (bytes[from + 2] & 0xff) << 8
                | (bytes[from + 3] & 0xff);
    }

    public boolean flag() {
        int value = u1();
        check(value <= 1, "a flag must be 0 or 1");
        return value == 1;
    }

    /** Reads a number from 0 to {@code max}. */
    public int count(int max, String what) {
        int value = i4();
        if (value < 0 || value > max) {
            throw CoordinationException.refused(Reason.TOO_LARGE, value + " " + what + ", the limit is " + max);
        }
        return value;
    }

    /** Reads elements one after the other. */
    public <T> List<T> list(int count, Function<Input, T> element) {
        if (count <= 1) {
            return count == 1 ? List.of(element.apply(this)) : List.of();
        }
        List<T> list = new ArrayList<>(Math.min(count, Limits.OPS)); // there may be fewer bytes
        for (int i = 0; i < count; i++) {
            list.add(element.apply(this));
        }
        return List.copyOf(list);
    }

    public Bytes key() {
        return key(Limits.KEY_BYTES);
    }

    private Bytes key(int max) {
        int length = u2();
        if (length > max) {
            throw CoordinationException.refused(
                    Reason.TOO_LARGE, "a key has " + length + " bytes, the limit is " + Limits.KEY_BYTES);
        }
        return bytes(length);
    }

    public Bytes value() {
        return bytes(valueLength(mostValueBytes));
    }

    private int valueLength(int max) {
        int length = i4();
        check(length >= 0, "the length of a value is negative");
        if (length > max) {
            throw CoordinationException.refused(
                    Reason.TOO_LARGE, "a value has " + length + " bytes, the limit is " + max);
        }
        return length;
    }

    /** Reads this many bytes. */
    public Bytes bytes(int length) {
        return Bytes.wrap(copy(length));
    }

    private byte[] copy(int length) {
        int from = take(length);
        return Arrays.copyOfRange(bytes, from, from + length);
    }

    /** Skips a value after checking its length, which it returns. */
    public int skipValue() {
        int length = valueLength(mostValueBytes);
        skip(length);
        return length;
    }

    public String text() {
        int length = u2();
        return new String(copy(length), StandardCharsets.UTF_8);
    }

    /** Reads a name. Rejects invalid UTF-8, so that different bytes never become the same name. */
    public String name() {
        Bytes utf8 = key();
        String name = utf8.utf8();
        check(Bytes.of(name).equals(utf8), "a name is not valid UTF-8");
        return name;
    }

    /** Reads the place of a constant in the list of all. */
    public <T> T oneOf(List<T> all, String what) {
        int place = u1();
        if (place >= all.size()) {
            throw CoordinationException.refused(Reason.MALFORMED, what + " is unknown");
        }
        return all.get(place);
    }

    public boolean hasMore() {
        return at < end;
    }

    public void end() {
        check(at == end, "unexpected bytes after the end");
    }

    public KeyRange range() {
        int form = u1();
        Bytes from = key();
        return switch (form) {
            case SINGLE -> KeyRange.single(from);
            case BOUNDED -> new KeyRange(from, key(Limits.KEY_BYTES + 1));
            case ENDLESS -> new KeyRange(from, null);
            default -> throw CoordinationException.refused(Reason.MALFORMED, "unknown form of range: " + form);
        };
    }

    public Compare guard() {
        KeyRange range = range();
        int target = u1();
        int relation = u1();
        check(target < TARGETS.size() && relation < RELATIONS.size(), "a guard has an unknown target or relation");
        return new Compare(range, TARGETS.get(target), RELATIONS.get(relation), i8(), value());
    }

    public List<Compare> guards() {
        return list(count(Limits.GUARDS, "guards"), Input::guard);
    }

    private void skip(int length) {
        check(length >= 0, "a length is negative");
        take(length);
    }

    public List<Op> ops() {
        return list(count(Limits.OPS, "operations"), Input::op);
    }

    private Op op() {
        int kind = u1();
        return switch (kind) {
            case PUT -> put();
            case PUT_SEQUENTIAL -> {
                long session = i8();
                Bytes prefix = key();
                yield new Op.PutSequential(prefix, value(), session);
            }
            case DELETE -> {
                boolean wantPrevious = flag();
                yield new Op.Delete(range(), wantPrevious);
            }
            case RANGE -> search();
            default -> throw CoordinationException.refused(Reason.MALFORMED, "unknown kind of operation: " + kind);
        };
    }

    public Op.Put put() {
        boolean wantPrevious = flag();
        long session = i8();
        Bytes key = key();
        return new Op.Put(key, value(), session, wantPrevious);
    }

    public Op.Range search() {
        int flags = u1();
        check(flags < DESCENDING << 1, "a range query has unknown flags");
        long revision = i8();
        int limit = i4();
        return new Op.Range(
                range(),
                revision,
                limit,
                (flags & KEYS_ONLY) != 0,
                (flags & COUNT_ONLY) != 0,
                (flags & DESCENDING) != 0);
    }

    public KeyValue entry() {
        Bytes key = key();
        long created = i8();
        long modified = i8();
        long version = i8();
        long session = i8();
        Bytes value = bytes(valueLength(Limits.LARGE_VALUE_BYTES));
        return new KeyValue(key, value, created, modified, version, session);
    }

    public static void check(boolean holds, String otherwise) {
        if (!holds) {
            throw CoordinationException.refused(Reason.MALFORMED, otherwise);
        }
    }

    /**
     * Moves on by this many bytes, after checking that they are there. Returns where they begin.
     */
    private int take(int length) {
        if (end - at < length) {
            throw CoordinationException.refused(Reason.MALFORMED, "the bytes are truncated");
        }
        at += length;
        return at - length;
    }
}
