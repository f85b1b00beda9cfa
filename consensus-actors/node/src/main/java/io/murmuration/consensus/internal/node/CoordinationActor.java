package io.murmuration.consensus.internal.node;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.CoordinationEvent;
import io.murmuration.consensus.CoordinationEvent.Joined;
import io.murmuration.consensus.CoordinationSettings;
import io.murmuration.consensus.Premises;
import io.murmuration.consensus.Replicated;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.autopilot.HandoverCore;
import io.murmuration.consensus.bootstrap.ArbiterMark;
import io.murmuration.consensus.bootstrap.ClusterBootstrap.DiscoveredNode;
import io.murmuration.consensus.bootstrap.Fleet;
import io.murmuration.consensus.bootstrap.FoundingMessage;
import io.murmuration.consensus.bootstrap.Part;
import io.murmuration.consensus.bootstrap.Standing;
import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.internal.arbiter.Arbiter;
import io.murmuration.consensus.internal.arbiter.Arbiters;
import io.murmuration.consensus.internal.backup.LatestBackup;
import io.murmuration.consensus.internal.backup.ReadLogs;
import io.murmuration.consensus.internal.client.ClientActor;
import io.murmuration.consensus.internal.client.Timing;
import io.murmuration.consensus.internal.recovery.NodeRecovery;
import io.murmuration.consensus.life.GoneVoters.Help;
import io.murmuration.consensus.life.NodeLife;
import io.murmuration.consensus.log.FileErrors;
import io.murmuration.consensus.log.LogException;
import io.murmuration.consensus.log.LogSettings;
import io.murmuration.consensus.log.NodeDirectory;
import io.murmuration.consensus.machine.QuietTimes;
import io.murmuration.consensus.session.SessionOwner;
import io.murmuration.consensus.transport.Aside;
import io.murmuration.consensus.transport.Transport;
import io.murmuration.membership.Membership;
import io.murmuration.membership.MembershipSubscription;
import io.murmuration.membership.MembershipUpdate;
import io.murmuration.membership.Surroundings;
import io.murmuration.membership.member.MembershipEvent;
import io.murmuration.membership.member.MembershipView;
import io.murmuration.membership.member.NodeId;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs consensus on one node from start to shutdown. It opens directory and transport, and passes
 * messages and members on: to a {@link NodeLife}, or to a {@link ClientNode}. Contains no protocol
 * rules.
 *
 * <p>Runs on the thread that serves the sockets of replicas.
 */
public final class CoordinationActor extends AbstractBehavior<CoordinationActor.Command> implements NodeRecovery.Node {

    public sealed interface Command
            permits Start,
                    Leave,
                    AwaitRelief,
                    Stop,
                    SessionsEnded,
                    Host,
                    Listen,
                    Unlisten,
                    Viewed,
                    Observes,
                    FoundingArrived,
                    Described,
                    ReplicaHostCommand,
                    WithRecovery,
                    Wake {}

    /** Joins or bootstraps a cluster, and completes {@code outcome} when that is done. */
    public record Start(CompletableFuture<Joined> outcome) implements Command {}

    /** Begins to hand the replicas over, and waits for other nodes for at most {@code patience}. */
    public record Leave(Duration patience) implements Command {}

    /** Completes {@code last} when the handover has ended, with whether a backup may be due. */
    public record AwaitRelief(CompletableFuture<Boolean> last, Runnable progress) implements Command {}

    /** Transfers leadership and closes everything. A last backup reports its bytes. */
    public record Stop(ActorRef<Done> replyTo, LongConsumer progress) implements Command {}

    /** The sessions of this node were ended, or the deadline for that has passed. */
    record SessionsEnded(Stop stop, String outcome) implements Command {}

    /** Starts a replica of an application's group. */
    public record Host(Replicated<?, ?> replicated) implements Command {}

    public record Listen(ListenerQueue listener) implements Command {}

    public record Unlisten(ListenerQueue listener) implements Command {}

    /** Runs work of {@link NodeRecovery} in this actor. */
    public record WithRecovery(Consumer<NodeRecovery> work) implements Command {}

    /** An update from membership. */
    record Viewed(MembershipUpdate update) implements Command {}

    /** The members that this node observes. */
    record Observes(List<NodeId> subjects) implements Command {}

    record FoundingArrived(FoundingMessage message) implements Command {}

