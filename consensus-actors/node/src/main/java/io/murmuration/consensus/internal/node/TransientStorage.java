package io.murmuration.consensus.internal.node;

import io.murmuration.consensus.Backup;
import io.murmuration.consensus.CoordinationSettings;
import io.murmuration.consensus.bootstrap.Acceptance;
import io.murmuration.consensus.bootstrap.Acceptance.Origin;
import io.murmuration.consensus.bootstrap.Standing;
import io.murmuration.consensus.internal.backup.TransientBackups;
import io.murmuration.consensus.internal.backup.TransientBackups.Best;
import io.murmuration.consensus.internal.backup.TransientFounding;
import io.murmuration.consensus.log.FileErrors;
import io.murmuration.consensus.log.LogSettings;
import io.murmuration.consensus.log.NodeDirectory;
import io.murmuration.security.internal.Daemons;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a transient node does with its directory and the backup folder when a cluster begins and
 * ends. All calls block.
 */
final class TransientStorage {

    private static final Logger LOG = LoggerFactory.getLogger(TransientStorage.class);

    private final NodeDirectory directory;
    private final LogSettings log;
    private final long mostBytes;
    private final @Nullable TransientBackups backups;
    private volatile Optional<Best> best = Optional.empty();
    /** The groups of applications in the best backup. */
    private volatile int groups;
    /** The cluster that had begun last when the best backup was chosen; null before that. */
    private volatile @Nullable String latest;

    TransientStorage(CoordinationSettings settings, String cluster, NodeDirectory directory) {
        this.directory = directory;
        log = directory.isInHeap() ? settings.log().inHeap() : settings.log();
        mostBytes = settings.heap().ofReplica(true, directory.isInHeap()).mostBytes();
        CoordinationSettings.Backups wanted = settings.backups();
        backups = wanted.dir().isEmpty() ? null : new TransientBackups(Path.of(wanted.dir()), cluster, wanted.keep());
    }

