package io.murmuration.consensus.bootstrap;

import static io.murmuration.consensus.bootstrap.RecordCalls.MILLI;

import io.murmuration.consensus.bootstrap.ClusterRecord.Saved;
import io.murmuration.consensus.bootstrap.ClusterRecord.State;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.group.ReplicaFacts;
import io.murmuration.consensus.machine.QuietTimes;
import org.jspecify.annotations.Nullable;

/** What the leader of the store writes into the record, in one term. */
final class Renewal {

    private static final long ROUND_NANOS = 2 * RecordCalls.SECOND;

    final FirstBackup firstBackup;

    private final Arbitration.Settings settings;
    private final long process;
    private final long term;
    private boolean hasWritten;
    private boolean hasOpened;
    private long writtenNanos;
    private long roundNanos;

    /** Since when the record has the lease of this node's settings, by its own swap. */
    private long leasedNanos;

    /** The times that are in the record, whatever becomes of the swaps that were sent. */
    private QuietTimes recorded = QuietTimes.NONE;

    /** Of the commands that have asked in this round, and in the one before. */
    private QuietTimes asked = QuietTimes.NONE;

    private QuietTimes askedBefore = QuietTimes.NONE;

    /** The applied index at the start of the last {@link FileTest} that passed; 0 for none. */
    private long testedIndex;

    Renewal(Arbitration.Settings settings, long process, long term, long now) {
        roundNanos = now;
        firstBackup = new FirstBackup(now);
        this.settings = settings;
        this.process = process;
        this.term = term;
    }

    long term() {
        return term;
    }

    long testedIndex() {
        return testedIndex;
    }

    void tested(long index) {
        testedIndex = index;
    }

    boolean covers(QuietTimes reliance) {
        asked = asked.max(reliance);
        return recorded.covers(reliance);
    }

    /** Returns whether the record has to be written before the next regular time. */
    boolean isUrgent(ClusterRecord record, ReplicaFacts store) {
        return !hasWritten
                || !recorded.covers(asked)
                || record.owesBackup != owesBackup(record)
                || hasGrown(record, store)
                || record.isOpening
                || record.testedIndex < testedIndex;
    }

    /** Returns whether the record knows a later leader, as it does if this one is deposed. */
    boolean isOutranked(ClusterRecord record) {
        return record.term > term;
    }

    /**
     * Returns whether the record proves that the files of this leader are an old image or a copy.
     * Raft gives a term one leader, and that has all entries that earlier terms have committed.
     */
    boolean isImage(ClusterRecord record, ReplicaFacts store) {
        // An image may have elected itself before, while the arbiter was away.
        return record.term == term
                ? record.leader != process
                : record.term < term && store.endOfTerm(Math.min(record.lastTerm(), term - 1)) < record.index;
    }

    boolean isDue(long intervalNanos, long now) {
        return now - writtenNanos >= intervalNanos;
    }

    private boolean owesBackup(ClusterRecord record) {
        return record.owesBackup && !firstBackup.isGivenUp();
    }

    private boolean hasGrown(ClusterRecord record, ReplicaFacts store) {
        return record.state == State.FORMING && store.voters().size() >= settings.firstVoters();
    }

    ClusterRecord next(ClusterRecord record, ReplicaFacts store, Fleet fleet, @Nullable Saved backup, long now) {
        ClusterRecord next = record.copy();
        next.term = term;
        next.leader = process;
        next.testedIndex = testedIndex;
        // A backup may be newer than these facts.
        next.index = Math.max(Math.max(record.index, store.appliedIndex()), backup == null ? 0 : backup.index());
        next.owesBackup = backup == null && owesBackup(record);
        if (hasGrown(record, store)) {
            next.state = State.OPEN;
            next.isWhole = false;
        }
        next.isOpening = !hasOpened && (record.isOpening || record.holdsCommands()) && !next.holdsCommands();
        next.name(backup);
        next.leaseMillis = settings.leaseMillis();
        // Other nodes may still serve under a longer lease.
        boolean hasStood = hasWritten
                && record.leaseMillis == next.leaseMillis
                && now - leasedNanos >= record.waitMillis * MILLI / 19 * 20;
        leasedNanos = hasWritten && record.leaseMillis == next.leaseMillis ? leasedNanos : now;
        next.waitMillis = Math.max(next.permitMillis(), hasStood ? 0 : record.waitMillis);
        next.quiet = QuietTimes.LEAST.max(store.reliance()).max(asked).max(askedBefore);
        if (record.holdsCommands()) {
            next.quiet = next.quiet.max(record.quiet);
        }
        recorded = recorded.min(next.quiet);
        next.voters.clear();
        for (ReplicaAddress voter : store.voters()) {
            Fleet.Instance instance = fleet.named(voter.node());
            if (instance != null) {
                next.voters.add(instance.member().address());
            }
        }
        return next;
    }

    void written(ClusterRecord record, long now) {
        if (record.term == term) {
            leasedNanos = hasWritten ? leasedNanos : now;
            hasWritten = true;
            hasOpened |= !record.holdsCommands();
            writtenNanos = now;
            recorded = record.quiet;
            // By then, the replica counts these commands in its reliance.
            if (now - roundNanos >= ROUND_NANOS && recorded.covers(asked)) {
                roundNanos = now;
                askedBefore = asked;
                asked = QuietTimes.NONE;
            }
        }
    }
}
