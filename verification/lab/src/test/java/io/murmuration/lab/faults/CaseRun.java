package io.murmuration.lab.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.murmuration.lab.build.Programs;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;

/** The running script of a conformance case. Closing it kills all that it has started. */
final class CaseRun implements AutoCloseable {

    private static final long MINUTES = 15;

    private final Path output;
    private final Process process;

    /** Starts the script. What it prints goes to a file in the folder. */
    CaseRun(ProcessBuilder script, Path folder) throws IOException {
        output = folder.resolve("case.log");
        process =
                script.redirectErrorStream(true).redirectOutput(output.toFile()).start();
    }

    /** Returns the path of a script of the kits. The test fails if it is missing. */
    static Path script(String name) {
        Path script = Programs.top().resolve("verification/conformance").resolve(name);
        assertThat(script).isExecutable();
        return script;
    }

    /** Returns the names that a system property lists with commas, or all for {@code all}. */
    static List<String> chosen(String property, String usual, List<String> all) {
        String given = System.getProperty(property, usual);
        List<String> chosen = given.equals("all") ? all : List.of(given.split(",", -1));
        assertThat(chosen).as("-D" + property).isSubsetOf(all);
        return chosen;
    }

    /** Skips the test with one line. */
    static void skipUnless(boolean holds, String missing) {
        assumeTrue(holds, missing.replaceFirst("^FAILS ", ""));
    }

    /** Waits for a line that starts so. Returns false if the script has ended. */
    boolean awaitLine(String start) {
        Awaitility.await("the case prints '" + start + "' into " + output)
                .atMost(Duration.ofMinutes(MINUTES))
                .until(() -> !process.isAlive() || printed().lines().anyMatch(line -> line.startsWith(start)));
        return process.isAlive();
    }

    boolean isRunning() {
        return process.isAlive();
    }

    Ended awaitEnd() throws IOException, InterruptedException {
        return process.waitFor(MINUTES, TimeUnit.MINUTES)
                ? new Ended(process.exitValue(), printed())
                : new Ended(-1, printed() + "\nno end within " + MINUTES + " minutes");
    }

    /** The last character may be half written. */
    private String printed() throws IOException {
        return new String(Files.readAllBytes(output), StandardCharsets.UTF_8);
    }

    @Override
    public void close() {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
    }

    record Ended(int code, String printed) {

        String lastLine() {
            return printed.lines().reduce("", (earlier, later) -> later);
        }
    }
}
