package io.murmuration.consensus.internal.worker;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.serialization.Serialization;
import akka.serialization.Serializers;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Outcome;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.entity.Envelope;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A message for an entity, and the {@code ask} that waits for its reply. It is serialized before
 * Akka's remoting gets it, and read by its entity. So a message that cannot be written or read is
 * known, and harms no other.
 */
sealed interface EntityMessage {

    /** Returns who waits for the reply; null for a {@code tell}. */
    @Nullable
    ActorRef<Object> asker(ActorRefResolver resolver);

    /** Returns the application's message. Throws what its serializer throws. */
    Object open(Serialization serialization);

    /** Returns it for another node. Throws what its serializer throws. */
    Packed pack(Serialization serialization, ActorRefResolver resolver);

    /** A message that has not left its node. */
    record Plain(Object message, @Nullable ActorRef<Object> replyTo) implements EntityMessage {

        @Override
        public @Nullable ActorRef<Object> asker(ActorRefResolver resolver) {
            return replyTo;
        }

        @Override
        public Object open(Serialization serialization) {
            return message;
        }

        @Override
        public Packed pack(Serialization serialization, ActorRefResolver resolver) {
            var serializer = serialization.findSerializerFor(message);
            return new Packed(
                    serializer.identifier(),
                    Serializers.manifestFor(serializer, message),
                    serialization.serialize(message).get(),
                    replyTo == null ? "" : resolver.toSerializationFormat(replyTo));
        }
    }

    /**
     * A message as its own serializer has written it.
     *
     * @param replyTo the path of the asker; empty for a {@code tell}
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared or changed
    record Packed(int serializer, String manifest, byte[] bytes, String replyTo) implements EntityMessage {

        @Override
        public @Nullable ActorRef<Object> asker(ActorRefResolver resolver) {
            return replyTo.isEmpty() ? null : resolver.resolveActorRef(replyTo);
        }

        @Override
        public Object open(Serialization serialization) {
            return serialization.deserialize(bytes, serializer, manifest).get();
        }

        @Override
        public Packed pack(Serialization serialization, ActorRefResolver resolver) {
            return this;
        }
    }

    /** What {@link EntitySerializer} writes. */
    sealed interface Wire {}

    /**
     * Packed messages and markers for the region of another node.
     *
     * @param from the path of the region that sends them
     * @param back whether they return to their sender
     */
    record Batch(String from, boolean back, List<Envelope<EntityMessage>> envelopes) implements Wire {}

    /** Comes to an {@code ask} in place of the reply. */
    record Failure(Outcome outcome, Reason reason, String why) implements Wire {

        private static final int LONGEST = 1_000;

        public Failure {
            why = why.length() > LONGEST ? why.substring(0, LONGEST) + "..." : why;
        }

        /** Returns the failure of a message that no entity has handled. */
        static Failure dropped(Reason reason, String why) {
            return new Failure(Outcome.NOT_DONE, reason, why);
        }

        CoordinationException exception(String entity) {
            String what = outcome == Outcome.NOT_DONE
                    ? "the message to " + entity + " was dropped: "
                    : entity + " has failed: ";
            return new CoordinationException(outcome, reason, what + why, 0);
        }
    }
}
