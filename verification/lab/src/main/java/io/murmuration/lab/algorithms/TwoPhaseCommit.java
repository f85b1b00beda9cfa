package io.murmuration.lab.algorithms;

import io.murmuration.lab.model.Effect;
import io.murmuration.lab.model.Message;
import io.murmuration.lab.model.Node;
import io.murmuration.lab.model.Participant;
import io.murmuration.lab.model.Stamped;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Two-phase commit (Gray, "Notes on Data Base Operating Systems", 1978). Each node is a
 * participant, and node 0 is also the coordinator. The transaction commits only if all vote yes.
 *
 * <p>A participant that has voted yes is in doubt: it may neither commit nor abort by itself. So it
 * blocks for as long as the coordinator is gone.
 */
public final class TwoPhaseCommit extends Node implements Participant {

    /** The time in which all votes must have arrived. */
    static final long VOTING_TIME = 3 * TIMEOUT;

    private static final int COORDINATOR = 0;

    public record Prepare() implements Message {}

    public record Vote(boolean yes) implements Message {}

    public record Decision(String outcome) implements Message {}

    public record Ack() implements Message {}

    // Participant
    private boolean willing = true;
    private boolean voted;
    private boolean decided;

    // Coordinator. Who has answered: with a vote, and after the decision with an acknowledgement.
    private final Set<Integer> answered = new TreeSet<>();
    private boolean begun;
    private @Nullable Decision decision;
    private long deadline;
    private long repeatAt;

    public TwoPhaseCommit(Setup setup) {
        super(setup);
    }

    @Override
    public void willVoteNo() {
        willing = false;
    }

    /** Phase 1. */
    @Override
    public void begin() {
        if (id == COORDINATOR && !begun) {
            begun = true;
            deadline = now + VOTING_TIME;
            ask();
        }
    }

    @Override
    protected void receive(Stamped in) {
        if (in.message() instanceof Prepare && (voted || !decided)) {
            // An abort may overtake the prepare. A yes would then keep locks that nobody releases.
            vote();
        } else if (in.message() instanceof Vote vote && decision == null) {
            answered.add(in.from());
            if (!vote.yes || answered.size() == n) {
                decide(vote.yes ? COMMIT : ABORT);
            }
        } else if (in.message() instanceof Decision told) {
            finish(told.outcome);
            send(COORDINATOR, new Ack());
        } else if (in.message() instanceof Ack) {
            answered.add(in.from());
        }
    }

    /** The vote is on disk before it is sent. */
    private void vote() {
        if (!voted) {
            voted = true;
            report(new Effect.Voted(willing));
        }
        send(COORDINATOR, new Vote(willing));
        if (!willing) {
            finish(ABORT);
        }
    }

    /** Phase 2. Writing the decision to disk is the commit point. */
    private void decide(String outcome) {
        decision = new Decision(outcome);
        answered.clear();
        ask();
    }

    private void finish(String outcome) {
        if (!decided) {
            decided = true;
            report(new Effect.Decided(0, outcome));
        }
    }

    /** Sends the message of the present phase to those that have not answered it. */
    private void ask() {
        repeatAt = now + TIMEOUT / 2;
        for (int participant = 0; participant < n; participant++) {
            if (!answered.contains(participant)) {
                send(participant, decision == null ? new Prepare() : decision);
            }
        }
    }

    @Override
    protected void tick() {
        if (begun && decision == null && now > deadline) {
            decide(ABORT);
        } else if (begun && now >= repeatAt) {
            ask();
        }
    }

    /** A coordinator that finds no decision on its disk aborts. */
    @Override
    protected void restart() {
        answered.clear();
        if (begun && decision == null) {
            decide(ABORT);
        }
    }

    @Override
    protected int leader() {
        return COORDINATOR;
    }
}
