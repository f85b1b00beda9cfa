package io.murmuration.lab.faults;

import io.murmuration.consensus.Held;
import io.murmuration.consensus.MurmurationClient;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.fencing.JdbcFence;
import io.murmuration.fencing.StaleTokenException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;

/** A program that changes a row of a database while it holds a lock, for {@link FencedRowsTest}. */
final class RowWriter {

    /** Takes two milliseconds, like a program that computes something from what it has read. */
    private static final String READ = "SELECT version, pg_sleep(0.002) FROM account WHERE name = ?";

    private static final String WRITE =
            "WITH written AS (UPDATE account SET version = version + 1, writer = ? WHERE name = ? RETURNING version)"
                    + " INSERT INTO change (name, version, basis, token) SELECT ?, version, ?, ? FROM written";

    private static final Duration TTL = Duration.ofMillis(400);

    private final Connection connection;
    private final String row;
    private final String name;
    private final boolean guarded;
    private final JdbcFence fence = JdbcFence.create();

    private RowWriter(Connection connection, String row, String name, boolean guarded) {
        this.connection = connection;
        this.row = row;
        this.name = name;
        this.guarded = guarded;
    }

    /** Arguments: the cluster, the database, the row, its own name, and whether it is guarded. */
    public static void main(String[] arguments) throws Exception {
        Map<String, String> settings =
                Map.of("murmuration.consensus.locks.session-ttl", TTL.toMillis() + " ms", "akka.loglevel", "WARNING");
        try (MurmurationClient client = MurmurationClient.open(arguments[0], settings);
                Connection connection = DriverManager.getConnection(arguments[1])) {
            connection.setAutoCommit(false);
            RowWriter writer =
                    new RowWriter(connection, arguments[2], arguments[3], Boolean.parseBoolean(arguments[4]));
            while (true) {
                writer.takeTurn(client);
            }
        }
    }

    private void takeTurn(MurmurationClient client) throws SQLException, InterruptedException {
        try (Held held = client.locks().lock(row).acquire(Duration.ofMinutes(1))) {
            // As careful as a program can be that has no guard in the database.
            while (held.isValid()) {
                change(held.token());
            }
        } catch (StaleTokenException e) {
            connection.rollback();
        } catch (CoordinationException e) {
            // Not acquired in time: tried again.
        }
    }

    private void change(long token) throws SQLException {
        if (guarded) {
            fence.check(connection, row, token);
        }
        long version;
        try (PreparedStatement read = connection.prepareStatement(READ)) {
            read.setString(1, row);
            try (ResultSet found = read.executeQuery()) {
                found.next();
                version = found.getLong(1);
            }
        }
        try (PreparedStatement write = connection.prepareStatement(WRITE)) {
            write.setString(1, name);
            write.setString(2, row);
            write.setString(3, row);
            write.setLong(4, version);
            write.setLong(5, token);
            write.executeUpdate();
        }
        connection.commit();
    }
}
