package io.murmuration.membership.internal.jackson;

import static io.murmuration.membership.internal.jackson.Libraries.isOfJdk;

import akka.actor.typed.ActorRef;
import akka.serialization.Serializer;
import akka.serialization.jackson.JacksonSerializer;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.AnnotatedField;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.ser.std.BeanSerializerBase;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.net.URL;
import java.nio.ByteBuffer;
import java.time.temporal.Temporal;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Date;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.Properties;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.xml.namespace.QName;
import org.jspecify.annotations.Nullable;

/**
 * Compares an object with the copy that Jackson has read from its bytes, in all fields that are not
 * transient or ignored. A collection of the JDK or of the
 * known {@link Libraries} may come back as another class that behaves in the same way. Thread-safe.
 */
public final class Copies {

    /** A collection of one of these kinds must come back as one. */
    private static final List<Class<?>> KINDS = List.of(
            SortedMap.class,
            SortedSet.class,
            PriorityQueue.class,
            PriorityBlockingQueue.class,
            BlockingQueue.class,
            EnumMap.class,
            EnumSet.class,
            LinkedHashMap.class,
            LinkedHashSet.class,
            Set.class,
            scala.collection.SortedOps.class,
            scala.collection.SeqMap.class,
            scala.collection.immutable.ListSet.class,
            scala.collection.mutable.LinkedHashSet.class,
            scala.collection.Set.class);

    /** These give a collection another order, or hide one that its use changes. */
    private static final Set<Class<?>> WRAPPERS = Set.of(
            Collections.asLifoQueue(new ArrayDeque<>()).getClass(),
            Collections.newSetFromMap(new HashMap<>()).getClass(),
            Collections.synchronizedMap(Map.of()).getClass(),
            Collections.checkedMap(Map.of(), Object.class, Object.class).getClass());

    private static final Class<?> UNMODIFIABLE_MAP =
            Collections.unmodifiableMap(new HashMap<>()).getClass();

    /** Wrappers pass the spliterator of their map on. */
    private static final Class<?> KEYS_BY_IDENTITY =
            new IdentityHashMap<>().keySet().spliterator().getClass();

    /** A number in a tree of JSON may come back as another class with the same digits. */
    private static final Comparator<JsonNode> LEAVES = (first, second) -> {
        boolean areNumbers = first.isNumber() && second.isNumber();
        boolean isSame = areNumbers ? first.asText().equals(second.asText()) : first.equals(second);
        return isSame ? 0 : 1;
    };

    private static final String OWN_FORMAT =
            ". A class with @JsonValue or a serializer must keep each field that is not transient or @JsonIgnore";

    private static final String NOT_WRITTEN = "Jackson does not write this field, as after @JsonIgnoreProperties or"
            + " @JsonIgnore on a method of its name; let it, or make the field itself transient or @JsonIgnore";

    /** Jackson reads null as one of these if the field has its class. */
    private static final List<Object> ABSENT = List.of(
            Optional.empty(),
            OptionalInt.empty(),
            OptionalLong.empty(),
            OptionalDouble.empty(),
            NullNode.getInstance());

    /** So many levels of fields go into the hash of an element. */
    private static final int HASHED_LEVELS = 3;

    /** And so many elements of a collection there. */
    private static final int HASHED_ELEMENTS = 16;

    /** An object and its copy, by their identity. */
    private record Pair(Object original, Object copy) {

        @Override
        @SuppressWarnings("ReferenceEquality") // Only the same object counts.
        public boolean equals(@Nullable Object other) {
            return other instanceof Pair pair && pair.original == original && pair.copy == copy;
        }

        @Override
        public int hashCode() {
            return 31 * System.identityHashCode(original) + System.identityHashCode(copy);
        }
    }

    /** @param isWritten false for a field of a bean that Jackson leaves out */
    private record Property(String name, AnnotatedMember member, boolean isWritten) {

        Property(String name, AnnotatedMember member) {
            this(name, member, true);
        }

        Property {
            member.fixAccess(true);
        }
    }

    /**
     * How the objects of a class are compared.
     *
     * @param refusal why no copy of it can be trusted; usually null
     * @param constants its static fields that may hold one of its objects
     * @param properties null unless Jackson writes it field by field
     * @param values how it is compared unless it has properties or elements
     * @param kinds the classes that the copy of a collection must have
     * @param extras the fields that a collection or a class with a format of its own may lose
     * @param view shows the elements of a library's container, or else the object itself
     */
    private record Shape(
            @Nullable String refusal,
            List<AnnotatedField> constants,
            @Nullable List<Property> properties,
            Values values,
            List<Class<?>> kinds,
            List<Property> extras,
            UnaryOperator<Object> view) {}

