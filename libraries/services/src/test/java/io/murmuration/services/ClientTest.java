package io.murmuration.services;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.ManualTime;
import akka.actor.testkit.typed.javadsl.TestProbe;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.typesafe.config.ConfigFactory;
import io.murmuration.consensus.Murmuration;
import io.murmuration.consensus.MurmurationClient;
import io.murmuration.membership.Membership;
import io.murmuration.membership.MembershipSubscription;
import io.murmuration.membership.member.MembershipView;
import io.murmuration.services.api.Balancing;
import io.murmuration.services.api.ServiceDefinition;
import io.murmuration.services.api.ServiceInstance;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** A process that is no member uses the catalogue too. */
@Tag("real-time")
class ClientTest {

    private static final ServiceDefinition BILLING = ServiceDefinition.of("billing", 8080);

    @Test
    void aClientRegistersWithItsAddressAndFindsTheInstancesOfMembers() throws Exception {
        Map<String, Object> settings = Map.of(
                "murmuration.membership.name", "alpha",
                "murmuration.membership.bind.port", 0,
                "murmuration.consensus.storage", "memory",
                "murmuration.consensus.expect", 1,
                "murmuration.consensus.raft.segment-size", "1 MiB");
        try (Murmuration node = Murmuration.start(settings)) {
            node.awaitCluster(Duration.ofSeconds(60));
            Services services = Services.get(node.system());
            get(services.register(BILLING).registered());
            String address = get(node.coordination().admin().status())
                    .replicas()
                    .get(0)
                    .address()
                    .endpoint();
            try (MurmurationClient client = MurmurationClient.connect(address)) {
                Services remote = Services.get(client.system());
                Balancer balancer = get(remote.balancer("billing", Balancing.LEAST_LATENCY));
                assertThat(balancer.next()).map(ServiceInstance::id).hasValue("alpha:8080");

                ServiceInstance own =
                        get(remote.register(BILLING.at("10.0.0.7")).registered());
                assertThat(own.id()).isEqualTo("10.0.0.7:8080");
                assertThat(get(services.find("billing"))).hasSize(2).contains(own);
                assertThatThrownBy(() -> get(remote.register(BILLING).registered()))
                        .hasMessageContaining("give the instance an address");
            }
            assertThat(get(services.find("billing")))
                    .as("after the client has ended")
                    .hasSize(1);
        }
    }

    @Test
    void aClientIsNotToldToJoinUnlessItsSettingsHaveInstances() {
        String client = "murmuration.consensus.client.addresses = \"127.0.0.1:1\"\n";
        assertThat(reminders(client)).isEmpty();
        assertThat(reminders(client + "murmuration.services.instances.billing.port = 8080"))
                .hasSize(1);
        assertThat(reminders("")).hasSize(1);
    }

    private static List<ILoggingEvent> reminders(String settings) {
        Logger logger = (Logger) LoggerFactory.getLogger("io.murmuration.membership.JoinReminder");
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        logger.setLevel(Level.WARN);
        logger.addAppender(lines);
        ActorTestKit kit = ActorTestKit.create(ManualTime.config()
                .withFallback(ConfigFactory.parseString("murmuration.consensus.role = client\n" + settings))
                .withFallback(ConfigFactory.load()));
        try {
            Services.get(kit.system());
            // Its answer comes after the listeners were taken.
            TestProbe<MembershipView> view = kit.createTestProbe();
            Membership.get(kit.system()).subscriptions().tell(new MembershipSubscription.GetView(view.getRef()));
            view.receiveMessage(Duration.ofSeconds(60));
            ManualTime.get(kit.system()).timePasses(Duration.ofSeconds(6));
            return List.copyOf(lines.list);
        } finally {
            logger.detachAppender(lines);
            kit.shutdownTestKit();
        }
    }

    private static <T> T get(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(60, TimeUnit.SECONDS);
    }
}
