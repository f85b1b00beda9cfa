package io.murmuration.consensus.internal.worker;

import io.murmuration.consensus.api.Bytes;

/** Names of workers and of their elections. */
public final class WorkerNames {

    /** First character of the toolkit's own elections. Applications cannot use it. */
    public static final char OWN = '_';

    private static final int LONGEST = 200;
    private static final int SLOT_DIGITS = 4;

    private WorkerNames() {}

    public static String check(String name) {
        int size = Bytes.of(name).size();
        boolean fit = size >= 1
                && size <= LONGEST
                && name.chars().noneMatch(letter -> letter == '#' || Character.isISOControl(letter));
        if (!fit) {
            throw new IllegalArgumentException("the name of a worker must have 1 to " + LONGEST
                    + " bytes without # and control characters, not '" + name + "'");
        }
        return name;
    }

    /** Returns the election of a worker that runs once in the cluster. */
    public static String singleton(String worker) {
        return OWN + "singleton/" + worker;
    }

    /** Returns the election of the nodes that may run slots of a worker. */
    static String members(String worker) {
        return OWN + "sharded/" + worker;
    }

    /** Returns how the names of the elections of a worker's slots begin. */
    public static String slots(String worker) {
        return OWN + "slot/" + worker + "/";
    }

    /**
     * Returns the slot to which an election belongs; -1 if it is not one of this worker's. The
     * elections of worker {@code a/b} begin like those of {@code a}.
     */
    static int slotOf(String worker, String election) {
        String start = slots(worker);
        String slot = election.startsWith(start) ? election.substring(start.length()) : "";
        boolean isNumber =
                !slot.isEmpty() && slot.length() <= SLOT_DIGITS && slot.chars().allMatch(Character::isDigit);
        return isNumber ? Integer.parseInt(slot) : -1;
    }
}
