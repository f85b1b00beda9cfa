package io.murmuration.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import io.murmuration.config.ConfigService;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.Locks;
import io.murmuration.consensus.Murmuration;
import io.murmuration.management.Management;
import io.murmuration.membership.Membership;
import io.murmuration.services.Services;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import net.javacrumbs.shedlock.core.LockProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.integration.support.locks.LockRegistry;

@Tag("real-time")
@Execution(ExecutionMode.CONCURRENT)
class MurmurationAutoConfigurationTest {

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Plain {}

    @Test
    void anApplicationHasANodeWhichEndsWithIt() throws ReflectiveOperationException {
        ActorSystem<?> system;
        try (ConfigurableApplicationContext context = Applications.start(
                Plain.class, "murmuration.membership.name=a", "murmuration.spring.await-cluster=30s")) {
            system = context.getBean(ActorSystem.class);
            Coordination coordination = context.getBean(Coordination.class);
            coordination.kv().put("greeting", "hello").toCompletableFuture().join();

            assertThat(context.getBean(Membership.class).self().name()).isEqualTo("a");
            assertThat(context.getBean(Management.class).settings().enabled()).isFalse();
            for (Class<?> type : new Class<?>[] {
                Locks.class, ConfigService.class, Services.class, LockRegistry.class, LockProvider.class
            }) {
                assertThat(context.getBean(type)).isNotNull();
            }
            pause(context);
            assertThat(coordination.kv().get("greeting").toCompletableFuture().join())
                    .isPresent();

            context.stop();
            assertThatThrownBy(context::start).rootCause().hasMessageContaining("create a new context");
        }
        assertThat(Applications.hasEnded(system)).isTrue();
    }

    /** Spring 7 pauses test contexts that are not in use, and starts them again. */
    private static void pause(ConfigurableApplicationContext context) throws ReflectiveOperationException {
        boolean possible = false;
        for (var method : ConfigurableApplicationContext.class.getMethods()) {
            possible |= method.getName().equals("pause");
        }
        if (possible) {
            ConfigurableApplicationContext.class.getMethod("pause").invoke(context);
            ConfigurableApplicationContext.class.getMethod("restart").invoke(context);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class WithSystem {

        @Bean
        ActorSystem<Void> system() {
            return ActorSystem.create(
                    Behaviors.empty(),
                    "own",
                    com.typesafe.config.ConfigFactory.parseString("""
                            include "murmuration-artery.conf"
                            akka.coordinated-shutdown.run-by-jvm-shutdown-hook = off
                            murmuration.membership { bind.port = 0, name = own }
                            murmuration.consensus { expect = 1, storage = memory }
                            """)
                            .withFallback(com.typesafe.config.ConfigFactory.load()));
        }

        @Bean
        LockProvider locks() {
            return configuration -> Optional.empty();
        }
    }

    @Test
    void theNodeOfTheApplicationsActorSystemIsUsed() {
        ActorSystem<?> system;
        try (ConfigurableApplicationContext context = Applications.start(WithSystem.class)) {
            system = context.getBean(ActorSystem.class);

            assertThat(system.name()).isEqualTo("own");
            assertThat(context.getBean(Membership.class).self().name()).isEqualTo("own");
            assertThat(context.getBean(LockProvider.class)).isNotInstanceOf(MurmurationLockProvider.class);
        }
        assertThat(Applications.hasEnded(system)).isTrue();
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class WithNode {

        @Bean
        Murmuration node() {
            return Murmuration.start(Map.of(
                    "murmuration.membership.name",
                    "started",
                    "murmuration.membership.bind.port",
                    0,
                    "murmuration.consensus.expect",
                    1,
                    "murmuration.consensus.storage",
                    "memory"));
        }
    }

    @Test
    void aNodeThatTheApplicationHasStartedIsUsed() {
        try (ConfigurableApplicationContext context = Applications.start(WithNode.class)) {
            assertThat(context.getBean(Membership.class).self().name()).isEqualTo("started");
            ActorSystem<?> system = context.getBean(ActorSystem.class);
            assertThat(system).isSameAs(context.getBean(Murmuration.class).system());
        }
    }

    @Test
    void itCanBeSwitchedOff() {
        try (ConfigurableApplicationContext context =
                Applications.start(Plain.class, "murmuration.spring.enabled=false")) {
            assertThat(context.getBeansOfType(ActorSystem.class)).isEmpty();
            assertThat(context.getBeansOfType(LockProvider.class)).isEmpty();
        }
    }

    private static final AtomicReference<ActorSystem<?>> FAILED = new AtomicReference<>();

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Failing {

        @Bean
        Object failing(Coordination coordination, ActorSystem<?> system) {
            FAILED.set(system);
            throw new IllegalStateException("this bean fails");
        }
    }

    @Test
    void theNodeEndsIfTheApplicationCannotStart() {
        assertThatThrownBy(() -> Applications.start(Failing.class)).rootCause().hasMessage("this bean fails");

        assertThat(Applications.hasEnded(FAILED.get())).isTrue();
    }

    /** Spring prints the description alone, not a stack trace. */
    @Test
    void aNodeThatCannotStartIsExplained(@TempDir Path folder) {
        String disk = "murmuration.consensus.storage=disk";
        String dir = "murmuration.consensus.data-dir=" + folder.resolve("data");
        try (ConfigurableApplicationContext context = Applications.start(
                Plain.class, "murmuration.membership.name=a", disk, dir, "murmuration.spring.await-cluster=30s")) {
            String address = String.valueOf(context.getBean(Membership.class)
                    .view()
                    .member("a")
                    .orElseThrow()
                    .address());
            String port = address.substring(address.lastIndexOf(':') + 1);

            assertExplained("set murmuration.membership.bind.port", "murmuration.membership.bind.port=" + port);
            assertExplained(
                    "set another murmuration.membership.name",
                    "murmuration.membership.name=a",
                    "murmuration.membership.seeds=" + address);
            assertExplained("another node has it open", disk, dir);
            assertExplained(
                    "no cluster after", "murmuration.consensus.expect=3", "murmuration.spring.await-cluster=100ms");
        }
    }

    private static void assertExplained(String why, String... settings) {
        assertThatThrownBy(() -> Applications.start(Plain.class, settings)).satisfies(failure -> {
            FailureAnalysis analysis = new StartFailureAnalyzer().analyze(failure);
            assertThat(analysis).isNotNull();
            assertThat(analysis.getDescription()).contains(why);
        });
    }

    @Test
    void aWrongSettingIsExplained() {
        assertThatThrownBy(() -> Applications.start(Plain.class, "murmuration.management.bind.port=-1"))
                .satisfies(failure -> {
                    FailureAnalysis analysis = new StartFailureAnalyzer().analyze(failure);
                    assertThat(analysis).isNotNull();
                    assertThat(analysis.getDescription())
                            .isEqualTo("murmuration.management.bind.port = -1: must be from 0 to 65535");
                    assertThat(analysis.getAction()).contains("murmuration.management.bind.port");
                });
    }
}
