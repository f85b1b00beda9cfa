package io.murmuration.consensus.bootstrap;

import static io.murmuration.consensus.bootstrap.RecordCalls.MILLI;
import static io.murmuration.consensus.bootstrap.RecordCalls.SECOND;

import io.murmuration.consensus.bootstrap.ClusterRecord.Saved;
import io.murmuration.consensus.bootstrap.ClusterRecord.State;
import io.murmuration.consensus.bootstrap.GenerationNote.Kind;
import io.murmuration.consensus.group.Permit;
import io.murmuration.consensus.group.ReplicaFacts;
import io.murmuration.consensus.machine.FeatureLevel;
import io.murmuration.consensus.machine.QuietTimes;
import io.murmuration.consensus.recovery.ClusterIdLineage;
import io.murmuration.consensus.recovery.Survey;
import io.murmuration.membership.member.Address;
import java.util.List;
import java.util.Objects;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * What one transient node does with the record in its arbiter. A cluster comes to exist only by a
 * compare-and-set on that record, and serves only while the record permits it. {@code
 * docs/internals/bootstrap.md} has the numbered rules.
 *
 * <p>Pure and single-threaded; times are monotonic nanoseconds that may overflow.
 */
public final class Arbitration implements Permit {

    /**
     * The settings of a node.
     *
     * @param place a hash of where the arbiter is
     * @param leaseMillis 0 for none
     * @param firstVoters that a cluster from a backup needs before it takes commands
     * @param returnNanos for which a claim that may lose writes waits for missing voters
     * @param settleNanos for which the seeds must be empty before the first cluster is founded
     */
    public record Settings(
            int place, long leaseMillis, int expect, int firstVoters, long returnNanos, long settleNanos) {}

    /** How far a node is. */
    public enum Phase {
        /** It has files, and does not know yet whether their cluster is current. */
        STARTING,
        /** It has no cluster: it joins one, or waits for a ground to claim. */
        FOUNDING,
        SERVING,
        /** It has a restored cluster, and waits until the former one cannot serve. */
        RESTORED,
        BUILDING,
        CLAIMING,
        /** It was the last voter, and closes the record. */
        CLOSING,
        STOPPED
    }

    private static final String IMAGE =
            "The replica of this node has less than the record knows, as an old disk image has";

    private static final String GONE_BACK = ", which a leader corrects. If the store has none, stop the most advanced"
            + " replica, run `raft recover --data` on its directory, and start it again";

    private static final long RENEW_NANOS = 5 * SECOND;
    private static final long TEST_NANOS = 2 * SECOND;

    /** A deposed leader is behind too, but has lost its majority long before this time. */
    private static final long BEHIND_NANOS = 20 * SECOND;

    private static final long BUILD_AGAIN_NANOS = 5 * SECOND;
    private static final int CLOSING_TRIES = 10;

    private final Settings settings;
    private final RandomGenerator random;
    private final long process;
    private final ArbitrationEffects effects;
    private final RecordCalls calls;
    private final Ownership ownership;
    private final Grounds grounds;
    private final Rivals rivals;
    private final Survival survival;
    private final LeadPassing leadPassing;
    private final FileTest fileTest;

    private Consent consent;
    private Phase phase;
    private Situation seen;
    private @Nullable GenerationNote note;
    private @Nullable List<Address> seeds;
    private @Nullable Renewal renewal;

    /** The record that this node swaps in while it claims. */
    private @Nullable ClusterRecord claimed;

    /** A backup of this node that the record does not name yet. */
    private @Nullable Saved unrecorded;

    /** Since when this node has led in an earlier term than the record's; null if it does not. */
    private @Nullable Long behindNanos;

    private long lookAroundNanos;
    private long testNanos;

    /** Whether the arbiter has taken a write of this process, and else why it has not. */
    private boolean hasTested;

    private String whyNoWrite = "";
    private boolean hasWorked;
    private long buildNanos;
    private int closingTries;
    private String notBuilt = "";
    private String intruding = "";
    private String waiting = "";

    /** @param cluster of the node's files; 0 if it has none */
    public Arbitration(
            Settings settings, long cluster, @Nullable GenerationNote note, RandomGenerator random, Start start) {
        this.settings = settings;
        this.random = random;
        process = random.nextLong();
        effects = start.effects();
        calls = new RecordCalls(effects, random, start.nowNanos());
        if (note != null && note.kind() == Kind.HELD) {
            calls.wasForming(note);
        }
        ownership = new Ownership(settings.place(), calls);
        leftIn(cluster, note);
        grounds = new Grounds(settings, calls);
        rivals = new Rivals(settings.place(), calls);
        survival = new Survival(calls, effects);
        leadPassing = new LeadPassing(calls, effects, random, start.nowNanos());
        fileTest = new FileTest(calls, effects, start.nowNanos());
        consent = new Consent(settings.place());
        seen = new Situation(cluster, List.of(), new Fleet("", List.of()), new Survey(List.of()));
        phase = cluster == 0 ? Phase.FOUNDING : Phase.STARTING;
        lookAroundNanos = start.nowNanos();
        testNanos = start.nowNanos();
        buildNanos = start.nowNanos();
    }

