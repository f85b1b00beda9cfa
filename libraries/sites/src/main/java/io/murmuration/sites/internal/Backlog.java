package io.murmuration.sites.internal;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.command.Limits;
import io.murmuration.services.catalog.SiteKeys;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * What a copy still lacks. It is written in rounds: a round has all that was known at its start,
 * and of several changes of a key only the last. Not thread-safe.
 */
final class Backlog {

    /** A larger batch would keep this cluster's own writes waiting. */
    private static final int BATCH_BYTES = 256 << 10;

    /** What a key takes beside its bytes. */
    private static final int OVERHEAD_BYTES = 100;

    /** @param size 0 if the key is left out */
    private record Known(int size, long fingerprint) {}

    private final LinkSettings link;
    private final Bytes prefix;

    /** The keys that the site has. */
    private final NavigableMap<Bytes, Known> known = new TreeMap<>();

    private final NavigableMap<Bytes, Bytes> puts = new TreeMap<>();
    private final NavigableSet<Bytes> deletes = new TreeSet<>();

    /** The keys among the puts of which the copy has a longer value. */
    private final Set<Bytes> shrinking = new HashSet<>();

    /** The two parts of a round: what may need room in the store, and what frees some. */
    private final Deque<Op> growing = new ArrayDeque<>();

    private final Deque<Op> freeing = new ArrayDeque<>();

    /** The keys whose changes wait for a later round. */
    private Set<Bytes> held = Set.of();

    /** How many operations of the last batch were of the first part. */
    private int grown;

    private boolean freesFirst;
    private long bytes;
    private int leftOut;

    Backlog(LinkSettings link) {
        this.link = link;
        prefix = SiteKeys.copies(link.site());
    }

    /**
     * Notes a key of the site, if the link names it. One that is too large for a copy is left out.
     *
     * @throws IllegalStateException if the site has more than the settings allow
     */
    void put(Bytes original, Bytes value) {
        if (!Spellings.isNamed(link, original)) {
            return;
        }
        delete(original);
        Bytes key = prefix.concat(original);
        boolean fits = key.size() <= Limits.KEY_BYTES && value.size() <= Limits.VALUE_BYTES;
        int size = fits ? OVERHEAD_BYTES + key.size() + value.size() : 0;
        known.put(original, new Known(size, value.fingerprint()));
        bytes += fits ? size : Limits.KEY_BYTES;
        if (fits) {
            deletes.remove(key);
            puts.put(key, value);
        } else {
            leftOut++;
        }
        if (bytes > link.maxBytes()) {
            throw new IllegalStateException("the wanted keys take more than " + link.maxBytes() + " bytes: raise "
                    + LinkSettings.ROOT + "." + link.site() + ".max-size, or copy less");
        }
    }

    /** Notes that the site no longer has a key. */
    void delete(Bytes original) {
        Bytes key = prefix.concat(original);
        Known gone = known.remove(original);
        if (gone != null && gone.size() == 0) {
            leftOut--;
            bytes -= Limits.KEY_BYTES;
        } else if (gone != null) {
            bytes -= gone.size();
            puts.remove(key);
            deletes.add(key);
        }
    }

    /** Notes a key that the copy has, after all those of the site and before the first round. */
    void present(Bytes key, Bytes value) {
        Bytes wanted = puts.get(key);
        if (wanted == null) {
            deletes.add(key);
        } else if (wanted.size() < value.size()) {
            shrinking.add(key);
        }
        puts.remove(key, value);
    }

    /** Returns whether it knows these entries of the site, and no others in their range. */
    boolean agrees(KeyRange range, List<KeyValue> entries, Set<Bytes> ignored) {
        Map<Bytes, Long> theirs = new HashMap<>();
        entries.stream()
                .filter(entry -> Spellings.isNamed(link, entry.key()) && !ignored.contains(entry.key()))
                .forEach(entry -> theirs.put(entry.key(), entry.value().fingerprint()));
        return theirs.equals(known.tailMap(range.from()).entrySet().stream()
                .takeWhile(entry -> range.contains(entry.getKey()))
                .filter(entry -> !ignored.contains(entry.getKey()))
                .collect(Collectors.toMap(
                        Map.Entry::getKey, entry -> entry.getValue().fingerprint())));
    }

    /** Sets the keys of the site whose changes no round takes for now. */
    void hold(Set<Bytes> originals) {
        held = originals.stream().map(prefix::concat).collect(Collectors.toSet());
    }

    /** Returns whether there are changes for another round. */
    boolean hasNews() {
        return !held.containsAll(puts.keySet()) || !held.containsAll(deletes);
    }

    /**
     * Begins a round. Keys come before others go, so that a service whose instances were replaced
     * never has none. The mark of maintenance follows its instance in the order of keys: it comes
     * before it, and goes after it.
     */
    void beginRound() {
        puts.descendingMap().forEach((key, value) -> {
            if (!held.contains(key)) {
                (shrinking.contains(key) ? freeing : growing).add(Op.put(key, value));
            }
        });
        deletes.stream()
                .filter(key -> !held.contains(key))
                .forEach(key -> freeing.add(new Op.Delete(KeyRange.single(key), false)));
        puts.keySet().retainAll(held);
        deletes.retainAll(held);
        shrinking.retainAll(held);
    }

    /** Takes the next operations of the round. They leave room for one more in a transaction. */
    List<Op> nextBatch() {
        List<Op> batch = new ArrayList<>();
        long size = 0;
        grown = 0;
        while (batch.size() < Limits.OPS - 1 && size < BATCH_BYTES) {
            boolean grows = !freesFirst && !growing.isEmpty();
            Op op = (grows ? growing : freeing).poll();
            if (op == null) {
                break;
            }
            grown += grows ? 1 : 0;
            size += op instanceof Op.Put put
                    ? put.key().size() + put.value().size()
                    : 2L * ((Op.Delete) op).range().from().size();
            batch.add(op);
        }
        freesFirst = false;
        return batch;
    }

    /**
     * Takes back the last batch, for which the store had no room. Returns whether the round can
     * free some: the next batch then does only that.
     */
    boolean takeBack(List<Op> batch) {
        for (int i = batch.size() - 1; i >= 0; i--) {
            (i < grown ? growing : freeing).addFirst(batch.get(i));
        }
        freesFirst = grown > 0 && !freeing.isEmpty();
        return freesFirst;
    }

    /** Returns how much the wanted keys take, as far as they are known. */
    long bytes() {
        return bytes;
    }

    boolean isRoundOver() {
        return growing.isEmpty() && freeing.isEmpty();
    }

    int keys() {
        return known.size() - leftOut;
    }

    int leftOut() {
        return leftOut;
    }
}
