package io.murmuration.consensus.internal.worker;

import akka.Done;
import akka.actor.ActorPath;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Props;
import io.murmuration.consensus.CoordinationStats;
import io.murmuration.consensus.Entities;
import io.murmuration.consensus.EntityStats;
import io.murmuration.consensus.EntityType;
import io.murmuration.consensus.Leadership;
import io.murmuration.consensus.ShardedWorker;
import io.murmuration.consensus.Shards;
import io.murmuration.consensus.SingletonWorker;
import io.murmuration.consensus.WorkerEvent;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.entity.StopPatience;
import io.murmuration.consensus.internal.client.ListenerCalls;
import io.murmuration.consensus.internal.client.RunningCode;
import io.murmuration.consensus.internal.client.Timing;
import io.murmuration.consensus.internal.election.LeaderElector;
import io.murmuration.consensus.lock.LockEntry;
import io.murmuration.consensus.worker.LeadershipLifecycle;
import io.murmuration.membership.Membership;
import io.murmuration.membership.member.Member;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The candidates and workers of this node, and their shutdown. Thread-safe. */
public final class Workers {

    private static final Logger LOG = LoggerFactory.getLogger(Workers.class);
    private static final Duration ENDING = Duration.ofMillis(500);
    private static final Duration STANDING_IN = Duration.ofSeconds(2);
    private static final Duration LOOK = Duration.ofMillis(500);

    /** So many slots of entities move at once. */
    private static final int MOVES = 32;

    private final ActorSystem<?> system;
    private final LeaderElector.Context electionContext;
    private final RunningCode code;
    private final Membership membership;
    private final AtomicLong actors = new AtomicLong();
    private final AtomicReference<String> unreachableLogged = new AtomicReference<>("");
    private final Map<String, Known> known = new LinkedHashMap<>();
    private final Set<Open> open = new LinkedHashSet<>();
    private final List<WorkerRuns> runs = new ArrayList<>();
    private final List<RegionActor.Shared<?>> regions = new CopyOnWriteArrayList<>();
    private @Nullable UnreachableNodes unreachable;
    private @Nullable ActorRef<Object> undelivered;
    private volatile boolean stopping;
    private @Nullable CompletableFuture<Done> stopped;

    /** A worker that this node has described. */
    private record Known(String description, Object handle) {}

    /**
     * An election or worker to leave before this node stops.
     *
     * @param election in which {@code actor} is a candidate that can resign; else empty
     */
    public record Open(String election, ActorRef<Object> actor, Leaving leaving) {}

    /**
     * How long a node that stops waits for code of the application.
     *
     * @param undisturbed after which the code is interrupted
     * @param patience after which the node stops all the same
     */
    public record Limits(Duration undisturbed, Duration patience) {

        /** Returns limits of which the code can use three quarters before it is interrupted. */
        public static Limits within(Duration patience) {
            return new Limits(patience.multipliedBy(3).dividedBy(4), patience);
        }
    }

    /** Leaves an election or a worker. Completed when that is done. */
    @FunctionalInterface
    public interface Leaving {

        CompletionStage<Void> leave();

        /** Does the same as this node stops: code that can end by itself is not interrupted. */
        default CompletionStage<Void> finish() {
            return leave();
        }
    }

    public Workers(ActorSystem<?> system, LeaderElector.Context electionContext, RunningCode code) {
        this.system = system;
        this.electionContext = electionContext;
        this.code = code;
        membership = Membership.get(system);
    }

    public LeaderElector.Context electionContext() {
        return electionContext;
    }

    /** Returns the settings of candidates that are not workers. */
    public LeadershipLifecycle.Settings lifecycleSettings() {
        return WorkerSettings.usual("")
                .lifecycleSettings(electionContext.sessions().ttl());
    }

    /** Returns the workers that this node may run, each with the number of its runs. */
    public synchronized List<CoordinationStats.Worker> stats() {
        return runs.stream().map(WorkerRuns::stats).toList();
    }

    private synchronized WorkerRuns runs(String worker) {
        WorkerRuns counts = new WorkerRuns(worker);
        runs.add(counts);
        return counts;
    }

    public String node() {
        return membership.self().name();
    }

    public String actorName(String kind) {
        return "murmuration-" + kind + "-" + actors.incrementAndGet();
    }

    /** Adds an election or worker to leave before this node stops. */
    public synchronized void opened(Open entry, CompletionStage<Void> ended) {
        open.add(entry);
        ended.whenComplete((done, failure) -> forget(entry));
        if (stopping) {
            entry.leaving().leave();
        }
    }