    private enum Values {
        /** Its fields tell all, or it has no equals. */
        FIELDS,
        EQUALS,
        /** Its fields cannot be read, and its equals may leave a time zone out. */
        EQUALS_AND_TEXT
    }

    /** @param path from the object that was compared to the one that has changed */
    private record Change(String path, String what) {

        static Change of(String what) {
            return new Change("", what);
        }

        Change below(String step) {
            return new Change(step + path, what);
        }
    }

    private final ObjectMapper mapper;
    private final Map<Class<?>, Shape> shapes = new ConcurrentHashMap<>();

    Copies(ObjectMapper mapper) {
        this.mapper = mapper;
    }

    /** Returns nothing for a serializer that is not one of Akka's for Jackson. */
    public static Optional<Copies> of(Serializer serializer) {
        return serializer instanceof JacksonSerializer jackson
                ? Optional.of(new Copies(jackson.objectMapper()))
                : Optional.empty();
    }

    /** Returns the first field that has changed, and what to do about it. It shows no values. */
    public Optional<String> change(Object original, Object copy) {
        Change found;
        try {
            found = new Walk().compare(original, copy);
        } catch (StackOverflowError e) {
            // A flat format can hide a long chain of objects, and Akka would end the process.
            return Optional.of(original.getClass().getName() + " is nested too deeply to be checked: use a list");
        }
        return Optional.ofNullable(found)
                .map(change ->
                        original.getClass().getName() + change.path() + " would come back changed: " + change.what());
    }

    private Shape shapeOf(Class<?> type) {
        Shape known = shapes.get(type);
        return known != null ? known : shapes.computeIfAbsent(type, this::inspect);
    }

    private Shape inspect(Class<?> type) {
        JsonSerializer<?> writer = writerOf(type);
        boolean isKnown = Libraries.isKnown(type);
        AnnotatedClass declared =
                mapper.getSerializationConfig().introspectClassAnnotations(type).getClassInfo();
        String refusal = isKnown ? null : refusalOf(type, declared);
        boolean isClosed = !isKnown && !fieldsOf(type).allMatch(Copies::isOpen);
        List<AnnotatedField> constants = isKnown ? List.of() : constantsOf(type);
        // The getters of a class such as BitSet do not show its fields.
        boolean showsFields = Throwable.class.isAssignableFrom(type) || !(isKnown || isClosed || isCollection(type));
        if (writer instanceof BeanSerializerBase && showsFields) {
            List<Property> properties = propertiesOf(type, writer);
            return new Shape(
                    refusal != null ? refusal : neverRead(declared, properties),
                    constants,
                    properties,
                    Values.FIELDS,
                    List.of(),
                    List.of(),
                    UnaryOperator.identity());
        }
        List<Property> extras = isKnown ? List.of() : extrasOf(type, declared, writer != null);
        Values values = isClosed ? Values.EQUALS_AND_TEXT : Values.EQUALS;
        boolean isJudged = writer instanceof BeanSerializerBase || hasEquals(type) || type.isArray();
        // The equals of a class such as Some fails if its content has none.
        if (!isJudged || (!extras.isEmpty() && hasAll(extras, type))) {
            values = Values.FIELDS;
        }
        return new Shape(
                refusal,
                constants,
                null,
                values,
                isKnown
                        ? KINDS.stream()
                                .filter(kind -> kind.isAssignableFrom(type))
                                .toList()
                        : List.of(type),
                extras,
                Libraries.viewOf(type).orElse(UnaryOperator.identity()));
    }

    private static @Nullable String refusalOf(Class<?> type, AnnotatedClass declared) {
        for (AnnotatedField each : declared.fields()) {
            if (each.isTransient()
                    && !isOfJdk(each.getDeclaringClass())
                    && !each.hasAnnotation(JsonIgnore.class)
                    && Libraries.hasSerialForm(type)) {
                return type.getName() + " may keep data in transient fields; use plain collections and values. If all"
                        + " such fields are caches, give them @JsonIgnore";
            }
        }
        return null;
    }

