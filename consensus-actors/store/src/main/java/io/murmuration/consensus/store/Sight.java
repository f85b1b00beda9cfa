package io.murmuration.consensus.store;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.rights.Rights;
import org.jspecify.annotations.Nullable;

/**
 * Which of the toolkit's keys a caller gets from the ranges that it may read.
 *
 * @param showsTree whether it gets the keys of ZooKeeper's tree
 */
record Sight(boolean showsTree, Rights rights) {

    /** That of a node. */
    static final Sight ALL = new Sight(true, Rights.ALL);

    static final Sight WITHOUT_TREE = new Sight(false, Rights.ALL);

    /**
     * Returns the toolkit's keys that are left out of a range, here or in the copy of a site; null
     * if there are none. A range that begins among them is refused instead.
     */
    @Nullable
    KeyRange leftOutOf(KeyRange range) {
        KeyRange reserved = TxnValidation.RESERVED;
        Bytes to = range.to();
        boolean passesBy = !reserved.contains(range.from())
                && (range.from().compareTo(reserved.from()) > 0 || (to != null && to.compareTo(reserved.from()) <= 0));
        if (passesBy || rights.seesAll(range)) {
            return null;
        }
        return reserved.contains(range.from()) ? SiteCommand.reservedOfCopy(range) : reserved;
    }
}
