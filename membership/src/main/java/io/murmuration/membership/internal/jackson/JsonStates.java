package io.murmuration.membership.internal.jackson;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.murmuration.membership.UnreadablePayloadException;
import java.io.IOException;
import java.util.Collections;
import java.util.Objects;
import java.util.Set;

/**
 * Reads and writes a state that several releases of an application change. Fields that this release
 * does not know stay in the JSON, unless the class names them in {@link JsonIgnoreProperties}.
 * Thread-safe.
 */
public final class JsonStates<T> {

    /** A state, and the fields in its JSON that its classes do not have. */
    public static final class Read<T> {

        private final T state;
        private final UnknownFields unknown;

        private Read(T state, UnknownFields unknown) {
            this.state = state;
            this.unknown = unknown;
        }

        public T state() {
            return state;
        }

        /** Throws {@link IllegalStateException} if one of those fields has a value. */
        public void requireWhole() {
            unknown.requireNoValue();
        }
    }

    private final JsonPayloads<T> payloads;
    private final StateReader reader = new StateReader();

    /** @throws IllegalArgumentException if the type is primitive */
    public JsonStates(Class<T> type) {
        payloads = new JsonPayloads<>(type);
    }

    /**
     * Reads a state.
     *
     * @throws UnreadablePayloadException if these bytes are no JSON of the class
     */
    public Read<T> read(byte[] json) {
        UnknownFields unknown = new UnknownFields();
        T state = reader.read(payloads, json, unknown);
        if (!unknown.isEmpty()) {
            unknown.locate(state);
        }
        return new Read<>(state, unknown);
    }

    /**
     * Returns the JSON of a state.
     *
     * @throws IllegalArgumentException if it cannot be written, or would come back changed
     */
    public byte[] write(T state) {
        UnknownFields unread = new UnknownFields();
        byte[] written = payloads.writeExactly(state, json -> reader.read(payloads, json, unread));
        if (!unread.isEmpty()) {
            // They are unchanged only while they have their defaults.
            throw new IllegalArgumentException(
                    payloads.type().getName() + " would come back changed: the fields " + unread.names()
                            + " are written, but never read; let their constructor or builder take them, or give"
                            + " derived ones @JsonIgnore");
        }
        return written;
    }

    /**
     * Does the same for a state that was made from a former one, and keeps its unknown fields.
     *
     * @throws IllegalStateException if one could be lost, or one changes the state
     */
    public byte[] write(T state, Read<T> former) {
        byte[] json = write(state);
        if (former.unknown.isEmpty()) {
            return json;
        }
        Set<String> names = former.unknown.names();
        if (reader.hasObjectIds() || former.unknown.hasObjectIds()) {
            // Such a field may refer to an object that has gone, or has another id now.
            throw UnknownFields.notWhole(Collections.max(names));
        }
        try {
            byte[] kept = former.unknown.keepIn(Objects.requireNonNull(state));
            payloads.requireUnchanged(state, reader.read(payloads, kept, new UnknownFields()));
            return kept;
        } catch (IOException | IllegalArgumentException e) {
            throw new IllegalStateException(
                    "this release cannot keep the fields that it does not know, since " + e.getMessage(), e);
        }
    }
}
