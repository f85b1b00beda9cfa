package io.murmuration.consensus.internal.worker;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.javadsl.Behaviors;
import io.murmuration.consensus.EntityType;
import io.murmuration.consensus.TestNode;
import io.murmuration.consensus.entity.Envelope;
import io.murmuration.consensus.internal.worker.EntityMessage.Batch;
import io.murmuration.membership.WireMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("real-time")
class RegionWireTest {

    private static final AtomicLong NANOS = new AtomicLong();

    /** Takes so long to be written, on the clock of the test. */
    record Slow(int millis) implements WireMessage {

        @Override
        public int millis() {
            NANOS.addAndGet(Duration.ofMillis(millis).toNanos());
            return millis;
        }
    }

    @Test
    void whatIsPackedLeavesEvery50MillisecondsAndInOrder() {
        try (TestNode sender = TestNode.joined("sender", "", List.of());
                TestNode receiver = TestNode.joined("receiver", "", List.of())) {
            TestProbe<Object> region = receiver.kit.createTestProbe();
            ActorRefResolver resolver = ActorRefResolver.get(sender.kit.system());
            ActorRef<Object> place = resolver.resolveActorRef(
                    ActorRefResolver.get(receiver.kit.system()).toSerializationFormat(region.getRef()));
            EntityType<Slow> type = EntityType.of("slow", Slow.class, 1, entity -> Behaviors.ignore());
            RegionWire wire = new RegionWire(
                    sender.kit.system(),
                    sender.kit.createTestProbe().getRef(),
                    new EntityDrops(type, resolver),
                    NANOS::get);
            List<Envelope<EntityMessage>> envelopes = new ArrayList<>();
            for (int millis : List.of(20, 20, 20, 150, 0, 49, 1, 0)) {
                envelopes.add(
                        new Envelope<>(0, 1, "id" + envelopes.size(), new EntityMessage.Plain(new Slow(millis), null)));
            }

            wire.transmit(place, envelopes, false);

            for (String ids : List.of("id0 id1 id2", "id3", "id4 id5 id6", "id7")) {
                assertThat(region.expectMessageClass(Batch.class, Duration.ofSeconds(60))
                                .envelopes())
                        .extracting(Envelope::id)
                        .containsExactly(ids.split(" "));
            }
        }
    }
}
