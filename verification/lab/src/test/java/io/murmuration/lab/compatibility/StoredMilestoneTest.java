package io.murmuration.lab.compatibility;

import static io.murmuration.lab.compatibility.MilestoneData.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.config.ConfigService;
import io.murmuration.config.rollout.Rollout;
import io.murmuration.consensus.Backup;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.JobRun;
import io.murmuration.consensus.JobStatus;
import io.murmuration.consensus.Murmuration;
import io.murmuration.consensus.Queue;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.QueueCounts;
import io.murmuration.consensus.machine.QuietTimes;
import io.murmuration.security.Passwords;
import io.murmuration.services.Services;
import io.murmuration.services.api.Health;
import io.murmuration.services.api.ServiceInstance;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the milestones have stored opens whole: their data directories, and their backups. */
@Tag("real-time")
@Tag("slow")
class StoredMilestoneTest {

    @TempDir
    private Path folder;

    /** Stands for the linked site, which does not answer. */
    private ServerSocket west;

    @BeforeEach
    void listenAsWest() throws IOException {
        west = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    }

    @AfterEach
    void closeWest() throws IOException {
        west.close();
    }

    @ParameterizedTest(name = "milestone {0}, {1}")
    @CsvSource({"2, data", "3, data", "3, stopped", "4, data", "4, stopped"})
    void aDataDirectoryOpensWhole(int milestone, String directory) throws Exception {
        unpack(milestone);
        try (Murmuration node = open(milestone, folder.resolve(directory))) {
            Queue mail = node.coordination().queue("mail");
            assertThat(get(mail.counts())).isEqualTo(new QueueCounts("mail", 2, 1, 1, 1, 1));
            // This comes first: the claimed item is ready again when its session has expired.
            take(mail, List.of("urgent", "ready"));
            if (milestone >= 3) {
                ThirdMilestone.checkReopened(node, folder);
            }
            checkAll(node, mail);
            if (milestone >= 4) {
                FourthMilestone.checkReopened(node);
            }
        }
    }

    /** Sessions have ended in a restored cluster, so the claimed item is ready again. */
    @ParameterizedTest(name = "milestone {0}")
    @ValueSource(ints = {2, 3, 4})
    void aBackupIsRestoredWhole(int milestone) throws Exception {
        unpack(milestone);
        Path restored = Files.createDirectory(folder.resolve("restored"));
        Backup.restore(folder.resolve("backup"), restored);
        try (Murmuration node = open(milestone, restored)) {
            Queue mail = node.coordination().queue("mail");
            assertThat(get(mail.counts())).isEqualTo(new QueueCounts("mail", 3, 1, 0, 1, 0));
            QuietTimes waited = get(node.coordination().admin().endQuietTimes());
            if (milestone >= 4) {
                assertThat(List.of(waited.locks(), waited.zookeeper())).allMatch(millis -> millis > 3_000_000);
            }
            if (milestone >= 3) {
                ThirdMilestone.checkRestored(node);
            }
            take(mail, List.of("claimed", "urgent", "ready"));
            checkAll(node, mail);
            if (milestone >= 4) {
                FourthMilestone.checkRestored(node);
            }
        }
    }

    @Test
    void aTransientClusterContinuesFromTheBackupsOfMilestone4() throws Exception {
        unpack(4);
        try (Murmuration node =
                MilestoneData.openTransient(folder.resolve("transient"), folder.resolve("backups"), link())) {
            FourthMilestone.checkContinued(node);
        }
    }

    private void unpack(int milestone) throws IOException {
        InputStream packed =
                StoredMilestoneTest.class.getResourceAsStream("/compatibility/milestone-" + milestone + ".zip");
        try (ZipInputStream zip = new ZipInputStream(Objects.requireNonNull(packed))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path file = folder.resolve(entry.getName());
                Files.createDirectories(file.resolveSibling("."));
                Files.copy(zip, file);
            }
        }
    }

    private Murmuration open(int milestone, Path data) throws InterruptedException {
        return MilestoneData.open(data, milestone >= 4 ? link() : Map.of());
    }

    private Map<String, Object> link() {
        return FourthMilestone.link("127.0.0.1:" + west.getLocalPort());
    }

    private static void take(Queue mail, List<String> items) throws Exception {
        for (String item : items) {
            assertThat(mail.poll(Duration.ofMinutes(1)).orElseThrow().text()).isEqualTo(item);
        }
    }

    private static void checkAll(Murmuration node, Queue mail) throws Exception {
        assertThat(get(mail.deadItems(9))).singleElement().satisfies(dead -> {
            assertThat(dead.content()).isEqualTo(Bytes.of("dead"));
            assertThat(dead.deliveries()).isEqualTo(1);
        });
        assertThat(get(node.coordination().latch("imported", 3).left())).isEqualTo(2);
        checkJob(node.coordination());
        checkRollout(ConfigService.get(node.system()));
        assertThat(get(Services.get(node.system()).list("billing")))
                .singleElement()
                .returns("10.0.0.1", ServiceInstance::address)
                .returns(Health.WARNING, ServiceInstance::health)
                .satisfies(one -> assertThat(one.metadata()).containsEntry("zone", "b"));
        assertThat(get(node.coordination().users().roles()))
                .filteredOn(role -> !role.name().equals("root")) // of etcd's port
                .singleElement()
                .satisfies(role -> assertThat(role.name()).isEqualTo("clerk"));
        assertThat(Passwords.fits(
                        "correct horse".toCharArray(),
                        get(node.coordination().users().passwordHash("ann"))))
                .isTrue();
    }

    private static void checkJob(Coordination coordination) throws Exception {
        Instant finished = get(coordination.jobs()).stream()
                .filter(job -> job.name().equals("report"))
                .findFirst()
                .flatMap(JobStatus::finished)
                .orElseThrow();
        CompletableFuture<JobRun> next = new CompletableFuture<>();
        Coordination.Leading job = coordination.every("report", Duration.ofMillis(100), next::complete);
        assertThat(get(next).tick()).isAfter(finished);
        job.close();
    }

    private static void checkRollout(ConfigService config) {
        Rollout rollout = get(config.rollouts().list()).get(0);
        assertThat(rollout.name()).isEqualTo("rates");
        assertThat(rollout.documents().get(0).content()).isEqualTo(Bytes.of("eur = 2"));
        assertThat(config.rollouts().reached(rollout)).containsExactly("alpha");
        assertThat(get(config.rollouts().promote("rates", "ann")).versions()).hasSize(1);
    }
}
