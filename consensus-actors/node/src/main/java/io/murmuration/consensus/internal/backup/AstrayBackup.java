package io.murmuration.consensus.internal.backup;

import io.murmuration.consensus.internal.backup.TransientBackups.Written;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The one backup of a series that lies where the record is missing. The arbiter may be empty
 * for good, and so it gets a backup. It may also be a mount point, which must not fill up.
 */
public final class AstrayBackup {

    /** Stores the next backup of the series. */
    public interface Writer {
        Written write() throws IOException;
    }

    private volatile @Nullable Written astray;

    /** Stores a node's last backup. One that is astray is written again when the record is back. */
    public Written saveLast(TransientBackups backups, Writer writer) throws IOException {
        Written known = astray;
        Written written = known == null || backups.hasRecord() ? writer.write() : known;
        astray = written.isAstray() ? written : null;
        return written;
    }

    /**
     * Stores a scheduled backup. One that is astray takes the place of the one before, and counts
     * as failed, since a volume that returns would hide it.
     */
    public Written saveScheduled(TransientBackups backups, Writer writer) throws IOException {
        Written known = astray;
        Written written = writer.write();
        if (!written.isAstray()) {
            astray = null;
            return written;
        }
        astray = written;
        backups.deleteSurplus(known == null ? written : written.replacing(known.saved()));
        throw new IOException(backups.locate(written.saved().file()) + " was written, but the record is missing there."
                + " Restore the record. If a volume is away, mount it, and delete this file from beneath it, unless"
                + " the next cluster warns of lost writes: it may have those");
    }

    /** Deletes the backup that is astray, as a later one of another series lies in its place. */
    public void giveWayTo(Written later, TransientBackups backups) {
        Written known = astray;
        if (known != null && later.isAstray()) {
            astray = null;
            backups.deleteSurplus(new Written(later.saved(), List.of(), true).replacing(known.saved()));
        }
    }

    public boolean exists() {
        return astray != null;
    }
}
