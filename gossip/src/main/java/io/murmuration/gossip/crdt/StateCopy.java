package io.murmuration.gossip.crdt;

import io.murmuration.gossip.crdt.Message.Delta;
import io.murmuration.gossip.crdt.Message.Push;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * All shared state of one member: entries, and the context of the writes that it has seen. A
 * removed entry leaves no tombstone, since the context still covers its dot.
 *
 * <p>The context lists the newest writers only. Older ones are <i>retired</i>: their entries stay,
 * their shares of counters are summed up, and their writes that have not arrived count as removed.
 */
final class StateCopy {

    private final NavigableMap<Dot, Entry> byDot = new TreeMap<>();
    private final NavigableMap<Name, NavigableMap<String, List<Entry>>> byName = new TreeMap<>();
    private final NavigableMap<Writer, Long> seen = new TreeMap<>();
    private final NavigableMap<Name, Long> totals = new TreeMap<>();
    private final Consumer<Name> changed;
    private Context context = new Context(Writer.NONE, 0, seen);
    private int keep;
    private int recent;
    private long bytes;
    private long entriesHash;

    /** The oldest writer that may still write; null if it has to be found again. */
    private @Nullable Writer oldestActive;

    /**
     * @param keep number of writers that the context lists, and at first of the recent ones
     * @param changed told of each name whose entries change, in the middle of the change
     */
    StateCopy(int keep, Consumer<Name> changed) {
        this.keep = keep;
        this.recent = keep;
        this.changed = changed;
    }

    /** Returns a copy without writes that has the bounds of this one. */
    StateCopy emptied() {
        StateCopy empty = new StateCopy(recent, changed);
        empty.keepAtLeast(keep);
        return empty;
    }

    /** Returns the context, which is valid until the next change. */
    Context context() {
        return context;
    }

    Collection<Entry> entries() {
        return byDot.values();
    }

    /** Returns the concurrent entries of a key. */
    List<Entry> entries(Name name, String key) {
        return keys(name).getOrDefault(key, List.of());
    }

    long bytes() {
        return bytes;
    }

    int size(Name name) {
        return keys(name).size();
    }

    @Nullable
    String value(Name name, String key) {
        List<Entry> entries = entries(name, key);
        return entries.isEmpty() ? null : winner(entries).value();
    }

    NavigableMap<String, String> values(Name name) {
        NavigableMap<String, String> values = new TreeMap<>();
        keys(name).forEach((key, entries) -> values.put(key, winner(entries).value()));
        return values;
    }

    long count(Name name) {
        long count = total(name);
        for (List<Entry> share : keys(name).values()) {
            count += winner(share).number();
        }
        return count;
    }

    /** Returns what the retired writers have added to a counter. */
    long total(Name name) {
        return totals.getOrDefault(name, 0L);
    }

    /** Returns the names that have entries or a total. */
    NavigableSet<Name> names() {
        NavigableSet<Name> names = new TreeSet<>(byName.keySet());
        names.addAll(totals.keySet());
        return names;
    }

    /** Returns the entries of each key; valid until the next change. */
    NavigableMap<String, List<Entry>> keys(Name name) {
        return byName.getOrDefault(name, Collections.emptyNavigableMap());
    }

    private static Entry winner(List<Entry> concurrent) {
        Entry winner = concurrent.get(0);
        for (Entry entry : concurrent) {
            winner = entry.winsOver(winner) ? entry : winner;
        }
        return winner;
    }

    /**
     * Applies writes, if all that they follow or remove is seen. So whoever has seen an entry has
     * also seen the removal of all that it replaced.
     *
     * @return false if they have to wait
     */
    boolean apply(Push push) {
        Writer writer = push.writer();
        long last = context.last(writer);
        if (last >= push.to()) {
            return true;
        } else if (last < push.from() || !push.removed().stream().allMatch(context::covers)) {
            return false;
        }
        push.removed().forEach(this::remove);
        // A delta may have brought some of these writes, which later ones have replaced.
        for (Entry known : List.copyOf(entriesOf(writer, push.from()))) {
            if (!push.entries().contains(known)) {
                remove(known.dot());
            }
        }
        addUnseen(push.entries());
        see(writer, push.to());
        return true;
    }

    /** Returns what a replica with the context {@code theirs} needs to merge this one. */
    Delta deltaFor(Context theirs, boolean asks) {
        NavigableMap<Dot, Long> alive = new TreeMap<>();
        List<Entry> unseen = new ArrayList<>();
        Dot first = null;
        long last = 0;
        for (Entry entry : byDot.values()) {
            Dot dot = entry.dot();
            if (first == null || !first.writer().equals(dot.writer()) || dot.number() != last + 1) {
                first = dot;
            }
            last = dot.number();
            alive.put(first, last);
            if (!theirs.covers(dot)) {
                unseen.add(entry);
            }
        }
        Context copy = new Context(context.floor(), context.totalsHash(), new TreeMap<>(seen));
        NavigableMap<Name, Long> newer = context.retiredAfter(theirs) ? new TreeMap<>(totals) : new TreeMap<>();
        return new Delta(copy, digest(), alive, unseen, newer, asks, Standing.UNKNOWN);
    }

