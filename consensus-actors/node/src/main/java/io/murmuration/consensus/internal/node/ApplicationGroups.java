package io.murmuration.consensus.internal.node;

import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.ActorContext;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.CoordinationEvent;
import io.murmuration.consensus.GroupAdmin;
import io.murmuration.consensus.Kv;
import io.murmuration.consensus.Replicated;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.autopilot.AutopilotCore;
import io.murmuration.consensus.autopilot.GroupCalls;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.group.FrozenGroup;
import io.murmuration.consensus.group.Parking;
import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.consensus.internal.node.GroupLogs.State;
import io.murmuration.consensus.log.DamagedLogException;
import io.murmuration.consensus.log.SegmentedLog;
import io.murmuration.consensus.raft.ReplicaSet;
import io.murmuration.consensus.transport.Aside;
import io.murmuration.consensus.wire.GroupId;
import io.murmuration.membership.Surroundings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the groups of applications on a {@link ReplicaHost}, and keeps the state of those that do
 * not run: it is in the node's backups, and a transient node {@linkplain Parking gives} the store
 * the logs that would end with it. Any node gives it a log for which the nodes that run the group
 * wait. Only the node's actor uses it.
 */
final class ApplicationGroups {

    private static final Logger LOG = LoggerFactory.getLogger(ReplicaHost.class);

    /** Delay between attempts to start a group, and between looks at one without a leader. */
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private static final Duration SOON = Duration.ofMillis(20);
    private static final Duration SLOW = Duration.ofSeconds(15);
    private static final Duration ANSWER = Duration.ofSeconds(5);

    /** A group whose leader needs longer to answer only gets a log that it has no use for. */
    private static final Duration LEADER = Duration.ofSeconds(1);

    /** The application has this long to run a group whose log the node has. */
    private static final Duration UNUSED = Duration.ofSeconds(30);

    private static final int LOOKS_UNTIL_GIVEN = 5;
    private static final int LOOKS_UNTIL_CALLED = 10;
    private static final int LOOKS_UNTIL_TOLD = 20;
    private static final int LOOKS_UNTIL_TIDIED = 60;

    private final ReplicaHost host;
    private final ActorContext<CoordinationActor.Command> context;
    private final GroupLogs logs;
    private final Executor actor;
    private final Executor aside;
    final LogHandover handover;
    final LeftOffers left;

    /** The groups that are to run here, started or not. */
    private final Map<String, Replicated<?, ?>> wanted = new TreeMap<>();

    /** The groups that are being started or parked. Each has one such task at a time. */
    private final Set<String> busy = new TreeSet<>();

    /** The groups whose log another thread uses. */
    private final Set<String> open = new TreeSet<>();

    /** The groups whose log was set aside or unreadable, and that have had no leader since. */
    private final Set<String> rejoining = new TreeSet<>();

    /** By the ids of the logs of an earlier process: whether another node has called for one. */
    private final Map<Long, Boolean> called = new TreeMap<>();

    /** Groups that could not be started yet, each with the reasons that were logged. */
    private final Set<String> loggedReasons = new TreeSet<>();

    /** Whether the node has taken the last state of its groups, and starts none any more. */
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();

    private final Set<String> collected = new TreeSet<>();
    private boolean isCollecting;
    private List<String> leavers = List.of();

    /** The groups for which {@link #parkIfUnused} has been begun, and has not succeeded. */
    private final Set<String> unused = new TreeSet<>();

    /** Whether it gives those states, each of which it keeps until that is done. */
    private boolean isLast;

    /** Whether another node copies the logs, to build the next cluster. */
    private boolean isPaused;

    private long pausedNanos;

    private volatile int replicasOfLoneGroup;
    private Duration untilUnused = UNUSED;

    /** Unused logs are given one after the other, as each takes heap here and in the store. */
    private CompletionStage<?> lastUnused = CompletableFuture.completedStage(true);

    /** The directory takes one use at a time. Those that wait for a hanging disk hold no thread. */
    private CompletableFuture<?> lastUse = CompletableFuture.completedFuture(true);

    /** Why the store has last refused a log, since a decommission has begun. */
    private @Nullable CoordinationException refusal;

    ApplicationGroups(ReplicaHost host, ActorContext<CoordinationActor.Command> context, GroupLogs logs) {
        this.host = host;
        this.context = context;
        this.logs = logs;
        ActorRef<CoordinationActor.Command> self = context.getSelf();
        actor = work -> self.tell(new ReplicaHostCommand.Continue(work));
        aside = context.getSystem().dispatchers().lookup(Aside.WORK);
        handover = new LogHandover(host, this, logs, actor, aside);
        left = new LeftOffers(host, this, actor, aside);
    }

