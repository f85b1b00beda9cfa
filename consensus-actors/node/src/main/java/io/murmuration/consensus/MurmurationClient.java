package io.murmuration.consensus;

import akka.Done;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.annotation.InternalApi;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.RateLimit;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Uses a cluster without being a member of it: keys, watches, sessions, leases, locks, elections,
 * queues, topics, barriers, numbers, rate limits and configuration.
 *
 * <pre>{@code
 * try (MurmurationClient client = MurmurationClient.connect("10.0.0.1:7300, 10.0.0.2:7300")) {
 *     client.kv().blocking().put("colour", "red");
 * }
 * }</pre>
 *
 * <p>The addresses are those at which some voters accept connections ({@code
 * murmuration.consensus.bind}). The client learns those of the others, also when voters are
 * replaced. Thread-safe; one client serves a whole process.
 */
public final class MurmurationClient implements AutoCloseable {

    private static final String SETTINGS = """
            murmuration { membership.bind.port = 0, management.enabled = off }
            murmuration.consensus { role = client, transport = sockets }
            akka {
              actor.provider = local
              daemonic = on
              coordinated-shutdown.exit-jvm = off
            }
            """;

    private final ActorSystem<Void> system;
    private final Coordination coordination;

    private MurmurationClient(ActorSystem<Void> system) {
        this.system = system;
        coordination = Coordination.get(system);
    }

    /**
     * Connects to a cluster, and waits for its leader until the deadline of a request ({@code
     * murmuration.consensus.client.deadline}, 10 s).
     *
     * @param addresses host:port of one or more voters, with commas between them
     * @throws CoordinationException if no leader answers in time; the message says what failed
     * @throws IllegalArgumentException if an address is malformed
     */
    public static MurmurationClient connect(String addresses) throws InterruptedException {
        return connect(addresses, Map.of());
    }

    /**
     * Connects to a cluster with further settings.
     *
     * @param settings such as {@code Map.of("murmuration.consensus.client.deadline", "3 s")};
     *     {@code application.conf} has those of nodes, and is not read
     * @see #connect(String)
     */
    public static MurmurationClient connect(String addresses, Map<String, ?> settings) throws InterruptedException {
        MurmurationClient client = open(addresses, settings);
        try {
            new ClusterStart(client.coordination)
                    .await(client.coordination.settings().client().deadline());
            return client;
        } catch (CoordinationException | IllegalStateException | InterruptedException e) {
            client.close();
            throw e;
        }
    }

    /**
     * Returns a client at once, which connects meanwhile. Requests wait for the connection until
     * their deadline.
     *
     * @param addresses as in {@link #connect(String)}
     * @param settings as in {@link #connect(String, Map)}
     */
    public static MurmurationClient open(String addresses, Map<String, ?> settings) {
        return open(addresses, settings, OwnSystem::complete);
    }

    /**
     * Does what {@link #open} does, in a process that is a node of another cluster: the system
     * properties are those of that node, and are not read.
     */
    @InternalApi
    public static MurmurationClient openApart(String addresses, Map<String, ?> settings) {
        return open(addresses, settings, OwnSystem::apart);
    }

    private static MurmurationClient open(
            String addresses, Map<String, ?> settings, Function<Config, Config> completed) {
        return OwnSystem.withResources(() -> {
            Config own = ConfigFactory.parseMap(
                    Map.of(
                            "murmuration.membership.name",
                            "client-" + ProcessHandle.current().pid()),
                    "name of MurmurationClient");
            Config all = completed.apply(ConfigFactory.parseMap(
                            Map.of("murmuration.consensus.client.addresses", addresses),
                            "addresses of MurmurationClient")
                    .withFallback(ConfigFactory.parseMap(settings, "settings of MurmurationClient"))
                    .withFallback(own)
                    .withFallback(ConfigFactory.parseString(SETTINGS)));
            if (CoordinationSettings.from(all).contacts().addresses().isEmpty()) {
                throw new IllegalArgumentException("no address was given: name host:port of one or more voters");
            }
            return new MurmurationClient(ActorSystem.create(Behaviors.empty(), "murmuration-client", all));
        });
    }

