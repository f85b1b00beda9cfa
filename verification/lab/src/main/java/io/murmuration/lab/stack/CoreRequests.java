package io.murmuration.lab.stack;

import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.RangeResult;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.api.WatchSpec;
import io.murmuration.consensus.store.StoreCodec;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Sends the commands of a protocol core in a simulated process, and follows its keys, as the
 * product's own shell does. Has no rules of its own.
 */
final class CoreRequests {

    private static final long PAUSE_NANOS = 100_000_000;

    /** A watch. It may be closed before it was opened. */
    private static final class Handle {
        long id;
        boolean closed;
    }

    private final LockRequests requests;
    private final long session;
    private @Nullable Handle watch;

    CoreRequests(LockRequests requests, long session) {
        this.requests = requests;
        this.session = session;
    }

    boolean isSessionValid() {
        return requests.process().validUntil(session) - requests.process().nowNanos() > 0;
    }

    void later(long nanos, Runnable work) {
        requests.process().later(nanos, work);
    }

    <T> void send(
            byte[] command, Function<byte[], T> decode, Consumer<T> answered, Consumer<CoordinationException> refused) {
        later(
                0,
                () -> requests.command(session, command, new LockRequests.Reply() {
                    @Override
                    public void done(byte[] body) {
                        T answer;
                        try {
                            answer = decode.apply(body);
                        } catch (CoordinationException why) {
                            refused.accept(why);
                            return;
                        }
                        answered.accept(answer);
                    }

                    @Override
                    public void failed(CoordinationException why) {
                        if (why.reason() == Reason.OVERLOADED) {
                            later(PAUSE_NANOS, () -> send(command, decode, answered, refused));
                        } else {
                            refused.accept(why);
                        }
                    }
                }));
    }

    void watch(KeyRange range, long fromRevision, Consumer<WatchEvent.Changed> changed, Runnable interrupted) {
        watch(WatchSpec.of(range).from(fromRevision), changed, interrupted);
    }

    void watch(WatchSpec spec, Consumer<WatchEvent.Changed> changed, Runnable interrupted) {
        unwatch();
        Handle handle = new Handle();
        watch = handle;
        later(0, () -> {
            if (!handle.closed) {
                handle.id = requests.watch(spec, event -> {
                    if (handle.closed) {
                        return;
                    }
                    if (event instanceof WatchEvent.Changed change) {
                        changed.accept(change);
                    } else if (event instanceof WatchEvent.Compacted || event instanceof WatchEvent.Ended) {
                        interrupted.run();
                    }
                });
            }
        });
    }

    void unwatch() {
        Handle handle = watch;
        if (handle != null) {
            watch = null;
            handle.closed = true;
            later(0, () -> requests.cancelWatch(handle.id));
        }
    }

    void read(KeyRange range, Consumer<RangeResult> found) {
        unwatch();
        byte[] question = StoreCodec.encode(Op.Range.of(range));
        later(
                0,
                () -> requests.query(question, new LockRequests.Reply() {
                    @Override
                    public void done(byte[] body) {
                        found.accept(StoreCodec.decodeRange(body));
                    }

                    @Override
                    public void failed(CoordinationException why) {
                        later(PAUSE_NANOS, () -> read(range, found));
                    }
                }));
    }
}
