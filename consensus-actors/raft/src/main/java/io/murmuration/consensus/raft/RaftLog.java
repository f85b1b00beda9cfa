package io.murmuration.consensus.raft;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The log as the protocol sees it (Raft §5.3): the stored entries, followed by those that are not
 * durable yet. Tracks how far it is committed, handed out for applying, and applied.
 *
 * <pre>
 *  applied <= applying <= committed <= last index
 * </pre>
 */
final class RaftLog {

    private final LogStore plainStore;
    private LogStore store;
    private final long maxApplyingBytes;
    private final boolean applyUnstable;
    private final UnstableLog unstable;
    private long committed;
    private long applying;
    private long applied;
    private long applyingBytes;
    private boolean applyingPaused;

    /**
     * @param maxApplyingBytes limit of entries that are handed out for applying and not applied yet
     * @param applyUnstable whether entries may be applied before this replica has stored them
     */
    RaftLog(LogStore store, long maxApplyingBytes, boolean applyUnstable) {
        this.plainStore = store;
        this.store = store;
        this.maxApplyingBytes = maxApplyingBytes;
        this.applyUnstable = applyUnstable;
        this.unstable = new UnstableLog(store.lastIndex());
        this.committed = store.firstIndex() - 1;
        this.applying = committed;
        this.applied = committed;
    }

    /**
     * Restores the state before a restart. Applied entries were committed, even if the write of
     * that commit index was lost, since nothing waits for it.
     */
    void resume(long commit, long appliedIndex) {
        if (commit != 0 && (commit < committed || commit > lastIndex())) {
            throw new IllegalArgumentException("stored commit index " + commit + " is outside the stored log, "
                    + committed + " to " + lastIndex());
        }
        if (appliedIndex > lastIndex()) {
            throw new IllegalArgumentException("applied index " + appliedIndex + " is beyond the stored log, which ends"
                    + " at " + lastIndex() + ": was it truncated or lost?");
        }
        committed = Math.max(committed, Math.max(commit, appliedIndex));
        applied = Math.max(applied, appliedIndex);
        applying = applied;
    }

    /** Lets the core read the store through another one, which observes it. */
    void readThrough(UnaryOperator<LogStore> observer) {
        store = observer.apply(plainStore);
    }

    /** Returns the answer to a question of others than the core, whose reads are not observed. */
    <T> T ask(Function<RaftLog, T> question) {
        LogStore observed = store;
        store = plainStore;
        try {
            return question.apply(this);
        } finally {
            store = observed;
        }
    }

    long committed() {
        return committed;
    }

    long applied() {
        return applied;
    }

    long applying() {
        return applying;
    }

    UnstableLog unstable() {
        return unstable;
    }

    long firstIndex() {
        SnapshotMeta pending = unstable.snapshot();
        return pending == null ? store.firstIndex() : pending.index() + 1;
    }

    long lastIndex() {
        long last = unstable.lastIndex();
        return last < 0 ? store.lastIndex() : last;
    }

    /** Returns the last durable index. */
    long lastDurable() {
        return Math.min(unstable.offset() - 1, lastIndex());
    }

    long lastTerm() {
        return term(lastIndex());
    }

    /** Returns the term at {@code index}, {@link LogStore#NO_TERM} if it is not in the log. */
    long term(long index) {
        long known = unstable.term(index);
        if (known != LogStore.NO_TERM) {
            return known;
        }
        if (index + 1 < firstIndex() || index > lastIndex() || index >= unstable.offset()) {
            return LogStore.NO_TERM;
        }
        return store.term(index);
    }

    boolean matches(long index, long entryTerm) {
        long own = term(index);
        return own != LogStore.NO_TERM && own == entryTerm;
    }

    /**
     * Returns whether a log with this end has all entries that this one may have committed
     * (§5.4.1).
     */
    boolean isUpToDate(long theirLastIndex, long theirLastTerm) {
        long ownTerm = lastTerm();
        // The term comes first: a longer log may be full of a deposed leader's uncommitted entries.
        return theirLastTerm > ownTerm || (theirLastTerm == ownTerm && theirLastIndex >= lastIndex());
    }

    /**
     * Appends a leader's entries if the entry before them matches (§5.3). A conflicting entry and
     * all after it are replaced; matching ones are kept.
     *
     * @return the last index that now agrees with the leader, or -1 if {@code prev} does not match
     */
    long tryAppend(long prevIndex, long prevTerm, List<Entry> entries, long leaderCommit) {
        // This check gives the Log Matching Property: logs that agree in one entry agree in all
        // entries before it (thesis §3.5).
        if (!matches(prevIndex, prevTerm)) {
            return -1;
        }
        long lastNew = prevIndex + entries.size();
        // The log is cut only at a real conflict. A delayed message would otherwise remove later
        // entries that this replica has acknowledged.
        int conflict = findConflict(entries);
        if (conflict < entries.size()) {
            long index = entries.get(conflict).index();
            if (index <= committed) {
                throw new IllegalStateException("entry " + index + " of the leader conflicts with one that is"
                        + " committed here (up to " + committed + ")");
            }
            unstable.truncateAndAppend(entries, conflict);
        }
        // Only the entries that this message verified: later ones in the log may be of an older
        // leader, and must not be committed.
        commitTo(Math.min(leaderCommit, lastNew));
        return lastNew;
    }

