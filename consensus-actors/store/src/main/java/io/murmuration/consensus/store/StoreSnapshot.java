package io.murmuration.consensus.store;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.command.Output;
import io.murmuration.consensus.machine.Chunks;
import io.murmuration.consensus.store.TreeNode.Visitor;
import io.murmuration.security.internal.Fingerprint;
import org.jspecify.annotations.Nullable;

/**
 * Writes a frozen store in chunks, on demand: a header, the {@link Numbering} if it is stored, the
 * counters of sequential keys, users and roles, the keys that have not changed since the oldest
 * kept revision, then every kept change with the version it replaced if that is older. {@link
 * StoreRestorer} reads it.
 *
 * <p>Each record has its length in four bytes, its tag, and its fields. The last record has a
 * fingerprint of all records before it.
 */
final class StoreSnapshot implements Chunks {

    static final int HEADER = 1;
    static final int COUNTER = 2;
    static final int UNCHANGED = 3;
    static final int CHANGE = 4;
    static final int END = 5;
    static final int UNREVISED = 6;
    static final int NUMBERING = 7;

    static final int FORM_VERSION = 1;
    static final int CHUNK_BYTES = 256 << 10;

    private enum Part {
        HEADER,
        COUNTERS,
        UNREVISED,
        UNCHANGED,
        CHANGES,
        NONE
    }

    private final KeySpace.Frozen frozen;
    private final RecoveryOffsets ahead;
    private final Output out = new Output(4 << 10);
    private Part part = Part.HEADER;
    private Bytes from = Bytes.EMPTY;
    private long fingerprint;
    private int recordAt;

    StoreSnapshot(KeySpace.Frozen frozen, RecoveryOffsets ahead) {
        this.frozen = frozen;
        this.ahead = ahead;
    }

    @Override
    public byte @Nullable [] next() {
        int length = fill();
        return length == 0 ? null : out.takeFirst(length);
    }

    @Override
    public void writeTo(Sink sink) {
        for (int length = fill(); length > 0; length = fill()) {
            sink.write(out.array(), length);
            out.dropFirst(length);
        }
    }

    /** Writes records until the next chunk is complete, and returns its length. */
    private int fill() {
        while (part != Part.NONE && !isFull()) {
            writeMore();
        }
        return Math.min(CHUNK_BYTES, out.size());
    }

    private boolean isFull() {
        return out.size() >= CHUNK_BYTES;
    }

    private void writeMore() {
        switch (part) {
            case HEADER -> {
                writeHeader();
                writeNumbering();
                part = Part.COUNTERS;
            }
            case COUNTERS -> {
                Visitor<Counter> visitor = this::writeCounter;
                if (frozen.counters().ascend(from, visitor)) {
                    from = Bytes.EMPTY;
                    part = Part.UNREVISED;
                }
            }
            case UNREVISED -> {
                Visitor<Version> visitor = this::writeUnrevised;
                if (frozen.unrevised().ascend(from, visitor)) {
                    from = Bytes.EMPTY;
                    part = Part.UNCHANGED;
                }
            }
            case UNCHANGED -> {
                Visitor<Version> visitor = this::writeUnchanged;
                if (frozen.keys().ascend(from, visitor)) {
                    part = Part.CHANGES;
                }
            }
            case CHANGES -> {
                if (frozen.log().next()) {
                    writeChange(frozen.log());
                } else {
                    writeEnd();
                    part = Part.NONE;
                }
            }
            case NONE -> {}
        }
    }

    private void writeHeader() {
        beginRecord(HEADER)
                .u1(FORM_VERSION)
                .i8(frozen.bounds().quotaBytes())
                .i8(frozen.bounds().historyBytes())
                .i8(ahead.revision(frozen.revision()))
                .i8(ahead.revision(frozen.oldest()))
                .i8(frozen.hash());
        endRecord();
    }

    private void writeNumbering() {
        Numbering numbering = ahead.numbering(frozen.numbering(), frozen.revision());
        if (numbering.isStored()) {
            beginRecord(NUMBERING).i8(numbering.start()).i8(numbering.item());
            endRecord();
        }
    }

    private boolean writeCounter(Counter counter) {
        beginRecord(COUNTER).key(counter.prefix()).i8(ahead.number(counter.next()));
        endRecord();
        return continueAfter(counter);
    }

    private boolean writeUnrevised(Version entry) {
        write(UNREVISED, entry);
        return continueAfter(entry);
    }

    private boolean writeUnchanged(Version head) {
        if (head.modRevision < frozen.oldest()) {
            write(UNCHANGED, head);
        }
        return continueAfter(head);
    }

    private void write(int tag, Version version) {
        if (ahead.equals(RecoveryOffsets.NONE)) {
            version.write(beginRecord(tag), true);
        } else {
            beginRecord(tag).entry(ahead.entry(version.entry()));
        }
        endRecord();
    }

    private boolean continueAfter(Tree.Keyed last) {
        if (!isFull()) {
            return true;
        }
        from = last.key().concat(Bytes.wrap(new byte[1]));
        return false;
    }

    private void writeChange(ChangeLog.View change) {
        KeyValue older = change.replacedRevision() >= frozen.oldest() ? null : change.replaced();
        beginRecord(CHANGE);
        if (ahead.equals(RecoveryOffsets.NONE)) {
            change.writeMade(out);
        } else {
            out.entry(ahead.entry(change.made()));
        }
        out.flag(older != null);
        if (older != null) {
            out.entry(ahead.entry(older));
        }
        endRecord();
    }

    private void writeEnd() {
        beginRecord(END).i8(fingerprint);
        endRecord();
    }

    private void endRecord() {
        int length = out.size() - recordAt;
        out.setI4(recordAt - Integer.BYTES, length);
        fingerprint = StoreRestorer.mix(fingerprint, Fingerprint.of(out.array(), recordAt, length));
    }

    private Output beginRecord(int tag) {
        recordAt = out.i4(0).size();
        return out.u1(tag);
    }
}
