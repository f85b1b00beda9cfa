package io.murmuration.sites.internal;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.command.Limits;
import io.murmuration.services.catalog.SiteKeys;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What a copy still lacks. It is written in rounds: a round has all that was known at its start,
 * and of several changes of a key only the last. Not thread-safe.
 */
final class Backlog {

    /** A larger batch would keep this cluster's own writes waiting. */
    private static final int BATCH_BYTES = 256 << 10;

    /** What a key takes beside its bytes. */
    private static final int OVERHEAD_BYTES = 100;

    private final LinkSettings link;
    private final Bytes prefix;

    /** The bytes of each key that the site has; 0 if it is left out. */
    private final Map<Bytes, Integer> sizes = new HashMap<>();

    private final NavigableMap<Bytes, Bytes> puts = new TreeMap<>();
    private final NavigableSet<Bytes> deletes = new TreeSet<>();
    private final Deque<Op> round = new ArrayDeque<>();
    private long bytes;
    private int leftOut;

    Backlog(LinkSettings link) {
        this.link = link;
        prefix = SiteKeys.copies(link.site());
    }

    /**
     * Notes a key of the site. One that is too large for a copy is left out.
     *
     * @throws IllegalStateException if the site has more than the settings allow
     */
    void put(Bytes original, Bytes value) {
        delete(original);
        Bytes key = prefix.concat(original);
        boolean fits = key.size() <= Limits.KEY_BYTES && value.size() <= Limits.VALUE_BYTES;
        int size = fits ? OVERHEAD_BYTES + key.size() + value.size() : 0;
        sizes.put(key, size);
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
        Integer size = sizes.remove(key);
        if (size != null && size == 0) {
            leftOut--;
            bytes -= Limits.KEY_BYTES;
        } else if (size != null) {
            bytes -= size;
            puts.remove(key);
            deletes.add(key);
        }
    }

    /** Notes a key that the copy has, after all those of the site and before the first round. */
    void present(Bytes key, Bytes value) {
        if (!puts.containsKey(key)) {
            deletes.add(key);
        }
        puts.remove(key, value);
    }

    /** Returns whether there are changes for another round. */
    boolean hasNews() {
        return !puts.isEmpty() || !deletes.isEmpty();
    }

    /**
     * Begins a round. Keys come before others go, so that a service whose instances were replaced
     * never has none. The mark of maintenance follows its instance in the order of keys: it comes
     * before it, and goes after it.
     */
    void beginRound() {
        puts.descendingMap().forEach((key, value) -> round.add(Op.put(key, value)));
        deletes.forEach(key -> round.add(new Op.Delete(KeyRange.single(key), false)));
        puts.clear();
        deletes.clear();
    }

    /** Takes the next operations of the round. They leave room for one more in a transaction. */
    List<Op> nextBatch() {
        List<Op> batch = new ArrayList<>();
        long size = 0;
        while (!round.isEmpty() && batch.size() < Limits.OPS - 1 && size < BATCH_BYTES) {
            Op op = round.remove();
            size += op instanceof Op.Put put
                    ? put.key().size() + put.value().size()
                    : 2L * ((Op.Delete) op).range().from().size();
            batch.add(op);
        }
        return batch;
    }

    boolean isRoundOver() {
        return round.isEmpty();
    }

    int keys() {
        return sizes.size() - leftOut;
    }

    int leftOut() {
        return leftOut;
    }
}
