package io.murmuration.consensus.consul;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import java.util.List;

/**
 * An operation of a transaction of Consul.
 *
 * @param ranges the keys of a verb for a tree
 * @param index the revision that the key must have, for verbs that compare it
 */
public record ConsulStep(
        Verb verb, Bytes key, List<KeyRange> ranges, Bytes value, long flags, long index, String session) {

    /** The flags by which Consul's libraries mark the key of a lock. */
    public static final long LOCK_FLAGS = 0x2ddccbc058a50c18L;

    /** The flags by which they mark the keys of a semaphore. */
    public static final long SEMAPHORE_FLAGS = 0xe0f69a2baa414de0L;

    /** Consul's verbs for keys. The ordinal is in the log: only append. */
    public enum Verb {
        SET,
        CAS,
        LOCK,
        UNLOCK,
        DELETE,
        DELETE_CAS,
        DELETE_TREE,
        GET,
        GET_OR_EMPTY,
        GET_TREE,
        CHECK_SESSION,
        CHECK_INDEX,
        CHECK_NOT_EXISTS;

        public boolean sets() {
            return this == SET || this == CAS || this == LOCK || this == UNLOCK;
        }

        public boolean writes() {
            return sets() || this == DELETE || this == DELETE_CAS || this == DELETE_TREE;
        }

        public boolean isForTree() {
            return this == DELETE_TREE || this == GET_TREE;
        }
    }
}
