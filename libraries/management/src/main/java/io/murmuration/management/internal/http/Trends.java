package io.murmuration.management.internal.http;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/** The figures of the last quarter of an hour, for the charts of the console. Thread-safe. */
public final class Trends {

    /** The time between two samples. */
    public static final Duration PERIOD = Duration.ofSeconds(5);

    private static final long MOST = Duration.ofMinutes(15).dividedBy(PERIOD) + 1;

    /** So many things have taken so long together, since the node started. */
    public record Times(long count, long nanos) {

        /** Returns the mean since then in milliseconds; null if there was nothing. */
        private @Nullable Double meanAfter(Times before) {
            return count > before.count ? (nanos - before.nanos) / 1e6 / (count - before.count) : null;
        }
    }

    /**
     * What a node has counted.
     *
     * @param applied the index of its replica's last entry; 0 if it has none
     * @param commands that it has sent itself
     */
    public record Sample(long atMillis, long applied, Times commands, Times syncs, long usedBytes) {}

    private final ArrayDeque<Sample> samples = new ArrayDeque<>();

    public synchronized void add(Sample sample) {
        // A chart needs its times in order, also after a step of the clock.
        samples.removeIf(each -> each.atMillis >= sample.atMillis);
        samples.add(sample);
        if (samples.size() > MOST) {
            samples.removeFirst();
        }
    }

    /** Returns a list for each figure, with null where it is unknown. */
    synchronized ObjectNode toJson() {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        ArrayNode times = json.putArray("at_ms");
        ArrayNode writes = json.putArray("writes_per_second");
        ArrayNode commands = json.putArray("command_ms");
        ArrayNode syncs = json.putArray("sync_ms");
        ArrayNode sizes = json.putArray("used_bytes");
        Sample before = null;
        for (Sample now : samples) {
            if (before != null) {
                // A replica that starts applies what was written before.
                boolean follows = before.applied > 0 && now.applied >= before.applied;
                times.add(now.atMillis);
                writes.add(
                        follows
                                ? (Double) (1e3 * (now.applied - before.applied) / (now.atMillis - before.atMillis))
                                : null);
                commands.add(now.commands.meanAfter(before.commands));
                syncs.add(now.syncs.meanAfter(before.syncs));
                sizes.add(now.applied > 0 ? (Long) now.usedBytes : null);
            }
            before = now;
        }
        return json;
    }
}
