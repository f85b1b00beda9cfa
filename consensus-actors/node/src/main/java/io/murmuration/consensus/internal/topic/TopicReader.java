package io.murmuration.consensus.internal.topic;

import io.murmuration.consensus.DurableTopic.Message;
import io.murmuration.consensus.WatchHandle;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.consensus.internal.topic.TopicStore.Seen;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The next messages of a subscriber, in order. It reads pages until it has caught up, and then
 * watches. When its buffer is full or the watch ends, it reads again once the buffer is empty: the
 * store has what was not buffered. Thread-safe; callbacks are called without its lock.
 */
final class TopicReader {

    /** The longest pause before a request is sent again. */
    static final Duration RETRY = Duration.ofMillis(500);

    /** Payloads from which on the watch is closed. */
    private static final int BUFFER_BYTES = 1 << 20;

    private final TopicStore store;
    private final Runnable onMessages;
    private final Consumer<CoordinationException> onFailure;
    private final ArrayDeque<Message> buffer = new ArrayDeque<>();
    private long bytes;

    /** The position of the newest message that was buffered. */
    private long fetched;

    /** A state in which all messages up to {@link #fetched} had been published. */
    private volatile Seen seen = new Seen(0, 0);

    /** A position that it has fetched, and that a recovery of the store has lost; else -1. */
    private volatile long lost = -1;

    /** Whether a read is in progress or scheduled. */
    private boolean reading = true;

    private @Nullable WatchHandle watch;

    /** The number of the current watch: one that was closed may still deliver an event. */
    private long watches;

    private boolean closed;

    /** @param onFailure told of each failure; the reader goes on until it is closed */
    TopicReader(TopicStore store, Runnable onMessages, Consumer<CoordinationException> onFailure) {
        this.store = store;
        this.onMessages = onMessages;
        this.onFailure = onFailure;
    }

    /** Takes the page after a position; the first one starts the reader. */
    void accept(long position, TopicStore.Page page) {
        synchronized (this) {
            if (closed) {
                return;
            }
            reading = false;
            fetched = position;
            seen = page.seen();
            page.messages().forEach(this::add);
            if (!page.more()) {
                long number = ++watches;
                watch = store.watchAfter(page.seen().revision(), event -> hear(number, event));
            }
        }
        onMessages.run();
    }

    private void add(Message message) {
        buffer.add(message);
        bytes += message.payload().size();
        fetched = message.position();
    }

    private void hear(long number, WatchEvent event) {
        if (event instanceof WatchEvent.Progress) {
            return;
        }
        try {
            take(number, event);
        } catch (CoordinationException failure) {
            onFailure.accept(failure);
        }
        onMessages.run();
    }

    private synchronized void take(long number, WatchEvent event) {
        if (number != watches) {
            return;
        }
        if (!(event instanceof WatchEvent.Changed changed)) {
            unwatch();
            reading = true;
            store.kv().timing().forCallbacks().again(RETRY, this::readAgain);
            return;
        }
        for (WatchEvent.Change change : changed.changes()) {
            Message message = TopicStore.message(change.entry());
            if (message.position() <= fetched) {
                throw usedAgain("has position " + message.position() + " after " + fetched);
            }
            add(message);
        }
        seen = new Seen(seen.cluster(), changed.revision());
        if (buffer.size() >= TopicStore.PAGE || bytes >= BUFFER_BYTES) {
            unwatch();
        }
    }

    private CoordinationException usedAgain(String fact) {
        return CoordinationException.refused(
                Reason.MALFORMED,
                "topic '" + store.keys().topic() + "' " + fact
                        + ": the store was recovered, or its keys were changed by hand; subscribe again");
    }

    private void unwatch() {
        watches++;
        if (watch != null) {
            watch.close();
            watch = null;
        }
    }

    /** Returns the oldest message of the buffer. */
    synchronized @Nullable Message peek() {
        return buffer.peek();
    }

    /** Removes what {@link #peek} returns. */
    void remove() {
        synchronized (this) {
            Message message = buffer.poll();
            bytes -= message == null ? 0 : message.payload().size();
        }
        readIfEmpty();
    }

    private void readAgain() {
        synchronized (this) {
            reading = false;
        }
        readIfEmpty();
    }

    private void readIfEmpty() {
        long position;
        synchronized (this) {
            if (closed || reading || watch != null || !buffer.isEmpty()) {
                return;
            }
            reading = true;
            position = fetched;
        }
        store.pageAfter(position)
                .thenCompose(page -> noteIfLost(position).thenApply(noted -> page))
                .whenComplete((page, failure) -> {
                    if (page != null) {
                        accept(position, page);
                    } else {
                        onFailure.accept(GroupClient.reasonOf(failure));
                        store.kv().timing().forCallbacks().again(RETRY, this::readAgain);
                    }
                });
    }

    private CompletionStage<Void> noteIfLost(long position) {
        return store.newestUpTo(position, seen).thenAccept(kept -> {
            if (kept == TopicStore.USED_AGAIN) {
                throw usedAgain("has used position " + position + " again");
            }
            lost = kept > 0 && kept < position ? position : -1;
        });
    }

    Seen seen() {
        return seen;
    }

    /** Returns whether a recovery has lost this position, and no later message was deleted. */
    boolean isLost(long position) {
        return position == lost;
    }

    synchronized void close() {
        closed = true;
        buffer.clear();
        unwatch();
    }
}
