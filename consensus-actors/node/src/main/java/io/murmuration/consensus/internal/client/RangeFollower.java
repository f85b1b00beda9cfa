package io.murmuration.consensus.internal.client;

import io.murmuration.consensus.Coordination.Listening;
import io.murmuration.consensus.Kv;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.api.WatchSpec;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows a range of keys: reads it, watches it from the revision after that read, and reads it
 * again if changes were compacted before they arrived. Thread-safe.
 */
public final class RangeFollower implements Listening {

    /** The longest pause before another read. */
    public static final Duration PAUSE = Duration.ofMillis(200);

    private static final Logger LOG = LoggerFactory.getLogger(RangeFollower.class);

    /** What is kept of the range. Its methods are called one at a time, and must not block. */
    public interface Copy {

        /** Reads the whole range, and takes it in. Completed with the revision that was read. */
        CompletionStage<Long> read();

        /** Takes in the changes of one revision. */
        void changed(WatchEvent.Changed changed);

        /** Notes that all changes up to this revision have arrived. */
        default void progressed(long revision) {}

        /** Returns whether to read again after this failure of a read. */
        default boolean goesOnAfter(Throwable failure) {
            return true;
        }

        /** Returns whether to read again after the store has ended the watch. */
        default boolean goesOnAfter(WatchEvent.Ended ended) {
            return true;
        }
    }

    /** Opens watches, as {@link Kv#watch} does. */
    @FunctionalInterface
    public interface Watches {
        Listening watch(WatchSpec spec, Consumer<WatchEvent> watcher);
    }

    private final Watches watches;
    private final Executor later;
    private final KeyRange range;
    private final Copy copy;
    private volatile boolean closed;
    private volatile boolean isDenied;
    private @Nullable Listening watch;

    /** Makes a follower that does nothing until {@link #start}. */
    public RangeFollower(Kv kv, KeyRange range, Copy copy) {
        this(kv, (spec, watcher) -> kv.watch(spec, watcher)::close, range, copy);
    }

    /** Does the same with other watches. */
    public RangeFollower(Kv kv, Watches watches, KeyRange range, Copy copy) {
        this(watches, work -> kv.timing().forCallbacks().again(PAUSE, work), range, copy);
    }

    /**
     * Does the same without a {@link Kv}.
     *
     * @param later runs the next read after a pause
     */
    public RangeFollower(Watches watches, Executor later, KeyRange range, Copy copy) {
        this.watches = watches;
        this.later = later;
        this.range = range;
        this.copy = copy;
    }

    /** Reads the range, and then follows it. */
    public void start() {
        if (closed) {
            return;
        }
        copy.read().whenComplete((revision, failure) -> {
            if (failure == null) {
                isDenied = false;
                follow(revision);
            } else if (!closed) {
                Throwable cause = GroupClient.causeOf(failure);
                boolean goesOn = copy.goesOnAfter(cause);
                if (goesOn && GroupClient.reasonOf(cause).reason() == Reason.PERMISSION_DENIED && !isDenied) {
                    isDenied = true;
                    LOG.warn("keys are not followed until the user has the right to: reason={}", cause.getMessage());
                }
                goOnIf(goesOn);
            }
        });
    }

    private synchronized void follow(long revision) {
        if (!closed) {
            watch = watches.watch(WatchSpec.of(range).from(revision + 1), this::hear);
        }
    }

    private void hear(WatchEvent event) {
        if (closed) {
            return;
        }
        if (event instanceof WatchEvent.Changed changed) {
            copy.changed(changed);
        } else if (event instanceof WatchEvent.Progress progress) {
            copy.progressed(progress.revision());
        } else {
            goOnIf(!(event instanceof WatchEvent.Ended ended) || copy.goesOnAfter(ended));
        }
    }

    private void goOnIf(boolean wanted) {
        if (wanted) {
            later.execute(this::start);
        } else {
            close();
        }
    }

    /** Returns whether it has ended. A read that was under way may still complete. */
    public boolean isClosed() {
        return closed;
    }

    @Override
    public synchronized void close() {
        closed = true;
        if (watch != null) {
            watch.close();
            watch = null;
        }
    }
}
