package io.murmuration.management.internal.node;

import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.CoordinationEvent;
import io.murmuration.consensus.CoordinationStats;
import io.murmuration.consensus.WatchHandle;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.LockSpace;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.api.WatchSpec;
import io.murmuration.consensus.internal.worker.WorkerNames;
import io.murmuration.consensus.lock.LockEntry;
import io.murmuration.consensus.lock.LockKey;
import io.murmuration.management.internal.http.Timeline;
import io.murmuration.management.internal.http.Trends;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Notes what the console shows of the past, also while none is open. It watches where workers start
 * only at a replica of this node, and so sends nothing to others. Thread-safe.
 */
final class ConsoleRecorder implements AutoCloseable {

    private static final String SINGLETONS = WorkerNames.singleton("");
    private static final String SLOTS = "_slot/";
    private static final Trends.Times NONE = new Trends.Times(0, 0);

    private final Coordination coordination;
    private final Supplier<String> self;
    private final Timeline timeline;
    private final Trends trends;
    private final Map<String, WatchHandle> watches = new HashMap<>();
    private CoordinationEvent.@Nullable LeaderChanged lastLeader;
    private long sessionsLost;
    private boolean isClosed;

    ConsoleRecorder(Coordination coordination, Supplier<String> self, Timeline timeline, Trends trends) {
        this.coordination = coordination;
        this.self = self;
        this.timeline = timeline;
        this.trends = trends;
        coordination.listen(this::onEvent, Runnable::run);
    }

    private synchronized void onEvent(CoordinationEvent event) {
        if (event instanceof CoordinationEvent.LeaderChanged changed && !changed.equals(lastLeader)) {
            lastLeader = changed;
            timeline.leader(changed.leader(), changed.term());
        } else if (event instanceof CoordinationEvent.Joined) {
            sample();
        }
    }

    void sample() {
        coordination.stats().thenAccept(this::take);
    }

    private synchronized void take(CoordinationStats stats) {
        if (stats.sessionsLost() > sessionsLost) {
            timeline.sessionsLost(self.get(), stats.sessionsLost() - sessionsLost);
            sessionsLost = stats.sessionsLost();
        }
        Trends.Times commands = NONE;
        for (CoordinationStats.Commands group : stats.commands()) {
            commands = new Trends.Times(
                    commands.count() + group.times().count(),
                    commands.nanos() + group.times().sum());
        }
        long now = System.currentTimeMillis();
        CoordinationStats.Replica store = stats.replicas().stream()
                .filter(replica -> replica.usage().quotaBytes() > 0)
                .findFirst()
                .orElse(null);
        if (store == null) {
            trends.add(new Trends.Sample(now, 0, commands, NONE, 0));
            return;
        }
        Trends.Times syncs = new Trends.Times(
                store.log().syncs().count(), store.log().syncs().sum());
        trends.add(new Trends.Sample(
                now,
                store.status().appliedIndex(),
                commands,
                syncs,
                store.usage().takenBytes()));
        watch(SINGLETONS);
        watch(SLOTS);
    }

    private void watch(String elections) {
        if (!isClosed && !watches.containsKey(elections)) {
            WatchSpec spec = WatchSpec.of(KeyRange.prefix(LockKey.queue(LockSpace.ELECTIONS, elections)));
            watches.put(elections, coordination.kv().watch(spec, event -> onChange(elections, event)));
        }
    }

    private synchronized void onChange(String elections, WatchEvent event) {
        if (event instanceof WatchEvent.Changed changed) {
            changed.changes().stream()
                    .filter(change ->
                            !change.isDelete() && LockKey.of(change.entry().key()) != null)
                    .map(change -> LockEntry.of(change.entry()))
                    .filter(entry -> entry.isHeld() && entry.token() == changed.revision())
                    .forEach(entry -> granted(elections, entry));
        } else if (!(event instanceof WatchEvent.Progress)) {
            // The next sample opens it again.
            watches.remove(elections);
        }
    }

    private void granted(String elections, LockEntry holder) {
        String name = holder.names().get(0).substring(elections.length());
        if (elections.equals(SINGLETONS)) {
            timeline.worker(name, holder.node());
        } else {
            timeline.slot(name.substring(0, Math.max(0, name.lastIndexOf('/'))), holder.node());
        }
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        Map.copyOf(watches).values().forEach(WatchHandle::close);
    }
}
