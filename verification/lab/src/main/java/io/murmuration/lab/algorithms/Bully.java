package io.murmuration.lab.algorithms;

import io.murmuration.lab.model.Message;
import io.murmuration.lab.model.Node;
import io.murmuration.lab.model.Stamped;

/**
 * The bully algorithm (Garcia-Molina, 1982), with the three messages of the textbooks: the running
 * node with the highest id becomes coordinator. It assumes that every message arrives within
 * {@link #MAX_DELAY}, so that silence means death. In a partition each side elects its own.
 */
public final class Bully extends Node {

    public record Election() implements Message {}

    public record Answer() implements Message {}

    /** Is repeated as a heartbeat. */
    public record Coordinator(boolean isHeartbeat) implements Message {}

    private enum State {
        NORMAL,
        AWAITS_ANSWER,
        AWAITS_COORDINATOR,
        ANNOUNCED
    }

    private State state = State.NORMAL;
    private int coordinator = NONE;
    private long deadline;

    public Bully(Setup setup) {
        super(setup);
    }

    /** A node holds an election when it starts, and when its coordinator is silent. */
    private void holdElection() {
        coordinator = NONE;
        enter(State.AWAITS_ANSWER, id == n - 1 ? 0 : 2 * MAX_DELAY);
        for (int higher = id + 1; higher < n; higher++) {
            send(higher, new Election());
        }
    }

    @Override
    protected void receive(Stamped in) {
        if (in.message() instanceof Election) {
            send(in.from(), new Answer());
            holdElectionIfFollower();
        } else if (in.message() instanceof Answer && state == State.AWAITS_ANSWER) {
            enter(State.AWAITS_COORDINATOR, TIMEOUT);
        } else if (in.message() instanceof Coordinator && in.from() < id) {
            holdElectionIfFollower();
        } else if (in.message() instanceof Coordinator && in.from() > id && in.from() >= coordinator) {
            // An announcement from below the present coordinator would be out of date.
            coordinator = in.from();
            enter(State.NORMAL, TIMEOUT);
        }
    }

    /**
     * A lower node wants to lead. A coordinator needs no election: its heartbeat says who leads.
     */
    private void holdElectionIfFollower() {
        if (state == State.NORMAL && coordinator != id) {
            holdElection();
        }
    }

    @Override
    protected void tick() {
        if (coordinator == id) {
            if (every(HEARTBEAT)) {
                broadcast(new Coordinator(true));
            }
        } else if (now > deadline && state == State.AWAITS_ANSWER) {
            // No higher node has answered. This one announces itself, and leads only when a lower
            // coordinator must have heard that and stepped down.
            broadcast(new Coordinator(false));
            enter(State.ANNOUNCED, MAX_DELAY);
        } else if (now > deadline && state == State.ANNOUNCED) {
            coordinator = id;
            state = State.NORMAL;
        } else if (now > deadline) {
            holdElection();
        }
    }

    private void enter(State next, long patience) {
        state = next;
        deadline = now + patience;
    }

    @Override
    protected void restart() {
        holdElection();
    }

    @Override
    protected int leader() {
        return coordinator;
    }
}
