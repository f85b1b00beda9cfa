package io.murmuration.lab.faults;

import static io.murmuration.lab.faults.CaseRun.skipUnless;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** A real Prometheus takes its targets from Consul's port. Debian's cannot, conda-forge's can. */
@Tag("process")
@ExtendWith(WholeMachine.class)
@Tag("consul")
class ConsulTargetsTest {

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    @Test
    void prometheusDropsTheTargetOfAKilledNode() throws Exception {
        try (ConsulNodes nodes = new ConsulNodes(3, folder)) {
            Path settings = Files.writeString(folder.resolve("prometheus.yml"), """
                    scrape_configs:
                      - job_name: shop
                        consul_sd_configs: [{server: '%s', services: [shop], refresh_interval: 1s}]
                    """.formatted(
                            nodes.endpoints().get(0)));
            nodes.start();
            for (String endpoint : nodes.endpoints()) {
                register(endpoint);
            }
            String address = "127.0.0.1:" + SecuredNodes.ports(1).get(0);
            String command = "exec prometheus --config.file=" + settings + " --web.listen-address=" + address;
            ProcessBuilder program = new ProcessBuilder("sh", "-c", command).directory(folder.toFile());
            try (CaseRun prometheus = new CaseRun(program, folder)) {
                awaitStart(prometheus, address);
                awaitTargets(address, "n1", "n2", "n3");

                nodes.process(2).kill();

                awaitTargets(address, "n1", "n2");
            }
        }
    }

    /** The shell does not find a missing program, and Debian's does not find the setting. */
    private static void awaitStart(CaseRun prometheus, String address) throws IOException, InterruptedException {
        Awaitility.await("Prometheus answers")
                .atMost(PortNodes.PATIENCE)
                .until(() -> !prometheus.isRunning() || !targets(address).isMissingNode());
        if (!prometheus.isRunning()) {
            String printed = prometheus.awaitEnd().printed();
            assertThat(printed).contains("not found");
            skipUnless(false, "no Prometheus with consul_sd_configs on the PATH");
        }
    }

    private static JsonNode targets(String address) {
        return ConsulNodes.get("http://" + address + "/api/v1/targets").at("/data/activeTargets");
    }

    /** Registers an instance with the same id at each node. The node's port stands for it. */
    private static void register(String endpoint) throws IOException, InterruptedException {
        URI route = URI.create("http://" + endpoint + "/v1/agent/service/register");
        HttpRequest request = HttpRequest.newBuilder(route)
                .PUT(BodyPublishers.ofString("{\"Name\": \"shop\", \"Port\": " + route.getPort() + "}"))
                .build();
        HttpResponse<String> answer = HttpClient.newHttpClient().send(request, BodyHandlers.ofString());
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
    }

    private void awaitTargets(String address, String... nodes) {
        Awaitility.await("logs in " + folder).atMost(PortNodes.PATIENCE).untilAsserted(() -> {
            List<String> found = new ArrayList<>();
            for (JsonNode target : targets(address)) {
                found.add(target.at("/discoveredLabels/__meta_consul_node").asText());
            }
            assertThat(found).containsExactlyInAnyOrder(nodes);
        });
    }
}
