package io.murmuration.arbiter.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Gets connections to the primary of a database. A {@code DataSource} may wait for ever, so each
 * request runs on a thread that can be left behind.
 */
final class Connector {

    /** One host, or the data source of the application. */
    @FunctionalInterface
    interface Source {
        Connection connect() throws SQLException;
    }

    /** Throws if a server is not to be used, and returns false if another would be better. */
    @FunctionalInterface
    interface Check {
        boolean admit(Link link) throws SQLException;
    }

    /** The packages of drivers. A pool wraps their connections. */
    private static final List<String> DRIVERS = List.of("org.postgresql.", "org.mariadb.", "com.mysql.");

    private static final int MOST_REQUESTS = 1_000;

    /** So many requests wait at a slow pool while the node stops. */
    private static final int REQUESTS_IN_A_HURRY = 64;

    /** For how long a login is tried at one host alone, and at one that has been silent. */
    private static final long HEAD_START_MILLIS = 3_000;

    private static final long SILENT_HEAD_START_MILLIS = 200;

    private final List<Source> hosts;
    private final boolean isDataSource;

    /** The requests that have not returned. */
    private final AtomicInteger requests = new AtomicInteger();

    /** The places of the hosts that were too slow for a login, and have taken none since. */
    private final Set<Integer> silent = ConcurrentHashMap.newKeySet();

    /** The place of the host with which a login begins, usually that of the last one. */
    private volatile int first;

    /** Whether the last connection has come from a pool. */
    private volatile boolean isPool;

    private volatile boolean isInAHurry;

    private Connector(List<Source> hosts, boolean isDataSource) {
        this.hosts = hosts;
        this.isDataSource = isDataSource;
    }

    static Connector atHosts(List<Source> hosts) {
        return new Connector(hosts, false);
    }

    static Connector atDataSource(Source source) {
        return new Connector(List.of(source), true);
    }

    /**
     * Has a slow pool asked many times at once from now on. After its server has vanished, a pool
     * spends seconds on the check of each idle connection, one after another for each request. Only
     * a stop cannot wait for that. Without a pool, the requests would burden a slow database.
     */
    void hurry() {
        isInAHurry = true;
    }

    boolean isInAHurry() {
        return isInAHurry;
    }

    boolean isDataSource() {
        return isDataSource;
    }

    boolean hasSeveralHosts() {
        return hosts.size() > 1;
    }

    /**
     * A host that is slow gets the next one beside it: a driver would wait for a host that has
     * gone, in each of the many logins of a backup.
     */
    Link logIn(Check check) throws SQLException {
        Login login = new Login(check);
        Map<Integer, CompletableFuture<Void>> tries = new TreeMap<>();
        for (int place = first;
                !tries.containsKey(place) && !login.result.isDone();
                place = (place + 1) % hosts.size()) {
            long began = System.nanoTime();
            CompletableFuture<Void> request = login.request(place);
            tries.put(place, request);
            if (!login.endsInHeadStart(place, request)) {
                silent.add(place);
            }
            // A pool with short limits of its own gives up within the head start.
            boolean isSlow = System.nanoTime() - began >= TimeUnit.MILLISECONDS.toNanos(SILENT_HEAD_START_MILLIS);
            if (isInAHurry && isPool && isSlow && !login.result.isDone()) {
                for (int more = REQUESTS_IN_A_HURRY - requests.get(); more > 0; more--) {
                    var unused = login.request(place);
                }
            }
        }
        return login.await(tries);
    }

    /** The requests for one connection. The first that gets one counts. */
    private final class Login {

        private final Check check;
        private final CompletableFuture<Link> result = new CompletableFuture<>();
        private final List<Thread> threads = new ArrayList<>();
        private volatile boolean hasConnected;

        Login(Check check) {
            this.check = check;
        }

