package io.murmuration.gossip.crdt;

import io.murmuration.gossip.channel.Peer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The writes of counters. Each writer has a share of a counter: its key names the writer, its
 * number is the sum, and its value is a {@link Basis}.
 *
 * <p>Two maps, which milestone 3 carries like any others, say who owns the shares of each writer,
 * and how much of a share a removal has seen. {@code docs/internals/shared-state.md} explains them.
 */
final class Counters {

    /** By the key of a writer's shares: its birth, and the uid and name of their owner. */
    static final Name OWNERS = new Name(Name.Type.MAP, "\0owners");

    /** By the key of a share and the name of its counter: the removed write's number and sum. */
    static final Name REMOVALS = new Name(Name.Type.MAP, "\0removals");

    /** The key of the share that cancels the total of the retired writers. */
    static final String OFFSET = "-";

    /**
     * The number of an entry in {@link #OWNERS} that closes its writer, and so wins over owners.
     */
    private static final long CLOSED = 1;

    /** The one process that may fold the shares of a writer into its own. */
    record Ownership(Writer writer, Peer owner) {}

    private final Writes writes;
    private @Nullable Peer self;

    /** The last writer that has counted, and the last one whose owner was written. */
    private Writer counted = Writer.NONE;

    private Writer owned = Writer.NONE;

    Counters(Writes writes) {
        this.writes = writes;
    }

    /** Names this process. Until then its shares have no owner. */
    void writtenBy(Peer process, long nowNanos) {
        self = process;
        if (!counted.equals(Writer.NONE) && counted.equals(writes.writer())) {
            own(nowNanos);
        }
    }

    /** The writes so far have moved to another writer. */
    void writtenAgain() {
        counted = counted.equals(Writer.NONE) ? counted : writes.writer();
    }

    /** @throws IllegalStateException if the state is full */
    void add(Name name, long amount, long nowNanos) {
        Entry share = shareWith(name, amount);
        writes.checkRoom(replica().entries(name, share.key()), share);
        own(nowNanos);
        writeShare(shareWith(name, amount), List.of(), nowNanos);
    }

    /** Returns the value of a counter, without what removals have seen of its shares. */
    long count(Name name) {
        long count = replica().count(name);
        if (!replica().keys(REMOVALS).isEmpty()) {
            for (List<Entry> entries : replica().keys(name).values()) {
                Entry share = entries.get(0);
                count += afterRemovals(share).sumOf(share) - share.number();
            }
        }
        return count;
    }

    private Basis afterRemovals(Entry share) {
        return Basis.after(share, key -> removalsOf(key, share.name()));
    }

    private void writeShare(Entry share, List<Entry> folded, long nowNanos) {
        counted = share.dot().writer();
        writes.replace(both(replica().entries(share.name(), share.key()), folded), share, nowNanos);
    }

    private Entry shareWith(Name name, long amount) {
        Dot dot = writes.nextDot();
        String key = keyOf(dot.writer());
        List<Entry> share = replica().entries(name, key);
        return share.isEmpty()
                ? new Entry(dot, name, key, text(dot.number()), amount)
                : new Entry(dot, name, key, share.get(0).value(), share.get(0).number() + amount);
    }

    private void own(long nowNanos) {
        Peer process = self;
        Writer writer = writes.nextDot().writer();
        if (process != null && !owned.equals(writer)) {
            owned = writer;
            setOwner(writer, process, nowNanos);
        }
    }

    private void setOwner(Writer writer, Peer owner, long nowNanos) {
        String value = text(writer.born()) + " " + text(owner.uid()) + " " + owner.name();
        String key = keyOf(writer);
        writes.replace(replica().entries(OWNERS, key), new Entry(writes.nextDot(), OWNERS, key, value, 0), nowNanos);
    }

