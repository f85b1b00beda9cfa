package io.murmuration.consensus.store;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.command.Input;
import io.murmuration.consensus.command.Limits;
import io.murmuration.consensus.machine.ChunkReader;
import io.murmuration.consensus.machine.Chunks;
import io.murmuration.consensus.machine.IncrementalTask;
import io.murmuration.consensus.machine.WorkBudget;
import io.murmuration.security.internal.Fingerprint;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Restores a store from the chunks that {@link StoreSnapshot} wrote. Chunks can have any size. */
final class StoreRestorer implements IncrementalTask<KeySpace> {

    /** More than the largest record: two entries of one key. */
    private static final int RECORD_BYTES = 2 * (Limits.LARGE_VALUE_BYTES + Limits.KEY_BYTES) + 1024;

    /** Cost of a record in addition to its bytes, in units of {@link WorkBudget}. */
    private static final long EACH = 16;

    private final ChunkReader content;
    private long fingerprint;
    private long newest;
    private long last;
    private @Nullable KeySpace partial;

    private StoreRestorer(Chunks content) {
        this.content = new ChunkReader(content);
    }

    /**
     * Returns the steps that restore it; each may throw.
     *
     * @throws IllegalArgumentException if the content is damaged or from a newer release
     */
    static StoreRestorer of(Chunks content) {
        return new StoreRestorer(content);
    }

    /** Returns the heap that what has been read takes. */
    long heapBytes() {
        return partial == null ? 0 : partial.heapBytes() + partial.packedHistoryBytes();
    }

    static long mix(long fingerprint, long ofRecord) {
        return 31 * fingerprint + ofRecord;
    }

    @Override
    public @Nullable KeySpace next(WorkBudget effort) {
        try {
            KeySpace restored = partial;
            if (restored == null) {
                restored = begin();
                partial = restored;
            }
            while (!effort.isSpent()) {
                if (!readRecord(restored, effort)) {
                    Input.check(newest == last, "it ends at revision " + newest + ", expected " + last);
                    return restored;
                }
            }
            return null;
        } catch (CoordinationException damaged) {
            throw new IllegalArgumentException(
                    "the snapshot of the store is damaged: " + damaged.getMessage(), damaged);
        }
    }

    private KeySpace begin() {
        Input header = new Input(ByteBuffer.wrap(nextRecord()));
        Input.check(header.u1() == StoreSnapshot.HEADER, "it does not start with a header");
        int form = header.u1();
        if (form != StoreSnapshot.FORM_VERSION) {
            throw new IllegalArgumentException("the snapshot of the store has format " + form
                    + ": this release reads format " + StoreSnapshot.FORM_VERSION + "; it may be from a newer release");
        }
        KeySpace restored = new KeySpace(new Bounds(header.i8(), header.i8()));
        last = header.i8();
        long oldest = header.i8();
        long hash = header.i8();
        header.end();
        Input.check(oldest >= 1 && oldest <= Math.max(1, last), "its oldest revision is not between 1 and its newest");
        newest = oldest - 1;
        restored.resume(last, oldest, hash);
        return restored;
    }

    /** Restores the next record; returns false at the end. */
    private boolean readRecord(KeySpace restored, WorkBudget effort) {
        long before = fingerprint;
        byte[] bytes = nextRecord();
        effort.spend(EACH, bytes.length);
        Input record = new Input(ByteBuffer.wrap(bytes));
        int tag = record.u1();
        switch (tag) {
            case StoreSnapshot.NUMBERING -> restored.restoreNumbering(new Numbering(record.i8(), record.i8()));
            case StoreSnapshot.COUNTER -> restored.setNextNumber(counter(record));
            case StoreSnapshot.UNREVISED -> restored.restoreUnrevised(record.entry());
            case StoreSnapshot.UNCHANGED -> {
                KeyValue entry = record.entry();
                Input.check(
                        entry.version() > 0 && entry.modRevision() < restored.compactedBelow(),
                        "a key listed as unchanged has a kept revision");
                restored.restoreUnchanged(entry);
            }
            case StoreSnapshot.CHANGE -> restoreChange(record, restored);
            case StoreSnapshot.END -> {
                Input.check(record.i8() == before, "its fingerprint does not match");
                record.end();
                Input.check(!content.hasMore(), "there are bytes after its end");
                return false;
            }
            default -> throw CoordinationException.refused(Reason.MALFORMED, "it has a record of unknown kind " + tag);
        }
        record.end();
        return true;
    }

    private static Counter counter(Input record) {
        Bytes prefix = record.key();
        long next = record.i8();
        Input.check(next >= Counter.FIRST && next <= Counter.NUMBERS, "a counter is out of range");
        return new Counter(prefix, next);
    }

    private void restoreChange(Input record, KeySpace restored) {
        KeyValue entry = record.entry();
        KeyValue older = record.flag() ? record.entry() : null;
        long revision = entry.modRevision();
        Input.check(revision >= restored.compactedBelow(), "a change is older than the oldest kept revision");
        if (revision != newest && revision != newest + 1) {
            throw CoordinationException.refused(Reason.MALFORMED, "revisions are missing before revision " + revision);
        }
        newest = revision;
        restored.restoreChange(entry, older);
    }

    private byte[] nextRecord() {
        int length = ByteBuffer.wrap(nextBytes(4)).getInt();
        if (length <= 0 || length > RECORD_BYTES) {
            throw CoordinationException.refused(Reason.MALFORMED, "it has a record of " + length + " bytes");
        }
        byte[] record = nextBytes(length);
        fingerprint = mix(fingerprint, Fingerprint.of(record, 0, record.length));
        return record;
    }

    private byte[] nextBytes(int length) {
        byte[] bytes = content.read(length);
        if (bytes == null) {
            throw CoordinationException.refused(Reason.MALFORMED, "it is truncated");
        }
        return bytes;
    }
}
