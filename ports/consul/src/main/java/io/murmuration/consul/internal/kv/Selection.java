package io.murmuration.consul.internal.kv;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * The keys that a request is about.
 *
 * @param root what stands before them in the store: nothing, or the prefix of a site's copy
 */
record Selection(Bytes root, Bytes key, boolean isPrefix) {
    /** The keys of the toolkit, in order. */
    private static final List<Bytes> HIDDEN = List.of(Bytes.of("/_"), Bytes.of("murmuration/"));

    boolean isHidden() {
        return HIDDEN.stream().anyMatch(key::startsWith);
    }

    /** Returns their ranges in the store, in order, without the hidden keys. */
    List<KeyRange> ranges() {
        if (isHidden()) {
            return List.of();
        } else if (!isPrefix) {
            return List.of(KeyRange.single(root.concat(key)));
        }
        List<KeyRange> ranges = new ArrayList<>();
        Bytes from = root.concat(key);
        for (Bytes hidden : HIDDEN) {
            if (hidden.startsWith(key)) {
                ranges.add(new KeyRange(from, root.concat(hidden)));
                from = Objects.requireNonNull(
                        KeyRange.prefix(root.concat(hidden)).to());
            }
        }
        ranges.add(new KeyRange(from, KeyRange.prefix(root.concat(key)).to()));
        return List.copyOf(ranges);
    }
}
