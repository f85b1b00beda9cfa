package io.murmuration.lab.deploy;

import io.murmuration.consensus.machine.QuietTimes;
import io.murmuration.consensus.Backup;
import io.murmuration.consensus.bootstrap.Acceptance;
import io.murmuration.consensus.group.FrozenGroup;
import io.murmuration.consensus.internal.backup.TransientFounding;
import io.murmuration.consensus.log.InitialSnapshot;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The folder of backups that all instances share. */
final class BackupShelf {

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Saved(String name, long revision, long index, byte[] bytes) {}

    private final Map<String, Saved> files = new TreeMap<>();
    private final Set<String> marked = new TreeSet<>();

    /** Returns the name of the new file. */
    String save(long cluster, FrozenGroup store) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try {
            new Backup(new Backup.Head(cluster, "node", Instant.EPOCH, true, List.of()), List.of(store)).writeTo(out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        String name = "backup-" + files.size();
        files.put(name, new Saved(name, store.version(), store.index(), out.toByteArray()));
        return name;
    }

    void markFinal(String name) {
        marked.add(name);
    }

    /** Returns what a cluster would begin with. */
    Acceptance.Origin origin(long wallMicros) {
        return files.values().stream()
                .max(Comparator.comparingLong(Saved::revision)
                        .thenComparingLong(Saved::index)
                        .thenComparing(each -> marked.contains(each.name())))
                .map(best -> new Acceptance.Origin(wallMicros, best.name(), marked.contains(best.name())))
                .orElse(new Acceptance.Origin(wallMicros, "", false));
    }

    /** Returns the first state of a cluster. Its backup is no longer final. */
    InitialSnapshot found(Acceptance acceptance, Acceptance.Origin origin) {
        Saved saved = files.get(origin.backup());
        marked.remove(origin.backup());
        try {
            return new TransientFounding(
                            acceptance.clusterId(),
                            acceptance.replicas(),
                            origin.startMicros(),
                            saved == null ? null : () -> new ByteArrayInputStream(saved.bytes()),
                            origin.isFinal(), QuietTimes.NONE)
                    .snapshot();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
