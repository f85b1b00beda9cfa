package io.murmuration.consensus.internal.node;

import akka.actor.typed.ActorRef;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.javadsl.ActorContext;
import io.murmuration.consensus.Backup;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.CoordinationEvent;
import io.murmuration.consensus.CoordinationSettings;
import io.murmuration.consensus.CoordinationStats;
import io.murmuration.consensus.GroupAdmin;
import io.murmuration.consensus.Kv;
import io.murmuration.consensus.Premises;
import io.murmuration.consensus.Replicated;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.api.StoreStatus;
import io.murmuration.consensus.autopilot.DecommissionPlan.Ending;
import io.murmuration.consensus.autopilot.DecommissionPlan.Leaver;
import io.murmuration.consensus.bootstrap.Acceptance;
import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.exchange.SeenMembers;
import io.murmuration.consensus.exchange.WatchService;
import io.murmuration.consensus.group.GroupEvent;
import io.murmuration.consensus.group.GroupReplica;
import io.murmuration.consensus.group.GroupSettings;
import io.murmuration.consensus.group.Permit;
import io.murmuration.consensus.group.ReplicaFacts;
import io.murmuration.consensus.internal.backup.BackupFolder;
import io.murmuration.consensus.internal.backup.BackupPlace;
import io.murmuration.consensus.internal.client.ClientActor;
import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.consensus.internal.client.Timing;
import io.murmuration.consensus.internal.node.ReplicaHostCommand.ActorStopped;
import io.murmuration.consensus.internal.node.ReplicaHostCommand.AdmissionAnswered;
import io.murmuration.consensus.internal.node.ReplicaHostCommand.AutopilotPublished;
import io.murmuration.consensus.internal.node.ReplicaHostCommand.HandOverTimedOut;
import io.murmuration.consensus.internal.node.ReplicaHostCommand.ReplicaPublished;
import io.murmuration.consensus.internal.node.ReplicaHostCommand.ReplicaStopped;
import io.murmuration.consensus.internal.node.ReplicaHostCommand.Retired;
import io.murmuration.consensus.log.DamagedLogException;
import io.murmuration.consensus.log.LogSettings;
import io.murmuration.consensus.log.NodeDirectory;
import io.murmuration.consensus.log.ReplicaIdentity;
import io.murmuration.consensus.log.SegmentedLog;
import io.murmuration.consensus.machine.StateMachine;
import io.murmuration.consensus.raft.Role;
import io.murmuration.consensus.session.SessionOwner;
import io.murmuration.consensus.session.SessionTable;
import io.murmuration.consensus.store.Bounds;
import io.murmuration.consensus.store.Store;
import io.murmuration.consensus.transport.Aside;
import io.murmuration.consensus.transport.ClientPlaces;
import io.murmuration.consensus.transport.Transport;
import io.murmuration.consensus.watch.WatchHub;
import io.murmuration.consensus.wire.GroupId;
import io.murmuration.consensus.wire.Packet;
import io.murmuration.membership.Surroundings;
import io.murmuration.membership.internal.actor.OwnDispatcher;
import io.murmuration.membership.member.MembershipEvent;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The replicas that one node hosts. Only the node's actor uses it. */
final class ReplicaHost {

    private static final Logger LOG = LoggerFactory.getLogger(ReplicaHost.class);
    private static final Duration HAND_OVER = Duration.ofSeconds(1);

    /** Backups and the store take the log of a group that does not run as a whole. */
    private static final long GROUP_LOG_BYTES = 4 << 20;

    private static final String NO_REPLICA = "this node has no replica: ";

    private final ActorContext<CoordinationActor.Command> context;
    private final CoordinationSettings settings;
    private final ActorRef<ClientActor.Command> client;
    private final Premises environment;
    private final NodeDirectory directory;
    private final GroupLogs logs;
    private final Transport transport;
    private final String node;
    private final Permit permit;
    final @Nullable BackupPlace inArbiter;
    final NodeNews news;
    private final Map<Long, HostedReplica> replicas = new TreeMap<>();
    final ApplicationGroups groups;

    /** Only the actor of the store's replica may read it. */
    private final AtomicReference<Store> state = new AtomicReference<>();

    /** Endpoints by replica id. */
    private Map<Long, String> located = Map.of();

    /** Their nodes. The autopilots read them on their own threads. */
    private volatile List<String> votersOfStore = List.of();

    /** The same with its learners. {@link Decommission} reads them on the client's threads. */
    private volatile List<String> nodesOfStore = List.of();

    private List<String> rivals = List.of();
    private SeenMembers members = SeenMembers.UNKNOWN;

    private long clusterId;
    private long replicaId;
    /** Whether this process has created the replica. */
    private boolean made;

    private final DecommissionRequests decommissionRequests;

    /** The requests to decommission this node that have not failed. */
    private int decommissions;