    List<Replicated<?, ?>> wanted() {
        return List.copyOf(wanted.values());
    }

    /** See {@link AutopilotCore.Node#replicasOfLoneGroup}; on any thread. */
    int replicasOfLoneGroup() {
        return replicasOfLoneGroup;
    }

    void reconfigured() {
        replicasOfLoneGroup = host.groupsOfApplications().stream()
                .filter(each -> each.isOnlyVoter() || each.configuration.isJoint())
                .mapToInt(each -> each.addresses.size())
                .max()
                .orElse(0);
    }

    /** Returns whether a group that it runs is not known to do without this node. */
    boolean needsThisNode(int voters) {
        return wanted.keySet().stream().anyMatch(name -> {
            HostedReplica each = host.hosted(name);
            return each == null
                    || !each.hearsLeader()
                    || each.configuration.isVoter(each.replica)
                    || each.addresses.size() <= voters;
        });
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
        if (host.hosted(name) != null || !mayStart() || isPaused) {
            return;
        }
        if (host.isDecommissioning()) {
            // It would take a parked group with it. A decommission that fails lets it start.
            retryLater(replicated, new IllegalStateException("this node is decommissioned"));
            return;
        }
        if (!busy.add(name)) {
            after(PAUSE, () -> run(replicated));
            return;
        }
        handover.withdraw(name);
        handover.settle(name)
                .thenCompose(settled -> join(replicated))
                .thenComposeAsync(
                        hasJoined -> hasJoined ? CompletableFuture.completedStage(true) : start(replicated), actor)
                .whenCompleteAsync(
                        (done, failure) -> {
                            busy.remove(name);
                            if (failure != null && mayStart()) {
                                retryLater(replicated, GroupClient.causeOf(failure));
                            }
                        },
                        actor);
    }

    /**
     * Starts an empty replica of a group that others run, and returns whether that was the case.
     * This needs no session, so a transient node can take the group over while the store pauses.
     */
    private CompletionStage<Boolean> join(Replicated<?, ?> replicated) {
        String name = replicated.name();
        long self = host.replicaId();
        return withLog(name, () -> logs.directory().groups().contains(name))
                .thenComposeAsync(
                        hasLog -> hasLog
                                ? CompletableFuture.completedStage(false)
                                : GroupBootstrap.isBegunByOther(kv().client(), name, self),
                        actor)
                .thenComposeAsync(
                        isNew -> isNew ? joinUnlessParked(replicated) : CompletableFuture.completedStage(false), actor);
    }

    private CompletionStage<Boolean> joinUnlessParked(Replicated<?, ?> replicated) {
        return left.takeBack(replicated.name(), 0)
                .thenComposeAsync(
                        found -> found.parking().isParked()
                                ? CompletableFuture.completedStage(false)
                                : launch(replicated, GroupBootstrap.JOINS, found.parking())
                                        .thenApply(runs -> true),
                        actor);
    }

    boolean mayStart() {
        return !ended.isDone() && host.takesGroups();
    }

    private void retryLater(Replicated<?, ?> replicated, Throwable cause) {
        Object kind = cause instanceof CoordinationException refused ? refused.reason() : String.valueOf(cause);
        if (isNews(replicated.name() + " " + kind)) {
            LOG.warn("group not started yet, will retry: group={} reason={}", replicated.name(), String.valueOf(cause));
        }
        after(PAUSE, () -> run(replicated));
    }

    /** Returns whether a reason is to be logged, which it is once. */
    boolean isNews(String reason) {
        return loggedReasons.add(reason);
    }

    CompletionStage<ParkedGroup> inStore(String name) {
        return ParkedGroup.read(kv(), name, host.clusterId());
    }

    /** Begins with a command, so no group serves before a new cluster takes commands. */
    private CompletionStage<Boolean> start(Replicated<?, ?> replicated) {
        String name = replicated.name();
        return GroupBootstrap.decide(kv().client(), name, host.replicaId())
                .thenComposeAsync(
                        founding -> withLog(name, () -> logs.replicaOf(name))
                                .handle((replica, failure) -> replica == null
                                        ? CompletableFuture.completedStage(
                                                notOpened(replicated, GroupClient.causeOf(failure)))
                                        : left.takeBack(name, replica)
                                                .thenComposeAsync(found -> start(replicated, founding, found), actor))
                                .thenCompose(runs -> runs),
                        actor);
    }

    private CompletionStage<Boolean> start(Replicated<?, ?> replicated, GroupBootstrap founding, ParkedGroup found) {
        CompletionStage<ParkedGroup> settled = CompletableFuture.completedStage(found);
        if (found.parking().isParked()) {
            settled = take(found);
        } else if (found.revision() != 0) {
            settled = takeBack(found);
        }
        return settled.thenComposeAsync(now -> launch(replicated, founding, now.parking()), actor);
    }

