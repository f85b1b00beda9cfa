package io.murmuration.consensus.store;

import io.murmuration.consensus.api.KeyRange;
import java.util.ArrayDeque;
import java.util.Iterator;

/**
 * The numbers of keys that remain for readers who page through a range at a past revision. Counting
 * there visits all changes since; with these, only the first page does. The past does not change,
 * so they never become wrong, and they are no part of the replicated state.
 */
final class PageCounts {

    private static final int READERS = 32;

    private record Rest(KeyRange range, long asOf, KeyView.Hiding hiding, long count) {}

    private final ArrayDeque<Rest> rests = new ArrayDeque<>();

    void add(KeyRange range, long asOf, KeyView.Hiding hiding, long count) {
        if (rests.size() == READERS) {
            rests.remove();
        }
        rests.add(new Rest(range, asOf, hiding, count));
    }

    /** Returns and forgets the count of a range; -1 if it is not known. */
    long take(KeyRange range, long asOf, KeyView.Hiding hiding) {
        for (Iterator<Rest> all = rests.iterator(); all.hasNext(); ) {
            Rest rest = all.next();
            if (rest.asOf() == asOf
                    && rest.hiding().equals(hiding)
                    && rest.range().equals(range)) {
                all.remove();
                return rest.count();
            }
        }
        return -1;
    }
}
