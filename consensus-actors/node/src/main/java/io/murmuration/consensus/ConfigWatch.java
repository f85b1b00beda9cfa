package io.murmuration.consensus;

import io.murmuration.consensus.api.ConfigEvent;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.config.ConfigView;
import io.murmuration.consensus.internal.client.ListenerCalls;
import io.murmuration.consensus.internal.client.PagedRead;
import io.murmuration.consensus.internal.client.RangeFollower;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A watch of configuration. It reads the documents, then follows their changes, and reads again if
 * changes were compacted before it received them. Thread-safe. Events arrive one at a time on this
 * node's client thread; the watcher must not block there.
 */
public final class ConfigWatch implements AutoCloseable {

    private final Kv kv;
    private final KeyRange range;
    private final Consumer<ConfigEvent> watcher;
    private final ConfigView view = new ConfigView();
    private final RangeFollower follower;

    ConfigWatch(Kv kv, KeyRange range, Consumer<ConfigEvent> watcher) {
        this(kv, range, watcher, (spec, hears) -> kv.watch(spec, hears)::close);
    }

    ConfigWatch(Kv kv, KeyRange range, Consumer<ConfigEvent> watcher, RangeFollower.Watches watches) {
        this.kv = kv;
        this.range = range;
        this.watcher = watcher;
        follower = new RangeFollower(kv, watches, range, new Following());
    }

    ConfigWatch begin() {
        follower.start();
        return this;
    }

    private final class Following implements RangeFollower.Copy {

        @Override
        public CompletionStage<Long> read() {
            return PagedRead.read(kv, range).thenApply(found -> {
                tell(() -> view.read(found.revision(), found.entries()));
                return found.revision();
            });
        }

        @Override
        public void changed(WatchEvent.Changed changed) {
            tell(() -> view.take(changed));
        }

        @Override
        public boolean goesOnAfter(Throwable failure) {
            if (isTemporary(failure)) {
                return true;
            }
            end(String.valueOf(failure.getMessage()));
            return false;
        }

        @Override
        public boolean goesOnAfter(WatchEvent.Ended ended) {
            end(ended.why());
            return false;
        }
    }

    /** Passes the event of {@code read} to the watcher, or ends if it cannot be decoded. */
    private void tell(Supplier<Optional<ConfigEvent>> read) {
        if (follower.isClosed()) {
            return;
        }
        try {
            read.get().ifPresent(next -> ListenerCalls.tell(watcher, next));
        } catch (IllegalArgumentException ofAnotherRelease) {
            end(String.valueOf(ofAnotherRelease.getMessage()));
        }
    }

    private static boolean isTemporary(Throwable failure) {
        return failure instanceof CoordinationException refused
                && (refused.reason() == Reason.DEADLINE
                        || refused.reason() == Reason.NO_QUORUM
                        || refused.reason() == Reason.COMPACTED
                        || refused.reason() == Reason.OVERLOADED);
    }

    private void end(String why) {
        close();
        ListenerCalls.tell(watcher, new ConfigEvent.Ended(why));
    }

    /**
     * Ends the watch. After this returns no event is delivered, except one whose delivery has
     * begun.
     */
    @Override
    public void close() {
        follower.close();
    }
}
