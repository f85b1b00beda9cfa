package io.murmuration.lab.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.murmuration.fencing.JdbcFence;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Lock holders that are paused or killed while they change rows of a real PostgreSQL. */
@Tag("outages")
@Tag("process")
@ExtendWith(WholeMachine.class)
class FencedRowsTest {

    private static final int ROWS = 4;
    private static final int FAULTS_WITH_GUARD = Integer.getInteger("murmuration.fencing.faults", 200);
    private static final int FAULTS_WITHOUT = 40;
    private static final long STARTING_MILLIS = 120_000;

    /** More than the TTL of the writers' sessions. */
    private static final long PAUSE_MILLIS = 900;

    private static final String STALE = "SELECT count(*) FROM (SELECT token, lag(token) OVER (PARTITION BY name"
            + " ORDER BY version) AS before FROM change) AS following WHERE token < before";

    private final FaultTimeline timeline = new FaultTimeline(moment -> {});

    @TempDir
    private Path folder;

    @Test
    void noStaleWriteReachesAGuardedRow(TestReporter reporter) throws Exception {
        Optional<Path> programs = PostgresServer.programs();
        assumeTrue(programs.isPresent(), "PostgreSQL is not installed");

        try (PostgresServer database = PostgresServer.start(programs.get());
                Voters voters = new Voters(1, folder, new Links(), new SplittableRandom(System.nanoTime()))) {
            voters.start(0);
            long unguarded = staleWrites(database, voters.endpoint(0), false, FAULTS_WITHOUT);
            long guarded = staleWrites(database, voters.endpoint(0), true, FAULTS_WITH_GUARD);
            reporter.publishEntry(
                    "stale writes",
                    unguarded + " of " + FAULTS_WITHOUT + " faults without the guard, " + guarded + " of "
                            + FAULTS_WITH_GUARD + " with it");

            assertThat(unguarded).as("stale writes without the guard").isPositive();
            assertThat(guarded).as("stale writes with the guard").isZero();
        }
    }

    /** Lets writers run under faults; returns how many writes followed one with a higher token. */
    private long staleWrites(PostgresServer database, String cluster, boolean guarded, int faults) throws Exception {
        try (Connection connection = database.connect();
                Statement statement = connection.createStatement()) {
            statement.execute("DROP TABLE IF EXISTS account, change");
            statement.execute("CREATE TABLE account (name TEXT PRIMARY KEY, version BIGINT, writer TEXT)");
            statement.execute("CREATE TABLE change (name TEXT, version BIGINT, basis BIGINT, token BIGINT)");
            JdbcFence.create().createTable(connection);
            ExecutorService threads = Executors.newFixedThreadPool(ROWS);
            try {
                List<CompletableFuture<Void>> rows = new ArrayList<>();
                for (int row = 0; row < ROWS; row++) {
                    String name = (guarded ? "guarded" : "plain") + row;
                    statement.execute("INSERT INTO account VALUES ('" + name + "', 0, '')");
                    int killed = row;
                    rows.add(CompletableFuture.runAsync(
                            () -> disturb(database, cluster, new Row(name, guarded, faults / ROWS, killed)), threads));
                }
                for (CompletableFuture<Void> row : rows) {
                    row.get(20, TimeUnit.MINUTES);
                }
            } finally {
                threads.shutdownNow();
            }
            try (ResultSet found = statement.executeQuery(STALE)) {
                found.next();
                return found.getLong(1);
            }
        }
    }

    /**
     * A row and what happens to its writers.
     *
     * @param firstKill the first fault that kills instead of pausing
     */
    private record Row(String name, boolean guarded, int faults, int firstKill) {}

    /** Pauses the process that holds the lock again and again; every fourth time kills it. */
    private void disturb(PostgresServer database, String cluster, Row disturbed) {
        String row = disturbed.name();
        List<JavaProcess> writers = new ArrayList<>();
        try (Connection connection = database.connect()) {
            for (int i = 0; i < 2; i++) {
                Path own = Files.createDirectories(folder.resolve(row + "-" + i));
                JavaProcess writer = new JavaProcess(
                        row + "-" + i,
                        own,
                        List.of(
                                RowWriter.class.getName(),
                                cluster,
                                database.url(),
                                row,
                                Integer.toString(i),
                                Boolean.toString(disturbed.guarded())));
                writer.start();
                writers.add(writer);
            }
            for (int fault = 0; fault < disturbed.faults(); fault++) {
                long before = version(connection, row);
                awaitOrFail(() -> version(connection, row) > before + 3, "row " + row + " changes");
                String holder = writer(connection, row);
                JavaProcess victim = writers.get(Integer.parseInt(holder));
                if (fault % 4 == disturbed.firstKill()) {
                    victim.kill();
                    victim.start();
                } else {
                    victim.pause();
                    timeline.await(PAUSE_MILLIS, () -> !writer(connection, row).equals(holder));
                    victim.resume();
                }
            }
        } catch (IOException | SQLException e) {
            throw new IllegalStateException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            writers.forEach(JavaProcess::destroy);
        }
    }

    private void awaitOrFail(BooleanSupplier condition, String what) throws InterruptedException {
        if (!timeline.await(STARTING_MILLIS, condition)) {
            throw new IllegalStateException("not in time: " + what);
        }
    }

    private static long version(Connection connection, String row) {
        return Long.parseLong(read(connection, "SELECT version FROM account WHERE name = ?", row));
    }

    private static String writer(Connection connection, String row) {
        return read(connection, "SELECT writer FROM account WHERE name = ?", row);
    }

    private static String read(Connection connection, String query, String row) {
        try (PreparedStatement statement = connection.prepareStatement(query)) {
            statement.setString(1, row);
            try (ResultSet found = statement.executeQuery()) {
                found.next();
                return found.getString(1);
            }
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }
}
