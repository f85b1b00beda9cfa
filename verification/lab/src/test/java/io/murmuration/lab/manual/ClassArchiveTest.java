package io.murmuration.lab.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.Murmuration;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the two lines of {@code docs/reference/performance.md} that make and use an archive of
 * classes.
 */
@Tag("process")
@Tag("release")
class ClassArchiveTest {

    private static final Pattern LINE = Pattern.compile("(?m)^java (.*app\\.jsa) -jar app\\.jar$");

    @TempDir
    private Path folder;

    /** An application with one node. */
    static final class Application {

        private Application() {}

        public static void main(String[] arguments) throws Exception {
            Map<String, Object> settings = Map.of(
                    "murmuration.membership.bind.port",
                    0,
                    "murmuration.consensus.expect",
                    1,
                    "murmuration.consensus.storage",
                    "memory",
                    "akka.actor.provider",
                    "local");
            try (Murmuration node = Murmuration.start(settings)) {
                node.awaitCluster(Duration.ofMinutes(5));
            }
        }
    }

    @Test
    void theJvmUsesTheArchiveThatTheFirstLineMakes() throws Exception {
        List<String> lines = LINE.matcher(Documents.ofProject().read("docs/reference/performance.md"))
                .results()
                .map(line -> line.group(1))
                .toList();
        assertThat(lines).hasSize(2);
        String jars = jars();

        run(lines.get(0), jars);
        assertThat(folder.resolve("app.jsa")).isNotEmptyFile();

        // Without the archive, the JVM would not start.
        run(lines.get(1) + " -Xshare:on", jars);
    }

    private void run(String options, String jars) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of(options.split(" ", -1)));
        command.addAll(List.of("-cp", jars, Application.class.getName()));
        Path output = folder.resolve("output");
        Process process = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        assertThat(process.waitFor())
                .as(() -> Files.exists(output) ? read(output) : "")
                .isZero();
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            return e.toString();
        }
    }

    /** Returns the class path with jars only, as the JVM archives no classes from folders. */
    private String jars() {
        ToolProvider jar = ToolProvider.findFirst("jar").orElseThrow();
        List<String> jars = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            Path path = Path.of(entry).toAbsolutePath();
            if (Files.isDirectory(path)) {
                Path made = folder.resolve(jars.size() + ".jar");
                assertThat(jar.run(System.out, System.err, "cf", made.toString(), "-C", path.toString(), "."))
                        .isZero();
                path = made;
            }
            jars.add(path.toString());
        }
        return String.join(File.pathSeparator, jars);
    }
}
