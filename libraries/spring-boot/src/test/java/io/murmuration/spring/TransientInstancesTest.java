package io.murmuration.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import akka.actor.typed.ActorSystem;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.Kv;
import io.murmuration.consensus.bootstrap.Fleet;
import io.murmuration.consensus.bootstrap.NodeAdvertisement.Stage;
import io.murmuration.membership.Membership;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.support.GenericApplicationContext;

@Tag("process")
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class TransientInstancesTest {

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String TRANSIENT = "murmuration.consensus.transient=on";
    private static final String AWAITED = "murmuration.spring.await-cluster=60s";

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Plain {}

    private static ConfigurableApplicationContext first() {
        return Applications.start(Plain.class, TRANSIENT, AWAITED, "murmuration.membership.name=old");
    }

    private static String seed(ConfigurableApplicationContext first) {
        return "murmuration.membership.seeds="
                + first.getBean(Membership.class)
                        .view()
                        .member("old")
                        .orElseThrow()
                        .address();
    }

    private static List<String> replicas(ConfigurableApplicationContext context) {
        return context.getBean(Coordination.class).admin().status().toCompletableFuture().join().replicas().stream()
                .map(replica -> replica.address().node())
                .toList();
    }

    private static Kv kv(ConfigurableApplicationContext context) {
        return context.getBean(Coordination.class).kv();
    }

    @Test
    void theHandoverBeginsWhenTheApplicationClosesAndNotWhenAChildDoes() {
        try (ConfigurableApplicationContext old = first()) {
            GenericApplicationContext child = new GenericApplicationContext(old);
            child.refresh();
            child.close();
            try (ConfigurableApplicationContext heir =
                    Applications.start(Plain.class, TRANSIENT, AWAITED, seed(old), "murmuration.membership.name=new")) {
                await().atMost(PATIENCE).until(() -> replicas(heir).contains("new"));
                assertThat(Fleet.of(old.getBean(Membership.class).view()).instances())
                        .extracting(Fleet.Instance::stage)
                        .containsOnly(Stage.STAYING);

                // No life cycle stops before this listener has returned.
                Kv ofOld = kv(old);
                CompletableFuture<Void> usedAfterHandover = new CompletableFuture<>();
                old.addApplicationListener((ApplicationListener<?>) event -> {
                    if (event instanceof ContextClosedEvent) {
                        await().atMost(PATIENCE).until(() -> replicas(heir).equals(List.of("new")));
                        ofOld.put("last", "request").toCompletableFuture().join();
                        usedAfterHandover.complete(null);
                    }
                });
                SpringApplication.exit(old);

                assertThat(usedAfterHandover).isCompleted();
            }
        }
    }

    @Test
    void springWaitsForTheFinalBackupOfAnInstanceWithoutNameAndDirectory(@TempDir Path folder) throws IOException {
        Path yaml = Files.writeString(folder.resolve("application.yml"), """
                murmuration.consensus:
                  transient: on
                  backup.dir: %s
                spring.lifecycle.timeout-per-shutdown-phase: 1ms
                """.formatted(folder.resolve("backups")));
        String[] settings = {"spring.config.location=" + yaml.toUri(), "murmuration.consensus.storage=disk", AWAITED};
        ActorSystem<?> system;
        try (ConfigurableApplicationContext last = Applications.start(Plain.class, settings)) {
            system = last.getBean(ActorSystem.class);
            kv(last).put("greeting", "hello").toCompletableFuture().join();
        }
        assertThat(Applications.hasEnded(system)).isTrue();

        try (ConfigurableApplicationContext next = Applications.start(Plain.class, settings)) {
            assertThat(kv(next).get("greeting").toCompletableFuture().join()).isPresent();
        }
    }

    @Test
    @Tag("rollouts")
    void anInstanceIsNotReadyWhileItsHeapCannotHoldTheStore(@TempDir Path folder) throws Exception {
        try (ConfigurableApplicationContext old = first()) {
            int keys = 28;
            for (int i = 0; i < keys; i++) {
                kv(old).put("large/" + i, "x".repeat(500_000))
                        .toCompletableFuture()
                        .join();
            }
            int port;
            try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
                port = free.getLocalPort();
            }
            Path log = folder.resolve("log");
            Process small = withSmallHeap(seed(old), port, log);
            try {
                awaitStart(small, port, log);
                await().atMost(PATIENCE)
                        .ignoreExceptionsInstanceOf(IOException.class)
                        .untilAsserted(() -> assertThat(readiness(port))
                                .contains("\"readinessState\":{\"status\":\"UP\"}", "start it with more than -Xmx")
                                .startsWith("503"));

                for (int i = 0; i < keys; i++) {
                    kv(old).delete("large/" + i).toCompletableFuture().join();
                }
                long newest = kv(old).put("small", "").toCompletableFuture().join();
                kv(old).compact(newest).toCompletableFuture().join();

                await().atMost(PATIENCE)
                        .untilAsserted(() -> assertThat(readiness(port)).startsWith("200"));
            } finally {
                small.destroyForcibly().waitFor();
            }
        }
    }

    private static Process withSmallHeap(String seed, int port, Path log) throws IOException {
        return new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-Xmx72m",
                        "-cp",
                        System.getProperty("java.class.path"),
                        SpringApplication.class.getName(),
                        "--spring.main.sources=" + Plain.class.getName(),
                        "--" + TRANSIENT,
                        "--" + seed,
                        "--murmuration.membership.bind.port=0",
                        "--murmuration.membership.profile=fast",
                        "--murmuration.consensus.storage=memory",
                        "--server.address=127.0.0.1",
                        "--server.port=" + port,
                        "--management.endpoint.health.probes.enabled=true",
                        "--management.endpoint.health.show-details=always",
                        "--management.endpoint.health.group.readiness.include=readinessState,murmuration")
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
    }

    /** A start takes seconds of a processor, which a busy machine may give over minutes. */
    private static void awaitStart(Process application, int port, Path log) {
        await().atMost(Duration.ofMinutes(10))
                .failFast(() -> assertThat(application.isAlive())
                        .as(Files.readString(log))
                        .isTrue())
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> !readiness(port).isEmpty());
    }

    private static String readiness(int port) throws IOException, InterruptedException {
        URI uri = URI.create("http://127.0.0.1:" + port + "/actuator/health/readiness");
        HttpResponse<String> response = HttpClient.newHttpClient()
                .send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
        return response.statusCode() + " " + response.body();
    }
}
