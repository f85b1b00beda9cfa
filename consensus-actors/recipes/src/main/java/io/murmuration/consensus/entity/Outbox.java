package io.murmuration.consensus.entity;

import io.murmuration.consensus.api.Reason;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The sending half of a region: it keeps each message of this node until that has ended.
 *
 * <p>A message goes to a successor only if it was never sent, or was returned. Silence ends it as
 * unknown, and only after the token under which it was sent is over: its receiver can then no
 * longer begin it, so it cannot be handled after a later one.
 */
final class Outbox<C> {

    /**
     * So many messages for one id may be at another node. The others wait here, where a crash of
     * that node leaves no doubt about them.
     */
    static final int LANE_WINDOW = 1_024;

    /** The same in bytes, for one id and for all: the other node keeps them in its heap. */
    private static final long LANE_BYTES = 8 << 20;

    private static final long PEER_BYTES = 32 << 20;

    /** An urgent message takes at most so many others along, which are before it in its lane. */
    private static final int AHEAD_OF_URGENT = 32;

    // The ticks after which messages under a token that is over end as unknown.
    private static final int SUSPECTED_TICKS = 2;
    private static final int SILENT_TICKS = 6;
    private static final int STALE_TICKS = 20;

    /** A node that has been silent for so many ticks cannot be reached, whatever gossip says. */
    private static final int UNREACHABLE_TICKS = 20;

    /**
     * A suspected node that has no link and gets no messages is probed after so many ticks. Its
     * slots usually move sooner, and a first contact is expensive for hundreds of nodes at once.
     */
    private static final int UNLINKED_TICKS = 20;

    private static final Loss NOT_CONFIRMED = Loss.unknown(
            Reason.UNAVAILABLE, "its node has failed, was cut off or has lost its session before it confirmed it");
    private static final Loss MOVING =
            Loss.dropped(Reason.OVERLOADED, "no node runs the worker at the moment, and the buffer is full");
    private static final Loss HELD_UP = Loss.dropped(
            Reason.UNAVAILABLE,
            "the slots of both actors move, and the other one has stopped or has too many messages before the ask");

    private static final class Route<C> {
        final Map<String, Lane<C>> lanes = new LinkedHashMap<>();
        long token;

        @Nullable
        String place;

        /** Whether the slot stops at that place, and takes only urgent messages. */
        boolean isStopping;

        /** The number of messages that were admitted since the slot could last be reached. */
        int buffered;

        /** For how long its place has been suspected. */
        int suspectedTicks;
    }

    private final Region.Settings settings;
    private final Region.Effects<C, ?> effects;
    private final Peers<C> peers;
    private final List<Route<C>> routes = new ArrayList<>();

    /** The peers that have lanes in their queue, and may take messages. */
    private final Set<Peer<C>> ready = new LinkedHashSet<>();

    /** The lanes with open messages under a token that is over. */
    private final Set<Lane<C>> stale = new LinkedHashSet<>();

    private long numbered;
    private int counted;
    private int unended;

    /** The number of the last message that was sent before {@link #drain}; -1 without that. */
    private long lastToDrain = -1;

    private int undrained;

    Outbox(Region.Settings settings, Region.Effects<C, ?> effects, Peers<C> peers) {
        this.settings = settings;
        this.effects = effects;
        this.peers = peers;
        for (int slot = 0; slot < settings.slots(); slot++) {
            routes.add(new Route<>());
        }
    }

    void send(int slot, String id, C content) {
        Route<C> route = routes.get(slot);
        Loss refusal = refusal(route, route.lanes.get(id), content);
        if (refusal == null) {
            add(slot, id, content);
        } else {
            effects.ended(slot, content, refusal);
        }
    }

    /** Takes a message that has been admitted, here or as one of another node. */
    void add(int slot, String id, C content) {
        Lane<C> lane = routes.get(slot).lanes.computeIfAbsent(id, first -> new Lane<>(slot, id));
        lane.waiting.add(new Message<>(++numbered, lane, content));
        lane.counted++;
        counted++;
        unended++;
        pump(lane);
    }

