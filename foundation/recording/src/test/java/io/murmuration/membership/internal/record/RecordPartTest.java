package io.murmuration.membership.internal.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RecordPartTest {

    private static final long SECOND = 1_000_000_000;
    private static final RecordHead.Core CORE = new RecordHead.Core(RecordHead.Kind.MEMBERSHIP, "membership", "alpha");

    @TempDir
    Path folder;

    private RecordFolder records;
    private CoreRecord core;
    private long nanos;

    @BeforeEach
    void create() {
        records = RecordFolder.written(folder, 8 * 1_000, new RecordClock(() -> 4_711_000_000L + nanos, () -> nanos));
        core = new CoreRecord(() -> records, CORE, out -> out.text("state"));
    }

    private void steps(int from, int to) {
        for (int i = from; i < to; i++) {
            nanos = i * SECOND / 10;
            RecordOutput out = core.step(i % 100, nanos);
            assertThat(out).isNotNull();
            out.number(i);
        }
    }

    private static List<Long> read(RecordPart part) {
        List<Long> steps = new ArrayList<>();
        assertThat(part.content().text()).isEqualTo("state");
        while (part.content().hasMore()) {
            part.content().octet();
            part.content().signed();
            steps.add(part.content().number());
        }
        return steps;
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.sorted().toList();
        }
    }

    private long bytes() throws IOException {
        long bytes = 0;
        for (Path file : files()) {
            bytes += Files.size(file);
        }
        return bytes;
    }

    @Test
    void aPartHasTheStepsThatWereWritten() throws IOException {
        steps(0, 25);
        core.close();

        RecordPart part = RecordPart.read(files().get(0));
        assertThat(part.problem()).isEmpty();
        assertThat(part.head().core()).isEqualTo(CORE);
        assertThat(part.head().wallMillis()).isEqualTo(4_711);
        assertThat(read(part)).hasSize(25).last().isEqualTo(24L);
    }

    @Test
    void aKilledProcessLosesTheLastSecondAtMost() throws IOException {
        steps(0, 25);

        assertThat(read(RecordPart.read(files().get(0)))).hasSizeGreaterThanOrEqualTo(25 - 10);
    }

    @Test
    @Tag("slow")
    void theRingIsBoundedAndKeepsIncidents() throws IOException {
        steps(0, 1_000);
        core.incident();
        steps(1_000, 20_000);
        core.close();

        assertThat(files()).hasSize(4);
        assertThat(files().get(0).toString()).endsWith(".incident.rec");
        assertThat(files().get(1).toString()).endsWith(".incident.rec");
        assertThat(read(RecordPart.read(files().get(1)))).contains(999L);
        for (int i = 0; i < 300; i++) {
            nanos = 0;
            core = new CoreRecord(() -> records, CORE, out -> out.text("state"));
            steps(0, 1_000);
            core.incident();
            core.close();
        }
        assertThat(files()).hasSizeLessThanOrEqualTo(RecordFolder.MAX_FILES);
        assertThat(bytes()).isLessThanOrEqualTo(8_000);
    }

    @Test
    void aPartIsFoundAfterItWasRenamed() throws IOException {
        steps(0, 25);
        Path before = files().get(0);
        core.incident();
        core.close();

        assertThat(before).doesNotExist();
        assertThat(read(RecordPart.read(before))).hasSize(25);
    }

    @Test
    void whatIsBeforeADamageIsRead() throws IOException {
        steps(0, 45);
        core.close();
        Path file = files().get(0);
        byte[] whole = Files.readAllBytes(file);

        for (int length = 0; length < whole.length; length++) {
            Files.write(file, Arrays.copyOf(whole, length));
            expectReadableOrRefused(file, false);
            byte[] flipped = whole.clone();
            flipped[length] ^= 0x10;
            Files.write(file, flipped);
            expectReadableOrRefused(file, true);
        }
        Files.write(file, Arrays.copyOf(whole, whole.length - 1));
        RecordPart cut = RecordPart.read(file);
        assertThat(cut.problem()).contains("ends within a block");
        assertThat(read(cut)).isNotEmpty();
    }

    private static void expectReadableOrRefused(Path file, boolean damaged) throws IOException {
        try {
            RecordPart part = RecordPart.read(file);
            assertThat(part.problem().isEmpty() && damaged).isFalse();
            read(part);
        } catch (BadRecordException refused) {
            assertThat(refused).hasMessageContaining("it ");
        }
    }

    @Test
    void foreignAndNewerFilesAreRefused() throws IOException {
        Path foreign = Files.writeString(folder.resolve("foreign.rec"), "name = alpha\n".repeat(10));
        Path newer = Files.write(folder.resolve("newer.rec"), new byte[] {'M', 'U', 'R', 'M', 'R', 'E', 'C', 9, 1, 2});

        assertThatThrownBy(() -> RecordPart.read(foreign)).hasMessage("it is no record of a node");
        assertThatThrownBy(() -> RecordPart.read(newer))
                .hasMessageContaining("format 9")
                .hasMessageContaining("release");
    }

    @Test
    void aFolderThatCannotBeWrittenDoesNotMatterToTheNode() throws IOException {
        Path file = Files.writeString(folder.resolve("file"), "");
        RecordFolder impossible =
                RecordFolder.written(file.resolve("record"), 8_000, new RecordClock(() -> 0, () -> 0));
        core = new CoreRecord(() -> impossible, CORE, out -> out.text("state"));

        for (int i = 0; i < 100; i++) {
            core.step(1, i * SECOND);
        }

        assertThat(impossible.dropped()).isPositive();
    }
}