    private int findConflict(List<Entry> entries) {
        int size = entries.size();
        for (int i = 0; i < size; i++) {
            Entry entry = entries.get(i);
            if (!matches(entry.index(), entry.term())) {
                return i;
            }
        }
        return size;
    }

    /** Appends a leader's own entries. */
    void append(List<Entry> entries) {
        if (!entries.isEmpty()) {
            if (entries.get(0).index() <= committed) {
                throw new IllegalStateException("entry " + entries.get(0).index() + " is already committed");
            }
            unstable.truncateAndAppend(entries, 0);
        }
    }

    /**
     * Returns the last index up to {@code index} whose term is at most {@code atMost}: no later
     * entry can agree with a log that has that term there.
     */
    long findConflictByTerm(long index, long atMost) {
        long at = index;
        while (at > 0) {
            long own = term(at);
            if (own == LogStore.NO_TERM || own <= atMost) {
                return at;
            }
            at--;
        }
        return 0;
    }

    void commitTo(long index) {
        if (index > committed) {
            if (index > lastIndex()) {
                throw new IllegalStateException("commit index " + index + " is beyond the last entry " + lastIndex()
                        + ": was the log of this replica damaged, truncated or lost?");
            }
            committed = index;
        }
    }

    /**
     * Commits what a majority has, if it is of the leader's own term; older entries are committed
     * only together with such an entry (§5.4.2).
     */
    boolean tryCommit(long index, long leaderTerm) {
        // An older entry is not safe on a majority: a candidate whose last entry has a later term
        // can still win and overwrite it (Figure 8 of the Raft paper, thesis §3.6.2).
        if (index > committed && matches(index, leaderTerm)) {
            commitTo(index);
            return true;
        }
        return false;
    }

    boolean hasNextCommitted() {
        // Entries after a pending snapshot wait, since they build on the snapshot's state.
        return !applyingPaused && unstable.snapshot() == null && applying < maxAppliable();
    }

    /** Returns the next entries to be applied, within the limit. */
    List<Entry> nextCommitted() {
        if (!hasNextCommitted()) {
            return List.of();
        }
        return slice(applying + 1, maxAppliable() + 1, maxApplyingBytes - applyingBytes);
    }

    private long maxAppliable() {
        return applyUnstable ? committed : Math.min(committed, unstable.offset() - 1);
    }

    /** Notes that the entries up to {@code index} have been handed out for applying. */
    void handedOutForApply(long index, long bytes) {
        applying = index;
        applyingBytes += bytes;
        applyingPaused = applyingBytes >= maxApplyingBytes || index < maxAppliable();
    }

    void appliedTo(long index, long bytes) {
        if (index > committed || index < applied) {
            throw new IllegalArgumentException("applied index " + index + " is outside " + applied + " (applied)"
                    + " to " + committed + " (committed)");
        }
        applied = index;
        applying = Math.max(applying, index);
        applyingBytes = Math.max(0, applyingBytes - bytes);
        applyingPaused = applyingBytes >= maxApplyingBytes;
    }

    /** Returns the newest snapshot that can be sent, null if there is none at present. */
    @Nullable
    SnapshotMeta snapshot() {
        SnapshotMeta pending = unstable.snapshot();
        return pending == null ? store.snapshot() : pending;
    }

    void restore(SnapshotMeta meta) {
        committed = meta.index();
        unstable.restore(meta);
    }

    /**
     * Returns entries from {@code from} to the end; empty if there are none, or they are compacted.
     */
    List<Entry> entriesFrom(long from, long maxBytes) {
        long last = lastIndex();
        return from > last ? List.of() : slice(from, last + 1, maxBytes);
    }

    /** Returns entries as {@link LogStore#entries} does, whether they are stored or not. */
    @SuppressWarnings("MixedMutabilityReturnType") // Callers only read it, and a copy would cost time.
    List<Entry> slice(long from, long to, long maxBytes) {
        if (from >= to || from < firstIndex()) {
            return List.of();
        }
        long offset = unstable.offset();
        if (from >= offset) {
            return unstable.slice(from, from + unstable.fitting(from, to, maxBytes));
        }
        long cut = Math.min(to, offset);
        List<Entry> stored = store.entries(from, cut, maxBytes);
        if (to <= offset || stored.size() < cut - from) {
            return stored;
        }
        long left = maxBytes - Entry.sizeBytes(stored);
        if (left <= 0) {
            return stored;
        }
        List<Entry> rest = unstable.slice(offset, offset + unstable.fitting(offset, to, left));
        if (rest.size() == 1 && rest.get(0).sizeBytes() > left) {
            return stored;
        }
        List<Entry> both = new ArrayList<>(stored.size() + rest.size());
        both.addAll(stored);
        both.addAll(rest);
        return both;
    }
}
