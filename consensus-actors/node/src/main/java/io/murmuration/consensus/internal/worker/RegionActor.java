package io.murmuration.consensus.internal.worker;

import akka.actor.Dropped;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.eventstream.EventStream;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import io.murmuration.consensus.EntityStats;
import io.murmuration.consensus.EntityType;
import io.murmuration.consensus.Leadership;
import io.murmuration.consensus.Shards;
import io.murmuration.consensus.WorkerEvent;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.entity.Entity;
import io.murmuration.consensus.entity.Envelope;
import io.murmuration.consensus.entity.Region;
import io.murmuration.consensus.internal.client.ListenerCalls;
import io.murmuration.consensus.internal.client.Timing;
import io.murmuration.consensus.internal.election.LeaderElector;
import io.murmuration.consensus.internal.election.LeaderElector.RunInActor;
import io.murmuration.consensus.internal.worker.EntityMessage.Batch;
import io.murmuration.consensus.internal.worker.EntityMessage.Failure;
import io.murmuration.security.text.ShownText;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link Region} of one type of entities on this node. The entities are its children. It
 * takes part in the elections of the slots that the {@link ShardCoordinatorActor} gives to it.
 */
final class RegionActor<M> extends AbstractBehavior<Object>
        implements Region.Effects<EntityMessage, ActorRef<Object>, ActorRef<Object>> {

    /**
     * What the region shares with senders and entities.
     *
     * @param unread messages of this node's senders in the mailbox of the region
     * @param packing whether the region serializes messages now; its stats stand still meanwhile
     */
    record Shared<M>(
            EntityType<M> type,
            EntityDrops drops,
            AtomicInteger unread,
            AtomicBoolean packing,
            AtomicReference<EntityStats> stats) {

        static <M> Shared<M> of(EntityType<M> type, ActorRefResolver resolver) {
            EntityStats none = new EntityStats(type.name(), type.slots(), 0, type.slots(), 0, 0, 0, 0, "");
            return new Shared<>(
                    type,
                    new EntityDrops(type, resolver),
                    new AtomicInteger(),
                    new AtomicBoolean(),
                    new AtomicReference<>(none));
        }
    }

    /** Describes the region. */
    record Plan<M>(Shared<M> shared, LeaderElector.Context electionContext, String node, WorkerRuns runs) {}

    /**
     * A message for the worker of one slot, or for its proxy.
     *
     * @param message {@link WorkerActor.Begin}, {@link WorkerActor.Leave}, {@link
     *     SingletonProxyActor.Located} or {@link SingletonProxyActor.Stopped}
     */
    record ForSlot(int slot, Object message) {}

    /** This node stops. Completed when no message waits here, and other nodes send none. */
    record Drain(CompletableFuture<Void> drained) {}

    /** The entities of a slot were halted a while ago. */
    private record Halted(int slot, long token) {}

    enum Wake {
        FLUSH,
        TICK,
        NOTHING
    }

    static final Failure STOPPED =
            Failure.dropped(Reason.UNAVAILABLE, "a node has stopped while the message waited there");

    private static final Logger LOG = LoggerFactory.getLogger(RegionActor.class);
    private static final Duration TICK = Duration.ofMillis(500);

    /** Other nodes learn within milliseconds that the slots have left; busy ones take longer. */
    private static final Duration QUIET = Duration.ofMillis(200);

    /** An entity that has not ended so long after it was halted is logged. */
    private static final Duration OVERDUE = Duration.ofSeconds(2);

    static <M> Behavior<Object> create(Plan<M> plan) {
        return Behaviors.setup(context -> Behaviors.withTimers(timers -> new RegionActor<>(context, timers, plan)));
    }

    static Failure full(EntityType<?> type) {
        return Failure.dropped(
                Reason.OVERLOADED,
                "too many messages wait on a node, whose buffer has "
                        + type.settings().bufferMessages()
                        + " places and gives half of them to one id at most (EntityType.withBuffer)");
    }

    private final Plan<M> plan;
    private final EntityType<M> type;
    private final EntityDrops drops;
    private final TimerScheduler<Object> timers;
    private final Timing timing;
    private final ActorRef<Object> self;
    private final RegionWire wire;
    private final Region<EntityMessage, ActorRef<Object>, ActorRef<Object>> region;
    private final List<Slot> slots = new ArrayList<>();

    /** The slots that run here. Guarded children read it. */
    private final Map<Integer, EntityGuard.Run> running = new ConcurrentHashMap<>();

    private Set<String> silent = Set.of();
    private String refusal = "";
    private long heardNanos;

    /** The number of entities with a stop message that were halted since the last warning. */
    private int unfinished;

    private String unfinishedName = "";

    private RegionActor(ActorContext<Object> context, TimerScheduler<Object> timers, Plan<M> plan) {
        super(context);
        this.plan = plan;
        this.timers = timers;
        type = plan.shared().type();
        drops = plan.shared().drops();
        timing = plan.electionContext().store().timing();
        self = context.getSelf();
        wire = new RegionWire(context.getSystem(), self, drops, timing::nowNanos);
        region = new Region<>(type.limits(), self, this);
        for (int slot = 0; slot < type.slots(); slot++) {
            slots.add(new Slot(slot));
        }
        heardNanos = timing.nowNanos();
        plan.runs().add(new WorkerRuns.Parent(self, this::leadershipOf, this::haltAll));
        context.getSystem().eventStream().tell(new EventStream.Subscribe<>(Dropped.class, self.narrow()));
        timers.startTimerWithFixedDelay(Wake.TICK, TICK);
    }

    @Override
    public Receive<Object> createReceive() {
        return newReceiveBuilder()
                .onAnyMessage(message -> {
                    onMessage(message, timing.nowNanos());
                    return this;
                })
                .onSignal(PostStop.class, signal -> {
                    slots.forEach(slot -> region.dropWaiting(slot.number));
                    reportLosses();
                    return this;
                })
                .build();
    }

    @SuppressWarnings("unchecked") // envelopes and entities come only from this region and its senders
    private void onMessage(Object message, long now) {
        if (message instanceof EntityGuard.Taken taken) {
            region.taken(taken.entity(), now);
        } else if (message instanceof Envelope<?> envelope) {
            onSend((Envelope<EntityMessage>) envelope, now);
        } else if (message == Wake.FLUSH) {
            region.flush();
        } else if (message instanceof Batch batch) {
            onBatch(batch, now);
        } else if (message instanceof Entity<?, ?> entity) {
            region.ended((Entity<EntityMessage, ActorRef<Object>>) entity, now);
        } else if (message instanceof EntityGuard.Passivate passivate) {
            region.passivate(passivate.entity(), now);
        } else {
            onControl(message, now);
        }
    }

    private void onControl(Object message, long now) {
        if (message instanceof RunInActor task) {
            task.work().run();
        } else if (message instanceof ForSlot forSlot) {
            slots.get(forSlot.slot()).onMessage(forSlot.message(), now);
        } else if (message instanceof EntityGuard.Expired expired) {
            slots.get(expired.slot()).expire(now);
        } else if (message == Wake.TICK) {
            region.tick(now);
            publish();
        } else if (message instanceof SingletonProxyActor.Unreachable nodes) {
            silent = nodes.addresses();
            region.tick(now);
        } else if (message instanceof SingletonProxyActor.Refuse refuse) {
            refusal = refuse.why();
            slots.forEach(slot -> region.dropWaiting(slot.number));
        } else if (message instanceof SingletonProxyActor.Follow) {
            refusal = "";
        } else if (message instanceof Dropped dropped) {
            wire.dropped(dropped);
        } else if (message instanceof Drain drain) {
            onDrain(drain, now);
        } else if (message instanceof Halted halted) {
            slots.get(halted.slot()).warnIfStillRuns(halted.token());
        }
    }

    private void onSend(Envelope<EntityMessage> envelope, long now) {
        plan.shared().unread().decrementAndGet();
        String why = obstacle(envelope);
        if (why.isEmpty()) {
            region.send(envelope, now);
        } else {
            drops.drop(envelope, Failure.dropped(Reason.UNSUPPORTED, why));
        }
    }

    /** Returns why this node cannot send a message to its slot; empty if it can. */
    private String obstacle(Envelope<EntityMessage> message) {
        return refusal.isEmpty() ? slots.get(message.slot()).unreachable : refusal;
    }

    private void onBatch(Batch batch, long now) {
        heardNanos = now;
        ActorRef<Object> from = wire.sender(batch);
        for (Envelope<EntityMessage> envelope : batch.envelopes()) {
            int first = envelope.content() == null ? Envelope.COUNT : 0;
            boolean fits = envelope.slot() >= first && envelope.slot() < slots.size();
            if (fits && (envelope.content() == null || slotOf(envelope.id()) == envelope.slot())) {
                region.receive(from, envelope, batch.back(), now);
            } else {
                // A node that was paused while the description changed.
                drops.drop(envelope, Failure.dropped(Reason.UNSUPPORTED, "its sender has another number of slots"));
            }
        }
    }

    private int slotOf(String id) {
        return Shards.slotOf(Bytes.of(id), slots.size());
    }

    private void onDrain(Drain drain, long now) {
        if (region.isDrained()
                && now - heardNanos >= QUIET.toNanos()
                && plan.shared().unread().get() == 0) {
            drain.drained().complete(null);
        } else {
            timers.startSingleTimer(drain, QUIET.dividedBy(10));
        }
    }

    private void haltAll() {
        slots.stream().filter(slot -> running.containsKey(slot.number)).forEach(Slot::halt);
    }

    private void reportLosses() {
        drops.report();
        if (unfinished > 0) {
            LOG.warn(
                    "entities stopped before they had finished, and any messages that they had stashed are lost:"
                            + " entities={} count={} last={}",
                    type.name(),
                    unfinished,
                    ShownText.one(URLDecoder.decode(unfinishedName, StandardCharsets.UTF_8)));
            unfinished = 0;
        }
    }

    private void publish() {
        reportLosses();
        plan.shared()
                .stats()
                .set(new EntityStats(
                        type.name(),
                        slots.size(),
                        running.size(),
                        region.unplacedSlots(),
                        region.active(),
                        region.started(),
                        region.waiting(),
                        drops.total(),
                        refusal));
    }

    /** Returns the name of an entity's actor. Akka reads names of dots as steps of a path. */
    private static String nameOf(String id) {
        String name = URLEncoder.encode(id, StandardCharsets.UTF_8);
        return name.startsWith(".") ? "%2E" + name.substring(1) : name;
    }

    private @Nullable Leadership leadershipOf(String child) {
        EntityGuard.Run run = running.get(slotOf(URLDecoder.decode(child, StandardCharsets.UTF_8)));
        return run == null ? null : run.leadership();
    }

    @Override
    public ActorRef<Object> start(Entity<EntityMessage, ActorRef<Object>> entity) {
        EntityGuard.Run run = Objects.requireNonNull(running.get(entity.slot()));
        ActorRef<Object> actor;
        try {
            actor = getContext().spawn(EntityGuard.create(run, entity), nameOf(entity.id()), type.props());
        } catch (RuntimeException e) {
            LOG.error(
                    "entity not started: entities={} id={} reason={}",
                    type.name(),
                    ShownText.one(entity.id()),
                    e.getCause() == null ? e.getMessage() : e.getMessage() + ": " + e.getCause());
            // The region treats it as an entity that has stopped before its first message.
            actor = getContext().spawnAnonymous(Behaviors.stopped());
        }
        getContext().watchWith(actor, entity);
        return actor;
    }

    @Override
    public void deliver(ActorRef<Object> actor, Envelope<EntityMessage> message) {
        actor.tell(message);
    }

    @Override
    public void stop(ActorRef<Object> actor) {
        M stopMessage = type.settings().stopMessage();
        if (stopMessage == null) {
            halt(actor);
        } else {
            actor.tell(stopMessage);
        }
    }

    @Override
    public void halt(ActorRef<Object> actor) {
        if (type.settings().stopMessage() != null) {
            unfinished++;
            unfinishedName = actor.path().name();
        }
        getContext().stop(actor);
    }

    @Override
    public void stopped(int slot) {
        running.remove(slot);
        plan.runs().ended();
        heardNanos = timing.nowNanos();
        self.tell(new RunInActor(slots.get(slot).elector()::ended));
    }

    @Override
    public void transmit(ActorRef<Object> place, List<Envelope<EntityMessage>> batch, boolean back) {
        plan.shared().packing().set(true);
        try {
            wire.transmit(place, batch, back);
        } finally {
            plan.shared().packing().set(false);
        }
    }

    @Override
    public void flushSoon() {
        self.tell(Wake.FLUSH);
    }

    @Override
    public boolean isSilent(ActorRef<Object> place) {
        return !silent.isEmpty() && silent.contains(place.path().address().toString());
    }

    @Override
    public void dropped(Envelope<EntityMessage> message, Region.Loss loss) {
        drops.drop(
                message,
                switch (loss) {
                    case BUFFER_FULL -> full(type);
                    case NOT_STARTED ->
                        Failure.dropped(
                                Reason.UNAVAILABLE,
                                "the entity has stopped or failed before its first message;"
                                        + " a failure is in the log of node " + plan.node());
                    case GIVEN_UP ->
                        obstacle(message).isEmpty() ? STOPPED : Failure.dropped(Reason.UNSUPPORTED, obstacle(message));
                });
    }

    /** This node's part in the election of one slot. */
    private final class Slot implements LeaderElector.Work {

        private final int number;
        private @Nullable SlotCandidate candidate;
        private long token;

        /** Why the slot's node cannot be reached from this one; else empty. */
        private String unreachable = "";

        Slot(int number) {
            this.number = number;
        }

        private SlotCandidate candidate() {
            if (candidate == null) {
                var entry = new LeaderElector.Candidate(
                        WorkerNames.slots(type.name()) + number, 0, plan.node(), Bytes.of(wire.path()));
                candidate = new SlotCandidate(
                        plan.electionContext(), type.settings(), entry, this, new LeaderElector.Owner(self, timers));
            }
            return candidate;
        }

        LeaderElector elector() {
            return candidate().elector();
        }

        void onMessage(Object message, long now) {
            if (message instanceof WorkerActor.Begin) {
                candidate().begin();
            } else if (message instanceof WorkerActor.Leave leave) {
                candidate().leave(leave.why(), leave.left());
            } else if (message instanceof SingletonProxyActor.Stopped stopped) {
                unreachable = "";
                region.gone(number, stopped.token(), now);
            } else if (message instanceof SingletonProxyActor.Located<?> located) {
                unreachable = located.unreachable();
                if (unreachable.isEmpty()) {
                    region.located(number, located.token(), located.place().unsafeUpcast(), now);
                } else {
                    region.gone(number, located.token(), now);
                    region.dropWaiting(number);
                }
            }
        }

        void expire(long now) {
            elector().resign(new LeaderElector.Resign("the session may have expired", new CompletableFuture<>()));
            region.haltSlot(number, now);
        }

        @Override
        public void start(Leadership leadership) {
            token = leadership.epoch();
            LOG.debug("slot started: entities={} slot={} token={}", type.name(), number, token);
            running.put(
                    number,
                    new EntityGuard.Run(
                            plan.shared(), self, leadership, plan.runs().busy()));
            plan.runs().started(false);
            unreachable = "";
            region.startSlot(number, token, timing.nowNanos());
            ListenerCalls.tell(type.settings().listener(), new WorkerEvent.Started(type.name() + "/" + number, token));
        }

        @Override
        public void stop(String why) {
            LOG.debug("slot stopping: entities={} slot={} token={} reason={}", type.name(), number, token, why);
            ListenerCalls.tell(
                    type.settings().listener(), new WorkerEvent.Stopped(type.name() + "/" + number, token, why));
            region.stopSlot(number, timing.nowNanos());
        }

        @Override
        public void halt() {
            region.haltSlot(number, timing.nowNanos());
            timers.startSingleTimer(new Halted(number, token), OVERDUE);
        }

        void warnIfStillRuns(long halted) {
            if (halted == token && running.containsKey(number)) {
                LOG.warn(
                        "slot cannot move until its entities return from their messages: entities={} slot={} ids={}",
                        type.name(),
                        number,
                        ShownText.one(String.join(", ", region.someIds(number, 3))));
            }
        }

        @Override
        public void left() {
            candidate().left();
        }
    }
}
