package io.murmuration.etcd.internal.http;

import io.murmuration.etcd.internal.call.Link;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Bounds the memory that clients hold: with requests that they have not sent completely, and with
 * responses that they have not read. Beyond the bound, the calls that have made no progress for the
 * longest time are dropped. No timer is needed, and a slow client loses nothing while there is
 * room. For the port's thread.
 */
final class ClientMemoryLimit {

    /** A call that holds memory. */
    interface Holder {

        /** Ends the call and frees what it holds. */
        void drop();

        /** Gives the socket what it has room for, which shows the progress of a slow client. */
        default void writeNow() {}
    }

    private static final Logger LOG = LoggerFactory.getLogger(ClientMemoryLimit.class);

    /** A call that holds more is dropped first, while such calls hold most of the memory. */
    private static final long SMALL_BYTES = 16 << 10;

    private record Progress(long nanos, long bytes) {}

    private final long mostBytes;
    private final LongSupplier clock;

    /** In the order of their last progress. */
    private final Map<Holder, Long> held = new LinkedHashMap<>(16, 0.75f, true);

    /** The large ones among them, in the same order. */
    private final Set<Holder> large = new LinkedHashSet<>();

    /** Those that are not known to stall, in the same order. */
    private final Map<Holder, Progress> moving = new LinkedHashMap<>();

    private long bytes;
    private long movingBytes;
    private long largeBytes;
    private long dropped;

    ClientMemoryLimit(long mostBytes, LongSupplier clock) {
        this.clock = clock;
        this.mostBytes = mostBytes;
    }

    boolean isHalfFull() {
        return bytes > mostBytes / 2;
    }

    /** Leaves out the calls that stall: they are dropped when their memory is needed. */
    boolean isHalfFullWithoutStalled() {
        while (movingBytes > mostBytes / 2) {
            Holder oldest = moving.keySet().iterator().next();
            Progress last = Objects.requireNonNull(moving.get(oldest));
            if (clock.getAsLong() - last.nanos() < Link.STALL.toNanos()) {
                return true;
            }
            oldest.writeNow();
            if (moving.remove(oldest, last)) {
                movingBytes -= last.bytes();
            }
        }
        return false;
    }

    /**
     * Notes progress of a call, which holds so many bytes now. They count as a third of the bound
     * at most, or any other call would drop one with a large response while its client reads it.
     */
    void holds(Holder holder, long heldBytes) {
        note(holder, Math.min(heldBytes, mostBytes / 3));
        while (bytes > mostBytes) {
            Holder oldest =
                    (largeBytes > bytes / 2 ? large : held.keySet()).iterator().next();
            note(oldest, 0);
            if (Long.bitCount(++dropped) == 1) {
                LOG.warn(
                        "etcd call dropped, clients hold too much memory: most-bytes={} dropped={}",
                        mostBytes,
                        dropped);
            }
            oldest.drop();
        }
    }

    private void note(Holder holder, long now) {
        long before = Objects.requireNonNullElse(now == 0 ? held.remove(holder) : held.put(holder, now), 0L);
        bytes += now - before;
        movingBytes += now - (moving.remove(holder) == null ? 0 : before);
        if (now > 0) {
            moving.put(holder, new Progress(clock.getAsLong(), now));
        }
        if (before > SMALL_BYTES) {
            large.remove(holder);
            largeBytes -= before;
        }
        if (now > SMALL_BYTES) {
            large.add(holder);
            largeBytes += now;
        }
    }
}
