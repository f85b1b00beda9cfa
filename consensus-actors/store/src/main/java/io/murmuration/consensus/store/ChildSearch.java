package io.murmuration.consensus.store;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.command.Limits;
import io.murmuration.consensus.command.Output;
import io.murmuration.consensus.znode.ZnodeKeys;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Finds the children of a path without visiting the keys below them. A child's own key and the keys
 * below it need not be adjacent ("a", "a-b", "a/c"), so when one is found, the other is looked up.
 */
final class ChildSearch {

    private static final byte SLASH = '/';
    private static final Bytes BELOW = Bytes.of("/");
    private static final Bytes BEHIND = Bytes.of("0"); // the byte after the slash

    private final KeySpace keys;
    private final long asOf;
    private final Bytes top;
    private final Sight sight;
    private final @Nullable KeyRange leftOut;
    private final Output out;
    private int entries;
    private int bytesLeft = Limits.ANSWER_BYTES;

    private ChildSearch(KeySpace keys, long asOf, Bytes path, Sight sight, Output out) {
        this.keys = keys;
        this.asOf = asOf;
        this.top = endsWithSlash(path) ? path : path.concat(BELOW);
        this.sight = sight;
        this.leftOut = sight.leftOutOf(below(path));
        this.out = out;
    }

    /** Returns the range of all keys below a path. */
    static KeyRange below(Bytes path) {
        return KeyRange.prefix(endsWithSlash(path) ? path : path.concat(BELOW));
    }

    private static boolean endsWithSlash(Bytes path) {
        return !path.isEmpty() && path.at(path.size() - 1) == SLASH;
    }

    /** Writes whether some were left out, their number, and each child with its two flags. */
    static void write(KeySpace keys, long asOf, Bytes path, Sight sight, Output out) {
        ChildSearch search = new ChildSearch(keys, asOf, path, sight, out);
        int head = out.size();
        out.flag(false).i4(0);
        boolean more = search.run();
        out.setU1(head, more ? 1 : 0);
        out.setI4(head + 1, search.entries);
    }

    private boolean run() {
        if (!VisibleKeys.isVisible(top)) {
            return false;
        }
        KeyRange all = KeyRange.prefix(top);
        Bytes from = all.from();
        while (true) {
            Bytes key = first(new KeyRange(from, all.to()));
            if (key == null) {
                return false;
            }
            int slash = slashAfter(key, top.size());
            Bytes child = slash < 0 ? key : first(key, slash);
            Bytes end = child.concat(BEHIND);
            boolean written;
            if (slash < 0) {
                written = write(child, true, first(new KeyRange(child.concat(BELOW), end)) != null);
                from = child.concat(Bytes.wrap(new byte[1]));
            } else {
                written = keys.get(child, asOf) != null || write(child, false, true);
                from = end;
            }
            if (!written) {
                return true;
            }
        }
    }

    private boolean write(Bytes child, boolean hasValue, boolean hasChildren) {
        int size = 3 + child.size() - top.size();
        if (entries == Limits.ENTRIES || size > bytesLeft) {
            return false;
        }
        byte[] name = new byte[child.size() - top.size()];
        for (int i = 0; i < name.length; i++) {
            name[i] = child.at(top.size() + i);
        }
        out.key(Bytes.wrap(name)).u1((hasValue ? 1 : 0) | (hasChildren ? 2 : 0));
        entries++;
        bytesLeft -= size;
        return true;
    }

    private @Nullable Bytes first(KeyRange range) {
        Bytes[] found = new Bytes[1];
        keys.scan(range, asOf, false, version -> {
            found[0] = version.key();
            return false;
        });
        if (found[0] != null && leftOut != null && leftOut.contains(found[0])) {
            KeyRange rest = new KeyRange(Objects.requireNonNull(leftOut.to()), range.to());
            return rest.isEmpty() ? null : first(rest);
        }
        return found[0] != null && !sight.showsTree() && ZnodeKeys.isOurs(found[0])
                ? first(new KeyRange(Objects.requireNonNull(ZnodeKeys.ALL.to()), range.to()))
                : found[0];
    }

    private static int slashAfter(Bytes key, int from) {
        for (int i = from; i < key.size(); i++) {
            if (key.at(i) == SLASH) {
                return i;
            }
        }
        return -1;
    }

    private static Bytes first(Bytes key, int length) {
        byte[] start = new byte[length];
        for (int i = 0; i < length; i++) {
            start[i] = key.at(i);
        }
        return Bytes.wrap(start);
    }
}
