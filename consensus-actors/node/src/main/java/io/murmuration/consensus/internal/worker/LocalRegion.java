package io.murmuration.consensus.internal.worker;

import akka.actor.ActorPath;
import akka.actor.InternalActorRef;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.javadsl.Adapter;
import io.murmuration.consensus.EntityContext;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.durable.Ending;
import io.murmuration.consensus.entity.Delivery;
import io.murmuration.consensus.entity.Entity;
import io.murmuration.consensus.entity.Item;
import io.murmuration.consensus.entity.Link;
import io.murmuration.consensus.entity.LinkReports;
import io.murmuration.consensus.entity.Loss;
import io.murmuration.consensus.entity.Region;
import io.murmuration.consensus.entity.Urgency;
import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.consensus.internal.client.Timing;
import io.murmuration.consensus.internal.worker.EntityMessage.Batch;
import io.murmuration.consensus.internal.worker.EntityMessage.Failure;
import io.murmuration.consensus.internal.worker.EntityMessage.LinkFrame;
import io.murmuration.consensus.internal.worker.EntityMessage.Packed;
import io.murmuration.consensus.internal.worker.EntityMessage.Plain;
import io.murmuration.membership.internal.actor.OwnDispatcher;
import io.murmuration.membership.internal.jackson.ReadRefs;
import io.murmuration.security.internal.BoundedMap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link Region} of one worker or type on this node.
 *
 * <p>It is no actor. Senders, the remoting and the actors of the application call the region
 * themselves, under the lock of this object, which saves each message two changes of the thread.
 * Nothing blocks under that lock, and no code of the application runs there. So the region cannot
 * fall behind, and outlives the {@link HostActor}.
 */
final class LocalRegion<M> {

    /** What the region tells the elections of its slots. It has its lock meanwhile. */
    interface Slots {

        /** The actors of a run have ended. */
        void stopped(SlotRun run);

        /** The actors of a run were halted, and its election must be given up. */
        void halted(SlotRun run, String why);
    }

    private static final Logger LOG = LoggerFactory.getLogger(LocalRegion.class);
    private static final int RESOLVED = 10_000;

    private final WorkerType<M> type;
    private final WorkerNode node;
    private final Slots slots;
    private final ActorRefResolver resolver;
    private final String name;
    private final ActorRef<Object> self;
    private final String place;
    private final List<ActorRef<Object>> proxies = new ArrayList<>();
    private final Region<EntityMessage, ActorRef<Object>> region;
    private final Serializing serializing;
    private final OldProtocol old;
    private final WorkerReports reports;
    private final WorkerRuns runs;
    private final EntityStore store;
    private final Map<Integer, SlotRun> running = new HashMap<>();
    private final Map<String, ActorRef<Object>> resolved = BoundedMap.firstInFirstOut(RESOLVED);

    /** Why the nodes of some slots cannot be reached from this one. */
    private final Map<Integer, String> unreachable = new HashMap<>();

    /** The slots that were last seen on a node of a release without stored messages. */
    private final BitSet withoutCourier = new BitSet();

    /** The replies for asks of entities in the frame that is being received. */
    private final List<Item.Reply<EntityMessage>> replies = new ArrayList<>();

    // Only during a call of handled.
    private @Nullable ActorRef<Object> takesNext;
    private @Nullable Delivery<EntityMessage> nextMessage;

    private String refusal = "";
    private HostActor.Pulse pulse = new HostActor.Pulse();
    private @Nullable ActorRef<Object> host;
    private int hosts;
    private int ticksWithoutPulse;
    private boolean sendsNoMore;
    private volatile boolean isClosed;

    LocalRegion(WorkerType<M> type, WorkerNode node, Slots slots, GroupClient client) {
        store = new EntityStore(type, node, client);
        this.type = type;
        this.node = node;
        this.slots = slots;
        resolver = ActorRefResolver.get(node.system());
        reports = new WorkerReports(type, OwnDispatcher.callbacks(node.system()));
        runs = new WorkerRuns(reports::stats, this::haveEnded);
        name = Places.newName(node.system(), type);
        self = Places.register(node.system(), name, this::onMessage);
        place = resolver.toSerializationFormat(self);
        region = new Region<>(type.limits(node.packing().frameBytes()), place, new Actions());
        serializing = new Serializing(this, region, node);
        old = new OldProtocol(this, node);
        for (int slot = 0; !type.isEntities() && slot < type.slots(); slot++) {
            proxies.add(proxy(slot));
        }
        startHost();
    }

