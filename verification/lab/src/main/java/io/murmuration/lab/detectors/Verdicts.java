package io.murmuration.lab.detectors;

import io.murmuration.lab.simulation.Simulation;
import java.util.BitSet;

/**
 * What each running node holds of the newest process of each other node. It knows the truth, and
 * judges all detectors by the same rules.
 *
 * <p>A false death begins when the first node holds a running member dead, and ends when none does.
 * If another begins within ten seconds it is the same one, since a node that was paused reads the
 * verdict late. A verdict about a member that is cut off from its observer is right.
 */
final class Verdicts {

    /** Stands for the time of something that has not happened. */
    static final long NEVER = Long.MAX_VALUE;

    private static final long ECHO_NANOS = 10_000_000_000L;

    /** Says whether an observer has reason to hold a running member dead. */
    @FunctionalInterface
    interface Cut {

        Cut NONE = (observer, subject) -> false;

        boolean separates(int observer, int subject);
    }

    /** The times from a crash until the others know of it, in nanoseconds. */
    static final class Crash {

        private final long atNanos;

        /** Whether the member was held dead before, so that its crash measures nothing. */
        final boolean foreseen;

        long suspected = NEVER;
        long declared = NEVER;
        long knownToAll = NEVER;

        private Crash(long atNanos, boolean foreseen) {
            this.atNanos = atNanos;
            this.foreseen = foreseen;
        }
    }

    /** The observers of one process, by what they hold of it. */
    private static final class Subject {

        final BitSet live = new BitSet();
        final BitSet wronglySuspect = new BitSet();
        final BitSet wronglyDead = new BitSet();
        long echoesUntil;
        Crash crash = new Crash(0, true);
    }

    private final Simulation simulation;
    private final Subject[] subjects;
    private final BitSet running = new BitSet();
    private Cut cut = Cut.NONE;
    private long falseSuspicions;
    private long falseDeaths;
    private int heldDead;
    private long heldDeadNanos;
    private long countedUntil;

    Verdicts(Simulation simulation, int nodes) {
        this.simulation = simulation;
        subjects = new Subject[nodes];
        for (int node = 0; node < nodes; node++) {
            subjects[node] = new Subject();
        }
    }

    void cut(Cut changed) {
        cut = changed;
    }

    boolean runs(int node) {
        return running.get(node);
    }

    int runningNodes() {
        return running.cardinality();
    }

    void started(int node) {
        running.set(node);
        subjects[node] = new Subject();
    }

    /** Records a crash. The result is filled in until the node starts again. */
    Crash crashed(int node) {
        running.clear(node);
        Subject crashed = subjects[node];
        crashed.crash = new Crash(simulation.nowNanos(), !crashed.wronglyDead.isEmpty());
        crashed.wronglyDead.stream().boxed().toList().forEach(observer -> holdDead(crashed, observer, false));
        for (int subject = 0; subject < subjects.length; subject++) {
            subjects[subject].wronglySuspect.clear(node);
            holdDead(subjects[subject], node, false);
            dropLive(node, subject);
        }
        return crashed.crash;
    }

    void alive(int observer, int subject) {
        subjects[subject].live.set(observer, observer != subject);
        subjects[subject].wronglySuspect.clear(observer);
        holdDead(subjects[subject], observer, false);
    }

    void suspect(int observer, int subject) {
        Subject suspect = subjects[subject];
        suspect.live.set(observer, observer != subject);
        holdDead(suspect, observer, false);
        if (!runs(subject)) {
            suspect.crash.suspected = Math.min(suspect.crash.suspected, since(suspect.crash));
        } else if (!cut.separates(observer, subject)) {
            falseSuspicions += suspect.wronglySuspect.isEmpty() ? 1 : 0;
            suspect.wronglySuspect.set(observer);
        }
    }

    void dead(int observer, int subject) {
        Subject dead = subjects[subject];
        dead.wronglySuspect.clear(observer);
        if (!runs(subject)) {
            dead.crash.suspected = Math.min(dead.crash.suspected, since(dead.crash));
            dead.crash.declared = Math.min(dead.crash.declared, since(dead.crash));
        } else if (!cut.separates(observer, subject)) {
            holdDead(dead, observer, true);
        }
        dropLive(observer, subject);
    }

    private void dropLive(int observer, int subject) {
        Subject dropped = subjects[subject];
        dropped.live.clear(observer);
        if (!runs(subject) && dropped.live.isEmpty()) {
            dropped.crash.knownToAll = Math.min(dropped.crash.knownToAll, since(dropped.crash));
        }
    }

    private void holdDead(Subject subject, int observer, boolean dead) {
        boolean before = !subject.wronglyDead.isEmpty();
        subject.wronglyDead.set(observer, dead);
        if (before == subject.wronglyDead.isEmpty()) {
            heldDeadNanos = heldDeadNanos();
            countedUntil = simulation.nowNanos();
            heldDead += dead ? 1 : -1;
            falseDeaths += dead && countedUntil >= subject.echoesUntil ? 1 : 0;
            subject.echoesUntil = countedUntil + ECHO_NANOS;
        }
    }

    private long since(Crash crash) {
        return simulation.nowNanos() - crash.atNanos;
    }

    /** Returns whether every running node holds every other running node alive or suspect. */
    boolean agreed() {
        int others = runningNodes() - 1;
        return running.stream().allMatch(node -> subjects[node].live.cardinality() == others);
    }

    long falseSuspicions() {
        return falseSuspicions;
    }

    long falseDeaths() {
        return falseDeaths;
    }

    /** Returns the sum of the lengths of all false deaths. */
    long heldDeadNanos() {
        return heldDeadNanos + heldDead * (simulation.nowNanos() - countedUntil);
    }
}