    /** A command that gives the log may be under way, also of an earlier process. It fails now. */
    private CompletionStage<ParkedGroup> takeBack(ParkedGroup found) {
        Kv kv = kv();
        return withLog(found.name(), () -> logs.replicaOf(found.name()))
                .thenCompose(replica -> replica != 0
                        ? found.set(kv, found.parking().without(replica))
                        : CompletableFuture.completedStage(found));
    }

    private CompletionStage<ParkedGroup> take(ParkedGroup found) {
        Kv kv = kv();
        long cluster = host.clusterId();
        ReplicaAddress self = host.self(host.replicaId());
        return found.state(kv, () -> !ended.isDone())
                .thenComposeAsync(state -> withLog(found.name(), () -> logs.continueFrom(state, cluster, self)), actor)
                .thenCompose(replica -> found.set(kv, found.parking().takenBy(replica)))
                .thenComposeAsync(
                        taken -> left.takeBack(found.name(), taken.parking().founder()), actor)
                .thenApply(taken -> {
                    LOG.info("group continues from its state in the store: group={}", found.name());
                    return taken;
                });
    }

    private CompletionStage<Boolean> launch(Replicated<?, ?> replicated, GroupBootstrap founding, Parking parking) {
        String name = replicated.name();
        long cluster = host.clusterId();
        ReplicaAddress self = host.self(host.replicaId());
        return withLog(name, () -> open(replicated, founding, parking, cluster, self))
                .handle((opened, failure) -> {
                    if (opened == null) {
                        return notOpened(replicated, GroupClient.causeOf(failure));
                    }
                    onOpened(replicated, founding, opened, parking.term());
                    return true;
                });
    }

    private boolean notOpened(Replicated<?, ?> replicated, Throwable cause) {
        if (host.isRunning() && GroupLogs.isReadError(cause)) {
            awaitDisk(replicated, cause);
        } else if (host.isRunning() && GroupLogs.isStillRead(cause)) {
            awaitDisk(replicated, new IllegalStateException("an earlier read has not ended"));
        } else if (host.isRunning()) {
            host.news.publish(new CoordinationEvent.Stopped(
                    "group '" + replicated.name() + "' cannot run on this node: " + cause.getMessage()));
        }
        return false;
    }

    private void awaitDisk(Replicated<?, ?> replicated, Throwable cause) {
        rejoining.add(replicated.name());
        host.news.groupWaits("group '" + replicated.name() + "' waits for its disk: " + cause.getMessage());
        retryLater(replicated, cause);
    }

    /**
     * Uses a log on another thread, and completes in the actor. Opening a log takes many syncs, for
     * which the replicas of this thread cannot wait.
     */
    <T> CompletionStage<T> withLog(String name, Supplier<T> work) {
        if (!host.isRunning()) {
            return CompletableFuture.failedStage(new IllegalStateException("the replicas of this node stop"));
        }
        if (!open.add(name)) {
            return when(() -> !open.contains(name)).thenCompose(closed -> withLog(name, work));
        }
        CompletableFuture<T> use =
                lastUse.thenApplyAsync(before -> logs.directory().whileOpen(work), aside);
        CompletableFuture<Boolean> done = use.handle((result, failure) -> true);
        lastUse = done;
        after(SLOW, () -> {
            if (!done.isDone()) {
                LOG.warn("a group waits for the disk of this node: group={} waited={} s", name, SLOW.toSeconds());
            }
        });
        return use.whenCompleteAsync((result, failure) -> actor.execute(() -> closed(name)), actor);
    }

    /** Runs after the stage that follows {@link #withLog}, which may hand the log to a replica. */
    private void closed(String name) {
        open.remove(name);
        host.endIfEmpty();
    }

    /** Opens or creates the log of a group; on any thread. */
    private ReplicaHost.Opened open(
            Replicated<?, ?> replicated, GroupBootstrap founding, Parking parking, long cluster, ReplicaAddress self) {
        String name = replicated.name();
        try {
            boolean hasParking = parking.term() > 0 || parking.parts() > 0;
            if (logs.isReplaced(name, parking)) {
                logs.directory().setGroupAside(name);
            }
            boolean begins = !logs.exists(name);
            // The first founder has no special part in a group of which the store has had a log.
            GroupBootstrap first = hasParking ? GroupBootstrap.JOINS : founding;
            return new ReplicaHost.Opened(name, replicated, logs.host(name, cluster, self, first), begins);
        } catch (DamagedLogException damaged) {
            setAside(name, String.valueOf(damaged.getMessage()));
            SegmentedLog another = logs.makeAnother(name, cluster);
            return new ReplicaHost.Opened(name, replicated, another, true);
        }
    }

