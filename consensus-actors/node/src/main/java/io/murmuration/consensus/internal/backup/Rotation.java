package io.murmuration.consensus.internal.backup;

import io.murmuration.consensus.Backup;
import io.murmuration.consensus.group.FrozenGroup;
import io.murmuration.consensus.group.GroupImage;
import io.murmuration.consensus.group.Parking;
import io.murmuration.consensus.internal.backup.TransientFounding.Source;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Chooses the backups that a new one replaces, and what it takes over from them. */
final class Rotation {

    private static final Logger LOG = LoggerFactory.getLogger(Rotation.class);

    private Rotation() {}

    /**
     * Returns the next backup with what the previous one has more of the groups that it misses. A
     * new cluster continues from the newest backup alone.
     */
    static Backup inheriting(Backup next, Source previous) {
        List<String> missing = next.head().missing();
        List<FrozenGroup> earlier = new ArrayList<>();
        if (!missing.isEmpty()) {
            try (InputStream in = new BufferedInputStream(previous.open())) {
                new BackupReader(in).read((group, content) -> {
                    if (missing.contains(group.name())) {
                        earlier.add(new FrozenGroup(
                                group.name(),
                                group.index(),
                                group.term(),
                                group.version(),
                                GroupImage.chunks(GroupImage.parts(content))));
                    }
                });
            } catch (IOException e) {
                LOG.warn("the previous backup cannot give the groups that this one misses: reason={}", e.getMessage());
                return next;
            }
        }
        Backup all = next;
        for (FrozenGroup each : earlier) {
            FrozenGroup own = next.group(each.group());
            all = all.withEarlier(own == null ? each : ahead(own, each));
        }
        return all;
    }

    private static FrozenGroup ahead(FrozenGroup one, FrozenGroup other) {
        List<byte[]> ofOne = GroupImage.parts(one.content());
        List<byte[]> ofOther = GroupImage.parts(other.content());
        return endOf(other, ofOther).isAheadOf(endOf(one, ofOne)) ? other.with(ofOther) : one.with(ofOne);
    }

    private static Parking.Log endOf(FrozenGroup group, List<byte[]> parts) {
        return new Parking.Log(
                0, group.term(), group.index() + GroupImage.countEntries(GroupImage.chunks(parts)), List.of());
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
