package io.murmuration.consensus.lock;

import io.murmuration.consensus.api.LockMode;

/** What a lock on a tree takes at one path: itself at its own, and an intent at each above it. */
enum TreeMode {
    INTENT_TO_READ,
    INTENT_TO_WRITE,
    READ,
    WRITE;

    /** @param isOwn whether the path is that of the request; else it is above it */
    static TreeMode of(LockMode mode, boolean isOwn) {
        if (mode == LockMode.EXCLUSIVE) {
            return isOwn ? WRITE : INTENT_TO_WRITE;
        }
        return isOwn ? READ : INTENT_TO_READ;
    }

    /** Says whether two owners cannot have these modes at one path. */
    boolean excludes(TreeMode other) {
        return switch (this) {
            case INTENT_TO_READ -> other == WRITE;
            case INTENT_TO_WRITE -> other == READ || other == WRITE;
            case READ -> other == INTENT_TO_WRITE || other == WRITE;
            case WRITE -> true;
        };
    }
}
