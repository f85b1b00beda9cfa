package io.murmuration.consensus;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import akka.actor.typed.ExtensionSetup;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.AskPattern;
import akka.actor.typed.javadsl.Behaviors;
import akka.annotation.InternalApi;
import io.murmuration.consensus.CoordinationEvent.Joined;
import io.murmuration.consensus.api.Caller;
import io.murmuration.consensus.api.QueueCounts;
import io.murmuration.consensus.api.RateLimit;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.command.NamedKeys;
import io.murmuration.consensus.group.GroupSettings;
import io.murmuration.consensus.internal.client.ClientActor;
import io.murmuration.consensus.internal.client.ClientCounts;
import io.murmuration.consensus.internal.client.ClientFuture;
import io.murmuration.consensus.internal.client.ClientInbox;
import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.consensus.internal.client.PermitCounts;
import io.murmuration.consensus.internal.client.RunningCode;
import io.murmuration.consensus.internal.client.SharedSession;
import io.murmuration.consensus.internal.client.Timing;
import io.murmuration.consensus.internal.election.LeaderElector;
import io.murmuration.consensus.internal.election.LeaderSteps;
import io.murmuration.consensus.internal.job.JobRunner;
import io.murmuration.consensus.internal.job.JobStore;
import io.murmuration.consensus.internal.lock.LockedThread;
import io.murmuration.consensus.internal.lock.RecipeClient;
import io.murmuration.consensus.internal.manager.ManagerActor;
import io.murmuration.consensus.internal.node.BackupCollector;
import io.murmuration.consensus.internal.node.CoordinationActor;
import io.murmuration.consensus.internal.node.Decommission;
import io.murmuration.consensus.internal.node.ListenerQueue;
import io.murmuration.consensus.internal.node.LocalEnvironment;
import io.murmuration.consensus.internal.node.LocalTree;
import io.murmuration.consensus.internal.node.QuietLog;
import io.murmuration.consensus.internal.node.ReplicaHostCommand;
import io.murmuration.consensus.internal.node.ServingNode;
import io.murmuration.consensus.internal.recovery.RecoveryAccess;
import io.murmuration.consensus.internal.topic.NodeTopics;
import io.murmuration.consensus.internal.worker.WorkerNames;
import io.murmuration.consensus.internal.worker.Workers;
import io.murmuration.consensus.job.JobCycle;
import io.murmuration.consensus.transport.EventLoop;
import io.murmuration.consensus.wire.GroupId;
import io.murmuration.membership.Membership;
import io.murmuration.membership.ShutdownTask;
import io.murmuration.membership.internal.actor.OwnDispatcher;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Access of one node to consensus: the replicated key-value store, configuration, sessions, leases,
 * locks, elections, workers, and state machines of the application. There is one instance for each
 * actor system. Thread-safe.
 *
 * <p>The first request starts the node, as {@link #start} does. Before that, nothing is sent or
 * written. If membership has not been joined, the request does that too, provided that seeds or a
 * discovery are configured, or {@code expect = 1}. If the node cannot start, requests fail with the
 * reason.
 *
 * <p>The settings under {@code murmuration.consensus} say whether this node votes or is only a
 * client. For development, {@code storage = memory} and {@code expect = 1} are enough.
 */
public final class Coordination implements Extension {

    /** The name of the group that holds the store. */
    public static final String STORE = GroupSettings.STORE;

    private static final Logger LOG = LoggerFactory.getLogger(Coordination.class);
    private static final String CLIENT_DISPATCHER = CoordinationSettings.ROOT + ".client-dispatcher";
    private static final String REPLICA_DISPATCHER = CoordinationSettings.ROOT + ".replica-dispatcher";
    private static final Duration STOPPING = Duration.ofSeconds(10);
    private static final Duration LEAVING = Duration.ofSeconds(4);
    private static final Duration COUNTING = Duration.ofSeconds(2);

    private final CoordinationSettings settings;
    private final ActorRef<ClientActor.Command> client;
    private final ClientInbox inbox;
    private final Consumer<ClientActor.Command> requests;
    private final @Nullable Caller caller;
    private final ActorRef<CoordinationActor.Command> node;
    private final ActorRef<CoordinationCommand> manager;
    private final GroupClient store;
    private final RecipeClient locks;
    private final String name;
    private final ActorSystem<?> system;
    final Workers workers;
    private final RunningCode code;
    private final NodeTopics topics;
    private final PermitCounts permits;
    private final StartReminder reminder;
    private final AtomicBoolean started = new AtomicBoolean();
    private @Nullable CompletionStage<Done> handedOver;
    private volatile boolean awaitsRelief;
    private @Nullable CompletionStage<Done> codeStopped;

    /** Names of groups that this node has sent requests to, by their ids. */
    private final Map<Long, String> groupNames = new ConcurrentHashMap<>();

    /** Futures that an actor has to complete. */
    private final Map<Object, CompletableFuture<?>> answers = new ConcurrentHashMap<>();

    private Coordination(ActorSystem<?> system, CoordinationSettings settings, Premises environment) {
        this.settings = settings;
        this.system = system;
        // Before the actors start: their threads would wait while another one creates the
        // membership.
        name = Membership.get(system).settings().name();
        reminder = new StartReminder(system);
        inbox = new ClientInbox(this::joinAndStart);
        client = system.systemActorOf(
                ClientActor.create(settings.clientCore(), environment, inbox),
                "murmuration-client",
                OwnDispatcher.mailboxOn(DispatcherSelector.fromConfig(CLIENT_DISPATCHER)));
        inbox.open(client);
        requests = inbox;
        caller = null;
        node = system.systemActorOf(
                CoordinationActor.create(settings, client, environment),
                "murmuration-coordination",
                OwnDispatcher.mailboxOn(DispatcherSelector.fromConfig(REPLICA_DISPATCHER)));
        store = groupClient(STORE);
        node.tell(new CoordinationActor.Listen(new ListenerQueue(new QuietLog(store), Runnable::run)));
        code = new RunningCode();
        // A stopping node waits for listeners, not for their leaders: a listener may stop it.
        topics = new NodeTopics(code, (election, task) -> lead(election, "", LeaderSteps.of(task), true));
        permits = new PermitCounts();
        locks = recipeClient();
        manager = system.systemActorOf(ManagerActor.create(this), "murmuration-manager", OwnDispatcher.callbackProps());
        workers = new Workers(
                system,
                new LeaderElector.Context(
                        store,
                        new SharedSession(this::openSession, settings.client().candidateTtl())),
                code);
        stopInOrder(system);
        system.getWhenTerminated().thenRun(this::failAnswers);
    }

    /** Does the same as another instance, with the rights of a user. */
    private Coordination(Coordination whole, ClientInbox inbox, Caller caller) {
        settings = whole.settings;
        client = whole.client;
        system = whole.system;
        code = whole.code;
        topics = whole.topics;
        permits = whole.permits;
        reminder = whole.reminder;
        this.inbox = inbox;
        requests = inbox.hold(caller);
        this.caller = caller;
        node = whole.node;
        store = groupClient(STORE);
        locks = recipeClient();
        name = whole.name;
        manager = whole.manager;
        workers = whole.workers;
    }

    private RecipeClient recipeClient() {
        var shared = new SharedSession(this::openSession, settings.locks().sessionTtl());
        return new RecipeClient(store, settings.locks(), shared, this::nodeName, code);
    }

    /**
     * Returns the same with the rights of a user, whose sessions are its own. Elections and workers
     * stay those of this node. {@link #forget} ends the sessions.
     */
    @InternalApi
    public Coordination as(Caller caller) {
        return new Coordination(this, inbox, caller);
    }

    /** Returns whose rights this has; empty if it has those of this node. */
    @InternalApi
    public Optional<Caller> caller() {
        return Optional.ofNullable(caller);
    }

    /** Ends the sessions of {@link #as}, once each instance for its caller is forgotten. */
    @InternalApi
    public void forget() {
        caller().ifPresent(inbox::forget);
    }

    /**
     * Registers the order of shutdown: code of the application ends, workers and elections move to
     * other nodes; then sessions end, leadership is transferred and the log is synced; only then
     * does the node leave the membership.
     */
    private void stopInOrder(ActorSystem<?> system) {
        Duration phase = timeOfPhase();
        Duration wanted = settings.shutdown().timeout();
        if (phase.compareTo(wanted) < 0) {
            LOG.warn(
                    "this node will wait {} for running code when it stops, not {} as"
                            + " murmuration.consensus.shutdown.timeout says: set"
                            + " akka.coordinated-shutdown.phases.{}.timeout to the same time",
                    phase,
                    wanted,
                    StopPhase.of(system).name());
        }
        CoordinatedShutdown shutdown = CoordinatedShutdown.get(Adapter.toClassic(system));
        String waitsIn = StopPhase.of(system).name();
        if (waitsIn.equals(StopPhase.OWN)) {
            shutdown.addTask(CoordinatedShutdown.PhaseServiceStop(), "murmuration-workers", () -> {
                stopCodeOnce();
                return CompletableFuture.completedStage(Done.getInstance());
            });
        }
        shutdown.addTask(waitsIn, "murmuration-running-code", this::stopCodeOnce);
        if (settings.isTransient()) {
            if (StopPhase.comesInTime(system, StoreStop.PHASE)) {
                shutdown.addTask(StoreStop.PHASE, "murmuration-save-store", this::awaitStore);
            } else {
                LOG.warn(
                        "this node will not wait for a slow handover or backup: let the phase before-cluster-shutdown"
                                + " of akka.coordinated-shutdown.phases depend on {}",
                        StoreStop.PHASE);
            }
        }
        ShutdownTask.add(
                system,
                CoordinatedShutdown.PhaseBeforeClusterShutdown(),
                CoordinatedShutdown.PhaseClusterShutdown(),
                "murmuration-hand-over",
                this::handOver);
        shutdown.addTask(CoordinatedShutdown.PhaseBeforeActorSystemTerminate(), "murmuration-links", workers::endLinks);
    }

    /** Goes on waiting for the handover and the last backup, but no longer for running code. */
    private CompletionStage<Done> awaitStore() {
        if (awaitsRelief) {
            return stopCodeOnce();
        }
        return ShutdownTask.isInAkkaCluster(system) ? CompletableFuture.completedStage(Done.getInstance()) : handOver();
    }

    /**
     * Stops this node's part in consensus before the node leaves the cluster, in the order of a
     * shutdown. It cannot start again.
     */
    @InternalApi
    public CompletionStage<Done> stop() {
        return stopCode().thenCompose(stopped -> handOver());
    }

    /** Settings that an application lays over resolved ones do not change it. */
    private Duration timeOfPhase() {
        return StopPhase.of(system).time();
    }

    private synchronized CompletionStage<Done> stopCodeOnce() {
        CompletionStage<Done> running = codeStopped == null ? stopCode() : codeStopped;
        codeStopped = running;
        return running;
    }

    /** Ends what runs on this node, within the time that Akka gives to a phase of the shutdown. */
    private CompletionStage<Done> stopCode() {
        Duration all = timeToStop();
        Duration undisturbed = all.multipliedBy(3).dividedBy(4);
        // The rest is for workers that stop, and for the next leaders.
        Workers.Limits limits = new Workers.Limits(undisturbed, undisturbed.plus(all.dividedBy(10)));
        leave();
        return workers.stop(limits, LEAVING)
                .thenCompose(done -> workers.close(limits))
                .thenCompose(done -> {
                    CompletableFuture<Boolean> last = new CompletableFuture<>();
                    StoreStop<Boolean> relief = new StoreStop<>(store.timing(), silenceOfStop());
                    awaitsRelief = true;
                    node.tell(new CoordinationActor.AwaitRelief(last, () -> relief.moved(0)));
                    return relief.await(untilTerminated(last)).exceptionally(ended -> false);
                })
                // A final backup may take longer than Akka gives to the later phases.
                .thenCompose(last -> last ? handOver() : CompletableFuture.completedStage(Done.getInstance()));
    }

    /**
     * Tells the leader that this node stops, so that another one takes its place as a voter while
     * its workers end. The shutdown does the same. A transient node with a port for clients of
     * ZooKeeper leaves it to the shutdown, as it would lose the replica that the port needs.
     */
    @InternalApi
    public void beginToLeave() {
        if (!settings.isTransient() || !LocalTree.get(system).isWanted()) {
            leave();
        }
    }

    private void leave() {
        // The rest is for the removal of the replica, or for a final backup.
        node.tell(new CoordinationActor.Leave(timeToStop().multipliedBy(4).dividedBy(5)));
    }

    private Duration silenceOfStop() {
        return STOPPING.plus(settings.shutdown().timeout());
    }

    private Duration timeToStop() {
        Duration phase = timeOfPhase();
        Duration wanted = settings.shutdown().timeout();
        return phase.compareTo(wanted) < 0 ? phase : wanted;
    }

    /**
     * Ends the jobs, elections, workers and queue tasks of this node, which move to other nodes,
     * and waits for code that runs under a lock. The node can start none of them again; everything
     * else goes on. The shutdown does the same within {@code murmuration.consensus.shutdown}: call
     * this before it to give the code more time.
     *
     * @param patience how long to wait for the code, which is interrupted after three quarters of
     *     it. Only what {@link #lead} runs is interrupted at once, unless {@code interrupt-leaders}
     *     is off
     * @return completed when the code has returned, or after {@code patience}
     */
    public CompletionStage<Done> stopWorkers(Duration patience) {
        return workers.forApplication(workers.stop(Workers.Limits.within(patience), patience));
    }

    /** Returns whether this node was told to stop. Loops can ask this to end in time. */
    public boolean isStopping() {
        return code.isStopping()
                || CoordinatedShutdown.get(Adapter.toClassic(system))
                        .getShutdownReason()
                        .isPresent();
    }

    private synchronized CompletionStage<Done> handOver() {
        CompletionStage<Done> running = handedOver;
        if (running == null) {
            StoreStop<Done> stop = new StoreStop<>(store.timing(), silenceOfStop());
            running = stop.await(workers.holdBack()
                    .thenCompose(held -> AskPattern.<CoordinationActor.Command, Done>ask(
                            node,
                            replyTo -> new CoordinationActor.Stop(replyTo, stop::moved),
                            StoreStop.LONGEST,
                            system.scheduler())));
            handedOver = running;
        }
        return running;
    }

    /**
     * Returns the instance of {@code system}. The first call creates it from {@code
     * murmuration.consensus} in the system's configuration.
     *
     * @throws IllegalArgumentException if a setting is unknown or invalid; the message names the
     *     key, its value and what is allowed
     */
    public static Coordination get(ActorSystem<?> system) {
        return Id.INSTANCE.apply(system);
    }

    /** Returns the instance of {@code system} if it belongs to a cluster. Starts nothing. */
    @InternalApi
    public static Optional<Coordination> joined(ActorSystem<?> system) {
        return system.hasExtension(Id.INSTANCE)
                ? Optional.of(get(system)).filter(known -> known.started.get())
                : Optional.empty();
    }

    /**
     * Returns a setup that makes {@link #get} use {@code settings} instead of the configuration.
     */
    public static ExtensionSetup<Coordination> setup(CoordinationSettings settings) {
        return new Setup(system -> new Coordination(system, settings, new LocalEnvironment(system, settings)));
    }

    /**
     * Returns a setup with an environment that replaces the machine's disk and network, for tests
     * with many nodes in one process. The settings of both are ignored then.
     */
    public static ExtensionSetup<Coordination> setup(CoordinationSettings settings, Premises environment) {
        return new Setup(system -> new Coordination(system, settings, environment));
    }

    /** Returns the settings of this node. */
    public CoordinationSettings settings() {
        return settings;
    }

    /**
     * Starts consensus on this node: it bootstraps a new cluster with the nodes that it expects, or
     * joins an existing one. It joins the membership as a request does, provided that seeds or a
     * discovery are configured, or {@code expect = 1}; otherwise it waits for {@link
     * Membership#join(List)}. Further calls return the outcome of the first.
     *
     * @return completed when this node belongs to a cluster; fails with {@link
     *     IllegalStateException}, which says what to do, if it cannot. Listeners receive what it
     *     waits for meanwhile ({@link CoordinationEvent.Waiting})
     */
    public CompletionStage<Joined> start() {
        CompletableFuture<Joined> outcome = startConsensus();
        if (started.get()) {
            return outcome;
        }
        joinMembership().whenComplete((view, failure) -> {
            // After a timeout membership goes on trying.
            if (failure != null && !(GroupClient.causeOf(failure) instanceof TimeoutException)) {
                outcome.completeExceptionally(notAMember(failure));
            }
        });
        return outcome;
    }

    private CompletableFuture<Joined> startConsensus() {
        CompletableFuture<Joined> outcome = new CompletableFuture<>();
        node.tell(new CoordinationActor.Start(outcome));
        untilTerminated(outcome).thenRun(() -> started.set(true));
        return outcome;
    }

    /** Returns this node's name; empty if it depends on a port that is not bound yet. */
    private String nodeName() {
        try {
            return Membership.get(system).self().name();
        } catch (IllegalStateException notJoined) {
            return "";
        }
    }

    /** Joins the cluster if the configuration says how to, and then starts consensus. */
    private CompletionStage<?> joinAndStart() {
        return joinMembership()
                .handle((view, failure) -> failure)
                .thenCompose(failure ->
                        failure == null ? startConsensus() : CompletableFuture.failedStage(notAMember(failure)));
    }

    /** Joins the membership if the settings say how to, and does nothing otherwise. */
    private CompletionStage<?> joinMembership() {
        reminder.starting();
        return ServingNode.knowsHowToJoin(system, settings)
                ? Membership.get(system).join()
                : CompletableFuture.completedStage(null);
    }

    private static IllegalStateException notAMember(Throwable failure) {
        Throwable cause = GroupClient.causeOf(failure);
        return new IllegalStateException("this node is not a member of the cluster: " + cause.getMessage(), cause);
    }

    /** Returns the replicated store. */
    public Kv kv() {
        return new Kv(store);
    }

    /** Returns the configuration that all nodes share. */
    public Config config() {
        return new Config(store, name, settings.keptVersions());
    }

    /** Returns the leases. */
    public Leases leases() {
        return new Leases(store);
    }

    /**
     * Returns the locks for a new owner: a lock that was acquired through one {@code Locks} is not
     * held by another.
     */
    public Locks locks() {
        return new Locks(locks);
    }

    /**
     * Returns the queue of this name. It exists while it has items or consumers.
     *
     * @throws io.murmuration.consensus.api.CoordinationException if the name is not allowed
     */
    public Queue queue(String name) {
        return new Queue(locks, name);
    }

    /** Returns the queue of this name, with objects of a class as its items. */
    public <T> ObjectQueue<T> queue(String name, Class<T> type) {
        return queue(name).as(type);
    }

    /**
     * Returns the durable topic of this name.
     *
     * @throws io.murmuration.consensus.api.CoordinationException if the name is not allowed
     */
    public DurableTopic topic(String name) {
        return new DurableTopic(kv(), name, topics);
    }

    /** Returns the durable topic of this name, with objects of a class as its messages. */
    public <T> DurableObjectTopic<T> topic(String name, Class<T> type) {
        return topic(name).as(type);
    }

    /**
     * Returns the barrier of this name.
     *
     * @param parties 1 to 1,000, the same in all processes
     * @throws io.murmuration.consensus.api.CoordinationException if the name or number is not
     *     allowed
     */
    public Barrier barrier(String name, int parties) {
        return new Barrier(locks, name, parties);
    }

    /** Returns the double barrier of this name, with the limits of {@link #barrier}. */
    public DoubleBarrier doubleBarrier(String name, int parties) {
        return new DoubleBarrier(locks, name, parties);
    }

    /**
     * Returns the latch of this name.
     *
     * @param count 1 to 1,000,000, the same in all processes
     * @throws io.murmuration.consensus.api.CoordinationException if the name or number is not
     *     allowed
     */
    public Latch latch(String name, int count) {
        return new Latch(locks, name, count);
    }

    /**
     * Returns the counter of this name, which is any text of 1 to 256 bytes.
     *
     * @throws io.murmuration.consensus.api.CoordinationException if the name is not allowed
     */
    public AtomicCounter counter(String name) {
        return new AtomicCounter(store, name);
    }

    /** Returns the value of this name, with the limits of {@link #counter}. */
    public AtomicValue atomicValue(String name) {
        return new AtomicValue(kv(), name);
    }

    /**
     * Returns a new instance of the generator of this name, with the limits of {@link #counter}.
     */
    public IdGenerator idGenerator(String name) {
        return new IdGenerator(store, name, IdGenerator.USUAL_BLOCK);
    }

    /**
     * Returns a new instance for the token bucket of this name, with the limits of {@link
     * #counter}. A bucket takes space in the store only while it is not full.
     *
     * @param limit the same in all processes; else each call counts by its own
     */
    public RateLimiter rateLimiter(String name, RateLimit limit) {
        NamedKeys.LIMIT.key(name);
        return new RateLimiter(store, name, limit, this::untilTerminated, permits.of(name));
    }

    /**
     * Counts the calls of this node's rate limiters. Names after the first 99 share the empty one.
     */
    public SortedMap<String, RateLimiter.Stats> rateLimitStats() {
        return permits.stats();
    }

    /**
     * Runs {@code task} at a fixed interval, once for the whole cluster. Call this on every node
     * that may run it: one of them does, as with {@link #lead}.
     *
     * <p>A tick that is finished never runs again. One that was cut off, or that threw an
     * exception, runs again, and is marked so. Of several missed ticks the latest runs ({@link Job}
     * has other policies).
     *
     * @param job the same name on all nodes
     * @param interval 100 ms to 366 days, the same on all nodes
     * @throws IllegalArgumentException if one of them is not allowed
     */
    public Leading every(String job, Duration interval, JobTask task) {
        return schedule(Job.every(job, interval), task);
    }

    /** Runs {@code task} at the ticks of a job, as {@link #every} does. */
    public Leading schedule(Job job, JobTask task) {
        return lead(JobList.election(job), job.schedule(), runner(job, task), true);
    }

    private JobRunner runner(Job job, JobTask task) {
        JobCycle.Scheduled scheduled = new JobCycle.Scheduled(job.plan(), job.schedule(), name, Instant.now());
        return new JobRunner(new JobStore(kv(), job.name()), scheduled, task, code);
    }

    /** Does what {@link #schedule} does. The end of the result does not wait for the task. */
    @InternalApi
    public Candidacy campaign(Job job, JobTask task) {
        return election(JobList.election(job)).campaign(job.schedule(), runner(job, task), true);
    }

    /** Returns all jobs that a node has scheduled or that have run, in the order of their names. */
    public CompletionStage<List<JobStatus>> jobs() {
        return JobList.read(kv(), Instant.now());
    }

    /**
     * Forgets which ticks of a job have run, so that its next tick runs as if it were the first.
     * For a job that waits because it has run under a clock that was ahead. The node that leads the
     * job notices it within a minute.
     *
     * @return whether the job had run
     */
    public CompletionStage<Boolean> resetJob(String job) {
        return new JobStore(kv(), job).reset();
    }

    /** Returns all queues with the numbers of their items and consumers. */
    public CompletionStage<List<QueueCounts>> queues() {
        return queues(ReadMode.LINEARIZABLE);
    }

    /** Does the same with another consistency. */
    public CompletionStage<List<QueueCounts>> queues(ReadMode mode) {
        return Queue.all(store, mode);
    }

    /**
     * Returns the state of this node's replicas, and of the groups that run elsewhere. If a
     * majority answers, it includes everything that was acknowledged before the call. Completed
     * within 10 s.
     */
    public CompletionStage<Backup> backup() {
        return untilTerminated(
                BackupCollector.ask(kv(), node::tell, store.timing().forCallbacks())
                        .toCompletableFuture());
    }

    /**
     * Returns how consensus stands on this node, and what the node has counted. Sends nothing to
     * other nodes, and does not start consensus. Fails with {@link TimeoutException} if the node
     * does not answer within 2 s.
     */
    public CompletionStage<CoordinationStats> stats() {
        CompletableFuture<ReplicaHostCommand.Figures> replicas = new CompletableFuture<>();
        CompletableFuture<ClientCounts.Figures> requested = new CompletableFuture<>();
        node.tell(new ReplicaHostCommand.Observe(replicas));
        client.tell(new ClientActor.Observe(Map.copyOf(groupNames), requested));
        CompletableFuture<CoordinationStats> stats = replicas.thenCombine(
                requested,
                (own, calls) -> new CoordinationStats(
                        own.replicas(),
                        calls.commands(),
                        workers.stats(),
                        locks.waits(),
                        calls.sessionsLost(),
                        own.connectionsLost() + calls.connectionsLost(),
                        own.backups(),
                        new CoordinationStats.Clients(
                                own.clients().connected(),
                                own.clients().limit(),
                                own.clients().refused())));
        Runnable inTime = Timing.of(system)
                .forCallbacks()
                .after(COUNTING, () -> stats.completeExceptionally(new TimeoutException("not within " + COUNTING)));
        return untilTerminated(stats).whenComplete((done, failure) -> inTime.run());
    }

    /** Returns what can be done about a lost majority, with the rights of this node. */
    @InternalApi
    public RecoveryAccess recovery() {
        return new RecoveryAccess(work -> node.tell(new CoordinationActor.WithRecovery(work)));
    }

    /** Returns the users and roles, which count in a cluster with keys. */
    public UserAdmin users() {
        return new UserAdmin(store);
    }

    /** Returns the administration of the store's group: its status, and changes of its members. */
    public GroupAdmin admin() {
        return new GroupAdmin(store);
    }

    /**
     * Opens a session that this node keeps alive.
     *
     * @param ttl 100 ms to 24 h; the session lives at least this long after the last confirmed
     *     keep-alive
     */
    public CompletionStage<Session> openSession(Duration ttl) {
        CompletableFuture<Session> answer = new ClientFuture<>();
        requests.accept(new ClientActor.OpenSession(
                store.group(), ttl.toMillis(), settings.client().deadline().toNanos(), answer));
        return answer;
    }

    /**
     * Returns the election of this name. Names have 1 to 256 bytes, do not begin with an
     * underscore, and contain neither {@code #} nor control characters.
     *
     * @throws IllegalArgumentException if the name is not allowed
     */
    public Election election(String name) {
        return new Election(system, workers, name);
    }

    /** Code that this node runs while it leads, until this is closed. */
    @FunctionalInterface
    public interface Leading extends AutoCloseable {

        /**
         * Stops: interrupts the code if it runs here, waits until it has returned, and lets another
         * node lead. Does not wait if the code itself calls this, or a callback of this node.
         */
        @Override
        void close();
    }

    /**
     * Runs {@code task} on one node at a time. Call this on every node that may run it. If that
     * node dies, leaves or cannot renew its session in time, another one takes over.
     *
     * <p>The task has a thread of its own, which is interrupted before another node can lead. If it
     * does not return then, leadership is not released before the session ends; only the {@link
     * Leadership#epoch} protects data after that. A task that returns takes its turn again behind
     * all other nodes; a turn lasts at least a second. One that throws is started again, with
     * pauses; after three failures in a row the other nodes take their turn.
     *
     * @param election the same name on all nodes, with the limits of {@link #election}
     * @throws IllegalArgumentException if the name is not allowed
     */
    public Leading lead(String election, LeaderTask task) {
        return settings.shutdown().interruptLeaders()
                ? lead(election, "", LeaderSteps.of(task), false)
                : leadUntilDone(election, task);
    }

    /**
     * Does what {@link #lead} does. The task is not interrupted at once when this node stops, and
     * has to return by itself.
     */
    @InternalApi
    public Leading leadUntilDone(String election, LeaderTask task) {
        LeaderTask noted = leadership -> {
            // The thread is interrupted when the candidate leaves the election.
            RunningCode.Run run = code.beginUnlessStopping(() -> {});
            if (run != null) {
                try (run) {
                    task.run(leadership);
                }
            }
        };
        return lead(election, "", LeaderSteps.of(noted), true);
    }

    /** Waits until this node stops. */
    @InternalApi
    public void awaitStopping() throws InterruptedException {
        code.awaitStopping(Timing.FARTHEST);
    }

    private Leading lead(String election, String value, LeaderSteps steps, boolean endsByItself) {
        AtomicReference<@Nullable Thread> runs = new AtomicReference<>();
        Candidacy candidacy = election(election)
                .campaign(
                        value,
                        leadership -> {
                            runs.set(Thread.currentThread());
                            return steps.next(leadership);
                        },
                        endsByItself);
        return () -> {
            CompletableFuture<Void> left = candidacy.withdraw().toCompletableFuture();
            if (runs.get() != Thread.currentThread() && !EventLoop.runsThisThread()) {
                untilTerminated(left)
                        .toCompletableFuture()
                        .exceptionally(systemEnded -> null)
                        .join();
            }
        };
    }

    /**
     * Acquires a lock, runs {@code task} on a thread of its own, and releases the lock when it has
     * returned. Blocks until then. Code that runs under a lock may ask for the same lock again.
     *
     * @param patience how long to wait for the lock
     * @throws io.murmuration.consensus.api.CoordinationException if the lock was not acquired, or
     *     was lost while the task ran, or if this node stops and could not wait for the task any
     *     longer. The task was interrupted then, before anyone else could acquire the lock
     * @throws InterruptedException if this thread is interrupted; so is the task, which has
     *     returned
     * @throws X if the task throws it
     */
    public <X extends Exception> void locked(String lock, Duration patience, LockTask<X> task)
            throws X, InterruptedException {
        Held outer = LockedThread.current(code, lock);
        if (outer == null) {
            LockedThread.run(code, locks().lock(lock).acquire(patience), task);
        } else {
            task.run(outer);
        }
    }

    /**
     * Runs a worker on one node at a time and returns a proxy for it. Call this on every node that
     * may run the worker or that sends it messages.
     *
     * <p>The proxy sends each message to the node that runs the worker, and buffers some while no
     * node does. Every call returns the same proxy. Each message is handled once and in order, or
     * is reported to the worker's listener on this node.
     *
     * @throws IllegalArgumentException if this node has described a worker of this name
     *     differently. If another node has, the worker's listener is told, and messages are dropped
     */
    public <M> ActorRef<M> singleton(SingletonWorker<M> worker) {
        return workers.singleton(worker.described());
    }

    /**
     * Moves a worker from this node to the next candidate: it is stopped here, then started there.
     * This node goes to the end of the queue. Without other candidates the worker starts here
     * again, with a new token. Completed with whether the worker ran on this node.
     *
     * @param worker the name of a worker that {@link #singleton} runs
     */
    public CompletionStage<Boolean> handOver(String worker) {
        return workers.forApplication(workers.resign(WorkerNames.singleton(worker), "handed over on request"));
    }

    /**
     * Distributes the slots of a worker over the nodes that call this and may run them, and returns
     * the proxies of the slots. When a node dies or leaves, its slots move to other nodes at once.
     * When a node joins, slots move to it one at a time until it has its share. Each slot runs on
     * one node at a time, as with {@link #singleton}.
     *
     * @throws IllegalArgumentException if this node has described a worker of this name differently
     */
    public <M> Shards<M> sharded(ShardedWorker<M> worker) {
        return workers.sharded(worker.described());
    }

    /**
     * Runs an actor for each id that gets a message, on one node at a time, and returns the way to
     * them. Call this on every node that may run them or that sends them messages. Every call
     * returns the same object.
     *
     * @throws IllegalArgumentException if this node has described a worker of this name differently
     */
    public <M> Entities<M> entities(EntityType<M> type) {
        return workers.entities(type.described());
    }

    /** Returns the figures of each type of entities that this node has described. */
    public List<EntityStats> entityStats() {
        return workers.figures(true);
    }

    @InternalApi
    public List<EntityStats> workerStats() {
        return workers.figures(false);
    }

    /**
     * Returns a behavior for a child of a worker or of an entity, at any depth. The child then
     * handles no message after the session of that worker may have expired; such messages are
     * dropped. Any other actor fails at its start.
     */
    public static <T> Behavior<T> guardChild(Behavior<T> behavior) {
        return Behaviors.setup(context ->
                get(context.getSystem()).workers.guard(context.getSelf().path(), behavior));
    }

    /**
     * Runs a replica of an application's state machine on this node, if the node is a voter, and
     * returns a client of the group. Call this on every node that should have a replica.
     */
    public <C, R> ReplicatedGroup<C, R> run(Replicated<C, R> replicated) {
        reminder.usedBy("the group " + replicated.name());
        node.tell(new CoordinationActor.Host(replicated));
        return ask(replicated);
    }

    /** Returns a client of an application's group that runs on other nodes. */
    public <C, R> ReplicatedGroup<C, R> ask(Replicated<C, R> replicated) {
        return new ReplicatedGroup<>(replicated, groupClient(replicated.name()));
    }

    private GroupClient groupClient(String group) {
        groupNames.put(GroupId.of(group), group);
        return new GroupClient(GroupId.of(group), requests, settings.client().deadline(), Timing.of(system));
    }

    /**
     * Removes this node's replicas from their groups permanently, for a node that stops and does
     * not return. If needed, other replicas first become voters or leader, so that each group keeps
     * its majority. Afterwards this node is only a client.
     *
     * <p>A node that only leaves stays a voter, unless it is transient or a learner can take its
     * place. If too many of them leave, no majority is left.
     *
     * @param patience how long to try
     * @return completed when the replicas are removed, or if no other node has started consensus;
     *     fails with {@link io.murmuration.consensus.api.CoordinationException}, which says what
     *     prevents it
     */
    public CompletionStage<Void> decommission(Duration patience) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        Decommission.afterGossip(system, patience, left -> node.tell(new Decommission.Request(left, true, done)));
        return untilTerminated(done);
    }

    /**
     * Fails the answer when the actor system has ended: a stopped actor completes nothing.
     */
    private <T> CompletionStage<T> untilTerminated(CompletableFuture<T> answer) {
        Object key = new Object();
        answers.put(key, answer);
        CompletionStage<T> stage = answer;
        stage.whenComplete((done, failure) -> answers.remove(key));
        if (system.getWhenTerminated().toCompletableFuture().isDone()) {
            failAnswers();
        }
        return answer;
    }

    private void failAnswers() {
        IllegalStateException ended = new IllegalStateException("the actor system has ended");
        answers.values().forEach(answer -> answer.completeExceptionally(ended));
    }

    /** Returns the actor that offers these operations as messages. */
    public ActorRef<CoordinationCommand> manager() {
        return manager;
    }

    /** A registered listener. Closing it ends its calls. */
    @FunctionalInterface
    public interface Listening extends AutoCloseable {

        @Override
        void close();
    }

    /**
     * Calls {@code listener} with the events of this node, one at a time on {@code executor}. The
     * first events describe the current state.
     */
    public Listening listen(Consumer<CoordinationEvent> listener, Executor executor) {
        ListenerQueue calls = new ListenerQueue(listener, executor);
        reminder.usedBy("a listener");
        node.tell(new CoordinationActor.Listen(calls));
        return () -> {
            calls.close();
            node.tell(new CoordinationActor.Unlisten(calls));
        };
    }

    private static final class Id extends ExtensionId<Coordination> {

        private static final Id INSTANCE = new Id();

        @Override
        public Coordination createExtension(ActorSystem<?> system) {
            CoordinationSettings settings =
                    CoordinationSettings.from(system.settings().config());
            return new Coordination(system, settings, new LocalEnvironment(system, settings));
        }
    }

    private static final class Setup extends ExtensionSetup<Coordination> {

        private Setup(Function<ActorSystem<?>, Coordination> make) {
            super(Id.INSTANCE, make);
        }
    }
}
