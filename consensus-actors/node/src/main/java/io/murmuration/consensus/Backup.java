package io.murmuration.consensus;

import akka.annotation.InternalApi;
import io.murmuration.consensus.bootstrap.GenerationNote;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.group.FrozenGroup;
import io.murmuration.consensus.group.GroupReplay;
import io.murmuration.consensus.internal.backup.BackupReader;
import io.murmuration.consensus.internal.backup.BackupWriter;
import io.murmuration.consensus.internal.backup.NewCluster;
import io.murmuration.consensus.internal.backup.PaddedBackup;
import io.murmuration.consensus.log.LogRefusedException;
import io.murmuration.consensus.log.NodeDirectory;
import io.murmuration.consensus.machine.Chunks;
import io.murmuration.consensus.machine.QuietTimes;
import io.murmuration.consensus.raft.Configuration;
import io.murmuration.consensus.raft.SnapshotMeta;
import io.murmuration.consensus.session.SessionTable;
import io.murmuration.consensus.store.Store;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The state of a cluster: the store and the groups of applications, each at one moment. {@link
 * Coordination#backup} returns it, to be written once. {@link #restore} creates a new cluster from
 * a written backup.
 */
public final class Backup {

    /**
     * Describes a backup.
     *
     * @param clusterId of the cluster that it was taken from
     * @param node that provided the state
     * @param taken by that node's wall clock
     * @param current whether it includes everything that was acknowledged before it was requested;
     *     false if no majority answered, or if it has an earlier state of a missing group
     * @param missing groups whose present state no leader could provide. The backup may have an
     *     earlier state of them
     */
    public record Head(long clusterId, String node, Instant taken, boolean current, List<String> missing) {

        public Head {
            missing = List.copyOf(missing);
        }
    }

    /**
     * A group in a backup.
     *
     * @param version the revision of the store, or how many commands an application's group has
     *     applied
     */
    public record Group(String name, long index, long term, long version) {}

    /**
     * Describes a complete backup.
     *
     * @param bytes of the content
     * @param sha256 of everything before it, in hexadecimal
     */
    public record Summary(Head head, List<Group> groups, long bytes, String sha256) {}

    /**
     * The result of a restore.
     *
     * @param clusterId of the new cluster
     * @param revision with which its store continues
     */
    public record Restored(Summary from, long clusterId, long revision) {}

    private final Head head;
    private final List<FrozenGroup> groups;
    private final AtomicBoolean isWritten = new AtomicBoolean();

    @InternalApi
    public Backup(Head head, List<FrozenGroup> groups) {
        this.head = head;
        this.groups = groups;
    }

    /**
     * Returns this backup with the present state of a group that it misses.
     *
     * @param isStoreCurrent whether a majority of the store has answered
     */
    @InternalApi
    public Backup with(FrozenGroup found, boolean isStoreCurrent) {
        List<String> missing = new ArrayList<>(head.missing());
        missing.remove(found.group());
        return with(found, isStoreCurrent, missing);
    }

    /** Does the same with an earlier state, so the group stays missing. */
    @InternalApi
    public Backup withEarlier(FrozenGroup found) {
        return with(found, false, head.missing());
    }

    private Backup with(FrozenGroup found, boolean isStoreCurrent, List<String> missing) {
        List<FrozenGroup> all = new ArrayList<>(groups);
        all.removeIf(each -> each.group().equals(found.group()));
        all.add(found);
        // Two backups of the same state have equal positions.
        all.subList(1, all.size()).sort(Comparator.comparing(FrozenGroup::group));
        boolean current = isStoreCurrent && all.stream().noneMatch(each -> missing.contains(each.group()));
        return new Backup(new Head(head.clusterId(), head.node(), head.taken(), current, missing), all);
    }

    /** Returns the state of a group; null if it has none. */
    @InternalApi
    public @Nullable FrozenGroup group(String name) {
        return groups.stream()
                .filter(each -> each.group().equals(name))
                .findAny()
                .orElse(null);
    }

    public Head head() {
        return head;
    }

    /** Returns the revision of the store. */
    public long revision() {
        return groups.get(0).version();
    }

    /** Returns how far its store is. */
    @InternalApi
    public Group store() {
        FrozenGroup store = groups.get(0);
        return new Group(store.group(), store.index(), store.term(), store.version());
    }

    /** Returns how far each of its groups is. */
    @InternalApi
    public List<Group> positions() {
        return groups.stream()
                .map(each -> new Group(each.group(), each.index(), each.term(), each.version()))
                .toList();
    }

    /** Writes the backup; possible only once. The stream is flushed, and stays open. */
    public Summary writeTo(OutputStream out) throws IOException {
        if (isWritten.getAndSet(true)) {
            throw new IllegalStateException("a backup can be written only once");
        }
        BackupWriter writer = new BackupWriter(out);
        writer.begin(head);
        List<Group> written = new ArrayList<>();
        for (FrozenGroup each : groups) {
            Group group = new Group(each.group(), each.index(), each.term(), each.version());
            writer.group(group, each.content());
            written.add(group);
        }
        return writer.end(head, written);
    }

    /**
     * Returns the bytes in parts, in the place of {@link #writeTo}, followed by what etcd's clients
     * expect at the end of a snapshot. Older releases cannot read that.
     */
    @InternalApi
    public Chunks padded() {
        return new PaddedBackup(head, groups);
    }

    /**
     * Reads a whole backup and checks it.
     *
     * @throws IOException if it is damaged or not a backup; the message says what is wrong
     */
    public static Summary verify(InputStream in) throws IOException {
        return new BackupReader(in).read((group, content) -> {});
    }

    /**
     * Turns an empty directory into that of a new cluster of one node. It continues from the backup
     * under a new cluster id. Sessions have ended; revisions, tokens and ids continue at the wall
     * clock's microseconds since 1970, or 2^40 higher if they are ahead of it.
     *
     * @throws IOException if the file is damaged; nothing has changed then
     * @throws LogRefusedException if the directory is not empty, or a process has it open
     */
    public static Restored restore(Path file, Path directory) throws IOException {
        try (InputStream in = open(file)) {
            verify(in);
        }
        try (NodeDirectory opened = NodeDirectory.open(directory);
                InputStream in = open(file)) {
            return restore(in, opened);
        }
    }

    private static InputStream open(Path file) throws IOException {
        return new BufferedInputStream(Files.newInputStream(file), 1 << 16);
    }

    /** Restores into an open directory. The backup must have been verified. */
    public static Restored restore(InputStream in, NodeDirectory directory) throws IOException {
        directory.refuseUnlessEmpty();
        NewCluster cluster = new NewCluster(directory::successorDisk);
        // The node publishes its address when it starts.
        ReplicaAddress self = new ReplicaAddress(cluster.drawId(), "restored", "");
        long[] revision = {0};
        try {
            Summary from = new BackupReader(in).read((group, content) -> {
                if (group.name().equals(Coordination.STORE)) {
                    SessionTable sessions = new SessionTable();
                    Store store = new Store(sessions);
                    GroupReplay replay = new GroupReplay(store, sessions);
                    replay.read(content, group.index(), group.term());
                    revision[0] = cluster.takeStore(replay, store, self, group.term(), QuietTimes.LEAST);
                } else {
                    SnapshotMeta meta = new SnapshotMeta(group.index(), group.term(), Configuration.EMPTY);
                    cluster.takeGroup(group.name(), self, meta, content).close();
                }
            });
            directory.nextNote(GenerationNote.restoredAt(
                    System.currentTimeMillis() * 1_000, from.head().taken().toEpochMilli()));
            directory.replace(cluster.id(), self.replica());
            return new Restored(from, cluster.id(), revision[0]);
        } catch (IllegalArgumentException unreadable) {
            directory.giveUpSuccessor();
            throw new IOException(unreadable.getMessage(), unreadable);
        } catch (IOException | RuntimeException e) {
            directory.giveUpSuccessor();
            throw e;
        }
    }
}
