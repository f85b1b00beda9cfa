package io.murmuration.consensus.entity;

import io.murmuration.consensus.api.Reason;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The receiving half of a region: the slots that run on this node, and the lives of their actors.
 *
 * <p>An id has one life at a time. A life gets one message at a time, and the others stay here. So
 * a stop can overtake them, and it is always known which of them were not begun.
 */
final class Lives<C, A> {

    private static final Loss NOT_STARTED = Loss.dropped(
            Reason.UNAVAILABLE,
            "the entity has stopped or failed before its first message; a failure is in the log of its node");
    private static final Loss ENDED =
            Loss.unknown(Reason.UNAVAILABLE, "its actor has ended in the middle of the message");
    private static final Loss OTHER_SLOTS = Loss.dropped(Reason.UNSUPPORTED, "its sender has another number of slots");
    private static final Loss NO_SENDER =
            Loss.dropped(Reason.UNAVAILABLE, "its slot has stopped, and the node that sent it does not answer");

    private enum Phase {
        OFF,
        RUNNING,
        /** The lives handle what they have got, and are then told to stop. */
        DRAINING,
        /** Half of the time is over: only urgent messages are still handled. */
        OVERDUE,
        /** All lives are told to stop, or halted. */
        ENDING
    }

    private final class Slot {
        final int number;
        final Map<String, Entity<C, A>> entities = new LinkedHashMap<>();

        /** Messages of nodes that learned before this one that the slot runs here. */
        final List<Delivery<C>> early = new ArrayList<>();

        Phase phase = Phase.OFF;
        long token;

        /** The highest token under which only urgent messages are accepted, if any are. */
        long over;

        long overdueNanos;
        long endingNanos;

        Slot(int number) {
            this.number = number;
        }

        boolean isDraining() {
            return phase == Phase.DRAINING || phase == Phase.OVERDUE;
        }
    }

    private final Region.Settings settings;
    private final Region.Effects<C, A> effects;
    private final Peers<C> peers;
    private final Outbox<C> outbox;
    private final List<Slot> slots = new ArrayList<>();
    private final Set<Slot> draining = new LinkedHashSet<>();

    /** The anchor of the ring of idle entities. Its newer neighbour is the longest idle. */
    private final Entity<C, A> idle = new Entity<>("", 0);

    /** Those that were told to stop and not halted yet, in the order of their deadlines. */
    private final Set<Entity<C, A>> stopping = new LinkedHashSet<>();

    /** The lives whose next message waits until the link of its sender has room for the reply. */
    private final Map<Peer<C>, Set<Entity<C, A>>> congested = new LinkedHashMap<>();

    /** The number of messages of other nodes that are not settled. */
    private int unsettled;

    private int active;
    private long started;
    long nowNanos;
    long arrivals;

    Lives(Region.Settings settings, Region.Effects<C, A> effects, Peers<C> peers, Outbox<C> outbox) {
        this.settings = settings;
        this.effects = effects;
        this.peers = peers;
        this.outbox = outbox;
        for (int slot = 0; slot < settings.slots(); slot++) {
            slots.add(new Slot(slot));
        }
    }

    void arrive(Peer<C> from, Item.Send<C> message) {
        Delivery<C> delivery = new Delivery<>(from, message, ++arrivals);
        int others = unsettled;
        unsettled += from == peers.self ? 0 : 1;
        if (from != peers.self && !effects.belongs(message.id(), message.slot())) {
            // A node that was paused while the description changed.
            settle(delivery, OTHER_SLOTS);
            return;
        }
        Slot slot = slots.get(message.slot());
        boolean passes = message.urgent() && message.token() == slot.token && takesUrgent(slot, message.id());
        if (message.token() <= slot.over && !passes) {
            giveBack(delivery);
        } else if (from != peers.self && !settings.admits(backlog(slot, message.id()), others)) {
            settle(delivery, settings.full());
        } else if (message.token() == slot.token) {
            accept(slot, delivery);
        } else {
            slot.early.add(delivery);
            if (peers.isLeaving()) {
                close(slot.number, message.token());
            }
        }
    }

    /** Returns the messages that wait for slots to start, as none will. */
    void leave() {
        for (Slot slot : slots) {
            List.copyOf(slot.early).forEach(each -> close(slot.number, each.token));
        }
    }

