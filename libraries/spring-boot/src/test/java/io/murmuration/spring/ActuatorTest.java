package io.murmuration.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

@Tag("real-time")
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class ActuatorTest {

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @Import(Work.class)
    static class Web {}

    static class Work {

        @LeaderOnly("report")
        void report() {}
    }

    private static ConfigurableApplicationContext start(String... more) {
        String[] settings = new String[more.length + 3];
        settings[0] = "server.port=0";
        settings[1] = "management.endpoints.web.exposure.include=*";
        settings[2] = "management.endpoint.health.show-details=always";
        System.arraycopy(more, 0, settings, 3, more.length);
        return Applications.start(WebApplicationType.SERVLET, Web.class, settings);
    }

    private static String get(ConfigurableApplicationContext context, String path)
            throws IOException, InterruptedException {
        URI uri = URI.create(
                "http://127.0.0.1:" + context.getEnvironment().getProperty("local.server.port") + "/actuator/" + path);
        HttpResponse<String> response = HttpClient.newHttpClient()
                .send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
        return response.statusCode() + " " + response.body();
    }

    @Test
    void healthMembersAndMetricsAreThere() throws Exception {
        try (ConfigurableApplicationContext context = start("murmuration.membership.name=alpha")) {
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(get(context, "health"))
                            .startsWith("200")
                            .contains("\"murmuration\":{\"status\":\"UP\"}"));
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(get(context, "murmuration"))
                            .contains("\"self\":\"alpha\"")
                            .contains("\"leader\":\"alpha\"")
                            .contains("\"leads\":{\"report\":true}"));
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(get(context, "metrics")).contains("\"murmuration."));
        }
    }

    @Test
    void aNodeWithoutAMajorityIsDownAndSaysWhatItWaitsFor() throws Exception {
        try (ConfigurableApplicationContext context = start("murmuration.consensus.expect=3")) {
            await().atMost(PATIENCE)
                    .untilAsserted(() ->
                            assertThat(get(context, "health")).startsWith("503").contains("sees 1 of 3 voters"));
        }
    }
}