    /** Sets a log aside, and says so until the next replica has a leader; on any thread. */
    void setAside(String group, String reason) {
        String why = logs.setAside(group, reason);
        LOG.error("log set aside: group={} reason={}", group, why);
        actor.execute(() -> {
            rejoining.add(group);
            host.news.groupWaits(why);
        });
    }

    private void onOpened(Replicated<?, ?> replicated, GroupBootstrap founding, ReplicaHost.Opened opened, long term) {
        if (!mayStart() || isPaused) {
            opened.log().close();
            return;
        }
        host.launch(replicated, opened);
        if (founding.founder() == host.replicaId() && !founding.begun()) {
            GroupBootstrap.begun(kv().client(), opened.group(), host.replicaId())
                    .whenComplete((done, failure) -> LOG.debug("group bootstrapped: group={}", opened.group()));
        }
        HostedReplica started = Objects.requireNonNull(host.hosted(opened.group()));
        left.started(started);
        watch(started, term, 0);
    }

    /**
     * Looks at a replica every second.
     *
     * @param term of {@link Parking} when the replica started
     * @param looks for which it has had no leader; negative for those with one
     */
    private void watch(HostedReplica each, long term, int looks) {
        after(PAUSE, () -> {
            if (!mayStart() || each.isDraining || !each.equals(host.hosted(each.name))) {
                return;
            }
            if (FullVoter.givesWay(host, each) && !busy.contains(each.name)) {
                LOG.warn(
                        "group is given to the other nodes, as the disk of its only voter is full: group={}",
                        each.name);
                rejoining.add(each.name);
                new FullVoter(host, this, logs, actor, each).giveWay();
                return;
            }
            boolean tidies = looks >= 0 && each.hearsLeader();
            if (tidies || looks % LOOKS_UNTIL_GIVEN == 0) {
                left.register(each, looks >= 0);
            }
            if (!each.hearsLeader()) {
                host.search(each, actor);
                inStore(each.name)
                        .whenCompleteAsync(
                                (found, failure) -> leaderless(each, term, Math.max(0, looks), found), actor);
                return;
            }
            if (rejoining.remove(each.name) && rejoining.isEmpty()) {
                host.news.groupWaits("");
            }
            if (tidies) {
                ReplicaSet voters = each.configuration.voters();
                inStore(each.name).thenAcceptAsync(found -> tidy(found, voters), actor);
            }
            watch(each, term, (Math.min(0, looks) - 1) % LOOKS_UNTIL_TIDIED);
        });
    }

    /** Frees the room of the logs that a group with a leader has no use for. */
    private void tidy(ParkedGroup found, ReplicaSet voters) {
        Kv kv = kv();
        Parking parking = found.parking();
        boolean hasLogs = parking.parts() > 0 || !parking.offers().isEmpty();
        if (hasLogs && !parking.isParked() && Arrays.stream(voters.toArray()).noneMatch(parking::isStopped)) {
            found.set(kv, parking.withoutLogs()).thenCompose(next -> next.tidy(kv));
        } else if (found.revision() != 0) {
            found.tidy(kv);
        }
    }

    /** @param found null if the store does not answer either */
    private void leaderless(HostedReplica each, long term, int looks, @Nullable ParkedGroup found) {
        if (found == null || !mayStart()) {
            watch(each, term, looks);
            return;
        }
        Parking parking = found.parking();
        boolean isAwaited = !(parking.given().isEmpty() && parking.offers().isEmpty())
                && (parking.hasVoter(each.replica) || each.configuration.isVoter(each.replica));
        if (parking.isParked() || parking.term() != term) {
            restart(each);
        } else if (!parking.electable().isEmpty() && looks % LOOKS_UNTIL_GIVEN == 1 && busy.add(each.name)) {
            handover.take(found, () -> mayTake() && !each.hearsLeader()).thenAccept(hasCopy -> {
                busy.remove(each.name);
                if (hasCopy) {
                    restart(each);
                } else {
                    watch(each, term, looks + 1);
                }
            });
        } else if (isAwaited && looks >= LOOKS_UNTIL_GIVEN && !busy.contains(each.name)) {
            stopAndGive(each, bytes -> {}).thenRun(() -> restartWhenParked(each, LOOKS_UNTIL_GIVEN * 2));
        } else {
            if (looks % LOOKS_UNTIL_GIVEN == LOOKS_UNTIL_GIVEN - 1) {
                left.relay(each.name, host.clusterId());
            }
            if (looks % LOOKS_UNTIL_CALLED == LOOKS_UNTIL_CALLED - 1) {
                host.callForLogs(each);
            }
            if (looks == LOOKS_UNTIL_TOLD) {
                LOG.error(
                        "the store answers, but this group has no leader: group={} advice=\"call run on the nodes that"
                                + " have its log; if most of its voters are gone for good, restore a backup that has"
                                + " the group, or use another name\"",
                        each.name);
            }
            watch(each, term, looks + 1);
        }
    }

