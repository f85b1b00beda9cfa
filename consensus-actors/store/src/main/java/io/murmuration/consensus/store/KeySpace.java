package io.murmuration.consensus.store;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.lock.AcquireCommand;
import io.murmuration.consensus.lock.LockKey;
import io.murmuration.consensus.machine.FeatureLevel;
import io.murmuration.consensus.machine.Growth;
import io.murmuration.consensus.machine.WorkBudget;
import io.murmuration.security.internal.Fingerprint;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The keys and their history. Changes are made at the revision after the newest one and are visible
 * at once; {@link #finish} makes that revision the newest. Callers validate commands.
 */
final class KeySpace implements History {

    /** Below {@link FeatureLevel#PACKED_KEYS}, a change counts its versions and these bytes. */
    private static final long CHANGE_BYTES = 32;

    /** Reads the current state, including changes that are not finished yet. */
    static final long NOW = Long.MAX_VALUE;

    /** Cost of a change in units of {@link WorkBudget}, including its later compaction. */
    private static final long CHANGE = 32;

    private static final int COPIED_CHANGES = 128;
    private static final int COPIED_KEY_BYTES = 64;

    /** Cost of finding the start of a range. */
    private static final long SEEK = 8;

    private static final long SPREAD = 0x9e3779b97f4a7c15L;

    private final Tree<Version> keys = new Tree<>();
    private final Tree<Counter> counters = new Tree<>();
    private final Tree<Version> unrevised = new Tree<>();
    private final ChangeLog log = new ChangeLog(keys::get);
    private final TreeMap<Long, TreeSet<Bytes>> bound = new TreeMap<>();
    private final PageCounts pageCounts = new PageCounts();
    private final KeyUsage usage = new KeyUsage();
    private Consumer<Bytes> afterDeletion = key -> {};
    private Bounds bounds;
    private Numbering numbering = Numbering.BY_REVISION;
    private long revision;
    private long oldest = 1;
    private boolean changing;
    private long liveBytes;
    private long counterBytes;
    private long lockBytes;
    private long boundKeys;
    private long boundKeyBytes;
    private long historyBytes;
    private long packedHistoryBytes;
    private boolean packed;
    private long frozenRevision;
    private long frozenBytes;
    private long recordedRevision;
    private int changesOfRevision;
    private long hash;
    private long effort;

    KeySpace(Bounds bounds) {
        this.bounds = bounds;
    }

    /** The state at one moment. The views may be read by another thread. */
    record Frozen(
            Bounds bounds,
            long revision,
            long oldest,
            long hash,
            Numbering numbering,
            Tree.View<Counter> counters,
            Tree.View<Version> unrevised,
            Tree.View<Version> keys,
            ChangeLog.View log) {}

    @Override
    public long revision() {
        return revision;
    }

    @Override
    public long compactedBelow() {
        return oldest;
    }

    @Override
    public long read(long from, long maxBytes, RevisionSink sink) {
        if (from < oldest) {
            throw new IllegalArgumentException("revision " + from + " is compacted: read from " + oldest);
        }
        return from > revision ? from : log.read(from, maxBytes, sink);
    }

    @Override
    public long nextChange(Bytes key, long from) {
        Version head = keys.get(key);
        return head == null || head.modRevision < from ? revision() + 1 : log.firstSince(head, from);
    }

    Bounds bounds() {
        return bounds;
    }

    PageCounts pageCounts() {
        return pageCounts;
    }

    long liveKeys() {
        return keys.live();
    }

    /** Returns the size of the existing keys and the counters. */
    long liveBytes() {
        return liveBytes + counterBytes;
    }

    /** Returns the number of counters of sequential keys. */
    int counters() {
        return counters.size();
    }

    /** Returns the part of {@link #liveBytes} that counters use. */
    long counterBytes() {
        return counterBytes;
    }

    long historyBytes() {
        return packed ? packedHistoryBytes : historyBytes;
    }

    /** Returns the heap that the history takes, however it is counted. */
    long packedHistoryBytes() {
        return packedHistoryBytes;
    }

    /**
     * Sets whether the history is counted by the heap that it takes. All replicas must compact
     * alike, so that begins at a feature level.
     */
    void countPacked(boolean fromNowOn) {
        packed = fromNowOn;
    }

    boolean countsPacked() {
        return packed;
    }

    /** Returns the heap that the existing keys and the counters take. */
    long heapBytes() {
        long bindings = boundKeys * Growth.BOUND_BYTES + boundKeyBytes;
        return liveBytes() - liveKeys() * (Growth.OVERHEAD_BYTES - Version.HEAP_BYTES) + bindings;
    }

    KeyUsage usage() {
        return usage;
    }

    /** Returns the heap that locks and elections take in addition to their keys. */
    long lockBytes() {
        return lockBytes;
    }

    /** Returns the number of keys that are bound to a session. */
    long boundKeys() {
        return boundKeys;
    }

    /**
     * Returns the bytes of versions compacted and counters deleted since the last freeze, which
     * still refers to them.
     */
    long frozenBytes() {
        return frozenBytes;
    }

    long hash() {
        return hash;
    }

    /** Returns the cost of all operations so far, in units of {@link WorkBudget}. */
    long effort() {
        return effort;
    }

    /** Returns the current version of the key; null if it does not exist. */
    @Nullable
    Version get(Bytes key) {
        Version head = keys.get(key);
        return head != null && head.isLive() ? head : null;
    }

    /** Returns the version of the key at a revision; null if it did not exist. */
    @Nullable
    Version get(Bytes key, long asOf) {
        Version head = keys.get(key);
        return head == null ? null : log.at(head, asOf);
    }

    /**
     * Visits the versions in the range at a revision, in the order of keys or in reverse. Returns
     * false if the visitor stopped.
     */
    boolean scan(KeyRange range, long asOf, boolean descending, TreeNode.Visitor<Version> visitor) {
        if (range.isEmpty()) {
            return true;
        }
        effort += SEEK;
        boolean past = asOf != NOW; // keys that are deleted now may have existed then
        TreeNode.Visitor<Version> ofThen = head -> {
            effort += 2;
            Version then = past ? log.at(head, asOf) : head;
            return then == null || visitor.visit(then);
        };
        return descending
                ? keys.descend(range.from(), range.to(), past, ofThen)
                : keys.ascend(range.from(), range.to(), past, ofThen);
    }

    /** Returns how many keys exist in the range, without visiting each. */
    long count(KeyRange range) {
        return range.isEmpty() ? 0 : keys.live(range.from(), range.to());
    }

    /**
     * Returns how many keys existed in the range at a revision. Visits the changes since then, not
     * the keys.
     */
    long count(KeyRange range, long asOf) {
        if (range.isSingle()) {
            return get(range.from(), asOf) == null ? 0 : 1;
        }
        long count = count(range);
        if (asOf == NOW) {
            return count;
        }
        for (ChangeLog.View change = log.since(asOf + 1); change.next(); ) {
            effort++;
            if (range.contains(change.key())) {
                count += (change.replacedRevision() == 0 ? 0 : 1) - (change.isPut() ? 1 : 0);
            }
        }
        return count;
    }

    /** Returns the keys that are bound to this session. */
    SortedSet<Bytes> boundTo(long session) {
        TreeSet<Bytes> found = bound.get(session);
        return found == null ? new TreeSet<>() : found;
    }

    /** Returns the sessions that have keys, as a view. */
    Iterable<Long> boundSessions() {
        return bound.keySet();
    }

    /** Returns the id after which a new generator begins. */
    long beforeFirstId() {
        return numbering.beforeFirstId(revision);
    }

    /** Takes consecutive numbers for the items of one command, and returns the first. */
    long numberItems(int count) {
        long first = numbering.lastItem(revision) + 1;
        numbering = numbering.afterItems(count);
        return first;
    }

    /** Restores the numbering from a snapshot. */
    void restoreNumbering(Numbering restored) {
        numbering = restored;
    }

    /** Returns the next number for sequential keys with this prefix. */
    long nextNumber(Bytes prefix) {
        Counter counter = counters.get(prefix);
        return counter == null ? Counter.FIRST : counter.next();
    }

    void setNextNumber(Counter counter) {
        if (counters.get(counter.prefix()) == null) {
            counterBytes += counter.sizeBytes();
        }
        counters.put(counter.prefix(), counter);
    }

    /** Visits the counters whose prefixes are in the range, in order. */
    void scanCounters(KeyRange prefixes, TreeNode.Visitor<Counter> visitor) {
        effort += SEEK;
        counters.ascend(prefixes.from(), prefixes.to(), true, visitor);
    }

    /** Deletes an existing counter, so that its numbers begin anew. */
    void delete(Counter counter) {
        effort += CHANGE;
        counters.remove(counter.prefix());
        counterBytes -= counter.sizeBytes();
        frozenBytes += counter.sizeBytes();
        mix(counter.prefix().fingerprint());
    }

    /** Returns an entry that has no revision and no history: see {@link AccountKeys}. */
    @Nullable
    KeyValue unrevised(Bytes key) {
        Version found = unrevised.get(key);
        return found == null ? null : found.entry();
    }

    /** Visits such entries in order. */
    void scanUnrevised(KeyRange range, TreeNode.Visitor<KeyValue> visitor) {
        effort += SEEK;
        unrevised.ascend(range.from(), range.to(), true, found -> {
            effort += 2;
            return visitor.visit(found.entry());
        });
    }

    /** Sets such an entry. */
    void putUnrevised(KeyValue entry) {
        removeUnrevised(entry.key());
        restoreUnrevised(entry);
        effort += CHANGE;
        mix(entry.key().fingerprint());
        mix(entry.value().fingerprint());
        mix(entry.modRevision());
    }

    /** Removes such an entry, if there is one. */
    void removeUnrevised(Bytes key) {
        Version before = unrevised.get(key);
        if (before != null) {
            unrevised.remove(key);
            liveBytes -= before.sizeBytes();
            frozenBytes += before.sizeBytes();
            usage.count(key, before.valueBytes(), 0, -1);
            mix(key.fingerprint());
        }
    }

    /** Restores such an entry from a snapshot. */
    void restoreUnrevised(KeyValue entry) {
        unrevised.put(entry.key(), Version.of(entry));
        liveBytes += Version.sizeBytes(entry);
        usage.count(entry.key(), entry.value().size(), 0, 1);
    }

    /** Sets a key; returns the previous version. */
    @Nullable
    Version put(Bytes key, Bytes value, long session) {
        Version head = keys.get(key);
        change(entryAfterPut(head, key, value, session), head);
        return head != null && head.isLive() ? head : null;
    }

    /** Does the same without a session, for a value as {@link Version#pack} takes it. */
    void put(Bytes key, byte[] source, int valueAt, int valueBytes) {
        Version now = new Version(get(key), revision + 1, Version.pack(key, source, valueAt, valueBytes));
        countChangeAt(now.modRevision);
        record(key, now, keys.get(key));
        changed(key, Fingerprint.of(source, valueAt, valueBytes), now);
    }

    /** Returns the entry that {@link #put} would make. */
    KeyValue entryAfterPut(Bytes key, Bytes value, long session) {
        return entryAfterPut(keys.get(key), key, value, session);
    }

    private KeyValue entryAfterPut(@Nullable Version head, Bytes key, Bytes value, long session) {
        long next = revision + 1;
        return head == null || !head.isLive()
                ? new KeyValue(key, value, next, next, 1, session)
                : new KeyValue(key, value, head.createRevision, next, head.version + 1, session);
    }

    /** Deletes an existing key. */
    void delete(Version head) {
        change(Version.deleted(head.key(), revision + 1), head);
        afterDeletion.accept(head.key());
    }

    /**
     * Sets what follows the deletion of a key. It may change reserved keys, at the same revision.
     */
    void afterDeletion(Consumer<Bytes> listener) {
        afterDeletion = listener;
    }

    private void change(KeyValue now, @Nullable Version head) {
        changed(now.key(), now.value().fingerprint(), record(now, head));
    }

    private void changed(Bytes key, long valueFingerprint, Version now) {
        effort += CHANGE;
        changing = true;
        mix(key.fingerprint());
        mix(valueFingerprint);
        mix(now.modRevision);
        mix(now.version);
        mix(now.session);
    }

    private void countChangeAt(long at) {
        changesOfRevision = at == recordedRevision ? changesOfRevision + 1 : 1;
        recordedRevision = at;
    }

    /** Adds a change of a key, whose newest version was {@code head}. Returns the new version. */
    private Version record(KeyValue entry, @Nullable Version head) {
        countChangeAt(entry.modRevision());
        // The newest revision is always kept, so a large deletion must not copy what it deletes.
        boolean isLarge = changesOfRevision > COPIED_CHANGES || entry.key().size() > COPIED_KEY_BYTES;
        Version now = head != null && head.isLive() && entry.version() == 0 && isLarge
                ? head.sharedDeletion(entry.modRevision())
                : Version.of(entry);
        record(entry.key(), now, head);
        return now;
    }

    private void record(Bytes key, Version now, @Nullable Version head) {
        Version before = head != null && head.isLive() ? head : null;
        place(key, now, before);
        packedHistoryBytes += log.append(now, head);
        historyBytes += CHANGE_BYTES + (now.isLive() ? 0 : now.sizeBytes()) + (before == null ? 0 : before.sizeBytes());
    }

    private void place(Bytes key, Version now, @Nullable Version before) {
        keys.put(key, now, now.isLive());
        if (before != null) {
            count(key, before, -1);
            unbind(key, before.session);
        }
        if (now.isLive()) {
            count(key, now, 1);
            bind(key, now.session);
        }
    }

    private void count(Bytes key, Version version, int sign) {
        long bytes = sign * version.sizeBytes();
        liveBytes += bytes;
        usage.count(key, version.valueBytes(), version.session, sign);
        if (LockKey.isOurs(key)) {
            lockBytes += sign * AcquireCommand.requestBytes(key);
        }
    }

    private void bind(Bytes key, long session) {
        if (session != 0) {
            bound.computeIfAbsent(session, none -> new TreeSet<>()).add(key);
            boundKeys++;
            boundKeyBytes += key.size();
        }
    }

    private void unbind(Bytes key, long session) {
        if (session != 0) {
            SortedSet<Bytes> others = boundTo(session);
            others.remove(key);
            boundKeys--;
            boundKeyBytes -= key.size();
            if (others.isEmpty()) {
                bound.remove(session);
            }
        }
    }

    /** Makes the changes the newest revision, and compacts what exceeds the history limit. */
    void finish() {
        if (!changing) {
            return;
        }
        changing = false;
        revision++;
        compactSurplus();
    }

    void setBounds(Bounds newBounds) {
        bounds = newBounds;
        mix(newBounds.quotaBytes());
        mix(newBounds.historyBytes());
        compactSurplus();
    }

    private void compactSurplus() {
        long before = oldest;
        while (historyBytes() > bounds.historyBytes() && oldest < revision) {
            compactOldest();
        }
        if (oldest != before) {
            mix(oldest);
        }
    }

    /** Compacts all revisions below {@code target}, which must not exceed the newest revision. */
    void compact(long target) {
        while (oldest < target) {
            compactOldest();
        }
        mix(oldest);
    }

    private void compactOldest() {
        log.dropOldest(this::forget);
        oldest++;
    }

    private void forget(ChangeLog.View change) {
        historyBytes -= CHANGE_BYTES + change.historyBytes();
        packedHistoryBytes -= change.heapBytes();
        if (change.replacedRevision() <= frozenRevision) {
            frozenBytes += change.replacedBytes();
        }
        if (!change.isPut() && change.isNewest()) {
            keys.remove(change.key());
        }
    }

    private void mix(long more) {
        long mixed = (hash ^ more) * SPREAD;
        hash = mixed ^ (mixed >>> 32);
    }

    Frozen freeze() {
        frozenRevision = revision;
        frozenBytes = 0;
        Tree.View<Version> then = keys.freeze();
        return new Frozen(
                bounds,
                revision,
                oldest,
                hash,
                numbering,
                counters.freeze(),
                unrevised.freeze(),
                then,
                log.freeze(then::get));
    }

    /** Restores a key from a snapshot. */
    void restoreUnchanged(KeyValue entry) {
        place(entry.key(), Version.of(entry), null);
    }

    /** Restores a change from a snapshot, after all changes before it. */
    void restoreChange(KeyValue entry, @Nullable KeyValue older) {
        if (older != null) {
            restoreUnchanged(older);
        }
        record(entry, keys.get(entry.key()));
    }

    /**
     * Returns a key space without keys at the same revision, which takes the place of this one
     * while a snapshot is restored.
     */
    KeySpace discarded() {
        KeySpace empty = new KeySpace(bounds);
        empty.resume(revision, oldest, hash);
        return empty;
    }

    /** Sets the revisions and the hash from a snapshot. */
    void resume(long newest, long compacted, long hashThen) {
        revision = newest;
        oldest = compacted;
        hash = hashThen;
    }

    /** Returns the existing keys of a range in order, as a copy that allows deleting them. */
    List<Version> live(KeyRange range) {
        List<Version> found = new ArrayList<>();
        scan(range, NOW, false, found::add);
        return found;
    }
}
