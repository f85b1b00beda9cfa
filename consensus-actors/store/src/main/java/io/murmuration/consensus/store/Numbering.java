package io.murmuration.consensus.store;

import io.murmuration.consensus.machine.FeatureLevel;
import io.murmuration.consensus.queue.QueueKey;

/**
 * Where the ids of new generators and the numbers of items of queues come from. A store that began
 * at the clock ({@link FeatureLevel#CLOCK_NUMBERS}) stores both. Others derive them from the
 * revision.
 *
 * @param start the id after which new generators begin; 0 if the store did not begin at the clock
 * @param item the last number of an item. A multiple of the clock would exceed 2^53, so items are
 *     counted
 */
record Numbering(long start, long item) {

    static final Numbering BY_REVISION = new Numbering(0, 0);

    boolean isStored() {
        return start != 0;
    }

    /**
     * Returns the id after which a new generator begins. Earlier releases added a step to the
     * revision with each restore.
     */
    long beforeFirstId(long revision) {
        return isStored() ? start : revision - revision % RecoveryOffsets.STEP;
    }

    /** Returns the number after which the items of the next revision begin. */
    long lastItem(long revision) {
        return isStored() ? item : (revision + 1) * QueueKey.ITEMS_OF_REVISION - 1;
    }

    Numbering afterItems(int count) {
        return isStored() ? new Numbering(start, item + count) : this;
    }
}
