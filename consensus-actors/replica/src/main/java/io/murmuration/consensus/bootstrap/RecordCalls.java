package io.murmuration.consensus.bootstrap;

import io.murmuration.consensus.bootstrap.ClusterRecord.State;
import java.util.Objects;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The calls of one node to the arbiter, one at a time, and what their answers prove.
 *
 * <p>A claimant waits for a whole lease on one version. So a version lets its cluster serve for
 * nearly that long from the sending of the swap that wrote it. Only a swap that the arbiter
 * has confirmed proves anything. A read may come from a copy that lags, or show a swap that a
 * failover undoes.
 */
final class RecordCalls {

    private enum Call {
        NONE,
        READ,
        SWAP,
        TEST
    }

    /** Until when a cluster may serve. */
    private static final class Lease {
        private long cluster;
        private long untilNanos;

        void extend(ClusterRecord record, long fromNanos) {
            // Clocks may differ by 5 % in pace.
            long until = fromNanos + record.permitMillis() * MILLI / 20 * 19;
            if (record.cluster != cluster || until - untilNanos > 0) {
                cluster = record.cluster;
                untilNanos = until;
            }
        }

        boolean covers(long asked, long now) {
            return asked == cluster && now - untilNanos < 0;
        }
    }

    static final long MILLI = 1_000_000;
    static final long SECOND = 1_000 * MILLI;

    /** A call counts as failed after this time, though its answer is still taken. */
    private static final long OVERDUE_NANOS = 2 * SECOND;

    private static final String SLOW = "it has not answered for " + OVERDUE_NANOS / SECOND + " s or more";

    private static final String OUTDATED =
            "it shows a version of the record that it refuses to replace: do not read from a copy or a cache";

    /**
     * A longer time between two looks is a pause of this process, and no silence of the arbiter.
     */
    private static final long PAUSE_NANOS = 2 * SECOND;

    /** For so long an instance without a lease serves after a call that has failed. */
    private static final long UNANSWERED_NANOS = 10 * SECOND;

    private static final long RETRY_NANOS = SECOND;

    private final ArbitrationEffects effects;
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

    /** The record as last found, unless it has gone back. Renewals are counted on from it. */
    private @Nullable ClusterRecord furthest;

    /** When the last call was sent that found this version. */
    private long seenNanos;

    private long answeredNanos;

    /** When {@link #probe} was first called; null before that. */
    private @Nullable Long probedNanos;

    /** Since when this version is known, and the arbiter has failed no call. */
    private long unchangedNanos;

    private long watchedNanos;

    /** Whether this version is from a confirmed swap of this process. */
    private boolean isConfirmed;

    /** When the last confirmed swap was sent; null before the first. */
    private @Nullable Long writtenNanos;

    /** Whether the last call was a swap that was refused. */
    private boolean wasRefused;

    private final Lease permit = new Lease();

    /** The newest record of a cluster that may not be open yet. A stale read does not end that. */
    private @Nullable ClusterRecord forming;

    /** The lease that reads suggest. It gives no permit. */
    private final Lease renewed = new Lease();

    private long excusedNanos;
    private String problem = "";

    /** Whether the problem is one of writing, which a read does not refute. */
    private boolean failsWrites;

