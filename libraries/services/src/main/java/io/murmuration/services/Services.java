package io.murmuration.services;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import akka.actor.typed.javadsl.Adapter;
import akka.annotation.InternalApi;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.Kv;
import io.murmuration.consensus.SingletonWorker;
import io.murmuration.consensus.internal.node.ServingNode;
import io.murmuration.consensus.transport.Aside;
import io.murmuration.membership.Membership;
import io.murmuration.membership.Surroundings;
import io.murmuration.membership.internal.actor.OwnDispatcher;
import io.murmuration.services.api.Balancing;
import io.murmuration.services.api.Check;
import io.murmuration.services.api.Health;
import io.murmuration.services.api.ServiceDefinition;
import io.murmuration.services.api.ServiceInstance;
import io.murmuration.services.api.ServiceView;
import io.murmuration.services.internal.CatalogCopy;
import io.murmuration.services.internal.CatalogView;
import io.murmuration.services.internal.CheckRunner;
import io.murmuration.services.internal.ExternalInstances;
import io.murmuration.services.internal.FailoverCopy;
import io.murmuration.services.internal.Members;
import io.murmuration.services.internal.OwnInstance;
import io.murmuration.services.internal.OwnLinks;
import io.murmuration.services.internal.Probes;
import io.murmuration.services.internal.RegistryActor;
import io.murmuration.services.internal.RegistryCounters;
import io.murmuration.services.internal.ServiceFeed;
import io.murmuration.services.internal.ServicesActor;
import io.murmuration.services.internal.SiteCopies;
import io.murmuration.services.internal.SyntheticActor;
import io.murmuration.services.internal.dns.CatalogSource;
import io.murmuration.services.internal.dns.DnsServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The catalogue of services: which instances exist, where, and whether they work. There is one for
 * each actor system. Thread-safe; no method blocks.
 *
 * <p>An instance is <em>in rotation</em> if it is neither critical nor in maintenance, and its
 * member is not declared dead. The last is each node's own decision, so that it takes effect at
 * once and is undone if the member recovers. A process that is no member does not know who is dead:
 * there an instance of a crashed node stays until its session ends ({@code
 * murmuration.services.session-ttl}).
 *
 * <p>Futures fail with {@link io.murmuration.consensus.api.CoordinationException}, and are
 * completed on this node's client thread.
 */
public final class Services implements Extension {

    private static final Logger LOG = LoggerFactory.getLogger(Services.class);

    private static final String DEFINED = "the instances of its settings";

    /** Look-ups wait so long for instances that a working store does not take, as it is full. */
    private static final Duration REGISTERING = Duration.ofSeconds(10);

    private final ActorSystem<?> system;
    private final ServicesSettings settings;
    private final Membership membership;
    private final Kv kv;
    private final Members members;
    private final ActorRef<RegistryActor.Command> registry;
    private final ExternalInstances external;
    private final ActorRef<ServicesCommand> manager;
    private final RegistryCounters counters = new RegistryCounters();

    /** The registrations of this process that are open, by what makes their ids differ. */
    private final Map<String, OwnInstance> open = new ConcurrentHashMap<>();

    /** The instances of the settings, unless they are deferred. */
    private final List<Registration> defined = new ArrayList<>();

    private boolean deferred;

    private @Nullable CompletableFuture<InetSocketAddress> dns;
    private @Nullable DnsServer dnsServer;

    private Services(ActorSystem<?> system) {
        this.system = system;
        settings = ServicesSettings.from(system.settings().config());
        membership = Membership.get(system);
        kv = Coordination.get(system).kv();
        // A client needs no members, but the instances of the settings wait for a join.
        members =
                Members.of(membership, isMember(system) || !settings.instances().isEmpty(), kv);
        external = new ExternalInstances(kv, members);
        CheckRunner runner = new Probes(settings.scripts(), system.dispatchers().lookup(Aside.CHECKS));
        registry = system.systemActorOf(
                RegistryActor.create(settings, runner, counters), "murmuration-services", OwnDispatcher.props());
        manager = system.systemActorOf(
                ServicesActor.create(this), "murmuration-services-manager", OwnDispatcher.callbackProps());
        CoordinatedShutdown.get(Adapter.toClassic(system))
                .addTask(CoordinatedShutdown.PhaseBeforeServiceUnbind(), "murmuration-deregister", () -> {
                    stopDns();
                    return deregisterAll();
                });
    }