    private @Nullable Runnable whenStopped;
    /** Whether the node hands its replicas over, and asks no group to add them. */
    boolean leaving;

    private boolean released;
    private boolean failed;
    private boolean abandoned;
    private volatile boolean closing;
    /** Why the heap does not hold the store; empty if it does. */
    private String outgrown = "";

    private @Nullable ActorRef<BackupActor.Command> backups;
    private CoordinationStats.Backups counted = CoordinationStats.Backups.NONE;

    /**
     * What all replicas of a node share.
     *
     * @param node its name
     * @param inArbiter where its backups go; null if it has no arbiter
     */
    record Home(
            CoordinationSettings settings,
            ActorRef<ClientActor.Command> client,
            Premises environment,
            NodeDirectory directory,
            Transport transport,
            String node,
            Permit permit,
            @Nullable BackupPlace inArbiter) {}

    ReplicaHost(ActorContext<CoordinationActor.Command> context, Home home, NodeNews news) {
        this.context = context;
        this.news = news;
        settings = home.settings();
        client = home.client();
        environment = home.environment();
        directory = home.directory();
        transport = home.transport();
        node = home.node();
        permit = home.permit();
        inArbiter = home.inArbiter();
        decommissionRequests = new DecommissionRequests(context.getSelf(), transport);
        LogSettings log = settings.log();
        logs = new GroupLogs(directory, directory.isInHeap() ? log.inHeap() : log);
        groups = new ApplicationGroups(this, context, logs);
    }

    /**
     * Creates this node's replica of the store in a new cluster. It is durable when this returns.
     */
    void found(Acceptance acceptance, long replica) {
        ReplicaIdentity identity = new ReplicaIdentity(acceptance.clusterId(), replica);
        logs.found(Coordination.STORE, identity, acceptance.replicaIds(), acceptance.replicas())
                .close();
        directory.found(acceptance.clusterId(), replica);
        made = true;
    }

    /** Notes that this process has created the log of the store in another way. */
    void founded() {
        made = true;
    }

    /**
     * Creates an empty replica of the store, which joins the cluster. It is durable when this
     * returns.
     */
    void join(long cluster, long replica) {
        logs.make(Coordination.STORE, new ReplicaIdentity(cluster, replica)).close();
        directory.found(cluster, replica);
        made = true;
    }

    /**
     * Starts the replica of the store.
     *
     * @throws DamagedLogException if the log is damaged or missing
     */
    void begin(long cluster, long replica) {
        clusterId = cluster;
        replicaId = replica;
        SegmentedLog log = logs.openStore(new ReplicaIdentity(cluster, replica));
        LocalTree tree = tree();
        launch(new Opened(Coordination.STORE, null, log, made), (wal, effects) -> {
            SessionTable sessions = new SessionTable();
            Store store = new Store(sessions, Bounds.INITIAL, settings.store().configured());
            WatchHub watches = new WatchHub(store, effects, settings.heap().ofWatches());
            GroupReplica.Parts parts = new GroupReplica.Parts(store, sessions, watches);
            GroupReplica group = new GroupReplica(groupSettings(Coordination.STORE, replica), parts, wal, effects);
            tree.hosts(store, group);
            state.set(store);
            return group;
        });
        startBackups(Objects.requireNonNull(hosted(Coordination.STORE)).actor);
        groups.parkUnusedLater();
    }

    LocalTree tree() {
        return LocalTree.get(context.getSystem());
    }

    private ActorRef<AutopilotActor.Command> startAutopilot(
            String group, long replica, ActorRef<RaftActor.Command> actor) {
        ActorRef<CoordinationActor.Command> self = node();
        return context.spawnAnonymous(
                AutopilotActor.create(new AutopilotActor.Parts(
                        settings.goal(),
                        storeCalls(),
                        calls(group),
                        clusterId,
                        self(replica),
                        actor,
                        () -> votersOfStore,
                        groups::replicasOfLoneGroup,
                        event -> self.tell(new AutopilotPublished(event)))),
                OwnDispatcher.props());
    }

    private void startBackups(ActorRef<RaftActor.Command> store) {
        CoordinationSettings.Backups wanted = settings.backups();
        Duration every = settings.backupInterval();
        if (every.isZero()) {
            return;
        }
        ActorRef<CoordinationActor.Command> self = node();
        Timing timing = Timing.of(context.getSystem());
        BackupActor.Parts parts = new BackupActor.Parts(
                every,
                settings.isTransient() ? settings.shutdown().timeout() : Duration.ZERO,
                inArbiter != null ? inArbiter : new BackupFolder(Path.of(wanted.dir()), clusterId, wanted.keep()),
                () -> BackupCollector.ask(new Kv(storeCalls()), self::tell, timing),
                timing,
                store,
                self::tell);
        backups = context.spawnAnonymous(BackupActor.create(parts), OwnDispatcher.mailboxOn(Aside.WORK));
    }

