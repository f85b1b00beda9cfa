package io.murmuration.arbiter.jdbc;

import io.murmuration.consensus.internal.arbiter.Arbiters;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.SocketTimeoutException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.sql.SQLWarning;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs statements, each as a transaction of its own, and creates the tables that they miss.
 *
 * <p>A former primary that runs again answers with an old state, or with writes that the failover
 * has lost. It has no standby, and so confirms no write. All sessions therefore use one server, and
 * another takes its place only by confirming a write.
 */
final class Database {

    @FunctionalInterface
    interface Row<T> {
        T read(ResultSet row) throws SQLException;
    }

    @FunctionalInterface
    private interface Work<T> {
        T with(Link link) throws SQLException;
    }

    /** How long the database may be silent about a record. */
    static final int RECORD_SECONDS = 10;

    /** How long it may be silent about a file. It deletes all rows of one in one statement. */
    static final int FILE_SECONDS = 120;

    /** The database has no space for what a statement writes. */
    static final class Full extends IOException {
        private static final long serialVersionUID = 1;

        private Full(String message) {
            super(message);
        }
    }

    /** The node itself refuses the database, for a reason that needs no further advice. */
    static class Refusal extends SQLException {
        private static final long serialVersionUID = 1;

        Refusal(String reason) {
            super(reason);
        }
    }

    /** The connection leads to the wrong place. It is ended, so that no pool lends it again. */
    static class Unfit extends Refusal {
        private static final long serialVersionUID = 1;

        Unfit(String reason) {
            super(reason);
        }
    }

    /** The server answers, and may not be the present primary. */
    private static class NoPrimary extends Unfit {
        private static final long serialVersionUID = 1;

        NoPrimary(String reason) {
            super(reason);
        }
    }

    /** MariaDB has taken a write without its replicas. */
    private static final class Alone extends NoPrimary {
        private static final long serialVersionUID = 1;

        Alone() {
            super(UNCONFIRMED + "semi-synchronous replication has no replica; start one, or turn that replication off");
        }
    }

    private static final Logger LOG = LoggerFactory.getLogger(Database.class);
    private static final int ATTEMPTS = 5;

    /** A write holds its row until it is confirmed, so the logins of many nodes use several. */
    private static final int LOGIN_ROWS = 16;

    /** How long a login that borrows a connection waits for the end of a statement there. */
    private static final long STATEMENT_MILLIS = 200;

    /** How long the server may be silent when the kept connection is checked. */
    private static final int CHECK_SECONDS = 3;

    /** How often that is checked without a use, so that no firewall or server ends it as idle. */
    private static final long CHECK_EVERY_NANOS = TimeUnit.SECONDS.toNanos(30);

    private static final String UNCONFIRMED = "a write is not confirmed: ";
    private static final String OUT_OF_TIME = UNCONFIRMED + "its time has run out, as when a standby is away";

    /** The class of the states of messages that are less than a warning. */
    private static final String NOTICE = "00";

    private static final String CANCELLED = "57014";
    private static final String KEY_IN_USE = "23505";
    private static final String FILE_IS_GONE = "23503";
    private static final List<String> NO_TABLE = List.of("42P01", "42S02", "42S04");

    /** The states for a missing right, and for a role that has gone. */
    private static final List<String> NO_RIGHT = List.of("42501", "42000", "22023", "OP000");

    private static final List<String> CREATED_BY_ANOTHER = List.of(KEY_IN_USE, "42P07", "42710", "42S01");
    private static final List<String> ROLLED_BACK = List.of("40001", "40P01");

    /** MariaDB's codes for a full disk and a full table, which have no state of their own. */
    private static final List<Integer> FULL_IN_MARIADB = List.of(1021, 1114);

    private final String shown;
    private final Secrets secrets;
    private final Connector connector;
    private final Kept kept = new Kept();
    private final Schema schema;
    private final Vacuum vacuum;

    /** The sessions that have a connection. */
    private final Set<Session> connected = ConcurrentHashMap.newKeySet();

    /** The {@link Link#server} that is used; null before the first login. */
    private volatile @Nullable String primary;

    /** Whether that has failed since it has last confirmed a write at a login. */
    private volatile boolean isInDoubt;

    /** The role in which the record could last be used; null for that of each connection. */
    private volatile @Nullable Role role;

    /** Whether a statement has found the table of the records. */
    private volatile boolean hasSeenRecords;

    Database(String url, Connector connector) {
        this(url, connector, new Schema("", () -> Schema.Pool.UNKNOWN));
    }

