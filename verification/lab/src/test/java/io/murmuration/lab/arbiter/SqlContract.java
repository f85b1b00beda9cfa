package io.murmuration.lab.arbiter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.zaxxer.hikari.HikariDataSource;
import io.murmuration.arbiter.jdbc.ArbiterDataSource;
import io.murmuration.consensus.internal.arbiter.Arbiter;
import io.murmuration.consensus.internal.arbiter.Arbiters;
import java.io.IOException;
import java.io.InputStream;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The further tests of an arbiter in a SQL database. */
abstract class SqlContract extends ServerContract {

    private String database;

    /** Returns the name of the driver in a URL. */
    abstract String kind();

    /** Returns a URL with which databases can be created. */
    abstract String administration();

    String options() {
        return "";
    }

    private String url(int port, String user) {
        return "jdbc:" + kind() + "://127.0.0.1:" + port + "/" + database + "?" + options() + "user=" + user
                + "&password=" + PASSWORD;
    }

    static void execute(String url, String sql) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private long count(String rows) throws IOException {
        try (Connection connection = DriverManager.getConnection(url(port(), "test"));
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT COUNT(*) FROM " + rows)) {
            return row.next() ? row.getLong(1) : -1;
        } catch (SQLException e) {
            throw new IOException(e);
        }
    }

    @Override
    void createPlace(String place) throws SQLException {
        execute(administration(), "CREATE DATABASE " + place);
        database = place;
    }

    @Override
    Arbiter connect(int port, String user) {
        return Arbiters.open(url(port, user), system);
    }

    @Override
    long unfinished() throws IOException {
        return count("murmuration_files WHERE chunks IS NULL");
    }

    @Test
    void nodesThatFindNoTablesAtOnceAllGetTheirAnswer() throws Exception {
        List<Arbiter> clients = racers();
        for (int round = 0; round < 10; round++) {
            assertThat(race(clients, (client, number) -> client.read("r"))).containsOnly(Optional.empty());
            execute(url(port(), "test"), "DROP TABLE murmuration_chunks, murmuration_files, murmuration_records");
        }
    }

    @Test
    void aDeletedFileLeavesNoChunksAndFailsItsReader() throws IOException {
        arbiter.put("f", out -> out.write(random(LARGE)));
        try (InputStream in = arbiter.get("f")) {
            assertThat(in.read()).isEqualTo(random(LARGE)[0] & 0xff);
            arbiter.delete("f");

            assertThatIOException().isThrownBy(in::readAllBytes).withMessageContaining("deleted while it was read");
        }
        assertThat(count("murmuration_chunks")).isZero();
    }

    private HikariDataSource pool(int size) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(url(port(), "test"));
        pool.setAutoCommit(false);
        pool.setTransactionIsolation("TRANSACTION_SERIALIZABLE");
        pool.setMaximumPoolSize(size);
        ArbiterDataSource.set(system, pool);
        return pool;
    }

    @Test
    void aPoolThatTheApplicationExhaustsAndRollsBackDoesNotAffectRecords() throws Exception {
        try (HikariDataSource pool = pool(2)) {
            try (Arbiter pooled = Arbiters.open("datasource", system)) {
                String version = pooled.swap("r", null, bytes("a")).orElseThrow();
                pooled.put("f", out -> out.write(7));
                try (Connection application = pool.getConnection()) {
                    assertThat(application.getAutoCommit()).isFalse();
                    assertThat(pooled.swap("r", version, bytes("b"))).isPresent();
                    application.rollback();
                }
            }

            assertThat(pool.getHikariPoolMXBean().getActiveConnections()).isZero();
            assertThat(textOf("r")).isEqualTo("b");
            assertThat(contentOf("f")).containsExactly(7);
        }
    }

    @Test
    void aRaceOfSerializableConnectionsHasOneWinnerAndNoFailure() throws Exception {
        try (HikariDataSource pool = pool(RACERS)) {
            List<Arbiter> clients = racers().stream()
                    .map(each -> closedLater(Arbiters.open("datasource", system)))
                    .toList();
            for (int round = 0; round < rounds(); round++) {
                String record = "r" + round;
                String version = create(record, "a");
                assertThat(race(clients, (client, number) -> client.swap(record, version, bytes("b"))))
                        .filteredOn(Optional::isPresent)
                        .hasSize(1);
            }
            assertThat(pool.getHikariPoolMXBean().getActiveConnections()).isEqualTo(RACERS);
        }
    }

    @Test
    void aMisplacedPasswordIsNotShown() {
        String server = "127.0.0.1:" + port();
        for (String rest : List.of(
                server + "/none;password=" + PASSWORD,
                server + ";password=" + PASSWORD + "/none",
                server + "/none?user=test?password=" + PASSWORD,
                server + "/none?user=test&connectTimeout=x;password=" + PASSWORD)) {
            Throwable error = catchThrowable(() -> closedLater(Arbiters.open("jdbc:" + kind() + "://" + rest, system))
                    .read("r"));

            assertThat(error).as(rest).isInstanceOfAny(IOException.class, IllegalArgumentException.class);
            assertThat(traceOf(error)).doesNotContain(PASSWORD);
        }
    }
}
