package io.murmuration.consensus.internal.node;

import akka.actor.typed.ActorSystem;
import io.murmuration.consensus.Backup;
import io.murmuration.consensus.bootstrap.Arbitration;
import io.murmuration.consensus.bootstrap.ClusterRecord;
import io.murmuration.consensus.bootstrap.ClusterRecord.Saved;
import io.murmuration.consensus.bootstrap.Rollbacks;
import io.murmuration.consensus.internal.arbiter.Arbiter;
import io.murmuration.consensus.internal.arbiter.Arbiters;
import io.murmuration.consensus.internal.arbiter.FolderArbiter;
import io.murmuration.consensus.internal.backup.AstrayBackup;
import io.murmuration.consensus.internal.backup.BackupPlace;
import io.murmuration.consensus.internal.backup.FormerGroups;
import io.murmuration.consensus.internal.backup.OfferFiles;
import io.murmuration.consensus.internal.backup.TransientBackups;
import io.murmuration.consensus.internal.backup.TransientBackups.Written;
import io.murmuration.consensus.life.ArbiterCalls;
import io.murmuration.consensus.life.StoredBackup;
import io.murmuration.consensus.log.FileErrors;
import io.murmuration.consensus.transport.Aside;
import io.murmuration.membership.Surroundings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Calls the arbiter of a transient node on other threads. The answers return to its actor. */
final class ArbiterClient implements ArbiterCalls {

    private static final Logger LOG = LoggerFactory.getLogger(ArbiterClient.class);

    private static final int READS_PER_LOOK = 3;

    private final CoordinationActor node;
    private final Arbiter arbiter;
    private final TransientBackups backups;
    private final TransientStorage storage;
    private final ArbiterWatch watch;
    private final Executor aside;
    private final LongSupplier wallMicros;
    private final AtomicLong looks = new AtomicLong();
    private final AtomicLong progress = new AtomicLong();
    private final AstrayBackup astrayLast = new AstrayBackup();

    /** Whether the arbiter has passed its test. One call runs at a time. */
    private volatile boolean isTested;

    private volatile String whyNoBackup = "";
    private volatile boolean owesBackup;
    private volatile boolean isAway;

    /** The record as last read. */
    private volatile @Nullable ClusterRecord lastRead;

    /** The cluster in that record; 0 if there is none, or it is of another store. */
    private volatile long recorded;

    /** The cluster that has found no backups of others; 0 for none. */
    private volatile long heir;

    /**
     * The backup that this record names, if it has a lease. A {@code backup.dir} gets a file at
     * each interval, as people watch the age of its files.
     */
    private volatile @Nullable Saved named;

    private record Unsaved(boolean isFinal, Exception error) {

        String reason() {
            return error instanceof IOException io ? FileErrors.text(io) : error.toString();
        }
    }

    /** Null unless a try of the last backup has failed. */
    private @Nullable Unsaved unsaved;

    private int triesOfLast;

    /** At the first of them, as a later read may find the record of another store. */
    private long recordedBeforeLast;

    ArbiterClient(CoordinationActor node, Arbiter arbiter, TransientBackups backups, TransientStorage storage) {
        this.node = node;
        this.arbiter = arbiter;
        this.backups = backups;
        this.storage = storage;
        ActorSystem<?> system = node.getContext().getSystem();
        watch = ArbiterWatch.get(system);
        aside = system.dispatchers().lookup(Aside.WORK);
        wallMicros = Surroundings.of(system).wallMicros();
    }

    @Override
    public String place() {
        return arbiter.toString();
    }

    @Nullable
    ClusterRecord record() {
        return lastRead;
    }

    /** Makes a call on another thread, and runs what it returns in the actor. */
    private void call(Answers answers, Callable<Runnable> call) {
        aside.execute(() -> {
            try {
                node.execute(call.call());
            } catch (Arbiters.IgnoresConditions unfit) {
                node.execute(() -> answers.ignoresConditions(String.valueOf(unfit.getMessage())));
            } catch (Exception | LinkageError e) {
                if (e instanceof IOException io) {
                    backups.failed(io);
                }
                String why = e instanceof IOException io ? FileErrors.text(io) : String.valueOf(e.getMessage());
                node.execute(() -> answers.failed(why));
            }
        });
    }

    private void testArbiter() throws IOException {
        Arbiters.test(arbiter, backups.prefix() + "test");
        isTested = true;
    }

