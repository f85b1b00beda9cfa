package io.murmuration.consensus.internal.node;

import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.ActorContext;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.CoordinationEvent;
import io.murmuration.consensus.Kv;
import io.murmuration.consensus.Replicated;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.group.FrozenGroup;
import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.consensus.internal.node.GroupLogs.State;
import io.murmuration.consensus.log.DamagedLogException;
import io.murmuration.consensus.log.SegmentedLog;
import io.murmuration.consensus.transport.Aside;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the groups of applications on a {@link ReplicaHost}, and keeps the state of those that do
 * not run: it is in the node's backups, and a transient node {@linkplain ParkedGroup parks} what no
 * other node has. Only the node's actor uses it.
 */
final class ApplicationGroups {

    private static final Logger LOG = LoggerFactory.getLogger(ReplicaHost.class);

    /** Delay between attempts to start a group, and between looks at one without a leader. */
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private static final Duration SOON = Duration.ofMillis(20);
    private static final Duration ANSWER = Duration.ofSeconds(5);

    /** The application has this long to run a group whose log a transient node has. */
    private static final Duration UNUSED = Duration.ofSeconds(30);

    private static final int LOOKS_UNTIL_TOLD = 20;

    private final ReplicaHost host;
    private final ActorContext<CoordinationActor.Command> context;
    private final GroupLogs logs;
    private final Consumer<CoordinationEvent> publish;
    private final Executor actor;
    private final Executor aside;

    /** The groups that are to run here, started or not. */
    private final Map<String, Replicated<?, ?>> wanted = new TreeMap<>();

    /** The groups that are being started or parked. Each has one such task at a time. */
    private final Set<String> busy = new TreeSet<>();

    /** The groups whose log another thread uses. */
    private final Set<String> open = new TreeSet<>();

    /** The groups for which the store may still get a command that parks them. */
    private final Set<String> unsure = new TreeSet<>();

    /** Groups that could not be started yet, each with the reasons that were logged. */
    private final Set<String> loggedReasons = new TreeSet<>();

    /** Whether the node has taken the last state of its groups, and starts none any more. */
    private boolean ended;

    ApplicationGroups(
            ReplicaHost host,
            ActorContext<CoordinationActor.Command> context,
            GroupLogs logs,
            Consumer<CoordinationEvent> publish) {
        this.host = host;
        this.context = context;
        this.logs = logs;
        this.publish = publish;
        ActorRef<CoordinationActor.Command> self = context.getSelf();
        actor = work -> self.tell(new ReplicaHostCommand.Continue(work));
        aside = context.getSystem().dispatchers().lookup(Aside.WORK);
    }

    List<Replicated<?, ?>> wanted() {
        return List.copyOf(wanted.values());
    }

    boolean isBusy() {
        return !busy.isEmpty();
    }

    boolean hasOpenLogs() {
        return !open.isEmpty();
    }

    /** Starts a replica of a group. */
    void run(Replicated<?, ?> replicated) {
        String name = replicated.name();
        wanted.put(name, replicated);
        if (host.hosted(name) != null || !mayStart()) {
            return;
        }
        if (!busy.add(name)) {
            after(PAUSE, () -> run(replicated));
            return;
        }
        Kv kv = kv();
        long self = host.replicaId();
        GroupBootstrap.decide(kv.client(), name, self)
                .thenCompose(founding -> ParkedGroup.read(kv, name)
                        .thenComposeAsync(this::takeIfParked, actor)
                        .thenComposeAsync(parked -> start(replicated, founding, parked), actor))
                .whenCompleteAsync(
                        (done, failure) -> {
                            busy.remove(name);
                            if (failure != null && mayStart()) {
                                retryLater(replicated, GroupClient.causeOf(failure));
                            }
                        },
                        actor);
    }

    private boolean mayStart() {
        return !ended && host.takesGroups();
    }

