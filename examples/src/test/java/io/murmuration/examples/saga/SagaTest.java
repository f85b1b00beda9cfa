package io.murmuration.examples.saga;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.Delivery;
import io.murmuration.consensus.Queue;
import io.murmuration.consensus.QueueConsumer;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.QueueCounts;
import io.murmuration.consensus.api.Reason;
import io.murmuration.examples.saga.TripDatabases.Points;
import io.murmuration.fencing.StaleTokenException;
import io.murmuration.testkit.cluster.Cluster;
import io.murmuration.testkit.cluster.Node;
import io.murmuration.testkit.junit.MurmurationTest;
import java.sql.SQLException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * {@link Saga} with real nodes and three databases. The test's thread plays the workers, so that it
 * can stop each at any point: before it begins, before each transaction of a database, before and
 * after its commit, and before the acknowledgement.
 */
@Tag("real-time")
@MurmurationTest(nodes = 3)
@Timeout(120)
@Tag("slow")
class SagaTest {

    private static final int NONE_REFUSES = 3;

    /** What must be committed, by the step that refuses. */
    private static final List<List<String>> EFFECTS = List.of(
            List.of(),
            List.of("flight 1", "flight 0"),
            List.of("flight 1", "hotel 1", "hotel 0", "flight 0"),
            List.of("flight 1", "hotel 1", "car 1"));

    /** Transactions of a saga, by the step that refuses. */
    private static final List<Integer> TRANSACTIONS = List.of(1, 3, 5, 3);

    /** Ends a worker without its handling of errors. Its open transaction is not committed. */
    private static final class Killed extends Error {}

    /** The step that refuses, for each trip that was ordered. */
    private final Map<String, Integer> trips = new LinkedHashMap<>();

    private Cluster cluster;
    private TripDatabases databases;

    @BeforeEach
    void open(Cluster started) throws SQLException {
        cluster = started;
        databases = new TripDatabases();
    }

    @AfterEach
    void close() throws SQLException {
        databases.close();
    }

    private static Queue queue(Node node) {
        return node.coordination().queue("trips").withPrefetch(1_000);
    }

    private void order(String trip, int refusing) throws SQLException {
        trips.put(trip, refusing);
        databases.offer(trip, refusing);
        cluster.await(queue(cluster.leader()).put(trip));
    }

    /** Makes the node a consumer; returns what it gets. */
    private List<Delivery> consume(Node node) {
        List<Delivery> got = new CopyOnWriteArrayList<>();
        queue(node).consume(got::add);
        return got;
    }

    /** Makes the node a consumer, and waits until it has so many items. */
    private List<Delivery> claim(Node node, int items) {
        List<Delivery> got = consume(node);
        cluster.await(node.name() + " has " + items + " items", () -> got.size() == items);
        // The worker blocks while no time passes, so its node must know the leader.
        cluster.await(node.coordination().kv().put("ready", node.name()));
        return got;
    }

    private Saga saga(Node node, String trip, Points points) {
        return TripBooking.booking(
                node.coordination().kv(),
                databases.source(0, trip, points),
                databases.source(1, trip, points),
                databases.source(2, trip, points));
    }

    private void work(Node node, Delivery item, Points points) throws SQLException {
        points.reached();
        saga(node, item.text(), points).run(item);
        points.reached();
        cluster.await(item.acknowledge());
    }

    /** Returns points at one of which, counted from 0, something happens. */
    private static Points at(int point, Points event) {
        AtomicInteger next = new AtomicInteger();
        return () -> {
            if (next.getAndIncrement() == point) {
                event.reached();
            }
        };
    }

    /** Works on an item up to a point; returns whether the worker had so many. */
    private boolean killedAt(int point, Node node, Delivery item) throws SQLException {
        try {
            work(node, item, at(point, () -> {
                throw new Killed();
            }));
            return false;
        } catch (Killed expected) {
            return true;
        }
    }

    private static int points(int refusing) {
        return 3 * TRANSACTIONS.get(refusing) + 2;
    }

    private String state(String trip) {
        return cluster.await(cluster.leader().coordination().kv().get("saga/" + trip))
                .map(entry -> entry.value().utf8())
                .orElse("none");
    }

    private long items() {
        QueueCounts counts = cluster.await(queue(cluster.leader()).counts());
        return counts.ready() + counts.delayed() + counts.claimed() + counts.dead();
    }

    private void assertThatAllEndedWithEachEffectOnce() {
        trips.forEach((trip, refusing) -> {
            assertThat(databases.effects(trip)).as(trip).isEqualTo(EFFECTS.get(refusing));
            assertThat(state(trip)).as(trip).isEqualTo(refusing == NONE_REFUSES ? "done" : "undone");
        });
        assertThat(items()).isZero();
    }

