package io.murmuration.consensus.entity;

import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.entity.Link.Frame;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One worker, or the entities of one type, on one node: the actors that run here, and the messages
 * of this node for any of them. A worker is an entity with a slot to itself, and starts with it.
 *
 * <p>Each message ends once, at its sender: as handled, as dropped, or as unknown. None is handled
 * twice, and those for one id are handled in the order in which this node has sent them.
 *
 * <p>A <em>place</em> names the region of one process. No later process has the same.
 *
 * <p>Pure and single-threaded; times are monotonic nanoseconds that may overflow. Silence is
 * counted in ticks, so a pause of this process is not taken for the silence of another.
 *
 * @param <C> contents of messages
 * @param <A> actors
 */
public final class Region<C, A> implements LinkReports.Links {

    /** Actions of the region, and what it asks about its contents. They must not call back. */
    public interface Effects<C, A> {

        /** Starts an actor; answered by {@link #spawned}, and always by {@link #ended}. */
        void start(Entity<C, A> entity);

        /** Passes a message to an actor, which calls {@link #take} and then {@link #handled}. */
        void deliver(A actor, Delivery<C> message);

        /** Tells an actor to stop. */
        void stop(A actor);

        /**
         * Stops an actor after the message that it is handling.
         *
         * @param late whether it was told to stop before
         */
        void halt(A actor, boolean late);

        /** All actors of a slot that was told to stop have ended, or its worker has. */
        void stopped(int slot);

        /** A slot has used half of its time to stop. */
        void overdue(int slot);

        /** Sends to another region, which calls {@link #receive}. May lose; seldom reorders. */
        void transmit(String place, Frame<Item<C>> frame);

        /** Packs all that {@link #nextToPack} returns, on another thread, and then flushes. */
        void flushSoon();

        /** Calls {@link #wake} after this time. */
        void wakeAfter(long nanos);

        /** A message of this node has ended; as handled if the loss is null. */
        void ended(int slot, C content, @Nullable Loss loss);

        /** A reply for an ask of this node has arrived. */
        void replied(String asker, C content);

        /** Says whether membership suspects the node of a place, or knows that it is gone. */
        boolean isSuspected(String place);

        /**
         * Says whether the node of a place has just answered any region of this node. The regions
         * share a connection, so the frames of one may be waiting behind those of others.
         */
        default boolean isBusyWithOthers(String place) {
            return false;
        }

        /** Returns {@link Urgency#of} a message; {@code NONE} for one of another node. */
        Urgency urgency(C content);

        /** Says whether an id belongs to a slot, and there is such a slot. */
        boolean belongs(String id, int slot);
    }

    /**
     * The limits of a region.
     *
     * @param bufferMessages of this node that may wait, and as many of other nodes
     * @param movingMessages that are admitted for a worker while it cannot be reached
     * @param maxActive entities, beyond which the idle ones stop
     * @param stopNanos after which an actor that was told to stop is halted
     * @param frameBytes that the items of one frame may have, unless it has only one
     */
    public record Settings(
            int slots,
            boolean areWorkers,
            int bufferMessages,
            int movingMessages,
            int maxActive,
            long idleNanos,
            long stopNanos,
            int frameBytes) {

        /**
         * An id may have as many places as are still free, so a slow one takes half of them at most
         * (dynamic thresholds, Choudhury and Hahne 1998).
         */
        boolean admits(int ofId, int ofAll) {
            return ofId < bufferMessages - ofAll;
        }

        Loss full() {
            return Loss.dropped(
                    Reason.OVERLOADED,
                    "too many messages wait on a node, whose buffer has " + bufferMessages
                            + " places and gives half of them to one actor at most (withBuffer)");
        }
    }

    /** The time between two calls of {@link #tick}. */
    public static final long TICK_NANOS = 500_000_000;

    /** A message ends with this loss if its node stops before it is sent. */
    public static final Loss STOPPED =
            Loss.dropped(Reason.UNAVAILABLE, "a node has stopped while the message waited there");

    private static final Loss UNCONFIRMED =
            Loss.unknown(Reason.UNAVAILABLE, "this node has stopped before the message was confirmed");

    /** A link that nobody needs is forgotten after so many ticks without a frame. */
    private static final int FORGET_TICKS = 120;

    /** A node that stops does not wait for a peer that has been silent for so many ticks. */
    private static final int DRAIN_TICKS = 6;

    /** A sender with so many messages on their way will send more. */
    private static final int BUSY = 32;

