package io.murmuration.consensus.internal.worker;

import akka.Done;
import akka.actor.ActorPath;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import io.murmuration.consensus.CoordinationStats;
import io.murmuration.consensus.Entities;
import io.murmuration.consensus.EntityStats;
import io.murmuration.consensus.Leadership;
import io.murmuration.consensus.Shards;
import io.murmuration.consensus.entity.StopPatience;
import io.murmuration.consensus.internal.client.RunningCode;
import io.murmuration.consensus.internal.client.Timing;
import io.murmuration.consensus.internal.election.LeaderElector;
import io.murmuration.consensus.worker.LeadershipLifecycle;
import io.murmuration.membership.Membership;
import io.murmuration.membership.internal.actor.OwnDispatcher;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The candidates and workers of this node, and their shutdown. Thread-safe. */
public final class Workers {

    private static final Logger LOG = LoggerFactory.getLogger(Workers.class);
    private static final Duration ENDING = Duration.ofMillis(500);
    private static final Duration STANDING_IN = Duration.ofSeconds(2);
    private static final Duration LOOK = Duration.ofMillis(500);

    private static final Duration DRAIN_LOOK = Duration.ofMillis(10);

    /** For the messages that are sent after the node has left, within Akka's 5 s for that phase. */
    private static final Duration LAST_DRAIN = Duration.ofSeconds(3);

    private final ActorSystem<?> system;
    private final LeaderElector.Context electionContext;
    private final RunningCode code;
    private final Membership membership;
    private final AtomicLong actors = new AtomicLong();
    private final Map<String, Known> known = new LinkedHashMap<>();
    private final Set<Open> open = new LinkedHashSet<>();
    private volatile @Nullable WorkerNode workerNode;
    private volatile Duration undisturbed = Timing.FARTHEST;

    /** Whether this node has waited for its actors or links in vain. */
    private volatile boolean hasGivenUp;

    private volatile boolean stopping;
    private @Nullable CompletableFuture<Done> stopped;

    /** A worker that this node has described. */
    private record Known(String description, Object handle) {}

    /**
     * An election or worker to leave before this node stops.
     *
     * @param resign takes the resignations for the election
     */
    public record Open(String election, Consumer<LeaderElector.Resign> resign, Leaving leaving) {}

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

    /** Returns the workers that this node has described, each with the number of its runs. */
    public List<CoordinationStats.Worker> stats() {
        return allRuns().stream().map(WorkerRuns::stats).toList();
    }

