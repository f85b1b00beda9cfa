package io.murmuration.consensus.store;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.command.Output;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Changes of the {@link ChangeLog}, one after the other in an array of bytes. A change is its
 * revision, its key, and the entry that it replaced.
 *
 * <p>One thread adds changes. Another one may read those that were there when it got the block.
 */
final class HistoryBlock {

    /** Changes of a block, at most. */
    static final int CHANGES = 1_024;

    static final int BYTES = Character.MAX_VALUE;

    /** Versions with larger values stay the objects they are. */
    private static final int COPIED_BYTES = 4 << 10;

    /** A block takes no more changes once the values it refers to have this many bytes. */
    private static final long REFERRED_BYTES = 2 << 20;

    // Places of the fields in a change. The replaced entry has 0 as its revision if there was none.
    private static final int REVISION = 0;
    private static final int PREVIOUS = 8;
    private static final int REPLACED_REVISION = 16;
    private static final int REPLACED_CREATION = 24;
    private static final int REPLACED_VERSION = 32;
    private static final int REPLACED_SESSION = 40;
    private static final int VALUE_BYTES = 48;
    private static final int KEY_BYTES = 52;
    private static final int KIND = 54;
    private static final int KEY = 55;

    private static final byte DELETION = 0;
    private static final byte PUT = 1;
    private static final byte SHARED_DELETION = 2;

    /** Bytes of a change in the arrays beside the block. */
    private static final int INDEX_BYTES = Character.BYTES + Integer.BYTES;

    /** So that a thread that reads a place while it is written gets the old or the new one. */
    private static final VarHandle INTS = MethodHandles.arrayElementVarHandle(int[].class);

    private final ByteBuffer bytes = ByteBuffer.allocate(BYTES);
    private final char[] ends = new char[CHANGES];
    private final int[] next = new int[CHANGES];
    private @Nullable Version @Nullable [] referred;
    private long referredBytes;
    private int size;

    int size() {
        return size;
    }

    /** Returns the size of the values that it refers to. */
    long referredBytes() {
        return referredBytes;
    }

    boolean hasRoom(Version made, @Nullable Version replaced) {
        int value = replaced == null ? 0 : replaced.valueBytes();
        int copied = KEY + (value > COPIED_BYTES || made.isSharedDeletion() ? 0 : made.keyBytes() + value);
        return size < CHANGES && end() + copied <= BYTES && referredBytes < REFERRED_BYTES;
    }

    private int end() {
        return size == 0 ? 0 : ends[size - 1];
    }

    /**
     * Adds a change, for which there must be room.
     *
     * @param previous place of the previous change of the key; 0 = none
     */
    void add(Version made, @Nullable Version replaced, long previous) {
        int at = end();
        int valueBytes = replaced == null ? 0 : replaced.valueBytes();
        bytes.putLong(at + REVISION, made.modRevision)
                .putLong(at + PREVIOUS, previous)
                .putLong(at + REPLACED_REVISION, replaced == null ? 0 : replaced.modRevision)
                .putLong(at + REPLACED_CREATION, replaced == null ? 0 : replaced.createRevision)
                .putLong(at + REPLACED_VERSION, replaced == null ? 0 : replaced.version)
                .putLong(at + REPLACED_SESSION, replaced == null ? 0 : replaced.session)
                .putShort(at + KEY_BYTES, (short) made.keyBytes())
                .putInt(at + VALUE_BYTES, valueBytes)
                .put(at + KIND, made.isLive() ? PUT : made.isSharedDeletion() ? SHARED_DELETION : DELETION)
                .position(at + KEY);
        if (replaced == null) {
            made.copyTo(bytes, false);
        } else if (refers(size)) {
            refer(replaced);
        } else {
            replaced.copyTo(bytes, true);
        }
        next[size] = 0;
        ends[size] = (char) bytes.position();
        size++;
    }

    private void refer(Version replaced) {
        if (referred == null) {
            referred = new @Nullable Version[CHANGES];
        }
        referred[size] = replaced;
        referredBytes += replaced.sizeBytes();
    }

    /** Frees a value that it refers to. No other thread may read the block. */
    void forget(int change) {
        if (referred != null && referred[change] != null) {
            referredBytes -= referred[change].sizeBytes();
            referred[change] = null;
        }
    }

