package io.murmuration.membership.internal.jackson;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonIgnoreType;
import com.fasterxml.jackson.annotation.JsonIncludeProperties;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.ObjectIdGenerators;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.PropertyName;
import com.fasterxml.jackson.databind.annotation.JsonPOJOBuilder;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBase;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBuilder;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.BuilderBasedDeserializer;
import com.fasterxml.jackson.databind.deser.DeserializationProblemHandler;
import com.fasterxml.jackson.databind.deser.SettableBeanProperty;
import com.fasterxml.jackson.databind.deser.ValueInstantiator;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.AnnotatedField;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.AnnotatedMethod;
import com.fasterxml.jackson.databind.introspect.AnnotatedParameter;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;
import com.fasterxml.jackson.databind.introspect.ObjectIdInfo;
import com.fasterxml.jackson.databind.introspect.VisibilityChecker;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import com.fasterxml.jackson.databind.jsontype.TypeDeserializer;
import com.fasterxml.jackson.databind.jsontype.TypeIdResolver;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.type.ArrayType;
import com.fasterxml.jackson.databind.type.CollectionType;
import com.fasterxml.jackson.databind.util.NameTransformer;
import io.murmuration.membership.internal.jackson.WrittenObjects.Field;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the states of one class, and reports each field that their classes do not have. It refuses
 * the classes with which Jackson would lose what another release has written. Thread-safe.
 */
final class StateReader {

    private static final ThreadLocal<UnknownFields> UNKNOWN = new ThreadLocal<>();

    /** By class: the properties that may fill a cache, or be the former names of stored fields. */
    private final Map<Class<?>, Set<String>> onlyRead = new ConcurrentHashMap<>();

    private final KeepingUnknown classes = new KeepingUnknown();
    private final JsonMapper mapper = JsonPayloads.builder()
            .annotationIntrospector(classes)
            // A deserializer that reads its value through the parser's codec would fail.
            .disable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            // A getter may return a new collection, which would swallow the stored elements.
            .disable(MapperFeature.USE_GETTERS_AS_SETTERS)
            .addModules(JsonPayloads.modules())
            .addModule(new SimpleModule("NotingUnknown").setDeserializerModifier(new ReportingUnknown()))
            .addHandler(new NotingUnknown())
            .build();

    <T> T read(JsonPayloads<T> payloads, byte[] json, UnknownFields unknown) {
        UNKNOWN.set(unknown);
        try {
            return payloads.read(mapper, json);
        } finally {
            UNKNOWN.remove();
        }
    }

    /** Returns whether a class that it has met has {@code @JsonIdentityInfo}. */
    boolean hasObjectIds() {
        return classes.hasObjectIds;
    }

    private static final class KeepingUnknown extends JacksonAnnotationIntrospector {

        private static final long serialVersionUID = 1;

        private volatile boolean hasObjectIds;

        /** The class that names each builder, whose own method may declare only a supertype. */
        private final Map<Class<?>, Class<?>> built = new ConcurrentHashMap<>();