    /** Returns a future whose callbacks do not run on the toolkit's own threads. */
    public <T> CompletionStage<T> forApplication(CompletionStage<T> own) {
        return OwnDispatcher.completedOn(OwnDispatcher.callbacks(system), own);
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
                    entry.resign().accept(new LeaderElector.Resign(why, answer));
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
    public <M> ActorRef<M> singleton(WorkerType<M> type) {
        return handle(type, region -> region.proxies().get(0).unsafeUpcast());
    }

    /** Runs a sharded worker; returns the proxies of its slots on this node. */
    public <M> Shards<M> sharded(WorkerType<M> type) {
        return handle(type, region -> new Shards<>(type.slots(), region.proxies()));
    }

    /** Runs entities on this node, and returns the way to all of their type. */
    public <M> Entities<M> entities(WorkerType<M> type) {
        return handle(type, region -> new Entities<>(new EntitySender<>(system, region)));
    }

    @SuppressWarnings("unchecked") // the description, which is the same, names the kind and the type of messages
    private synchronized <M, H> H handle(WorkerType<M> type, Function<LocalRegion<M>, H> make) {
        type.settings().lifecycleSettings(electionContext.sessions().ttl());
        Known before = known.get(type.name());
        if (before != null) {
            String conflict = WorkerDescription.conflict(type.name(), type.description(), before.description());
            if (!conflict.isEmpty()) {
                throw new IllegalArgumentException(conflict);
            }
            return (H) before.handle();
        }
        WorkerNode node = workerNode == null ? new WorkerNode(system, timing()) : workerNode;
        workerNode = node;
        Placement placement = new Placement(type, node, electionContext, () -> stopping);
        H handle = make.apply((LocalRegion<M>) placement.region());
        known.put(type.name(), new Known(type.description(), handle));
        node.add(placement);
        String election = type.kind() == WorkerType.Kind.SINGLETON ? type.election(0) : "";
        opened(new Open(election, placement::resign, () -> placement.leave(undisturbed)), new CompletableFuture<>());
        placement.start();
        return handle;
    }

    private List<LocalRegion<?>> regions() {
        WorkerNode node = workerNode;
        return node == null ? List.of() : node.regions();
    }

    /** Returns the figures of each type of entities, or of each worker. */
    public List<EntityStats> figures(boolean ofEntities) {
        return regions().stream()
                .filter(region -> region.type().isEntities() == ofEntities)
                .map(region -> region.reports().stats())
                .toList();
    }

    /**
     * Returns a behavior that handles no message after the worker or entity above it may have lost
     * its session.
     */
    public <T> Behavior<T> guard(ActorPath child, Behavior<T> behavior) {
        return LeadershipInterceptor.around(behavior, runAbove(child));
    }

    /** Returns the leadership of a worker or an entity, or of the one above an actor. */
    public Leadership leadership(ActorPath actor) {
        return runAbove(actor).leadership;
    }

    private SlotRun runAbove(ActorPath actor) {
        SlotRun current = Origin.currentRun();
        if (current != null) {
            return current;
        }
        for (LocalRegion<?> region : regions()) {
            SlotRun run = region.runAbove(actor);
            if (run != null) {
                return run;
            }
        }
        throw new IllegalStateException("only an actor below a worker or an entity can be guarded, not " + actor);
    }

    private List<WorkerRuns> allRuns() {
        return regions().stream().map(LocalRegion::runs).toList();
    }

    /** Returns how many workers and slots run here. */
    private long awaitedRuns() {
        return allRuns().stream().mapToLong(WorkerRuns::awaited).sum();
    }

    /**
     * Waits for the code of the application that runs on this node, leaves all elections and
     * workers, drains the links, then ends their session.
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
            undisturbed = limits.undisturbed();
            entries = new ArrayList<>(open);
        }
        long latestNanos =
                timing().nowNanos() + Timing.bounded(limits.patience()).toNanos();
        List<CompletionStage<Void>> ending = new ArrayList<>(code.stop());
        entries.forEach(each -> ending.add(each.leaving().finish()));
        CompletableFuture<?>[] ends =
                ending.stream().map(CompletionStage::toCompletableFuture).toArray(CompletableFuture<?>[]::new);
        Runnable cancel = timing().after(limits.undisturbed(), () -> regions().forEach(LocalRegion::interrupt));
        CompletionStage<Void> ended = CompletableFuture.allOf(ends);
        ended.thenRun(cancel);
        code.finish(limits.undisturbed(), limits.patience(), timing(), this::leaveAll)
                .thenCompose(running -> left(ends, running, leaving, latestNanos))
                .whenComplete((done, failure) -> end.complete(Done.getInstance()));
        return end;
    }

    /** Waits for code that has begun after {@link #stop} and for its messages, and runs no more. */
    public CompletionStage<Done> close(Limits limits) {
        code.close();
        long latestNanos = after(limits.patience());
        return code.finish(limits.undisturbed(), limits.patience(), timing(), () -> {})
                .thenCompose(running -> drainAgain(false, new StopPatience(after(LAST_DRAIN), latestNanos)));
    }

    /** Waits for the last messages of this node, and reports those that are left. */
    public CompletionStage<Done> endLinks() {
        long dueNanos = after(LAST_DRAIN);
        return drainAgain(true, new StopPatience(dueNanos, dueNanos)).thenCompose(done -> {
            regions().forEach(LocalRegion::close);
            CompletableFuture<Void> reported = new CompletableFuture<>();
            awaitDrained(reported);
            return within(ENDING, reported).handle((all, late) -> done);
        });
    }

    private long after(Duration time) {
        return timing().nowNanos() + Timing.bounded(time).toNanos();
    }

    private CompletionStage<Done> drainAgain(boolean last, StopPatience patience) {
        CompletableFuture<Void> drained = new CompletableFuture<>();
        drain(last, drained);
        long dueNanos = after(ENDING);
        await(drained, hasGivenUp ? new StopPatience(dueNanos, dueNanos) : patience);
        return drained.handle((done, failure) -> Done.getInstance());
    }

    /** Completes when the messages that were sent so far have ended, and the peers know all. */
    private void drain(boolean last, CompletableFuture<Void> drained) {
        regions().forEach(region -> region.drain(last));
        awaitDrained(drained);
    }

    private void awaitDrained(CompletableFuture<Void> drained) {
        if (undrained() == 0) {
            drained.complete(null);
        } else if (!drained.isDone()) {
            timing().after(DRAIN_LOOK, () -> awaitDrained(drained));
        }
    }

    private long undrained() {
        WorkerNode node = workerNode;
        return regions().stream().mapToLong(LocalRegion::undrained).sum()
                + (node == null ? 0 : node.remoting().waiting());
    }

    /** Holds back the successors of actors that still run, as this node's sessions end now. */
    public CompletionStage<Done> holdBack() {
        List<WorkerRuns> stuck =
                allRuns().stream().filter(each -> each.awaited() > 0).toList();
        if (stuck.isEmpty() || !stopping) {
            return CompletableFuture.completedFuture(Done.getInstance());
        }
        CompletionStage<Void> begun = StandIns.begin(electionContext, stuck);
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
        // An actor that stops may still send to any other, so no link is drained before all have.
        CompletableFuture<Void> all = new CompletableFuture<>();
        CompletionStage<Void> ended = CompletableFuture.allOf(ends);
        ended.whenComplete((done, failure) -> drain(false, all));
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
        List<LocalRegion<?>> regions = regions();
        long nanos = patience.look(
                awaitedRuns() + regions.stream().filter(LocalRegion::isAtWork).count(),
                regions.stream()
                        .mapToLong(each -> each.reports().stats().slotsUnplaced())
                        .sum(),
                undrained(),
                timing().nowNanos());
        if (ending.isDone()) {
            return;
        } else if (nanos <= 0) {
            hasGivenUp = true;
            ending.completeExceptionally(new TimeoutException("the workers have not stopped"));
        } else {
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