    /** Takes the note of the node's files. */
    private void leftIn(long cluster, @Nullable GenerationNote left) {
        note = cluster == 0 ? null : left;
        if (note != null && note.kind() == Kind.HEARD) {
            ownership.recall(note);
            note = null;
        }
    }

    /** Where and when a node starts. */
    public record Start(ArbitrationEffects effects, long nowNanos) {}

    public Phase phase() {
        return phase;
    }

    /** Returns whether the node must neither start a replica nor join a cluster. */
    public boolean holdsFiles() {
        return phase != Phase.FOUNDING && phase != Phase.SERVING;
    }

    /** Returns the record as last found; null if it is missing or unknown. */
    public @Nullable ClusterRecord record() {
        return calls.record();
    }

    /** Returns whether this node may join a cluster among these members. */
    public boolean mayJoin(long cluster, Fleet fleet) {
        return rivals.mayJoin(cluster, fleet, seeds);
    }

    /** Returns whether this node leaves the founding to the way of older ones, which it sees. */
    public boolean leavesFounding() {
        return calls.isKnown() && calls.record() == null && Grounds.hasOlder(seen.fleet());
    }

    /** Returns the note that the node's files should have. */
    public @Nullable GenerationNote note() {
        return note == null ? ownership.heard(seen.cluster()) : note;
    }

    /** Returns when the backup was taken that alone has a restored state; 0 for none. */
    public long sourceMillis() {
        ClusterRecord record = calls.record();
        long own = note == null ? 0 : note.sourceMillis();
        return own == 0 && record != null ? record.sourceMillis() : own;
    }

    /** Returns the cluster that this node claims with an empty store; else 0. */
    public long emptyClaim() {
        return phase == Phase.CLAIMING && claimed != null && claimed.hasBegunEmpty() ? claimed.cluster : 0;
    }

    /** Returns why this node is not ready; empty if the record is no reason for that. */
    public String waiting() {
        return waiting;
    }

    /** Returns what an operator has to mend; empty if the arbiter works for this cluster. */
    public String problem() {
        ClusterRecord record = calls.record();
        if (!calls.problem().isEmpty() || phase != Phase.SERVING || !calls.isFresh() || isCurrent()) {
            return calls.problem().isEmpty() ? whyNoWrite() : calls.problem();
        } else if (record == null) {
            return ownership.whyNoRecord(note);
        }
        if (note != null) {
            return hadRecord() ? "its record has gone back to generation " + record.generation + GONE_BACK : "";
        }
        return ownership.isFollowed && record.state == State.CLOSED
                ? ""
                : "its record names cluster " + Long.toHexString(record.cluster) + ", not this one" + Ownership.SHARED;
    }

    private String whyNoWrite() {
        return whyNoWrite.isEmpty() ? fileTest.problem() : whyNoWrite;
    }

    /** Returns whether the record as last found is of a store that this node has never been in. */
    public boolean hasForeignRecord() {
        return ownership.hasForeignRecord(note, seen.cluster());
    }

    /** Returns whether the problem is only a call that takes long. */
    public boolean isSlow() {
        return calls.isSlow();
    }

    /** Returns where this cluster comes from, if it may lack acknowledged writes; else empty. */
    public String loss() {
        ClusterRecord record = calls.record();
        return record != null && isCurrent() ? record.loss : "";
    }

    /**
     * Returns what this node tells the others about the record. With a lease, every member passes
     * on that there is one. So no newcomer whose folder is not mounted creates a second.
     */
    public long mark() {
        ClusterRecord record = calls.record();
        boolean isMoving = seen.cluster() != 0 && rivals.elsewhere() != 0;
        if (rivals.elsewhere() != 0 && (seen.cluster() == 0 || record != null)) {
            return rivals.elsewhere();
        } else if (record != null && isCurrent() && whyNoWrite().isEmpty()) {
            long away = problem().isEmpty() || (isSlow() && !calls.hangs()) ? 0 : ArbiterMark.AWAY;
            return ArbiterMark.of(settings.place(), record.store) | away;
        } else if (isUnrecorded() && fileTest.hasPassed() && problem().isEmpty() && (seen.hasRecord() || isMoving)) {
            return ArbiterMark.FREE;
        }
        return settings.leaseMillis() > 0 && hadRecord() ? ArbiterMark.of(settings.place()) : 0;
    }

    /** Returns whether this node shows another cluster that its own renews a record too. */
    public boolean disputes() {
        return phase == Phase.SERVING && rivals.disputed() != 0;
    }

