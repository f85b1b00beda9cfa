package io.murmuration.lab.build;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The BOM repeats the list of the libraries. */
@Tag("lab")
class BomTest {

    /** Modules that are programs. */
    private static final List<String> PROGRAMS = List.of(
            "libraries/bom",
            "sample-app",
            "examples",
            "tooling/test-report",
            "tooling/agent",
            "verification/lab",
            "verification/benchmarks");

    private final String bom = read("libraries/bom/pom.xml");
    private final String project = read("pom.xml");

    @Test
    void itListsAllLibrariesAndNothingOfOthers() {
        List<String> libraries = found("<module>([^<]+)</module>", project).stream()
                .filter(module -> !PROGRAMS.contains(module))
                .map(module -> module.replace("actors/node", "actors").replace("actors/", ""))
                .map(module -> "murmuration-" + module.replaceFirst("^\\w+/", ""))
                .toList();

        assertThat(found("<dependency><groupId>io\\.murmuration</groupId><artifactId>([^<]+)<", bom))
                .isEqualTo(libraries);
        assertThat(found("<(dependency)>", bom)).hasSameSizeAs(libraries);
    }

    private static List<String> found(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map((MatchResult match) -> match.group(1))
                .toList();
    }

    private static String read(String file) {
        Path path = Programs.top().resolve(file);
        try {
            return Files.readString(path);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
