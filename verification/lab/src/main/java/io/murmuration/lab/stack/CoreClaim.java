package io.murmuration.lab.stack;

import io.murmuration.consensus.api.Acquire;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Grant;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.Outcome;
import io.murmuration.consensus.api.RangeResult;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.Release;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.api.WatchSpec;
import io.murmuration.consensus.lock.LockAcquisition;
import io.murmuration.consensus.lock.LockEntry;
import io.murmuration.consensus.lock.LockMessages;
import io.murmuration.consensus.store.StoreCodec;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the product's {@link LockAcquisition} in a simulated process. Sends its requests to the
 * group and passes the responses on, as the product's own shell does. Has no rules of its own.
 */
abstract class CoreClaim implements LockAcquisition.Effects {

    private static final long PAUSE_NANOS = 100_000_000;

    /** A watch. It may be closed before it was opened. */
    private static final class Handle {
        long id;
        boolean closed;
    }

    private final LockRequests requests;
    private final Acquire request;
    private final LockAcquisition acquisition;
    private @Nullable Handle watch;
    private long ticket;
    private int wakeUps;

    CoreClaim(LockRequests requests, Acquire request) {
        this.requests = requests;
        this.request = request;
        acquisition = new LockAcquisition(request, this);
    }

    /** Runs work on the thread of this lock request. By default, runs it directly. */
    void execute(Runnable work) {
        work.run();
    }

    final LockAcquisition acquisition() {
        return acquisition;
    }

    final Acquire request() {
        return request;
    }

    /** Returns its ticket in the queue, or 0. */
    final long ticket() {
        return ticket;
    }

    /** Returns how often it received a change of its key. */
    final int wakeUps() {
        return wakeUps;
    }

    /** Returns whether the client may rely on the lock now, by its own clock. */
    boolean isValid() {
        long now = nowNanos();
        return acquisition.isHeld()
                && requests.process().validUntil(request.session()) - now > 0
                && (!acquisition.hasLimit() || now - acquisition.holdUntilNanos() < 0);
    }

    final long nowNanos() {
        return requests.process().nowNanos();
    }

    final void later(long nanos, Runnable work) {
        requests.process().later(nanos, () -> execute(work));
    }

    private LockRequests.Reply reply(Consumer<byte[]> done, Consumer<CoordinationException> failed) {
        return new LockRequests.Reply() {
            @Override
            public void done(byte[] body) {
                execute(() -> {
                    try {
                        done.accept(body);
                    } catch (CoordinationException refused) {
                        failed.accept(refused);
                    }
                });
            }

            @Override
            public void failed(CoordinationException why) {
                execute(() -> failed.accept(why));
            }
        };
    }

    @Override
    public void ask() {
        byte[] command = LockMessages.encode(request);
        requests.process().later(0, () -> {
            requests.process().asks(request, command);
            requests.command(
                    request.session(),
                    command,
                    reply(
                            body -> {
                                Grant grant = LockMessages.decode(body);
                                ticket = grant.ticket();
                                acquisition.answered(grant, nowNanos());
                            },
                            why -> {
                                if (why.outcome() == Outcome.NOT_DONE) {
                                    requests.process().notDone(command);
                                }
                                acquisition.refused(why);
                            }));
        });
    }

    @Override
    public void watch(Bytes key, long fromRevision) {
        Handle handle = new Handle();
        watch = handle;
        WatchSpec spec = WatchSpec.of(KeyRange.single(key)).from(fromRevision);
        requests.process().later(0, () -> {
            if (!handle.closed) {
                handle.id = requests.watch(
                        spec,
                        event -> execute(() -> {
                            if (!handle.closed) {
                                onEvent(event);
                            }
                        }));
            }
        });
    }

    private void onEvent(WatchEvent event) {
        if (event instanceof WatchEvent.Changed changed) {
            wakeUps++;
            for (WatchEvent.Change change : changed.changes()) {
                acquisition.seen(change.isDelete() ? null : LockEntry.of(change.entry()), nowNanos());
            }
        } else if (event instanceof WatchEvent.Compacted || event instanceof WatchEvent.Ended) {
            acquisition.watchEnded();
        }
    }

    @Override
    public void unwatch() {
        Handle handle = watch;
        if (handle != null) {
            watch = null;
            handle.closed = true;
            requests.process().later(0, () -> requests.cancelWatch(handle.id));
        }
    }

    @Override
    public void look(Bytes key) {
        unwatch();
        byte[] question = StoreCodec.encode(Op.Range.of(key));
        requests.process()
                .later(
                        0,
                        () -> requests.query(
                                question,
                                reply(
                                        body -> found(key, StoreCodec.decodeRange(body)),
                                        why -> later(PAUSE_NANOS, acquisition::watchEnded))));
    }

    private void found(Bytes key, RangeResult found) {
        KeyValue entry = found.entries().isEmpty() ? null : found.entries().get(0);
        acquisition.seen(entry == null ? null : LockEntry.of(entry), nowNanos());
        if (acquisition.isWatching()) {
            watch(key, found.revision() + 1);
        }
    }

    @Override
    public void time(Acquire probe) {
        byte[] command = LockMessages.encode(probe);
        requests.process().later(0, () -> {
            long sent = nowNanos();
            requests.command(
                    request.session(),
                    command,
                    reply(
                            body -> acquisition.timed(LockMessages.decode(body).logNanos(), sent, nowNanos()),
                            why -> acquisition.timed(-1, sent, nowNanos())));
        });
    }

    @Override
    public void giveBack(long under) {
        Release release =
                new Release(request.space(), request.names().get(0), request.session(), request.owner(), under);
        byte[] command = LockMessages.encode(release);
        requests.process().later(0, () -> {
            requests.process().asks(release, command);
            requests.command(
                    request.session(),
                    command,
                    reply(
                            body -> {
                                LockMessages.decode(body);
                                acquisition.gaveBack();
                            },
                            why -> later(
                                    why.reason() == Reason.OVERLOADED ? PAUSE_NANOS : 0,
                                    () -> acquisition.notGivenBack(why))));
        });
    }
}
