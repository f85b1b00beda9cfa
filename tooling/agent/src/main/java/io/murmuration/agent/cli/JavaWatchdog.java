package io.murmuration.agent.cli;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Scanner;

/** The process of a {@link Watchdog} on a system without a shell. It reads the same lines. */
final class JavaWatchdog {

    private JavaWatchdog() {}

    static ProcessBuilder command() {
        ProcessBuilder java = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx16m",
                "-Xint",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                JavaWatchdog.class.getName());
        // Options for the command, such as the port of a debugger, can keep it from starting.
        List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS").forEach(java.environment()::remove);
        return java;
    }

    public static void main(String[] arguments) {
        Scanner lines = new Scanner(System.in, StandardCharsets.UTF_8);
        lines.nextLine(); // the mark, which is of no use here
        if (lines.hasNextLong()) {
            // A handle knows when its process has started, so it kills no later one of that id.
            Optional<ProcessHandle> program = ProcessHandle.of(lines.nextLong());
            if (!lines.hasNext()) {
                program.ifPresent(JavaWatchdog::kill);
            }
        }
    }

    static void kill(ProcessHandle program) {
        List<ProcessHandle> children = program.children().toList();
        program.destroyForcibly();
        children.forEach(JavaWatchdog::kill);
    }
}