    Database(String url, Connector connector, Schema schema) {
        this.schema = schema;
        this.vacuum = new Vacuum(schema);
        this.shown = Arbiters.shown(url);
        this.secrets = new Secrets(url);
        this.connector = connector;
    }

    void hurry() {
        connector.hurry();
    }

    /** Notes the name that a call is about, or its beginning. */
    void note(String name) {
        schema.note(name);
    }

    /** Returns a session that connects when it is used. */
    Session session(int seconds) {
        return new Session(seconds, seconds == FILE_SECONDS && connector.isDataSource() ? kept : null);
    }

    /** Gets or checks the connection for files in the background, if that is due. */
    void prepareForFiles() {
        if (connector.isDataSource() && !connector.isInAHurry()) {
            kept.tend();
        }
    }

    /** Gives back the connection for files, at the latest when its statement ends. */
    void close() {
        connector.close();
        kept.close();
    }

    private Optional<Link> takeIdle() throws InterruptedException {
        for (Session each : connected) {
            if (each.inUse.tryLock(STATEMENT_MILLIS, TimeUnit.MILLISECONDS)) {
                try {
                    return each.giveUp();
                } finally {
                    each.inUse.unlock();
                }
            }
        }
        return Optional.empty();
    }

    @Override
    public String toString() {
        return shown;
    }

    /** The cause stays out, because it may show a password. */
    IOException failure(String reason) {
        return new IOException("the arbiter " + shown + " cannot be used (" + reason
                + "): check that the database runs, and that this user may create and change the tables murmuration_*");
    }

    private IOException failure(Exception e) {
        if (e instanceof Refusal) {
            return new IOException("the arbiter " + shown + " cannot be used (" + secrets.text(e) + ")");
        }
        return isFull(e)
                ? new Full("the arbiter " + shown + " is full (" + secrets.text(e) + "): give the database more space")
                : failure(secrets.text(e));
    }

    private static boolean isFull(Exception e) {
        return stateOf(e).equals("53100")
                || (e instanceof SQLException sql && FULL_IN_MARIADB.contains(sql.getErrorCode()));
    }

    /** Runs on a thread of the login, beside the checks of other hosts. */
    private boolean admit(Link link, int seconds) throws SQLException {
        try {
            link.open(RECORD_SECONDS, connector.isDataSource());
            link.actAs(role);
            requirePrimary(link.connection);
            if (connector.isDataSource()) {
                schema.choose(link);
            }
            String known = primary;
            boolean isOther = known != null && !known.equals(link.server());
            boolean isSure = true;
            // A node without a choice can read its record even where it cannot write.
            if (isOther || isInDoubt || (known == null && connector.hasSeveralHosts())) {
                isSure = confirms(link, isOther);
                primary = link.server();
                isInDoubt = false;
            } else if (known == null) {
                primary = link.server();
            }
            link.limit(seconds);
            return isSure;
        } catch (Unfit e) {
            link.abort();
            throw e;
        }
    }

    /** Returns false for a server that confirms no write, and is still better than none. */
    private boolean confirms(Link link, boolean isOther) throws SQLException {
        try {
            session(RECORD_SECONDS).noteLogin(link);
            return true;
        } catch (SQLException e) {
            // Only a login can free space. A server that is alone takes backups, but one that may
            // be a former primary must not replace the known one before a restore.
            if (isFull(e) || (e instanceof Alone && (!isOther || connector.isInAHurry()))) {
                return false;
            }
            // The write may wait for the row of an earlier login, which waits for the standby.
            throw isOutOfTime(e) ? new NoPrimary(OUT_OF_TIME) : e;
        }
    }

    /** Returns whether a connection that was kept would pass a login to the known server. */
    private boolean isStillFit(Link link) {
        try {
            link.limit(CHECK_SECONDS);
            if (!link.server().equals(primary) || !link.connection.isValid(CHECK_SECONDS)) {
                return false;
            }
            requirePrimary(link.connection);
            if (isInDoubt) {
                link.limit(RECORD_SECONDS);
                confirms(link, false);
                isInDoubt = false;
            }
            link.limit(FILE_SECONDS);
            return true;
        } catch (SQLException | RuntimeException e) {
            LOG.debug("the connection for files is replaced: reason={}", secrets.text(e));
            return false;
        }
    }

    private void create(Link link) throws SQLException {
        for (String table : Dialect.of(link.connection).tables()) {
            try {
                link.run(schema.qualify(table), 0, (statement, hasRows) -> true);
            } catch (SQLException e) {
                if (!CREATED_BY_ANOTHER.contains(stateOf(e))) {
                    throw e;
                }
            }
        }
    }