    /** A worker has no next life in a slot that stops. */
    private boolean takesUrgent(Slot slot, String id) {
        Entity<C, A> entity = slot.entities.get(id);
        return slot.isDraining() && (!settings.areWorkers() || (entity != null && !entity.stopping));
    }

    private int backlog(Slot slot, String id) {
        Entity<C, A> entity = slot.entities.get(id);
        return entity == null || entity.backlog == null ? 0 : entity.backlog.size();
    }

    /** Tells the sender how a message has ended, unless it has been told. */
    void settle(Delivery<C> delivery, @Nullable Loss loss) {
        if (release(delivery)) {
            int bytes = loss == null ? 0 : 3 * loss.why().length();
            peers.add(delivery.from, new Item.Settled<>(delivery.number, loss), bytes);
        }
    }

    private boolean release(Delivery<C> delivery) {
        if (delivery.isSettled) {
            return false;
        }
        delivery.isSettled = true;
        unsettled -= delivery.from == peers.self ? 0 : 1;
        return true;
    }

    private void giveBack(Delivery<C> delivery) {
        release(delivery);
        if (delivery.from.hasClosed) {
            // Its sender has stopped, and is certain not to send it again.
            outbox.add(delivery.slot, delivery.id, delivery.content());
        } else if (delivery.from.isForgotten) {
            effects.ended(delivery.slot, delivery.content(), NO_SENDER);
        } else {
            peers.add(delivery.from, new Item.Returned<>(delivery.number), 0);
        }
    }

    private void giveBack(Entity<C, A> entity, Predicate<Delivery<C>> which) {
        ArrayDeque<Delivery<C>> all = entity.backlog;
        if (all == null) {
            return;
        }
        ArrayDeque<Delivery<C>> kept = new ArrayDeque<>();
        for (Delivery<C> delivery : all) {
            if (which.test(delivery)) {
                giveBack(delivery);
            } else {
                kept.add(delivery);
            }
        }
        entity.backlog = kept.isEmpty() ? null : kept;
        if (kept.peek() != all.peek()) {
            deliverNext(entity);
        }
    }

    /** Accepts no more messages under this token or a lower one. */
    void close(int number, long token) {
        Slot slot = slots.get(number);
        slot.over = Math.max(slot.over, token);
        List<Delivery<C>> early = List.copyOf(slot.early);
        slot.early.clear();
        for (Delivery<C> each : early) {
            if (each.token <= slot.over) {
                giveBack(each);
            } else if (each.token == slot.token) {
                accept(slot, each);
            } else {
                slot.early.add(each);
            }
        }
    }

    void startSlot(int number, long token) {
        Slot slot = slots.get(number);
        slot.phase = Phase.RUNNING;
        slot.token = token;
        if (settings.areWorkers()) {
            start(slot.entities.computeIfAbsent(Region.workerId(number), id -> new Entity<>(id, number)));
        }
        close(number, token - 1);
    }

    void stopSlot(int number, long withinNanos) {
        Slot slot = slots.get(number);
        if (slot.phase != Phase.RUNNING) {
            return;
        }
        slot.phase = Phase.DRAINING;
        close(number, slot.token);
        outbox.stopping(number, slot.token);
        for (Entity<C, A> entity : slot.entities.values()) {
            if (!entity.hasStarted) {
                // The worker pauses, and its last end was reported.
                giveBack(entity, all -> true);
                slot.entities.clear();
                slot.phase = Phase.OFF;
                return;
            } else if (entity.backlog == null) {
                stop(entity);
            }
        }
        slot.overdueNanos = nowNanos + withinNanos / 2;
        slot.endingNanos = nowNanos + withinNanos - withinNanos / 8;
        draining.add(slot);
        if (!reportIfStopped(slot)) {
            effects.wakeAfter(withinNanos / 2);
        }
    }

    /** Lets the stops overtake the backlogs of slots whose time has come. */
    void overtake() {
        for (Slot slot : List.copyOf(draining)) {
            if (nowNanos - slot.endingNanos >= 0) {
                slot.phase = Phase.ENDING;
                draining.remove(slot);
                overtake(slot, all -> true);
            } else if (slot.phase == Phase.DRAINING && nowNanos - slot.overdueNanos >= 0) {
                slot.phase = Phase.OVERDUE;
                overtake(slot, each -> !each.urgent);
                effects.overdue(slot.number);
                effects.wakeAfter(slot.endingNanos - nowNanos);
            }
        }
    }

