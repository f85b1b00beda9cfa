package io.murmuration.consensus.bootstrap;

import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The calls of one node to the arbiter, one at a time, and what their answers prove.
 *
 * <p>A claimant waits for a whole lease on one version. So a version lets its cluster serve for
 * nearly that long from any moment at which it did not exist yet. Such a moment is the
 * sending of a call that found another version, or of the swap that wrote it.
 */
final class RecordCalls {

    private enum Call {
        NONE,
        READ,
        SWAP,
        TEST
    }

    static final long MILLI = 1_000_000;
    static final long SECOND = 1_000 * MILLI;

    /** A call counts as failed after this time, though its answer is still taken. */
    private static final long OVERDUE_NANOS = 2 * SECOND;

    private static final String SLOW = "it has not answered for " + OVERDUE_NANOS / SECOND + " s or more";

    /**
     * A longer time between two looks is a pause of this process, and no silence of the arbiter.
     */
    private static final long PAUSE_NANOS = 2 * SECOND;

    /** For so long an instance without a lease serves after a call that has failed. */
    private static final long UNANSWERED_NANOS = 10 * SECOND;

    private static final long RETRY_NANOS = SECOND;

    private final Arbitration.Effects effects;
    private final RandomGenerator random;
    private Call call = Call.NONE;
    private long sentNanos;
    private long waitingSinceNanos;
    private long lookedNanos;
    private long retryNanos;
    private @Nullable ClusterRecord swapped;

    /** Whether an answer has said what the record is, or that there is none. */
    private boolean isKnown;

    /** Whether no swap has been refused or left open since then. */
    private boolean isFresh;

    /** What was sent before this time may have found an outdated record. */
    private long doubtedNanos;

    private @Nullable ClusterRecord record;
    private @Nullable String version;

    /** When the last call was sent that found this version. */
    private long seenNanos;

    private long answeredNanos;

    /** Since when this version is known, and the arbiter has failed no call. */
    private long unchangedNanos;

    private long permittedCluster;
    private long permitNanos;
    private long excusedNanos;
    private String problem = "";

    /** Whether the problem is one of writing, which a read does not refute. */
    private boolean failsWrites;

    RecordCalls(Arbitration.Effects effects, RandomGenerator random, long now) {
        this.effects = effects;
        this.random = random;
        lookedNanos = now;
        retryNanos = now;
        excusedNanos = now;
        doubtedNanos = now;
    }

    /** Returns the record as last found; null if it is missing or unknown. */
    @Nullable
    ClusterRecord record() {
        return record;
    }

    @Nullable
    String version() {
        return version;
    }

    boolean isKnown() {
        return isKnown;
    }

    /** Returns why the arbiter does not work; empty if it does. */
    String problem() {
        return problem;
    }

    /** The record may have changed: only a call that is sent from now on says what it is. */
    void doubt(long now) {
        isFresh = false;
        doubtedNanos = now;
    }

    /** Returns whether nothing has put the record as last found in doubt. */
    boolean isFresh() {
        return isFresh;
    }

    /** Returns whether the problem is only a call that takes long. */
    boolean isSlow() {
        return problem.equals(SLOW);
    }

    boolean isTesting() {
        return call == Call.TEST;
    }

    boolean mayCall(long now) {
        return call == Call.NONE && now - retryNanos >= 0;
    }

    /** Returns whether the record must be read before anything else, as after so long a time. */
    boolean isStale(long nanos, long now) {
        return !isFresh || now - seenNanos >= nanos;
    }

    /** Returns whether the record has arrived within this time, however long its call took. */
    boolean hasAnsweredWithin(long nanos, long now) {
        return isFresh && now - answeredNanos < nanos;
    }

    /**
     * Returns for how long the record has kept its version while the arbiter worked, up to the
     * last call that found it; negative if there is no such time.
     */
    long unchangedNanos() {
        return isFresh && problem.isEmpty() ? seenNanos - unchangedNanos : -1;
    }

    boolean permits(long cluster, long now) {
        return cluster == permittedCluster && now - permitNanos < 0;
    }

    /** Returns whether this node has just tried in vain to learn which cluster is current. */
    boolean isExcused(long now) {
        return now - excusedNanos < 0;
    }

    /** Returns whether this process has paused since the last look. */
    boolean look(long now) {
        boolean hasPaused = now - lookedNanos > PAUSE_NANOS;
        if (hasPaused) {
            waitingSinceNanos = now;
            unchangedNanos = now;
        } else if (call != Call.NONE && now - waitingSinceNanos >= UNANSWERED_NANOS) {
            // The leader could not renew its record either.
            unchangedNanos = now;
        }
        lookedNanos = now;
        if (call != Call.NONE && now - waitingSinceNanos >= OVERDUE_NANOS) {
            problem = problem.isEmpty() ? SLOW : problem;
            excusedNanos = now + UNANSWERED_NANOS;
        }
        return hasPaused;
    }

    void read(long now) {
        begin(Call.READ, now);
        effects.read();
    }

    void swap(ClusterRecord next, long now) {
        begin(Call.SWAP, now);
        next.nonce = random.nextLong();
        swapped = next;
        effects.swap(version, next.encode());
    }

    void test(long now) {
        begin(Call.TEST, now);
        effects.test();
    }

    private void begin(Call kind, long now) {
        call = kind;
        sentNanos = now;
        waitingSinceNanos = now;
    }

    void found(@Nullable String newVersion, @Nullable ClusterRecord found, long now) {
        boolean isOther = newVersion == null ? version != null : !newVersion.equals(version);
        if (isOther && found != null && version != null) {
            permit(found, seenNanos);
        }
        if (found == null) {
            excusedNanos = sentNanos + UNANSWERED_NANOS;
        }
        // Another node can write, so the next write of this one shows whether it can, too.
        answered(isOther, now);
        know(newVersion, found, isOther || !isKnown, now);
    }

    /** Returns the record if the swap is done; null if it was refused. */
    @Nullable
    ClusterRecord swapped(@Nullable String newVersion, long now) {
        ClusterRecord written = newVersion == null ? null : swapped;
        answered(true, now);
        if (written == null) {
            isFresh = false;
        } else {
            permit(written, sentNanos);
            know(newVersion, written, true, now);
        }
        return written;
    }

    void tested(long now) {
        answered(true, now);
    }

    private void answered(boolean wrote, long now) {
        call = Call.NONE;
        failsWrites &= !wrote;
        if (failsWrites) {
            unchangedNanos = now;
        } else {
            problem = "";
        }
    }

    void failed(String why, long now) {
        failsWrites |= call != Call.READ;
        isFresh = false;
        call = Call.NONE;
        problem = why;
        unchangedNanos = now;
        retryNanos = now + RETRY_NANOS;
        excusedNanos = sentNanos + UNANSWERED_NANOS;
    }

    private void know(@Nullable String newVersion, @Nullable ClusterRecord found, boolean isOther, long now) {
        unchangedNanos = isOther ? now : unchangedNanos;
        isKnown = true;
        isFresh = sentNanos - doubtedNanos >= 0;
        version = newVersion;
        record = found;
        seenNanos = sentNanos;
        answeredNanos = now;
    }

    private void permit(ClusterRecord found, long fromNanos) {
        // Clocks may differ by 5 % in pace.
        long until = fromNanos + found.permitMillis() * MILLI / 20 * 19;
        if (found.cluster != permittedCluster || until - permitNanos > 0) {
            permittedCluster = found.cluster;
            permitNanos = until;
        }
    }
}
