package io.murmuration.spring.cloud;

import static io.murmuration.spring.cloud.CloudApplications.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.typed.ActorSystem;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.Kv;
import io.murmuration.consensus.Murmuration;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.ConfigEdit;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.Txn;
import io.murmuration.membership.Membership;
import io.murmuration.services.Services;
import io.murmuration.services.api.Health;
import io.murmuration.services.api.ServiceDefinition;
import io.murmuration.services.catalog.InstanceCodec;
import io.murmuration.services.catalog.SiteKeys;
import io.murmuration.services.catalog.SiteScope;
import io.murmuration.services.catalog.SiteState;
import io.murmuration.spring.MurmurationAutoConfiguration;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.cloud.client.discovery.event.InstanceRegisteredEvent;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.MapPropertySource;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

@Tag("real-time")
@Tag("slow")
class DiscoveryTest {

    private static final String OWN = "spring.cloud.murmuration.discovery.";

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @RestController
    static class Orders {

        final List<Class<?>> events = new CopyOnWriteArrayList<>();

        @Bean
        @LoadBalanced
        RestClient.Builder balanced() {
            return RestClient.builder();
        }

        @GetMapping("/hello")
        String hello() {
            return "hello";
        }

        @EventListener({HeartbeatEvent.class, InstanceRegisteredEvent.class})
        void hear(ApplicationEvent event) {
            events.add(event.getClass());
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration({
        MurmurationAutoConfiguration.class,
        MurmurationDiscoveryAutoConfiguration.class,
        MurmurationRefreshAutoConfiguration.class,
        RefreshAutoConfiguration.class
    })
    static class Small {}

    private static final class Other extends DefaultServiceInstance implements Registration {

        Other(String id, String host) {
            super(id, "billing", host, 8443, true);
        }
    }

    @Test
    void aServiceFailsOverToALinkedSiteUntilItsCopyIsTooOld() {
        try (ConfigurableApplicationContext context =
                CloudApplications.start(Small.class, "murmuration.services.failover.billing[0]=west")) {
            DiscoveryClient discovery = context.getBean(DiscoveryClient.class);
            Kv kv = Coordination.get(context.getBean(ActorSystem.class)).kv();
            Bytes far = InstanceCodec.encode(new io.murmuration.services.api.ServiceInstance(
                    "billing", "a", "10.0.2.1", 80, Map.of(), "alpha", 1, Health.PASSING, ""));
            Function<Long, Op> copiedAt = millis -> Op.put(
                    SiteKeys.state("west"),
                    new SiteState(
                                    "west",
                                    "",
                                    true,
                                    millis,
                                    Duration.ofHours(1),
                                    1,
                                    1,
                                    2,
                                    0,
                                    "",
                                    null,
                                    SiteScope.NOTHING)
                            .encode());
            kv.commitSite(Txn.of(
                            copiedAt.apply(System.currentTimeMillis()),
                            Op.put(Bytes.of("/_sites/west//_services/billing/a"), far),
                            Op.put(Bytes.of("/_sites/west//_services/stock/a"), far)))
                    .toCompletableFuture()
                    .join();

            assertThat(discovery.getInstances("billing"))
                    .extracting(found -> found.getHost())
                    .containsExactly("10.0.2.1");
            assertThat(discovery.getServices()).contains("billing").doesNotContain("stock");
            kv.commitSite(Txn.of(copiedAt.apply(0L))).toCompletableFuture().join();
            eventually(() -> assertThat(discovery.getInstances("billing")).isEmpty());
        }
    }

    @Test
    void anApplicationIsFoundUnderItsNameUntilItIsOutOfService() {
        try (ConfigurableApplicationContext context = CloudApplications.start(
                Orders.class,
                "spring.application.name=Order_Service",
                "spring.main.web-application-type=servlet",
                "server.port=0",
                "server.address=127.0.0.1",
                "spring.cloud.loadbalancer.cache.ttl=1h",
                "management.endpoints.web.exposure.include=serviceregistry",
                OWN + "health-check-path=/hello",
                OWN + "metadata.version=3")) {
            DiscoveryClient discovery = context.getBean(DiscoveryClient.class);
            Registration own = context.getBean(Registration.class);
            String port = context.getEnvironment().getProperty("local.server.port");

            eventually(() -> assertThat(discovery.getServices()).containsExactly("order-service"));
            assertThat(discovery.getInstances("ORDER-SERVICE")).singleElement().satisfies(found -> {
                assertThat(found.getUri())
                        .hasToString("http://127.0.0.1:" + port)
                        .isEqualTo(own.getUri());
                assertThat(found.getInstanceId()).isEqualTo("alpha:" + port).isEqualTo(own.getInstanceId());
                assertThat(found.getMetadata()).isEqualTo(Map.of("version", "3", "secure", "false"));
            });
            assertThat(context.getBean(ReactiveDiscoveryClient.class)
                            .getInstances("order-service")
                            .collectList()
                            .block())
                    .isEqualTo(discovery.getInstances("order-service"));
            RestClient balanced =
                    context.getBean("balanced", RestClient.Builder.class).build();
            assertThat(get(balanced, "http://order-service/hello")).isEqualTo("hello");
            eventually(() -> assertThat(context.getBean(Orders.class).events)
                    .contains(HeartbeatEvent.class, InstanceRegisteredEvent.class));

            LoadBalancerClient balancer = context.getBean(LoadBalancerClient.class);
            context.getBean(CatalogRegistry.class).setStatus(own, "OUT_OF_SERVICE");
            eventually(() -> assertThat(balancer.choose("order-service")).isNull());
            assertThat(get(RestClient.create(), own.getUri() + "/actuator/serviceregistry"))
                    .contains("OUT_OF_SERVICE");
            context.getBean(CatalogRegistry.class).setStatus(own, "UP");
            eventually(() -> assertThat(balancer.choose("order-service")).isNotNull());
        }
    }

    @Test
    void aNameIsLookedUpAsItIsWrittenBeforeItIsConverted() {
        try (ConfigurableApplicationContext context = CloudApplications.start(
                Small.class, "spring.application.name=Web_App", OWN + "port=80", OWN + "tags=blue,metrics")) {
            DiscoveryClient discovery = context.getBean(DiscoveryClient.class);
            Services services = context.getBean(Services.class);
            eventually(() -> assertThat(discovery.getInstances("Web_App"))
                    .extracting(ServiceInstance::getServiceId)
                    .containsExactly("web-app"));
            assertThat(done(services.find("web-app")).get(0).tags()).containsExactly("blue", "metrics");

            done(services.register(ServiceDefinition.of("batch", 0)).registered());
            services.register(ServiceDefinition.of("Web_App", 81));

            eventually(() -> assertThat(discovery.getInstances("Web_App"))
                    .extracting(ServiceInstance::getPort)
                    .containsExactly(81));
            assertThat(discovery.getInstances("WEB.APP"))
                    .extracting(ServiceInstance::getPort)
                    .containsExactly(80);
            assertThat(discovery.getInstances("batch")).as("without a port").isEmpty();
            assertThat(discovery.getServices()).containsExactly("Web_App", "web-app");
        }
    }

    @Test
    void aStatusEndsWithItsProcessAndMaintenanceOutlivesIt(@TempDir Path folder) {
        String[] shop = {
            OWN + "port=80", "murmuration.consensus.storage=disk", "murmuration.consensus.data-dir=" + folder
        };
        try (ConfigurableApplicationContext first = CloudApplications.start(Small.class, shop)) {
            CatalogRegistry registry = first.getBean(CatalogRegistry.class);
            Registration own = first.getBean(Registration.class);
            eventually(() -> assertThat(status(first)).isEqualTo("UP"));

            registry.setStatus(own, "DOWN");
            assertThat(status(first)).isEqualTo("OUT_OF_SERVICE");
            assertThat(done(registry.add(own)).isUsable())
                    .as("registered again")
                    .isFalse();
        }
        try (ConfigurableApplicationContext second = CloudApplications.start(Small.class, shop)) {
            eventually(() -> assertThat(status(second)).isEqualTo("UP"));
            done(second.getBean(Services.class).beginMaintenance("application", "alpha:80", "new disk"));
        }
        try (ConfigurableApplicationContext third = CloudApplications.start(Small.class, shop)) {
            eventually(() -> assertThat(status(third)).isEqualTo("OUT_OF_SERVICE"));
            third.getBean(CatalogRegistry.class).setStatus(third.getBean(Registration.class), "UP");
            assertThat(status(third)).isEqualTo("UP");
        }
    }

    @Test
    void aStatusThatAnEarlierReleaseKeptAsMaintenanceEndsWithTheNextRegistration() {
        try (ConfigurableApplicationContext context = CloudApplications.start(Small.class, OWN + "port=80")) {
            eventually(() -> assertThat(status(context)).isEqualTo("UP"));
            done(context.getBean(Services.class).beginMaintenance("application", "alpha:80", "set by the application"));
            assertThat(status(context)).isEqualTo("OUT_OF_SERVICE");

            context.getBean(CatalogRegistry.class).register(context.getBean(Registration.class));

            eventually(() -> assertThat(status(context)).isEqualTo("UP"));
        }
    }

    private static String status(ConfigurableApplicationContext context) {
        return context.getBean(CatalogRegistry.class).getStatus(context.getBean(Registration.class));
    }

    private static <T> T done(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }

    @Test
    void aListenerOfHeartbeatsHearsOfEachChangeOfAServiceThatStays() {
        try (ConfigurableApplicationContext context = CloudApplications.start(Small.class)) {
            DiscoveryClient discovery = context.getBean(DiscoveryClient.class);
            Services services = context.getBean(Services.class);
            List<Object> values = new CopyOnWriteArrayList<>();
            AtomicReference<List<ServiceInstance>> heard = new AtomicReference<>(discovery.getInstances("stock"));
            context.addApplicationListener(event -> {
                if (event instanceof HeartbeatEvent heartbeat) {
                    values.add(heartbeat.getValue());
                    heard.set(discovery.getInstances("stock"));
                }
            });
            Consumer<List<Integer>> hears = ports -> eventually(() ->
                    assertThat(heard.get()).extracting(ServiceInstance::getPort).isEqualTo(ports));

            var first = services.register(ServiceDefinition.of("stock", 81));
            hears.accept(List.of(81));
            services.register(ServiceDefinition.of("stock", 82));
            hears.accept(List.of(81, 82));
            done(services.beginMaintenance("stock", "alpha:82", "new disk"));
            hears.accept(List.of(81));
            done(services.endMaintenance("stock", "alpha:82"));
            hears.accept(List.of(81, 82));
            first.close();
            hears.accept(List.of(82));

            assertThat(values).doesNotHaveDuplicates();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "murmuration.membership.tags.zone=east, spring.main.lazy-initialization=true, east",
        "murmuration.membership.tags.zone=east, " + OWN + "metadata.zone=west, west",
        "spring.cloud.loadbalancer.zone=east, " + OWN + "metadata.zone=west, east"
    })
    void theLoadBalancerPrefersTheZoneOfTheApplication(String one, String other, String preferred) {
        try (ConfigurableApplicationContext context = CloudApplications.start(
                Orders.class, "spring.cloud.loadbalancer.configurations=zone-preference", one, other)) {
            for (String zone : List.of("east", "west")) {
                done(context.getBean(Services.class)
                        .register(ServiceDefinition.of("stock", 80).as(zone).with("zone", zone))
                        .registered());
            }
            eventually(() -> assertThat(context.getBean(DiscoveryClient.class).getInstances("stock"))
                    .hasSize(2));
            LoadBalancerClient balancer = context.getBean(LoadBalancerClient.class);

            assertThat(Stream.generate(
                                    () -> balancer.choose("stock").getMetadata().get("zone"))
                            .limit(4))
                    .containsOnly(preferred);
        }
    }

    private static String get(RestClient client, String uri) {
        return client.get().uri(uri).retrieve().body(String.class);
    }

    @Test
    void anApplicationWithoutAPortFindsAndRegistersOthers() {
        try (ConfigurableApplicationContext context = CloudApplications.start(Small.class)) {
            DiscoveryClient discovery = context.getBean(DiscoveryClient.class);
            CatalogRegistry registry = context.getBean(CatalogRegistry.class);

            registry.register(new Other("one", "127.0.0.1"));
            registry.register(new Other("one", "::1"));

            eventually(() -> assertThat(discovery.getInstances("billing"))
                    .extracting(ServiceInstance::getUri)
                    .containsExactly(URI.create("https://[::1]:8443")));
            assertThat(discovery.getServices()).containsExactly("billing");
            assertThat(List.of("", "bill", "billing/alpha", "x".repeat(100_000)))
                    .allSatisfy(name -> assertThat(discovery.getInstances(name)).isEmpty());
            assertThatThrownBy(() -> registry.setStatus(new Other("one", "::1"), "ASLEEP"))
                    .hasMessageContaining("not 'ASLEEP'");
            registry.deregister(new Other("one", "::1"));
            eventually(() -> assertThat(discovery.getServices()).isEmpty());
        }
    }

    @Test
    void anApplicationStartsWithoutAMajorityAndCatchesUpWhenThereIsOne() {
        try (ConfigurableApplicationContext context = CloudApplications.start(
                Small.class,
                "spring.config.import=optional:murmuration:",
                "murmuration.spring.await-import=0s",
                "murmuration.consensus.expect=2",
                "murmuration.consensus.client.deadline=200ms",
                "server.ssl.bundle=web",
                OWN + "hostname=shop.example",
                OWN + "port=8443")) {
            assertThat(context.getBean(Registration.class).getUri()).hasToString("https://shop.example:8443");
            assertThatThrownBy(context.getBean(ReactiveDiscoveryClient.class).getServices()::blockLast)
                    .isInstanceOf(CoordinationException.class);
            assertThatThrownBy(context.getBean(DiscoveryClient.class)::getServices)
                    .isInstanceOf(CoordinationException.class);

            try (Murmuration beta = join(context.getBean(Membership.class))) {
                beta.coordination().config().publish(ConfigEdit.set("application.yml", "colour: red"));

                eventually(() -> assertThat(context.getEnvironment().getProperty("colour"))
                        .isEqualTo("red"));
                eventually(
                        () -> assertThat(context.getBean(Catalog.class).ready()).isCompleted());
                eventually(
                        () -> assertThat(context.getBean(DiscoveryClient.class).getInstances("application"))
                                .extracting(ServiceInstance::getUri)
                                .containsExactly(URI.create("https://shop.example:8443")));
            }
        }
    }

    private static Murmuration join(Membership first) {
        return Murmuration.start(Map.of(
                "murmuration.membership.name",
                "beta",
                "murmuration.membership.bind.port",
                0,
                "murmuration.membership.profile",
                "fast",
                "murmuration.membership.seeds",
                List.of(first.view().live().get(0).address().toString()),
                "murmuration.consensus.expect",
                2,
                "murmuration.consensus.storage",
                "memory"));
    }

    @ParameterizedTest
    @CsvSource({
        "spring.cloud.discovery.enabled, false, false, false",
        "spring.cloud.murmuration.discovery.enabled, false, false, false",
        "murmuration.spring.enabled, false, false, false",
        "spring.cloud.discovery.blocking.enabled, false, true, true",
        "spring.cloud.discovery.reactive.enabled, true, false, true",
        "spring.cloud.service-registry.enabled, true, true, false",
        "spring.cloud.service-registry.auto-registration.enabled, true, true, false",
        "spring.cloud.murmuration.discovery.register, true, true, false"
    })
    void eachSwitchTurnsOffItsPart(String name, boolean blocking, boolean reactive, boolean registers) {
        try (AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext()) {
            context.getEnvironment()
                    .getPropertySources()
                    .addFirst(new MapPropertySource("test", Map.of(name, "false")));
            context.register(Small.class);
            // Decides which beans there are, and makes none.
            context.refreshForAotProcessing(new RuntimeHints());

            assertThat(Stream.of(DiscoveryClient.class, ReactiveDiscoveryClient.class, AutoRegistration.class)
                            .map(type -> context.getBeanNamesForType(type, true, false).length > 0))
                    .containsExactly(blocking, reactive, registers);
        }
    }

    @Test
    void anUnknownSettingEndsTheStart() {
        assertThatThrownBy(() -> CloudApplications.start(Small.class, OWN + "prefer-ip-address=true"))
                .hasStackTraceContaining("prefer-ip-address");
    }
}
