package io.murmuration.membership.member;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Members by name, immutable. A change takes logarithmic time and memory, since the new map shares
 * the rest with the old one. It is a treap whose priorities are hashes of the names.
 */
@SuppressWarnings("JdkObsolete") // A view promises a SortedMap, and no more.
final class MemberMap extends AbstractMap<String, Member> implements SortedMap<String, Member> {

    private record Node(
            Map.Entry<String, Member> entry,
            @Nullable Node left,
            @Nullable Node right) {

        String name() {
            return entry.getKey();
        }

        long priority() {
            long mixed = name().hashCode() * 0x9e3779b97f4a7c15L;
            return (mixed ^ (mixed >>> 31)) * 0xbf58476d1ce4e5b9L;
        }
    }

    private final @Nullable Node root;
    private final int size;

    private MemberMap(@Nullable Node root, int size) {
        this.root = root;
        this.size = size;
    }

    static MemberMap of(Map<String, Member> members) {
        if (members instanceof MemberMap same) {
            return same;
        }
        Node root = null;
        for (Map.Entry<String, Member> each : members.entrySet()) {
            root = put(root, Map.entry(each.getKey(), each.getValue()));
        }
        return new MemberMap(root, members.size());
    }

    MemberMap with(String name, Member member) {
        return new MemberMap(put(root, Map.entry(name, member)), containsKey(name) ? size : size + 1);
    }

    MemberMap without(String name) {
        return containsKey(name) ? new MemberMap(delete(root, name), size - 1) : this;
    }

    private static Node put(@Nullable Node at, Map.Entry<String, Member> entry) {
        if (at == null) {
            return new Node(entry, null, null);
        }
        int order = entry.getKey().compareTo(at.name());
        if (order == 0) {
            return new Node(entry, at.left, at.right);
        }
        Node child = put(order < 0 ? at.left : at.right, entry);
        if (child.priority() <= at.priority()) {
            return order < 0 ? new Node(at.entry, child, at.right) : new Node(at.entry, at.left, child);
        }
        return order < 0
                ? new Node(child.entry, child.left, new Node(at.entry, child.right, at.right))
                : new Node(child.entry, new Node(at.entry, at.left, child.left), child.right);
    }

    private static @Nullable Node delete(@Nullable Node at, String name) {
        if (at == null) {
            return null;
        }
        int order = name.compareTo(at.name());
        if (order == 0) {
            return join(at.left, at.right);
        }
        return order < 0
                ? new Node(at.entry, delete(at.left, name), at.right)
                : new Node(at.entry, at.left, delete(at.right, name));
    }

    private static @Nullable Node join(@Nullable Node low, @Nullable Node high) {
        if (low == null || high == null) {
            return low == null ? high : low;
        }
        return low.priority() >= high.priority()
                ? new Node(low.entry, low.left, join(low.right, high))
                : new Node(high.entry, join(low, high.left), high.right);
    }

    @Override
    public @Nullable Member get(Object name) {
        Node at = root;
        while (at != null) {
            int order = ((String) name).compareTo(at.name());
            if (order == 0) {
                return at.entry.getValue();
            }
            at = order < 0 ? at.left : at.right;
        }
        return null;
    }

    @Override
    public boolean containsKey(Object name) {
        return get(name) != null;
    }

    @Override
    public Set<Map.Entry<String, Member>> entrySet() {
        return new AbstractSet<>() {
            @Override
            public Iterator<Map.Entry<String, Member>> iterator() {
                return new InOrder(root);
            }

            @Override
            public int size() {
                return size;
            }
        };
    }

    @Override
    public @Nullable Comparator<? super String> comparator() {
        return null;
    }

    @Override
    public SortedMap<String, Member> subMap(String from, String to) {
        return copy().subMap(from, to);
    }

    @Override
    public SortedMap<String, Member> headMap(String to) {
        return copy().headMap(to);
    }

    @Override
    public SortedMap<String, Member> tailMap(String from) {
        return copy().tailMap(from);
    }

    @Override
    public String firstKey() {
        return new InOrder(root).next().getKey();
    }

    @Override
    public String lastKey() {
        return copy().lastKey();
    }

    private SortedMap<String, Member> copy() {
        return Collections.unmodifiableSortedMap(new TreeMap<>(this));
    }

    private static final class InOrder implements Iterator<Map.Entry<String, Member>> {

        private final ArrayDeque<Node> path = new ArrayDeque<>();

        InOrder(@Nullable Node root) {
            descend(root);
        }

        private void descend(@Nullable Node from) {
            for (Node at = from; at != null; at = at.left) {
                path.push(at);
            }
        }

        @Override
        public boolean hasNext() {
            return !path.isEmpty();
        }

        @Override
        public Map.Entry<String, Member> next() {
            Node next = path.pop();
            descend(next.right);
            return next.entry;
        }
    }
}