    /**
     * Returns the catalogue of {@code system}. Users of {@code Murmuration} and {@code
     * MurmurationClient} pass their {@code system()}.
     *
     * @throws IllegalArgumentException if a setting below {@code murmuration.services} is
     *     unknown or invalid; the message names the key, its value and what is allowed
     */
    public static Services get(ActorSystem<?> system) {
        return Id.INSTANCE.apply(system);
    }

    /** Returns the catalogue of {@code system} if it is in use. */
    @InternalApi
    public static Optional<Services> started(ActorSystem<?> system) {
        return system.hasExtension(Id.INSTANCE) ? Optional.of(get(system)) : Optional.empty();
    }

    private static boolean isMember(ActorSystem<?> system) {
        return Coordination.get(system).settings().contacts().addresses().isEmpty();
    }

    /** Returns counters of this node's own instances. */
    public ServiceStats stats() {
        return counters.stats();
    }

    /** Returns the settings of this node. */
    public ServicesSettings settings() {
        return settings;
    }

    /**
     * Registers an instance that lives in this process or beside it, for as long as this process
     * runs. This node runs its checks. Its id in the catalogue begins with the node's name, so that
     * instances of different nodes never replace each other.
     *
     * @throws IllegalArgumentException if a script check has a name that the settings of this
     *     node do not have
     * @throws IllegalStateException if this process has registered an instance of this service with
     *     the same id, or without one for the same port, and has not closed that registration
     */
    public Registration register(ServiceDefinition definition) {
        return registerWithheld(definition, "");
    }

    /** Registers an instance that has {@link Registration#withhold} from its first write on. */
    @InternalApi
    public Registration registerWithheld(ServiceDefinition definition, String reason) {
        for (Check check : definition.checks()) {
            if (check.kind() == Check.Kind.SCRIPT && !settings.scripts().containsKey(check.target())) {
                throw new IllegalArgumentException("no script '" + check.target()
                        + "' is in the settings of this node: " + "murmuration.services.checks.scripts has "
                        + settings.scripts().keySet());
            }
        }
        return register(new OwnInstance(definition, reason));
    }

    /** Registers an instance whose checks the caller runs: see {@link Registration#state}. */
    @InternalApi
    public Registration registerStated(OwnInstance.Stated stated) {
        return register(new OwnInstance(stated));
    }

    private Registration register(OwnInstance own) {
        ServiceDefinition definition = own.definition();
        Registration registration = new Registration(own, registry, OwnDispatcher.callbacks(system));
        registration.follow(reserve(own));
        registry.tell(new RegistryActor.Register(own));
        for (int i = 0; i < definition.checks().size(); i++) {
            Check check = definition.checks().get(i);
            if (check.kind() == Check.Kind.ALIAS) {
                int place = i;
                registration.follow(watch(
                        check.target(),
                        view -> registry.tell(new RegistryActor.Checked(own, place, healthiest(view), false))));
            }
        }
        return registration;
    }

    /** Refuses an instance that is registered already. Returns what ends the reservation. */
    private AutoCloseable reserve(OwnInstance own) {
        ServiceDefinition definition = own.definition();
        String owner = isMember(system) ? membership.view().self() : definition.address();
        String id = owner + ":" + (definition.id().isEmpty() ? definition.port() : definition.id());
        String key = definition.service() + "/" + id;
        if (open.putIfAbsent(key, own) != null) {
            throw new IllegalStateException("this process has registered '" + id + "' of service '"
                    + definition.service()
                    + "' already: close that registration first, or give this one another id");
        }
        CompletionStage<ServiceInstance> registered = own.registered();
        registered.whenComplete((instance, failure) -> {
            if (failure != null) {
                open.remove(key, own);
            }
        });
        return () -> open.remove(key, own);
    }

