package io.murmuration.lab.arbiter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.zaxxer.hikari.HikariDataSource;
import io.murmuration.arbiter.jdbc.ArbiterDataSource;
import io.murmuration.consensus.internal.arbiter.Arbiter;
import io.murmuration.consensus.internal.arbiter.Arbiters;
import io.murmuration.consensus.internal.backup.TransientBackups;
import io.murmuration.lab.faults.PostgresServer;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.postgresql.ds.PGSimpleDataSource;

@Tag("process")
@Tag("slow")
class PostgresContractTest extends SqlContract {

    /** The indexes of the chunks that a vacuum on a full disk would fail at. */
    private static final String WITHOUT_MAP = "pg_index, pg_class WHERE relname = 'murmuration_chunks'"
            + " AND indrelid IN (oid, reltoastrelid) AND pg_relation_size(indexrelid, 'fsm') = 0";

    private PostgresServer server;

    @BeforeAll
    void start() throws Exception {
        Optional<Path> programs = PostgresServer.programs();
        assumeTrue(programs.isPresent(), "PostgreSQL is not installed");
        server = PostgresServer.start(programs.orElseThrow());
    }

    @AfterAll
    void stop() throws IOException {
        if (server != null) {
            server.close();
        }
    }

    @Override
    String kind() {
        return "postgresql";
    }

    @Override
    String administration() {
        return server.url();
    }

    @Override
    List<String> fullAt(int chunks) {
        return List.of(
                "CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN"
                        + " IF (SELECT COUNT(*) FROM murmuration_chunks) >= " + chunks
                        + " THEN RAISE disk_full; END IF; RETURN NEW; END'",
                "CREATE TRIGGER quota BEFORE INSERT ON murmuration_chunks FOR EACH ROW EXECUTE FUNCTION refuse()");
    }

    @Override
    String createUser(String name) {
        return "CREATE USER " + name + "; REVOKE CREATE ON SCHEMA public FROM PUBLIC";
    }

    @Override
    String createSchema(String name) throws SQLException {
        String quoted = '"' + name.replace("\"", "\"\"") + '"';
        execute(List.of("CREATE SCHEMA " + quoted));
        return quoted;
    }

    @Override
    void switchSchema(Connection connection, String name) throws SQLException {
        connection.setSchema(name);
    }

    @Test
    void aReadOnlyServerIsRefused() {
        String readOnly = url() + "&options=-c%20default_transaction_read_only%3Don";

        assertThatIOException()
                .isThrownBy(() -> closedLater(Arbiters.open(readOnly, system)).read("r"))
                .withMessageContaining("is a standby or read-only");
    }

    @Test
    void aNodeThatStopsGetsPastThePooledConnectionsToAReadOnlyServerInOneCall() throws Exception {
        try (HikariDataSource pool = pool(10);
                Arbiter pooled = Arbiters.open("datasource", system)) {
            PGSimpleDataSource address = new PGSimpleDataSource();
            address.setUrl(url() + "&options=-c%20default_transaction_read_only%3Don");
            pool.setDataSource(address);
            pool.getConnection().close();
            await().atMost(Duration.ofSeconds(60))
                    .until(() -> pool.getHikariPoolMXBean().getIdleConnections() == 10);
            address.setOptions("");

            pooled.hurry();
            pooled.put("f", out -> out.write(7));

            assertThat(contentOf("f")).containsExactly(7);
        }
    }

    @Test
    void aRunningNodeFollowsItsTablesIntoAnotherSchema() throws Exception {
        try (HikariDataSource pool = pool(3);
                Arbiter pooled = Arbiters.open("datasource", system)) {
            pool.setJdbcUrl(url() + "&currentSchema=moved,public");
            pooled.swap("shop.record", null, bytes("a"));

            execute(List.of("ALTER SCHEMA public RENAME TO moved"));

            assertThatIOException().isThrownBy(() -> pooled.read("shop.record"));
            assertThat(pooled.read("shop.record")).isPresent();
        }
    }

