package io.murmuration.lab.build;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.fencing.JdbcFence;
import io.murmuration.lab.build.ShopInstances.Instance;
import io.murmuration.lab.faults.PostgresServer;
import java.io.IOException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;

/**
 * Instances of the shop are replaced or lost while a customer orders. Each order has an amount of
 * its own. Preorders wait in their queue until the instances after a scale to zero take them.
 */
final class ShopScenario {

    private static final int SIZE = 3;
    private static final int LINES_SHOWN = 300;
    private static final Duration TAKEOVER = Duration.ofSeconds(20);

    private static final String BOOKED = "SELECT amount FROM delivery WHERE token IS NOT NULL";

    /** The balance only grows, so it gives the order of the bookings. */
    private static final String FALLING_TOKENS = "SELECT token FROM (SELECT token, lag(token) OVER (ORDER BY total)"
            + " AS before FROM delivery) AS following WHERE token < before";

    private final ShopInstances instances;
    private final PostgresServer database;
    private final AtomicLong amounts = new AtomicLong();
    private final Queue<Long> orders = new ConcurrentLinkedQueue<>();
    private final Queue<Long> preorders = new ConcurrentLinkedQueue<>();
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();

    ShopScenario(ShopInstances instances, PostgresServer database) {
        this.instances = instances;
        this.database = database;
    }

    /** Returns the figures of the run. Each update replaces all instances. */
    String play(int updates) throws Exception {
        return play(() -> {
            deploy(updates);
            assertThat(failures).as("failures at instances that stay").isEmpty();
            return "";
        });
    }

    /**
     * Two instances with the database as their arbiter lose the older and the newer one in turn.
     */
    String playLosses(int losses) throws Exception {
        return play(() -> {
            instances.start(2, onlyDatabase(false));
            List<Long> pauses = new ArrayList<>();
            for (int loss = 0; loss < losses; loss++) {
                awaitBookings();
                instances.lose(instances.serving.get(loss % 2));
                pauses.add(millisUntilAnOrder());
                instances.start(1, onlyDatabase(false));
            }
            assertThat(pauses).as("milliseconds without the store").allMatch(each -> each <= TAKEOVER.toMillis());
            scaleToZero();
            instances.start(1, onlyDatabase(true));
            awaitBookings();
            return "; the store served again after " + pauses + " ms";
        });
    }

    private static String[] onlyDatabase(boolean takesPreorders) {
        return new String[] {
            "--murmuration.consensus.expect=1",
            "--murmuration.consensus.backup.dir=",
            "--murmuration.consensus.arbiter.url=datasource",
            "--shop.preorders=" + takesPreorders
        };
    }

    private long millisUntilAnOrder() {
        long since = System.nanoTime();
        Awaitility.await("the survivor takes an order")
                .atMost(ShopInstances.PATIENCE)
                .until(() -> order(instances.serving.get(0), amounts.incrementAndGet()));
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - since);
    }

    /** @param steps return their own figures */
    private String play(Callable<String> steps) throws Exception {
        try (Connection connection = database.connect();
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE account AS SELECT 0::BIGINT AS balance");
            statement.execute(
                    "CREATE TABLE delivery (amount BIGINT PRIMARY KEY, token BIGINT, host TEXT, total BIGINT)");
            JdbcFence.create().createTable(connection);
        }
        ScheduledExecutorService customer = Executors.newSingleThreadScheduledExecutor();
        try {
            Future<?> ordering = customer.scheduleWithFixedDelay(this::order, 0, 50, TimeUnit.MILLISECONDS);
            String figures = steps.call();
            ordering.cancel(false);
            customer.submit(() -> {}).get();
            return judge() + figures;
        } catch (Exception | AssertionError e) {
            List<String> logs = instances.logs().stream()
                    .filter(line -> !line.contains("\tat "))
                    .toList();
            List<String> last = logs.subList(Math.max(0, logs.size() - LINES_SHOWN), logs.size());
            throw new AssertionError(e.getMessage() + "\n" + String.join("\n", last), e);
        } finally {
            customer.shutdownNow();
        }
    }

    private void deploy(int updates) throws IOException, InterruptedException, SQLException {
        instances.start(SIZE);
        awaitBookings();
        for (int update = 0; update < updates; update++) {
            // As in a Deployment, the next one starts while the last one ends.
            for (int i = 0; i < SIZE; i++) {
                instances.start(1);
                instances.stopOldest();
            }
            instances.awaitEnds();
            awaitBookings();
        }
        scaleToZero();
        instances.start(SIZE, "--shop.preorders=true");
        awaitBookings();
    }

    private void scaleToZero() throws IOException, InterruptedException, SQLException {
        while (!instances.serving.isEmpty()) {
            instances.stopOldest();
        }
        instances.awaitEnds();
        assertThat(preorders).isNotEmpty();
        assertThat(numbers("SELECT amount FROM delivery")).doesNotContainAnyElementsOf(preorders);
    }

    private void order() {
        List<Instance> serving = List.copyOf(instances.serving);
        if (serving.isEmpty()) {
            return;
        }
        long amount = amounts.incrementAndGet();
        Instance instance = serving.get((int) (amount % serving.size()));
        if (!order(instance, amount) && instances.serving.contains(instance)) {
            failures.add("order " + amount + " at " + instance.host());
        }
    }

    /** Returns whether the instance has taken the order. */
    private boolean order(Instance instance, long amount) {
        boolean later = amount % 11 == 0;
        boolean isTaken = instances.ask(instance, "POST", (later ? "/preorders/" : "/orders/") + amount);
        if (isTaken) {
            (later ? preorders : orders).add(amount);
        }
        return isTaken;
    }

    /** Waits until further orders are taken, and all until then are booked. */
    private void awaitBookings() {
        int wanted = orders.size() + 20;
        Awaitility.await("orders are taken").atMost(ShopInstances.PATIENCE).until(() -> orders.size() >= wanted);
        awaitBooked(orders);
    }

    private void awaitBooked(Queue<Long> taken) {
        List<Long> missing = new ArrayList<>(taken);
        Awaitility.await()
                .atMost(ShopInstances.PATIENCE)
                .pollInterval(Duration.ofMillis(250))
                .untilAsserted(() -> {
                    missing.removeAll(numbers(BOOKED));
                    assertThat(missing).as("orders that are not booked").isEmpty();
                });
    }

    private String judge() throws IOException, SQLException {
        awaitBooked(orders);
        awaitBooked(preorders);
        assertThat(numbers("SELECT balance - (SELECT sum(amount) FROM delivery WHERE token IS NOT NULL) FROM account"))
                .as("the error of the balance")
                .containsExactly(0L);
        assertThat(numbers(FALLING_TOKENS)).as("tokens after a higher one").isEmpty();
        List<String> logs = instances.logs();
        assertThat(logs)
                .filteredOn(line -> line.contains("final backup written"))
                .hasSize(1);
        assertThat(logs)
                .filteredOn(line -> line.contains("StaleTokenException"))
                .isEmpty();
        long bookkeepers = numbers("SELECT count(DISTINCT host) FROM delivery").get(0);
        return orders.size() + " orders and " + preorders.size() + " preorders, booked by " + bookkeepers
                + " instances; the balance is "
                + numbers("SELECT balance FROM account").get(0);
    }

    private List<Long> numbers(String query) throws SQLException {
        try (Connection connection = database.connect();
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(query)) {
            List<Long> numbers = new ArrayList<>();
            while (rows.next()) {
                numbers.add(rows.getLong(1));
            }
            return numbers;
        }
    }
}
