package io.murmuration.lab.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks every source file of this project. */
@Tag("lab")
class TidyTest {

    private static SourceTree sources;

    @BeforeAll
    static void importClasses() throws IOException {
        sources = SourceTree.at(SourceTree.projectTop());
    }

    @Test
    void allModulesAreChecked() {
        assertThat(sources.files().stream().map(sources::name))
                .anyMatch(name -> name.startsWith("failure-detector/src/main/"))
                .anyMatch(name -> name.startsWith("membership/src/main/"))
                .anyMatch(name -> name.startsWith("tooling/testkit/src/main/"))
                .anyMatch(name -> name.startsWith("verification/benchmarks/src/main/"))
                .contains("verification/lab/src/test/java/io/murmuration/lab/rules/TidyTest.java");
    }

    @Test
    void everySourceIsTidy() {
        List<Breach> breaches = new ArrayList<>();
        sources.java(name -> true).forEach(file -> breaches.addAll(Tidy.check(file)));

        assertThat(breaches).isEmpty();
    }

    @Test
    void everyPackageIsIntroduced() throws IOException {
        assertThat(sources.packagesWithoutIntroduction()).isEmpty();
    }

    @Test
    void everySettingIsExplainedAndRead() throws IOException {
        Set<String> literals = SettingsTidy.literalsOf(sources.java(name -> name.contains("/src/main/")));
        List<Breach> breaches = new ArrayList<>();
        for (Path file : sources.named("reference.conf")) {
            breaches.addAll(SettingsTidy.check(sources.name(file), Files.readString(file), literals));
        }

        assertThat(breaches).isEmpty();
    }
}
