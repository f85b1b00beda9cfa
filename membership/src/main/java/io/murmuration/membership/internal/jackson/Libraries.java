package io.murmuration.membership.internal.jackson;

import akka.util.ByteString;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Names the few classes of libraries that hold nothing beside their elements or their value. Their
 * fields may differ between an object and its unchanged copy. Any other class must come back with
 * its class and its fields, so one that is missing here is at worst refused.
 */
final class Libraries {

    /** Their equals covers all data, which they store in several ways. */
    private static final Pattern VALUES = anyOf(
            "scala.math.BigInt", "scala.concurrent.duration.FiniteDuration", "com.fasterxml.jackson.databind.node..*");

    /** None has a bound, a default or a rule for keys, unless {@link Copies} knows that kind. */
    private static final Pattern COLLECTIONS = anyOf(
            "scala.collection.(?!convert|.*WithDefault|.*PriorityQueue|mutable.(Long|AnyRef)Map).*",
            "scala.Tuple\\d.*",
            "kotlin.collections.(Empty(List|Set|Map)|ArrayDeque|builders..*)",
            "kotlin.enums..*",
            "io.vavr.collection.(List\\$.*|Vector|Array|HashSet|HashMap)",
            "org.pcollections.(TreePVector|HashPMap|MapPSet)",
            "com.google.common.collect.(Regular|Singleton|JdkBacked)?Immutable"
                    + "(List|AsList|Collection|(Sorted|Enum)?Set|(Sorted|Enum|Bi)?Map|MapKeySet|MapValues|Entry)"
                    + "(\\$.*)?",
            "com.google.protobuf.\\w*List.*",
            "org.apache.commons.lang3.tuple..*");

    private static final Pattern WRAPPERS =
            anyOf("java.util.Collections\\$(?!.*Entry$)(Unmodifiable|Synchronized|Checked|SetFromMap|AsLIFOQueue).*");

    private static final ClassValue<Boolean> IS_WRAPPER = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return WRAPPERS.matcher(type.getName()).matches();
        }
    };

    private static final Set<String> SERIAL_FORMS = Set.of("writeObject", "writeReplace", "writeExternal");

    private Libraries() {}

    private static Pattern anyOf(String... names) {
        return Pattern.compile(String.join("|", names));
    }

    static boolean isOfJdk(Class<?> type) {
        return type.getName().startsWith("java.");
    }

    /** Returns whether it is judged well without its fields. */
    static boolean isKnown(Class<?> type) {
        return isOfJdk(type)
                || type.isArray()
                || VALUES.matcher(type.getName()).matches()
                || COLLECTIONS.matcher(type.getName()).matches()
                || ByteString.class.isAssignableFrom(type)
                || isProtobuf(type);
    }

    static boolean isProtobuf(Class<?> type) {
        return supertype(type, "com.google.protobuf.MessageLite").isPresent();
    }

    static boolean isNaturalOrder(Object comparator) {
        return comparator.getClass().getName().equals("com.google.common.collect.NaturalOrdering");
    }

    /** A class with a serial form of its own may keep data in transient fields. */
    static boolean hasSerialForm(Class<?> type) {
        return Stream.<Class<?>>iterate(type, each -> !isOfJdk(each), Class::getSuperclass)
                .flatMap(each -> Stream.of(each.getDeclaredMethods()))
                .anyMatch(method -> SERIAL_FORMS.contains(method.getName()));
    }

    /** Returns what shows the elements of a known container without the JDK's interfaces. */
    static Optional<UnaryOperator<Object>> viewOf(Class<?> type) {
        if (!COLLECTIONS.matcher(type.getName()).matches()) {
            return Optional.empty();
        } else if (scala.collection.Iterable.class.isAssignableFrom(type)
                || type.getName().startsWith("scala.Tuple")) {
            return Optional.of(Libraries::ofScala);
        }
        return vavr(type, "Map", "toJavaMap")
                .or(() -> vavr(type, "Set", "toJavaSet"))
                .or(() -> vavr(type, "Seq", "toJavaList"))
                .map(method -> container -> call(method, container));
    }

    private static Object ofScala(Object container) {
        return switch (container) {
            case scala.collection.Map<?, ?> map -> CollectionConverters.asJava(map);
            case scala.collection.Set<?> set -> CollectionConverters.asJava(set);
            case scala.collection.Iterable<?> all -> CollectionConverters.asJavaCollection(all);
            default ->
                CollectionConverters.asJava(
                        ((scala.Product) container).productIterator().toList());
        };
    }

    private static Optional<Method> vavr(Class<?> type, String kind, String method) {
        return supertype(type, "io.vavr.collection." + kind).stream()
                .flatMap(owner -> Stream.of(owner.getMethods()))
                .filter(each -> each.getName().equals(method) && each.getParameterCount() == 0)
                .findFirst();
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

    static boolean isWrapper(Class<?> type) {
        return IS_WRAPPER.get(type);
    }

    /** Only this hook shows what a wrapper wraps. The stream goes no deeper, and keeps no bytes. */
    static final class Unwrapping extends ObjectOutputStream {

        private @Nullable Class<?> wrapped;

        private Unwrapping() throws IOException {
            super(OutputStream.nullOutputStream());
            enableReplaceObject(true);
        }

        static Unwrapping create() {
            try {
                return new Unwrapping();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        /** Returns the class of the wrapped collection, or that of its serial form. */
        Class<?> wrappedBy(Object wrapper) {
            try {
                wrapped = null;
                writeObject(wrapper);
                if (wrapped == null) {
                    // The stream has met one of the two before, and does not show it again.
                    reset();
                    writeObject(wrapper);
                }
                return Objects.requireNonNullElse(wrapped, wrapper.getClass());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        protected @Nullable Object replaceObject(@Nullable Object next) {
            if (next == null || wrapped != null) {
                return null;
            } else if (isWrapper(next.getClass())) {
                return next;
            }
            wrapped = next.getClass();
            return null;
        }
    }
}
