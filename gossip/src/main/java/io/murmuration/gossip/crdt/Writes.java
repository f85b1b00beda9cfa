package io.murmuration.gossip.crdt;

import io.murmuration.gossip.crdt.Message.Push;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.ObjLongConsumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The replica of this member, and the writer under which this member changes it. */
final class Writes {

    private final long limitBytes;
    private final LongSupplier wallMicros;
    private final RandomGenerator random;
    private final ObjLongConsumer<Push> written;
    private StateCopy replica;
    private Writer writer = Writer.NONE;

    /** @param written gets each write with its time, after it was applied */
    Writes(
            Replication.Limits limits,
            LongSupplier wallMicros,
            RandomGenerator random,
            Consumer<Name> changed,
            ObjLongConsumer<Push> written) {
        this.limitBytes = limits.bytes();
        this.wallMicros = wallMicros;
        this.random = random;
        this.written = written;
        this.replica = new StateCopy(limits.writers(), changed);
        replica.keepAtLeast(limits.remembered());
    }

    StateCopy replica() {
        return replica;
    }

    Writer writer() {
        return writer;
    }

    /** Returns the dot of the last write of this member. */
    Dot lastDot() {
        return new Dot(writer, replica.context().last(writer));
    }

    /** The next write takes a new writer. */
    void endWriter() {
        writer = Writer.NONE;
    }

    boolean isHalfFull() {
        return replica.bytes() > limitBytes / 2;
    }

    Dot nextDot() {
        if (!replica.mayWrite(writer)) {
            writer = new Writer(Math.max(wallMicros.getAsLong() / 1_000, replica.earliestBirth()), random.nextLong());
        }
        return new Dot(writer, replica.context().last(writer) + 1);
    }

    /** Throws {@link IllegalStateException} unless the state has room for this write. */
    void checkRoom(List<Entry> replaced, Entry entry) {
        long growth = entry.heapBytes();
        for (Entry old : replaced) {
            growth -= old.heapBytes();
        }
        if (growth > 0 && replica.bytes() + growth > limitBytes) {
            throw new IllegalStateException(
                    "shared state is full: its " + replica.entries().size() + " entries take " + replica.bytes()
                            + " of " + limitBytes + " bytes, and this write needs " + growth
                            + " more: remove counters, elements, keys or values, and members that are gone for good");
        }
    }

    /** Replaces entries by one whose dot is {@link #nextDot}. */
    void replace(List<Entry> replaced, Entry entry, long nowNanos) {
        write(entry.dot(), replaced, entry, nowNanos);
    }

    void remove(List<Entry> removed, long nowNanos) {
        write(nextDot(), removed, null, nowNanos);
    }

    private void write(Dot dot, List<Entry> replaced, @Nullable Entry entry, long nowNanos) {
        List<Dot> removed = replaced.stream().map(Entry::dot).toList();
        List<Entry> added = entry == null ? List.of() : List.of(entry);
        Push push = new Push(dot.writer(), dot.number() - 1, dot.number(), added, removed);
        replica.apply(push);
        written.accept(push, nowNanos);
    }

    /** Moves the writes so far to a younger writer: a clock that is behind has made one too old. */
    void writeAgain(long born) {
        StateCopy before = replica;
        writer = new Writer(born, writer.nonce());
        replica = before.emptied();
        for (Entry old : before.entries()) {
            long last = replica.context().last(writer);
            Entry entry = new Entry(new Dot(writer, last + 1), old.name(), old.key(), old.value(), old.number());
            replica.apply(new Push(writer, last, last + 1, List.of(entry), List.of()));
        }
    }
}
