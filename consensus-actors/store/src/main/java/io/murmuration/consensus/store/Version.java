package io.murmuration.consensus.store;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.command.Output;
import io.murmuration.consensus.machine.Growth;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A key at one revision. Key and value lie in one array, since each further object costs heap and
 * time in every collection.
 */
sealed class Version implements Tree.Keyed {

    /** The heap that a version takes beside its key and value, with its place in the tree. */
    static final long HEAP_BYTES = 88;

    /**
     * A larger value is kept in parts of this size. Collectors that divide the heap into regions
     * give a large array whole regions, which can be twice its size.
     */
    static final int PART_BYTES = 32 << 10;

    /** The heap that a {@link #sharedDeletion} takes. */
    static final long SHARED_BYTES = 64;

    private static final int KEY = Short.BYTES;

    final long createRevision;
    final long modRevision;
    final long version;
    final long session;

    /** Place of the change that made it in the {@link ChangeLog}; 0 if it is not there. */
    long place;

    /** The length of the key, the key, and the value unless that is in parts. */
    private final byte[] bytes;

    private Version(KeyValue entry, Bytes inline) {
        createRevision = entry.createRevision();
        modRevision = entry.modRevision();
        version = entry.version();
        session = entry.session();
        bytes = new byte[KEY + entry.key().size() + inline.size()];
        ByteBuffer packed = ByteBuffer.wrap(bytes).putShort((short) entry.key().size());
        entry.key().writeTo(packed);
        inline.writeTo(packed);
    }

    /**
     * Creates a version without a session, from what {@link #pack} has returned.
     *
     * @param before the version that it replaces; null if the key does not exist
     */
    Version(@Nullable Version before, long revision, byte[] packed) {
        createRevision = before == null ? revision : before.createRevision;
        modRevision = revision;
        version = before == null ? 1 : before.version + 1;
        session = 0;
        bytes = packed;
    }

    /** Returns a key with a value that is a part of an array, of at most {@link #PART_BYTES}. */
    static byte[] pack(Bytes key, byte[] source, int valueAt, int valueBytes) {
        byte[] packed = new byte[KEY + key.size() + valueBytes];
        packed[0] = (byte) (key.size() >>> 8);
        packed[1] = (byte) key.size();
        for (int i = 0; i < key.size(); i++) {
            packed[KEY + i] = key.at(i);
        }
        System.arraycopy(source, valueAt, packed, KEY + key.size(), valueBytes);
        return packed;
    }

    private Version(Version deleted, long revision) {
        createRevision = 0;
        modRevision = revision;
        version = 0;
        session = 0;
        bytes = deleted.bytes;
    }

    /** Returns the deletion of this version, which shares its array instead of copying the key. */
    final Version sharedDeletion(long revision) {
        return new SharedDeletion(this, revision);
    }

    final boolean isSharedDeletion() {
        return this instanceof SharedDeletion;
    }

    static Version of(KeyValue entry) {
        return entry.value().size() > PART_BYTES ? new Large(entry) : new Version(entry, entry.value());
    }

    /** Returns the entry of a key that is deleted at this revision. */
    static KeyValue deleted(Bytes key, long revision) {
        return new KeyValue(key, Bytes.EMPTY, 0, revision, 0, 0);
    }

    /** Says whether it is a put; else it is a deletion. */
    final boolean isLive() {
        return version > 0;
    }

    final int keyBytes() {
        return (bytes[0] & 0xff) << 8 | (bytes[1] & 0xff);
    }

    int valueBytes() {
        return bytes.length - KEY - keyBytes();
    }

    @Override
    public final Bytes key() {
        return Bytes.wrap(Arrays.copyOfRange(bytes, KEY, KEY + keyBytes()));
    }

    @Override
    public final int compareKey(Bytes other) {
        return -Integer.signum(other.compareTo(bytes, KEY, keyBytes()));
    }

    /** Returns a copy of the value. */
    Bytes value() {
        return Bytes.wrap(Arrays.copyOfRange(bytes, KEY + keyBytes(), KEY + keyBytes() + valueBytes()));
    }

    /** Returns a copy of key and value, with their numbers. */
    final KeyValue entry() {
        return new KeyValue(key(), value(), createRevision, modRevision, version, session);
    }

    final KeyValue withoutValue() {
        return new KeyValue(key(), Bytes.EMPTY, createRevision, modRevision, version, session);
    }

    /** Writes what {@link Output#entry} does, without a copy in between. */
    final void write(Output out, boolean withValue) {
        out.bytes(bytes, 0, KEY + keyBytes())
                .i8(createRevision)
                .i8(modRevision)
                .i8(version)
                .i8(session)
                .i4(withValue ? valueBytes() : 0);
        if (withValue) {
            writeValue(out);
        }
    }

    void writeValue(Output out) {
        out.bytes(bytes, KEY + keyBytes(), valueBytes());
    }

    /** Writes the key and, if wanted, a value that is not in parts. */
    final void copyTo(ByteBuffer target, boolean withValue) {
        target.put(bytes, KEY, withValue ? bytes.length - KEY : keyBytes());
    }

    /** Returns how many bytes {@link #write} writes with the value. */
    final int entryBytes() {
        return Output.ENTRY_BYTES + keyBytes() + valueBytes();
    }

    /** Returns its size as the quota counts it. */
    final long sizeBytes() {
        return Growth.OVERHEAD_BYTES + keyBytes() + valueBytes();
    }

    static long sizeBytes(KeyValue entry) {
        return Growth.OVERHEAD_BYTES + entry.key().size() + entry.value().size();
    }

    private static final class SharedDeletion extends Version {

        SharedDeletion(Version deleted, long revision) {
            super(deleted, revision);
        }

        @Override
        int valueBytes() {
            return 0;
        }
    }

    private static final class Large extends Version {

        private final byte[][] parts;
        private final int length;

        Large(KeyValue entry) {
            super(entry, Bytes.EMPTY);
            byte[] value = entry.value().toArray();
            length = value.length;
            parts = new byte[(length + PART_BYTES - 1) / PART_BYTES][];
            Arrays.setAll(
                    parts, i -> Arrays.copyOfRange(value, i * PART_BYTES, Math.min(length, (i + 1) * PART_BYTES)));
        }

        @Override
        int valueBytes() {
            return length;
        }

        @Override
        Bytes value() {
            Output whole = new Output(length);
            writeValue(whole);
            return whole.toValue();
        }

        @Override
        void writeValue(Output out) {
            out.reserve(length);
            for (byte[] part : parts) {
                out.bytes(part, 0, part.length);
            }
        }
    }
}
