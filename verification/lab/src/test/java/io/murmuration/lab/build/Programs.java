package io.murmuration.lab.build;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Runs Maven and other programs for tests that need a second build. */
public final class Programs {

    private static final long MINUTES = 25;

    private Programs() {}

    /** The top of this project. */
    public static Path top() {
        return Path.of(System.getProperty("murmuration.root", "../.."))
                .toAbsolutePath()
                .normalize();
    }

    /**
     * Runs a program, and returns what it printed. It gets the Java that runs this test.
     *
     * @param problem begins the message of the exception if it fails or takes too long
     */
    public static String run(Path folder, List<String> command, String problem)
            throws IOException, InterruptedException {
        Path output = Files.createTempFile("murmuration-program", ".log");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        Map<String, String> environment = builder.environment();
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        // Maven sets these variables for the project that runs this test.
        environment.keySet().removeAll(List.of("MAVEN_PROJECTBASEDIR", "MAVEN_BASEDIR", "MAVEN_CMD_LINE_ARGS"));
        Process process = builder.start();
        try {
            if (!process.waitFor(MINUTES, TimeUnit.MINUTES)) {
                throw new IOException(problem + ": " + command + " takes longer than " + MINUTES + " minutes");
            }
            String printed = Files.readString(output, StandardCharsets.UTF_8);
            if (process.exitValue() != 0) {
                throw new IOException(problem + ": " + String.join(" ", command) + " ended with " + process.exitValue()
                        + "\n" + printed);
            }
            return printed;
        } finally {
            process.destroy();
            Files.delete(output);
        }
    }
}
