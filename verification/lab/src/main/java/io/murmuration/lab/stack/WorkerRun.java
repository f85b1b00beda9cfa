package io.murmuration.lab.stack;

import io.murmuration.consensus.worker.LeadershipValidity;

/**
 * A run of the worker, which acts again and again, each time after the product's check of its
 * leadership.
 */
final class WorkerRun {

    private final StackCluster cluster;
    private final StackClient client;
    private final LeadershipValidity leadershipValidity;
    private final long session;
    private final long token;
    private boolean ended;

    WorkerRun(
            StackCluster cluster, StackClient client, long token, long session, LeadershipValidity leadershipValidity) {
        this.cluster = cluster;
        this.client = client;
        this.token = token;
        this.session = session;
        this.leadershipValidity = leadershipValidity;
    }

    /** Returns whether it may act now, which every leader must check before acting. */
    boolean mayAct() {
        return leadershipValidity.isValid(client.core().validUntil(session), client.localNanos());
    }

    /** Acts by itself from now on, until it ends. */
    void work(long everyNanos) {
        if (!ended) {
            if (mayAct()) {
                cluster.oracle().workers().acts(this);
            }
            client.later(everyNanos, () -> work(everyNanos));
        }
    }

    /** Ends the run; returns false if it has already ended. */
    boolean end() {
        boolean first = !ended;
        ended = true;
        return first;
    }

    boolean hasEnded() {
        return ended;
    }

    /** Returns whether its process is running and not paused. */
    boolean isAwake() {
        return client.isAwake();
    }

    long token() {
        return token;
    }

    @Override
    public String toString() {
        return "run under token " + token + " at " + client;
    }
}
