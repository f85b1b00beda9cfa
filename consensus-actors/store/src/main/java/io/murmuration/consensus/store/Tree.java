package io.murmuration.consensus.store;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.store.TreeNode.Visitor;
import org.jspecify.annotations.Nullable;

/**
 * An ordered map that can be frozen at no cost. It is a B+tree that copies nodes older than the
 * last freeze before it changes them, and changes younger nodes in place.
 *
 * <p>A value is put as live or not. Live values are counted without visiting them, and found
 * quickly among any number of others.
 *
 * <p>A {@link View} may be read by another thread if it is published safely, for example by a
 * message: its nodes are never changed again.
 */
final class Tree<V extends Tree.Keyed> {

    /** A value of a tree. */
    interface Keyed {

        Bytes key();

        /** Compares its key with another one, as unsigned bytes. */
        default int compareKey(Bytes other) {
            return key().compareTo(other);
        }
    }

    private static final int SPARSE = TreeNode.WIDTH / 4;
    private static final int FITTING = TreeNode.WIDTH * 3 / 4;

    private long epoch;
    private TreeNode<V> root = TreeNode.leaf(0);
    private int size;

    /** Leaf and slot of the last lookup, so that a following change need not search again. */
    private TreeNode<V> soughtIn = root;

    private int soughtAt;
    private @Nullable Bytes sought;

    /** The content of a tree when it was frozen. */
    record View<V extends Keyed>(TreeNode<V> root, int size) {

        @Nullable
        V get(Bytes key) {
            TreeNode<V> leaf = root.leafOf(key);
            int place = leaf.find(key);
            return place < 0 ? null : leaf.value(place);
        }

        boolean ascend(Bytes from, Visitor<V> visitor) {
            return root.ascend(from, null, true, visitor);
        }
    }

    int size() {
        return size;
    }

    int live() {
        return root.live();
    }

    /** Returns how many live values are in a range, which must not be empty. */
    int live(Bytes from, @Nullable Bytes to) {
        return (to == null ? root.live() : root.liveBefore(to)) - root.liveBefore(from);
    }

    @Nullable
    V get(Bytes key) {
        if (!isSought(key)) {
            soughtIn = root.leafOf(key);
            soughtAt = soughtIn.find(key);
            sought = key;
        }
        return soughtAt < 0 ? null : soughtIn.value(soughtAt);
    }

    private boolean isSought(Bytes key) {
        Bytes last = sought;
        return last != null && last.equals(key);
    }

    boolean ascend(Bytes from, @Nullable Bytes to, boolean all, Visitor<V> visitor) {
        return root.ascend(from, to, all, visitor);
    }

    boolean descend(Bytes from, @Nullable Bytes to, boolean all, Visitor<V> visitor) {
        return root.descend(from, to, all, visitor);
    }

    View<V> freeze() {
        epoch++;
        return new View<>(root, size);
    }

    /** Sets a live value, whose key is {@code key}. */
    void put(Bytes key, V value) {
        put(key, value, true);
    }

    void put(Bytes key, V value, boolean live) {
        if (isSought(key) && soughtIn.epoch == epoch && soughtAt >= 0 && soughtIn.isLive(soughtAt) == live) {
            soughtIn.setValue(soughtAt, value);
        } else {
            putBelowRoot(key, value, live);
        }
        sought = null;
    }

    private void putBelowRoot(Bytes key, V value, boolean live) {
        root = owned(root);
        if (root.isFull()) {
            TreeNode<V> top = TreeNode.above(root, epoch);
            top.splitChild(0, key);
            root = top;
        }
        putBelow(root, key, value, live);
    }

    private void putBelow(TreeNode<V> node, Bytes key, V value, boolean live) {
        if (node.isLeaf()) {
            putInto(node, key, value, live);
            return;
        }
        int place = node.childFor(key);
        TreeNode<V> child = ownedChild(node, place);
        if (child.isFull()) {
            node.splitChild(place, key);
            child = node.child(node.childFor(key));
        }
        int before = child.live();
        putBelow(child, key, value, live);
        node.addLiveBelow(child.live() - before);
    }

    private void putInto(TreeNode<V> leaf, Bytes key, V value, boolean live) {
        int place = leaf.find(key);
        if (place >= 0) {
            leaf.setValue(place, value);
        } else {
            place = -1 - place;
            leaf.insert(place, key, value);
            size++;
        }
        leaf.setLive(place, live);
    }

    /** Removes an existing key. */
    void remove(Bytes key) {
        sought = null;
        root = owned(root);
        removeBelow(root, key);
        while (!root.isLeaf() && root.count() <= 1) {
            root = root.count() == 0 ? TreeNode.leaf(epoch) : root.child(0);
        }
        size--;
    }

    private void removeBelow(TreeNode<V> node, Bytes key) {
        if (node.isLeaf()) {
            node.remove(node.find(key));
            return;
        }
        int place = node.childFor(key);
        TreeNode<V> child = ownedChild(node, place);
        int before = child.live();
        removeBelow(child, key);
        node.addLiveBelow(child.live() - before);
        if (child.count() == 0) {
            node.remove(place);
        } else if (child.count() < SPARSE) {
            mergeAround(node, place);
        }
    }

    private void mergeAround(TreeNode<V> node, int place) {
        int count = node.child(place).count();
        if (place + 1 < node.count() && count + node.child(place + 1).count() <= FITTING) {
            node.mergeChildren(place);
        } else if (place > 0 && count + node.child(place - 1).count() <= FITTING) {
            ownedChild(node, place - 1);
            node.mergeChildren(place - 1);
        }
    }

    private TreeNode<V> ownedChild(TreeNode<V> owner, int place) {
        TreeNode<V> child = owned(owner.child(place));
        owner.setChild(place, child);
        return child;
    }

    private TreeNode<V> owned(TreeNode<V> node) {
        return node.epoch == epoch ? node : node.copy(epoch);
    }
}
