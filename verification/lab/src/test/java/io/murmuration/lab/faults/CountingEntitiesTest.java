package io.murmuration.lab.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.murmuration.lab.faults.CountingNodes.Node;
import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.assertj.core.api.SoftAssertions;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;

/**
 * Entities on three transient instances count in a real PostgreSQL, while the instances are paused,
 * cut off, killed and replaced. A trigger records each change of a row, and the senders record each
 * answer.
 */
@Tag("faults")
@Tag("process")
@ExtendWith(WholeMachine.class)
class CountingEntitiesTest {

    private static final int IDS = Integer.getInteger("murmuration.entities.ids", 100_000);
    private static final int MAX_PAUSES = 4;
    private static final long GRACE_MILLIS = 30_000;
    private static final String HOT = "id < " + CounterEntity.HOT_IDS;

    private static final String SCHEMA = """
            ALTER DATABASE postgres SET synchronous_commit = off;
            CREATE TABLE counter (id INT PRIMARY KEY, token BIGINT, count BIGINT, step BIGINT, node TEXT);
            CREATE TABLE change (id INT, step BIGINT, count BIGINT);
            CREATE TABLE older_token (id INT, before BIGINT, after BIGINT);
            CREATE TABLE note (what TEXT, step BIGINT, id INT, count BIGINT, millis BIGINT);
            CREATE TABLE block (number INT PRIMARY KEY, tries INT);
            CREATE FUNCTION record() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
              IF new.token < old.token THEN INSERT INTO older_token VALUES (new.id, old.token, new.token); END IF;
              IF TG_NAME = 'written' THEN INSERT INTO change VALUES (new.id, new.step, new.count); END IF;
              RETURN NULL;
            END $$;
            CREATE TRIGGER written AFTER UPDATE OF step ON counter FOR EACH ROW EXECUTE FUNCTION record();
            CREATE TRIGGER claimed AFTER UPDATE ON counter FOR EACH ROW WHEN (new.step = old.step)
              EXECUTE FUNCTION record();
            """;

    /** What must not be, and the query that finds it. */
    private static final List<List<String>> BREACHES = List.of(
            List.of("rows that took an older token", "SELECT * FROM older_token"),
            List.of("steps that are there twice", "SELECT step FROM change GROUP BY step HAVING count(*) > 1"),
            List.of(
                    "acknowledged steps that are missing",
                    "SELECT id, step, count FROM note WHERE what = 'acknowledged' EXCEPT SELECT * FROM change"),
            List.of(
                    "refused steps that are there",
                    "SELECT step FROM note JOIN change USING (step) WHERE what IN ('not done', 'fenced')"),
            List.of(
                    "rows whose count is not the number of their steps",
                    "SELECT id FROM counter JOIN change USING (id) GROUP BY id, counter.count"
                            + " HAVING counter.count <> count(*) OR count(DISTINCT change.count) <> count(*)"));

    private static final String UNKNOWN = "SELECT step FROM note WHERE what = 'sent' EXCEPT SELECT step FROM note"
            + " WHERE what IN ('acknowledged', 'not done', 'fenced')";

    private final List<String> story = new ArrayList<>();
    private final SoftAssertions softly = new SoftAssertions();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    private Connection database;
    private CountingNodes nodes;

    @Test
    void eachAcknowledgedStepIsThereOnceAndNoRowTakesAnOlderToken(TestReporter reporter) throws Exception {
        Optional<Path> programs = PostgresServer.programs();
        assumeTrue(programs.isPresent(), "PostgreSQL is not installed");

        try (PostgresServer server = PostgresServer.start(programs.get());
                Connection connection = server.connect();
                CountingNodes started = new CountingNodes(folder, CountingNode.class, server.url(), "")) {
            database = connection;
            nodes = started;
            execute(SCHEMA);
            execute("INSERT INTO block SELECT generate_series(0, " + (IDS / CountingNode.BLOCK - 1) + "), 0");
            nodes.add(3);
            awaitAllWork();

            updateOneByOne();
            awaitAnswers();
            pauseSome();
            killOne();
            // Last, since a node that Akka has ever cut off may drop a new node's first messages.
            cutSome();
            await("all ids have counted", () -> count("SELECT * FROM block") == 0);
            for (Node each : List.copyOf(nodes.running)) {
                nodes.kill(each);
            }

            copyNotes();
            reporter.publishEntry("entities", summary());
            check();
        }
    }

    /** Not every pause finds a write under way. */
    private void pauseSome() throws Exception {
        for (int pause = 0; pause < 2 || (pause < MAX_PAUSES && !wasFenced()); pause++) {
            Node paused = nodes.running.get(pause % 3);
            paused.process().pause();
            awaitTakeOver("SIGSTOP", paused);
            paused.process().resume();
            awaitAllWork();
        }
    }