    /** The check would pass while such a field has its default, which may be today's date. */
    private @Nullable String neverRead(AnnotatedClass declared, List<Property> properties) {
        Set<String> ignored = ignoredBy(declared).findIgnoredForDeserialization();
        for (Property each : properties) {
            JsonProperty named = each.member().getAnnotation(JsonProperty.class);
            boolean isReadOnly = named != null && named.access() == JsonProperty.Access.READ_ONLY;
            String name = named == null || named.value().isEmpty() ? each.name() : named.value();
            if (each.member() instanceof AnnotatedField field
                    && each.isWritten()
                    && isData(field)
                    && (isReadOnly || ignored.contains(name))) {
                return "the field " + each.name() + " is written, but never read; let Jackson read it, or make it"
                        + " transient";
            }
        }
        return null;
    }

    private JsonIgnoreProperties.Value ignoredBy(AnnotatedClass declared) {
        SerializationConfig config = mapper.getSerializationConfig();
        return config.getAnnotationIntrospector().findPropertyIgnoralByName(config, declared);
    }

    /** Other classes are not searched, since that would load and initialize them. */
    private static List<AnnotatedField> constantsOf(Class<?> type) {
        return declaredBy(type)
                .filter(field -> Modifier.isStatic(field.getModifiers()))
                .filter(field -> field.getType().isAssignableFrom(type) && field.trySetAccessible())
                .map(field -> new AnnotatedField(null, field, null))
                .toList();
    }

    boolean isConstant(Object value) {
        return isConstant(value, shapeOf(value.getClass()));
    }

    @SuppressWarnings("ReferenceEquality") // Only the same object counts.
    private static boolean isConstant(Object value, Shape shape) {
        for (AnnotatedField each : shape.constants()) {
            if (each.getValue(null) == value) {
                return true;
            }
        }
        return false;
    }

    private static boolean isCollection(Class<?> type) {
        return Collection.class.isAssignableFrom(type) || Map.class.isAssignableFrom(type);
    }

    /** The superclasses from the JDK have rules of their own. */
    private static boolean isOpen(Field field) {
        return isOfJdk(field.getDeclaringClass()) || field.trySetAccessible();
    }

    private static boolean hasAll(List<Property> properties, Class<?> type) {
        return fieldsOf(type)
                .allMatch(field -> properties.stream()
                        .anyMatch(each -> field.equals(each.member().getMember())));
    }

    /** Returns null if only the serializer of its field can write it. */
    private @Nullable JsonSerializer<?> writerOf(Class<?> type) {
        try {
            return mapper.getSerializerProviderInstance().findValueSerializer(type);
        } catch (JsonMappingException e) {
            return null;
        }
    }

    private static boolean hasEquals(Class<?> type) {
        try {
            return type.getMethod("equals", Object.class).getDeclaringClass() != Object.class;
        } catch (NoSuchMethodException e) {
            throw new LinkageError("each class has equals", e);
        }
    }

    /** Leaves out getters that are never read back, which may return anything. */
    private List<Property> propertiesOf(Class<?> type, JsonSerializer<?> writer) {
        Set<String> written = new HashSet<>();
        writer.properties().forEachRemaining(each -> written.add(each.getName()));
        List<Property> properties = new ArrayList<>();
        BeanDescription bean = describe(type);
        for (BeanPropertyDefinition each : bean.findProperties()) {
            AnnotatedMember member = each.hasField() ? each.getField() : each.getGetter();
            boolean hasField = !fieldsOf(type, each.getInternalName()).isEmpty();
            if (member != null && written.contains(each.getName()) && (hasField || isRead(each))) {
                properties.add(new Property(each.getInternalName(), member));
                properties.addAll(hidden(type, each.getInternalName()));
            }
        }
        Optional.ofNullable(bean.findAnyGetter()).ifPresent(any -> properties.add(new Property(any.getName(), any)));
        for (AnnotatedField each : bean.getClassInfo().fields()) {
            boolean isCompared = properties.stream()
                    .anyMatch(other -> each.getMember().equals(other.member().getMember()));
            if (!isCompared && isData(each) && each.getAnnotated().trySetAccessible()) {
                properties.add(new Property(each.getName(), each, false));
            }
        }
        return properties;
    }

    /** Jackson does not see a field that a subclass hides. */
    private static List<Property> hidden(Class<?> type, String name) {
        return fieldsOf(type, name).stream()
                .skip(1)
                .filter(field -> !Modifier.isTransient(field.getModifiers()))
                .filter(Field::trySetAccessible)
                .map(field -> new Property(name, new AnnotatedField(null, field, null)))
                .toList();
    }

