package io.murmuration.consensus.internal.backup;

import io.murmuration.consensus.Backup;
import io.murmuration.consensus.group.GroupImage;
import io.murmuration.consensus.group.Parking;
import io.murmuration.consensus.internal.backup.TransientFounding.Source;
import io.murmuration.consensus.log.FileErrors;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A backup that takes each group that it misses from the backup of its cluster that has most of it.
 * Voters that stop in an outage write their backups at once, so none inherits from another, and the
 * one that is ahead in the store may be behind in a group.
 *
 * @param ahead the backups that have more of a group than the chosen one
 */
record CompletedBackup(Source chosen, Map<String, Source> ahead) implements Source {

    private static final Logger LOG = LoggerFactory.getLogger(CompletedBackup.class);

    /** Returns {@code chosen} itself if it cannot be read, which its next reader reports. */
    static Source of(Source chosen, List<Source> others) {
        try {
            Backup.Head head = headOf(chosen);
            return head.missing().isEmpty() ? chosen : new CompletedBackup(chosen, findAhead(chosen, head, others));
        } catch (IOException unreadable) {
            return chosen;
        }
    }

    private static Map<String, Source> findAhead(Source chosen, Backup.Head head, List<Source> others)
            throws IOException {
        Map<String, Parking.Log> best = endsOf(chosen, head.missing());
        Map<String, Source> ahead = new TreeMap<>();
        for (Source other : others) {
            try {
                if (headOf(other).clusterId() == head.clusterId()) {
                    endsOf(other, head.missing()).forEach((group, end) -> {
                        Parking.Log known = best.get(group);
                        if (known == null || end.isAheadOf(known)) {
                            best.put(group, end);
                            ahead.put(group, other);
                        }
                    });
                }
            } catch (IOException e) {
                LOG.warn("a backup cannot give the groups that the newest one misses: reason={}", FileErrors.text(e));
            }
        }
        return ahead;
    }

    private static Backup.Head headOf(Source backup) throws IOException {
        try (InputStream in = backup.open()) {
            return new BackupReader(in).head();
        }
    }

    private static Map<String, Parking.Log> endsOf(Source backup, List<String> groups) throws IOException {
        Map<String, Parking.Log> ends = new TreeMap<>();
        backup.read((group, content) -> {
            if (groups.contains(group.name())) {
                long last = group.index() + GroupImage.countEntries(content);
                ends.put(group.name(), new Parking.Log(0, group.term(), last, List.of()));
            }
        });
        return ends;
    }

    /** Opens the chosen backup alone. */
    @Override
    public InputStream open() throws IOException {
        return chosen.open();
    }

    @Override
    public Backup.Summary read(BackupReader.Taker taker) throws IOException {
        List<Backup.Group> groups = new ArrayList<>();
        Backup.Summary own = readPart(chosen, taker, groups);
        for (Source other : ahead.values().stream().distinct().toList()) {
            readPart(other, taker, groups);
        }
        return new Backup.Summary(own.head(), groups, own.bytes(), own.sha256());
    }

    private Backup.Summary readPart(Source backup, BackupReader.Taker taker, List<Backup.Group> taken)
            throws IOException {
        return backup.read((group, content) -> {
            if (ahead.getOrDefault(group.name(), chosen).equals(backup)) {
                taker.take(group, content);
                taken.add(group);
            }
        });
    }
}
