package io.murmuration.consensus.store;

import io.murmuration.consensus.api.Bytes;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A node of a {@link Tree}. A leaf has values, which know their keys. An inner node has children
 * and, for each except the first, the least key that it may hold. Both count their live values, so
 * deleted ones are neither counted nor visited one by one.
 */
final class TreeNode<V extends Tree.Keyed> {

    static final int WIDTH = 64;

    private static final Bytes[] NO_KEYS = {};

    /** Epoch in which the node was created, and in which it may be modified. */
    final long epoch;

    private final Bytes[] keys;
    final Object[] slots;
    private final boolean leaf;
    private int count;

    /** One bit for each slot of a leaf. */
    private long alive;

    /** Live values below an inner node. Each change of a leaf updates it in all nodes above. */
    private int liveBelow;

    private TreeNode(long epoch, boolean leaf, Bytes[] keys, Object[] slots) {
        this.epoch = epoch;
        this.leaf = leaf;
        this.keys = keys;
        this.slots = slots;
    }

    static <V extends Tree.Keyed> TreeNode<V> leaf(long epoch) {
        return new TreeNode<>(epoch, true, NO_KEYS, new Object[WIDTH]);
    }

    static <V extends Tree.Keyed> TreeNode<V> above(TreeNode<V> child, long epoch) {
        TreeNode<V> node = new TreeNode<>(epoch, false, new Bytes[WIDTH], new Object[WIDTH]);
        node.slots[0] = child;
        node.keys[0] = Bytes.EMPTY;
        node.count = 1;
        node.liveBelow = child.live();
        return node;
    }

    TreeNode<V> copy(long changed) {
        TreeNode<V> copy = new TreeNode<>(changed, leaf, leaf ? NO_KEYS : keys.clone(), slots.clone());
        copy.count = count;
        copy.alive = alive;
        copy.liveBelow = liveBelow;
        return copy;
    }

    boolean isLeaf() {
        return leaf;
    }

    int count() {
        return count;
    }

    boolean isFull() {
        return count == WIDTH;
    }

    /** Returns how many live values this node and the nodes below it have. */
    int live() {
        return leaf ? Long.bitCount(alive) : liveBelow;
    }

    boolean isLive(int place) {
        return (alive & (1L << place)) != 0;
    }

    @SuppressWarnings("unchecked") // only insert and setValue fill leaves
    V value(int place) {
        return (V) slots[place];
    }

    @SuppressWarnings("unchecked") // inner nodes contain only nodes of this tree
    TreeNode<V> child(int place) {
        return (TreeNode<V>) slots[place];
    }

    void setValue(int place, V value) {
        slots[place] = value;
    }

    void setLive(int place, boolean live) {
        alive = live ? alive | (1L << place) : alive & ~(1L << place);
    }

    void setChild(int place, TreeNode<V> child) {
        slots[place] = child;
    }

    void addLiveBelow(int more) {
        liveBelow += more;
    }

