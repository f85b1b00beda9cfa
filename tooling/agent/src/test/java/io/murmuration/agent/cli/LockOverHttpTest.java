package io.murmuration.agent.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.murmuration.agent.cli.LockOverHttp.Granted;
import io.murmuration.agent.cli.LockOverHttp.Waiting;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Waits for a lock at a fake node, whose first lease expires meanwhile. */
@Tag("real-time")
class LockOverHttpTest {

    private static final Duration TTL = Duration.ofMillis(60);

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final AtomicInteger leases = new AtomicInteger();

    /** Counts renewals of the first lease. At the second, the client has seen the first fail. */
    private final CountDownLatch refused = new CountDownLatch(2);

    private HttpServer node;

    @BeforeEach
    void start() throws IOException {
        node = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        node.setExecutor(threads);
        node.createContext("/leases", this::onLease);
        node.createContext("/kv/watch", exchange -> {
            if (leases.get() == 1) {
                await();
            }
            answer(exchange, 200, "event: changed\ndata: {\"revision\": 9}\n\n");
        });
        node.createContext("/locks", exchange -> {
            if (exchange.getRequestMethod().equals("POST")) {
                answer(
                        exchange,
                        200,
                        "{\"ticket\": " + leases.get() + ", \"token\": 0, \"key\": \"k\", \"log_time_ms\": 90000}");
            } else {
                answer(
                        exchange,
                        200,
                        leases.get() == 1
                                ? "{\"locks\": []}"
                                : "{\"locks\": [{\"ticket\": 2, \"token\": 7, \"since_log_time_ms\": 30000}]}");
            }
        });
        node.start();
    }

    private void await() {
        try {
            refused.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void onLease(HttpExchange exchange) throws IOException {
        String query = String.valueOf(exchange.getRequestURI().getQuery());
        if (exchange.getRequestURI().getPath().endsWith("keep-alive") && query.contains("id=1")) {
            refused.countDown();
            answer(exchange, 404, "{\"error\": \"gone\", \"outcome\": \"not_done\", \"reason\": \"unknown_session\"}");
        } else if (exchange.getRequestMethod().equals("POST") && query.contains("ttl_ms")) {
            answer(exchange, 200, "{\"id\": \"" + leases.incrementAndGet() + "\"}");
        } else {
            answer(exchange, 200, "{\"ttl_ms\": 60}");
        }
    }

    private static void answer(HttpExchange exchange, int status, String body) throws IOException {
        byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(status, bytes.length);
        try (OutputStream out = exchange.getResponseBody()) {
            out.write(bytes);
        }
    }

    @AfterEach
    void stop() {
        node.stop(0);
        threads.shutdownNow();
    }

    @Test
    void aWaiterWhoseLeaseExpiredEntersTheQueueAgain() {
        NodeClient client = new NodeClient(
                URI.create("http://127.0.0.1:" + node.getAddress().getPort()));

        Granted granted = LockOverHttp.LOCK.obtain(client, "night", new Waiting(TTL, null), request -> request);

        assertThat(granted.token()).isEqualTo(7);
        assertThat(granted.lease().id()).isEqualTo("2");
        granted.lease().close();
    }

    /** By the log time, the grant was a minute ago. */
    @Test
    void noProgramStartsIfTheNewsOfItsGrantComesAfterMostOfItsHold(@TempDir Path folder) {
        NodeClient client = new NodeClient(
                URI.create("http://127.0.0.1:" + node.getAddress().getPort()));
        leases.set(1);
        Granted granted =
                LockOverHttp.LOCK.obtain(client, "night", new Waiting(Duration.ofHours(1), null), request -> request);
        Path ran = folder.resolve("ran");

        try (ProgramLease lease = granted.lease()) {
            lease.limit(
                    LockOverHttp.LOCK
                            .grantedNanos(client, "night", granted, null)
                            .orElseThrow(),
                    Duration.ofSeconds(70));

            assertThatThrownBy(() -> lease.run(List.of("touch", ran.toString()), "lock 'night'", Map.of()))
                    .hasMessageContaining("before the program could start");
        }
        assertThat(ran).doesNotExist();
    }
}
