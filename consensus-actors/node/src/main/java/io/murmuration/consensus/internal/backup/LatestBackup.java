package io.murmuration.consensus.internal.backup;

import io.murmuration.consensus.Backup;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.group.GroupImage;
import io.murmuration.consensus.internal.backup.TransientFounding.Source;
import io.murmuration.consensus.log.FileErrors;
import io.murmuration.consensus.log.LogRefusedException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The newest backup that a recovery can read. It may have more than any replica that is left.
 *
 * @param place where it is, for people
 * @param summary of the checked file
 * @param entries how many follow the snapshot of each group of an application
 */
public record LatestBackup(String place, Source source, Backup.Summary summary, Map<String, Long> entries) {

    /** Reads and checks a backup. Returns nothing if another cluster has written it. */
    static Optional<LatestBackup> of(long cluster, String place, Source source) throws IOException {
        try {
            Backup.Summary summary = source.read((group, content) -> {});
            if (summary.head().clusterId() != cluster) {
                return Optional.empty();
            }
            Map<String, Long> entries = summary.groups().size() > 1 ? countEntries(source) : Map.of();
            return Optional.of(new LatestBackup(place, source, summary, entries));
        } catch (IOException e) {
            throw new IOException(
                    "the backup " + place + " may have later writes, and cannot be read (" + FileErrors.text(e)
                            + "): move it away to recover without it",
                    e);
        }
    }

    private static Map<String, Long> countEntries(Source source) throws IOException {
        Map<String, Long> entries = new TreeMap<>();
        source.read((group, content) -> {
            if (!group.name().equals(Coordination.STORE)) {
                entries.put(group.name(), GroupImage.countEntries(content));
            }
        });
        return entries;
    }

    /** Returns it for a recovery that takes only the groups of applications from it. */
    public LatestBackup withoutStore() {
        List<Backup.Group> groups = summary.groups();
        return new LatestBackup(
                place,
                source,
                new Backup.Summary(summary.head(), groups.subList(1, groups.size()), summary.bytes(), summary.sha256()),
                entries);
    }

    /** Returns how far its store is. */
    public Backup.Group store() {
        return summary.groups().get(0);
    }

    /** Returns whether it has more of a group than a log with this last entry. */
    public boolean isAhead(String group, long term, long index) {
        long after = entries.getOrDefault(group, 0L);
        return summary.groups().stream()
                .filter(each -> each.name().equals(group))
                .anyMatch(each -> each.term() != term ? each.term() > term : each.index() + after > index);
    }

    /**
     * Passes its groups on.
     *
     * @throws LogRefusedException if it can no longer be read
     */
    public void read(BackupReader.Taker taker) {
        try {
            source.read(taker);
        } catch (IOException e) {
            throw new LogRefusedException(
                    LogRefusedException.Reason.NO_LOG,
                    "the backup " + place + " cannot be read: " + FileErrors.text(e));
        }
    }
}
