package io.murmuration.consensus.internal.backup;

import io.murmuration.consensus.Backup;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;

/** Where scheduled backups go. All calls block. */
public interface BackupPlace {

    /** Returns the time of the newest backup. */
    Optional<Instant> newest() throws IOException;

    /** Returns whether a whole backup of this very state is there, so that none is written. */
    default boolean has(Backup backup) {
        return false;
    }

    /** Writes a backup, deletes those that are no longer kept, and returns its file. */
    String save(Backup backup) throws IOException;
}
