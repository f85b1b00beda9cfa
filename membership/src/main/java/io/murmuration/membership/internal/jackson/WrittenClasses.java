package io.murmuration.membership.internal.jackson;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.TreeNode;
import com.fasterxml.jackson.core.util.JsonGeneratorDelegate;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Counts, by their class, the values that JSON alone does not bring back: objects other than maps,
 * and decimals that are no double. They arrive only where the declared type names their class.
 */
final class WrittenClasses extends JsonGeneratorDelegate {

    private final Map<Class<?>, Integer> counts = new LinkedHashMap<>();

    WrittenClasses(JsonGenerator to) {
        super(to, false);
    }

    @Override
    public void writeStartObject(@Nullable Object value) throws IOException {
        if (value != null && !(value instanceof Map || value instanceof Map.Entry || value instanceof TreeNode)) {
            counts.merge(value.getClass(), 1, Integer::sum);
        }
        super.writeStartObject(value);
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
