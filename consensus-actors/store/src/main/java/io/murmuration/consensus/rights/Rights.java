package io.murmuration.consensus.rights;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Permission;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The ranges that a user may read and write. Permissions add up: two adjacent ranges allow what one
 * over both would.
 *
 * <p>Many applications get a right to all keys. That must not make them administrators, or let them
 * take the locks of others. So some ranges are separate: a permission counts there only if it lies
 * within them as a whole. For writes these are the toolkit's own keys, for reads those of
 * administration.
 *
 * <p>The keys below {@code /_} are read by a right to all keys, or by one that lies among them. A
 * right to {@code /} reads ranges that span them, and the store leaves them out.
 */
public final class Rights {

    /**
     * Locks, elections, configuration and the like. A delete of a wide range leaves them out, so it
     * needs no right to them.
     */
    private static final KeyRange RECIPES = KeyRange.prefix(Bytes.of("/_"));

    /** These, and the settings of the autopilot. */
    private static final List<KeyRange> SEPARATE_WRITES = List.of(RECIPES, KeyRange.prefix(Bytes.of("murmuration/")));

    /** Administration, and users and roles. */
    private static final KeyRange ADMINISTRATION = KeyRange.prefix(Bytes.of("/_a"));

    private static final List<KeyRange> SEPARATE_READS = List.of(ADMINISTRATION);
    private static final List<KeyRange> SEPARATE_SHOWN = List.of(ADMINISTRATION, RECIPES);

    /** All keys that can exist. Clients of etcd name them so. */
    private static final KeyRange EVERY_KEY = new KeyRange(Bytes.wrap(new byte[1]), null);

    /** Allows everything. */
    public static final Rights ALL = new Rights(List.of(), true);

    /** Allows nothing. */
    public static final Rights NONE = new Rights(List.of(), false);

    private final boolean all;
    private final List<KeyRange> reads;

    /** The same without the toolkit's keys that permissions only span. */
    private final List<KeyRange> shown;

    private final List<KeyRange> writes;

    private Rights(List<Permission> permissions, boolean all) {
        this.all = all;
        List<Permission> reading = permissions.stream().filter(Permission::read).toList();
        reads = merged(reading, SEPARATE_READS);
        shown = covers(reads, EVERY_KEY, SEPARATE_READS) ? reads : merged(reading, SEPARATE_SHOWN);
        writes = merged(permissions.stream().filter(Permission::write).toList(), SEPARATE_WRITES);
    }

    /** Returns the rights that these permissions give together. */
    public static Rights of(List<Permission> permissions) {
        return new Rights(permissions, false);
    }

    /** Returns disjoint ranges in order, with a gap between any two. */
    private static List<KeyRange> merged(List<Permission> permissions, List<KeyRange> separate) {
        List<KeyRange> pieces = new ArrayList<>();
        for (Permission each : permissions) {
            for (KeyRange piece : pieces(each.range(), separate)) {
                pieces.addAll(without(RightsKeys.ALL, piece));
            }
        }
        pieces.sort(Comparator.comparing(KeyRange::from));
        List<KeyRange> merged = new ArrayList<>();
        for (KeyRange next : pieces) {
            KeyRange last = merged.isEmpty() ? null : merged.get(merged.size() - 1);
            if (last != null && !endsBefore(last, next.from())) {
                merged.set(merged.size() - 1, new KeyRange(last.from(), later(last.to(), next.to())));
            } else {
                merged.add(next);
            }
        }
        return List.copyOf(merged);
    }

    private static boolean endsBefore(KeyRange range, Bytes key) {
        Bytes to = range.to();
        return to != null && to.compareTo(key) < 0;
    }

    private static @Nullable Bytes later(@Nullable Bytes one, @Nullable Bytes other) {
        return one == null || other == null ? null : one.compareTo(other) > 0 ? one : other;
    }

    /** Returns the parts of a range beside the separate ones, up to the first that it lies in. */
    private static List<KeyRange> pieces(KeyRange range, List<KeyRange> separate) {
        List<KeyRange> pieces = List.of(range);
        for (KeyRange each : separate) {
            if (isWithin(each, range)) {
                return pieces;
            }
            List<KeyRange> rest = new ArrayList<>();
            pieces.forEach(piece -> rest.addAll(without(each, piece)));
            pieces = rest;
        }
        return pieces;
    }

    private static boolean isWithin(KeyRange outer, KeyRange inner) {
        Bytes end = outer.to();
        Bytes to = inner.to();
        return outer.from().compareTo(inner.from()) <= 0 && (end == null || (to != null && to.compareTo(end) <= 0));
    }

    /** Returns the parts of a range before and after a hole, as far as they are not empty. */
    private static List<KeyRange> without(KeyRange hole, KeyRange range) {
        Bytes to = range.to();
        Bytes end = hole.to();
        Bytes before = to == null || to.compareTo(hole.from()) > 0 ? hole.from() : to;
        List<KeyRange> parts = new ArrayList<>();
        parts.add(new KeyRange(range.from(), before));
        if (end != null) {
            parts.add(new KeyRange(range.from().compareTo(end) > 0 ? range.from() : end, to));
        }
        parts.removeIf(KeyRange::isEmpty);
        return parts;
    }

    /** Says whether a range has keys of the toolkit, which a right to all of it may leave out. */
    static boolean touchesOwnKeys(KeyRange range) {
        return !without(RECIPES, range).equals(List.of(range));
    }

    /** Says whether there is nothing that the user may do. */
    boolean isNothing() {
        return !all && reads.isEmpty() && writes.isEmpty();
    }

    /** Says whether the user may read this range. See {@link #seesAll} for what it gets. */
    public boolean mayRead(KeyRange wanted) {
        return RECIPES.contains(wanted.from()) ? seesAll(wanted) : spans(wanted);
    }

    /** Says whether the user gets all keys of a range, also those of the toolkit. */
    public boolean seesAll(KeyRange wanted) {
        return covers(shown, wanted, SEPARATE_READS);
    }

    /** Says whether the user's permissions to read span a range, whatever keys it has. */
    boolean spans(KeyRange wanted) {
        return covers(reads, wanted, SEPARATE_READS);
    }

    /** Says whether the user may set and delete all of these keys. */
    public boolean mayWrite(KeyRange wanted) {
        return covers(writes, wanted, List.of(RECIPES));
    }

    private boolean covers(List<KeyRange> allowed, KeyRange wanted, List<KeyRange> separate) {
        return all
                || wanted.isEmpty()
                || pieces(wanted, separate).stream()
                        .allMatch(piece -> allowed.stream().anyMatch(range -> isWithin(range, piece)));
    }
}
