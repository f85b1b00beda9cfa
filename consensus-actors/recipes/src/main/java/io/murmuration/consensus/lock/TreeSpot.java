package io.murmuration.consensus.lock;

import java.util.ArrayList;
import java.util.List;

/**
 * A mode at a path of a tree. The path is the first {@code length} characters of {@code text}, so
 * the spots of a request share its name. Spots are told apart by {@link #compareTo}.
 */
record TreeSpot(String text, int length, TreeMode mode) implements Comparable<TreeSpot> {

    private static final List<TreeMode> MODES = List.of(TreeMode.values());

    /** Returns what a request takes, from the top of its tree down to its path. */
    static List<TreeSpot> of(LockEntry request) {
        String path = request.names().get(0);
        List<TreeSpot> spots = new ArrayList<>();
        for (int slash = path.indexOf('/'); slash >= 0; slash = path.indexOf('/', slash + 1)) {
            spots.add(new TreeSpot(path, slash, TreeMode.of(request.mode(), false)));
        }
        spots.add(new TreeSpot(path, path.length(), TreeMode.of(request.mode(), true)));
        return spots;
    }

    /** Returns the spots at which other owners are in the way of a request. */
    static List<TreeSpot> against(LockEntry request) {
        List<TreeSpot> spots = new ArrayList<>();
        for (TreeSpot own : of(request)) {
            for (TreeMode other : MODES) {
                if (own.mode.excludes(other)) {
                    spots.add(new TreeSpot(own.text, own.length, other));
                }
            }
        }
        return spots;
    }

    /** Returns the spots of all modes at a path. */
    static List<TreeSpot> at(String path) {
        return MODES.stream()
                .map(mode -> new TreeSpot(path, path.length(), mode))
                .toList();
    }

    @Override
    public int compareTo(TreeSpot other) {
        int order = Integer.compare(length, other.length);
        order = order != 0 ? order : mode.compareTo(other.mode);
        // The paths of one tree begin alike.
        for (int i = length - 1; order == 0 && i >= 0; i--) {
            order = Character.compare(text.charAt(i), other.text.charAt(i));
        }
        return order;
    }
}
