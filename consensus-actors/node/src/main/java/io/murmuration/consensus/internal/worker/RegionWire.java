package io.murmuration.consensus.internal.worker;

import akka.actor.Dropped;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.ActorSystem;
import akka.serialization.SerializationExtension;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.entity.Envelope;
import io.murmuration.consensus.internal.worker.EntityMessage.Batch;
import io.murmuration.consensus.internal.worker.EntityMessage.Failure;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Packs the messages of one region into batches that fit Akka's frames. Only that actor uses it.
 */
final class RegionWire {

    /** For Akka's header, and the path of the sender. */
    private static final int HEADER_BYTES = 2_048;

    /**
     * A batch leaves when it has been packed for so long. A node that stops waits only while it
     * hears from others, and would miss the batches of a slow serializer.
     */
    private static final long PACKING_NANOS = 50_000_000;

    private final ActorSystem<?> system;
    private final ActorRefResolver resolver;
    private final EntityDrops drops;
    private final LongSupplier clock;
    private final String path;
    private final long maxBytes;

    RegionWire(ActorSystem<?> system, ActorRef<Object> region, EntityDrops drops, LongSupplier clock) {
        this.system = system;
        this.clock = clock;
        this.drops = drops;
        resolver = ActorRefResolver.get(system);
        path = resolver.toSerializationFormat(region);
        maxBytes = system.settings().config().getBytes(UndeliveredActor.FRAME) - HEADER_BYTES;
    }

    /** Returns the address of this region for other nodes. */
    String path() {
        return path;
    }

    ActorRef<Object> sender(Batch batch) {
        return resolver.resolveActorRef(batch.from());
    }

    void transmit(ActorRef<Object> place, List<Envelope<EntityMessage>> envelopes, boolean back) {
        if (place.path().address().hasLocalScope()) {
            // A region that ran at this address before a restart.
            return;
        }
        List<Envelope<EntityMessage>> batch = new ArrayList<>(envelopes.size());
        long bytes = 0;
        long sinceNanos = clock.getAsLong();
        for (Envelope<EntityMessage> envelope : envelopes) {
            if (!batch.isEmpty() && clock.getAsLong() - sinceNanos >= PACKING_NANOS) {
                place.tell(new Batch(path, back, batch));
                batch = new ArrayList<>();
                bytes = 0;
                sinceNanos = clock.getAsLong();
            }
            Envelope<EntityMessage> packed = pack(envelope);
            if (packed == null) {
                continue;
            }
            int size = EntitySerializer.size(packed);
            if (bytes + size > maxBytes) {
                place.tell(new Batch(path, back, batch));
                batch = new ArrayList<>();
                bytes = 0;
            }
            batch.add(packed);
            bytes += size;
        }
        if (!batch.isEmpty()) {
            place.tell(new Batch(path, back, batch));
        }
    }

    /** Returns null if the message was dropped. */
    private @Nullable Envelope<EntityMessage> pack(Envelope<EntityMessage> envelope) {
        if (!(envelope.content() instanceof EntityMessage.Plain plain)) {
            return envelope;
        }
        Envelope<EntityMessage> packed;
        long size;
        try {
            packed = new Envelope<>(
                    envelope.slot(),
                    envelope.token(),
                    envelope.id(),
                    plain.pack(SerializationExtension.get(system), resolver));
            size = EntitySerializer.size(packed); // fails if the serializer has returned null
        } catch (Throwable e) {
            drops.drop(
                    envelope,
                    Failure.dropped(
                            Reason.MALFORMED,
                            "a " + plain.message().getClass().getName()
                                    + " cannot be serialized for another node; it needs WireMessage,"
                                    + " or a serializer of its own: "
                                    + EntityGuard.describe(e)));
            return null;
        }
        if (size > maxBytes) {
            drops.drop(envelope, Failure.dropped(Reason.TOO_LARGE, UndeliveredActor.tooLarge(plain.message(), system)));
            return null;
        }
        return packed;
    }

    /** Akka's remoting has dropped a message, which may be a batch of this region. */
    void dropped(Dropped dropped) {
        if (dropped.message() instanceof Batch batch && batch.from().equals(path)) {
            Failure failure =
                    Failure.dropped(Reason.OVERLOADED, "Akka's remoting has not sent it: " + dropped.reason());
            batch.envelopes().forEach(each -> drops.drop(each, failure));
        }
    }
}
