package io.murmuration.lab.deploy;

import io.murmuration.consensus.Backup;
import io.murmuration.consensus.bootstrap.Arbitration;
import io.murmuration.consensus.bootstrap.ClusterRecord;
import io.murmuration.consensus.bootstrap.ClusterRecord.Saved;
import io.murmuration.consensus.group.FrozenGroup;
import io.murmuration.consensus.internal.arbiter.Arbiter;
import io.murmuration.consensus.internal.backup.AstrayBackup;
import io.murmuration.consensus.internal.backup.TransientBackups;
import io.murmuration.consensus.internal.backup.TransientBackups.Best;
import io.murmuration.consensus.internal.backup.TransientBackups.Written;
import io.murmuration.consensus.life.ArbiterCalls;
import io.murmuration.consensus.life.NodeLife;
import io.murmuration.consensus.life.StoredBackup;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The way from one process to the {@link MemoryArbiter}, with its delays and faults. */
final class ArbiterLink implements ArbiterCalls {

    private static final long MILLI = DeployPlan.MILLI;
    private static final long SECOND = DeployPlan.SECOND;

    /** What a call does in the arbiter. It returns what then runs in the node. */
    private interface Call {
        Runnable land() throws IOException;
    }

    /** Until when a fault has held a call up. */
    long troubleNanos = Long.MIN_VALUE;

    /** When the last series of such faults has begun. */
    long outageNanos = Long.MAX_VALUE;

    boolean hasWorked;
    boolean owesBackup;

    private final Node node;
    private final Deployment world;
    private final MemoryArbiter arbiter;
    private final TransientBackups onVolume;
    private final TransientBackups onMountPoint;
    private final AstrayBackup astrayScheduled = new AstrayBackup();
    private final AstrayBackup astrayAhead = new AstrayBackup();
    private final AstrayBackup astrayLast = new AstrayBackup();
    private long recorded;
    private long firstFinalNanos = Long.MAX_VALUE;
    private String whyNoBackup = "";
    private Arbiter.@Nullable Stored deposed;

    /** Until when the node may know only a stale record. */
    private long misledNanos = Long.MIN_VALUE;

    /** Whether a call lands that has hung on the volume, where it has its files. */
    private boolean isLate;

    ArbiterLink(Node node) {
        this.node = node;
        world = node.world;
        arbiter = world.arbiter;
        onVolume = arbiter.newBackups();
        onMountPoint = world.mountPoint.newBackups();
    }

    private boolean lacksVolume() {
        return !isLate && world.troubles.lacksVolume(node.place);
    }

    private MemoryArbiter folder() {
        return lacksVolume() ? world.mountPoint : arbiter;
    }

    private TransientBackups backups() {
        return lacksVolume() ? onMountPoint : onVolume;
    }

    @Override
    public long wallMicros() {
        return world.wallMicros();
    }

    /** Each backup here ends or fails in one step. */
    @Override
    public long backupProgress() {
        return 0;
    }

    private void call(Call call, Consumer<String> failed) {
        SplittableRandom random = node.random;
        int luck = world.troubles.isArbiterShaky() ? random.nextInt(6) : -1;
        if (lacksVolume()) {
            troubleFor(MILLI);
            node.after(MILLI, land(call));
        } else if (!world.troubles.reachesArbiter(node.place)) {
            fail(random.nextBoolean() ? MILLI : random.nextLong(15 * SECOND), failed);
        } else if (luck == 0 || luck == 1) {
            // The answer is lost, or the call lands after its client has given up.
            world.tally().add(luck == 0 ? Count.ANSWERS_LOST : Count.CALLS_LATE);
            world.after(luck == 0 ? MILLI : random.nextLong(40 * SECOND), () -> {
                isLate = true;
                land(call);
                isLate = false;
            });
            fail(2 * MILLI + random.nextLong(3 * SECOND), failed);
        } else {
            long there = random.nextLong(luck == 2 ? 8 * SECOND : 10 * MILLI);
            long back = random.nextLong(luck == 3 ? 8 * SECOND : 10 * MILLI);
            if (luck == 2 || luck == 3) {
                troubleFor(there + back);
            }
            world.after(there, () -> node.after(back, land(call)));
        }
    }

