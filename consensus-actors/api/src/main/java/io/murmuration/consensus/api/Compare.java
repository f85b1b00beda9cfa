package io.murmuration.consensus.api;

/**
 * A condition of a {@link Txn}. It holds if it holds for every key that exists in the range. If
 * none exists, version, revisions and session count as 0, and no condition on the value holds, as
 * in etcd. In a group below feature level 3, every condition over a range of several keys holds if
 * none exists.
 *
 * @param number compared with, unless the target is the value
 * @param value compared with, if the target is the value; else empty
 */
public record Compare(KeyRange range, Target target, Relation relation, long number, Bytes value) {

    /** The property of a key that is compared. The ordinal is on the wire: only append. */
    public enum Target {
        VERSION,
        CREATE_REVISION,
        MOD_REVISION,
        VALUE,
        SESSION,
        /**
         * Whether a lock or leadership is held under the token {@code number}. The range is the
         * single key of the queue, without {@code #} and ticket, and the relation is EQUAL.
         */
        HOLDS
    }

    /** How the actual value relates to the given one. The ordinal is on the wire: only append. */
    public enum Relation {
        EQUAL,
        NOT_EQUAL,
        LESS,
        GREATER
    }

    /** The key does not exist. */
    public static Compare absent(Bytes key) {
        return number(key, Target.VERSION, Relation.EQUAL, 0);
    }

    /** The key exists. */
    public static Compare present(Bytes key) {
        return number(key, Target.VERSION, Relation.GREATER, 0);
    }

    /** The key was last modified at this revision: the usual condition of a compare-and-set. */
    public static Compare unchangedSince(Bytes key, long modRevision) {
        return number(key, Target.MOD_REVISION, Relation.EQUAL, modRevision);
    }

    public static Compare valueIs(Bytes key, Bytes value) {
        return new Compare(KeyRange.single(key), Target.VALUE, Relation.EQUAL, 0, value);
    }

    /**
     * The lock, shared lock or permit is held under this token. Shared locks and permits that were
     * granted by one commit have the same token, and it is held until the last of them is released.
     * To check a single one, require that the key of its request is {@link #present}.
     */
    public static Compare holds(String lock, long token) {
        return holds(LockSpace.LOCKS, lock, token);
    }

    /** The same for a lock on a tree, which was requested for exactly this path. */
    public static Compare holdsTree(String path, long token) {
        return holds(LockSpace.TREES, path, token);
    }

    /** The candidate that won the election with this token, its epoch, is still the leader. */
    public static Compare leads(String election, long token) {
        return holds(LockSpace.ELECTIONS, election, token);
    }

    private static Compare holds(LockSpace space, String name, long token) {
        return number(space.queue(name), Target.HOLDS, Relation.EQUAL, token);
    }

    public static Compare number(Bytes key, Target target, Relation relation, long number) {
        return new Compare(KeyRange.single(key), target, relation, number, Bytes.EMPTY);
    }
}
