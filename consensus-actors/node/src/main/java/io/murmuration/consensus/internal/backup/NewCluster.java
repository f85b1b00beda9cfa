package io.murmuration.consensus.internal.backup;

import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.group.GroupImage;
import io.murmuration.consensus.group.GroupReplay;
import io.murmuration.consensus.log.Disk;
import io.murmuration.consensus.log.InitialSnapshot;
import io.murmuration.consensus.log.LogSettings;
import io.murmuration.consensus.log.ReplicaIdentity;
import io.murmuration.consensus.log.SegmentedLog;
import io.murmuration.consensus.machine.Chunks;
import io.murmuration.consensus.machine.FeatureLevel;
import io.murmuration.consensus.machine.QuietTimes;
import io.murmuration.consensus.raft.Configuration;
import io.murmuration.consensus.raft.Entry;
import io.murmuration.consensus.raft.Ready.StorageAppend;
import io.murmuration.consensus.raft.SnapshotMeta;
import io.murmuration.consensus.store.RevisionContinuation;
import io.murmuration.consensus.store.Store;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.function.Function;

/** Creates the logs of a new cluster on one node, which continue from a former cluster. */
public final class NewCluster {

    private static final SecureRandom RANDOM = new SecureRandom();

    private final long id;
    private final Function<String, Disk> disks;
    private final LogSettings settings;

    /**
     * Creates the cluster's random id.
     *
     * @param disks returns where the log of a group is created
     */
    public NewCluster(Function<String, Disk> disks) {
        this(RANDOM.nextLong(1, Long.MAX_VALUE), disks, LogSettings.DEFAULT);
    }

    /** Does the same for a cluster with this id. */
    public NewCluster(long id, Function<String, Disk> disks, LogSettings settings) {
        this.id = id;
        this.disks = disks;
        this.settings = settings;
    }

    public long id() {
        return id;
    }

    public LogSettings settings() {
        return settings;
    }

    public long drawId() {
        return RANDOM.nextLong(1, Long.MAX_VALUE);
    }

    /**
     * Creates the log of the store, with a single voter that runs this release. Sessions have
     * ended, and the numbers continue at this machine's wall clock.
     *
     * @param quiet for which it grants nothing, unless its holders need longer
     * @return the revision with which it continues
     */
    public long takeStore(GroupReplay replay, Store store, ReplicaAddress self, long term, QuietTimes quiet) {
        RevisionContinuation now = new RevisionContinuation(
                ChronoUnit.MICROS.between(Instant.EPOCH, Clock.systemUTC().instant()), false, quiet);
        FormerStore.Continued continued =
                FormerStore.continued(replay, store, term, List.of(self.atLevel(FeatureLevel.NEWEST)), now);
        takeStore(self.replica(), continued.snapshot());
        return continued.revision();
    }

    void takeStore(long replica, InitialSnapshot snapshot) {
        take(Coordination.STORE, replica, snapshot).close();
    }

    /**
     * Creates the log of an application's group, which begins with a {@link GroupImage}, and
     * leaves it open.
     */
    public SegmentedLog takeGroup(String group, ReplicaAddress self, SnapshotMeta snapshot, Chunks content) {
        SnapshotMeta start = new SnapshotMeta(snapshot.index(), snapshot.term(), Configuration.of(self.replica()));
        GroupImage image = new GroupImage(content);
        SegmentedLog log = take(group, self.replica(), new InitialSnapshot(start, image.snapshot(self)));
        try {
            image.readEntries(start.index(), start.term(), page -> {
                // A founding that is repeated finds some of the entries there.
                List<Entry> entries = page.stream()
                        .filter(entry -> entry.index() > log.lastIndex())
                        .toList();
                if (!entries.isEmpty()) {
                    log.append(new StorageAppend(null, entries, null, List.of(), true));
                    log.sync();
                }
            });
            return log;
        } catch (RuntimeException | OutOfMemoryError e) {
            log.close();
            throw e;
        }
    }

    private SegmentedLog take(String group, long replica, InitialSnapshot snapshot) {
        return SegmentedLog.found(disks.apply(group), new ReplicaIdentity(id, replica), snapshot, settings, RANDOM);
    }
}
