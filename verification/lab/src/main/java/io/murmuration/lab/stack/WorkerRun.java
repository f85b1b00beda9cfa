package io.murmuration.lab.stack;

import io.murmuration.consensus.worker.LeadershipValidity;

/**
 * A run of the worker: an actor that processes one message after the other, each after the
 * product's check of its leadership, and sometimes acts by itself.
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

    /** Processes a message. */
    void take(WorkerMessage workerMessage) {
        if (ended) {
            cluster.tally().add(Count.LETTERS_LOST);
        } else if (mayAct()) {
            cluster.oracle().workers().takes(this, workerMessage);
        } else {
            cluster.tally().add(Count.LETTERS_TURNED_AWAY);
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

    /** Returns how long its session is certainly valid, by its own clock. */
    long leftNanos() {
        return client.core().validUntil(session) - client.localNanos();
    }

    long token() {
        return token;
    }

    @Override
    public String toString() {
        return "run under token " + token + " at " + client;
    }
}