    /**
     * The store's group, for a client that is not a member.
     *
     * @param status null if no replica answered
     * @param failure the reason then
     */
    record Described(@Nullable GroupStatus status, String failure) implements Command {}

    enum Wake implements Command {
        TICK
    }

    private static final Logger LOG = LoggerFactory.getLogger(CoordinationActor.class);
    private static final Duration TICK = Duration.ofMillis(100);
    private static final Duration RETRY = Duration.ofMillis(500);

    /** Nobody waits for such a decommission, and its cluster may still be starting. */
    private static final Duration LATE_PATIENCE = Duration.ofMinutes(10);

    /** With up to so many members, each event gets a look of its own. */
    private static final int FEW_MEMBERS = 32;

    public static Behavior<Command> create(
            CoordinationSettings settings, ActorRef<ClientActor.Command> client, Premises environment) {
        return Behaviors.setup(context ->
                Behaviors.withTimers(timers -> new CoordinationActor(context, timers, settings, client, environment)));
    }

    final CoordinationSettings settings;
    final ActorRef<ClientActor.Command> client;
    final Premises environment;
    final Surroundings runtime;
    final Membership membership;
    final NodeRecovery recovery;
    final NodeNews news;

    final PendingGroups pendingGroups = new PendingGroups(this);

    private final TimerScheduler<Command> timers;
    private final ObservedMembers observed;

    private boolean started;
    private boolean isRefreshDue;
    private Fleet fleet = new Fleet("", List.of());
    private @Nullable NodeId self;
    private @Nullable MembershipView view;
    private @Nullable NodeDirectory directory;
    private @Nullable Arbiter arbiter;
    private @Nullable Transport transport;

    /** Null until directory and transport are open, and for a client. */
    private @Nullable VoterNode voter;

    private @Nullable ClientNode clientNode;

    /** The node was decommissioned before it had a replica, and removes one that it gets. */
    private boolean isDecommissionDue;

    /** Whether the node was told to stop. */
    private boolean leaves;

    private CoordinationActor(
            ActorContext<Command> context,
            TimerScheduler<Command> timers,
            CoordinationSettings settings,
            ActorRef<ClientActor.Command> client,
            Premises environment) {
        super(context);
        this.timers = timers;
        this.settings = settings;
        this.client = client;
        this.environment = environment;
        runtime = Surroundings.of(context.getSystem());
        membership = Membership.get(context.getSystem());
        observed = new ObservedMembers(membership, client);
        recovery = new NodeRecovery(context.getSystem(), client::tell, this);
        news = new NodeNews(LOG, context.getSystem(), client, recovery);
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(Start.class, this::onStart)
                .onMessage(Leave.class, this::onLeave)
                .onMessage(AwaitRelief.class, this::onAwaitRelief)
                .onMessage(Stop.class, this::onStop)
                .onMessage(SessionsEnded.class, this::onSessionsEnded)
                .onMessage(Host.class, this::onHost)
                .onMessage(Listen.class, listen -> {
                    news.listen(listen.listener(), hosts());
                    return this;
                })
                .onMessage(Unlisten.class, unlisten -> {
                    news.listeners.remove(unlisten.listener());
                    return this;
                })
                .onMessage(Viewed.class, this::onViewed)
                .onMessage(Observes.class, this::onObserves)
                .onMessage(FoundingArrived.class, this::onFoundingArrived)
                .onMessage(Described.class, this::onDescribed)
                .onMessage(ReplicaHostCommand.class, this::onReplicaHostCommand)
                .onMessage(WithRecovery.class, with -> {
                    with.work().accept(recovery);
                    return this;
                })
                .onMessageEquals(Wake.TICK, this::onTick)
                .onSignal(PostStop.class, signal -> onPostStop())
                .build();
    }

    private Behavior<Command> onStart(Start start) {
        news.awaitStart(start.outcome());
        if (!started) {
            started = true;
            begin();
        }
        return this;
    }

    private void begin() {
        news.log.warnOfUnused(settings);
        wantTick();
        boolean isMember = settings.contacts().addresses().isEmpty();
        if (isMember) {
            membership
                    .subscriptions()
                    .tell(MembershipSubscription.Subscribe.create(
                            getContext().messageAdapter(MembershipUpdate.class, Viewed::new)));
            observed.start(getContext().getSelf());
        }
        if (isMember && settings.role() == CoordinationSettings.Role.VOTER) {
            open();
        } else {
            clientNode = new ClientNode(this);
            news.takes(Part.CLIENT);
        }
    }

