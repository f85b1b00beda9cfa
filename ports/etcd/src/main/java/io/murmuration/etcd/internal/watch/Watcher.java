package io.murmuration.etcd.internal.watch;

import com.google.protobuf.CodedOutputStream;
import io.murmuration.consensus.Kv;
import io.murmuration.etcd.internal.call.Headers;
import io.murmuration.etcd.internal.proto.Event;
import io.murmuration.etcd.internal.proto.WatchCreateRequest;
import io.murmuration.etcd.internal.proto.WatchResponse;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One watch of a client: its place in a feed, and the form of its responses. */
final class Watcher {

    /** A response of this size is split if the client has asked for fragments, as in etcd. */
    private static final int FRAGMENT_BYTES = 2 << 20;

    final long id;
    final Selection selection;
    final Kv kv;
    final boolean wantsProgress;
    private final boolean wantsFragments;
    private final long createdAt;
    private final long oldestKept;
    private final long startRevision;
    private final Consumer<Watcher> wake;

    @Nullable
    Feed feed;

    /** The revision up to which all of its events were sent. */
    long position;

    /** Whether it was sent no event since the last periodic progress. */
    boolean quiet = true;

    /** @param wake called when its feed has more for it */
    Watcher(long id, WatchCreateRequest request, WatchStart start, long createdAt, Consumer<Watcher> wake) {
        this.id = id;
        selection = start.selection();
        kv = start.kv();
        wantsProgress = request.getProgressNotify();
        wantsFragments = request.getFragment();
        this.createdAt = createdAt;
        oldestKept = start.oldestKept();
        startRevision = request.getStartRevision();
        this.wake = wake;
        position = request.getStartRevision() == 0 ? createdAt : Math.max(1, request.getStartRevision()) - 1;
    }

    /** Says whether its client would resume it too early after progress to this revision. */
    boolean isAheadOf(long revision) {
        return startRevision > revision + 1;
    }

    void wake() {
        wake.accept(this);
    }

    void join(Feed next) {
        feed = next;
        next.add();
    }

    void leave() {
        Feed former = feed;
        feed = null;
        if (former != null) {
            former.remove(this);
        }
    }

    /**
     * Returns the first revision in which an event lacks the previous value that the watch wants; 0
     * if there is none. In etcd, too, those of the oldest kept revision do.
     */
    long firstIncomplete(List<Event> events) {
        if (selection.previous()) {
            for (Event event : events) {
                long revision = event.getKv().getModRevision();
                if (!event.hasPrevKv() && event.getKv().getVersion() != 1 && revision != oldestKept) {
                    return revision;
                }
            }
        }
        return 0;
    }

    /** Sends the events of whole revisions; returns the revision of the header. */
    long send(List<Event> events, Headers headers, Consumer<WatchResponse> client) {
        quiet = false;
        long revision =
                Math.max(createdAt, events.get(events.size() - 1).getKv().getModRevision());
        WatchResponse.Builder response =
                WatchResponse.newBuilder().setHeader(headers.of(revision)).setWatchId(id);
        long bytes = 0;
        for (Event each : events) {
            // What a key was before the oldest revision is compacted in etcd.
            Event event = each.getKv().getModRevision() == oldestKept
                    ? each.toBuilder().clearPrevKv().build()
                    : each;
            if (wantsFragments) {
                int size = CodedOutputStream.computeMessageSize(WatchResponse.EVENTS_FIELD_NUMBER, event);
                if (bytes > 0 && bytes + size >= FRAGMENT_BYTES) {
                    client.accept(response.setFragment(true).build());
                    response.clearEvents().clearFragment();
                    bytes = 0;
                }
                bytes += size;
            }
            response.addEvents(event);
        }
        client.accept(response.build());
        return revision;
    }
}
