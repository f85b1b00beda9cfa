package io.murmuration.lab.build;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.agent.cli.Murmuration;
import io.murmuration.agent.demo.FreePorts;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;

/**
 * Processes of {@code verification/consumers/spring-boot-shop}, treated as a Deployment does: each
 * has a new address and an empty disk, and one name lists all that exist.
 */
final class ShopInstances implements AutoCloseable {

    static final Duration PATIENCE = Duration.ofMinutes(3);

    private static final Duration GRACE = Duration.ofSeconds(60);

    /** A process, and its address on the loopback interface. */
    record Instance(String host, Process process, Path log) {}

    /** Those that have been ready, and were not told to stop; the oldest first. */
    final List<Instance> serving = new CopyOnWriteArrayList<>();

    private final List<Instance> all = new ArrayList<>();
    private final List<Instance> lost = new ArrayList<>();
    private final Path jar;
    private final String database;
    private final Path folder;
    private final int gossipPort;
    private final int httpPort;

    ShopInstances(Path jar, String database, Path folder) throws IOException {
        this.jar = jar;
        this.database = database;
        this.folder = folder;
        // An instance may draw an ephemeral port for Raft before its web server starts.
        List<Integer> ports = FreePorts.find(2, new SplittableRandom());
        gossipPort = ports.get(0);
        httpPort = ports.get(1);
        assertThat(Murmuration.commandLine().execute("keys", "shop", "--shared", "--out", folder.toString()))
                .isZero();
    }

    /** Starts so many at once, and waits until Spring's probe says of each that it is ready. */
    void start(int count, String... arguments) throws IOException {
        List<String> hosts = new ArrayList<>();
        for (int i = 1; i <= count; i++) {
            hosts.add("127.0.1." + (all.size() + i));
        }
        publish(hosts);
        List<Instance> started = new ArrayList<>();
        for (String host : hosts) {
            Instance instance = launch(host, List.of(arguments));
            all.add(instance);
            started.add(instance);
        }
        for (Instance each : started) {
            Awaitility.await(each.host() + " is ready")
                    .atMost(PATIENCE)
                    .pollInterval(Duration.ofMillis(250))
                    .failFast(each.host() + " has ended", () -> !each.process().isAlive())
                    .until(() -> ask(each, "GET", "/actuator/health/readiness"));
            serving.add(each);
        }
    }

    private Instance launch(String host, List<String> arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Xmx256m",
                "-Djdk.net.hosts.file=" + folder.resolve("hosts"),
                "-Dsun.net.inetaddr.ttl=5",
                "-Djava.io.tmpdir=" + Files.createDirectory(folder.resolve(host)),
                "-jar",
                jar.toString()));
        command.addAll(arguments);
        Path log = folder.resolve(host + ".log");
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
        builder.environment()
                .putAll(Map.of(
                        "POD_IP", host,
                        "GOSSIP_PORT", String.valueOf(gossipPort),
                        "SERVER_PORT", String.valueOf(httpPort),
                        "SHOP_KEYS", folder.resolve("shared.keys").toString(),
                        "SHOP_BACKUPS", folder.resolve("backups").toString(),
                        "SPRING_DATASOURCE_URL", database));
        return new Instance(host, builder.start(), log);
    }

    /** Lists the instances that exist, ready or not, and those that are about to start. */
    private void publish(List<String> coming) throws IOException {
        List<String> lines = new ArrayList<>();
        lines.add("127.0.0.1 localhost " + InetAddress.getLocalHost().getHostName());
        all.stream()
                .filter(each -> each.process().isAlive())
                .forEach(each -> lines.add(each.host() + " shop-headless.test"));
        coming.forEach(host -> lines.add(host + " shop-headless.test"));
        Files.move(
                Files.write(folder.resolve("hosts.next"), lines),
                folder.resolve("hosts"),
                StandardCopyOption.ATOMIC_MOVE);
    }

    /** Sends SIGTERM to the oldest instance, and does not wait. */
    void stopOldest() {
        serving.remove(0).process().destroy();
    }

    /** Kills an instance. Its address stays listed until the next one starts. */
    void lose(Instance instance) {
        serving.remove(instance);
        instance.process().destroyForcibly().onExit().join();
        lost.add(instance);
    }

    /** Waits for those that were told to stop. */
    void awaitEnds() throws IOException, InterruptedException {
        for (Instance each : all) {
            if (!serving.contains(each) && !lost.contains(each)) {
                assertThat(each.process().waitFor(GRACE.toSeconds(), TimeUnit.SECONDS))
                        .as("%s ends within its grace period", each.host())
                        .isTrue();
                assertThat(each.process().exitValue()).as(each.host()).isEqualTo(143);
            }
        }
        publish(List.of());
    }

    /** Returns whether the answer is 200. */
    boolean ask(Instance instance, String method, String path) {
        try {
            HttpURLConnection connection =
                    (HttpURLConnection) URI.create("http://" + instance.host() + ":" + httpPort + path)
                            .toURL()
                            .openConnection();
            try {
                connection.setRequestMethod(method);
                connection.setReadTimeout((int) GRACE.toMillis());
                return connection.getResponseCode() == 200;
            } finally {
                connection.disconnect();
            }
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns what all instances have logged, each line after the address of its instance. */
    List<String> logs() throws IOException {
        List<String> lines = new ArrayList<>();
        for (Instance each : all) {
            Files.readAllLines(each.log()).forEach(line -> lines.add(each.host() + " " + line));
        }
        return lines;
    }

    @Override
    public void close() {
        all.forEach(each -> each.process().destroyForcibly().onExit().join());
    }
}