    /** Jackson fills a collection that has no setter through its getter. */
    private static boolean isRead(BeanPropertyDefinition property) {
        return property.couldDeserialize() || isCollection(property.getRawPrimaryType());
    }

    private BeanDescription describe(Class<?> type) {
        return mapper.getSerializationConfig().introspect(mapper.constructType(type));
    }

    /** The equals of a class may leave data out, as when it compares only an id. */
    private List<Property> extrasOf(Class<?> type, AnnotatedClass declared, boolean hasWriter) {
        AnnotatedMember value =
                isCollection(type) || !hasWriter ? null : describe(type).findJsonValueAccessor();
        List<Property> extras = new ArrayList<>();
        int kept = 0;
        for (AnnotatedField each : declared.fields()) {
            if (isData(each) && each.getAnnotated().trySetAccessible()) {
                kept++;
                extras.add(new Property(each.getName(), each));
                extras.addAll(hidden(type, each.getName()));
            }
        }
        if (value != null && kept < declared.getFieldCount()) {
            // It may come from a field that is left out.
            extras.add(new Property(value.getName(), value));
        }
        return extras;
    }

    private static boolean isData(AnnotatedField field) {
        return !isOfJdk(field.getDeclaringClass())
                && !field.isTransient()
                && !field.hasAnnotation(JsonIgnore.class)
                && !isLock(field);
    }

    private static boolean isLock(AnnotatedField field) {
        return field.getRawType().getPackageName().equals(Lock.class.getPackageName());
    }

    /** Returns the fields of its objects, from the class up to its superclasses. */
    static Stream<Field> fieldsOf(Class<?> type) {
        return declaredBy(type).filter(field -> !Modifier.isStatic(field.getModifiers()));
    }

    private static Stream<Field> declaredBy(Class<?> type) {
        return Stream.<Class<?>>iterate(type, Objects::nonNull, Class::getSuperclass)
                .flatMap(each -> Stream.of(each.getDeclaredFields()));
    }

    private static List<Field> fieldsOf(Class<?> type, String name) {
        return fieldsOf(type).filter(field -> name.equals(field.getName())).toList();
    }

    private static @Nullable Class<?> orderOf(Object collection) {
        Comparator<?> order = switch (collection) {
            case SortedMap<?, ?> map -> map.comparator();
            case SortedSet<?> set -> set.comparator();
            case PriorityQueue<?> queue -> queue.comparator();
            case PriorityBlockingQueue<?> queue -> queue.comparator();
            case scala.collection.SortedOps<?, ?> sorted -> sorted.ordering();
            default -> sortedKeys(collection).map(Spliterator::getComparator).orElse(null);
        };
        return order == null || order.equals(Comparator.naturalOrder()) || Libraries.isNaturalOrder(order)
                ? null
                : order.getClass();
    }

    /** The JDK's wrappers hide that a set or map is sorted, but its spliterator tells. */
    private static Optional<Spliterator<?>> sortedKeys(Object collection) {
        Object keys = collection instanceof Map<?, ?> map ? map.keySet() : collection;
        Spliterator<?> all = keys instanceof Set<?> set ? set.spliterator() : Spliterators.emptySpliterator();
        return all.hasCharacteristics(Spliterator.SORTED) ? Optional.of(all) : Optional.empty();
    }

    /** A view or a subclass hides its order, but a read through it moves the entry. */
    private static boolean showsAccessOrder(Object view) {
        boolean mayHaveOne = view.getClass() == UNMODIFIABLE_MAP || view instanceof LinkedHashMap;
        if (!mayHaveOne || !(view instanceof Map<?, ?> map) || map.size() < 2) {
            return false;
        }
        List<?> keys = new ArrayList<>(map.keySet());
        Consumer<Object> read = map::get;
        read.accept(keys.get(0));
        boolean hasMoved = !Objects.equals(keys.get(0), map.keySet().iterator().next());
        if (hasMoved) {
            keys.forEach(read); // This restores the order.
        }
        return hasMoved;
    }

    /** The JDK does not tell, so a clone is tried. */
    @SuppressWarnings("unchecked") // the clone is emptied first
    private static boolean isInAccessOrder(Object map) {
        if (map.getClass() != LinkedHashMap.class) {
            return showsAccessOrder(map);
        }
        Map<Object, Object> trial = (Map<Object, Object>) ((LinkedHashMap<?, ?>) map).clone();
        trial.clear();
        List.of(1, 2, 1).forEach(key -> trial.put(key, key));
        return trial.keySet().iterator().next().equals(2);
    }

