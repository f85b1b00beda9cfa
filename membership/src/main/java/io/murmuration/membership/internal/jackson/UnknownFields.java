package io.murmuration.membership.internal.jackson;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.security.text.ShownText;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Copies the fields that a release does not know from a stored state to the next one. An object
 * keeps them if it has the same path of names and the same class. Any other, such as an element of
 * a list, is recognized only if nothing in it has changed. In doubt, the next state is refused.
 */
final class UnknownFields {

    /** An object that has no counterpart at its path; those of one list have one place. */
    private record Loose(String place, ObjectNode object, Map<String, JsonNode> unknown) {}

    private final Set<String> names;
    private final Set<String> kindFields;

    /** Both are by what this release knows of the objects. */
    private final Map<JsonNode, List<Loose>> before = new LinkedHashMap<>();

    private final Map<JsonNode, List<Loose>> after = new LinkedHashMap<>();

    /** They come last, since an object is a key of those maps. */
    private final List<Runnable> copies = new ArrayList<>();

    UnknownFields(Set<String> names, Set<String> kindFields) {
        this.names = names;
        this.kindFields = kindFields;
    }

    /**
     * Adds the fields to the next state.
     *
     * @param known the stored state as this release would write it
     * @throws IllegalStateException if it cannot tell where one of them belongs
     */
    void keep(JsonNode stored, JsonNode known, JsonNode next) {
        pair("", stored, known, next);
        Set<String> ofNewObjects = new HashSet<>();
        after.forEach((object, now) -> {
            if (now.size() > before.getOrDefault(object, List.of()).size()) {
                object.fieldNames().forEachRemaining(ofNewObjects::add);
            }
        });
        before.forEach((object, former) -> match(former, after.getOrDefault(object, List.of()), ofNewObjects));
        copies.forEach(Runnable::run);
    }

    private void pair(String path, JsonNode stored, JsonNode known, JsonNode next) {
        if (known.isObject()
                && next instanceof ObjectNode object
                && kindOf(known).equals(kindOf(next))) {
            copy(unknownOf(stored, known), object);
            Set<String> fields = new LinkedHashSet<>();
            known.fieldNames().forEachRemaining(fields::add);
            next.fieldNames().forEachRemaining(fields::add);
            fields.forEach(name -> pair(path + "/" + name, stored.path(name), known.path(name), next.path(name)));
        } else {
            collect(path, stored, known, before);
            collect(path, next, next, after);
        }
    }

    private List<JsonNode> kindOf(JsonNode object) {
        return kindFields.stream().map(object::path).toList();
    }

    private Map<String, JsonNode> unknownOf(JsonNode stored, JsonNode known) {
        Map<String, JsonNode> unknown = new LinkedHashMap<>();
        for (Map.Entry<String, JsonNode> field : stored.properties()) {
            if (!known.has(field.getKey()) && names.contains(field.getKey())) {
                unknown.put(field.getKey(), field.getValue());
            }
        }
        return unknown;
    }

    private void copy(Map<String, JsonNode> unknown, ObjectNode to) {
        copies.add(() -> unknown.forEach(to::putIfAbsent));
    }

    private void collect(String place, JsonNode stored, JsonNode known, Map<JsonNode, List<Loose>> all) {
        if (known instanceof ObjectNode object) {
            all.computeIfAbsent(known, first -> new ArrayList<>())
                    .add(new Loose(place, object, unknownOf(stored, known)));
            known.properties()
                    .forEach(field ->
                            collect(place + "/" + field.getKey(), stored.path(field.getKey()), field.getValue(), all));
        } else if (known.isArray()) {
            // A set may be written in another order than it was read in.
            Deque<JsonNode> left = new ArrayDeque<>();
            stored.forEach(left::add);
            known.forEach(element -> collect(place + "/", takeOrigin(left, element), element, all));
            left.forEach(this::refuseIfUnknown);
        }
    }

    private static JsonNode takeOrigin(Deque<JsonNode> stored, JsonNode known) {
        for (Iterator<JsonNode> each = stored.iterator(); each.hasNext(); ) {
            JsonNode element = each.next();
            if (!known.isContainerNode() || agree(element, known)) {
                each.remove();
                return element;
            }
        }
        return known;
    }

    private static boolean agree(JsonNode stored, JsonNode known) {
        return stored.isContainerNode()
                ? stored.properties().stream()
                        .allMatch(field ->
                                !known.has(field.getKey()) || agree(field.getValue(), known.get(field.getKey())))
                : stored.equals(known);
    }

    private void refuseIfUnknown(JsonNode element) {
        for (String name : names) {
            if (element.findValue(name) != null) {
                throw notWhole(name);
            }
        }
    }

    /** Matches the objects that look the same to this release. */
    private void match(List<Loose> former, List<Loose> now, Set<String> ofNewObjects) {
        String field = former.stream()
                .flatMap(each -> each.unknown().keySet().stream())
                .findFirst()
                .orElse(null);
        if (field == null) {
            return;
        }
        boolean haveStayed = placesOf(former).equals(placesOf(now));
        boolean areTwins = former.stream().map(Loose::unknown).distinct().count() > 1;
        boolean mayHaveChanged = now.size() < former.size()
                && former.get(0).object().properties().stream()
                        .anyMatch(own -> ofNewObjects.contains(own.getKey()) && !kindFields.contains(own.getKey()));
        boolean hasNewTwin = now.size() > former.size();
        if (mayHaveChanged || hasNewTwin || (areTwins && !haveStayed && !now.isEmpty())) {
            throw notWhole(field);
        }
        for (int i = 0; i < now.size(); i++) {
            copy(former.get(i).unknown(), now.get(i).object());
        }
    }

    private static List<String> placesOf(List<Loose> objects) {
        return objects.stream().map(Loose::place).toList();
    }

    static IllegalStateException notWhole(String field) {
        return new IllegalStateException("this release cannot tell where the field '" + ShownText.one(field)
                + "' belongs, which it does not know: wait for the release that does, or name it in"
                + " @JsonIgnoreProperties if it may go");
    }
}
