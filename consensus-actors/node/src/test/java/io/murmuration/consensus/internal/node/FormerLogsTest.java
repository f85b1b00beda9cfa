package io.murmuration.consensus.internal.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.consensus.bootstrap.GenerationNote;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.internal.backup.FormerGroups;
import io.murmuration.consensus.internal.backup.ReadLogs;
import io.murmuration.consensus.log.LogSettings;
import io.murmuration.consensus.log.NodeDirectory;
import io.murmuration.consensus.log.ReplicaIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class FormerLogsTest {

    private static final long CLUSTER = 7;

    private final ReadLogs read = new ReadLogs();

    private static FormerLogs withThreeGroups(NodeDirectory directory) {
        GroupLogs logs = new GroupLogs(directory, LogSettings.DEFAULT);
        for (String group : List.of("a", "b", "c")) {
            logs.found(
                            group,
                            new ReplicaIdentity(CLUSTER, 1),
                            new long[] {1},
                            List.of(new ReplicaAddress(1, "n1", "127.0.0.1:1")))
                    .close();
        }
        directory.found(CLUSTER, 1);
        return new FormerLogs(logs, CLUSTER);
    }

    private String names() {
        return String.join("", read.all().stream().map(FormerGroups.Copy::name).toList());
    }

    @ParameterizedTest
    @ValueSource(strings = {"crashed", "stopped", "set aside"})
    void aClaimFindsNoLogsInADirectoryThatAnOperatorHasReset(String end, @TempDir Path folder) throws IOException {
        GenerationNote note = new GenerationNote(GenerationNote.Kind.RECORDED, 1, 1, 2, CLUSTER, "");
        try (NodeDirectory directory = NodeDirectory.open(folder)) {
            withThreeGroups(directory);
            directory.setAside("a test");
            withThreeGroups(directory);
            directory.note(note);
            if (!end.equals("crashed")) {
                directory.setAside("a claim");
            }
            if (end.equals("stopped")) {
                directory.discard();
            }
        }

        assertThat(NodeDirectory.reset(folder, true)).contains("was reset");
        assertThat(NodeDirectory.reset(folder, true)).contains("nothing to reset");

        try (NodeDirectory directory = NodeDirectory.open(folder)) {
            assertThat(new FormerLogs(new GroupLogs(directory, LogSettings.DEFAULT), CLUSTER).addTo(read))
                    .isEmpty();
        }
        assertThat(names()).isEmpty();
    }

    /** A link to itself fails each call, as a bad sector does. */
    @ParameterizedTest
    @CsvSource({
        "groups, '', abc", "groups/b, ac, acb", "groups/b/identity, ac, acb",
        "aside-1, '', abc", "aside-1/groups, '', abc", "aside-1/groups/b, ac, acb"
    })
    void anErrorIsReportedAndCostsNoOtherLog(String name, String before, String after, @TempDir Path folder)
            throws IOException {
        try (NodeDirectory directory = NodeDirectory.open(folder.resolve("data"))) {
            FormerLogs logs = withThreeGroups(directory);
            if (name.startsWith("aside")) {
                directory.setAside("a test");
            }
            Path failing = folder.resolve("data").resolve(name);
            Path kept = Files.move(failing, folder.resolve("kept"));
            Files.createSymbolicLink(failing, failing);

            assertThat(logs.addTo(read)).contains(name);
            assertThat(names()).isEqualTo(before);

            Files.delete(failing);
            Files.move(kept, failing);

            assertThat(logs.addTo(read)).isEmpty();
            assertThat(names()).isEqualTo(after);
        }
    }

    @Test
    void anErrorInTheSwapOfTheFilesIsNotTakenForAMissingFolder(@TempDir Path folder) throws IOException {
        try (NodeDirectory directory = NodeDirectory.open(folder.resolve("data"))) {
            withThreeGroups(directory);
            directory.successorDisk("a").close();
            Path failing = folder.resolve("data/aside-1/next/groups");
            Files.move(failing, folder.resolve("kept"));
            Files.createSymbolicLink(failing, failing);

            assertThatThrownBy(() -> directory.replace(CLUSTER + 1, 1)).hasMessageContaining("next/groups");
            assertThat(directory.isHalfReplaced()).isTrue();
        }
    }

    @Test
    @Tag("slow")
    void aReadThatHangsHoldsUpNoOtherLog() {
        try (NodeDirectory directory = NodeDirectory.inMemory("n1")) {
            FormerLogs logs = withThreeGroups(directory);
            FormerLogs impatient = new FormerLogs(new GroupLogs(directory, LogSettings.DEFAULT), CLUSTER, 3);
            FormerGroups own = new FormerGroups();
            synchronized (directory.logDisk("b")) {
                assertThat(impatient.addTo(read)).contains("groups/b: the disk has not answered");
                impatient.offerTo(own, any -> false);
            }

            assertThat(own.all()).extracting(FormerGroups.Copy::name).containsExactly("a", "c");
            assertThat(logs.addTo(read)).isEmpty();
            assertThat(names()).isEqualTo("acb");
        }
    }
}
