package io.murmuration.etcd.internal.kv;

import io.murmuration.consensus.Kv;
import io.murmuration.etcd.internal.call.Code;
import io.murmuration.etcd.internal.call.EtcdCall;
import io.murmuration.etcd.internal.call.EtcdException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;

/**
 * Lets a few large reads run at a time, which bounds their memory. The others wait in the order of
 * their arrival, until their calls end. For the port's thread.
 */
final class LargeReadQueue {

    static final int MOST_WAITING = 10_000;

    /** A client that has read nothing for so long loses its turn, if another waits for one. */
    static final Duration STALL = Duration.ofSeconds(5);

    private final int most;
    private final Kv own;

    /** Each with what its client had read at the last look; -1 if it had nothing to read then. */
    private final Map<EtcdCall, Long> running = new LinkedHashMap<>();

    private final Map<EtcdCall, Runnable> waiting = new LinkedHashMap<>();
    private boolean looks;

    LargeReadQueue(int most, Kv own) {
        this.most = most;
        this.own = own;
    }

    /** Gives a call a turn until it ends, if one is free. */
    boolean tryTake(EtcdCall call) {
        if (running.size() >= most || !waiting.isEmpty()) {
            return false;
        }
        running.put(call, -1L);
        call.onClose(() -> leave(call));
        return true;
    }

    /** Runs work when a call that has found no free turn has got one. */
    void await(EtcdCall call, Runnable work) {
        if (waiting.size() >= MOST_WAITING) {
            throw EtcdException.tooManyRequests();
        }
        waiting.put(call, work);
        call.onClose(() -> leave(call));
        lookSoon(call.link().executor());
    }

    /** Ends the turn of a call, or its wait for one. */
    void leave(EtcdCall call) {
        waiting.remove(call);
        if (running.remove(call) != null && !waiting.isEmpty()) {
            EtcdCall next = waiting.keySet().iterator().next();
            running.put(next, -1L);
            next.execute(Objects.requireNonNull(waiting.remove(next)));
        }
    }

    private void lookSoon(Executor thread) {
        if (!looks && !waiting.isEmpty()) {
            looks = true;
            for (EtcdCall call : List.copyOf(running.keySet())) {
                running.replace(call, call.isFull() ? call.link().readBytes() : -1);
            }
            own.timing().after(STALL, () -> thread.execute(() -> look(thread)));
        }
    }

    private void look(Executor thread) {
        looks = false;
        for (EtcdCall call : List.copyOf(running.keySet())) {
            if (!waiting.isEmpty()
                    && call.isFull()
                    && Objects.equals(running.get(call), call.link().readBytes())) {
                call.fail(new EtcdException(
                        Code.UNAVAILABLE,
                        "murmuration: the client has not read for " + STALL.toSeconds() + " s, and other reads wait"));
            }
        }
        lookSoon(thread);
    }
}
