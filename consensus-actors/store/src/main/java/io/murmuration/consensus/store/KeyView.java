package io.murmuration.consensus.store;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.rights.RightsKeys;
import io.murmuration.consensus.znode.ZnodeKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The keys as a request sees them: without the hidden ones, and with the changes that it is going
 * to make. So a transaction knows its whole response before it changes anything.
 */
final class KeyView {

    /** Keys of the store, or one entry that is going to be put. */
    private record Part(KeyRange range, @Nullable Version entry) {}

    /** What a view leaves out of a range, and whether it leaves out ZooKeeper's tree too. */
    record Hiding(KeyRange keys, boolean tree) {}

    private final KeySpace keys;
    private final Sight sight;
    private final boolean hidesReserved;

    /** Disjoint, by their first keys. Those without an entry are deletions. */
    private @Nullable TreeMap<Bytes, Part> planned;

    private KeyView(KeySpace keys, Sight sight, boolean hidesReserved) {
        this.keys = keys;
        this.sight = sight;
        this.hidesReserved = hidesReserved;
    }

    /** Returns the view of the {@link VisibleKeys} that are in this sight. */
    static KeyView of(KeySpace keys, Sight sight) {
        return new KeyView(keys, sight, false);
    }

    /** Returns the view whose ranges leave out reserved keys, unless they begin at one. */
    static KeyView withoutReserved(KeySpace keys, Sight sight) {
        return new KeyView(keys, sight, true);
    }

    /** Shows an entry from now on. No other planned change may concern its key. */
    void planPut(KeyValue entry) {
        plan(new Part(KeyRange.single(entry.key()), Version.of(entry)));
    }

    /** Leaves out the keys of a range from now on. It may contain no planned put. */
    void planDelete(KeyRange range) {
        parts(range, KeySpace.NOW).forEach(this::plan);
    }

    private void plan(Part change) {
        if (planned == null) {
            planned = new TreeMap<>();
        }
        planned.put(change.range().from(), change);
    }

    /** As {@link KeySpace#scan}. */
    boolean scan(KeyRange range, long asOf, boolean descending, TreeNode.Visitor<Version> visitor) {
        List<Part> parts = parts(range, asOf);
        for (int i = 0; i < parts.size(); i++) {
            if (!scan(parts.get(descending ? parts.size() - 1 - i : i), asOf, descending, visitor)) {
                return false;
            }
        }
        return true;
    }

    private boolean scan(Part part, long asOf, boolean descending, TreeNode.Visitor<Version> visitor) {
        Version entry = part.entry();
        if (entry != null) {
            return visitor.visit(entry);
        } else if (part.range().isSingle()) {
            Version version = keys.get(part.range().from(), asOf);
            return version == null || visitor.visit(version);
        }
        return keys.scan(part.range(), asOf, descending, visitor);
    }

    /** Returns the number of keys in a range, without visiting each. */
    long count(KeyRange range, long asOf) {
        long count = asOf == KeySpace.NOW ? -1 : keys.pageCounts().take(range, asOf, hidingOf(range));
        if (count >= 0) {
            return count;
        }
        count = 0;
        for (Part part : parts(range, asOf)) {
            count += part.entry() == null ? keys.count(part.range(), asOf) : 1;
        }
        return count;
    }

    /** Notes how many keys a range had behind {@code last}, for the query of the next page. */
    void noteRest(KeyRange range, Bytes last, long asOf, long count) {
        Bytes next = KeyRange.single(last).to();
        if (asOf != KeySpace.NOW && next != null) {
            KeyRange rest = new KeyRange(next, range.to());
            keys.pageCounts().add(rest, asOf, hidingOf(rest), count);
        }
    }

    private Hiding hidingOf(KeyRange range) {
        KeyRange leftOut = hidesReserved && !TxnValidation.RESERVED.contains(range.from())
                ? TxnValidation.RESERVED
                : sight.leftOutOf(range);
        return new Hiding(leftOut == null ? RightsKeys.ALL : leftOut, !sight.showsTree());
    }

    /** Returns what is seen of a range, in order. */
    private List<Part> parts(KeyRange range, long asOf) {
        Hiding hiding = hidingOf(range);
        KeyRange hidden = hiding.keys();
        List<Part> parts = new ArrayList<>(2);
        add(before(range, hidden.from()), asOf, parts);
        KeyRange rest = from(range, hidden.to());
        if (hiding.tree()) {
            // The tree is within the reserved keys, and behind users, roles and copies.
            add(before(rest, ZnodeKeys.ALL.from()), asOf, parts);
            rest = from(rest, ZnodeKeys.ALL.to());
        }
        add(rest, asOf, parts);
        return parts;
    }

    private void add(KeyRange range, long asOf, List<Part> parts) {
        KeyRange rest = range;
        if (planned != null && asOf == KeySpace.NOW && !range.isEmpty()) {
            Bytes first = planned.floorKey(range.from());
            for (Part change :
                    planned.tailMap(first == null ? range.from() : first).values()) {
                addStored(before(rest, change.range().from()), parts);
                if (change.entry() != null && rest.contains(change.range().from())) {
                    parts.add(change);
                }
                rest = from(rest, change.range().to());
                if (rest.isEmpty()) {
                    break;
                }
            }
        }
        addStored(rest, parts);
    }

    private static void addStored(KeyRange range, List<Part> parts) {
        if (!range.isEmpty()) {
            parts.add(new Part(range, null));
        }
    }

    private static KeyRange before(KeyRange range, Bytes end) {
        Bytes to = range.to();
        return to != null && to.compareTo(end) <= 0 ? range : new KeyRange(range.from(), end);
    }

    /** @param start null = behind all keys */
    private static KeyRange from(KeyRange range, @Nullable Bytes start) {
        if (start == null) {
            return new KeyRange(range.from(), range.from());
        }
        return range.from().compareTo(start) >= 0 ? range : new KeyRange(start, range.to());
    }
}
