package io.murmuration.lab.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.lab.build.Programs;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real Prometheus takes its targets from the catalogue, with the job that the guide shows. */
@Tag("process")
@Tag("operation")
class PrometheusTargetsTest {

    private static final Path PROMETHEUS = Path.of("/usr/bin/prometheus");

    @TempDir
    Path folder;

    @Test
    void itScrapesTheInstancesThatHaveTheTagForAsLongAsTheyAreRegistered() throws Exception {
        assumeTrue(Files.isExecutable(PROMETHEUS), "Prometheus is not installed");
        SecuredNodes nodes = new SecuredNodes(folder);
        try {
            nodes.start("alpha", "--name", "alpha", "--bind", "127.0.0.1:0", "--expect", "1", "--data", in("data"));
            URI node = URI.create(nodes.ports("alpha").http());
            // The node's own endpoint stands for the programs, as it has metrics.
            run(node, "service register Web_App --tag blue --tag metrics --port " + node.getPort());
            run(node, "service register untagged --port " + node.getPort());
            run(node, "service register worker --tag metrics --port 0");
            String id = run(node, "service register billing --tag metrics --port " + node.getPort());
            String address = "127.0.0.1:" + SecuredNodes.ports(1).get(0);
            Process prometheus = start(address, node);
            try {
                eventually(() -> assertThat(targets(address)).containsExactlyInAnyOrder("Web_App up", "billing up"));
                run(node, "service deregister billing " + id);
                eventually(() -> assertThat(targets(address)).containsExactly("Web_App up"));
            } finally {
                prometheus.destroyForcibly().waitFor();
            }
        } finally {
            nodes.close();
        }
    }

    private String in(String name) {
        return folder.resolve(name).toString();
    }

    private static String run(URI node, String command) {
        SecuredNodes.Result result = SecuredNodes.run((command + " --http " + node).split(" ", -1));
        assertThat(result.code()).as("%s: %s", command, result.err()).isZero();
        return result.out();
    }

    private Process start(String address, URI node) throws IOException {
        Matcher job = Pattern.compile("```yaml\n(scrape_configs:.*?)```", Pattern.DOTALL)
                .matcher(Files.readString(Programs.top().resolve("docs/guides/services.md")));
        assertThat(job.find()).as("the guide has a job").isTrue();
        Files.writeString(
                folder.resolve("prometheus.yml"),
                "global: {scrape_interval: 1s}\n" + job.group(1).replace("127.0.0.1:7180", node.getAuthority()));
        return new ProcessBuilder(
                        PROMETHEUS.toString(),
                        "--config.file=" + in("prometheus.yml"),
                        "--storage.tsdb.path=" + in("series"),
                        "--web.listen-address=" + address)
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("prometheus.log").toFile())
                .start();
    }

    private void eventually(ThrowingRunnable assertion) throws IOException {
        try {
            Awaitility.await()
                    .atMost(Duration.ofSeconds(60))
                    .ignoreExceptionsInstanceOf(IOException.class)
                    .untilAsserted(assertion);
        } catch (RuntimeException e) {
            e.addSuppressed(new IOException(Files.readString(folder.resolve("prometheus.log"))));
            throw e;
        }
    }

    private static List<String> targets(String address) throws IOException {
        JsonNode answer;
        try (InputStream in =
                URI.create("http://" + address + "/api/v1/targets").toURL().openStream()) {
            answer = new ObjectMapper().readTree(in);
        }
        List<String> targets = new ArrayList<>();
        for (JsonNode target : answer.at("/data/activeTargets")) {
            targets.add(target.at("/labels/service").asText() + " "
                    + target.path("health").asText());
        }
        return targets;
    }
}