    private ActorRef<Object> proxy(int slot) {
        String id = Region.workerId(slot);
        return Places.register(node.system(), name + "-" + slot, message -> {
            Plain plain = new Plain(message, null, Origin.currentRun(), Tracing.current());
            if (type.type().isInstance(message)) {
                send(slot, id, plain);
            } else {
                lost(
                        slot,
                        plain,
                        Loss.dropped(
                                Reason.MALFORMED,
                                "they are not of type " + type.type().getName()));
            }
        });
    }

    private void onMessage(Object message) {
        if (message instanceof LinkFrame frame) {
            receive(frame.from(), frame.frame());
        } else if (message instanceof Batch batch) {
            old.receive(batch);
        }
    }

    WorkerType<M> type() {
        return type;
    }

    WorkerReports reports() {
        return reports;
    }

    Timing timing() {
        return node.timing();
    }

    EntityStore store() {
        return store;
    }

    WorkerRuns runs() {
        return runs;
    }

    ActorRef<Object> self() {
        return self;
    }

    String place() {
        return place;
    }

    /** Returns the proxy of each slot of a worker. */
    List<ActorRef<Object>> proxies() {
        return proxies;
    }

    /** Returns this node's value in the election of a slot. */
    String value(int slot) {
        return type.isEntities() ? place : place + "-" + slot;
    }

    synchronized void send(int slot, String id, EntityMessage message) {
        String obstacle = refusal.isEmpty() && !unreachable.isEmpty() ? unreachable.getOrDefault(slot, "") : refusal;
        if (sendsNoMore || !obstacle.isEmpty()) {
            ended(slot, message, sendsNoMore ? Region.STOPPED : Loss.dropped(Reason.UNSUPPORTED, obstacle));
        } else {
            region.send(slot, id, message, node.nowNanos());
        }
    }

    /** A message is about to be stored for a slot. */
    synchronized void stores(int slot) {
        if (withoutCourier.get(slot)) {
            withoutCourier.clear(slot);
            LOG.warn(
                    "stored messages wait until their slot runs on a node of this release: entities={} slot={}",
                    type.name(),
                    slot);
        }
    }

    synchronized boolean isOver(int slot, long token) {
        return region.isOver(slot, token);
    }

    private void ended(int slot, EntityMessage message, @Nullable Loss loss) {
        if (message instanceof EntityMessage.OfCourier own) {
            // The actor has ended it already, or will, unless it has never come to that.
            if (loss != null) {
                own.end(Ending.postponed(loss));
            }
        } else if (loss != null) {
            lost(slot, message, loss);
        }
        if (message instanceof Packed packed) {
            old.ended(packed);
        }
    }

    /** Reports a message, and fails its ask. */
    void lost(int slot, EntityMessage message, Loss loss) {
        reports.lost(slot, loss);
        if (message instanceof Plain plain && plain.replyTo() != null) {
            plain.replyTo().tell(new Failure(loss));
        } else if (message instanceof Packed packed && !packed.replyTo().isEmpty()) {
            resolver.resolveActorRef(packed.replyTo()).tell(new Failure(loss));
        }
    }

    synchronized void receive(String from, Link.Frame<Item<EntityMessage>> frame) {
        region.receive(from, frame, node.nowNanos());
        if (!replies.isEmpty()) {
            node.replies().arrivedForEntities(List.copyOf(replies));
            replies.clear();
        }
    }

    // What the actors call.

    M open(Delivery<EntityMessage> message) throws Packing.Refused {
        if (!(message.content() instanceof Packed) || message.place().equals(place)) {
            return node.packing().open(message.content(), type.type());
        }
        ReadRefs.begin(path -> node.replies().forAsk(path, message, this));
        try {
            return node.packing().open(message.content(), type.type());
        } finally {
            ReadRefs.end();
        }
    }

    synchronized boolean take(Entity<EntityMessage, ActorRef<Object>> entity, Delivery<EntityMessage> message) {
        return region.take(entity, message);
    }

