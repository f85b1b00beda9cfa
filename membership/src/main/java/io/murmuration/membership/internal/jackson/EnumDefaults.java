package io.murmuration.membership.internal.jackson;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a constant of an enum from taking the place of another release's, as a default, an alias or
 * an ordinal would. The stored text or code must be that of the constant which is read.
 */
final class EnumDefaults {

    private final Class<?> type;
    private final boolean ofKeys;
    private final Map<Enum<?>, String> written = new ConcurrentHashMap<>();

    private EnumDefaults(Class<?> type, boolean ofKeys) {
        this.type = type;
        this.ofKeys = ofKeys;
    }

    static JsonDeserializer<?> refusedIn(BeanDescription type, JsonDeserializer<?> usual) {
        JsonFormat format = type.getClassAnnotations().get(JsonFormat.class);
        if (format != null
                && (format.shape().isNumeric() || format.shape().isStructured())
                && type.findJsonValueAccessor() == null) {
            throw hasNoCode(type.getBeanClass());
        }
        return new OfValues(usual, new EnumDefaults(type.getBeanClass(), false));
    }

    static KeyDeserializer refusedIn(BeanDescription type, KeyDeserializer usual) {
        EnumDefaults keys = new EnumDefaults(type.getBeanClass(), true);
        return new KeyDeserializer() {
            @Override
            public Object deserializeKey(String key, DeserializationContext context) throws IOException {
                return keys.checked(key, usual.deserializeKey(key, context));
            }
        };
    }

    /** A field may ask for the name or the text of its constant. */
    private Object checked(String stored, @Nullable Object read) throws IOException {
        if (read instanceof Enum<?> constant
                && (stored.equals(constant.name())
                        || stored.equals(textOf(constant))
                        || stored.equals(constant.toString()))) {
            return constant;
        }
        throw new IllegalArgumentException("no constant of " + type.getName()
                + " has the stored name or code: wait for the release that has it, or keep its former form");
    }

    private String textOf(Enum<?> constant) throws IOException {
        String text = written.get(constant);
        if (text == null) {
            text = JsonPayloads.firstTextOf(ofKeys ? Map.of(constant, true) : constant);
            written.put(constant, text);
        }
        return text;
    }

    private static IllegalArgumentException hasNoCode(Class<?> type) {
        return new IllegalArgumentException("a state cannot have " + type.getName()
                + " as an ordinal or an object, which may mean another constant in another release: store its name,"
                + " or a code with @JsonValue");
    }

    private static final class OfValues extends DelegatingDeserializer {

        private static final long serialVersionUID = 1;

        private final transient EnumDefaults values;

        OfValues(JsonDeserializer<?> usual, EnumDefaults values) {
            super(usual);
            this.values = values;
        }

        @Override
        protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> usual) {
            return new OfValues(usual, values);
        }

        @Override
        public Object deserialize(JsonParser json, DeserializationContext context) throws IOException {
            if (!json.currentToken().isScalarValue()) {
                throw hasNoCode(values.type);
            }
            String stored = json.getText();
            return values.checked(stored, super.deserialize(json, context));
        }
    }
}
