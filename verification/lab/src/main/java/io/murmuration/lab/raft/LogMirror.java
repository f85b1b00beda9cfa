package io.murmuration.lab.raft;

import io.murmuration.consensus.raft.Entry;
import io.murmuration.consensus.raft.LogStore;
import io.murmuration.lab.simulation.Violation;
import java.util.Arrays;
import java.util.List;

/** The log of one replica as terms and hashes, with entries that are not synced yet. */
final class LogMirror {

    private long base;
    private long baseTerm;
    private long[] terms = new long[256];
    private long[] hashes = new long[256];
    private int size;

    /** Replaces the content by that of a log. */
    void reset(LogStore store) {
        reset(store.firstIndex() - 1, store.term(store.firstIndex() - 1));
        append(store.entries(store.firstIndex(), store.lastIndex() + 1, Long.MAX_VALUE));
    }

    /** Removes everything; the log starts after {@code index}. */
    void reset(long index, long term) {
        base = index;
        baseTerm = term;
        size = 0;
    }

    /** Appends entries. They replace all entries from the index of the first one on. */
    void append(List<Entry> entries) {
        for (Entry entry : entries) {
            if (entry.index() <= base) {
                continue;
            }
            int at = (int) (entry.index() - base - 1);
            if (at > size) {
                throw new Violation(Invariant.CORE_SOUND, "entry " + entry.index() + " leaves a gap after " + last());
            }
            if (at == terms.length) {
                terms = Arrays.copyOf(terms, 2 * at);
                hashes = Arrays.copyOf(hashes, 2 * at);
            }
            terms[at] = entry.term();
            hashes[at] = HashMachine.hashOf(entry);
            size = at + 1;
        }
    }

    long base() {
        return base;
    }

    long last() {
        return base + size;
    }

    /** Returns the term at an index, {@link LogStore#NO_TERM} if unknown. */
    long term(long index) {
        if (index == base) {
            return baseTerm;
        }
        return holds(index) ? terms[(int) (index - base - 1)] : LogStore.NO_TERM;
    }

    /** Returns the hash of the entry at an index, which must be present. */
    long hash(long index) {
        return hashes[(int) (index - base - 1)];
    }

    boolean holds(long index) {
        return index > base && index <= base + size;
    }
}
