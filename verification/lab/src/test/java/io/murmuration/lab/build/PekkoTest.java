package io.murmuration.lab.build;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.lab.faults.WholeMachine;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Builds the libraries for Pekko, and runs {@code tooling/pekko/MixedNode.java} on both kinds. */
@Tag("pekko")
@Tag("process")
@ExtendWith(WholeMachine.class)
class PekkoTest {

    private static final Path TOP = Programs.top();
    private static final Path COPY = TOP.resolve("target/pekko");
    private static final Path PROGRAM = COPY.resolve("tooling/agent/target/quick/app");
    private static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String REASON = "actors on Akka and on Pekko cannot exchange messages";

    enum Kind {
        AKKA(TOP, System.getProperty("java.class.path")),
        PEKKO(COPY, PROGRAM.resolve("murmuration.jar").toString());

        final String source;
        final String classPath;

        Kind(Path top, String classPath) {
            this.source = top.resolve("tooling/pekko/MixedNode.java").toString();
            this.classPath = classPath;
        }
    }

    @TempDir
    Path folder;

    private final List<Process> processes = new ArrayList<>();

    @BeforeAll
    static void build() throws IOException, InterruptedException {
        Programs.run(TOP, List.of("tooling/pekko/build", "-q", "-B", "-ntp", "-Dquick", "package"), "the build failed");
    }

    @AfterEach
    void stop() throws InterruptedException {
        for (Process process : processes) {
            process.destroyForcibly().waitFor();
        }
    }

    @Test
    void allArtifactsEndInPekkoAndNoneBringsAkka() throws IOException {
        try (Stream<Path> jars = Files.list(PROGRAM.resolve("lib"))) {
            assertThat(jars.map(jar -> jar.getFileName().toString()))
                    .noneMatch(name -> name.startsWith("akka"))
                    .filteredOn(name -> name.startsWith("murmuration"))
                    .isNotEmpty()
                    .allMatch(name -> name.contains("-pekko-"));
        }
        assertThat(Files.readAllLines(COPY.resolve("libraries/bom/pom.xml")))
                .filteredOn(line -> line.contains("<artifactId>murmuration"))
                .isNotEmpty()
                .allMatch(line -> line.contains("-pekko</artifactId>"));
    }

    @Test
    void nodesOfBothKindsShareKeysAndLocksButNoActors() throws IOException {
        List<Integer> ports = SpringBootNodes.freePorts(3);
        Node akka = member("a", Kind.AKKA, ports, 0);
        Node pekko = member("b", Kind.PEKKO, ports, 1);
        Node second = member("c", Kind.PEKKO, ports, 2);
        Stream.of(akka, pekko, second).forEach(node -> node.awaitAnswer("members", "3"));

        shareKeysAndLocks(akka, pekko);
        shareKeysAndLocks(pekko, akka);
        refuseActors(akka, pekko);
        refuseActors(pekko, akka);
        refuseEntities(akka, pekko);

        Stream.of(akka, pekko).forEach(node -> node.ask("join both"));
        second.awaitAnswer("greet both", "1");
        pekko.awaitAnswer("heard", "c");
        assertThat(second.ask("watch " + pekko.ask("actor"))).isEqualTo("ok");
        assertThat(akka.ask("heard")).isEqualTo("nothing");
    }

    private static void shareKeysAndLocks(Node one, Node other) {
        assertThat(one.ask("put writer " + one.name)).isEqualTo("ok");
        assertThat(other.ask("get writer")).isEqualTo(one.name);

        long token = Long.parseLong(one.ask("lock door"));
        assertThat(other.ask("lock door")).isEqualTo("taken");
        assertThat(one.ask("unlock")).isEqualTo("ok");
        assertThat(Long.parseLong(other.ask("lock door"))).isGreaterThan(token);
        assertThat(other.ask("unlock")).isEqualTo("ok");
    }

