package io.murmuration.consensus.internal.topic;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.Leadership;
import io.murmuration.consensus.internal.client.GroupClient;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Has a subscription for as long as this node leads. Leadership passes on only when the listener
 * has returned and its position is stored.
 */
public final class TopicConsumer implements Coordination.Leading {

    private static final int NAME_BYTES = 256;

    private final Function<BooleanSupplier, TopicSubscriber> subscribe;
    private final CompletableFuture<Coordination.Leading> candidate = new CompletableFuture<>();

    /** The subscription of the latest leadership. Its listener waits until it is set. */
    private @Nullable TopicSubscriber current;

    private volatile boolean closed;
    private volatile boolean closedByListener;

    /** @param subscribe starts a subscription that calls its listener only while a test holds */
    public TopicConsumer(Function<BooleanSupplier, TopicSubscriber> subscribe) {
        this.subscribe = subscribe;
    }

    /** Takes part in the election of a subscriber. */
    public Coordination.Leading start(NodeTopics node, String topic, String subscriber, ConsumerStart from) {
        from.note(() -> closed || node.code().isStopping());
        candidate.complete(node.lead().apply(election(topic, subscriber), this::run));
        return this;
    }

    /** Returns the name of the election of a subscriber. */
    public static String election(String topic, String subscriber) {
        String name = "topics/" + topic + "/" + subscriber.replace("%", "%25").replace("/", "%2F");
        byte[] bytes = name.getBytes(UTF_8);
        return bytes.length <= NAME_BYTES ? name : "topics/" + UUID.nameUUIDFromBytes(bytes);
    }

    private synchronized TopicSubscriber subscribe(Leadership leadership) {
        TopicSubscriber subscription = subscribe.apply(() -> !closedByListener && leadership.isValid());
        current = subscription;
        return subscription;
    }

    private synchronized @Nullable TopicSubscriber current() {
        return current;
    }

    private void run(Leadership leadership) throws InterruptedException {
        TopicSubscriber subscription = subscribe(leadership);
        CompletableFuture<Void> ended = subscription.ended().toCompletableFuture();
        try {
            ended.get();
        } catch (ExecutionException failed) {
            throw GroupClient.reasonOf(new CompletionException(failed.getCause()));
        } catch (InterruptedException deposed) {
            subscription.stop();
            subscription.interrupt();
            ended.exceptionally(logged -> null).join();
            throw deposed;
        } finally {
            if (closedByListener) {
                candidate.join().close();
            }
        }
    }

    /** The leader waits for the listener, so the listener leaves it to the leader to withdraw. */
    @Override
    public void close() {
        closed = true;
        TopicSubscriber subscription = current();
        if (subscription != null && subscription.runsThisThread()) {
            closedByListener = true;
            subscription.stop();
        } else {
            candidate.join().close();
        }
    }
}