    private void retryLater(Replicated<?, ?> replicated, Throwable cause) {
        Object kind = cause instanceof CoordinationException refused ? refused.reason() : String.valueOf(cause);
        if (loggedReasons.add(replicated.name() + " " + kind)) {
            LOG.warn("group not started yet, will retry: group={} reason={}", replicated.name(), String.valueOf(cause));
        }
        after(PAUSE, () -> run(replicated));
    }

    private CompletionStage<ParkedGroup> takeIfParked(ParkedGroup found) {
        if (!found.isParked()) {
            return unsure.contains(found.name())
                    ? found.clear(kv()).thenApply(revision -> found)
                    : CompletableFuture.completedStage(found);
        }
        return found.taker() != host.replicaId() && host.isLocated(found.taker())
                ? CompletableFuture.failedStage(new IllegalStateException("another node takes it from the store"))
                : found.take(kv(), host.replicaId());
    }

    private CompletionStage<Boolean> start(Replicated<?, ?> replicated, GroupBootstrap founding, ParkedGroup parked) {
        String name = replicated.name();
        unsure.remove(name);
        if (!parked.isParked()) {
            return launch(replicated, founding, parked);
        }
        Kv kv = kv();
        long cluster = host.clusterId();
        ReplicaAddress self = host.self(host.replicaId());
        return parked.state(kv)
                .thenComposeAsync(state -> withLog(name, () -> logs.continueFrom(state, cluster, self)), actor)
                .thenCompose(created -> parked.clear(kv))
                .thenComposeAsync(
                        revision -> {
                            LOG.info("group continues from its state in the store: group={}", name);
                            return launch(replicated, founding, null);
                        },
                        actor);
    }

    /** @param parked null if the log was just created from the state in the store */
    private CompletionStage<Boolean> launch(
            Replicated<?, ?> replicated, GroupBootstrap founding, @Nullable ParkedGroup parked) {
        String name = replicated.name();
        long cluster = host.clusterId();
        ReplicaAddress self = host.self(host.replicaId());
        return withLog(name, () -> open(replicated, founding, parked, cluster, self))
                .handle((opened, failure) -> {
                    if (opened == null && host.isRunning()) {
                        publish.accept(new CoordinationEvent.Stopped("group '" + name
                                + "' cannot run on this node: "
                                + GroupClient.causeOf(failure).getMessage()));
                    } else if (opened != null) {
                        onOpened(replicated, founding, opened);
                    }
                    return opened != null;
                });
    }

    /**
     * Uses a log on another thread, and completes in the actor. Opening a log takes many syncs, for
     * which the replicas of this thread cannot wait.
     */
    private <T> CompletionStage<T> withLog(String name, Supplier<T> work) {
        if (!host.isRunning()) {
            return CompletableFuture.failedStage(new IllegalStateException("the replicas of this node stop"));
        }
        if (!open.add(name)) {
            return when(() -> !open.contains(name)).thenCompose(closed -> withLog(name, work));
        }
        return CompletableFuture.supplyAsync(() -> logs.directory().whileOpen(work), aside)
                .whenCompleteAsync((result, failure) -> actor.execute(() -> closed(name)), actor);
    }

    /** Runs after the stage that follows {@link #withLog}, which may hand the log to a replica. */
    private void closed(String name) {
        open.remove(name);
        host.endIfEmpty();
    }

    /** Opens or creates the log of a group; on any thread. */
    private ReplicaHost.Opened open(
            Replicated<?, ?> replicated,
            GroupBootstrap founding,
            @Nullable ParkedGroup parked,
            long cluster,
            ReplicaAddress self) {
        String name = replicated.name();
        try {
            if (parked != null && parked.term() > 0) {
                logs.setAsideIfOutdated(parked);
            }
            boolean begins = parked == null || !logs.exists(name);
            // The first founder has no part in a group that was parked.
            GroupBootstrap first = parked == null || parked.term() > 0 ? new GroupBootstrap(0, true) : founding;
            return new ReplicaHost.Opened(name, replicated, logs.host(name, cluster, self, first), begins);
        } catch (DamagedLogException damaged) {
            String why = setAside(name, String.valueOf(damaged.getMessage()));
            actor.execute(() -> publish.accept(new CoordinationEvent.Waiting(why)));
            SegmentedLog another = logs.makeAnother(name, cluster);
            return new ReplicaHost.Opened(name, replicated, another, true);
        }
    }

