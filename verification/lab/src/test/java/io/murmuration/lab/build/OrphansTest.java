package io.murmuration.lab.build;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * In a container, process 1 gets the processes that have lost their parent, as health checks may
 * leave them. The node here is a program that ends when such a process has ended and was collected.
 */
@Tag("process")
class OrphansTest {

    private static final String NODE = """
            #!/bin/sh
            orphan=$(sh -c 'sleep 0.1 >/dev/null & echo $!')
            exec tail --pid="$orphan" -s 0.1 -f /dev/null
            """;

    @TempDir
    private Path folder;

    @BeforeEach
    void install() throws IOException {
        Path programs = Files.createDirectories(folder.resolve("bin"));
        Files.copy(Programs.top().resolve("murmuration"), programs.resolve("murmuration"));
        Path library = Files.createDirectories(folder.resolve("lib"));
        Files.createFile(library.resolve("murmuration.jar"));
        Files.createFile(library.resolve("classes-25.jsa"));
        Path java = Files.createDirectories(folder.resolve("jdk/bin")).resolve("java");
        Files.writeString(folder.resolve("jdk/release"), "JAVA_VERSION=\"25\"\n");
        Files.writeString(java, NODE);
        assertThat(java.toFile().setExecutable(true)).isTrue();
    }

    /** Runs a command as process 1 of its own namespace. */
    private Process isolated(List<String> command) throws IOException {
        List<String> all = new ArrayList<>(List.of("unshare", "--pid", "--fork", "--kill-child"));
        all.addAll(command);
        ProcessBuilder process = new ProcessBuilder(all).redirectErrorStream(true);
        process.environment().put("JAVA_HOME", folder.resolve("jdk").toString());
        process.environment().merge("PATH", folder.resolve("bin").toString(), (path, first) -> first + ":" + path);
        return process.start();
    }

    private void assertCollects(List<String> command) throws IOException, InterruptedException {
        assumeTrue(
                "root".equals(System.getProperty("user.name"))
                        && isolated(List.of("true")).waitFor() == 0,
                "this user cannot make a namespace of processes");
        Process first = isolated(command);
        try {
            assertThat(first.waitFor(60, TimeUnit.SECONDS)).as("collected").isTrue();
            assertThat(first.exitValue())
                    .as(new String(first.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                    .isZero();
        } finally {
            first.destroyForcibly();
        }
    }

    @Test
    void theImageCollectsThem() throws Exception {
        List<String> start = new Dockerfile(Programs.top().resolve("deploy/docker/Dockerfile"))
                .last("ENTRYPOINT")
                .words();
        assertThat(start).endsWith("murmuration");
        String init = start.get(0);
        Process lookUp = new ProcessBuilder("sh", "-c", "command -v \"$0\"", init).start();
        assumeTrue(lookUp.waitFor() == 0, init + " is not installed");

        assertCollects(start);
    }

    @Test
    void theLauncherCollectsThemWhereItIsProcess1() throws Exception {
        assertCollects(List.of("murmuration", "node"));
    }
}
