package io.murmuration.lab.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The alert rules and the dashboard, with what three nodes export, and a real Prometheus. */
@Tag("process")
@Tag("operation")
@ExtendWith(WholeMachine.class)
class MonitoringTest {

    private static final Path DEPLOY =
            Path.of(System.getProperty("murmuration.root", "../..")).resolve("deploy");
    private static final Path RULES = DEPLOY.resolve("prometheus/murmuration.rules.yml");
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final List<String> NODES = List.of("alpha", "beta", "gamma");

    /** The rules wait for a part of the time that they usually wait for. 1 = as they are. */
    private static final int FASTER = Integer.getInteger("murmuration.alerts.faster", 6);

    private static final Duration FIRST_ALERT = Duration.ofSeconds(60 / FASTER);

    @TempDir
    private static Path folder;

    private static SecuredNodes nodes;
    private static List<Integer> ports;

    /** What a node exports. */
    private static String metrics;

    @BeforeAll
    static void start() throws IOException {
        nodes = new SecuredNodes(folder);
        ports = SecuredNodes.ports(NODES.size() + 1);
        for (String name : NODES) {
            begin(name);
        }
        NODES.forEach(nodes::ports);
        String url = nodes.ports("alpha").http() + "/metrics";
        metrics = Awaitility.await("figures of the store, which exist once there is a leader")
                .atMost(PATIENCE)
                .until(() -> get(url), text -> text.contains("murmuration_store_live_bytes"));
    }

    private static void begin(String name) throws IOException {
        nodes.begin(
                name,
                "--name",
                name,
                "--bind",
                "127.0.0.1:" + ports.get(NODES.indexOf(name)),
                "--seed",
                "127.0.0.1:" + ports.get(0),
                "--seed",
                "127.0.0.1:" + ports.get(1),
                "--consul",
                "127.0.0.1:0",
                "--zookeeper",
                "127.0.0.1:0",
                "--expect",
                "3",
                "--data",
                folder.resolve("data-" + name).toString());
    }

    @AfterAll
    static void stop() throws InterruptedException {
        nodes.close();
    }

    private static String get(String url) throws IOException {
        return new String(URI.create(url).toURL().openStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    /** Runs a program, and returns its output if it ends without an error. */
    private static String run(String... command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }

    private static void assumePrometheus() {
        assumeTrue(
                Files.isExecutable(Path.of("/usr/bin/promtool")) && Files.isExecutable(Path.of("/usr/bin/prometheus")),
                "Prometheus is not installed");
    }

    @Test
    void promtoolAcceptsRulesAndMetrics() throws Exception {
        assumePrometheus();
        assertThat(run(
                        "/usr/bin/promtool",
                        "test",
                        "rules",
                        RULES.resolveSibling("murmuration.rules.test.yml").toString()))
                .contains("SUCCESS");
        Path file = Files.writeString(folder.resolve("metrics.txt"), metrics);
        assertThat(run("/bin/sh", "-c", "/usr/bin/promtool check metrics < " + file))
                .isEmpty();
    }

    @Test
    void everyMetricOfARuleOrPanelExists() throws IOException {
        Set<String> exported = new TreeSet<>();
        Matcher types = Pattern.compile("# TYPE (\\w+) (\\w+)").matcher(metrics);
        while (types.find()) {
            exported.add(types.group(1));
            if (types.group(2).equals("histogram")) {
                exported.add(types.group(1) + "_bucket");
            }
        }
        exported.add("murmuration_certificate_end_timestamp_seconds"); // of nodes with keys
        exported.add("murmuration_arbiter_works"); // of nodes with an arbiter
        Set<String> used = new TreeSet<>();
        Matcher names = Pattern.compile("\\bmurmuration_\\w+")
                .matcher(Files.readString(RULES) + Files.readString(DEPLOY.resolve("grafana/murmuration.json")));
        while (names.find()) {
            used.add(names.group());
        }

        assertThat(used).hasSizeGreaterThan(25).isSubsetOf(exported);
    }

    @Test
    void prometheusReportsALostQuorumButNoKilledLeader() throws Exception {
        assumePrometheus();
        Process prometheus = startPrometheus();
        try {
            String http = "http://127.0.0.1:" + ports.get(NODES.size());
            Awaitility.await("three nodes are scraped")
                    .atMost(PATIENCE)
                    .ignoreExceptions()
                    .until(() -> count(http, "count(murmuration_group_has_leader == 1)") == NODES.size());
            List<String> running = new ArrayList<>(NODES);

            String leader = leader(running);
            nodes.process(leader).kill();
            running.remove(leader);
            Duration quiet = FIRST_ALERT.multipliedBy(3).dividedBy(2);
            Awaitility.await("no alert")
                    .during(quiet)
                    .atMost(quiet.multipliedBy(2))
                    .until(() -> firing(http).isEmpty());

            nodes.process(running.get(0)).kill();
            Awaitility.await("an alert")
                    .atMost(FIRST_ALERT.plusSeconds(30))
                    .until(() -> firing(http).contains("MurmurationNoLeader"));

            begin(running.get(0));
            Awaitility.await("the end of the alert")
                    .atMost(PATIENCE)
                    .until(() -> !firing(http).contains("MurmurationNoLeader"));
        } finally {
            prometheus.destroy();
        }
    }

    private static Process startPrometheus() throws IOException {
        Matcher waits = Pattern.compile("for: (\\d+)m").matcher(Files.readString(RULES));
        Path own = Files.createDirectories(folder.resolve("prometheus"));
        Files.writeString(
                own.resolve("rules.yml"),
                waits.replaceAll(wait -> "for: " + Integer.parseInt(wait.group(1)) * 60 / FASTER + "s"));
        String targets = String.join(
                ", ",
                NODES.stream()
                        .map(name -> "'" + URI.create(nodes.ports(name).http()).getAuthority() + "'")
                        .toList());
        Path config = own.resolve("prometheus.yml");
        Files.writeString(config, """
                global: {scrape_interval: 1s, evaluation_interval: 1s}
                rule_files: [rules.yml]
                scrape_configs:
                  - job_name: murmuration
                    static_configs: [{targets: [%s]}]
                """.formatted(targets));
        return new ProcessBuilder(
                        "/usr/bin/prometheus",
                        "--config.file=" + config,
                        "--storage.tsdb.path=" + own.resolve("data"),
                        "--web.listen-address=127.0.0.1:" + ports.get(NODES.size()))
                .redirectErrorStream(true)
                .redirectOutput(own.resolve("log").toFile())
                .start();
    }

    private static int count(String http, String query) throws IOException {
        JsonNode result = new ObjectMapper()
                .readTree(get(http + "/api/v1/query?query=" + URLEncoder.encode(query, StandardCharsets.UTF_8)))
                .at("/data/result");
        return result.isEmpty() ? 0 : result.get(0).at("/value/1").asInt();
    }

    private static Set<String> firing(String http) throws IOException {
        Set<String> names = new TreeSet<>();
        for (JsonNode alert :
                new ObjectMapper().readTree(get(http + "/api/v1/alerts")).at("/data/alerts")) {
            if (alert.path("state").asText().equals("firing")) {
                names.add(alert.at("/labels/alertname").asText());
            }
        }
        return names;
    }

    private static String leader(List<String> running) throws IOException {
        return new ObjectMapper()
                .readTree(get(nodes.ports(running.get(0)).http() + "/raft"))
                .path("leader")
                .asText();
    }
}
