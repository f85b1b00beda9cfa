package io.murmuration.lab.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.lab.LabMain;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Replays what real nodes have recorded while they were killed and stopped. */
@Tag("operation")
@Tag("process")
@ExtendWith(WholeMachine.class)
class ReplayedFaultsTest {

    private static final long SECONDS = Long.getLong("murmuration.faults.seconds", 30);
    private static final long SEED = Long.getLong("murmuration.faults.seed", 1);

    @TempDir
    Path folder;

    @Test
    void tenFailuresGiveTheSameTraceInEachProcess(TestReporter reporter) throws Exception {
        FaultSettings settings = new FaultSettings(
                3, Duration.ofSeconds(SECONDS), SEED, EnumSet.of(FaultKind.KILL, FaultKind.PAUSE), false);
        List<String> traces = new ArrayList<>();

        FaultReport report =
                FaultRun.run(settings, moment -> reporter.publishEntry(moment.who(), moment.what()), data -> {
                    traces.add(replay(data));
                    traces.add(replay(data));
                });

        int failures =
                report.faults().values().stream().mapToInt(Integer::intValue).sum();
        reporter.publishEntry("replay", traces.get(0));
        assertThat(failures).as("%s", report.faults()).isGreaterThanOrEqualTo(10);
        assertThat(traces.get(0))
                .contains("became the leader of term ")
                .doesNotContain("had another result", "is not possible here", "another release");
        assertThat(traces.get(1)).isEqualTo(traces.get(0));
    }

    private String replay(Path data) {
        try {
            Path output = Files.createTempFile(folder, "replay", ".txt");
            Process process = new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "-XX:+UseSerialGC",
                            "-XX:TieredStopAtLevel=1",
                            "-cp",
                            System.getProperty("java.class.path"),
                            LabMain.class.getName(),
                            "replay",
                            "--all",
                            data.toString())
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start();
            assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
            return Files.readString(output, StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
