package io.murmuration.consul.internal.port;

import akka.actor.typed.ActorSystem;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.Kv;
import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.consensus.internal.client.Timing;
import io.murmuration.consensus.internal.node.ServingNode;
import io.murmuration.consul.internal.agent.Agent;
import io.murmuration.consul.internal.agent.Maintenances;
import io.murmuration.consul.internal.agent.Sweep;
import io.murmuration.consul.internal.api.AgentRoutes;
import io.murmuration.consul.internal.api.CatalogRoutes;
import io.murmuration.consul.internal.api.Routes;
import io.murmuration.consul.internal.api.StatusRoutes;
import io.murmuration.consul.internal.call.Answer;
import io.murmuration.consul.internal.call.PortThread;
import io.murmuration.consul.internal.call.Refusal;
import io.murmuration.consul.internal.call.Request;
import io.murmuration.consul.internal.catalog.CatalogView;
import io.murmuration.consul.internal.catalog.Datacenters;
import io.murmuration.consul.internal.check.Prober;
import io.murmuration.consul.internal.kv.KvRoutes;
import io.murmuration.consul.internal.rights.Senders;
import io.murmuration.consul.internal.session.NodeSessions;
import io.murmuration.consul.internal.session.SessionRoutes;
import io.murmuration.membership.SecuritySettings;
import io.murmuration.membership.Surroundings;
import io.murmuration.security.LiveKeys;
import io.murmuration.services.Services;
import io.murmuration.services.internal.ConsulFigures;
import io.murmuration.services.internal.Members;
import io.murmuration.services.internal.OwnLinks;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Answers the requests of a port. For the port's thread. */
final class Server {

    private static final Logger LOG = LoggerFactory.getLogger(Port.class);
    private static final Duration TICK = Duration.ofSeconds(1);
    private static final Duration SWEEP = Duration.ofHours(1);

    /** Transient instances may all live for less than an hour. */
    private static final Duration FIRST_SWEEP = Duration.ofMinutes(5);

    /** A request waits so long for the registrations of this node. */
    private static final Duration PATIENCE = Duration.ofSeconds(15);

    private final ActorSystem<?> system;
    private final ServingNode node;
    private final PortThread thread;
    private final Members members;
    private final CatalogView view;
    private final Datacenters datacenters;
    private final Prober prober;
    private final Agent agent;
    private final Maintenances maintenances;
    private final Sweep sweep;
    private final Senders senders;
    private final StatusRoutes status;
    private final KvRoutes kvRoutes;
    private final NodeSessions sessions;
    private final Routes routes;
    private final LookUps lookUps;
    private final boolean isTransient;
    private IntSupplier connections = () -> 0;

    /** The requests that wait for the registrations of this node. */
    private final Set<Runnable> early = new LinkedHashSet<>();

    /** Why the registrations of this node are not restored yet; empty if they are. */
    private String waitsFor = "this node has not joined a cluster yet";

    private boolean hasBegun;
    private boolean isClosed;
    private long requests;
    private long failed;

    Server(ActorSystem<?> system, PortSettings settings, PortThread thread, Prober prober) {
        this.thread = thread;
        this.prober = prober;
        this.system = system;
        node = ServingNode.get(system);
        Coordination coordination = Coordination.get(system);
        Services services = Services.get(system);
        Kv kv = coordination.kv();
        isTransient = coordination.settings().isTransient();
        LiveKeys keys = SecuritySettings.from(system.settings().config()).keys();
        members = services.members();
        view = new CatalogView(kv, thread, settings.datacenter(), members);
        maintenances = new Maintenances(kv, services, thread, view);
        LongSupplier wallMicros = Surroundings.of(system).wallMicros();
        LongSupplier wallMillis = () -> wallMicros.getAsLong() / 1_000;
        datacenters = new Datacenters(kv, thread, OwnLinks.of(system), view, wallMillis);
        agent = new Agent(
                kv,
                services,
                new Agent.Parts(thread, prober, view, maintenances),
                wallMillis,
                settings.instanceBytes());
        sweep = new Sweep(kv, thread, view, wallMillis);
        senders = new Senders(coordination, thread, keys);
        status = new StatusRoutes(coordination, thread, datacenters);
        kvRoutes = new KvRoutes(kv, thread, datacenters, settings.memoryBytes() / 4);
        sessions = new NodeSessions(coordination, Timing.of(system), thread, agent, view);
        routes = new Routes(
                        senders,
                        status,
                        new CatalogRoutes(datacenters),
                        new AgentRoutes(agent, maintenances, view, members, this::restored),
                        kvRoutes)
                .with(new SessionRoutes(coordination, thread, sessions, kvRoutes, datacenters));
        lookUps = new LookUps(node, thread, view, members, request -> sessions.answer(request, routes::answer));
    }

