package io.murmuration.membership.internal.jackson;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.util.TokenBuffer;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the creator of an enum from putting its default in place of a newer release's constant. The
 * default is what it returns for nonsense. Any other answer is meant, as for a former spelling.
 */
final class EnumDefaults {

    private static final int NONSENSE = -32_123;

    private interface Creation {
        @Nullable
        Object create() throws IOException;
    }

    /** Null until the creator was asked; empty if it has no default. */
    private volatile @Nullable List<Object> fallback;

    private final Class<?> type;

    private EnumDefaults(Class<?> type) {
        this.type = type;
    }

    static JsonDeserializer<?> refusedIn(BeanDescription type, JsonDeserializer<?> usual) {
        return hasCreator(type) ? new OfValues(usual, new EnumDefaults(type.getBeanClass())) : usual;
    }

    static KeyDeserializer refusedIn(BeanDescription type, KeyDeserializer usual) {
        if (!hasCreator(type)) {
            return usual;
        }
        EnumDefaults defaults = new EnumDefaults(type.getBeanClass());
        return new KeyDeserializer() {
            @Override
            public Object deserializeKey(String key, DeserializationContext context) throws IOException {
                Object constant = defaults.required(usual.deserializeKey(key, context));
                if (defaults.isDefault(constant, () -> usual.deserializeKey(Integer.toString(NONSENSE), context))
                        && !written(Map.of(constant, true), JsonToken.FIELD_NAME)
                                .contains(key)) {
                    throw defaults.unknown();
                }
                return constant;
            }
        };
    }

    private static boolean hasCreator(BeanDescription type) {
        return type.getFactoryMethods().stream().anyMatch(each -> each.hasAnnotation(JsonCreator.class));
    }

    private Object required(@Nullable Object constant) {
        if (constant == null) {
            throw unknown();
        }
        return constant;
    }

    private boolean isDefault(Object constant, Creation fromNonsense) {
        List<Object> known = fallback;
        if (known == null) {
            try {
                known = Stream.ofNullable(fromNonsense.create()).toList();
            } catch (IOException | RuntimeException refused) {
                known = List.of();
            }
            fallback = known;
        }
        return known.contains(constant);
    }

    private IllegalArgumentException unknown() {
        return new IllegalArgumentException(
                "the creator of " + type.getName() + " has only its default for the stored constant");
    }

    private static Set<String> written(Object value, @Nullable JsonToken kind) throws IOException {
        try (TokenBuffer json = new TokenBuffer(null, false)) {
            JsonPayloads.write(value, json);
            return textsOf(json, kind);
        }
    }

    /** @param kind null for all plain values */
    private static Set<String> textsOf(TokenBuffer json, @Nullable JsonToken kind) throws IOException {
        Set<String> texts = new HashSet<>();
        try (JsonParser in = json.asParser()) {
            for (JsonToken token = in.nextToken(); token != null; token = in.nextToken()) {
                if (kind == null ? token.isScalarValue() : token == kind) {
                    texts.add(in.getText());
                }
            }
        }
        return texts;
    }

    private static final class OfValues extends DelegatingDeserializer {

        private static final long serialVersionUID = 1;

        private final EnumDefaults defaults;

        OfValues(JsonDeserializer<?> creator, EnumDefaults defaults) {
            super(creator);
            this.defaults = defaults;
        }

        @Override
        protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> creator) {
            return new OfValues(creator, defaults);
        }

        @Override
        public Object deserialize(JsonParser json, DeserializationContext context) throws IOException {
            TokenBuffer stored = context.bufferForInputBuffering(json).deserialize(json, context);
            Object constant = defaults.required(read(stored, context));
            if (defaults.isDefault(constant, () -> read(nonsenseLike(stored), context))
                    && !written(constant, null).containsAll(textsOf(stored, null))) {
                throw defaults.unknown();
            }
            return constant;
        }

        private @Nullable Object read(TokenBuffer json, DeserializationContext context) throws IOException {
            try (JsonParser in = json.asParserOnFirstToken()) {
                return super.deserialize(in, context);
            }
        }

        private static TokenBuffer nonsenseLike(TokenBuffer json) throws IOException {
            TokenBuffer out = new TokenBuffer(null, false);
            try (JsonParser in = json.asParser()) {
                for (JsonToken token = in.nextToken(); token != null; token = in.nextToken()) {
                    if (token.isNumeric()) {
                        out.writeNumber(NONSENSE);
                    } else if (token == JsonToken.VALUE_STRING) {
                        out.writeString(Integer.toString(NONSENSE));
                    } else {
                        out.copyCurrentEvent(in);
                    }
                }
            }
            return out;
        }
    }
}
