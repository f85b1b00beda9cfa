package io.murmuration.consensus.internal.worker;

import io.murmuration.consensus.Leases;
import io.murmuration.consensus.Session;
import io.murmuration.consensus.internal.client.ClientActor;
import io.murmuration.consensus.internal.client.ClientFuture;
import io.murmuration.consensus.internal.client.DetachedClient;
import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.consensus.internal.election.LeaderElector;
import io.murmuration.consensus.session.SessionState;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps other nodes from starting the actors that this node could not stop. Its session ends with
 * the node, but their threads go on. So each of their workers gets a {@link StandIn}, which a
 * {@link DetachedClient} renews. That client also renews the node's session until all stand-ins are
 * in their queues, and only then ends it. So no other candidate leads in between.
 *
 * <p>A node of the test kit can detach no client. Its own client enters the stand-ins, whose leases
 * then expire.
 */
final class StandIns {

    /** Akka's shutdown waits 10 s for such an actor, and some seconds for the cluster. */
    static final Duration TIME = Duration.ofSeconds(20);

    /** After SIGTERM, successors wait for the end of the process and then for this time. */
    private static final Duration LEAST_TTL = Duration.ofSeconds(10);

    private static final Duration LOOK = Duration.ofMillis(250);
    private static final Logger LOG = LoggerFactory.getLogger(StandIns.class);

    private final Session session;
    private final @Nullable DetachedClient detached;
    private final GroupClient store;
    private final List<StandIn> standIns;
    private final CompletableFuture<Void> sessionEnded = new CompletableFuture<>();
    private CompletableFuture<?> renewal = CompletableFuture.completedFuture(null);
    private boolean ending;

    private StandIns(GroupClient ofNode, Session session, @Nullable DetachedClient detached, List<WorkerRuns> stuck) {
        this.session = session;
        this.detached = detached;
        Duration least = detached == null || detached.needsPort() ? TIME : LEAST_TTL;
        Duration ttl = detached == null ? least : Collections.max(List.of(least, session.ttl()));
        store = detached == null ? ofNode : detached.requests(ttl, ofNode);
        StandIn.Plan plan = new StandIn.Plan(store, session, ttl);
        standIns = stuck.stream().map(runs -> new StandIn(plan, runs)).toList();
    }

    /**
     * Keeps the places that this node has in the elections of these workers.
     *
     * @return completed when the stand-ins have taken over. The node need not wait for that
     */
    static CompletionStage<Void> begin(LeaderElector.Context context, List<WorkerRuns> stuck) {
        GroupClient store = context.store();
        CompletionStage<Void> begun = context.sessions().get().thenCompose(session -> {
            CompletableFuture<Optional<DetachedClient>> client = new ClientFuture<>();
            store.client().accept(new ClientActor.Detach(store.group(), session.id(), client));
            return client.thenCompose(detached -> new StandIns(store, session, detached.orElse(null), stuck).start());
        });
        return begun.exceptionally(failure -> {
            LOG.error(
                    "actors outlive this node, and successors may run beside them: workers={} reason={}",
                    stuck.stream().map(runs -> runs.stats().name()).toList(),
                    GroupClient.reasonOf(failure).getMessage());
            return null;
        });
    }

    private CompletionStage<Void> start() {
        if (detached == null) {
            LOG.warn(
                    "actors outlive this node, and overlap with their successors unless they end in time:"
                            + " workers={} time={}",
                    standIns.stream().map(StandIn::worker).toList(),
                    TIME);
            look();
        } else {
            detached.after(Duration.ZERO, this::look);
        }
        return sessionEnded;
    }

    private void look() {
        if (detached == null && session.state() == SessionState.LOST) {
            sessionEnded.complete(null);
            return;
        }
        standIns.forEach(StandIn::look);
        if (!ending && standIns.stream().allMatch(StandIn::hasEntered)) {
            ending = true;
            // The node's client, if it still runs, invalidates the guards at once.
            session.close();
            // If this fails, the session has ended or will expire.
            new Leases(store).revoke(session.id()).whenComplete((done, failure) -> sessionEnded.complete(null));
        } else if (!ending && renewal.isDone()) {
            renewal = new Leases(store).keepAlive(session.id()).toCompletableFuture();
        }
        if (!sessionEnded.isDone() || !standIns.stream().allMatch(StandIn::isOver)) {
            store.timing().after(LOOK, this::look);
        } else if (detached != null) {
            detached.close();
        }
    }
}
