package io.murmuration.consensus.consul;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.command.Limits;
import io.murmuration.consensus.consul.ConsulResult.Cause;
import io.murmuration.consensus.consul.ConsulResult.Failure;
import io.murmuration.consensus.machine.Growth;
import io.murmuration.consensus.machine.KeyStore;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One transaction of Consul. A step sees what the steps before it did, but the store changes a key
 * only once in a revision. So the steps work on drafts, which are stored if none has failed.
 */
final class ConsulTxn {

    private static final Bytes RESERVED = Bytes.of("/_");

    /** The bytes of an entry in a response, beyond its key and value. */
    private static final int ENTRY_BYTES = 80;

    private final ConsulTable table;
    private final KeyStore keys;
    private final long logNanos;
    private final NavigableMap<Bytes, Draft> drafts = new TreeMap<>();
    private final List<ConsulEntry> entries = new ArrayList<>();
    private final List<Failure> failures = new ArrayList<>();
    private int position;
    private int visits;
    private long answerBytes;

    ConsulTxn(ConsulTable table, long logNanos) {
        this.table = table;
        keys = table.keys();
        this.logNanos = logNanos;
    }

    static boolean isReserved(Bytes key) {
        return key.startsWith(RESERVED);
    }

    /** @throws CoordinationException if it is too large; then nothing has changed */
    ConsulResult run(ConsulRequest.Steps steps) {
        for (ConsulStep step : steps.steps()) {
            if (step.verb().isForTree()) {
                step.ranges().forEach(range -> runOnTree(step, range));
            } else {
                runOnKey(step, draft(step.key()), steps.asOf());
            }
            position++;
        }
        if (!failures.isEmpty()) {
            return ConsulResult.failed(failures);
        }
        keys.reserve(0, drafts.values().stream().mapToLong(Draft::growth).sum());
        drafts.values().forEach(Draft::store);
        return new ConsulResult(entries, List.of());
    }

    private Draft draft(Bytes key) {
        return drafts.computeIfAbsent(key, Draft::new);
    }

    private void runOnTree(ConsulStep step, KeyRange range) {
        if (range.isEmpty()) {
            return;
        }
        keys.scan(range, entry -> {
            if (++visits > Limits.DELETIONS) {
                throw tooLarge("concern more than " + Limits.DELETIONS + " keys");
            } else if (!isReserved(entry.key())) {
                draft(entry.key());
            }
            return true;
        });
        Bytes to = range.to();
        for (Draft draft : (to == null ? drafts.tailMap(range.from()) : drafts.subMap(range.from(), to)).values()) {
            if (step.verb().writes()) {
                draft.delete();
            } else if (draft.exists) {
                tell(draft.entry());
            }
        }
    }

    private void runOnKey(ConsulStep step, Draft draft, long asOf) {
        Cause cause = obstacle(step, draft, asOf);
        if (cause != null) {
            String actual = cause == Cause.OTHER_INDEX ? Long.toString(draft.modifyIndex()) : draft.holder;
            failures.add(new Failure(position, cause, actual));
            return;
        }
        switch (step.verb()) {
            case SET, CAS -> draft.set(step);
            case LOCK -> draft.hold(step, step.session());
            case UNLOCK -> draft.hold(step, "");
            case DELETE, DELETE_CAS -> draft.delete();
            default -> {}
        }
        switch (step.verb()) {
            case GET, GET_OR_EMPTY -> tell(draft.entry());
            case DELETE, DELETE_CAS, CHECK_NOT_EXISTS -> {}
            default -> tell(draft.entry().withoutValue());
        }
    }

    private @Nullable Cause obstacle(ConsulStep step, Draft draft, long asOf) {
        Cause ofIndex = draft.modifyIndex() == step.index() ? null : Cause.OTHER_INDEX;
        Cause ofSession = draft.holder.equals(step.session()) ? null : Cause.OTHER_SESSION;
        Cause ofTime = draft.storedLock != null && draft.storedLock.modRevision() > asOf ? Cause.OVERTAKEN : null;
        return switch (step.verb()) {
            case SET, DELETE, GET_OR_EMPTY, DELETE_TREE, GET_TREE -> null;
            case CAS -> ofIndex;
            case DELETE_CAS -> draft.exists ? ofIndex : null;
            case GET -> draft.exists ? null : Cause.NO_KEY;
            case CHECK_INDEX -> draft.exists ? ofIndex : Cause.NO_KEY;
            case CHECK_SESSION -> draft.exists ? ofSession : Cause.NO_KEY;
            case CHECK_NOT_EXISTS -> draft.exists ? Cause.KEY_EXISTS : null;
            case LOCK -> {
                Cause ofLock = obstacleToLock(step.session(), draft);
                yield ofLock == null ? ofTime : ofLock;
            }
            case UNLOCK -> draft.holder.isEmpty() || ofSession != null ? Cause.OTHER_SESSION : ofTime;
        };
    }

