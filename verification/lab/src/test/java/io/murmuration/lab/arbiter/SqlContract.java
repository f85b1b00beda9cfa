package io.murmuration.lab.arbiter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertTimeout;

import com.zaxxer.hikari.HikariDataSource;
import io.murmuration.arbiter.jdbc.ArbiterDataSource;
import io.murmuration.consensus.Backup;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.group.FrozenGroup;
import io.murmuration.consensus.internal.arbiter.Arbiter;
import io.murmuration.consensus.internal.arbiter.Arbiters;
import io.murmuration.consensus.internal.backup.TransientBackups;
import io.murmuration.consensus.machine.Chunks;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import org.assertj.core.api.ThrowingConsumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The further tests of an arbiter in a SQL database. */
abstract class SqlContract extends ServerContract {

    private static final String MANUAL = "docs/operation/arbiter.md";

    private static final String SETTING = "murmuration.consensus.arbiter.schema";

    static final String DROP_TABLES = "DROP TABLE murmuration_chunks, murmuration_files, murmuration_records";

    String database;

    /** Returns the name of the driver in a URL. */
    abstract String kind();

    /** Returns a URL with which databases can be created. */
    abstract String administration();

    /** Returns the statements after which a table of this many chunks is full. */
    abstract List<String> fullAt(int chunks);

    /** Returns the statement that creates a user, who has no rights. */
    abstract String createUser(String name);

    /** Creates a schema that the connections of this test can switch to, and returns it quoted. */
    abstract String createSchema(String name) throws SQLException;

    abstract void switchSchema(Connection connection, String name) throws SQLException;

    String options() {
        return "";
    }

    /** Returns a URL of the database of this test. */
    String url() {
        return url(port(), "test");
    }

    String url(int port, String user) {
        return "jdbc:" + kind() + "://127.0.0.1:" + port + "/" + database + "?" + options() + "user=" + user
                + "&password=" + PASSWORD;
    }

    static void execute(String url, String sql) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    long count(String rows) throws IOException {
        return count(url(), rows);
    }

