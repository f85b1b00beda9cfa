package io.murmuration.lab.algorithms;

import io.murmuration.lab.algorithms.TwoPhaseCommit.Prepare;
import io.murmuration.lab.model.Effect;
import io.murmuration.lab.model.Participant;
import io.murmuration.lab.model.Stamped;

/**
 * {@link TwoPhaseCommit} with a Raft log as its coordinator, after the idea of Gray and Lamport
 * ("Consensus on Transaction Commit", 2006). The votes go into the log, and a participant that has
 * waited too long puts "abort" there. All read the same outcome from it, while a majority lives.
 */
public final class RaftCommit extends RaftAdapter implements Participant {

    public static final String YES = "yes ";

    private boolean willing = true;
    private boolean voted;
    private boolean decided;
    private int yesVotes;
    private long deadline;
    private long repeatAt;

    public RaftCommit(Setup setup) {
        super(setup);
    }

    @Override
    public void willVoteNo() {
        willing = false;
    }

    @Override
    public void begin() {
        if (!voted) {
            broadcast(new Prepare());
        }
    }

    @Override
    protected void receive(Stamped in) {
        if (in.message() instanceof Prepare) {
            vote();
            proposeIfDue();
        } else {
            super.receive(in);
        }
    }

    private void vote() {
        if (!voted) {
            voted = true;
            deadline = now + TwoPhaseCommit.VOTING_TIME;
            report(new Effect.Voted(willing));
        }
    }

    @Override
    protected void tick() {
        super.tick();
        proposeIfDue();
    }

    private void proposeIfDue() {
        if (voted && !decided && now >= repeatAt) {
            repeatAt = now + TIMEOUT / 2;
            propose(willing && now <= deadline ? YES + id : ABORT);
        }
    }

    @Override
    protected String apply(int slot, String request) {
        if (!decided && !request.equals(NO_OP)) {
            // A vote of another participant stands for a prepare that was lost.
            vote();
            if (request.equals(ABORT) || ++yesVotes == n) {
                decided = true;
                report(new Effect.Decided(0, request.equals(ABORT) ? ABORT : COMMIT));
            }
        }
        return request;
    }
}
