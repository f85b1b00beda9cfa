package io.murmuration.consensus.durable;

import io.murmuration.consensus.api.Bytes;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Keeps apart the items that are on trial at one node, in all its slots and types. If the process
 * ends, each of them has failed. So the more often one has failed, the fewer others are tried
 * beside it, and in its last two tries none that has failed before.
 *
 * <p>It also remembers the failures that this process has stored in advance and not taken back, as
 * in an outage. The process has survived those, so they do not count when it meets the item again.
 *
 * <p>Pure, and shared by the threads of all slots; times are those of the wall clock.
 */
public final class Trials {

    /** A trial that takes longer leaves its room to others: an actor may never return. */
    static final long PATIENCE_MILLIS = 3_600_000;

    private static final int ROOM = 64;

    private record Share(int room, long sinceMillis) {}

    /** The oldest are forgotten beyond that, and count as failures. */
    private static final int MOST_ADVANCES = 10_000;

    /** An item may cost a process its slot in ways that nobody sees, so there is an end. */
    private static final int MOST_SURVIVED = 20;

    /** @param before the progress of an item without the failure in advance */
    private record Advance(Pending.Progress before, int times) {}

    private record Key(String type, String id, Bytes name) {

        Key(Target entity, Item item) {
            this(entity.type(), entity.id(), item.name());
        }
    }

    private final Map<Object, Share> open = new LinkedHashMap<>();

    private final Map<Key, Advance> advances = new LinkedHashMap<>();

    /**
     * Begins a trial, or returns false if it has to wait.
     *
     * @param trial any object that stands for it
     * @param failures of its item; at least 1
     */
    synchronized boolean begin(Object trial, int failures, long nowMillis) {
        if (!hasRoom(failures, nowMillis)) {
            return false;
        }
        open.put(trial, new Share(room(failures), nowMillis));
        return true;
    }

    synchronized boolean hasRoom(int failures, long nowMillis) {
        open.values().removeIf(share -> Math.abs(nowMillis - share.sinceMillis()) >= PATIENCE_MILLIS);
        return open.values().stream().mapToInt(Share::room).sum() + room(failures) <= ROOM;
    }

    private static int room(int failures) {
        return failures >= Item.TRIED_ALONE ? ROOM : failures == 1 ? 1 : ROOM / 8;
    }

    synchronized void end(Object trial) {
        open.remove(trial);
    }

    /** This process is about to store a failure of an item in advance. */
    synchronized void advance(Target entity, Item item) {
        Key key = new Key(entity, item);
        Advance last = advances.remove(key);
        advances.put(key, new Advance(item.value().progress(), last == null ? 1 : last.times() + 1));
        if (advances.size() > MOST_ADVANCES) {
            advances.remove(advances.keySet().iterator().next());
        }
    }

    /** What the store has about an item is true. */
    synchronized void settle(Target entity, Item item) {
        if (!advances.isEmpty()) {
            advances.remove(new Key(entity, item));
        }
    }

    /** Returns a stored item without the failure that this process has survived. */
    synchronized Item corrected(Target entity, Item item) {
        Advance own = advances.isEmpty() ? null : advances.get(new Key(entity, item));
        Pending.Progress stored = item.value().progress();
        return own != null
                        && own.times() <= MOST_SURVIVED
                        && own.before().tickMillis() == stored.tickMillis()
                        && own.before().failures() < stored.failures()
                ? item.withFailures(stored.failures() - 1)
                : item;
    }
}
