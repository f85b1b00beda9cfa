package io.murmuration.membership.internal.jackson;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.membership.internal.jackson.WrittenObjects.Field;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the creator of an enum from putting a default in place of a newer release's constant. No
 * test tells a default from a former spelling, so the stored value must be that of the constant.
 */
final class EnumDefaults {

    private EnumDefaults() {}

    static JsonDeserializer<?> refusedIn(BeanDescription type, JsonDeserializer<?> usual) {
        return hasCreator(type) ? new OfValues(usual) : usual;
    }

    static KeyDeserializer refusedIn(BeanDescription type, KeyDeserializer usual) {
        if (!hasCreator(type)) {
            return usual;
        }
        return new KeyDeserializer() {
            @Override
            public Object deserializeKey(String key, DeserializationContext context) throws IOException {
                if (usual.deserializeKey(key, context) instanceof Enum<?> constant
                        && spells(
                                key,
                                constant,
                                written(Map.of(constant, true)).fieldNames().next())) {
                    return constant;
                }
                throw unknown(type.getBeanClass());
            }
        };
    }

    private static boolean hasCreator(BeanDescription type) {
        return type.getFactoryMethods().stream().anyMatch(each -> each.hasAnnotation(JsonCreator.class));
    }

    /** Codes of one letter may differ only in their case. */
    private static boolean spells(String stored, Enum<?> constant, String written) {
        return stored.equals(written)
                || stored.equals(constant.name())
                || (stored.length() > 1 && stored.equalsIgnoreCase(written));
    }

    private static IllegalArgumentException unknown(Class<?> type) {
        return new IllegalArgumentException("no constant of " + type.getName()
                + " is written as the stored one: wait for the release that has it, or keep a former constant");
    }

    private static JsonNode written(Object value) throws IOException {
        return JsonPayloads.treeOf(new String(WrittenObjects.write(value, List.of()), StandardCharsets.UTF_8));
    }

    private static final class OfValues extends DelegatingDeserializer {

        private static final long serialVersionUID = 1;

        OfValues(JsonDeserializer<?> creator) {
            super(creator);
        }

        @Override
        protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> creator) {
            return new OfValues(creator);
        }

        @Override
        public Object deserialize(JsonParser json, DeserializationContext context) throws IOException {
            JsonNode stored = JsonPayloads.treeOf(Field.read("", json).json());
            if (read(stored, context) instanceof Enum<?> constant && isOf(stored, constant, context)) {
                return constant;
            }
            throw unknown(handledType());
        }

        @SuppressWarnings("EnumOrdinal") // A field with the shape NUMBER has it.
        private boolean isOf(JsonNode stored, Enum<?> constant, DeserializationContext context) throws IOException {
            JsonNode written = written(constant);
            if (stored.isValueNode()) {
                return spells(stored.asText(), constant, written.asText())
                        || (stored.isInt() && !written.isNumber() && stored.intValue() == constant.ordinal());
            }
            if (stored.equals(written) || !(stored instanceof ObjectNode differing)) {
                return stored.equals(written);
            }
            // A field such as a label may differ, if the creator chooses no constant by it.
            differing.properties().removeIf(each -> each.getValue().equals(written.get(each.getKey())));
            Object[] all = constant.getDeclaringClass().getEnumConstants();
            for (Object each : all) {
                if (!(written(each) instanceof ObjectNode own) || !each.equals(read(own.setAll(differing), context))) {
                    return false;
                }
            }
            return all.length > 1;
        }

        private @Nullable Object read(JsonNode json, DeserializationContext context) throws IOException {
            try (JsonParser in = json.traverse(context.getParser().getCodec())) {
                in.nextToken();
                return super.deserialize(in, context);
            }
        }
    }
}
