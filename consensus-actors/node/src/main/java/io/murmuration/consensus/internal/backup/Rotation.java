package io.murmuration.consensus.internal.backup;

import io.murmuration.consensus.Backup;
import io.murmuration.consensus.internal.backup.TransientFounding.Source;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Chooses the backups that a new one replaces. */
final class Rotation {

    private Rotation() {}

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
