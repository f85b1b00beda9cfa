package io.murmuration.etcd.internal.watch;

import com.google.protobuf.ByteString;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Caller;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.WatchEvent.Change;
import io.murmuration.consensus.api.WatchSpec;
import io.murmuration.etcd.internal.call.Keys;
import io.murmuration.etcd.internal.proto.Event;
import io.murmuration.etcd.internal.proto.WatchCreateRequest;
import io.murmuration.etcd.internal.proto.WatchCreateRequest.FilterType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The events that a watch asks for. Watches with equal selections share a {@link Feed}.
 *
 * @param caller whose rights count; null = those of this node
 */
record Selection(
        KeyRange range,
        boolean puts,
        boolean deletes,
        boolean previous,
        @Nullable Caller caller) {

    private static final Bytes RESERVED = Bytes.of("/_");
    private static final ByteString FIRST_KEY = ByteString.copyFrom(new byte[1]);

    /** No key is as long, so further bytes of a bound change nothing. */
    private static final int BOUND_BYTES = 4_097;

    static Selection of(WatchCreateRequest request, @Nullable Caller caller) {
        ByteString key = request.getKey().isEmpty() ? FIRST_KEY : request.getKey();
        return new Selection(
                Keys.range(cut(key), cut(request.getRangeEnd())),
                !request.getFiltersList().contains(FilterType.NOPUT),
                !request.getFiltersList().contains(FilterType.NODELETE),
                request.getPrevKv(),
                caller);
    }

    private static ByteString cut(ByteString bound) {
        return bound.size() > BOUND_BYTES ? bound.substring(0, BOUND_BYTES) : bound;
    }

    /** Returns the watch of the store, which must select some kind of change. */
    WatchSpec spec(long from) {
        return new WatchSpec(range, Bytes.EMPTY, from, previous, puts, deletes || !puts, false);
    }

    /** Returns as how many watches it counts: long bounds take memory. */
    int weight() {
        Bytes to = range.to();
        return 1 + (range.from().size() + (to == null ? 0 : to.size())) / 1_024;
    }

    /** Returns the events for changes that {@link #spec} has selected. */
    List<Event> events(List<Change> changes) {
        List<Event> events = new ArrayList<>(changes.size());
        boolean showsReserved = range.from().startsWith(RESERVED);
        for (Change change : changes) {
            if ((puts || deletes) && (showsReserved || !change.entry().key().startsWith(RESERVED))) {
                events.add(event(change));
            }
        }
        return events;
    }

    private static Event event(Change change) {
        Event.Builder event = Event.newBuilder().setKv(Keys.proto(change.entry()));
        if (change.isDelete()) {
            event.setType(Event.EventType.DELETE);
        }
        KeyValue before = change.previous();
        if (before != null) {
            event.setPrevKv(Keys.proto(before));
        }
        return event.build();
    }
}