    /** More items in a frame would save little, and leave its receiver idle for longer. */
    private static final int FULL = 64;

    private final Settings settings;
    private final Effects<C, A> effects;
    private final Peers<C> peers;
    private final Outbox<C> outbox;
    private final Lives<C, A> lives;
    private Set<String> needed = new LinkedHashSet<>();
    private boolean flushes;
    private boolean isClosed;

    public Region(Settings settings, String place, Effects<C, A> effects) {
        this.settings = settings;
        this.effects = effects;
        peers = new Peers<>(place, settings.frameBytes(), effects);
        outbox = new Outbox<>(settings, effects, peers);
        lives = new Lives<>(settings, effects, peers, outbox);
    }

    /** Returns the id of the worker of a slot. */
    public static String workerId(int slot) {
        return Integer.toString(slot);
    }

    /** Takes a message of a sender on this node. */
    public void send(int slot, String id, C content, long now) {
        if (isClosed) {
            effects.ended(slot, content, STOPPED);
            return;
        }
        outbox.send(slot, id, content);
        proceed(now);
    }

    /** Handles what this region has told itself, and arranges for the rest to leave. */
    private void proceed(long now) {
        lives.nowNanos = now;
        for (Item<C> item = peers.toSelf.poll(); item != null; item = peers.toSelf.poll()) {
            take(peers.self, item);
        }
        if (!flushes && (peers.needsFlush() || outbox.hasToPack())) {
            flushes = true;
            effects.flushSoon();
        }
    }

    private void take(Peer<C> from, Item<C> item) {
        switch (item) {
            case Item.Send<C> message -> lives.arrive(from, message);
            case Item.Settled<C> settled -> outbox.settled(from, settled.number(), settled.loss());
            case Item.Reply<C> reply -> effects.replied(reply.asker(), reply.content());
            case Item.Returned<C> returned -> outbox.returned(from, returned.number());
            default -> from.isLeaving = true;
        }
    }

    /** Takes what another region has transmitted. */
    public void receive(String place, Frame<Item<C>> frame, long now) {
        if (isClosed || place.equals(peers.self.place)) {
            return;
        }
        lives.nowNanos = now;
        Peer<C> peer = peers.at(place);
        if (peer.link.isForgotten(frame)) {
            forget(peer);
            peer = peers.at(place);
        }
        for (Item<C> item : peer.link.receive(frame)) {
            take(peer, item);
        }
        if (peer.link.isEnded(frame)) {
            closed(peer);
        } else {
            if (peer.link.isPressing()) {
                peer.link.flush();
            } else if (peer.link.hasUnsent()) {
                peers.touch(peer);
            }
            outbox.wake(peer);
            lives.decongest(peer, BUSY);
        }
        proceed(now);
    }

    /** What the last frame of a peer does not acknowledge, it will never take in. */
    private void closed(Peer<C> peer) {
        peer.hasClosed = true;
        for (Item<C> item : peer.link.outstanding()) {
            if (item instanceof Item.Send<C> message) {
                outbox.returned(peer, message.number());
            }
        }
        forget(peer);
    }

    private void forget(Peer<C> peer) {
        peers.forget(peer);
        outbox.forgotten(peer);
    }

    /**
     * Returns a message that may leave for another node; null if there is none. The caller answers
     * with {@link #packed} or {@link #notPacked}, and other ids go on meanwhile.
     */
    public @Nullable Message<C> nextToPack() {
        return outbox.nextToPack();
    }

    /** A message is ready for another node. Its content and id take so many bytes in a frame. */
    public void packed(Message<C> message, C content, int bytes, long now) {
        outbox.packed(message, content, bytes);
        proceed(now);
    }

    public void notPacked(Message<C> message, Loss loss, long now) {
        outbox.notPacked(message, loss);
        proceed(now);
    }

    /** Transmits what was collected. Called when {@link #nextToPack} has returned null. */
    public void flush() {
        flushes = false;
        transmit();
    }

    /** Returns how many items wait for a flush, if more are likely to follow at once; else 0. */
    public int growing() {
        boolean isBusy = lives.unsettled() > 0 || outbox.waiting() >= BUSY;
        return isBusy && peers.collected < FULL ? peers.collected : 0;
    }

    /** Does the same while there is more to pack. */
    public void transmit() {
        peers.flush();
    }

    /** A slot runs on another node. */
    public void located(int slot, long token, String place, long now) {
        if (!isClosed) {
            lives.nowNanos = now;
            lives.close(slot, token - 1);
            outbox.located(slot, token, place);
            proceed(now);
        }
    }

