package io.murmuration.lab.raft;

import io.murmuration.lab.simulation.Violation;
import java.util.HashMap;
import java.util.Map;

/** The leader and the votes of every term, across all restarts of all replicas. */
final class Terms {

    private static final int REPLICAS = 64;

    private final Map<Long, Integer> leaders = new HashMap<>();
    private final Map<Long, Long> votes = new HashMap<>();

    /** Records the leader of a term; returns whether it is new. */
    boolean leads(int replica, long term) {
        Integer known = leaders.putIfAbsent(term, replica);
        if (known != null && known != replica) {
            throw new Violation(
                    Invariant.ELECTION_SAFETY,
                    "r" + (replica + 1) + " and r" + (known + 1) + " are both leader of term " + term);
        }
        return known == null;
    }

    /** Records a vote that a replica sends, or counts for itself. */
    void votes(int replica, long term, long candidate) {
        Long known = votes.putIfAbsent(term * REPLICAS + replica, candidate);
        if (known != null && known != candidate) {
            throw new Violation(
                    Invariant.SINGLE_VOTE,
                    "r" + (replica + 1) + " votes for r" + candidate + " in term " + term
                            + ", but has already voted for r" + known);
        }
    }

    /** Returns whether a replica has voted for this candidate. */
    boolean voted(int replica, long term, long candidate) {
        Long known = votes.get(term * REPLICAS + replica);
        return known != null && known == candidate;
    }
}
