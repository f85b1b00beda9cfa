package io.murmuration.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileFenceTest {

    @TempDir
    private Path folder;

    private FileFence fence;

    @BeforeEach
    void open() throws IOException {
        fence = FileFence.in(folder.resolve("tokens"), Duration.ofSeconds(60));
    }

    private void work(String name, long token) throws IOException, InterruptedException {
        fence.enter(name, token).close();
    }

    @Test
    void aFormerHolderIsRefusedAlsoAfterARestart() throws Exception {
        work("a", 7);
        work("a", 9);

        assertThatThrownBy(() -> work("a", 7)).isInstanceOf(StaleTokenException.class);
        FileFence restarted = FileFence.in(folder.resolve("tokens"), Duration.ofSeconds(60));
        assertThatThrownBy(() -> restarted.enter("a", 8)).isInstanceOf(StaleTokenException.class);
        work("b", 1);
    }

    /** Two applications of one container, each with a copy of this library. */
    @Test
    void anotherClassLoaderOfThisProcessWaitsToo() throws Exception {
        URL classes = FileFence.class.getProtectionDomain().getCodeSource().getLocation();
        URL annotations = NullMarked.class.getProtectionDomain().getCodeSource().getLocation();
        try (FileFence.Permit permit = fence.enter("a", 7);
                URLClassLoader other =
                        new URLClassLoader(new URL[] {classes, annotations}, ClassLoader.getPlatformClassLoader())) {
            Class<?> type = other.loadClass(FileFence.class.getName());
            Object copy = type.getMethod("in", Path.class, Duration.class)
                    .invoke(null, folder.resolve("tokens"), Duration.ZERO);

            assertThatThrownBy(() ->
                            type.getMethod("enter", String.class, long.class).invoke(copy, "a", 7L))
                    .cause()
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("a former holder of 'a' still works");
            assertThat(permit).isNotNull();
        }
        work("a", 8);
    }

    @Test
    @Tag("real-time")
    void holdersOfTheSameTokenWorkTogetherAndALaterOneWaits() throws Exception {
        FileFence.Permit one = fence.enter("a", 7);
        FileFence.Permit other = fence.enter("a", 7);
        CompletableFuture<FileFence.Permit> later = CompletableFuture.supplyAsync(() -> {
            try {
                return fence.enter("a", 9);
            } catch (IOException | InterruptedException e) {
                throw new IllegalStateException(e);
            }
        });

        one.close();
        one.close();
        assertThat(later).isNotDone();
        other.close();

        later.get(60, TimeUnit.SECONDS).close();
        assertThatThrownBy(() -> work("a", 7)).isInstanceOf(StaleTokenException.class);
    }

    @Test
    @Tag("real-time")
    void patienceEnds() throws Exception {
        FileFence impatient = FileFence.in(folder.resolve("tokens"), Duration.ofMillis(50));
        try (FileFence.Permit former = fence.enter("a", 7)) {
            assertThat(former).isNotNull();
            assertThatThrownBy(() -> impatient.enter("a", 9))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("still works");
        }
        impatient.enter("a", 9).close();
    }

    @Test
    void noNameLeavesTheFolder() throws Exception {
        for (String name : List.of("../../etc", "/tmp/x", "a/b", "A", "a.lock", "ä", "n".repeat(5_000))) {
            work(name, 3);
            assertThatThrownBy(() -> work(name, 2)).isInstanceOf(StaleTokenException.class);
        }

        try (Stream<Path> all = Files.walk(folder)) {
            assertThat(all.filter(Files::isRegularFile))
                    .allMatch(file -> file.getParent().equals(folder.resolve("tokens")));
        }
    }

    @Test
    void aDamagedTokenIsRefused() throws Exception {
        work("a", 7);
        Files.writeString(folder.resolve("tokens/a"), "");

        assertThatThrownBy(() -> work("a", 9)).isInstanceOf(IOException.class).hasMessageContaining("not a token");
    }

    @Test
    void aTokenThatAnOperatorHasSavedOnWindowsCounts() throws Exception {
        work("a", 7);
        Files.writeString(folder.resolve("tokens/a"), "\ufeff12\r\n", StandardCharsets.UTF_16LE);

        assertThatThrownBy(() -> work("a", 9)).isInstanceOf(StaleTokenException.class);
    }
}