    /** Merges another replica. That is commutative, associative and idempotent. */
    void merge(Delta delta) {
        Context theirs = delta.context();
        byDot.keySet().stream()
                .filter(dot -> theirs.covers(dot) && !delta.isAlive(dot))
                .toList()
                .forEach(this::remove);
        addUnseen(delta.entries());
        if (theirs.retiredAfter(context)) {
            setRetired(theirs.floor(), delta.totals());
        }
        theirs.seen().forEach(this::see);
        keepAtLeast(delta.digest().keep());
    }

    /** Retires the oldest writers, if there are too many. */
    void retire() {
        if (seen.size() <= keep) {
            return;
        }
        Writer floor = newest(keep + 1);
        NavigableMap<Name, Long> sums = new TreeMap<>(totals);
        for (Writer writer : seen.headMap(floor, true).keySet()) {
            for (Entry entry : List.copyOf(entriesOf(writer, 0))) {
                List<Entry> concurrent = List.copyOf(entries(entry.name(), entry.key()));
                if (entry.name().type() == Name.Type.COUNTER && concurrent.contains(entry)) {
                    // Concurrent removals of a counter have an offset each, of which one counts.
                    sums.merge(entry.name(), winner(concurrent).number(), Long::sum);
                    concurrent.forEach(share -> remove(share.dot()));
                }
            }
        }
        sums.values().removeIf(sum -> sum == 0);
        setRetired(floor, sums);
    }

    void keepAtLeast(int writers) {
        keep = Math.max(keep, writers);
    }

    void recentAtLeast(int writers) {
        keepAtLeast(writers);
        if (writers > recent) {
            recent = writers;
            oldestActive = null;
        }
    }

    /** Returns the newest writer that is not recent. Members seldom differ in the older ones. */
    Writer lastOld() {
        return newest(recent + 1);
    }

    /** Returns whether {@code writer} is in the newer half of the recent ones. */
    boolean mayWrite(Writer writer) {
        if (oldestActive == null) {
            oldestActive = newest(recent / 2);
        }
        return writer.compareTo(oldestActive) >= 0 && !context.isRetired(writer);
    }

    /** Returns the writer after which a write that folds shares has time to spread. */
    Writer farFromFloor() {
        return newest(keep - keep / 4);
    }

    /** Returns the birth that puts a writer among the newest, whatever its clock shows. */
    long earliestBirth() {
        return newest(recent / 4).born() + 1;
    }

    Digest digest() {
        long hash = Digest.mix(entriesHash + new Dot(context.floor(), 0).hash(), context.totalsHash());
        long writes = 0;
        for (Map.Entry<Writer, Long> last : seen.entrySet()) {
            hash += new Dot(last.getKey(), last.getValue()).hash();
            writes += last.getValue();
        }
        return new Digest(hash, context.floor().born(), writes & Long.MAX_VALUE, keep, earliestBirth());
    }

    /** Returns the writer with that rank, where the newest has 1; the floor if there are fewer. */
    private Writer newest(int rank) {
        return rank > seen.size()
                ? context.floor()
                : seen.descendingKeySet().stream()
                        .skip(Math.max(0, rank - 1))
                        .findFirst()
                        .orElseThrow();
    }

    Collection<Entry> entriesOf(Writer writer, long after) {
        return byDot.subMap(new Dot(writer, after), false, new Dot(writer, Long.MAX_VALUE), true)
                .values();
    }

    private void see(Writer writer, long number) {
        if (number > context.last(writer) && seen.put(writer, number) == null) {
            oldestActive = null;
        }
    }

    private void setRetired(Writer floor, NavigableMap<Name, Long> sums) {
        for (Name name : totals.keySet()) {
            bytes -= Entry.OVERHEAD_BYTES + Texts.bytes(name.text());
            changed.accept(name);
        }
        totals.clear();
        totals.putAll(sums);
        long hash = 0;
        for (Map.Entry<Name, Long> total : totals.entrySet()) {
            bytes += Entry.OVERHEAD_BYTES + Texts.bytes(total.getKey().text());
            hash = Digest.mix(Digest.mix(hash, total.getKey().text().hashCode()), total.getValue());
            changed.accept(total.getKey());
        }
        seen.headMap(floor, true).clear();
        context = new Context(floor, hash, seen);
        oldestActive = null;
    }

    private void addUnseen(List<Entry> entries) {
        for (Entry entry : entries) {
            if (!context.covers(entry.dot()) && byDot.putIfAbsent(entry.dot(), entry) == null) {
                byName.computeIfAbsent(entry.name(), name -> new TreeMap<>())
                        .computeIfAbsent(entry.key(), key -> new ArrayList<>(1))
                        .add(entry);
                bytes += entry.heapBytes();
                entriesHash += Digest.mix(entry.dot().hash(), 0);
                changed.accept(entry.name());
                Name counter = entry.name().equals(Counters.REMOVALS) ? Counters.counterOf(entry) : null;
                if (counter != null) {
                    changed.accept(counter);
                }
            }
        }
    }

    private void remove(Dot dot) {
        Entry entry = byDot.remove(dot);
        if (entry == null) {
            return;
        }
        NavigableMap<String, List<Entry>> keys = keys(entry.name());
        List<Entry> concurrent = entries(entry.name(), entry.key());
        concurrent.remove(entry);
        if (concurrent.isEmpty()) {
            keys.remove(entry.key());
        }
        if (keys.isEmpty()) {
            byName.remove(entry.name());
        }
        bytes -= entry.heapBytes();
        entriesHash -= Digest.mix(dot.hash(), 0);
        changed.accept(entry.name());
    }
}
