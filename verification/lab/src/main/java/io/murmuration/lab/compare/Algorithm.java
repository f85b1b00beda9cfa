package io.murmuration.lab.compare;

import static io.murmuration.lab.compare.ModelFault.CLOCK_JUMP;
import static io.murmuration.lab.compare.ModelFault.CRASH;
import static io.murmuration.lab.compare.ModelFault.LIE;
import static io.murmuration.lab.compare.ModelFault.PAUSE;
import static io.murmuration.lab.compare.ModelFault.STOP;

import io.murmuration.lab.algorithms.Bully;
import io.murmuration.lab.algorithms.FastPaxos;
import io.murmuration.lab.algorithms.LeaseRegister;
import io.murmuration.lab.algorithms.MultiPaxos;
import io.murmuration.lab.algorithms.Paxos;
import io.murmuration.lab.algorithms.Pbft;
import io.murmuration.lab.algorithms.RaftAdapter;
import io.murmuration.lab.algorithms.RaftCommit;
import io.murmuration.lab.algorithms.RaftLock;
import io.murmuration.lab.algorithms.Redlock;
import io.murmuration.lab.algorithms.Ring;
import io.murmuration.lab.algorithms.TwoPhaseCommit;
import io.murmuration.lab.model.Node;
import java.util.Locale;

/** The models, with the faults that their papers allow. */
public enum Algorithm {
    RAFT(Problem.CONSENSUS),
    PAXOS(Problem.CONSENSUS),
    MULTI_PAXOS(Problem.CONSENSUS),
    FAST_PAXOS(Problem.CONSENSUS),
    PBFT(Problem.CONSENSUS),
    RAFT_ELECTION(Problem.ELECTION),
    BULLY(Problem.ELECTION),
    RING(Problem.ELECTION),
    LEASE(Problem.ELECTION),
    RAFT_LOCK(Problem.LOCK),
    REDLOCK(Problem.LOCK),
    REDLOCK_FENCED(Problem.LOCK),
    RAFT_COMMIT(Problem.COMMIT),
    TWO_PHASE_COMMIT(Problem.COMMIT);

    private final Problem problem;

    Algorithm(Problem problem) {
        this.problem = problem;
    }

    public Problem problem() {
        return problem;
    }

    /** Returns its name on the command line. */
    public String title() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns the number of replicas that it has for {@code f} faulty ones. */
    public int replicas(int f) {
        return this == PBFT ? 3 * f + 1 : 2 * f + 1;
    }

    Node replica(Node.Setup setup) {
        return switch (this) {
            case RAFT, RAFT_ELECTION -> new RaftAdapter(setup);
            case PAXOS -> new Paxos(setup);
            case MULTI_PAXOS -> new MultiPaxos(setup);
            case FAST_PAXOS -> new FastPaxos(setup);
            case PBFT -> new Pbft(setup);
            case BULLY -> new Bully(setup);
            case RING -> new Ring(setup);
            case LEASE -> new LeaseRegister(setup);
            case RAFT_LOCK -> new RaftLock(setup);
            case REDLOCK, REDLOCK_FENCED -> new Redlock(setup);
            case RAFT_COMMIT -> new RaftCommit(setup);
            case TWO_PHASE_COMMIT -> new TwoPhaseCommit(setup);
        };
    }

    boolean allows(ModelFault fault) {
        return switch (this) {
            case PBFT -> true;
            case BULLY -> fault == CRASH || fault == STOP;
            case RING -> fault == STOP;
            case LEASE -> fault != LIE && fault != CLOCK_JUMP;
            case REDLOCK -> fault != LIE && fault != CLOCK_JUMP && fault != PAUSE;
            case TWO_PHASE_COMMIT -> fault != LIE && fault != STOP;
            default -> fault != LIE;
        };
    }

    /** Returns whether it assumes that messages take no longer than {@link Node#MAX_DELAY}. */
    boolean isSynchronous() {
        return this == BULLY || this == RING;
    }

    boolean decidesOnce() {
        return this == PAXOS || this == FAST_PAXOS;
    }
}