    String setAside(String group, String reason) {
        String why = logs.setAside(group, reason);
        LOG.error("log set aside: group={} reason={}", group, why);
        return why;
    }

    private void onOpened(Replicated<?, ?> replicated, GroupBootstrap founding, ReplicaHost.Opened opened) {
        if (!mayStart()) {
            opened.log().close();
            return;
        }
        host.launch(replicated, opened);
        if (founding.founder() == host.replicaId() && !founding.begun()) {
            GroupBootstrap.begun(kv().client(), opened.group(), host.replicaId())
                    .whenComplete((done, failure) -> LOG.debug("group bootstrapped: group={}", opened.group()));
        }
        watch(Objects.requireNonNull(host.hosted(opened.group())), 0);
    }

    /** Starts a replica without a leader anew if its group was parked, and else says why. */
    private void watch(HostedReplica each, int looks) {
        after(PAUSE, () -> {
            if (!mayStart() || !each.equals(host.hosted(each.name))) {
                return;
            }
            if (each.hearsLeader()) {
                watch(each, 0);
                return;
            }
            ParkedGroup.read(kv(), each.name).whenCompleteAsync((found, failure) -> looked(each, looks, found), actor);
        });
    }

    private void looked(HostedReplica each, int looks, @Nullable ParkedGroup found) {
        if (found != null && found.isParked() && mayStart()) {
            stop(each).thenRun(() -> run(Objects.requireNonNull(each.replicated)));
            return;
        }
        if (found != null && looks == LOOKS_UNTIL_TOLD) {
            LOG.error(
                    "the store answers, but this group has no leader: group={} advice=\"call run on the nodes that"
                            + " have its log; if they are gone for good, restore a backup that has the group, or use"
                            + " another name\"",
                    each.name);
        }
        watch(each, found == null ? looks : looks + 1);
    }

    private CompletionStage<Boolean> stop(HostedReplica each) {
        if (each.equals(host.hosted(each.name))) {
            context.stop(each.actor);
        }
        return when(() -> !each.equals(host.hosted(each.name)));
    }

    /** Completes, in the actor, once no group is being started. After that, none is any more. */
    CompletionStage<Boolean> end() {
        ended = true;
        return when(busy::isEmpty);
    }

    /**
     * Returns the states of all groups of which the node has one, in the actor.
     *
     * @param last whether the replicas acknowledge nothing more, and may be stopped
     */
    CompletionStage<List<State>> states(boolean last) {
        Set<String> names = new TreeSet<>(logs.directory().groups());
        names.remove(Coordination.STORE);
        CompletionStage<List<State>> all = CompletableFuture.completedStage(new ArrayList<>());
        for (String name : names) {
            all = all.thenCombine(state(name, last), (states, next) -> {
                states.add(next);
                return states;
            });
        }
        return all.thenApplyAsync(states -> states, actor);
    }

    private CompletionStage<State> state(String name, boolean last) {
        HostedReplica each = host.hosted(name);
        if (each == null) {
            // A start that waits for the store has not opened the log.
            return open.contains(name)
                    ? when(() -> !open.contains(name)).thenCompose(closed -> state(name, last))
                    : read(name);
        }
        boolean seals = last && each.isOnlyVoter();
        CompletableFuture<FrozenGroup> frozen = new CompletableFuture<>();
        each.actor.tell(new RaftActor.Freeze(frozen, seals));
        after(ANSWER, () -> frozen.cancel(false));
        return frozen.thenApply(state -> new State(name, state, seals, true))
                .exceptionallyComposeAsync(
                        notNow -> last
                                ? stop(each).thenCompose(stopped -> read(name))
                                : CompletableFuture.completedStage(State.none(name)),
                        actor);
    }

