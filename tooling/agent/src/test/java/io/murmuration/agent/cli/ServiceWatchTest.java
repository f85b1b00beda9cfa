package io.murmuration.agent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import picocli.CommandLine;

/** The watch of a service while its node fails. The node is a mock with prepared responses. */
@Tag("real-time")
@Timeout(120)
class ServiceWatchTest {

    private static final String NO_QUORUM =
            "{\"error\":\"no majority answers\",\"outcome\":\"not_done\",\"reason\":\"no_quorum\"}";

    private record Response(int status, String body) {}

    private final Queue<Response> reads = new ArrayDeque<>();
    private final Queue<String> streams = new ArrayDeque<>();
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();
    private HttpServer node;
    private Thread command;

    @BeforeEach
    void start() throws IOException {
        node = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        node.createContext("/services", exchange -> answer(exchange, reads.remove()));
        node.createContext("/services/watch", exchange -> {
            String events = streams.remove();
            if (streams.isEmpty()) {
                command.interrupt();
            }
            answer(exchange, new Response(200, events));
        });
        node.setExecutor(Executors.newSingleThreadExecutor());
        node.start();
    }

    @AfterEach
    void stop() {
        node.stop(0);
    }

    private static void answer(HttpExchange exchange, Response response) throws IOException {
        byte[] body = response.body().getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(response.status(), body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }

    private int watch(String... options) {
        command = Thread.currentThread();
        CommandLine line = Murmuration.commandLine();
        line.setOut(new PrintWriter(out, true));
        line.setErr(new PrintWriter(err, true));
        List<String> all = new ArrayList<>(List.of("service", "watch", "billing"));
        all.addAll(List.of(options));
        all.addAll(List.of("--http", "127.0.0.1:" + node.getAddress().getPort()));
        return line.execute(all.toArray(String[]::new));
    }

    private static Response read(String port, boolean inRotation) {
        return new Response(200, "{\"instances\":[" + instance(port, ",\"in_rotation\":" + inRotation) + "]}");
    }

    private static String instance(String port, String more) {
        return "{\"address\":\"127.0.0.1\",\"port\":" + port + more + "}";
    }

    private static String event(String port) {
        return "event: instances\ndata: {\"name\":\"billing\",\"instances\":[" + instance(port, "") + "]}\n\n";
    }

    @Test
    void onceReadsTheCatalogueSoThatAMissingMajorityIsAnError() {
        reads.add(read("1", true));
        assertThat(watch("--once", "--json")).isZero();
        assertThat(out.toString().strip())
                .isEqualTo("{\"name\":\"billing\",\"instances\":[" + instance("1", "") + "]}");

        reads.add(new Response(503, NO_QUORUM));
        assertThat(watch("--once")).isEqualTo(ExitCode.UNDETERMINED);
        assertThat(err.toString().strip()).isEqualTo("murmuration: no majority answers");
    }

    @Test
    void aWatchGoesOnAfterItsNodeHasFailed() {
        reads.addAll(List.of(new Response(503, NO_QUORUM), read("1", true), read("1", true), read("2", true)));
        streams.addAll(List.of(event("1"), event("1"), event("2")));

        assertThat(watch()).isEqualTo(ExitCode.FAILED);
        assertThat(Thread.interrupted()).as("ended by this test").isTrue();
        assertThat(out.toString().lines()).containsExactly("127.0.0.1:1", "127.0.0.1:2");
        assertThat(err.toString().lines())
                .containsExactly(
                        "murmuration: no majority answers; trying again",
                        "murmuration: watching again",
                        "murmuration: the node closed the stream: it left; trying again",
                        "murmuration: watching again",
                        "murmuration: the node closed the stream: it left; trying again",
                        "murmuration: watching again",
                        "murmuration: the node closed the stream: it left; trying again",
                        "murmuration: interrupted");
    }
}