    @Test
    void aWorkerRepeatsASagaAfterAnErrorOfItsDatabase() throws SQLException {
        Coordination coordination = cluster.node(1).coordination();
        Saga saga = saga(cluster.node(1), "trip-17", at(10, () -> {
            throw new SQLException("the first compensation fails");
        }));
        trips.put("trip-17", 2);
        databases.offer("trip-17", 2);

        // tag::saga-work
        Queue queue = coordination.queue("trips").withDeliveries(100);
        QueueConsumer worker = queue.work(4, saga); // on each node
        queue.put("trip-17"); // on any node
        // end::saga-work

        await().pollInSameThread()
                .pollInterval(Duration.ofMillis(10))
                .atMost(Duration.ofSeconds(60))
                .until(() -> {
                    cluster.time().advance(Duration.ofMillis(50));
                    return state("trip-17").equals("undone") && items() == 0;
                });
        cluster.await(worker.stop());
        assertThatAllEndedWithEachEffectOnce();
    }

    /** All trips share two crashes: of the leader of the store, and of a follower. */
    @Test
    void eachEffectHappensOnceWhereverAWorkerAndItsSuccessorAreKilled() throws SQLException {
        Map<String, List<Integer>> kills = new LinkedHashMap<>();
        for (int refusing = 0; refusing <= NONE_REFUSES; refusing++) {
            for (int first = 0; first < points(refusing); first++) {
                // The successor begins within the transaction of the first, or right after it.
                int left = points(refusing) - Math.max(0, (first - 1) / 3) * 3;
                for (int second = 0; second < left; second++) {
                    String trip = "step " + refusing + " refuses, killed at " + first + " and " + second;
                    kills.put(trip, List.of(first, second));
                    order(trip, refusing);
                }
            }
        }

        for (int round = 0; round < 2; round++) {
            Node victim = round == 0 ? cluster.leader() : cluster.follower();
            for (Delivery item : claim(victim, kills.size())) {
                assertThat(killedAt(kills.get(item.text()).get(round), victim, item))
                        .as(item.text())
                        .isTrue();
            }
            cluster.faults().crash(victim);
            cluster.faults().restart(victim);
        }
        Node last = cluster.follower();
        for (Delivery item : claim(last, kills.size())) {
            work(last, item, () -> {});
        }

        assertThat(trips).hasSize(376);
        assertThatAllEndedWithEachEffectOnce();
    }

    /** Pauses a node until another one has its item, and returns that delivery. */
    private Delivery takeOver(Node sleeper, Node successor) {
        cluster.faults().pause(sleeper);
        Delivery again = claim(successor, 1).get(0);
        cluster.faults().resume(sleeper);
        cluster.await(sleeper.coordination().kv().put("ready", sleeper.name()));
        return again;
    }

    @Test
    void theDatabaseRefusesAWorkerThatSleptWhileAnotherCompensated() throws SQLException {
        Node sleeper = cluster.follower();
        Node successor = cluster.leader();
        order("trip", 2);
        Delivery stale = claim(sleeper, 1).get(0);
        Points beforeTheCar = at(7, () -> {
            work(successor, takeOver(sleeper, successor), () -> {});
            databases.offer("trip", NONE_REFUSES);
        });

        assertThatThrownBy(() -> work(sleeper, stale, beforeTheCar)).isInstanceOf(StaleTokenException.class);

        assertThatAllEndedWithEachEffectOnce();
    }

    @Test
    void theStoreAndTheQueueRefuseAWorkerThatWakesBeforeItsSuccessorBegins() throws SQLException {
        Node sleeper = cluster.follower();
        Node successor = cluster.leader();
        order("trip", NONE_REFUSES);
        Delivery stale = claim(sleeper, 1).get(0);
        AtomicReference<Delivery> again = new AtomicReference<>();
        Points withinTheHotel = at(5, () -> again.set(takeOver(sleeper, successor)));

        assertThatThrownBy(() -> work(sleeper, stale, withinTheHotel)).hasMessageContaining("another worker");
        assertThatThrownBy(() -> cluster.await(stale.acknowledge()))
                .isInstanceOfSatisfying(
                        CoordinationException.class,
                        refused -> assertThat(refused.reason()).isEqualTo(Reason.NOT_HOLDER));
        assertThat(state("trip")).isEqualTo("do 1");
        assertThat(databases.effects("trip")).containsExactly("flight 1", "hotel 1");

        work(successor, again.get(), () -> {});
        assertThatAllEndedWithEachEffectOnce();
    }

    /** The first worker finds no car. Then one becomes free, and the second worker runs. */
    @Test
    void aTripThatIsOrderedTwiceHasOneOutcome() throws SQLException {
        Node node = cluster.leader();
        order("trip", 2);
        order("trip", 2);
        List<Delivery> both = claim(node, 2);
        Points afterTheRefusal = at(9, () -> {
            databases.offer("trip", NONE_REFUSES);
            work(node, both.get(1), () -> {});
        });

        assertThatThrownBy(() -> work(node, both.get(0), afterTheRefusal)).hasMessageContaining("another worker");
        assertThat(state("trip")).isEqualTo("undone");

        cluster.await(both.get(0).retryAfter(Duration.ZERO));
        cluster.await("the first comes again", () -> both.size() == 3);
        work(node, both.get(2), () -> {});
        assertThatAllEndedWithEachEffectOnce();
    }
}