    private static boolean isByIdentity(Object collection) {
        Object keys = collection instanceof Map<?, ?> map ? map.keySet() : collection;
        return keys instanceof Set<?> set && set.spliterator().getClass() == KEYS_BY_IDENTITY;
    }

    private static boolean mayHideOrder(Object collection) {
        return WRAPPERS.contains(collection.getClass())
                && (collection instanceof Map<?, ?> map ? map.keySet() : (Collection<?>) collection)
                        .spliterator()
                        .hasCharacteristics(Spliterator.ORDERED);
    }

    private static Change ofClass(Object original, Object copy, String remedy) {
        return Change.of("a " + original.getClass().getName() + " is read as a "
                + copy.getClass().getName() + "; " + remedy);
    }

    private static @Nullable Change ofKind(Object original, Object copy, Shape shape) {
        for (Class<?> kind : shape.kinds()) {
            if (!kind.isInstance(copy)) {
                return ofClass(original, copy, "declare it as " + kind.getName() + ", or use a plain collection");
            }
        }
        boolean isQueue = original instanceof Queue && !(original instanceof List);
        if (isCollection(original.getClass()) != isCollection(copy.getClass())
                || (isQueue && !(copy instanceof Queue))) {
            return ofClass(original, copy, "declare the field or element with its type");
        } else if (isByIdentity(original)) {
            return Change.of("the keys of an IdentityHashMap lose their identity; use a HashMap");
        } else if (mayHideOrder(original) && copy.getClass() != original.getClass()) {
            return ofClass(original, copy, "the wrapper may hide an order, so use a plain collection");
        } else if (original instanceof Properties all && !all.keySet().containsAll(all.stringPropertyNames())) {
            return Change.of("the defaults of Properties are not stored; copy them into it");
        } else if (sortedKeys(original).isPresent() && sortedKeys(copy).isEmpty()) {
            return Change.of("it is no longer sorted; declare it as TreeMap or TreeSet, or sort it in the constructor");
        } else if (orderOf(original) != orderOf(copy)) {
            return Change.of("a comparator is not stored; use the natural order, or set it in the constructor");
        } else if (isInAccessOrder(original) && !isInAccessOrder(copy)) {
            return Change.of("the access order of a LinkedHashMap is not stored; remove and put an entry to move it"
                    + " to the end");
        } else if (original instanceof BlockingQueue<?> queue
                && queue.remainingCapacity() != ((BlockingQueue<?>) copy).remainingCapacity()) {
            return Change.of("the capacity of a queue is not stored; use an ArrayDeque");
        }
        return null;
    }

    /** The equals of a URL asks a name server, and that of a Date ignores its class. */
    private static boolean isEqual(Object original, Object copy) {
        if (original instanceof JsonNode tree && copy instanceof JsonNode read) {
            return tree.equals(LEAVES, read);
        }
        boolean isAlike = original.getClass() == copy.getClass();
        return original instanceof URL
                ? isAlike
                : Objects.deepEquals(original, copy) && (isAlike || !(original instanceof Date));
    }

    /** Returns whether it is of a class of the JDK whose text can stand for a missing equals. */
    private static boolean showsValue(Object value) {
        return isOfJdk(value.getClass())
                && (value instanceof CharSequence
                        || value.getClass().getPackageName().equals(AtomicReference.class.getPackageName()));
    }

    private static @Nullable Change ofValue(Object original, Object copy, Shape shape) {
        boolean isAlike = original.getClass() == copy.getClass();
        if (original instanceof ByteBuffer buffer && buffer.position() > 0) {
            return Change.of("the position of a ByteBuffer is not stored; use an array of bytes");
        } else if (original instanceof QName first
                && copy instanceof QName second
                && !first.getPrefix().equals(second.getPrefix())) {
            return Change.of("the prefix of a QName is not stored; keep it in a field of its own");
        } else if (isEqual(original, copy)
                && (shape.values() != Values.EQUALS_AND_TEXT
                        || original.toString().equals(copy.toString()))) {
            return null;
        } else if (original instanceof Pattern first
                && copy instanceof Pattern second
                && first.flags() != second.flags()) {
            return Change.of("the flags of a Pattern are not stored; write them into it, as in (?i)");
        } else if (!isAlike) {
            return ofClass(original, copy, "declare the field, element or key with its class");
        }
        return shape.values() != Values.FIELDS
                        || (showsValue(original) && !original.toString().equals(copy.toString()))
                ? Change.of("the " + original.getClass().getName() + " that is read is not equal to it; give it a"
                        + " format that keeps all of it")
                : null;
    }

