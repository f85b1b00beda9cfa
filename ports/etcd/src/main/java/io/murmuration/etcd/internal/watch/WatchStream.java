package io.murmuration.etcd.internal.watch;

import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.etcd.internal.call.Code;
import io.murmuration.etcd.internal.call.EtcdCall;
import io.murmuration.etcd.internal.call.EtcdException;
import io.murmuration.etcd.internal.proto.Event;
import io.murmuration.etcd.internal.proto.WatchCreateRequest;
import io.murmuration.etcd.internal.proto.WatchResponse;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The watches of one stream. They take turns to send what their feeds have, while the client reads.
 *
 * <p>Clients resume the watches of a stream at the revision of a progress response. So it must be
 * neither ahead of an event that was not sent, nor behind one that was. For that the stream sets a
 * <em>barrier</em>: no watch sends beyond its revision until all have reached it.
 */
final class WatchStream {

    /** The id in responses that concern no single watch. */
    private static final long NO_WATCH = -1;

    /** So many watches send before other work of the port's thread is done. */
    private static final int TURNS = 64;

    private static final String DENIED = "rpc error: code = PermissionDenied desc = etcdserver: permission denied";

    /** @param behind the watches that have not reached the revision */
    private record Barrier(long revision, Set<Watcher> behind, LongConsumer reached) {}

    private final EtcdCall call;
    private final WatchService service;
    private final Feeds feeds;
    private final Runnable afterBarrier;
    private final Map<Long, Watcher> watchers = new LinkedHashMap<>(2);
    private final Set<Watcher> ready = new LinkedHashSet<>(2);
    private @Nullable Barrier barrier;
    private boolean scheduled;
    private long nextId;
    private int weight;
    /** The size of the last response with events, until it is read. */
    private int lastBytes;

    /** The highest revision in any response. */
    private long told;

    WatchStream(EtcdCall call, WatchService service, Runnable afterBarrier) {
        this.call = call;
        this.service = service;
        this.afterBarrier = afterBarrier;
        feeds = service.feeds;
    }

    /** Returns etcd's text for a watch that is refused for this; null if it ends the stream. */
    static @Nullable String cancelReason(EtcdException why) {
        return switch (why.code()) {
            case PERMISSION_DENIED -> DENIED;
            case UNAUTHENTICATED -> "rpc error: code = Unauthenticated desc = " + why.getMessage();
            case INVALID_ARGUMENT -> "rpc error: code = InvalidArgument desc = " + why.getMessage();
            default -> null;
        };
    }

    /** Says whether the next request can be answered now. */
    boolean takesRequests() {
        return barrier == null && !call.isFull() && !call.isClosed();
    }

    void create(WatchCreateRequest request, WatchStart start) {
        feeds.reached(start.revision());
        long revision = feeds.newest();
        String refusal = refusal(request.getWatchId(), start.selection());
        if (refusal != null) {
            refuse(refusal, revision);
            return;
        }
        long id = request.getWatchId() == 0 ? freeId() : request.getWatchId();
        Watcher watcher = new Watcher(id, request, start, revision, this::wake);
        watchers.put(id, watcher);
        count(watcher.selection.weight());
        call.send(response(id, revision).setCreated(true).build());
        if (watcher.position + 1 < start.oldestKept()) {
            endCompacted(watcher, start.oldestKept());
        } else if (!call.isClosed()) {
            feeds.of(watcher, call.link().executor());
            wake(watcher);
        }
    }

    private @Nullable String refusal(long id, Selection selection) {
        WatchService.Limits limits = service.limits;
        if (selection.range().isEmpty()) {
            return "mvcc: watcher range is empty";
        } else if (id != 0 && watchers.containsKey(id)) {
            return "mvcc: duplicate watch ID provided on the WatchStream";
        } else if (weight + selection.weight() > limits.streamWatches()) {
            return "murmuration: too many watches on this stream (limit " + limits.streamWatches() + ")";
        } else if (service.watches + selection.weight() > limits.watches()) {
            return "murmuration: too many watches at this node (limit " + limits.watches() + ")";
        }
        return null;
    }

    private long freeId() {
        while (watchers.containsKey(nextId)) {
            nextId++;
        }
        return nextId++;
    }

    private void count(int change) {
        weight += change;
        service.watches += change;
    }

    void refuse(String reason, long revision) {
        call.send(response(NO_WATCH, revision)
                .setCreated(true)
                .setCanceled(true)
                .setCancelReason(reason)
                .build());
    }

    /** An unknown id gets no answer, as in etcd. */
    void cancel(long id, long revision) {
        Watcher watcher = watchers.get(id);
        if (watcher != null) {
            remove(watcher);
            call.send(response(id, revision).setCanceled(true).build());
        }
    }

