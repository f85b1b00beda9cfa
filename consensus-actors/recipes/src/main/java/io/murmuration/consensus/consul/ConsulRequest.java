package io.murmuration.consensus.consul;

import io.murmuration.consensus.api.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What Consul's port asks of {@link ConsulTable}. */
public sealed interface ConsulRequest {

    /** Says whether it may change the store. */
    default boolean writes() {
        return true;
    }

    /**
     * Creates a session.
     *
     * @param id a UUID
     * @param lease with which it ends; 0 = none
     * @param checks for its node to read, with whose lease it ends too; null if it has none
     */
    record Open(
            String id,
            ConsulSession session,
            long lease,
            @Nullable Bytes checks) implements ConsulRequest {}

    /** Ends a session, if there is one. */
    record End(String id) implements ConsulRequest {}

    /**
     * Runs all steps at one revision, or none.
     *
     * @param asOf a revision at which the client still waited. A lock that has changed later is
     *     neither granted nor released, as the client may have given this request up
     */
    record Steps(List<ConsulStep> steps, long asOf) implements ConsulRequest {

        @Override
        public boolean writes() {
            return steps.stream().anyMatch(step -> step.verb().writes());
        }
    }
}
