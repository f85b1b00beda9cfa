package io.murmuration.arbiter.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gets connections to the primary of a database. A {@code DataSource} may wait for ever, so each
 * request runs on a thread that can be left behind.
 *
 * <p>A request to a data source outlasts its login, and so keeps its place in the queue of a pool.
 * Its connection goes to a later login. That also makes a request of its own, as the earlier one
 * may never return.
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

    /** Takes a connection away from a session that runs no statement; empty if there is none. */
    @FunctionalInterface
    interface Idle {
        Optional<Link> take() throws InterruptedException;
    }

    /** The packages of drivers. A pool wraps their connections. */
    private static final List<String> DRIVERS = List.of("org.postgresql.", "org.mariadb.", "com.mysql.");

    private static final Logger LOG = LoggerFactory.getLogger(Connector.class);
    private static final int MOST_REQUESTS = 1_000;

    /** So many requests wait at a slow pool while the node stops. */
    private static final int REQUESTS_IN_A_HURRY = 64;

    /** For how long a login is tried at one host alone, and at one that has been silent. */
    private static final long HEAD_START_MILLIS = 3_000;

    private static final long SILENT_HEAD_START_MILLIS = 200;

    /** For how long a connection without a login waits for one. A renewal comes every 5 s. */
    private static final long SPARE_SECONDS = 6;

    /** For how long a request outlasts its login. Some pools have no limit of their own. */
    private static final long LATE_MINUTES = 5;

    /** The logins at a data source that have no result, the oldest first. Guarded by itself. */
    private final List<Login> waiting = new ArrayList<>();

    /** Whether a connection waits for a login. Only one may. Guarded by {@link #waiting}. */
    private boolean hasSpare;

    /** Whether the last login has failed, so another will come. Guarded by {@link #waiting}. */
    private boolean hasFailed;

    /** The logins that are over, and whose requests may still wait. */
    private final Set<Login> late = ConcurrentHashMap.newKeySet();

    private final List<Source> hosts;
    private final boolean isDataSource;

    /** The requests that have not returned. */
    private final AtomicInteger requests = new AtomicInteger();

    /** The places of the hosts that were too slow for a login, and have taken none since. */
    private final Set<Integer> silent = ConcurrentHashMap.newKeySet();

    /** The place of the host with which a login begins, usually that of the last one. */
    private volatile int first;

    /** Whether the last connection has surely come from a pool. That of MariaDB does not show. */
    private volatile boolean isPool;

    private volatile boolean isInAHurry;
    private volatile boolean isClosed;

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

    /** Ends the requests that have outlasted their logins. */
    void close() {
        isClosed = true;
        late.forEach(Login::endRequests);
        synchronized (waiting) {
            waiting.notifyAll();
        }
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
    Link logIn(Check check, Idle idle) throws SQLException {
        Login login = new Login(check);
        if (isDataSource) {
            synchronized (waiting) {
                waiting.add(login);
                waiting.notifyAll();
            }
        }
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
            if (isInAHurry && isDataSource && isSlow && !login.result.isDone()) {
                for (int more = isPool ? REQUESTS_IN_A_HURRY - requests.get() : 0; more > 0; more--) {
                    var _ = login.request(place);
                }
                var _ = start(() -> login.borrow(idle));
            }
        }
        try {
            return login.await(tries);
        } finally {
            synchronized (waiting) {
                waiting.remove(login);
                hasFailed = !login.result.isDone() || login.result.isCompletedExceptionally();
                waiting.notifyAll();
            }
            if (isDataSource) {
                login.endRequestsLater();
            }
        }
    }

    private static Thread start(Runnable work) {
        Thread thread = new Thread(work, "murmuration-arbiter-login");
        thread.setDaemon(true);
        thread.start();
        return thread;
    }

    /** Ends the use of a connection that works. In a stop, the pool may lend none again in time. */
    void release(Link link) {
        if (isInAHurry && isDataSource && !isClosed) {
            var _ = start(() -> passOn(link));
        } else {
            link.close();
        }
    }

    /** Gives a connection to the login that has waited longest, or else closes it. */
    private void passOn(Link link) {
        boolean isTaken = false;
        try {
            while (!isTaken) {
                Optional<Login> next = nextLogin();
                if (next.isEmpty()) {
                    return;
                }
                var _ = next.get().check.admit(link);
                isTaken = next.get().result.complete(link);
            }
        } catch (SQLException | RuntimeException | InterruptedException e) {
            // The login still has its own request. The message may show a password.
            LOG.debug("a connection to the arbiter is not passed on: reason={}", e.getClass());
        } finally {
            if (!isTaken) {
                link.close();
            }
        }
    }

    private Optional<Login> nextLogin() throws InterruptedException {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(SPARE_SECONDS);
        synchronized (waiting) {
            while (true) {
                Optional<Login> next =
                        waiting.stream().filter(each -> !each.result.isDone()).findFirst();
                long left = end - System.nanoTime();
                if (next.isPresent() || hasSpare || left <= 0 || isClosed || !(hasFailed || isInAHurry)) {
                    return next;
                }
                hasSpare = true;
                try {
                    TimeUnit.NANOSECONDS.timedWait(waiting, left);
                } finally {
                    hasSpare = false;
                }
            }
        }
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
            threads.add(start(() -> connect(place, ended)));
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
                    if (!isInAHurry || !isDataSource || isLate || result.isDone()) {
                        throw e;
                    }
                }
            }
        }

        private void take(int place) throws SQLException {
            Link link = new Link(hosts.get(place).connect());
            hasConnected = true;
            String kind = link.connection.getClass().getName();
            isPool = isDataSource && DRIVERS.stream().noneMatch(kind::startsWith);
            boolean isTaken = false;
            boolean isLate = false;
            try {
                if (!isDataSource || !result.isDone()) {
                    first = check.admit(link) ? place : (place + 1) % hosts.size();
                    silent.remove(place);
                    isTaken = result.complete(link);
                }
                isLate = isDataSource && !isTaken;
            } finally {
                if (isLate) {
                    passOn(link);
                } else if (!isTaken) {
                    link.close();
                }
            }
        }

        /** Lets the record and the final backup take turns at the connections that they have. */
        void borrow(Idle idle) {
            try {
                do {
                    idle.take().ifPresent(Connector.this::passOn);
                } while (!endsIn(SILENT_HEAD_START_MILLIS, result));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        boolean endsInHeadStart(int place, CompletableFuture<Void> request) {
            long millis = silent.contains(place) ? SILENT_HEAD_START_MILLIS : HEAD_START_MILLIS;
            return endsIn(millis, CompletableFuture.anyOf(result, request));
        }

        private static boolean endsIn(long millis, CompletableFuture<?> work) {
            return work.handle((any, failure) -> true)
                    .completeOnTimeout(false, millis, TimeUnit.MILLISECONDS)
                    .join();
        }

        /** @param tries the first request to each host, by its place */
        Link await(Map<Integer, CompletableFuture<Void>> tries) throws SQLException {
            var _ = CompletableFuture.allOf(tries.values().toArray(CompletableFuture<?>[]::new))
                    .exceptionally(failure -> {
                        result.completeExceptionally(failure);
                        return null;
                    });
            try {
                // With the head start, a driver's own limit comes first. It says more.
                return result.orTimeout(Database.RECORD_SECONDS - 1L, TimeUnit.SECONDS)
                        .join();
            } catch (CompletionException e) {
                if (!isDataSource) {
                    threads.forEach(Thread::interrupt);
                }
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

        void endRequestsLater() {
            late.add(this);
            if (isClosed) {
                endRequests();
            } else {
                CompletableFuture.delayedExecutor(LATE_MINUTES, TimeUnit.MINUTES, Runnable::run)
                        .execute(this::endRequests);
            }
        }

        void endRequests() {
            late.remove(this);
            threads.forEach(Thread::interrupt);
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
