package io.murmuration.consensus.internal.node;

import akka.actor.typed.ActorSystem;
import io.murmuration.consensus.Backup;
import io.murmuration.consensus.CoordinationSettings;
import io.murmuration.consensus.bootstrap.Arbitration;
import io.murmuration.consensus.bootstrap.Arbitration.Claim;
import io.murmuration.consensus.bootstrap.Arbitration.Phase;
import io.murmuration.consensus.bootstrap.Arbitration.Situation;
import io.murmuration.consensus.bootstrap.ClusterRecord;
import io.murmuration.consensus.bootstrap.ClusterRecord.Saved;
import io.murmuration.consensus.bootstrap.GenerationNote;
import io.murmuration.consensus.bootstrap.Standing;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.group.Permit;
import io.murmuration.consensus.group.ReplicaFacts;
import io.murmuration.consensus.internal.arbiter.Arbiter;
import io.murmuration.consensus.internal.arbiter.Arbiters;
import io.murmuration.consensus.internal.backup.BackupPlace;
import io.murmuration.consensus.internal.backup.TransientBackups;
import io.murmuration.consensus.internal.backup.TransientBackups.Written;
import io.murmuration.consensus.internal.client.Timing;
import io.murmuration.consensus.log.FileErrors;
import io.murmuration.consensus.log.LogException;
import io.murmuration.consensus.log.NodeDirectory;
import io.murmuration.consensus.machine.QuietTimes;
import io.murmuration.consensus.transport.Aside;
import io.murmuration.membership.Surroundings;
import io.murmuration.membership.member.Address;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link Arbitration} of a transient node. Calls to the arbiter and work on files run on
 * other threads. Their results return to the node's actor, which alone uses this, with its replicas.
 */
final class ArbiterClient implements Arbitration.Effects, Permit {

    /** Where the node has its record, its backups and its files. */
    record Places(Arbiter arbiter, TransientBackups backups, TransientStorage storage, NodeDirectory directory) {}

    private static final Logger LOG = LoggerFactory.getLogger(ArbiterClient.class);
    private static final Duration SOON = Duration.ofMillis(100);
    private static final Duration LATER = Duration.ofMillis(500);
    private static final long SETTLE_NANOS = Duration.ofMillis(300).toNanos();

    private final CoordinationActor node;
    private final Arbiter arbiter;
    private final TransientBackups backups;
    private final TransientStorage storage;
    private final NodeDirectory directory;
    private final Surroundings runtime;
    private final Timing timing;
    private final ArbiterWatch watch;
    private final Executor aside;
    private final Arbitration core;
    private final boolean isBackupDir;

    /** Whether the arbiter has passed its test. One call runs at a time. */
    private volatile boolean isTested;

    private volatile boolean hasWarned;
    private volatile String whyNoBackup = "";

    /** Whether {@code backup.dir} has failed the test, and only takes backups. */
    private boolean isUnfit;

    /** The cluster of files that no record has named, until the folder has said whether it is over. */
    private long unnoted;

    private boolean isLooking;
    private boolean isRaising;
    private boolean hasBuilt;
    private String builtFrom = "";
    private String lastFailure = "";
    private @Nullable Written written;
    private Consumer<Boolean> whenClosed = isDone -> {};
    private String problem = "";
    private String loss = "";

    ArbiterClient(CoordinationActor node, CoordinationSettings settings, Places places, ActorSystem<?> system) {
        this.node = node;
        arbiter = places.arbiter();
        backups = places.backups();
        storage = places.storage();
        directory = places.directory();
        runtime = Surroundings.of(system);
        timing = Timing.of(system);
        watch = ArbiterWatch.get(system);
        aside = system.dispatchers().lookup(Aside.WORK);
        isBackupDir = settings.arbiter().url().isEmpty()
                && settings.arbiter().lease().isZero();
        int first = Math.max(1, Math.min(settings.founders().expect(), settings.wantedVoters()));
        core = new Arbitration(
                new Arbitration.Settings(
                        arbiter.toString().hashCode(),
                        settings.arbiter().lease().toMillis(),
                        settings.founders().expect(),
                        first > 2 && first % 2 == 0 ? first - 1 : first,
                        settings.arbiter().waitForVoters().toNanos(),
                        SETTLE_NANOS),
                clusterOfFiles(),
                directory.note(),
                new SplittableRandom(runtime.seeds().getAsLong()),
                new Arbitration.Start(this, runtime.nowNanos()));
        unnoted = directory.note() == null ? clusterOfFiles() : 0;
        node.execute(this::tick);
    }

