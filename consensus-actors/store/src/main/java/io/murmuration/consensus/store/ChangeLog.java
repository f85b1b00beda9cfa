package io.murmuration.consensus.store;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.WatchEvent.Change;
import io.murmuration.consensus.command.Output;
import io.murmuration.consensus.machine.Growth;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * All kept changes in order, each with the entry it replaced. Grows at its end and drops whole
 * revisions at its start.
 *
 * <p>The changes are in {@link HistoryBlock}s, which are used again. As objects, old entries of
 * busy keys would fill the heap with garbage that has lived for long, and the collector would stop
 * the node for it. What a put has made is not stored with it: the next change of the key has it, or
 * the key still has it.
 *
 * <p>A change has a place: the number of its block times {@value HistoryBlock#CHANGES}, plus its
 * number there. A {@link View} may be read by another thread: it reads only changes that were there
 * when it was taken, and their blocks are not used again until it has read them all.
 */
final class ChangeLog {

    private static final int CHANGES = HistoryBlock.CHANGES;
    private static final int LOOKED_BACK = 16;

    private final Newest newest;
    private final List<HistoryBlock> blocks = new ArrayList<>();
    private long firstBlock = 1; // so that no change is at place 0
    private long start = CHANGES;
    private Freeze lastFreeze = new Freeze(1);
    private long formerFreezes = 1; // the blocks before this one may be read by an earlier view
    private @Nullable HistoryBlock spare;

    /** Shows the changes that are dropped. A full history drops one with every write. */
    private final View oldest;

    /** @param newest the keys as they are now */
    ChangeLog(Newest newest) {
        this.newest = newest;
        oldest = new View(blocks, firstBlock, start, start, newest);
    }

    /** Another thread may read the blocks before a number, until it says that it has finished. */
    private static final class Freeze {
        final long endBlock;
        volatile boolean isRead;

        Freeze(long endBlock) {
            this.endBlock = endBlock;
        }
    }

    /** Returns whether another thread may read the first block. */
    private boolean isFrozen() {
        return firstBlock < formerFreezes || (firstBlock < lastFreeze.endBlock && !lastFreeze.isRead);
    }

    /** Finds the newest version of a key. */
    @FunctionalInterface
    interface Newest {

        @Nullable
        Version get(Bytes key);
    }

    /**
     * Adds a change, and returns the heap that it takes.
     *
     * @param head the version before it, be it a put or a deletion
     */
    long append(Version made, @Nullable Version head) {
        Version replaced = head == null || !head.isLive() ? null : head;
        HistoryBlock tail = blocks.isEmpty() ? null : blocks.get(blocks.size() - 1);
        if (tail == null || !tail.hasRoom(made, replaced)) {
            tail = spare == null ? new HistoryBlock() : spare;
            spare = null;
            blocks.add(tail);
        }
        long previous = head != null && isKept(head.place) ? head.place : 0;
        made.place = end();
        tail.add(made, replaced, previous);
        if (previous != 0) {
            block(previous).setDistanceToNext(change(previous), Math.toIntExact(made.place - previous));
        }
        return tail.heapBytes(tail.size() - 1);
    }

    private boolean isKept(long place) {
        return place >= start;
    }

    private HistoryBlock block(long place) {
        return blocks.get((int) (place / CHANGES - firstBlock));
    }

    private static int change(long place) {
        return (int) (place % CHANGES);
    }

    /** Returns the place of the next change. */
    private long end() {
        int last = blocks.size() - 1;
        return last < 0
                ? firstBlock * CHANGES
                : (firstBlock + last) * CHANGES + blocks.get(last).size();
    }

    /** Drops the changes of the oldest revision, of which there must be several. */
    void dropOldest(Consumer<View> dropped) {
        oldest.begin(firstBlock, start, end());
        oldest.next();
        long revision = oldest.revision();
        do {
            dropped.accept(oldest);
            if (!isFrozen()) {
                blocks.get(0).forget(change(start));
            }
            start++;
            if (change(start) == blocks.get(0).size() % CHANGES && blocks.size() > 1) {
                dropBlock();
                oldest.begin(firstBlock, start, end());
            }
        } while (oldest.next() && oldest.revision() == revision);
    }

    private void dropBlock() {
        HistoryBlock first = blocks.remove(0);
        if (!isFrozen()) {
            first.clear();
            spare = first;
        }
        firstBlock++;
        start = firstBlock * CHANGES;
    }

    /** Returns the bytes of the blocks and of the values they refer to. */
    long bytes() {
        long bytes = 0;
        for (HistoryBlock block : blocks) {
            bytes += HistoryBlock.BYTES + block.referredBytes();
        }
        return bytes;
    }

    /** As {@link History#read}, for a revision that exists. */
    long read(long from, long maxBytes, RevisionSink sink) {
        View view = since(from);
        long bytesRead = 0;
        long revision = from;
        boolean more = view.next();
        while (more && bytesRead < maxBytes) {
            revision = view.revision();
            List<Change> changes = new ArrayList<>(1);
            do {
                KeyValue made = view.made();
                changes.add(new Change(made, view.replaced()));
                bytesRead += Version.sizeBytes(made) + view.replacedBytes();
                more = view.next();
            } while (more && view.revision() == revision);
            sink.accept(revision, List.copyOf(changes));
            revision++;
        }
        return revision;
    }

    /** Returns the changes from this revision on. */
    View since(long revision) {
        int low = 0;
        int high = blocks.size() - 1;
        while (low < high) {
            int middle = (low + high) >>> 1;
            HistoryBlock block = blocks.get(middle);
            if (block.revision(block.size() - 1) < revision) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        long place = blocks.isEmpty() ? start : (firstBlock + low) * CHANGES + firstSince(blocks.get(low), revision);
        return new View(blocks, firstBlock, Math.max(start, place), end(), newest);
    }

    private static int firstSince(HistoryBlock block, long revision) {
        int low = 0;
        int high = block.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (block.revision(middle) < revision) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /**
     * Returns the version of a key at a revision, as far as that is kept; null if it did not exist.
     *
     * @param head the newest version of the key
     */
    @Nullable
    Version at(Version head, long revision) {
        if (head.modRevision <= revision) {
            return head.isLive() ? head : null;
        }
        for (long place = head.place; isKept(place); place = block(place).previous(change(place))) {
            HistoryBlock block = block(place);
            if (block.revision(change(place)) <= revision) {
                return null; // a deletion, as the change after it replaced nothing
            }
            Version replaced =
                    block.replacedRevision(change(place)) <= revision ? block.replacedVersion(change(place)) : null;
            if (replaced != null) {
                return replaced;
            }
        }
        return null;
    }

    /**
     * Returns the revision of a key's first change since {@code from}; {@code from} itself if the
     * key has changed too often to look.
     *
     * @param head the newest version of the key, which is not older than {@code from}
     */
    long firstSince(Version head, long from) {
        long first = from;
        long place = head.place;
        for (int looked = 0; isKept(place) && block(place).revision(change(place)) >= from; looked++) {
            if (looked == LOOKED_BACK) {
                return from;
            }
            first = block(place).revision(change(place));
            place = block(place).previous(change(place));
        }
        return first;
    }

    /** @param then the keys at this moment */
    View freeze(Newest then) {
        formerFreezes = lastFreeze.isRead ? formerFreezes : lastFreeze.endBlock;
        lastFreeze = new Freeze(firstBlock + blocks.size());
        View view = new View(List.copyOf(blocks), firstBlock, start, end(), then);
        view.freeze = lastFreeze;
        return view;
    }

    /** Changes in order, of which it shows one at a time. Can be read once. */
    static final class View {

        private final List<HistoryBlock> blocks;
        private long firstBlock;
        private long end;
        private final Newest newest;
        private @Nullable Freeze freeze;
        private long following;
        private @Nullable HistoryBlock current;
        private long place;
        private int at;

        private View(List<HistoryBlock> blocks, long firstBlock, long start, long end, Newest newest) {
            this.blocks = blocks;
            this.newest = newest;
            begin(firstBlock, start, end);
        }

        private void begin(long first, long from, long to) {
            firstBlock = first;
            following = from;
            end = to;
        }

        private HistoryBlock block(long of) {
            return blocks.get((int) (of / CHANGES - firstBlock));
        }

        private HistoryBlock block() {
            if (current == null) {
                throw new IllegalStateException("next() comes first");
            }
            return current;
        }

        /** Shows the next change; returns false if there is none. */
        boolean next() {
            if (following >= end) {
                if (freeze != null) {
                    current = null;
                    freeze.isRead = true;
                }
                return false;
            }
            place = following;
            current = block(following);
            at = change(following);
            following = at + 1 < current.size() ? following + 1 : (following / CHANGES + 1) * CHANGES;
            return true;
        }

        long revision() {
            return block().revision(at);
        }

        Bytes key() {
            return block().key(at);
        }

        boolean isPut() {
            return block().isPut(at);
        }

        /** Says whether the key has not changed since. */
        boolean isNewest() {
            long next = place + block().distanceToNext(at);
            return next == place || next >= end;
        }

        /** Returns what the change made of the key. */
        KeyValue made() {
            if (!isPut()) {
                return Version.deleted(key(), revision());
            }
            KeyValue made;
            if (isNewest()) {
                Version head = newest.get(key());
                made = head == null ? null : head.entry();
            } else {
                long next = place + block().distanceToNext(at);
                made = block(next).replaced(change(next));
            }
            if (made == null) {
                throw new IllegalStateException("the history lacks what revision " + revision() + " has made");
            }
            return made;
        }

        /** Writes what {@link #made} returns. Most of a snapshot is this, so it saves the copy. */
        void writeMade(Output out) {
            long next = place + block().distanceToNext(at);
            if (!isPut() || next == place || next >= end || !block(next).writeReplaced(change(next), out)) {
                out.entry(made());
            }
        }

        /** Returns the entry that it replaced; null if the key did not exist. */
        @Nullable
        KeyValue replaced() {
            return block().replaced(at);
        }

        /** Returns the revision of the entry that it replaced; 0 if the key did not exist. */
        long replacedRevision() {
            return block().replacedRevision(at);
        }

        /** Returns the size of the entry that it replaced; 0 if the key did not exist. */
        long replacedBytes() {
            return replacedRevision() == 0
                    ? 0
                    : Growth.OVERHEAD_BYTES + block().keyBytes(at) + block().replacedValueBytes(at);
        }

        /** Returns the heap that the change takes. */
        long heapBytes() {
            return block().heapBytes(at);
        }

        /** Returns the size of what is not live any more by this change. */
        long historyBytes() {
            return replacedBytes() + (isPut() ? 0 : Growth.OVERHEAD_BYTES + block().keyBytes(at));
        }
    }
}