    /** Returns whether it shows a newcomer that it has replaced another live cluster. */
    public boolean succeeds() {
        return seen.cluster() != 0 && !ArbiterMark.usesArbiter(mark()) && rivals.seesReplaced(seen.fleet());
    }

    private boolean hadRecord() {
        return ownership.hadRecord(note);
    }

    private boolean isCurrent() {
        ClusterRecord record = calls.record();
        return record != null && record.isOpenFor(seen.cluster());
    }

    /** Returns why a person's recovery has to wait; empty if it may begin. */
    public String whyNotRecover() {
        ClusterRecord record = calls.record();
        if (!problem().isEmpty()) {
            return "a recovery needs the arbiter: " + problem();
        }
        return record == null || isExpired(record)
                ? ""
                : "a leader has renewed the record within the last " + record.waitMillis / 1_000 + " s, so the cluster"
                        + " may still run: repeat the command after that time";
    }

    @Override
    public String whyNotServe(long now) {
        return whyNotServe(calls.permits(seen.cluster(), now), now);
    }

    private String whyNotServe(boolean isPermitted, long now) {
        ClusterRecord record = calls.record();
        if (phase != Phase.SERVING) {
            return "this node's cluster is not the current one";
        } else if (behindNanos != null) {
            return "the record knows of later writes or leaders than the replica of this node";
        } else if (!intruding.isEmpty()) {
            return intruding;
        } else if (ownership.isBesideOtherStore(note, seen)) {
            return "the store pauses, as the arbiter of this node does not work: " + problem();
        } else if (isPermitted) {
            return "";
        }
        boolean isLeased = settings.leaseMillis() > 0 || (record != null && record.leaseMillis > 0);
        if ((isUnrecorded() && !calls.isStale(2 * RENEW_NANOS, now)) || (!isLeased && calls.isExcused(now))) {
            return "";
        }
        return "the store pauses until its leader has renewed the record in the arbiter"
                + (problem().isEmpty() ? "" : ": " + problem());
    }

    @Override
    public String whyNoCommands(boolean isStore) {
        String why = isStore ? calls.whyForming(seen.cluster(), settings.firstVoters()) : "";
        why = calls.awaitsProbe() ? "the last voter stops, and takes no writes that it may be unable to save" : why;
        return why.isEmpty() || problem().isEmpty() ? why : why + "; the arbiter does not work: " + problem();
    }

    private boolean isForming() {
        return calls.isForming(seen.cluster());
    }

    /** Returns whether commands wait until the leader has stored a backup. */
    public boolean owesBackup() {
        return calls.owesBackup(seen.cluster());
    }

    @Override
    public boolean mayGrant(QuietTimes reliance, long now) {
        ClusterRecord record = calls.record();
        Renewal own = renewal;
        boolean isRecorded = own != null && own.covers(reliance);
        if (isRecorded || QuietTimes.LEAST.covers(reliance) || isUnrecorded()) {
            return true;
        }
        boolean isLeased = settings.leaseMillis() > 0 || (record != null && record.leaseMillis > 0);
        return !isLeased && !problem().isEmpty();
    }

    /** Returns whether to call {@link #look} again within 100 ms; otherwise 500 ms are enough. */
    public boolean isUnsettled() {
        return phase != Phase.SERVING || survival.missesVoter() || isForming() || fileTest.isAwaited();
    }

    /** Takes what the node knows now, and does what is due. */
    public void look(Situation situation, long now) {
        if (!holdsFiles()) {
            if (situation.cluster() != seen.cluster()) {
                note = note != null && note.cluster() == situation.cluster() ? note : null;
                ownership.forget();
                ClusterRecord record = calls.record();
                if (situation.cluster() != 0 && (record == null || record.cluster != situation.cluster())) {
                    // Gossip may show a new cluster before the next read does.
                    calls.doubt(now);
                }
            }
            seen = situation;
            phase = situation.cluster() == 0 ? Phase.FOUNDING : Phase.SERVING;
            ownership.learnFrom(situation);
        } else {
            seen = new Situation(seen.cluster(), List.of(), situation.fleet(), situation.survey());
        }
        rivals.remember(seen, now);
        if (calls.look(now) && behindNanos != null) {
            behindNanos = now;
        }
        proceed(now);
    }

    /** The node has entered a cluster. Its replicas ask for their permit from now on. */
    public void entered(long cluster, long now) {
        look(new Situation(cluster, List.of(), seen.fleet(), new Survey(List.of())), now);
    }

    /** The seeds list these addresses now; none if this node has no seeds. */
    public void listed(List<Address> addresses, long now) {
        seeds = List.copyOf(addresses);
        rivals.listed(seen.fleet(), addresses);
        proceed(now);
    }

