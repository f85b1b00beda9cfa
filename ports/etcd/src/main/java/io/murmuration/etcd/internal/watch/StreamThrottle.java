package io.murmuration.etcd.internal.watch;

import io.murmuration.consensus.Kv;
import io.murmuration.etcd.internal.call.EtcdCall;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Slows all streams to 20 MB a second while the port is crowded. One large event for many streams
 * would otherwise fill its memory before any client could read, and it would drop them. They do not
 * stop altogether, as what crowds the port may never be read. Streams take turns, and what a
 * client has read does not count.
 */
final class StreamThrottle {

    private static final Duration STEP = Duration.ofMillis(10);
    private static final long STEP_BYTES = 200_000;

    private final Kv own;
    private final Set<WatchStream> waiting = new LinkedHashSet<>();
    /** The stream that has sent last. It is the first to wait again, and the last to be woken. */
    private @Nullable WatchStream last;

    private long spent;
    private boolean timed;

    StreamThrottle(Kv own) {
        this.own = own;
    }

    /** Says whether a stream may send. If not, it is woken later. */
    boolean admits(WatchStream stream, EtcdCall call) {
        if (!call.link().isCrowded()) {
            spent = 0;
        }
        if (spent < STEP_BYTES) {
            return true;
        }
        waiting.add(stream);
        if (!timed) {
            timed = true;
            own.timing().after(STEP, () -> call.link().executor().execute(this::step));
        }
        return false;
    }

    void sent(WatchStream stream, int bytes) {
        spent += bytes;
        last = stream;
    }

    void read(int bytes) {
        spent = Math.max(0, spent - bytes);
    }

    private void step() {
        timed = false;
        spent = Math.max(0, spent - STEP_BYTES);
        if (last != null && waiting.remove(last)) {
            waiting.add(last);
        }
        last = null;
        List<WatchStream> woken = List.copyOf(waiting);
        waiting.clear();
        woken.forEach(WatchStream::sendSoon);
    }
}
