package io.murmuration.consensus.internal.manager;

import io.murmuration.consensus.Coordination.Listening;
import io.murmuration.consensus.Kv;
import io.murmuration.consensus.WatchHandle;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.api.WatchSpec;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The watches of one actor. They pause while too many of their events may be in its mailbox, and
 * then go on from the store's history. Thread-safe.
 *
 * <p>An actor does not say what it has handled. But a mailbox of n messages has at most the last n
 * events.
 */
final class WatchPacer {

    private static final Logger LOG = LoggerFactory.getLogger(WatchPacer.class);

    /** Watches pause at so many bytes, and go on at half of them. */
    private static final long MOST_BYTES = 16 << 20;

    /** Counting a mailbox visits all messages, so it is done once for so many bytes. */
    private static final long LOOK_BYTES = 256 << 10;

    /** The heap that the objects of an event or an entry take. */
    private static final int OVERHEAD_BYTES = 128;

    private static final Duration LOOK = Duration.ofMillis(50);

    private final Kv kv;
    private final String actor;
    private final IntSupplier mailbox;
    private final Set<Paced> paused = new LinkedHashSet<>();

    /** The sizes of the events that may be in the mailbox, the oldest first. */
    private final ArrayDeque<Long> sizes = new ArrayDeque<>();

    private long bytes;
    private long unseenBytes;
    private boolean full;
    private boolean logged;

    /** The messages in the mailbox at the last look. */
    private int counted;

    /** The messages in the mailbox up to the last event, at most. */
    private long ahead;

    /** @param mailbox returns the number of messages that wait for the actor */
    WatchPacer(Kv kv, String actor, IntSupplier mailbox) {
        this.kv = kv;
        this.actor = actor;
        this.mailbox = mailbox;
    }

    /**
     * Opens a watch.
     *
     * @param sendsProgress whether {@code watcher} sends a message for each event, or only for
     *     changes
     */
    synchronized Paced watch(WatchSpec spec, Consumer<WatchEvent> watcher, boolean sendsProgress) {
        Paced watch = new Paced(spec, watcher, sendsProgress);
        watch.open();
        return watch;
    }

    private void note(long size) {
        sizes.add(size);
        bytes += size;
        unseenBytes += size;
        ahead++;
        if (full || unseenBytes < LOOK_BYTES) {
            return;
        }
        unseenBytes = 0;
        counted = mailbox.getAsInt();
        keepLast(counted);
        full = bytes >= MOST_BYTES;
        if (full) {
            if (!logged) {
                logged = true;
                LOG.warn("watches pause whenever their actor is behind: actor={} mailbox={}", actor, counted);
            }
            kv.timing().after(LOOK, this::lookAgain);
        }
    }

    private void keepLast(long messages) {
        ahead = messages;
        while (sizes.size() > messages) {
            bytes -= sizes.remove();
        }
    }

    /** Each decrease counts, since other senders may never let the mailbox become short. */
    private synchronized void lookAgain() {
        int now = mailbox.getAsInt();
        keepLast(Math.max(0, Math.min(now, ahead - Math.max(0, counted - now))));
        counted = now;
        full = bytes > MOST_BYTES / 2 && !paused.isEmpty();
        if (full) {
            kv.timing().after(LOOK, this::lookAgain);
        } else {
            List<Paced> all = List.copyOf(paused);
            paused.clear();
            all.forEach(Paced::open);
        }
    }

    private static long sizeOf(WatchEvent.Changed changed) {
        long size = OVERHEAD_BYTES;
        for (WatchEvent.Change change : changed.changes()) {
            size += sizeOf(change.entry()) + sizeOf(change.previous());
        }
        return size;
    }

    private static long sizeOf(@Nullable KeyValue entry) {
        return entry == null
                ? 0
                : (long) OVERHEAD_BYTES + entry.key().size() + entry.value().size();
    }

    /** One watch. To pause, it is closed, and later opened after its last revision. */
    final class Paced implements Listening {

        private final Consumer<WatchEvent> watcher;
        private final boolean sendsProgress;
        private WatchSpec spec;
        private @Nullable WatchHandle handle;
        private volatile boolean over;

        private Paced(WatchSpec spec, Consumer<WatchEvent> watcher, boolean sendsProgress) {
            this.spec = spec;
            this.watcher = watcher;
            this.sendsProgress = sendsProgress;
        }

        private void open() {
            handle = kv.watch(spec, this::hear);
        }

        private void hear(WatchEvent event) {
            watcher.accept(event);
            if (event instanceof WatchEvent.Changed changed) {
                if (spec.once()) {
                    over = true;
                }
                sent(changed.revision(), sizeOf(changed));
            } else if (!(event instanceof WatchEvent.Progress progress)) {
                over = true;
            } else if (sendsProgress) {
                sent(progress.revision(), OVERHEAD_BYTES);
            }
        }

        private void sent(long revision, long size) {
            synchronized (WatchPacer.this) {
                note(size);
                if (full && !over && handle != null) {
                    handle.close();
                    spec = spec.from(Math.max(spec.fromRevision(), revision + 1));
                    paused.add(this);
                }
            }
        }

        /** Returns whether it has ended, or is about to. */
        boolean isOver() {
            return over;
        }

        @Override
        public void close() {
            synchronized (WatchPacer.this) {
                paused.remove(this);
                if (handle != null) {
                    handle.close();
                    handle = null;
                }
            }
        }
    }
}
