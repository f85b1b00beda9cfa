package io.murmuration.lab.build;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Runs Maven with a local repository of the tests. It reads that of the user too, for fewer
 * downloads.
 */
final class Maven {

    private static final Path REPOSITORY = Programs.top().resolve("verification/lab/target/installed");

    /** What was installed or fetched of this project. */
    static final Path LIBRARIES = REPOSITORY.resolve("io/murmuration");

    private Maven() {}

    static void run(List<String> arguments) throws IOException, InterruptedException {
        String users = System.getProperty("localRepository", System.getProperty("user.home") + "/.m2/repository");
        List<String> command = new ArrayList<>(List.of("sh", "./mvnw", "-q", "-B", "-ntp"));
        command.add("-Dmaven.repo.local=" + REPOSITORY);
        command.add("-Dmaven.repo.local.tail=" + users);
        command.addAll(arguments);
        Programs.run(Programs.top(), command, "the build failed");
    }

    /** Maven fetches a version once, and would keep the libraries of an earlier run. */
    static void forgetLibraries() throws IOException {
        if (Files.exists(LIBRARIES)) {
            try (Stream<Path> files = Files.walk(LIBRARIES)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }
}