        @Override
        public @Nullable Class<?> findPOJOBuilder(AnnotatedClass declared) {
            Class<?> builder = super.findPOJOBuilder(declared);
            if (builder != null) {
                built.put(builder, declared.getRawType());
            }
            return builder;
        }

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
                        + " another release: keep the stored name with @JsonProperty");
            }
            return null;
        }

        /**
         * Jackson skips the values that a newer release has added to an object in the shape of an
         * array. A default would be saved in place of its new constant of an enum, and a new field
         * would be taken for one that differs in case.
         */
        @Override
        public JsonFormat.@Nullable Value findFormat(Annotated annotated) {
            JsonFormat.Value format = super.findFormat(annotated);
            if (format == null) {
                return null;
            }
            boolean mayBeBean = !(annotated instanceof AnnotatedMethod) && !Libraries.isKnown(annotated.getRawType());
            if (format.getShape() == JsonFormat.Shape.ARRAY && mayBeBean) {
                throw OwnFormats.refused("the shape ARRAY");
            }
            if (Boolean.TRUE.equals(format.getFeature(JsonFormat.Feature.ACCEPT_CASE_INSENSITIVE_PROPERTIES))) {
                throw OwnFormats.refused("ACCEPT_CASE_INSENSITIVE_PROPERTIES");
            }
            return format.withoutFeature(JsonFormat.Feature.READ_UNKNOWN_ENUM_VALUES_AS_NULL)
                    .withoutFeature(JsonFormat.Feature.READ_UNKNOWN_ENUM_VALUES_USING_DEFAULT_VALUE);
        }

        @Override
        public @Nullable Object findDeserializer(Annotated annotated) {
            return OwnFormats.ofDeserializer(super.findDeserializer(annotated));
        }

        @Override
        public @Nullable Object findContentDeserializer(Annotated annotated) {
            return OwnFormats.ofDeserializer(super.findContentDeserializer(annotated));
        }

        @Override
        public @Nullable Object findDeserializationConverter(Annotated annotated) {
            return OwnFormats.ofConverter(super.findDeserializationConverter(annotated));
        }

        @Override
        public @Nullable Object findDeserializationContentConverter(AnnotatedMember member) {
            return OwnFormats.ofConverter(super.findDeserializationContentConverter(member));
        }

        /** The fields of another release would become entries that a handler does not copy. */
        @Override
        public @Nullable Boolean hasAnySetter(Annotated annotated) {
            if (Boolean.TRUE.equals(super.hasAnySetter(annotated))) {
                throw OwnFormats.refused("@JsonAnySetter");
            }
            return null;
        }

        /** A release without the annotation sees only from this name that objects have ids. */
        @Override
        public @Nullable ObjectIdInfo findObjectIdInfo(Annotated annotated) {
            ObjectIdInfo info = super.findObjectIdInfo(annotated);
            if (info != null) {
                if (!info.getPropertyName().hasSimpleName(UnknownFields.OBJECT_ID)
                        || info.getGeneratorType() == ObjectIdGenerators.PropertyGenerator.class) {
                    throw new IllegalArgumentException("a state cannot have ids of its own in @JsonIdentityInfo, which"
                            + " another release would take for plain values: use IntSequenceGenerator, and name no"
                            + " property");
                }
                hasObjectIds = true;
            }
            return info;
        }

        /** Jackson would read an ignored component of a record, so it gets another name instead. */
        @Override
        public @Nullable PropertyName findNameForDeserialization(Annotated annotated) {
            return annotated instanceof AnnotatedParameter parameter && isIgnoredComponent(parameter)
                    ? PropertyName.construct("ignored " + parameter.getIndex())
                    : super.findNameForDeserialization(annotated);
        }

        @Override
        public boolean hasIgnoreMarker(AnnotatedMember member) {
            return super.hasIgnoreMarker(member)
                    && componentsOf(member).noneMatch(each -> each.getName().equals(member.getName()));
        }

        private static boolean isIgnoredComponent(AnnotatedParameter parameter) {
            List<RecordComponent> components = componentsOf(parameter).toList();
            return parameter.getMember() instanceof Constructor<?> constructor
                    && List.of(constructor.getParameterTypes())
                            .equals(components.stream()
                                    .map(RecordComponent::getType)
                                    .toList())
                    && components.get(parameter.getIndex()).getAccessor().isAnnotationPresent(JsonIgnore.class);
        }

        private static Stream<RecordComponent> componentsOf(AnnotatedMember member) {
            return Stream.ofNullable(member.getDeclaringClass().getRecordComponents())
                    .flatMap(Stream::of);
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
                throw OwnFormats.refused("@JsonUnwrapped");
            }
            return null;
        }

        /** The default would be saved in place of a newer release's subclass. */
        @Override
        public JsonTypeInfo.@Nullable Value findPolymorphicTypeInfo(MapperConfig<?> config, Annotated annotated) {
            JsonTypeInfo.Value info = super.findPolymorphicTypeInfo(config, annotated);
            return info == null ? null : info.withDefaultImpl(null);
        }

        /** The default is then read by its own id. */
        @Override
        public List<NamedType> findSubtypes(Annotated annotated) {
            List<NamedType> all = new ArrayList<>(Objects.requireNonNullElse(super.findSubtypes(annotated), List.of()));
            JsonTypeInfo info = annotated.getAnnotation(JsonTypeInfo.class);
            if (info != null && annotated.getRawType().isAssignableFrom(info.defaultImpl())) {
                all.add(new NamedType(info.defaultImpl()));
            }
            return all;
        }
    }

    private final class NotingUnknown extends DeserializationProblemHandler {

        @Override
        public boolean handleUnknownProperty(
                DeserializationContext context, JsonParser json, JsonDeserializer<?> of, Object bean, String name)
                throws IOException {
            Field field = Field.read(name, json);
            if (!field.isNull()
                    && onlyRead.getOrDefault(of.handledType(), Set.of()).contains(name)) {
                throw new IllegalArgumentException("this release would read the field '" + name
                        + "', but not store it again: keep it as a plain field of the declared class or as a getter"
                        + " with @JsonProperty, or wait for the release that does");
            }
            if (of instanceof BuilderBasedDeserializer
                    || (bean instanceof Class<?> type && type == UNKNOWN.get().building)) {
                UNKNOWN.get().ofBuilders.add(field);
            } else {
                UNKNOWN.get().add(bean, field);
            }
            return true;
        }

        /** An object may have been stored before its class got subclasses. */
        @Override
        public @Nullable JavaType handleMissingTypeId(
                DeserializationContext context, JavaType base, TypeIdResolver ids, String failure) {
            JsonTypeInfo info = context.getConfig()
                    .introspectClassAnnotations(base)
                    .getClassAnnotations()
                    .get(JsonTypeInfo.class);
            return info != null && base.isTypeOrSuperTypeOf(info.defaultImpl())
                    ? context.getTypeFactory().constructSpecializedType(base, info.defaultImpl())
                    : null;
        }
    }

    private final class ReportingUnknown extends BeanDeserializerModifier {

        private static final long serialVersionUID = 1;

        @Override
        public JsonDeserializer<?> modifyDeserializer(
                DeserializationConfig config, BeanDescription bean, JsonDeserializer<?> usual) {
            if (!(usual instanceof BeanDeserializerBase fields)) {
                return usual;
            }
            ValueInstantiator creator = fields.getValueInstantiator();
            OwnFormats.requireWhole(creator.getDelegateType(config), bean.getBeanClass());
            OwnFormats.requireWhole(creator.getArrayDelegateType(config), bean.getBeanClass());
            // Jackson would also skip the names of getters and of ignored fields, which another
            // release may store.
            Set<String> skipped =
                    new HashSet<>(config.getDefaultPropertyIgnorals(bean.getBeanClass(), bean.getClassInfo())
                            .findIgnoredForDeserialization());
            JsonTypeInfo id = bean.getClassAnnotations().get(JsonTypeInfo.class);
            if (id != null && id.include() == JsonTypeInfo.As.EXISTING_PROPERTY && !fields.hasProperty(id.property())) {
                skipped.add(id.property());
            }
            BeanDeserializerBase reader = fields.withByNameInclusion(skipped, null);
            return reportsEarly(reader) ? new Built(reader) : reader;
        }

        @Override
        public BeanDeserializerBuilder updateBuilder(
                DeserializationConfig config, BeanDescription bean, BeanDeserializerBuilder reader) {
            AnnotatedMethod build = reader.getBuildMethod();
            Class<?> returned = build == null ? bean.getBeanClass() : build.getRawReturnType();
            Class<?> named = classes.built.getOrDefault(bean.getBeanClass(), returned);
            Class<?> type = returned.isAssignableFrom(named) ? named : returned;
            Set<String> notStored = notStoredOf(type);
            Set<String> names = onlyReadOf(type, reader, config);
            onlyRead.put(bean.getBeanClass(), names);
            notStored.addAll(names);
            notStored.forEach(name -> reader.removeProperty(PropertyName.construct(name)));
            ValueInstantiator creator = reader.getValueInstantiator();
            if (creator != null && (creator.canCreateUsingDelegate() || !notStored.isEmpty())) {
                reader.setValueInstantiator(new Creating(creator, notStored));
            }
            return reader;
        }

        @Override
        public JsonDeserializer<?> modifyCollectionDeserializer(
                DeserializationConfig config, CollectionType type, BeanDescription bean, JsonDeserializer<?> usual) {
            return new Merging(usual);
        }

        @Override
        public JsonDeserializer<?> modifyArrayDeserializer(
                DeserializationConfig config, ArrayType type, BeanDescription bean, JsonDeserializer<?> usual) {
            return type.getContentType().isPrimitive() ? usual : new Merging(usual);
        }

        @Override
        public JsonDeserializer<?> modifyEnumDeserializer(
                DeserializationConfig config, JavaType type, BeanDescription bean, JsonDeserializer<?> usual) {
            return EnumDefaults.refusedIn(bean, usual);
        }

        @Override
        public KeyDeserializer modifyKeyDeserializer(
                DeserializationConfig config, JavaType type, KeyDeserializer usual) {
            return type.isEnumType() ? EnumDefaults.refusedIn(config.introspect(type), usual) : usual;
        }
    }

    /** Returns whether Jackson reports unknown fields before it has their object. */
    private static boolean reportsEarly(BeanDeserializerBase reader) {
        boolean hasExternalId = false;
        for (Iterator<SettableBeanProperty> all = reader.properties(); all.hasNext(); ) {
            TypeDeserializer id = all.next().getValueTypeDeserializer();
            hasExternalId |= id != null && id.getTypeInclusion() == JsonTypeInfo.As.EXTERNAL_PROPERTY;
        }
        return reader instanceof BuilderBasedDeserializer
                || (hasExternalId && reader.getValueInstantiator().canCreateFromObjectWith());
    }

    /** Returns the fields of a class that its JSON leaves out. */
    private static Set<String> notStoredOf(Class<?> type) {
        Set<String> names = Copies.fieldsOf(type)
                .filter(each -> !Libraries.isOfJdk(each.getDeclaringClass()))
                .filter(each -> Modifier.isTransient(each.getModifiers())
                        || each.isAnnotationPresent(JsonIgnore.class)
                        || each.getType().isAnnotationPresent(JsonIgnoreType.class))
                .map(each -> each.getName())
                .collect(Collectors.toCollection(HashSet::new));
        names.removeIf(name -> JsonPayloads.writtenOf(type).contains(name) && !hasIgnoredType(type, name));
        return names;
    }

    /** Returns the properties that the code of a class takes, and that its JSON leaves out. */
    private static Set<String> onlyReadOf(Class<?> type, BeanDeserializerBuilder reader, DeserializationConfig config) {
        Set<String> names = new HashSet<>();
        reader.getProperties().forEachRemaining(each -> {
            if (!each.isIgnorable()
                    && (reader.getBuildMethod() != null || !(each.getMember() instanceof AnnotatedField))) {
                names.add(each.getName());
            }
        });
        names.removeAll(JsonPayloads.writtenOf(storedFor(type)));
        names.removeAll(UnknownFields.removedFrom(type));
        JsonTypeInfo id =
                config.introspectClassAnnotations(type).getClassAnnotations().get(JsonTypeInfo.class);
        if (id != null) {
            names.remove(id.property().isEmpty() ? id.use().getDefaultPropertyName() : id.property());
        }
        return names;
    }

    /** Immutables reads into a nested class, from which a factory creates the stored one. */
    private static Class<?> storedFor(Class<?> type) {
        Class<?> outer = type.getDeclaringClass();
        if (outer == null) {
            return type;
        }
        boolean isInput = Stream.of(outer.getDeclaredMethods())
                .anyMatch(each -> each.isAnnotationPresent(JsonCreator.class)
                        && each.getAnnotation(JsonCreator.class).mode() == JsonCreator.Mode.DELEGATING
                        && List.of(each.getParameterTypes()).equals(List.of(type)));
        return isInput && JsonPayloads.writtenOf(outer).containsAll(JsonPayloads.writtenOf(type)) ? outer : type;
    }

    private static boolean hasIgnoredType(Class<?> type, String name) {
        return Copies.fieldsOf(type)
                .anyMatch(each ->
                        each.getName().equals(name) && each.getType().isAnnotationPresent(JsonIgnoreType.class));
    }

    /** Keeps a creator from using up a field that would not be written again. */
    private static final class Creating extends ValueInstantiator.Delegating {

        private static final long serialVersionUID = 1;

        private final Set<String> notStored;

        Creating(ValueInstantiator creator, Set<String> notStored) {
            super(creator);
            this.notStored = notStored;
        }

        @Override
        public ValueInstantiator createContextual(DeserializationContext context, BeanDescription bean)
                throws JsonMappingException {
            return new Creating(delegate().createContextual(context, bean), notStored);
        }

        @Override
        public SettableBeanProperty @Nullable [] getFromObjectArguments(DeserializationConfig config) {
            SettableBeanProperty[] parameters = super.getFromObjectArguments(config);
            return parameters == null || notStored.isEmpty()
                    ? parameters
                    : Stream.of(parameters)
                            .map(each -> notStored.contains(each.getName())
                                    ? each.withSimpleName("ignored " + each.getCreatorIndex())
                                    : each)
                            .toArray(SettableBeanProperty[]::new);
        }

        @Override
        public Object createUsingDelegate(DeserializationContext context, Object delegate) throws IOException {
            Object created = super.createUsingDelegate(context, delegate);
            if (created != null) {
                UNKNOWN.get().created(delegate, created);
            }
            return created;
        }
    }

    /** Notes the elements of a collection, which may be equal only without their unknown fields. */
    private static final class Merging extends DelegatingDeserializer {

        private static final long serialVersionUID = 1;

        Merging(JsonDeserializer<?> collection) {
            super(collection);
        }

        @Override
        protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> collection) {
            return new Merging(collection);
        }

        @Override
        public Object deserialize(JsonParser json, DeserializationContext context) throws IOException {
            return counted(arrayAt(json), super.deserialize(json, context));
        }

        @Override
        public Object deserialize(JsonParser json, DeserializationContext context, Object into) throws IOException {
            return counted(arrayAt(json), super.deserialize(json, context, into));
        }

        private static @Nullable JsonStreamContext arrayAt(JsonParser json) {
            return json.isExpectedStartArrayToken() ? json.getParsingContext() : null;
        }

        private static Object counted(@Nullable JsonStreamContext array, Object read) {
            if (array != null && read instanceof Collection<?> elements) {
                UNKNOWN.get().collected(elements, array.getEntryCount());
            } else if (read instanceof Object[] elements) {
                UNKNOWN.get().collected(Arrays.asList(elements), elements.length);
            }
            return read;
        }
    }

    /** Gives an object the unknown fields that were reported before it was built. */
    private static final class Built extends DelegatingDeserializer {

        private static final long serialVersionUID = 1;

        Built(JsonDeserializer<?> builder) {
            super(builder);
        }

        @Override
        protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> builder) {
            return new Built(builder);
        }

        @Override
        public Object deserialize(JsonParser json, DeserializationContext context) throws IOException {
            UnknownFields unknown = UNKNOWN.get();
            int ofOuter = unknown.ofBuilders.size();
            Class<?> outer = unknown.building;
            unknown.building = handledType();
            Object built = super.deserialize(json, context);
            unknown.building = outer;
            List<Field> own = unknown.ofBuilders.subList(ofOuter, unknown.ofBuilders.size());
            own.forEach(field -> unknown.add(built == null ? handledType() : built, field));
            own.clear();
            return built;
        }
    }
}
