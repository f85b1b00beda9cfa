package io.murmuration.lab.raft;

import io.murmuration.consensus.raft.Configuration;
import io.murmuration.consensus.raft.Entry;
import io.murmuration.consensus.raft.HardState;
import io.murmuration.consensus.raft.LogStore;
import io.murmuration.consensus.raft.Ready.StorageAppend;
import io.murmuration.consensus.raft.SnapshotMeta;
import io.murmuration.lab.simulation.Violation;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The synced content of one disk. It changes only when a sync completes, and survives every crash.
 * It may keep some entries before the snapshot.
 */
public final class DurableLog implements LogStore {

    private final List<Entry> entries = new ArrayList<>();
    private HardState hardState = HardState.NONE;
    private Configuration configuration = Configuration.EMPTY;
    private long base;
    private long baseTerm;
    private @Nullable SnapshotMeta snapshot;
    private SnapshotContent content = new SnapshotContent(new byte[0]);

    /**
     * Bootstraps a group. The log starts after a snapshot that contains only the configuration. So
     * replicas that join later need this snapshot, and learn the configuration from it.
     */
    public void found(SnapshotMeta start, SnapshotContent snapshotContent) {
        base = start.index();
        baseTerm = start.term();
        hardState = new HardState(start.term(), 0, start.index());
        save(start, snapshotContent);
    }

    void store(StorageAppend append, @Nullable SnapshotContent snapshotContent) {
        SnapshotMeta installed = append.snapshot();
        if (installed != null && installed.index() > snapshotIndex()) {
            entries.clear();
            base = installed.index();
            baseTerm = installed.term();
            save(installed, snapshotContent == null ? content : snapshotContent);
        }
        add(append.entries());
        HardState changed = append.hardState();
        if (changed != null) {
            hardState = changed;
        }
    }

    private void add(List<Entry> added) {
        for (Entry entry : added) {
            if (entry.index() <= base) {
                continue;
            }
            int at = (int) (entry.index() - base - 1);
            if (at > entries.size()) {
                throw new Violation(
                        Invariant.CORE_SOUND,
                        "entry " + entry.index() + " leaves a gap: the log ends at " + lastIndex());
            }
            if (at < entries.size()) {
                entries.subList(at, entries.size()).clear();
            }
            entries.add(entry);
        }
    }

    /** Stores a snapshot of this replica's state, and drops entries up to {@code compactTo}. */
    void compact(SnapshotMeta meta, SnapshotContent snapshotContent, long compactTo) {
        if (meta.index() <= snapshotIndex()) {
            return;
        }
        save(meta, snapshotContent);
        if (compactTo > base) {
            baseTerm = term(compactTo);
            entries.subList(0, (int) (compactTo - base)).clear();
            base = compactTo;
        }
    }

    /** Drops the entries up to {@code upTo} that the snapshot covers. */
    public void trim(long upTo) {
        long to = Math.min(upTo, snapshotIndex());
        if (to > base) {
            baseTerm = term(to);
            entries.subList(0, (int) (to - base)).clear();
            base = to;
        }
    }

    private void save(SnapshotMeta meta, SnapshotContent snapshotContent) {
        snapshot = meta;
        configuration = meta.configuration();
        content = snapshotContent;
    }

    public SnapshotContent content() {
        return content;
    }

    public long snapshotIndex() {
        SnapshotMeta meta = snapshot;
        return meta == null ? 0 : meta.index();
    }

    /** Returns whether the log or the snapshot contains the entry with this index and term. */
    boolean covers(long index, long term) {
        return index <= snapshotIndex() || term(index) == term;
    }

    @Override
    public HardState hardState() {
        return hardState;
    }

    @Override
    public Configuration configuration() {
        return configuration;
    }

    @Override
    public long firstIndex() {
        return base + 1;
    }

    @Override
    public long lastIndex() {
        return base + entries.size();
    }

    @Override
    public long term(long index) {
        if (index == base) {
            return baseTerm;
        }
        return index < base || index > lastIndex()
                ? NO_TERM
                : entries.get((int) (index - base - 1)).term();
    }

    @Override
    public List<Entry> entries(long from, long to, long maxBytes) {
        List<Entry> found = new ArrayList<>();
        long bytes = 0;
        for (long index = from; from > base && index < to && index <= lastIndex(); index++) {
            Entry entry = entries.get((int) (index - base - 1));
            bytes += entry.sizeBytes();
            if (bytes > maxBytes && !found.isEmpty()) {
                break;
            }
            found.add(entry);
        }
        return found;
    }

    @Override
    public @Nullable SnapshotMeta snapshot() {
        return snapshot;
    }
}