    /**
     * Tells before {@link #found} what else the arbiter has.
     *
     * @param isListed whether milestone 4 has listed a cluster after the record's
     * @param isForeign whether it has no record, but backups that this cluster does not continue
     */
    public void beside(boolean isListed, boolean isForeign) {
        ownership.isFollowed = isListed;
        ownership.hasOthersBackups = isForeign;
    }

    /** The arbiter has this record, or none. */
    public void found(@Nullable String version, @Nullable ClusterRecord record, long now) {
        if (phase == Phase.SERVING && ownership.findsIdleStore(note, version, record)) {
            failed(Ownership.IDLE_STORE, now);
            return;
        }
        calls.found(version, record, now);
        proceed(now);
    }

    /** The swap is done, with this version; or refused, with none. */
    public void swapped(@Nullable String version, long now) {
        ClusterRecord written = calls.swapped(version, now);
        if (written != null) {
            wrote();
        }
        if (written != null && renewal != null) {
            renewal.written(written, now);
        }
        proceed(now);
    }

    public void tested(long now) {
        calls.tested(now);
        testNanos = now + TEST_NANOS;
        wrote();
        proceed(now);
    }

    /** The test of a file has failed for this reason, or has passed, with an empty one. */
    public void fileTested(String why, long now) {
        fileTest.ended(why, now);
        proceed(now);
    }

    /** The replica of this node is removed, and waits for {@link #termOfHeirAfter}. */
    public void awaitHeir(long now) {
        if (phase == Phase.SERVING && calls.mayCall(now) && calls.isStale(SECOND / 5, now)) {
            calls.read(now);
        }
    }

    /** Returns the term of another leader that has written a file after that entry; else 0. */
    public long termOfHeirAfter(long index) {
        ClusterRecord record = calls.record();
        return record != null && isCurrent() && record.leader != process && record.testedIndex >= index
                ? record.term
                : 0;
    }

    /** The last voter would end. Returns whether its arbiter has yet to take a renewal. */
    public boolean awaitsArbiter(long now) {
        if (phase == Phase.SERVING && expectsRecord()) {
            calls.probe(now);
            proceed(now);
        }
        return phase == Phase.SERVING && calls.awaitsProbe();
    }

    private void wrote() {
        hasTested = true;
        whyNoWrite = "";
    }

    /** Returns whether this process has found the record of its cluster, and could write there. */
    public boolean hasWorked() {
        return hasWorked;
    }

    /** Returns whether this process has yet to show that it can use its arbiter. */
    public boolean isUnproven() {
        return (settings.leaseMillis() > 0 && !fileTest.hasPassed())
                || (!hasWorked && !problem().isEmpty());
    }

    /** A call has failed. A swap may still land. */
    public void failed(String why, long now) {
        if (calls.isTesting()) {
            testNanos = now + TEST_NANOS;
            whyNoWrite = hasTested ? "" : why;
        }
        calls.failed(why, now);
        closingTries++;
        proceed(now);
    }

    /** Returns why no further backup should be written; empty if one may. */
    public String whyNoBackup() {
        if (behindNanos != null) {
            return "the record knows of a later leader";
        }
        return unrecorded == null || problem().isEmpty() ? "" : "the arbiter has not taken the last one: " + problem();
    }

    /** This node has stored a backup. */
    public void saved(Saved backup, long now) {
        unrecorded = backup;
        proceed(now);
    }

    /** A scheduled backup has failed. */
    public void notSaved(long now) {
        if (renewal != null) {
            renewal.firstBackup.failed(calls.problem().isEmpty());
        }
        proceed(now);
    }

    /** Returns whether {@link #close} can end the cluster. An older one has no record. */
    public boolean canClose(Saved backup) {
        ClusterRecord record = calls.record();
        return phase == Phase.SERVING && record != null && isCurrent() && !record.isAheadOf(backup);
    }

    /** This node was the last voter. It has stopped its replicas, and stored a backup. */
    public void close(Saved backup, long now) {
        phase = Phase.CLOSING;
        unrecorded = backup;
        closingTries = 0;
        if (store(GenerationNote.of(Kind.SEALED, settings.place(), Objects.requireNonNull(calls.record())))) {
            proceed(now);
        } else {
            endClosing(false);
        }
    }

    /**
     * Returns whether no record has ever named this cluster, which is then older than the record.
     */
    public boolean isUnrecorded() {
        return calls.isKnown() && !hadRecord() && !isCurrent();
    }

    /** Returns whether this node knows that its cluster has a record in this arbiter. */
    public boolean expectsRecord() {
        return hadRecord() || isCurrent();
    }

    /** Returns whether the next cluster finds the final backup of this one without a record. */
    public boolean needsNoRecord() {
        return isUnrecorded() && (calls.record() == null || ownership.isFollowed);
    }