    /** Tries once, and completes in the actor with whether the log is no longer needed. */
    CompletionStage<Boolean> stopAndGive(HostedReplica each, LongConsumer size) {
        if (!busy.add(each.name)) {
            return CompletableFuture.completedStage(false);
        }
        return left.note(each.name, () -> stop(each).thenCompose(stopped -> read(each.name, null)))
                .thenCompose(state -> {
                    size.accept(state.parts().bytes());
                    return using(state, give(state)).thenApply(isDone -> isDone && state.frozen() != null);
                })
                .whenComplete((isDone, failure) -> busy.remove(each.name));
    }

    private boolean mayTake() {
        return mayStart() && !isPaused && !host.isDecommissioning();
    }

    private void restart(HostedReplica each) {
        stop(each).thenRun(() -> run(Objects.requireNonNull(each.replicated)));
    }

    /** The start takes the log back, so other voters first get the time to give theirs. */
    private void restartWhenParked(HostedReplica each, int looks) {
        inStore(each.name)
                .whenCompleteAsync(
                        (found, failure) -> {
                            boolean isAwaiting = found != null
                                    && found.parking().isStopped(each.replica)
                                    && !found.parking().isParked();
                            if (found != null
                                    && !found.parking().electable().isEmpty()
                                    && host.hosted(each.name) == null
                                    && busy.add(each.name)) {
                                handover.take(found, this::mayTake).thenRun(() -> {
                                    busy.remove(each.name);
                                    restart(each);
                                });
                            } else if (isAwaiting && looks > 0) {
                                after(PAUSE, () -> restartWhenParked(each, looks - 1));
                            } else {
                                run(Objects.requireNonNull(each.replicated));
                            }
                        },
                        actor);
    }

    private CompletionStage<Boolean> stop(HostedReplica each) {
        if (each.equals(host.hosted(each.name))) {
            each.drain();
        }
        return when(() -> !each.equals(host.hosted(each.name)));
    }

    /** Stops the groups until {@link #resume}. */
    void pause() {
        pausedNanos = isPaused ? pausedNanos : nowNanos();
        isPaused = true;
        for (HostedReplica each : host.groupsOfApplications()) {
            if (!each.isDraining) {
                LOG.info("group pauses, as another node builds the next cluster: group={}", each.name);
                restart(each);
            }
        }
    }

    /** A log that hangs must not keep the others from being read. */
    boolean isPausing() {
        boolean isEarly = nowNanos() - pausedNanos < ANSWER.toNanos();
        return isPaused
                && (hasOpenLogs() || (isEarly && !host.groupsOfApplications().isEmpty()));
    }

    void resume() {
        if (isPausing()) {
            after(SOON, this::resume);
        } else if (isPaused) {
            isPaused = false;
            wanted().forEach(this::run);
        }
    }

    /**
     * Takes the offered logs that would end with their transient nodes. The leader of the store
     * does so while those nodes leave, and the last voter as it stops, for its final backup.
     */
    void collectOffers() {
        HostedReplica store = host.hosted(Coordination.STORE);
        if (isCollecting || store == null || !mayStart()) {
            return;
        }
        isCollecting = true;
        CompletionStage<?> all = !(host.leaving ? store.isOnlyVoter() : store.isReadyLeader())
                ? CompletableFuture.completedStage(true)
                : GroupBootstrap.founded(kv())
                        .thenAccept(
                                names -> names.forEach(name -> inStore(name).thenAcceptAsync(this::collect, actor)));
        all.whenCompleteAsync(
                (done, failure) -> after(PAUSE, () -> {
                    isCollecting = false;
                    if (host.leaving || !leavers.isEmpty()) {
                        collectOffers();
                    }
                }),
                actor);
    }

    /** The nodes at these endpoints have left the store, and stop once their groups are safe. */
    void leavers(List<String> endpoints) {
        leavers = endpoints;
        if (!endpoints.isEmpty()) {
            collectOffers();
        }
    }

