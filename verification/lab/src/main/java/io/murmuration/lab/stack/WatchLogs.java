package io.murmuration.lab.stack;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.api.WatchSpec;
import io.murmuration.consensus.client.ClientCore;
import io.murmuration.lab.simulation.Violation;
import io.murmuration.lab.stack.StackPlan.Feature;
import io.murmuration.testkit.history.WatchRecording;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The watches of a client between two restarts, and the events they reported. */
final class WatchLogs {

    private static final int MAX_WATCHES = 3;

    /** One watch. */
    private static final class Log {
        final WatchRecording recording;
        long received;
        long confirmed;
        boolean ended;

        Log(WatchRecording recording) {
            this.recording = recording;
        }
    }

    private final StackCluster cluster;
    private final StackClient client;
    private final SplittableRandom random;
    private final Map<Long, Log> logs = new TreeMap<>();

    WatchLogs(StackCluster cluster, StackClient client, SplittableRandom random) {
        this.cluster = cluster;
        this.client = client;
        this.random = random;
    }

    /** Confirms events, and opens and cancels watches at random. */
    void run(ClientCore core, long now) {
        if (!cluster.plan().has(Feature.WATCHES)) {
            return;
        }
        long open = logs.values().stream().filter(log -> !log.ended).count();
        if (open < MAX_WATCHES && !cluster.workIsDone() && random.nextInt(20) == 0) {
            WatchSpec spec = spec();
            long id = core.watch(spec, now);
            cluster.tally().add(Count.WATCHES);
            logs.put(id, new Log(cluster.records(client.name() + "/" + id, spec)));
        }
        for (Map.Entry<Long, Log> each : logs.entrySet()) {
            Log log = each.getValue();
            if (!log.ended && log.received > log.confirmed && (cluster.isCalm() || random.nextInt(4) > 0)) {
                log.confirmed = log.received;
                core.watchTaken(each.getKey(), log.confirmed, now);
            } else if (!log.ended && !cluster.isCalm() && random.nextInt(200) == 0) {
                log.ended = true;
                core.cancelWatch(each.getKey(), now);
            }
        }
    }

    private WatchSpec spec() {
        WatchSpec spec = switch (random.nextInt(4)) {
            case 0 -> WatchSpec.of(KeyRange.ALL);
            case 1 -> WatchSpec.of(KeyRange.single(Bytes.of("k/" + random.nextInt(6))));
            case 2 -> WatchSpec.of(KeyRange.ALL).matching("k/*");
            default -> WatchSpec.of(KeyRange.prefix(Bytes.of("bank/")));
        };
        long newest = cluster.oracle().lastRevision();
        if (random.nextBoolean() && newest > 0) {
            spec = spec.from(1 + random.nextLong(newest + 2));
        }
        if (random.nextInt(4) == 0) {
            spec = spec.withPreviousValues();
        }
        return random.nextInt(10) == 0 ? spec.firstOnly() : spec;
    }

    void watched(long watch, List<WatchEvent> events) {
        Log log = logs.get(watch);
        if (log == null) {
            throw new Violation(
                    Invariant.WATCHED, client + " got events of watch " + watch + ", which it never opened");
        }
        for (WatchEvent event : events) {
            cluster.tally().add(Count.WATCH_EVENTS);
            log.recording.told(event);
            if (event instanceof WatchEvent.Changed changed) {
                log.received = Math.max(log.received, changed.revision());
            } else if (event instanceof WatchEvent.Progress progress) {
                log.received = Math.max(log.received, progress.revision());
            } else {
                log.ended = true;
                if (event instanceof WatchEvent.Compacted) {
                    cluster.tally().add(Count.WATCH_COMPACTED);
                }
            }
        }
    }

    /** Returns the recordings of open watches. */
    List<WatchRecording> open() {
        List<WatchRecording> recordings = new ArrayList<>();
        logs.values().stream().filter(log -> !log.ended).forEach(log -> recordings.add(log.recording));
        return recordings;
    }

    /** Describes a watch that has not reached a revision, or returns null if all have. */
    @Nullable
    String behind(long revision) {
        for (Map.Entry<Long, Log> each : logs.entrySet()) {
            Log log = each.getValue();
            if (!log.ended && log.received < revision) {
                return client + "'s watch " + each.getKey() + " " + log.recording.spec() + " has reached revision "
                        + log.received + " of " + revision;
            }
        }
        return null;
    }

    void end() {
        logs.clear();
    }
}