    /**
     * Answers a request for progress. As in etcd, a stream gets no answer without watches, or with
     * one of the future.
     */
    void tellProgress(long revision) {
        setBarrier(revision, reached -> {
            if (!watchers.isEmpty() && watchers.values().stream().noneMatch(each -> each.isAheadOf(reached))) {
                call.send(response(NO_WATCH, reached).build());
            }
        });
    }

    /** Tells the revision to the watches that want it and had no event since the last time. */
    void notifyQuiet(long revision) {
        setBarrier(revision, reached -> {
            for (Watcher watcher : List.copyOf(watchers.values())) {
                if (watcher.wantsProgress && watcher.quiet && !watcher.isAheadOf(reached)) {
                    call.send(response(watcher.id, reached).build());
                }
                watcher.quiet = true;
            }
        });
    }

    private void setBarrier(long revision, LongConsumer reached) {
        feeds.reached(revision);
        barrier = new Barrier(Math.max(revision, told), new LinkedHashSet<>(watchers.values()), reached);
        ready.addAll(watchers.values());
        sendSoon();
    }

    private void wake(Watcher watcher) {
        ready.add(watcher);
        sendSoon();
    }

    void sendSoon() {
        if (!scheduled) {
            scheduled = true;
            call.execute(this::send);
        }
    }

    private void send() {
        for (int turn = 0; turn < TURNS && canSend(); turn++) {
            Iterator<Watcher> first = ready.iterator();
            Watcher watcher = first.next();
            first.remove();
            serve(watcher);
        }
        scheduled = false;
        Barrier set = barrier;
        if (set != null && set.behind().isEmpty()) {
            barrier = null;
            set.reached().accept(set.revision());
            ready.addAll(watchers.values());
            afterBarrier.run();
        }
        if (canSend()) {
            sendSoon();
        }
    }

    private boolean canSend() {
        return !ready.isEmpty() && !call.isFull() && service.pace.admits(this, call);
    }

    private void sendEvents(WatchResponse response) {
        call.send(response);
        lastBytes = response.getSerializedSize();
        service.pace.sent(this, lastBytes);
    }

    /** The client has read what had made the call full. */
    void drained() {
        service.pace.read(lastBytes);
        lastBytes = 0;
        sendSoon();
    }

    /** Sends one batch of a watch, and sees to it that the watch is served again. */
    private void serve(Watcher watcher) {
        Barrier set = barrier;
        Feed feed = feeds.of(watcher, call.link().executor());
        List<Event> events = feed.read(watcher, set == null ? Long.MAX_VALUE : set.revision());
        long incomplete = watcher.firstIncomplete(events);
        events.removeIf(event -> incomplete != 0 && event.getKv().getModRevision() >= incomplete);
        if (!events.isEmpty()) {
            told = Math.max(told, watcher.send(events, service.headers, this::sendEvents));
        }
        WatchEvent end = feed.end();
        if (call.isClosed()) {
            return;
        }
        if (incomplete != 0) {
            endCompacted(watcher, incomplete + 1);
        } else if (set != null && watcher.position >= set.revision()) {
            set.behind().remove(watcher);
        } else if (watcher.position < feed.head() || feeds.merge(watcher)) {
            wake(watcher);
        } else if (end != null) {
            ended(watcher, end);
        } else {
            feed.await(watcher, set == null ? 0 : set.revision());
        }
    }

    private void ended(Watcher watcher, WatchEvent end) {
        if (end instanceof WatchEvent.Compacted compacted) {
            if (watcher.position + 1 < compacted.oldest()) {
                endCompacted(watcher, compacted.oldest());
            } else {
                watcher.leave();
                wake(watcher);
            }
        } else if (watcher.selection.caller() != null && !service.node.isStopping()) {
            remove(watcher);
            call.send(response(watcher.id, told)
                    .setCanceled(true)
                    .setCancelReason(DENIED)
                    .build());
        } else {
            call.fail(new EtcdException(Code.UNAVAILABLE, "murmuration: " + ((WatchEvent.Ended) end).why()));
        }
    }

    private void endCompacted(Watcher watcher, long oldest) {
        remove(watcher);
        call.send(WatchResponse.newBuilder()
                .setHeader(service.headers.of(told).toBuilder().clearRevision())
                .setWatchId(watcher.id)
                .setCanceled(true)
                .setCompactRevision(oldest)
                .build());
    }

    private WatchResponse.Builder response(long id, long revision) {
        told = Math.max(told, revision);
        return WatchResponse.newBuilder()
                .setHeader(service.headers.of(revision))
                .setWatchId(id);
    }

    private void remove(Watcher watcher) {
        watcher.leave();
        ready.remove(watcher);
        if (barrier != null) {
            barrier.behind().remove(watcher);
        }
        if (watchers.remove(watcher.id, watcher)) {
            count(-watcher.selection.weight());
        }
    }

    void close() {
        List.copyOf(watchers.values()).forEach(this::remove);
    }
}