    @Override
    public void read(long cluster, long unnoted, Answers answers) {
        call(answers, () -> {
            Arbiter.Stored stored = arbiter.read(backups.prefix() + "record").orElse(null);
            ClusterRecord record = stored == null ? null : ClusterRecord.decode(stored.bytes());
            boolean isNamed = record != null && record.cluster() == unnoted;
            boolean isOver = unnoted != 0 && !isNamed && backups.clusters().isOver(unnoted);
            boolean isFollowed = record != null && backups.clusters().isFollowed(record.cluster());
            boolean isForeign = record == null && cluster != 0 && areBackupsForeign(cluster);
            Beside beside = new Beside(isOver, isFollowed, isForeign);
            testAtFirst();
            return () -> answers.found(stored == null ? null : stored.version(), record, beside);
        });
    }

    /** This takes several calls, after which the answer of a slow arbiter is too old to act on. */
    private boolean areBackupsForeign(long cluster) throws IOException {
        // A volume may be mounted at any time, so some reads look again.
        boolean isKnown = heir == cluster && looks.incrementAndGet() % READS_PER_LOOK != 0;
        heir = isKnown || !backups.areOfOthers(cluster) ? cluster : 0;
        return heir != cluster;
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
            LOG.debug("the test is repeated, and reported then: reason={}", e.getMessage());
        }
    }

    @Override
    public void swap(@Nullable String version, byte[] record, Answers answers) {
        call(answers, () -> {
            if (!isTested) {
                testArbiter();
            }
            if (version == null) {
                // The arbiter may have become another since its backups were listed.
                heir = 0;
            }
            Optional<String> next = backups.swapRecord(version, record);
            return () -> answers.swapped(next.orElse(null));
        });
    }

    @Override
    public void test(Answers answers) {
        call(answers, () -> {
            if (isTested) {
                Arbiters.write(arbiter, backups.prefix() + "test");
            } else {
                testArbiter();
            }
            return answers::tested;
        });
    }

    @Override
    public void testFile(Consumer<String> then) {
        aside.execute(() -> {
            try {
                backups.testFile();
                node.execute(() -> then.accept(""));
            } catch (IOException | RuntimeException | LinkageError e) {
                String why = e instanceof IOException io ? FileErrors.text(io) : e.toString();
                node.execute(() -> then.accept("it takes no backup: " + why));
            }
        });
    }

    @Override
    public void began(long cluster, @Nullable Saved backup) {
        aside.execute(() -> {
            try {
                storage.began(cluster, backup == null ? "" : backup.file(), true);
            } catch (IOException e) {
                LOG.warn("older nodes may not learn of this cluster: reason={}", FileErrors.text(e));
            }
        });
    }

    @Override
    public void report(Arbitration known) {
        whyNoBackup = known.whyNoBackup();
        owesBackup = known.owesBackup();
        isAway = !known.problem().isEmpty();
        ClusterRecord record = known.record();
        lastRead = record;
        recorded = record == null || known.hasForeignRecord() ? 0 : record.cluster();
        backups.follow(known);
        named = record == null || record.leaseMillis() == 0 ? null : record.backup();
        Saved backup = record == null ? null : record.backup();
        ArbiterWatch.Status status = new ArbiterWatch.Status(
                place(),
                record == null ? 0 : record.generation(),
                record == null ? 0 : record.leaseMillis(),
                known.problem(),
                known.loss(),
                known.isUnproven(),
                backups.timeOf(backup));
        watch.publish(status, rollbacks(), isInCrashLoop() ? backups.revisionOf(backup) : Long.MAX_VALUE);
    }

    @Override
    public long wallMicros() {
        return wallMicros.getAsLong();
    }

    @Override
    public long backupProgress() {
        return progress.get();
    }

    private boolean isInCrashLoop() {
        return rollbacks().areLoop(wallMicros());
    }

    private Rollbacks rollbacks() {
        ClusterRecord record = lastRead;
        return record == null ? Rollbacks.NONE : record.rollbacks();
    }

    @Override
    public void close() {
        aside.execute(arbiter::close);
    }

    /** Returns where the leader's scheduled backups go. The callbacks run in the actor. */
    BackupPlace backups(Consumer<StoredBackup> saved, Runnable notSaved) {
        return new Scheduled(saved, notSaved);
    }

    private final class Scheduled implements BackupPlace {

        private final Consumer<StoredBackup> saved;
        private final Runnable notSaved;
        private final AstrayBackup astray = new AstrayBackup();

        // The last one in a crash loop. The next replaces it, so that older ones stay.
        private @Nullable Saved extra;

        // The groups that it misses. It stays if the next one misses another.
        private List<String> missing = List.of();

        Scheduled(Consumer<StoredBackup> saved, Runnable notSaved) {
            this.saved = saved;
            this.notSaved = notSaved;
        }

        @Override
        public Optional<Instant> newest() throws IOException {
            // Backups from before a restore do not count, so the next one is due at once.
            ClusterRecord record = lastRead;
            return record != null && record.sourceMillis() != 0 ? Optional.empty() : backups.newest();
        }

        @Override
        public boolean isOwed() {
            return owesBackup;
        }

        @Override
        public void failed() {
            node.execute(notSaved);
        }

        @Override
        public boolean has(Backup backup) {
            Saved newest = named;
            return newest != null && backups.isSame(newest, backup);
        }

        @Override
        public List<FormerGroups.Copy> find(List<Wanted> logs, @Nullable Path folder) throws IOException {
            return backups.insisting(() -> false).find(logs, folder);
        }

        @Override
        public boolean isAway() {
            return isAway;
        }

        @Override
        public boolean isAwaited() {
            return isInCrashLoop();
        }

        @Override
        public OfferFiles offers() {
            return backups.offers();
        }

        @Override
        public String save(Backup backup) throws IOException {
            if (!whyNoBackup.isEmpty()) {
                throw new IOException(whyNoBackup);
            }
            Written written = astray.saveScheduled(
                    backups, () -> backups.save(backup, recorded, _ -> progress.incrementAndGet()));
            boolean replaces = isAwaited() && missing.containsAll(backup.head().missing());
            missing = backup.head().missing();
            Written next = replaces && extra != null ? written.replacing(extra) : written;
            extra = isAwaited() ? written.saved() : null;
            node.execute(() -> saved.accept(new Kept(next, backup.revision(), false)));
            return backups.locate(next.saved().file());
        }
    }

    /** Stores the last backup of this node, and passes null if that fails. */
    void saveLast(Backup last, boolean isFinal, LongConsumer progress, Consumer<@Nullable StoredBackup> then) {
        if (++triesOfLast == 1) {
            recordedBeforeLast = recorded;
            arbiter.hurry();
            if (isFinal) {
                LOG.info(
                        "writing the final backup, which is lost if this process ends first: revision={}",
                        last.revision());
            }
        } else if (triesOfLast == 2) {
            LOG.warn(
                    "the stop waits for the arbiter to take its backup: reason={}",
                    astrayLast.exists()
                            ? "its record is missing"
                            : unsaved == null ? "it is silent" : unsaved.reason());
        }
        long before = recordedBeforeLast;
        node.aside(() -> saveLast(last, isFinal, before, progress), then::accept, error -> {
            unsaved = new Unsaved(isFinal, error);
            if (!(error instanceof IOException)) {
                LOG.error("the last backup has failed", error);
            }
            then.accept(null);
        });
    }

    private Kept saveLast(Backup last, boolean isFinal, long before, LongConsumer progress) throws IOException {
        Written written = astrayLast.saveLast(backups, () -> storage.save(last, isFinal, before, progress));
        return new Kept(written, last.revision(), written.isAstray());
    }

    /** A mounted folder may upload a whole file without progress. A second try only slows that. */
    boolean hasServers() {
        return !(arbiter instanceof FolderArbiter);
    }

    /** @param awaitsSpace whether to wait for a full server, which frees deleted backups late */
    boolean mayRepeatLast(boolean awaitsSpace) {
        return unsaved != null
                && unsaved.error() instanceof IOException io
                && (!TransientBackups.isFull(io) || (awaitsSpace && hasServers()));
    }

    void saveWhatFits(Backup failed, Runnable then) {
        Unsaved last = Objects.requireNonNull(unsaved);
        storage.notSaved(last.isFinal(), last.reason());
        node.aside(() -> storage.saveWhatFits(failed), isSaved -> then.run(), error -> then.run());
    }

    private final class Kept implements StoredBackup {
        private final Written written;
        private final long revision;
        private final boolean isAstray;

        Kept(Written written, long revision, boolean isAstray) {
            this.written = written;
            this.revision = revision;
            this.isAstray = isAstray;
        }

        @Override
        public boolean isAstray() {
            return isAstray;
        }

        @Override
        public Saved saved() {
            return written.saved();
        }

        @Override
        public void deleteSurplus() {
            aside.execute(() -> backups.deleteSurplus(written));
        }

        @Override
        public void endCluster(boolean isRecorded, Runnable then) {
            aside.execute(() -> {
                try {
                    storage.end(written, isRecorded);
                    LOG.info("final backup written: file={} revision={}", backups.locate(saved().file()), revision);
                    backups.deleteSurplus(written);
                } finally {
                    node.execute(then);
                }
            });
        }

        @Override
        public void notFinal(String why) {
            LOG.error(
                    "the last backup is whole, but the record is not closed, so the store also stays in {}: file={}"
                            + " reason={}",
                    storage.place(),
                    backups.locate(saved().file()),
                    why);
        }
    }
}
