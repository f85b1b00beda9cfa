package io.murmuration.lab.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.config.ConfigService;
import io.murmuration.config.rollout.Target;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.Delivery;
import io.murmuration.consensus.GroupAdmin;
import io.murmuration.consensus.Murmuration;
import io.murmuration.consensus.Queue;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.ConfigEdit;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Permission;
import io.murmuration.consensus.api.QueueItem;
import io.murmuration.services.Services;
import io.murmuration.services.api.Health;
import io.murmuration.services.api.ServiceDefinition;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Writes what a release stores: queues, jobs, latches, a staged rollout, services, users and {@link
 * ThirdMilestone all that came with milestone 3}. {@link StoredMilestoneTest} opens it with all
 * later releases. The normal build does not run this: it is run once for each milestone, with its
 * sources and {@code -Dmurmuration.stored=FILE}. The file has
 *
 * <ul>
 *   <li>{@code data}, the directory that a crash leaves, with everything in its log;
 *   <li>{@code stopped}, the same after a restart and an orderly stop, with all in a snapshot;
 *   <li>{@code backup}.
 * </ul>
 */
class MilestoneData {

    private static final Duration DAY = Duration.ofHours(24);

    /** Starts the only node of a cluster, with its data in {@code directory}. */
    static Murmuration start(Path directory) {
        return start(directory, Map.of());
    }

    private static Murmuration start(Path directory, Map<String, Object> more) {
        Map<String, Object> settings = new HashMap<>(more);
        settings.put("murmuration.membership.name", "alpha");
        settings.put("murmuration.membership.bind.port", 0);
        settings.put("murmuration.etcd.bind.port", 0);
        settings.put("murmuration.consensus.data-dir", directory.toString());
        settings.put("murmuration.consensus.expect", 1);
        settings.put("murmuration.consensus.raft.segment-size", "1 MiB");
        settings.put("murmuration.consensus.client.session-ttl", "24 h");
        return Murmuration.start(settings);
    }

    static <T> T get(CompletionStage<T> stage) {
        return stage.toCompletableFuture().orTimeout(60, TimeUnit.SECONDS).join();
    }

    @Test
    void write(@TempDir Path data, @TempDir Path folder) throws Exception {
        String name = System.getProperty("murmuration.stored", "");
        assertThat(name).as("-Dmurmuration.stored, the file to write").isNotEmpty();
        try (Murmuration node = start(data)) {
            node.awaitCluster(Duration.ofMinutes(1));
            Coordination coordination = node.coordination();
            fill(coordination.queue("mail"));
            runJob(coordination);
            get(coordination.latch("imported", 3).countDown());
            releaseRates(ConfigService.get(node.system()));
            Services services = Services.get(node.system());
            get(services.registerExternal(
                    ServiceDefinition.of("billing", 9001)
                            .as("one")
                            .at("10.0.0.1")
                            .with("zone", "b"),
                    Health.WARNING,
                    0));
            get(coordination
                    .users()
                    .allow("clerk", List.of(new Permission(KeyRange.prefix(Bytes.of("/shop/")), true, false))));
            get(coordination.users().grant("ann", "clerk"));
            get(coordination.users().setPassword("ann", "correct horse".toCharArray()));
            ThirdMilestone.write(node, folder);
            Path backup = folder.resolve("backup");
            try (OutputStream out = Files.newOutputStream(backup)) {
                get(coordination.backup()).writeTo(out);
            }
            // The node still runs: these are the files that a crash leaves.
            copy(data, folder.resolve("data"));
        }
        copy(folder.resolve("data"), folder.resolve("stopped"));
        takeSnapshots(folder.resolve("stopped"));
        pack(folder, Path.of(name));
    }

    private static void takeSnapshots(Path data) throws InterruptedException {
        Map<String, Object> always =
                Map.of("murmuration.consensus.raft.snapshot-entries", 1, "murmuration.consensus.raft.kept-entries", 0);
        try (Murmuration node = start(data, always)) {
            node.awaitCluster(Duration.ofMinutes(1));
            for (GroupAdmin group : List.of(
                    node.coordination().admin(), ThirdMilestone.diary(node).admin())) {
                long applied = get(group.status()).appliedIndex();
                Awaitility.await()
                        .atMost(Duration.ofMinutes(1))
                        .until(() -> get(group.status()).firstIndex() >= applied);
            }
        }
    }

    /** Leaves one item in each state: ready, delayed, claimed and dead. */
    private static void fill(Queue queue) throws InterruptedException {
        get(queue.put(QueueItem.of("dead")));
        Queue once = queue.withDeliveries(1).withClaim(DAY);
        get(once.poll(Duration.ofMinutes(1)).orElseThrow().retryAfter(Duration.ZERO));
        get(queue.put(QueueItem.of("claimed").withPriority(9)));
        Delivery claimed = queue.withClaim(DAY).poll(Duration.ofMinutes(1)).orElseThrow();
        assertThat(claimed.text()).isEqualTo("claimed");
        get(queue.put(QueueItem.of("ready"), QueueItem.of("urgent").withPriority(5)));
        get(queue.put(QueueItem.of("delayed").delayedBy(Duration.ofDays(366))));
    }

    private static void runJob(Coordination coordination) throws InterruptedException {
        CountDownLatch runs = new CountDownLatch(2);
        Coordination.Leading job = coordination.every("report", Duration.ofMillis(100), run -> runs.countDown());
        assertThat(runs.await(60, TimeUnit.SECONDS)).isTrue();
        job.close();
    }

    private static void releaseRates(ConfigService config) {
        get(config.publish(ConfigEdit.set("rates", "eur = 1")));
        get(config.rollouts().start(Target.nodes("alpha"), "ann", List.of(ConfigEdit.set("rates", "eur = 2"))));
    }

    /** Leaves out records, which no other release reads, and locks, which name this machine. */
    private static List<Path> files(Path folder) throws IOException {
        try (Stream<Path> all = Files.walk(folder)) {
            return all.filter(Files::isRegularFile)
                    .filter(file -> !file.toString().endsWith(".rec") && !file.endsWith("lock"))
                    .sorted()
                    .toList();
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        for (Path file : files(from)) {
            Path copy = to.resolve(from.relativize(file));
            Files.createDirectories(copy.getParent());
            Files.copy(file, copy);
        }
    }

    private static void pack(Path folder, Path into) throws IOException {
        List<Path> files = files(folder);
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(into))) {
            for (Path file : files) {
                zip.putNextEntry(new ZipEntry(folder.relativize(file).toString().replace('\\', '/')));
                Files.copy(file, zip);
                zip.closeEntry();
            }
        }
    }
}