    @Test
    void aRunningNodeFollowsTheSearchPathOnlyToItsRecordAndNotBackToAFormerCopy() throws Exception {
        createSchema("copy");
        withSetting("copy", named -> named.read("r"));
        PGSimpleDataSource address = new PGSimpleDataSource();
        address.setUrl(url().replace(":" + port(), ":" + relay.port()));
        ArbiterDataSource.set(system, address);
        Arbiter pooled = closedLater(Arbiters.open("datasource", system));
        pooled.swap("shop.record", null, bytes("a"));

        assertThat(readAfterALoginIn("copy", address, pooled)).isEqualTo(bytes("a"));
        plantRecord("copy", "shop.record");
        assertThat(readAfterALoginIn("copy", address, pooled)).isEqualTo(bytes("b"));
        assertThat(readAfterALoginIn("public", address, pooled)).isEqualTo(bytes("b"));
    }

    private byte[] readAfterALoginIn(String schema, PGSimpleDataSource address, Arbiter pooled) throws IOException {
        address.setCurrentSchema(schema);
        ArbiterDataSource.set(system, address);
        relay.cut();
        relay.heal();
        return pooled.read("shop.record").orElseThrow().bytes();
    }

    @Test
    void aRoleThatATenantHasLeftDoesNotChooseTheSchema() throws Exception {
        execute(List.of("CREATE ROLE acme SUPERUSER", "CREATE SCHEMA acme"));
        try (HikariDataSource pool = pool(1)) {
            execute(List.of(DROP_TABLES));
            try (Connection application = pool.getConnection();
                    Statement statement = application.createStatement()) {
                statement.execute("SET ROLE acme");
                application.commit();
            }

            try (Arbiter pooled = Arbiters.open("datasource", system)) {
                assertThatIOException().isThrownBy(() -> pooled.list("")).withMessageContaining("in \"acme\"");
                pooled.put("shop.backup", out -> out.write(7));
            }

            assertThat(count("public.murmuration_files")).isOne();
        }
    }