    /**
     * Removes what this member has seen of a counter, and returns whether there was anything.
     *
     * @param mayGoOn says whether a later sum is expected of the owner of a share
     */
    boolean remove(Name name, Predicate<Peer> mayGoOn, long nowNanos) {
        boolean existed = replica().count(name) != 0;
        for (List<Entry> share : copies(replica().keys(name).values())) {
            if (!share.get(0).key().equals(OFFSET)) {
                existed = true;
                removeShare(share, mayGoOn, nowNanos);
            }
        }
        long total = replica().total(name);
        if (replica().count(name) != 0) {
            Entry offset = new Entry(writes.nextDot(), name, OFFSET, "", -total);
            writes.replace(replica().entries(name, OFFSET), offset, nowNanos);
        }
        return existed;
    }

    private void removeShare(List<Entry> entries, Predicate<Peer> mayGoOn, long nowNanos) {
        Entry share = entries.get(0);
        Ownership ownership = ownershipOf(share.key());
        if (replica().entries(OWNERS, share.key()).isEmpty()
                || share.dot().writer().equals(writes.writer())
                || (ownership != null && !mayGoOn.test(ownership.owner()))) {
            writes.remove(entries, nowNanos);
            return;
        }
        String key = share.key() + " " + share.name().text();
        String seen = text(share.dot().number()) + " "
                + text(share.number() + Basis.of(share).removed());
        writes.replace(
                both(entries, replica().entries(REMOVALS, key)),
                new Entry(writes.nextDot(), REMOVALS, key, seen, 0),
                nowNanos);
    }

    /** Takes out of this member's shares what removals of other members have seen of them. */
    void applyRemovals(long nowNanos) {
        Writer writer = writes.writer();
        String own = keyOf(writer);
        for (List<Entry> removals : removalsWhere(each -> each.equals(own) || ownershipOf(each) == null)) {
            Name name = counterOf(removals.get(0));
            String key = shareOf(removals.get(0));
            List<Entry> share = name == null ? List.of() : replica().entries(name, own);
            if (share.isEmpty() && key.equals(own)) {
                writes.remove(removals, nowNanos);
            } else if (!share.isEmpty()
                    && (key.equals(own) || hasFold(share, key))
                    && replica().mayWrite(writer)) {
                Entry old = share.get(0);
                Basis basis = afterRemovals(old);
                Entry rest = new Entry(writes.nextDot(), old.name(), own, basis.value(), basis.sumOf(old));
                writes.replace(both(share, removals), rest, nowNanos);
            }
        }
    }

    private static boolean hasFold(List<Entry> share, String key) {
        return Basis.of(share.get(0)).folds().stream()
                .anyMatch(fold -> fold.key().equals(key));
    }

    /**
     * Moves the shares of a writer that has ended into those of this member.
     *
     * @param known the members have seen the folds up to this write, and their removals are here
     */
    void fold(Writer ended, Dot known, long nowNanos) {
        for (Entry share : sharesOf(ended, 0)) {
            List<Entry> gone = both(List.of(share), removalsOf(share.key(), share.name()));
            Basis basis = afterRemovals(share);
            if (basis.sumOf(share) == 0 && gone.size() > 1) {
                writes.remove(gone, nowNanos);
                continue;
            }
            own(nowNanos);
            Entry sum = shareWith(share.name(), basis.sumOf(share));
            Dot dot = sum.dot();
            String value = Basis.of(sum)
                    .with(
                            basis.asFold(share, dot.number()),
                            fold -> new Dot(dot.writer(), fold.at()).compareTo(known) > 0)
                    .value();
            writeShare(new Entry(dot, sum.name(), sum.key(), value, sum.number()), gone, nowNanos);
        }
        removalsOf(ended).forEach(removals -> writes.remove(removals, nowNanos));
    }

    /** Makes this member the owner of a writer that has ended. */
    void claim(Writer ended, Peer owner, long nowNanos) {
        own(nowNanos); // who folds it again, should this process crash, then closes this writer, too
        setOwner(ended, owner, nowNanos);
    }