    <C, R> void launch(Replicated<C, R> replicated, Opened opened) {
        long replica = opened.log().recovery().identity().replicaId();
        launch(opened, (wal, effects) -> {
            SessionTable sessions = new SessionTable();
            Surroundings runtime = Surroundings.of(context.getSystem());
            StateMachine machine = new ApplicationMachine<>(replicated, runtime::nowNanos);
            return new GroupReplica(
                    groupSettings(replicated.name(), replica),
                    new GroupReplica.Parts(machine, sessions, WatchService.none(effects)),
                    wal,
                    effects);
        });
    }

    /**
     * A log that was opened for a replica.
     *
     * @param replicated null for the store
     * @param made whether the log is new
     */
    record Opened(String group, @Nullable Replicated<?, ?> replicated, SegmentedLog log, boolean made) {}

    private void launch(Opened opened, RaftActor.ReplicaFactory factory) {
        String name = opened.group();
        long replica = opened.log().recovery().identity().replicaId();
        ActorRef<CoordinationActor.Command> self = context.getSelf();
        RaftActor.Parts parts = new RaftActor.Parts(
                environment,
                transport,
                opened.log(),
                opened.made(),
                settings,
                event -> self.tell(new ReplicaPublished(name, event)),
                why -> self.tell(new ReplicaStopped(name, why)));
        ActorRef<RaftActor.Command> actor = context.spawn(
                RaftActor.create(groupSettings(name, replica), parts, factory),
                "group-" + name,
                OwnDispatcher.mailboxOn(DispatcherSelector.sameAsParent()));
        context.watchWith(actor, new ActorStopped(name));
        actor.tell(new RaftActor.Obey(permit));
        HostedReplica each =
                new HostedReplica(name, opened.replicated(), replica, actor, startAutopilot(name, replica, actor));
        replicas.put(GroupId.of(name), each);
        tellLocated(each);
    }

    private GroupSettings groupSettings(String name, long replica) {
        boolean isStore = name.equals(Coordination.STORE);
        return new GroupSettings(
                name,
                clusterId,
                self(replica),
                // The autopilot chooses the voters of the store, and all voters of transient nodes.
                isStore || settings.isTransient() ? 0 : settings.wantedVotersOfGroups(),
                settings.raft().core(replica, settings.heap()),
                settings.raft().tick().toNanos(),
                isStore ? settings.raft().limits() : settings.raft().limits().withLogOfAtMost(GROUP_LOG_BYTES),
                settings.heap().ofReplica(isStore, directory.isInHeap()));
    }

    ReplicaAddress self(long replica) {
        return new ReplicaAddress(replica, node, transport.endpoint());
    }

    private GroupClient storeCalls() {
        return calls(GroupId.of(Coordination.STORE));
    }

    GroupClient calls(String group) {
        return calls(GroupId.of(group));
    }

    private GroupClient calls(long group) {
        return new GroupClient(group, client::tell, Duration.ofSeconds(5), Timing.of(context.getSystem()));
    }

    void on(ReplicaHostCommand command) {
        if (command instanceof ReplicaPublished published) {
            onReplicaPublished(published);
        } else if (command instanceof AdmissionAnswered answered) {
            onAdmissionAnswered(answered);
        } else if (command instanceof AutopilotPublished autopilotEvent) {
            news.publish(autopilotEvent.event());
        } else if (command instanceof ReplicaHostCommand.SavedBackup saved) {
            count(saved.event());
            noteBackupProblem(saved.event().problem());
            news.publish(saved.event());
        } else if (command instanceof ReplicaHostCommand.BackupIsCurrent) {
            noteBackupProblem("");
            counted = new CoordinationStats.Backups(
                    counted.written(), counted.failed(), Instant.ofEpochMilli(System.currentTimeMillis()));
        } else if (command instanceof ReplicaStopped gone) {
            onReplicaStopped(gone.group(), gone.why());
        } else if (command instanceof ReplicaHostCommand.Continue next) {
            next.work().run();
        } else if (command instanceof Retired retired) {
            onRetired(retired);
        } else if (command instanceof ActorStopped ended) {
            onActorStopped(replicas.remove(GroupId.of(ended.group())));
        } else if (command instanceof Decommission.Request request) {
            decommissions++;
            CompletionStage<Void> done = request.done();
            done.whenComplete((nothing, failure) -> {
                if (failure != null) {
                    node().tell(new ReplicaHostCommand.DecommissionFailed());
                }
            });
            groups.parkIdle(request.patience())
                    .thenAccept(idle -> decommission(request, idle))
                    .exceptionally(failure -> {
                        String why = "node " + node + " cannot hand its groups over: "
                                + GroupClient.causeOf(failure).getMessage();
                        request.done().completeExceptionally(CoordinationException.refused(Reason.CHANGE_REFUSED, why));
                        return null;
                    });
        } else if (command instanceof ReplicaHostCommand.Freeze freeze) {
            BackupCollector.begin(freeze, new BackupCollector.Place(clusterId, node), this, state::get);
        } else if (command instanceof ReplicaHostCommand.Observe observe) {
            observe(observe.figures());
        } else if (command instanceof ReplicaHostCommand.DecommissionFailed) {
            decommissions--;
        } else if (command instanceof ReplicaHostCommand.DecommissionEnded ended) {
            decommissionRequests.answer(ended);
        } else if (command instanceof HandOverTimedOut) {
            replicas.values().forEach(each -> context.stop(each.actor));
        }
    }

