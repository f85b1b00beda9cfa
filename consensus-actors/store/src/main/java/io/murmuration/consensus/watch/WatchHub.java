package io.murmuration.consensus.watch;

import io.murmuration.consensus.api.Caller;
import io.murmuration.consensus.api.Outcome;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.api.WatchSpec;
import io.murmuration.consensus.exchange.Request.AckWatch;
import io.murmuration.consensus.exchange.Request.CancelWatch;
import io.murmuration.consensus.exchange.Request.OpenWatch;
import io.murmuration.consensus.exchange.Responder;
import io.murmuration.consensus.exchange.Response;
import io.murmuration.consensus.exchange.WatchService;
import io.murmuration.consensus.store.History;
import io.murmuration.consensus.watch.Watch.State;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Delivers changes of one replica's store to watches. Each watch gets every revision that changes
 * keys it selects: once, in order, complete, and from the revision it asked for. If that is
 * impossible, it gets an event that says so.
 *
 * <p>A watch is <em>current</em> while it gets revisions as they are applied; these are read once
 * for all current watches. A watch that starts in the past, or whose client has too many
 * unacknowledged events, reads the history with other {@link LateWatches} until it is current. So
 * a slow client costs no memory and does not delay others. If it is so slow that its next revision
 * is compacted, its watch ends with an event.
 *
 * <p>All work happens in {@link #applied} and {@link #tick}, and each call does a bounded amount. A
 * snapshot that replaces the state loses no changes, if its history reaches back far enough. For
 * one thread at a time; the responder must not call back.
 */
public final class WatchHub implements WatchService {

    private final History history;
    private final Responder responder;
    private final WatchLimits limits;

    private final Map<Long, Connection> connections = new LinkedHashMap<>();
    private final Connection.Total unacked = new Connection.Total();
    private final WatchRound round = new WatchRound();
    private final CurrentWatches current;
    private final LateWatches late;

    /** Watches that are to catch up. The history may not be read at the moment when they come. */
    private final Set<Watch> arriving = new LinkedHashSet<>();

    private final Set<Watch> answered = new LinkedHashSet<>();
    private final Set<Watch> awaiting = new LinkedHashSet<>();

    /** Watches whose first response waits for a tick, as their only change may come sooner. */
    private final Set<Watch> unconfirmed = new LinkedHashSet<>();

    private int steps;
    private long delivered;
    private long stalled;
    private long compacted;
    private long tooLarge;
    private long refused;

    public WatchHub(History history, Responder responder, WatchLimits limits) {
        this.history = history;
        this.responder = responder;
        this.limits = limits;
        current = new CurrentWatches(history, limits.sliceBytes());
        late = new LateWatches(history, limits.sliceBytes(), this::deliver);
    }

    /**
     * Opens a watch. A repeated request for an open watch is ignored. If the watch starts at the
     * next revision, the response is {@link WatchEvent.Progress} with the newest one. A brief
     * watch gets that with the next tick.
     */
    @Override
    public void open(long origin, OpenWatch request) {
        WatchSpec spec = request.spec();
        Connection known = connections.get(origin);
        if (known != null && known.watch(request.id()) != null) {
            return;
        }
        String error = findError(spec);
        if (error != null) {
            refuse(origin, request, Reason.MALFORMED, error);
        } else if (round.size() >= limits.watches()) {
            refuse(
                    origin,
                    request,
                    Reason.OVERLOADED,
                    "too many watches on this replica (limit " + limits.watches()
                            + "): use another replica, or close some");
        } else if (known != null && known.isFull()) {
            refuse(
                    origin,
                    request,
                    Reason.OVERLOADED,
                    "too many watches on this connection (limit " + limits.connectionWatches()
                            + "): close some, or watch a prefix instead of each key");
        } else {
            begin(known == null ? new Connection(origin, limits, unacked) : known, request);
        }
    }

    private void begin(Connection connection, OpenWatch request) {
        long newest = history.revision();
        long from =
                request.spec().fromRevision() == 0 ? newest + 1 : request.spec().fromRevision();
        Watch watch = new Watch(connection, request, from, limits);
        connections.put(connection.origin, connection);
        connection.add(watch);
        round.add(watch);
        if (from > newest) {
            makeCurrent(watch);
        } else {
            catchUpLater(watch);
        }
        if (from == newest + 1 && watch.isBrief()) {
            unconfirmed.add(watch);
        } else if (from == newest + 1) {
            watch.add(new WatchEvent.Progress(newest), 0);
            answered.add(watch);
        }
        answer();
    }

    private @Nullable String findError(WatchSpec spec) {
        if (spec.fromRevision() < 0) {
            return "a watch cannot start at revision " + spec.fromRevision()
                    + ": revisions start at 1, 0 is the next one";
        }
        if (spec.range().isEmpty()) {
            return "the watched range is empty: its end is not after its start";
        }
        if (!spec.puts() && !spec.deletes()) {
            return "the watch selects neither puts nor deletes";
        }
        if (spec.glob().size() > limits.globBytes()) {
            return "the pattern has " + spec.glob().size() + " bytes, the limit is " + limits.globBytes();
        }
        return null;
    }

    private void refuse(long origin, OpenWatch request, Reason reason, String message) {
        refused++;
        responder.respond(origin, new Response.Failed(request.id(), Outcome.NOT_DONE, reason, message, 0));
    }

    @Override
    public void ack(long origin, AckWatch request) {
        Watch watch = find(origin, request.id());
        if (watch == null) {
            return;
        }
        watch.acked(request.revision());
        waitForRoom(watch);
        wakeWaiting(watch.connection);
        if (request.awaited() > watch.assured) {
            watch.awaited = request.awaited();
            if (reportAwaited(watch)) {
                answer();
            } else {
                awaiting.add(watch);
            }
        }
    }

    @Override
    public void cancel(long origin, CancelWatch request) {
        Watch watch = find(origin, request.id());
        if (watch != null) {
            end(watch, new WatchEvent.Ended("the watch was cancelled"));
            answer();
        }
    }

    @Override
    public void closed(long origin) {
        Connection connection = connections.remove(origin);
        if (connection != null) {
            for (Watch watch : connection.watches()) {
                leave(watch);
                answered.remove(watch);
            }
        }
    }

    @Override
    public void rightsChanged(Refusal refusal) {
        for (Watch watch : List.copyOf(round.all())) {
            Caller caller = watch.caller;
            String why = caller == null ? null : refusal.of(caller, watch.spec.range());
            if (why != null) {
                Connection connection = watch.connection;
                answered.remove(watch);
                leave(watch);
                if (connection.isEmpty()) {
                    connections.remove(connection.origin);
                }
                responder.respond(
                        connection.origin,
                        new Response.Failed(watch.id, Outcome.NOT_DONE, Reason.PERMISSION_DENIED, why, 0));
            }
        }
    }

    @Override
    public void applied() {
        steps = limits.steps();
        deliverCurrent(steps / 2);
        readForCatchingUp();
        if (!awaiting.isEmpty()) {
            awaiting.removeIf(this::reportAwaited);
        }
        answer();
    }

    @Override
    public boolean hasMore() {
        return !arriving.isEmpty() || !late.isEmpty() || current.hasMore();
    }

    @Override
    public void tick() {
        for (Watch watch : unconfirmed) {
            watch.assured = Math.max(watch.assured, passed(watch));
            watch.add(new WatchEvent.Progress(watch.assured), 0);
            send(watch);
        }
        unconfirmed.clear();
        int visits = (round.size() + limits.progressTicks() - 1) / limits.progressTicks();
        for (int visit = 0; visit < visits && round.size() > 0; visit++) {
            Watch watch = round.next();
            if (watch.state != State.CURRENT && watch.needed() < history.compactedBelow()) {
                endCompacted(watch);
            } else if (watch.state == State.CURRENT && watch.sharesProgress) {
                reportProgress(watch.connection);
            } else {
                reportProgress(watch);
            }
        }
        applied();
    }

    @Override
    public void stop(String why) {
        for (Watch watch : List.copyOf(round.all())) {
            leave(watch);
            responder.respond(
                    watch.connection.origin,
                    new Response.Failed(watch.id, Outcome.NOT_DONE, Reason.UNAVAILABLE, why, 0));
        }
        connections.clear();
        answered.clear();
    }

    @Override
    public int behind() {
        return round.size() - current.size();
    }

    public WatchCounts counts() {
        return new WatchCounts(
                round.size(), round.size() - current.size(), delivered, stalled, compacted, tooLarge, refused);
    }

    private @Nullable Watch find(long origin, long id) {
        Connection connection = connections.get(origin);
        return connection == null ? null : connection.watch(id);
    }

    private void deliverCurrent(int leave) {
        while (steps > leave && current.hasMore()) {
            if (current.hasGap()) {
                leaveGap();
            } else {
                steps -= current.deliverNext(this::deliver);
            }
        }
    }

    /** Watches that needed the missing revisions catch up in turn, and then end as compacted. */
    private void leaveGap() {
        current.skipGap();
        for (Watch watch : round.all()) {
            if (watch.state == State.CURRENT && watch.next <= current.head()) {
                stopReading(watch);
                catchUpLater(watch);
            }
        }
    }

    private void readForCatchingUp() {
        while (steps > 0 && !(arriving.isEmpty() && late.isEmpty())) {
            // All join first: otherwise the early ones would read the history on their own.
            for (Iterator<Watch> each = arriving.iterator(); steps > 0 && each.hasNext(); each = arriving.iterator()) {
                Watch watch = each.next();
                each.remove();
                steps--;
                catchUp(watch);
            }
            if (!late.isEmpty()) {
                int taken = late.read(Math.max(1, steps), this::leftHistory);
                steps -= taken;
            }
        }
    }

    /** A watch of one key, as that of a lock's waiter, reads only the revisions that change it. */
    private void catchUp(Watch watch) {
        watch.next = nextChange(watch);
        if (watch.next > history.revision()) {
            leftHistory(watch);
        } else {
            late.add(watch);
        }
    }

    private long nextChange(Watch watch) {
        boolean isKept = watch.next >= history.compactedBelow() && watch.next <= history.revision();
        return isKept && watch.scope().isSingle()
                ? history.nextChange(watch.scope().from(), watch.next)
                : watch.next;
    }

    private void leftHistory(Watch watch) {
        if (watch.next < history.compactedBelow()) {
            endCompacted(watch);
        } else {
            makeCurrent(watch);
            if (watch.isBrief()) {
                unconfirmed.add(watch);
            } else {
                reportProgress(watch);
            }
        }
    }

    private void deliver(Watch watch, long revision) {
        long bytes = watch.gatheredBytes();
        if (bytes > limits.answerBytes()) {
            watch.dropGathered();
            tooLarge++;
            end(watch, new WatchEvent.Compacted(revision + 1));
        } else if (!watch.hasCredit(bytes) || !watch.connection.hasRoom(bytes)) {
            stall(watch, revision);
        } else {
            if (watch.overflows(bytes)) {
                send(watch);
            }
            watch.deliver(revision);
            answered.add(watch);
            delivered++;
            steps--;
            if (watch.spec.once()) {
                end(watch, new WatchEvent.Ended("the watch was for the first change only"));
            } else if (watch.state == State.CATCHING_UP && nextChange(watch) > watch.next) {
                late.remove(watch);
                arriving.add(watch);
            }
        }
    }

    private void stall(Watch watch, long revision) {
        stalled++;
        watch.postpone(revision);
        stopReading(watch);
        watch.state = State.STALLED;
        waitForRoom(watch);
    }

    /** A stalled watch first waits for its own credit, then in the queue for its connection's. */
    private void waitForRoom(Watch watch) {
        if (watch.state == State.STALLED && watch.hasCredit(watch.wanted())) {
            watch.connection.waitForRoom(watch);
        }
    }

    private void wakeWaiting(Connection connection) {
        for (Watch watch : connection.wakeWaiting()) {
            catchUpLater(watch);
        }
    }

    private void makeCurrent(Watch watch) {
        watch.state = State.CURRENT;
        current.add(watch);
    }

    private void stopReading(Watch watch) {
        if (watch.state == State.CURRENT) {
            current.remove(watch);
        } else {
            late.remove(watch);
        }
    }

    private void catchUpLater(Watch watch) {
        watch.state = State.CATCHING_UP;
        arriving.add(watch);
    }

    private void reportProgress(Watch watch) {
        watch.reportProgress(passed(watch));
        answered.add(watch);
    }

    /** Reports the progress of a connection's current watches in one response, once in a lap. */
    private void reportProgress(Connection connection) {
        if (connection.reportedLap == round.lap()) {
            return;
        }
        connection.reportedLap = round.lap();
        List<Long> ids = connection.assure(current.head());
        if (!ids.isEmpty()) {
            // Their changes have all been sent: each call of this hub ends with its responses.
            List<WatchEvent> progress = List.of(new WatchEvent.Progress(current.head()));
            responder.respond(
                    connection.origin, new Response.Watched(ids.get(0), progress, ids.subList(1, ids.size())));
        }
    }

    /** Reports progress if the watch has passed the awaited revision; returns whether it has. */
    private boolean reportAwaited(Watch watch) {
        boolean reached = passed(watch) >= watch.awaited;
        if (reached) {
            reportProgress(watch);
        }
        return reached;
    }

    /** Returns the revision up to which all changes of the watch were delivered. */
    private long passed(Watch watch) {
        return watch.state == State.CURRENT ? Math.max(current.head(), watch.next - 1) : watch.needed() - 1;
    }

    private void endCompacted(Watch watch) {
        compacted++;
        end(watch, new WatchEvent.Compacted(history.compactedBelow()));
    }

    private void end(Watch watch, WatchEvent last) {
        watch.add(last, 0);
        answered.add(watch);
        Connection connection = watch.connection;
        leave(watch);
        if (connection.isEmpty()) {
            connections.remove(connection.origin);
        } else {
            wakeWaiting(connection);
        }
    }

    private void leave(Watch watch) {
        stopReading(watch);
        watch.state = State.ENDED;
        watch.acked(Long.MAX_VALUE);
        arriving.remove(watch);
        awaiting.remove(watch);
        unconfirmed.remove(watch);
        watch.connection.remove(watch);
        round.remove(watch);
    }

    private void answer() {
        for (Watch watch : answered) {
            send(watch);
        }
        answered.clear();
    }

    private void send(Watch watch) {
        List<WatchEvent> events = watch.takeOutgoing();
        if (!events.isEmpty()) {
            responder.respond(watch.connection.origin, new Response.Watched(watch.id, events));
        }
    }
}
