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
            for (Iterable<LockEntry> others : List.of(known, trees.waiters(spot, seen.before, place))) {
                for (LockEntry other : others) {
                    if (!mayGoOn.getAsBoolean()) {
                        return blockers;
                    }
                    boolean blocks = !other.hasOwnerOf(waiter) && (other.isHeld() || other.ticket() < place);
                    (blocks ? blockers : seen.left).add(other);
                }
            }
            seen.before = Math.max(seen.before, place);
        }
        return blockers;
    }
}
