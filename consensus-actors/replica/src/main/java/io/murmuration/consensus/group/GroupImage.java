package io.murmuration.consensus.group;

import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.machine.Chunks;
import io.murmuration.consensus.raft.Entry;
import io.murmuration.consensus.raft.EntryType;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;

/**
 * The state of an application's group, in a form that needs no state machine: a snapshot, and the
 * entries after it. Without entries, its content is a {@link GroupSnapshot}. With entries, the
 * place of the state machine has one byte, which older releases refuse to restore:
 *
 * <pre>
 *   content   group   sessions   section of 1 zero   state machine   section of the entries
 *   entry     1 zero   payload
 * </pre>
 */
public final class GroupImage {

    private final GroupSnapshot.Header header;
    private final List<byte[]> sessions;
    private final List<byte[]> machine;
    private final List<byte[]> entries;

    /** @throws IllegalArgumentException if the content is damaged or of a newer release */
    public GroupImage(Chunks content) {
        GroupSnapshot.Reader reader = new GroupSnapshot.Reader(content);
        header = reader.header();
        sessions = next(reader);
        List<byte[]> third = next(reader);
        machine = third.size() == 1 && third.get(0).length == 1 ? next(reader) : third;
        entries = next(reader);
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
        GroupSnapshot.Reader reader = new GroupSnapshot.Reader(content);
        long parts = 0;
        // The entries are the fourth section after the header.
        for (int section = 1; section <= 4; section++) {
            if (!reader.hasMore()) {
                return 0;
            }
            Chunks each = reader.section();
            parts = 0;
            while (each.next() != null) {
                parts++;
            }
        }
        return parts;
    }

    /** Appends the next entry of the log. A change of the voters becomes an empty entry. */
    public void add(Entry entry) {
        byte[] payload = entry.type() == EntryType.CONFIGURATION ? new byte[0] : entry.payload();
        entries.add(ByteBuffer.allocate(1 + payload.length).put(1, payload).array());
    }

    /** Returns how many commands the state machine of the snapshot has applied. */
    public long version() {
        return machine.isEmpty() ? 0 : ByteBuffer.wrap(machine.get(0)).getLong();
    }

    public Chunks content() {
        return entries.isEmpty()
                ? GroupSnapshot.of(header, chunks(sessions), chunks(machine))
                : GroupSnapshot.of(
                        header, chunks(sessions), GroupSnapshot.single(new byte[1]), chunks(machine), chunks(entries));
    }

    /** Returns the snapshot, for a group with a single replica. */
    public Chunks snapshot(ReplicaAddress only) {
        GroupSnapshot.Header alone =
                new GroupSnapshot.Header(header.logNanos(), header.level(), new StateHashes(), List.of(only));
        return GroupSnapshot.of(alone, chunks(sessions), chunks(machine));
    }

    /** Returns the entries that follow a snapshot at this index and term. */
    public List<Entry> entries(long index, long term) {
        List<Entry> all = new ArrayList<>();
        for (byte[] each : entries) {
            all.add(new Entry(
                    term, index + 1 + all.size(), EntryType.NORMAL, Arrays.copyOfRange(each, 1, each.length)));
        }
        return all;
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
