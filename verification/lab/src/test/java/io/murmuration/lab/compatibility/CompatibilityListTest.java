package io.murmuration.lab.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("lab")
class CompatibilityListTest {

    @TempDir
    private Path folder;

    @Test
    void missingEntriesAreListedWithTheAdvice() {
        CompatibilityList list = new CompatibilityList(folder.resolve("names.txt"), List.of(), List.of("a", "b", "%s"));

        assertThatThrownBy(() -> list.check(List.of("a", "c", "%s"), "Keep both."))
                .hasMessageContainingAll("1 of 3 entries of names.txt are gone or changed:", "\n  b\nKeep both.\n");
        assertThatThrownBy(() -> list.check(List.of("a", "b"), "Keep both."))
                .hasMessageContaining("\n  %s\nKeep both.\n");
        assertThatCode(() -> list.check(List.of("a", "b", "c", "%s"), "Keep both."))
                .doesNotThrowAnyException();
    }

    @Test
    void anEmptyListFails() {
        CompatibilityList list = new CompatibilityList(folder.resolve("names.txt"), List.of(), List.of());

        assertThatThrownBy(() -> list.check(List.of("a"), "Keep both."))
                .hasMessageContaining("-Dmurmuration.compatibility.update=true");
    }

    @Test
    void anUpdateCreatesTheListAddsToItAndRemovesNothing() throws IOException {
        Path file = folder.resolve("new/names.txt");
        CompatibilityList first = new CompatibilityList(file, List.of("# Names."), List.of()).with(List.of("b"));

        assertThat(first.entries()).containsExactly("b");
        assertThat(first.with(List.of("c", "a")).entries()).containsExactly("a", "b", "c");
        assertThat(Files.readAllLines(file)).containsExactly("# Names.", "a", "b", "c");
    }
}
