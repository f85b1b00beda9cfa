package io.murmuration.micrometer;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.ConfigFactory;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.SingletonWorker;
import io.murmuration.management.Management;
import io.murmuration.services.Services;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a real node exports through Micrometer, and what its own endpoint shows. */
@Tag("real-time")
class EndpointMetricsTest {

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Pattern BOUND = Pattern.compile("le=\"([^\"]+)\"");

    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);

    @TempDir
    private Path folder;

    private ActorSystem<Void> service;

    @BeforeEach
    void start() {
        service = ActorSystem.create(
                Behaviors.empty(),
                "service",
                ConfigFactory.parseString("""
                        include "murmuration-jackson.conf"
                        murmuration.membership { name = alpha, bind.port = 0, profile = fast }
                        murmuration.consensus { storage = memory, expect = 1, bind.port = 0 }
                        murmuration.management { bind.port = 0, run-dir = "%s" }
                        """.formatted(folder)).withFallback(ConfigFactory.load()));
    }

    @AfterEach
    void stop() {
        service.terminate();
        service.getWhenTerminated().toCompletableFuture().join();
    }

    private String endpoint() throws Exception {
        int port = Management.get(service).start().toCompletableFuture().join().getPort();
        return HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/metrics"))
                                .build(),
                        HttpResponse.BodyHandlers.ofString())
                .body();
    }

    /** Returns the kinds, names and labels of all values but those of HTTP. */
    private static Set<String> series(String text) {
        Set<String> series = new TreeSet<>();
        String kind = "";
        for (String line : text.split("\n", -1)) {
            if (line.startsWith("# TYPE")) {
                kind = line.substring(line.lastIndexOf(' ') + 1);
            } else if (line.startsWith("murmuration_") && !line.startsWith("murmuration_http_")) {
                series.add(kind + " " + plain(line.substring(0, line.lastIndexOf(' '))));
            }
        }
        return series;
    }

    /** The bounds of buckets are numbers, which can be written in several ways. */
    private static String plain(String name) {
        Matcher bound = BOUND.matcher(name);
        return bound.find()
                ? bound.replaceFirst("le=\"" + Double.valueOf(bound.group(1).replace("+Inf", "Infinity")) + "\"")
                : name;
    }

    @Test
    void prometheusGetsTheSameFromMicrometerAsFromTheEndpoint() throws Exception {
        try (MurmurationMetrics metrics = new MurmurationMetrics(service)) {
            metrics.bindTo(registry);
            Coordination coordination = Coordination.get(service);
            coordination.locked("account", PATIENCE, held -> {});
            coordination.singleton(SingletonWorker.of("billing", String.class, token -> Behaviors.ignore()));
            Services.get(service);

            Awaitility.await()
                    .atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(series(registry.scrape()))
                            .contains("gauge murmuration_worker_running{worker=\"billing\"}")
                            .contains("gauge murmuration_services_registered")
                            .isEqualTo(series(endpoint())));
            assertThat(registry.scrape())
                    .contains("murmuration_lock_acquire_seconds_bucket{le=\"+Inf\"} 1")
                    .contains("murmuration_group_is_leader{group=\"store\"} 1");
        }
        assertThat(registry.scrape()).isEmpty();
        assertThat(registry.getMeters()).isEmpty();
    }

    @Test
    void theEndOfTheActorSystemRemovesTheMeters() {
        ActorSystem<?> system = service;
        // tag::micrometer
        MurmurationMetrics metrics = new MurmurationMetrics(system);
        metrics.bindTo(registry);
        // end::micrometer
        Awaitility.await().atMost(PATIENCE).until(() -> registry.scrape().contains("murmuration_view_version"));

        service.terminate();

        Awaitility.await().atMost(PATIENCE).until(() -> registry.getMeters().isEmpty());
    }
}