    private long clusterOfFiles() {
        return directory.standing() instanceof Standing.Initialised files ? files.clusterId() : 0;
    }

    /** Returns whether the node must neither start a replica nor join a cluster. */
    boolean holdsFiles() {
        noticeRecovery();
        return !isUnfit && core.holdsFiles();
    }

    private void noticeRecovery() {
        if (!isUnfit && !core.holdsFiles() && GenerationNote.RESTORED.equals(directory.note())) {
            core.restored(clusterOfFiles(), runtime.nowNanos());
        }
    }

    /** Returns whether this process has built the cluster that the node enters now. */
    boolean takeBuilt() {
        boolean was = hasBuilt;
        hasBuilt = false;
        return was;
    }

    boolean isOver(long cluster) {
        return core.isOver(cluster);
    }

    /** Returns whether a cluster is founded as without an arbiter. */
    boolean leavesFounding() {
        return isUnfit || core.leavesFounding();
    }

    String waiting() {
        return isUnfit || core.leavesFounding() ? "" : core.waiting();
    }

    long mark() {
        return core.mark();
    }

    String whyNotRecover() {
        return isUnfit ? "" : core.whyNotRecover();
    }

    /** The node has entered a cluster, or has got a replica of it. */
    void entered(long cluster) {
        if (!isUnfit) {
            core.entered(cluster, runtime.nowNanos());
            GenerationNote known = core.note();
            if (known != null && directory.note() == null) {
                note(known);
            }
        }
    }

    void listed(List<Address> seeds) {
        pass((own, now) -> own.listed(seeds, now));
    }

    void stop() {
        core.stop();
        aside.execute(arbiter::close);
    }

    private void tick() {
        if (core.phase() != Phase.STOPPED) {
            look();
            timing.after(core.isUnsettled() ? SOON : LATER, () -> node.execute(this::tick));
        }
    }

    /** Something has changed that may concern the record. */
    void lookSoon() {
        if (!isLooking) {
            isLooking = true;
            node.execute(this::look);
        }
    }

    private void look() {
        isLooking = false;
        ReplicaHost hosts = node.hosts();
        CompletionStage<List<ReplicaFacts>> facts =
                hosts == null ? CompletableFuture.completedStage(List.of()) : hosts.inspect();
        facts.thenAccept(replicas -> pass((own, now) -> {
            if (hosts == node.hosts()) {
                own.look(new Situation(node.cluster(), replicas, node.fleet(), node.survey()), now);
            }
        }));
    }

    /** Gives the core an input, from any thread. It waits while another part has the directory. */
    private void pass(ObjLongConsumer<Arbitration> input) {
        node.execute(() -> {
            if (node.isChangingFiles()) {
                timing.after(SOON, () -> pass(input));
            } else if (core.phase() != Phase.STOPPED) {
                noticeRecovery();
                input.accept(core, runtime.nowNanos());
                report();
            }
        });
    }

    private void report() {
        whyNoBackup = core.whyNoBackup();
        if (!core.problem().equals(problem)) {
            problem = core.problem();
            if (problem.isEmpty()) {
                LOG.info("the arbiter works again: arbiter={}", arbiter);
            } else {
                LOG.error("the arbiter does not work: arbiter={} reason={}", arbiter, problem);
            }
        }
        if (!core.loss().equals(loss)) {
            loss = core.loss();
            if (!loss.isEmpty()) {
                LOG.warn("acknowledged writes may be lost, as this cluster continues from {}", loss);
            }
        }
        ClusterRecord record = core.record();
        watch.publish(new ArbiterWatch.Status(
                arbiter.toString(),
                record == null ? 0 : record.generation(),
                record == null ? 0 : record.leaseMillis(),
                problem,
                loss));
        node.arbitrated();
    }

