package io.murmuration.consensus.internal.backup;

import io.murmuration.consensus.internal.backup.TransientBackups.Written;
import java.io.IOException;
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

    /** Returns a new backup, or the one that is astray while the record is still missing. */
    public Written save(TransientBackups backups, Writer writer) throws IOException {
        Written known = astray;
        Written written = known == null || backups.hasRecord() ? writer.write() : known;
        astray = written.isAstray() ? written : null;
        return written;
    }

    /** Fails for a backup that is astray, since a volume that returns would hide it. */
    public Written saveBesideRecord(TransientBackups backups, Writer writer) throws IOException {
        Written written = save(backups, writer);
        if (written.isAstray()) {
            throw new IOException("the arbiter's record is missing: mount the folder, or restore the tables. The last"
                    + " backup there is " + backups.locate(written.saved().file()));
        }
        return written;
    }

    public boolean exists() {
        return astray != null;
    }
}
