package io.murmuration.failuredetector;

/**
 * The local health multiplier of <i>Lifeguard: Local Health Awareness for More Accurate Failure
 * Detection</i> (Dadgar, Phillips and Currey, DSN 2018, §IV-A).
 *
 * <p>A slow node sees late answers from others. So signs of its own problems make it wait longer
 * for all of them: a probe without an answer, a missing nack of a helper, a suspicion of itself
 * that it has to refute, a pause. The score is 0 (healthy) to 8. Not thread-safe: one owner at a
 * time.
 */
public final class LocalHealth {

    /** The highest score. */
    public static final int WORST = 8;

    private int score;

    /** Records an answered probe, which lowers the score by one. */
    public void succeeded() {
        score = Math.max(0, score - 1);
    }

    /**
     * Records a sign of a local problem.
     *
     * @param points by how much to raise the score, zero or more; the score stays at most {@link
     *     #WORST}
     */
    public void failed(int points) {
        Checks.check(points >= 0, "points must not be negative", points);
        score = Math.min(WORST, score + Math.min(WORST, points));
    }

    /** Returns the score, 0 (healthy) to {@link #WORST}. */
    public int score() {
        return score;
    }

    /** Returns {@code timeoutNanos · (1 + score)}, at most {@link Long#MAX_VALUE}. */
    public long stretch(long timeoutNanos) {
        Checks.check(timeoutNanos >= 0, "timeoutNanos must not be negative", timeoutNanos);
        return timeoutNanos > Long.MAX_VALUE / (1 + score) ? Long.MAX_VALUE : timeoutNanos * (1 + score);
    }
}
