package io.murmuration.consensus.life;

import io.murmuration.consensus.autopilot.GroupCalls;
import io.murmuration.consensus.bootstrap.Arbitration;
import io.murmuration.consensus.bootstrap.Arbitration.Phase;
import io.murmuration.consensus.bootstrap.ArbitrationEffects;
import io.murmuration.consensus.bootstrap.Claim;
import io.murmuration.consensus.bootstrap.ClusterRecord;
import io.murmuration.consensus.bootstrap.ClusterRecord.Saved;
import io.murmuration.consensus.bootstrap.Fleet;
import io.murmuration.consensus.bootstrap.GenerationNote;
import io.murmuration.consensus.bootstrap.Situation;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.group.Permit;
import io.murmuration.consensus.group.ReplicaFacts;
import io.murmuration.consensus.life.NodeProcess.Level;
import io.murmuration.consensus.machine.QuietTimes;
import io.murmuration.membership.member.Address;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs the {@link Arbitration} of a transient node, through all clusters that it belongs to. */
final class Generations implements ArbitrationEffects, ArbiterCalls.Answers, Permit {

    private static final Duration SOON = Duration.ofMillis(100);
    private static final Duration TRANSFER = Duration.ofSeconds(2);
    private static final long LOG_NANOS = Duration.ofMinutes(1).toNanos();
    private static final Duration LATER = Duration.ofMillis(500);

    private final NodeLife life;
    private final NodeProcess process;
    private final NodeFiles files;
    private final ArbiterCalls arbiter;
    private final Arbitration core;

    /** Whether a folder for backups has failed the test, and decides nothing. */
    private boolean isUnfit;

    /** The cluster of files that no record has named, until the arbiter has answered. */
    private long unnoted;

    /** Of the record as last found; null if there was none, or a claim has begun since. */
    private @Nullable String foundVersion;

    private boolean claimsFromReplica;

    /** The replica of the store at the last look; in a stop, at the last one at which it ran. */
    private @Nullable ReplicaFacts store;

    private boolean isLooking;
    private boolean isRaising;

    /** What this process has built, until the node enters it. */
    private NodeFiles.@Nullable Built built;

    private @Nullable StoredBackup stored;
    private Consumer<Boolean> whenClosed = isDone -> {};

    // What was logged last.
    private String notBuilt = "";
    private String problem = "";
    private boolean wasSlow;
    private long loggedNanos;
    private String loss = "";

    /** The cluster that has waited for its first backup at the last report; 0 for none. */
    private long owing;

    Generations(NodeLife life, ArbiterCalls arbiter) {
        this.life = life;
        this.arbiter = arbiter;
        process = life.process;
        files = life.files;
        core = new Arbitration(
                life.settings.ofArbitration(arbiter.place()),
                files.cluster(),
                files.note(),
                new SplittableRandom(process.seed()),
                new Arbitration.Start(this, process.nowNanos()));
        unnoted = files.note() == null ? files.cluster() : 0;
        process.after(Duration.ZERO, this::tick);
    }

    /** Returns whether the node must neither start a replica nor join a cluster. */
    boolean holdsFiles() {
        return !isUnfit && (core.holdsFiles() || GenerationNote.isRestored(files.note()));
    }

    /** Returns whether the files have a replica that runs next, unless the record forbids it. */
    boolean isStarting() {
        return switch (core.phase()) {
            case STARTING, SERVING -> files.cluster() != 0;
            case BUILDING, CLAIMING -> true;
            case FOUNDING, RESTORED, CLOSING, STOPPED -> false;
        };
    }

    /** Returns whether its replica is closed for a claim, for which a newcomer has to wait. */
    boolean buildsFromReplica() {
        return claimsFromReplica && core.phase() == Phase.BUILDING;
    }

    /** Returns whether this process has built the cluster that the node enters now. */
    boolean takeBuilt() {
        boolean was = built != null;
        built = null;
        return was;
    }

    /** Returns whether the record says which cluster is current. */
    boolean decides() {
        return !isUnfit;
    }

    boolean mayJoin(long cluster, Fleet fleet) {
        return isUnfit || core.mayJoin(cluster, fleet);
    }