    /**
     * An actor has returned from a message. Returns its next one, if it has one and goes on.
     *
     * @param goesOn whether it takes that from here, in place of its mailbox
     */
    synchronized @Nullable Delivery<EntityMessage> handled(
            Entity<EntityMessage, ActorRef<Object>> entity, @Nullable Loss loss, boolean goesOn) {
        takesNext = goesOn ? entity.actor() : null;
        region.handled(entity, loss, node.nowNanos());
        Delivery<EntityMessage> next = nextMessage;
        takesNext = null;
        nextMessage = null;
        return next;
    }

    long nowNanos() {
        return node.nowNanos();
    }

    synchronized boolean reply(Delivery<EntityMessage> question, String asker, Packed reply) {
        return region.reply(question, asker, reply, EntitySerializer.size(reply, asker), node.nowNanos());
    }

    /** Stops an entity, which is then kept alive no longer. */
    void passivate(SlotRun run, Entity<EntityMessage, ActorRef<Object>> entity, EntityContext context) {
        // An entity that is told to stop for a move stays alive elsewhere, however it stops.
        boolean wasStopping = entity.isStopping();
        boolean wasKept = !wasStopping && (run.ceasesToKeep(entity.id()) || entity.isKept());
        SlotCourier courier = run.courier;
        if (!wasStopping && courier != null) {
            courier.passivated(context, wasKept);
        }
        synchronized (this) {
            region.passivate(entity, node.nowNanos());
        }
    }

    /** An entity is kept alive no longer. That is no message, since it must not start a life. */
    synchronized void release(SlotRun run, String id) {
        if (running.get(run.slot) == run) {
            region.release(run.slot, id, node.nowNanos());
        }
    }

    /**
     * Handles a message that is not for the application: one that keeps the entity alive, or that
     * the courier of an earlier run has sent. Returns whether it was one.
     */
    boolean isForCourier(SlotRun run, Entity<EntityMessage, ActorRef<Object>> entity, Delivery<EntityMessage> message) {
        if (!(message.content() instanceof EntityMessage.OfCourier own)
                || (own instanceof EntityMessage.Stored && own.run() == run)) {
            return false;
        }
        synchronized (this) {
            if (region.take(entity, message)) {
                if (own instanceof EntityMessage.Keep keep && keep.run() == run) {
                    region.keep(entity, true, node.nowNanos());
                }
                own.end(Ending.SETTLED);
                region.handled(entity, null, node.nowNanos());
            }
        }
        return true;
    }

    synchronized long arrivals() {
        return region.arrivals();
    }

    /** Drops what the courier of a run has sent and no actor has begun. */
    synchronized void dropWaiting(SlotRun run, Loss loss) {
        region.dropWaiting(
                run.slot,
                each -> each instanceof EntityMessage.OfCourier own && own.run() == run,
                loss,
                node.nowNanos());
    }

    synchronized void asks(Entity<EntityMessage, ActorRef<Object>> entity, boolean isAsking) {
        region.asks(entity, isAsking, node.nowNanos());
    }

    /** Asks Akka, since the host reports no more ends once the actor system stops. */
    private synchronized boolean haveEnded() {
        return running.keySet().stream()
                .flatMap(slot -> region.lives(slot).stream())
                .map(Entity::actor)
                .allMatch(actor -> actor == null || ((InternalActorRef) Adapter.toClassic(actor)).isTerminated());
    }

    synchronized void expired(SlotRun run) {
        halt(run, "the session may have expired");
    }

    private void halt(SlotRun run, String why) {
        if (running.get(run.slot) == run && !run.isHalted) {
            run.isHalted = true;
            run.leadership.invalidate();
            slots.halted(run, why);
            region.haltSlot(run.slot, node.nowNanos());
        }
    }

    /** Returns the run of the worker or entity that is this actor, or above it; null if none is. */
    synchronized @Nullable SlotRun runAbove(ActorPath actor) {
        for (ActorPath path = actor; host != null && !path.equals(path.root()); path = path.parent()) {
            if (path.parent().equals(host.path())) {
                return running.get(type.slotOf(HostActor.idOf(path.name())));
            }
        }
        return null;
    }

    // What the host calls.

    synchronized void spawned(Entity<EntityMessage, ActorRef<Object>> entity, ActorRef<Object> actor) {
        region.spawned(entity, actor);
    }

    synchronized void ended(Entity<EntityMessage, ActorRef<Object>> entity) {
        SlotRun run = running.get(entity.slot());
        if (run != null) {
            run.ended(entity);
        }
        region.ended(entity, node.nowNanos());
    }