    /** A slot no longer runs under this token, or a lower one. */
    public void gone(int slot, long token, long now) {
        lives.nowNanos = now;
        lives.close(slot, token);
        outbox.gone(slot, token);
        proceed(now);
    }

    /** A slot starts on this node, or its worker starts again. It has no life here. */
    public void startSlot(int slot, long token, long now) {
        lives.nowNanos = now;
        lives.startSlot(slot, token);
        outbox.located(slot, token, peers.self.place);
        proceed(now);
    }

    /**
     * Tells the actors of a slot to stop, each when it has handled its messages. After half of the
     * time, the stop overtakes these messages, and they return to their senders.
     */
    public void stopSlot(int slot, long withinNanos, long now) {
        lives.nowNanos = now;
        lives.stopSlot(slot, withinNanos);
        proceed(now);
    }

    /** Stops them at once. The messages that they have not begun return to their senders. */
    public void haltSlot(int slot, long now) {
        lives.nowNanos = now;
        lives.haltSlot(slot);
        proceed(now);
    }

    public void spawned(Entity<C, A> entity, A actor) {
        lives.spawned(entity, actor);
    }

    /**
     * An actor is about to begin a message. Returns false if that is no longer meant for it, or
     * comes again later.
     */
    public boolean take(Entity<C, A> entity, Delivery<C> message) {
        return lives.take(entity, message);
    }

    /**
     * An actor has returned from the message that it took.
     *
     * @param loss null if it has handled it
     */
    public void handled(Entity<C, A> entity, @Nullable Loss loss, long now) {
        lives.nowNanos = now;
        lives.handled(entity, loss);
        flushIfQuiet();
        proceed(now);
    }

    /**
     * Sends the reply to a message of another node, which thereby counts as handled. Returns false
     * if their link is gone, stale or full.
     *
     * @param bytes that the content and the asker take in a frame
     */
    public boolean reply(Delivery<C> message, String asker, C content, int bytes, long now) {
        // The other end may be about to forget a link that has been idle for long.
        Link<Item<C>> link = message.from.link;
        if (isClosed || message.from.isForgotten || link.unheardTicks() >= FORGET_TICKS / 2 || link.isFull()) {
            return false;
        }
        lives.settle(message, null);
        peers.add(message.from, new Item.Reply<>(asker, content), bytes);
        flushIfQuiet();
        proceed(now);
        return true;
    }

    /** Nothing is gained by waiting if no other answer is on its way. */
    private void flushIfQuiet() {
        if (lives.unsettled() == 0 && !outbox.hasToPack()) {
            peers.flush();
        }
    }

    /**
     * An entity asks to be stopped. It takes one message first, so that lives make progress. Does
     * nothing if that life is over.
     */
    public void passivate(Entity<C, A> entity, long now) {
        lives.nowNanos = now;
        lives.passivate(entity);
    }

    /** An entity has begun or ceased to wait for answers. Meanwhile it is not idle. */
    public void asks(Entity<C, A> entity, boolean isAsking, long now) {
        lives.nowNanos = now;
        lives.asks(entity, isAsking);
    }

    /** An entity is kept alive from now on, or no longer. */
    public void keep(Entity<C, A> entity, boolean isKept, long now) {
        lives.nowNanos = now;
        lives.keep(entity, isKept);
    }

    /** The entity of an id is kept alive no longer, if it runs. */
    public void release(int slot, String id, long now) {
        lives.nowNanos = now;
        lives.release(slot, id);
    }

    /** Returns the {@link Delivery#arrival} of the last message. */
    public long arrivals() {
        return lives.arrivals;
    }

    /** The actor of a life has ended, or will never start. Does nothing the second time. */
    public void ended(Entity<C, A> entity, long now) {
        lives.nowNanos = now;
        lives.ended(entity);
        proceed(now);
    }

    /** The {@link Effects#urgency} of some messages has risen. */
    public void hurry(long now) {
        outbox.hurry();
        proceed(now);
    }

    /** {@link Effects#isSuspected} has changed. A node that is suspected has to answer anew. */
    public void suspicionsChanged() {
        for (Peer<C> peer : peers.others()) {
            boolean was = peer.isSuspected;
            peer.isSuspected = effects.isSuspected(peer.place);
            if (peer.isSuspected && !was) {
                peer.link.doubt();
            }
        }
    }

    public void wake(long now) {
        lives.nowNanos = now;
        lives.overtake();
        proceed(now);
    }