    /** A node that lacks disk space tries again. */
    private void open() {
        if (leaves) {
            return;
        }
        try {
            NodeDirectory own = directory == null ? environment.directory() : directory;
            directory = own;
            own.usedBy(membership.settings().name());
            if (arbiter == null && !settings.arbiterUrl().isEmpty()) {
                arbiter = Arbiters.open(
                        settings.arbiterUrl(),
                        settings.arbiter().schema(),
                        getContext().getSystem());
            }
            Transport open = environment.listening(
                    getContext().getExecutionContext(),
                    new PacketDispatcher(getContext().getSelf(), this::hosts, recovery));
            transport = open;
            voter = new VoterNode(this, own, open, arbiter);
        } catch (LogException | IllegalStateException | IllegalArgumentException | UncheckedIOException e) {
            if (FileErrors.isFull(e)) {
                after(NodeLife.SPACE_PAUSE, this::open);
            }
            fail(e);
        }
    }

    private void fail(RuntimeException error) {
        if (voter == null) {
            news.fail(NodeLife.CANNOT_TAKE_PART + error.getMessage());
        } else {
            voter.life.fail(NodeLife.CANNOT_TAKE_PART, error);
        }
    }

    @Nullable
    ReplicaHost hosts() {
        return voter == null ? null : voter.hosts();
    }

    private Behavior<Command> onViewed(Viewed viewed) {
        MembershipView before = view;
        if (viewed.update() instanceof MembershipUpdate.Snapshot snapshot) {
            view = snapshot.view();
        } else if (viewed.update() instanceof MembershipUpdate.Changed changed && before != null) {
            view = before.apply(changed.event());
            ReplicaHost hosts = hosts();
            if (hosts != null) {
                hosts.memberChanged(changed.event());
            }
            if (changed.event() instanceof MembershipEvent.SelfSuperseded newer) {
                // Otherwise the replicas of the two processes would replace each other for ever.
                fail(new IllegalStateException("a newer process uses this node's name: " + newer.by()));
                Coordination.get(getContext().getSystem()).stop();
            }
        }
        refreshInTime();
        return this;
    }

    /**
     * A look takes time for each member. So the events of two milliseconds for each member share
     * one, and the looks take the same share of this thread in a cluster of any size.
     */
    private void refreshInTime() {
        int members = view == null ? 0 : view.byName().size();
        if (members <= FEW_MEMBERS) {
            refresh();
        } else if (!isRefreshDue) {
            isRefreshDue = true;
            after(Duration.ofMillis(2L * members), () -> {
                isRefreshDue = false;
                refresh();
            });
        }
    }

    private void refresh() {
        if (voter != null) {
            voter.life.refresh();
        } else if (clientNode != null && !news.hasFailed() && !recovery.isBusy()) {
            List<DiscoveredNode> discovered = discover();
            if (discovered != null) {
                clientNode.seen(view(), discovered);
            }
        }
    }

    /** Has the members looked at again soon. */
    void changed() {
        if (voter == null) {
            execute(this::refresh);
        } else {
            voter.life.changed();
        }
    }

    /** Returns the members, once {@link #discover} has found them. */
    MembershipView view() {
        return Objects.requireNonNull(view);
    }

    @Override
    public Fleet fleet() {
        fleet = fleet.next(view());
        return fleet;
    }

    /** Passes the members on, and returns those that count; null before the first view. */
    @Nullable
    List<DiscoveredNode> discover() {
        MembershipView seen = view;
        if (seen == null) {
            return null;
        }
        seen.member(seen.self()).ifPresent(member -> runAs(member.id()));
        observed.update(seen);
        return recovery.seen(seen, ConsensusPeers.of(fleet()));
    }

    private Behavior<Command> onObserves(Observes observes) {
        observed.subjects(observes.subjects());
        if (view != null) {
            observed.update(view);
        }
        return this;
    }

    /** Tells observers, leaders and the next holder of the directory which process this is. */
    private void runAs(NodeId id) {
        if (transport != null && directory != null && !id.equals(self)) {
            self = id;
            transport.runsAs(id.uid());
            directory.heldBy(SessionOwner.processOf(id));
            client.tell(new ClientActor.RunsAs(SessionOwner.processOf(id)));
        }
    }

    private Behavior<Command> onDescribed(Described described) {
        Objects.requireNonNull(clientNode).described(described.status(), described.failure());
        return this;
    }

