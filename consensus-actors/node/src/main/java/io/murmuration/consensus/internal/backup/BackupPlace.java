package io.murmuration.consensus.internal.backup;

import io.murmuration.consensus.Backup;
import io.murmuration.consensus.group.Parking;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Where scheduled backups go. All calls block. */
public interface BackupPlace {

    /**
     * The log of a group that a node has offered.
     *
     * @param searched the backups that are known to lack it. Each search adds to them
     */
    record Wanted(long cluster, String group, Parking.Log end, Set<String> searched) {}

    /** Returns the time of the newest backup. */
    Optional<Instant> newest() throws IOException;

    /** Returns whether a whole backup of this very state is there, so that none is written. */
    default boolean has(Backup backup) {
        return false;
    }

    /**
     * Returns states that have all of these logs, which are of different groups of one cluster.
     *
     * @param folder as for a {@link Spool}
     */
    default List<FormerGroups.Copy> find(List<Wanted> logs, @Nullable Path folder) throws IOException {
        return List.of();
    }

    /** Returns the offers that nodes have left here; null if this is no arbiter. */
    default @Nullable OfferFiles offers() {
        return null;
    }

    /** Writes a backup, deletes those that are no longer kept, and returns its file. */
    String save(Backup backup) throws IOException;

    /** A backup has failed, here or while it was collected. */
    default void failed() {}

    /** Returns whether the place is known to be out of order now. */
    default boolean isAway() {
        return false;
    }

    /** Returns whether a new cluster takes no command before its first backup. */
    default boolean isOwed() {
        return false;
    }

    /** Returns whether work may wait for the next backup, which then comes within seconds. */
    default boolean isAwaited() {
        return false;
    }
}
