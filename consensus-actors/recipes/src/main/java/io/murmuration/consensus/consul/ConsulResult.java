package io.murmuration.consensus.consul;

import java.util.List;

/**
 * The outcome of a {@link ConsulRequest}.
 *
 * @param entries that the steps have set or read; none if one has failed
 * @param failures if there are any, nothing has changed
 */
public record ConsulResult(List<ConsulEntry> entries, List<Failure> failures) {

    static final ConsulResult DONE = new ConsulResult(List.of(), List.of());

    /** The ordinal is on the wire: only append. */
    public enum Cause {
        NO_KEY,
        KEY_EXISTS,
        OTHER_INDEX,
        OTHER_SESSION,
        NO_SESSION,
        DELAYED,
        /** See {@link ConsulRequest.Steps#asOf}. */
        OVERTAKEN,
        /** The node of a new session has no lease. */
        NO_AGENT
    }

    /**
     * Why a step has failed.
     *
     * @param actual the index or the session that the key has in place of the expected one
     */
    public record Failure(int step, Cause cause, String actual) {}

    static ConsulResult failed(List<Failure> failures) {
        return new ConsulResult(List.of(), failures);
    }
}
