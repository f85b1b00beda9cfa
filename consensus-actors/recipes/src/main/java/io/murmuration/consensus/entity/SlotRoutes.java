package io.murmuration.consensus.entity;

import io.murmuration.consensus.entity.Region.Loss;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends messages to the nodes that run their slots, and keeps them while a slot moves.
 *
 * <p><b>Order.</b> A node returns the messages that come too late for its slot. So when a slot has
 * left a node, a marker is sent there, and the slot's messages wait until the marker is back. The
 * returned messages then go to the next node first.
 *
 * <p><b>Pace.</b> Akka drops messages when its queue for a node is full. So a node gets only {@link
 * #WINDOW} messages beyond the last marker that it has returned. Akka also loses what it sends
 * before it notices that a node has restarted. So a new or silent node first has to return a
 * marker.
 */
final class SlotRoutes<C, P> {

    /** Half of the queue that {@code murmuration-artery.conf} gives to a node. */
    static final int WINDOW = 512;

    /** The wait for a marker. A longer one would only protect the order, at a node that is gone. */
    static final long MARKER_NANOS = 3_000_000_000L;

    private final Region.Effects<C, P, ?> effects;
    private final MessageBudget budget;
    private final P self;
    private final Consumer<Envelope<C>> here;
    private final List<Route> routes = new ArrayList<>();
    private final Map<P, Link> links = new LinkedHashMap<>();
    private boolean flushing;
    private int waiting;

    private final class Route {
        final int slot;
        final ArrayDeque<Envelope<C>> queue = new ArrayDeque<>(1);
        final ArrayDeque<Envelope<C>> returned = new ArrayDeque<>(1);
        long token;

        @Nullable
        P place;

        /** Whether the place has got a message under the token. */
        boolean used;

        /** The former place whose marker is not back yet. */
        @Nullable
        P former;

        long formerToken;
        long formerNanos;

        Route(int slot) {
            this.slot = slot;
        }
    }

    private final class Link {
        final List<Envelope<C>> out = new ArrayList<>();
        final List<Envelope<C>> back = new ArrayList<>();
        final Set<Route> blocked = new LinkedHashSet<>();
        boolean silent;
        boolean answers;
        long sent;
        long confirmed;

        boolean hasRoom() {
            return answers && sent - confirmed < WINDOW;
        }
    }

    /** @param here takes the messages of slots that run on this node */
    SlotRoutes(int slots, P self, MessageBudget budget, Region.Effects<C, P, ?> effects, Consumer<Envelope<C>> here) {
        this.self = self;
        this.budget = budget;
        this.effects = effects;
        this.here = here;
        for (int slot = 0; slot < slots; slot++) {
            routes.add(new Route(slot));
        }
    }

    /** Routes a message that the budget counts. */
    void send(Envelope<C> message) {
        Route route = routes.get(message.slot());
        route.queue.add(message);
        waiting++;
        pump(route);
    }

    /** Routes such a message before those that wait. */
    void sendAgain(Envelope<C> message) {
        Route route = routes.get(message.slot());
        route.returned.add(message);
        waiting++;
        pump(route);
    }

    void located(int slot, long token, P place, long nowNanos) {
        Route route = routes.get(slot);
        if (token > route.token) {
            gone(slot, token, nowNanos);
            route.place = place;
            pump(route);
        }
    }

    /** The slot no longer runs under this token, or a lower one. */
    void gone(int slot, long token, long nowNanos) {
        Route route = routes.get(slot);
        if (token < route.token) {
            return;
        }
        P place = route.place;
        if (place != null && route.used && !link(place).silent) {
            route.former = place;
            route.formerToken = route.token;
            route.formerNanos = nowNanos;
            add(link(place).out, Envelope.marker(slot, route.token));
        }
        route.token = token;
        route.place = null;
        route.used = false;
    }

    void returned(P from, Envelope<C> envelope, long nowNanos) {
        if (envelope.slot() == Envelope.COUNT) {
            confirm(link(from), envelope.token());
            return;
        }
        Route route = routes.get(envelope.slot());
        if (envelope.content() != null) {
            gone(route.slot, envelope.token(), nowNanos);
            budget.add(envelope.id());
            sendAgain(envelope);
        } else if (envelope.token() == route.formerToken) {
            route.former = null;
            pump(route);
        }
    }

    private void confirm(Link link, long count) {
        link.answers = true;
        link.confirmed = Math.max(link.confirmed, Math.min(count, link.sent));
        // A slot that uses up the window goes to the end, so that all slots take turns.
        for (int left = link.blocked.size(); left > 0 && link.hasRoom(); left--) {
            Route next = link.blocked.iterator().next();
            link.blocked.remove(next);
            pump(next);
        }
    }

    /** Returns a message or marker to the node that has sent it. */
    void giveBack(P sender, Envelope<C> envelope) {
        add(link(sender).back, envelope);
    }

    private void pump(Route route) {
        P place = route.place;
        if (place == null || route.former != null) {
            return;
        }
        while (!route.returned.isEmpty()) {
            route.queue.addFirst(route.returned.removeLast());
        }
        Link link = place.equals(self) ? null : link(place);
        while (!route.queue.isEmpty() && (link == null || !link.silent)) {
            if (link != null && !link.hasRoom()) {
                if (!link.answers && link.blocked.isEmpty()) {
                    add(link.out, Envelope.marker(Envelope.COUNT, link.sent));
                }
                link.blocked.add(route);
                return;
            }
            Envelope<C> message = route.queue.remove();
            waiting--;
            if (link == null) {
                here.accept(message);
            } else {
                route.used = true;
                transmit(link, message.under(route.token));
            }
        }
    }

    private void transmit(Link link, Envelope<C> message) {
        budget.remove(message.id());
        add(link.out, message);
        if (++link.sent % (WINDOW / 4) == 0) {
            add(link.out, Envelope.marker(Envelope.COUNT, link.sent));
        }
    }

    private Link link(P place) {
        Link link = links.get(place);
        if (link == null) {
            link = new Link();
            link.silent = effects.isSilent(place);
            links.put(place, link);
        }
        return link;
    }

    private void add(List<Envelope<C>> batch, Envelope<C> envelope) {
        batch.add(envelope);
        if (!flushing) {
            flushing = true;
            effects.flushSoon();
        }
    }

    void flush() {
        flushing = false;
        links.forEach((place, link) -> {
            flush(place, link.back, true);
            flush(place, link.out, false);
        });
    }

    private void flush(P place, List<Envelope<C>> batch, boolean back) {
        if (!batch.isEmpty()) {
            effects.transmit(place, List.copyOf(batch), back);
            batch.clear();
        }
    }

    /** Notices silent nodes, and gives up or repeats markers that may be lost. */
    void tick(long nowNanos) {
        links.forEach((place, link) -> {
            link.silent = effects.isSilent(place);
            link.answers &= !link.silent;
        });
        Set<P> needed = new LinkedHashSet<>();
        for (Route route : routes) {
            P former = route.former;
            if (former != null && (effects.isSilent(former) || nowNanos - route.formerNanos >= MARKER_NANOS)) {
                route.former = null;
            }
            pump(route);
            if (route.place != null) {
                needed.add(route.place);
            }
        }
        links.entrySet().removeIf(each -> !needed.contains(each.getKey()) && !flushing);
        for (Link link : links.values()) {
            if (!link.silent && !link.blocked.isEmpty()) {
                add(link.out, Envelope.marker(Envelope.COUNT, link.sent));
            }
        }
    }

    /** Drops the messages that wait for a slot. */
    void drop(int slot) {
        for (ArrayDeque<Envelope<C>> queue : List.of(routes.get(slot).returned, routes.get(slot).queue)) {
            for (Envelope<C> message : queue) {
                budget.remove(message.id());
                effects.dropped(message, Loss.GIVEN_UP);
            }
            waiting -= queue.size();
            queue.clear();
        }
    }

    /** Returns whether no message waits for another node. */
    boolean isEmpty() {
        return waiting == 0 && !flushing && routes.stream().allMatch(route -> route.former == null);
    }

    /** Returns how many slots run nowhere, or on a silent node. */
    int unplaced() {
        int count = 0;
        for (Route route : routes) {
            P place = route.place;
            count += place == null || effects.isSilent(place) ? 1 : 0;
        }
        return count;
    }
}
