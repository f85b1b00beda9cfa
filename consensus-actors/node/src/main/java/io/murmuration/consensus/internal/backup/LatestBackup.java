package io.murmuration.consensus.internal.backup;

import io.murmuration.consensus.Backup;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.group.GroupImage;
import io.murmuration.consensus.group.GroupReplay;
import io.murmuration.consensus.group.Parking;
import io.murmuration.consensus.internal.backup.TransientFounding.Source;
import io.murmuration.consensus.log.FileErrors;
import io.murmuration.consensus.log.LogRefusedException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The most advanced backup that a recovery can read. It may have more than any replica that is
 * left.
 *
 * @param place where it is, for people
 * @param summary of the checked file
 * @param end of the log of its store
 * @param others offers the groups of the other backups of its cluster
 */
public record LatestBackup(
        String place, Source source, Backup.Summary summary, Parking.Log end, Consumer<FormerGroups> others) {

    /** Reads and checks a backup. Returns nothing if another cluster has written it. */
    static Optional<LatestBackup> of(long cluster, String place, Source source) throws IOException {
        try {
            Backup.Summary summary = source.read((group, content) -> {});
            return summary.head().clusterId() == cluster
                    ? Optional.of(new LatestBackup(place, source, summary, endOf(source, summary), groups -> {}))
                    : Optional.empty();
        } catch (IOException e) {
            throw new IOException(
                    "the backup " + place + " may have later writes, and cannot be read (" + FileErrors.text(e)
                            + "): move it away to recover without it",
                    e);
        }
    }

    /** Checks a backup, and gives each group the index of its last entry, which people compare. */
    public static Backup.Summary describe(Source source) throws IOException {
        Backup.Summary summary = source.read((group, content) -> {});
        if (summary.head().current() && summary.groups().size() == 1) {
            return summary;
        }
        List<Backup.Group> groups = new ArrayList<>();
        try {
            source.read((each, content) -> groups.add(new Backup.Group(
                    each.name(), each.index() + GroupImage.countEntries(content), each.term(), each.version())));
        } catch (IOException ofNewerRelease) {
            return summary;
        }
        return new Backup.Summary(summary.head(), groups, summary.bytes(), summary.sha256());
    }

    /** Only a backup that is not current can have entries after the snapshot of its store. */
    static Parking.Log endOf(Source source, Backup.Summary summary) throws IOException {
        Backup.Group store = BackupReader.storeOf(summary);
        long[] entries = {0};
        if (!summary.head().current()) {
            source.read((group, content) -> entries[0] += group.equals(store) ? GroupImage.countEntries(content) : 0);
        }
        return new Parking.Log(0, store.term(), store.index() + entries[0], List.of());
    }

    LatestBackup with(Consumer<FormerGroups> ofOthers) {
        return new LatestBackup(place, source, summary, end, ofOthers);
    }

    /** Returns whether it has more of the store than a log with this last entry. */
    public boolean isAhead(long term, long index) {
        return end.isAheadOf(new Parking.Log(0, term, index, List.of()));
    }

    /** Reads the store, or throws a {@link LogRefusedException}. */
    public void readStore(GroupReplay replay) {
        try {
            source.read((group, content) -> {
                if (group.name().equals(Coordination.STORE)) {
                    replay.read(content, group.index(), group.term());
                }
            });
        } catch (IOException e) {
            throw unreadable(e);
        }
    }

    /** Offers the groups of applications, or throws a {@link LogRefusedException}. */
    public void offerTo(FormerGroups groups) {
        try {
            if (summary.groups().size() > 1) {
                groups.offer(source, any -> true);
            }
            others.accept(groups);
        } catch (IOException e) {
            throw unreadable(e);
        }
    }

    private LogRefusedException unreadable(IOException cause) {
        return new LogRefusedException(
                LogRefusedException.Reason.NO_LOG,
                "the backup " + place + " cannot be read: " + FileErrors.text(cause));
    }
}