    @Override
    public String whyNotServe(long nowNanos) {
        return isUnfit ? "" : core.whyNotServe(nowNanos);
    }

    @Override
    public int votersForCommands() {
        return isUnfit ? 0 : core.votersForCommands();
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

    /** Makes a call on another thread, and passes its answer on. */
    private void call(Callable<ObjLongConsumer<Arbitration>> call) {
        aside.execute(() -> {
            try {
                pass(call.call());
            } catch (Arbiters.IgnoresConditions unfit) {
                node.execute(() -> refuse(unfit));
            } catch (Exception | LinkageError e) {
                String why = e instanceof IOException io ? FileErrors.text(io) : String.valueOf(e.getMessage());
                pass((own, now) -> own.failed(why, now));
            }
        });
    }

    private void refuse(Arbiters.IgnoresConditions unfit) {
        core.stop();
        if (isBackupDir) {
            LOG.warn("the backup folder only takes backups, and decides nothing: reason={}", unfit.getMessage());
            isUnfit = true;
            node.changed();
        } else {
            stop(String.valueOf(unfit.getMessage()));
        }
    }

    private void testArbiter() throws IOException {
        Arbiters.test(arbiter, backups.prefix() + "test");
        isTested = true;
    }

    @Override
    public void read() {
        long files = unnoted;
        call(() -> {
            Arbiter.Stored stored = arbiter.read(backups.prefix() + "record").orElse(null);
            ClusterRecord record = stored == null ? null : ClusterRecord.decode(stored.bytes());
            boolean isNamed = record != null && record.cluster() == files;
            boolean isOver = files != 0 && !isNamed && backups.clusters().isOver(files);
            testAtFirst();
            return (own, now) -> {
                unnoted = 0;
                if (isOver && own.phase() == Phase.STARTING) {
                    own.outdated("Cluster " + Long.toHexString(files) + " is over, as the backup folder says");
                }
                own.found(stored == null ? null : stored.version(), record, now);
            };
        });
    }

    /** An arbiter that can only be read still says which cluster is current. */
    private void testAtFirst() throws Arbiters.IgnoresConditions {
        try {
            if (!isTested) {
                testArbiter();
            }
        } catch (Arbiters.IgnoresConditions unfit) {
            throw unfit;
        } catch (IOException e) {
            if (!hasWarned) {
                hasWarned = true;
                LOG.error("this node cannot write backups: reason={}", e.getMessage());
            }
        }
    }

    @Override
    public void swap(@Nullable String version, byte[] record) {
        call(() -> {
            if (!isTested) {
                testArbiter();
            }
            String next = arbiter.swap(backups.prefix() + "record", version, record).orElse(null);
            return (own, now) -> {
                isRaising = false;
                own.swapped(next, now);
                tellReplicas(new RaftActor.Permitted());
            };
        });
    }

    private void tellReplicas(RaftActor.Command command) {
        ReplicaHost hosts = node.hosts();
        if (hosts != null) {
            hosts.tellAll(command);
        }
    }

    @Override
    public void test() {
        call(() -> {
            testArbiter();
            return Arbitration::tested;
        });
    }

    @Override
    public void lookAround() {
        node.lookAround();
    }

    @Override
    public boolean note(GenerationNote note) {
        try {
            if (clusterOfFiles() == note.cluster()) {
                directory.note(note);
            }
            return true;
        } catch (LogException e) {
            LOG.debug("the note of the generation is not stored: reason={}", e.getMessage());
            return false;
        }
    }

    @Override
    public void seal(String group) {
        tell(group, new RaftActor.Seal());
    }

    @Override
    public void takeOver(String group, long term) {
        tell(group, new RaftActor.TakeOver(term));
    }

    private void tell(String group, RaftActor.Command command) {
        ReplicaHost hosts = node.hosts();
        HostedReplica replica = hosts == null ? null : hosts.hosted(group);
        if (replica != null) {
            replica.actor.tell(command);
        }
    }

    @Override
    public void build(Claim claim) {
        ReplicaAddress self =
                node.address(new SplittableRandom(runtime.seeds().getAsLong()).nextLong(1, Long.MAX_VALUE));
        long wallMicros = runtime.wallMicros().getAsLong();
        node.leaveCluster(() -> aside.execute(() -> {
            try {
                TransientStorage.Built built = storage.build(claim, self, wallMicros);
                pass((own, now) -> {
                    hasBuilt = true;
                    builtFrom = built.backup() == null ? "" : built.backup().file();
                    own.built(built.backup(), built.loss(), now);
                });
            } catch (IOException | RuntimeException e) {
                String why = String.valueOf(e.getMessage());
                pass((own, now) -> notBuilt(why, now));
            }
        }));
    }

    private void notBuilt(String why, long now) {
        if (!why.equals(lastFailure)) {
            lastFailure = why;
            LOG.error("no cluster is founded: reason={}", why);
        }
        if (directory.isHalfReplaced()) {
            core.stop();
            stop(why + ". Check the disk, and start this node again");
        } else {
            core.notBuilt(why, clusterOfFiles(), directory.note(), now);
        }
    }

    @Override
    public void start() {
        if (hasBuilt) {
            long cluster = clusterOfFiles();
            String backup = builtFrom;
            LOG.info("cluster claimed: cluster={} arbiter={}", Long.toHexString(cluster), arbiter);
            aside.execute(() -> {
                try {
                    storage.began(cluster, backup);
                } catch (IOException e) {
                    LOG.warn("older nodes may not learn of this cluster: reason={}", FileErrors.text(e));
                }
            });
        }
        node.refreshSoon();
    }

    @Override
    public void superseded(String why) {
        hasBuilt = false;
        node.leaveCluster(() -> storage.setAside(why));
    }

    @Override
    public void stop(String why) {
        node.leaveCluster(() -> node.fail("", new IllegalStateException(why)));
    }

    /** Returns where the leader's scheduled backups go. */
    BackupPlace backups() {
        return new BackupPlace() {

            @Override
            public Optional<Instant> newest() throws IOException {
                return backups.newest();
            }

            @Override
            public String save(Backup backup) throws IOException {
                if (!whyNoBackup.isEmpty()) {
                    throw new IOException(whyNoBackup);
                }
                Written next = backups.save(backup, bytes -> {});
                node.execute(() -> saved(next));
                return backups.locate(next.saved().file());
            }
        };
    }

    private void saved(Written next) {
        written = next;
        if (isUnfit) {
            recorded(next.saved());
        } else {
            pass((own, now) -> own.saved(next.saved(), now));
        }
    }

    @Override
    public void recorded(Saved backup) {
        Written last = written;
        if (last != null && last.saved().equals(backup)) {
            aside.execute(() -> backups.deleteSurplus(last));
        }
    }

    /** Ends the cluster of its last voter, whose logs are closed, with this backup. */
    void close(Written last, long revision, Consumer<Boolean> then) {
        boolean isRecorded = !isUnfit && core.canClose();
        whenClosed = isDone -> aside.execute(() -> {
            try {
                end(last, revision, isRecorded, isDone);
            } finally {
                node.execute(() -> then.accept(isDone));
            }
        });
        if (isRecorded) {
            core.close(last.saved(), runtime.nowNanos());
        } else {
            closed(isUnfit || core.isUnrecorded());
        }
    }

    private void end(Written last, long revision, boolean isRecorded, boolean isDone) {
        String file = backups.locate(last.saved().file());
        if (!isDone) {
            LOG.error(
                    "the last backup is whole, but the record is not closed, so the store also stays in {}: file={}"
                            + " reason={}",
                    directory.place(),
                    file,
                    problem.isEmpty() ? "the record has changed" : problem);
            return;
        }
        storage.end(last, isRecorded);
        LOG.info("final backup written: file={} revision={}", file, revision);
        backups.deleteSurplus(last);
    }

    @Override
    public void closed(boolean isDone) {
        whenClosed.accept(isDone);
    }
}
