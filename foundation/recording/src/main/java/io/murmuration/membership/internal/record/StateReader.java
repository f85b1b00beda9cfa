package io.murmuration.membership.internal.record;

import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Gives a core the state that {@link StateWriter} has written. The core is created as usual, so
 * that it has its surroundings; then all its fields are replaced.
 *
 * <p>Only classes of the scope are created, and none of their methods are called, except for the
 * constructors of records.
 */
public final class StateReader {

    /** Limit of the length of an array. */
    private static final int MAX_LENGTH = 1 << 26;

    private static final Object UNFINISHED = new Object();

    private final StateScope scope;
    private final RecordInput in;
    private final List<Object> read = new ArrayList<>();
    private final List<Class<?>> types = new ArrayList<>();
    /** The objects of the new core that have got their state. */
    private final IdentityHashMap<Object, Boolean> used = new IdentityHashMap<>();

    private StateReader(StateScope scope, RecordInput in) {
        this.scope = scope;
        this.in = in;
    }

    /**
     * Replaces the state of {@code root} by the next one in {@code in}.
     *
     * @throws BadRecordException if it is damaged, or was written by another release
     */
    @SuppressWarnings("ReferenceEquality") // Only the same object counts.
    public static void restore(Object root, StateScope scope, RecordInput in) {
        if (new StateReader(scope, in).value(root) != root) {
            throw new BadRecordException("the state is that of another core");
        }
    }

    /**
     * Returns a value, such as settings or an input.
     *
     * @throws BadRecordException if it is damaged, or was written by another release
     */
    public static <T> T read(Class<T> type, StateScope scope, RecordInput in) {
        Object value = new StateReader(scope, in).value(null);
        if (!type.isInstance(value)) {
            throw new BadRecordException("there is no " + type.getSimpleName() + " where one is expected");
        }
        return type.cast(value);
    }

    /**
     * Reads a value.
     *
     * @param present what the new core has in its place; null if it may not be used again
     */
    private @Nullable Object value(@Nullable Object present) {
        StateTag tag = StateTag.of(in.octet());
        return switch (tag) {
            case NULL -> null;
            case SAME -> same();
            case SURROUNDING -> present;
            case LONG -> in.signed();
            case INTEGER -> (int) in.signed();
            case DOUBLE -> Double.longBitsToDouble(in.fixed());
            case BOOLEAN -> in.octet() != 0;
            case ENUM -> constant();
            case DURATION -> Duration.ofSeconds(in.signed(), in.number());
            case TEXT -> keep(in.text());
            case BYTES -> keep(new byte[in.count(MAX_LENGTH)]);
            case LONGS, INTS, DOUBLES, BOOLEANS -> keep(numbers(tag));
            case ARRAY -> array();
            case ARRAY_LIST, ARRAY_DEQUE, PRIORITY_QUEUE, LINKED_SET, TREE_SET, FIXED_LIST -> collection(tag, present);
            case LINKED_MAP, TREE_MAP, FIXED_MAP -> map(tag, present);
            case OBJECT -> object(present);
        };
    }

    private Object keep(Object value) {
        read.add(value);
        return value;
    }

    private Object same() {
        Object value = read.get(in.count(read.size() - 1L));
        if (value == UNFINISHED) {
            throw new BadRecordException("a value contains itself");
        }
        return value;
    }

    private Object constant() {
        Class<?> type = type();
        String name = in.text();
        Object[] constants = type.getEnumConstants();
        for (Object each : constants == null ? new Object[0] : constants) {
            if (((Enum<?>) each).name().equals(name)) {
                return each;
            }
        }
        throw new BadRecordException(type.getName() + " has no " + name + ": " + otherRelease());
    }

    private Object numbers(StateTag tag) {
        int length = in.count(in.left());
        return switch (tag) {
            case LONGS -> {
                long[] numbers = new long[length];
                for (int i = 0; i < length; i++) {
                    numbers[i] = in.signed();
                }
                yield numbers;
            }
            case INTS -> {
                int[] numbers = new int[length];
                for (int i = 0; i < length; i++) {
                    numbers[i] = (int) in.signed();
                }
                yield numbers;
            }
            case DOUBLES -> {
                double[] numbers = new double[length];
                for (int i = 0; i < length; i++) {
                    numbers[i] = Double.longBitsToDouble(in.fixed());
                }
                yield numbers;
            }
            default -> {
                boolean[] truths = new boolean[length];
                for (int i = 0; i < length; i++) {
                    truths[i] = in.octet() != 0;
                }
                yield truths;
            }
        };
    }

    private Object array() {
        Class<?> element = type().getComponentType();
        int length = in.count(in.left());
        if (element == null || element.isPrimitive()) {
            throw new BadRecordException("an array has no type");
        }
        Object array = Array.newInstance(element, length);
        keep(array);
        for (int i = 0; i < length; i++) {
            try {
                Array.set(array, i, value(null));
            } catch (IllegalArgumentException e) {
                throw new BadRecordException("an element of an array has the wrong type", e);
            }
        }
        return array;
    }

    /** Fills the present collection if it can change, since it may have a comparator. */
    @SuppressWarnings("unchecked") // the elements get the types that they had when they were written
    private Object collection(StateTag tag, @Nullable Object present) {
        Collection<Object> fresh = switch (tag) {
            case ARRAY_DEQUE -> new ArrayDeque<>();
            case PRIORITY_QUEUE -> new PriorityQueue<>();
            case LINKED_SET -> new LinkedHashSet<>();
            case TREE_SET -> new TreeSet<>();
            default -> new ArrayList<>();
        };
        Collection<Object> all = fresh;
        if (present != null && present.getClass() == fresh.getClass() && tag != StateTag.FIXED_LIST) {
            all = (Collection<Object>) present;
        }
        all.clear();
        keep(tag == StateTag.FIXED_LIST ? Collections.unmodifiableList((List<Object>) all) : all);
        Object kept = read.get(read.size() - 1);
        for (int left = in.count(in.left()); left > 0; left--) {
            try {
                all.add(value(null));
            } catch (ClassCastException | NullPointerException e) {
                throw new BadRecordException("an element of a collection has the wrong type", e);
            }
        }
        return kept;
    }

