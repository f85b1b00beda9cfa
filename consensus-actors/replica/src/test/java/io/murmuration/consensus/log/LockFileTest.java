package io.murmuration.consensus.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@EnabledOnOs(OS.LINUX)
@Tag("process")
class LockFileTest {

    private static final String LOCK = "lock";

    @TempDir
    private Path folder;

    /** Takes the lock, reads the file as an archive does, and waits until its input ends. */
    static final class Holder {

        private Holder() {}

        public static void main(String[] arguments) throws IOException {
            Path directory = Path.of(arguments[0]);
            try (RealDisk disk = new RealDisk(directory)) {
                boolean locked = disk.lock(LOCK);
                disk.holdAs(7);
                Files.readAllBytes(directory.resolve(LOCK));
                try (OutputStream parent = new FileOutputStream(FileDescriptor.out)) {
                    parent.write(locked ? 1 : 0);
                }
                System.in.readAllBytes();
            }
        }
    }

    private static boolean isFree(Path directory) throws IOException {
        try (RealDisk disk = new RealDisk(directory)) {
            return disk.lock(LOCK);
        }
    }

    /** The thread that renews the lock looks later than that. */
    private static void passTwentyMillis() {
        long end = System.nanoTime() + 20_000_000;
        while (end - System.nanoTime() > 0) {
            Thread.onSpinWait();
        }
    }

    private Process holder(String... before) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(before);
        builder.command()
                .addAll(List.of(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        Holder.class.getName(),
                        folder.toString()));
        return builder.start();
    }

    @Test
    @Tag("process")
    void aProcessInAnotherContainerThatHasReadItsLockFileStillHoldsTheLock() throws Exception {
        Process holder = holder("env", "unshare", "--pid", "--fork", "--mount-proc");
        try {
            int answer = holder.getInputStream().read();
            assumeTrue(answer >= 0, "this user cannot make a namespace for pids");
            assertThat(answer).isEqualTo(1);

            assertThat(isFree(folder)).isFalse();
        } finally {
            holder.descendants().forEach(ProcessHandle::destroyForcibly);
            holder.waitFor();
        }

        try (RealDisk next = new RealDisk(folder)) {
            assertThat(next.lock(LOCK)).isTrue();
            assertThat(next.holdAs(8)).isEqualTo(7);
        }
    }

    @Test
    @Tag("real-time")
    @Timeout(60)
    void aHolderThatFindsTheNoteOfAnotherWritesNoMore() throws IOException {
        String note = "\npid 1\nin another container\n";
        try (RealDisk disk = new RealDisk(folder);
                Disk.File file = disk.create("log", 1)) {
            assertThat(disk.lock(LOCK)).isTrue();
            Files.writeString(folder.resolve(LOCK), note);

            passTwentyMillis();

            assertThatThrownBy(() -> file.writeDurably(0, ByteBuffer.allocate(1)))
                    .hasMessageContaining("another process has taken");
            assertThatThrownBy(() -> disk.delete("log")).hasMessageContaining("another process has taken");
        }
        assertThat(folder.resolve(LOCK)).hasContent(note);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("real-time")
    @Timeout(10)
    void aHolderWhoseFileIsDeletedOrReplacedWritesNoMore(boolean isReplaced) throws IOException {
        try (RealDisk disk = new RealDisk(folder);
                Disk.File file = disk.create("log", 1)) {
            assertThat(disk.lock(LOCK)).isTrue();
            if (isReplaced) {
                Files.move(
                        Files.createFile(folder.resolve("new")), folder.resolve(LOCK), StandardCopyOption.ATOMIC_MOVE);
            } else {
                Files.delete(folder.resolve(LOCK));
            }

            passTwentyMillis();

            assertThatThrownBy(() -> file.writeDurably(0, ByteBuffer.allocate(1)))
                    .hasMessageContaining("the file was deleted");
        }
        assertThat(isFree(folder)).isTrue();
    }

    @Test
    @Tag("process")
    void aProcessThatHasReadItsLockFileHoldsTheLockUntilItEnds() throws IOException, InterruptedException {
        Path copy = Files.createDirectory(folder.resolve("copy"));
        Process holder = holder();
        try {
            assertThat(holder.getInputStream().read()).isEqualTo(1);
            Files.copy(folder.resolve(LOCK), copy.resolve(LOCK));

            assertThat(isFree(folder)).isFalse();
            assertThat(LogInspection.isInUse(new RealDisk(folder))).isTrue();
            assertThat(isFree(copy)).as("a copy").isTrue();
        } finally {
            holder.destroyForcibly().waitFor();
        }

        try (RealDisk next = new RealDisk(folder)) {
            assertThat(next.lock(LOCK)).isTrue();
            assertThat(next.holdAs(8)).isEqualTo(7);
        }
    }

    @Test
    void aNoteWithThePidOfThisProcessOrADamagedOneRefusesNobody() throws IOException {
        for (String note : new String[] {
            "\npid " + ProcessHandle.current().pid() + "\n", "\npid 99999999999999999999\n", "x".repeat(1_000)
        }) {
            Files.writeString(folder.resolve(LOCK), note);

            assertThat(isFree(folder)).as(note).isTrue();
        }
    }

    @Test
    void anInterruptedThreadTakesTheLockAndNotesItsPid() throws IOException {
        try (RealDisk disk = new RealDisk(folder)) {
            Thread.currentThread().interrupt();
            try {
                assertThat(disk.lock(LOCK)).isTrue();
            } finally {
                assertThat(Thread.interrupted()).isTrue();
            }

            assertThat(folder.resolve(LOCK))
                    .content()
                    .contains("pid " + ProcessHandle.current().pid());
        }
    }
}
