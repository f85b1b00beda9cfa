package io.murmuration.agent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** The list of documents, from a mock that may stop in the middle of its response. */
@Tag("real-time")
class ListingTest {

    private static final String WHOLE = "{\"documents\":[{\"name\":\"a\",\"version\":1,\"content\":\"x\"},"
            + "{\"name\":\"b\",\"version\":2,\"content\":\"y\"}],\"more\":false}";

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();
    private volatile String body = WHOLE;
    private HttpServer node;

    @BeforeEach
    void start() throws IOException {
        node = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        node.createContext("/config", exchange -> {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
            exchange.close();
        });
        node.start();
    }

    @AfterEach
    void stop() {
        node.stop(0);
    }

    private int run(String... more) {
        CommandLine line = Murmuration.commandLine();
        line.setOut(new PrintWriter(out, true));
        line.setErr(new PrintWriter(err, true));
        String[] all = {
            "config",
            "get",
            "--prefix",
            "--http",
            "127.0.0.1:" + node.getAddress().getPort()
        };
        return line.execute(
                Stream.concat(Arrays.stream(all), Arrays.stream(more)).toArray(String[]::new));
    }

    @Test
    void aListIsPrintedWhileItIsRead() {
        assertThat(run()).isEqualTo(ExitCode.OK);
        assertThat(out.toString().lines()).containsExactly("a = x", "b = y");
    }

    @Test
    void asJsonItIsUnchanged() {
        assertThat(run("--json")).isEqualTo(ExitCode.OK);
        assertThat(out.toString().strip()).isEqualTo(WHOLE);
    }

    @Test
    void aListThatEndsEarlyOrIsMissingIsAnError() {
        for (String part : new String[] {WHOLE.substring(0, 60), ""}) {
            body = part;
            assertThat(run()).as(part).isEqualTo(ExitCode.UNREACHABLE);
            assertThat(run("--json")).as(part).isEqualTo(ExitCode.UNREACHABLE);
            assertThat(err.toString()).contains("ended early");
        }
    }
}