    private static void requirePrimary(Connection connection) throws SQLException {
        if (Dialect.of(connection).isStandby(connection)) {
            throw new NoPrimary("the server is a standby or read-only, and only the primary has the present state");
        }
    }

    static boolean isOutOfTime(SQLException e) {
        return Session.isSilence(e) || stateOf(e).equals(CANCELLED);
    }

    private static String stateOf(Exception e) {
        return e instanceof SQLException sql ? String.valueOf(sql.getSQLState()) : "";
    }

    /**
     * Returns false only if a message of PostgreSQL is known to have another origin than the wait
     * for a standby. The routine is not translated. The text counts too, as a server may relay it.
     */
    static boolean mayBeOfCancelledWait(SQLWarning warning) {
        if (stateOf(warning).startsWith(NOTICE)) {
            return false;
        }
        String routine = routineOf(warning);
        return routine.isEmpty()
                || routine.contains("SyncRep")
                || String.valueOf(warning.getMessage()).contains("synchronous replication");
    }

    /** Returns the function of the server that has warned; empty if the driver does not tell. */
    private static String routineOf(SQLWarning warning) {
        try {
            // The application brings the driver.
            Object message =
                    warning.getClass().getMethod("getServerErrorMessage").invoke(warning);
            return message != null && message.getClass().getMethod("getRoutine").invoke(message) instanceof String name
                    ? name
                    : "";
        } catch (ReflectiveOperationException | RuntimeException hidden) {
            return "";
        }
    }

    /**
     * The connection for files that a node keeps of a data source, as a busy pool lends none in
     * time for a final backup. Calls take turns by the statement, so they may overlap and nest.
     */
    private final class Kept {

        private final Session session = new Session(FILE_SECONDS, null);
        private final ReentrantLock turn = session.inUse;
        private final AtomicBoolean isTended = new AtomicBoolean();
        private volatile long dueNanos = System.nanoTime();
        private volatile boolean isClosed;

        /** Returns false if a slow statement or login has the turn, and after the close. */
        boolean takesTurn() throws InterruptedIOException {
            try {
                return !isClosed && turn.tryLock(1, TimeUnit.SECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("interrupted while waiting for the arbiter " + shown);
            }
        }

        /** Ends the turn that the caller has taken. */
        <T> T run(Work<T> work, boolean needsCheck) throws IOException {
            try {
                if (needsCheck && session.open != null && !isStillFit(session.open)) {
                    session.open.abort();
                    session.drop();
                }
                return session.run(work);
            } finally {
                dueNanos = System.nanoTime() + (session.open == null ? 0 : CHECK_EVERY_NANOS);
                turn.unlock();
                if (isClosed) {
                    close();
                }
            }
        }

        void tend() {
            if (!isClosed && System.nanoTime() - dueNanos >= 0 && isTended.compareAndSet(false, true)) {
                Thread thread = new Thread(this::check, "murmuration-arbiter-files");
                thread.setDaemon(true);
                thread.start();
            }
        }

        private void check() {
            try {
                if (!isClosed && turn.tryLock()) {
                    run(link -> true, true);
                }
            } catch (IOException e) {
                LOG.debug("no connection is kept for files: reason={}", e.getMessage());
            } finally {
                isTended.set(false);
            }
        }

        void close() {
            isClosed = true;
            if (turn.tryLock()) {
                try {
                    session.drop();
                } finally {
                    turn.unlock();
                }
            }
        }
    }

    /** One connection, which is replaced after a failure. One thread uses it at a time. */
    final class Session implements AutoCloseable {

        private final int seconds;

        /** This session uses the kept connection if that is free, and else opens its own. */
        private final @Nullable Kept shared;

        /** Guards the connection, which a login may take between two statements in a stop. */
        private final ReentrantLock inUse = new ReentrantLock(true);

        private boolean hasUsedShared;
        private volatile @Nullable Link open;

        private Session(int seconds, @Nullable Kept shared) {
            this.seconds = seconds;
            this.shared = shared;
        }

        <T> List<T> query(String sql, Row<T> row, Object... values) throws IOException {
            return run(link -> {
                // The server ends a wait for a lock before the connection is given up.
                List<T> all = link.query(schema.qualify(sql), seconds - 1, row, values);
                if (isRecordInMariaDb(link.connection)) {
                    // A switchover leaves connections open.
                    requirePrimary(link.connection);
                }
                return all;
            });
        }

