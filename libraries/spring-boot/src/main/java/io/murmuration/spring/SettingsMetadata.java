package io.murmuration.spring;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigList;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import com.typesafe.config.ConfigValueType;
import io.murmuration.security.text.SavedText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Writes what editors show about the properties {@code murmuration.*}: names, types and defaults,
 * and the comments of {@code reference.conf}. The build runs it.
 */
final class SettingsMetadata {

    private SettingsMetadata() {}

    /** Writes the file. The arguments are the folder of the classes and the root of the project. */
    public static void main(String[] arguments) throws IOException {
        Path file = Path.of(arguments[0], "META-INF", "spring-configuration-metadata.json");
        Files.createDirectories(file.getParent());
        Files.writeString(file, json(Path.of(arguments[1])));
    }

    /** Returns the defaults, with those of the libraries on which this module does not depend. */
    private static Config reference(Path project) throws IOException {
        Config all = ConfigFactory.defaultReference(SettingsMetadata.class.getClassLoader());
        for (String module : List.of("ports/consul", "ports/etcd", "libraries/sites")) {
            Path file = project.resolve(module).resolve("src/main/resources/reference.conf");
            all = all.withFallback(ConfigFactory.parseString(SavedText.read(file, 1 << 20)));
        }
        return all.resolve();
    }

    static String json(Path project) throws IOException {
        List<Map<String, Object>> properties = new ArrayList<>();
        properties.add(property(
                SpringSettings.OWN + "." + SpringSettings.ENABLED,
                "java.lang.Boolean",
                "Whether the application has a node of Murmuration.",
                true));
        properties.add(property(
                SpringSettings.OWN + "." + SpringSettings.AWAIT_CLUSTER,
                "java.time.Duration",
                "How long the start of the application waits until a majority answers. Without one it fails. 0: it does"
                        + " not wait.",
                "0s"));
        properties.add(property(
                SpringSettings.OWN + "." + SpringSettings.AWAIT_IMPORT,
                "java.time.Duration",
                "How long spring.config.import waits for a majority before it uses the copy on disk.",
                SpringSettings.USUAL_AWAIT_IMPORT));
        properties.add(property(
                MurmurationAutoConfiguration.HEALTH,
                "java.lang.Boolean",
                "Whether the node is part of the health of the application.",
                true));
        SpringSettings.known(reference(project).getConfig(SpringSettings.ROOT).root())
                .forEach((key, value) -> properties.add(property(
                        SpringSettings.ROOT + "." + key,
                        type(value),
                        String.join(" ", value.origin().comments()).strip().replaceAll("\\s+", " "),
                        usual(value))));
        return ConfigValueFactory.fromMap(Map.of("properties", properties))
                .render(ConfigRenderOptions.concise().setFormatted(true));
    }

    private static Map<String, Object> property(
            String name, String type, String description, @Nullable Object defaultValue) {
        Map<String, Object> property = new LinkedHashMap<>();
        property.put("name", name);
        property.put("type", type);
        if (!description.isEmpty()) {
            property.put("description", description);
        }
        if (defaultValue != null) {
            property.put("defaultValue", defaultValue);
        }
        return property;
    }

    private static String type(ConfigValue value) {
        if (isSwitch(value)) {
            return "java.lang.Boolean";
        } else if (SpringSettings.isDuration(value)) {
            return "java.time.Duration";
        }
        return switch (value.valueType()) {
            case NUMBER -> value.unwrapped() instanceof Double ? "java.lang.Double" : "java.lang.Long";
            case LIST -> "java.util.List<java.lang.String>";
            case OBJECT -> "java.util.Map<java.lang.String,java.lang.Object>";
            default -> "java.lang.String";
        };
    }

    private static boolean isSwitch(ConfigValue value) {
        return value.valueType() == ConfigValueType.BOOLEAN
                || List.of("on", "off").contains(String.valueOf(value.unwrapped()));
    }

    private static @Nullable Object usual(ConfigValue value) {
        if (isSwitch(value)) {
            return !String.valueOf(value.unwrapped()).equals("off")
                    && !value.unwrapped().equals(false);
        } else if (SpringSettings.isDuration(value)) {
            return String.valueOf(value.unwrapped()).replaceAll("(\\d+) *([a-z]).*", "$1$2")
                    + (String.valueOf(value.unwrapped()).endsWith("ms") ? "s" : "");
        }
        boolean none = value.valueType() == ConfigValueType.OBJECT
                || (value instanceof ConfigList list && list.isEmpty())
                || value.unwrapped().equals("");
        return none ? null : value.unwrapped();
    }
}
