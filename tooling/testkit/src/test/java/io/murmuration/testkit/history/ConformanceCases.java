package io.murmuration.testkit.history;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/**
 * Where Porcupine's histories lie: in the folder that {@code -Dmurmuration.conformance}
 * names, absolute or relative to the top of the project, else in {@code ../shared/conformance}
 * beside it.
 */
final class ConformanceCases {

    private ConformanceCases() {}

    /**
     * Returns the files of a kind, {@code jepsen} or {@code kv}, whose names match. Where there are
     * none, the calling test is skipped with one line that says where to get them.
     */
    static List<Path> files(String kind, String names) throws IOException {
        Path given = Path.of(System.getProperty("murmuration.conformance", "../shared/conformance"), "histories", kind);
        Path folder = projectTop().resolve(given).normalize();
        try (Stream<Path> all = Files.isDirectory(folder) ? Files.list(folder) : Stream.empty()) {
            List<Path> files = all.filter(file -> file.getFileName().toString().matches(names))
                    .sorted()
                    .toList();
            if (files.isEmpty()) {
                Assumptions.abort(
                        "copy test_data/" + kind + " of https://github.com/anishathalye/porcupine to " + given);
            }
            return files;
        }
    }

    private static Path projectTop() {
        Path start = Path.of(System.getProperty("murmuration.root", "")).toAbsolutePath();
        for (Path folder = start; folder != null; folder = folder.getParent()) {
            if (Files.exists(folder.resolve("mvnw"))) {
                return folder;
            }
        }
        throw new IllegalStateException("no mvnw in " + start + " or above it: set -Dmurmuration.root");
    }
}