    private static String roleOf(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT current_user")) {
            return row.next() ? row.getString(1) : "";
        }
    }

    @ParameterizedTest
    @CsvSource({"ROLE, guest", "SESSION AUTHORIZATION, stranger"})
    void aRoleWithoutRightsThatATenantHasLeftIsNotUsedAndStays(String kind, String guest) throws Exception {
        create("shop.record", "a");
        execute(List.of("CREATE ROLE " + guest));
        List<Connection> lent = new CopyOnWriteArrayList<>();
        try (HikariDataSource pool = new HikariDataSource() {
            @Override
            public Connection getConnection() throws SQLException {
                Connection connection = DriverManager.getConnection(url());
                try (Statement statement = connection.createStatement()) {
                    statement.execute("SET " + kind + " " + guest);
                }
                lent.add(connection);
                return connection;
            }
        }) {
            ArbiterDataSource.set(system, pool);

            try (Arbiter pooled = Arbiters.open("datasource", "public", system)) {
                assertThatIOException().isThrownBy(() -> pooled.read("shop.record"));
                assertThat(pooled.read("shop.record")).isPresent();
                pooled.put("shop.backup", out -> out.write(7));
                String version = pooled.read("shop.record").orElseThrow().version();
                assertThat(pooled.swap("shop.record", null, bytes("b"))).isEmpty();
                assertThat(pooled.swap("shop.record", version, bytes("b"))).isPresent();

                // A proxy may lend the session to another client between any two statements.
                for (Connection each : lent) {
                    assertThat(each.isClosed() ? guest : roleOf(each)).isEqualTo(guest);
                }
            }

            assertThat(contentOf("shop.backup")).containsExactly(7);
        }
    }

    @Test
    void aRoleThatMaySeeNoRecordDoesNotHideItFromTheCheckOfTheSchema() throws Exception {
        create("shop.record", "a");
        execute(List.of("CREATE ROLE seller", "CREATE SCHEMA sales AUTHORIZATION seller"));
        try (HikariDataSource pool = pool(2);
                Arbiter pooled = Arbiters.open("datasource", system)) {
            pool.setAutoCommit(true);
            pool.setSchema("sales");
            pool.setConnectionInitSql("SET ROLE seller");

            assertThatIOException()
                    .isThrownBy(() -> pooled.read("shop.record"))
                    .withMessageContaining("\"public\" has the records");
        }
    }

    @Test
    void aRoleThatThePoolSetsOwnsTheTablesWhateverATenantLeavesLater() throws Exception {
        execute(List.of("CREATE ROLE boss", "CREATE ROLE visitor", "CREATE SCHEMA ours AUTHORIZATION boss"));
        try (HikariDataSource pool = pool(2);
                Arbiter pooled = Arbiters.open("datasource", "ours", system)) {
            pool.setAutoCommit(true);
            pool.setConnectionInitSql("SET ROLE boss");
            pooled.swap("shop.record", null, bytes("a"));
            execute(List.of("SELECT pg_terminate_backend(pid) FROM pg_stat_activity"
                    + " WHERE datname = current_database() AND pid <> pg_backend_pid()"));
            ArbiterDataSource.set(system, new HikariDataSource() {
                @Override
                public Connection getConnection() throws SQLException {
                    return DriverManager.getConnection(url() + "&options=-c%20role%3Dvisitor");
                }
            });

            pooled.put("shop.backup", out -> out.write(7));

            assertThat(pooled.read("shop.record")).isPresent();
            assertThat(count("pg_tables WHERE schemaname = 'ours' AND tableowner = 'boss'"))
                    .isEqualTo(3);
        }
    }

    @Test
    void theConnectionForBackupsIsReplacedAfterItsUserHasLostTheRights() throws Exception {
        String former = "former_user";
        try (HikariDataSource pool = pool(3);
                Arbiter pooled = Arbiters.open("datasource", system)) {
            execute(List.of("CREATE ROLE " + former, "GRANT ALL ON ALL TABLES IN SCHEMA public TO " + former));
            PGSimpleDataSource address = new PGSimpleDataSource();
            address.setUrl(url() + "&options=-c%20role%3D" + former);
            pool.setDataSource(address);
            pooled.put("f", out -> out.write(7));

            // A connection that the pool is still opening would escape the eviction.
            await().atMost(Duration.ofSeconds(60))
                    .until(() -> pool.getHikariPoolMXBean().getTotalConnections() == 3);
            address.setOptions("");
            pool.getHikariPoolMXBean().softEvictConnections();
            execute(List.of("REVOKE ALL ON ALL TABLES IN SCHEMA public FROM " + former));

            assertThatIOException().isThrownBy(() -> pooled.list(""));
            assertThat(pooled.list("")).containsExactly("f");
        }
    }

    @Test
    void theSchemaOfThePoolCountsWhenARollbackHasUndoneIt() throws Exception {
        createSchema("app");
        create("earlier.record", "a");
        try (HikariDataSource pool = pool(1)) {
            pool.setSchema("app");
            try (Connection application = pool.getConnection()) {
                application.rollback();
                assertThat(application.getSchema()).isEqualTo("public");
            }

            try (Arbiter pooled = Arbiters.open("datasource", system)) {
                pooled.put("new.backup", out -> out.write(7));
            }
            try (Arbiter pooled = Arbiters.open("datasource", system)) {
                assertThatIOException()
                        .isThrownBy(() -> pooled.read("earlier.record"))
                        .withMessageContainingAll("\"app\"", "\"public\" has the records");
            }

            assertThat(count("app.murmuration_files")).isOne();
        }
    }

    @Test
    void aTableThatADumpStillLoadsGetsNoRow() throws Exception {
        create("r", "a");
        execute(List.of(DROP_TABLES));
        assertThatIOException().isThrownBy(() -> arbiter.read("r"));

        execute(List.of("CREATE TABLE murmuration_records (name TEXT, version TEXT, content BYTEA)"));
        assertThatIOException().isThrownBy(() -> arbiter.read("r"));
        assertThat(count("murmuration_records")).isZero();

        execute(List.of(
                "INSERT INTO murmuration_records VALUES ('r', '1', 'a')",
                "ALTER TABLE murmuration_records ADD PRIMARY KEY (name)"));
        assertThat(textOf("r")).isEqualTo("a");
        assertThat(count("murmuration_records"))
                .as("rows, with those of logins")
                .isOne();
    }

    @Test
    void aFileIsDeletedWithItsChunksBeforeADumpHasAddedTheForeignKey() throws Exception {
        arbiter.put("f", out -> out.write(random(LARGE)));
        execute(List.of("ALTER TABLE murmuration_chunks DROP CONSTRAINT murmuration_chunks_id_fkey"));

        arbiter.delete("f");

        assertThat(arbiter.list("")).isEmpty();
        assertThat(count("murmuration_chunks")).isZero();
    }

    /** Returns the scheme of a URL, its hosts, and the rest. */
    private static String[] partsOf(String url) {
        return url.split("/+", 3);
    }

    /** Starts a server that confirms no write, and has other bytes under this version. */
    private PostgresServer formerPrimary(String version) throws Exception {
        PostgresServer former = PostgresServer.start(PostgresServer.programs().orElseThrow());
        execute(former.url(), "CREATE DATABASE " + partsOf(url())[2].split("\\?", 2)[0]);
        try (Arbiter copy = Arbiters.open(urlAt(hostOf(former)), system)) {
            copy.swap("r", null, bytes("a"));
            copy.put("old", out -> out.write(7));
        }
        execute(urlAt(hostOf(former)), "UPDATE murmuration_records SET version = '" + version + "'");
        execute(former.url(), "ALTER SYSTEM SET synchronous_standby_names = 'absent'");
        execute(former.url(), "SELECT pg_reload_conf()");
        return former;
    }

    private static String hostOf(PostgresServer server) {
        return partsOf(server.url())[1];
    }

    private String urlAt(String hosts) {
        return "jdbc:postgresql://" + hosts + "/" + partsOf(url())[2];
    }

    @Test
    void aFormerPrimaryThatComesFirstIsNeverAsked() throws Exception {
        String version = create("r", "b");
        try (PostgresServer former = formerPrimary(version);
                Arbiter both = Arbiters.open(urlAt(hostOf(former) + "," + hostOf(server)), system)) {
            assertThat(both.read("r").orElseThrow().bytes()).isEqualTo(bytes("b"));
            assertThat(both.swap("r", version, bytes("c"))).isPresent();
            both.put("new", out -> out.write(7));

            assertThat(textOf("r")).isEqualTo("c");
            assertThat(arbiter.list("")).containsExactly("new");
        }
    }

    @Test
    void norIsOneThatComesSecondWhileThePrimaryIsAway() throws Exception {
        String hosts = "127.0.0.1:" + relay.port() + ",";
        try (PostgresServer former = formerPrimary(create("r", "b"));
                Arbiter both = Arbiters.open(urlAt(hosts + hostOf(former)), system)) {
            both.read("r");
            goAway();

            assertThatIOException().isThrownBy(() -> both.read("r")).withMessageContaining("is not confirmed");
            assertThatIOException().isThrownBy(() -> both.list("")).withMessageContaining("is not confirmed");

            comeBack();
            assertThat(both.read("r").orElseThrow().bytes()).isEqualTo(bytes("b"));
        }
    }

    @Test
    void aPoolWithConnectionsToAFormerPrimaryGivesNoFilesOfThat() throws Exception {
        arbiter.put("new", out -> out.write(7));
        try (PostgresServer former = formerPrimary(create("r", "b"));
                HikariDataSource pool = new HikariDataSource();
                Arbiter pooled = Arbiters.open("datasource", system)) {
            PGSimpleDataSource address = new PGSimpleDataSource();
            address.setUrl(url());
            pool.setDataSource(address);
            pool.setMinimumIdle(0);
            ArbiterDataSource.set(system, pool);
            pooled.list("");

            address.setUrl(urlAt(hostOf(former)));
            execute(List.of("SELECT pg_terminate_backend(pid, 10000) FROM pg_stat_activity"
                    + " WHERE datname = current_database() AND pid <> pg_backend_pid()"));
            assertThatIOException().isThrownBy(() -> pooled.list("")).withMessageContaining("is not confirmed");

            address.setUrl(url());
            assertThat(pooled.list("")).containsExactly("new");
        }
    }

    @Test
    void theRowOfAFileGetsRoomAsItsChunksDo() throws Exception {
        TransientBackups backups = new TransientBackups(arbiter, "shop", 24);
        save(backups, 1);
        String second = save(backups, 2);
        execute(fullAt(10).stream()
                .map(sql -> sql.replace("INSERT ON murmuration_chunks", "UPDATE ON murmuration_files"))
                .toList());

        String third = save(backups, 3);

        assertThat(arbiter.list("")).containsExactly(second, third);
    }

    @ParameterizedTest
    @CsvSource({
        "table_owner, ALTER TABLE murmuration_chunks OWNER TO table_owner, 0",
        "database_owner, ALTER DATABASE %s OWNER TO database_owner, 0",
        "maintainer, GRANT MAINTAIN ON murmuration_chunks TO maintainer, 170000"
    })
    void aFullDatabaseReusesTheSpaceOfDeletedBackupsWithoutAutovacuum(String user, String right, int since)
            throws Exception {
        assumeTrue(
                count("pg_settings WHERE name = 'server_version_num' AND setting::int >= " + since) == 1,
                "this PostgreSQL does not have that right");
        arbiter.read("r");
        execute(List.of(
                createUser(user),
                "GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA public TO " + user,
                right.formatted(database)));
        TransientBackups backups =
                new TransientBackups(closedLater(Arbiters.open(url(port(), user), system)), "shop", 24);
        save(backups, 1);
        execute(List.of("ALTER TABLE murmuration_chunks SET (autovacuum_enabled = off)"));
        execute(fullAt(14));

        for (int revision = 2; revision <= 12; revision++) {
            save(backups, revision);
        }

        assertThat(count("generate_series(1, pg_total_relation_size('murmuration_chunks') / 900000) AS backups"))
                .isBetween(3L, 7L);
    }

    @Test
    void theOwnerAlsoVacuumsIfTheRoleOfATenantMayUseTheTables() throws Exception {
        arbiter.read("r");
        execute(List.of(
                "CREATE ROLE tenant",
                "GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA public TO tenant",
                "ALTER TABLE murmuration_chunks SET (autovacuum_enabled = off)"));
        try (HikariDataSource pool = pool(2);
                Arbiter pooled = Arbiters.open("datasource", system)) {
            pool.setAutoCommit(true);
            pool.setConnectionInitSql("SET ROLE tenant");

            pooled.put("shop.backup", out -> out.write(7));
        }

        assertThat(count(WITHOUT_MAP)).isZero();
    }

    @Test
    void autovacuumCreatesTheMapsOfAYoungTableThatTheUserMayNotVacuum() throws Exception {
        arbiter.read("r");
        execute(List.of(
                createUser("writer"),
                "GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA public TO writer",
                "ALTER SYSTEM SET autovacuum_naptime = 1",
                "SELECT pg_reload_conf()"));
        try (Arbiter plain = Arbiters.open(url(port(), "writer"), system)) {
            await().atMost(Duration.ofMinutes(3))
                    .pollInterval(Duration.ofSeconds(2))
                    .until(() -> {
                        plain.put("shop.backup", out -> out.write(7));
                        return count(WITHOUT_MAP) == 0;
                    });
        } finally {
            execute(List.of("ALTER SYSTEM RESET autovacuum_naptime", "SELECT pg_reload_conf()"));
        }
    }

    @Test
    void aLockOnTheRecordsOfAnotherSchemaIsNamedAndLeavesNoStatementWaiting() throws Exception {
        arbiter.read("r");
        createSchema("own");
        try (Connection other = DriverManager.getConnection(url());
                Statement statement = other.createStatement()) {
            statement.execute("BEGIN; LOCK murmuration_records");

            withSetting(
                    "own",
                    named -> assertThatIOException()
                            .isThrownBy(() -> named.read("shop.record"))
                            .withMessageContaining("\"public\".murmuration_records is locked"));

            assertThat(count("pg_stat_activity WHERE wait_event_type = 'Lock'")).isZero();
        }
    }

    @Test
    void aWarningOfAnotherOriginFailsNoWrite() throws Exception {
        String version = arbiter.swap("r", null, bytes("a")).orElseThrow();
        warnAtEachWrite();

        assertThat(arbiter.swap("r", version, bytes("b"))).isPresent();
        assertThat(arbiter.swap("s", null, bytes("b"))).isPresent();
    }

    private void warnAtEachWrite() throws SQLException {
        execute(List.of(
                "CREATE FUNCTION warn() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN"
                        + " RAISE WARNING ''must be vacuumed''; RETURN NEW; END'",
                "CREATE TRIGGER age BEFORE INSERT OR UPDATE ON murmuration_records"
                        + " FOR EACH ROW EXECUTE FUNCTION warn()"));
    }

    private void demandStandby(String names) throws SQLException {
        execute(List.of("ALTER SYSTEM SET synchronous_standby_names = '" + names + "'", "SELECT pg_reload_conf()"));
    }

    /** Returns what a call throws whose wait for the standby is cancelled; null for nothing. */
    private Throwable whenCancelled(ThrowingCallable call) {
        CompletableFuture<Throwable> thrown = CompletableFuture.supplyAsync(() -> catchThrowable(call));
        await().atMost(Duration.ofMinutes(2)).until(() -> {
            execute(List.of("SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE wait_event = 'SyncRep'"));
            return thrown.isDone();
        });
        return thrown.join();
    }

    @Test
    void aWriteThatTheStandbyHasNotConfirmedFailsWhateverTheSessionSets() throws Exception {
        String careless = "&options=-c%20client_min_messages=error%20-c%20synchronous_commit=off";
        Arbiter own = closedLater(Arbiters.open(url() + careless, system));
        String version = own.swap("r", null, bytes("a")).orElseThrow();
        warnAtEachWrite();
        demandStandby("absent");
        try {
            // Commits wait from the moment at which the checkpointer has read the setting.
            await().atMost(Duration.ofSeconds(30))
                    .until(() ->
                            whenCancelled(() -> arbiter.swap("probe" + System.nanoTime(), null, bytes("a"))) != null);

            assertThat(whenCancelled(() -> own.swap("r", version, bytes("b")))).hasMessageContaining("not confirmed");
            assertThat(whenCancelled(() -> own.swap("s", null, bytes("b")))).hasMessageContaining("not confirmed");
            assertThat(whenCancelled(() -> own.put("f", out -> out.write(7)))).hasMessageContaining("not confirmed");
        } finally {
            demandStandby("");
        }
    }

    @Test
    void maintenanceOfTheTablesHoldsUpNoBackup() throws Exception {
        TransientBackups backups = new TransientBackups(arbiter, "shop", 24);
        arbiter.read("r");
        try (Connection maintenance = DriverManager.getConnection(url());
                Statement statement = maintenance.createStatement()) {
            maintenance.setAutoCommit(false);
            statement.execute("LOCK murmuration_chunks IN SHARE UPDATE EXCLUSIVE MODE");

            assertTimeoutPreemptively(Duration.ofSeconds(30), () -> save(backups, 1));
        }
        save(backups, 2);

        assertThat(count("pg_class WHERE relname = 'murmuration_chunks' AND pg_relation_size(reltoastrelid, 'vm') > 0"))
                .isOne();
    }

    @Test
    void theFirstBackupsGiveEachIndexItsMapOfFreePagesAlsoBesideTheRoleOfATenant() throws Exception {
        create("shop.record", "a");
        execute(List.of("CREATE ROLE lodger"));
        try (HikariDataSource pool = pool(2)) {
            pool.setAutoCommit(true);
            pool.setConnectionInitSql("SET ROLE lodger");
            try (Arbiter pooled = Arbiters.open("datasource", "public", system)) {
                assertThatIOException().isThrownBy(() -> pooled.read("shop.record"));
                pooled.read("shop.record");

                String maps = "pg_class c JOIN pg_index ON indrelid IN (c.oid, reltoastrelid)"
                        + " WHERE relname = 'murmuration_chunks' AND pg_relation_size(indexrelid, 'fsm') > 0";
                // The transaction of another test may delay them.
                await().atMost(Duration.ofSeconds(60)).pollInSameThread().until(() -> {
                    pooled.put("f", out -> out.write(7));
                    return count(maps) == 2;
                });
            }

            assertThat(count("murmuration_chunks")).isOne();
            try (Connection one = pool.getConnection();
                    Connection other = pool.getConnection()) {
                assertThat(List.of(roleOf(one), roleOf(other))).containsOnly("lodger");
            }
        }
    }

    @Override
    int port() {
        return URI.create(server.url().substring("jdbc:".length())).getPort();
    }
}
