package io.murmuration.management.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.services.internal.ConsulFigures;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What a node shows of its port for clients of Consul. */
@Tag("real-time")
class ConsulFiguresTest {

    @RegisterExtension
    static final MemoryNode NODE = new MemoryNode();

    private static String ask(String path) throws IOException {
        try (RawRequest answer = NODE.open("GET", path, "")) {
            return answer.body().replace("\"", "");
        }
    }

    @Test
    void metricsStatusAndConsoleShowThePortOnceThereIsOne() throws IOException {
        assertThat(ask("/metrics") + ask("/raft")).doesNotContain("murmuration_consul_", "consul:");

        new ConsulFigures("it knows no leader", 2, 3, 4, 5, 7, 6).report(NODE.system());

        assertThat(ask("/metrics"))
                .contains(
                        "murmuration_consul_serving 0",
                        "murmuration_consul_connections 2",
                        "murmuration_consul_waiting_queries 3",
                        "murmuration_consul_instances 4",
                        "murmuration_consul_late_checks 5",
                        "murmuration_consul_requests_total 7",
                        "murmuration_consul_requests_failed_total 6");
        assertThat(NODE.ask(200, "GET", "/raft", "").path("consul").toString().replace("\"", ""))
                .isEqualTo("{serving:false,reason:it knows no leader,connections:2,waiting_queries:3,instances:4}");
        assertThat(ask("/console/now")).contains("Consul's port of this node does not serve", "it knows no leader");
    }
}
