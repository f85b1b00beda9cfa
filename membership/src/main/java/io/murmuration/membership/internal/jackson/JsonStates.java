package io.murmuration.membership.internal.jackson;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonIncludeProperties;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.PropertyName;
import com.fasterxml.jackson.databind.annotation.JsonPOJOBuilder;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.deser.DeserializationProblemHandler;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;
import com.fasterxml.jackson.databind.introspect.ObjectIdInfo;
import com.fasterxml.jackson.databind.introspect.VisibilityChecker;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.util.NameTransformer;
import io.murmuration.membership.UnreadablePayloadException;
import java.io.IOException;
import java.time.temporal.TemporalAccessor;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArraySet;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes a state that several releases of an application change. Fields that this release
 * does not know stay in the JSON, unless the class names them in {@link JsonIgnoreProperties}.
 * Thread-safe.
 */
public final class JsonStates<T> {

    /** A state, and the names of the fields in its JSON that its classes do not have. */
    public record Read<T>(T state, Set<String> unknown) {}

    private static final ThreadLocal<Set<String>> UNKNOWN = new ThreadLocal<>();

    /** Learns how the classes of one state are written, and refuses what would lose fields. */
    private static final class KeepingUnknown extends JacksonAnnotationIntrospector {

        private static final long serialVersionUID = 1;

        /** The names of the fields that say to which subclass an object belongs. */
        private final CopyOnWriteArraySet<String> kindFields = new CopyOnWriteArraySet<>(Set.of("@type"));

        private volatile boolean hasObjectIds;

        /** Many classes have {@code ignoreUnknown} only so that they can be read. */
        @Override
        public JsonIgnoreProperties.Value findPropertyIgnoralByName(MapperConfig<?> config, Annotated annotated) {
            return super.findPropertyIgnoralByName(config, annotated).withoutIgnoreUnknown();
        }

        /** Jackson would not report the fields that such a list lacks. */
        @Override
        public JsonIncludeProperties.Value findPropertyInclusionByName(MapperConfig<?> config, Annotated annotated) {
            return JsonIncludeProperties.Value.all();
        }

        /** The old release would write the old name beside the new one, and either may be newer. */
        @Override
        public @Nullable List<PropertyName> findPropertyAliases(Annotated annotated) {
            if (super.findPropertyAliases(annotated) != null) {
                throw new IllegalArgumentException("a state cannot have @JsonAlias, which would lose the changes of"
                        + " another release: add a field, and write both until no old node is left");
            }
            return null;
        }

        /** Jackson skips the values that a newer release has added to such an array. */
        @Override
        public JsonFormat.@Nullable Value findFormat(Annotated annotated) {
            JsonFormat.Value format = super.findFormat(annotated);
            boolean isTime = TemporalAccessor.class.isAssignableFrom(annotated.getRawType());
            if (format != null && format.getShape() == JsonFormat.Shape.ARRAY && !isTime) {
                throw new IllegalArgumentException(
                        "a state cannot have the shape ARRAY, which would lose the fields of other releases");
            }
            return format;
        }

        @Override
        public @Nullable ObjectIdInfo findObjectIdInfo(Annotated annotated) {
            ObjectIdInfo info = super.findObjectIdInfo(annotated);
            if (info != null) {
                hasObjectIds = true;
            }
            return info;
        }

        /** Lombok gives the fields of a builder other names if they have defaults. */
        @Override
        public VisibilityChecker<?> findAutoDetectVisibility(AnnotatedClass declared, VisibilityChecker<?> usual) {
            return super.findAutoDetectVisibility(
                    declared,
                    declared.hasAnnotation(JsonPOJOBuilder.class)
                            ? usual.withSetterVisibility(JsonAutoDetect.Visibility.ANY)
                            : usual);
        }