    /** A node calls its arbiter at least every five seconds. */
    private void troubleFor(long nanos) {
        outageNanos = troubleNanos < world.nowNanos() - 6 * SECOND ? world.nowNanos() : outageNanos;
        troubleNanos = Math.max(troubleNanos, world.nowNanos() + nanos);
    }

    private void fail(long afterNanos, Consumer<String> failed) {
        troubleFor(afterNanos);
        node.after(afterNanos, () -> failed.accept("it does not answer"));
    }

    private static Runnable land(Call call) {
        try {
            return call.land();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public String place() {
        return arbiter.toString();
    }

    /** What some instances still reach when they are cut off from the arbiter. */
    private enum Remnant {
        LAGGING_COPY,
        /** It shows the swaps that it takes, confirms none, and forgets them in the end. */
        DEPOSED_PRIMARY,
        NOTHING
    }

    private Remnant remnant() {
        if (world.troubles.reachesArbiter(node.place) || lacksVolume()) {
            deposed = null;
            return Remnant.NOTHING;
        }
        deposed = deposed == null ? arbiter.read(MemoryArbiter.RECORD).orElse(null) : deposed;
        return Remnant.values()[node.place % Remnant.values().length];
    }

    @Override
    public void read(long cluster, long unnoted, Answers answers) {
        Remnant remnant = remnant();
        if (remnant == Remnant.DEPOSED_PRIMARY) {
            mislead(Optional.ofNullable(deposed), answers);
        } else if (remnant == Remnant.LAGGING_COPY) {
            mislead(arbiter.before((20 + node.place % 5 * 10) * SECOND), answers);
        } else if (world.troubles.isArbiterShaky() && node.random.nextInt(6) == 0) {
            mislead(arbiter.before(node.random.nextLong(60 * SECOND)), answers);
        } else {
            call(
                    () -> {
                        Optional<Arbiter.Stored> stored = folder().read(MemoryArbiter.RECORD);
                        boolean isCovered = lacksVolume();
                        return () -> {
                            misledNanos = isCovered ? Long.MAX_VALUE : Math.min(misledNanos, world.nowNanos() + SECOND);
                            show(stored, answers);
                        };
                    },
                    answers::failed);
        }
    }

    private void mislead(Optional<Arbiter.Stored> stale, Answers answers) {
        world.tally().add(Count.READS_STALE);
        troubleFor(MILLI);
        misledNanos = Long.MAX_VALUE;
        node.after(MILLI, () -> show(stale, answers));
    }

    private static void show(Optional<Arbiter.Stored> stored, Answers answers) {
        answers.found(
                stored.map(Arbiter.Stored::version).orElse(null),
                stored.map(each -> ClusterRecord.decode(each.bytes())).orElse(null),
                new Beside(false, false, false));
    }

    @Override
    public void swap(@Nullable String version, byte[] record, Answers answers) {
        if (remnant() == Remnant.DEPOSED_PRIMARY
                && deposed != null
                && deposed.version().equals(version)) {
            world.tally().add(Count.SWAPS_UNCONFIRMED);
            deposed = new Arbiter.Stored("u" + world.nowNanos(), record);
        }
        if (node.life.state() == NodeLife.State.CLAIMING) {
            world.moment(node, Count.FAULTS_IN_CLAIM);
        }
        // A client that repeats a request finds its own swap, and reports a refusal.
        boolean repeats = world.troubles.isArbiterShaky() && node.random.nextInt(6) == 0;
        call(
                () -> {
                    Optional<String> next = folder().swap(MemoryArbiter.RECORD, version, record);
                    world.message(() -> node + " swaps " + version + ": " + next.orElse("refused"));
                    return () -> answers.swapped(repeats ? null : next.orElse(null));
                },
                answers::failed);
    }

    @Override
    public void test(Answers answers) {
        call(() -> answers::tested, answers::failed);
    }

    @Override
    public void testFile(Consumer<String> then) {
        call(
                () -> {
                    // Also under the mount point: the swap that reports it writes to the volume.
                    world.judge.tookFileOf(node.pod);
                    return () -> then.accept("");
                },
                then);
    }

    @Override
    public void began(long cluster, @Nullable Saved backup) {
        world.moment(node, Count.FAULTS_IN_CLAIM);
    }

    @Override
    public void report(Arbitration known) {
        whyNoBackup = known.whyNoBackup();
        onVolume.follow(known);
        onMountPoint.follow(known);
        ClusterRecord record = known.record();
        recorded = record == null || known.hasForeignRecord() ? 0 : record.cluster();
        hasWorked = known.hasWorked();
        owesBackup = known.owesBackup();
        Invariant.NO_FALSE_ALARM.require(
                world.nowNanos() < misledNanos || !known.problem().startsWith("its record"),
                () -> node + " says of the arbiter: " + known.problem());
    }

    @Override
    public void close() {
        // Calls that are under way may still land.
    }

    /** Finds the backup from which the successor of a record continues. */
    void best(@Nullable ClusterRecord former, Consumer<Optional<Best>> then, Consumer<String> failed) {
        call(
                () -> {
                    try {
                        Optional<Best> best = backups().best(former);
                        return () -> then.accept(best);
                    } catch (IOException e) {
                        // Only a call that another claim has overtaken may be refused.
                        if (former == null
                                || Objects.requireNonNull(arbiter.record).cluster() == former.cluster()) {
                            throw e;
                        }
                        return () -> failed.accept(String.valueOf(e.getMessage()));
                    }
                },
                failed);
    }

    /** Writes a scheduled backup. */
    void backUp(Replica leader) {
        if (whyNoBackup.isEmpty()) {
            Backup backup = backupOf(leader.cluster, leader.core.freeze(), false);
            AstrayBackup.Writer file = () -> write(backup, false, false);
            // Only the file lands late. The node writes one such backup at a time.
            save(() -> isLate ? file.write() : astrayScheduled.saveScheduled(backups(), file), stored -> {
                if (stored != null) {
                    node.life.saved(stored);
                } else {
                    world.judge.backupFailed(leader.cluster);
                    node.life.notSaved();
                }
            });
        }
    }

    Backup backupOf(long cluster, FrozenGroup store, boolean isFinal) {
        Instant now = Instant.ofEpochMilli(world.wallMicros() / 1_000);
        return new Backup(new Backup.Head(cluster, node.pod.name, now, isFinal, List.of()), List.of(store));
    }

    void save(Backup backup, boolean isFinal, Consumer<@Nullable StoredBackup> then) {
        firstFinalNanos = isFinal ? Math.min(firstFinalNanos, world.nowNanos()) : firstFinalNanos;
        AstrayBackup.Writer file = () -> {
            Written written = write(backup, isFinal, true);
            astrayAhead.giveWayTo(written, backups());
            return written;
        };
        save(() -> astrayLast.saveLast(backups(), file), then);
    }

    void saveAhead(Backup backup, Consumer<@Nullable StoredBackup> then) {
        AstrayBackup.Writer file = () -> write(backup, false, true);
        save(() -> isLate ? file.write() : astrayAhead.saveScheduled(backups(), file), then);
    }

    private void save(AstrayBackup.Writer writer, Consumer<@Nullable StoredBackup> then) {
        call(
                () -> {
                    try {
                        Written written = writer.write();
                        return () -> then.accept(new Kept(written, written.isAstray()));
                    } catch (IOException e) {
                        if (!lacksVolume()) {
                            throw e;
                        }
                        return () -> then.accept(null);
                    }
                },
                why -> then.accept(null));
    }

    private Written write(Backup backup, boolean isFinal, boolean isOfStop) throws IOException {
        if (lacksVolume()) {
            Written written = onMountPoint.save(backup, recorded, bytes -> {});
            world.judge.wentAstray(written.saved().file(), node, isOfStop);
            return written;
        }
        Written written = onVolume.save(backup, bytes -> {});
        world.judge.backedUp(backup.head().clusterId(), isFinal ? Long.MAX_VALUE : backup.revision());
        return written;
    }

    private final class Kept implements StoredBackup {
        private final Written written;
        private final boolean isAstray;

        Kept(Written written, boolean isAstray) {
            this.written = written;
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
            backups().deleteSurplus(written);
        }

        @Override
        public void endCluster(boolean isRecorded, Runnable then) {
            world.moment(node, Count.FAULTS_IN_HANDOVER);
            node.after(node.random.nextLong(20 * MILLI), () -> {
                node.files.discard();
                deleteSurplus();
                node.after(node.random.nextLong(20 * MILLI), then);
            });
        }

        @Override
        public void notFinal(String why) {
            node.note("does not close the record: " + why);
            if (isAstray) {
                node.gaveFinalUp(firstFinalNanos);
            }
        }
    }
}