    /** Registers the instances of the settings as soon as this node is a member. */
    @InternalApi
    public synchronized void registerDefined() {
        if (!deferred && defined.isEmpty() && !settings.instances().isEmpty() && isMember(system)) {
            ServingNode.get(system).restores(DEFINED);
        }
        deferred = false;
        members.whenJoined(this::registerMissing);
    }

    private synchronized void registerMissing() {
        if (!deferred && defined.isEmpty()) {
            settings.instances().forEach(this::registerDefined);
            awaitDefined();
        }
    }

    private void awaitDefined() {
        ServingNode node = ServingNode.get(system);
        var _ = CompletableFuture.allOf(defined.stream()
                        .map(each -> each.registered().toCompletableFuture())
                        .toArray(CompletableFuture<?>[]::new))
                .whenComplete((all, failure) -> node.restored(DEFINED));
        if (!defined.isEmpty()) {
            node.start();
            node.reached().thenRun(() -> kv.timing().after(REGISTERING, () -> node.restored(DEFINED)));
        }
    }

    private void registerDefined(ServiceDefinition definition) {
        try {
            defined.add(register(definition));
        } catch (IllegalStateException twice) {
            LOG.error("instance of the settings not registered: {}", twice.getMessage());
        }
    }

    /**
     * Keeps the instances of the settings out of the catalogue until {@link #registerDefined} is
     * called, for a program that does not accept requests yet.
     */
    @InternalApi
    public synchronized void deferDefined() {
        deferred = true;
        ServingNode.get(system).restored(DEFINED);
        defined.forEach(Registration::close);
        defined.clear();
    }

    /**
     * Removes the instances that this process has registered for itself, and registers no others.
     * Completed when they are gone, or after two seconds without an answer. The shutdown does the
     * same.
     */
    @InternalApi
    public CompletionStage<Done> deregisterAll() {
        CompletableFuture<Done> done = new CompletableFuture<>();
        registry.tell(new RegistryActor.Stop(done));
        return done;
    }

    private static CheckRunner.Result healthiest(ServiceView view) {
        CheckRunner.Result best =
                new CheckRunner.Result(Health.CRITICAL, "service '" + view.service() + "' has no instance in rotation");
        for (ServiceInstance instance : view.instances()) {
            if (instance.health().compareTo(best.health()) < 0) {
                best = new CheckRunner.Result(instance.health(), instance.reason());
            }
        }
        return best;
    }

    /**
     * Registers an instance on behalf of a program that does not do so itself, or replaces it, also
     * if that was registered with another lease. No node checks it: report its health with {@link
     * #report}.
     *
     * @param definition without checks. Without an address, it is a program on this node's
     *     machine, which leaves rotation if this node is declared dead
     * @param health that it begins with
     * @param lease with which the instance is removed, see {@link Coordination#leases}; 0 = it
     *     stays until it is deregistered
     * @return the instance with its id; fails with {@code CHANGE_REFUSED} if the id belongs to
     *     a process that registers itself
     */
    public CompletionStage<ServiceInstance> registerExternal(ServiceDefinition definition, Health health, long lease) {
        return external.register(definition, health, lease, "");
    }

    /** Returns the members as the catalogue sees them. */
    @InternalApi
    public Members members() {
        return members;
    }

    /** Returns the same operations with more choices. */
    @InternalApi
    public ExternalInstances external() {
        return external;
    }

    /**
     * Does the same if there is no such instance. Returns the one that is in the catalogue then.
     */
    @InternalApi
    public CompletionStage<ExternalInstances.Entry> registerIfAbsent(
            ServiceDefinition definition, Health health, long lease) {
        return external.registerIfAbsent(definition, health, lease, "");
    }

    /**
     * Changes the health of an instance that was registered on its behalf. Nothing is written if it
     * has this health already. Calls for one instance that overlap may take effect in any order.
     *
     * @return whether there is such an instance; fails with {@code CHANGE_REFUSED} if its own
     *     process reports its health
     */
    public CompletionStage<Boolean> report(String service, String id, Health health, String reason) {
        return external.report(service, id, health, reason);
    }

