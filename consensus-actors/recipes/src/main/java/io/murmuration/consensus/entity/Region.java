package io.murmuration.consensus.entity;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * The entities of one type on one node, and the messages on their way to any of them.
 *
 * <p>An id has one life at a time: the next begins when the actor of the last has ended. A message
 * stays here until its entity has {@link #taken} it, so the next life gets what the last has left.
 * A slot that stops accepts no more messages, and lets its entities take those that it has
 * accepted.
 *
 * <p>Pure and single-threaded; times are monotonic nanoseconds that may overflow.
 *
 * @param <C> contents of messages
 * @param <P> places: the regions of all nodes
 * @param <A> actors of entities
 */
public final class Region<C, P, A> {

    /** Actions of the region. They must not call back before they return. */
    public interface Effects<C, P, A> {

        /** Starts an actor; {@link #ended} reports its end, whatever the cause. */
        A start(Entity<C, A> entity);

        /** Passes a message to an actor, which reports {@link #taken} before it handles it. */
        void deliver(A actor, Envelope<C> message);

        /** Tells an actor to stop. */
        void stop(A actor);

        /** Stops an actor after the message that it is handling. */
        void halt(A actor);

        /** All entities of a slot that was told to stop have ended. */
        void stopped(int slot);

        /** Sends to another region, which calls {@link #receive}. Keeps the order; may lose. */
        void transmit(P place, List<Envelope<C>> batch, boolean back);

        /** Calls {@link #flush} after the inputs that wait already. */
        void flushSoon();

        /** Says whether membership suspects the node of a place, or knows that it is gone. */
        boolean isSilent(P place);

        void dropped(Envelope<C> message, Loss loss);
    }

    /** Why a message was dropped. */
    public enum Loss {
        BUFFER_FULL,
        /** Its entity ended before it took any message. */
        NOT_STARTED,
        /** By {@link #dropWaiting}. */
        GIVEN_UP
    }

    /**
     * The limits of a region.
     *
     * @param bufferMessages that may wait, for whatever reason
     * @param maxActive entities, beyond which the idle ones stop
     * @param stopNanos after which an entity that was told to stop is halted
     */
    public record Settings(int slots, int bufferMessages, int maxActive, long idleNanos, long stopNanos) {}

    /** An actor gets so many messages in advance. Its next life must get them again. */
    static final int AHEAD = 32;

    private enum Phase {
        OFF,
        RUNNING,
        DRAINING,
        HALTING
    }

    private record Early<C, P>(P from, Envelope<C> message) {}

    private final class Slot {
        final Map<String, Entity<C, A>> entities = new LinkedHashMap<>();

        /** Messages of nodes that learned before this one that the slot runs here. */
        final List<Early<C, P>> early = new ArrayList<>();

        Phase phase = Phase.OFF;
        long token;

        /** The highest token under which no more messages are accepted. */
        long over;
    }

    private final Settings settings;
    private final P self;
    private final Effects<C, P, A> effects;
    private final MessageBudget budget;
    private final SlotRoutes<C, P> routes;
    private final List<Slot> slots = new ArrayList<>();

    /** The anchor of the ring of idle entities. Its newer neighbour is the longest idle. */
    private final Entity<C, A> idle = new Entity<>("", 0);

    /** Those that were told to stop and not halted yet, in the order of their deadlines. */
    private final Set<Entity<C, A>> stopping = new LinkedHashSet<>();

    private int active;
    private long started;
    private long nowNanos;

    public Region(Settings settings, P self, Effects<C, P, A> effects) {
        this.settings = settings;
        this.self = self;
        this.effects = effects;
        budget = new MessageBudget(settings.bufferMessages());
        routes = new SlotRoutes<>(settings.slots(), self, budget, effects, this::accept);
        for (int slot = 0; slot < settings.slots(); slot++) {
            slots.add(new Slot());
        }
    }

    /** Takes a message of a sender on this node. */
    public void send(Envelope<C> message, long now) {
        nowNanos = now;
        if (admit(message)) {
            routes.send(message);
        }
    }

    private boolean admit(Envelope<C> message) {
        boolean hasRoom = budget.admit(message.id());
        if (!hasRoom) {
            effects.dropped(message, Loss.BUFFER_FULL);
        }
        return hasRoom;
    }

    /**
     * Takes what another region has transmitted.
     *
     * @param back whether this region has sent it before
     */
    public void receive(P from, Envelope<C> envelope, boolean back, long now) {
        nowNanos = now;
        if (back) {
            routes.returned(from, envelope, now);
        } else if (envelope.content() == null) {
            if (envelope.slot() != Envelope.COUNT) {
                close(slots.get(envelope.slot()), envelope.token());
            }
            routes.giveBack(from, envelope);
        } else {
            arrive(from, envelope);
        }
    }

    private void arrive(P from, Envelope<C> message) {
        Slot slot = slots.get(message.slot());
        if (message.token() <= slot.over) {
            routes.giveBack(from, message);
        } else if (admit(message)) {
            if (message.token() == slot.token) {
                accept(message);
            } else {
                slot.early.add(new Early<>(from, message));
            }
        }
    }

    /** Accepts no more messages under this token or a lower one. */
    private void close(Slot slot, long token) {
        slot.over = Math.max(slot.over, token);
        List<Early<C, P>> early = List.copyOf(slot.early);
        slot.early.clear();
        for (Early<C, P> each : early) {
            if (each.message().token() <= slot.over) {
                budget.remove(each.message().id());
                routes.giveBack(each.from(), each.message());
            } else if (each.message().token() == slot.token) {
                accept(each.message());
            } else {
                slot.early.add(each);
            }
        }
    }

    /** A slot runs on another node. */
    public void located(int slot, long token, P place, long now) {
        nowNanos = now;
        close(slots.get(slot), token - 1);
        routes.located(slot, token, place, now);
    }

    /** A slot no longer runs under this token, or a lower one. */
    public void gone(int slot, long token, long now) {
        nowNanos = now;
        close(slots.get(slot), token);
        routes.gone(slot, token, now);
    }

    /** A slot starts on this node. It has not run here yet, or was reported as stopped. */
    public void startSlot(int number, long token, long now) {
        Slot slot = slots.get(number);
        slot.phase = Phase.RUNNING;
        slot.token = token;
        located(number, token, self, now);
    }

    /** Stops the entities of a slot, each when it has taken its messages. */
    public void stopSlot(int number, long now) {
        Slot slot = slots.get(number);
        if (slot.phase == Phase.RUNNING) {
            slot.phase = Phase.DRAINING;
            gone(number, slot.token, now);
            for (Entity<C, A> entity : slot.entities.values()) {
                if (!entity.hasMessages()) {
                    stop(entity);
                }
            }
            reportIfStopped(number);
        }
    }

    /** Stops them at once. The messages that they leave go to the next node of the slot. */
    public void haltSlot(int number, long now) {
        stopSlot(number, now);
        Slot slot = slots.get(number);
        if (slot.phase == Phase.DRAINING) {
            slot.phase = Phase.HALTING;
            for (Entity<C, A> entity : slot.entities.values()) {
                retire(entity);
                stopping.remove(entity);
                effects.halt(actor(entity));
            }
        }
    }

    private void reportIfStopped(int number) {
        Slot slot = slots.get(number);
        if (slot.phase != Phase.RUNNING && slot.entities.isEmpty()) {
            slot.phase = Phase.OFF;
            effects.stopped(number);
        }
    }

    private void accept(Envelope<C> message) {
        Entity<C, A> entity = slots.get(message.slot()).entities.get(message.id());
        if (entity == null) {
            entity = start(message.id(), message.slot());
        }
        entity.unlink();
        if (entity.backlog == null && takesMore(entity)) {
            deliver(entity, message);
        } else {
            entity.backlog = entity.backlog == null ? new ArrayDeque<>() : entity.backlog;
            entity.backlog.add(message);
        }
    }

    private Entity<C, A> start(String id, int slot) {
        Entity<C, A> entity = new Entity<>(id, slot);
        slots.get(slot).entities.put(id, entity);
        entity.actor = effects.start(entity);
        active++;
        started++;
        evict();
        return entity;
    }

    private boolean takesMore(Entity<C, A> entity) {
        return !entity.stopping && (entity.inbox == null || entity.inbox.size() < AHEAD);
    }

    private void deliver(Entity<C, A> entity, Envelope<C> message) {
        entity.inbox = entity.inbox == null ? new ArrayDeque<>(2) : entity.inbox;
        entity.inbox.add(message);
        effects.deliver(actor(entity), message);
    }

    private void deliverBacklog(Entity<C, A> entity) {
        while (entity.backlog != null && takesMore(entity)) {
            Envelope<C> next = entity.backlog.remove();
            entity.backlog = entity.backlog.isEmpty() ? null : entity.backlog;
            deliver(entity, next);
        }
    }

    /** An entity has taken its next message, and may have handled it. */
    public void taken(Entity<C, A> entity, long now) {
        nowNanos = now;
        ArrayDeque<Envelope<C>> inbox = Objects.requireNonNull(entity.inbox);
        budget.remove(inbox.remove().id());
        entity.hasTaken = true;
        entity.inbox = inbox.isEmpty() ? null : inbox;
        if (entity.passivates) {
            stop(entity);
        }
        deliverBacklog(entity);
        if (entity.stopping || entity.hasMessages()) {
            return;
        }
        if (slots.get(entity.slot()).phase == Phase.RUNNING) {
            entity.sinceNanos = now;
            entity.linkBefore(idle);
            evict();
        } else {
            stop(entity);
        }
    }

    private void evict() {
        while (active > settings.maxActive() && idle.newer != idle) {
            stop(idle.newer);
        }
    }

    /**
     * An entity asks to be stopped. It takes one message first, so that lives make progress. Does
     * nothing if that life is over.
     */
    public void passivate(Entity<C, A> entity, long now) {
        nowNanos = now;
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
            effects.stop(actor(entity));
        }
    }

    /** Delivers no more messages to this life. */
    private void retire(Entity<C, A> entity) {
        active -= entity.stopping ? 0 : 1;
        entity.stopping = true;
        entity.unlink();
    }

    /** The actor of an entity has ended. It has reported all messages that it took. */
    public void ended(Entity<C, A> entity, long now) {
        nowNanos = now;
        retire(entity);
        stopping.remove(entity);
        Slot slot = slots.get(entity.slot());
        slot.entities.remove(entity.id());
        ArrayDeque<Envelope<C>> left = entity.takeBack();
        if (left != null && slot.phase == Phase.HALTING) {
            left.forEach(routes::sendAgain);
        } else if (left != null && entity.hasTaken) {
            Entity<C, A> next = start(entity.id(), entity.slot());
            next.backlog = left;
            deliverBacklog(next);
        } else if (left != null) {
            // Another life would fail in the same way, without end.
            for (Envelope<C> message : left) {
                budget.remove(message.id());
                effects.dropped(message, Loss.NOT_STARTED);
            }
        }
        reportIfStopped(entity.slot());
    }

    private A actor(Entity<C, A> entity) {
        return Objects.requireNonNull(entity.actor);
    }

    /** Transmits what was collected for other nodes. */
    public void flush() {
        routes.flush();
    }

    /** Handles the passing of time, and changes of {@link Effects#isSilent}. */
    public void tick(long now) {
        nowNanos = now;
        while (idle.newer != idle && now - idle.newer.sinceNanos >= settings.idleNanos()) {
            stop(idle.newer);
        }
        for (var late = stopping.iterator(); late.hasNext(); ) {
            Entity<C, A> entity = late.next();
            if (now - entity.sinceNanos < settings.stopNanos()) {
                break;
            }
            late.remove();
            effects.halt(actor(entity));
        }
        routes.tick(now);
    }

    /** Drops the messages that wait to be sent to a slot. */
    public void dropWaiting(int slot) {
        routes.drop(slot);
    }

    /** Returns whether no message waits here, and none is expected back. */
    public boolean isDrained() {
        return budget.size() == 0 && routes.isEmpty();
    }

    /** Returns how many messages wait: for a slot, for another node, or for their entity. */
    public int waiting() {
        return budget.size();
    }

    /** Returns the ids of some entities of a slot that have not ended. */
    public List<String> someIds(int slot, int most) {
        return slots.get(slot).entities.keySet().stream().limit(most).toList();
    }

    /** Returns how many entities run, without those that are stopping. */
    public int active() {
        return active;
    }

    /** Returns how many lives have begun. */
    public long started() {
        return started;
    }

    /** Returns how many slots run nowhere, or on a silent node. */
    public int unplacedSlots() {
        return routes.unplaced();
    }
}