    private CompletionStage<State> read(String name) {
        return withLog(name, () -> logs.read(name))
                .handleAsync(
                        (state, failure) -> {
                            if (state == null) {
                                LOG.error("a log cannot be read: group={}", name, GroupClient.causeOf(failure));
                            }
                            return state == null ? State.none(name) : state;
                        },
                        actor);
    }

    /** Parks the groups that would end with this node, and then calls {@code then}. */
    void parkAll(Runnable then) {
        end().thenCompose(idle -> states(true))
                .thenCompose(states -> CompletableFuture.allOf(states.stream()
                        .map(each -> park(each).toCompletableFuture())
                        .toArray(CompletableFuture<?>[]::new)))
                .whenCompleteAsync(
                        (done, failure) -> {
                            if (failure != null) {
                                LOG.error("groups may end with this node", failure);
                            }
                            then.run();
                        },
                        actor);
    }

    /** Parks those logs in the directory that the application does not run, so that others can. */
    void parkUnusedLater() {
        for (String name : logs.directory().groups()) {
            if (!name.equals(Coordination.STORE)) {
                parkIfUnused(name);
            }
        }
    }

    private void parkIfUnused(String name) {
        after(UNUSED, () -> {
            if (mayStart() && !wanted.containsKey(name) && busy.add(name)) {
                state(name, false).thenCompose(this::park).thenAccept(isDone -> {
                    busy.remove(name);
                    if (!isDone) {
                        parkIfUnused(name);
                    }
                });
            }
        });
    }

    /** Completes in the actor, with false after a failure. */
    private CompletionStage<Boolean> park(State state) {
        FrozenGroup frozen = state.frozen();
        if (frozen == null || !state.isAlone()) {
            return CompletableFuture.completedStage(true);
        }
        Kv kv = kv().within(ANSWER.multipliedBy(2));
        return ParkedGroup.read(kv, state.group())
                .thenComposeAsync(
                        found -> found.outdates(frozen.term())
                                ? CompletableFuture.completedStage(0L)
                                : park(kv, found, frozen),
                        actor)
                .handleAsync(
                        (revision, failure) -> {
                            if (failure != null) {
                                notParked(state.group(), GroupClient.causeOf(failure));
                            }
                            return failure == null;
                        },
                        actor);
    }

    private CompletionStage<Long> park(Kv kv, ParkedGroup found, FrozenGroup state) {
        unsure.add(state.group());
        return found.write(kv, state).thenCompose(written -> written.park(kv)).whenComplete((revision, failure) -> {
            if (failure == null) {
                LOG.info("group parked in the store, until a node runs it: group={}", state.group());
            } else {
                // If this fails too, the next start of the group deletes the parts.
                found.clear(kv);
            }
        });
    }

    private void notParked(String name, Throwable cause) {
        if (!ended) {
            LOG.warn("group not parked in the store, will retry: group={} reason={}", name, cause.toString());
            return;
        }
        LOG.error(
                "the store has not taken the state of this group, which ends with this node: group={} reason={}",
                name,
                cause.toString());
    }

    private CompletionStage<Boolean> when(BooleanSupplier condition) {
        CompletableFuture<Boolean> holds = new CompletableFuture<>();
        await(condition, holds);
        return holds;
    }

    private void await(BooleanSupplier condition, CompletableFuture<Boolean> holds) {
        if (condition.getAsBoolean()) {
            holds.complete(true);
        } else {
            after(SOON, () -> await(condition, holds));
        }
    }

    private void after(Duration delay, Runnable work) {
        context.scheduleOnce(delay, context.getSelf(), new ReplicaHostCommand.Continue(work));
    }

    private Kv kv() {
        return new Kv(host.calls(Coordination.STORE));
    }
}