    private void overtake(Slot slot, Predicate<Delivery<C>> which) {
        for (Entity<C, A> entity : slot.entities.values()) {
            giveBack(entity, which);
            if (entity.backlog == null) {
                stop(entity);
            }
        }
    }

    void haltSlot(int number) {
        Slot slot = slots.get(number);
        for (Entity<C, A> entity : slot.entities.values()) {
            if (entity.hasStarted) {
                halt(entity);
            }
        }
        stopSlot(number, 0);
        if (slot.phase != Phase.OFF) {
            slot.phase = Phase.ENDING;
            draining.remove(slot);
            slot.entities.values().forEach(entity -> giveBack(entity, all -> true));
        }
    }

    private boolean reportIfStopped(Slot slot) {
        if (slot.phase == Phase.RUNNING || !slot.entities.isEmpty()) {
            return false;
        }
        slot.phase = Phase.OFF;
        draining.remove(slot);
        effects.stopped(slot.number);
        return true;
    }

    private void accept(Slot slot, Delivery<C> delivery) {
        Entity<C, A> entity = slot.entities.get(delivery.id);
        if (entity == null) {
            entity = new Entity<>(delivery.id, slot.number);
            slot.entities.put(entity.id(), entity);
            start(entity);
        }
        entity.unlink();
        if (entity.backlog == null) {
            entity.backlog = new ArrayDeque<>(2);
            entity.backlog.add(delivery);
            deliverNext(entity);
        } else {
            entity.backlog.add(delivery);
        }
    }

    private void start(Entity<C, A> entity) {
        entity.hasStarted = true;
        active++;
        started++;
        effects.start(entity);
        evict();
    }

    void spawned(Entity<C, A> entity, A actor) {
        entity.actor = actor;
        if (entity.halted) {
            effects.halt(actor, false);
        } else if (entity.stopping) {
            effects.stop(actor);
        } else {
            deliverNext(entity);
        }
    }

    private void deliverNext(Entity<C, A> entity) {
        if (entity.actor != null && entity.backlog != null && entity.current == null && !entity.stopping) {
            effects.deliver(entity.actor, entity.backlog.element());
        }
    }

    boolean take(Entity<C, A> entity, Delivery<C> delivery) {
        ArrayDeque<Delivery<C>> backlog = entity.backlog;
        if (entity.stopping || backlog == null || backlog.peek() != delivery) {
            return false;
        } else if (delivery.from.isCongested()) {
            congested
                    .computeIfAbsent(delivery.from, peer -> new LinkedHashSet<>())
                    .add(entity);
            return false;
        }
        entity.current = backlog.remove();
        entity.backlog = backlog.isEmpty() ? null : backlog;
        entity.hasTaken = true;
        if (delivery.from == peers.self) {
            outbox.taken(delivery.number);
        }
        return true;
    }

    /** Lets some of the lives go on whose messages wait for the link of their sender. */
    void decongest(Peer<C> from, int most) {
        Set<Entity<C, A>> waiting = congested.isEmpty() ? null : congested.get(from);
        if (waiting == null || from.isCongested()) {
            return;
        }
        Iterator<Entity<C, A>> each = waiting.iterator();
        for (int count = 0; count < most && each.hasNext(); count++) {
            deliverNext(each.next());
            each.remove();
        }
        if (waiting.isEmpty()) {
            congested.remove(from);
        }
    }

    void handled(Entity<C, A> entity, @Nullable Loss loss) {
        Delivery<C> delivery = entity.current;
        if (delivery == null) {
            return;
        }
        entity.current = null;
        settle(delivery, loss);
        delivery.forgetContent();
        decongest(delivery.from, 2);
        if (entity.passivates || (entity.backlog == null && slots.get(entity.slot()).phase != Phase.RUNNING)) {
            stop(entity);
        } else if (entity.backlog != null) {
            deliverNext(entity);
        } else {
            rest(entity);
        }
    }