    private @Nullable Loss refusal(Route<C> route, @Nullable Lane<C> lane, C content) {
        if (!settings.admits(lane == null ? 0 : lane.counted, counted)) {
            return settings.full();
        }
        if (lane != null && isHeldUp(lane) && isOverdue(content)) {
            return HELD_UP;
        }
        if (settings.areWorkers() && (route.isStopping || !isReachable(route))) {
            if (route.buffered >= settings.movingMessages()) {
                return MOVING;
            }
            route.buffered++;
        }
        return null;
    }

    private boolean isReachable(Route<C> route) {
        String place = route.place;
        if (place == null || place.equals(peers.self.place)) {
            return place != null;
        }
        Peer<C> peer = peers.known(place);
        if (peer == null) {
            return !effects.isSuspected(place);
        }
        return peer.link.isAnswering() || (!peer.isSuspected && peer.link.silentTicks() < UNREACHABLE_TICKS);
    }

    /** Returns the peer to which the first waiting message may go now, if its link takes it. */
    private @Nullable Peer<C> target(Lane<C> lane) {
        Route<C> route = routes.get(lane.slot);
        String place = route.place;
        if (place == null || lane.waiting.isEmpty()) {
            return null;
        }
        if (lane.open > 0 && (lane.hasReturned || lane.token != route.token || lane.urgent != route.isStopping)) {
            return null;
        }
        if (route.isStopping && (lane.refusedToken == route.token || !hasUrgent(lane))) {
            return null;
        }
        Peer<C> peer = peers.at(place);
        return peer == peers.self || hasRoom(lane, peer) ? peer : null;
    }

    /** A node that stops hands any number of messages over. One for each id always passes. */
    private boolean hasRoom(Lane<C> lane, Peer<C> peer) {
        boolean fits = lane.openBytes < LANE_BYTES && peer.openBytes < PEER_BYTES;
        return lane.open == 0 || (fits && (lane.open < LANE_WINDOW || lastToDrain >= 0));
    }

    private boolean hasUrgent(Lane<C> lane) {
        return lane.waiting.stream()
                .limit(AHEAD_OF_URGENT)
                .anyMatch(each -> effects.urgency(each.content()) != Urgency.NONE);
    }

    /** Returns whether the asks of a lane cannot be handled before its slot has moved. */
    private boolean isHeldUp(Lane<C> lane) {
        Route<C> route = routes.get(lane.slot);
        return route.isStopping && (lane.refusedToken == route.token || isBehindBacklog(lane));
    }

    private boolean isBehindBacklog(Lane<C> lane) {
        return lane.waiting.size() >= AHEAD_OF_URGENT && !hasUrgent(lane);
    }

    private boolean isOverdue(C content) {
        return effects.urgency(content) == Urgency.OVERDUE;
    }

    private void pump(Lane<C> lane) {
        Peer<C> peer = target(lane);
        while (peer == peers.self) {
            transmit(lane, peers.self, lane.waiting.element().content());
            peer = target(lane);
        }
        if (peer != null && !lane.packing) {
            if (lane.queuedAt != peer) {
                lane.queuedAt = peer;
                peer.lanes.add(lane);
            }
            wake(peer);
        }
    }

    /** The link of a peer may take messages again. */
    void wake(Peer<C> peer) {
        if (peer.lanes.isEmpty() || peer.isLeaving) {
            return;
        }
        if (peer.takesMessages()) {
            ready.add(peer);
        } else if (!peer.link.isAnswering() && peer.link.probeOnce()) {
            peers.touch(peer);
        }
    }

    private void transmit(Lane<C> lane, Peer<C> peer, C content) {
        Route<C> route = routes.get(lane.slot);
        Message<C> message = lane.waiting.remove();
        message.state = Message.State.SENT;
        message.packed = null;
        lane.sent.add(message);
        lane.open++;
        lane.openBytes += message.bytes;
        peer.openBytes += message.bytes;
        lane.peer = peer;
        lane.token = route.token;
        lane.urgent = route.isStopping;
        route.buffered = route.isStopping ? route.buffered : 0;
        peer.open.put(message.number, message);
        peers.add(
                peer,
                new Item.Send<>(message.number, lane.slot, lane.token, lane.urgent, lane.id, content),
                message.bytes);
    }

    boolean hasToPack() {
        return !ready.isEmpty();
    }

