package io.murmuration.consensus.group;

import io.murmuration.consensus.raft.LogStoreException;

/**
 * Why a replica has stopped for good.
 *
 * @param why what went wrong
 * @param advice what the operator can do; empty if {@code why} says it already
 * @param keepsState whether the state in the heap is sound, which may be all that is left
 */
record StopReason(String why, String advice, boolean keepsState) {

    /**
     * Only for a wrong state. A failed disk may hold the only good copy, so it gets no such advice.
     */
    private static final String JOIN_ANEW =
            "; if a majority of the group still runs, restart this node with an empty data directory: it joins as a"
                    + " new replica";

    StopReason(String why, String advice) {
        this(why, advice, false);
    }

    static StopReason ofLog(String why) {
        return new StopReason("its log failed: " + why, "", true);
    }

    /** The Raft core threw an exception. */
    static StopReason ofCore(RuntimeException broken) {
        return broken instanceof LogStoreException
                ? ofLog(String.valueOf(broken.getMessage()))
                : new StopReason("its log or its Raft core is in an invalid state: " + broken, "; restart its node");
    }

    /** A turn threw an exception, most likely from the state machine, or amid a snapshot. */
    static StopReason ofTurn(long applying, RuntimeException broken) {
        if (broken instanceof Envelope.NewerReleaseException) {
            return new StopReason("it cannot apply entry " + applying + " or a later one: " + broken.getMessage(), "");
        }
        return broken instanceof LogStoreException
                ? new StopReason(ofCore(broken).why(), "")
                : new StopReason("applying entry " + applying + " or a later one failed: " + broken, JOIN_ANEW);
    }

    static StopReason diverged(GroupState.Divergence divergence) {
        return new StopReason(
                "its state differs from the leader's since entry " + divergence.index() + " or earlier", JOIN_ANEW);
    }
}
