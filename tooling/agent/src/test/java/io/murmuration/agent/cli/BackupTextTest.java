package io.murmuration.agent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.Backup;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class BackupTextTest {

    @Test
    void aCheckAndARestoreNameOutdatedAndMissingGroups() {
        Backup.Summary summary = new Backup.Summary(
                new Backup.Head(1, "a", Instant.EPOCH, false, List.of("counter", "memo")),
                List.of(new Backup.Group("store", 1, 1, 1), new Backup.Group("counter", 1, 1, 1)),
                1,
                "");

        assertThat(List.of(BackupText.of(summary), BackupText.of(new Backup.Restored(summary, 2, 2))))
                .allSatisfy(lines -> assertThat(lines)
                        .contains(
                                "group counter may be outdated: no leader has confirmed it",
                                "group memo is missing: the node had no state of it")
                        .noneMatch(line -> line.contains("no majority")));
    }
}