    /** See {@link BackupCollector#ofRunning}. */
    CompletionStage<Backup> backupOfRunning(HostedReplica store, Timing timing) {
        return BackupCollector.ofRunning(store, new BackupCollector.Place(clusterId, node), this, state::get, timing);
    }

    private void onReplicaStopped(String group, String why) {
        boolean isStore = group.equals(Coordination.STORE);
        HostedReplica each = hosted(group);
        if (each != null) {
            each.hasFailed = true;
        }
        if (!isStore || !isOutgrown()) {
            failed |= isStore;
            news.publish(new CoordinationEvent.Stopped("group '" + group + "': " + why));
        }
    }

    /** Tells listeners when no replica waits for space any more. */
    private void onDiskFreed(HostedReplica each) {
        failed &= each.replicated != null;
        if (!failed && replicas.values().stream().noneMatch(any -> any.diskFull)) {
            news.publish(new CoordinationEvent.Joined(clusterId, replicaId));
        }
    }

    private void noteBackupProblem(String why) {
        HostedReplica store = replicas.get(GroupId.of(Coordination.STORE));
        if (store != null) {
            store.actor.tell(new RaftActor.BackupProblem(why));
        }
    }

    private void count(CoordinationEvent.BackedUp backup) {
        CoordinationStats.Backups before = counted;
        counted = backup.problem().isEmpty()
                ? new CoordinationStats.Backups(
                        before.written() + 1, before.failed(), Instant.ofEpochMilli(System.currentTimeMillis()))
                : new CoordinationStats.Backups(before.written(), before.failed() + 1, before.newest());
    }

