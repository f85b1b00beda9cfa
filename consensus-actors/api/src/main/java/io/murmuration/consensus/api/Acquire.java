package io.murmuration.consensus.api;

import java.util.List;

/**
 * Requests a lock, a shared lock, permits of a semaphore, several locks at once, or leadership of
 * an election. Times are log time, so wall clocks do not matter.
 *
 * @param names in ascending order of their bytes, without duplicates, each of 1 to 256 bytes
 *     without {@code #} and control characters. Only exclusive locks can be requested several at
 *     once, at most 64: all of them are granted, or none
 * @param permits of a semaphore, 1 to {@code limit}; else 0
 * @param limit total permits of the semaphore, the same in every request for it; else 0
 * @param session or lease that the request is bound to, while it waits and while it holds
 * @param owner who requests within the session, at most 64 bytes. A further request of the same
 *     owner is granted at once if it holds the lock (reentrant). The longer delay then counts, a
 *     value replaces the earlier one, and another hold limit is refused
 * @param node name shown to people, at most 256 bytes
 * @param priority of a candidate, 0 to 255, the highest first; 0 for a lock
 * @param value of a candidate, visible to all who watch the election, at most 64 KiB; empty for a
 *     lock
 * @param waits whether the request joins the queue if it cannot be granted at once; else it changes
 *     nothing
 * @param holdNanos after which a granted lock is taken from its holder; 0 = never
 * @param delayNanos for which the lock is granted to no other request after the session of its
 *     holder ended; 0 = no delay
 */
public record Acquire(
        LockSpace space,
        List<String> names,
        LockMode mode,
        int permits,
        int limit,
        long session,
        Bytes owner,
        String node,
        int priority,
        Bytes value,
        boolean waits,
        long holdNanos,
        long delayNanos) {

    public Acquire {
        names = List.copyOf(names);
    }

    /** Requests an exclusive lock, and waits for it. */
    public static Acquire exclusive(String name, long session, Bytes owner) {
        return locks(List.of(name), LockMode.EXCLUSIVE, session, owner);
    }

    /** Requests a shared lock, and waits for it. */
    public static Acquire shared(String name, long session, Bytes owner) {
        return locks(List.of(name), LockMode.SHARED, session, owner);
    }

    /**
     * Requests several exclusive locks, all or none, and waits for them.
     *
     * @param names in any order
     */
    public static Acquire all(List<String> names, long session, Bytes owner) {
        List<String> sorted =
                names.stream().map(Bytes::of).sorted().map(Bytes::utf8).toList();
        return locks(sorted, LockMode.EXCLUSIVE, session, owner);
    }

    /** Requests permits of a semaphore, and waits for them. */
    public static Acquire permits(String name, int permits, int limit, long session, Bytes owner) {
        return locks(List.of(name), LockMode.PERMITS, session, owner).withPermits(permits, limit);
    }

    /**
     * Requests a lock on a path and all paths below it, and waits for it.
     *
     * @param path 1 to 16 parts with slashes between them, at most 255 bytes
     * @param mode shared to read, or exclusive to write
     */
    public static Acquire tree(String path, LockMode mode, long session, Bytes owner) {
        return new Acquire(LockSpace.TREES, List.of(path), mode, 0, 0, session, owner, "", 0, Bytes.EMPTY, true, 0, 0);
    }

    /** Joins an election as a candidate, and waits for leadership. */
    public static Acquire candidate(String election, int priority, Bytes value, long session, Bytes owner) {
        return new Acquire(
                LockSpace.ELECTIONS,
                List.of(election),
                LockMode.EXCLUSIVE,
                0,
                0,
                session,
                owner,
                "",
                priority,
                value,
                true,
                0,
                0);
    }

    private static Acquire locks(List<String> names, LockMode mode, long session, Bytes owner) {
        return new Acquire(LockSpace.LOCKS, names, mode, 0, 0, session, owner, "", 0, Bytes.EMPTY, true, 0, 0);
    }

    private Acquire withPermits(int count, int total) {
        return new Acquire(
                space, names, mode, count, total, session, owner, node, priority, value, waits, holdNanos, delayNanos);
    }

    /** Returns the same request with this node name. */
    public Acquire from(String name) {
        return new Acquire(
                space,
                names,
                mode,
                permits,
                limit,
                session,
                owner,
                name,
                priority,
                value,
                waits,
                holdNanos,
                delayNanos);
    }

    /** Returns the same request with this hold limit. */
    public Acquire heldFor(long nanos) {
        return new Acquire(
                space, names, mode, permits, limit, session, owner, node, priority, value, waits, nanos, delayNanos);
    }

    /** Returns the same request with a delay after the session of the holder ended. */
    public Acquire delayedBy(long nanos) {
        return new Acquire(
                space, names, mode, permits, limit, session, owner, node, priority, value, waits, holdNanos, nanos);
    }

    /** Returns the same request without waiting. */
    public Acquire atOnce() {
        return new Acquire(
                space,
                names,
                mode,
                permits,
                limit,
                session,
                owner,
                node,
                priority,
                value,
                false,
                holdNanos,
                delayNanos);
    }
}
