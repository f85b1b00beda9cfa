package io.murmuration.lab.build;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import io.murmuration.testreport.TestReport;
import io.murmuration.testreport.Total;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

@Tag("lab")
class TestReportTest {

    @TempDir
    Path folder;

    static class Passing {

        @Test
        void passes() {
            System.err.println("an expected error");
        }

        @Test
        void lacksAProgram() {
            abort("there is no psql");
        }
    }

    static class Failing {

        @Test
        void fails() {
            System.out.println("x".repeat(1 << 20));
            System.out.println("the cause");
            throw new AssertionError();
        }
    }

    private String shownOf(Class<?> tests) {
        Map<String, String> properties =
                Map.of("murmuration.results", folder.resolve("results").toString());
        LauncherConfig alone = LauncherConfig.builder()
                .enableTestExecutionListenerAutoRegistration(false)
                .addTestExecutionListeners(new TestReport(name -> properties.getOrDefault(name, "")))
                .build();
        PrintStream before = System.out;
        ByteArrayOutputStream shown = new ByteArrayOutputStream();
        System.setOut(new PrintStream(shown, true, UTF_8));
        try {
            LauncherFactory.create(alone)
                    .execute(LauncherDiscoveryRequestBuilder.request()
                            .selectors(selectClass(tests))
                            .build());
        } finally {
            System.setOut(before);
        }
        return shown.toString(UTF_8);
    }

    @Test
    void onlyFailuresShowTheirLogsAndAllAreCounted() throws IOException {
        assertThat(shownOf(Passing.class)).contains("there is no psql").doesNotContain("an expected error");
        assertThat(shownOf(Failing.class))
                .contains("fails() failed", "the cause")
                .hasSizeLessThan(300_000);

        assertThat(Total.of(Files.readString(folder.resolve("results"))))
                .isEqualTo("1 tests passed, 1 FAILED, 1 skipped.");
    }
}
