package io.murmuration.membership.internal.jackson;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Knows the classes of libraries whose fields hold no data beside their elements or their value.
 * Those fields may differ between an object and its unchanged copy. A class that is missing here is
 * compared by its fields, so the worst result is a refusal.
 */
final class Libraries {

    /** Their equals covers all data, which they store in several ways. */
    private static final Pattern VALUES = Pattern.compile(String.join(
            "|",
            "scala\\.(math|concurrent\\.duration)\\..*",
            "com\\.fasterxml\\.jackson\\.databind\\.node\\..*",
            "com\\.google\\.protobuf\\..*"));

    /** Guava's queues have bounds, and Scala's maps may have a default, so these are left out. */
    private static final Pattern COLLECTIONS = Pattern.compile(String.join(
            "|",
            "scala\\.(collection|jdk)\\.(?!.*WithDefault).*",
            "(kotlin\\.collections|io\\.vavr\\.collection|org\\.pcollections)\\..*",
            "com\\.google\\.common\\.(collect|primitives)\\.(?!\\w*Queue).*",
            "org\\.apache\\.commons\\.lang3\\.tuple\\..*"));

    /** The method of an interface that shows its elements as a collection of the JDK. */
    private record View(String owner, String method) {}

    /** The first one that fits counts. */
    private static final List<View> VIEWS = List.of(
            new View("com.google.common.collect.Multimap", "asMap"),
            new View("com.google.common.collect.Table", "rowMap"),
            new View("io.vavr.collection.Map", "toJavaMap"),
            new View("io.vavr.collection.Set", "toJavaSet"),
            new View("io.vavr.collection.Traversable", "toJavaList"));

    private Libraries() {}

    /** Returns whether objects of that type are judged well without that field. */
    static boolean isStorage(Class<?> type, Field field) {
        Class<?> owner = field.getDeclaringClass();
        return isOfJdk(owner)
                || VALUES.matcher(owner.getName()).matches()
                || isGenerated(type)
                || (COLLECTIONS.matcher(owner.getName()).matches() && hasElements(type));
    }

    static boolean isOfJdk(Class<?> type) {
        return type.getName().startsWith("java.");
    }

    /** The class of a message of Protocol Buffers is final, and comes from its compiler. */
    private static boolean isGenerated(Class<?> type) {
        return supertype(type, "com.google.protobuf.MessageLite").isPresent();
    }

    private static boolean hasElements(Class<?> type) {
        return Stream.of(Collection.class, Map.class, Map.Entry.class).anyMatch(kind -> kind.isAssignableFrom(type))
                || viewOf(type).isPresent();
    }

    /** Returns what shows the elements of a container that has none of the JDK's interfaces. */
    static Optional<UnaryOperator<Object>> viewOf(Class<?> type) {
        if (scala.collection.Iterable.class.isAssignableFrom(type)) {
            return Optional.of(Libraries::ofScala);
        }
        return VIEWS.stream()
                .flatMap(view -> supertype(type, view.owner()).stream()
                        .flatMap(owner -> Stream.of(owner.getMethods()))
                        .filter(each -> each.getName().equals(view.method()) && each.getParameterCount() == 0))
                .findFirst()
                .map(method -> container -> call(method, container));
    }

    private static Object ofScala(Object container) {
        if (container instanceof scala.collection.Map<?, ?> map) {
            return CollectionConverters.asJava(map);
        }
        return container instanceof scala.collection.Set<?> set
                ? CollectionConverters.asJava(set)
                : CollectionConverters.asJavaCollection((scala.collection.Iterable<?>) container);
    }

    private static Object call(Method method, Object container) {
        try {
            return method.invoke(container);
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException(
                    "the elements of a " + container.getClass().getName() + " cannot be checked", e);
        }
    }

    private static Optional<Class<?>> supertype(Class<?> type, String name) {
        return type.getName().equals(name)
                ? Optional.of(type)
                : Stream.concat(Stream.<Class<?>>of(type.getSuperclass()), Stream.of(type.getInterfaces()))
                        .filter(Objects::nonNull)
                        .flatMap(each -> supertype(each, name).stream())
                        .findFirst();
    }
}
