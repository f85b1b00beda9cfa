package io.murmuration.lab.deploy;

import io.murmuration.consensus.bootstrap.Acceptance;
import io.murmuration.consensus.bootstrap.Acceptance.Origin;
import io.murmuration.consensus.bootstrap.Claim;
import io.murmuration.consensus.bootstrap.GenerationNote;
import io.murmuration.consensus.bootstrap.GenerationNote.Kind;
import io.murmuration.consensus.bootstrap.Standing;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.group.GroupReplay;
import io.murmuration.consensus.group.Parking;
import io.murmuration.consensus.internal.backup.FormerStore;
import io.murmuration.consensus.internal.backup.LatestBackup;
import io.murmuration.consensus.internal.backup.TransientBackups.Best;
import io.murmuration.consensus.internal.backup.TransientFounding;
import io.murmuration.consensus.life.NodeFiles;
import io.murmuration.consensus.log.InitialSnapshot;
import io.murmuration.consensus.machine.FeatureLevel;
import io.murmuration.consensus.machine.QuietTimes;
import io.murmuration.consensus.session.SessionTable;
import io.murmuration.consensus.store.RevisionContinuation;
import io.murmuration.consensus.store.Store;
import io.murmuration.lab.raft.Contents;
import io.murmuration.lab.raft.DurableLog;
import io.murmuration.lab.raft.SnapshotContent;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The directory of a simulated node. The product makes the first state of each cluster. */
final class PodFiles implements NodeFiles {

    private static final long WORK_NANOS = 100 * DeployPlan.MILLI;

    private final Node node;
    private final Pod pod;
    private final Deployment world;

    PodFiles(Node node) {
        this.node = node;
        pod = node.pod;
        world = node.world;
    }

    @Override
    public Standing standing() {
        return pod.standing;
    }

    @Override
    public @Nullable GenerationNote note() {
        return pod.note;
    }

    @Override
    public void note(@Nullable GenerationNote note) {
        pod.note = note;
    }

    @Override
    public long crashedHolder() {
        return 0;
    }

    @Override
    public boolean isHalfReplaced() {
        return false;
    }

    @Override
    public boolean mayPass(Exception error) {
        return false;
    }

    @Override
    public void accept(Acceptance acceptance) {
        node.note("accepts cluster " + Judge.shown(acceptance.clusterId()) + " of " + acceptance.proposer());
        pod.reset(new Standing.Accepted(acceptance));
        world.moment(node, Count.FAULTS_IN_FOUNDING);
    }

    /** Runs work after a while, and lets faults strike before and after it. */
    private void slowly(Count during, Runnable work) {
        world.moment(node, during);
        node.after(node.random.nextLong(WORK_NANOS), () -> {
            work.run();
            world.moment(node, during);
        });
    }

    /** Only instances without an arbiter found a cluster in this way, so there is no backup. */
    @Override
    public void prepare(Consumer<Origin> then, Consumer<Exception> failed) {
        Origin origin = new Origin(world.wallMicros(), "", false);
        node.after(node.random.nextLong(WORK_NANOS / 2), () -> then.accept(origin));
    }

    @Override
    public void found(Acceptance acceptance, Runnable then, Consumer<Exception> failed) {
        pod.reset(new Standing.Accepted(acceptance));
        slowly(Count.FAULTS_IN_FOUNDING, () -> {
            begin(acceptance, first(acceptance, QuietTimes.NONE));
            then.run();
        });
    }