    private void observe(CompletableFuture<ReplicaHostCommand.Figures> figures) {
        long connectionsLost = transport.connectionsLost();
        ClientPlaces clients = transport.clients();
        CoordinationStats.Backups saved = counted;
        List<CompletableFuture<CoordinationStats.Replica>> answers = new ArrayList<>();
        for (HostedReplica each : replicas.values()) {
            CompletableFuture<CoordinationStats.Replica> answer = new CompletableFuture<>();
            answers.add(answer);
            each.actor.tell(new RaftActor.Observe(answer));
        }
        CompletionStage<Void> all = CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new));
        all.thenRun(() -> figures.complete(new ReplicaHostCommand.Figures(
                answers.stream().map(CompletableFuture::join).toList(), connectionsLost, saved, clients)));
    }

    private void decommission(Decommission.Request request, ApplicationGroups.Idle idle) {
        List<String> kept = idle.kept();
        if (kept.isEmpty() || mayEndGroups(request)) {
            Map<String, Long> own = new TreeMap<>(idle.led());
            replicas.values().forEach(each -> own.put(each.name, each.replica));
            // A node that stays after a refusal of one of its groups keeps its vote in the store.
            boolean mayStay = !mayEndGroups(request);
            List<Decommission> first = new ArrayList<>();
            List<Decommission> last = new ArrayList<>();
            own.forEach((group, replica) -> (mayStay && group.equals(Coordination.STORE) ? last : first)
                    .add(decommission(group, replica, request)));
            Decommission.begin(request, first, last);
        } else {
            String why = "the groups " + kept + " may need the logs of node " + node + ", which does not run them, and"
                    + " the store has not taken those: " + idle.advice();
            request.done().completeExceptionally(CoordinationException.refused(Reason.CHANGE_REFUSED, why));
        }
    }

    /** A transient node parks its groups when it stops, and a lone one has no heir. */
    private boolean mayEndGroups(Decommission.Request request) {
        return request.lastMayGo() && (isAlone() || settings.isTransient() || directory.isInHeap());
    }

    /** Nodes that are away may return, and those that are joining are not in the store yet. */
    private boolean isAlone() {
        return hosted(Coordination.STORE) != null
                && nodesOfStore.size() == 1
                && Set.of(replicaId).containsAll(ConsensusPeers.expected(context.getSystem(), clusterId));
    }

    private Decommission decommission(String group, long replica, Decommission.Request request) {
        boolean isStore = group.equals(Coordination.STORE);
        Ending withData = isStore && request.lastMayGo() ? Ending.IF_NONE_IS_AWAY : Ending.REFUSED;
        boolean forgetful = directory.isInHeap();
        return new Decommission(
                group,
                calls(group),
                () -> isStore
                        ? new Leaver(replica, forgetful, ConsensusPeers.expected(context.getSystem(), clusterId))
                        : new Leaver(replica, forgetful, Set.of(), nodesOfStore),
                request.patience(),
                new Decommission.Last(
                        mayEndGroups(request) ? Ending.ALLOWED : withData,
                        !isStore && forgetful && !settings.isTransient() && !isAlone(),
                        "no other replica of group '" + group + "' is alive, so its data would be gone with node "
                                + node
                                + (isStore ? ": start another node first" : ": run the group on another node first")));
    }

    private void onAdmissionAnswered(AdmissionAnswered answered) {
        HostedReplica each = replicas.get(GroupId.of(answered.group()));
        if (each == null) {
            return;
        }
        if (each.admission.answered(answered.failure())) {
            String why =
                    String.valueOf(Objects.requireNonNull(answered.failure()).getMessage());
            news.publish(new CoordinationEvent.Stopped("group '" + each.name + "' rejected this node: " + why));
        }
    }

    private void noteNodes(HostedReplica each) {
        if (each.name.equals(Coordination.STORE)) {
            votersOfStore = each.votingNodes();
            nodesOfStore = each.addresses.stream().map(ReplicaAddress::node).toList();
        }
    }

    private void onReplicaPublished(ReplicaPublished published) {
        HostedReplica each = replicas.get(GroupId.of(published.group()));
        if (each == null) {
            return;
        }
        GroupEvent event = published.event();
        boolean isStore = published.group().equals(Coordination.STORE);
        each.take(event);
        if (event instanceof GroupEvent.DiskFull full) {
            onReplicaStopped(each.name, full.why());
        } else if (event instanceof GroupEvent.DiskFreed) {
            LOG.info("the log is written again: group={}", each.name);
            onDiskFreed(each);
        } else if (event instanceof GroupEvent.Lag lag && isStore) {
            ServingNode.get(context.getSystem()).lags(lag.isBehind(), lag.missesWrites());
        } else if (event instanceof GroupEvent.HeapTooSmall small) {
            onHeapTooSmall(each, small);
        } else if (event instanceof GroupEvent.Outdated outdated) {
            each.outdated = outdated.why();
            if (!isStore) {
                each.drain();
            }
        }
        if (event instanceof GroupEvent.Reconfigured reconfigured) {
            CoordinationEvent before = each.knownLeader();
            each.addresses = reconfigured.addresses();
            each.configuration = reconfigured.configuration();
            noteNodes(each);
            CoordinationEvent now = each.knownLeader();
            if (isStore && now != null && !now.equals(before)) {
                // A new replica knows the leader's id before it knows the leader's node.
                news.publish(now);
            }
            each.admission.configured(reconfigured.configuration().contains(each.replica)
                    && reconfigured.addresses().contains(self(each.replica)));
            if (each.out && reconfigured.configuration().contains(each.replica)) {
                each.out = false;
                news.publish(new CoordinationEvent.Joined(clusterId, each.replica));
            }
        } else if (event instanceof GroupEvent.Removed) {
            if (!isDecommissioning() && !leaving) {
                LOG.warn("replica was removed from its group, asks to join again: group={}", each.name);
            }
            each.out = isStore;
        } else if (event instanceof GroupEvent.DecommissionRequested request) {
            decommissionRequests.take(each.name, request);
        } else if (event instanceof GroupEvent.StatesDiffer differ) {
            LOG.error("replica states differ: group={} index={} reason={}", each.name, differ.index(), differ.what());
        } else if (event instanceof GroupEvent.StateFills fills) {
            LOG.warn("the store fills up: used={} limit={}", fills.takenBytes(), fills.limitBytes());
        }
        if (event instanceof GroupEvent.LeaderChanged changed) {
            noteBackupProblem("");
            each.leader = changed;
            if (whenStopped != null && changed.role() != Role.LEADER) {
                each.drain();
            }
        }
        passOn(each, event);
    }

    private void passOn(HostedReplica each, GroupEvent event) {
        if (event instanceof GroupEvent.Reconfigured) {
            groups.reconfigured();
        }
        each.autopilot.tell(new AutopilotActor.Published(event));
        if (each.replicated == null) {
            if (backups != null) {
                backups.tell(new BackupActor.Published(event));
            }
            CoordinationEvent translated = each.translate(event);
            if (translated != null && !((isDecommissioning() || leaving) && each.followsRemoval(event))) {
                news.publish(translated);
            }
        }
    }

    /** Replaces a replica whose log is outdated by a new one with an id of its own. */
    private void onActorStopped(@Nullable HostedReplica gone) {
        if (gone != null && gone.replicated == null) {
            tree().gone();
            ServingNode.get(context.getSystem()).lags(false, false);
        }
        if (gone != null) {
            context.stop(gone.autopilot);
            if (gone.diskFull && gone.replicated != null && takesGroups()) {
                onDiskFreed(gone); // Its next start finds out whether the disk works.
            }
        }
        if (gone != null && gone.replicated != null && !gone.outdated.isEmpty() && whenStopped == null) {
            groups.setAside(gone.name, gone.outdated);
            node().tell(new CoordinationActor.Host(gone.replicated));
        }
        endIfEmpty();
    }

    /** Returns the node's replica id, 0 before {@link #begin}. */
    long replicaId() {
        return replicaId;
    }

    long clusterId() {
        return clusterId;
    }

    boolean isTransient() {
        return settings.isTransient();
    }

    /** Returns whether the node stays in its cluster, with a replica of the store. */
    boolean takesGroups() {
        return !released && !closing;
    }

    /**
     * Returns whether the replica of the store takes part: no other process was found with its id.
     */
    boolean isActive() {
        HostedReplica store = replicas.get(GroupId.of(Coordination.STORE));
        return store != null && store.active;
    }

    /** Returns whether an earlier process has created the replica of the store. */
    boolean isRestarted() {
        return replicaId != 0 && !made;
    }

    /** Returns the replica of a group; null if none runs here. */
    @Nullable
    HostedReplica hosted(String group) {
        return group.equals(Coordination.STORE) && released ? null : replicas.get(GroupId.of(group));
    }

    List<HostedReplica> groupsOfApplications() {
        return replicas.values().stream()
                .filter(each -> each.replicated != null)
                .toList();
    }

    /** Returns whether the replica of the store has ended while it was in its group. */
    boolean hasLostStore() {
        return replicaId != 0 && !released && hosted(Coordination.STORE) == null;
    }

    /** Returns false once the replicas were told to stop. */
    boolean isRunning() {
        return !abandoned && whenStopped == null;
    }

    /** Returns whether the replica of the store has stopped after an error. */
    boolean hasFailed() {
        return failed;
    }

    boolean isDecommissioning() {
        return decommissions > 0;
    }

    /** Stops the replica of the store, which was removed for good. Its clients go to others. */
    void release() {
        released = true;
        tellStore(RaftActor.Wake.CLOSE);
    }

    /** Returns why the heap of this process cannot hold that store; empty if it can. */
    String whyNotHeld(StoreStatus store) {
        long held = settings.heap().ofReplica(true, directory.isInHeap()).stateBytes();
        // Locks may exceed the quota by a fifth, which the heaps of the present voters allow.
        long room = replicaId == 0 ? held : held + held / 5;
        // With its history, a replica may take half as much again.
        long taken = Math.max(store.liveBytes(), (store.liveBytes() + store.historyBytes()) / 3 * 2);
        return taken <= room || store.quotaBytes() <= held ? "" : tooSmallFor(taken);
    }

    private String tooSmallFor(long stateBytes) {
        HeapShares heap = settings.heap();
        boolean isInHeap = directory.isInHeap();
        return "the heap of this node holds " + heap.state(isInHeap) + " bytes of the store, which takes up to "
                + stateBytes + ": " + heap.adviceFor(stateBytes + stateBytes / 4, isInHeap);
    }

    /** Returns whether the node has given its replica of the store up, for lack of heap. */
    boolean isOutgrown() {
        return !outgrown.isEmpty();
    }

    private void onHeapTooSmall(HostedReplica store, GroupEvent.HeapTooSmall small) {
        outgrown = tooSmallFor(small.stateBytes());
        store.actor.tell(RaftActor.Wake.CLOSE);
        if (small.votes() || settings.isTransient()) {
            onOutgrown(false, 0);
        }
        if (!small.votes()) {
            ActorRef<CoordinationActor.Command> self = node();
            Timing timing = Timing.of(context.getSystem());
            CompletionStage<Boolean> out =
                    new OutgrownLearner(new GroupAdmin(storeCalls()), store.replica, timing, () -> !closing).remove();
            Kv kv = new Kv(storeCalls());
            // This replica has seen only a part of the store.
            out.thenAccept(isOut -> kv.status()
                    .whenComplete((status, failure) -> self.tell(new ReplicaHostCommand.Continue(
                            () -> onOutgrown(isOut, status == null ? 0 : status.liveBytes())))));
        }
    }

    /** @param storeBytes as the leader counts them; 0 = unknown */
    private void onOutgrown(boolean isClient, long storeBytes) {
        if (!failed) {
            failed = !isClient;
            outgrown = storeBytes > settings.heap().state(directory.isInHeap()) ? tooSmallFor(storeBytes) : outgrown;
            if (isClient) {
                LOG.warn("this node has given its replica up, and goes on as a client: reason={}", outgrown);
            }
            news.publish(
                    isClient
                            ? new CoordinationEvent.Waiting(NO_REPLICA + outgrown)
                            : new CoordinationEvent.Stopped(outgrown));
        }
    }

    /** Answers a request on a node that hosts no replicas. */
    static void answerWithoutReplicas(ReplicaHostCommand command) {
        if (command instanceof Decommission.Request request) {
            request.done().complete(null);
        } else if (command instanceof ReplicaHostCommand.Freeze freeze) {
            freeze.backup().completeExceptionally(BackupCollector.nothing());
        } else if (command instanceof ReplicaHostCommand.Observe observe) {
            observe.figures()
                    .complete(new ReplicaHostCommand.Figures(
                            List.of(), 0, CoordinationStats.Backups.NONE, ClientPlaces.NONE));
        }
    }

    /** Tells the store of a crash, and has the autopilots look at the members again. */
    void memberChanged(MembershipEvent event) {
        if (event instanceof MembershipEvent.MemberFailed dead
                && dead.evidence().refused()) {
            tellStore(new RaftActor.Crashed(SessionOwner.processOf(dead.member().id())));
        }
        replicas.values().forEach(each -> each.autopilot.tell(AutopilotActor.Wake.MEMBERS));
    }

    /** Returns why this node cannot remain the replica that its directory names; else empty. */
    String outdated() {
        HostedReplica store = replicas.get(GroupId.of(Coordination.STORE));
        return store == null || whenStopped != null ? "" : store.outdated;
    }

    /** Stops all replicas without a handover, then calls {@code then}. */
    void abandon(Runnable then) {
        whenStopped = then;
        closing = true;
        abandoned = true;
        if (backups != null) {
            context.stop(backups);
        }
        replicas.values().forEach(HostedReplica::drain);
        endIfEmpty();
    }

    private ActorRef<CoordinationActor.Command> node() {
        return context.getSelf();
    }

    /** Returns whether a replica has yet to ask its group, as {@link #tick} does. */
    boolean isJoining() {
        return replicas.values().stream().anyMatch(each -> mayAsk(each) && !each.admission.isSettled());
    }

    private boolean mayAsk(HostedReplica each) {
        return each.active && !isDecommissioning() && !leaving && whenStopped == null;
    }

    /** Asks groups to add this node's replicas, or to update their addresses. */
    void tick() {
        ActorRef<CoordinationActor.Command> self = node();
        for (HostedReplica each : replicas.values()) {
            if (mayAsk(each) && each.admission.tick()) {
                GroupClient groupClient = new GroupClient(
                        GroupId.of(each.name), client::tell, Duration.ofSeconds(2), Timing.of(context.getSystem()));
                groupClient
                        .ask((core, deadline, now) ->
                                core.ask(id -> new Request.AddReplica(id, self(each.replica)), deadline, now))
                        .whenComplete((done, failure) -> self.tell(new AdmissionAnswered(each.name, failure)));
            }
        }
    }

    void arrived(long connection, List<Packet> packets) {
        // Packets that arrive together on one connection are nearly always for one group.
        int from = 0;
        while (from < packets.size()) {
            long group = groupOf(packets.get(from));
            int to = from + 1;
            while (to < packets.size() && groupOf(packets.get(to)) == group) {
                to++;
            }
            HostedReplica target = replicas.get(group);
            if (target != null && !groups.handover.offers(group)) {
                target.actor.tell(new RaftActor.Arrived(connection, packets.subList(from, to)));
            } else {
                refuse(connection, packets.subList(from, to));
            }
            from = to;
        }
    }

    private static long groupOf(Packet packet) {
        if (packet instanceof Packet.ToReplica to) {
            return to.group();
        }
        if (packet instanceof Packet.Report report) {
            return report.group();
        }
        if (packet instanceof Packet.Answer answer) {
            return answer.group();
        }
        return packet instanceof Packet.Ask ask ? ask.group() : 0;
    }

    private void refuse(long connection, List<Packet> packets) {
        for (Packet packet : packets) {
            if (packet instanceof Packet.ToReplica
                    || (packet instanceof Packet.Ask ask && ask.request() instanceof Request.AddReplica)) {
                groups.isCalled(groupOf(packet));
            }
            if (packet instanceof Packet.Ask ask) {
                transport.answer(connection, new Packet.Answer(ask.group(), groups.handover.answer(ask)));
            }
        }
    }

    boolean leads() {
        return replicas.values().stream().anyMatch(each -> each.leader != null && each.leader.role() == Role.LEADER);
    }

    void closed(long connection) {
        replicas.values().forEach(each -> each.actor.tell(new RaftActor.Closed(connection)));
    }

    void unreachable(String endpoint, boolean refused) {
        replicas.values().forEach(each -> each.actor.tell(new RaftActor.Unreachable(endpoint, refused)));
    }

    /**
     * Updates where membership sees the replicas of this cluster.
     *
     * @param others endpoints of other live members that advertise this node's replica
     * @param seen how this node sees the members
     */
    void located(Map<Long, String> endpoints, List<String> others, SeenMembers seen) {
        if (!endpoints.equals(located) || !others.equals(rivals) || !seen.equals(members)) {
            members = seen;
            located = endpoints;
            rivals = others;
            replicas.values().forEach(this::tellLocated);
        }
    }

    void tellAll(RaftActor.Command command) {
        replicas.values().forEach(each -> each.actor.tell(command));
    }

    /**
     * Returns the facts of the replicas, the store's first; none unless that has taken part.
     * Groups of applications may still need a take-over after the store was released.
     */
    CompletionStage<List<ReplicaFacts>> inspect() {
        List<CompletableFuture<ReplicaFacts>> answers = new ArrayList<>();
        if ((isActive() || released) && isRunning()) {
            for (HostedReplica each : Stream.concat(
                            Stream.ofNullable(hosted(Coordination.STORE)), groupsOfApplications().stream())
                    .toList()) {
                CompletableFuture<ReplicaFacts> answer = new CompletableFuture<>();
                answers.add(answer);
                each.actor.tell(new RaftActor.Inspect(answer));
            }
        }
        return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
                .thenApply(all -> answers.stream().map(CompletableFuture::join).toList());
    }

    /** Sends a message to the replica of the store, if there is one. */
    void tellStore(RaftActor.Command command) {
        HostedReplica store = replicas.get(GroupId.of(Coordination.STORE));
        if (store != null) {
            store.actor.tell(command);
        }
    }

    /** Asks other nodes for the voters of a group that membership does not locate. */
    void search(HostedReplica each, Executor actor) {
        GroupAdmin group = new GroupAdmin(calls(each.name).within(Duration.ofSeconds(2)));
        for (long node : each.search.toAsk(each.replica, each.configuration, located)) {
            group.status(Objects.requireNonNull(located.get(node)))
                    .thenAcceptAsync(
                            status -> {
                                if (each.search.found(node, status.replica())) {
                                    tellLocated(each);
                                }
                            },
                            actor);
        }
    }

    /**
     * Asks each node to add a replica, which tells those with an idle log that it is needed. Only
     * one call searches for a leader, so the application's calls can hold back the usual request.
     */
    void callForLogs(HostedReplica each) {
        if (mayAsk(each) && !each.configuration.isVoter(each.replica)) {
            GroupClient group = calls(each.name).within(Duration.ofMillis(500));
            ReplicaAddress self = self(each.replica);
            for (String endpoint : located.values()) {
                group.ask((core, deadline, now) ->
                        core.askAt(endpoint, id -> new Request.AddReplica(id, self), deadline, now));
            }
        }
    }

    private void tellLocated(HostedReplica each) {
        each.actor.tell(new RaftActor.Located(
                each.search.endpoints(located), each.replica == replicaId ? rivals : List.of(), members));
    }

    /** Returns the endpoints of the store's replicas, from its configuration. */
    List<String> endpoints() {
        HostedReplica store = replicas.get(GroupId.of(Coordination.STORE));
        return store == null
                ? List.of()
                : store.addresses.stream()
                        .map(ReplicaAddress::endpoint)
                        .filter(endpoint -> !endpoint.isEmpty())
                        .toList();
    }

    /** Returns events that describe the current state, for a new listener. */
    List<CoordinationEvent> currentEvents() {
        List<CoordinationEvent> events = new ArrayList<>();
        if (isOutgrown() && !failed) {
            events.add(new CoordinationEvent.Waiting(NO_REPLICA + outgrown));
        }
        HostedReplica store = replicas.get(GroupId.of(Coordination.STORE));
        if (store != null && store.leader != null) {
            CoordinationEvent event = store.translate(store.leader);
            if (event != null) {
                events.add(event);
            }
        }
        return events;
    }

    /** Transfers leadership to other nodes, then stops all replicas. */
    void stop(Runnable then) {
        whenStopped = then;
        closing = true;
        for (HostedReplica each : replicas.values()) {
            ActorRef<GroupStatus> answer =
                    context.messageAdapter(GroupStatus.class, status -> new Retired(status.group(), status));
            each.actor.tell(new RaftActor.Retire(answer));
        }
        context.scheduleOnce(HAND_OVER, context.getSelf(), new HandOverTimedOut());
        endIfEmpty();
    }

    private void onRetired(Retired retired) {
        HostedReplica each = replicas.get(GroupId.of(retired.group()));
        boolean alone = retired.status().replicas().size() <= 1;
        if (each != null && (alone || !retired.status().role().equals("leader"))) {
            context.stop(each.actor);
        }
    }

    void endIfEmpty() {
        Runnable then = whenStopped;
        if (then != null && replicas.isEmpty() && !groups.hasOpenLogs()) {
            whenStopped = null;
            then.run();
        }
    }
}
