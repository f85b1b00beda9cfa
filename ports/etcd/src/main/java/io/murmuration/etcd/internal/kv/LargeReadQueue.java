package io.murmuration.etcd.internal.kv;

import io.murmuration.consensus.Kv;
import io.murmuration.etcd.internal.call.Code;
import io.murmuration.etcd.internal.call.EtcdCall;
import io.murmuration.etcd.internal.call.EtcdException;
import io.murmuration.etcd.internal.call.Link;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a few large reads run at a time, which bounds their memory. The others wait until their
 * calls end. Turns go to the oldest and the newest of them alternately, so a new read does not wait
 * for a whole queue of clients that stall. For the port's thread.
 */
final class LargeReadQueue {

    static final int MOST_WAITING = 10_000;

    private static final Logger LOG = LoggerFactory.getLogger(LargeReadQueue.class);

    private record Waiter(EtcdCall call, Runnable work) {}

    private final int most;
    private final Kv own;

    /** Each with what its client had read at the last look; -1 if it had nothing to read then. */
    private final Map<EtcdCall, Long> running = new LinkedHashMap<>();

    /** By the number of their arrival. */
    private final NavigableMap<Long, Waiter> waiting = new TreeMap<>();

    private long arrivals;
    private long dropped;
    private boolean newestIsNext;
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
        long arrival = arrivals++;
        waiting.put(arrival, new Waiter(call, work));
        call.onClose(() -> {
            waiting.remove(arrival);
            leave(call);
        });
        lookSoon(call.link().executor());
    }

    /** Ends the turn of a call, if it has one. */
    void leave(EtcdCall call) {
        if (running.remove(call) != null && !waiting.isEmpty()) {
            Waiter next = (newestIsNext ? waiting.pollLastEntry() : waiting.pollFirstEntry()).getValue();
            newestIsNext = !newestIsNext && !waiting.isEmpty();
            running.put(next.call(), -1L);
            next.call().execute(next.work());
        }
    }

    private void lookSoon(Executor thread) {
        if (!looks && !waiting.isEmpty()) {
            looks = true;
            for (EtcdCall call : List.copyOf(running.keySet())) {
                running.replace(call, call.isFull() ? call.link().readBytes() : -1);
            }
            own.timing().after(Link.STALL, () -> thread.execute(() -> look(thread)));
        }
    }

    private void look(Executor thread) {
        looks = false;
        for (EtcdCall call : List.copyOf(running.keySet())) {
            if (!waiting.isEmpty()
                    && call.isFull()
                    && Objects.equals(running.get(call), call.link().readBytes())) {
                if (Long.bitCount(++dropped) == 1) {
                    LOG.warn(
                            "etcd call dropped, its client does not read and other reads wait: client={} dropped={}",
                            call.link().host(),
                            dropped);
                }
                call.fail(new EtcdException(
                        Code.UNAVAILABLE,
                        "murmuration: the client has not read for " + Link.STALL.toSeconds()
                                + " s, and other reads wait"));
            }
        }
        lookSoon(thread);
    }
}