    /**
     * Sets the files of a crashed process aside if their cluster is over (T-8).
     *
     * @param patience after which the node says that it waits. It cannot go on without an answer,
     *     because it might then serve beside the cluster that has replaced its own.
     */
    void leaveFormerCluster(Duration patience) {
        TransientBackups folder = backups;
        if (folder == null || !(directory.standing() instanceof Standing.Initialised former)) {
            return;
        }
        FutureTask<Boolean> isOver = new FutureTask<>(() -> folder.isOver(former.clusterId()));
        Daemons.start("murmuration-backup-folder", isOver);
        String why;
        try {
            if (await(isOver, patience)) {
                setAside("Cluster " + Long.toHexString(former.clusterId()) + " is over, as the backup folder says");
            }
            return;
        } catch (ExecutionException e) {
            why = e.getCause() instanceof IOException failed ? FileErrors.text(failed) : String.valueOf(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("the node was interrupted while it read the backup folder", e);
        }
        LOG.warn("the backup folder does not say whether this cluster is over: reason={}", why);
    }

    private static boolean await(FutureTask<Boolean> isOver, Duration patience)
            throws InterruptedException, ExecutionException {
        try {
            return isOver.get(patience.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            LOG.warn(
                    "this node waits for the backup folder to say whether its cluster is over: waited={} s",
                    patience.toSeconds());
            return isOver.get();
        }
    }

    /**
     * Returns whether the folder can be read, and says that a cluster began after this one. Records
     * a cluster that was restored or came from volumes, so that it may learn that later.
     */
    boolean hasSuccessor(long cluster) {
        if (backups == null) {
            return false;
        }
        try {
            backups.adopt(cluster);
            return backups.hasSuccessor(cluster);
        } catch (IOException e) {
            // Backups report a broken folder.
            LOG.debug("the backup folder does not say whether this cluster is over: reason={}", FileErrors.text(e));
            return false;
        }
    }

    /** Logs an error now, rather than when this node is the last voter. */
    void checkFolder() {
        try {
            if (backups != null) {
                backups.checkWritable();
            }
        } catch (IOException e) {
            LOG.error("this node cannot write backups: reason={}", e.getMessage());
        }
    }

    /** Makes this an empty node. A replica may have more than any backup, so it is not deleted. */
    void setAside(String why) {
        if (directory.standing() instanceof Standing.Initialised) {
            directory.setAside(why);
            LOG.warn("log set aside: reason={}", directory.setAsideBecause());
        }
        directory.discard();
    }

    /** Writes a backup that is not final, of a replica that no other node has taken over. */
    void rescue(Backup state, LongConsumer progress) {
        try {
            LOG.info(
                    "backup written: file={} revision={}",
                    Objects.requireNonNull(backups).save(state, progress),
                    state.revision());
        } catch (IOException e) {
            LOG.error("backup failed: reason={}", FileErrors.text(e));
        }
    }

    boolean hasBackups() {
        return backups != null;
    }

    /**
     * Returns what a cluster would begin with.
     *
     * @throws IOException if the folder or its best backup cannot be used
     */
    Origin origin(long wallMicros) throws IOException {
        if (backups != null) {
            backups.checkWritable();
            latest = backups.latest();
            best = backups.best();
            groups = best.isEmpty() ? 0 : tryOut(backups, best.get());
        }
        return best.map(found -> new Origin(wallMicros, found.name(), found.isFinal()))
                .orElse(new Origin(wallMicros, "", false));
    }

    /** A founder that cannot load the backup must know that before it ends the former cluster. */
    private int tryOut(TransientBackups folder, Best backup) throws IOException {
        folder.checkFits(backup, mostBytes);
        return TransientFounding.tryOut(() -> folder.open(backup.name()), mostBytes);
    }

    /** Stores an acceptance in the place of an earlier one. */
    void accept(Acceptance acceptance) {
        if (!directory.standing().equals(new Standing.Accepted(acceptance))) {
            directory.discard();
            directory.storeAcceptance(acceptance);
        }
    }

    /** Creates the logs of a founder. The proposer also restores the groups of applications. */
    void found(Acceptance acceptance, String node) throws IOException {
        try {
            directory.whileOpen(() -> {
                try {
                    createLogs(acceptance, node);
                    return true;
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /** Deletes the files of the node. Waits for a founding that is under way. */
    void discard() {
        directory.whileOpen(() -> {
            directory.discard();
            return true;
        });
    }

    private void createLogs(Acceptance acceptance, String node) throws IOException {
        Origin origin = Objects.requireNonNull(acceptance.origin());
        TransientBackups folder = origin.backup().isEmpty() ? null : backups;
        if (folder == null && !origin.backup().isEmpty()) {
            throw new IOException("the cluster continues from " + origin.backup() + ", but backup.dir is empty");
        }
        accept(acceptance);
        boolean proposes = acceptance.proposer().equals(node);
        // The logs take long, and a former instance that returns meanwhile must see the record.
        if (backups != null) {
            record(backups, acceptance.clusterId(), origin.backup(), proposes);
        }
        new TransientFounding(
                        acceptance.clusterId(),
                        acceptance.replicas(),
                        origin.startMicros(),
                        folder == null ? null : () -> folder.open(origin.backup()),
                        origin.isFinal())
                .found(directory, log, acceptance.replicaOf(node), proposes, mostBytes);
        logOrigin(origin);
    }

    /** The record ends the former cluster, so a founder that lacks room or is late writes none. */
    private void record(TransientBackups folder, long cluster, String backup, boolean proposes) throws IOException {
        // Logs that a crash has left had their room, and take it now.
        if (directory.groups().isEmpty()) {
            directory.refuseUnlessRoom(log, proposes ? 1 + groups : 1, backup.isEmpty() ? 0 : folder.sizeOf(backup));
        }
        String before = latest;
        if (proposes && before != null && !folder.isNext(cluster, before)) {
            throw new IOException("the backup folder says that another cluster began after this node had chosen its"
                    + " backup. Stop this instance");
        }
        if (!backup.isEmpty()) {
            folder.foundedFrom(backup);
        }
        folder.began(cluster);
    }

    private void logOrigin(Origin origin) {
        if (origin.backup().isEmpty()) {
            LOG.info("cluster founded with an empty store: backups={}", backups == null ? "off" : "none found");
        } else if (origin.isFinal()) {
            LOG.info("cluster founded from a final backup: file={}", origin.backup());
        } else {
            Instant now = Instant.ofEpochMilli(origin.startMicros() / 1_000);
            LOG.warn(
                    "cluster founded from a backup that is not final, so later writes are lost: file={} age={}",
                    origin.backup(),
                    best.filter(found -> found.name().equals(origin.backup()))
                            .map(found -> Duration.between(found.taken(), now).toSeconds() + " s")
                            .orElse("unknown"));
        }
    }

    /**
     * Ends the cluster of its last voter, whose logs are closed. The backup becomes final only when
     * the directory can no longer serve.
     *
     * @return false if the backup was not written: the directory then keeps the store
     */
    boolean end(Backup last, LongConsumer progress) {
        TransientBackups folder = backups;
        if (folder == null) {
            directory.discard();
            LOG.warn("the store ends with this instance, its last voter:"
                    + " set murmuration.consensus.backup.dir to keep it");
            return true;
        }
        LOG.info("writing the final backup, which is lost if this process ends first: revision={}", last.revision());
        Path file;
        try {
            file = folder.save(last, progress);
        } catch (IOException e) {
            LOG.error(
                    "final backup failed, so the store stays in {}: reason={}", directory.place(), FileErrors.text(e));
            return false;
        }
        directory.discard();
        try {
            folder.ended(last.head().clusterId());
            folder.markFinal(file);
            LOG.info("final backup written: file={} revision={}", file, last.revision());
        } catch (IOException e) {
            LOG.warn("the last backup is whole, but not marked as final: file={} reason={}", file, FileErrors.text(e));
        }
        return true;
    }
}
