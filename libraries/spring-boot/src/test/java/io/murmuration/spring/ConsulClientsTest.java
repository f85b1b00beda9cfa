package io.murmuration.spring;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import io.murmuration.services.internal.ConsulFigures;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.cloud.consul.serviceregistry.ConsulAutoServiceRegistration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** An application whose Spring Cloud Consul is connected to its own port. */
@Tag("real-time")
@Tag("slow")
class ConsulClientsTest {

    private static final CompletableFuture<Boolean> NODE_WAS_STOPPING = new CompletableFuture<>();

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration(MurmurationAutoConfiguration.class)
    static class Registered {

        @Bean
        ConsulAutoServiceRegistration registration(ActorSystem<?> system) {
            new ConsulFigures("", 0, 0, 0, 0, 0, 0).report(system);
            CoordinatedShutdown shutdown = CoordinatedShutdown.get(system);
            return new ConsulAutoServiceRegistration(() ->
                    NODE_WAS_STOPPING.complete(shutdown.getShutdownReason().isPresent()));
        }
    }

    @Test
    void itDeregistersBeforeTheNodeStops() {
        Applications.start(Registered.class, "murmuration.consensus.transient=on")
                .close();

        assertThat(NODE_WAS_STOPPING).isCompletedWithValue(false);
    }
}