    /** One comparison. Each method returns null if nothing has changed. */
    private final class Walk {

        /** Objects with {@code @JsonIdentityInfo} may refer to each other. */
        private final Set<Pair> seen = new HashSet<>();

        /** The same in their order, so that a comparison on trial can be taken back. */
        private final ArrayDeque<Pair> trail = new ArrayDeque<>(2);

        /** Those whose fields differ. Each level above a change would double the work. */
        private final Set<Pair> differing = new HashSet<>();

        private Libraries.@Nullable Unwrapping unwrapping;

        @Nullable
        Change compare(@Nullable Object original, @Nullable Object copy) {
            if (original == copy || (original instanceof String && original.equals(copy))) {
                return null;
            } else if (original == null || copy == null) {
                // A field that an older state lacks is null, whatever its type.
                return copy != null && ABSENT.stream().anyMatch(each -> each.equals(copy))
                        ? null
                        : Change.of((copy == null ? "it is read as null" : "null is read as a value")
                                + "; let the constructor and the annotations keep it");
            } else if (original instanceof ActorRef || original instanceof akka.actor.ActorRef) {
                return copy instanceof String ? ofClass(original, copy, "declare it as ActorRef") : null;
            }
            Shape shape = shapeOf(original.getClass());
            if (shape.refusal() != null) {
                return Change.of(shape.refusal());
            } else if (isConstant(original, shape)
                    && original.getClass() == copy.getClass()
                    && !original.equals(copy)) {
                return Change.of(
                        "a constant or singleton of " + original.getClass().getName() + " is read as an"
                                + " object that is not equal to it; use an enum, or let its equals compare its values");
            }
            List<Property> properties = shape.properties();
            return properties == null ? contents(original, copy, shape) : fields(original, copy, properties);
        }

        private @Nullable Change contents(Object original, Object copy, Shape shape) {
            Supplier<@Nullable Change> inside = inside(
                    shape.view().apply(original),
                    shapeOf(copy.getClass()).view().apply(copy));
            if (inside == null) {
                Change change = ofValue(original, copy, shape);
                return change != null ? change : besideValue(original, copy, shape);
            }
            Change change = ofKind(original, copy, shape);
            if (change == null) {
                change = Libraries.isWrapper(original.getClass())
                        ? ofWrapped(original, copy)
                        : besideElements(original, copy, shape);
            }
            return change != null ? change : inside.get();
        }

        private @Nullable Change ofWrapped(Object original, Object copy) {
            if (unwrapping == null) {
                unwrapping = Libraries.Unwrapping.create();
            }
            Class<?> wrapped = unwrapping.wrappedBy(original);
            return Libraries.isKnown(wrapped)
                            || (copy.getClass() == original.getClass() && unwrapping.wrappedBy(copy) == wrapped)
                    ? null
                    : Change.of("the " + wrapped.getName() + " in a wrapper is not stored; wrap a plain collection");
        }

        /** Returns what compares the elements, or null unless these are containers of one kind. */
        private @Nullable Supplier<@Nullable Change> inside(Object original, Object copy) {
            return switch (original) {
                case Collection<?> first
                when copy instanceof Collection<?> second -> () -> elements(first, second, first instanceof Set);
                case Map<?, ?> first when copy instanceof Map<?, ?> second -> () -> entries(first, second);
                case Object[] first
                when copy instanceof Object[] second ->
                    () -> elements(Arrays.asList(first), Arrays.asList(second), false);
                case Optional<?> first
                when copy instanceof Optional<?> second -> () -> compare(first.orElse(null), second.orElse(null));
                case AtomicReference<?> first
                when copy instanceof AtomicReference<?> second -> () -> compare(first.get(), second.get());
                case Map.Entry<?, ?> first
                when copy instanceof Map.Entry<?, ?> second ->
                    () -> elements(
                            Arrays.asList(first.getKey(), first.getValue()),
                            Arrays.asList(second.getKey(), second.getValue()),
                            false);
                default -> null;
            };
        }

