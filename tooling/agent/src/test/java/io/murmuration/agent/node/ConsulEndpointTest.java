package io.murmuration.agent.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.management.internal.node.HostPort;
import io.murmuration.management.internal.node.RunDirectory;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("real-time")
@Tag("slow")
class ConsulEndpointTest {

    private static final HostPort ANYWHERE = new HostPort("127.0.0.1", 0);
    private static final ConsensusOptions ALONE =
            new ConsensusOptions(null, true, 1, null, List.of(), false, false, null);

    @TempDir
    private Path folder;

    private NodeProcess start(String settings, NodeProcess.Ports ports) throws IOException {
        Path file = Files.writeString(folder.resolve("node.conf"), settings);
        return NodeProcess.start(
                new NodeOptions("alpha", "consul", ANYWHERE, null, List.of(), Map.of(), null, null, false, file, ALONE),
                new NodeProcess.Http(ANYWHERE, false),
                ports,
                new RunDirectory(folder.resolve("run")));
    }

    private static String datacentersUntilItLeaves(NodeProcess node) throws IOException {
        try (InputStream in = URI.create("http://" + node.consul().orElseThrow() + "/v1/catalog/datacenters")
                .toURL()
                .openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).strip();
        } finally {
            node.leave();
            node.awaitEnd();
        }
    }

    @Test
    void theOptionsOverrideTheFileAndThePortIsOpenUntilTheNodeLeaves() throws IOException {
        NodeProcess node = start(
                "murmuration.consul { enabled = off, datacenter = west }",
                new NodeProcess.Ports(null, null, ANYWHERE, "east"));

        assertThat(datacentersUntilItLeaves(node)).isEqualTo("[\"east\"]");
        HostPort at = node.consul().orElseThrow();
        assertThatThrownBy(() -> new Socket(at.host(), at.port()).close()).isInstanceOf(IOException.class);
    }

    @Test
    void theSettingsFileAloneOpensThePort() throws IOException {
        NodeProcess node =
                start("murmuration.consul { enabled = on, bind.port = 0, datacenter = west }", NodeProcess.Ports.NONE);

        assertThat(datacentersUntilItLeaves(node)).isEqualTo("[\"west\"]");
    }
}
