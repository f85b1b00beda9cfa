package io.murmuration.lab.faults;

import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.JarFile;

/**
 * A build of Murmuration from which processes are started.
 *
 * @param name name for messages, such as a commit
 * @param classPath class path with absolute paths
 * @param options JVM options for this class path
 * @param lockClient main class of its lock clients
 */
public record Program(String name, String classPath, List<String> options, String lockClient) {

    /** Main class of the lock clients in milestone 1. */
    private static final String FIRST_LOCK_CLIENT = "io.murmuration.agent.faults.Contender";

    private static final List<String> PASSED_ON =
            List.of("-XX:SharedArchiveFile", "-Xshare", "-Xlog:disable", "--sun-misc-unsafe", "--enable-native");

    public Program {
        options = List.copyOf(options);
    }

    /** Returns the program that this process runs, with its class path. */
    public static Program ofThisProcess(String name) {
        List<String> entries = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            entries.add(Path.of(entry).toAbsolutePath().toString());
        }
        return new Program(
                name,
                String.join(File.pathSeparator, entries),
                optionsOfThisProcess(),
                LockClientProcess.class.getName());
    }

    /**
     * Returns the program in a folder, as {@code ./mvnw package} leaves it in {@code target/app} of
     * this module, and in milestone 1 of {@code tooling/agent}.
     *
     * @param app holds {@code murmuration.jar} and {@code lib/}
     * @throws IllegalArgumentException if there is no program in it
     */
    public static Program in(String name, Path app) throws IOException {
        Path jar = app.resolve("murmuration.jar").toAbsolutePath();
        if (!Files.isRegularFile(jar) || !Files.isDirectory(app.resolve("lib"))) {
            throw new IllegalArgumentException(
                    app + " does not have murmuration.jar and lib/: build the program first");
        }
        // A class-data archive is valid for one class path only.
        List<String> options = new ArrayList<>(optionsOfThisProcess());
        options.removeIf(option -> option.startsWith("-XX:SharedArchiveFile"));
        try (JarFile classes = new JarFile(jar.toFile())) {
            boolean first = classes.getEntry(FIRST_LOCK_CLIENT.replace('.', '/') + ".class") != null;
            String lockClient = first ? FIRST_LOCK_CLIENT : LockClientProcess.class.getName();
            return new Program(name, jar.toString(), options, lockClient);
        }
    }

    private static List<String> optionsOfThisProcess() {
        return ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(option -> PASSED_ON.stream().anyMatch(option::startsWith))
                .toList();
    }
}
