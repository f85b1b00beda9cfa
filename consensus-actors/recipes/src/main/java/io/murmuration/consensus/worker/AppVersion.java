package io.murmuration.consensus.worker;

import io.murmuration.consensus.api.Bytes;
import java.util.Arrays;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The version of the application on one node.
 *
 * @param name empty if it was given none
 * @param startedMillis when the node began, on its wall clock
 */
public record AppVersion(String name, long startedMillis) {

    private static final String MARK = "version=";

    /** Returns it as one word. A name may have any characters, so only its fingerprint is there. */
    public static String word(String name, long startedMillis) {
        return MARK + (name.isEmpty() ? "" : Long.toHexString(Bytes.of(name).fingerprint())) + "," + startedMillis;
    }

    /** Finds that word among the lines of a text; null if it is not there. */
    public static @Nullable AppVersion find(String text) {
        String line =
                text.lines().filter(each -> each.startsWith(MARK)).findFirst().orElse("");
        int comma = line.indexOf(',');
        try {
            return comma < 0
                    ? null
                    : new AppVersion(line.substring(MARK.length(), comma), Long.parseLong(line.substring(comma + 1)));
        } catch (NumberFormatException unreadable) {
            return null;
        }
    }

    /**
     * Returns the members with the version that came last; none if all have the same one. A member
     * of an older release of the toolkit tells no version.
     */
    static long[] newest(long[] members, LongFunction<@Nullable AppVersion> versions) {
        AppVersion last = null;
        for (long member : members) {
            AppVersion version = versions.apply(member);
            if (version != null && (last == null || version.startedMillis >= last.startedMillis)) {
                last = version;
            }
        }
        String name = last == null ? "" : last.name;
        long[] newest = Arrays.stream(members)
                .filter(member -> name.equals(nameOf(versions.apply(member))))
                .toArray();
        return newest.length == members.length ? new long[0] : newest;
    }

    private static String nameOf(@Nullable AppVersion version) {
        return version == null ? "" : version.name;
    }
}