        private @Nullable Change besideValue(Object original, Object copy, Shape shape) {
            if (shape.extras().isEmpty()) {
                return null;
            }
            cacheHashes(original, copy);
            Change change = fields(original, copy, shape.extras());
            return change == null || change.path().isEmpty() || change.what().endsWith(OWN_FORMAT)
                    ? change
                    : new Change(change.path(), change.what() + OWN_FORMAT);
        }

        private @Nullable Change besideElements(Object original, Object copy, Shape shape) {
            if (shape.extras().isEmpty()) {
                return null;
            }
            Change change = fields(original, copy, shape.extras());
            return change == null
                    ? null
                    : new Change(
                            change.path(),
                            "only the elements of a collection are stored; move the field out of it, or make it"
                                    + " transient");
        }

        private boolean isNew(Pair pair) {
            return seen.add(pair) && trail.add(pair);
        }

        private @Nullable Change fields(Object original, Object copy, List<Property> properties) {
            if (original.getClass() != copy.getClass()) {
                return ofClass(
                        original,
                        copy,
                        "declare it with its class, or name the subtypes with @JsonTypeInfo and @JsonSubTypes");
            } else if (!(original instanceof Record) && !isNew(new Pair(original, copy))) {
                return null;
            }
            for (Property each : properties) {
                int known = trail.size();
                Object first = each.member().getValue(original);
                Object second = each.member().getValue(copy);
                Change change = compare(first, second);
                if (change != null && !(isSameAmount(first, second) && isEqualValue(original, copy))) {
                    takeBack(known);
                    if (!each.isWritten()) {
                        return new Change("." + each.name(), NOT_WRITTEN);
                    } else if (each.member() instanceof AnnotatedField || !hasSameFields(original, copy)) {
                        return change.below("." + each.name());
                    }
                }
            }
            return null;
        }

        /** A class of money may normalize the scale of its amount. */
        private boolean isEqualValue(Object original, Object copy) {
            return shapeOf(original.getClass()).properties() == null && original.equals(copy);
        }

        /** A method can show the same data in two ways, as in the orders of two hash tables. */
        private boolean hasSameFields(Object original, Object copy) {
            Pair pair = new Pair(original, copy);
            if (!differing.add(pair)) {
                return false;
            }
            cacheHashes(original, copy);
            for (AnnotatedField each :
                    describe(original.getClass()).getClassInfo().fields()) {
                if (!each.getAnnotated().trySetAccessible()) {
                    return false;
                }
                Object read = each.getValue(copy);
                boolean isCache = each.isTransient() && read == null;
                if (!isCache && !isLock(each) && compare(each.getValue(original), read) != null) {
                    return false;
                }
            }
            differing.remove(pair);
            return true;
        }

        private void takeBack(int known) {
            while (trail.size() > known) {
                seen.remove(trail.removeLast());
            }
        }

        private @Nullable Change elements(Collection<?> original, Collection<?> copy, boolean isSet) {
            if (original.size() != copy.size()) {
                return ofSize(original.size(), copy.size());
            } else if (isSet && !copy.stream().allMatch(copy::contains)) {
                return Change.of("the set that is read does not find its elements; leave references to a parent and"
                        + " other cycles out of their hashCode");
            }
            Iterator<?> copies = !isSet || isInOrder(original, copy) ? copy.iterator() : partners(original, copy);
            int index = 0;
            for (Object each : original) {
                Change change = compare(each, copies.next());
                if (change != null) {
                    return change.below("[" + index + "]");
                }
                index++;
            }
            return null;
        }

        private @Nullable Change entries(Map<?, ?> original, Map<?, ?> copy) {
            if (original.size() != copy.size()) {
                return ofSize(original.size(), copy.size());
            }
            Iterator<? extends Map.Entry<?, ?>> inOrder = copy.entrySet().iterator();
            Iterator<?> keys = isInOrder(original, copy) ? null : partners(original.keySet(), copy.keySet());
            for (Map.Entry<?, ?> each : original.entrySet()) {
                Map.Entry<?, ?> next = inOrder.next();
                Object key = keys == null ? next.getKey() : keys.next();
                Change change = compare(each.getKey(), key);
                if (change != null) {
                    return Change.of("a key does not keep its class or its value; declare the class of the keys,"
                            + " and mark the text of a key of your own with @JsonValue");
                }
                change = compare(each.getValue(), keys == null ? next.getValue() : copy.get(key));
                if (change != null) {
                    return change.below("[*]");
                }
            }
            return null;
        }