    /** The files with which the node has started are outdated, though no record says so. */
    public void outdated(String why) {
        startOver(why);
    }

    /** The node stops. */
    public void stop() {
        phase = Phase.STOPPED;
    }

    /** A person has recovered this cluster from the node's replica. */
    public void restored(long cluster, long now) {
        note = GenerationNote.RESTORED;
        consent = new Consent(settings.place());
        seen = new Situation(cluster, List.of(), seen.fleet(), seen.survey());
        phase = Phase.RESTORED;
        proceed(now);
    }

    /**
     * The logs of the claim are durable.
     *
     * @param backup from which the cluster continues; null for a replica or an empty store
     * @param isFromReplica makes it open: the next claim would drop the logs of a forming one
     * @param loss where it comes from, if it may lack acknowledged writes; else empty
     * @param wallMicros when the node began to build it
     */
    public void built(@Nullable Saved backup, boolean isFromReplica, String loss, long wallMicros, long now) {
        ClusterRecord next = Objects.requireNonNull(claimed);
        if (phase == Phase.BUILDING) {
            next.state = isFromReplica ? State.OPEN : next.state;
            next.begin(backup, rivals.explain(loss), wallMicros, rivals.former());
            seen = new Situation(next.cluster, List.of(), seen.fleet(), seen.survey());
            notBuilt = "";
            phase = Phase.CLAIMING;
            proceed(now);
        }
    }

    /**
     * The claim was not built. The node tries again, and others may claim meanwhile.
     *
     * @param cluster that the directory has now, with this note; 0 for none
     */
    public void notBuilt(String why, long cluster, @Nullable GenerationNote left, long now) {
        if (phase == Phase.BUILDING) {
            notBuilt = why;
            buildNanos = now + BUILD_AGAIN_NANOS;
            claimed = null;
            leftIn(cluster, left);
            seen = new Situation(cluster, List.of(), seen.fleet(), seen.survey());
            phase = Phase.STARTING;
            proceed(now);
        }
    }

    private void proceed(long now) {
        if (phase == Phase.STARTING) {
            start();
        }
        waiting = switch (phase) {
            case STARTING -> "this node asks the arbiter whether its files are current";
            case FOUNDING -> seek(now);
            case SERVING -> serve(now);
            case RESTORED -> awaitFormer(now);
            case BUILDING -> "this node founds a cluster";
            case CLAIMING -> claim(now);
            case CLOSING -> closeRecord(now);
            case STOPPED -> "";
        };
        if (phase != Phase.STOPPED && calls.mayCall(now) && calls.isStale(intervalNanos(), now)) {
            calls.read(now);
        }
        if (phase == Phase.FOUNDING || phase == Phase.SERVING) {
            fileTest.look(seen, renewal, now);
        }
    }

    private long intervalNanos() {
        ClusterRecord record = calls.record();
        long usual = record == null ? RENEW_NANOS : Math.min(RENEW_NANOS, record.permitMillis() * MILLI / 6);
        if (phase == Phase.SERVING && seen.hearsLeader() && !isForming()) {
            return usual;
        }
        return Math.min(usual, isForming() ? SECOND / 5 : SECOND);
    }

    /** An outage stops no restart, unless the files need the record to be of any use. */
    private void start() {
        if (seen.cluster() == 0) {
            phase = Phase.FOUNDING;
            effects.start();
        } else if (note != null && note.isUnclaimed()) {
            phase = Phase.CLAIMING;
        } else if (note != null && !note.isRecorded()) {
            phase = Phase.RESTORED;
        } else if ((calls.isKnown() || !calls.problem().isEmpty()) && !isReplaced()) {
            phase = Phase.SERVING;
            effects.start();
        }
    }

    private void stopBesideOtherStore() {
        phase = Phase.STOPPED;
        effects.stop(ownership.whyStopped(seen.cluster()));
    }

    /** Leaves the cluster of this node if the record names another. Returns whether it does. */
    private boolean isReplaced() {
        ClusterRecord record = calls.record();
        GenerationNote own = note;
        long cluster = seen.cluster();
        if (ownership.isDisplaced(own, cluster, phase == Phase.SERVING)) {
            stopBesideOtherStore();
            return true;
        } else if (record == null || isCurrent()) {
            return false;
        } else if (record.isOver(cluster) || (own != null && own.generation() <= record.generation)) {
            startOver(
                    record.cluster == cluster
                            ? "Cluster " + Long.toHexString(cluster) + " has ended, as its record says"
                            : "Cluster " + Long.toHexString(cluster) + " was replaced by "
                                    + Long.toHexString(record.cluster));
            return true;
        }
        return false;
    }

    private void startOver(String why) {
        phase = Phase.FOUNDING;
        note = null;
        claimed = null;
        renewal = null;
        unrecorded = null;
        behindNanos = null;
        survival.forget();
        seen = new Situation(0, List.of(), seen.fleet(), new Survey(List.of()));
        effects.superseded(why);
    }