        Dialect dialect() throws IOException {
            return run(link -> Dialect.of(link.connection));
        }

        /** Returns whether a row has changed. The statement may run twice. */
        boolean update(String sql, Object... values) throws IOException {
            return run(link -> confirm(link, sql, values));
        }

        /** Returns false if a row has this key, which may be that of a first attempt. */
        boolean insert(String intoAndValues, Object... values) throws IOException {
            return run(link -> confirm(link, Dialect.of(link.connection).insert(intoAndValues), values));
        }

        /** Writes a part of a file, which the update at its end confirms too. */
        boolean stage(String sql, Object... values) throws IOException {
            return run(link -> execute(link, sql, values));
        }

        void vacuum() {
            tidy(link -> {
                vacuum.run(link, seconds - 1)
                        .ifPresent(
                                why -> LOG.warn("the space of deleted backups waits for autovacuum: reason={}", why));
                return true;
            });
        }

        void prepareVacuum() {
            tidy(link -> {
                vacuum.prepare(link, connector.isInAHurry());
                return true;
            });
        }

        private void tidy(Work<Boolean> work) {
            try {
                run(work);
            } catch (IOException e) {
                LOG.warn("the space of deleted backups is not free yet: reason={}", e.getMessage());
            }
        }

        /**
         * A commit that waits for a standby cannot be undone. If that wait is cancelled, the server
         * reports success, though a failover may lose the write. PostgreSQL adds a warning.
         */
        private boolean execute(Link link, String sql, Object[] values) throws SQLException {
            Dialect dialect = Dialect.of(link.connection);
            if (dialect == Dialect.MARIADB) {
                // A read-only server takes the writes of some users, and then cannot follow.
                requirePrimary(link.connection);
            }
            long began = System.nanoTime();
            Link.Outcome<Boolean> change = (statement, hasRows) -> {
                boolean hasChanged = hasRows ? statement.getResultSet().next() : statement.getUpdateCount() > 0;
                SQLWarning warning = dialect == Dialect.POSTGRESQL ? statement.getWarnings() : null;
                while (warning != null && !mayBeOfCancelledWait(warning)) {
                    warning = warning.getNextWarning();
                }
                if (warning != null) {
                    throw new NoPrimary(UNCONFIRMED + warning.getMessage());
                }
                // The server's clock may be 5 % faster.
                if (System.nanoTime() - began >= TimeUnit.SECONDS.toNanos(seconds - 1L) / 20 * 19) {
                    throw new NoPrimary(OUT_OF_TIME);
                }
                return hasChanged;
            };
            try {
                return link.run(schema.qualify(dialect.confirmed(sql)), seconds - 1, change, values);
            } catch (SQLException e) {
                if (stateOf(e).equals(KEY_IN_USE) || stateOf(e).equals(FILE_IS_GONE)) {
                    return false;
                }
                throw e;
            }
        }

        /** MariaDB gives no warning for a write that its replicas lack. It only counts those. */
        private boolean confirm(Link link, String sql, Object[] values) throws SQLException {
            Connection connection = link.connection;
            if (Dialect.of(connection) != Dialect.MARIADB) {
                return execute(link, sql, values);
            }
            String before = Dialect.unconfirmedWrites(connection);
            boolean hasChanged = execute(link, sql, values);
            requirePrimary(connection);
            boolean isAlone = Dialect.hasGivenUpOnReplicas(connection);
            if (isAlone && seconds == RECORD_SECONDS) {
                throw new Alone();
            } else if (!isAlone && !Dialect.unconfirmedWrites(connection).equals(before)) {
                throw new NoPrimary(UNCONFIRMED + "a wait for the replica was cancelled");
            }
            return hasChanged;
        }

        private boolean isRecordInMariaDb(Connection connection) throws SQLException {
            return seconds == RECORD_SECONDS && Dialect.of(connection) == Dialect.MARIADB;
        }

        /**
         * Writes a row that has no other use. A write that waits for a replica of MariaDB outlasts
         * its client and its time limit. This one always locks its row, so one waits for each row.
         */
        private void noteLogin(Link server) throws SQLException {
            Optional<String> sql = Dialect.of(server.connection).upsertOfVersion();
            if (sql.isPresent()) {
                String version = UUID.randomUUID().toString();
                String name = "login." + Math.floorMod(version.hashCode(), LOGIN_ROWS);
                Object[] row = {name, version, new byte[0], version};
                attempt(server, link -> confirm(link, sql.get(), row));
                // A dump that has a row of this name would not load beside it.
                String delete = "DELETE FROM murmuration_records WHERE name = ?";
                attempt(server, link -> execute(link, delete, new Object[] {name}));
            }
        }

