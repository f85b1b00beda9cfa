package io.murmuration.lab.simulation;

import java.util.Arrays;
import java.util.SplittableRandom;

/** The present faults of a network between processes, which are numbered from 0. */
public abstract class FaultyNetwork {

    private final SplittableRandom random;
    private final double usualLoss;
    private final long[] extraNanos;
    private final boolean[][] cut;
    private double loss;
    private double duplication;
    private double reordering;

    /**
     * Creates a network without faults.
     *
     * @param usualLoss share of messages that are always lost
     */
    protected FaultyNetwork(SplittableRandom random, int processes, double usualLoss) {
        this.random = random;
        this.usualLoss = usualLoss;
        loss = usualLoss;
        extraNanos = new long[processes];
        cut = new boolean[processes][processes];
    }

    /** Ends all faults. */
    public final void heal() {
        for (boolean[] row : cut) {
            Arrays.fill(row, false);
        }
        Arrays.fill(extraNanos, 0);
        loss = usualLoss;
        duplication = 0;
        reordering = 0;
    }

    public final void cut(int from, int to) {
        cut[from][to] = true;
    }

    public final void slow(int process, long nanos) {
        extraNanos[process] = Math.max(extraNanos[process], nanos);
    }

    public final void lose(double share) {
        loss = Math.max(loss, share);
    }

    public final void duplicate(double share) {
        duplication = Math.max(duplication, share);
    }

    public final void reorder(double share) {
        reordering = Math.max(reordering, share);
    }

    protected final boolean isCut(int from, int to) {
        return cut[from][to];
    }

    /** Returns the share of messages that are lost. */
    protected final double loss() {
        return loss;
    }

    protected final boolean isDuplicated() {
        return duplication > 0 && random.nextDouble() < duplication;
    }

    /** Draws a latency up to {@code maxNanos}, and adds the delays of both processes. */
    protected final long latencyNanos(int from, int to, long maxNanos) {
        return (long) (random.nextDouble() * maxNanos) + extraNanos[from] + extraNanos[to];
    }

    /** Draws how much later a message arrives than it would in order. */
    protected final long reorderingNanos(long maxNanos) {
        return reordering > 0 && random.nextDouble() < reordering ? (long) (random.nextDouble() * maxNanos) : 0;
    }
}