    private @Nullable Cause obstacleToLock(String session, Draft draft) {
        if (table.session(session) == null) {
            return Cause.NO_SESSION;
        } else if (Math.max(table.closedUntil(), draft.closedUntil) > logNanos) {
            return Cause.DELAYED;
        } else if (!draft.holder.isEmpty()) {
            return draft.holder.equals(session) ? null : Cause.OTHER_SESSION;
        } else if (table.locksOf(session) >= Limits.DELETIONS) {
            throw tooLarge("give a session more than " + Limits.DELETIONS + " keys");
        }
        return null;
    }

    private void tell(ConsulEntry entry) {
        entries.add(entry);
        answerBytes += ENTRY_BYTES + entry.key().size() + entry.value().size();
        if (entries.size() > Limits.ENTRIES || answerBytes > Limits.ANSWER_BYTES) {
            throw tooLarge("read more than " + Limits.ENTRIES + " keys or " + Limits.ANSWER_BYTES + " bytes");
        }
    }

    private static CoordinationException tooLarge(String what) {
        return CoordinationException.refused(Reason.TOO_LARGE, "the operations would " + what);
    }

    /** A key as the steps so far have left it. */
    private final class Draft {

        private final Bytes key;
        private final @Nullable KeyValue stored;
        private final @Nullable KeyValue storedFlags;
        private final @Nullable KeyValue storedLock;
        private final long closedUntil;
        private boolean exists;
        private Bytes value;
        private long flags;
        private long lockIndex;
        private String holder;
        private boolean isChanged;
        private boolean isLockChanged;

        Draft(Bytes key) {
            this.key = key;
            stored = keys.get(key);
            storedFlags = keys.get(Beside.FLAGS.of(key));
            storedLock = keys.get(Beside.LOCK.of(key));
            KeyLock lock = KeyLock.of(storedLock);
            exists = stored != null;
            value = stored == null ? Bytes.EMPTY : stored.value();
            flags = stored == null ? 0 : Beside.flagsOf(stored, storedFlags);
            lockIndex = lock.index();
            holder = lock.holder();
            closedUntil = lock.closedUntil();
        }

        /** As in Consul, a key that stays as it is keeps its index, and no query wakes. */
        void set(ConsulStep step) {
            boolean isBound = stored != null && stored.session() != 0;
            isChanged |= !exists || isBound || flags != step.flags() || !value.equals(step.value());
            exists = true;
            value = step.value();
            flags = step.flags();
        }

        /** A holder that acquires again changes the revision of the lock, too. */
        void hold(ConsulStep step, String session) {
            set(step);
            isChanged |= !holder.equals(session);
            isLockChanged = true;
            lockIndex += holder.isEmpty() ? 1 : 0;
            holder = session;
        }

        void delete() {
            isChanged |= exists;
            isLockChanged = true;
            exists = false;
            value = Bytes.EMPTY;
            flags = 0;
            lockIndex = 0;
            holder = "";
        }

        long createIndex() {
            return !exists ? 0 : stored == null ? keys.revision() + 1 : stored.createRevision();
        }

        long modifyIndex() {
            return !exists ? 0 : isChanged || stored == null ? keys.revision() + 1 : stored.modRevision();
        }

        ConsulEntry entry() {
            return new ConsulEntry(key, value, flags, lockIndex, holder, createIndex(), modifyIndex());
        }

        private KeyLock lock() {
            return new KeyLock(lockIndex, holder, closedUntil);
        }

        long growth() {
            long bytes = 0;
            if (isChanged) {
                bytes += bytesOf(key, exists ? value : null) - bytesOf(stored);
                bytes += bytesOf(Beside.FLAGS.of(key), flags == 0 ? null : Beside.encodeFlags(flags));
                bytes -= bytesOf(storedFlags);
            }
            if (isLockChanged) {
                bytes += bytesOf(Beside.LOCK.of(key), lock().equals(KeyLock.NONE) ? null : lock().encode());
                bytes -= bytesOf(storedLock);
            }
            return bytes;
        }

        void store() {
            if (isLockChanged) {
                table.store(Beside.LOCK.of(key), lock());
            }
            if (isChanged && exists) {
                table.put(key, value, flags, 0);
            } else if (isChanged) {
                table.delete(key);
            }
        }
    }

    private static long bytesOf(@Nullable KeyValue entry) {
        return entry == null ? 0 : bytesOf(entry.key(), entry.value());
    }

    private static long bytesOf(Bytes key, @Nullable Bytes value) {
        return value == null ? 0 : Growth.OVERHEAD_BYTES + key.size() + value.size();
    }
}
