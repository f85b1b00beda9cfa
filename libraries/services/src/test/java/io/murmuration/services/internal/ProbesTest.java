package io.murmuration.services.internal;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.murmuration.services.api.Check;
import io.murmuration.services.api.Health;
import io.murmuration.services.api.ServiceInstance;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("real-time")
@Timeout(120)
@Tag("slow")
class ProbesTest {

    private static final Duration SHORT = Duration.ofMillis(300);

    /** For checks that have a result, also on a busy machine. */
    private static final Duration LONG = Duration.ofSeconds(50);

    private static final Map<String, List<String>> SCRIPTS = Map.of(
            "good", List.of("sh", "-c", "echo all is well on $MURMURATION_PORT"),
            "warns", List.of("sh", "-c", "exit 1"),
            "fails", List.of("sh", "-c", "echo broken >&2; exit 7"),
            "hangs", List.of("sh", "-c", "sleep 600 & sleep 600"),
            "leaves-a-child", List.of("sh", "-c", "sleep 3 & echo done"),
            "prints", List.of("sh", "-c", "head -c 3000000 /dev/zero | tr '\\0' x; exit 2"),
            "never-ends-printing", List.of("sh", "-c", "yes"),
            "missing", List.of("/no/such/program"));

    private static CheckRunner.Result run(Check given, int port) {
        return run(given, "127.0.0.1", port);
    }

    private static CheckRunner.Result run(Check given, String address, int port) {
        Check check = given.timeout().equals(Check.tcp().timeout()) ? given.within(LONG) : given;
        return new Probes(SCRIPTS, Runnable::run)
                .run(check, instance(address, port))
                .toCompletableFuture()
                .join();
    }

    private static ServiceInstance instance(String address, int port) {
        return new ServiceInstance("billing", "a", address, port, Map.of(), "alpha", 1, Health.PASSING, "");
    }

    private static Health script(String name) {
        return run(Check.script(name), 1).health();
    }

    @Test
    void theExitCodeOfAScriptIsTheHealthAndItsOutputTheReason() {
        assertThat(run(Check.script("good"), 8080))
                .isEqualTo(new CheckRunner.Result(Health.PASSING, "script good exited with 0: all is well on 8080\n"));
        assertThat(script("warns")).isEqualTo(Health.WARNING);
        assertThat(run(Check.script("fails"), 1).reason()).isEqualTo("script fails exited with 7: broken\n");
        assertThat(run(Check.script("missing"), 1).reason()).contains("/no/such/program");
    }

    @Test
    void aScriptThatHangsOrPrintsMegabytesIsBounded() {
        long before = ProcessHandle.current().descendants().count();
        assertThat(run(Check.script("hangs").within(SHORT), 1).reason())
                .isEqualTo("script hangs: stopped after 300 ms");
        assertThat(run(Check.script("never-ends-printing").within(SHORT), 1).health())
                .isEqualTo(Health.CRITICAL);
        CheckRunner.Result printed = run(Check.script("prints"), 1);
        assertThat(printed.reason())
                .startsWith("script prints exited with 2: xxx")
                .hasSizeLessThan(5_000);
        assertThat(script("leaves-a-child")).isEqualTo(Health.PASSING);
        await(() -> ProcessHandle.current().descendants().count() <= before);
    }

    /** The timeout of the test interrupts this. */
    private static void await(BooleanSupplier done) {
        while (!done.getAsBoolean()) {
            assertThat(Thread.currentThread().isInterrupted()).isFalse();
            Thread.onSpinWait();
        }
    }

    @Test
    void nothingInTheProcessGroupOfACheckOutlivesIt(@TempDir Path folder) throws IOException {
        Path number = folder.resolve("number");
        for (String program : List.of(
                "sleep 600 & echo $! >$0; exit 0",
                "(sleep 600 & echo $! >$0); exit 2",
                "(nohup sleep 600 & echo $! >$0); sleep 600",
                "trap '' TERM INT HUP; (sleep 600 & echo $! >$0); while :; do sleep 1; done")) {
            Probes probes =
                    new Probes(Map.of("leaves", List.of("sh", "-c", program, number.toString())), Runnable::run);
            Check check = Check.script("leaves").within(Duration.ofSeconds(program.contains("exit") ? 50 : 2));
            while (!Files.exists(number) || Files.size(number) == 0) { // a busy machine may need more time
                probes.run(check, instance("127.0.0.1", 1))
                        .toCompletableFuture()
                        .join();
            }
            long left = Long.parseLong(Files.readString(number).strip());
            await(() -> ProcessHandle.of(left)
                    .flatMap(each -> each.info().command())
                    .isEmpty());
            Files.delete(number);
        }
    }

    @Test
    void anHttpCheckDoesNotFollowRedirections() throws IOException {
        AtomicInteger others = new AtomicInteger();
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        Map.of("/ok", 204, "/busy", 429, "/broken", 500, "/moved", 302)
                .forEach((path, status) -> server.createContext(path, exchange -> {
                    exchange.getResponseHeaders().set("Location", "/other");
                    exchange.sendResponseHeaders(status, -1);
                    exchange.close();
                }));
        server.createContext("/other", exchange -> others.incrementAndGet());
        server.start();
        try {
            int port = server.getAddress().getPort();
            assertThat(run(Check.http("/ok"), port))
                    .isEqualTo(new CheckRunner.Result(Health.PASSING, "GET /ok: HTTP/1.1 204 No Content"));
            assertThat(run(Check.http("/busy"), port).health()).isEqualTo(Health.WARNING);
            assertThat(run(Check.http("/broken"), port).health()).isEqualTo(Health.CRITICAL);
            CheckRunner.Result moved = run(Check.http("/moved").within(Duration.ofSeconds(10)), port);
            assertThat(moved.health()).isEqualTo(Health.CRITICAL);
            assertThat(moved.reason()).startsWith("GET /moved: HTTP/1.1 302 ");
            assertThat(others).hasValue(0);
            assertThat(run(Check.tcp(), port).health()).isEqualTo(Health.PASSING);
        } finally {
            server.stop(0);
        }
    }

