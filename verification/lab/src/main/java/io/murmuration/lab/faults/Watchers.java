package io.murmuration.lab.faults;

import io.murmuration.consensus.WatchHandle;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.api.WatchSpec;
import io.murmuration.testkit.history.LockTrail;
import io.murmuration.testkit.history.StoreModel;
import io.murmuration.testkit.history.WatchRecording;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Opens watches of all kinds, and records their events and the origin of each revision.
 * Thread-safe.
 */
final class Watchers implements AutoCloseable {

    private static final Bytes INTERNAL_PREFIX = Bytes.of("/_");

    private final List<WatchRecording> recordings = new ArrayList<>();
    private final List<WatchHandle> handles = new ArrayList<>();
    private final Map<Long, Integer> tags = new TreeMap<>();
    private final Map<Long, Set<Long>> ended = new TreeMap<>();
    private final Map<Long, StoreModel.Input> given = new TreeMap<>();
    private final Map<Bytes, Long> sessionOfKey = new TreeMap<>();
    private final Map<Long, Long> queuesHeardNanos = new TreeMap<>();
    private final Map<String, Long> receivedUpTo = new TreeMap<>();
    private final List<String> closed = new ArrayList<>();
    private final EphemeralKeys ephemeral;
    private boolean over;

    Watchers(EphemeralKeys ephemeral) {
        this.ephemeral = ephemeral;
    }

    /** Opens a watch of all keys and another one at each client. */
    void open(List<ClientNode> clients) {
        int number = 0;
        for (ClientNode client : clients) {
            watch(client, "all", WatchSpec.of(KeyRange.ALL).from(1));
            WatchSpec some = switch (number++ % 3) {
                case 0 -> WatchSpec.of(KeyRange.prefix(Bytes.of("key/"))).withPreviousValues();
                case 1 -> WatchSpec.of(KeyRange.ALL).matching("key/1*");
                default -> WatchSpec.of(KeyRange.single(Bytes.of("key/3"))).from(1);
            };
            watch(client, "some", some);
        }
    }

    private void watch(ClientNode client, String what, WatchSpec spec) {
        WatchRecording recording = new WatchRecording(client.name() + "-" + what, spec);
        boolean all = what.equals("all");
        synchronized (this) {
            recordings.add(recording);
            if (all) {
                receivedUpTo.put(recording.name(), 0L);
            }
            handles.add(client.coordination().kv().watch(spec, event -> heard(recording, event, all)));
        }
    }

    private synchronized void heard(WatchRecording recording, WatchEvent event, boolean all) {
        if (over) {
            return;
        }
        recording.told(event);
        if (event instanceof WatchEvent.Changed changed) {
            if (all) {
                receivedUpTo.put(recording.name(), changed.revision());
                note(changed);
            }
        } else if (event instanceof WatchEvent.Progress progress) {
            if (all) {
                receivedUpTo.put(recording.name(), progress.revision());
            }
        } else {
            closed.add(recording.name() + ": " + event);
        }
    }

    /** Records which operation made a revision. Each watcher of all keys reports it once. */
    synchronized void note(WatchEvent.Changed changed) {
        long revision = changed.revision();
        List<WatchEvent.Change> queues = new ArrayList<>();
        List<KeyValue> puts = new ArrayList<>();
        Set<Long> sessions = new TreeSet<>();
        boolean internal = false;
        for (WatchEvent.Change change : changed.changes()) {
            KeyValue entry = change.entry();
            if (LockTrail.isOfLocks(entry.key())) {
                queues.add(change);
                continue;
            }
            internal |= entry.key().startsWith(INTERNAL_PREFIX);
            if (!change.isDelete()) {
                puts.add(entry);
            }
            if (entry.session() != 0) {
                sessionOfKey.put(entry.key(), entry.session());
            }
            Long session = sessionOfKey.get(entry.key());
            if (change.isDelete() && session != null) {
                sessions.add(session);
            }
        }
        if (!queues.isEmpty()) {
            given.put(revision, new StoreModel.ChangeLocks(queues, List.copyOf(sessions)));
            if (queuesHeardNanos.putIfAbsent(revision, System.nanoTime()) == null) {
                ephemeral.deleted(sessions, revision);
            }
        } else if (!puts.isEmpty()) {
            Txn txn = internal ? writing(puts) : GuardedWrites.of(puts.get(0));
            if (txn == null) {
                tags.put(revision, Workload.tagOf(puts.get(0).value()));
            } else {
                given.put(revision, new StoreModel.Transact(txn));
            }
        } else {
            // The recorder knows only the sessions of the workload, which have no internal keys.
            boolean isNew = internal
                    ? given.put(revision, new StoreModel.EndSessions(List.copyOf(sessions))) == null
                    : ended.put(revision, sessions) == null;
            if (isNew) {
                ephemeral.deleted(sessions, revision);
            }
        }
    }

    /** Returns a transaction that writes these entries, as a node does to describe a worker. */
    private static Txn writing(List<KeyValue> entries) {
        List<Op> puts = entries.stream()
                .<Op>map(entry -> new Op.Put(entry.key(), entry.value(), entry.session(), false))
                .toList();
        return new Txn(List.of(), puts, List.of());
    }

    /** Returns whether every watcher of all keys has received all revisions up to this one. */
    synchronized boolean heard(long revision) {
        return receivedUpTo.values().stream().allMatch(upTo -> upTo >= revision);
    }

    /** Returns the newest revision of each watcher of all keys, as text. */
    synchronized String progress() {
        return receivedUpTo.toString();
    }

    synchronized Map<Long, Integer> tags() {
        return new TreeMap<>(tags);
    }

    /** Returns by revision the sessions whose keys were deleted. */
    synchronized Map<Long, Set<Long>> ended() {
        return new TreeMap<>(ended);
    }

    /** Returns by revision the operations of lock clients and the changes of queues. */
    synchronized Map<Long, StoreModel.Input> given() {
        return new TreeMap<>(given);
    }

    /** Returns by revision when a watcher first received a change of queues. */
    synchronized Map<Long, Long> queuesHeardNanos() {
        return new TreeMap<>(queuesHeardNanos);
    }

    synchronized List<WatchRecording> recordings() {
        return List.copyOf(recordings);
    }

    /** Returns the watches that ended without being closed. */
    synchronized List<String> closedEarly() {
        return List.copyOf(closed);
    }

    /** Closes all watches. The recorded events do not change any more. */
    @Override
    public synchronized void close() {
        over = true;
        handles.forEach(WatchHandle::close);
    }
}
