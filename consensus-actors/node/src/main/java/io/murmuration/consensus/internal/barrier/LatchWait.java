package io.murmuration.consensus.internal.barrier;

import io.murmuration.consensus.Kv;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.barrier.LatchState;
import io.murmuration.consensus.internal.client.ClientFuture;
import io.murmuration.consensus.internal.client.RangeFollower;
import io.murmuration.consensus.internal.client.Timing;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Waits until a latch is open or broken: reads its key, then follows it. */
public final class LatchWait implements RangeFollower.Copy {

    private static final Duration READ_MAX = Duration.ofSeconds(5);

    private final Kv kv;
    private final String latch;
    private final KeyRange key;
    private final CompletableFuture<Void> open = new ClientFuture<>();

    /** Why the last read failed; null = it has not. */
    private @Nullable Throwable unread;

    private LatchWait(Kv kv, String latch) {
        this.kv = kv;
        this.latch = latch;
        Bytes single = LatchState.key(latch);
        key = KeyRange.single(single);
    }

    /** Returns a future that is completed when the latch is open. */
    public static CompletableFuture<Void> until(Kv kv, String latch, Duration limit) {
        Duration patience = Timing.bounded(limit);
        // A read that fails before the wait ends tells why the latch could not be read.
        Duration half = patience.dividedBy(2);
        Kv reader = kv.within(half.compareTo(READ_MAX) < 0 ? half : READ_MAX);
        LatchWait wait = new LatchWait(reader, latch);
        Runnable stop =
                kv.timing().forCallbacks().after(patience, () -> wait.open.completeExceptionally(wait.late(patience)));
        RangeFollower follower = new RangeFollower(reader, wait.key, wait);
        CompletionStage<Void> open = wait.open;
        open.whenComplete((done, failure) -> {
            stop.run();
            follower.close();
        });
        follower.start();
        return wait.open;
    }

    private synchronized Throwable late(Duration patience) {
        return unread != null
                ? unread
                : CoordinationException.refused(
                        Reason.DEADLINE, "latch '" + latch + "' is not open after " + patience.toMillis() + " ms");
    }

    private synchronized void readFailed(@Nullable Throwable failure) {
        unread = failure;
    }

    @Override
    public CompletionStage<Long> read() {
        return kv.find(Op.Range.of(key), ReadMode.LINEARIZABLE)
                .whenComplete((found, failure) -> readFailed(failure))
                .thenApply(found -> {
                    found.first().ifPresent(this::seen);
                    return found.revision();
                });
    }

    @Override
    public void changed(WatchEvent.Changed changed) {
        for (WatchEvent.Change change : changed.changes()) {
            if (!change.isDelete()) {
                seen(change.entry());
            }
        }
    }

    private void seen(KeyValue entry) {
        LatchState state = LatchState.of(entry);
        if (state.isOpen()) {
            open.complete(null);
        } else if (state.isBroken()) {
            open.completeExceptionally(CoordinationException.refused(
                    Reason.BROKEN,
                    "latch '" + latch + "' is broken: the session of " + state.brokenBy()
                            + " has ended before it counted down"));
        }
    }
}