    /** Returns whether a cluster is founded as without an arbiter. */
    boolean leavesFounding() {
        return isUnfit || core.leavesFounding();
    }

    String waiting() {
        return leavesFounding() ? "" : core.waiting();
    }

    long mark() {
        return core.mark();
    }

    boolean disputes() {
        return core.disputes();
    }

    boolean succeeds() {
        return core.succeeds();
    }

    boolean canSave() {
        return core.hasWorked() && store != null && store.lastIndex() > 0;
    }

    /** Also reads the record again while there is no such heir. */
    long termOfHeirAfter(long index) {
        long term = core.termOfHeirAfter(index);
        if (term == 0 && !life.isChangingFiles()) {
            core.awaitHeir(process.nowNanos());
        }
        return term;
    }

    boolean awaitsArbiter() {
        return !life.isChangingFiles() && core.awaitsArbiter(process.nowNanos());
    }

    /** Returns false while this node writes a backup, or waits to try again. */
    boolean hasSaved() {
        LocalReplicas replicas = life.replicas();
        return replicas == null || store == null || replicas.hasSaved(store);
    }

    boolean missesRecord() {
        return core.record() == null && core.expectsRecord();
    }

    void saveAhead() {
        LocalReplicas replicas = life.replicas();
        if (replicas != null && store != null) {
            replicas.saveAhead(store);
        }
    }

    boolean isSaving() {
        LocalReplicas replicas = life.replicas();
        return replicas != null && replicas.isSaving();
    }

    String whyNotRecover() {
        return isUnfit ? "" : core.whyNotRecover();
    }

    /** The node enters a cluster, or gets a replica of it. */
    void enters(long cluster) {
        if (!isUnfit) {
            core.entered(cluster, process.nowNanos());
            GenerationNote known = core.note();
            if (known != null && !known.equals(files.note())) {
                note(known);
            }
        }
    }

    void listed(List<Address> seeds) {
        pass((own, now) -> own.listed(seeds, now));
    }

    void end() {
        core.stop();
        arbiter.close();
    }

    private void tick() {
        if (core.phase() != Phase.STOPPED) {
            look();
            process.after(core.isUnsettled() ? SOON : LATER, this::tick);
        }
    }

    /** Something has changed that may concern the record. */
    void lookSoon() {
        if (!isLooking) {
            isLooking = true;
            process.after(Duration.ZERO, this::look);
        }
    }

    private void look() {
        isLooking = false;
        LocalReplicas replicas = life.replicas();
        Consumer<List<ReplicaFacts>> inspected = facts -> pass((own, now) -> {
            if (Objects.equals(replicas, life.replicas())) {
                Situation situation = new Situation(life.cluster(), facts, life.fleet(), process.survey());
                store = situation.store() == null && !life.stays() ? store : situation.store();
                own.look(situation, now);
            }
        });
        if (replicas == null) {
            inspected.accept(List.of());
        } else {
            replicas.inspect(inspected);
        }
    }

    /** Gives the core an input. That waits while another part has the directory. */
    private void pass(ObjLongConsumer<Arbitration> input) {
        if (life.isChangingFiles()) {
            process.after(SOON, () -> pass(input));
        } else if (core.phase() != Phase.STOPPED) {
            if (!core.holdsFiles() && GenerationNote.isRestored(files.note())) {
                core.restored(files.cluster(), process.nowNanos());
            }
            input.accept(core, process.nowNanos());
            noteWhatWasHeard();
            report();
        }
    }

    private void noteWhatWasHeard() {
        GenerationNote known = core.note();
        if (known != null
                && GenerationNote.isHeard(known)
                && !known.equals(files.note())
                && (files.note() == null || GenerationNote.isHeard(files.note()))) {
            note(known);
        }
    }

