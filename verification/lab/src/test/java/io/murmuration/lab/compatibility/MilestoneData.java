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
 * Writes what a release stores: queues, jobs, latches, a staged rollout, services, users, and what
 * came with milestones {@link ThirdMilestone 3} and {@link FourthMilestone 4}. {@link
 * StoredMilestoneTest} opens it with all later releases. The normal build does not run this: it is
 * run once for each milestone, with its sources and {@code -Dmurmuration.stored=FILE}. The file has
 *
 * <ul>
 *   <li>{@code data}, the directory that a crash leaves, with everything in its log;
 *   <li>{@code stopped}, the same after a restart and an orderly stop, with all in a snapshot;
 *   <li>{@code backup};
 *   <li>{@code backups}, the folder that a transient cluster leaves when it stops in order.
 * </ul>
 */
class MilestoneData {

    private static final Duration DAY = Duration.ofHours(24);

    /** Starts the only node of a cluster, with its data in {@code directory}, and waits for it. */
    static Murmuration open(Path directory) throws InterruptedException {
        return open(directory, Map.of());
    }

    /** Does the same with more settings. */
    static Murmuration open(Path directory, Map<String, Object> more) throws InterruptedException {
        Map<String, Object> settings = new HashMap<>(more);
        settings.put("murmuration.membership.name", "alpha");
        settings.put("murmuration.membership.bind.port", 0);
        for (String port : List.of("etcd", "zookeeper", "consul", "management")) {
            settings.put("murmuration." + port + ".bind.port", 0);
        }
        settings.put("murmuration.zookeeper.max-session-timeout", "1 h");
        settings.put(
                "murmuration.management.run-dir",
                directory.resolveSibling("run").toString());
        settings.put("murmuration.consensus.data-dir", directory.toString());
        settings.put("murmuration.consensus.expect", 1);
        settings.put("murmuration.consensus.raft.segment-size", "1 MiB");
        settings.put("murmuration.consensus.client.session-ttl", "24 h");
        Murmuration node = Murmuration.start(settings);
        node.awaitCluster(Duration.ofMinutes(1));
        return node;
    }

    /** Does the same for a transient node with this folder of backups. */
    static Murmuration openTransient(Path directory, Path backups, Map<String, Object> more)
            throws InterruptedException {
        Map<String, Object> settings = new HashMap<>(more);
        settings.put("murmuration.consensus.transient", true);
        settings.put("murmuration.consensus.backup.dir", backups.toString());
        return open(directory, settings);
    }

    static <T> T get(CompletionStage<T> stage) {
        return stage.toCompletableFuture().orTimeout(60, TimeUnit.SECONDS).join();
    }

    @Test
    void write(@TempDir Path nodes, @TempDir Path folder) throws Exception {
        String name = System.getProperty("murmuration.stored", "");
        assertThat(name).as("-Dmurmuration.stored, the file to write").isNotEmpty();
        try (Murmuration west = FourthMilestone.west(nodes.resolve("west"))) {
            writeWithVolume(nodes.resolve("data"), folder, west);
            copy(folder.resolve("data"), folder.resolve("stopped"));
            takeSnapshots(folder.resolve("stopped"), west);
            writeTransient(nodes.resolve("transient"), folder.resolve("backups"), west);
        }
        pack(folder, Path.of(name));
    }

    private static void writeWithVolume(Path data, Path folder, Murmuration west) throws Exception {
        try (Murmuration node = open(data, FourthMilestone.link(west))) {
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
            FourthMilestone.write(node, west);
            ThirdMilestone.write(node, folder);
            Path backup = folder.resolve("backup");
            try (OutputStream out = Files.newOutputStream(backup)) {
                get(coordination.backup()).writeTo(out);
            }
            // The node still runs: these are the files that a crash leaves.
            copy(data, folder.resolve("data"));
        }
    }

    private static void writeTransient(Path data, Path backups, Murmuration west) throws Exception {
        try (Murmuration node = openTransient(data, backups, FourthMilestone.link(west))) {
            FourthMilestone.write(node, west);
            // The next cluster would take no clients of ZooKeeper until this session has timed out.
            try (ZooKeeperSession session = FourthMilestone.resume(node)) {
                session.call(ZooKeeperSession.CLOSE_SESSION);
            }
        }
    }

    private static void takeSnapshots(Path data, Murmuration west) throws InterruptedException {
        Map<String, Object> always = new HashMap<>(FourthMilestone.link(west));
        always.put("murmuration.consensus.raft.snapshot-entries", 1);
        always.put("murmuration.consensus.raft.kept-entries", 0);
        try (Murmuration node = open(data, always)) {
            GroupAdmin store = node.coordination().admin();
            long applied = get(store.status()).appliedIndex();
            // The next snapshot of a large store waits for a log of about its size.
            get(node.coordination().kv().put("/padding", "x".repeat(1_000_000)));
            awaitSnapshot(store, applied);
            GroupAdmin diary = ThirdMilestone.diary(node).admin();
            awaitSnapshot(diary, get(diary.status()).appliedIndex());
        }
    }

    private static void awaitSnapshot(GroupAdmin group, long index) {
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .until(() -> get(group.status()).firstIndex() >= index);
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
