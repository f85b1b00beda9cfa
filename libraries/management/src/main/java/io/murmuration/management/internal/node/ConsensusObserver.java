package io.murmuration.management.internal.node;

import akka.actor.typed.ActorSystem;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.CoordinationEvent;
import io.murmuration.consensus.CoordinationStats;
import io.murmuration.consensus.bootstrap.NodeAdvertisement;
import io.murmuration.management.internal.http.ClusterStore;
import io.murmuration.management.internal.http.Timeline;
import io.murmuration.management.internal.http.Trends;
import io.murmuration.membership.Membership;
import io.murmuration.membership.member.MemberState;
import io.murmuration.membership.member.MembershipView;
import io.murmuration.security.internal.Daemons;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Observes consensus on this node for the management endpoint: what the node waits for, and
 * whether other nodes can reach it. Does not start consensus.
 */
final class ConsensusObserver implements AutoCloseable {

    private static final long CHECK_SECONDS = 2;

    private final Coordination coordination;
    private final Membership membership;
    private final ClusterStore store;
    private final UserStores users;
    private final ScheduledExecutorService checker =
            Executors.newSingleThreadScheduledExecutor(Daemons.named("reachability"));
    private volatile @Nullable Future<?> checks;
    private volatile String waiting = "the search for a cluster has not started yet";
    private volatile boolean hasReplica;
    private volatile @Nullable ConsoleRecorder recorder;

    /** @param system whose catalogue of services and configuration start when they are used */
    ConsensusObserver(Coordination coordination, Membership membership, ActorSystem<?> system) {
        this.coordination = coordination;
        this.membership = membership;
        Function<Coordination, ClusterStore> make =
                access -> new ClusterStore(access, membership, system, () -> waiting);
        this.store = make.apply(coordination);
        this.users = new UserStores(coordination, store, make, System::nanoTime);
    }

    ClusterStore store() {
        return store;
    }

    /** Returns whether the node has joined with a replica. It changes before the wait ends. */
    boolean hasReplica() {
        return hasReplica;
    }

    /** Returns what consensus has counted on this node. */
    CompletionStage<CoordinationStats> stats() {
        return coordination.stats();
    }

    /** Returns the store with the rights of each user. */
    UserStores users() {
        return users;
    }

    /**
     * Starts to observe.
     *
     * @param stopped called with the reason if consensus stops on this node, and with an empty one
     *     when it goes on
     * @param unreachable called with the reason while other nodes cannot reach this one, and with
     *     an empty text when they can
     */
    void observe(Consumer<String> stopped, Consumer<String> unreachable) {
        Reachability reachability = reachability(stopped, unreachable);
        checks = checker.scheduleWithFixedDelay(reachability::check, CHECK_SECONDS, CHECK_SECONDS, TimeUnit.SECONDS);
        var _ = checker.scheduleWithFixedDelay(this::expectRemoval, CHECK_SECONDS, CHECK_SECONDS, TimeUnit.SECONDS);
    }

    /** The catalogue starts with its first use, and has to see the removal of a dead member. */
    private void expectRemoval() {
        if (membership.view().members().stream().anyMatch(each -> each.state() == MemberState.DEAD)) {
            store.services();
        }
    }

    /** Notes what the console shows of the past, until this is closed. */
    void record(Timeline timeline, Trends trends) {
        ConsoleRecorder own =
                new ConsoleRecorder(coordination, () -> membership.view().self(), timeline, trends);
        recorder = own;
        long period = Trends.PERIOD.toMillis();
        var _ = checker.scheduleWithFixedDelay(own::sample, period, period, TimeUnit.MILLISECONDS);
    }

    /** Returns what {@link #observe} checks repeatedly. */
    Reachability reachability(Consumer<String> stopped, Consumer<String> unreachable) {
        Reachability reachability =
                new Reachability(this::nodeAdvertisement, this::replicaAt, coordination::isStopping, unreachable);
        coordination.listen(event -> onEvent(event, stopped, reachability), Runnable::run);
        return reachability;
    }

    /** Stops the checks of whether the node can be reached. */
    @Override
    public void close() {
        Future<?> repeated = checks;
        if (repeated != null) {
            repeated.cancel(true);
        }
        checker.shutdownNow();
        ConsoleRecorder own = recorder;
        if (own != null) {
            own.close();
        }
    }

    private Optional<NodeAdvertisement> nodeAdvertisement() {
        MembershipView view = membership.view();
        return view.member(view.self()).flatMap(NodeAdvertisement::of);
    }

    private long replicaAt(String endpoint) {
        try {
            return coordination
                    .admin()
                    .within(Duration.ofSeconds(CHECK_SECONDS))
                    .status(endpoint)
                    .toCompletableFuture()
                    .join()
                    .replica();
        } catch (CompletionException e) {
            return 0;
        }
    }

    private void onEvent(CoordinationEvent event, Consumer<String> stopped, Reachability reachability) {
        if (event instanceof CoordinationEvent.LeaderChanged changed) {
            reachability.leaderChanged(
                    changed.self()
                            ? Reachability.Leader.SELF
                            : changed.leader().isEmpty() ? Reachability.Leader.NONE : Reachability.Leader.OTHER);
        } else if (event instanceof CoordinationEvent.QuorumLost || event instanceof CoordinationEvent.QuorumRegained) {
            reachability.quorum(event instanceof CoordinationEvent.QuorumRegained);
        } else if (event instanceof CoordinationEvent.Stopped end) {
            waiting = end.why();
            reachability.stopped(true);
            stopped.accept(end.why());
        } else if (event instanceof CoordinationEvent.Waiting reason) {
            waiting = reason.why();
        } else if (event instanceof CoordinationEvent.Joined joined) {
            hasReplica = joined.replicaId() != 0;
            waiting = "";
            reachability.stopped(false);
            stopped.accept("");
        }
    }
}