    private void startHost() {
        String hostName = name.replace("-x", "-host-") + "-" + ++hosts;
        HostActor.Pulse next = new HostActor.Pulse();
        host = node.system().systemActorOf(HostActor.create(this, next), hostName, OwnDispatcher.props());
        pulse = next;
    }

    /**
     * Halts all actors of a host that has failed. Their slots move when the next has seen them end.
     */
    private void watchHost(int patienceTicks) {
        ticksWithoutPulse = pulse.beats ? 0 : ticksWithoutPulse + 1;
        pulse.beats = false;
        if (!pulse.hasEnded && ticksWithoutPulse < patienceTicks) {
            Objects.requireNonNull(host).tell(HostActor.Ping.INSTANCE);
            return;
        }
        HostActor.Pulse former = pulse;
        try {
            startHost();
        } catch (IllegalStateException ended) {
            // The actor system ends.
            return;
        }
        former.isReplaced = true;
        ticksWithoutPulse = 0;
        String why = former.hasEnded ? "it has ended" : "it has stopped answering";
        LOG.error("host of actors is replaced: {}={} reason={}", type.label(), type.name(), why);
        List.copyOf(running.values()).forEach(this::handOver);
    }

    private void handOver(SlotRun run) {
        halt(run, "the host of its actors was replaced");
        for (Entity<EntityMessage, ActorRef<Object>> entity : region.lives(run.slot)) {
            ActorRef<Object> actor = entity.actor();
            if (actor == null) {
                region.ended(entity, node.nowNanos());
            } else {
                Objects.requireNonNull(host).tell(new HostActor.Watch(entity, actor));
            }
        }
    }

    // The placement calls these methods.

    synchronized void located(int slot, long token, String at, String obstacle) {
        withoutCourier.set(slot, Places.isOld(at));
        if (obstacle.isEmpty()) {
            unreachable.remove(slot);
            region.located(slot, token, at, node.nowNanos());
        } else {
            unreachable.put(slot, obstacle);
            region.gone(slot, token, node.nowNanos());
            region.dropWaiting(slot, Loss.dropped(Reason.UNSUPPORTED, obstacle), node.nowNanos());
        }
    }

    synchronized void gone(int slot, long token) {
        unreachable.remove(slot);
        region.gone(slot, token, node.nowNanos());
    }

    /** @param why this node may neither run nor reach the actors; empty if it may again */
    synchronized void refuse(String why) {
        refusal = why;
        for (int slot = 0; !why.isEmpty() && slot < type.slots(); slot++) {
            region.dropWaiting(slot, Loss.dropped(Reason.UNSUPPORTED, why), node.nowNanos());
        }
    }

    /** @param again whether the slot's worker has ended by itself before */
    synchronized void startSlot(SlotRun run, boolean again) {
        int slot = run.slot;
        running.put(slot, run);
        runs.started(again);
        withoutCourier.clear(slot);
        unreachable.remove(slot);
        region.startSlot(slot, run.leadership.epoch(), node.nowNanos());
    }

    synchronized void stopSlot(int slot, Duration within) {
        SlotRun run = running.get(slot);
        if (run != null) {
            run.isStopping = true;
        }
        region.stopSlot(slot, within.toNanos(), node.nowNanos());
        node.hurry();
    }

    synchronized void haltSlot(int slot) {
        region.haltSlot(slot, node.nowNanos());
    }

    synchronized boolean hasBacklog(int slot) {
        return region.hasBacklog(slot);
    }

    /** Returns the ids of some actors of a slot that have not ended. */
    synchronized List<String> someIds(int slot, int most) {
        return region.lives(slot).stream().limit(most).map(Entity::id).toList();
    }

    synchronized void hurry() {
        region.hurry(node.nowNanos());
    }

    synchronized void suspicionsChanged() {
        region.suspicionsChanged();
    }

    /**
     * Handles the passing of {@link Region#TICK_NANOS}, and returns the places that run slots and
     * do not answer.
     *
     * @param patienceTicks after which a host or a link has failed
     */
    synchronized List<String> tick(LinkReports links, int patienceTicks) {
        region.justAnswered().forEach(node::answered);
        links.tick(region);
        region.tick(node.nowNanos());
        serializing.tick();
        watchHost(patienceTicks);
        reports.publish(region, running.size(), refusal);
        reports.report();
        return region.silentFor(patienceTicks);
    }

    // A node calls these when it stops.

