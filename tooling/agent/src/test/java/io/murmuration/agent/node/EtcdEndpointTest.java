package io.murmuration.agent.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import io.murmuration.management.internal.node.HostPort;
import io.murmuration.management.internal.node.RunDirectory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("real-time")
@Tag("slow")
class EtcdEndpointTest {

    private static final HostPort ANYWHERE = new HostPort("127.0.0.1", 0);
    private static final ConsensusOptions ALONE = new ConsensusOptions(null, true, 1, null, List.of());
    private static final String HISTORY = "murmuration.consensus.store.history";

    @TempDir
    private Path folder;

    private static NodeOptions options(ConsensusOptions consensus, @Nullable Path file) {
        return new NodeOptions(
                "alpha", "etcd", ANYWHERE, null, List.of(), Map.of(), null, null, false, file, consensus);
    }

    private NodeProcess start(ConsensusOptions consensus, HostPort etcd) throws IOException {
        return NodeProcess.start(
                options(consensus, null),
                new NodeProcess.Http(ANYWHERE, false),
                new NodeProcess.Ports(new NodeProcess.Etcd(etcd, null), null, null, null),
                new RunDirectory(folder));
    }

    @Test
    void thePortIsOpenUntilTheNodeLeaves() throws IOException {
        NodeProcess node = start(ALONE, ANYWHERE);
        HostPort at = node.etcd().orElseThrow();
        try {
            new Socket(at.host(), at.port()).close();
        } finally {
            node.leave();
            node.awaitEnd();
        }

        assertThatThrownBy(() -> new Socket(at.host(), at.port()).close()).isInstanceOf(IOException.class);
    }

    @Test
    void aPortThatIsTakenEndsTheNode() throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertThatThrownBy(() -> start(ALONE, new HostPort("127.0.0.1", taken.getLocalPort())))
                    .isInstanceOf(IOException.class)
                    .hasMessageContainingAll(Integer.toString(taken.getLocalPort()), "etcd's clients");
        }
        assertThat(new RunDirectory(folder).running()).isEmpty();
    }

    @Test
    void aNodeWithoutAStoreIsRefused() {
        assertThatThrownBy(() -> start(ConsensusOptions.NONE, ANYWHERE))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("--etcd needs a store");
    }

    @Test
    void theHistoryIsLongerUnlessTheSettingsFileSaysOtherwise() throws IOException {
        EtcdEndpoint etcd = new EtcdEndpoint(new HostPort("127.0.0.1", 2381), null, false);
        Path file =
                Files.writeString(folder.resolve("node.conf"), HISTORY + " = 1 MiB, murmuration.etcd.bind.port = 1");

        Config usual = options(ALONE, null).config(etcd.settings(), etcd.defaults());
        Config own = options(ALONE, file).config(etcd.settings(), etcd.defaults());

        assertThat(usual.getBytes(HISTORY)).isEqualTo(128 << 20);
        assertThat(own.getBytes(HISTORY)).isEqualTo(1 << 20);
        assertThat(own.getInt("murmuration.etcd.bind.port")).isEqualTo(2381);
    }
}