    /** Removes all changes. No other thread may read the block. */
    void clear() {
        size = 0;
        referred = null;
        referredBytes = 0;
    }

    private int start(int change) {
        return change == 0 ? 0 : ends[change - 1];
    }

    long revision(int change) {
        return bytes.getLong(start(change) + REVISION);
    }

    /** Says whether the change was a put; else it was a deletion. */
    boolean isPut(int change) {
        return bytes.get(start(change) + KIND) == PUT;
    }

    Bytes key(int change) {
        Version replaced = referredBy(change);
        return replaced != null ? replaced.key() : copy(start(change) + KEY, keyBytes(change));
    }

    int keyBytes(int change) {
        return bytes.getChar(start(change) + KEY_BYTES);
    }

    /** Returns the heap that a change takes, with the version that marks a deleted key. */
    long heapBytes(int change) {
        long replaced = (refers(change) ? Version.HEAP_BYTES : 0) + keyBytes(change) + replacedValueBytes(change);
        long made = switch (bytes.get(start(change) + KIND)) {
            case DELETION -> Version.HEAP_BYTES + keyBytes(change);
            case SHARED_DELETION -> Version.SHARED_BYTES;
            default -> 0;
        };
        return replaced + made + INDEX_BYTES + KEY;
    }

    /** Says whether the replaced version stays the object that it is, with the key. */
    private boolean refers(int change) {
        return replacedValueBytes(change) > COPIED_BYTES || bytes.get(start(change) + KIND) == SHARED_DELETION;
    }

    /** As {@link #replaced}, without a copy of a large value. */
    @Nullable
    Version replacedVersion(int change) {
        Version large = referredBy(change);
        KeyValue copied = large == null ? replaced(change) : null;
        return copied == null ? large : Version.of(copied);
    }

    private @Nullable Version referredBy(int change) {
        return refers(change) && referred != null ? referred[change] : null;
    }

    /** Returns the revision of the entry that it replaced; 0 = there was none. */
    long replacedRevision(int change) {
        return bytes.getLong(start(change) + REPLACED_REVISION);
    }

    int replacedValueBytes(int change) {
        return bytes.getInt(start(change) + VALUE_BYTES);
    }

    @Nullable
    KeyValue replaced(int change) {
        int at = start(change);
        long revision = bytes.getLong(at + REPLACED_REVISION);
        return revision == 0
                ? null
                : new KeyValue(
                        key(change),
                        replacedValue(change),
                        bytes.getLong(at + REPLACED_CREATION),
                        revision,
                        bytes.getLong(at + REPLACED_VERSION),
                        bytes.getLong(at + REPLACED_SESSION));
    }

    /** Writes the entry that it replaced, if this block has its bytes. Returns whether it has. */
    boolean writeReplaced(int change, Output out) {
        if (replacedRevision(change) == 0 || refers(change)) {
            return false;
        }
        int at = start(change);
        int keyBytes = keyBytes(change);
        int valueBytes = replacedValueBytes(change);
        out.u2(keyBytes)
                .bytes(bytes.array(), at + KEY, keyBytes)
                .i8(bytes.getLong(at + REPLACED_CREATION))
                .i8(bytes.getLong(at + REPLACED_REVISION))
                .i8(bytes.getLong(at + REPLACED_VERSION))
                .i8(bytes.getLong(at + REPLACED_SESSION))
                .i4(valueBytes)
                .bytes(bytes.array(), at + KEY + keyBytes, valueBytes);
        return true;
    }

    private Bytes replacedValue(int change) {
        Version large = referredBy(change);
        return large != null ? large.value() : copy(start(change) + KEY + keyBytes(change), replacedValueBytes(change));
    }

    private Bytes copy(int from, int length) {
        byte[] copy = new byte[length];
        bytes.get(from, copy);
        return Bytes.wrap(copy);
    }

    /** Returns the place of the previous change of the key; 0 = none. It may be dropped. */
    long previous(int change) {
        return bytes.getLong(start(change) + PREVIOUS);
    }

    /** Returns how many places later the key has changed next; 0 = it has not yet. */
    int distanceToNext(int change) {
        return (int) INTS.getOpaque(next, change);
    }

    void setDistanceToNext(int change, int places) {
        INTS.setOpaque(next, change, places);
    }
}
