package io.murmuration.membership.internal.jackson;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.util.ClassUtil;
import io.murmuration.membership.internal.jackson.WrittenObjects.Field;
import io.murmuration.membership.internal.jackson.WrittenObjects.Place;
import io.murmuration.security.text.ShownText;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The fields of a stored state that its classes do not have. Each belongs to the object that was
 * read with it, wherever the application moves that. Only the next state itself inherits any: of
 * another new object, nothing shows whose successor it is. Nor does anything show whether an object
 * has gone on purpose, into a message, or because a set took it for another. So none may go.
 */
final class UnknownFields {

    static final String OBJECT_ID = "@id";

    private record Creation(Object from, Object to) {}

    /** The names that a class or one of its supertypes gives up. Jackson reads only the nearest. */
    private static final ClassValue<List<String>> REMOVED = new ClassValue<>() {
        @Override
        protected List<String> computeValue(Class<?> type) {
            return supertypes(type)
                    .flatMap(each -> Stream.ofNullable(each.getAnnotation(JsonIgnoreProperties.class)))
                    .flatMap(each -> Stream.of(each.value()))
                    .toList();
        }
    };

    /** A class, and its supertypes whose subclasses may have fields in common. */
    private static final ClassValue<List<Class<?>>> KINDS = new ClassValue<>() {
        @Override
        protected List<Class<?>> computeValue(Class<?> type) {
            return supertypes(type)
                    .filter(each -> !Libraries.isOfJdk(each))
                    .filter(each ->
                            !each.isInterface() || each.isSealed() || each.isAnnotationPresent(JsonTypeInfo.class))
                    .toList();
        }
    };

    private final IdentityHashMap<Object, List<Field>> byObject = new IdentityHashMap<>(2);

    /** Those of the objects that are not built yet. */
    final List<Field> ofBuilders = new ArrayList<>(0);

    /** The class of the innermost such object. */
    @Nullable
    Class<?> building;

    /** Whether a set has taken two stored elements for one. */
    private boolean hasMerged;

    /** The elements that were read, of which a constructor may drop some. */
    private final List<Object> elements = new ArrayList<>(0);

    /** The objects that the next state must have, each with the field that is the reason. */
    private final IdentityHashMap<Object, Field> required = new IdentityHashMap<>(2);

    private final List<Creation> creations = new ArrayList<>(0);
    private @Nullable Object root;
    private List<Place> stored = List.of();

    static List<String> removedFrom(Class<?> type) {
        return REMOVED.get(type);
    }

    void add(Object owner, Field field) {
        if (!removedFrom(owner instanceof Class<?> type ? type : owner.getClass())
                .contains(field.name())) {
            byObject.computeIfAbsent(owner, first -> new ArrayList<>()).add(field);
        }
    }

    /** Notes that a creator has made one object from another. */
    void created(Object from, Object to) {
        if (!byObject.isEmpty()) {
            creations.add(new Creation(from, to));
        }
    }

    /** Notes a collection that was read from an array of this length. */
    void collected(Collection<?> collection, int length) {
        hasMerged |= collection instanceof Set && collection.size() < length;
        elements.addAll(collection);
    }

    boolean isEmpty() {
        return byObject.isEmpty();
    }

    Set<String> names() {
        Set<String> names = new TreeSet<>();
        byObject.values().forEach(fields -> fields.forEach(field -> names.add(field.name())));
        return names;
    }

    /** Returns whether another release has written ids for {@code @JsonIdentityInfo}. */
    boolean hasObjectIds() {
        return byObject.values().stream()
                .flatMap(List::stream)
                .anyMatch(each -> each.name().equals(OBJECT_ID) || each.json().contains('"' + OBJECT_ID + "\":"));
    }

    /** Notes where the objects are, before the application changes them. */
    void locate(Object state) {
        root = state;
        try {
            stored = WrittenObjects.placesIn(state);
            Set<Object> written = byValue(stored).keySet();
            for (Creation each : creations) {
                // A wrapper is written as the object that it was made from, which keeps its fields.
                if (byObject.containsKey(each.from()) && !written.contains(each.from())) {
                    byObject.remove(each.from()).forEach(field -> add(each.to(), field));
                }
            }
            findRequired(written);
        } catch (IOException unwritable) {
            // Then none is found, and no next state is written.
            stored = List.of();
        }
    }