        CompletableFuture<Void> request(int place) {
            if (requests.incrementAndGet() > MOST_REQUESTS) {
                requests.decrementAndGet();
                return CompletableFuture.failedFuture(new SQLTimeoutException(
                        MOST_REQUESTS + " logins have not returned: give the DataSource a login timeout"));
            }
            CompletableFuture<Void> ended = new CompletableFuture<>();
            Thread thread = new Thread(() -> connect(place, ended), "murmuration-arbiter-login");
            thread.setDaemon(true);
            thread.start();
            threads.add(thread);
            return ended;
        }

        private void connect(int place, CompletableFuture<Void> ended) {
            try {
                takeFit(place);
                ended.complete(null);
            } catch (SQLException | RuntimeException | LinkageError e) {
                ended.completeExceptionally(e);
            } finally {
                requests.decrementAndGet();
            }
        }

        /**
         * After a switchover, a pool lends all its connections to the former primary before a new
         * one. Only a stop ends them without a pause: while there is no primary, that would leave
         * the application none to read with.
         */
        private void takeFit(int place) throws SQLException {
            long began = System.nanoTime();
            while (true) {
                try {
                    take(place);
                    return;
                } catch (Database.Unfit e) {
                    boolean isLate = System.nanoTime() - began >= TimeUnit.MILLISECONDS.toNanos(HEAD_START_MILLIS);
                    if (!isInAHurry || !isPool || isLate || result.isDone()) {
                        throw e;
                    }
                }
            }
        }

        private void take(int place) throws SQLException {
            Link link = new Link(hosts.get(place).connect());
            hasConnected = true;
            boolean isTaken = false;
            try {
                String kind = link.connection.getClass().getName();
                isPool = isDataSource && DRIVERS.stream().noneMatch(kind::startsWith);
                first = check.admit(link) ? place : (place + 1) % hosts.size();
                silent.remove(place);
                isTaken = result.complete(link);
            } finally {
                if (!isTaken) {
                    link.close();
                }
            }
        }

        boolean endsInHeadStart(int place, CompletableFuture<Void> request) {
            long millis = silent.contains(place) ? SILENT_HEAD_START_MILLIS : HEAD_START_MILLIS;
            return CompletableFuture.anyOf(result, request)
                    .handle((any, failure) -> true)
                    .completeOnTimeout(false, millis, TimeUnit.MILLISECONDS)
                    .join();
        }

        /** @param tries the first request to each host, by its place */
        Link await(Map<Integer, CompletableFuture<Void>> tries) throws SQLException {
            var unused = CompletableFuture.allOf(tries.values().toArray(CompletableFuture<?>[]::new))
                    .exceptionally(failure -> {
                        result.completeExceptionally(failure);
                        return null;
                    });
            try {
                // With the head start, a driver's own limit comes first. It says more.
                return result.orTimeout(Database.RECORD_SECONDS - 1L, TimeUnit.SECONDS)
                        .join();
            } catch (CompletionException e) {
                threads.forEach(Thread::interrupt);
                if (tries.size() > 1) {
                    throw new SQLException(reasons(tries), e);
                } else if (e.getCause() instanceof TimeoutException) {
                    throw new SQLTimeoutException("the login has got no answer" + suspect(), e);
                }
                throw e.getCause() instanceof SQLException failure
                        ? failure
                        : new SQLException(String.valueOf(e.getCause()), e);
            }
        }

        private String suspect() {
            if (hasConnected) {
                return ", as when a standby is away";
            }
            return isDataSource
                    ? " from the pool of the DataSource, whose connections are all in use or do not reach the database"
                    : "";
        }
    }

    private static String reasons(Map<Integer, CompletableFuture<Void>> tries) {
        StringJoiner all = new StringJoiner("; ");
        tries.forEach((place, request) -> {
            Throwable failure = request.handle((none, thrown) -> thrown).getNow(null);
            all.add("host " + (place + 1) + ": " + (failure == null ? "no answer" : failure.getMessage()));
        });
        return all.toString();
    }
}