    @SuppressWarnings("unchecked") // as in collection
    private Object map(StateTag tag, @Nullable Object present) {
        Map<Object, Object> fresh = in.octet() == 0 ? new LinkedHashMap<>() : new TreeMap<>();
        Map<Object, Object> all = fresh;
        if (present != null && present.getClass() == fresh.getClass() && tag != StateTag.FIXED_MAP) {
            all = (Map<Object, Object>) present;
        }
        all.clear();
        Object kept = all;
        if (tag == StateTag.FIXED_MAP) {
            kept = all instanceof TreeMap<Object, Object> sorted
                    ? Collections.unmodifiableSortedMap(sorted)
                    : Collections.unmodifiableMap(all);
        }
        keep(kept);
        for (int left = in.count(in.left()); left > 0; left--) {
            try {
                all.put(value(null), value(null));
            } catch (ClassCastException | NullPointerException e) {
                throw new BadRecordException("a key of a map has the wrong type", e);
            }
        }
        return kept;
    }

    private Object object(@Nullable Object present) {
        Shape shape = Shape.of(type());
        try {
            if (shape.type().isRecord()) {
                return recordValue(shape);
            }
            boolean again = present != null && present.getClass() == shape.type() && used.put(present, true) == null;
            Object object = again && present != null ? present : create(shape.type());
            keep(object);
            for (Field field : shape.fields()) {
                field(field, object);
            }
            return object;
        } catch (IllegalArgumentException | ReflectiveOperationException e) {
            throw new BadRecordException("a " + shape.type().getSimpleName() + " cannot be created: " + e, e);
        }
    }

    private Object recordValue(Shape shape) throws ReflectiveOperationException {
        int place = read.size();
        keep(UNFINISHED);
        List<Field> fields = shape.fields();
        Class<?>[] types = new Class<?>[fields.size()];
        @Nullable Object[] values = new Object[fields.size()];
        for (int i = 0; i < values.length; i++) {
            types[i] = fields.get(i).getType();
            values[i] = types[i].isPrimitive() ? primitive(types[i]) : value(null);
        }
        Constructor<?> constructor = shape.type().getDeclaredConstructor(types);
        constructor.setAccessible(true);
        try {
            Object made = constructor.newInstance(values);
            read.set(place, made);
            return made;
        } catch (InvocationTargetException e) {
            throw new BadRecordException(
                    "a " + shape.type().getSimpleName() + " has invalid values: " + e.getCause(), e);
        }
    }

    @SuppressWarnings("ReferenceEquality") // Only the same object counts.
    private void field(Field field, Object of) throws IllegalAccessException {
        if (field.getType().isPrimitive()) {
            field.set(of, primitive(field.getType()));
            return;
        }
        // An object in a final field is read into the one that is there, unless it is a value.
        Object present = field.get(of);
        boolean isPart = Modifier.isFinal(field.getModifiers())
                && present != null
                && (!scope.contains(present.getClass().getName())
                        || Shape.of(present.getClass()).isPart());
        Object next = value(isPart || present == null || scope.isSurrounding(present.getClass()) ? present : null);
        if (next != present) {
            field.set(of, next);
        }
    }

    private Object primitive(Class<?> type) {
        if (type == long.class) {
            return in.signed();
        } else if (type == int.class) {
            return (int) in.signed();
        } else if (type == boolean.class) {
            return in.octet() != 0;
        } else if (type == double.class) {
            return Double.longBitsToDouble(in.fixed());
        }
        throw new BadRecordException("a field is a " + type + ": " + otherRelease());
    }

    private Class<?> type() {
        int number = in.count(types.size());
        if (number < types.size()) {
            return types.get(number);
        }
        String name = in.text();
        long hash = in.signed();
        String element = name.startsWith("[") ? name.replaceFirst("^\\[+L?", "").replace(";", "") : name;
        boolean ofJdk = name.startsWith("[") && (element.length() == 1 || element.startsWith("java.lang."));
        if (!ofJdk && !scope.contains(element)) {
            throw new BadRecordException("a " + element + " does not belong into this record");
        }
        try {
            Class<?> type = Class.forName(name, false, StateReader.class.getClassLoader());
            if (!type.isArray() && !type.isEnum() && Shape.of(type).hash() != hash) {
                throw new BadRecordException(type.getSimpleName() + " has other fields here: " + otherRelease());
            }
            types.add(type);
            return type;
        } catch (ClassNotFoundException e) {
            throw new BadRecordException("there is no " + name + " here: " + otherRelease(), e);
        }
    }

    public static String otherRelease() {
        return "replay the record with the release that wrote it";
    }

    /** Creates an object without a constructor, as Java's serialization does. */
    private static Object create(Class<?> type) throws ReflectiveOperationException {
        Class<?> factory = Class.forName("sun.reflect.ReflectionFactory");
        Object maker = factory.getMethod("getReflectionFactory").invoke(null);
        Constructor<?> made =
                (Constructor<?>) factory.getMethod("newConstructorForSerialization", Class.class, Constructor.class)
                        .invoke(maker, type, Object.class.getDeclaredConstructor());
        return made.newInstance();
    }
}