    /** For tests. */
    Coordination coordination() {
        return coordination;
    }

    /** Returns the actor system of this client, which ends with it. */
    public ActorSystem<Void> system() {
        return system;
    }

    /** Returns the replicated store. */
    public Kv kv() {
        return coordination.kv();
    }

    /** Returns the configuration that all nodes share. */
    public io.murmuration.consensus.Config config() {
        return coordination.config();
    }

    /** Returns the leases. */
    public Leases leases() {
        return coordination.leases();
    }

    /** Returns the locks for a new owner, as {@link Coordination#locks} does. */
    public Locks locks() {
        return coordination.locks();
    }

    /** Returns the queue of this name, as {@link Coordination#queue} does. */
    public Queue queue(String name) {
        return coordination.queue(name);
    }

    /** Returns the durable topic of this name, as {@link Coordination#topic} does. */
    public DurableTopic topic(String name) {
        return coordination.topic(name);
    }

    /** Returns the durable topic of this name, with objects of a class as its messages. */
    public <T> DurableObjectTopic<T> topic(String name, Class<T> type) {
        return coordination.topic(name, type);
    }

    /** Returns the queue of this name, with objects of a class as its items. */
    public <T> ObjectQueue<T> queue(String name, Class<T> type) {
        return coordination.queue(name, type);
    }

    /** Returns the barrier of this name, as {@link Coordination#barrier} does. */
    public Barrier barrier(String name, int parties) {
        return coordination.barrier(name, parties);
    }

    /** Returns the double barrier of this name, as {@link Coordination#doubleBarrier} does. */
    public DoubleBarrier doubleBarrier(String name, int parties) {
        return coordination.doubleBarrier(name, parties);
    }

    /** Returns the latch of this name, as {@link Coordination#latch} does. */
    public Latch latch(String name, int count) {
        return coordination.latch(name, count);
    }

    /** Returns the counter of this name, as {@link Coordination#counter} does. */
    public AtomicCounter counter(String name) {
        return coordination.counter(name);
    }

    /** Returns the value of this name, as {@link Coordination#atomicValue} does. */
    public AtomicValue atomicValue(String name) {
        return coordination.atomicValue(name);
    }

    /** Returns a generator of ids, as {@link Coordination#idGenerator} does. */
    public IdGenerator idGenerator(String name) {
        return coordination.idGenerator(name);
    }

    /** Returns a rate limiter, as {@link Coordination#rateLimiter} does. */
    public RateLimiter rateLimiter(String name, RateLimit limit) {
        return coordination.rateLimiter(name, limit);
    }

    /** Opens a session that this client keeps alive, as {@link Coordination#openSession} does. */
    public CompletionStage<Session> openSession(Duration ttl) {
        return coordination.openSession(ttl);
    }

    /** Returns the election of this name, as {@link Coordination#election} does. */
    public Election election(String name) {
        return coordination.election(name);
    }

    /** Runs code in one process at a time, as {@link Coordination#lead} does. */
    public Coordination.Leading lead(String election, LeaderTask task) {
        return coordination.lead(election, task);
    }

    /** Runs code under a lock, as {@link Coordination#locked} does. */
    public <X extends Exception> void locked(String lock, Duration patience, LockTask<X> task)
            throws X, InterruptedException {
        coordination.locked(lock, patience, task);
    }

    /** Ends what runs on this client, as {@link Coordination#stopWorkers} does. */
    public CompletionStage<Done> stopWorkers(Duration patience) {
        return coordination.stopWorkers(patience);
    }

    /** Returns whether this client was told to stop, as {@link Coordination#isStopping} does. */
    public boolean isStopping() {
        return coordination.isStopping();
    }

    /** Returns the status of the cluster, and changes of its replicas. */
    public GroupAdmin admin() {
        return coordination.admin();
    }

    /**
     * Waits for code that runs under a lock or for a queue, as {@link Murmuration#close} does,
     * releases all locks, leaves all elections, ends the sessions and closes the connections. Takes
     * some seconds at most without such code. Does not wait for that if it is called by a listener,
     * or when a future of this client is completed.
     */
    @Override
    public void close() {
        OwnSystem.terminate(system);
    }
}
