package io.murmuration.consensus.raft;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.DynamicTest;

/**
 * Finds the cases of etcd's Raft library, which are not part of this project. {@code
 * -Dmurmuration.conformance=DIR} names their folder, absolute or relative to the top of the
 * project. The default is {@code ../shared/conformance}.
 */
final class ConformanceCases {

    private ConformanceCases() {}

    /**
     * Returns a test for each file of this kind, such as {@code etcd-raft/quorum}. Where there are
     * none, the calling test is skipped with one line that says where to get them.
     *
     * @param source the folder of these files in the library's repository
     */
    static Stream<DynamicTest> tests(String kind, String source, Consumer<Path> check) {
        Path folder = Path.of(System.getProperty("murmuration.conformance", "../shared/conformance"), kind);
        List<Path> files = files(top().resolve(folder).normalize());
        if (files.isEmpty()) {
            Assumptions.abort("copy " + source + " of https://github.com/etcd-io/raft to " + folder);
        }
        return files.stream()
                .map(file -> DynamicTest.dynamicTest(file.getFileName().toString(), () -> check.accept(file)));
    }

    private static List<Path> files(Path folder) {
        if (!Files.isDirectory(folder)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(file -> file.toString().endsWith(".txt"))
                    .sorted()
                    .toList();
        } catch (IOException e) {
            throw new IllegalStateException("cannot list " + folder, e);
        }
    }

    /** Returns the folder that holds the Maven wrapper, above the one the test runs in. */
    private static Path top() {
        Path start = Path.of("").toAbsolutePath();
        for (Path folder = start; folder != null; folder = folder.getParent()) {
            if (Files.exists(folder.resolve("mvnw"))) {
                return folder;
            }
        }
        return start;
    }
}
