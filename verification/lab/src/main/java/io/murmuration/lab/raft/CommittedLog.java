package io.murmuration.lab.raft;

import io.murmuration.consensus.raft.Configuration;
import io.murmuration.consensus.raft.SnapshotMeta;
import io.murmuration.lab.simulation.Violation;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;

/**
 * The entries that the group has committed: each index with the value that the first replica
 * committed there. Later observations are compared with it, each in constant time. No single
 * replica has this knowledge.
 */
final class CommittedLog {

    private long[] terms = new long[1024];
    private long[] hashes = new long[1024];
    private long[] byTerms = new long[1024];
    private long[] states = new long[1024];
    private long last;
    private long applied;
    private final TreeMap<Long, Configuration> configurations = new TreeMap<>();

    /** Starts a group after this snapshot. */
    CommittedLog(SnapshotMeta start) {
        last = start.index();
        applied = last;
        terms[(int) last] = start.term();
        byTerms[(int) last] = start.term();
        states[(int) last] = HashMachine.initial(last).state();
        configurations.put(last, start.configuration());
    }

    long last() {
        return last;
    }

    /** Returns the index up to which the state is known. */
    long applied() {
        return applied;
    }

    long term(long index) {
        return index == 0 ? 0 : terms[(int) index];
    }

    /** Returns the term of the leader that committed the entry. */
    long byTerm(long index) {
        return index == 0 ? 0 : byTerms[(int) index];
    }

    /** Adds the entries up to {@code index}, committed by a leader of {@code byTerm}. */
    void extend(LogMirror log, long index, long byTerm, String who) {
        for (long next = last + 1; next <= index; next++) {
            if (!log.holds(next)) {
                throw new Violation(
                        Invariant.MONOTONE_COMMIT,
                        who + " commits up to " + index + " but does not have entry " + next);
            }
            int at = (int) next;
            if (at == terms.length) {
                terms = Arrays.copyOf(terms, 2 * at);
                hashes = Arrays.copyOf(hashes, 2 * at);
                byTerms = Arrays.copyOf(byTerms, 2 * at);
                states = Arrays.copyOf(states, 2 * at);
            }
            terms[at] = log.term(next);
            hashes[at] = log.hash(next);
            byTerms[at] = byTerm;
        }
        last = index;
    }

    /** Checks that the entries a replica has just committed equal those that others committed. */
    void compare(LogMirror log, long from, long to, String who) {
        for (long index = Math.max(from, log.base() + 1); index <= to; index++) {
            if (!log.holds(index) || log.term(index) != term(index) || log.hash(index) != hashes[(int) index]) {
                throw new Violation(
                        Invariant.COMMITTED_FOR_GOOD,
                        who + " commits " + log.term(index) + "/" + index + ", but committed was " + term(index) + "/"
                                + index);
            }
        }
    }

    /**
     * Checks that the log of a new leader has all entries that leaders of earlier terms committed.
     */
    void requireComplete(LogMirror log, long term, String who) {
        long index = last;
        while (index > 0 && byTerms[(int) index] >= term) {
            index--;
        }
        if (index > log.base() && log.term(index) != term(index)) {
            throw new Violation(
                    Invariant.LEADER_COMPLETENESS,
                    who + " is leader of term " + term + " but lacks " + term(index) + "/" + index
                            + ", committed in term " + byTerms[(int) index]);
        }
    }

    /** Adds or compares the state after an applied entry; returns whether the entry is new. */
    boolean applied(long index, long state, String who) {
        if (index > last) {
            throw new Violation(
                    Invariant.STATE_MACHINE_SAFETY,
                    who + " applies entry " + index + ", but the commit index is " + last);
        }
        if (index == applied + 1) {
            states[(int) index] = state;
            applied = index;
            return true;
        }
        if (index > applied || states[(int) index] != state) {
            throw new Violation(
                    Invariant.STATE_MACHINE_SAFETY,
                    who + " has another state than other replicas after entry " + index);
        }
        return false;
    }

    /** Adds or compares the configuration after an applied change. */
    void configured(long index, Configuration configuration, String who) {
        Configuration known = configurations.putIfAbsent(index, configuration);
        if (known != null && !known.equals(configuration)) {
            throw new Violation(
                    Invariant.STATE_MACHINE_SAFETY,
                    who + " has configuration " + configuration + " after entry " + index + ", others have " + known);
        }
    }

    /** Compares the configuration of a snapshot with the one in force at its index. */
    void checkSnapshot(long index, Configuration configuration, String who) {
        Map.Entry<Long, Configuration> inForce = configurations.floorEntry(index);
        if (inForce != null && !inForce.getValue().equals(configuration)) {
            throw new Violation(
                    Invariant.SNAPSHOT_FITS,
                    who + " has a snapshot with configuration " + configuration + " at " + index + ", in force was "
                            + inForce.getValue());
        }
    }

    /** Returns whether the configuration changes after {@code from} and up to {@code to}. */
    boolean isChangedWithin(long from, long to) {
        Long change = configurations.higherKey(from);
        return change != null && change <= to;
    }

    /** Returns the configuration in force after {@code index}. */
    Configuration configurationAt(long index) {
        Map.Entry<Long, Configuration> inForce = configurations.floorEntry(index);
        return inForce == null ? Configuration.EMPTY : inForce.getValue();
    }

    /** Returns the newest configuration that any replica has applied. */
    Configuration configuration() {
        return configurations.lastEntry().getValue();
    }
}
