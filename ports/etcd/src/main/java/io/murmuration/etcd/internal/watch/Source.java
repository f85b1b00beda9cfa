package io.murmuration.etcd.internal.watch;

import io.murmuration.consensus.Kv;
import io.murmuration.consensus.WatchHandle;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.api.WatchEvent.Change;
import io.murmuration.consensus.api.WatchEvent.Changed;
import java.time.Duration;
import java.util.concurrent.Executor;

/**
 * A watch of the store, whose events go from the client thread to a feed on the port's thread.
 * If that thread does not keep up, the source drops what follows and stops the feed.
 */
final class Source {

    /** About what the objects of a change take. */
    static final int CHANGE_BYTES = 200;

    /** The previous values of one revision may take so many times the limit of all feeds. */
    private static final int PREVIOUS_FACTOR = 4;

    private static final Duration RETRY = Duration.ofMillis(200);

    private final Feed feed;
    private final Kv kv;
    private final Executor thread;
    private final Feeds feeds;
    private final WatchHandle handle;
    private boolean closed;

    /** Whether it passes on no more events. For the client thread. */
    private boolean cut;

    Source(Feed feed, Kv kv, Executor thread, Feeds feeds) {
        this.feed = feed;
        this.kv = kv;
        this.thread = thread;
        this.feeds = feeds;
        handle = kv.watch(feed.selection.spec(feed.head() + 1), this::hear);
    }

    private void hear(WatchEvent event) {
        if (cut) {
            return;
        }
        if (feeds.inTransit.get() > feeds.mostBytes) {
            cut = true;
            later(feed::stop);
        } else if (event instanceof Changed changed
                && feed.selection.previous()
                && PreviousValues.areLacking(changed)) {
            cut = true;
            var _ = PreviousValues.add(kv, changed, PREVIOUS_FACTOR * feeds.mostBytes)
                    .whenComplete((whole, failure) -> {
                        if (failure == null) {
                            pass(whole);
                            later(feed::stop);
                        } else {
                            kv.timing().again(RETRY, () -> later(feed::stop)); // its next watch comes here again
                        }
                    });
        } else {
            pass(event);
        }
    }

    private void pass(WatchEvent event) {
        long bytes = event instanceof Changed changed ? bytes(changed) : 0;
        feeds.inTransit.addAndGet(bytes);
        thread.execute(() -> {
            feeds.inTransit.addAndGet(-bytes);
            if (!closed) {
                feed.take(event);
            }
        });
    }

    private void later(Runnable work) {
        thread.execute(() -> {
            if (!closed) {
                work.run();
            }
        });
    }

    private static long bytes(Changed changed) {
        long bytes = 0;
        for (Change change : changed.changes()) {
            KeyValue previous = change.previous();
            bytes += CHANGE_BYTES
                    + change.entry().key().size()
                    + change.entry().value().size()
                    + (previous == null ? 0 : previous.value().size());
        }
        return bytes;
    }

    void requestProgress(long revision) {
        handle.requestProgress(revision);
    }

    /** The feed gets nothing from now on. */
    void close() {
        closed = true;
        handle.close();
    }
}