    private Behavior<Command> onTick() {
        long now = runtime.nowNanos();
        if (clientNode != null) {
            clientNode.tick(now);
        }
        news.log.tick(now);
        ReplicaHost hosts = hosts();
        if (hosts != null) {
            hosts.tick();
        }
        if (!contacts().isEmpty() || !news.log.isSettled() || (hosts != null && hosts.isJoining())) {
            wantTick();
        }
        return this;
    }

    /** Starts the next tick, unless it is coming. A node that waits for nothing has none. */
    void wantTick() {
        if (!timers.isTimerActive(Wake.TICK)) {
            // A client outside of the cluster asks for the replicas every two seconds.
            timers.startSingleTimer(Wake.TICK, !contacts().isEmpty() && news.joined() != null ? RETRY : TICK);
        }
    }

    void waiting(String why) {
        if (news.waiting(why)) {
            wantTick();
        }
    }

    private Behavior<Command> onFoundingArrived(FoundingArrived arrived) {
        if (voter != null) {
            voter.life.receive(arrived.message());
        }
        return this;
    }

    @Override
    public void execute(Runnable work) {
        getContext().getSelf().tell(new WithRecovery(own -> work.run()));
    }

    /** Runs work in this actor after a delay. */
    void after(Duration delay, Runnable work) {
        if (delay.isZero()) {
            execute(work);
        } else {
            Timing.of(getContext().getSystem()).after(delay, () -> execute(work));
        }
    }

    /** Runs work that blocks on another thread, and passes its result to this actor. */
    <T> void aside(Callable<T> work, Consumer<T> then, Consumer<Exception> failed) {
        getContext().getSystem().dispatchers().lookup(Aside.WORK).execute(() -> {
            try {
                T result = work.call();
                execute(() -> then.accept(result));
            } catch (Exception e) {
                execute(() -> failed.accept(e));
            }
        });
    }

    @Override
    public void stopReplicas(Runnable then) {
        if (voter == null) {
            news.left();
            then.run();
        } else {
            voter.life.stopReplicas(then);
        }
    }

    @Override
    public String whyNotRecover() {
        return voter == null ? "" : voter.life.whyNotRecover();
    }

    @Override
    public QuietTimes quietTimes() {
        QuietTimes ofPorts = StartingPorts.get(getContext().getSystem()).quietTimes();
        return settings.quietTimes().max(help() == Help.NONE ? ofPorts : QuietTimes.NONE);
    }

    @Override
    public Help help() {
        if (settings.arbiterUrl().isEmpty()) {
            return Help.NONE;
        }
        // In a move, the new arbiter has no record yet that a survivor could claim.
        Fleet.Instance self = fleet.named(fleet.self());
        boolean isMoving = self != null && self.advertisement().arbiterMark() == ArbiterMark.FREE;
        return isMoving || settings.arbiter().lease().isZero() ? Help.ARBITER : Help.LEASE;
    }

    @Override
    public void startOver(long clusterId) {
        news.listeners.startOver();
        changed();
        if (!contacts().isEmpty()) {
            news.join(new Joined(clusterId, 0), false);
        }
    }

    @Override
    public @Nullable NodeDirectory openDirectory() {
        return directory;
    }

    @Override
    public @Nullable Transport openTransport() {
        return transport;
    }

    @Override
    public List<String> contacts() {
        return clientNode == null ? List.of() : clientNode.contacts();
    }

    @Override
    public List<String> addresses() {
        return settings.contacts().addresses();
    }

    @Override
    public Callable<Optional<LatestBackup>> latestBackup(long clusterId) {
        VoterNode own = Objects.requireNonNull(voter);
        return () -> own.latestBackup(clusterId);
    }

    @Override
    public LogSettings logSettings() {
        return Objects.requireNonNull(voter).logs.settings();
    }

    @Override
    public CompletionStage<String> pauseAndReadGroups(long clusterId, ReadLogs into, ReadLogs.Wanted ofStore) {
        return Objects.requireNonNull(voter).pauseAndReadGroups(clusterId, into, ofStore);
    }

    @Override
    public void resumeGroups() {
        if (voter != null) {
            voter.resumeGroups();
        }
    }

    @Override
    public void publish(CoordinationEvent event) {
        news.publish(event);
    }

    private Behavior<Command> onHost(Host host) {
        ReplicaHost hosts = hosts();
        if (hosts != null && news.joined() != null && hosts.replicaId() != 0) {
            hosts.groups.run(host.replicated());
        } else if (settings.role() == CoordinationSettings.Role.VOTER) {
            pendingGroups.add(host.replicated());
        }
        return this;
    }

