package io.murmuration.consensus;

import static io.murmuration.consensus.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.javadsl.Behaviors;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.durable.EntityCodec;
import io.murmuration.consensus.durable.EntityCommand;
import io.murmuration.consensus.durable.EntityKeys;
import io.murmuration.consensus.durable.Payload;
import io.murmuration.consensus.durable.Pending;
import io.murmuration.consensus.durable.Target;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An actor throws an error for which Akka ends its node, while it handles a stored message. */
@Tag("real-time")
@Tag("slow")
class FatalMessageTest {

    private static final int STRING_SERIALIZER = 20;
    private static final String STORE = "murmuration.consensus { expect = 1, client.deadline = 50 s }";
    private static final String SETTINGS = """
            murmuration.consensus.client.candidate-ttl = 30 s
            akka.jvm-exit-on-fatal-error = off
            akka.coordinated-shutdown.run-by-actor-system-terminate = on
            """;

    private final CompletableFuture<Void> begun = new CompletableFuture<>();
    private final CompletableFuture<Void> stopping = new CompletableFuture<>();

    /** The error comes only when the slot stops, which is the order in which it could be missed. */
    private EntityType<String> fatal() {
        return EntityType.of(
                        "fatal",
                        String.class,
                        1,
                        entity -> Behaviors.receiveMessage(message -> {
                            begun.complete(null);
                            get(stopping);
                            throw new OutOfMemoryError("as the test wants");
                        }))
                .withDispatcher(DispatcherSelector.blocking())
                .withListener(event -> {
                    if (event instanceof WorkerEvent.Stopped) {
                        stopping.complete(null);
                    }
                });
    }

    @Test
    void itsFailureStaysStoredAlthoughTheNodeStopsInOrder() {
        try (TestNode store = TestNode.joined("store", STORE, List.of());
                TestNode node =
                        TestNode.joined("node", SETTINGS + "murmuration.consensus.role = client", List.of(store))) {
            get(store.coordination.start());
            get(node.coordination.start());
            Kv kv = store.coordination.kv();
            Payload message = new Payload(STRING_SERIALIZER, "", "", Bytes.of("text"));
            byte[] send =
                    EntityCodec.encode(new EntityCommand.Send(new Target("fatal", 1, false, 0, "ann"), "", message, 0));
            get(kv.client().command(() -> send, EntityCodec::decodeResult));
            node.coordination.entities(fatal());
            get(begun);

            node.leave();

            Op.Range pending = Op.Range.of(KeyRange.prefix(new EntityKeys("fatal").pending()));
            assertThat(get(kv.find(pending, ReadMode.LINEARIZABLE)).entries())
                    .extracting(
                            entry -> Pending.decode(entry.value()).progress().failures())
                    .containsExactly(1);
        }
    }
}