    private void report() {
        // The texts of drivers differ from call to call.
        boolean isNews = problem.isEmpty()
                || core.problem().isEmpty()
                || wasSlow
                || process.nowNanos() - loggedNanos >= LOG_NANOS;
        if (isNews && !core.problem().equals(problem)) {
            problem = core.problem();
            wasSlow = core.isSlow();
            loggedNanos = process.nowNanos();
            if (problem.isEmpty()) {
                process.log(Level.INFO, "the arbiter works again: arbiter=" + arbiter.place());
            } else if (core.isSlow()) {
                process.log(Level.WARN, "the arbiter is slow: arbiter=" + arbiter.place() + " reason=" + problem);
            } else {
                process.log(
                        Level.ERROR, "the arbiter does not work: arbiter=" + arbiter.place() + " reason=" + problem);
            }
        }
        if (!core.loss().equals(loss)) {
            loss = core.loss();
            if (!loss.isEmpty()) {
                process.log(Level.WARN, "acknowledged writes may be lost, as this cluster continues from " + loss);
            }
        }
        ClusterRecord record = core.record();
        if (record != null && record.cluster() == owing && record.hasGivenBackupUp()) {
            process.log(
                    Level.WARN,
                    "the new cluster takes writes although its first backup fails or hangs, so a crash can lose"
                            + " them, and undo the choice of a backup");
        }
        owing = record != null && record.owesBackup() ? record.cluster() : 0;
        arbiter.report(core);
        life.arbitrated();
    }

    @Override
    public String whyNotServe(long nowNanos) {
        return isUnfit ? "" : core.whyNotServe(nowNanos);
    }

    @Override
    public String whyNoCommands(boolean isStore) {
        return isUnfit ? "" : core.whyNoCommands(isStore);
    }

    @Override
    public boolean mayGrant(QuietTimes reliance, long nowNanos) {
        boolean may = isUnfit || core.mayGrant(reliance, nowNanos);
        if (!may && !isRaising) {
            isRaising = true;
            lookSoon();
        }
        return may;
    }

    @Override
    public void read() {
        boolean mayAdopt = core.phase() == Phase.STARTING || core.phase() == Phase.SERVING;
        arbiter.read(mayAdopt ? life.cluster() : core.emptyClaim(), unnoted, this);
    }

    @Override
    public void found(@Nullable String version, @Nullable ClusterRecord record, ArbiterCalls.Beside beside) {
        pass((own, now) -> {
            if (beside.isOver() && own.phase() == Phase.STARTING) {
                own.outdated("Cluster " + Long.toHexString(unnoted) + " is over, as the backup folder says");
            }
            unnoted = 0;
            foundVersion = version;
            own.beside(beside.isFollowed(), beside.isForeign());
            own.found(version, record, now);
        });
    }

    @Override
    public void swap(@Nullable String version, byte[] record) {
        arbiter.swap(version, record, this);
    }

    @Override
    public long wallMicros() {
        return arbiter.wallMicros();
    }

    @Override
    public void swapped(@Nullable String version) {
        pass((own, now) -> {
            isRaising = false;
            own.swapped(version, now);
            tell(LocalReplicas::permitted);
        });
    }

    @Override
    public void test() {
        arbiter.test(this);
    }

    @Override
    public void testFile() {
        arbiter.testFile(why -> pass((own, now) -> own.fileTested(why, now)));
    }

    @Override
    public void tested() {
        pass(Arbitration::tested);
    }

    @Override
    public void failed(String why) {
        pass((own, now) -> own.failed(why, now));
    }

    @Override
    public void ignoresConditions(String why) {
        core.stop();
        if (life.settings.isOnlyFolder()) {
            process.log(Level.WARN, "the backup folder only takes backups, and decides nothing: reason=" + why);
            isUnfit = true;
            life.changed();
        } else {
            stop(why);
        }
    }

    @Override
    public void lookAround() {
        process.surveyAgain();
        life.lookUpSeeds();
    }

    @Override
    public boolean note(GenerationNote note) {
        try {
            if (files.cluster() == note.cluster()) {
                files.note(note);
            }
            return true;
        } catch (RuntimeException unwritable) {
            // The core tries again, or does not close the record. The log reports a failing disk.
            return false;
        }
    }

    @Override
    public void seal(String group) {
        tell(replicas -> replicas.seal(group));
    }

    @Override
    public void takeOver(String group, long term) {
        tell(replicas -> replicas.takeOver(group, term));
    }