    private Behavior<Command> onReplicaHostCommand(ReplicaHostCommand command) {
        ReplicaHost hosts = hosts();
        if (command instanceof Decommission.Request request && !runsStore()) {
            if (hasReplicaOnVolume()) {
                decommissionAfterStart(request);
                return this;
            }
            isDecommissionDue = voter != null;
        }
        if (hosts == null) {
            ReplicaHost.answerWithoutReplicas(command);
        } else {
            hosts.on(command);
            if (isDecommissionDue && runsStore()) {
                isDecommissionDue = false;
                hosts.on(lateDecommission());
            }
            wantTick();
        }
        if (voter != null) {
            voter.life.replicasChanged();
        }
        return this;
    }

    private static Decommission.Request lateDecommission() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        CompletionStage<Void> ended = done;
        ended.whenComplete((nothing, failure) -> {
            if (failure != null) {
                LOG.error(
                        "this node has got a replica after its decommission, and keeps it: advice=\"decommission it"
                                + " again\" reason={}",
                        failure.getMessage());
            }
        });
        return new Decommission.Request(LATE_PATIENCE, true, done);
    }

    private boolean runsStore() {
        ReplicaHost hosts = hosts();
        return hosts != null && hosts.hosted(Coordination.STORE) != null;
    }

    /** The others count on such a replica, also while it does not run. */
    private boolean hasReplicaOnVolume() {
        ReplicaHost hosts = hosts();
        boolean hasGivenItUp = hosts != null && hosts.isOutgrown() && !hosts.hasFailed();
        if (hasGivenItUp || settings.isTransient() || settings.role() != CoordinationSettings.Role.VOTER) {
            return false;
        } else if (directory != null) {
            return !directory.isInHeap() && !(directory.standing() instanceof Standing.Empty);
        }
        return !settings.storage().memory()
                && !settings.storage().dataDir().isEmpty()
                && NodeDirectory.hasReplica(settings.storage().path(), any -> true);
    }

    private void decommissionAfterStart(Decommission.Request request) {
        Duration left = request.patience().minus(TICK);
        if (leaves || news.hasFailed() || left.isNegative()) {
            request.done()
                    .completeExceptionally(CoordinationException.refused(
                            Reason.UNAVAILABLE,
                            "the replica of this node does not run, so it is not removed: try again when it does, or"
                                    + " stop the node and use `raft remove`"));
            return;
        }
        if (!started) {
            var _ = Coordination.get(getContext().getSystem()).start();
        }
        after(TICK, () -> onReplicaHostCommand(new Decommission.Request(left, request.lastMayGo(), request.done())));
    }

    private Behavior<Command> onLeave(Leave leave) {
        leaves = true;
        if (voter != null) {
            voter.life.leave(leave.patience());
        }
        return this;
    }

    private Behavior<Command> onAwaitRelief(AwaitRelief await) {
        Consumer<HandoverCore.Outcome> then =
                outcome -> await.last().complete(settings.isTransient() && outcome != HandoverCore.Outcome.OUT);
        if (voter == null) {
            then.accept(HandoverCore.Outcome.STAYS);
        } else {
            voter.life.awaitRelief(await.progress(), then);
        }
        return this;
    }

    private Behavior<Command> onStop(Stop stop) {
        leaves = true;
        if (voter != null) {
            voter.life.stop();
        }
        timers.cancelAll();
        recovery.close();
        ShutdownSequence.endSessions(getContext(), client, stop);
        return this;
    }

    private Behavior<Command> onSessionsEnded(SessionsEnded ended) {
        client.tell(new ClientActor.Drop());
        Runnable done = () -> {
            if (directory != null) {
                directory.close();
            }
            ShutdownSequence.reply(ended);
        };
        if (voter == null) {
            closeTransport();
            done.run();
        } else {
            voter.life.end(ended.stop().progress(), this::closeTransport, done);
        }
        return this;
    }

    /** Says goodbye to observers: code of the application may run on without the actor system. */
    private Behavior<Command> onPostStop() {
        if (voter != null) {
            voter.life.closeArbiter();
        } else if (arbiter != null) {
            arbiter.close();
        }
        closeTransport();
        return this;
    }

    private void closeTransport() {
        if (transport != null) {
            transport.close();
        }
    }
}
