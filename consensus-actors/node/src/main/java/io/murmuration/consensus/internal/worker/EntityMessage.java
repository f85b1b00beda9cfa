package io.murmuration.consensus.internal.worker;

import akka.actor.typed.ActorRef;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Outcome;
import io.murmuration.consensus.durable.Ending;
import io.murmuration.consensus.durable.Step;
import io.murmuration.consensus.entity.Item;
import io.murmuration.consensus.entity.Link;
import io.murmuration.consensus.entity.Loss;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A message for a worker or an entity, or a reply of one. It is serialized before Akka's remoting
 * gets it, and read by its actor. So a message that cannot be written or read is known, and harms
 * no other.
 */
sealed interface EntityMessage {

    /** Returns the context of its sender for {@link Tracing}; empty if there is none. */
    default String trace() {
        return "";
    }

    /**
     * A message that has not left its node.
     *
     * @param replyTo the ask that waits for its reply; null for a {@code tell}
     * @param origin the run whose actor has sent it, if one has
     */
    record Plain(
            Object message,
            @Nullable ActorRef<Object> replyTo,
            @Nullable SlotRun origin,
            String trace) implements EntityMessage {}

    /**
     * A message as its own serializer has written it.
     *
     * @param replyTo the path of its ask, if a node of milestone 4 sends or gets it; else empty
     */
    @SuppressWarnings("ArrayRecordComponent") // never changed
    record Packed(int serializer, String manifest, byte[] bytes, String replyTo, String trace)
            implements EntityMessage {

        Packed(int serializer, String manifest, byte[] bytes, String replyTo) {
            this(serializer, manifest, bytes, replyTo, "");
        }
    }

    /** A message of a slot's courier. It is meant for that run of the slot, and never leaves. */
    sealed interface OfCourier extends EntityMessage {

        SlotRun run();

        /** The first completion counts. */
        CompletableFuture<Ending> ending();

        default void end(Ending how) {
            ending().complete(how);
        }
    }

    /**
     * A reminder or a stored message.
     *
     * @param depth the number of effects that have led to it
     */
    record Stored(SlotRun run, Packed packed, Step.Settlement settlement, int depth, CompletableFuture<Ending> ending)
            implements OfCourier {

        @Override
        public String trace() {
            return packed.trace();
        }
    }

    /** Starts an entity and keeps it alive. */
    record Keep(SlotRun run, CompletableFuture<Ending> ending) implements OfCourier {}

    /** A message on its way out. Only the packed form travels on a link. */
    record Outgoing(EntityMessage source, Packed packed) implements EntityMessage {

        @Override
        public String trace() {
            return packed.trace();
        }
    }

    /** What {@link EntitySerializer} writes. */
    sealed interface Wire {}

    /** A frame of a link, from the region at a place. */
    record LinkFrame(String from, Link.Frame<Item<EntityMessage>> frame) implements Wire {}

    /**
     * Packed messages and markers between a region of milestone 4 and another one.
     *
     * @param from the path of the region that sends them
     * @param back whether they return to their sender
     */
    record Batch(String from, boolean back, List<Envelope> envelopes) implements Wire {}

    /**
     * A message or marker in a {@link Batch}. A region returns each marker to its sender, after all
     * earlier messages that it returns.
     *
     * @param slot {@link #COUNT} in a marker that counts messages
     * @param token in such a marker, the number of messages that were sent before it
     * @param content null in a marker
     */
    record Envelope(
            int slot, long token, String id, @Nullable Packed content) {

        static final int COUNT = -1;

        static Envelope marker(int slot, long token) {
            return new Envelope(slot, token, "", null);
        }
    }

    /** Comes to an {@code ask} in place of the reply. */
    record Failure(Loss loss) implements Wire {

        CoordinationException exception(String entity) {
            String what = loss.outcome() == Outcome.NOT_DONE
                    ? "the message to " + entity + " was dropped: "
                    : entity + " has failed: ";
            return new CoordinationException(loss.outcome(), loss.reason(), what + loss.why(), 0);
        }
    }
}