    /** Python's server logs a broken pipe for each check that closes the connection earlier. */
    @Test
    void aCheckDoesNotCloseTheConnectionBeforeTheResponseHasEnded() throws Exception {
        CompletableFuture<Boolean> closed = new CompletableFuture<>();
        try (ServerSocket server = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            Thread thread = new Thread(() -> {
                try (Socket client = server.accept();
                        OutputStream out = client.getOutputStream()) {
                    out.write("HTTP/1.1 200 OK\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
                    client.setSoTimeout((int) SHORT.toMillis());
                    closed.complete(endsInTime(client.getInputStream()));
                    out.write(new byte[50_000]);
                } catch (IOException broken) {
                    closed.completeExceptionally(broken);
                }
            });
            thread.start();
            assertThat(run(Check.http("/"), server.getLocalPort()).health()).isEqualTo(Health.PASSING);
            assertThat(closed.get()).isFalse();
        }
    }

    private static boolean endsInTime(InputStream in) throws IOException {
        try {
            while (in.read() >= 0) {
                // the request
            }
            return true;
        } catch (SocketTimeoutException open) {
            return false;
        }
    }

    @Test
    void aServerThatIsSilentSlowOrNoHttpServerIsCriticalInTime() throws IOException {
        assertThat(answeredWith("", true).reason()).isEqualTo("GET /: no answer within 300 ms");
        assertThat(answeredWith("SSH-2.0-OpenSSH\r\n", false).reason()).contains("no HTTP response: 'SSH-2.0-OpenSSH'");
        assertThat(answeredWith("x".repeat(100_000), false).reason())
                .contains("no HTTP response")
                .hasSizeLessThan(1_200);
    }

    @Test
    void interimResponsesAreNotTheResult() throws IOException {
        String hints = "HTTP/1.1 103 Early Hints\r\nLink: </style.css>; rel=preload\r\n\r\n";
        assertThat(answeredWith("HTTP/1.1 100 Continue\r\n\r\n" + hints + hints + "HTTP/1.1 200 OK\r\n\r\n", false))
                .isEqualTo(new CheckRunner.Result(Health.PASSING, "GET /: HTTP/1.1 200 OK"));
        assertThat(answeredWith(hints + "HTTP/1.1 503 Busy\r\n\r\n", false).reason())
                .isEqualTo("GET /: HTTP/1.1 503 Busy");
        assertThat(answeredWith(hints.repeat(3_000), false).health()).isEqualTo(Health.CRITICAL);
    }

    private static CheckRunner.Result answeredWith(String answer, boolean holds) throws IOException {
        try (ServerSocket server = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            Thread thread = new Thread(() -> {
                try (Socket client = server.accept();
                        OutputStream out = client.getOutputStream()) {
                    out.write(answer.getBytes(StandardCharsets.UTF_8));
                    out.flush();
                    while (holds && client.getInputStream().read() >= 0) {
                        // until the check gives up
                    }
                } catch (IOException closed) {
                    // the check has read enough
                }
            });
            thread.start();
            CheckRunner.Result result = run(Check.http("/").within(holds ? SHORT : LONG), server.getLocalPort());
            thread.interrupt();
            return result;
        }
    }

    @Test
    void aResolverThatDoesNotAnswerTakesNoLongerThanTheCheck() {
        CompletableFuture<InetAddress[]> never = new CompletableFuture<>();
        Probes probes = new Probes(SCRIPTS, Runnable::run, host -> never.join());
        for (Check check : List.of(Check.http("/").within(SHORT), Check.tcp().within(SHORT))) {
            assertThat(probes.run(check, instance("billing.example", 80))
                            .toCompletableFuture()
                            .join()
                            .reason())
                    .endsWith(": the addresses of the host billing.example were not found in time");
        }
        never.cancel(true);
    }

    @Test
    void aHostWorksIfOneOfItsAddressesDoes() throws IOException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        InetAddress[] both = {InetAddress.getByAddress(new byte[] {127, 0, 0, 2}), loopback};
        Probes probes = new Probes(SCRIPTS, Runnable::run, host -> both);
        try (ServerSocket server = new ServerSocket(0, 5, loopback)) {
            assertThat(probes.run(Check.tcp().within(LONG), instance("billing.example", server.getLocalPort()))
                            .toCompletableFuture()
                            .join()
                            .health())
                    .isEqualTo(Health.PASSING);
        }
    }

    @Test
    void anUnknownHostIsNamed() {
        // No resolver asks anybody for a label of more than 63 characters.
        String host = "x".repeat(64);
        assertThat(run(Check.http("/"), host, 80).reason()).isEqualTo("GET /: the host name " + host + " is unknown");
    }

    @Test
    void aClosedPortIsCritical() throws IOException {
        int port;
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
        assertThat(run(Check.tcp(), port).reason()).isEqualTo("connection to port " + port + ": Connection refused");
    }
}
