package io.murmuration.agent.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.management.internal.node.HostPort;
import io.murmuration.management.internal.node.RunDirectory;
import io.murmuration.membership.JoinRefusedException;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

@Tag("real-time")
@Tag("slow")
class NodeProcessTest {

    private static final HostPort ANYWHERE = new HostPort("127.0.0.1", 0);
    private static final NodeProcess.Http ANY_HTTP = new NodeProcess.Http(ANYWHERE, false);

    @TempDir
    private Path folder;

    private static NodeOptions options(String name, String cluster, List<String> seeds) {
        return new NodeOptions(
                name,
                cluster,
                ANYWHERE,
                null,
                seeds,
                Map.of("a.b", "c"),
                "fast",
                null,
                false,
                null,
                ConsensusOptions.NONE);
    }

    private static String get(String url) throws IOException {
        try (InputStream in = URI.create(url).toURL().openStream()) {
            return new ObjectMapper().readTree(in).toString();
        }
    }

    @Test
    void aNodeHasARunFileAndAnEndpointUntilItLeaves() throws IOException {
        RunDirectory directory = new RunDirectory(folder);
        NodeProcess node = NodeProcess.start(options("alpha", "one", List.of()), ANY_HTTP, directory);
        try {
            assertThat(directory.running()).containsExactly(node.run());
            assertThat(node.run().gossip())
                    .isEqualTo(
                            node.view().member("alpha").orElseThrow().address().toString());
            assertThat(get(node.run().http() + "/members"))
                    .contains("\"name\":\"alpha\"", "\"tags\":{\"a.b\":\"c\"}", "\"state\":\"alive\"");
            assertThat(get(node.run().http() + "/health/ready")).isEqualTo("{\"ready\":true}");
            assertThat(get(node.run().http() + "/stats")).contains("\"murmuration_members.alive\":1");
        } finally {
            node.leave();
        }

        assertThat(node.awaitEnd()).isEmpty();
        assertThat(directory.running()).isEmpty();
        assertThat(directory.fileOf("alpha")).doesNotExist();
    }

    @Test
    void theEndpointAnswersToTheNameThatTheSettingsAdvertise() throws IOException {
        Path file = Files.writeString(
                folder.resolve("node.conf"), "murmuration.membership.advertise.host = alpha.localhost");
        NodeOptions options = new NodeOptions(
                "alpha", "one", ANYWHERE, null, List.of(), Map.of(), "fast", null, true, file, ConsensusOptions.NONE);
        NodeProcess node = NodeProcess.start(options, ANY_HTTP, new RunDirectory(folder));
        int port = URI.create(node.run().http()).getPort();
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            String request = "GET /members HTTP/1.0\r\nHost: alpha.localhost:" + port + "\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));

            assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                    .startsWith("HTTP/1.1 200");
        } finally {
            node.leave();
            node.awaitEnd();
        }
    }

    @Test
    void aNodeOfAnotherClusterIsRefusedAndLeavesNoRunFile() throws IOException {
        RunDirectory directory = new RunDirectory(folder);
        NodeProcess node = NodeProcess.start(options("alpha", "one", List.of()), ANY_HTTP, directory);
        try {
            List<String> seeds = List.of(node.run().gossip());

            assertThatThrownBy(() -> NodeProcess.start(options("beta", "two", seeds), ANY_HTTP, directory))
                    .isInstanceOf(JoinRefusedException.class)
                    .hasMessageContaining("one");
            assertThat(directory.running()).containsExactly(node.run());
        } finally {
            node.leave();
            node.awaitEnd();
        }
    }

    @Test
    void aNodeWithAWrongAddressForConsensusIsNotReadyAndNamesIt() throws Exception {
        CompletableFuture<String> warning = new CompletableFuture<>();
        AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                warning.complete(event.getFormattedMessage());
            }
        };
        appender.start();
        Logger log = (Logger) LoggerFactory.getLogger("io.murmuration.management.internal.node.Reachability");
        log.addAppender(appender);
        try (Socket refusing = new Socket()) {
            // Bound, but not listening: it refuses connections.
            refusing.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            int port = refusing.getLocalPort();
            Path file = Files.writeString(
                    folder.resolve("node.conf"),
                    "murmuration.consensus.advertise { host = \"127.0.0.1\", port = " + port + " }");
            ConsensusOptions ofThree = new ConsensusOptions(null, true, 3, ANYWHERE, List.of());
            NodeProcess node = NodeProcess.start(
                    new NodeOptions(
                            "alpha", "one", ANYWHERE, null, List.of(), Map.of(), "fast", null, false, file, ofThree),
                    ANY_HTTP,
                    new RunDirectory(folder));
            try {
                assertThat(warning.get(60, TimeUnit.SECONDS)).contains("127.0.0.1:" + port);
                URL ready = URI.create(node.run().http() + "/health/ready").toURL();
                HttpURLConnection asked = (HttpURLConnection) ready.openConnection();
                assertThat(asked.getResponseCode()).isEqualTo(503);
                assertThat(asked.getErrorStream())
                        .asString(StandardCharsets.UTF_8)
                        .contains("127.0.0.1:" + port, "murmuration.consensus.advertise.host");
            } finally {
                node.leave();
                node.awaitEnd();
            }
        } finally {
            log.detachAppender(appender);
        }
    }

    @Test
    void anInvalidSettingIsNamed() {
        NodeOptions wrong = new NodeOptions(
                "alpha", null, ANYWHERE, null, List.of(), Map.of(), "slow", null, false, null, ConsensusOptions.NONE);

        assertThatThrownBy(() -> NodeProcess.start(wrong, ANY_HTTP, new RunDirectory(folder)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("profile")
                .hasMessageContaining("slow");
    }

    @Test
    void anEndpointBeyondLoopbackNeedsInsecure() {
        NodeProcess.Http open = new NodeProcess.Http(new HostPort("0.0.0.0", 0), false);

        assertThatThrownBy(() -> NodeProcess.start(options("alpha", "one", List.of()), open, new RunDirectory(folder)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("--insecure");
    }
}
