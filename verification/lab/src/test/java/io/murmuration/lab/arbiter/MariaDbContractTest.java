package io.murmuration.lab.arbiter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import io.murmuration.consensus.internal.arbiter.Arbiter;
import io.murmuration.consensus.internal.arbiter.Arbiters;
import io.murmuration.consensus.internal.backup.TransientBackups;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("process")
@Tag("slow")
class MariaDbContractTest extends SqlContract {

    private static final String WAIT_FOR_REPLICA = "SET GLOBAL rpl_semi_sync_master_wait_point = AFTER_SYNC,"
            + " GLOBAL rpl_semi_sync_master_timeout = 4294967295, GLOBAL rpl_semi_sync_master_enabled = ON";

    private final List<String> databases = new ArrayList<>();
    private LocalServer server;
    private int port;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        port = LocalServer.freePorts(1).get(0);
        server = start(folder, port, List.of());
    }

    private LocalServer start(Path folder, int at, List<String> options) throws Exception {
        List<String> common = new ArrayList<>(List.of(
                "--no-defaults",
                "--datadir=" + folder.resolve("data"),
                "--user=" + System.getProperty("user.name"),
                "--skip-name-resolve"));
        common.addAll(options);
        new LocalServer(folder, command("mariadb-install-db", common)).awaitSuccess();
        Path first = Files.writeString(
                folder.resolve("first.sql"),
                "GRANT ALL ON *.* TO test@'127.0.0.1' IDENTIFIED BY '" + PASSWORD + "' WITH GRANT OPTION;\n");
        common.addAll(List.of(
                "--init-file=" + first,
                "--socket=" + folder.resolve("socket"),
                "--bind-address=127.0.0.1",
                "--port=" + at));
        LocalServer started = new LocalServer(folder, command("mariadbd", common));
        started.awaitAnswer(() -> execute(urlOf(at, ""), "SELECT 1"));
        return started;
    }

    private static List<String> command(String program, List<String> options) {
        return Stream.concat(Stream.of(LocalServer.program(program)), options.stream())
                .toList();
    }

    private static String urlOf(int at, String database) {
        return "jdbc:mariadb://127.0.0.1:" + at + "/" + database + "?sslMode=disable&user=test&password=" + PASSWORD;
    }

    @Test
    void backupsAndRecordsGoOnInATablespaceThatCannotGrow(@TempDir Path folder) throws Exception {
        int at = LocalServer.freePorts(1).get(0);
        LocalServer small = start(
                folder,
                at,
                List.of("--innodb-file-per-table=OFF", "--innodb-data-file-path=ibdata1:12M:autoextend:max:32M"));
        try (small) {
            execute(urlOf(at, ""), "CREATE DATABASE shop");
            Arbiter full = closedLater(Arbiters.open(urlOf(at, "shop"), system));
            TransientBackups backups = new TransientBackups(full, "shop", 100);
            String version = null;
            String newest = "";
            int most = 0;

            for (int revision = 1; revision <= 80; revision++) {
                newest = save(backups, revision);
                version = full.swap("r", version, bytes(newest)).orElseThrow();
                most = Math.max(most, full.list("").size());
            }

            assertThat(full.list("")).contains(newest).hasSizeBetween(2, 35);
            assertThat(most)
                    .as("backups that fit while their pages are not mixed")
                    .isGreaterThanOrEqualTo(19);
        }
    }

    @Test
    void aWriteThatHasWaitedInVainForItsReplicaFailsAndAReplicaIsNotRead(@TempDir Path folder) throws Exception {
        int at = LocalServer.freePorts(1).get(0);
        LocalServer primary = start(folder, at, List.of("--log-bin=log", "--server-id=1"));
        try (primary) {
            execute(urlOf(at, ""), "CREATE DATABASE shop");
            Arbiter own = closedLater(Arbiters.open(urlOf(at, "shop"), system));
            String version = own.swap("r", null, bytes("a")).orElseThrow();
            execute(urlOf(at, ""), "SET GLOBAL read_only = ON");
            assertThatIOException()
                    .isThrownBy(() -> own.swap("after-a-switchover", null, bytes("a")))
                    .withMessageContaining("read-only");
            Arbiter other = closedLater(Arbiters.open(urlOf(at, "shop"), system));
            Throwable ofReplica = catchThrowable(() -> other.read("r"));
            execute(urlOf(at, ""), "SET GLOBAL read_only = OFF");
            assertThat(own.read("after-a-switchover")).isEmpty();
            execute(urlOf(at, ""), WAIT_FOR_REPLICA);

            assertThatIOException().isThrownBy(() -> own.swap("r", version, bytes("b")));
            assertThat(ofReplica).hasMessageContaining("standby");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"timeout = 10", "wait_no_slave = OFF"})
    void aServerThatHasGivenUpOnItsReplicaFailsASwapAndTakesABackup(String setting, @TempDir Path folder)
            throws Exception {
        int at = LocalServer.freePorts(1).get(0);
        LocalServer primary = start(folder, at, List.of("--log-bin=log", "--server-id=1"));
        try (primary) {
            execute(urlOf(at, ""), "CREATE DATABASE shop");
            Arbiter own = closedLater(Arbiters.open(urlOf(at, "shop"), system));
            String version = own.swap("r", null, bytes("a")).orElseThrow();

            execute(
                    urlOf(at, ""),
                    "SET GLOBAL rpl_semi_sync_master_" + setting + ", GLOBAL rpl_semi_sync_master_enabled = ON");

            assertThatIOException()
                    .isThrownBy(() -> own.swap("r", version, bytes("b")))
                    .withMessageContaining("has no replica");
            assertThat(own.read("r")).isPresent();
            own.put("f", out -> out.write(7));
            Arbiter heir =
                    closedLater(Arbiters.open(urlOf(at, "shop").replace("//", "//127.0.0.1:" + at + ","), system));
            assertThat(heir.list("")).containsExactly("f");
        }
    }

    @Test
    void loginsThatWaitForAReplicaLeaveItConnections(@TempDir Path folder) throws Exception {
        int at = LocalServer.freePorts(1).get(0);
        LocalServer primary = start(folder, at, List.of("--log-bin=log", "--server-id=1", "--binlog-format=MIXED"));
        try (primary) {
            execute(urlOf(at, ""), "CREATE DATABASE shop");
            closedLater(Arbiters.open(urlOf(at, "shop"), system)).read("r");
            execute(urlOf(at, ""), WAIT_FOR_REPLICA);
            String twoHosts = urlOf(at, "shop").replace("//", "//127.0.0.1:" + at + ",");
            List<Arbiter> nodes = Stream.generate(() -> closedLater(Arbiters.open(twoHosts, system)))
                    .limit(24)
                    .toList();

            assertThat(race(nodes, (node, number) -> catchThrowable(() -> node.read("r"))))
                    .allSatisfy(failure -> assertThat(failure).hasMessageContaining("a standby is away"));

            await().atMost(Duration.ofMinutes(1))
                    .untilAsserted(() -> assertThat(count(
                                    urlOf(at, ""),
                                    "information_schema.processlist WHERE db = 'shop' AND info IS NOT NULL"))
                            .isBetween(1L, 16L));
            execute(urlOf(at, ""), "SET GLOBAL rpl_semi_sync_master_enabled = OFF");
        }
    }

    @Test
    void aWriteWhoseWaitForTheReplicaIsKilledFails(@TempDir Path folder) throws Exception {
        int at = LocalServer.freePorts(1).get(0);
        LocalServer primary = start(folder, at, List.of("--log-bin=log", "--server-id=1"));
        try (primary) {
            execute(urlOf(at, ""), "CREATE DATABASE shop");
            Arbiter leader = closedLater(Arbiters.open(urlOf(at, "shop"), system));
            Arbiter last = closedLater(Arbiters.open(urlOf(at, "shop"), system));
            String version = leader.swap("r", null, bytes("a")).orElseThrow();
            execute(urlOf(at, ""), WAIT_FOR_REPLICA);

            assertThat(failureAmongKills(at, () -> leader.swap("r", version, bytes("b"))))
                    .hasMessageContaining("was cancelled");
            assertThat(failureAmongKills(at, () -> last.put("f", out -> out.write(7))))
                    .hasMessageContaining("was cancelled");
        }
    }

    private static Throwable failureAmongKills(int at, ThrowingCallable write) {
        CompletableFuture<Throwable> failure = CompletableFuture.supplyAsync(() -> catchThrowable(write));
        await().atMost(Duration.ofMinutes(1)).until(() -> {
            execute(
                    urlOf(at, ""),
                    "BEGIN NOT ATOMIC FOR waiter IN (SELECT query_id FROM information_schema.processlist"
                            + " WHERE state LIKE 'Waiting for semi%') DO KILL QUERY ID waiter.query_id; END FOR; END");
            return failure.isDone();
        });
        return failure.join();
    }

    @Test
    void aFileEndsAtASwitchoverAlsoForAUserWhoMayStillWrite() throws Exception {
        try {
            assertThatIOException()
                    .isThrownBy(() -> arbiter.put("f", out -> {
                        assertThatCode(() -> execute(administration(), "SET GLOBAL read_only = ON"))
                                .doesNotThrowAnyException();
                        out.write(random(LARGE));
                    }))
                    .withMessageContaining("read-only");
            assertThat(count("murmuration_chunks")).isZero();
        } finally {
            execute(administration(), "SET GLOBAL read_only = OFF");
        }
    }

    @AfterAll
    void stop() {
        if (server != null) {
            server.close();
        }
    }

    @Override
    String kind() {
        return "mariadb";
    }

    /** The driver demands TLS by default, for which this server has no certificate. */
    @Override
    String options() {
        return "sslMode=disable&";
    }

    @Override
    String administration() {
        return urlOf(port, "");
    }

    /** A chunk of 256 KiB is 34 rows here. */
    @Override
    List<String> fullAt(int chunks) {
        return List.of("CREATE TRIGGER quota BEFORE INSERT ON murmuration_chunks FOR EACH ROW"
                + " IF NEW.place % 34 = 0 AND (SELECT COUNT(*) FROM murmuration_chunks WHERE place % 34 = 0) >= "
                + chunks
                + " THEN SIGNAL SQLSTATE 'HY000' SET MYSQL_ERRNO = 1114; END IF");
    }

    @Override
    String createUser(String name) {
        return "CREATE USER " + name + " IDENTIFIED BY '" + PASSWORD + "'";
    }

    @Override
    String createSchema(String name) throws SQLException {
        String quoted = "`" + name.replace("`", "``") + "`";
        execute(administration(), "CREATE DATABASE " + quoted);
        databases.add(quoted);
        return quoted;
    }

    /** A node with a data source would see the records in the databases of earlier tests. */
    @Override
    void createPlace(String place) throws SQLException {
        for (String earlier : databases) {
            execute(administration(), "DROP DATABASE " + earlier);
        }
        databases.clear();
        super.createPlace(place);
        databases.add(place);
    }

    @Test
    void theCatalogOfThePoolCountsBeforeTheDatabaseOfItsUrl() throws Exception {
        createSchema("app");
        try (HikariDataSource pool = pool(2);
                Arbiter pooled = Arbiters.open("datasource", system)) {
            pool.setCatalog("app");
            pooled.swap("shop.record", null, bytes("a"));

            assertThat(count("app.murmuration_records")).isOne();
        }
    }

    @Test
    void theDefaultRoleCountsWhereATenantHasLeftAnother() throws Exception {
        create("shop.record", "a");
        for (String sql : List.of(
                "CREATE ROLE boss",
                "CREATE ROLE guest",
                "CREATE USER clerk@'127.0.0.1'",
                "GRANT ALL ON " + database + ".* TO boss",
                "GRANT boss TO clerk@'127.0.0.1'",
                "GRANT guest TO clerk@'127.0.0.1'",
                "SET DEFAULT ROLE boss FOR clerk@'127.0.0.1'")) {
            execute(administration(), sql);
        }
        try (HikariDataSource pool = pool(2);
                Arbiter pooled = Arbiters.open("datasource", database, system)) {
            pool.setJdbcUrl("jdbc:mariadb://127.0.0.1:" + port + "/?user=clerk&sslMode=disable");
            pool.setConnectionInitSql("SET ROLE guest");

            assertThatIOException().isThrownBy(() -> pooled.read("shop.record"));
            assertThat(pooled.read("shop.record")).isPresent();
            pooled.put("f", out -> out.write(7));

            assertThat(contentOf("f")).containsExactly(7);
        }
    }

    @Override
    void switchSchema(Connection connection, String name) throws SQLException {
        connection.setCatalog(name);
    }

    @Override
    int port() {
        return port;
    }
}
