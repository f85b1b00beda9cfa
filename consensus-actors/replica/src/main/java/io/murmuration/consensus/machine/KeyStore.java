package io.murmuration.consensus.machine;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The keys of a store, as those commands see them that keep their state in keys. */
public interface KeyStore {

    /** Returns the newest revision. Changes made now belong to the next one. */
    long revision();

    /** Takes consecutive numbers for the items of one command, and returns the first. */
    long numberItems(int count);

    /** Says whether this session or lease is open. */
    boolean isLive(long session);

    /**
     * Checks that the store has room.
     *
     * @throws CoordinationException if it has not
     */
    void reserve(int keys, long bytes);

    @Nullable
    KeyValue get(Bytes key);

    /**
     * Visits the existing keys of a range in order until the visitor returns false. Returns whether
     * it visited all. The visitor changes no keys.
     */
    boolean scan(KeyRange range, Predicate<KeyValue> visitor);

    /** Returns the last existing key of a range. */
    @Nullable
    KeyValue last(KeyRange range);

    /** Returns the first existing key of a range. */
    default @Nullable KeyValue first(KeyRange range) {
        KeyValue[] first = {null};
        scan(range, entry -> {
            first[0] = entry;
            return false;
        });
        return first[0];
    }

    /** Returns the existing keys of a range in order, as a copy that allows changing them. */
    default List<KeyValue> all(KeyRange range) {
        List<KeyValue> all = new ArrayList<>();
        scan(range, all::add);
        return all;
    }

    /** Returns the number of existing keys in a range, without visiting each. */
    long count(KeyRange range);

    /**
     * Returns the bytes of the items of a queue as its capacity counts them, without visiting each.
     *
     * @param queue the beginning of its keys
     */
    long queueBytes(Bytes queue);

    /** Returns the keys that are bound to a session. The set must not be changed or kept. */
    SortedSet<Bytes> boundTo(long session);

    /** Sets a key. A key changes at most once in a revision. */
    void put(Bytes key, Bytes value, long session);

    /** Deletes a key, if it exists. */
    void delete(Bytes key);
}