    @Override
    public void transfer(String group, long voter) {
        tell(replicas -> Stream.concat(Stream.ofNullable(replicas.store()), replicas.others().stream())
                .filter(each -> each.group().equals(group))
                .forEach(each -> each.calls()
                        .change(
                                GroupCalls.LEADER,
                                id -> new Request.TransferLeader(id, voter),
                                TRANSFER,
                                (done, failure, now) -> {})));
    }

    private void tell(Consumer<LocalReplicas> what) {
        LocalReplicas replicas = life.replicas();
        if (replicas != null) {
            what.accept(replicas);
        }
    }

    @Override
    public String whyNotClaim(@Nullable ReplicaFacts store) {
        LocalReplicas replicas = life.replicas();
        ClusterRecord record = core.record();
        if (!life.failure().isEmpty()) {
            return life.failure();
        } else if (store == null) {
            return files.cluster() == 0 ? "" : "this node waits for its own replica to start";
        }
        boolean isCurrent = record != null && record.cluster() == life.cluster();
        return replicas == null || !isCurrent || replicas.mayClose(store)
                ? ""
                : "this node writes a backup before it claims the store";
    }

    @Override
    public void build(Claim claim) {
        foundVersion = null;
        claimsFromReplica = claim.replica() != null;
        BooleanSupplier isOvertaken =
                () -> foundVersion != null && !foundVersion.equals(claim.note().version());
        life.leaveCluster(() -> files.build(
                claim,
                isOvertaken,
                done -> pass((own, now) -> {
                    built = done;
                    own.built(done.backup(), done.isFromReplica(), done.loss(), done.wallMicros(), now);
                }),
                error -> pass(
                        (own, now) -> notBuilt(String.valueOf(error.getMessage()), isOvertaken.getAsBoolean(), now))));
    }

    private void notBuilt(String why, boolean isOvertaken, long now) {
        if (!why.equals(notBuilt)) {
            notBuilt = why;
            process.log(isOvertaken ? Level.INFO : Level.ERROR, "no cluster is founded: reason=" + why);
        }
        if (files.isHalfReplaced()) {
            core.stop();
            stop(why + ". Check the disk, and start this node again");
        } else {
            core.notBuilt(why, files.cluster(), files.note(), now);
        }
    }

    @Override
    public void start() {
        if (built != null) {
            long cluster = files.cluster();
            process.log(
                    Level.INFO,
                    "cluster claimed: cluster=" + Long.toHexString(cluster) + " arbiter=" + arbiter.place());
            arbiter.began(cluster, built.backup());
        }
        process.after(Duration.ZERO, life::refresh);
    }

    @Override
    public void superseded(String why) {
        built = null;
        ClusterRecord record = core.record();
        life.leaveCluster(() -> {
            files.setAside(why);
            // The voters may have returned during a claim, and groups have no logs but these.
            files.takeBack(record == null || record.isOver(record.cluster()) ? 0 : record.cluster());
        });
    }

    @Override
    public void stop(String why) {
        life.leaveCluster(() -> life.fail("", new IllegalStateException(why)));
    }

    void saved(StoredBackup backup) {
        stored = backup;
        if (isUnfit) {
            backup.deleteSurplus();
        } else {
            pass((own, now) -> own.saved(backup.saved(), now));
        }
    }

    void notSaved() {
        pass(Arbitration::notSaved);
    }

    @Override
    public long backupProgress() {
        return arbiter.backupProgress();
    }

    @Override
    public void recorded(Saved backup) {
        if (stored != null && stored.saved().equals(backup)) {
            stored.deleteSurplus();
        }
    }

    /** Ends the cluster of its last voter, whose logs are closed, with this backup. */
    void close(StoredBackup last, Consumer<Boolean> then) {
        boolean isRecorded = !isUnfit && core.canClose(last.saved());
        whenClosed = isDone -> {
            if (isDone) {
                last.endCluster(isRecorded, () -> then.accept(true));
            } else {
                last.notFinal(problem.isEmpty() ? "the record has changed" : problem);
                process.after(Duration.ZERO, () -> then.accept(false));
            }
        };
        if (isRecorded) {
            core.close(last.saved(), process.nowNanos());
        } else {
            closed(isUnfit || core.needsNoRecord());
        }
    }

    @Override
    public void closed(boolean isDone) {
        whenClosed.accept(isDone);
    }
}