        /** Its fields hold a hash that is wrong in the next process. */
        @Override
        public @Nullable Object findValueInstantiator(AnnotatedClass declared) {
            if (Libraries.isProtobuf(declared.getRawType())) {
                throw new IllegalArgumentException("a state cannot have the fields of the message " + declared.getName()
                        + " of Protocol Buffers: store its bytes");
            }
            return super.findValueInstantiator(declared);
        }

        /** Jackson reports no unknown field of such a class. */
        @Override
        public @Nullable NameTransformer findUnwrappingNameTransformer(AnnotatedMember member) {
            if (super.findUnwrappingNameTransformer(member) != null) {
                throw new IllegalArgumentException(
                        "a state cannot have @JsonUnwrapped, which would lose the fields of other releases");
            }
            return null;
        }

        @Override
        public JsonTypeInfo.@Nullable Value findPolymorphicTypeInfo(MapperConfig<?> config, Annotated annotated) {
            JsonTypeInfo.Value info = super.findPolymorphicTypeInfo(config, annotated);
            if (info != null && info.getPropertyName() != null) {
                kindFields.add(info.getPropertyName());
            }
            return info;
        }
    }

    private static final class NotingUnknown extends DeserializationProblemHandler {

        @Override
        public boolean handleUnknownProperty(
                DeserializationContext context, JsonParser json, JsonDeserializer<?> of, Object bean, String name) {
            UNKNOWN.get().add(name);
            return false;
        }
    }

    private final JsonPayloads<T> payloads;
    private final KeepingUnknown classes = new KeepingUnknown();
    private final JsonMapper reader = JsonPayloads.builder()
            .annotationIntrospector(classes)
            .addModules(JsonPayloads.modules())
            .addHandler(new NotingUnknown())
            .build();

    /** @throws IllegalArgumentException if the type is primitive */
    public JsonStates(Class<T> type) {
        payloads = new JsonPayloads<>(type);
    }

    /**
     * Reads a state.
     *
     * @throws UnreadablePayloadException if these bytes are no JSON of the class
     */
    public Read<T> read(byte[] json) {
        Set<String> unknown = new HashSet<>();
        UNKNOWN.set(unknown);
        try {
            return new Read<>(payloads.read(reader, json), unknown);
        } finally {
            UNKNOWN.remove();
        }
    }

    /**
     * Returns the JSON of a state.
     *
     * @throws IllegalArgumentException if it cannot be written, or would come back changed
     */
    public byte[] write(T state) {
        Set<String> unread = new TreeSet<>();
        byte[] written = payloads.writeExactly(state, json -> {
            Read<T> copy = read(json);
            unread.addAll(copy.unknown());
            return copy.state();
        });
        if (!unread.isEmpty()) {
            // They are unchanged only while they have their defaults.
            throw new IllegalArgumentException(
                    payloads.type().getName() + " would come back changed: the fields " + unread
                            + " are written, but never read; let their constructor or builder take them, or give"
                            + " derived ones @JsonIgnore");
        }
        return written;
    }

    /**
     * Does the same for a state that replaces one with unknown fields, and keeps these.
     *
     * @throws IllegalStateException if it cannot tell where one belongs, or one changes the state
     */
    public byte[] write(T state, byte[] former) {
        byte[] json = write(state);
        // The application may have changed the objects that it has got.
        Read<T> before = read(former);
        if (classes.hasObjectIds && !before.unknown().isEmpty()) {
            // Such a field may refer to an object that has gone, or has another id now.
            throw UnknownFields.notWhole(Collections.min(before.unknown()));
        }
        try {
            JsonNode next = ExactTrees.read(json);
            JsonNode known = ExactTrees.read(payloads.writeUnchecked(before.state()));
            new UnknownFields(before.unknown(), classes.kindFields).keep(ExactTrees.read(former), known, next);
            byte[] merged = ExactTrees.write(next);
            payloads.requireUnchanged(state, read(merged).state());
            return merged;
        } catch (IOException | IllegalArgumentException e) {
            throw new IllegalStateException(
                    "this release cannot keep the fields that it does not know, since " + e.getMessage(), e);
        }
    }
}
