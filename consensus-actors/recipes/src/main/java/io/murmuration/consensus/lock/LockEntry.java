package io.murmuration.consensus.lock;

import io.murmuration.consensus.api.Acquire;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.LockMode;
import io.murmuration.consensus.api.LockSpace;
import io.murmuration.consensus.api.LockState;
import io.murmuration.consensus.machine.Applied;
import java.util.List;

/**
 * A lock or election request as its key stores it.
 *
 * @param names all locks of the request; the queue of each has a key with the same content
 * @param priority of a candidate; else 0
 * @param ticket the revision at which the request joined the queue
 * @param permits of a semaphore; else 0
 * @param limit total permits of the semaphore; else 0
 * @param count how often its owner acquired it and has not released it
 * @param token of the grant; 0 while it waits
 * @param session that the request is bound to
 * @param owner who requested within the session
 * @param node name of the requesting node, for people
 * @param sinceLogNanos log time since which it waits or is held
 * @param sinceWallMillis the same by the wall clock of the leader at that time, for people
 * @param holdNanos after which the lock is taken from its holder; 0 = never
 * @param delayNanos for which the queue grants nothing if the session ends while it is held
 * @param value of a candidate. A lock on a tree that may pass waiting requests has the first of
 *     their tickets here. Else empty
 */
public record LockEntry(
        LockSpace space,
        List<String> names,
        int priority,
        long ticket,
        LockState state,
        LockMode mode,
        int permits,
        int limit,
        int count,
        long token,
        long session,
        Bytes owner,
        String node,
        long sinceLogNanos,
        long sinceWallMillis,
        long holdNanos,
        long delayNanos,
        Bytes value) {

    public LockEntry {
        names = List.copyOf(names);
    }

    /**
     * Decodes a key of a queue.
     *
     * @throws IllegalArgumentException if it is not the key of a request, or damaged
     */
    public static LockEntry of(KeyValue entry) {
        return LockCodec.decode(entry);
    }

    static LockEntry waiting(Acquire request, long ticket, Applied at) {
        return new LockEntry(
                request.space(),
                request.names(),
                request.priority(),
                ticket,
                LockState.WAITING,
                request.mode(),
                request.permits(),
                request.limit(),
                1,
                0,
                request.session(),
                request.owner(),
                request.node(),
                at.logNanos(),
                at.wallMillis(),
                request.holdNanos(),
                request.delayNanos(),
                request.value());
    }

    LockEntry granted(long grant, Applied at) {
        return new LockEntry(
                space,
                names,
                priority,
                ticket,
                LockState.HELD,
                mode,
                permits,
                limit,
                count,
                grant,
                session,
                owner,
                node,
                at.logNanos(),
                at.wallMillis(),
                holdNanos,
                delayNanos,
                value);
    }

    LockEntry withCount(int newCount) {
        return with(newCount, delayNanos, value);
    }

    LockEntry withValue(Bytes newValue) {
        return with(count, delayNanos, newValue);
    }

    /** Returns this request with the longer of both delays, and with the value of the other. */
    LockEntry withOptionsOf(Acquire again) {
        return with(
                count, Math.max(delayNanos, again.delayNanos()), again.value().isEmpty() ? value : again.value());
    }

    private LockEntry with(int newCount, long newDelayNanos, Bytes newValue) {
        return new LockEntry(
                space,
                names,
                priority,
                ticket,
                state,
                mode,
                permits,
                limit,
                newCount,
                token,
                session,
                owner,
                node,
                sinceLogNanos,
                sinceWallMillis,
                holdNanos,
                newDelayNanos,
                newValue);
    }

    public boolean isHeld() {
        return state == LockState.HELD;
    }

    /** Says whether both requests have one owner, so that they do not exclude each other. */
    boolean hasOwnerOf(LockEntry other) {
        return session == other.session && owner.equals(other.owner);
    }

    /** Says whether this is the same request, so that it can be acquired once more. */
    boolean isSameAs(Acquire request) {
        return names.equals(request.names())
                && mode == request.mode()
                && permits == request.permits()
                && limit == request.limit()
                && priority == request.priority();
    }

    /**
     * Returns the log time at which the lock is taken from its holder; {@link Long#MAX_VALUE} =
     * never.
     */
    public long dueNanos() {
        return isHeld() && holdNanos > 0 ? sinceLogNanos + holdNanos : Long.MAX_VALUE;
    }

    /** Returns the key of this request in one of its queues. */
    Bytes keyIn(Bytes queue) {
        return new LockKey(space, names.get(0), priority, ticket).in(queue);
    }

    /**
     * Returns the name of the holder for messages. Rejected commands store it: see
     * {@link CoordinationException}.
     */
    String holder() {
        return (node.isEmpty() ? "session " + Long.toHexString(session) : node) + " under token " + token;
    }
}
