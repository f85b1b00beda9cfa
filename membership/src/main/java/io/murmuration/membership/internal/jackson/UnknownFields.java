package io.murmuration.membership.internal.jackson;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.introspect.AnnotatedField;
import com.fasterxml.jackson.databind.util.ClassUtil;
import io.murmuration.membership.internal.jackson.WrittenObjects.Field;
import io.murmuration.membership.internal.jackson.WrittenObjects.Place;
import io.murmuration.security.text.ShownText;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The fields of a stored state that its classes do not have. Each belongs to the object that was
 * read with it, wherever the application moves that. An object that replaces another of its class,
 * in a field or under a key of a map, inherits them. In doubt, the next state is refused.
 */
final class UnknownFields {

    static final String OBJECT_ID = "@id";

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

    private static final ClassValue<List<AnnotatedField>> PARTS = new ClassValue<>() {
        @Override
        protected List<AnnotatedField> computeValue(Class<?> type) {
            return Copies.fieldsOf(type)
                    .filter(each -> !each.getType().isPrimitive() && !Modifier.isTransient(each.getModifiers()))
                    .filter(each -> !Libraries.isOfJdk(each.getDeclaringClass()) && each.trySetAccessible())
                    .map(each -> new AnnotatedField(null, each, null))
                    .toList();
        }
    };

    private final IdentityHashMap<Object, List<Field>> byObject = new IdentityHashMap<>(2);

    /** Those of the builders that have not built their objects yet. */
    final List<Field> ofBuilders = new ArrayList<>(0);

    private List<Place> stored = List.of();

    void add(Object owner, Field field) {
        if (!REMOVED.get(owner instanceof Class<?> type ? type : owner.getClass())
                .contains(field.name())) {
            byObject.computeIfAbsent(owner, first -> new ArrayList<>()).add(field);
        }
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
        try {
            stored = WrittenObjects.placesIn(state);
        } catch (IOException unwritable) {
            // Then none is found, and no next state is written.
        }
    }

    /**
     * Returns the JSON of the next state with these fields.
     *
     * @throws IllegalStateException if it cannot tell where one of them belongs
     */
    byte[] keepIn(Object next) throws IOException {
        IdentityHashMap<Object, Place> before = new IdentityHashMap<>();
        for (Place each : stored) {
            if (each.value != null && before.put(each.value, each) != null && byObject.containsKey(each.value)) {
                // A creator has returned one object for several.
                throw notWhole(fieldsOf(each).get(0).name());
            }
        }
        List<Place> places = WrittenObjects.placesIn(next);
        Map<Place, Place> origins = new HashMap<>();
        Set<Object> present = Collections.newSetFromMap(new IdentityHashMap<>());
        Set<Class<?>> created = new HashSet<>();
        for (Place each : places) {
            Place origin = before.containsKey(each.value) ? before.get(each.value) : replacedBy(each, origins);
            present.add(each.value);
            if (origin != null) {
                origins.put(each, origin);
            } else if (each.value != null) {
                created.addAll(KINDS.get(each.value.getClass()));
            }
        }
        byObject.forEach((owner, fields) -> {
            // A constructor has copied it, or a new object may be its changed form.
            boolean mayBeChanged = !present.contains(owner)
                    && neededBy(before.get(owner)).findAny().isPresent()
                    && !Collections.disjoint(KINDS.get(owner.getClass()), created);
            if (!before.containsKey(owner) || mayBeChanged) {
                throw notWhole(fields.get(0).name());
            }
        });
        requireNoCopies(places, before, origins);
        return WrittenObjects.write(
                next, places.stream().map(each -> fieldsOf(origins.get(each))).toList());
    }

    /**
     * A new object that has the very value of a stored one of its kind may be its changed copy. It
     * must then get the fields of that one.
     */
    private void requireNoCopies(List<Place> places, IdentityHashMap<Object, Place> before, Map<Place, Place> origins) {
        IdentityHashMap<Object, Place> sources = new IdentityHashMap<>();
        stored.forEach(each -> partsOf(each, before).forEach(part -> sources.put(part, each)));
        for (Place each : places) {
            if (each.value == null || before.containsKey(each.value)) {
                continue;
            }
            Place origin = origins.get(each);
            List<Class<?>> kinds = KINDS.get(each.value.getClass());
            partsOf(each, before)
                    .map(sources::get)
                    .filter(source -> source != null && !source.equals(origin))
                    .filter(source -> !Collections.disjoint(KINDS.get(classOf(source.value)), kinds))
                    .flatMap(source -> Stream.concat(neededBy(source), neededBy(origin)))
                    .findFirst()
                    .ifPresent(field -> {
                        throw notWhole(field.name());
                    });
        }
    }

    /** Returns the values that are created anew at each read, so that no constant is among them. */
    private static Stream<Object> partsOf(Place place, IdentityHashMap<Object, Place> before) {
        Object owner = place.value;
        return owner == null
                ? Stream.empty()
                : PARTS.get(owner.getClass()).stream()
                        .map(field -> field.getValue(owner))
                        .filter(part -> (part instanceof String text && !text.isEmpty())
                                || (part instanceof Collection<?> elements && !elements.isEmpty())
                                || part instanceof UUID
                                || before.containsKey(part));
    }

    /** A record reads a missing field as null. Another class may have a default. */
    private Stream<Field> neededBy(@Nullable Place place) {
        boolean isRecord = place != null && place.value instanceof Record;
        return fieldsOf(place).stream().filter(field -> !(isRecord && field.isNull()));
    }

    private List<Field> fieldsOf(@Nullable Place place) {
        return place == null ? List.of() : byObject.getOrDefault(place.value, List.of());
    }

    /** Returns the object of the same class that was at this place. An element replaces none. */
    private @Nullable Place replacedBy(Place place, Map<Place, Place> origins) {
        Place owner = origins.get(place.owner);
        Place former = owner == null ? null : owner.fields.get(place.name);
        if (place.isRoot) {
            former = stored.stream()
                    .limit(1)
                    .filter(each -> each.isRoot)
                    .findAny()
                    .orElse(null);
        }
        return former != null && classOf(former.value) == classOf(place.value) ? former : null;
    }

    private static Class<?> classOf(@Nullable Object value) {
        return value == null ? Void.class : value instanceof Map ? Map.class : value.getClass();
    }

    private static Stream<Class<?>> supertypes(Class<?> type) {
        return ClassUtil.findRawSuperTypes(type, Object.class, true).stream();
    }

    static IllegalStateException notWhole(String field) {
        return new IllegalStateException("this release cannot tell where the field '" + ShownText.one(field)
                + "' belongs, which it does not know: wait for the release that does, or name it in"
                + " @JsonIgnoreProperties if it may go");
    }
}