    private String serve(long now) {
        if (isReplaced()) {
            return "";
        }
        ClusterRecord record = calls.record();
        if (ownership.isStranded(note, seen, now)) {
            stopBesideOtherStore();
            return "";
        } else if (record != null && isCurrent() && !noteOf(record).equals(note)) {
            store(noteOf(record));
        }
        settleBackup(record);
        leadPassing.look(seen, ownership.isBesideOtherStore(note, seen), now);
        ReplicaFacts store = seen.store();
        if (store != null && store.voters().stream().anyMatch(each -> each.replica() != store.replica())) {
            calls.doubtForming();
        }
        if (store != null && store.leads()) {
            renew(store, now);
        } else {
            renewal = null;
            behindNanos = null;
        }
        if (isImage(now)) {
            startOver(IMAGE);
            return "";
        }
        lookForOthers(now);
        if (record != null && isCurrent()) {
            survival.look(record, seen.replicas(), store, now);
            if (renewal == null && seen.hearsLeader()) {
                leadPassing.renew(record, seen.replicas(), now);
            }
            boolean isSilent = calls.unchangedNanos() > 0 || !calls.problem().isEmpty();
            if (isSilent && (store == null || !store.hearsLeader())) {
                lookAround(now);
                String why = seen.survey().hasMajority() ? "" : seek(now);
                // Without a lease, the usual report of a lost majority says what to do.
                if (phase != Phase.SERVING || (record.leaseMillis > 0 && calls.unchangedNanos() > 2 * RENEW_NANOS)) {
                    return why;
                }
            }
        }
        if (isForming()) {
            return whyNoCommands(true);
        }
        if (!hasTested) {
            testIfDue(now);
        }
        hasWorked |= hasTested && isCurrent();
        if ((settings.leaseMillis() > 0 || ownership.isTaken(note, seen.cluster())) && isUnproven()) {
            // A rollout stops here. It would replace the instances that have a working arbiter.
            return problem().isEmpty()
                    ? "this node tests whether its arbiter takes backups"
                    : "this node cannot use its arbiter: " + problem();
        }
        boolean isRenewed =
                renewal == null ? calls.seemsRenewed(seen.cluster(), now) : calls.permits(seen.cluster(), now);
        return problem().isEmpty() && behindNanos == null ? intruding : whyNotServe(isRenewed, now);
    }

    /** Forgets the backup of this node once the record names it or a later one. */
    private void settleBackup(@Nullable ClusterRecord record) {
        Saved saved = unrecorded;
        if (saved != null && (record == null ? isUnrecorded() : saved.equals(record.backup))) {
            unrecorded = null;
            effects.recorded(saved);
        } else if (saved != null && record != null && record.hasLaterBackup(saved)) {
            unrecorded = null;
        }
    }

    private boolean isImage(long now) {
        ClusterRecord record = calls.record();
        ReplicaFacts store = seen.store();
        if (record != null && store != null && isCurrent() && record.isImage(store)) {
            return true;
        } else if (behindNanos == null || renewal == null || record == null || store == null) {
            return false;
        }
        return now - behindNanos >= BEHIND_NANOS || renewal.isImage(record, store);
    }

    private void lookForOthers(long now) {
        String disputed = rivals.look(seen, note, now);
        intruding = grounds.whyIntruding(seen);
        intruding = intruding.isEmpty() ? disputed : intruding;
        if (rivals.needsSeeds()) {
            lookAround(now);
        }
    }

    private void lookAround(long now) {
        if (now - lookAroundNanos >= 0) {
            lookAroundNanos = now + SECOND;
            effects.lookAround();
        }
    }

    private GenerationNote noteOf(ClusterRecord record) {
        return GenerationNote.of(calls.isForming(record.cluster) ? Kind.HELD : Kind.RECORDED, settings.place(), record);
    }

    private boolean store(GenerationNote next) {
        boolean isStored = effects.note(next);
        note = isStored ? next : note;
        return isStored;
    }

    private void renew(ReplicaFacts store, long now) {
        Renewal own = renewal == null || renewal.term() != store.term()
                ? new Renewal(settings, process, store.term(), now)
                : renewal;
        renewal = own;
        own.firstBackup.look(effects.backupProgress(), calls.problem().isEmpty(), now);
        ClusterRecord record = isCurrent() ? calls.record() : adopted(store);
        boolean isBehind = record != null && (own.isOutranked(record) || own.isImage(record, store));
        behindNanos = !isBehind ? null : behindNanos == null ? Long.valueOf(now) : behindNanos;
        if (record == null || isBehind || !calls.mayCall(now) || calls.isStale(2 * RENEW_NANOS, now)) {
            return;
        }
        // A swap finds out as much as a read, so it takes the place of one.
        long interval = Math.min(RENEW_NANOS, record.permitMillis() * MILLI / 6);
        boolean hasNewRival = rivals.disputed() != 0 && rivals.disputed() != record.rival;
        boolean isUrgent = own.isUrgent(record, store) || unrecorded != null || hasNewRival || calls.awaitsProbe();
        if (isUrgent || own.isDue(interval - interval / 8, now)) {
            ClusterRecord next = own.next(record, store, seen.fleet(), unrecorded, now);
            next.aliveMicros = effects.wallMicros();
            next.rival = rivals.disputed() == 0 ? next.rival : rivals.disputed();
            calls.swap(next, now);
        }
    }

