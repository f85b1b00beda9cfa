package io.murmuration.gossip.crdt;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** What replicas send each other. Those with a context travel in pages. */
sealed interface Message {

    /** The digest of the sender. If it {@code asks}, the receiver answers with its own. */
    record Compare(Digest digest, boolean asks, Standing standing) implements Message {}

    /** The answer to a digest of a member that does not take part, and knows so many members. */
    record Absent(int members) implements Message {}

    /**
     * The writes of {@code writer} after number {@code from}, up to number {@code to}.
     *
     * @param entries what is left of them
     * @param removed the other entries that they have replaced or removed
     */
    record Push(Writer writer, long from, long to, List<Entry> entries, List<Dot> removed) implements Message {

        /** Returns the effect of these writes and of those that follow them directly. */
        Push then(Push next) {
            List<Entry> left = new ArrayList<>(entries);
            left.removeIf(entry -> next.removed.contains(entry.dot()));
            left.addAll(next.entries);
            List<Dot> gone = new ArrayList<>(removed);
            for (Dot dot : next.removed) {
                if (!dot.writer().equals(writer) || dot.number() <= from) {
                    gone.add(dot);
                }
            }
            return new Push(writer, from, next.to, left, gone);
        }
    }

    /** A message with the context of its sender. */
    sealed interface WithContext extends Message {

        Context context();

        /** Returns this message with another list of writers. */
        WithContext listing(NavigableMap<Writer, Long> seen);
    }

    /** Asks for what a replica with this context lacks. */
    record Request(Context context) implements WithContext {

        @Override
        public Request listing(NavigableMap<Writer, Long> seen) {
            return new Request(new Context(context.floor(), context.totalsHash(), seen));
        }
    }

    /** A message whose context has a hash in place of the writers after one, up to another. */
    record Abridged(Writer after, Writer upTo, long hash, WithContext rest) implements Message {

        /** The receiver may have retired some of the oldest writers, so this many stay listed. */
        private static final int OLDEST = 32;

        /** Leaves out the writers up to {@code lastOld}; returns {@code whole} if they are few. */
        static Message of(WithContext whole, Writer lastOld) {
            Context context = whole.context();
            NavigableMap<Writer, Long> old = context.seen().headMap(lastOld, true);
            Writer after = context.floor().equals(Writer.NONE)
                    ? Writer.NONE
                    : old.keySet().stream().skip(OLDEST).findFirst().orElse(lastOld);
            if (after.equals(lastOld)) {
                return whole;
            }
            NavigableMap<Writer, Long> listed = new TreeMap<>(context.seen().tailMap(lastOld, false));
            listed.putAll(old.headMap(after, true));
            return new Abridged(after, lastOld, context.hashOf(after, lastOld), whole.listing(listed));
        }

        /** Returns whether a replica with this context has seen the same of those writers. */
        boolean fits(Context other) {
            return other.hashOf(after, upTo) == hash;
        }

        /** Returns the whole message, with those writers from a context that {@link #fits}. */
        WithContext expand(Context own) {
            NavigableMap<Writer, Long> seen = new TreeMap<>(own.seen().subMap(after, false, upTo, true));
            seen.putAll(rest.context().seen());
            return rest.listing(seen);
        }
    }

    /**
     * A replica, without what the receiver is known to have.
     *
     * @param alive the dots of all entries, in runs: the first dot, and the number of the last
     * @param entries the entries that the receiver has not seen
     * @param totals what retired writers have added to counters; empty if the receiver's prevail
     * @param asks whether the receiver answers with a delta, if it has more
     */
    record Delta(
            Context context,
            Digest digest,
            NavigableMap<Dot, Long> alive,
            List<Entry> entries,
            NavigableMap<Name, Long> totals,
            boolean asks,
            Standing standing)
            implements WithContext {

        @Override
        public Delta listing(NavigableMap<Writer, Long> seen) {
            Context other = new Context(context.floor(), context.totalsHash(), seen);
            return new Delta(other, digest, alive, entries, totals, asks, standing);
        }

        Delta from(Standing sender) {
            return new Delta(context, digest, alive, entries, totals, asks, sender);
        }

        boolean isAlive(Dot dot) {
            Map.Entry<Dot, Long> run = alive.floorEntry(dot);
            return run != null && run.getKey().writer().equals(dot.writer()) && dot.number() <= run.getValue();
        }
    }

    /** Part {@code index}, from 0, of the {@code count} parts of a long message. */
    record Page(long transfer, int index, int count, ByteBuffer bytes) implements Message {}

    /** Says that all pages before {@code next} have arrived. */
    record PageAck(long transfer, int next) implements Message {}
}
