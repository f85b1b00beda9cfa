package io.murmuration.management.internal.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("process")
class RunDirectoryTest {

    /** A process id above the largest one of any system. */
    private static final long GONE = Integer.MAX_VALUE;

    @TempDir
    private Path folder;

    private static RunFile run(String name, long pid) {
        return new RunFile(
                name, pid, "http://127.0.0.1:7180", "127.0.0.1:7100", "", "127.0.0.1:7200", "2030-01-01T00:00:00Z");
    }

    @Test
    void aRunFileIsFoundUntilItIsRemoved() throws IOException {
        RunDirectory directory = new RunDirectory(folder.resolve("a/b"));
        RunFile run = run("alpha", ProcessHandle.current().pid());

        directory.write(run);

        assertThat(directory.running()).containsExactly(run);
        try (Stream<Path> files = Files.list(directory.folder())) {
            assertThat(files).containsExactly(directory.fileOf("alpha"));
        }

        directory.remove(run);

        assertThat(directory.running()).isEmpty();
        assertThat(directory.fileOf("alpha")).doesNotExist();
    }

    @Test
    void otherUsersHaveNoAccessToTheFolder() throws IOException {
        RunDirectory directory = new RunDirectory(folder.resolve("own"));

        directory.write(run("alpha", ProcessHandle.current().pid()));

        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(directory.folder())))
                .isEqualTo("rwx------");
    }

    @Test
    void theFileOfAKilledNodeIsIgnoredAndReplaced() throws IOException {
        RunDirectory directory = new RunDirectory(folder);
        directory.write(run("alpha", GONE));

        assertThat(directory.running()).isEmpty();

        RunFile next = run("alpha", ProcessHandle.current().pid());
        directory.write(next);
        assertThat(directory.running()).containsExactly(next);
    }

    /** Writes the file of a killed node whose process id this process has now. */
    private Path left(RunDirectory directory, String more) throws IOException {
        Path file = directory.fileOf("web");
        Files.writeString(
                file,
                "{\"name\":\"web\",\"pid\":" + ProcessHandle.current().pid() + ",\"http\":\"http://127.0.0.1:1\"" + more
                        + "}");
        return file;
    }

    @Test
    void aKilledNodeIsIgnoredAlsoIfItsProcessIdIsReused() throws IOException {
        RunDirectory directory = new RunDirectory(folder);
        left(directory, ",\"locked\":true");

        assertThat(directory.running()).isEmpty();
        assertThat(directory.holder("web")).isEmpty();

        RunFile next = run("web", ProcessHandle.current().pid());
        directory.write(next);
        assertThat(directory.running()).containsExactly(next);
    }

    @Test
    void withoutALockAProcessThatStartedLaterIsADifferentOne() throws IOException {
        RunDirectory directory = new RunDirectory(folder);
        Path file = left(directory, "");
        assertThat(directory.holder("web")).isPresent();

        Files.setLastModifiedTime(file, FileTime.from(Instant.parse("2020-01-01T00:00:00Z")));

        assertThat(directory.holder("web")).isEmpty();
        assertThat(directory.running()).isEmpty();

        left(directory, ",\"started\":\"2020-01-01T00:00:00Z\"");
        assertThat(directory.holder("web")).isEmpty();
    }

    @Test
    void theLockOfARunningNodeCountsForOtherProcesses() throws Exception {
        RunDirectory directory = new RunDirectory(folder);
        Path file = left(directory, ",\"locked\":true");
        Path program = folder.resolve("Holder.java");
        Files.writeString(program, """
                import java.nio.channels.FileChannel;
                import java.nio.file.*;
                class Holder {
                    public static void main(String[] args) throws Exception {
                        FileChannel.open(Path.of(args[0]), StandardOpenOption.WRITE).lock();
                        System.out.println("locked");
                        System.in.read();
                    }
                }
                """);
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        Process holder = new ProcessBuilder(java, program.toString(), file.toString()).start();
        try {
            assertThat(holder.inputReader().readLine()).isEqualTo("locked");
            assertThat(directory.holder("web")).isPresent();
            assertThat(directory.running()).hasSize(1);
        } finally {
            holder.destroyForcibly().waitFor();
        }
        assertThat(directory.holder("web")).isEmpty();
    }

    @Test
    void aRunningNodeKeepsItsFile() throws IOException {
        RunDirectory directory = new RunDirectory(folder);
        RunFile first = run("alpha", ProcessHandle.current().pid());
        directory.write(first);

        assertThatThrownBy(() -> directory.write(run("alpha", GONE)))
                .isInstanceOf(FileAlreadyExistsException.class)
                .hasMessageContaining("process " + first.pid());
        directory.remove(run("alpha", GONE));

        assertThat(directory.running()).containsExactly(first);
    }

    @Test
    void namesAreEscapedInFileNames() throws IOException {
        RunDirectory directory = new RunDirectory(folder);
        RunFile run = run("../a/b:7", ProcessHandle.current().pid());

        directory.write(run);

        assertThat(directory.fileOf(run.name()).getParent()).isEqualTo(folder);
        assertThat(directory.running()).containsExactly(run);
    }

    @Test
    void otherFilesAreIgnored() throws IOException {
        Files.writeString(folder.resolve("broken.json"), "{\"name\":");
        Files.writeString(folder.resolve("other.json"), "[1]");

        assertThat(new RunDirectory(folder).running()).isEmpty();
    }

    @Test
    void theOptionOverridesTheEnvironment() {
        Map<String, String> environment = Map.of("MURMURATION_RUN", "/run/mine", "XDG_RUNTIME_DIR", folder.toString());

        assertThat(RunDirectory.find(Path.of("here"), environment).folder()).isEqualTo(Path.of("here"));
        assertThat(RunDirectory.find(null, environment).folder()).isEqualTo(Path.of("/run/mine"));
        assertThat(RunDirectory.find(null, Map.of("XDG_RUNTIME_DIR", folder.toString()))
                        .folder())
                .isEqualTo(folder.resolve("murmuration"));
        assertThat(RunDirectory.find(null, Map.of()).folder().getFileName())
                .hasToString("murmuration-" + System.getProperty("user.name"));
    }
}
