package io.murmuration.consensus.internal.client;

import static io.murmuration.consensus.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ActorRef;
import akka.actor.ActorSystem;
import akka.actor.BootstrapSetup;
import akka.actor.setup.ActorSystemSetup;
import akka.actor.testkit.typed.javadsl.ManualTime;
import akka.actor.typed.javadsl.Adapter;
import com.typesafe.config.ConfigFactory;
import io.murmuration.consensus.Premises;
import io.murmuration.consensus.Session;
import io.murmuration.consensus.TestNode;
import io.murmuration.consensus.client.ClientSettings;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.exchange.Response;
import io.murmuration.consensus.log.NodeDirectory;
import io.murmuration.consensus.transport.Transport;
import io.murmuration.consensus.wire.Packet;
import io.murmuration.membership.Surroundings;
import io.murmuration.membership.transport.UdpTransport;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("real-time")
class ClientActorTest {

    @Test
    void anExceptionOfOneCallerEndsNoOtherSession() {
        try (TestNode node = TestNode.joined("only", "murmuration.consensus.expect = 1", List.of())) {
            get(node.coordination.start());
            Session session = get(node.coordination.openSession(Duration.ofMinutes(1)));
            ActorSystem system = Adapter.toClassic(node.kit.system());

            system.actorSelection("/system/murmuration-client")
                    .tell(
                            new ClientActor.Run(() -> {
                                throw new IllegalStateException("a mistake of our own");
                            }),
                            ActorRef.noSender());

            get(node.coordination.kv().put("key", "value"));
            assertThat(session.isValid()).isTrue();
        }
    }

    /** An idle client has no timer until something needs one. */
    @Test
    void aRequestOfAnIdleClientEndsAtItsDeadlineWhenNobodyAnswers() {
        AtomicLong clock = new AtomicLong();
        AtomicLong ids = new AtomicLong();
        Surroundings simulated = new Surroundings(clock::get, ids::incrementAndGet, network -> new UdpTransport("", 0));
        var system = akka.actor.typed.ActorSystem.create(
                ClientActor.create(
                        ClientSettings.DEFAULT,
                        new SilentPremises(),
                        new ClientInbox(() -> CompletableFuture.completedFuture(null))),
                "idle",
                ActorSystemSetup.create(
                        BootstrapSetup.create(ManualTime.config().withFallback(ConfigFactory.load())),
                        Surroundings.setup(simulated)));
        try {
            ManualTime time = ManualTime.get(system);
            LongConsumer pass = millis -> {
                for (long each = 0; each < millis; each += 100) {
                    CompletableFuture<ClientCounts.Figures> handled = new CompletableFuture<>();
                    system.tell(new ClientActor.Observe(Map.of(), handled));
                    get(handled);
                    clock.addAndGet(100_000_000);
                    time.timePasses(Duration.ofMillis(100));
                }
            };
            system.tell(new ClientActor.Endpoints(List.of("127.0.0.1:1")));
            pass.accept(1_000);

            CompletableFuture<Response> answer = new CompletableFuture<>();
            system.tell(new ClientActor.Call(
                    1,
                    (core, deadline, now) -> core.ask(Request.DescribeGroup::new, deadline, now),
                    1_000_000_000,
                    answer));
            pass.accept(900);
            assertThat(answer).isNotDone();
            pass.accept(200);

            assertThat(answer).isCompletedExceptionally();
        } finally {
            system.terminate();
        }
    }

    /** A network on which all is lost. */
    private static final class SilentPremises implements Premises {

        @Override
        public NodeDirectory directory() {
            throw new UnsupportedOperationException("a client has no directory");
        }

        @Override
        public Transport listening(Executor owner, Transport.Receiver receiver) {
            throw new UnsupportedOperationException("a client does not listen");
        }

        @Override
        public Transport dialling(Executor owner, Transport.Receiver receiver) {
            return new Transport() {
                @Override
                public String endpoint() {
                    return "";
                }

                @Override
                public void markTransient() {}

                @Override
                public void identify(long clusterId) {}

                @Override
                public void send(String endpoint, Packet packet) {}

                @Override
                public void answer(long connection, Packet packet) {}

                @Override
                public void close() {}
            };
        }
    }
}
