package io.murmuration.membership;

import io.murmuration.membership.internal.jackson.JsonPayloads;
import io.murmuration.membership.member.NodeId;
import java.util.Objects;
import java.util.concurrent.Executor;
import org.slf4j.LoggerFactory;

/**
 * A {@link Topic} whose messages are objects of one class, which travel as JSON. It has the
 * guarantees and limits of that topic. Thread-safe.
 *
 * <p>A field of the type {@code Object} arrives as a map, list, text, boolean or number, so a small
 * {@code Long} becomes an {@code Integer}. A {@code Date} keeps only milliseconds, a collection
 * loses its comparator, and a field that a subclass hides is not sent.
 */
public final class ObjectTopic<T> {

    /** Receives objects, as {@link Topic.Listener} does messages. */
    @FunctionalInterface
    public interface Listener<T> {

        /** Processes an object. */
        void onMessage(T message);

        /**
         * Reports a message that is no JSON of the class. By default that is logged as an error.
         */
        default void onUnreadable(Topic.Message message, UnreadablePayloadException why) {
            LoggerFactory.getLogger(Topic.class)
                    .error(
                            "message left out: topic={} sender={} why={}",
                            message.topic(),
                            message.sender(),
                            why.getMessage());
        }

        /** See {@link Topic.Listener#onGap}. */
        default void onGap(NodeId sender) {}
    }

    private final Topic topic;
    private final JsonPayloads<T> json;

    ObjectTopic(Topic topic, Class<T> type) {
        this.topic = topic;
        this.json = new JsonPayloads<>(type);
    }

    /** Returns the same topic with bytes as messages, for all else that a topic can do. */
    public Topic bytes() {
        return topic;
    }

    /** See {@link Topic#tagged}. */
    public ObjectTopic<T> tagged(String key, String value) {
        return new ObjectTopic<>(topic.tagged(key, value), json.type());
    }

    /**
     * Sends an object, as {@link Topic#publish(byte[])} does.
     *
     * @throws IllegalArgumentException if it cannot be written as JSON, or that is too long
     */
    public void publish(T message) {
        topic.publish(json.write(message));
    }

    /** Like {@link #publish}, but returns false if the message is not sent. */
    public boolean tryPublish(T message) {
        return topic.tryPublish(json.write(message));
    }

    /** See {@link Topic#subscribe(Topic.Listener)}. */
    public Membership.Listening subscribe(Listener<? super T> listener) {
        return topic.subscribe(reading(listener));
    }

    /** See {@link Topic#subscribe(Topic.Listener, Executor)}. */
    public Membership.Listening subscribe(Listener<? super T> listener, Executor executor) {
        return topic.subscribe(reading(listener), executor);
    }

    private Topic.Listener reading(Listener<? super T> listener) {
        Objects.requireNonNull(listener);
        return new Topic.Listener() {
            @Override
            public void onMessage(Topic.Message message) {
                T value;
                try {
                    value = json.read(message.bytes());
                } catch (UnreadablePayloadException why) {
                    listener.onUnreadable(message, why);
                    return;
                }
                listener.onMessage(value);
            }

            @Override
            public void onGap(NodeId sender) {
                listener.onGap(sender);
            }
        };
    }
}
