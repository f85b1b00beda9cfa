package io.murmuration.consensus.entity;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds the nodes that must give a worker or their slots up, because their links fail while their
 * sessions live. Each node has an entry in the store. A sender reports such a node there, together
 * with a candidate that it can reach. All nodes draw the same conclusion from the same entries.
 *
 * <p>Pure and single-threaded.
 */
public final class LinkReports {

    /** The links of this node, which the reports are based on. */
    public interface Links {

        /** Returns the places that run slots, and have been silent for so many ticks. */
        List<String> silentFor(int ticks);

        void probe(String place);

        boolean answers(String place);
    }

    /**
     * What a node publishes.
     *
     * @param isCandidate whether it would run slots if nobody reported it
     * @param reports for each place that it cannot reach, a candidate that it can
     */
    public record Entry(String place, boolean isCandidate, SortedMap<String, String> reports) {

        private static final String CANDIDATE = "candidate";

        /** Returns a line for the node, and one for each report. Places have no spaces. */
        public String text() {
            StringBuilder text = new StringBuilder(place).append(' ').append(isCandidate ? CANDIDATE : "sender");
            reports.forEach((silent, other) ->
                    text.append('\n').append(silent).append(' ').append(other));
            return text.toString();
        }

        /** Returns null for the empty entry of a node of milestone 4. Skips what it cannot read. */
        public static @Nullable Entry parse(String text) {
            List<String[]> lines = text.lines()
                    .map(line -> line.split(" ", -1))
                    .filter(words -> words.length >= 2)
                    .toList();
            if (lines.isEmpty()) {
                return null;
            }
            SortedMap<String, String> reports = new TreeMap<>();
            lines.subList(1, lines.size()).forEach(words -> reports.put(words[0], words[1]));
            return new Entry(lines.get(0)[0], lines.get(0)[1].equals(CANDIDATE), reports);
        }
    }

    private static final int MAX_REPORTS = 64;
    private static final int PROBES_PER_TICK = 3;

    private final String self;
    private final int patienceTicks;
    private final SortedMap<String, String> own = new TreeMap<>();
    private List<String> nodes = List.of();
    private Set<String> candidates = new LinkedHashSet<>();
    private Map<String, String> excluded = new LinkedHashMap<>();
    private int turn;

    /** @param patienceTicks of silence after which a node is reported */
    public LinkReports(String self, int patienceTicks) {
        this.self = self;
        this.patienceTicks = patienceTicks;
    }

    /** Takes the entries of all nodes, in the order of their keys. */
    public void seen(List<Entry> entries) {
        nodes = entries.stream().map(Entry::place).toList();
        candidates = new LinkedHashSet<>();
        entries.stream().filter(Entry::isCandidate).forEach(entry -> candidates.add(entry.place()));
        excluded = new LinkedHashMap<>();
        Set<String> needed = new LinkedHashSet<>();
        // A node that can reach only itself may be the one that is cut off, so it comes second.
        for (boolean namesItself : List.of(false, true)) {
            for (Entry entry : entries) {
                entry.reports().forEach((silent, other) -> {
                    if (other.equals(entry.place()) == namesItself && isUsable(other) && !needed.contains(silent)) {
                        excluded.putIfAbsent(silent, entry.place());
                        needed.add(other);
                    }
                });
            }
        }
    }

    private boolean isUsable(String place) {
        return candidates.contains(place) && !excluded.containsKey(place);
    }

    /** Returns the place whose report keeps this node from running slots; null if there is none. */
    public @Nullable String reporter() {
        return excluded.get(self);
    }

    /** Returns what this node has to publish. */
    public Entry entry(boolean isCandidate) {
        return new Entry(self, isCandidate, Collections.unmodifiableSortedMap(new TreeMap<>(own)));
    }

    /** Updates the reports of this node. One stands until its node answers, or is no candidate. */
    public void tick(Links links) {
        Set<String> silent = new LinkedHashSet<>(own.keySet());
        silent.addAll(links.silentFor(patienceTicks));
        for (String place : silent) {
            if (!candidates.contains(place) || links.answers(place)) {
                own.remove(place);
            } else if (own.containsKey(place) || own.size() < MAX_REPORTS) {
                links.probe(place);
                String other = reachable(links, place);
                if (other != null) {
                    own.put(place, other);
                }
            }
        }
    }

    /** Returns a candidate to name in place of a silent one; null if none is known yet. */
    private @Nullable String reachable(Links links, String silent) {
        List<String> others = new ArrayList<>(nodes);
        others.removeIf(place -> place.equals(silent) || place.equals(self));
        List<String> usable = others.stream().filter(this::isUsable).toList();
        if (!usable.isEmpty()) {
            return answering(links, usable, own.get(silent));
        } else if (candidates.contains(self)) {
            // A node that nobody answers is probably the one that is cut off.
            return others.isEmpty() || answering(links, others, null) != null ? self : null;
        }
        // The report that excludes such a candidate may be that of the silent node.
        return answering(links, others.stream().filter(candidates::contains).toList(), own.get(silent));
    }

    private @Nullable String answering(Links links, List<String> places, @Nullable String named) {
        String found = named != null && places.contains(named) && links.answers(named)
                ? named
                : places.stream().filter(links::answers).findFirst().orElse(null);
        if (found != null) {
            links.probe(found);
            return found;
        }
        for (int probes = 0; probes < Math.min(PROBES_PER_TICK, places.size()); probes++) {
            turn = (turn + 1) % places.size();
            links.probe(places.get(turn));
        }
        return null;
    }
}