    /** Lanes and peers take turns, with one message each. */
    @Nullable
    Message<C> nextToPack() {
        while (!ready.isEmpty()) {
            Peer<C> peer = ready.iterator().next();
            ready.remove(peer);
            Lane<C> lane = peer.takesMessages() ? peer.lanes.poll() : null;
            wake(peer);
            if (lane == null || lane.queuedAt != peer) {
                continue;
            }
            lane.queuedAt = null;
            if (target(lane) == peer) {
                Message<C> first = lane.waiting.element();
                if (first.packed == null) {
                    lane.packing = true;
                    return first;
                }
                transmit(lane, peer, first.packed);
            }
            pump(lane);
        }
        return null;
    }

    void packed(Message<C> message, C content, int bytes) {
        Lane<C> lane = message.lane;
        lane.packing = false;
        if (message.state == Message.State.WAITING) {
            message.packed = content;
            message.bytes = bytes;
            Peer<C> peer = lane.waiting.peek() == message ? target(lane) : null;
            if (peer != null && peer.takesMessages()) {
                transmit(lane, peer, content);
            }
        }
        pump(lane);
    }

    void notPacked(Message<C> message, Loss loss) {
        message.lane.packing = false;
        if (message.state == Message.State.WAITING) {
            message.lane.waiting.remove(message);
            end(message, loss);
        }
        goOn(message.lane);
    }

    /** An actor of this node has begun a message, which therefore waits no longer. */
    void taken(long number) {
        Message<C> message = peers.self.open.get(number);
        if (message != null) {
            uncount(message);
        }
    }

    private void uncount(Message<C> message) {
        if (message.counted) {
            message.counted = false;
            message.lane.counted--;
            counted--;
        }
    }

    private void end(Message<C> message, @Nullable Loss loss) {
        message.state = Message.State.ENDED;
        uncount(message);
        unended--;
        undrained -= message.number <= lastToDrain ? 1 : 0;
        effects.ended(message.lane.slot, message.content(), loss);
    }

    private @Nullable Message<C> removeOpen(Peer<C> peer, long number) {
        Message<C> message = peer.open.remove(number);
        if (message != null) {
            message.lane.openBytes -= message.bytes;
            peer.openBytes -= message.bytes;
        }
        return message;
    }

    void settled(Peer<C> peer, long number, @Nullable Loss loss) {
        Message<C> message = removeOpen(peer, number);
        if (message != null) {
            end(message, loss);
            closed(message.lane);
        } else {
            peer.abandoned--;
        }
    }

    void returned(Peer<C> peer, long number) {
        Message<C> message = removeOpen(peer, number);
        if (message != null) {
            Lane<C> lane = message.lane;
            message.state = Message.State.RETURNED;
            lane.hasReturned = true;
            lane.refusedToken = lane.urgent ? lane.token : lane.refusedToken;
            stopping(lane.slot, lane.token);
            closed(lane);
        } else {
            peer.abandoned--;
        }
    }

    /** One of the sent messages is open no longer. */
    private void closed(Lane<C> lane) {
        lane.staleTicks = 0;
        if (--lane.open == 0) {
            stale.remove(lane);
            boolean hadReturned = lane.hasReturned;
            lane.takeBack();
            if (hadReturned) {
                failHeldUpAsks(lane);
            }
        }
        while (!lane.sent.isEmpty() && lane.sent.element().state == Message.State.ENDED) {
            lane.sent.remove();
        }
        goOn(lane);
    }

    private void goOn(Lane<C> lane) {
        if (lane.open == 0 && lane.waiting.isEmpty()) {
            Route<C> route = routes.get(lane.slot);
            if (route.lanes.remove(lane.id, lane)) {
                route.buffered = 0;
            }
        } else {
            pump(lane);
        }
    }

    /** An actor that stops would otherwise wait for a move that waits for it. */
    private void failHeldUpAsks(Lane<C> lane) {
        if (isHeldUp(lane)) {
            for (Iterator<Message<C>> waiting = lane.waiting.iterator(); waiting.hasNext(); ) {
                Message<C> message = waiting.next();
                if (isOverdue(message.content())) {
                    waiting.remove();
                    end(message, HELD_UP);
                }
            }
        }
    }

    /** A slot has begun to stop under this token. */
    void stopping(int slot, long token) {
        Route<C> route = routes.get(slot);
        if (route.token == token && route.place != null && !route.isStopping) {
            route.isStopping = true;
            hurry(route);
        }
    }

    /** Looks for messages that have become urgent. */
    void hurry() {
        routes.stream().filter(route -> route.isStopping).forEach(this::hurry);
    }