    /**
     * Removes an instance that was registered on its behalf.
     *
     * @return whether there was one; fails with {@code CHANGE_REFUSED} if it belongs to a process
     *     that registers itself, and would do so again
     */
    public CompletionStage<Boolean> deregister(String service, String id) {
        return external.deregister(service, id);
    }

    /**
     * Takes an instance out of rotation, whoever has registered it. Its checks go on. It stays out
     * until {@link #endMaintenance}, also if its program or node restarts and registers it again.
     *
     * @param id as in the catalogue, such as {@code alpha:8080}
     * @param reason for people, at most {@value ServiceInstance#REASON_CHARACTERS} characters
     * @return whether there is such an instance
     */
    public CompletionStage<Boolean> beginMaintenance(String service, String id, String reason) {
        return external.beginMaintenance(service, id, reason);
    }

    /**
     * Ends the maintenance of an instance: its health decides again.
     *
     * @return whether it was in maintenance
     */
    public CompletionStage<Boolean> endMaintenance(String service, String id) {
        return external.endMaintenance(service, id);
    }

    /**
     * Reads the instances of a service that are in rotation, linearizably, sorted by id. If one is
     * of a member that this node has never heard of, it waits up to two seconds for news of that.
     */
    public CompletionStage<List<ServiceInstance>> find(String service) {
        return external.find(service);
    }

    /**
     * Reads all instances of a service, linearizably, sorted by id: also those that are critical or
     * whose member is dead, and those in maintenance, registered or not.
     */
    public CompletionStage<List<ServiceInstance>> list(String service) {
        return external.list(service);
    }

    /**
     * Reads how many instances each service has, in rotation or not.
     *
     * @return by name of the service
     */
    public CompletionStage<Map<String, Integer>> names() {
        return external.names();
    }

    /** Returns whether this node's clients use an instance: see the class. */
    public boolean isInRotation(ServiceInstance instance) {
        return external.isInRotation(instance);
    }

    /** A watch. */
    @FunctionalInterface
    public interface Watching extends AutoCloseable {

        /** Ends the calls. One that is running may still complete. */
        @Override
        void close();
    }

    /**
     * Calls {@code listener} with the instances of a service that are in rotation, and again
     * whenever these have changed, one call at a time. Each call has the newest state; states that
     * were replaced meanwhile are left out. The listener must not block.
     */
    public Watching watch(String service, Consumer<ServiceView> listener) {
        ServiceFeed feed = new ServiceFeed(kv, ServiceDefinition.checkedName(service), members, listener);
        feed.start();
        return feed::close;
    }

    /**
     * Returns a copy of the whole catalogue, which follows it from its start until it is closed.
     *
     * @param changed called after each change; must return quickly
     */
    @InternalApi
    public CatalogCopy copy(Runnable changed) {
        return new CatalogCopy(kv, "", members, changed);
    }

    /** Does the same, with the failover to linked sites that the settings ask for. */
    @InternalApi
    public FailoverCopy copyWithFailover(Runnable changed) {
        return withFailover("", false, changed);
    }

    /**
     * @param service empty = all services
     * @param allSites whether it also follows the sites to which nothing fails over
     */
    private FailoverCopy withFailover(String service, boolean allSites, Runnable changed) {
        List<String> named = service.isEmpty()
                ? settings.failover().values().stream().flatMap(List::stream).toList()
                : settings.failoverOf(service);
        SiteCopies sites = new SiteCopies(
                system,
                kv,
                site -> allSites || named.contains(site),
                site -> new CatalogCopy(kv, site, service, members, changed),
                changed);
        return new FailoverCopy(
                new CatalogCopy(kv, service, members, changed),
                sites,
                settings::failoverOf,
                allSites || !named.isEmpty());
    }

    /**
     * Returns the services of a linked site, which are read from this cluster's copy.
     *
     * @throws IllegalArgumentException if no site can have this name
     */
    public SiteServices site(String name) {
        return new SiteServices(this, kv, name, OwnLinks.of(system));
    }

