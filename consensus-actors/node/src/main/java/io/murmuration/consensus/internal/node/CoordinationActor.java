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
import io.murmuration.consensus.CoordinationEvent.Stopped;
import io.murmuration.consensus.CoordinationEvent.Waiting;
import io.murmuration.consensus.CoordinationSettings;
import io.murmuration.consensus.Premises;
import io.murmuration.consensus.Replicated;
import io.murmuration.consensus.bootstrap.Acceptance;
import io.murmuration.consensus.bootstrap.Bootstrap;
import io.murmuration.consensus.bootstrap.BootstrapSettings;
import io.murmuration.consensus.bootstrap.ClusterBootstrap;
import io.murmuration.consensus.bootstrap.ClusterBootstrap.DiscoveredNode;
import io.murmuration.consensus.bootstrap.Fleet;
import io.murmuration.consensus.bootstrap.FoundingMessage;
import io.murmuration.consensus.bootstrap.NodeAdvertisement;
import io.murmuration.consensus.bootstrap.NodeAdvertisement.Stage;
import io.murmuration.consensus.bootstrap.Standing;
import io.murmuration.consensus.bootstrap.TransientBootstrap;
import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.internal.client.ClientActor;
import io.murmuration.consensus.internal.client.Timing;
import io.murmuration.consensus.internal.recovery.NodeRecovery;
import io.murmuration.consensus.log.DamagedLogException;
import io.murmuration.consensus.log.FileErrors;
import io.murmuration.consensus.log.LogException;
import io.murmuration.consensus.log.NodeDirectory;
import io.murmuration.consensus.session.SessionOwner;
import io.murmuration.consensus.transport.Transport;
import io.murmuration.consensus.wire.Packet;
import io.murmuration.membership.Membership;
import io.murmuration.membership.MembershipSettings;
import io.murmuration.membership.MembershipSubscription;
import io.murmuration.membership.MembershipUpdate;
import io.murmuration.membership.Surroundings;
import io.murmuration.membership.member.MembershipEvent;
import io.murmuration.membership.member.MembershipView;
import io.murmuration.membership.member.NodeId;
import io.murmuration.consensus.bootstrap.GenerationNote;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.machine.FeatureLevel;
import io.murmuration.consensus.machine.QuietTimes;
import io.murmuration.consensus.recovery.Survey;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs consensus on one node from start to shutdown: its data directory, its transport, the
 * bootstrap into a cluster, and the replicas that it hosts. Contains no protocol rules.
 *
 * <p>Runs on the thread that serves the sockets of replicas.
 */