        private <T> T run(Work<T> work) throws IOException {
            if (open == null && shared != null && shared.takesTurn()) {
                boolean isFirst = !hasUsedShared;
                hasUsedShared = true;
                return shared.run(work, isFirst);
            }
            inUse.lock();
            try {
                return runOnOwn(work);
            } finally {
                inUse.unlock();
            }
        }

        private <T> T runOnOwn(Work<T> work) throws IOException {
            if (open != null && !open.server().equals(primary)) {
                // Giving it back as it came would wait for a server that may have gone.
                open.abort();
                drop();
            }
            while (true) {
                boolean wasIdle = open != null;
                try {
                    if (open == null) {
                        open = connector.logIn(link -> admit(link, seconds), Database.this::takeIdle);
                        connected.add(this);
                    }
                    open.actAs(role);
                    T result = attempt(open, work);
                    if (seconds == RECORD_SECONDS) {
                        role = open.role();
                    }
                    return result;
                } catch (SQLException | RuntimeException e) {
                    boolean isTakenBack = open != null && stateOf(e).equals("null") && open.isClosed();
                    if (seconds == RECORD_SECONDS && connector.isDataSource() && NO_RIGHT.contains(stateOf(e))) {
                        role = Role.OF_LOGIN.equals(role) ? null : Role.OF_LOGIN;
                    }
                    if (open != null && (e instanceof NoPrimary || isSilence(e) || isLost(e))) {
                        isInDoubt = true;
                        open.abort();
                    } else if (this == kept.session && isFull(e)) {
                        // The connection still works, and the caller may make room and go on.
                        throw failure(e);
                    }
                    drop();
                    if (!wasIdle || !(isLost(e) || isTakenBack)) {
                        throw failure(e);
                    }
                }
            }
        }

        private <T> T attempt(Link link, Work<T> work) throws SQLException {
            boolean create = false;
            for (int attempt = 1; ; attempt++) {
                try {
                    if (create) {
                        createTables(link);
                    }
                    T result = work.with(link);
                    if (seconds == RECORD_SECONDS) {
                        hasSeenRecords = true;
                    }
                    return result;
                } catch (SQLException e) {
                    create = NO_TABLE.contains(stateOf(e));
                    if (attempt == ATTEMPTS || !(create || ROLLED_BACK.contains(stateOf(e)))) {
                        throw e;
                    }
                }
            }
        }

        private static boolean isSilence(Exception e) {
            return e instanceof SQLTimeoutException || e.getCause() instanceof SocketTimeoutException;
        }

        /** Returns whether the server or a proxy has closed the connection. */
        private static boolean isLost(Exception e) {
            return (stateOf(e).startsWith("08") || stateOf(e).startsWith("57P"))
                    && !(e.getCause() instanceof SocketTimeoutException);
        }

        /**
         * A database that lacks tables may be about to get them from a dump or another schema,
         * which fails beside tables in use. Only a final backup cannot wait for that. The table of
         * the records is created last, so the others belong to it.
         */
        private void createTables(Link link) throws SQLException {
            if (!connector.isInAHurry() && has(link, "murmuration_records")) {
                if (!has(link, "murmuration_files") || !has(link, "murmuration_chunks")) {
                    throw new Refusal("one of its three tables is missing: move or restore it, or create it as the"
                            + " manual shows");
                }
            } else if (!connector.isInAHurry() && hasSeenRecords) {
                throw new NoPrimary(
                        "its tables are gone: restore them, or create them as the manual shows, before a stop");
            } else {
                create(link);
            }
        }

        private boolean has(Link link, String table) throws SQLException {
            try {
                link.query(schema.qualify("SELECT 1 FROM " + table + " WHERE 1 = 0"), 0, row -> true);
                return true;
            } catch (SQLException e) {
                if (NO_TABLE.contains(stateOf(e))) {
                    return false;
                }
                throw e;
            }
        }

        private Optional<Link> giveUp() {
            Optional<Link> link = Optional.ofNullable(open);
            open = null;
            connected.remove(this);
            return link;
        }

        private void drop() {
            giveUp().ifPresent(Link::close);
        }

        @Override
        public void close() {
            inUse.lock();
            try {
                giveUp().ifPresent(connector::release);
            } finally {
                inUse.unlock();
            }
        }
    }
}