    /**
     * Returns a balancer, which follows the service until it is closed. While no instance is in
     * rotation here, it has those of the sites that {@code murmuration.services.failover} names.
     * Completed when it knows the instances; fails if the cluster does not answer by the deadline
     * of a request.
     */
    public CompletionStage<Balancer> balancer(String service, Balancing balancing) {
        String name = ServiceDefinition.checkedName(service);
        return balancer(name, balancing, changed -> withFailover(name, false, changed));
    }

    CompletionStage<Balancer> balancer(String service, Balancing balancing, Function<Runnable, CatalogView> view) {
        String zone = membership.settings().tags().values().getOrDefault("zone", "");
        Balancer balancer = new Balancer(balancing, zone, Surroundings.of(system)::nowNanos);
        ServiceFeed feed = new ServiceFeed(kv, service, view, balancer::update);
        balancer.follow(feed);
        feed.start();
        return feed.ready()
                .whenComplete((ready, failure) -> {
                    if (failure != null) {
                        feed.close();
                    }
                })
                .thenApply(ready -> balancer);
    }

    /**
     * Checks the instances of a service that were registered with an address on their behalf, and
     * reports their health. Call this on every node that may run the check: one of them does, and
     * another takes over if it fails. Three failures in a row take an instance out of rotation, two
     * successes bring it back.
     *
     * @param interval between two rounds, 100 ms to 24 h. A round checks one instance after the
     *     other
     */
    public void checkExternal(String service, Duration interval, SyntheticCheck check) {
        Check thresholds = Check.tcp().every(interval);
        String name = ServiceDefinition.checkedName(service);
        Coordination.get(system)
                .singleton(SingletonWorker.of(
                        SyntheticActor.workerName(name),
                        SyntheticActor.Command.class,
                        token -> SyntheticActor.create(this, name, thresholds, check)));
    }

    /** Returns the actor that offers these operations as messages. */
    public ActorRef<ServicesCommand> manager() {
        return manager;
    }

    /**
     * Starts the DNS server of this node, as {@code murmuration.services.dns.enabled = on} does. It
     * answers once it has read the catalogue. The shutdown stops it before it deregisters the
     * instances of this node: programs beside it may go on, and who uses them keeps the last
     * answer. Further calls return the outcome of the first.
     *
     * @return the address at which it listens, for UDP and TCP; fails with {@link IOException}
     *     if that cannot be bound. A failure is also logged
     */
    public synchronized CompletionStage<InetSocketAddress> startDns() {
        if (dns == null) {
            dns = new CompletableFuture<>();
            CompletableFuture<InetSocketAddress> address = dns;
            FailoverCopy copy = withFailover("", true, () -> {});
            try {
                InetSocketAddress bind = new InetSocketAddress(
                        settings.dns().host(), settings.dns().port());
                Set<String> own = settings.instances().stream()
                        .map(ServiceDefinition::service)
                        .collect(Collectors.toSet());
                CatalogSource source = new CatalogSource(copy, own, ServingNode.get(system), members, System::nanoTime);
                DnsServer server =
                        DnsServer.start(source, bind, settings.dns().ttl().toSeconds());
                dnsServer = server;
                system.getWhenTerminated().thenRun(server::close);
                if (isMember(system)) {
                    members.add(copy.here()::noteMissed);
                    members.whenJoined(() -> members.recallMissed().thenRun(copy::start));
                } else {
                    copy.start();
                }
                LOG.info("DNS server started: address={}", server.address());
                address.complete(server.address());
            } catch (IOException e) {
                LOG.error("DNS server not started: {}", e.getMessage());
                address.completeExceptionally(e);
            }
        }
        return dns.minimalCompletionStage();
    }

    private synchronized void stopDns() {
        if (dnsServer != null) {
            dnsServer.close();
        }
    }

    private static final class Id extends ExtensionId<Services> {

        private static final Id INSTANCE = new Id();

        @Override
        public Services createExtension(ActorSystem<?> system) {
            return new Services(system);
        }
    }
}
