package io.murmuration.management.internal.http;

import io.murmuration.consensus.internal.worker.WorkerNames;
import io.murmuration.consensus.lock.LockEntry;
import io.murmuration.consensus.worker.WorkerLocation;
import java.util.Optional;

/**
 * The place of a worker or a slot that is kept for an actor which has outlived its node.
 *
 * @param lease whose end frees the place
 */
record OutlivedPlace(String node, long lease) {

    /** How the names of all elections of singletons begin. */
    static final String SINGLETONS = WorkerNames.singleton("");

    /** Returns the place that a candidate keeps; empty for an ordinary one. */
    static Optional<OutlivedPlace> of(LockEntry candidate) {
        String election = candidate.names().get(0);
        boolean keeps = candidate.isHeld()
                && candidate.priority() == WorkerLocation.STAND_IN
                && (election.startsWith(SINGLETONS) || election.startsWith(SlotPlaces.ELECTIONS));
        return keeps ? Optional.of(new OutlivedPlace(candidate.node(), candidate.session())) : Optional.empty();
    }
}