    void asks(Entity<C, A> entity, boolean isAsking) {
        entity.waits = (byte) Math.max(0, entity.waits + (isAsking ? 1 : -1));
        reconsider(entity);
    }

    void keep(Entity<C, A> entity, boolean isKept) {
        entity.isKept = isKept;
        reconsider(entity);
    }

    void release(int slot, String id) {
        Entity<C, A> entity = slots.get(slot).entities.get(id);
        if (entity != null) {
            keep(entity, false);
        }
    }

    private void reconsider(Entity<C, A> entity) {
        entity.unlink();
        if (entity.hasTaken && entity.current == null && entity.backlog == null) {
            rest(entity);
        }
    }

    private void rest(Entity<C, A> entity) {
        if (!entity.stopping && entity.waits == 0 && !entity.isKept && !settings.areWorkers()) {
            entity.sinceNanos = nowNanos;
            entity.linkBefore(idle);
            evict();
        }
    }

    private void evict() {
        while (active > settings.maxActive() && idle.newer != idle) {
            stop(idle.newer);
        }
    }

    void passivate(Entity<C, A> entity) {
        entity.passivates = true;
        if (entity.hasTaken) {
            stop(entity);
        }
    }

    private void stop(Entity<C, A> entity) {
        if (!entity.stopping) {
            retire(entity);
            entity.sinceNanos = nowNanos;
            stopping.add(entity);
            if (entity.actor != null) {
                effects.stop(entity.actor);
            }
        }
    }

    private void halt(Entity<C, A> entity) {
        if (!entity.halted) {
            entity.halted = true;
            boolean wasTold = stopping.remove(entity);
            retire(entity);
            if (entity.actor != null) {
                effects.halt(entity.actor, wasTold);
            }
        }
    }

    /** Delivers no more messages to this life. */
    private void retire(Entity<C, A> entity) {
        active -= entity.stopping ? 0 : 1;
        entity.stopping = true;
        entity.unlink();
    }

    void ended(Entity<C, A> entity) {
        Slot slot = slots.get(entity.slot());
        if (!slot.entities.remove(entity.id(), entity)) {
            return;
        }
        boolean hasFailedToStart = !entity.hasTaken && !entity.stopping;
        retire(entity);
        entity.halted = true;
        stopping.remove(entity);
        handled(entity, ENDED);
        ArrayDeque<Delivery<C>> left = entity.backlog;
        if (settings.areWorkers() && slot.phase == Phase.RUNNING) {
            successor(slot, entity);
            effects.stopped(slot.number);
        } else if (settings.areWorkers()) {
            giveBack(entity, all -> true);
        } else if (left != null && hasFailedToStart) {
            // Another life would fail in the same way, without end.
            left.forEach(delivery -> settle(delivery, NOT_STARTED));
        } else if (left != null) {
            start(successor(slot, entity));
        }
        entity.backlog = null;
        reportIfStopped(slot);
    }

    private Entity<C, A> successor(Slot slot, Entity<C, A> entity) {
        Entity<C, A> next = new Entity<>(entity.id(), entity.slot());
        next.backlog = entity.backlog;
        slot.entities.put(next.id(), next);
        return next;
    }

    void tick() {
        List.copyOf(congested.keySet()).forEach(peer -> decongest(peer, Integer.MAX_VALUE));
        while (idle.newer != idle && nowNanos - idle.newer.sinceNanos >= settings.idleNanos()) {
            stop(idle.newer);
        }
        overtake();
        while (!stopping.isEmpty() && nowNanos - stopping.iterator().next().sinceNanos >= settings.stopNanos()) {
            halt(stopping.iterator().next());
        }
    }

    /** Returns the lives of a slot that have started and not ended. */
    List<Entity<C, A>> of(int slot) {
        return slots.get(slot).entities.values().stream()
                .filter(entity -> entity.hasStarted)
                .toList();
    }

    boolean isOver(int slot, long token) {
        return token <= slots.get(slot).over;
    }

    boolean hasBacklog(int slot) {
        return slots.get(slot).entities.values().stream().anyMatch(entity -> entity.backlog != null);
    }

    int unsettled() {
        return unsettled;
    }

    int active() {
        return active;
    }

    long started() {
        return started;
    }
}
