package io.murmuration.agent.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SettingsFileTest {

    @TempDir
    Path folder;

    @Test
    void propertiesAreKnownByAnEndingInCapitals() throws IOException {
        Path file = Files.writeString(folder.resolve("EAST.PROPERTIES"), "murmuration.membership.seeds=a:1,b:2");

        assertThat(SettingsFile.read(file).getString("murmuration.membership.seeds"))
                .isEqualTo("a:1,b:2");
    }

    @Test
    void anIncludedFileMayHaveAnyEnding() throws IOException {
        Files.writeString(folder.resolve("COMMON.CFG"), "murmuration.membership.name = a");
        Path file = Files.writeString(folder.resolve("node.conf"), "include \"COMMON.CFG\"");

        assertThat(SettingsFile.read(file).getString("murmuration.membership.name"))
                .isEqualTo("a");
    }
}
