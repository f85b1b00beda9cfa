package io.murmuration.membership.internal.jackson;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.TokenBuffer;
import java.io.IOException;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the creator of an enum from putting a default in place of a newer release's constant. No
 * test tells a default from a former spelling, so the stored value must be that of the constant.
 */
final class EnumDefaults {

    private static final Pattern DIGITS = Pattern.compile(" *[0-9]+ *");

    private EnumDefaults() {}

    static JsonDeserializer<?> refusedIn(BeanDescription type, JsonDeserializer<?> usual) {
        return new OfValues(usual, hasCreator(type));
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
                                JsonPayloads.treeOf(Map.of(constant, true))
                                        .fieldNames()
                                        .next())) {
                    return constant;
                }
                throw unknown(type.getBeanClass());
            }
        };
    }

    private static boolean hasCreator(BeanDescription type) {
        return type.getFactoryMethods().stream().anyMatch(each -> each.hasAnnotation(JsonCreator.class));
    }

    /** A field may ask for the name or the text of its constant. */
    private static boolean spells(String stored, Enum<?> constant, String written) {
        return stored.equals(written) || stored.equals(constant.name()) || stored.equals(constant.toString());
    }

    private static IllegalArgumentException unknown(Class<?> type) {
        return new IllegalArgumentException("no constant of " + type.getName()
                + " is written as the stored one: wait for the release that has it, or keep its former form");
    }

    private static final class OfValues extends DelegatingDeserializer {

        private static final long serialVersionUID = 1;

        private final boolean hasCreator;

        OfValues(JsonDeserializer<?> creator, boolean hasCreator) {
            super(creator);
            this.hasCreator = hasCreator;
        }

        @Override
        protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> creator) {
            return new OfValues(creator, hasCreator);
        }

        @Override
        public Object deserialize(JsonParser json, DeserializationContext context) throws IOException {
            // Jackson itself takes an unknown text of digits for an ordinal.
            if (!hasCreator
                    && !(json.hasToken(JsonToken.VALUE_STRING)
                            && DIGITS.matcher(json.getText()).matches())) {
                return super.deserialize(json, context);
            }
            TokenBuffer stored = context.bufferForInputBuffering(json).deserialize(json, context);
            if (read(stored.asParser(), context) instanceof Enum<?> constant
                    && isOf(JsonPayloads.treeOf(stored), constant, context)) {
                return constant;
            }
            throw unknown(handledType());
        }

        @SuppressWarnings("EnumOrdinal") // A field with the shape NUMBER has it.
        private boolean isOf(JsonNode stored, Enum<?> constant, DeserializationContext context) throws IOException {
            JsonNode written = JsonPayloads.treeOf(constant);
            if (stored.isValueNode()) {
                return spells(stored.asText(), constant, written.asText())
                        || (stored.isInt() && !written.isNumber() && stored.intValue() == constant.ordinal());
            }
            if (stored.equals(written) || !(stored instanceof ObjectNode differing)) {
                return stored.equals(written);
            }
            // A field such as a label may differ, if the creator chooses no constant by it.
            differing.properties().removeIf(each -> each.getValue().equals(written.get(each.getKey())));
            int others = 0;
            for (Object each : constant.getDeclaringClass().getEnumConstants()) {
                if (!each.equals(constant)
                        && JsonPayloads.treeOf(each) instanceof ObjectNode own
                        && gives(own, each, context)) {
                    if (!gives(own.setAll(differing), each, context)) {
                        return false;
                    }
                    others++;
                }
            }
            return others > 0;
        }

        private boolean gives(JsonNode json, Object constant, DeserializationContext context) {
            try {
                return constant.equals(read(json.traverse(context.getParser().getCodec()), context));
            } catch (IOException | RuntimeException refused) {
                return false;
            }
        }

        private @Nullable Object read(JsonParser in, DeserializationContext context) throws IOException {
            try (in) {
                in.nextToken();
                return super.deserialize(in, context);
            }
        }
    }
}
