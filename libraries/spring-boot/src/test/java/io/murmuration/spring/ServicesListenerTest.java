package io.murmuration.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.consensus.Murmuration;
import io.murmuration.services.Services;
import io.murmuration.services.api.ServiceDefinition;
import io.murmuration.services.api.ServiceInstance;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** An application is in rotation only while its servers listen. */
@Tag("real-time")
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class ServicesListenerTest {

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String DEFINED = "murmuration.services.instances.shop.port=8080";

    private static List<String> inRotation(Services services) {
        return services.find("shop").toCompletableFuture().join().stream()
                .map(ServiceInstance::id)
                .toList();
    }

    /**
     * A server that is no web server of Spring Boot, such as one for gRPC. It starts last and stops
     * first.
     */
    static class Server implements SmartLifecycle {

        private final Services services;
        private volatile boolean running;
        volatile List<String> atStart = List.of("not started");
        volatile List<String> atStop = List.of("not stopped");

        Server(Services services) {
            this.services = services;
        }

        @Override
        public void start() {
            // When this is in the catalogue, so is what was registered before.
            services.register(ServiceDefinition.of("other", 1))
                    .registered()
                    .toCompletableFuture()
                    .join();
            atStart = inRotation(services);
            running = true;
        }

        @Override
        public void stop() {
            atStop = inRotation(services);
            running = false;
        }

        @Override
        public boolean isRunning() {
            return running;
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @Import(Server.class)
    static class Plain {}

    @Test
    void withoutAWebServerItIsRegisteredAfterTheStartAndDeregisteredBeforeTheStop() {
        assertInRotationWhileTheServerRuns(Applications.start(Plain.class, DEFINED));
    }

    private static void assertInRotationWhileTheServerRuns(ConfigurableApplicationContext context) {
        Server server = context.getBean(Server.class);
        Services services = context.getBean(Services.class);
        try (context) {
            assertThat(server.atStart).isEmpty();
            await().atMost(PATIENCE).until(() -> inRotation(services).size() == 1);
        }
        assertThat(server.atStop).isEmpty();
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @Import(Server.class)
    static class WithNode {

        @Bean
        Murmuration node() {
            return Murmuration.start(Map.of(
                    "murmuration.membership.bind.port",
                    0,
                    "murmuration.consensus.expect",
                    1,
                    "murmuration.consensus.storage",
                    "memory",
                    "murmuration.services.instances.shop.port",
                    8080));
        }
    }

    @Test
    void soItIsWithANodeThatTheApplicationHasStarted() {
        assertInRotationWhileTheServerRuns(Applications.start(WithNode.class));
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @Import(Orders.class)
    static class Web {}

    @RestController
    static class Orders {

        private final Services services;
        final CountDownLatch begun = new CountDownLatch(1);

        Orders(Services services) {
            this.services = services;
        }

        @GetMapping("/order")
        String order() {
            begun.countDown();
            await().atMost(PATIENCE).until(() -> inRotation(services).isEmpty());
            return "whole answer";
        }
    }

    @Test
    void itLeavesWhileTheWebServerStillAnswersARequest() throws InterruptedException {
        ConfigurableApplicationContext context =
                Applications.start(WebApplicationType.SERVLET, Web.class, "server.port=0", "server.shutdown=graceful");
        Services services = context.getBean(Services.class);
        services.register(ServiceDefinition.of("shop", 8080))
                .registered()
                .toCompletableFuture()
                .join();
        String port = context.getEnvironment().getProperty("local.server.port");
        CompletableFuture<String> answer = HttpClient.newHttpClient()
                .sendAsync(
                        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/order"))
                                .build(),
                        HttpResponse.BodyHandlers.ofString())
                .thenApply(HttpResponse::body);
        context.getBean(Orders.class).begun.await();

        context.close();

        assertThat(answer.join()).isEqualTo("whole answer");
    }
}
