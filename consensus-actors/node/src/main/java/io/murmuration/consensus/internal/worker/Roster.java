package io.murmuration.consensus.internal.worker;

import io.murmuration.consensus.Kv;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.entity.LinkReports;
import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.consensus.internal.client.PagedRead;
import io.murmuration.consensus.internal.client.RangeFollower;
import io.murmuration.consensus.worker.AppVersion;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Carries the {@link LinkReports} of one worker through the store, since the links themselves may
 * be what fails. The entry of a node is the value of its key for the {@link WorkerDescription}. Its
 * last line is the {@link AppVersion}. Only its owner uses it.
 */
final class Roster implements RangeFollower.Copy {

    private final Kv kv;
    private final KeyRange range;
    private final WorkerDescription description;
    private final LinkReports reports;
    private final Executor owner;
    private final RangeFollower follower;
    private final SortedMap<Bytes, KeyValue> entries = new TreeMap<>();
    private final Map<Long, AppVersion> versions = new HashMap<>();
    private boolean hasChanged;
    private boolean writes;

    /** This node's key, as the store has it. */
    private @Nullable KeyValue own;

    Roster(Kv kv, String worker, WorkerDescription description, LinkReports reports, Executor owner) {
        this.kv = kv;
        this.description = description;
        this.reports = reports;
        this.owner = owner;
        range = KeyRange.prefix(WorkerDescription.entries(worker));
        follower = new RangeFollower(kv, range, this);
    }

    void start() {
        follower.start();
    }

    void close() {
        follower.close();
    }

    @Override
    public CompletionStage<Long> read() {
        return PagedRead.read(kv, range).thenApply(whole -> {
            owner.execute(() -> {
                entries.clear();
                versions.clear();
                whole.entries().forEach(entry -> take(entry.key(), entry));
                hasChanged = true;
            });
            return whole.revision();
        });
    }

    @Override
    public void changed(WatchEvent.Changed changed) {
        owner.execute(() -> {
            for (WatchEvent.Change change : changed.changes()) {
                take(change.entry().key(), change.isDelete() ? null : change.entry());
            }
            hasChanged = true;
        });
    }

    private void take(Bytes key, @Nullable KeyValue entry) {
        KeyValue before = entry == null ? entries.remove(key) : entries.put(key, entry);
        if (before != null) {
            versions.remove(before.session());
        }
        if (entry != null) {
            versions.compute(
                    entry.session(),
                    (session, none) -> AppVersion.find(entry.value().utf8()));
        }
    }

    @Nullable
    AppVersion versionOf(long session) {
        return versions.get(session);
    }

    /** Returns the entry of this node. */
    String text(boolean isCandidate, String version) {
        return reports.entry(isCandidate).text() + "\n" + version;
    }

    /** A client whose user lacks the right takes no part. */
    @Override
    public boolean goesOnAfter(Throwable failure) {
        return GroupClient.reasonOf(failure).reason() != Reason.PERMISSION_DENIED;
    }

    /**
     * Passes the entries of all nodes to the reports, and writes that of this node if it differs.
     */
    void exchange(boolean isCandidate, String version) {
        LinkReports.Entry wanted = reports.entry(isCandidate);
        if (hasChanged) {
            hasChanged = false;
            own = null;
            List<LinkReports.Entry> all = new ArrayList<>();
            for (KeyValue each : entries.values()) {
                LinkReports.Entry entry = LinkReports.Entry.parse(each.value().utf8());
                if (entry != null) {
                    all.add(entry);
                    own = entry.place().equals(wanted.place()) ? each : own;
                }
            }
            reports.seen(all);
        }
        String text = text(isCandidate, version);
        description.prepare(text);
        KeyValue stored = own;
        if (stored != null && !writes && !stored.value().utf8().equals(text)) {
            writes = true;
            description.publish(stored.session()).whenComplete((done, failure) -> owner.execute(() -> writes = false));
        }
    }
}
