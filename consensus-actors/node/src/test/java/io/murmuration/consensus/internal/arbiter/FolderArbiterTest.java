package io.murmuration.consensus.internal.arbiter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.murmuration.consensus.log.FileErrors;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What only the folder does. The lab has the contract of all arbiters. */
class FolderArbiterTest {

    private static final byte[] ONE = {1};
    private static final int SWAPS = 500;

    @TempDir
    Path folder;

    private String[] namesIn(String subfolder) {
        return folder.resolve(subfolder).toFile().list();
    }

    @Test
    void aSwapDeletesTheTextsOfCrashedWritersButNoneThatMayStillWin() throws IOException {
        Arbiter arbiter = new FolderArbiter(folder);
        String first = arbiter.swap("r", null, ONE).orElseThrow();
        String next = "text.3-" + UUID.randomUUID();
        Files.createFile(folder.resolve("r@record/text.2-" + UUID.randomUUID()));
        Files.createFile(folder.resolve("r@record/" + next));

        String second = arbiter.swap("r", first, ONE).orElseThrow();

        assertThat(namesIn("r@record")).containsExactlyInAnyOrder("head." + second, "text." + second, next);
    }

    @Test
    void oldLeftoversOfTheSameClusterAreDeleted() throws IOException {
        String foreign = "bank." + UUID.randomUUID() + ".tmp";
        Path prepared = Files.createDirectory(folder.resolve("shop." + UUID.randomUUID() + "@new"));
        Files.createFile(prepared.resolve("text.1"));
        Files.createFile(folder.resolve("shop." + UUID.randomUUID() + ".tmp"));
        Files.createFile(folder.resolve(foreign));
        Files.createFile(folder.resolve("shop.1.backup"));
        for (File each : folder.toFile().listFiles()) {
            Files.setLastModifiedTime(each.toPath(), FileTime.fromMillis(0));
        }

        new FolderArbiter(folder).put("shop.2.backup", out -> out.write(1));
        new FolderArbiter(folder).swap("shop.r", null, ONE);

        assertThat(namesIn("")).containsExactlyInAnyOrder(foreign, "shop.1.backup", "shop.2.backup", "shop.r@record");
    }

    @Test
    void aRecordWithoutItsHeadIsDamagedAndNotMissing() throws IOException {
        Arbiter arbiter = new FolderArbiter(folder);
        Files.delete(
                folder.resolve("r@record/head." + arbiter.swap("r", null, ONE).orElseThrow()));

        assertThatIOException().isThrownBy(() -> arbiter.read("r")).withMessageContaining("is damaged");
        assertThat(arbiter.swap("r", null, ONE)).isEmpty();
    }

    @Test
    void aLinkToAFolderThatIsNotMountedIsAFailure() throws IOException {
        Arbiter arbiter = new FolderArbiter(Files.createSymbolicLink(folder.resolve("link"), folder.resolve("none")));

        assertThatIOException().isThrownBy(() -> arbiter.read("r")).withMessageContaining("mount it");
    }

    @Test
    void aFullDiskIsRecognizedAndKeepsNoPartOfTheFile() {
        assertThatIOException()
                .isThrownBy(() -> new FolderArbiter(folder).put("f", out -> {
                    out.write(new byte[1 << 20]);
                    throw new IOException("No space left on device");
                }))
                .matches(FileErrors::isFull)
                .withMessageContaining("give it more space");
        assertThat(namesIn("")).isEmpty();
    }

    @Test
    @Tag("real-time")
    void aReaderThatRacesWithSwapsAlwaysFindsTheRecord() throws Exception {
        Arbiter arbiter = new FolderArbiter(folder);
        String first = arbiter.swap("r", null, ONE).orElseThrow();
        FutureTask<String> writer = new FutureTask<>(() -> {
            String version = first;
            for (int swap = 0; swap < SWAPS; swap++) {
                version = arbiter.swap("r", version, ONE).orElseThrow();
            }
            return version;
        });
        new Thread(writer).start();

        while (!writer.isDone()) {
            assertThat(arbiter.read("r").orElseThrow().bytes()).isEqualTo(ONE);
        }
        assertThat(arbiter.read("r").orElseThrow().version()).isEqualTo(writer.get());
    }
}
