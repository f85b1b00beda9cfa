package io.murmuration.lab.faults;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.murmuration.lab.build.Programs;
import io.murmuration.lab.faults.TrafficJudge.Handled;
import io.murmuration.lab.faults.TrafficNode.Target;
import io.murmuration.lab.faults.TrafficNodes.Size;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * The carts of the manual have no stop message, and keep their events in a real PostgreSQL, while
 * their instances are replaced again and again. The rows of the journal say what they have handled.
 */
@Tag("process")
@ExtendWith(WholeMachine.class)
class EventSourcedTest {

    private static final Size SIZE = Size.of("murmuration.events", 30_000, 1_000, 2);
    private static final Path TOP = Programs.top();
    private static final Path TESTS = TOP.resolve("verification/lab/src/test");

    /** Finds the item, which is sender and number, in the CBOR of an event. */
    private static final Pattern ITEM = Pattern.compile("(\\d+)/(\\d+)");

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    @BeforeEach
    void needPostgres() throws IOException {
        assumeTrue(PostgresServer.programs().isPresent(), "PostgreSQL is not installed");
    }

    @Test
    @Tag("messages")
    void theJournalHasEachCommandOnceAndInOrder(TestReporter reporter) throws Exception {
        reporter.publishEntry("carts on Akka", play(Deployment.THIS_BUILD));
    }

    @Test
    @Tag("pekko")
    void theJournalOfPekkoHasEachCommandOnceAndInOrder(TestReporter reporter) throws Exception {
        reporter.publishEntry("carts on Pekko", play(onPekko()));
    }

    private String play(Program program) throws Exception {
        try (PostgresServer server =
                        PostgresServer.start(PostgresServer.programs().orElseThrow());
                Connection database = server.connect();
                Statement statement = database.createStatement();
                TrafficNodes nodes = new TrafficNodes(folder, SIZE.traffic(List.of(Target.CARTS), server.url()))) {
            for (String sql : schema(program).split(";", -1)) {
                statement.execute(sql);
            }

            nodes.update(program, SIZE);

            return new TrafficJudge(nodes, Target.CARTS, events(statement), node -> false).check();
        }
    }

    private static String schema(Program program) throws IOException {
        String journal = Stream.of(program.classPath().split(File.pathSeparator, -1))
                .filter(jar -> jar.contains("-persistence-jdbc_"))
                .findFirst()
                .orElseThrow();
        try (ZipFile jar = new ZipFile(journal);
                InputStream sql = jar.getInputStream(jar.getEntry("schema/postgres/postgres-create-schema.sql"))) {
            return new String(sql.readAllBytes(), UTF_8);
        }
    }

    private static List<Handled> events(Statement statement) throws SQLException {
        List<Handled> events = new ArrayList<>();
        try (ResultSet rows = statement.executeQuery(
                "SELECT split_part(persistence_id, '|', 2)::int, sequence_number, event_payload FROM event_journal")) {
            while (rows.next()) {
                Matcher item = ITEM.matcher(new String(rows.getBytes(3), ISO_8859_1));
                assertThat(item.find()).as("an event has an item").isTrue();
                int sender = Integer.parseInt(item.group(1));
                int number = Integer.parseInt(item.group(2));
                events.add(new Handled(rows.getInt(1), rows.getLong(2), -1, sender, number, false));
            }
        }
        return events;
    }

    /** Builds the libraries for Pekko, and renames the node and the cart in the same way. */
    private Program onPekko() throws IOException, InterruptedException {
        run("tooling/pekko/build", "-q", "-B", "-ntp", "-Dquick", "package");
        Path jars = folder.resolve("jars");
        String pom = TESTS.resolve("resources/pekko-journal.xml").toString();
        run("sh", "./mvnw", "-q", "-B", "-ntp", "-f", pom, "dependency:build-classpath", "-Dmdep.outputFile=" + jars);
        Path classes = Files.createDirectory(folder.resolve("classes"));
        Path libraries = TOP.resolve("target/pekko/tooling/agent/target/quick/app/murmuration.jar");
        String classPath =
                String.join(File.pathSeparator, classes.toString(), libraries.toString(), Files.readString(jars));

        Path sources = Files.createDirectory(folder.resolve("sources"));
        List<String> javac = new ArrayList<>(List.of(tool("javac"), "-cp", classPath, "-d", classes.toString()));
        for (Class<?> each : List.of(TrafficNode.class, CartSnippets.class)) {
            Path source = TESTS.resolve("java/" + each.getName().replace('.', '/') + ".java");
            Files.copy(source, sources.resolve(source.getFileName()));
            javac.add(sources.resolve("target/pekko")
                    .resolve(source.getFileName())
                    .toString());
        }
        run(tool("java"), "tooling/pekko/PekkoCopy.java", sources.toString());
        run(javac.toArray(String[]::new));
        return new Program("pekko", classPath, List.of(), "");
    }

    private static String tool(String name) {
        return Path.of(System.getProperty("java.home"), "bin", name).toString();
    }

    private static void run(String... command) throws IOException, InterruptedException {
        Programs.run(TOP, List.of(command), "the build for Pekko failed");
    }
}
