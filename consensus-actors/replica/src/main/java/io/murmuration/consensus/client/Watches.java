package io.murmuration.consensus.client;

import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.api.WatchEvent.Changed;
import io.murmuration.consensus.api.WatchEvent.Compacted;
import io.murmuration.consensus.api.WatchEvent.Ended;
import io.murmuration.consensus.api.WatchEvent.Progress;
import io.murmuration.consensus.api.WatchSpec;
import io.murmuration.consensus.client.LeaderTracker.Endpoint;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.exchange.Response.Failed;
import io.murmuration.consensus.session.IdMap;
import java.util.ArrayList;
import java.util.List;

/**
 * The watches of this client. Each delivers its events in order and each revision once, however
 * often it is opened again: {@link Call.Watch#request} then asks for what follows the last
 * delivered revision. Its last event is {@code Compacted} or {@code Ended}.
 */
final class Watches {

    private final ClientEffects effects;
    private final RequestRetrier requestRetrier;
    private final IdMap<Call.Watch> byId = new IdMap<>();
    private final List<Call.Watch> toAck = new ArrayList<>();

    Watches(ClientEffects effects, RequestRetrier requestRetrier) {
        this.effects = effects;
        this.requestRetrier = requestRetrier;
    }

    void open(long id, WatchSpec spec, long nowNanos) {
        open(new Call.Watch(id, spec), nowNanos);
    }

    void openAtLeader(long id, WatchSpec spec, long nowNanos) {
        Call.Watch watch = new Call.Watch(id, spec);
        watch.atLeader = true;
        watch.nextEndpoint = requestRetrier.leaderTracker().leaderIndex();
        open(watch, nowNanos);
    }

    /** Moves the watches that are to be at the leader. */
    void followLeader(long nowNanos) {
        for (long id : byId.sortedIds()) {
            Call.Watch watch = byId.get(id);
            if (watch != null && watch.atLeader) {
                requestRetrier.moveToLeader(watch, nowNanos);
            }
        }
    }

    private void open(Call.Watch watch, long nowNanos) {
        byId.put(watch.id, watch);
        requestRetrier.add(watch);
        requestRetrier.sendOrWait(watch, nowNanos);
    }

    void cancel(long id) {
        Call.Watch watch = byId.get(id);
        if (watch == null) {
            return;
        }
        Endpoint at = watch.sentTo;
        if (at != null) {
            effects.send(at.name, watch.cancellation());
        }
        end(watch);
        effects.watched(id, List.of(new Ended("cancelled")));
    }

    private void end(Call.Watch watch) {
        requestRetrier.remove(watch);
        byId.remove(watch.id);
    }

    /** Delivers the events that are new. */
    void received(Call.Watch watch, List<WatchEvent> events) {
        requestRetrier.waitForDeadline(watch);
        List<WatchEvent> fresh = new ArrayList<>(events.size());
        boolean over = false;
        for (WatchEvent event : events) {
            if (isNew(watch, event)) {
                fresh.add(event);
                over = event instanceof Compacted || event instanceof Ended;
                if (event instanceof Changed && watch.spec.once()) {
                    fresh.add(new Ended("the first change was delivered"));
                    over = true;
                }
            }
            if (over) {
                end(watch);
                break;
            }
        }
        if (!over && watch.awaitedBy != watch.requestId) {
            sendAwaited(watch);
        }
        if (!fresh.isEmpty()) {
            effects.watched(watch.id, fresh);
        }
    }

    private static boolean isNew(Call.Watch watch, WatchEvent event) {
        long revision;
        if (event instanceof Changed changed) {
            revision = changed.revision();
        } else if (event instanceof Progress progress) {
            revision = progress.revision();
        } else {
            return true;
        }
        if (watch.anchored && revision <= watch.delivered) {
            return false;
        }
        watch.anchored = true;
        watch.delivered = revision;
        if (event instanceof Changed) {
            watch.changed = revision;
        }
        return true;
    }

    /** Ends a watch that was rejected. */
    void refused(Call.Watch watch, Failed why) {
        end(watch);
        WatchEvent last = why.reason() == Reason.COMPACTED ? new Compacted(why.detail()) : new Ended(why.message());
        effects.watched(watch.id, List.of(last));
    }

    void acknowledge(long id, long revision) {
        Call.Watch watch = byId.get(id);
        if (watch == null || revision <= watch.acknowledged) {
            return;
        }
        boolean returnsCredit = watch.changed > watch.acknowledged;
        watch.acknowledged = revision;
        if (returnsCredit && !watch.ackDue) {
            watch.ackDue = true;
            toAck.add(watch);
        }
    }

    /** Asks for an event as soon as the watch has passed this revision. */
    void requestProgress(long id, long revision) {
        Call.Watch watch = byId.get(id);
        if (watch != null && revision > watch.awaited) {
            watch.awaited = revision;
            sendAwaited(watch);
        }
    }

    /** A replica at which the watch is opened later is told when it first answers. */
    private void sendAwaited(Call.Watch watch) {
        Endpoint at = watch.sentTo;
        if (at != null && watch.awaited > Math.max(0, watch.delivered)) {
            watch.awaitedBy = watch.requestId;
            effects.send(at.name, new Request.AckWatch(watch.requestId, watch.acknowledged, watch.awaited));
        }
    }

    /** Returns whether acknowledgements are due. */
    boolean hasToAcknowledge() {
        return !toAck.isEmpty();
    }

    /** Sends the acknowledgements that are due. A watch that has ended is at no endpoint. */
    void tick() {
        for (Call.Watch watch : toAck) {
            watch.ackDue = false;
            Endpoint at = watch.sentTo;
            if (at != null) {
                effects.send(at.name, new Request.AckWatch(watch.requestId, watch.acknowledged));
            }
        }
        toAck.clear();
    }
}