    static long count(String url, String rows) throws IOException {
        try (Connection connection = DriverManager.getConnection(url);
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
        for (int round = 0; round < 10; round++) {
            List<Arbiter> clients = racers();
            assertThat(race(clients, (client, number) -> client.read("r"))).containsOnly(Optional.empty());
            clients.forEach(Arbiter::close);
            execute(List.of(DROP_TABLES));
        }
    }

    @Test
    void tablesThatAreGoneAreLeftToADumpUntilTheFinalBackup() throws Exception {
        create("r", "a");
        execute(List.of(DROP_TABLES));

        assertThatIOException().isThrownBy(() -> arbiter.read("r")).withMessageContaining("its tables are gone");
        assertThatIOException().isThrownBy(() -> arbiter.put("f", out -> {})).withMessageContaining("are gone");
        assertThatIOException().isThrownBy(() -> count("murmuration_files"));

        arbiter.hurry();
        arbiter.put("final", out -> out.write(7));
        assertThat(arbiter.list("")).containsExactly("final");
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

    void execute(List<String> statements) throws SQLException {
        for (String sql : statements) {
            execute(url(port(), "test"), sql);
        }
    }

    @Test
    void aUserWithOnlyTheRightsOfTheManualDoesEverything() throws Exception {
        arbiter.read("r");
        execute(List.of(createUser("shop")));
        execute(Files.readAllLines(Path.of(System.getProperty("murmuration.root", "../.."), MANUAL)).stream()
                .filter(line -> line.startsWith("GRANT "))
                .toList());
        Arbiter plain = closedLater(connect(port(), "shop"));

        Arbiters.test(plain, "test");
        plain.put("f", out -> out.write(random(LARGE)));
        try (InputStream in = plain.get("f")) {
            assertThat(in.readAllBytes()).isEqualTo(random(LARGE));
        }
        assertThat(plain.list("")).containsExactly("f");
        plain.delete("f");
        assertThat(count("murmuration_chunks")).isZero();

        execute(List.of("DROP TABLE murmuration_chunks"));
        assertThatIOException().isThrownBy(() -> plain.put("g", out -> {})).withMessageContaining("is missing");
    }

    /** Stores a backup of four chunks. */
    static String save(TransientBackups backups, long revision) throws IOException {
        Iterator<byte[]> parts = List.of(random(900_000)).iterator();
        Chunks content = () -> parts.hasNext() ? parts.next() : null;
        Backup backup = new Backup(
                new Backup.Head(1, "n1", Instant.EPOCH, true, List.of()),
                List.of(new FrozenGroup(Coordination.STORE, revision, 1, revision, content)));
        return backups.save(backup, bytes -> {}).saved().file();
    }

    @Test
    void theOldestBackupsMakeRoomInAFullDatabaseSoThatNoneFails() throws Exception {
        TransientBackups backups = new TransientBackups(arbiter, "shop", 24);
        List<String> saved = new ArrayList<>(List.of(save(backups, 1)));
        execute(fullAt(14));

        for (int revision = 2; revision <= 8; revision++) {
            saved.add(save(backups, revision));
        }

        assertThat(arbiter.list("")).isEqualTo(saved.subList(5, 8));
    }

    @Test
    void manyFilesThatFreeNothingAreDeletedWithinTheTimeToStop() throws Exception {
        arbiter.put("large", out -> out.write(random(900_000)));
        execute(fullAt(4));
        long began = System.nanoTime();

        arbiter.put("final", new Arbiter.Content() {
            private int deleted;

            @Override
            public void writeTo(OutputStream out) throws IOException {
                out.write(7);
            }

            @Override
            public boolean makeRoom() throws IOException {
                arbiter.delete(++deleted < 23 ? "small" : "large");
                return deleted <= 23;
            }
        });

        assertThat(arbiter.list("")).containsExactly("final");
        assertThat(Duration.ofNanos(System.nanoTime() - began)).isLessThan(Duration.ofMinutes(1));
    }

    @Test
    void aFullDatabaseKeepsItsNewestBackupAndSaysWhatItNeeds() throws Exception {
        TransientBackups backups = new TransientBackups(arbiter, "shop", 24);
        String only = save(backups, 1);
        execute(fullAt(6));

        assertThatIOException().isThrownBy(() -> save(backups, 2)).withMessageContainingAll("is full", "more space");

        assertThat(arbiter.list("")).containsExactly(only);
        assertThat(unfinished()).isZero();
    }

    @Test
    void whatACrashedWriterHasLeftMakesRoomBeforeABackupDoes() throws Exception {
        TransientBackups backups = new TransientBackups(arbiter, "shop", 24);
        List<String> whole = List.of(save(backups, 1), save(backups, 2));
        String left = save(backups, 3);
        execute(List.of("UPDATE murmuration_files SET chunks = NULL WHERE name = '" + left + "'"));
        execute(fullAt(14));

        String next = save(backups, 4);

        assertThat(arbiter.list("")).containsExactly(whole.get(0), whole.get(1), next);
    }

    HikariDataSource pool(int size) throws IOException {
        // This creates the tables.
        arbiter.read("r");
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
        try (HikariDataSource pool = pool(3)) {
            try (Arbiter pooled = Arbiters.open("datasource", system)) {
                String version = pooled.swap("r", null, bytes("a")).orElseThrow();
                pooled.put("f", out -> out.write(7));
                try (Connection application = pool.getConnection()) {
                    assertThat(application.getAutoCommit()).isFalse();
                    assertThat(pooled.swap("r", version, bytes("b"))).isPresent();
                    application.rollback();
                }
            }

            awaitLent(pool, 0);
            assertThat(textOf("r")).isEqualTo("b");
            assertThat(contentOf("f")).containsExactly(7);
        }
    }

    private static void awaitLent(HikariDataSource pool, int connections) {
        await().atMost(Duration.ofSeconds(30))
                .until(() -> pool.getHikariPoolMXBean().getActiveConnections() == connections);
    }

    @Test
    void aPoolThatTheApplicationExhaustsHoldsUpNoBackupEvenIfThatMustMakeRoom() throws Exception {
        try (HikariDataSource pool = pool(3);
                Arbiter pooled = Arbiters.open("datasource", system)) {
            pooled.read("r");
            awaitLent(pool, 2);
            execute(fullAt(10));
            TransientBackups backups = new TransientBackups(pooled, "shop", 24);

            try (Connection application = pool.getConnection()) {
                // The pool lends no more, not even a connection that the arbiter gives back.
                pool.getHikariConfigMXBean().setMaximumPoolSize(1);
                pool.getHikariPoolMXBean().softEvictConnections();
                List<String> saved = List.of(save(backups, 1), save(backups, 2), save(backups, 3));

                try (InputStream in = pooled.get(saved.get(2))) {
                    assertThat(in.read()).isNotNegative();
                    assertThat(pooled.list("")).isEqualTo(saved.subList(1, 3));
                }
                assertThat(application.getAutoCommit()).isFalse();
            }
        }
    }

    @Test
    void inAStopRecordsAndFilesTakeTurnsAtTheOneConnectionThatIsLeft() throws Exception {
        try (HikariDataSource pool = pool(2);
                Connection application = pool.getConnection();
                Arbiter pooled = Arbiters.open("datasource", system)) {
            String version = pooled.swap("r", null, bytes("a")).orElseThrow();

            pooled.hurry();
            save(new TransientBackups(pooled, "shop", 24), 1);

            assertThat(pooled.swap("r", version, bytes("b"))).isPresent();
            assertThat(pooled.list("")).hasSize(1);
            assertThat(application.isClosed()).isFalse();
        }
    }

    @Test
    void alsoIfThePoolLendsTheConnectionsOfTheDriverAsThatOfMariaDbDoes() throws Exception {
        Semaphore left = new Semaphore(1);
        ArbiterDataSource.set(system, new HikariDataSource() {
            @Override
            public Connection getConnection() throws SQLException {
                try {
                    left.acquire();
                } catch (InterruptedException e) {
                    throw new SQLException(e);
                }
                return DriverManager.getConnection(url());
            }
        });
        try (Arbiter pooled = Arbiters.open("datasource", system)) {
            String version = pooled.swap("r", null, bytes("a")).orElseThrow();

            pooled.hurry();
            pooled.put("f", out -> out.write(7));

            assertThat(pooled.swap("r", version, bytes("b"))).isPresent();
            assertThat(contentOf("f")).containsExactly(7);
        }
    }

    /** Has a data source of an unknown kind lend connections in this schema from now on. */
    private void lendIn(@Nullable String schema) {
        ArbiterDataSource.set(system, new HikariDataSource() {
            @Override
            public Connection getConnection() throws SQLException {
                Connection connection = DriverManager.getConnection(url(relay.port(), "test"));
                if (schema != null) {
                    switchSchema(connection, schema);
                }
                return connection;
            }
        });
    }

    /** Does a call at a node whose setting names this schema, and whose pool leads elsewhere. */
    void withSetting(String schema, ThrowingConsumer<Arbiter> call) {
        try (Arbiter named = Arbiters.open("datasource", schema, system)) {
            lendIn(null);
            call.accept(named);
        }
    }

    /** Puts the record of a second deployment into another schema, which no node would do. */
    void plantRecord(String schema, String record) throws SQLException {
        withSetting(schema, named -> named.swap("planted.record", null, bytes("b")));
        execute(List.of("UPDATE " + schema + ".murmuration_records SET name = '" + record + "'"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aChangedSettingBeginsNoEmptyStoreAndWaitsForItsTables(boolean hasEmptyTables) throws Exception {
        create("shop.record", "a");
        String moved = "moved_" + database;
        createSchema(moved);
        if (hasEmptyTables) {
            withSetting(moved, named -> named.read("r"));
        }

        withSetting(moved, named -> {
            assertThatIOException()
                    .isThrownBy(() -> named.swap("shop.record", null, bytes("b")))
                    .withMessageContainingAll(SETTING, moved, "move its tables", "cluster-name");

            execute(List.of("DROP TABLE IF EXISTS " + moved + ".murmuration_records"));
            move("records", moved);
            assertThat(named.read("shop.record").orElseThrow().bytes()).isEqualTo(bytes("a"));
        });
    }

    @Test
    void aNodeCreatesNoTableInThePlaceOfOneThatIsStillToBeMoved() throws Exception {
        create("shop.record", "a");
        arbiter.put("shop.backup", out -> out.write(7));
        String moved = "moved_" + database;
        createSchema(moved);

        withSetting(moved, named -> {
            for (String table : List.of("records", "files", "chunks")) {
                assertThatIOException()
                        .isThrownBy(() -> named.get("shop.backup").read());
                move(table, moved);
            }
            try (InputStream in = named.get("shop.backup")) {
                assertThat(in.read()).isEqualTo(7);
            }
        });
    }

    private void move(String table, String schema) throws SQLException {
        String sql = kind().equals("mariadb")
                ? "RENAME TABLE murmuration_%1$s TO %2$s.murmuration_%1$s"
                : "ALTER TABLE murmuration_%s SET SCHEMA %s";
        execute(List.of(sql.formatted(table, schema)));
    }

    @Test
    void theSettingNamesTheSchemaWhateverThatIsCalled() throws Exception {
        create("first.record", "first");
        String name = "A's \"b\" `c`; ?" + database;
        String second = createSchema(name);

        withSetting(name, named -> {
            assertThat(named.swap("twin.record", null, bytes("second"))).isPresent();
            named.put("twin.backup", out -> out.write(7));
        });

        assertThat(count(second + ".murmuration_records")).isOne();
        assertThat(count(second + ".murmuration_chunks")).isOne();
        assertThat(textOf("first.record")).isEqualTo("first");
    }

    @Test
    void aNodeStaysInItsSchemaWhereverItsLaterConnectionsAre() throws Exception {
        String other = createSchema("other_" + database);
        Arbiter pooled = closedLater(Arbiters.open("datasource", system));
        lendIn(null);
        String version = pooled.swap("stays.record", null, bytes("a")).orElseThrow();
        pooled.list("stays.");

        lendIn("other_" + database);
        relay.cut();
        relay.heal();
        pooled.hurry();
        pooled.put("stays.final", out -> out.write(7));

        assertThat(count("murmuration_chunks")).isOne();
        assertThat(pooled.swap("stays.record", version, bytes("b"))).isPresent();
        assertThatIOException().isThrownBy(() -> count(other + ".murmuration_records"));
    }

    @Test
    void aNodeFoundsNoClusterBesideTheSchemaThatHasItsRecordEvenInEmptyTables() throws Exception {
        String other = "other_" + database;
        createSchema(other);
        withSetting(other, named -> named.swap("one.test", null, bytes("a")));
        arbiter.read("r");
        Arbiter next = closedLater(Arbiters.open("datasource", system));
        lendIn(null);

        assertThatIOException().isThrownBy(() -> next.read("one.record")).withMessageContainingAll(other, SETTING);
        assertThat(next.swap("another.record", null, bytes("a"))).isPresent();
    }

    @Test
    void emptyTablesInTheSchemaOfATenantHideNoRecord() throws Exception {
        create("shop.record", "a");
        String tenant = "tenant_" + database;
        createSchema(tenant);
        withSetting(tenant, named -> named.read("r"));
        Arbiter pooled = closedLater(Arbiters.open("datasource", system));

        lendIn(tenant);
        assertThatIOException().isThrownBy(() -> pooled.read("shop.record")).withMessageContainingAll(tenant, SETTING);
        lendIn(null);
        assertThat(pooled.read("shop.record")).isPresent();
    }

    @Test
    void aPoolThatLendsInAnotherSchemaFoundsNothingAndChoosesNoneOfTwoRecords() throws Exception {
        String other = "other_" + database;
        createSchema(other);
        Arbiter first = closedLater(Arbiters.open("datasource", system));
        lendIn(other);
        assertThatIOException().isThrownBy(() -> first.read("two.record")).withMessageContainingAll(other, SETTING);

        lendIn(null);
        assertThat(first.swap("two.record", null, bytes("a"))).isPresent();
        assertThat(textOf("two.record")).isEqualTo("a");

        plantRecord(other, "two.record");
        lendIn(other);
        Arbiter next = closedLater(Arbiters.open("datasource", system));
        assertThatIOException().isThrownBy(() -> next.read("two.record")).withMessageContainingAll(other, SETTING);
        withSetting(
                other,
                named -> assertThat(named.read("two.record").orElseThrow().bytes())
                        .isEqualTo(bytes("b")));
    }

    @Test
    void theSettingLeavesAConnectionInTheSchemaOfItsTenant() throws Exception {
        String tenant = "tenant_" + database;
        createSchema(tenant);
        try (HikariDataSource pool = pool(1)) {
            pool.setAutoCommit(true);
            try (Connection application = pool.getConnection()) {
                // The pool does not see this.
                switchSchema(application.unwrap(Connection.class), tenant);
            }

            try (Arbiter pooled = Arbiters.open("datasource", kind().equals("mariadb") ? database : "public", system)) {
                pooled.put("shop.backup", out -> out.write(7));
            }

            assertThat(arbiter.list("")).containsExactly("shop.backup");
            try (Connection application = pool.getConnection()) {
                assertThat(Arrays.asList(application.getSchema(), application.getCatalog()))
                        .contains(tenant);
            }
        }
    }

    @Test
    void aPoolWhoseFirstStatementSetsTheSchemaAdoptsNoRecordOfAnotherDeployment() throws Exception {
        create("shop.record", "a");
        String own = "own_" + database;
        createSchema(own);
        try (HikariDataSource pool = pool(2);
                Arbiter pooled = Arbiters.open("datasource", system)) {
            pool.setConnectionInitSql((kind().equals("mariadb") ? "USE " : "SET search_path TO ") + own);

            assertThatIOException()
                    .isThrownBy(() -> pooled.read("shop.record"))
                    .withMessageContainingAll("connectionInitSql", own, SETTING);
        }
    }

    @ParameterizedTest
    @CsvSource({"30000, 5000, 2", "1000, 1000, 5"})
    void aNodeThatStopsDoesNotWaitUntilAPoolHasCheckedEachConnectionToAVanishedServer(int waits, int checks, int tries)
            throws Exception {
        try (HikariDataSource pool = pool(20);
                Arbiter pooled = Arbiters.open("datasource", system)) {
            pool.setJdbcUrl(url(relay.port(), "test"));
            pooled.list("");
            // The pool checks only a connection that has been idle for half a second.
            await().atMost(Duration.ofSeconds(60))
                    .during(Duration.ofSeconds(1))
                    .until(() -> pool.getHikariPoolMXBean().getIdleConnections() == 19);
            pool.getHikariConfigMXBean().setConnectionTimeout(waits);
            pool.getHikariConfigMXBean().setValidationTimeout(checks);
            relay.vanish();

            pooled.hurry();
            // A stop repeats a backup that has failed.
            for (int left = tries; left > 0 && count("murmuration_files") == 0; left--) {
                var _ = catchThrowable(() -> pooled.put("f", out -> out.write(7)));
            }

            assertThat(count("murmuration_files WHERE chunks = 1")).isOne();
        }
    }

    @Test
    void aRaceOfSerializableConnectionsHasOneWinnerAndNoFailure() throws Exception {
        try (HikariDataSource pool = pool(2 * RACERS)) {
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
            awaitLent(pool, 2 * RACERS);
        }
    }

    @Test
    void aFirstHostThatIsSilentHoldsUpNoCall() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            String both = url().replace("://", "://127.0.0.1:" + silent.getLocalPort() + ",");
            Arbiter arbiter = closedLater(Arbiters.open(both, system));
            assertTimeout(Duration.ofSeconds(30), () -> {
                for (int login = 0; login < 5; login++) {
                    assertThat(arbiter.list("none")).isEmpty();
                }
            });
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
