package io.murmuration.lab.kubernetes;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.JacksonAnnotationIntrospector;
import tools.jackson.dataformat.yaml.YAMLMapper;

/** The objects of a file in {@code deploy/kubernetes}. Unknown fields are refused. */
record Manifests(Map<String, HasMetadata> byKind) {

    private static final Map<String, Class<? extends HasMetadata>> KINDS = Map.of(
            "Service",
            Service.class,
            "PodDisruptionBudget",
            PodDisruptionBudget.class,
            "PersistentVolumeClaim",
            PersistentVolumeClaim.class,
            "StatefulSet",
            StatefulSet.class,
            "Deployment",
            Deployment.class);

    private static final YAMLMapper MAPPER = YAMLMapper.builder()
            .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .annotationIntrospector(new WithoutOthers())
            .build();

    /** The models keep unknown fields in a map, unless that is overlooked. */
    private static final class WithoutOthers extends JacksonAnnotationIntrospector {

        private static final long serialVersionUID = 1;

        @Override
        public Boolean hasAnySetter(MapperConfig<?> config, Annotated annotated) {
            return false;
        }
    }

    static Manifests read(Path file) throws IOException {
        return parse(Files.readString(file));
    }

    static Pod pod(String text) {
        return MAPPER.readValue(text, Pod.class);
    }

    static Manifests parse(String text) {
        Map<String, HasMetadata> byKind = new TreeMap<>();
        for (String document : text.split("(?m)^---$", -1)) {
            String kind = MAPPER.readTree(document).path("kind").asString();
            byKind.put(kind, MAPPER.readValue(document, Objects.requireNonNull(KINDS.get(kind), kind)));
        }
        return new Manifests(byKind);
    }

    <T> T the(Class<T> kind) {
        return kind.cast(Objects.requireNonNull(byKind.get(kind.getSimpleName()), kind.getSimpleName()));
    }

    Service service() {
        return the(Service.class);
    }

    PodDisruptionBudget budget() {
        return the(PodDisruptionBudget.class);
    }

    StatefulSet set() {
        return the(StatefulSet.class);
    }

    /** Returns the name of the StatefulSet or the Deployment. */
    String name() {
        HasMetadata owner = byKind.containsKey("Deployment") ? the(Deployment.class) : set();
        return owner.getMetadata().getName();
    }
}