public final class CoordinationActor extends AbstractBehavior<CoordinationActor.Command>
        implements TransientBootstrap.Effects, NodeRecovery.Node, Handover.Node, SpareReplica.Node {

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
    private static final Duration SPACE_PAUSE = Duration.ofSeconds(5);

    public static Behavior<Command> create(
            CoordinationSettings settings, ActorRef<ClientActor.Command> client, Premises environment) {
        return Behaviors.setup(context ->
                Behaviors.withTimers(timers -> new CoordinationActor(context, timers, settings, client, environment)));
    }

    private final TimerScheduler<Command> timers;
    private final CoordinationSettings settings;
    private final ActorRef<ClientActor.Command> client;
    private final Premises environment;
    private final Surroundings runtime;
    private final Membership membership;
    private final ObservedMembers observed;
    private final NodeRecovery recovery;
    private final NodeListeners listeners = new NodeListeners();
    private final List<CompletableFuture<Joined>> waitingForStart = new ArrayList<>();
    private final List<Replicated<?, ?>> pendingGroups = new ArrayList<>();
    /** Results for {@link Bootstrap}, delivered after its current call has returned. */
    private final ArrayDeque<LongConsumer> bootstrapResults = new ArrayDeque<>();

    private boolean started;
    private @Nullable NodeId self;
    private @Nullable MembershipView view;
    private @Nullable NodeDirectory directory;
    private @Nullable Transport transport;
    private @Nullable Bootstrap clusterBootstrap;
    private @Nullable ReplicaHost replicaHost;
    private @Nullable Joined joined;

    /** Only of a transient node. */
    private @Nullable TransientNode transientNode;

    private @Nullable SpareReplica spare;
    private boolean spareWaits;
    private @Nullable Handover handover;
    private Stage stage = Stage.STAYING;

    /** Whether the node was told to stop, and whether it is doing the last steps. */
    private boolean leaving;

    private boolean ending;

    /** Whether the replicas stop, so that the node can start over. */
    private boolean restarting;

    /** Only of a client that is not a member. */
    private @Nullable ReplicaAddresses replicaAddresses;

    private @Nullable NodeAdvertisement nodeAdvertisement;
    private final EventLog eventLog = new EventLog(LOG);

    private String advertised = "";
    private Fleet fleet = new Fleet("", List.of());

    /** Whether something changed since the last {@link #refresh}. */
    private boolean stale;

    private String failure = "";
    private String waitingFor = "";
    private String ownWaiting = "";
    private List<String> endpoints = List.of();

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
                .onMessage(Listen.class, this::onListen)
                .onMessage(Unlisten.class, unlisten -> {
                    listeners.remove(unlisten.listener());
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
        Joined done = joined;
        if (done != null) {
            start.outcome().complete(done);
        } else if (!failure.isEmpty()) {
            start.outcome().completeExceptionally(new IllegalStateException(failure));
        } else {
            waitingForStart.add(start.outcome());
            if (!started) {
                started = true;
                begin();
            }
        }
        return this;
    }

    private void begin() {
        eventLog.warnOfUnused(settings);
        if (!settings.contacts().addresses().isEmpty()) {
            ReplicaAddresses given = new ReplicaAddresses(settings.contacts(), runtime.nowNanos());
            replicaAddresses = given;
            client.tell(new ClientActor.Endpoints(given.endpoints()));
            waiting("no leader has answered at " + String.join(", ", given.endpoints()));
            wantTick();
            return;
        }
        membership
                .subscriptions()
                .tell(MembershipSubscription.Subscribe.create(
                        getContext().messageAdapter(MembershipUpdate.class, Viewed::new)));
        observed.start(getContext().getSelf());
        wantTick();
        if (settings.role() == CoordinationSettings.Role.VOTER) {
            open();
        }
    }

    private void open() {
        try {
            NodeDirectory own = directory == null ? environment.directory() : directory;
            directory = own;
            own.usedBy(membership.settings().name());
            if (settings.isTransient() && transientNode == null) {
                transientNode = new TransientNode(this, settings, own, getContext().getSystem());
            }
            transport = environment.listening(
                    getContext().getExecutionContext(),
                    new PacketDispatcher(getContext().getSelf(), () -> replicaHost, recovery));
        } catch (LogException | IllegalStateException | IllegalArgumentException | UncheckedIOException e) {
            fail(e);
        }
    }

    /**
     * Starts the bootstrap once membership has bound its port: only then is the node's name known.
     */
    private void startBootstrap(MembershipView seen) {
        NodeDirectory own = directory;
        Transport open = transport;
        ArbiterClient arbiter = arbiter();
        if (own == null
                || open == null
                || clusterBootstrap != null
                || ending
                || seen.member(seen.self()).isEmpty()
                || (arbiter != null && arbiter.holdsFiles())) {
            return;
        }
        if (GenerationNote.RESTORED.equals(own.note())) {
            // No record decides about this cluster, now or after a change of the settings.
            attempt(() -> own.note(null));
        }
        CoordinationSettings.Founders founders = settings.founders();
        BootstrapSettings bootstrapSettings =
                BootstrapSettings.of(seen.self(), open.endpoint(), founders.expect(), founders.initialMembers());
        if (!ConsensusPeers.hasSeeds(membership.settings().discovery(), seen)) {
            bootstrapSettings = bootstrapSettings.withoutSeeds();
        }
        if (bootstrapSettings.expects() < founders.expect()) {
            LOG.info("this node only joins: initial-members does not name it: {}", founders.initialMembers());
        }
        ReplicaHost.Home home = new ReplicaHost.Home(settings, client, environment, own, open, seen.self(), arbiter);
        replicaHost = new ReplicaHost(getContext(), home, this::publish);
        replicaHost.setLeaving(leaving);
        if (arbiter != null && arbiter.takeBuilt()) {
            replicaHost.founded();
        }
        // With a record, a node that has known a cluster may found the next one.
        Standing standing =
                arbiter != null && own.standing() instanceof Standing.Empty ? new Standing.Empty(true) : own.standing();
        SplittableRandom random = new SplittableRandom(seed());
        Bootstrap bootstrap = settings.isTransient()
                ? new TransientBootstrap(bootstrapSettings, standing, random, this)
                : new ClusterBootstrap(bootstrapSettings, own.standing(), random, this);
        clusterBootstrap = bootstrap;
        long now = runtime.nowNanos();
        bootstrap.start(now);
        deliverResults(now);
        if (own.standing() instanceof Standing.Initialised done) {
            enterCluster(done.clusterId(), done.replicaId());
        }
    }

    /** Returns a seed for random ids, different for every node and every start. */
    private long seed() {
        return runtime.seeds().getAsLong();
    }

    private Behavior<Command> onViewed(Viewed viewed) {
        MembershipView before = view;
        if (viewed.update() instanceof MembershipUpdate.Snapshot snapshot) {
            view = snapshot.view();
        } else if (viewed.update() instanceof MembershipUpdate.Changed changed && before != null) {
            view = before.apply(changed.event());
            if (replicaHost != null) {
                replicaHost.memberChanged(changed.event());
            }
            if (changed.event() instanceof MembershipEvent.SelfSuperseded newer) {
                // Otherwise the replicas of the two processes would replace each other for ever.
                fail(new IllegalStateException("a newer process uses this node's name: " + newer.by()));
                Coordination.get(getContext().getSystem()).stop();
            }
        }
        refresh();
        return this;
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
        ReplicaAddresses known = Objects.requireNonNull(replicaAddresses);
        GroupStatus status = described.status();
        long now = runtime.nowNanos();
        if (status == null) {
            known.failed(now);
            if (joined == null) {
                waiting("no leader has answered at " + String.join(", ", known.endpoints()) + ": "
                        + described.failure());
            }
            return this;
        }
        List<String> before = known.endpoints();
        known.answered(status, now);
        if (!before.equals(known.endpoints())) {
            client.tell(new ClientActor.Endpoints(known.endpoints()));
            publish(ReplicaAddresses.changed(status));
        }
        if (joined == null) {
            client.tell(new ClientActor.Identify(status.clusterId()));
            waiting("");
            complete(new Joined(status.clusterId(), 0));
        }
        return this;
    }

    private Behavior<Command> onTick() {
        long now = runtime.nowNanos();
        ReplicaAddresses addresses = replicaAddresses;
        if (addresses != null) {
            addresses.askIfDue(getContext(), client, settings.client().deadline(), now);
        }
        if (stale || spareWaits) {
            refresh();
        }
        eventLog.tick(now);
        Bootstrap running = clusterBootstrap;
        if (running != null && !ending) {
            running.tick(now);
            deliverResults(now);
        }
        ReplicaHost hosts = replicaHost;
        if (hosts != null) {
            hosts.tick();
        }
        boolean settled = joined != null
                && addresses == null
                && !stale
                && !spareWaits
                && eventLog.isSettled()
                && (hosts == null || !hosts.isJoining());
        if (!settled) {
            wantTick();
        }
        return this;
    }

    /** Starts the next tick, unless it is coming. A node that waits for nothing has none. */
    private void wantTick() {
        if (!timers.isTimerActive(Wake.TICK)) {
            // A client outside of the cluster asks for the replicas every two seconds.
            timers.startSingleTimer(Wake.TICK, replicaAddresses != null && joined != null ? RETRY : TICK);
        }
    }

    /** Makes the next tick call {@link #refresh}. */
    @Override
    public void changed() {
        stale = true;
        wantTick();
    }

    private Behavior<Command> onFoundingArrived(FoundingArrived arrived) {
        Bootstrap running = clusterBootstrap;
        if (running != null && !ending && stage != Stage.OUT) {
            long now = runtime.nowNanos();
            running.receive(arrived.message(), now);
            deliverResults(now);
        }
        return this;
    }

    private void refresh() {
        stale = false;
        MembershipView seen = view;
        if (seen == null || !failure.isEmpty() || recovery.isBusy() || restarting) {
            return;
        }
        seen.member(seen.self()).ifPresent(member -> runAs(member.id()));
        observed.update(seen);
        List<DiscoveredNode> discoveredNodes = recovery.seen(seen, ConsensusPeers.of(seen));
        if (settings.role() == CoordinationSettings.Role.VOTER) {
            startBootstrap(seen);
        } else {
            joinAsClient(seen, discoveredNodes);
        }
        Bootstrap running = clusterBootstrap;
        fleet = settings.isTransient() ? Fleet.of(seen) : fleet;
        if (running instanceof TransientBootstrap own) {
            ArbiterClient arbiter = arbiter();
            if (arbiter != null) {
                own.arbitrated(arbiter::isOver, arbiter.leavesFounding());
            }
            own.members(fleet);
        }
        if (running != null && !ending) {
            long now = runtime.nowNanos();
            running.view(discoveredNodes, now);
            deliverResults(now);
        }
        updateEndpoints(seen, discoveredNodes);
        if (settings.isTransient()) {
            keepSpares();
        }
    }

    private void keepSpares() {
        spareWaits = false;
        Joined member = joined;
        SpareReplica own = spare;
        if (member == null || own == null || handover != null) {
            return;
        }
        if (!Objects.requireNonNull(transientNode).leavesEnded(fleet, member.clusterId(), recovery::forget)
                && own.look(fleet, runtime.nowNanos())) {
            spareWaits = true;
            wantTick();
        }
        advertise();
    }

    @Override
    public void takeReplica(long cluster) {
        attempt(() -> {
            long replica = new SplittableRandom(seed()).nextLong(1, Long.MAX_VALUE);
            replicaHost().join(cluster, replica);
            joined = null;
            enter(cluster, replica);
        });
    }

    @Override
    public void giveUpReplica(Duration patience) {
        CompletionStage<Handover.Outcome> ended = handOver(patience).await();
        ended.thenAcceptAsync(this::givenUp, this);
    }

    private void givenUp(Handover.Outcome outcome) {
        if (!leaving) {
            handover = null;
            leaves(Stage.STAYING);
            if (outcome == Handover.Outcome.OUT && !recovery.isBusy()) {
                stopReplicas(directory()::becomeClient);
            }
        }
    }

    private Handover handOver(Duration patience) {
        if (handover != null) {
            handover.end();
        }
        Handover begun = new Handover(this, settings.goal(), getContext().getSystem(), patience);
        handover = begun;
        begun.begin();
        return begun;
    }

    @Override
    public @Nullable ReplicaHost hosts() {
        return replicaHost;
    }

    @Override
    public boolean isFounding() {
        return failure.isEmpty()
                && nodeAdvertisement != null
                && nodeAdvertisement.state() == NodeAdvertisement.State.ACCEPTED;
    }

    @Override
    public void leaves(Stage reached) {
        stage = reached;
        if (replicaHost != null) {
            replicaHost.setLeaving(reached != Stage.STAYING);
        }
        advertise();
        changed();
    }

    private void joinAsClient(MembershipView seen, List<DiscoveredNode> discoveredNodes) {
        if (joined != null && ConsensusPeers.isSucceeded(seen, discoveredNodes, joined.clusterId())) {
            joined = null;
            recovery.forget();
        }
        if (joined != null) {
            return;
        }
        List<Long> clusters = ConsensusPeers.clusters(discoveredNodes);
        if (clusters.size() == 1) {
            client.tell(new ClientActor.Identify(clusters.get(0)));
            waitingFor = "";
            complete(new Joined(clusters.get(0), 0));
        } else if (clusters.size() > 1) {
            waiting("this node sees several consensus clusters and cannot choose one: "
                    + clusters.stream().map(Long::toHexString).toList());
        }
    }

    private void updateEndpoints(MembershipView seen, List<DiscoveredNode> discoveredNodes) {
        ReplicaHost hosts = replicaHost;
        long cluster = joined == null ? 0 : joined.clusterId();
        if (hosts != null && cluster != 0) {
            hosts.located(
                    ConsensusPeers.replicas(seen, cluster),
                    ConsensusPeers.rivals(seen, discoveredNodes, cluster, hosts.replicaId()),
                    ConsensusPeers.members(seen));
            hosts.tellStore(new RaftActor.Replaced(ConsensusPeers.replaced(discoveredNodes)));
        }
        List<String> known =
                ConsensusPeers.endpoints(seen, discoveredNodes, cluster, hosts == null ? List.of() : hosts.endpoints());
        if (!known.equals(endpoints)) {
            endpoints = known;
            client.tell(new ClientActor.Endpoints(known));
        }
    }

    private void deliverResults(long now) {
        for (LongConsumer result = bootstrapResults.poll(); result != null; result = bootstrapResults.poll()) {
            result.accept(now);
        }
    }

    @Override
    public void send(String endpoint, FoundingMessage message) {
        Transport open = transport;
        if (open != null) {
            open.send(endpoint, new Packet.Founding(message));
        }
    }

    @Override
    public void storeAcceptance(Acceptance acceptance) {
        TransientNode own = transientNode;
        attempt(own == null ? () -> directory().storeAcceptance(acceptance) : () -> own.accept(acceptance));
        if (failure.isEmpty()) {
            bootstrapResults.add(now -> clusterBootstrap().acceptanceStored(now));
        }
    }

    @Override
    public void lookUpSeeds() {
        MembershipSettings.Discovery discovery = membership.settings().discovery();
        ArbiterClient arbiter = arbiter();
        // A failure is logged by membership, and the bootstrap asks again.
        membership
                .lookUpSeeds()
                .thenAccept(seeds -> {
                    // A discovery that finds nothing yet does not show that this node is alone.
                    if (!seeds.isEmpty() || !ConsensusPeers.hasSeeds(discovery, membership.view())) {
                        toBootstrap((own, now) -> own.listed(seeds, now));
                        if (arbiter != null) {
                            arbiter.listed(seeds);
                        }
                    }
                });
    }

    @Override
    public void prepare(long request) {
        Objects.requireNonNull(transientNode)
                .prepare(request, runtime.wallMicros().getAsLong());
    }

    /** Passes a result to the bootstrap of a transient node, from any thread. */
    void toBootstrap(ObjLongConsumer<TransientBootstrap> result) {
        execute(() -> {
            if (clusterBootstrap instanceof TransientBootstrap own && !ending && stage != Stage.OUT) {
                long now = runtime.nowNanos();
                result.accept(own, now);
                deliverResults(now);
            }
        });
    }

    @Override
    public void found(Acceptance acceptance) {
        if (transientNode != null) {
            transientNode.found(acceptance, membership.self().name(), replicaHost());
            return;
        }
        bootstrapResults.add(now -> attempt(() -> {
            long replica = acceptance.replicaOf(membership.self().name());
            replicaHost().found(acceptance, replica);
            enter(acceptance.clusterId(), replica);
        }));
    }

    @Override
    public void join(long clusterId, List<String> endpointsOfCluster) {
        bootstrapResults.add(now -> attempt(() -> {
            long replica = 0;
            if (settings.isTransient()) {
                directory().becomeClient();
            } else {
                replica = new SplittableRandom(seed()).nextLong(1, Long.MAX_VALUE);
                replicaHost().join(clusterId, replica);
            }
            enter(clusterId, replica);
        }));
    }

    @Override
    public void present(NodeAdvertisement given) {
        nodeAdvertisement = given;
        advertise();
    }

    /**
     * Publishes where this node is. The replica is named only once it is active: until then its
     * directory may be a copy of another node's.
     */
    private void advertise() {
        ReplicaHost hosts = replicaHost;
        ArbiterClient arbiter = arbiter();
        NodeAdvertisement given = nodeAdvertisement;
        if (given != null) {
            boolean active = hosts != null && hosts.isActive();
            NodeAdvertisement published = active || given.state() != NodeAdvertisement.State.INITIALISED
                    ? given.after(active ? directory().crashedHolder() : 0)
                    : given.withoutReplica();
            String text = published
                    .at(stage == Stage.STAYING && isUnfit() ? Stage.UNFIT : stage)
                    .withArbiterMark(arbiter == null ? 0 : arbiter.mark())
                    .text();
            if (!text.equals(advertised)) {
                advertised = text;
                membership.updateEndpoint(NodeAdvertisement.ENDPOINT, text);
            }
        }
    }

    /** Returns whether this node runs, but others must not count on it for a replica. */
    private boolean isUnfit() {
        ReplicaHost hosts = replicaHost;
        boolean failed = !failure.isEmpty() || (hosts != null && (hosts.isDecommissioning() || hosts.hasFailed()));
        return settings.isTransient()
                ? failed || (spare != null && spare.isUnfit())
                : hosts != null && hosts.isOutgrown() && !failed;
    }

    @Override
    public void waiting(String own) {
        ownWaiting = own;
        ArbiterClient arbiter = arbiter();
        String why = arbiter == null || arbiter.waiting().isEmpty() ? own : arbiter.waiting();
        if (!why.equals(waitingFor)) {
            waitingFor = why;
            eventLog.waiting(why, runtime.nowNanos());
            wantTick();
            client.tell(new ClientActor.Waiting(why));
            publish(new Waiting(why));
        }
    }

    private void attempt(Runnable work) {
        try {
            work.run();
        } catch (LogException | IllegalStateException | IllegalArgumentException e) {
            fail(e);
        }
    }

    /** Enters the cluster that the directory has just recorded, and tells the bootstrap. */
    void enter(long clusterId, long replicaId) {
        enterCluster(clusterId, replicaId);
        clusterBootstrap().initialised(clusterId, replicaId);
    }

    /** Starts this node's replica as a member of the cluster. */
    private void enterCluster(long clusterId, long replicaId) {
        if (joined != null) {
            return;
        }
        if (transport != null) {
            transport.identify(clusterId);
        }
        client.tell(new ClientActor.Identify(clusterId));
        ArbiterClient arbiter = arbiter();
        if (arbiter != null) {
            arbiter.entered(clusterId);
        }
        try {
            if (replicaId != 0) {
                replicaHost().begin(clusterId, replicaId);
            }
        } catch (DamagedLogException damaged) {
            rejoinAsNewReplica("The log of this node is damaged: " + damaged.getMessage());
            return;
        } catch (LogException e) {
            fail(e);
            return;
        }
        if (replicaId != 0) {
            pendingGroups.forEach(each -> replicaHost().host(each));
            pendingGroups.clear();
        }
        if (settings.isTransient() && spare == null) {
            spare = new SpareReplica(this, replicaHost(), clusterId, settings.wantedVoters());
        }
        complete(new Joined(clusterId, replicaId));
    }

    /**
     * Joins again as a new replica. The old one must never vote again: its log may lack entries
     * that it has acknowledged.
     */
    private void rejoinAsNewReplica(String why) {
        attempt(() -> {
            directory().setAside(why);
            LOG.error("log set aside: reason={}", directory().setAsideBecause());
            publish(new Waiting(directory().setAsideBecause()));
            replicaHost = null;
            clusterBootstrap = null;
            spare = null;
            joined = null;
            listeners.startOver();
            changed();
        });
    }

    @Override
    public void stopReplicas(Runnable then) {
        joined = null;
        clusterBootstrap = null;
        spare = null;
        restarting = true;
        Runnable closed = () -> {
            restarting = false;
            changed();
            replicaHost = null;
            attempt(then);
        };
        if (replicaHost == null) {
            closed.run();
        } else {
            pendingGroups.addAll(replicaHost.abandon(closed));
        }
    }

    /** Stops the replicas, does something with the files, and may then enter any cluster. */
    void leaveCluster(Runnable then) {
        recovery.forget();
        ownWaiting = "";
        stopReplicas(then);
    }

    private @Nullable ArbiterClient arbiter() {
        return transientNode == null ? null : transientNode.arbiter();
    }

    /** Returns the cluster of the node or of its files; 0 if there is none. */
    long cluster() {
        long ofFiles = directory().standing() instanceof Standing.Initialised files ? files.clusterId() : 0;
        return joined == null ? ofFiles : joined.clusterId();
    }

    boolean isChangingFiles() {
        return restarting || recovery.isBusy();
    }

    Fleet fleet() {
        return fleet;
    }

    Survey survey() {
        return recovery.survey();
    }

    ReplicaAddress address(long replica) {
        String endpoint = Objects.requireNonNull(transport).endpoint();
        return new ReplicaAddress(replica, membership.self().name(), endpoint, FeatureLevel.NEWEST);
    }

    void lookAround() {
        recovery.surveyAgain();
        lookUpSeeds();
    }

    void refreshSoon() {
        execute(this::refresh);
    }

    /** The arbiter's client has taken an input. */
    void arbitrated() {
        if (failure.isEmpty() && !ending) {
            waiting(ownWaiting);
            advertise();
            stale |= joined == null;
        }
    }

    @Override
    public String whyNotRecover() {
        ArbiterClient arbiter = arbiter();
        return arbiter == null ? "" : arbiter.whyNotRecover();
    }

    @Override
    public QuietTimes quietTimes() {
        return settings.quietTimes();
    }

    @Override
    public void startOver(long clusterId) {
        listeners.startOver();
        changed();
        if (replicaAddresses != null) {
            complete(new Joined(clusterId, 0));
        }
    }

    @Override
    public void execute(Runnable work) {
        getContext().getSelf().tell(new WithRecovery(own -> work.run()));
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
        return replicaAddresses == null ? List.of() : replicaAddresses.endpoints();
    }

    private void complete(Joined outcome) {
        joined = outcome;
        changed();
        eventLog.joined(waitingFor);
        LOG.info(
                "joined: cluster={} replica={}",
                Long.toHexString(outcome.clusterId()),
                Long.toHexString(outcome.replicaId()));
        publish(outcome);
        if (spare != null && !waitingFor.isEmpty()) {
            // Listeners take Joined for the end of all waiting, but this node is not ready yet.
            publish(new Waiting(waitingFor));
        }
        waitingForStart.forEach(each -> each.complete(outcome));
        waitingForStart.clear();
    }

    private void fail(RuntimeException error) {
        fail("this node cannot take part in consensus: ", error);
    }

    /** A node that could not begin for lack of disk space begins again, as after a start. */
    void fail(String what, Exception error) {
        if (failure.isEmpty() && FileErrors.isFull(error)) {
            Timing.of(getContext().getSystem()).after(SPACE_PAUSE, () -> execute(this::beginAgain));
        }
        String why = what + error.getMessage();
        failure = why;
        advertise();
        publish(new Stopped(why));
        waitingForStart.forEach(each -> each.completeExceptionally(new IllegalStateException(why)));
        waitingForStart.clear();
    }

    private void beginAgain() {
        if (!ending && !leaving) {
            failure = "";
            bootstrapResults.clear();
            stopReplicas(transport == null ? this::open : () -> {});
        }
    }

    private void publish(CoordinationEvent event) {
        eventLog.add(event);
        recovery.published(event);
        LocalTree.get(getContext().getSystem()).told(event);
        listeners.tell(event);
    }

    private Behavior<Command> onHost(Host host) {
        ReplicaHost hosts = replicaHost;
        if (settings.role() == CoordinationSettings.Role.VOTER) {
            if (hosts != null && joined != null && hosts.replicaId() != 0) {
                hosts.host(host.replicated());
            } else {
                pendingGroups.add(host.replicated());
            }
        }
        return this;
    }

    private Behavior<Command> onReplicaHostCommand(ReplicaHostCommand command) {
        ReplicaHost hosts = replicaHost;
        changed();
        if (hosts != null) {
            hosts.on(command);
            advertise();
            ArbiterClient arbiter = arbiter();
            if (arbiter != null) {
                arbiter.lookSoon();
            }
            String outdated = hosts.outdated();
            if (!outdated.isEmpty()) {
                pendingGroups.addAll(hosts.abandon(() -> rejoinAsNewReplica(outdated)));
            }
        } else {
            ReplicaHost.answerWithoutReplicas(command);
        }
        return this;
    }

    private Behavior<Command> onListen(Listen listen) {
        listeners.add(listen.listener(), joined, waitingFor, replicaHost);
        return this;
    }

    private Behavior<Command> onLeave(Leave leave) {
        if (!leaving) {
            leaving = true;
            handOver(leave.patience());
        }
        return this;
    }

    private Behavior<Command> onAwaitRelief(AwaitRelief await) {
        CompletionStage<Handover.Outcome> ended =
                Objects.requireNonNull(handover).await(await.progress());
        ended.thenAccept(outcome -> await.last().complete(settings.isTransient() && outcome != Handover.Outcome.OUT));
        return this;
    }

    private Behavior<Command> onStop(Stop stop) {
        ending = true;
        timers.cancelAll();
        recovery.close();
        ShutdownSequence.endSessions(getContext(), client, stop);
        return this;
    }

    private Behavior<Command> onSessionsEnded(SessionsEnded ended) {
        client.tell(new ClientActor.Drop());
        Handover.Outcome outcome = handover == null ? Handover.Outcome.STAYS : handover.end();
        ReplicaHost hosts = replicaHost;
        Runnable close = () -> close(ended, outcome == Handover.Outcome.OUT);
        if (transientNode != null && hosts != null && hosts.isActive()) {
            transientNode.end(hosts, outcome, ended.stop().progress(), close);
        } else {
            close.run();
        }
        return this;
    }

    /** @param forGood whether no group needs the directory any more */
    private void close(SessionsEnded ended, boolean forGood) {
        TransientNode own = forGood ? transientNode : null;
        Runnable discard = own == null ? () -> {} : () -> attempt(own::discard);
        ShutdownSequence.handOver(
                getContext(), ended, replicaHost, List.of(this::closeTransport, discard, this::closeDirectory));
    }

    /** Says goodbye to observers: code of the application may run on without the actor system. */
    private Behavior<Command> onPostStop() {
        closeTransport();
        return this;
    }

    private void closeTransport() {
        ArbiterClient arbiter = arbiter();
        if (arbiter != null) {
            arbiter.stop();
        }
        if (transport != null) {
            transport.close();
        }
    }

    private void closeDirectory() {
        if (directory != null) {
            directory.close();
        }
    }

    private NodeDirectory directory() {
        return Objects.requireNonNull(directory);
    }

    private Bootstrap clusterBootstrap() {
        return Objects.requireNonNull(clusterBootstrap);
    }

    private ReplicaHost replicaHost() {
        return Objects.requireNonNull(replicaHost);
    }
}