    private static void refuseActors(Node one, Node other) {
        assertThat(one.ask("watch " + other.ask("actor"))).contains("IllegalArgumentException", REASON);

        assertThat(other.ask("join of-" + other.name)).isEqualTo("ok");
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(one.ask("greet of-" + other.name))
                        .contains("IllegalStateException", "group 'of-" + other.name + "'", REASON));
    }

    /** The entity answers with the name of its node. */
    private static void refuseEntities(Node one, Node other) {
        Stream.of(one, other).forEach(node -> assertThat(node.ask("host")).isEqualTo("ok"));

        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(List.of(one.ask("where ann"), other.ask("where ann")))
                        .satisfiesOnlyOnce(answer -> assertThat(answer).isIn(one.name, other.name))
                        .satisfiesOnlyOnce(answer -> assertThat(answer).contains("cannot", "akka", "pekko")));
    }

    @ParameterizedTest
    @CsvSource({"AKKA, false", "PEKKO, false", "AKKA, true", "PEKKO, true"})
    void bothVariantsOnOneClassPathRefuseToStart(Kind first, boolean ownSystem)
            throws IOException, InterruptedException {
        Kind second = first == Kind.AKKA ? Kind.PEKKO : Kind.AKKA;
        // The application's own actor system is of the kind whose jars come last.
        String source = ownSystem ? ownSystem(second) : first.source;
        String classPath = first.classPath + File.pathSeparator + second.classPath;
        Node node = new Node("both", List.of("-cp", classPath, source));

        assertThat(node.process.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS))
                .as(node::printed)
                .isTrue();
        assertThat(node.process.exitValue()).isNotZero();
        assertThat(node.printed()).contains("Murmuration is on the class path both for Akka and for Pekko");
    }

    private String ownSystem(Kind kind) throws IOException {
        String program = """
                class Own {
                    public static void main(String[] arguments) {
                        %s.actor.ActorSystem.create().terminate();
                    }
                }
                """.formatted(kind == Kind.AKKA ? "akka" : "org.apache.pekko");
        return Files.writeString(folder.resolve("Own.java"), program).toString();
    }

    private Node member(String name, Kind kind, List<Integer> ports, int index) throws IOException {
        List<String> seeds = ports.stream().map(port -> "127.0.0.1:" + port).toList();
        return new Node(
                name,
                List.of(
                        "-Dmurmuration.membership.name=" + name,
                        "-Dmurmuration.membership.bind.port=" + ports.get(index),
                        "-Dmurmuration.membership.seeds=" + String.join(",", seeds),
                        "-Dmurmuration.consensus.expect=3",
                        "-Dmurmuration.consensus.storage=memory",
                        "-cp",
                        kind.classPath,
                        kind.source));
    }

    private final class Node {

        final String name;
        final Process process;
        private final Path output;
        private int asked;

        Node(String name, List<String> arguments) throws IOException {
            this.name = name;
            output = folder.resolve(name + ".log");
            List<String> command = new ArrayList<>(List.of(JAVA, "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
            command.addAll(arguments);
            process = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start();
            processes.add(process);
        }

        String ask(String command) {
            int number = asked++;
            try {
                process.getOutputStream().write((command + "\n").getBytes(UTF_8));
                process.getOutputStream().flush();
            } catch (IOException ended) {
                throw new AssertionError(name + " has ended:\n" + printed(), ended);
            }
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(answers()).as(this::printed).hasSizeGreaterThan(number));
            return answers().get(number).substring("= ".length());
        }

        void awaitAnswer(String command, String answer) {
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(ask(command)).isEqualTo(answer));
        }

        private List<String> answers() {
            return printed().lines().filter(line -> line.startsWith("= ")).toList();
        }

        /** Returns the complete lines of the output. */
        String printed() {
            try {
                String all = new String(Files.readAllBytes(output), UTF_8);
                return all.substring(0, all.lastIndexOf('\n') + 1);
            } catch (IOException e) {
                throw new AssertionError(e);
            }
        }
    }
}