        /**
         * Returns the copy of each element in turn: the equal one, or else one with the same
         * fields, or else any of those left.
         */
        private Iterator<?> partners(Collection<?> originals, Collection<?> copies) {
            Map<Object, Object> left = new HashMap<>();
            copies.forEach(each -> left.put(each, each));
            List<@Nullable Object> partners = new ArrayList<>();
            originals.forEach(each -> partners.add(left.remove(each)));
            Map<Integer, List<Object>> alike = new HashMap<>();
            left.values()
                    .forEach(each -> alike.computeIfAbsent(hash(each, HASHED_LEVELS), first -> new ArrayList<>())
                            .add(each));
            int index = 0;
            for (Object each : originals) {
                if (each != null && partners.get(index) == null) {
                    List<Object> candidates = alike.getOrDefault(hash(each, HASHED_LEVELS), List.of());
                    partners.set(index, candidates.isEmpty() ? null : takeCopy(each, candidates));
                }
                index++;
            }
            return withRest(originals, partners, alike.values());
        }

        /** Removes and returns the candidate that is unchanged, or the only one. */
        private @Nullable Object takeCopy(Object original, List<Object> candidates) {
            int known = trail.size();
            for (int i = candidates.size() - 1; i >= 0; i--) {
                if (candidates.size() == 1 || compare(original, candidates.get(i)) == null) {
                    return candidates.remove(i);
                }
                takeBack(known);
            }
            return null;
        }
    }

    /** A field that caches the hash is then the same in both. */
    private static void cacheHashes(Object original, Object copy) {
        try {
            var _ = Objects.hash(original, copy);
        } catch (RuntimeException withoutHash) {
            // Then it has cached none.
        }
    }

    private static boolean isSameAmount(@Nullable Object original, @Nullable Object copy) {
        return original instanceof BigDecimal first
                && copy instanceof BigDecimal second
                && first.compareTo(second) == 0;
    }

    /** Two comparators of one class, as from {@code comparing}, may sort in different ways. */
    private static boolean isInOrder(Object original, Object copy) {
        return copy instanceof LinkedHashSet
                || copy instanceof LinkedHashMap
                || original instanceof SortedSet
                || original instanceof SortedMap;
    }

    private static Change ofSize(int original, int copy) {
        return Change.of(copy + " of its " + original + " elements are read; let elements and keys differ in"
                + " what is written of them");
    }

    /** Is the same for an object and its unchanged copy, also if their class has no equals. */
    private int hash(@Nullable Object value, int levels) {
        if (value instanceof String
                || value instanceof Number
                || value instanceof UUID
                || value instanceof Temporal
                || value instanceof Enum
                || value instanceof Boolean
                || value instanceof Character) {
            return value.toString().hashCode();
        } else if (value instanceof Date) {
            return value.hashCode();
        } else if (value != null && value.getClass().isArray() && !(value instanceof Object[])) {
            return Arrays.deepHashCode(new Object[] {value});
        } else if (levels > 0 && value instanceof Optional<?> maybe) {
            return hash(maybe.orElse(null), levels);
        } else if (levels > 0 && value instanceof Map<?, ?> map) {
            return 31 * hash(map.keySet(), levels) + hash(map.values(), levels);
        } else if (levels > 0 && value instanceof Collection<?> all) {
            // Only a list is sure to come back in its order.
            return all.stream()
                    .limit(all instanceof List || all.size() <= HASHED_ELEMENTS ? HASHED_ELEMENTS : 0)
                    .mapToInt(each -> hash(each, levels - 1))
                    .reduce(all.size(), Integer::sum);
        }
        List<Property> properties =
                value == null || levels == 0 ? null : shapeOf(value.getClass()).properties();
        int hash = 0;
        if (properties != null) {
            for (Property each : properties) {
                hash = 31 * hash + hash(each.member().getValue(value), levels - 1);
            }
        }
        return hash;
    }

    private static Iterator<?> withRest(
            Collection<?> originals, List<@Nullable Object> partners, Collection<List<Object>> left) {
        Iterator<?> rest = left.stream().flatMap(List::stream).iterator();
        int index = 0;
        for (Object each : originals) {
            if (each != null && partners.get(index) == null && rest.hasNext()) {
                partners.set(index, rest.next());
            }
            index++;
        }
        return partners.iterator();
    }
}
