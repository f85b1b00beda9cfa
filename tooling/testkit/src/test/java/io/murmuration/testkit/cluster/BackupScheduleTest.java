package io.murmuration.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.Backup;
import io.murmuration.consensus.CoordinationEvent;
import io.murmuration.consensus.CoordinationEvent.BackedUp;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
@Tag("faults")
class BackupScheduleTest {

    @TempDir
    Path folder;

    private Cluster start() {
        String schedule = "murmuration.consensus.backup { every = 10 minutes, keep = 3, dir = \"" + folder + "\" }";
        return Cluster.start(new ClusterSettings(3, 1, schedule));
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.sorted().toList();
        }
    }

    private static List<BackedUp> listen(Cluster cluster) {
        List<BackedUp> events = new CopyOnWriteArrayList<>();
        for (Node node : cluster.nodes()) {
            node.coordination()
                    .listen(
                            (CoordinationEvent event) -> {
                                if (event instanceof BackedUp saved) {
                                    events.add(saved);
                                }
                            },
                            Runnable::run);
        }
        return events;
    }

    @Test
    void theLeaderWritesBackupsAndItsSuccessorContinues() throws IOException {
        try (Cluster cluster = start()) {
            List<BackedUp> events = listen(cluster);
            cluster.await(cluster.leader().coordination().kv().put("a", "1"));
            Files.writeString(folder.resolve("notes.txt"), "not ours");

            cluster.time().advance(Duration.ofMinutes(25));
            assertThat(events).hasSize(3).allMatch(saved -> saved.problem().isEmpty());
            cluster.faults().crash(cluster.leader());
            cluster.leader();
            cluster.time().advance(Duration.ofMinutes(9));
            assertThat(events).hasSize(3);
            cluster.time().advance(Duration.ofMinutes(2));

            assertThat(events).hasSize(4);
            assertThat(files())
                    .hasSize(4)
                    .contains(folder.resolve("notes.txt"), Path.of(events.get(3).file()));
            try (InputStream in = Files.newInputStream(Path.of(events.get(3).file()))) {
                assertThat(Backup.verify(in).head().current()).isTrue();
            }
        }
    }

    @Test
    void aFolderThatCannotBeWrittenIsReportedAndTriedAgain() throws IOException {
        Path file = folder.resolve("taken");
        Files.writeString(file, "a file where the folder should be");
        folder = file;
        try (Cluster cluster = start()) {
            List<BackedUp> events = listen(cluster);
            cluster.time().advance(Duration.ofSeconds(90));
            assertThat(events).isNotEmpty().noneMatch(saved -> saved.problem().isEmpty());

            Files.delete(file);
            cluster.time().advance(Duration.ofMinutes(2));

            assertThat(events.get(events.size() - 1).problem()).isEmpty();
        }
    }
}
