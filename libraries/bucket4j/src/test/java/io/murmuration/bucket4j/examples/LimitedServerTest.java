package io.murmuration.bucket4j.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.bucket4j.distributed.proxy.ProxyManager;
import io.murmuration.bucket4j.Bucket4jMurmuration;
import io.murmuration.consensus.Murmuration;
import io.murmuration.consensus.MurmurationClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Two instances of {@link LimitedServer} as processes. The third voter runs in this process. */
@Tag("process")
@Tag("rollouts")
class LimitedServerTest {

    private static final int CALLERS = 4;
    private static final String LISTENING = "listening on port ";

    private final List<Process> processes = new ArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();

    @TempDir
    Path folder;

    @AfterEach
    void stop() throws InterruptedException {
        threads.shutdownNow();
        for (Process process : processes) {
            process.destroyForcibly().waitFor();
        }
    }

    @Test
    @Timeout(120)
    void theLimitHoldsAcrossTwoInstancesAndAfterOneIsKilled() throws Exception {
        int seed = freePort();
        CompletableFuture<Integer> alphaStarts = start(settings("alpha", 0, seed));
        CompletableFuture<Integer> betaStarts = start(settings("beta", 0, seed));
        ProxyManager<String> outside;
        try (Murmuration third = Murmuration.start(settings("gamma", seed, seed))) {
            int alpha = alphaStarts.get();
            int beta = betaStarts.get();
            assertThat(granted("ann", () -> {}, alpha, beta)).isEqualTo(100);

            // Each caller of the killed instance may lose the token of one request.
            assertThat(granted("bob", processes.get(0)::destroyForcibly, alpha, beta))
                    .isBetween(100 - 2 * CALLERS, 100);
            processes.get(0).waitFor();

            assertThat(granted("ann", () -> {}, beta)).isZero();
            assertThat(granted("bob", () -> {}, beta)).isZero();
            assertThat(granted("cy", () -> {}, beta)).isEqualTo(100);
            assertThat(third.coordination()
                            .kv()
                            .get("bucket4j/cy")
                            .toCompletableFuture()
                            .get())
                    .isPresent();
            try (MurmurationClient client = MurmurationClient.connect("127.0.0.1:" + seed)) {
                outside = Bucket4jMurmuration.builder(client).build();
                assertThat(LimitedServer.status(outside, "cy")).isEqualTo(429);
                assertThat(LimitedServer.status(outside, "dan")).isEqualTo(200);
            }
        }
        assertThat(LimitedServer.status(outside, "dan")).isEqualTo(503);
        assertThat(outside.asAsync()
                        .getProxyConfiguration("dan")
                        .handle((found, failure) -> failure)
                        .get())
                .isNotNull();
    }

    /**
     * Asks the instances at once until they refuse or are gone. Runs something at the 40th grant.
     */
    private int granted(String user, Runnable midway, int... ports) throws Exception {
        AtomicInteger granted = new AtomicInteger();
        List<Callable<Void>> callers = new ArrayList<>();
        for (int port : ports) {
            callers.addAll(Collections.nCopies(CALLERS, () -> {
                for (int status = ask(port, user); status == 200 || status == 503; status = ask(port, user)) {
                    if (status == 200 && granted.incrementAndGet() == 40) {
                        midway.run();
                    }
                    assertThat(granted).hasValueLessThanOrEqualTo(100);
                }
                return null;
            }));
        }
        for (Future<Void> caller : threads.invokeAll(callers)) {
            caller.get();
        }
        return granted.get();
    }

    private static int ask(int port, String user) {
        try {
            URI address = URI.create("http://127.0.0.1:" + port + "/" + user);
            return ((HttpURLConnection) address.toURL().openConnection(Proxy.NO_PROXY)).getResponseCode();
        } catch (IOException gone) {
            return 0;
        }
    }

    private Map<String, Object> settings(String name, int port, int seed) {
        Map<String, Object> settings = new HashMap<>();
        settings.put("murmuration.membership.name", name);
        settings.put("murmuration.membership.bind.port", port);
        settings.put("murmuration.membership.seeds", "127.0.0.1:" + seed);
        settings.put("murmuration.consensus.bind.port", port);
        settings.put("murmuration.consensus.expect", 3);
        settings.put("murmuration.consensus.data-dir", folder.resolve(name).toString());
        return settings;
    }

    /** Returns the port of the instance's HTTP server. */
    private CompletableFuture<Integer> start(Map<String, Object> settings) throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx128m"));
        settings.forEach((key, value) -> command.add("-D" + key + "=" + value));
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), LimitedServer.class.getName()));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        processes.add(process);
        CompletableFuture<Integer> port = new CompletableFuture<>();
        threads.execute(() -> {
            StringBuilder printed = new StringBuilder();
            try {
                process.inputReader().lines().forEach(line -> {
                    printed.append(line).append('\n');
                    if (line.contains(LISTENING)) {
                        port.complete(Integer.valueOf(line.substring(line.lastIndexOf(' ') + 1)));
                    }
                });
            } catch (UncheckedIOException killed) {
                printed.append(killed);
            }
            port.completeExceptionally(new AssertionError("the instance has ended:\n" + printed));
        });
        return port;
    }

    /** Returns a port that is free for TCP and UDP. */
    private static int freePort() throws IOException {
        InetAddress host = InetAddress.getLoopbackAddress();
        try (ServerSocket tcp = new ServerSocket(0, 1, host);
                DatagramSocket udp = new DatagramSocket(tcp.getLocalPort(), host)) {
            return udp.getLocalPort();
        }
    }
}
