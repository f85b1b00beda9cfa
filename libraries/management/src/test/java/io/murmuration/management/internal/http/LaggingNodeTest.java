package io.murmuration.management.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.internal.node.ServingNode;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What a node shows of its port for clients of Consul. */
@Tag("real-time")
class LaggingNodeTest {

    @RegisterExtension
    static final MemoryNode NODE = new MemoryNode();

    private static String ask(String path) throws IOException {
        try (RawRequest answer = NODE.open("GET", path, "")) {
            return answer.body().replace("\"", "");
        }
    }

    @Test
    void metricsConsoleAndReadinessShowThatTheNodeLags() throws IOException {
        assertThat(ask("/metrics")).contains("murmuration_answering 1");

        ServingNode.get(NODE.system()).lags(true, true);

        assertThat(ask("/metrics")).contains("murmuration_answering 0");
        assertThat(ask("/console/now")).contains("This node sends clients to other nodes", "behind the majority");
        assertThat(NODE.ask(503, "GET", "/health/ready", "").toString()).contains("behind the majority");

        // No majority works any more.
        ServingNode.get(NODE.system()).lags(false, true);
        assertThat(ask("/metrics")).contains("murmuration_answering 1");
        NODE.ask(503, "GET", "/health/ready", "");
    }
}