    /** A node that stops tries once, as its final backup waits meanwhile. */
    private void collect(ParkedGroup found) {
        String name = found.name();
        String own = host.self(host.replicaId()).endpoint();
        List<Parking.Offer> electable = found.parking().electable();
        boolean isEnding = found.parking().offers().stream()
                .anyMatch(each -> host.leaving ? !each.endpoint().equals(own) : leavers.contains(each.endpoint()));
        if (isEnding
                && !electable.isEmpty()
                && mayTake()
                && !wanted.containsKey(name)
                && !busy.contains(name)
                && (!host.leaving
                        || collected.addAll(
                                electable.stream().map(each -> name + each).toList()))) {
            busy.add(name);
            handover.settle(name)
                    .thenCompose(hasTaken -> handover.take(found, () -> !hasTaken && mayTake()))
                    .thenCompose(hasCopy -> handover.settle(name))
                    .whenCompleteAsync(
                            (done, failure) -> {
                                busy.remove(name);
                                if (host.isRunning() && withLogs().contains(name)) {
                                    watchUnused(name, PAUSE);
                                }
                            },
                            actor);
        }
    }

    /** Completes, in the actor, once no group is being started. After that, none is any more. */
    CompletionStage<Boolean> end() {
        ended.complete(true);
        return when(busy::isEmpty);
    }

    /**
     * Returns the states of all groups of which the node has one, in the actor.
     *
     * @param last whether the replicas acknowledge nothing more, and may be stopped
     */
    CompletionStage<List<State>> states(boolean last) {
        CompletionStage<List<State>> all = CompletableFuture.completedStage(new ArrayList<>());
        // Nothing says when a backup is done with, so only the last one may keep files.
        AtomicLong room = last ? null : new AtomicLong(Runtime.getRuntime().maxMemory() / 4);
        for (String name : withLogs()) {
            all = all.thenCombine(last ? lastState(name) : state(name, false, room), (states, next) -> {
                states.add(next);
                return states;
            });
        }
        return all.thenApplyAsync(states -> states, actor);
    }

    Set<String> withLogs() {
        Set<String> names = new TreeSet<>(logs.directory().groups());
        names.addAll(logs.directory().copies());
        names.remove(Coordination.STORE);
        host.groupsOfApplications().forEach(each -> names.add(each.name)); // Their files may be gone.
        return names;
    }

    private CompletionStage<State> state(String name, boolean last, @Nullable AtomicLong room) {
        HostedReplica each = host.hosted(name);
        if (each == null) {
            // A start that waits for the store has not opened the log.
            return open.contains(name)
                    ? when(() -> !open.contains(name)).thenCompose(closed -> state(name, last, room))
                    : read(name, room);
        }
        boolean isAlone = each.isOnlyVoter() && each.isReadyLeader();
        // Such a replica has all in its heap, and need not wait for a disk that is full or hangs.
        if (last && each.hasFailed && !(isAlone && each.diskFull)) {
            return state(name, false, room)
                    .thenComposeAsync(
                            inHeap -> stop(each)
                                    .thenCompose(stopped -> read(name, room))
                                    .thenApply(inHeap::orAtLeast),
                            actor);
        }
        if (last && !isAlone) {
            // Its state machine may lag behind its log, as after a restart.
            return stop(each).thenCompose(stopped -> read(name, room));
        }
        CompletableFuture<FrozenGroup> frozen = new CompletableFuture<>();
        each.actor.tell(new RaftActor.Freeze(frozen, last, true));
        after(ANSWER, () -> frozen.cancel(false));
        List<ReplicaSet> voters = List.of(each.configuration.voters());
        // If the application gives no snapshot, that shows only when the content is read.
        return frozen.thenApply(state ->
                        State.of(state, null, new Parking.Log(each.replica, state.term(), state.index(), voters), last))
                .exceptionallyComposeAsync(
                        notNow -> last
                                ? stop(each).thenCompose(stopped -> read(name, room))
                                : CompletableFuture.completedStage(State.none(name)),
                        actor);
    }

    private CompletionStage<State> read(String name, @Nullable AtomicLong room) {
        // A node that ends deletes its logs, but not those that it has set aside.
        boolean ends = ended.isDone();
        return withLog(name, () -> ends ? logs.readOrSetAside(name) : logs.read(name, room))
                .handleAsync(
                        (state, failure) -> {
                            if (state == null && host.isRunning()) {
                                LOG.error("a log cannot be read: group={}", name, GroupClient.causeOf(failure));
                            }
                            return state == null ? State.none(name) : state;
                        },
                        actor);
    }

    /** Stops the replica of a group, and completes in the actor with all that it has. */
    private CompletionStage<State> lastState(String name) {
        return left.note(name, () -> state(name, true, null));
    }