    /** Notes up to which write the shares of a writer are about to be folded. */
    void close(Writer ended, long nowNanos) {
        String key = keyOf(ended);
        String value = text(ended.born()) + " " + text(replica().context().last(ended));
        writes.replace(
                replica().entries(OWNERS, key), new Entry(writes.nextDot(), OWNERS, key, value, CLOSED), nowNanos);
    }

    /**
     * Removes the shares that have arrived after their writer was closed: their sums contain what
     * was folded. Returns whether this process had written one of them.
     */
    boolean removeLateShares(long nowNanos) {
        boolean wasOwn = false;
        for (Map.Entry<Writer, Long> each : closed().entrySet()) {
            boolean isOwn = each.getKey().equals(writes.writer());
            if (isOwn) {
                writes.endWriter();
            }
            for (Entry share : sharesOf(each.getKey(), each.getValue())) {
                writes.remove(List.of(share), nowNanos);
                wasOwn |= isOwn;
            }
        }
        Ownership own = ownershipOf(keyOf(writes.writer()));
        if (own != null && !own.owner().equals(self)) {
            writes.endWriter(); // another member has claimed it
        }
        return wasOwn;
    }

    boolean isClosed(Writer writer) {
        return isClosed(replica().entries(OWNERS, keyOf(writer)));
    }

    private static boolean isClosed(List<Entry> owners) {
        return owners.stream().anyMatch(owner -> owner.number() == CLOSED);
    }

    /** Returns the closed writers, each with the number of its last write that was folded. */
    Map<Writer, Long> closed() {
        Map<Writer, Long> closed = new TreeMap<>();
        replica().keys(OWNERS).forEach((key, owners) -> {
            long[] numbers =
                    isClosed(owners) ? numbers(Objects.requireNonNull(replica().value(OWNERS, key)), 2) : null;
            Writer writer = numbers == null ? null : writerOf(key, numbers[0]);
            if (numbers != null && writer != null) {
                closed.put(writer, numbers[1]);
            }
        });
        return closed;
    }

    /** Removes the owner of a writer, and the removals that name it. */
    void forget(Writer writer, long nowNanos) {
        removalsOf(writer).forEach(removals -> writes.remove(removals, nowNanos));
        writes.remove(replica().entries(OWNERS, keyOf(writer)), nowNanos);
    }

    /** Removes the removals that came after their share was folded, and change no sum. */
    void forgetLateRemovals(long nowNanos) {
        for (List<Entry> removals :
                removalsWhere(key -> replica().entries(OWNERS, key).isEmpty())) {
            if (!isOfFold(removals.get(0))) {
                writes.remove(removals, nowNanos);
            }
        }
    }

    /** Removes those removals of a writer that change no sum, while the state is half full. */
    void makeRoom(Writer writer, long nowNanos) {
        String key = keyOf(writer);
        String next = replica().keys(REMOVALS).higherKey(key + " ");
        while (writes.isHalfFull() && next != null && next.startsWith(key + " ")) {
            List<Entry> removals = replica().entries(REMOVALS, next);
            Name name = counterOf(removals.get(0));
            if (name == null || (replica().entries(name, key).isEmpty() && !isOfFold(removals.get(0)))) {
                writes.remove(removals, nowNanos);
            }
            next = replica().keys(REMOVALS).higherKey(next);
        }
    }

    private boolean isOfFold(Entry removal) {
        Name name = counterOf(removal);
        return name != null
                && replica().keys(name).values().stream().anyMatch(share -> hasFold(share, shareOf(removal)));
    }

    /**
     * Makes {@code heir} the owner of those writers of this member that pass a test.
     * Returns whether there was any.
     */
    boolean bequeath(Peer heir, Predicate<Writer> which, long nowNanos) {
        List<Ownership> own = ownerships().stream()
                .filter(each -> each.owner().equals(self) || each.writer().equals(writes.writer()))
                .filter(each -> which.test(each.writer()))
                .toList();
        own.forEach(each -> setOwner(each.writer(), heir, nowNanos));
        if (!own.isEmpty()) {
            writes.endWriter();
        }
        return !own.isEmpty();
    }

