package io.murmuration.lab.build;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The systemd unit. A process stands in for the node. */
@Tag("process")
class UnitTest {

    @TempDir
    private Path runtime;

    private static String unit() throws IOException {
        return Files.readString(Programs.top().resolve("deploy/package/murmuration.service"));
    }

    /** Returns the settings of a section. Of several lines with one key, the last one counts. */
    private static Map<String, String> section(String name) throws IOException {
        Map<String, String> settings = new HashMap<>();
        String section = "";
        for (String line : unit().split("\n", -1)) {
            String[] parts = line.split("=", 2);
            if (line.startsWith("[")) {
                section = line;
            } else if (section.equals("[" + name + "]") && parts.length == 2) {
                settings.put(parts[0], parts[1]);
            }
        }
        return settings;
    }

    @Test
    void aNodeThatFailsIsStartedAgainAfterTwoSecondsHoweverOften() throws IOException {
        assertThat(section("Service")).containsEntry("Restart", "on-failure").containsEntry("RestartSec", "2");
        assertThat(section("Unit")).containsEntry("StartLimitIntervalSec", "0");
    }

    private Process afterStart(Process node) throws IOException {
        Matcher line = Pattern.compile("(?m)^ExecStartPost=/bin/sh -c '(.*)'$").matcher(unit());
        assertThat(line.find()).isTrue();
        ProcessBuilder command = new ProcessBuilder(
                "/bin/sh", "-c", line.group(1).replace("$$", "$").replace("/run/murmuration", runtime.toString()));
        command.environment().put("MAINPID", Long.toString(node.pid()));
        return command.redirectErrorStream(true).start();
    }

    @Test
    void theStartFailsWhenTheNodeHasEnded() throws Exception {
        Process node = new ProcessBuilder("sleep", "1000").start();
        Process start = afterStart(node);
        assertThat(start.isAlive()).isTrue();
        node.destroyForcibly().waitFor();
        try {
            assertThat(start.waitFor(60, TimeUnit.SECONDS)).isTrue();
            assertThat(start.exitValue()).isNotZero();
        } finally {
            start.destroyForcibly();
        }
    }

    @Test
    void theStartSucceedsWhenTheNodeHasJoined() throws Exception {
        Process node = new ProcessBuilder("sleep", "1000").start();
        Process start = afterStart(node);
        try {
            Files.createFile(runtime.resolve("alpha.json"));
            assertThat(start.waitFor(60, TimeUnit.SECONDS)).isTrue();
            assertThat(start.exitValue()).isZero();
        } finally {
            node.destroyForcibly();
            start.destroyForcibly();
        }
    }
}