    private InitialSnapshot first(Acceptance acceptance, QuietTimes quiet) {
        Origin origin = Objects.requireNonNull(acceptance.origin());
        try {
            return new TransientFounding(
                            acceptance.clusterId(),
                            acceptance.replicas(),
                            origin.startMicros(),
                            origin.backup().isEmpty() ? null : () -> world.arbiter.backups.open(origin.backup()),
                            origin.isFinal(),
                            quiet)
                    .snapshot();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Replaces the files by those of a founder. */
    void begin(Acceptance acceptance, InitialSnapshot first) {
        begin(world, pod, acceptance, first);
    }

    private static void begin(Deployment world, Pod pod, Acceptance acceptance, InitialSnapshot first) {
        SnapshotContent content = Contents.read(first.content());
        pod.reset(new Standing.Initialised(acceptance.clusterId(), acceptance.replicaOf(pod.name)));
        pod.disk.log().found(first.meta(), content);
        world.judge.founded(acceptance, first.meta());
    }

    private static Acceptance alone(Pod pod, long cluster, long replica, Origin origin) {
        ReplicaAddress self = new ReplicaAddress(replica, pod.name, pod.endpoint, FeatureLevel.NEWEST);
        return new Acceptance(pod.name, cluster, List.of(self), origin);
    }

    @Override
    public void build(Claim claim, BooleanSupplier isOvertaken, Consumer<Built> then, Consumer<Exception> failed) {
        long cluster = claim.note().cluster();
        node.note("builds cluster " + Judge.shown(cluster) + (claim.fromReplica() ? " from its replica" : ""));
        boolean isByPerson = GenerationNote.isRestored(pod.note);
        world.judge.builds(cluster, isByPerson, claim.fromReplica());
        Map<Long, Parking.Log> left = world.judge.logsLeft();
        Consumer<Built> built = done -> {
            Judge.continuesFrom(done.backup(), claim.former(), left);
            pod.note = claim.note();
            node.after(node.random.nextLong(WORK_NANOS), () -> then.accept(done));
        };
        Runnable fromReplica = () -> {
            boolean isWhole = pod.note != null && pod.note.kind() == Kind.SEALED;
            slowly(Count.FAULTS_IN_CLAIM, () -> {
                continueLog(cluster, claim.quiet());
                built.accept(new Built(null, true, isWhole ? "" : "the replica of " + pod, world.wallMicros()));
            });
        };
        Consumer<Optional<Best>> fromBest = best -> slowly(Count.FAULTS_IN_CLAIM, () -> {
            if (best.isPresent() && world.arbiter.list(best.get().name()).isEmpty()) {
                failed.accept(new IOException("the backup was deleted meanwhile"));
            } else if (best.isEmpty()
                    && claim.former() != null
                    && claim.former().sourceMillis() != 0) {
                failed.accept(new IOException("the restored cluster has left no backup"));
            } else {
                built.accept(fromBackup(claim, best));
            }
        });
        ArbiterLink arbiter = Objects.requireNonNull(node.arbiter);
        if (!claim.fromReplica()) {
            arbiter.best(claim.former(), fromBest, why -> failed.accept(new IOException(why)));
        } else if (claim.replica() == null) {
            fromReplica.run();
        } else {
            Consumer<Optional<Best>> fromBetter = best -> {
                if (best.map(Best::saved).filter(claim::prefers).isPresent()) {
                    fromBest.accept(best);
                } else {
                    fromReplica.run();
                }
            };
            arbiter.best(claim.former(), fromBetter, why -> fromReplica.run());
        }
    }

    private Built fromBackup(Claim claim, Optional<Best> best) {
        boolean isFinal = best.filter(Best::isFinal).isPresent();
        boolean isFirst = best.isEmpty() && claim.mayBeginEmpty();
        Origin origin = new Origin(world.wallMicros(), best.map(Best::name).orElse(""), isFinal);
        Acceptance alone = alone(pod, claim.note().cluster(), node.random.nextLong(1, Long.MAX_VALUE), origin);
        begin(alone, first(alone, isFirst ? QuietTimes.NONE : claim.quiet()));
        String loss = isFirst || isFinal ? "" : "the backup " + origin.backup();
        return new Built(best.map(Best::saved).orElse(null), false, loss, origin.startMicros());
    }

    /** Makes a cluster of the log or of a backup that has more, as a person's recovery does. */
    void recover(long cluster, Runnable then) {
        slowly(Count.FAULTS_IN_CLAIM, () -> {
            world.judge.builds(cluster, true, true);
            try {
                continueBest(cluster);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            pod.note = GenerationNote.RESTORED;
            world.recovered(pod);
            then.run();
        });
    }

    /** Makes a cluster of a backup, as a person does before the node starts. */
    static void restore(Deployment world, Pod pod, long cluster, byte[] backup, Instant taken) {
        long now = world.wallMicros();
        Acceptance alone = alone(pod, cluster, 1, new Origin(now, "", false));
        TransientFounding.Source source = () -> new ByteArrayInputStream(backup);
        world.judge.builds(cluster, true, true);
        try {
            TransientFounding founding =
                    new TransientFounding(cluster, alone.replicas(), now, source, false, QuietTimes.LEAST);
            begin(world, pod, alone, founding.snapshot());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        pod.note = GenerationNote.restoredAt(now, taken.toEpochMilli());
    }

    private void continueBest(long cluster) throws IOException {
        DurableLog log = pod.disk.log();
        LatestBackup backup = world.arbiter.backups.latest(cluster()).orElse(null);
        if (backup == null || !backup.isAhead(log.term(log.lastIndex()), log.lastIndex())) {
            continueLog(cluster, QuietTimes.LEAST);
            return;
        }
        long now = world.wallMicros();
        Acceptance alone =
                alone(pod, cluster, ((Standing.Initialised) pod.standing).replicaId(), new Origin(now, "", false));
        begin(
                alone,
                new TransientFounding(cluster, alone.replicas(), now, backup.source(), false, QuietTimes.LEAST)
                        .snapshot());
    }

    private void continueLog(long cluster, QuietTimes quiet) {
        SessionTable sessions = new SessionTable();
        Store store = new Store(sessions);
        GroupReplay replay = new GroupReplay(store, sessions);
        DurableLog log = pod.disk.log();
        replay.read(log, meta -> Contents.cut(log.content(), node.random));
        long replica = ((Standing.Initialised) pod.standing).replicaId();
        Acceptance alone = alone(pod, cluster, replica, new Origin(world.wallMicros(), "", false));
        RevisionContinuation now = new RevisionContinuation(world.wallMicros(), false, quiet);
        begin(
                alone,
                FormerStore.continued(replay, store, log.hardState().term(), alone.replicas(), now)
                        .snapshot());
    }

    @Override
    public void becomeClient() {
        world.tally().add(Count.REPLICAS_GIVEN_UP, pod.standing instanceof Standing.Initialised ? 1 : 0);
        pod.reset(new Standing.Empty(false));
    }

    @Override
    public void setAside(String why) {
        node.note("starts over: " + why);
        world.judge.startsOver(node);
        pod.reset(new Standing.Empty(true));
    }

    @Override
    public String setAsideAndRejoin(String why) {
        pod.reset(new Standing.Empty(false));
        return why;
    }

    @Override
    public void discard() {
        world.judge.discards(pod, cluster());
        pod.reset(new Standing.Empty(true));
    }
}
