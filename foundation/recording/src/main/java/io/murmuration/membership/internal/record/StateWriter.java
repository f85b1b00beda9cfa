package io.murmuration.membership.internal.record;

import java.lang.reflect.Field;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Writes the state of a core: all objects that it consists of, with their fields, each once. {@link
 * StateReader} creates an equal core from it. Cores are plain objects that read nothing else, so
 * this is all that decides what they do next.
 *
 * <p>The content of byte arrays is left out: it is data of users, and no core looks into it.
 */
public final class StateWriter {

    private final StateScope scope;
    private final RecordOutput out;
    private final boolean repeats;
    private final IdentityHashMap<Object, Integer> written = new IdentityHashMap<>();
    private final Map<Class<?>, Integer> types = new LinkedHashMap<>();

    private StateWriter(StateScope scope, RecordOutput out, boolean repeats) {
        this.scope = scope;
        this.out = out;
        this.repeats = repeats;
    }

    /**
     * Adds the state of {@code root} to {@code out}.
     *
     * @throws IllegalStateException if it contains an object that a record cannot have
     */
    public static void write(Object root, StateScope scope, RecordOutput out) {
        new StateWriter(scope, out, false).value(root);
    }

    /**
     * Adds a value to {@code out}, so that equal values give the same bytes. It is for values that
     * do not contain themselves.
     */
    static void writeAll(Object value, StateScope scope, RecordOutput out) {
        new StateWriter(scope, out, true).value(value);
    }

    private void tag(StateTag tag) {
        out.octet(tag.number);
    }

    private void value(@Nullable Object value) {
        if (value == null) {
            tag(StateTag.NULL);
        } else if (!simple(value)) {
            Integer before = repeats ? null : written.putIfAbsent(value, written.size());
            if (before != null) {
                tag(StateTag.SAME);
                out.number(before);
            } else if (!array(value) && !collection(value)) {
                object(value);
            }
        }
    }

    private boolean simple(Object value) {
        if (value instanceof Long number) {
            tag(StateTag.LONG);
            out.signed(number);
        } else if (value instanceof Integer number) {
            tag(StateTag.INTEGER);
            out.signed(number);
        } else if (value instanceof Double number) {
            tag(StateTag.DOUBLE);
            out.fixed(Double.doubleToRawLongBits(number));
        } else if (value instanceof Boolean truth) {
            tag(StateTag.BOOLEAN);
            out.octet(truth ? 1 : 0);
        } else if (value instanceof Enum<?> constant) {
            tag(StateTag.ENUM);
            type(constant.getDeclaringClass());
            out.text(constant.name());
        } else if (value instanceof Duration span) {
            tag(StateTag.DURATION);
            out.signed(span.getSeconds());
            out.number(span.getNano());
        } else if (scope.isSurrounding(value.getClass())) {
            tag(StateTag.SURROUNDING);
        } else {
            return false;
        }
        return true;
    }

    private boolean array(Object value) {
        switch (value) {
            case String text -> {
                tag(StateTag.TEXT);
                out.text(text);
            }
            case byte[] bytes -> {
                tag(StateTag.BYTES);
                out.number(bytes.length);
            }
            case long[] numbers -> {
                tag(StateTag.LONGS);
                out.number(numbers.length);
                for (long number : numbers) {
                    out.signed(number);
                }
            }
            case int[] numbers -> {
                tag(StateTag.INTS);
                out.number(numbers.length);
                for (int number : numbers) {
                    out.signed(number);
                }
            }
            case double[] numbers -> {
                tag(StateTag.DOUBLES);
                out.number(numbers.length);
                for (double number : numbers) {
                    out.fixed(Double.doubleToRawLongBits(number));
                }
            }
            case boolean[] truths -> {
                tag(StateTag.BOOLEANS);
                out.number(truths.length);
                for (boolean truth : truths) {
                    out.octet(truth ? 1 : 0);
                }
            }
            case Object[] objects -> {
                tag(StateTag.ARRAY);
                type(value.getClass());
                out.number(objects.length);
                for (Object each : objects) {
                    value(each);
                }
            }
            default -> {
                return false;
            }
        }
        return true;
    }

    private boolean collection(Object value) {
        if (value instanceof Collection<?> all) {
            tag(kind(all));
            out.number(all.size());
            all.forEach(this::value);
        } else if (value instanceof Map<?, ?> all) {
            tag(
                    all.getClass() == LinkedHashMap.class
                            ? StateTag.LINKED_MAP
                            : all.getClass() == TreeMap.class ? StateTag.TREE_MAP : StateTag.FIXED_MAP);
            out.octet(all instanceof SortedMap ? 1 : 0);
            out.number(all.size());
            all.forEach((key, mapped) -> {
                value(key);
                value(mapped);
            });
        } else {
            return false;
        }
        return true;
    }

    private static StateTag kind(Collection<?> all) {
        Class<?> type = all.getClass();
        if (type == ArrayList.class) {
            return StateTag.ARRAY_LIST;
        } else if (type == ArrayDeque.class) {
            return StateTag.ARRAY_DEQUE;
        } else if (type == PriorityQueue.class) {
            return StateTag.PRIORITY_QUEUE;
        } else if (type == LinkedHashSet.class) {
            return StateTag.LINKED_SET;
        } else if (type == TreeSet.class) {
            return StateTag.TREE_SET;
        } else if (all instanceof List) {
            return StateTag.FIXED_LIST;
        }
        throw unfit(type);
    }

    private void object(Object value) {
        Class<?> type = value.getClass();
        if (!scope.contains(type.getName())) {
            throw unfit(type);
        }
        Shape shape = Shape.of(type);
        tag(StateTag.OBJECT);
        type(type);
        try {
            for (Field field : shape.fields()) {
                field(field, value);
            }
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    private void field(Field field, Object of) throws IllegalAccessException {
        Class<?> type = field.getType();
        if (type == long.class) {
            out.signed(field.getLong(of));
        } else if (type == int.class) {
            out.signed(field.getInt(of));
        } else if (type == boolean.class) {
            out.octet(field.getBoolean(of) ? 1 : 0);
        } else if (type == double.class) {
            out.fixed(Double.doubleToRawLongBits(field.getDouble(of)));
        } else if (type.isPrimitive()) {
            throw unfit(type);
        } else {
            value(field.get(of));
        }
    }

    /** Writes a class: its number, and at first also its name and the hash of its fields. */
    private void type(Class<?> type) {
        Integer before = types.putIfAbsent(type, types.size());
        out.number(before == null ? types.size() - 1 : before);
        if (before == null) {
            out.text(type.getName());
            out.signed(type.isArray() || type.isEnum() ? 0 : Shape.of(type).hash());
        }
    }

    private static IllegalStateException unfit(Class<?> type) {
        return new IllegalStateException("a record cannot contain a " + type.getName());
    }
}
