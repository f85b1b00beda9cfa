package io.murmuration.consensus.lock;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/** Gives one walk of {@link DeadlockSearch} the blockers in trees, those of each spot only once. */
final class TreeWalk {

    /** How far the walk has come at a spot. */
    private static final class Seen {
        /** The waiters before this ticket were seen. */
        long before;

        /** Seen, but no blockers so far, for example because the waiters had their owner. */
        List<LockEntry> left = new ArrayList<>();
    }

    private final TreeIndex trees;
    private final BooleanSupplier mayGoOn;
    private final TreeMap<TreeSpot, Seen> spots = new TreeMap<>();

    /** @param mayGoOn called for each request that is looked at */
    TreeWalk(TreeIndex trees, BooleanSupplier mayGoOn) {
        this.trees = trees;
        this.mayGoOn = mayGoOn;
    }

    /** Returns the requests that block a waiter, without those that an earlier call returned. */
    List<LockEntry> newBlockers(LockEntry waiter) {
        List<LockEntry> blockers = new ArrayList<>();
        long place = TreeIndex.place(waiter);
        for (TreeSpot spot : TreeSpot.against(waiter)) {
            boolean isNew = !spots.containsKey(spot);
            Seen seen = spots.computeIfAbsent(spot, none -> new Seen());
            Iterable<LockEntry> known = isNew ? trees.holders(spot) : seen.left;
            seen.left = new ArrayList<>();
            for (LockEntry other : known) {
                if (!mayGoOn.getAsBoolean()) {
                    return blockers;
                }
                (blocks(other, waiter) ? blockers : seen.left).add(other);
            }
            addWaiters(spot, seen, waiter, blockers);
            seen.before = Math.max(seen.before, place);
        }
        return blockers;
    }

    private static boolean blocks(LockEntry other, LockEntry waiter) {
        return !other.hasOwnerOf(waiter) && (other.isHeld() || other.ticket() < TreeIndex.place(waiter));
    }

    /**
     * The waiters for one path and mode wait at the same spots, and the newer ones for all that the
     * older ones do, apart from their own locks. So two of different owners stand for all before
     * them. Waiters with an intent have different paths.
     */
    private void addWaiters(TreeSpot spot, Seen seen, LockEntry waiter, List<LockEntry> blockers) {
        boolean hasOnePath = spot.mode() == TreeMode.READ || spot.mode() == TreeMode.WRITE;
        LockEntry newest = null;
        for (LockEntry other : trees.waiters(spot, seen.before, TreeIndex.place(waiter))) {
            if (!mayGoOn.getAsBoolean()) {
                return;
            }
            boolean blocks = blocks(other, waiter);
            (blocks ? blockers : seen.left).add(other);
            if (hasOnePath && blocks && TreeIndex.place(other) == other.ticket()) {
                if (newest != null && !newest.hasOwnerOf(other)) {
                    return;
                }
                newest = other;
            }
        }
    }
}