    /** Returns the record in which a running cluster enters itself; null if it may not. */
    private @Nullable ClusterRecord adopted(ReplicaFacts store) {
        ClusterRecord record = calls.record();
        GenerationNote own = note;
        boolean isFree = record == null
                ? calls.isKnown() && !hadRecord() && !ownership.hasOthersBackups && seesAll(store)
                // With a note, it is an older record of this store, as after a move and back.
                : own != null || (ownership.isFollowed && (record.state == State.CLOSED || isExpired(record)));
        if (store.level() < FeatureLevel.ARBITER || !isFree) {
            return null;
        }
        ClusterRecord next = ClusterRecord.after(record, seen.cluster(), own == null ? random.nextLong() : own.store());
        next.generation = Math.max(next.generation, own == null ? 0 : own.generation());
        if (own != null && record != null) {
            next.follow(own.formers());
        }
        return next;
    }

    private boolean isExpired(ClusterRecord record) {
        return calls.unchangedNanos() >= record.waitMillis * MILLI;
    }

    /** A voter that this node does not see may know a record. */
    private boolean seesAll(ReplicaFacts store) {
        return store.voters().stream()
                .map(voter -> seen.fleet().named(voter.node()))
                .allMatch(each -> each != null && each.member().isLive() && each.holds(seen.cluster()));
    }

    /** Looks for a ground to claim, and returns for what the node waits. */
    private String seek(long now) {
        String why = grounds.whyNot(seen, seeds, ownership.isFollowed, now);
        why = why.isEmpty() ? effects.whyNotClaim(seen.store()) : why;
        String beside = phase == Phase.FOUNDING ? rivals.whyNotFound(seen.fleet(), seeds, now) : rivals.whyMoved();
        why = why.isEmpty() ? beside : why;
        ClusterRecord record = calls.record();
        boolean mayBuild = now - buildNanos >= 0 && calls.mayCall(now) && calls.hasAnsweredWithin(2 * SECOND, now);
        if (why.isEmpty() && mayBuild && hasTested) {
            ReplicaFacts own = seen.store();
            build(own != null && record != null && record.isContinuedBy(own, seen.cluster()), false);
            return "this node founds a cluster";
        }
        testIfDue(now);
        return why.isEmpty() ? whyNotBuilt() : why;
    }

    private String whyNotBuilt() {
        return notBuilt.isEmpty() ? "this node prepares to found a cluster" : "no cluster is founded: " + notBuilt;
    }

    /** An arbiter that takes no writes makes a living leader look dead. */
    private void testIfDue(long now) {
        if (now - testNanos >= 0 && calls.mayCall(now) && calls.isKnown()) {
            testNanos = now + TEST_NANOS;
            calls.test(now);
        }
    }

    private void build(boolean fromReplica, boolean isRestored) {
        ClusterRecord former = rivals.former();
        long drawn = random.nextLong(1, Long.MAX_VALUE);
        // Clients follow a cluster whose id continues that of their own.
        long continued = former == null ? drawn : ClusterIdLineage.successorOf(former.cluster, drawn);
        long source = isRestored ? Objects.requireNonNull(note).sourceMillis() : 0;
        ClusterRecord next = first(former, isRestored ? seen.cluster() : fromReplica ? continued : drawn, source);
        next.state = fromReplica ? State.OPEN : State.FORMING;
        next.owesBackup |= isRestored;
        claimed = next;
        Kind kind = fromReplica ? Kind.UNCLAIMED : Kind.UNCLAIMED_COPY;
        String version = Objects.toString(calls.version(), "");
        note = new GenerationNote(
                kind, settings.place(), next.store, next.generation, next.cluster, version, List.of(), 0, source);
        phase = Phase.BUILDING;
        renewal = null;
        survival.forget();
        effects.build(new Claim(note, former, fromReplica, fromReplica ? seen.store() : null, next.quiet));
    }

    private ClusterRecord first(@Nullable ClusterRecord former, long cluster, long sourceMillis) {
        ClusterRecord next = ClusterRecord.after(former, cluster, random.nextLong());
        next.restoredFrom(sourceMillis);
        next.leaseMillis = settings.leaseMillis();
        next.waitMillis = next.permitMillis();
        next.quiet = next.quiet.max(QuietTimes.LEAST);
        return next;
    }

