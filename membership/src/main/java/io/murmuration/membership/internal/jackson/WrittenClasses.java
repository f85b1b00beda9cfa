package io.murmuration.membership.internal.jackson;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.TreeNode;
import com.fasterxml.jackson.core.util.JsonGeneratorDelegate;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Counts, by their class, the values that JSON alone does not bring back: objects other than maps,
 * and decimals that are no double. They arrive only where the declared type names their class.
 * It also notes the keys of maps whose classes are the application's, as JSON has only their texts.
 */
final class WrittenClasses extends JsonGeneratorDelegate {

    private final Map<Class<?>, Integer> counts = new LinkedHashMap<>();

    private record Key(Class<?> type, String text) {}

    /** The class of the keys, for each map whose keys are noted. */
    private final IdentityHashMap<Object, Class<?>> keyTypes = new IdentityHashMap<>();

    private final Set<Key> keys = new LinkedHashSet<>();

    WrittenClasses(JsonGenerator to) {
        super(to, false);
    }

    @Override
    public void writeStartObject(@Nullable Object value) throws IOException {
        if (value != null && !(value instanceof Map || value instanceof Map.Entry || value instanceof TreeNode)) {
            counts.merge(value.getClass(), 1, Integer::sum);
        }
        if (value instanceof Map<?, ?> map) {
            map.keySet().stream()
                    .filter(WrittenClasses::isOfApplication)
                    .findFirst()
                    .ifPresent(key -> keyTypes.put(map, key.getClass()));
        }
        super.writeStartObject(value);
    }

    private static boolean isOfApplication(@Nullable Object key) {
        return key != null
                && !(key instanceof Enum)
                && !key.getClass().getName().startsWith("java.");
    }

    @Override
    public void writeFieldName(String name) throws IOException {
        Class<?> type = keyTypes.get(getOutputContext().getCurrentValue());
        if (type != null) {
            keys.add(new Key(type, name));
        }
        super.writeFieldName(name);
    }

    /** Returns whether it has noted one object of this class, and nothing else. */
    boolean isOnly(Class<?> type) {
        return keys.isEmpty() && counts.size() == 1 && counts.getOrDefault(type, 0) == 1;
    }

    /** Returns the class of a key that another one has not noted. */
    Optional<Class<?>> keyMissingIn(WrittenClasses other) {
        return keys.stream()
                .filter(key -> !other.keys.contains(key))
                .findFirst()
                .map(Key::type);
    }

    @Override
    public void writeNumber(@Nullable BigDecimal number) throws IOException {
        if (number != null && !arrivesUntyped(number)) {
            counts.merge(BigDecimal.class, 1, Integer::sum);
        }
        super.writeNumber(number);
    }

    private static boolean arrivesUntyped(BigDecimal number) {
        double near = number.doubleValue();
        return number.scale() == 0
                || (!Double.isInfinite(near) && BigDecimal.valueOf(near).compareTo(number) == 0);
    }

    /** Returns a class of which another one has counted fewer values. */
    Optional<Class<?>> missingIn(WrittenClasses other) {
        return counts.keySet().stream()
                .filter(type -> counts.getOrDefault(type, 0) > other.counts.getOrDefault(type, 0))
                .findFirst();
    }
}
