package io.murmuration.consensus.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.murmuration.consensus.CoordinationSettings;
import io.murmuration.consensus.bootstrap.GenerationNote;
import io.murmuration.consensus.bootstrap.Standing;
import io.murmuration.consensus.internal.arbiter.FolderArbiter;
import io.murmuration.consensus.log.NodeDirectory;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which directory a transient node takes if it names none. */
@Tag("real-time")
class LocalEnvironmentTest {

    private static final Standing REPLICA = new Standing.Initialised(7, 9);

    private final String cluster = UUID.randomUUID().toString();
    private final Set<String> opened = new HashSet<>();

    @TempDir
    private Path arbiter;

    @AfterEach
    void deleteDirectories() throws IOException {
        for (String place : opened) {
            try (Stream<Path> all = Files.walk(Path.of(place))) {
                all.sorted(Comparator.reverseOrder()).map(Path::toFile).forEach(File::delete);
            }
        }
    }

    private NodeDirectory open(int port, Path folder) {
        Config config =
                ConfigFactory.parseString("""
                        akka.actor.provider = local
                        murmuration.membership { cluster-name = "%s", bind.port = %d }
                        murmuration.consensus { transient = on, arbiter.url = "%s" }
                        """.formatted(cluster, port, folder)).withFallback(ConfigFactory.load());
        ActorTestKit kit = ActorTestKit.create(config);
        try {
            NodeDirectory directory = new LocalEnvironment(kit.system(), CoordinationSettings.from(config)).directory();
            opened.add(directory.place());
            return directory;
        } finally {
            kit.shutdownTestKit();
        }
    }

    private void leaveReplica(NodeDirectory directory, long replica, long writtenMillis) {
        directory.found(7, replica);
        int place = new FolderArbiter(arbiter).toString().hashCode();
        directory.note(new GenerationNote(GenerationNote.Kind.RECORDED, place, 1, 1, 7, ""));
        directory.logDisk("store");
        for (String folder : List.of("groups/store", "groups")) {
            assertThat(Path.of(directory.place(), folder).toFile().setLastModified(writtenMillis))
                    .isTrue();
        }
    }

    @Test
    void ofTwoReplicasThatAreLeftItTakesTheOneThatWasWrittenLast() {
        try (NodeDirectory first = open(7101, arbiter);
                NodeDirectory survivor = open(7102, arbiter)) {
            leaveReplica(first, 8, 1_000);
            leaveReplica(survivor, 9, 2_000);
        }

        try (NodeDirectory next = open(7101, arbiter)) {
            assertThat(next.standing()).isEqualTo(REPLICA);
        }
    }

    @Test
    void aNamelessNodeAtANewAddressTakesTheReplicaThatACrashHasLeftUnderItsArbiter() {
        try (NodeDirectory crashed = open(7101, arbiter)) {
            leaveReplica(crashed, 9, 1_000);
        }

        try (NodeDirectory ofAnotherArbiter = open(7102, arbiter.resolve("other"));
                NodeDirectory moved = open(7103, arbiter);
                NodeDirectory atTheFormerAddress = open(7101, arbiter)) {
            assertThat(ofAnotherArbiter.standing()).isInstanceOf(Standing.Empty.class);
            assertThat(moved.standing()).isEqualTo(REPLICA);
            assertThat(atTheFormerAddress.standing()).isInstanceOf(Standing.Empty.class);
        }
    }
}