    /** Handles the passing of {@link #TICK_NANOS}. */
    public void tick(long now) {
        if (isClosed) {
            return;
        }
        lives.nowNanos = now;
        lives.tick();
        peers.others().forEach(peer -> peer.link.tick());
        needed = outbox.tick();
        needed.forEach(this::probe);
        for (Peer<C> peer : peers.others()) {
            if (needed.contains(peer.place) || peer.link.unheardTicks() < FORGET_TICKS) {
                peers.touch(peer);
            } else {
                forget(peer);
            }
        }
        peers.flush();
        proceed(now);
    }

    @Override
    public void probe(String place) {
        Peer<C> peer = peers.at(place);
        if (peer != peers.self && !isClosed) {
            peer.link.probe();
            peers.touch(peer);
        }
    }

    @Override
    public boolean answers(String place) {
        Peer<C> peer = peers.known(place);
        return peer != null && peer.link.isAnswering();
    }

    @Override
    public List<String> silentFor(int ticks) {
        return needed.stream()
                .filter(place -> !effects.isBusyWithOthers(place))
                .filter(place -> {
                    Peer<C> peer = peers.known(place);
                    // The first contact of two processes is slow on a busy machine.
                    return peer != null && peer.link.silentTicks() >= (peer.link.hasAnswered() ? ticks : 2 * ticks);
                })
                .toList();
    }

    /** Returns the places that have answered since the last tick. */
    public List<String> justAnswered() {
        return peers.others().stream()
                .filter(peer -> peer.link.hasJustAnswered())
                .map(peer -> peer.place)
                .toList();
    }

    /** Drops the messages that wait to be sent to a slot. */
    public void dropWaiting(int slot, Loss loss, long now) {
        dropWaiting(slot, any -> true, loss, now);
    }

    /** Drops some of them. */
    public void dropWaiting(int slot, Predicate<C> which, Loss loss, long now) {
        outbox.drop(slot, which, loss);
        proceed(now);
    }

    /** This node stops, and will run no slot again. {@link #undrained} says what is left to do. */
    public void drain(long now) {
        peers.leave();
        lives.leave();
        outbox.drain();
        proceed(now);
    }

    /**
     * Returns how many messages that were sent before {@link #drain} have not ended, and how many
     * other items peers have yet to acknowledge. Asks these peers for that.
     */
    public int undrained() {
        int count = outbox.undrained();
        for (Peer<C> peer : peers.others()) {
            int patience = peer.isSuspected ? 1 : DRAIN_TICKS;
            int owed = (int) peer.link.outstanding().stream()
                    .filter(item -> !(item instanceof Item.Send))
                    .count();
            if (owed > 0 && peer.link.silentTicks() < patience) {
                peer.link.probe();
                peer.link.flush();
                count += owed;
            }
        }
        return count;
    }

    /** Returns whether messages that {@link #undrained} counts wait for a node that answers. */
    public boolean isBeingDrained() {
        return outbox.undrained() > 0 && needed.stream().anyMatch(this::answers);
    }

    /** Halts all actors, ends all messages and links, and takes in nothing more. */
    public void close(long now) {
        if (isClosed) {
            return;
        }
        lives.leave();
        for (int slot = 0; slot < settings.slots(); slot++) {
            haltSlot(slot, now);
        }
        isClosed = true;
        outbox.close(STOPPED, UNCONFIRMED);
        for (Peer<C> peer : peers.others()) {
            // After a last frame the peer would send such a message on, behind later ones.
            if (peer.abandoned == 0) {
                peer.link.close();
            } else {
                peer.link.flush();
            }
            peers.forget(peer);
        }
    }

    /** Returns how many messages wait: for a slot, for another node, or for their actor. */
    public int waiting() {
        return outbox.waiting() + lives.unsettled();
    }

    /** Returns the lives of a slot that have not ended. */
    public List<Entity<C, A>> lives(int slot) {
        return lives.of(slot);
    }

    /** Returns whether a slot takes no more messages under a token. */
    public boolean isOver(int slot, long token) {
        return lives.isOver(slot, token);
    }

    /** Returns whether messages wait here for the actors of a slot. */
    public boolean hasBacklog(int slot) {
        return lives.hasBacklog(slot);
    }

    /** Returns how many actors run, without those that are stopping. */
    public int active() {
        return lives.active();
    }

    /** Returns how many lives have begun. */
    public long started() {
        return lives.started();
    }

    /** Returns how many slots run nowhere, are stopping, or cannot be reached. */
    public int unplacedSlots() {
        return outbox.unplaced();
    }
}