    private void killOne() throws Exception {
        Node killed = nodes.running.get(0);
        nodes.kill(killed);
        awaitTakeOver("SIGKILL", killed);
        nodes.add(1);
        awaitAllWork();
    }

    private void cutSome() throws IOException {
        for (Node cut : nodes.running.subList(0, 2)) {
            nodes.cut(cut);
            awaitTakeOver("partition", cut);
            nodes.heal(cut);
            awaitAllWork();
        }
    }

    private void updateOneByOne() throws Exception {
        for (Node old : List.copyOf(nodes.running)) {
            nodes.add(1);
            awaitOwners();
            assertThat(nodes.stop(old, GRACE_MILLIS))
                    .as("%s ends in time", old.name())
                    .isTrue();
            awaitAllWork();
        }
    }

    private void awaitTakeOver(String fault, Node node) {
        long from = System.nanoTime();
        String owned = "SELECT * FROM counter WHERE " + HOT + " AND node = '" + node.name() + "'";
        await("others count the hot ids after " + fault + " of " + node.name(), () -> count(owned) == 0);
        story.add(fault + " " + Duration.ofNanos(System.nanoTime() - from).toMillis() + " ms");
    }

    private void awaitOwners() {
        String owners = "SELECT DISTINCT node FROM counter WHERE " + HOT + " AND node = ";
        for (Node each : nodes.running) {
            // Beside instances that count as fast as they can, a JVM may take minutes to start.
            await(each.name() + " starts", () -> Files.exists(each.folder().resolve(CountingNode.STEPS)));
            await(each.name() + " counts hot ids", () -> count(owners + "'" + each.name() + "'") > 0);
        }
    }

    private void awaitAllWork() {
        awaitOwners();
        await("the instances are the voters", () -> nodes.areVoters(nodes.running));
    }

    /** Expects that no step to a hot id was lost so far. Other steps have little patience. */
    private void awaitAnswers() throws SQLException {
        String sent = "SELECT step FROM note WHERE what = 'sent' AND " + HOT + " AND millis < "
                + System.currentTimeMillis() + " EXCEPT SELECT step FROM note WHERE what ";
        await("the steps so far have an outcome", () -> {
            copyNotes();
            return count(sent + "<> 'sent'") == 0;
        });
        softly.assertThat(count(sent + "= 'acknowledged'"))
                .as("steps that were lost without a fault (logs in %s)", folder)
                .isZero();
    }

    private void await(String what, Callable<Boolean> condition) {
        Awaitility.await(what + " (logs in " + folder + ")")
                .atMost(Deployment.PATIENCE)
                .pollInterval(Duration.ofMillis(200))
                .failFast(
                        "an instance has ended: see " + folder,
                        () -> nodes.running.stream()
                                .anyMatch(each -> !each.process().isAlive()))
                .until(condition);
    }

    private boolean wasFenced() throws IOException {
        for (Node each : nodes.all) {
            if (Files.readString(each.folder().resolve(CountingNode.STEPS)).contains("fenced")) {
                return true;
            }
        }
        return false;
    }

    /** Copies the whole lines that the instances have noted into the database. */
    private void copyNotes() throws IOException, SQLException {
        execute("TRUNCATE note");
        for (Node each : nodes.all) {
            String notes = Files.readString(each.folder().resolve(CountingNode.STEPS));
            Reader lines = new StringReader(notes.substring(0, notes.lastIndexOf('\n') + 1));
            database.unwrap(PGConnection.class).getCopyAPI().copyIn("COPY note FROM STDIN CSV", lines);
        }
        execute("ANALYZE note");
    }

    private String summary() throws SQLException {
        return noted("acknowledged") + " steps acknowledged, " + count(UNKNOWN) + " unknown, " + noted("fenced")
                + " refused by the fence; all hot ids count again after " + String.join(", ", story);
    }

    private long noted(String what) throws SQLException {
        return count("SELECT * FROM note WHERE what = '" + what + "'");
    }

    private void check() throws SQLException {
        for (List<String> breach : BREACHES) {
            softly.assertThat(count(breach.get(1))).as(breach.get(0)).isZero();
        }
        softly.assertThat(count("SELECT DISTINCT id FROM note WHERE what = 'acknowledged'"))
                .as("ids with an acknowledged step")
                .isEqualTo(IDS);
        softly.assertThat(noted("fenced")).as("steps that the fence refused").isPositive();
        softly.assertAll();
    }

    private void execute(String sql) throws SQLException {
        try (Statement statement = database.createStatement()) {
            statement.execute(sql);
        }
    }

    private long count(String query) throws SQLException {
        try (Statement statement = database.createStatement();
                ResultSet found = statement.executeQuery("SELECT count(*) FROM (" + query + ") AS found")) {
            found.next();
            return found.getLong(1);
        }
    }
}
