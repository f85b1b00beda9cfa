package io.murmuration.consensus.group;

import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.machine.Chunks;
import io.murmuration.consensus.raft.Entry;
import io.murmuration.consensus.raft.EntryType;
import io.murmuration.consensus.raft.LogStore;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;

/**
 * The state of an application's group, in a form that needs no state machine: a snapshot, and the
 * entries after it. Without entries, its content is a {@link GroupSnapshot}. With entries, the
 * place of the state machine has one byte, which older releases refuse to restore:
 *
 * <pre>
 *   content   group   sessions   section of 1 zero   state machine   section of the entries
 *   entry     1 zero   payload
 * </pre>
 *
 * <p>The store is too large to be held so. If it has entries, an empty section and theirs follow
 * its snapshot.
 */
public final class GroupImage {

    /** Only a replica that catches up has more that it has not applied. */
    private static final long MOST_ENTRY_BYTES = 64 << 20;

    private static final int PAGE_BYTES = 4 << 20;

    private final GroupSnapshot.Header header;
    private final List<byte[]> sessions;
    private final List<byte[]> machine;

    /** Read once and on demand, since a log may be larger than the heap. */
    private final Chunks entries;

    /** @throws IllegalArgumentException if the content is damaged or of a newer release */
    public GroupImage(Chunks content) {
        GroupSnapshot.Reader reader = new GroupSnapshot.Reader(content);
        header = reader.header();
        sessions = next(reader);
        List<byte[]> third = next(reader);
        machine = third.size() == 1 && third.get(0).length == 1 ? next(reader) : third;
        entries = reader.hasMore() ? reader.section() : () -> null;
    }

    private static List<byte[]> next(GroupSnapshot.Reader reader) {
        List<byte[]> parts = new ArrayList<>();
        if (reader.hasMore()) {
            reader.section().writeTo((part, length) -> parts.add(part));
        }
        return parts;
    }

    /**
     * Returns how many entries follow the snapshot, without keeping the content in memory.
     *
     * @throws IllegalArgumentException if the content is damaged or of a newer release
     */
    public static long countEntries(Chunks content) {
        Chunks entries = new GroupSnapshot.Reader(content).entries();
        long count = 0;
        while (entries.next() != null) {
            count++;
        }
        return count;
    }

    /** Returns a state with the entries that follow it in a log. */
    static FrozenGroup withEntries(FrozenGroup state, LogStore log, long last) {
        List<Entry> entries = new ArrayList<>();
        long term = state.term();
        long next = state.index() + 1;
        long room = MOST_ENTRY_BYTES;
        boolean follows = next >= log.firstIndex() && next <= last && log.term(next - 1) == term;
        while (follows && next <= last && room > 0) {
            List<Entry> page = log.entries(next, last + 1, room);
            follows = !page.isEmpty();
            for (Entry each : page) {
                entries.add(each);
                term = each.term();
                room -= each.sizeBytes();
                next++;
            }
        }
        if (entries.isEmpty()) {
            return state;
        }
        Chunks content = state.group().equals(GroupSettings.STORE)
                ? ofStore(state.content(), entries)
                : ofGroup(state.content(), entries);
        return new FrozenGroup(state.group(), state.index(), term, state.version(), content);
    }

    private static Chunks ofStore(Chunks snapshot, List<Entry> entries) {
        Chunks rest = GroupSnapshot.sections(
                () -> null, chunks(entries.stream().map(GroupImage::encode).toList()));
        return () -> {
            byte[] part = snapshot.next();
            return part == null ? rest.next() : part;
        };
    }

    /** The application gives its snapshot, or fails to, only when the content is read. */
    private static Chunks ofGroup(Chunks snapshot, List<Entry> entries) {
        List<Chunks> content = new ArrayList<>();
        return () -> {
            if (content.isEmpty()) {
                content.add(new GroupImage(snapshot).content(entries.iterator()));
            }
            return content.get(0).next();
        };
    }

    /** A change of the voters becomes an empty entry. */
    private static byte[] encode(Entry entry) {
        byte[] payload = entry.type() == EntryType.CONFIGURATION ? new byte[0] : entry.payload();
        return ByteBuffer.allocate(1 + payload.length).put(1, payload).array();
    }

    static Entry decode(byte[] entry, long index, long term) {
        return new Entry(term, index, EntryType.NORMAL, Arrays.copyOfRange(entry, 1, entry.length));
    }

    /** Returns the bytes that a content has apart from its entries, which an image keeps. */
    public static long snapshotBytes(Chunks content) {
        long[] bytes = {0};
        new GroupSnapshot.Reader(() -> {
                    byte[] part = content.next();
                    bytes[0] += part == null ? 0 : part.length;
                    return part;
                })
                .entries();
        return bytes[0];
    }

    /** Returns how many commands the state machine of the snapshot has applied. */
    public long version() {
        return machine.isEmpty() ? 0 : ByteBuffer.wrap(machine.get(0)).getLong();
    }

    /** Returns the content of the snapshot and these entries, which it reads on demand. */
    public Chunks content(Iterator<Entry> later) {
        return later.hasNext()
                ? GroupSnapshot.of(
                        header,
                        chunks(sessions),
                        GroupSnapshot.single(new byte[1]),
                        chunks(machine),
                        () -> later.hasNext() ? encode(later.next()) : null)
                : GroupSnapshot.of(header, chunks(sessions), chunks(machine));
    }

    /** Returns the entries of a log after an index. It reads them in pages. */
    public static Iterator<Entry> entriesAfter(long index, LogStore log) {
        return new Iterator<>() {
            private long next = index + 1;
            private Iterator<Entry> page = Collections.emptyIterator();

            @Override
            public boolean hasNext() {
                return next <= log.lastIndex();
            }

            @Override
            public Entry next() {
                if (!page.hasNext()) {
                    page = log.entries(next, log.lastIndex() + 1, PAGE_BYTES).iterator();
                }
                next++;
                return page.next();
            }
        };
    }

    /** Returns the snapshot, for a group with a single replica. */
    public Chunks snapshot(ReplicaAddress only) {
        GroupSnapshot.Header alone =
                new GroupSnapshot.Header(header.logNanos(), header.level(), new StateHashes(), List.of(only));
        return GroupSnapshot.of(alone, chunks(sessions), chunks(machine));
    }

    /** Passes the entries in pages, as they follow a snapshot at this index and term. */
    public void readEntries(long index, long term, Consumer<List<Entry>> taker) {
        long last = index;
        for (byte[] each = entries.next(); each != null; ) {
            List<Entry> page = new ArrayList<>();
            for (long bytes = 0; each != null && bytes < PAGE_BYTES; each = entries.next()) {
                page.add(decode(each, ++last, term));
                bytes += each.length;
            }
            taker.accept(page);
        }
    }

    /** Reads all of a content, so that {@link #chunks} can give it more than once. */
    public static List<byte[]> parts(Chunks content) {
        List<byte[]> parts = new ArrayList<>();
        content.writeTo((part, length) -> parts.add(Arrays.copyOf(part, length)));
        return parts;
    }

    public static Chunks chunks(List<byte[]> parts) {
        Iterator<byte[]> rest = parts.iterator();
        return () -> rest.hasNext() ? rest.next() : null;
    }
}
