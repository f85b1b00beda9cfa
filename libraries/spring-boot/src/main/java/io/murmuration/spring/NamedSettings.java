package io.murmuration.spring;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds the setting that a property means below a name that the application chooses, such as that
 * of a link, an instance or a tag. {@code reference.conf} cannot list these. The name is taken as
 * it is written, and the key after it is relaxed.
 */
final class NamedSettings {

    static final List<String> LINK =
            List.of("addresses", "fixed-addresses", "keys", "services", "prefixes", "max-age", "max-size");

    private static final String TAGS = "membership.tags";
    private static final String METADATA = "metadata";
    private static final String CHECKS = "checks";
    private static final Set<String> CHECK_KINDS = Set.of("http", "https", "tcp", "script", "alias");
    private static final Set<String> LISTS = Set.of("addresses", "services", "prefixes", "tags");

    enum Kind {
        VALUE,
        /** A list of texts, which one source of properties sets as a whole. */
        LIST,
        /** A map, or a list of blocks. */
        BLOCK
    }

    /**
     * @param path of the setting
     * @param below the elements of the property after that, such as an index
     */
    record Found(List<String> path, Kind kind, List<String> below) {

        /**
         * Says whether the property hides what other sources have for this setting. A source that
         * names a check has the whole list. One that only changes, say, an interval amends it.
         */
        boolean replacesWhole() {
            return kind == Kind.LIST || below.isEmpty() || (below.size() == 2 && CHECK_KINDS.contains(below.get(1)));
        }

        boolean isPrefixes() {
            return path.get(1).equals("sites") && path.get(path.size() - 1).equals("prefixes");
        }
    }

    /** The keys after a name, by the block that has the names; none if the name has the value. */
    private final Map<String, List<String>> blocks = new TreeMap<>();

    /** The names that files have, by their relaxed paths. Variables cannot spell all of them. */
    private final Map<String, String> spelt = new HashMap<>();

    NamedSettings(Collection<String> keysOfProfile) {
        blocks.put("sites", LINK);
        blocks.put("services.instances", List.of("id", "address", "port", "tags", METADATA, CHECKS));
        blocks.put("services.failover", List.of());
        blocks.put("services.checks.scripts", List.of());
        blocks.put("membership.profiles", List.copyOf(keysOfProfile));
        blocks.put(TAGS, List.of());
    }

    /** Returns what Spring compares of a name: its letters and digits, and no case. */
    static String relaxed(String name) {
        return name.toLowerCase(Locale.ROOT).replaceAll("[^\\p{L}\\p{N}]", "");
    }

    /**
     * Returns null if the property is no such setting. Files are asked for before variables.
     *
     * @param variable whether each underscore has begun an element
     */
    @Nullable
    Found find(List<String> elements, boolean variable) {
        for (Map.Entry<String, List<String>> block : blocks.entrySet()) {
            List<String> path = new ArrayList<>(List.of((SpringSettings.ROOT + "." + block.getKey()).split("\\.", -1)));
            if (elements.size() <= path.size() || !isSame(elements.subList(0, path.size()), String.join("", path))) {
                continue;
            }
            List<String> rest = elements.subList(path.size(), elements.size());
            if (!block.getValue().isEmpty()) {
                return withKey(path, rest, block.getValue(), variable);
            }
            boolean isTag = block.getKey().equals(TAGS);
            int end = rest.size() - (!isTag && rest.size() > 1 && isIndex(rest.get(rest.size() - 1)) ? 1 : 0);
            addName(path, String.join(variable && !isTag ? "-" : ".", rest.subList(0, end)), variable);
            return new Found(path, isTag ? Kind.VALUE : Kind.LIST, rest.subList(end, rest.size()));
        }
        return null;
    }

    /** In a variable, the name ends where a key begins. */
    private @Nullable Found withKey(List<String> path, List<String> rest, List<String> keys, boolean variable) {
        for (int from = 1; from < (variable ? rest.size() : 2); from++) {
            for (int to = from + 1; to <= rest.size(); to++) {
                List<String> below = rest.subList(to, rest.size());
                for (String key : keys) {
                    if (isSame(rest.subList(from, to), key) && mayFollow(key, below)) {
                        addName(path, String.join("-", rest.subList(0, from)), variable);
                        path.addAll(List.of(key.split("\\.", -1)));
                        return found(path, key, below, variable);
                    }
                }
            }
        }
        return null;
    }

    private Found found(List<String> path, String key, List<String> below, boolean variable) {
        if (key.equals(METADATA) && !below.isEmpty()) {
            addName(path, String.join(".", below), variable);
            return new Found(path, Kind.VALUE, List.of());
        }
        Kind kind = LISTS.contains(key) ? Kind.LIST : Kind.VALUE;
        return new Found(
                path,
                key.equals(METADATA) || key.equals(CHECKS) ? Kind.BLOCK : kind,
                below.stream().map(each -> each.toLowerCase(Locale.ROOT)).toList());
    }

    private static boolean mayFollow(String key, List<String> below) {
        return below.isEmpty()
                || key.equals(METADATA)
                || (isIndex(below.get(0)) && (LISTS.contains(key) || key.equals(CHECKS)));
    }

    private void addName(List<String> path, String name, boolean variable) {
        String place = path + relaxed(name);
        if (!variable) {
            spelt.putIfAbsent(place, name);
        }
        path.add(variable ? spelt.getOrDefault(place, name) : name);
    }

    private static boolean isSame(List<String> elements, String key) {
        return relaxed(String.join("", elements)).equals(relaxed(key));
    }

    static boolean isIndex(String element) {
        return element.matches("\\d+");
    }
}
