package io.murmuration.consensus.internal.backup;

import io.murmuration.consensus.Backup;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.log.InitialSnapshot;
import io.murmuration.consensus.log.LogException;
import io.murmuration.consensus.log.LogSettings;
import io.murmuration.consensus.log.NodeDirectory;
import io.murmuration.consensus.machine.FeatureLevel;
import io.murmuration.consensus.machine.QuietTimes;
import io.murmuration.consensus.store.RevisionContinuation;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The first state of a transient cluster. Founders that have equal components, and the same bytes
 * of the backup, get the same store at the same index and term.
 *
 * @param founders the voters, in any order; each supports {@link FeatureLevel#CLOCK_NUMBERS}
 * @param startMicros the wall clock of the proposer, in microseconds since 1970
 * @param backup from which the cluster continues; null for an empty store
 * @param isFinal whether the proposer found the backup final
 * @param quiet for which the cluster grants nothing, unless the backup is final
 */
public record TransientFounding(
        long clusterId,
        List<ReplicaAddress> founders,
        long startMicros,
        @Nullable Source backup,
        boolean isFinal,
        QuietTimes quiet) {

    /** The bytes of a backup, which are read more than once. */
    @FunctionalInterface
    public interface Source {
        InputStream open() throws IOException;

        /** Passes its groups on, and checks it. */
        default Backup.Summary read(BackupReader.Taker taker) throws IOException {
            try (InputStream in = open()) {
                return new BackupReader(in).read(taker);
            } catch (IllegalArgumentException unreadable) {
                throw new IOException(unreadable.getMessage(), unreadable);
            }
        }
    }

    /** @throws IllegalArgumentException if the time is out of range, or a founder is too old */
    public TransientFounding {
        founders = List.copyOf(founders);
        new RevisionContinuation(startMicros, isFinal);
        if (founders.isEmpty() || founders.stream().anyMatch(each -> each.level() < FeatureLevel.CLOCK_NUMBERS)) {
            throw new IllegalArgumentException("a transient cluster needs founders of feature level "
                    + FeatureLevel.CLOCK_NUMBERS + " or above: " + founders);
        }
    }

    /**
     * Returns the initial snapshot of the store. It uses no disk, no clock and no random number.
     *
     * @throws IOException if the backup is damaged, unreadable or of a newer release
     */
    public InitialSnapshot snapshot() throws IOException {
        return snapshot(new ArrayList<>(), null, Long.MAX_VALUE);
    }

    /** @param others receives the names of the groups of applications */
    private InitialSnapshot snapshot(List<String> others, @Nullable FormerGroups groups, long mostBytes)
            throws IOException {
        FormerStore former = new FormerStore();
        FormerGroups.Copy copy = groups == null ? null : groups.store();
        if (backup != null) {
            // The checksum is at the end, and only checked bytes are decoded.
            read(backup, (group, content) -> {});
            others.addAll(load(backup, copy == null ? former : null, mostBytes));
        }
        if (groups != null && copy != null) {
            former.read(copy.group(), copy.frozen().content(), mostBytes);
            groups.dropStore();
        }
        if (groups != null && founders.size() == 1) {
            former.register(groups, founders.get(0).replica());
        }
        boolean withOlder = founders.stream().anyMatch(each -> each.level() < FeatureLevel.ARBITER);
        return former.continued(
                        founders,
                        new RevisionContinuation(startMicros, isFinal, withOlder ? QuietTimes.NONE : quiet, withOlder))
                .snapshot();
    }

    /**
     * Loads the store of a backup whose checksum is right, and forgets it again.
     *
     * @return the number of the groups of applications
     * @throws IOException if the store needs more heap than this, or is of a newer release
     */
    public static int tryOut(Source backup, long mostBytes) throws IOException {
        return load(backup, new FormerStore(), mostBytes).size();
    }

    /** Returns the names of the groups of applications. */
    private static List<String> load(Source backup, @Nullable FormerStore into, long mostBytes) throws IOException {
        List<String> others = new ArrayList<>();
        read(backup, (group, content) -> {
            if (!group.name().equals(Coordination.STORE)) {
                others.add(group.name());
            } else if (into != null) {
                into.read(group, content, mostBytes);
            }
        });
        return others;
    }

    /**
     * Creates the logs of one founder, and then stores its identity. Blocks for as long as it takes
     * to read the backup.
     *
     * <p>The directory has stored the acceptance of this founding: otherwise logs without an
     * identity are set aside when it is opened. After a crash or an exception, the same call
     * completes the work. Nothing is written before the whole backup has been checked.
     *
     * @param replica the id of this founder
     * @param withGroups whether this founder restores the groups of applications, as their only
     *     voter; true on one founder
     * @throws IOException if the backup is damaged, unreadable or of a newer release
     * @throws LogException if the directory could not be written
     */
    public void found(NodeDirectory directory, LogSettings settings, long replica, boolean withGroups)
            throws IOException {
        found(directory, settings, replica, withGroups ? new FormerGroups() : null, Long.MAX_VALUE);
    }

    /**
     * Does the same, and throws an {@link IOException} if the store needs more heap than this.
     *
     * @param groups what there is of them beside the backup; null if another founder restores them.
     *     A store among them takes the place of that in the backup
     */
    public void found(
            NodeDirectory directory, LogSettings settings, long replica, @Nullable FormerGroups groups, long mostBytes)
            throws IOException {
        ReplicaAddress self = founders.stream()
                .filter(each -> each.replica() == replica)
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "replica " + Long.toHexString(replica) + " is none of the founders " + founders));
        NewCluster cluster = new NewCluster(clusterId, directory::logDisk, settings);
        List<String> others = new ArrayList<>();
        cluster.takeStore(replica, snapshot(others, groups, mostBytes));
        if (groups != null) {
            if (backup != null && !others.isEmpty()) {
                groups.offer(backup, any -> true);
            }
            groups.continueIn(cluster, self);
        }
        directory.found(clusterId, replica);
    }

    private static void read(Source backup, BackupReader.Taker taker) throws IOException {
        BackupReader.storeOf(backup.read(taker));
    }
}
