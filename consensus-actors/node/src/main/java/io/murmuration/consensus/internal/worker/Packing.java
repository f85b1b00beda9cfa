package io.murmuration.consensus.internal.worker;

import akka.actor.typed.ActorSystem;
import akka.serialization.Serialization;
import akka.serialization.SerializationExtension;
import akka.serialization.Serializer;
import akka.serialization.Serializers;
import com.typesafe.config.Config;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.entity.Loss;
import io.murmuration.consensus.internal.worker.EntityMessage.Outgoing;
import io.murmuration.consensus.internal.worker.EntityMessage.Packed;
import io.murmuration.consensus.internal.worker.EntityMessage.Plain;
import io.murmuration.membership.SettingsReader;
import io.murmuration.membership.internal.jackson.Copies;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Calls the serializers of the application. Whatever they throw fails only their message. */
final class Packing {

    /** A message cannot be written or read. */
    static final class Refused extends Exception {

        private static final long serialVersionUID = 1;

        private final Reason reason;

        Refused(Reason reason, String why) {
            super(why, null, false, false);
            this.reason = reason;
        }

        Loss ofMessage() {
            return Loss.dropped(reason, String.valueOf(getMessage()));
        }

        CoordinationException exception() {
            return CoordinationException.refused(reason, String.valueOf(getMessage()));
        }

        /** The message was handled, so it must not be taken for one that is safe to repeat. */
        Loss ofReply() {
            return Loss.unknown(reason, "its reply is lost: " + getMessage());
        }
    }

    private static final String FRAME = "akka.remote.artery.advanced.maximum-frame-size";

    /** For Akka's header, and that of a link. */
    private static final int HEADER_BYTES = 2_048;

    /** Larger frames would only keep others waiting. */
    private static final int USUAL_FRAME_BYTES = 64 * 1_024;

    private final Config config;
    private final Serialization serialization;
    private final int maxBytes;

    /** By the id of the serializer. */
    private final Map<Integer, Optional<Copies>> copies = new ConcurrentHashMap<>();

    Packing(ActorSystem<?> system) {
        config = system.settings().config();
        serialization = SerializationExtension.get(system);
        maxBytes = (int) (SettingsReader.of(config).bytes(FRAME) - HEADER_BYTES);
    }

    int frameBytes() {
        return Math.min(maxBytes, USUAL_FRAME_BYTES);
    }

    /** @param name the id or asker that travels with it */
    Packed pack(Object message, String name, String trace) throws Refused {
        Packed packed;
        try {
            Serializer serializer = serialization.findSerializerFor(message);
            packed = new Packed(
                    serializer.identifier(),
                    Objects.requireNonNull(Serializers.manifestFor(serializer, message), "its manifest is null"),
                    Objects.requireNonNull(serialization.serialize(message).get(), "its serializer returned null"),
                    "",
                    trace);
        } catch (Throwable e) {
            throw new Refused(
                    Reason.MALFORMED,
                    "a " + message.getClass().getName() + " cannot be serialized for another node; it needs"
                            + " WireMessage, or a serializer of its own: " + describe(e));
        }
        if (EntitySerializer.size(packed, name) > maxBytes) {
            throw new Refused(Reason.TOO_LARGE, tooLarge(message));
        }
        return packed;
    }

    /** Does the same for the store, and refuses a message that would not be read as it is. */
    Packed packExactly(Object message, Class<?> type, String trace) throws Refused {
        Packed packed = pack(message, "", trace);
        Object copy = open(packed, type);
        Optional<String> change;
        try {
            change = copies.computeIfAbsent(
                            packed.serializer(), id -> Copies.of(serialization.findSerializerFor(message)))
                    .flatMap(jackson -> jackson.change(message, copy));
        } catch (Throwable e) {
            change = Optional.of(
                    "a " + message.getClass().getName() + " cannot be compared with its copy: " + describe(e));
        }
        if (change.isPresent()) {
            throw new Refused(Reason.MALFORMED, change.get());
        }
        return packed;
    }

    String tooLarge(Object message) {
        return "a " + message.getClass().getName() + " is too large for Akka to send to another node (" + FRAME + " = "
                + SettingsReader.of(config).text(FRAME) + "): split it, or raise that setting on every node";
    }

    /** Returns the application's message. */
    <T> T open(EntityMessage content, Class<T> type) throws Refused {
        if (content instanceof Outgoing outgoing) {
            return open(outgoing.source(), type);
        } else if (content instanceof EntityMessage.Stored stored) {
            return open(stored.packed(), type);
        }
        try {
            Object message = content instanceof Packed packed
                    ? serialization
                            .deserialize(packed.bytes(), packed.serializer(), packed.manifest())
                            .get()
                    : ((Plain) content).message();
            return type.cast(Objects.requireNonNull(message, "its serializer returned null"));
        } catch (Throwable e) {
            throw new Refused(Reason.MALFORMED, "the node of its receiver cannot read it: " + describe(e));
        }
    }

    /** Returns the text of what the application threw. */
    static String describe(Throwable thrown) {
        try {
            return String.valueOf(thrown.toString());
        } catch (Throwable e) {
            return thrown.getClass().getName() + ", whose message fails with "
                    + e.getClass().getName();
        }
    }
}