    /**
     * Gives the store the logs that would end with this node, and then calls {@code then}. It tries
     * for as long as the node runs.
     *
     * @param relieved the groups that have removed the replica of this node
     */
    void parkAll(Set<String> relieved, Runnable then) {
        ended.complete(true);
        when(() -> busy.stream().allMatch(handover::isGiving))
                .thenCompose(idle -> CompletableFuture.allOf(withLogs().stream()
                        .filter(name -> !relieved.contains(name))
                        .map(name -> handover.owes(name, giveLast(name)))
                        .toArray(CompletableFuture<?>[]::new)))
                .whenCompleteAsync(
                        (done, failure) -> {
                            if (failure == null) {
                                then.run();
                            } else {
                                LOG.error("groups may end with the files of this node", failure);
                            }
                        },
                        actor);
    }

    /** Returns whether {@link #parkAll} has taken the states, so that the replicas may stop. */
    boolean givesLastLogs() {
        return isLast;
    }

    private CompletionStage<Boolean> giveLast(String name) {
        isLast |= handover.isGiving(name);
        return handover.giveLast(name, () -> needed(name).thenCompose(state -> using(state, giveUntilDone(state))));
    }

    private CompletionStage<Boolean> giveUntilDone(State state) {
        isLast = true;
        handover.gives(state);
        return give(state).thenCompose(isDone -> {
            CompletableFuture<Boolean> later = new CompletableFuture<>();
            if (!isDone && host.isRunning()) {
                // Nodes that keep each other out of a small store try again at different times.
                Duration pause = PAUSE.plusMillis(Math.floorMod(state.log().replica(), 2 * PAUSE.toMillis()));
                after(pause, () -> giveUntilDone(state).thenAccept(later::complete));
            }
            return isDone ? CompletableFuture.completedStage(true) : later;
        });
    }

    /** Gives the store the logs that the application does not run, so that other nodes can. */
    void parkUnusedLater() {
        withLogs().forEach(name -> watchUnused(name, untilUnused));
    }

    private void watchUnused(String name, Duration delay) {
        if (unused.add(name)) {
            left.inherit(name);
            parkIfUnused(name, delay);
        }
    }

    /** The application has had its time in an earlier cluster. This node may have the only logs. */
    void expectNoMore() {
        untilUnused = PAUSE;
    }

    /** Another node runs a group that this one does not, and may need its log. */
    void isCalled(long group) {
        called.replace(group, true);
    }

    /**
     * The groups that do not run here, and still count on this node.
     *
     * @param kept those whose logs are unreadable, or refused by the store
     * @param led this node's replicas in those with a leader, which need no log but count its vote
     * @param advice what to do about the kept ones
     */
    record Idle(List<String> kept, Map<String, Long> led, String advice) {}

    /** Gives those logs now, and completes in the actor. It tries again for that long. */
    CompletionStage<Idle> parkIdle(Duration patience) {
        long untilNanos = nowNanos() + patience.toNanos();
        return when(busy::isEmpty).thenCompose(none -> {
            List<String> idle = withLogs().stream()
                    .filter(name -> host.hosted(name) == null)
                    .toList();
            busy.addAll(idle);
            refusal = null;
            List<String> kept = new ArrayList<>(idle);
            Map<String, Long> led = new TreeMap<>();
            List<String> readErrors = new ArrayList<>();
            CompletionStage<?> all = CompletableFuture.completedStage(true);
            for (String name : idle) {
                // Each group without a leader takes a second to show that.
                CompletionStage<Boolean> asked = isLed(name);
                all = all.thenCombineAsync(asked, (before, isLed) -> isLed, actor)
                        .thenCompose(isLed -> isLed
                                ? withLog(name, () -> logs.replicaOf(name))
                                        .thenAccept(id -> led.put(name, id))
                                        .thenApply(noted -> true)
                                : withLog(name, () -> logs.readUnlessDamaged(name))
                                        .thenCompose(state -> using(state, give(state, untilNanos))))
                        .handleAsync(
                                (isDone, failure) -> failure != null
                                        ? readErrors.add(String.valueOf(
                                                GroupClient.causeOf(failure).getMessage()))
                                        : isDone && kept.remove(name),
                                actor);
            }
            return all.thenApply(last -> {
                idle.forEach(busy::remove);
                if (!readErrors.isEmpty()) {
                    return new Idle(
                            kept,
                            led,
                            readErrors.get(0)
                                    + ". Repair that, or stop the node and use `raft remove` to give them up");
                }
                CoordinationException why = refusal;
                return new Idle(
                        kept,
                        led,
                        why == null || why.reason() == Reason.QUOTA
                                ? "make room in the store, or run the groups on that node or another"
                                : String.valueOf(why.getMessage()));
            });
        });
    }

