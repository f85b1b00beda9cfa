package io.murmuration.consensus.watch;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Caller;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.api.WatchEvent.Change;
import io.murmuration.consensus.api.WatchSpec;
import io.murmuration.consensus.exchange.Request.OpenWatch;
import io.murmuration.consensus.store.History;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The state of one watch: its filter, its progress, and its unacknowledged events. */
final class Watch {

    /** Upper bound for the bytes of frames, numbers and lengths around a key and its value. */
    private static final long OVERHEAD_BYTES = 64;

    /** Where the next change comes from. */
    enum State {
        /** From revisions as they are applied. */
        CURRENT,
        /** From the history, when it is its turn. */
        CATCHING_UP,
        /** From the history, after an acknowledgement. */
        STALLED,
        /** The watch has ended. */
        ENDED
    }

    private record Sent(long revision, long bytes) {}

    final Connection connection;
    final long id;
    final WatchSpec spec;

    /** Whose rights count; null = a node. */
    final @Nullable Caller caller;

    /** Whether its progress may come in the response of another watch. */
    final boolean sharesProgress;

    private final KeyRange scope;
    private final @Nullable Glob glob;
    private final WatchLimits limits;

    State state = State.STALLED;

    /**
     * The first revision that was not evaluated for this watch. It may lag behind the hub for a
     * current watch, and behind its cohort.
     */
    long next;

    /** Null unless it reads the history. */
    LateWatches.@Nullable Cohort cohort;

    /** The revision up to which the client knows that it missed nothing. */
    long assured;

    /** The revision of which the client is to be told as soon as the watch has passed it. */
    long awaited;

    int placeInGroup;
    int placeInRound;

    /** Selected changes of the revision that is being evaluated. */
    private List<Change> gathered = new ArrayList<>(1);

    private long gatheredBytes;
    private long previousBytes;

    private final List<WatchEvent> outgoing = new ArrayList<>(1);
    private long outgoingBytes;

    private final ArrayDeque<Sent> unacked = new ArrayDeque<>(0);
    private long unackedBytes;
    private long wanted;

    Watch(Connection connection, OpenWatch request, long next, WatchLimits limits) {
        this.connection = connection;
        this.id = request.id();
        this.spec = request.spec();
        this.caller = request.caller();
        sharesProgress = request.sharesProgress();
        this.limits = limits;
        this.next = next;
        assured = next - 1;
        Glob pattern = spec.glob().isEmpty() ? null : Glob.of(spec.glob());
        glob = pattern == null || pattern.isLiteral() ? null : pattern;
        scope = pattern == null ? spec.range() : narrow(spec.range(), pattern);
    }

    /** Returns the part of the range that matching keys can be in. */
    private static KeyRange narrow(KeyRange range, Glob pattern) {
        KeyRange within = pattern.isLiteral() ? KeyRange.single(pattern.prefix()) : KeyRange.prefix(pattern.prefix());
        Bytes from = range.from().compareTo(within.from()) > 0 ? range.from() : within.from();
        Bytes to = range.to();
        Bytes end = within.to();
        return new KeyRange(from, to == null || (end != null && end.compareTo(to) < 0) ? end : to);
    }

    /** Says whether it waits for one change after a known revision, as a lock's waiter does. */
    boolean isBrief() {
        return sharesProgress && spec.once() && spec.fromRevision() > 0;
    }

    /** Returns the first revision that it still needs, if it is not current. */
    long needed() {
        return cohort == null ? next : Math.max(next, cohort.next());
    }

    /** Returns the range that all selected keys are in. */
    KeyRange scope() {
        return scope;
    }

    /**
     * Adds a change of {@code revision} whose key is in the scope, if the watch selects it.
     *
     * @return whether it is the first selected change of this revision
     */
    boolean gather(long revision, Change change, History history) {
        if (revision < next
                || !(change.isDelete() ? spec.deletes() : spec.puts())
                || (caller != null && history.hides(change.entry().key(), caller))
                || (glob != null && !glob.matches(change.entry().key()))) {
            return false;
        }
        gathered.add(change);
        gatheredBytes += bytes(change.entry());
        KeyValue previous = change.previous();
        if (previous != null && spec.withPrevious()) {
            previousBytes += bytes(previous);
        }
        return gathered.size() == 1;
    }

    /** Returns the size of an event with the gathered changes. */
    long gatheredBytes() {
        return gatheredBytes + (carriesPrevious() ? previousBytes : 0);
    }

    private boolean carriesPrevious() {
        return spec.withPrevious() && gatheredBytes + previousBytes <= limits.answerBytes();
    }

    /** Says whether the watch's own credit allows an event of this size. */
    boolean hasCredit(long bytes) {
        return unacked.isEmpty() || (unacked.size() < limits.credit() && unackedBytes + bytes <= limits.creditBytes());
    }

    /** Returns the size of the event that it waits to send. */
    long wanted() {
        return wanted;
    }

    /** Postpones {@code revision}, which cannot be delivered now. */
    void postpone(long revision) {
        next = revision;
        wanted = gatheredBytes();
        dropGathered();
    }

    void dropGathered() {
        gathered = new ArrayList<>(1);
        gatheredBytes = 0;
        previousBytes = 0;
    }

    /** Delivers the gathered changes of {@code revision}. */
    void deliver(long revision) {
        long bytes = gatheredBytes();
        add(new WatchEvent.Changed(revision, carriesPrevious() ? gathered : withoutPrevious()), bytes);
        dropGathered();
        next = revision + 1;
        assured = revision;
        unacked.add(new Sent(revision, bytes));
        unackedBytes += bytes;
        connection.sent(bytes);
    }

    private List<Change> withoutPrevious() {
        List<Change> changes = new ArrayList<>(gathered.size());
        for (Change change : gathered) {
            changes.add(change.previous() == null ? change : new Change(change.entry(), null));
        }
        return changes;
    }

    /** Adds an event to the next response. */
    void add(WatchEvent event, long bytes) {
        outgoing.add(event);
        outgoingBytes += bytes;
    }

    /** Reports progress up to {@code revision}, unless the client knows it already. */
    void reportProgress(long revision) {
        if (revision > assured) {
            assured = revision;
            add(new WatchEvent.Progress(revision), OVERHEAD_BYTES);
        }
    }

    /** Says whether an event of this size does not fit the current response any more. */
    boolean overflows(long bytes) {
        return outgoingBytes > 0 && outgoingBytes + bytes > limits.answerBytes();
    }

    /** Returns and removes the events of the next response. */
    List<WatchEvent> takeOutgoing() {
        List<WatchEvent> events = List.copyOf(outgoing);
        outgoing.clear();
        outgoingBytes = 0;
        return events;
    }

    /** The client has acknowledged the revisions up to this one. */
    void acked(long revision) {
        long before = unackedBytes;
        for (Sent first = unacked.peek(); first != null && first.revision <= revision; first = unacked.peek()) {
            unackedBytes -= first.bytes;
            unacked.remove();
        }
        connection.acked(before - unackedBytes);
    }

    private static long bytes(KeyValue entry) {
        return OVERHEAD_BYTES + entry.key().size() + entry.value().size();
    }
}
