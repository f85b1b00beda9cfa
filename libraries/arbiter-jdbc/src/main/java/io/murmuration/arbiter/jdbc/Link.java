package io.murmuration.arbiter.jdbc;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A connection that the arbiter has borrowed. One thread uses it at a time. */
final class Link implements AutoCloseable {

    /** Reads what a statement has returned. */
    @FunctionalInterface
    interface Outcome<T> {
        T of(Statement statement, boolean hasRows) throws SQLException;
    }

    private static final Logger LOG = LoggerFactory.getLogger(Link.class);

    final Connection connection;

    private boolean isOpen;
    private boolean formerAutoCommit = true;
    private int formerTimeoutMillis = -1;
    private String server = "";

    /** The role in which it came, and its present one; null where roles are left alone. */
    private @Nullable Role formerRole;

    private @Nullable Role role;

    Link(Connection connection) {
        this.connection = connection;
    }

    /** Makes each statement a transaction of its own, and asks the server who it is, once. */
    void open(int seconds, boolean isLent) throws SQLException {
        if (isOpen) {
            limit(seconds);
            return;
        }
        formerAutoCommit = connection.getAutoCommit();
        isOpen = true;
        try {
            formerTimeoutMillis = connection.getNetworkTimeout();
            limit(seconds);
        } catch (SQLFeatureNotSupportedException embedded) {
            formerTimeoutMillis = -1;
        }
        connection.setAutoCommit(true);
        server = Dialect.of(connection).server(connection);
        formerRole = isLent ? Role.of(connection) : null;
        role = formerRole;
    }

    /** @param wanted null for the role in which it came */
    void actAs(@Nullable Role wanted) throws SQLException {
        Role next = wanted == null ? formerRole : wanted;
        if (role != null && next != null && !next.equals(role)) {
            if (Dialect.of(connection) == Dialect.MARIADB) {
                next.set(connection);
            }
            role = next;
        }
    }

    /**
     * Runs a statement in the present role.
     *
     * @param seconds after which the server ends it
     */
    <T> T run(String sql, int seconds, Outcome<T> outcome, Object... values) throws SQLException {
        Role own = roleToTake();
        try (PreparedStatement statement = connection.prepareStatement(own == null ? sql : own.around(sql))) {
            statement.setQueryTimeout(seconds);
            for (int i = 0; i < values.length; i++) {
                statement.setObject(i + 1, values[i]);
            }
            boolean hasRows = statement.execute();
            for (int i = 0; own != null && i < Role.RESULTS_BEFORE; i++) {
                hasRows = statement.getMoreResults();
            }
            return outcome.of(statement, hasRows);
        } catch (SQLException e) {
            if (own != null) {
                executeOrAbort("ROLLBACK");
            }
            throw e;
        }
    }

    <T> List<T> query(String sql, int seconds, Database.Row<T> row, Object... values) throws SQLException {
        Outcome<List<T>> all = (statement, hasRows) -> {
            List<T> read = new ArrayList<>();
            try (ResultSet rows = statement.getResultSet()) {
                while (rows.next()) {
                    read.add(row.read(rows));
                }
            }
            return read;
        };
        return run(sql, seconds, all, values);
    }

    /** Returns null unless a statement of PostgreSQL needs another role than the session's. */
    private @Nullable Role roleToTake() throws SQLException {
        return role == null || role.equals(formerRole) || Dialect.of(connection) != Dialect.POSTGRESQL ? null : role;
    }

    /**
     * Runs a statement of PostgreSQL that cannot be in a transaction, in the present role. Returns
     * false if the session would need that role, and a proxy may lend it to other clients.
     */
    boolean runAlone(String sql, int seconds) throws SQLException {
        Role own = roleToTake();
        try (Statement statement = connection.createStatement()) {
            statement.setQueryTimeout(seconds);
            if (own == null) {
                statement.execute(sql);
                return true;
            }
            String wayBack = wayBack(statement);
            if (wayBack == null) {
                return false;
            }
            try {
                statement.execute(own.setting("SESSION"));
                statement.execute(sql);
                return true;
            } finally {
                executeOrAbort(wayBack);
            }
        }
    }

    /** Returns the statements that restore the role of the session; null behind a proxy. */
    private @Nullable String wayBack(Statement statement) throws SQLException {
        try (ResultSet row = statement.executeQuery("SELECT pg_backend_pid(),"
                + " format('SET SESSION AUTHORIZATION %I; SET role TO %L', session_user, current_setting('role'))")) {
            return row.next() && row.getInt(1) == processOfLogin() ? row.getString(2) : null;
        }
    }

    /** A proxy names a process of its own at the login. Returns 0 if the driver does not tell. */
    private int processOfLogin() throws SQLException {
        try {
            // The application brings the driver.
            Class<?> type = Class.forName("org.postgresql.PGConnection", false, Link.class.getClassLoader());
            return (Integer) type.getMethod("getBackendPID").invoke(connection.unwrap(type));
        } catch (ReflectiveOperationException anotherDriver) {
            return 0;
        }
    }

    private void executeOrAbort(String sql) {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        } catch (SQLException broken) {
            abort();
        }
    }

    @Nullable
    Role role() {
        return role;
    }

    /** Returns whether the pool has taken it back, as one does with what it deems abandoned. */
    boolean isClosed() {
        try {
            return connection.isClosed();
        } catch (SQLException broken) {
            return true;
        }
    }

    /** Sets for how long the server may be silent. */
    void limit(int seconds) throws SQLException {
        if (formerTimeoutMillis >= 0) {
            connection.setNetworkTimeout(Runnable::run, seconds * 1000);
        }
    }

    /** Returns what {@link Dialect#server} has returned. */
    String server() {
        return server;
    }

    /** Ends the connection, so that no pool lends it again. It is still to be closed. */
    void abort() {
        try {
            connection.abort(Runnable::run);
        } catch (SQLException | RuntimeException refused) {
            LOG.debug("a connection to the arbiter stays open: reason={}", refused.getClass());
        }
    }

    /** Gives the connection back as it came, since not every pool resets it. */
    @Override
    public void close() {
        try {
            actAs(null);
        } catch (SQLException | RuntimeException broken) {
            // The application must not get another role than it has left.
            abort();
        }
        try (connection) {
            if (isOpen) {
                connection.setAutoCommit(formerAutoCommit);
            }
            if (formerTimeoutMillis >= 0) {
                connection.setNetworkTimeout(Runnable::run, formerTimeoutMillis);
            }
        } catch (SQLException | RuntimeException broken) {
            // The message may show a password.
            LOG.debug("a connection to the arbiter was broken: reason={}", broken.getClass());
        }
    }
}
