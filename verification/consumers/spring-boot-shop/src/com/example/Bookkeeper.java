package com.example;

import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.murmuration.fencing.JdbcFence;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import javax.sql.DataSource;

/** Adds deliveries to the balance. It reads and then writes, so it must be alone. */
record Bookkeeper(DataSource pool, String host, long token) {

    private static final String READ =
            "SELECT balance, amount FROM account, delivery WHERE token IS NULL ORDER BY amount LIMIT 1";

    private static final String WRITE = "WITH written AS (UPDATE account SET balance = ?)"
            + " UPDATE delivery SET token = ?, host = ?, total = ? WHERE amount = ?";

    Behavior<String> behavior() {
        return Behaviors.withTimers(timers -> {
            timers.startSingleTimer("book", Duration.ZERO);
            return Behaviors.receiveMessage(book -> {
                timers.startSingleTimer("book", Duration.ofMillis(bookOne() ? 0 : 50));
                return Behaviors.same();
            });
        });
    }

    private boolean bookOne() throws SQLException {
        try (Connection connection = pool.getConnection();
                PreparedStatement read = connection.prepareStatement(READ);
                PreparedStatement write = connection.prepareStatement(WRITE)) {
            connection.setAutoCommit(false);
            JdbcFence.create().check(connection, "bookkeeper", token);
            ResultSet found = read.executeQuery();
            boolean due = found.next();
            if (due) {
                long balance = found.getLong("balance") + found.getLong("amount");
                write.setLong(1, balance);
                write.setLong(2, token);
                write.setString(3, host);
                write.setLong(4, balance);
                write.setLong(5, found.getLong("amount"));
                write.executeUpdate();
            }
            connection.commit();
            return due;
        }
    }
}