    private void parkIfUnused(String name, Duration delay) {
        Duration next = Duration.ofMillis(Math.min(2 * delay.toMillis(), UNUSED.toMillis()));
        called.put(GroupId.of(name), false);
        after(delay, () -> {
            if (!mayStart() || wanted.containsKey(name)) {
                return;
            }
            // A node with a volume uses room in the store only if another node runs the group.
            boolean isNeeded = host.isTransient() || called.getOrDefault(GroupId.of(name), false);
            if (!isNeeded || !busy.add(name)) {
                parkIfUnused(name, next);
            } else {
                lastUnused = lastUnused
                        .thenApply(before -> true)
                        .applyToEither(ended, first -> true)
                        .thenCombineAsync(isLed(name), (before, isLed) -> isLed, actor)
                        .thenCompose(isLed -> isLed || !mayStart() || wanted.containsKey(name)
                                ? CompletableFuture.completedStage(State.none(name))
                                : lastState(name))
                        .thenCompose(state ->
                                using(state, give(state)).thenApply(isDone -> isDone && state.frozen() != null))
                        .exceptionallyComposeAsync(failure -> notGiven(name, GroupClient.causeOf(failure)), actor)
                        .thenAccept(isDone -> {
                            busy.remove(name);
                            if (isDone) {
                                unused.remove(name);
                            } else {
                                parkIfUnused(name, next);
                            }
                        });
            }
        });
    }

    /** Returns the last state, but none of a log without which its group has a leader. */
    private CompletionStage<State> needed(String name) {
        if (host.hosted(name) != null) {
            return lastState(name);
        }
        return isLed(name)
                .thenCompose(isLed -> isLed ? CompletableFuture.completedStage(State.none(name)) : lastState(name));
    }

    /** Asks about a group that does not run here. The node may have taken it, and not know yet. */
    private CompletionStage<Boolean> isLed(String name) {
        return handover.settle(name)
                .thenCompose(settled -> new GroupAdmin(host.calls(name).within(LEADER))
                        .status(GroupCalls.LEADER)
                        .handleAsync((status, failure) -> status != null && status.quorum(), actor));
    }

    /** Frees the copy of a log once it is given, or that has failed. */
    private static CompletionStage<Boolean> using(State state, CompletionStage<Boolean> giving) {
        return giving.whenComplete((isDone, failure) -> state.parts().clear());
    }

    /** Completes in the actor, with false after a failure. */
    private CompletionStage<Boolean> give(State state) {
        return state.log().replica() == 0
                ? CompletableFuture.completedStage(true)
                : handover.give(state, cause -> offerInstead(state, cause));
    }

    /** The log still ends with this node, so that goes on trying to give it. */
    private CompletionStage<Boolean> offerInstead(State state, Throwable cause) {
        boolean isFull = cause instanceof CoordinationException refused && refused.reason() == Reason.QUOTA;
        return notGiven(state.group(), cause)
                .thenComposeAsync(
                        tidied -> isFull
                                ? handover.offer(state, isLast).handle((offered, failure) -> false)
                                : CompletableFuture.completedStage(false),
                        actor);
    }

    /** Other voters may give their logs at the same moment, and one of them wins each time. */
    private CompletionStage<Boolean> give(State state, long untilNanos) {
        if (refusal != null && nowNanos() - untilNanos >= 0) {
            return CompletableFuture.completedStage(state.log().replica() == 0);
        }
        return give(state).thenCompose(isDone -> {
            CoordinationException why = refusal;
            boolean isFull = why != null && why.reason() == Reason.QUOTA;
            if (isDone || isFull || nowNanos() - untilNanos >= 0) {
                return CompletableFuture.completedStage(isDone);
            }
            CompletableFuture<Boolean> paused = new CompletableFuture<>();
            after(SOON, () -> paused.complete(true));
            return paused.thenCompose(later -> give(state, untilNanos));
        });
    }

    long nowNanos() {
        return Surroundings.of(context.getSystem()).nowNanos();
    }

    private CompletionStage<Boolean> notGiven(String name, Throwable cause) {
        if (!(cause instanceof CoordinationException refused)) {
            LOG.info("log not given to the store yet, will retry: group={} reason={}", name, cause.toString());
            return CompletableFuture.completedStage(false);
        }
        refusal = refused;
        if (isNews(name + " given " + refused.reason())) {
            LOG.error(
                    "the store has not taken the log of this group, so the group depends on the files of this node"
                            + " until another runs it: group={} reason={}",
                    name,
                    refused.getMessage());
        }
        Kv kv = kv();
        return refused.reason() == Reason.QUOTA
                ? inStore(name).thenCompose(found -> found.tidy(kv)).handle((tidied, failure) -> false)
                : CompletableFuture.completedStage(false);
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

    void after(Duration delay, Runnable work) {
        context.scheduleOnce(delay, context.getSelf(), new ReplicaHostCommand.Continue(work));
    }

    Kv kv() {
        return new Kv(host.calls(Coordination.STORE));
    }
}
