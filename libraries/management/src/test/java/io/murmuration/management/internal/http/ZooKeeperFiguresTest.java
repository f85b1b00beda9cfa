package io.murmuration.management.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.internal.node.PortFigures;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What a node shows of its port for clients of ZooKeeper. */
@Tag("real-time")
class ZooKeeperFiguresTest {

    @RegisterExtension
    static final MemoryNode NODE = new MemoryNode();

    private static String ask(String path) throws IOException {
        try (RawRequest answer = NODE.open("GET", path, "")) {
            return answer.body().replace("\"", "");
        }
    }

    @Test
    void metricsStatusAndConsoleShowThePortOnceThereIsOne() throws IOException {
        assertThat(ask("/metrics") + ask("/raft")).doesNotContain("murmuration_zookeeper", "zookeeper:{");

        NODE.tree().report(new PortFigures("its disk is full", 2, 3, 4, 5, 6, Map.of("silent", 7L)));

        assertThat(ask("/metrics"))
                .contains(
                        "murmuration_zookeeper_serving 0",
                        "murmuration_zookeeper_connections 2",
                        "murmuration_zookeeper_watches 3",
                        "murmuration_zookeeper_outstanding_writes 4",
                        "murmuration_zookeeper_buffer_bytes 5",
                        "murmuration_zookeeper_requests_total 6",
                        "murmuration_zookeeper_connections_closed_total{cause=silent} 7");
        assertThat(NODE.ask(200, "GET", "/raft", "")
                        .path("zookeeper")
                        .toString()
                        .replace("\"", ""))
                .isEqualTo("{serving:false,reason:its disk is full,connections:2,watches:3,outstanding_writes:4}");
        assertThat(ask("/console/now")).contains("ZooKeeper's port of this node takes no clients", "its disk is full");
    }
}