    /** Swaps the cluster in that this node has built, or finds that another has won. */
    private String claim(long now) {
        GenerationNote own = Objects.requireNonNull(note);
        ClusterRecord record = calls.record();
        if (calls.isStale(RENEW_NANOS, now)) {
            return "this node has built a cluster, and waits for the arbiter: " + calls.problem();
        } else if (record != null && isCurrent() && !calls.isConfirmed()) {
            claimed = record;
        } else if (record != null && isCurrent()) {
            if (!store(noteOf(record))) { // Files that never served may be deleted.
                return "this node has won its claim, but cannot write that to its directory: check the disk";
            }
            claimed = null;
            phase = Phase.SERVING;
            effects.start();
            return "";
        } else if (record == null && !own.version().isEmpty()) {
            return "this node has built a cluster, and waits for the arbiter: its record is missing";
        } else if (!own.version().equals(Objects.toString(calls.version(), ""))) {
            startOver("The record has changed while this node built cluster " + Long.toHexString(own.cluster()));
            return "";
        } else if (record == null && ownership.hasOthersBackups && emptyClaim() != 0) {
            startOver("Backups have appeared while this node built the empty store " + Long.toHexString(own.cluster()));
            return "";
        } else if (claimed == null && own.kind() == Kind.UNCLAIMED_COPY) {
            // The record must name the backup, and only the process that has read it knew which.
            startOver("A restart has interrupted the claim of cluster " + Long.toHexString(own.cluster()));
            return "";
        }
        if (claimed == null) {
            claimed = first(record, own.cluster(), own.sourceMillis());
            claimed.loss = "a claim that a restart has interrupted";
            claimed.owesBackup = true; // It may be that of a restore.
        }
        if (calls.mayCall(now)) {
            calls.swap(claimed.copy(), now);
        }
        return "this node founds cluster " + Long.toHexString(own.cluster());
    }

    /**
     * Continues a restored cluster, or the sealed replica of a last voter, as the next generation.
     */
    private String awaitFormer(long now) {
        ClusterRecord record = calls.record();
        boolean isSealed = Objects.requireNonNull(note).kind() == Kind.SEALED;
        testIfDue(now);
        if (!calls.problem().isEmpty() || calls.isStale(RENEW_NANOS, now)) {
            return "this node waits for the arbiter" + (calls.problem().isEmpty() ? "" : ": " + calls.problem());
        } else if (isSealed && (record == null || isReplaced())) {
            return record == null ? "this node waits for the arbiter: its record is missing" : "";
        } else if (!isSealed && record != null && isOutrun(record)) {
            return "";
        } else if (!isSealed && record != null && record.state != State.CLOSED && !isExpired(record)) {
            return "this node has a restored cluster, and waits until cluster " + Long.toHexString(record.cluster)
                    + " has not renewed its record for " + record.waitMillis / 1_000 + " s";
        } else if (now - buildNanos >= 0 && calls.mayCall(now)) {
            build(true, !isSealed);
        }
        return whyNotBuilt();
    }

    /** Gives up if the consent of the person has ended, and says so. */
    private boolean isOutrun(ClusterRecord record) {
        GenerationNote next = consent.after(Objects.requireNonNull(note), seen.cluster(), record, calls.version());
        if (!next.equals(note)) {
            store(next);
        }
        if (!Consent.hasEnded(next)) {
            return false;
        }
        String why = "Cluster " + Long.toHexString(record.cluster) + " has begun or run since this node was restored";
        if (Consent.wasNeedless(seen.cluster(), record)) {
            startOver(why);
        } else {
            phase = Phase.STOPPED;
            effects.stop(why + ". Stop all instances, restore again, and start the others when this one is ready");
        }
        return true;
    }

    private String closeRecord(long now) {
        ClusterRecord record = calls.record();
        if (record != null && record.cluster == seen.cluster() && record.state == State.CLOSED) {
            endClosing(true);
        } else if (record == null || !isCurrent() || closingTries >= CLOSING_TRIES) {
            endClosing(false);
        } else if (record.isAheadOf(Objects.requireNonNull(unrecorded))) {
            // After a restart, a sealed replica would continue the store without any wait.
            startOver(IMAGE);
            endClosing(false);
        } else if (calls.mayCall(now) && !calls.isStale(Long.MAX_VALUE, now)) {
            ClusterRecord next = record.copy();
            next.isWhole = true;
            next.state = State.CLOSED;
            next.name(unrecorded);
            calls.swap(next, now);
        }
        return "";
    }

    private void endClosing(boolean isDone) {
        phase = Phase.STOPPED;
        effects.closed(isDone);
    }
}
