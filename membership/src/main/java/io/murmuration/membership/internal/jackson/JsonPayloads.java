package io.murmuration.membership.internal.jackson;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.Module;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.jsontype.BasicPolymorphicTypeValidator;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import com.fasterxml.jackson.module.paramnames.ParameterNamesModule;
import io.murmuration.membership.UnreadablePayloadException;
import io.murmuration.security.text.ShownText;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Writes objects of one class as JSON, and reads them. No payload names a class: where a class asks
 * for that, reading fails. Thread-safe.
 */
public final class JsonPayloads<T> {

    private static final String NO_CLASSES = "a payload must not name a class";
    private static final int MAX_REASON_LENGTH = 300;
    private static final int MAX_STEPS = 6;

    private static final JsonMapper MAPPER = builder().addModules(modules()).build();
    private static final JsonMapper OF_STATES = builder()
            .annotationIntrospector(new IncludingAll())
            .addModules(modules())
            .build();
    private static final Copies COPIES = new Copies(MAPPER);

    private final Class<T> type;

    /** Some of these add to the introspector of annotations, so they come after that is set. */
    static List<Module> modules() {
        return List.of(
                new ParameterNamesModule(),
                new Jdk8Module(),
                new JavaTimeModule(),
                withoutClasses(),
                new ZonesAndOrder());
    }

