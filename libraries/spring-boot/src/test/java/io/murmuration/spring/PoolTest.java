package io.murmuration.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.Timeout;

/**
 * Ends an application with SIGTERM while its workers use a connection pool. {@code
 * -Dmurmuration.pool.runs=50} repeats it.
 */
@Tag("process")
@Tag("rollouts")
class PoolTest {

    private static final int RUNS = Integer.getInteger("murmuration.pool.runs", 2);

    @Test
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void workersNeverSeeTheirPoolClosed(TestReporter reporter) throws IOException, InterruptedException {
        for (int run = 1; run <= RUNS; run++) {
            List<String> printed = runAndTerminate();

            assertThat(printed)
                    .as("run %s", run)
                    .anyMatch(line -> line.contains(PoolApplication.FINISHED))
                    .noneMatch(line -> line.contains(PoolApplication.CLOSED) || line.contains("ERROR"));
        }
        reporter.publishEntry("runs without a closed pool", String.valueOf(RUNS));
    }

    private static List<String> runAndTerminate() throws IOException, InterruptedException {
        Process application = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-Xmx256m",
                        "-DLEVEL=INFO",
                        "-cp",
                        System.getProperty("java.class.path"),
                        PoolApplication.class.getName(),
                        "--murmuration.membership.bind.port=0",
                        "--murmuration.consensus.expect=1",
                        "--murmuration.consensus.storage=memory",
                        "--murmuration.consensus.raft.segment-size=1 MiB",
                        "--server.port=0",
                        "--spring.main.banner-mode=off")
                .redirectErrorStream(true)
                .start();
        List<String> printed = new ArrayList<>();
        try (BufferedReader lines = application.inputReader()) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                printed.add(line);
                if (line.contains(PoolApplication.WORKING)) {
                    // Process.destroy() would close the output.
                    application.toHandle().destroy();
                }
            }
            assertThat(application.waitFor()).as(String.join("\n", printed)).isEqualTo(143);
        } finally {
            application.destroyForcibly();
        }
        return printed;
    }
}
