package io.murmuration.lab.build;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.lab.faults.WholeMachine;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * The profile {@code release} without the values of a release. {@link ConsumersTest} builds a whole
 * one.
 */
@Tag("release")
@Tag("process")
@ExtendWith(WholeMachine.class)
class ReleaseProfileTest {

    @Test
    void eachMissingValueIsNamedAndNothingIsWritten(@TempDir Path folder) {
        assertThatThrownBy(() -> Maven.run(List.of("deploy", "-Prelease", "-Dquick", "-Drelease.folder=" + folder)))
                .hasMessageContainingAll(
                        "give -Drevision=",
                        "give -Drelease.url=",
                        "give -Drelease.scm=",
                        "give -Drelease.maintainer=",
                        "give -Drelease.email=",
                        "give -Drelease.key=");
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void aReleaseWithoutAFolderIsRefused() {
        assertThatThrownBy(() -> Maven.run(List.of("deploy", "-Prelease", "-Dquick")))
                .hasMessageContaining("give -Drelease.folder=");
    }

    @Test
    void installNeedsNoValuesAndWritesTheVersionIntoThePoms() throws Exception {
        Maven.forgetLibraries();

        Maven.run(List.of(
                "install",
                "-Prelease",
                "-Dquick",
                "-Dbuild.folder=target/installing",
                "-pl",
                "failure-detector,libraries/bom",
                "-am"));

        try (Stream<Path> files = Files.walk(Maven.LIBRARIES)) {
            List<Path> installed = files.toList();
            assertThat(installed).anyMatch(file -> file.toString().endsWith("-SNAPSHOT-javadoc.jar"));
            assertThat(installed)
                    .filteredOn(file -> file.toString().endsWith(".pom"))
                    .hasSize(3)
                    .allSatisfy(pom -> assertThat(pom).content().doesNotContain("${revision}"));
            assertThat(installed)
                    .filteredOn(file -> file.toString().matches(".*murmuration-bom-.*\\.pom"))
                    .singleElement()
                    .satisfies(bom -> assertThat(bom).content().doesNotContain("<parent>", "jackson", "jspecify"));
        }
    }
}
