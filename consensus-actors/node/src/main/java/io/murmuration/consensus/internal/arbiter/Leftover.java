package io.murmuration.consensus.internal.arbiter;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Something unfinished in an arbiter, whose writer may have crashed.
 *
 * @param handle by which the arbiter deletes it
 * @param name of the file or record that it was to become
 * @param changedMillis by the wall clock
 */
public record Leftover<T>(T handle, String name, long changedMillis) {

    /** Young unfinished files that are kept: fewer nodes than this write backups at once. */
    public static final int FILES_KEPT = 4;

    /** What has not changed for this long has no writer. */
    private static final Duration ABANDONED = Duration.ofHours(1);

    /** What has not changed for this long gives way to a backup that needs its room. */
    private static final Duration STALLED = Duration.ofSeconds(5);

    private static final int FAMILY_LETTERS = 200;

    /**
     * Returns what the writer of this name deletes first. Those that still write have the newest.
     * Only names of its family count, so that clusters leave each other's work alone.
     */
    public static <T> List<T> abandoned(List<Leftover<T>> all, String name, int kept) {
        return select(all, name, kept, ABANDONED);
    }

    /** Returns what that writer deletes if it lacks room. */
    static <T> List<T> stalled(List<Leftover<T>> all, String name) {
        return select(all, name, Integer.MAX_VALUE, STALLED);
    }

    private static <T> List<T> select(List<Leftover<T>> all, String name, int kept, Duration idle) {
        List<Leftover<T>> family = all.stream()
                .filter(each -> familyOf(each.name()).equals(familyOf(name)))
                .sorted(Comparator.<Leftover<T>>comparingLong(Leftover::changedMillis)
                        .reversed())
                .toList();
        long oldest = System.currentTimeMillis() - idle.toMillis();
        List<T> abandoned = new ArrayList<>();
        for (int place = 0; place < family.size(); place++) {
            if (place >= kept || family.get(place).changedMillis() < oldest) {
                abandoned.add(family.get(place).handle());
            }
        }
        return abandoned;
    }

    /** Returns a name up to its first dot. */
    static String familyOf(String name) {
        return name.substring(0, Math.min((name + ".").indexOf('.'), FAMILY_LETTERS));
    }
}
