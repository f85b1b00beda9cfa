package io.murmuration.consensus.internal.backup;

import io.murmuration.consensus.Backup;
import io.murmuration.consensus.group.FrozenGroup;
import io.murmuration.consensus.internal.backup.TransientFounding.Source;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Chooses the backups that a new one replaces, and what it takes over from them. */
final class Rotation {

    private static final Logger LOG = LoggerFactory.getLogger(Rotation.class);

    private Rotation() {}

    static FormerGroups copies() {
        return new FormerGroups(List.of(), Path.of(System.getProperty("java.io.tmpdir")));
    }

    /**
     * Returns the next backup with what the previous one has more of the groups that it misses. A
     * restore reads one backup alone.
     *
     * @param groups from {@link #copies}; the caller clears it once the backup is written
     */
    static Backup inheriting(Backup next, Source previous, FormerGroups groups) {
        List<String> missing = next.head().missing();
        try {
            if (!missing.isEmpty()) {
                groups.offer(() -> new BufferedInputStream(previous.open()), missing::contains);
            }
        } catch (IOException e) {
            LOG.warn("the previous backup cannot give the groups that this one misses: reason={}", e.getMessage());
        }
        for (FormerGroups.Copy earlier : groups.all()) {
            FrozenGroup own = next.group(earlier.name());
            if (own != null) {
                groups.offer(own, next.head().clusterId(), 0, "this backup");
            }
        }
        return groups.addTo(next);
    }

    /**
     * Returns the old backups that may be deleted. For each group that the new one misses, the
     * newest of them that does not miss it stays, and so do newer ones that cannot be read.
     *
     * @param old those beyond the number to keep, oldest first
     */
    static <T> List<T> surplus(List<T> old, Backup next, Function<T, Source> source) {
        List<String> missing = new ArrayList<>(next.head().missing());
        List<T> surplus = new ArrayList<>(old);
        for (int i = old.size() - 1; i >= 0 && !missing.isEmpty(); i--) {
            boolean stays;
            try (InputStream in = source.apply(old.get(i)).open()) {
                stays = missing.retainAll(new BackupReader(in).head().missing());
            } catch (IOException mayHaveThem) {
                stays = true;
            }
            if (stays) {
                surplus.remove(i);
            }
        }
        return surplus;
    }
}