    private void hurry(Route<C> route) {
        for (Lane<C> lane : List.copyOf(route.lanes.values())) {
            failHeldUpAsks(lane);
            goOn(lane);
        }
    }

    void located(int slot, long token, String place) {
        Route<C> route = routes.get(slot);
        if (token > route.token) {
            gone(slot, token);
            route.place = place;
            route.lanes.values().forEach(this::pump);
        }
    }

    /** The slot no longer runs under this token, or a lower one. */
    void gone(int slot, long token) {
        Route<C> route = routes.get(slot);
        if (token < route.token) {
            return;
        }
        route.token = token;
        route.place = null;
        route.isStopping = false;
        for (Lane<C> lane : List.copyOf(route.lanes.values())) {
            if (lane.open > 0) {
                stale.add(lane);
                giveUpIfSilent(lane);
            }
        }
    }

    private void giveUpIfSilent(Lane<C> lane) {
        Peer<C> peer = Objects.requireNonNull(lane.peer);
        int silence = peer.link.silentTicks();
        if (silence >= (peer.isSuspected ? SUSPECTED_TICKS : SILENT_TICKS) || lane.staleTicks >= STALE_TICKS) {
            for (Message<C> message : List.copyOf(lane.sent)) {
                if (message.state == Message.State.SENT) {
                    peer.abandoned++;
                    settled(peer, message.number, NOT_CONFIRMED);
                }
            }
        }
    }

    /** The link of a peer is gone, and with it the news of the messages that it has got. */
    void forgotten(Peer<C> peer) {
        ready.remove(peer);
        List<Lane<C>> lanes = new ArrayList<>(peer.lanes);
        peer.lanes.clear();
        List.copyOf(peer.open.keySet()).forEach(number -> settled(peer, number, NOT_CONFIRMED));
        lanes.forEach(this::pump);
    }

    /** Returns the places of other nodes whose links must be probed. */
    Set<String> tick() {
        for (Lane<C> lane : List.copyOf(stale)) {
            lane.staleTicks++;
            giveUpIfSilent(lane);
        }
        Set<String> needed = new LinkedHashSet<>();
        for (Route<C> route : routes) {
            String place = route.place;
            route.suspectedTicks = place != null && effects.isSuspected(place) ? route.suspectedTicks + 1 : 0;
            if (place != null
                    && (!route.lanes.isEmpty()
                            || route.suspectedTicks > (peers.known(place) == null ? UNLINKED_TICKS : 0))) {
                needed.add(place);
            }
        }
        stale.forEach(lane -> needed.add(Objects.requireNonNull(lane.peer).place));
        needed.remove(peers.self.place);
        return needed;
    }

    /** Drops the messages that wait for a slot. */
    void drop(int slot, Predicate<C> which, Loss loss) {
        for (Lane<C> lane : List.copyOf(routes.get(slot).lanes.values())) {
            for (int left = lane.waiting.size(); left > 0; left--) {
                Message<C> message = lane.waiting.remove();
                if (which.test(message.content())) {
                    end(message, loss);
                } else {
                    lane.waiting.add(message);
                }
            }
            goOn(lane);
        }
    }

    /** Ends all messages. */
    void close(Loss waiting, Loss sent) {
        for (Route<C> route : routes) {
            for (Lane<C> lane : route.lanes.values()) {
                for (Message<C> message : lane.sent) {
                    if (message.state != Message.State.ENDED) {
                        end(message, message.state == Message.State.SENT ? sent : waiting);
                    }
                }
                lane.waiting.forEach(message -> end(message, waiting));
                lane.waiting.clear();
            }
            route.lanes.clear();
            route.place = null;
        }
        peers.self.open.clear();
        ready.clear();
        stale.clear();
    }

    /** From now on, {@link #undrained} counts the messages that have not ended by now. */
    void drain() {
        lastToDrain = numbered;
        undrained = unended;
        routes.forEach(route -> route.lanes.values().forEach(this::pump));
    }

    int undrained() {
        return undrained;
    }

    int waiting() {
        return counted;
    }

    /** Returns how many slots run nowhere, or on a node that cannot be reached. */
    int unplaced() {
        return (int) routes.stream()
                .filter(route -> route.isStopping || !isReachable(route))
                .count();
    }
}