    /**
     * Returns the JSON of the next state with these fields.
     *
     * @throws IllegalStateException if one of them could be lost
     */
    byte[] keepIn(Object next) throws IOException {
        IdentityHashMap<Object, List<Place>> before = byValue(stored);
        List<Place> places = WrittenObjects.placesIn(next);
        IdentityHashMap<Object, List<Place>> after = byValue(places);
        // The first object of the JSON may only wrap the state, to name its class.
        Place top = after.getOrDefault(next, places).stream()
                .findFirst()
                .filter(first -> first.isRoot || after.containsKey(next))
                .orElse(null);
        boolean inherits = top != null
                && root != null
                && root.getClass() == next.getClass()
                && (isRoot(next) || !before.containsKey(next));
        Set<Class<?>> created = new HashSet<>();
        for (Place each : places) {
            if (each.value != null && !before.containsKey(each.value) && !(inherits && each.equals(top))) {
                created.addAll(KINDS.get(each.value.getClass()));
            }
        }
        byObject.forEach((owner, fields) -> {
            boolean isSafe = isRoot(owner)
                    ? inherits || (before.containsKey(owner) && !mayBeAmong(created, owner))
                    : isKept(
                            owner,
                            before.getOrDefault(owner, List.of()),
                            after.getOrDefault(owner, List.of()),
                            created);
            // A record reads a missing field as null. Another class may have a default.
            if (hasMerged
                    || !(isSafe || (owner instanceof Record && filledOf(owner).isEmpty()))) {
                throw notWhole(filledOf(owner).orElse(fields.get(0)).name());
            }
        });
        required.forEach((object, field) -> {
            if (!after.containsKey(object) && !(inherits && isRoot(object))) {
                throw notWhole(field.name());
            }
        });
        List<List<Field>> added = places.stream()
                .map(each -> byObject.getOrDefault(inherits && each.equals(top) ? root : each.value, List.of()))
                .toList();
        return WrittenObjects.write(next, added);
    }

    /** @throws IllegalStateException if one of the fields has a value */
    void requireNoValue() {
        for (Object owner : byObject.keySet()) {
            filledOf(owner).ifPresent(field -> {
                throw notWhole(field.name());
            });
        }
    }

    private Optional<Field> filledOf(Object owner) {
        return byObject.getOrDefault(owner, List.of()).stream()
                .filter(field -> !field.isNull())
                .findFirst();
    }

    /** An object without such a field counts too, as it may be taken for one that has it. */
    private void findRequired(Set<Object> written) throws IOException {
        Map<Class<?>, Field> filled = new HashMap<>();
        for (Object owner : byObject.keySet()) {
            filledOf(owner).ifPresent(field -> {
                required.put(owner, field);
                if (!isRoot(owner)) {
                    filled.put(owner.getClass(), field);
                }
            });
        }
        if (filled.isEmpty()) {
            return;
        }
        List<Place> read = new ArrayList<>(stored);
        Set<Class<?>> classes = written.stream().map(Object::getClass).collect(Collectors.toSet());
        for (Object each : elements) {
            if (each != null && !written.contains(each) && classes.contains(each.getClass())) {
                read.addAll(WrittenObjects.placesIn(each));
            }
        }
        for (Place each : read) {
            Object value = each.value;
            if (value != null && filled.containsKey(value.getClass())) {
                required.putIfAbsent(value, filled.get(value.getClass()));
            }
        }
    }

    @SuppressWarnings("ReferenceEquality") // An equal object has fields of its own.
    private boolean isRoot(Object owner) {
        return owner == root;
    }

    /** Returns whether no other object can have taken the place of one within the state. */
    private static boolean isKept(Object owner, List<Place> before, List<Place> after, Set<Class<?>> created) {
        if (before.size() != 1 || JsonPayloads.isConstant(owner)) {
            // A constructor has copied it, or a creator returns one object for several.
            return false;
        }
        // If it has gone or moved, a new object may be its changed form.
        return after.stream().anyMatch(before.get(0)::hasSamePath) || !mayBeAmong(created, owner);
    }

    private static boolean mayBeAmong(Set<Class<?>> created, Object owner) {
        return !Collections.disjoint(KINDS.get(owner.getClass()), created);
    }

    private static IdentityHashMap<Object, List<Place>> byValue(List<Place> places) {
        IdentityHashMap<Object, List<Place>> byValue = new IdentityHashMap<>();
        for (Place each : places) {
            if (each.value != null) {
                byValue.computeIfAbsent(each.value, first -> new ArrayList<>(1)).add(each);
            }
        }
        return byValue;
    }

    private static Stream<Class<?>> supertypes(Class<?> type) {
        return ClassUtil.findRawSuperTypes(type, Object.class, true).stream();
    }

    static IllegalStateException notWhole(String field) {
        return new IllegalStateException("this release could lose the field '" + ShownText.one(field)
                + "', which it does not know: wait for the release that does, or name it in"
                + " @JsonIgnoreProperties if it may go");
    }
}
