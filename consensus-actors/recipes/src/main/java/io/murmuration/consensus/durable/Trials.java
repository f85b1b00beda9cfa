package io.murmuration.consensus.durable;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Keeps apart the items that are on trial at one node, in all its slots and types. If the process
 * ends, each of them has failed. So the more often one has failed, the fewer others are tried
 * beside it, and in its last two tries none that has failed before.
 *
 * <p>Pure and single-threaded; times are those of the wall clock.
 */
public final class Trials {

    /** A trial that takes longer leaves its room to others: an actor may never return. */
    static final long PATIENCE_MILLIS = 3_600_000;

    private static final int ROOM = 64;

    private record Share(int room, long sinceMillis) {}

    private final Map<Object, Share> open = new LinkedHashMap<>();

    /**
     * Begins a trial, or returns false if it has to wait.
     *
     * @param trial any object that stands for it
     * @param failures of its item; at least 1
     */
    public boolean begin(Object trial, int failures, long nowMillis) {
        open.values().removeIf(share -> Math.abs(nowMillis - share.sinceMillis()) >= PATIENCE_MILLIS);
        int room = switch (failures) {
            case 1 -> 1;
            case 2 -> ROOM / 8;
            default -> ROOM;
        };
        if (open.values().stream().mapToInt(Share::room).sum() + room > ROOM) {
            return false;
        }
        open.put(trial, new Share(room, nowMillis));
        return true;
    }

    public void end(Object trial) {
        open.remove(trial);
    }
}
