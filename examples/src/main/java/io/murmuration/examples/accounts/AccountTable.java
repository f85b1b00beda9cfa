package io.murmuration.examples.accounts;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import javax.sql.DataSource;

/**
 * The rows of the accounts. Each statement is a transaction of its own, so a node that pauses keeps
 * no row locked. JDBC blocks, and therefore runs on threads of its own.
 */
final class AccountTable {

    static final String CREATE = "CREATE TABLE example_account (id VARCHAR(512) PRIMARY KEY,"
            + " token BIGINT NOT NULL, version BIGINT NOT NULL, balance BIGINT NOT NULL)";

    private static final String OPEN = "INSERT INTO example_account VALUES (?, 0, 0, 0) ON CONFLICT DO NOTHING";
    private static final String CLAIM =
            "UPDATE example_account SET token = ?, version = version + 1 WHERE id = ? AND token <= ?";
    private static final String READ = "SELECT version, balance FROM example_account WHERE id = ?";
    private static final String WRITE = "UPDATE example_account SET balance = ?, version = version + 1"
            + " WHERE id = ? AND token = ? AND version = ?";

    /** A row as the owner of a token has last seen it. */
    record Row(String id, long token, long version, long balance) {}

    /** The row belongs to a later owner. Nothing was written. */
    static final class Refused extends RuntimeException {
        Refused(String id, long token) {
            super("the row of " + id + " has a later owner than the one with token " + token);
        }
    }

    private final DataSource database;
    private final Executor threads;

    AccountTable(DataSource database, Executor threads) {
        this.database = database;
        this.threads = threads;
    }

    /**
     * Writes the token, and only then reads the row. In the other order, the former owner could
     * write in between.
     */
    CompletableFuture<Row> claim(String id, long token) {
        return run(connection -> {
            update(connection, OPEN, id);
            if (update(connection, CLAIM, token, id, token) == 0) {
                throw new Refused(id, token);
            }
            try (PreparedStatement read = connection.prepareStatement(READ)) {
                read.setString(1, id);
                try (ResultSet found = read.executeQuery()) {
                    found.next();
                    return new Row(id, token, found.getLong("version"), found.getLong("balance"));
                }
            }
        });
    }

    /**
     * Writes a new balance. The token shuts out former nodes. The version shuts out a former life
     * on this node, which has the same token, and whose last write may still be under way.
     */
    CompletableFuture<Row> write(Row row, long balance) {
        return run(connection -> {
            if (update(connection, WRITE, balance, row.id(), row.token(), row.version()) == 0) {
                throw new Refused(row.id(), row.token());
            }
            return new Row(row.id(), row.token(), row.version() + 1, balance);
        });
    }

    private interface Work {
        Row with(Connection connection) throws SQLException;
    }

    private CompletableFuture<Row> run(Work work) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try (Connection connection = database.getConnection()) {
                        return work.with(connection);
                    } catch (SQLException e) {
                        throw new IllegalStateException("the database has failed: " + e.getMessage(), e);
                    }
                },
                threads);
    }

    private static int update(Connection connection, String sql, Object... values) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int i = 0; i < values.length; i++) {
                statement.setObject(i + 1, values[i]);
            }
            return statement.executeUpdate();
        }
    }
}
