package io.murmuration.lab.actors;

import io.murmuration.consensus.worker.LeadershipValidity;

/** One run of a slot on a node, from its start until its actors have ended. */
final class Run {

    final int slot;
    final long token;
    final LeadershipValidity validity;
    private final Store.Session session;
    boolean isStopping;
    boolean isOverdue;
    boolean isHalted;
    boolean hasHandled;

    Run(Store.Request request, LeadershipValidity validity) {
        this.validity = validity;
        slot = request.election;
        token = request.token;
        session = request.session;
    }

    boolean isValid() {
        return validity.isValid(session.node.local(session.validUntilNanos), session.node.nowNanos());
    }

    /** Returns the time that its actors have to stop. */
    long stopNanos() {
        long left = isValid() ? session.validUntilNanos - session.node.cluster.nowNanos() : 0;
        return left <= ActorsPlan.MARGIN_NANOS ? left : ActorsPlan.DEADLINE_NANOS;
    }
}