    /**
     * Returns the slot of the key in a leaf; if it is absent, -1 minus the slot where it belongs.
     */
    int find(Bytes key) {
        if (count == 0 || value(count - 1).compareKey(key) < 0) {
            return -1 - count; // keys often come in order, and those of a snapshot always
        }
        int low = 0;
        int high = count - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int order = value(middle).compareKey(key);
            if (order == 0) {
                return middle;
            } else if (order < 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return -1 - low;
    }

    /** Returns how many values of a leaf have a smaller key; null is behind all keys. */
    private int before(@Nullable Bytes key) {
        int found = key == null ? count : find(key);
        return found < 0 ? -1 - found : found;
    }

    private Bytes keyAt(int place) {
        return leaf ? value(place).key() : keys[place];
    }

    /** Copies slots, with their keys if they have any. */
    private void copy(int from, TreeNode<V> target, int to, int length) {
        System.arraycopy(slots, from, target.slots, to, length);
        if (!leaf) {
            System.arraycopy(keys, from, target.keys, to, length);
        }
    }

    /** Returns the child whose range contains the key. */
    int childFor(Bytes key) {
        if (count > 1 && keys[count - 1].compareTo(key) <= 0) {
            return count - 1;
        }
        int low = 1;
        int high = count - 2;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            if (keys[middle].compareTo(key) <= 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return low - 1;
    }

    void insert(int place, Bytes key, Object slot) {
        copy(place, this, place + 1, count - place);
        if (!leaf) {
            keys[place] = key;
        }
        slots[place] = slot;
        alive += alive & ~first(place); // shifts the following bits by one; the new slot is not live
        count++;
    }

    void remove(int place) {
        copy(place + 1, this, place, count - place - 1);
        alive = (alive & first(place)) | ((alive >>> 1) & ~first(place));
        shrinkTo(count - 1);
    }

    /**
     * Splits a full child. If the new key belongs at its end, nearly all keys stay in the left
     * half, so that keys inserted in order fill their nodes.
     */
    void splitChild(int place, Bytes growing) {
        TreeNode<V> left = child(place);
        boolean atEnd = left.keyAt(left.count - 1).compareTo(growing) < 0;
        int cut = atEnd ? left.count - 1 : left.count / 2;
        TreeNode<V> right =
                new TreeNode<>(left.epoch, left.leaf, left.leaf ? NO_KEYS : new Bytes[WIDTH], new Object[WIDTH]);
        right.count = left.count - cut;
        left.copy(cut, right, 0, right.count);
        right.alive = left.alive >>> cut;
        right.liveBelow = left.leaf ? 0 : right.liveBefore(right.count);
        left.liveBelow -= right.liveBelow;
        left.shrinkTo(cut);
        insert(place + 1, right.keyAt(0), right);
    }

    /**
     * Appends the child after {@code place} to the one at {@code place}, which must be modifiable.
     */
    void mergeChildren(int place) {
        TreeNode<V> left = child(place);
        TreeNode<V> right = child(place + 1);
        right.copy(0, left, left.count, right.count);
        if (!right.leaf) {
            left.keys[left.count] = keys[place + 1];
        }
        left.alive |= right.alive << left.count;
        left.liveBelow += right.liveBelow;
        left.count += right.count;
        remove(place + 1);
    }

    private void shrinkTo(int smaller) {
        if (!leaf) {
            Arrays.fill(keys, smaller, count, null);
        }
        Arrays.fill(slots, smaller, count, null);
        alive &= first(smaller);
        count = smaller;
    }

    /** Returns a mask of the first {@code places} bits. */
    private static long first(int places) {
        return places == WIDTH ? -1 : (1L << places) - 1;
    }

    private int liveBefore(int place) {
        if (leaf) {
            return Long.bitCount(alive & first(place));
        }
        int live = 0;
        for (int i = 0; i < place; i++) {
            live += child(i).live();
        }
        return live;
    }

    /** Returns how many live values have a smaller key. */
    int liveBefore(Bytes key) {
        int live = 0;
        TreeNode<V> at = this;
        while (!at.leaf) {
            int place = at.childFor(key);
            live += at.liveBefore(place);
            at = at.child(place);
        }
        return live + at.liveBefore(at.before(key));
    }

    /** Returns the leaf that contains the key if any does. */
    TreeNode<V> leafOf(Bytes key) {
        TreeNode<V> at = this;
        while (!at.leaf) {
            at = at.child(at.childFor(key));
        }
        return at;
    }

    /**
     * Visits values in ascending order: all, or only live ones. Returns false if the visitor
     * stopped.
     */
    boolean ascend(Bytes from, @Nullable Bytes to, boolean all, Visitor<V> visitor) {
        if (!leaf) {
            for (int i = childFor(from); i < count; i++) {
                if (i > 0 && to != null && keys[i].compareTo(to) >= 0) {
                    return true;
                }
                if ((all || child(i).live() > 0) && !child(i).ascend(from, to, all, visitor)) {
                    return false;
                }
            }
            return true;
        }
        int end = before(to);
        for (int i = before(from); i < end; i++) {
            if ((all || isLive(i)) && !visitor.visit(value(i))) {
                return false;
            }
        }
        return true;
    }

    /** As {@link #ascend}, in descending order. */
    boolean descend(Bytes from, @Nullable Bytes to, boolean all, Visitor<V> visitor) {
        if (!leaf) {
            for (int i = to == null ? count - 1 : childFor(to); i >= 0; i--) {
                if ((all || child(i).live() > 0) && !child(i).descend(from, to, all, visitor)) {
                    return false;
                }
                if (i > 0 && keys[i].compareTo(from) <= 0) {
                    return true;
                }
            }
            return true;
        }
        int start = before(from);
        for (int i = before(to) - 1; i >= start; i--) {
            if ((all || isLive(i)) && !visitor.visit(value(i))) {
                return false;
            }
        }
        return true;
    }

    /** Receives values in the order of their keys. */
    @FunctionalInterface
    interface Visitor<V> {

        /** Returns whether to continue. */
        boolean visit(V value);
    }
}