    /** Halts all actors, and interrupts those that are in a message. */
    void interrupt() {
        runs.busy().halting();
        synchronized (this) {
            List.copyOf(running.keySet()).forEach(this::haltSlot);
        }
        runs.busy().interrupt();
    }

    /** @param last whether this node sends no more messages */
    synchronized void drain(boolean last) {
        sendsNoMore |= last;
        old.leave();
        region.drain(node.nowNanos());
    }

    /** Returns how many messages, peers and events this node still has to wait for. */
    synchronized int undrained() {
        boolean isQuiet = old.isQuiet() && !serializing.hasReplies();
        return region.undrained() + reports.pending() + (isQuiet ? 0 : 1);
    }

    /** Returns whether a serializer or another node works on messages of this one. */
    synchronized boolean isAtWork() {
        return serializing.isBusy() || region.isBeingDrained();
    }

    synchronized void close() {
        isClosed = true;
        sendsNoMore = true;
        region.close(node.nowNanos());
        reports.publish(region, running.size(), refusal);
    }

    boolean isClosed() {
        return isClosed;
    }

    /** Carries out the effects of the region, under the lock. */
    private final class Actions implements Region.Effects<EntityMessage, ActorRef<Object>> {

        @Override
        public void start(Entity<EntityMessage, ActorRef<Object>> entity) {
            SlotRun run = Objects.requireNonNull(running.get(entity.slot()));
            Objects.requireNonNull(host).tell(new HostActor.Spawn(run, entity));
        }

        @Override
        @SuppressWarnings("ReferenceEquality") // Only the same object counts.
        public void deliver(ActorRef<Object> actor, Delivery<EntityMessage> message) {
            if (actor == takesNext) {
                nextMessage = message;
            } else {
                actor.tell(message);
            }
        }

        @Override
        public void stop(ActorRef<Object> actor) {
            M stopMessage = type.settings().stopMessage();
            actor.tell(stopMessage == null ? StopSignal.STOP : new StopSignal.Message(stopMessage));
        }

        @Override
        public void halt(ActorRef<Object> actor, boolean late) {
            if (late && !pulse.hasEnded) {
                reports.unfinished(actor);
            }
            node.system().classicSystem().stop(Adapter.toClassic(actor));
        }

        @Override
        public void stopped(int slot) {
            SlotRun run = Objects.requireNonNull(running.remove(slot));
            run.isStopping = false;
            node.overdue.addAndGet(run.isOverdue ? -1 : 0);
            runs.ended();
            slots.stopped(run);
        }

        @Override
        public void overdue(int slot) {
            Objects.requireNonNull(running.get(slot)).isOverdue = true;
            node.overdue.incrementAndGet();
            node.hurry();
        }

        @Override
        public void transmit(String to, Link.Frame<Item<EntityMessage>> frame) {
            if (Places.isOld(to)) {
                old.transmit(to, frame);
            } else {
                resolved.computeIfAbsent(to, at -> Places.resolve(node.system(), at))
                        .tell(new LinkFrame(place, frame));
            }
        }

        @Override
        public void flushSoon() {
            serializing.wake();
        }

        @Override
        public void wakeAfter(long nanos) {
            node.timing().after(Duration.ofNanos(nanos), () -> {
                synchronized (LocalRegion.this) {
                    region.wake(node.nowNanos());
                }
            });
        }

        @Override
        public void ended(int slot, EntityMessage content, @Nullable Loss loss) {
            LocalRegion.this.ended(slot, content, loss);
        }

        @Override
        public void replied(String asker, EntityMessage content) {
            if (Places.isAskOfEntity(asker)) {
                replies.add(new Item.Reply<>(asker, content));
            } else {
                serializing.read(asker, content);
            }
        }

        @Override
        public boolean isSuspected(String at) {
            return node.members().isSuspected(at);
        }

        @Override
        public boolean isBusyWithOthers(String at) {
            return node.hasJustAnswered(at);
        }

        @Override
        public Urgency urgency(EntityMessage content) {
            if (!(content instanceof Plain plain)) {
                return Urgency.NONE;
            }
            SlotRun origin = plain.origin();
            return Urgency.of(
                    plain.replyTo() != null,
                    origin != null && origin.isStopping,
                    origin != null && origin.isOverdue,
                    node.overdue.get() > 0);
        }

        @Override
        public boolean belongs(String id, int slot) {
            return type.belongs(id, slot);
        }
    }
}
