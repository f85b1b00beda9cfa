package io.murmuration.arbiter.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A connection that the arbiter has borrowed. One thread uses it at a time. */
final class Link implements AutoCloseable {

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
            next.set(connection);
            role = next;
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