    /** @param open returns how many connections the port has */
    void start(IntSupplier open) {
        connections = open;
        tick();
        members.whenJoined(() -> thread.execute(() -> {
            begin();
            sessions.start();
            waitsFor = "the store has not answered yet";
            restore();
        }));
    }

    private void begin() {
        if (!hasBegun && !isClosed) {
            hasBegun = true;
            node.start();
            view.start(() -> {
                maintenances.viewChanged();
                sessions.look();
            });
            datacenters.start();
            status.start();
        }
    }

    private void restore() {
        if (isClosed) {
            return;
        }
        sweep.returned(agent.node())
                .thenCompose(said -> view.ready())
                .thenCompose(read -> isTransient ? sweep.forget(agent.node()) : PortThread.done())
                .thenCompose(fresh -> agent.restore())
                .whenComplete((done, failure) -> {
                    if (failure == null) {
                        waitsFor = "";
                        List.copyOf(early).forEach(Runnable::run);
                        lookUps.restored(agent);
                        maintenances.viewChanged();
                        sessions.restored();
                        thread.after(FIRST_SWEEP, this::sweep);
                    } else {
                        waitsFor = String.valueOf(GroupClient.causeOf(failure).getMessage());
                        thread.after(TICK, this::restore);
                    }
                });
    }

    private CompletionStage<Void> restored() {
        if (waitsFor.isEmpty()) {
            return PortThread.done();
        }
        CompletableFuture<Void> restored = new CompletableFuture<>();
        Runnable wake = () -> restored.complete(null);
        early.add(wake);
        return thread.within(PATIENCE, restored).thenAccept(inTime -> {
            early.remove(wake);
            if (!inTime) {
                throw new Refusal(500, "No cluster leader: " + waitsFor);
            }
        });
    }

    private void sweep() {
        sweep.run().whenComplete((done, failure) -> {
            if (failure != null && !isClosed) {
                LOG.warn(
                        "unused keys of Consul's port not deleted this hour: {}",
                        GroupClient.causeOf(failure).getMessage());
            }
            thread.after(SWEEP, this::sweep);
        });
    }

    /** Returns the answer, on the port's thread, and never fails. */
    CompletionStage<Answer> answer(Request request) {
        begin();
        requests++;
        // A failure skips the steps that lead back to this thread.
        return PortThread.done().thenCompose(now -> lookUps.answer(request)).exceptionallyAsync(this::failed, thread);
    }

    private Answer failed(Throwable failure) {
        Answer answer = Answer.failed(failure);
        failed += answer.status() == 500 ? 1 : 0;
        return answer;
    }

    private void tick() {
        if (!isClosed) {
            String why = waitsFor.isEmpty() ? node.whyNotAnswering() : waitsFor;
            String notServing = why.isEmpty() ? status.whyNoContact() : why;
            node.report("Consul", notServing);
            new ConsulFigures(
                            notServing,
                            connections.getAsInt(),
                            datacenters.waiting() + kvRoutes.waiting(),
                            agent.size(),
                            prober.late(),
                            requests,
                            failed)
                    .report(system);
            thread.after(TICK, this::tick);
        }
    }

    void close() {
        isClosed = true;
        ConsulFigures.notOpen("the node stops").report(system);
        sessions.close();
        agent.close();
        status.close();
        view.close();
        datacenters.close();
        senders.close();
    }
}
