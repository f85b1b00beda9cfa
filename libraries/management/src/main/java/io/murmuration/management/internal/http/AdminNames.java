package io.murmuration.management.internal.http;

import io.murmuration.consensus.rights.Area;
import java.util.List;

/** The names that the rights to administration and to ZooKeeper's port can have. */
public final class AdminNames {

    private static final List<String> ALL = List.of("raft", "members", "store", "sessions");

    private AdminNames() {}

    /**
     * Refuses such a right if it does not exist.
     *
     * @param what the word for an area
     * @param name within that area; empty for all
     * @throws IllegalArgumentException with the names that exist
     */
    public static void check(String what, String name) {
        if (what.equalsIgnoreCase(Area.ZOOKEEPER.word()) && !name.isEmpty()) {
            throw new IllegalArgumentException(
                    "the right zookeeper has no names: leave out " + name + ", and protect znodes with access lists");
        }
        if (what.equalsIgnoreCase(Area.ADMIN.word()) && !name.isEmpty() && !ALL.contains(name)) {
            throw new IllegalArgumentException("there is no right to admin " + name + ": choose one of "
                    + String.join(", ", ALL) + ", or leave the name out for all of them");
        }
    }
}
