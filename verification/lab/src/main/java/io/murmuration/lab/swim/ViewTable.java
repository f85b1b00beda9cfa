package io.murmuration.lab.swim;

import io.murmuration.membership.member.MemberState;
import io.murmuration.membership.member.MembershipEvent;

/**
 * The state that every running node assigns to the current instance of every other, as one byte
 * each. Counters make "do all nodes know it?" a constant-time question. It is updated by published
 * events only.
 */
final class ViewTable {

    private static final int STATES = 5;

    private final int capacity;
    private final byte[] cells;
    private final long[] uids;
    private final boolean[] running;
    private final int[] counts;
    private int runningNodes;
    private long aliveCells;

    ViewTable(int capacity) {
        this.capacity = capacity;
        cells = new byte[capacity * capacity];
        uids = new long[capacity];
        running = new boolean[capacity];
        counts = new int[capacity * STATES];
    }

    /** Records the start of {@code node}: no other node knows it, and it knows none. */
    void start(int node, long uid) {
        newUid(node, uid);
        if (!running[node]) {
            running[node] = true;
            runningNodes++;
        }
    }

    /** Records that {@code node} has a new uid. */
    void newUid(int node, long uid) {
        if (running[node]) {
            aliveCells -= count(node, MemberState.ALIVE);
        }
        uids[node] = uid;
        for (int observer = 0; observer < capacity; observer++) {
            cells[observer * capacity + node] = 0;
        }
        for (int state = 0; state < STATES; state++) {
            counts[node * STATES + state] = 0;
        }
    }

    /** Records the stop of {@code node}: the others' view of it stays, its own view is deleted. */
    void stop(int node) {
        if (!running[node]) {
            return;
        }
        for (int subject = 0; subject < capacity; subject++) {
            set(node, subject, 0);
        }
        running[node] = false;
        runningNodes--;
        aliveCells -= count(node, MemberState.ALIVE);
    }

    void changed(int observer, int subject, MembershipEvent.MemberChanged event) {
        if (observer != subject && event.member().id().uid() == uids[subject]) {
            set(observer, subject, code(event.member().state()));
        } else {
            set(observer, subject, 0);
        }
    }

    void removed(int observer, int subject, long uid) {
        if (uid == uids[subject]) {
            set(observer, subject, 0);
        }
    }

    private void set(int observer, int subject, int value) {
        int cell = observer * capacity + subject;
        int old = cells[cell];
        if (old == value) {
            return;
        }
        cells[cell] = (byte) value;
        counts[subject * STATES + old]--;
        counts[subject * STATES + value]++;
        if (running[subject]) {
            int alive = code(MemberState.ALIVE);
            aliveCells += value == alive ? 1 : old == alive ? -1 : 0;
        }
    }

    /**
     * Returns how many running nodes consider the current instance of {@code subject} to be in this
     * state.
     */
    int count(int subject, MemberState state) {
        return counts[subject * STATES + code(state)];
    }

    boolean holds(int observer, int subject, MemberState state) {
        return cells[observer * capacity + subject] == code(state);
    }

    long uidOf(int node) {
        return uids[node];
    }

    int runningNodes() {
        return runningNodes;
    }

    /** Returns whether every running node considers every other running node alive. */
    boolean allKnowAll() {
        return aliveCells == (long) runningNodes * (runningNodes - 1);
    }

    /** Returns the number of {@code state} in a cell, from 1; 0 means unknown. */
    static int code(MemberState state) {
        return switch (state) {
            case ALIVE -> 1;
            case SUSPECT -> 2;
            case DEAD -> 3;
            case LEFT -> 4;
        };
    }
}