    RecordCalls(ArbitrationEffects effects, RandomGenerator random, long now) {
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

    /** Returns whether a call has taken so long that another node may have claimed the store. */
    boolean hangs() {
        return call != Call.NONE && record != null && lookedNanos - waitingSinceNanos >= record.waitMillis * MILLI;
    }

    /** Returns whether the arbiter has confirmed a swap that was sent after that time. */
    boolean hasWrittenSince(long nanos) {
        return writtenNanos != null && writtenNanos - nanos > 0;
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

    /** Asks for proof that the arbiter takes writes now. Only the first call counts. */
    void probe(long now) {
        probedNanos = Objects.requireNonNullElse(probedNanos, now);
    }

    /** Returns whether there is a probe, and no swap since then has been confirmed. */
    boolean awaitsProbe() {
        return probedNanos != null && !hasWrittenSince(probedNanos - 1);
    }

    /**
     * Returns for how long the record has kept its version while the arbiter worked, up to the
     * last call that found it; negative if there is no such time.
     */
    long unchangedNanos() {
        return isFresh && problem.isEmpty() ? seenNanos - unchangedNanos : -1;
    }

    /** Returns the sum of all such times for this version. A failed call only interrupts it. */
    long watchedNanos() {
        return watchedNanos;
    }

    boolean permits(long cluster, long now) {
        return permit.covers(cluster, now);
    }

    /** An earlier process has last found a record that let no command in. */
    void wasForming(GenerationNote note) {
        forming = ClusterRecord.after(null, note.cluster(), note.store());
        forming.generation = note.generation();
    }

    /** Other voters may have opened the cluster since that, which only the record would show. */
    void doubtForming() {
        forming = isKnown ? forming : null;
    }

    /** Returns whether the record may still say that this cluster has taken no command. */
    boolean isForming(long cluster) {
        return forming != null && forming.cluster == cluster;
    }

    /** Returns whether the record may still say that this cluster waits for its first backup. */
    boolean owesBackup(long cluster) {
        return forming != null && forming.cluster == cluster && forming.owesBackup;
    }

    /** Returns for what this cluster waits before it takes a command; empty if for nothing. */
    String whyForming(long cluster, int firstVoters) {
        if (forming == null || forming.cluster != cluster) {
            return "";
        } else if (forming.owesBackup) {
            return "the new cluster takes no writes before its leader has stored a backup in the arbiter";
        }
        return forming.state == State.FORMING
                ? "the new cluster takes no writes before it has " + firstVoters
                        + " voters: start as many instances as expect says"
                : "the new cluster takes no writes before its leader has renewed the record in the arbiter";
    }

    /** Returns whether some node seems to have a permit. Only readiness may rest on this. */
    boolean seemsRenewed(long cluster, long now) {
        return renewed.covers(cluster, now);
    }

    /** Returns whether the record as last found is from a confirmed swap of this process. */
    boolean isConfirmed() {
        return isConfirmed;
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
        if (furthest != null && furthest.cluster == next.cluster) {
            next.renewals = furthest.renewals + (isConfirmed && furthest.equals(record) ? 1 : 0);
        }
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
        if (wasRefused && !isOther) {
            failsWrites = true;
            failed(OUTDATED, now);
            return;
        }
        wasRefused = false;
        isConfirmed &= !isOther;
        if (isOther && found != null && version != null) {
            renewed.extend(found, seenNanos);
        }
        if (found == null) {
            excusedNanos = sentNanos + UNANSWERED_NANOS;
        }
        // Another node can write, so the next write of this one shows whether it can, too.
        boolean isOwn = found != null && swapped != null && found.nonce == swapped.nonce;
        answered(isOther && !isOwn, now);
        know(newVersion, found, isOther || !isKnown, now);
    }

    /** Returns the record if the swap is done; null if it was refused. */
    @Nullable
    ClusterRecord swapped(@Nullable String newVersion, long now) {
        ClusterRecord written = newVersion == null ? null : swapped;
        wasRefused = written == null;
        answered(written != null || !problem.equals(OUTDATED), now);
        if (written == null) {
            isFresh = false;
        } else {
            isConfirmed = true;
            writtenNanos = sentNanos;
            furthest = written;
            permit.extend(written, sentNanos);
            renewed.extend(written, sentNanos);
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
        wasRefused = false;
        isFresh = false;
        call = Call.NONE;
        problem = why;
        unchangedNanos = now;
        retryNanos = now + RETRY_NANOS;
        excusedNanos = sentNanos + UNANSWERED_NANOS;
    }

    private void know(@Nullable String newVersion, @Nullable ClusterRecord found, boolean isOther, long now) {
        long sinceLast = Math.min(sentNanos - seenNanos, sentNanos - unchangedNanos);
        watchedNanos = isOther ? 0 : watchedNanos + Math.max(0, sinceLast);
        unchangedNanos = isOther ? now : unchangedNanos;
        isKnown = true;
        isFresh = sentNanos - doubtedNanos >= 0;
        version = newVersion;
        record = found;
        furthest = found == null || (furthest != null && found.isBehind(furthest)) ? furthest : found;
        seenNanos = sentNanos;
        answeredNanos = now;
        ClusterRecord last = forming;
        if (found != null && (last == null || found.store != last.store || found.generation >= last.generation)) {
            forming = found.holdsCommands() || (found.isOpening && !isConfirmed) ? found : null;
        }
    }
}
