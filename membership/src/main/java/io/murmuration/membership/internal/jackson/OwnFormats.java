package io.murmuration.membership.internal.jackson;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.type.TypeFactory;
import com.fasterxml.jackson.databind.util.ClassUtil;
import com.fasterxml.jackson.databind.util.Converter;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Refuses the parts of a state that pick their fields from the JSON themselves. Nothing would show
 * that they drop a field of another release.
 */
final class OwnFormats {

    private OwnFormats() {}

    /** Lets the deserializer that an annotation names read only text, a number or a boolean. */
    static @Nullable Object ofDeserializer(@Nullable Object named) {
        return named instanceof Class<?> type && !type.getName().startsWith("com.fasterxml.jackson.")
                ? new OfScalars((JsonDeserializer<?>) ClassUtil.createInstance(type, true))
                : named;
    }

    /** Checks the converter that an annotation names. */
    static @Nullable Object ofConverter(@Nullable Object named) {
        if (named instanceof Class<?> type) {
            Converter<?, ?> converter = (Converter<?, ?>) ClassUtil.createInstance(type, true);
            TypeFactory types = TypeFactory.defaultInstance();
            requireWhole(
                    converter.getInputType(types),
                    converter.getOutputType(types).getRawClass());
        }
        return named;
    }

    /** Requires that a class which is created from a container is one, or only wraps one. */
    static void requireWhole(@Nullable JavaType from, Class<?> created) {
        if (from == null || !isContainer(from.getRawClass()) || isContainer(created)) {
            return;
        }
        List<Field> all = Copies.fieldsOf(created).toList();
        List<Field> data = all.size() == 1
                ? all
                : all.stream()
                        .filter(field -> !Modifier.isTransient(field.getModifiers()))
                        .toList();
        if (data.size() != 1 || !isContainer(data.get(0).getType())) {
            throw refused(created.getName() + " as a class that is created from "
                    + from.getRawClass().getSimpleName());
        }
    }

    static IllegalArgumentException refused(String what) {
        return new IllegalArgumentException(
                "a state cannot have " + what + ", which would lose the fields of other releases: use plain fields");
    }

    private static boolean isContainer(Class<?> type) {
        return type == Object.class
                || Map.class.isAssignableFrom(type)
                || JsonNode.class.isAssignableFrom(type)
                || Iterable.class.isAssignableFrom(type)
                || (type.isArray() && type != byte[].class && type != char[].class);
    }

    private static final class OfScalars extends DelegatingDeserializer {

        private static final long serialVersionUID = 1;

        OfScalars(JsonDeserializer<?> own) {
            super(own);
        }

        @Override
        protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> own) {
            return new OfScalars(own);
        }

        @Override
        public Object deserialize(JsonParser json, DeserializationContext context) throws IOException {
            if (!json.currentToken().isScalarValue()) {
                throw refused(
                        "an object or array that " + getDelegatee().getClass().getName() + " reads");
            }
            return super.deserialize(json, context);
        }
    }
}