    static JsonMapper.Builder builder() {
        return JsonMapper.builder()
                // It allows no subtype, so only the names of @JsonSubTypes choose one.
                .polymorphicTypeValidator(
                        BasicPolymorphicTypeValidator.builder().build())
                // A newer release of the application may add fields.
                .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
                // Only fields count: a getter may be missing, or return what is derived from them.
                .visibility(PropertyAccessor.FIELD, JsonAutoDetect.Visibility.ANY)
                .visibility(PropertyAccessor.GETTER, JsonAutoDetect.Visibility.NONE)
                .visibility(PropertyAccessor.IS_GETTER, JsonAutoDetect.Visibility.NONE)
                .visibility(PropertyAccessor.SETTER, JsonAutoDetect.Visibility.NONE)
                .disable(DeserializationFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
                .disable(
                        SerializationFeature.WRITE_DATES_AS_TIMESTAMPS,
                        SerializationFeature.WRITE_DURATIONS_AS_TIMESTAMPS);
    }

    /** @throws IllegalArgumentException if the type is primitive */
    public JsonPayloads(Class<T> type) {
        if (type.isPrimitive()) {
            throw new IllegalArgumentException(type + " has no objects: use its wrapper, such as Long.class");
        }
        this.type = type;
    }

    public Class<T> type() {
        return type;
    }

    private static SimpleModule withoutClasses() {
        return new SimpleModule("NoClasses")
                .addDeserializer(Class.class, new Refusal<>())
                .addDeserializer(JavaType.class, new Refusal<>())
                .addKeyDeserializer(Class.class, new KeyDeserializer() {
                    @Override
                    public Object deserializeKey(String key, DeserializationContext context) throws IOException {
                        return context.reportInputMismatch(Class.class, NO_CLASSES);
                    }
                });
    }

    /**
     * A value that is left out would come back as the default of the release that reads it. Only a
     * field itself can ask for that, while it is null.
     */
    private static final class IncludingAll extends JacksonAnnotationIntrospector {

        private static final long serialVersionUID = 1;

        @Override
        public JsonInclude.Value findPropertyInclusion(Annotated annotated) {
            JsonInclude.Value asked = super.findPropertyInclusion(annotated);
            return annotated instanceof AnnotatedMember && asked.getValueInclusion() == JsonInclude.Include.NON_NULL
                    ? asked
                    : JsonInclude.Value.empty();
        }
    }

    private static final class Refusal<R> extends JsonDeserializer<R> {
        @Override
        public R deserialize(JsonParser json, DeserializationContext context) throws IOException {
            return context.reportInputMismatch(Class.class, NO_CLASSES);
        }
    }

    /**
     * Returns the JSON of an object.
     *
     * @throws IllegalArgumentException if Jackson cannot write it, or cannot read it again
     *     with the classes of all its objects
     */
    public byte[] write(T value) {
        return refusing(() -> {
            ByteArrayOutputStream json = new ByteArrayOutputStream();
            WrittenClasses sent = write(type.cast(Objects.requireNonNull(value, "payload")), json);
            byte[] payload = json.toByteArray();
            T copy = read(payload);
            Class<?> arrives = copy.getClass();
            if (arrives != value.getClass() && !(value instanceof Collection || value instanceof Map)) {
                throw new IllegalArgumentException(
                        "an object of " + value.getClass().getName() + " would arrive as " + arrives.getName()
                                + ": name the subtypes with @JsonTypeInfo and @JsonSubTypes");
            }
            if (sent.isOnly(arrives)) {
                return payload;
            }
            WrittenClasses arrived = write(copy, OutputStream.nullOutputStream());
            sent.keyMissingIn(arrived).ifPresent(key -> {
                throw new IllegalArgumentException(
                        "a map's key of " + key.getName() + " would arrive changed in " + type.getName()
                                + ": declare the map with that class, and mark the key's text with @JsonValue");
            });
            sent.missingIn(arrived).ifPresent(lost -> {
                throw new IllegalArgumentException("a " + lost.getName() + " would not arrive as such in "
                        + type.getName() + ": declare the field or element with that class, or name the subtypes"
                        + " with @JsonTypeInfo and @JsonSubTypes");
            });
            return payload;
        });
    }

    /**
     * Does the same, and also refuses an object whose collections or plain values would be read as
     * other ones, by the reader that will get it.
     */
    byte[] writeExactly(T value, Function<byte[], T> reader) {
        return refusing(() -> {
            byte[] payload = OF_STATES.writeValueAsBytes(type.cast(Objects.requireNonNull(value, "state")));
            requireUnchanged(value, reader.apply(payload));
            return payload;
        });
    }

    static JsonGenerator generator(OutputStream to) throws IOException {
        return MAPPER.createGenerator(to);
    }

    static void write(Object value, JsonGenerator to) throws IOException {
        OF_STATES.writeValue(to, value);
    }

    /** Returns the first name or value in the JSON of an object, without the id of its class. */
    static String firstTextOf(Object value) throws IOException {
        ByteArrayOutputStream json = new ByteArrayOutputStream();
        SerializerProvider serializers = MAPPER.getSerializerProviderInstance();
        try (JsonGenerator out = generator(json)) {
            serializers.findValueSerializer(value.getClass(), null).serialize(value, out, serializers);
        }
        try (JsonParser in = MAPPER.createParser(json.toByteArray())) {
            if (in.nextToken().isStructStart()) {
                in.nextToken();
            }
            return in.getText();
        }
    }

    static boolean isConstant(Object value) {
        return COPIES.isConstant(value);
    }

    /** Returns the names of the fields that the JSON of a class has. */
    static Set<String> writtenOf(Class<?> type) {
        return MAPPER.getSerializationConfig().introspect(MAPPER.constructType(type)).findProperties().stream()
                .filter(BeanPropertyDefinition::couldSerialize)
                .map(BeanPropertyDefinition::getName)
                .collect(Collectors.toSet());
    }

    /** @throws IllegalArgumentException if the copy differs */
    void requireUnchanged(T value, T copy) {
        COPIES.change(value, copy).ifPresent(change -> {
            throw new IllegalArgumentException(change);
        });
    }

    private interface Writing {
        byte[] write() throws IOException;
    }

    private byte[] refusing(Writing writing) {
        try {
            return writing.write();
        } catch (UnreadablePayloadException e) {
            throw new IllegalArgumentException("no receiver could read this object, since " + e.getMessage(), e);
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException(type.getName() + " cannot be written as JSON: " + reasonOf(e), e);
        } catch (IOException e) {
            throw new IllegalArgumentException(type.getName() + " cannot be written as JSON: " + e, e);
        }
    }

    private static WrittenClasses write(Object value, OutputStream to) throws IOException {
        try (WrittenClasses written = new WrittenClasses(MAPPER.createGenerator(to))) {
            MAPPER.writeValue(written, value);
            return written;
        }
    }

    /**
     * Returns the object of a payload.
     *
     * @throws UnreadablePayloadException if these bytes are no JSON of the class
     */
    public T read(byte[] payload) {
        return read(MAPPER, payload);
    }

    T read(JsonMapper mapper, byte[] payload) {
        T value;
        try {
            value = mapper.readValue(payload, type);
        } catch (IOException | RuntimeException e) {
            throw unreadable(e instanceof JsonProcessingException json ? reasonOf(json) : e.toString());
        }
        if (value == null) {
            throw unreadable("it is null");
        }
        return value;
    }

    /** Names the first fields of the path, but no keys of maps, which are data. */
    private static String reasonOf(JsonProcessingException error) {
        List<JsonMappingException.Reference> steps =
                error instanceof JsonMappingException mapping ? mapping.getPath() : List.of();
        String path = steps.stream()
                .limit(MAX_STEPS)
                .map(step -> step.getFieldName() == null || step.getFrom() instanceof Map
                        ? "[*]"
                        : "." + step.getFieldName())
                .collect(Collectors.joining());
        return (path.isEmpty() ? "" : "at " + path + ": ") + error.getOriginalMessage();
    }

    /** Jackson's own exception would bring the payload into the log as it is. */
    private UnreadablePayloadException unreadable(String why) {
        String shown = ShownText.one(why.substring(0, Math.min(why.length(), MAX_REASON_LENGTH)));
        return new UnreadablePayloadException("the payload is no JSON of " + type.getName() + ": " + shown, null);
    }
}