    /** Lets the leader of an election resign if it is on this node. Returns whether it was. */
    public CompletionStage<Boolean> resign(String election, String why) {
        List<CompletableFuture<Boolean>> answers = new ArrayList<>();
        synchronized (this) {
            for (Open entry : open) {
                if (entry.election().equals(election)) {
                    CompletableFuture<Boolean> answer = new CompletableFuture<>();
                    answers.add(answer);
                    entry.actor().tell(new LeaderElector.Resign(why, answer));
                }
            }
        }
        // A candidate that is stopping does not answer.
        return within(ENDING, CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new)))
                .handle((done, failure) -> answers.stream().anyMatch(answer -> answer.getNow(false)));
    }

    private synchronized void forget(Open entry) {
        open.remove(entry);
    }

    /** Runs a worker that runs once in the cluster; returns its proxy on this node. */
    public <M> ActorRef<M> singleton(SingletonWorker<M> worker) {
        String description = "a singleton of " + worker.settings().typeName();
        worker.settings().lifecycleSettings(electionContext.sessions().ttl());
        Object handle = handle(worker.name(), description, () -> begin(worker, description));
        return ((ActorRef<?>) handle).unsafeUpcast();
    }

    private synchronized Object handle(String name, String description, Supplier<Object> make) {
        Known before = known.get(name);
        if (before != null) {
            String conflict = WorkerDescription.conflict(name, description, before.description());
            if (!conflict.isEmpty()) {
                throw new IllegalArgumentException(conflict);
            }
            return before.handle();
        }
        Object handle = make.get();
        known.put(name, new Known(description, handle));
        return handle;
    }

    private <M> ActorRef<Object> begin(SingletonWorker<M> worker, String description) {
        ActorRef<Object> proxy = proxy(SingletonProxyActor.create(
                new SingletonProxyActor.Plan<>(worker.name(), worker.type(), worker.settings()),
                electionContext,
                node(),
                this::placeOf));
        describe(worker.name(), description, List.of(proxy), context -> hostIfAdmitted(worker, context, proxy));
        return proxy;
    }

    private <M> void hostIfAdmitted(SingletonWorker<M> worker, LeaderElector.Context context, ActorRef<Object> proxy) {
        String election = WorkerNames.singleton(worker.name());
        if (!admits(worker.settings())) {
            return;
        }
        ActorRef<Object> actor = spawn(
                WorkerActor.create(new WorkerActor.Plan<>(
                        context,
                        new LeaderElector.Candidate(election, 0, node(), Bytes.EMPTY),
                        worker.name(),
                        worker.type(),
                        worker.behavior(),
                        worker.settings(),
                        runs(worker.name()),
                        proxy)),
                "worker");
        actor.tell(new WorkerActor.Begin());
        Leaving leaving = () -> {
            CompletableFuture<Void> left = new CompletableFuture<>();
            actor.tell(new WorkerActor.Leave("this node leaves", left));
            return left;
        };
        opened(new Open(election, actor, leaving), new CompletableFuture<>());
    }

    /** Runs a sharded worker; returns the proxies of its slots on this node. */
    public <M> Shards<M> sharded(ShardedWorker<M> worker) {
        String description = "a worker of " + worker.slots() + " slots of "
                + worker.settings().typeName();
        worker.settings().lifecycleSettings(electionContext.sessions().ttl());
        Object handle = handle(worker.name(), description, () -> begin(worker, description));
        @SuppressWarnings("unchecked") // the description, which is the same, names the type of messages
        Shards<M> shards = (Shards<M>) handle;
        return shards;
    }

    private <M> Shards<M> begin(ShardedWorker<M> worker, String description) {
        WorkerSettings<M> share = worker.settings().withBuffer(worker.slotBuffer());
        List<ActorRef<Object>> proxies = new ArrayList<>();
        for (int slot = 0; slot < worker.slots(); slot++) {
            proxies.add(proxy(SingletonProxyActor.create(
                    new SingletonProxyActor.Plan<>(worker.name() + "/" + slot, worker.type(), share))));
        }
        describe(worker.name(), description, proxies, context -> {
            WorkerRuns counts = runs(worker.name());
            IntFunction<Consumer<Object>> hosts = slot -> spawn(
                    WorkerActor.create(new WorkerActor.Plan<>(
                            context,
                            new LeaderElector.Candidate(
                                    WorkerNames.slots(worker.name()) + slot, 0, node(), Bytes.EMPTY),
                            worker.name() + "/" + slot,
                            worker.type(),
                            token -> worker.behavior(slot, token),
                            share,
                            counts,
                            proxies.get(slot))),
                    "slot")::tell;
            coordinate(
                    new ShardCoordinatorActor.Plan(
                            context,
                            worker.name(),
                            worker.slots(),
                            1,
                            share,
                            node(),
                            slot -> proxies.get(slot)::tell,
                            hosts,
                            this::placeOf,
                            admits(share)),
                    () -> CompletableFuture.completedFuture(null));
        });
        return new Shards<>(worker.slots(), proxies);
    }

    /** Runs entities on this node, and returns the way to all of their type. */
    public <M> Entities<M> entities(EntityType<M> type) {
        String description =
                "entities in " + type.slots() + " slots of " + type.settings().typeName();
        type.settings().lifecycleSettings(electionContext.sessions().ttl());
        Object handle = handle(type.name(), description, () -> begin(type, description));
        @SuppressWarnings("unchecked") // the description, which is the same, names the type of messages
        Entities<M> entities = (Entities<M>) handle;
        return entities;
    }

    private <M> Entities<M> begin(EntityType<M> type, String description) {
        undelivered();
        WorkerDescription described =
                new WorkerDescription(electionContext, type.name(), description, this::isStopping);
        RegionActor.Shared<M> shared = RegionActor.Shared.of(type, ActorRefResolver.get(system));
        ActorRef<Object> region = spawn(
                RegionActor.create(new RegionActor.Plan<>(shared, described.context(), node(), runs(type.name()))),
                "entities");
        regions.add(shared);
        unreachableNodes().add(region);
        IntFunction<Consumer<Object>> slots = slot -> message -> region.tell(new RegionActor.ForSlot(slot, message));
        ShardCoordinatorActor.Plan plan = new ShardCoordinatorActor.Plan(
                described.context(),
                type.name(),
                type.slots(),
                MOVES,
                type.settings(),
                node(),
                slots,
                slots,
                this::placeOf,
                admits(type.settings()));
        Leaving drain = () -> {
            CompletableFuture<Void> drained = new CompletableFuture<>();
            region.tell(new RegionActor.Drain(drained));
            return drained;
        };
        Consumer<String> verdicts = verdicts(type.name(), List.of(region), () -> coordinate(plan, drain));
        described.start(conflict -> {
            verdicts.accept(conflict);
            if (!conflict.isEmpty()) {
                ListenerCalls.tell(type.settings().listener(), new WorkerEvent.Refused(type.name(), conflict));
            }
        });
        return new Entities<>(new EntitySender<>(system, shared, region));
    }

    /** Returns the entities of this node, for each type. */
    public synchronized List<EntityStats> entityStats() {
        return known.values().stream()
                .map(Known::handle)
                .filter(Entities.class::isInstance)
                .map(each -> ((Entities<?>) each).stats())
                .toList();
    }

    /** @param then what else this node does before it stops, after its slots have left */
    private void coordinate(ShardCoordinatorActor.Plan plan, Leaving then) {
        ActorRef<Object> actor = spawn(ShardCoordinatorActor.create(plan), "slots");
        Leaving leaving = () -> {
            CompletableFuture<Void> left = new CompletableFuture<>();
            actor.tell(new ShardCoordinatorActor.Leave(left));
            return left.thenCompose(done -> then.leave());
        };
        opened(new Open("", actor, leaving), new CompletableFuture<>());
    }

    /**
     * Returns a behavior that handles no message after the worker or entity above it may have lost
     * its session.
     */
    public <T> Behavior<T> guard(ActorPath child, Behavior<T> behavior) {
        AtomicBoolean logged = new AtomicBoolean();
        Runnable rejected = () -> {
            if (!logged.getAndSet(true)) {
                LOG.warn("messages dropped: actor={} reason=the session of its worker may have expired", child);
            }
        };
        for (WorkerRuns each : allRuns()) {
            Leadership leadership = each.leadershipAbove(child);
            if (leadership != null) {
                return LeadershipInterceptor.around(behavior, leadership, each.busy(), rejected);
            }
        }
        throw new IllegalStateException("only an actor below a worker or an entity can be guarded, not " + child);
    }

    private synchronized List<WorkerRuns> allRuns() {
        return List.copyOf(runs);
    }

    /** Returns how many workers and slots run here. */
    private long awaitedRuns() {
        return allRuns().stream().mapToLong(WorkerRuns::awaited).sum();
    }

    private ActorRef<Object> proxy(Behavior<Object> behavior) {
        ActorRef<Object> proxy = system.systemActorOf(behavior, actorName("proxy"), SingletonProxyActor.DISPATCHER);
        proxy.tell(new SingletonProxyActor.Reports(undelivered()));
        unreachableNodes().add(proxy);
        return proxy;
    }

    private synchronized ActorRef<Object> undelivered() {
        ActorRef<Object> listening = undelivered;
        if (listening == null) {
            listening = spawn(UndeliveredActor.create(), "undelivered");
            undelivered = listening;
        }
        return listening;
    }

    private synchronized UnreachableNodes unreachableNodes() {
        UnreachableNodes watching = unreachable;
        if (watching == null) {
            watching = new UnreachableNodes();
            unreachable = watching;
            membership.listen(watching, Runnable::run);
        }
        return watching;
    }

    ActorRef<Object> spawn(Behavior<Object> behavior, String kind) {
        return system.systemActorOf(behavior, actorName(kind), Props.empty());
    }

    boolean admits(WorkerSettings<?> settings) {
        return settings.admits(membership
                .view()
                .member(membership.self().name())
                .map(Member::tags)
                .orElse(membership.settings().tags())
                .values());
    }

    /**
     * Registers a worker's description, and calls {@code host} when the store has first taken it.
     */
    private void describe(
            String name, String description, List<ActorRef<Object>> proxies, Consumer<LeaderElector.Context> host) {
        WorkerDescription described = new WorkerDescription(electionContext, name, description, this::isStopping);
        described.start(verdicts(name, proxies, () -> host.accept(described.context())));
    }

    private Consumer<String> verdicts(String name, List<ActorRef<Object>> proxies, Runnable host) {
        AtomicBoolean hosted = new AtomicBoolean();
        return conflict -> {
            if (!conflict.isEmpty()) {
                LOG.error(
                        "worker refused until no node has the other description: worker={} reason={}", name, conflict);
            }
            Object verdict =
                    conflict.isEmpty() ? new SingletonProxyActor.Follow() : new SingletonProxyActor.Refuse(conflict);
            proxies.forEach(proxy -> proxy.tell(verdict));
            if (conflict.isEmpty() && !hosted.getAndSet(true)) {
                host.run();
            }
        };
    }

    private boolean isStopping() {
        return stopping;
    }

    /** Returns the actor that the entry's value names; the dead letters if it cannot be reached. */
    private SingletonProxyActor.Located<Object> placeOf(LockEntry entry) {
        String path = entry.value().utf8();
        String own = system.address().protocol();
        String why = "";
        if (!path.contains("@") || !system.address().hasGlobalScope()) {
            why = "the worker runs on node " + entry.node() + ", and " + (path.contains("@") ? "this" : "that")
                    + " node has no Akka remoting: remove akka.actor.provider = local;"
                    + " an actor system of your own includes murmuration-artery.conf";
        } else if (!path.startsWith(own + ":")) {
            why = "the worker runs on node " + entry.node() + ", whose actors speak "
                    + path.substring(0, Math.max(0, path.indexOf(':'))) + ", and those of this node speak " + own
                    + ": messages cannot pass between the two kinds";
        }
        if (!why.isEmpty() && !why.equals(unreachableLogged.getAndSet(why))) {
            LOG.warn("worker cannot be reached: node={} reason={}", entry.node(), why);
        }
        ActorRef<Object> place =
                why.isEmpty() ? ActorRefResolver.get(system).resolveActorRef(path) : system.deadLetters();
        return new SingletonProxyActor.Located<>(entry.token(), place, why);
    }

    /**
     * Waits for the code of the application that runs on this node, leaves all elections and
     * workers, then ends their session.
     *
     * @param limits how long to wait for the code
     * @param leaving how long to wait until others may lead. Actors that still run, and entities
     *     that make progress, have the same limits as the code
     */
    public CompletionStage<Done> stop(Limits limits, Duration leaving) {
        CompletableFuture<Done> end = new CompletableFuture<>();
        List<Open> entries;
        synchronized (this) {
            CompletableFuture<Done> begun = stopped;
            if (begun != null) {
                return begun;
            }
            stopped = end;
            stopping = true;
            entries = new ArrayList<>(open);
        }
        long latestNanos =
                timing().nowNanos() + Timing.bounded(limits.patience()).toNanos();
        List<CompletionStage<Void>> ending = new ArrayList<>(code.stop());
        entries.forEach(each -> ending.add(each.leaving().finish()));
        CompletableFuture<?>[] ends =
                ending.stream().map(CompletionStage::toCompletableFuture).toArray(CompletableFuture<?>[]::new);
        Runnable cancel = timing().after(limits.undisturbed(), () -> allRuns().forEach(WorkerRuns::interrupt));
        CompletionStage<Void> ended = CompletableFuture.allOf(ends);
        ended.thenRun(cancel);
        code.finish(limits.undisturbed(), limits.patience(), timing(), this::leaveAll)
                .thenCompose(running -> left(ends, running, leaving, latestNanos))
                .whenComplete((done, failure) -> end.complete(Done.getInstance()));
        return end;
    }

    /** Waits for code that has begun after {@link #stop}, and runs no more. */
    public CompletionStage<Done> close(Limits limits) {
        code.close();
        return code.finish(limits.undisturbed(), limits.patience(), timing(), () -> {})
                .thenApply(running -> Done.getInstance());
    }

    /** Holds back the successors of actors that still run, as this node's sessions end now. */
    public CompletionStage<Done> holdBack() {
        List<WorkerRuns> stuck =
                allRuns().stream().filter(each -> each.awaited() > 0).toList();
        if (stuck.isEmpty() || !stopping) {
            return CompletableFuture.completedFuture(Done.getInstance());
        }
        CompletionStage<Void> begun = StandIns.begin(electionContext, stuck, system.getWhenTerminated());
        // With a slow store they go on without this node.
        return within(STANDING_IN, begun.toCompletableFuture().copy()).handle((done, late) -> Done.getInstance());
    }

    private Timing timing() {
        return electionContext.store().timing();
    }

    private void leaveAll() {
        List<Open> late;
        synchronized (this) {
            late = List.copyOf(open);
        }
        late.forEach(each -> each.leaving().leave());
    }

    private CompletionStage<Done> left(CompletableFuture<?>[] ends, long running, Duration patience, long latestNanos) {
        CompletableFuture<Void> all = CompletableFuture.allOf(ends);
        long begunNanos = timing().nowNanos();
        await(all, new StopPatience(begunNanos + Timing.bounded(patience).toNanos(), latestNanos));
        return all.handle((done, failure) -> {
                    if (running > 0) {
                        LOG.warn("code still runs though this node stops: count={}", running);
                    }
                    if (failure == null && ends.length > 0) {
                        LOG.info("workers stopped: count={}", ends.length);
                    } else if (failure != null) {
                        LOG.warn(
                                "workers not stopped in time: count={} patience={}",
                                ends.length,
                                Duration.ofNanos(timing().nowNanos() - begunNanos));
                    }
                    return Done.getInstance();
                })
                .thenCompose(done -> endSession())
                .handle((done, failure) -> Done.getInstance());
    }

    /** Keeps the session while an actor runs: the next node would start another one beside it. */
    private CompletionStage<Void> endSession() {
        if (awaitedRuns() > 0) {
            timing().after(LOOK, this::endSession);
            return CompletableFuture.completedFuture(null);
        }
        // Without a majority this is not confirmed, and the session expires later.
        return within(ENDING, electionContext.sessions().end().toCompletableFuture());
    }

    /** Fails {@code ending} if it is not complete when the patience is over. */
    private void await(CompletableFuture<Void> ending, StopPatience patience) {
        List<EntityStats> types = entityStats();
        long packing = regions.stream().filter(each -> each.packing().get()).count();
        long nanos = patience.look(
                awaitedRuns() + packing,
                types.stream().mapToLong(EntityStats::slotsUnplaced).sum(),
                types.stream().mapToLong(EntityStats::waiting).sum(),
                timing().nowNanos());
        if (nanos <= 0) {
            ending.completeExceptionally(new TimeoutException("the workers have not stopped"));
        } else if (!ending.isDone()) {
            Runnable cancel =
                    timing().after(Duration.ofNanos(Math.min(nanos, LOOK.toNanos())), () -> await(ending, patience));
            CompletionStage<Void> end = ending;
            end.whenComplete((done, failure) -> cancel.run());
        }
    }

    /** Fails {@code ending} if it is not complete within {@code most}, on this node's clock. */
    private CompletionStage<Void> within(Duration most, CompletableFuture<Void> ending) {
        Runnable inTime = electionContext
                .store()
                .timing()
                .after(most, () -> ending.completeExceptionally(new TimeoutException("not within " + most)));
        return ending.whenComplete((done, failure) -> inTime.run());
    }
}
