package io.murmuration.services.catalog;

import static io.murmuration.services.catalog.SiteScope.NOTHING;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What the store says about the copy of a linked site. The value has a line {@code name=value} for
 * each component; readers skip lines that they do not know.
 *
 * @param node that copies, or has done so last
 * @param complete whether the copy has ever had all of the site's data
 * @param currentMillis wall clock of that node at which the copy was equal to the site for certain;
 *     while it is not complete, at which the link was made
 * @param maxAge beyond which its instances take no part in a failover
 * @param cluster the id of the site's cluster; 0 = unknown
 * @param revision of the site, up to which the copy has all changes
 * @param keys that it has, those of instances included
 * @param leftOut keys of the site that are too large for a copy
 * @param problem why it is not kept current; empty = none is known
 * @param copied what the copy has had in full; null if an earlier release has written the state
 * @param awaited what the link of that node names beyond that
 */
public record SiteState(
        String site,
        String node,
        boolean complete,
        long currentMillis,
        Duration maxAge,
        long cluster,
        long revision,
        long keys,
        long leftOut,
        String problem,
        @Nullable SiteScope copied,
        SiteScope awaited) {

    /** The keys of all states. */
    public static final KeyRange ALL = KeyRange.prefix(Bytes.of(SiteKeys.STATES));

    private static final int PROBLEM_CHARACTERS = 500;

    public SiteState {
        problem = problem.substring(0, Math.min(problem.length(), PROBLEM_CHARACTERS))
                .replaceAll("\\p{Cntrl}", " ");
    }

    /** Returns the state of a link that has copied nothing, and was made at this time. */
    public static SiteState begun(String site, String node, long millis, Duration maxAge) {
        return new SiteState(site, node, false, millis, maxAge, 0, 0, 0, 0, "", NOTHING, NOTHING);
    }

    /** Returns this state for a copy that has so much, and a link that names so much. */
    public SiteState with(SiteScope has, SiteScope named) {
        SiteScope rest = named.without(has);
        return new SiteState(
                site, node, complete, currentMillis, maxAge, cluster, revision, keys, leftOut, problem, has, rest);
    }

    /**
     * Says whether a link names a part of what is wanted, and the copy has not got that part yet.
     *
     * @param own what the reader's node names, which may be more than the node that copies does
     */
    public boolean awaits(SiteScope.Wanted wanted, SiteScope own) {
        return copied != null && (wanted.isLacking(awaited, copied) || wanted.isLacking(own, copied));
    }

    /** Says whether a read must fail, as its reader would take what is missing for deleted. */
    public boolean lacks(SiteScope.Wanted wanted, SiteScope own) {
        return !complete || awaits(wanted, own);
    }

    /** Says whether the copy has had all that its link names. */
    public boolean isWhole() {
        return complete && awaited.equals(NOTHING);
    }

    /** Returns the problem, and what was added to the link and is not copied yet. */
    public String explanation() {
        return !complete || isWhole()
                ? problem
                : "not copied yet: " + awaited.describe() + (problem.isEmpty() ? "" : "; " + problem);
    }

    /** Returns the lines of the value that say what the copy has, and what it awaits. */
    public String scopeLines() {
        return copied == null ? "" : "copied=" + copied.encode() + "\nawaited=" + awaited.encode() + "\n";
    }

    /** Returns for how long at most the copy has missed changes. */
    public Duration age(long nowMillis) {
        return Duration.ofMillis(Math.max(0, nowMillis - currentMillis));
    }

    /** Returns whether its instances take part in a failover. */
    public boolean isFresh(long nowMillis) {
        return complete && age(nowMillis).compareTo(maxAge) <= 0;
    }

    /** Returns the value of its key. */
    public Bytes encode() {
        return Bytes.of(String.join(
                "\n",
                scopeLines() + "node=" + node,
                "complete=" + (complete ? 1 : 0),
                "current=" + currentMillis,
                "max-age=" + maxAge.toMillis(),
                "cluster=" + cluster,
                "revision=" + revision,
                "keys=" + keys,
                "left-out=" + leftOut,
                "problem=" + problem));
    }

    /** Decodes an entry of {@link #ALL}. A number that is missing or damaged is 0. */
    public static SiteState decode(KeyValue entry) {
        Map<String, String> lines = new TreeMap<>();
        for (String line : entry.value().utf8().split("\n", -1)) {
            int equals = line.indexOf('=');
            lines.put(line.substring(0, Math.max(0, equals)), line.substring(equals + 1));
        }
        return new SiteState(
                entry.key().utf8().substring(SiteKeys.STATES.length()),
                lines.getOrDefault("node", ""),
                number(lines, "complete") == 1,
                number(lines, "current"),
                Duration.ofMillis(number(lines, "max-age")),
                number(lines, "cluster"),
                number(lines, "revision"),
                number(lines, "keys"),
                number(lines, "left-out"),
                lines.getOrDefault("problem", ""),
                lines.containsKey("copied") ? SiteScope.decode(lines.getOrDefault("copied", "")) : null,
                SiteScope.decode(lines.getOrDefault("awaited", "")));
    }

    private static long number(Map<String, String> lines, String name) {
        try {
            return Long.parseLong(lines.getOrDefault(name, "0"));
        } catch (NumberFormatException damaged) {
            return 0;
        }
    }
}
