package io.murmuration.consensus.entity;

import org.jspecify.annotations.Nullable;

/**
 * A message with the id of its entity, or a marker. A node returns each marker to its sender, after
 * all earlier messages that it returns.
 *
 * @param slot of the id; {@link #COUNT} in a marker that counts messages
 * @param token under which the sender believes that the receiver runs the slot; in a marker that
 *     counts, the number of messages that were sent before it
 * @param content null in a marker
 */
public record Envelope<C>(
        int slot, long token, String id, @Nullable C content) {

    public static final int COUNT = -1;

    public static <C> Envelope<C> marker(int slot, long token) {
        return new Envelope<>(slot, token, "", null);
    }

    Envelope<C> under(long other) {
        return new Envelope<>(slot, other, id, content);
    }
}