    List<Ownership> ownerships() {
        List<Ownership> all = new ArrayList<>();
        for (String key : replica().keys(OWNERS).keySet()) {
            Ownership each = ownershipOf(key);
            if (each != null) {
                all.add(each);
            }
        }
        return all;
    }

    private @Nullable Ownership ownershipOf(String key) {
        String value = replica().value(OWNERS, key);
        if (value == null || isClosed(replica().entries(OWNERS, key))) {
            return null;
        }
        long[] numbers = numbers(value, 2);
        Writer writer = writerOf(key, numbers[0]);
        Peer owner = new Peer(value.substring(value.lastIndexOf(' ') + 1), numbers[1]);
        return writer == null ? null : new Ownership(writer, owner);
    }

    private static @Nullable Writer writerOf(String key, long born) {
        try {
            return new Writer(born, Long.parseUnsignedLong(key, Character.MAX_RADIX));
        } catch (NumberFormatException foreign) {
            return null;
        }
    }

    private List<Entry> sharesOf(Writer writer, long after) {
        String key = keyOf(writer);
        return replica().entriesOf(writer, after).stream()
                .filter(entry ->
                        entry.name().type() == Name.Type.COUNTER && entry.key().equals(key))
                .toList();
    }

    private List<List<Entry>> removalsOf(Writer writer) {
        String key = keyOf(writer);
        return copies(replica().keys(REMOVALS).subMap(key + " ", key + "!").values());
    }

    /** Returns the removals of the shares whose key passes a test, and visits no others. */
    private List<List<Entry>> removalsWhere(Predicate<String> which) {
        NavigableMap<String, List<Entry>> all = replica().keys(REMOVALS);
        List<List<Entry>> found = new ArrayList<>();
        String next = all.ceilingKey("");
        while (next != null) {
            int space = next.indexOf(' ');
            String key = next.substring(0, Math.max(0, space));
            String end = space < 0 ? next + "\0" : key + "!";
            if (which.test(key)) {
                found.addAll(copies(all.subMap(next, end).values()));
            }
            next = all.ceilingKey(end);
        }
        return found;
    }

    private List<Entry> removalsOf(String key, Name counter) {
        return replica().entries(REMOVALS, key + " " + counter.text());
    }

    private static String shareOf(Entry removal) {
        return removal.key().substring(0, Math.max(0, removal.key().indexOf(' ')));
    }

    static @Nullable Name counterOf(Entry removal) {
        String text = removal.key().substring(removal.key().indexOf(' ') + 1);
        return text.isEmpty() || Texts.bytes(text) > Name.MAX_BYTES ? null : new Name(Name.Type.COUNTER, text);
    }

    private StateCopy replica() {
        return writes.replica();
    }

    private static List<List<Entry>> copies(Collection<List<Entry>> keys) {
        return keys.stream().map(List::copyOf).toList();
    }

    private static List<Entry> both(List<Entry> first, List<Entry> second) {
        List<Entry> all = new ArrayList<>(first);
        all.addAll(second);
        return all;
    }

    private static String keyOf(Writer writer) {
        return keyOf(writer.nonce());
    }

    static String keyOf(long nonce) {
        return Long.toUnsignedString(nonce, Character.MAX_RADIX);
    }

    static String text(long number) {
        return Long.toString(number, Character.MAX_RADIX);
    }

    /** Reads the numbers at the beginning of a text; 0 for those that it lacks. */
    static long[] numbers(String text, int count) {
        long[] numbers = new long[count];
        int from = 0;
        for (int i = 0; i < count && from < text.length(); i++) {
            int end = text.indexOf(' ', from) < 0 ? text.length() : text.indexOf(' ', from);
            try {
                numbers[i] = Long.parseLong(text, from, end, Character.MAX_RADIX);
            } catch (NumberFormatException foreign) {
                break;
            }
            from = end + 1;
        }
        return numbers;
    }
}
