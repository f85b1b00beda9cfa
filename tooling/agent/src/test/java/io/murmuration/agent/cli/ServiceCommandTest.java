package io.murmuration.agent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.agent.node.ConsensusOptions;
import io.murmuration.agent.node.NodeOptions;
import io.murmuration.agent.node.NodeProcess;
import io.murmuration.consensus.WatchHandle;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.api.WatchSpec;
import io.murmuration.management.internal.node.HostPort;
import io.murmuration.management.internal.node.RunDirectory;
import io.murmuration.services.api.Check;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** The commands of services against a real cluster of one node. */
@Tag("real-time")
@Tag("operation")
class ServiceCommandTest {

    private static final HostPort ANYWHERE = new HostPort("127.0.0.1", 0);

    @TempDir
    private static Path folder;

    private static NodeProcess node;

    private record Outcome(int exitCode, String out, String err) {}

    @BeforeAll
    static void start() throws Exception {
        ConsensusOptions alone = new ConsensusOptions(null, true, 1, ANYWHERE, List.of());
        NodeOptions options = new NodeOptions(
                "alpha", "serving", ANYWHERE, null, List.of(), Map.of(), "fast", null, false, null, alone);
        node = NodeProcess.start(options, new NodeProcess.Http(ANYWHERE, false), new RunDirectory(folder));
        node.coordination()
                .orElseThrow()
                .kv()
                .within(Duration.ofSeconds(60))
                .put("ready", "yes")
                .toCompletableFuture()
                .get(60, TimeUnit.SECONDS);
    }

    @AfterAll
    static void stop() {
        node.leave();
        node.awaitEnd();
    }

    private static Outcome run(String... arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        CommandLine line = Murmuration.commandLine(arguments);
        line.setOut(new PrintWriter(out, true));
        line.setErr(new PrintWriter(err, true));
        List<String> all = new ArrayList<>(List.of(arguments));
        int end = all.contains("--") ? all.indexOf("--") : all.size();
        all.addAll(end, List.of("--http", node.run().http()));
        int exitCode = line.execute(all.toArray(String[]::new));
        return new Outcome(exitCode, out.toString().strip(), err.toString().strip());
    }

    @Test
    void anExternalInstanceIsRegisteredReportedAndDeregistered() {
        Outcome registered =
                run("service", "register", "printer", "--port", "631", "--address", "10.0.0.9", "--meta", "floor=2");
        assertThat(registered).isEqualTo(new Outcome(0, "10.0.0.9:631", ""));
        assertThat(run("service", "list").out().lines()).anyMatch(line -> line.matches("printer +1"));
        assertThat(run("service", "watch", "printer", "--once").out()).isEqualTo("10.0.0.9:631");

        assertThat(run("service", "report", "printer", "10.0.0.9:631", "critical", "no paper")
                        .exitCode())
                .isZero();
        Outcome shown = run("service", "show", "printer");
        assertThat(shown.out())
                .contains("critical")
                .contains("out")
                .contains("no paper")
                .endsWith("floor=2");
        assertThat(shown.exitCode()).isEqualTo(ExitCode.FAILED);
        assertThat(run("service", "show", "printer", "--json").out())
                .contains("\"in_rotation\":false")
                .contains("\"metadata\":{\"floor\":\"2\"}");

        assertThat(run("service", "deregister", "printer", "10.0.0.9:631").exitCode())
                .isZero();
        String missing = "murmuration: service 'printer' has no instance '10.0.0.9:631'";
        assertThat(run("service", "deregister", "printer", "10.0.0.9:631"))
                .isEqualTo(new Outcome(ExitCode.FAILED, "", missing));
        assertThat(run("service", "report", "printer", "10.0.0.9:631", "passing"))
                .isEqualTo(new Outcome(ExitCode.FAILED, "", missing));
        assertThat(run("service", "show", "printer").out()).isEmpty();
        assertThat(run("service", "show", "printer").err())
                .startsWith("murmuration: service 'printer' has no instance: ")
                .hasLineCount(1);
    }

    @Test
    void anInstanceMayHaveTagsAnyNameAndNoPort() {
        String name = "Web_App & Co+";
        run(
                "service",
                "register",
                name,
                "--port",
                "0",
                "--address",
                "10.0.0.9",
                "--tag",
                "a=1&b",
                "--tag",
                "two\nlines");

        assertThat(run("service", "show", name).out())
                .contains("TAGS", "a=1&b,two")
                .hasLineCount(2);
        assertThat(run("service", "watch", name, "--once").out()).isEqualTo("10.0.0.9");
        assertThat(run("service", "run", name, "--port", "0", "--tag", "a", "--", "true")
                        .exitCode())
                .isZero();
        assertThat(run("service", "run", name, "--port", "0", "--check-tcp", "--", "true")
                        .exitCode())
                .isEqualTo(ExitCode.USAGE);
    }

    @Test
    void badInputIsRefusedBeforeTheProgramRuns() {
        Path trace = folder.resolve("trace");
        Outcome refused = run("service", "run", "not/a-name", "--port", "1", "--", "touch", trace.toString());
        assertThat(refused.exitCode()).isEqualTo(ExitCode.FAILED);
        assertThat(refused.err())
                .contains("without slashes and control characters")
                .contains("'not/a-name'");
        assertThat(run("service", "run", "a", "--port", "99999", "--", "touch", trace.toString())
                        .err())
                .contains("port of an instance must be from 1 to 65535");
        assertThat(run("service", "run", "a", "--port", "1", "--check-http", "http://x/", "--", "true")
                        .exitCode())
                .isEqualTo(ExitCode.USAGE);
        assertThat(run("service", "register", "a", "--port", "1", "--meta", "x").exitCode())
                .isEqualTo(ExitCode.USAGE);
        assertThat(trace).doesNotExist();
        assertThat(run("service", "list").out()).doesNotContain("not/a-name");
    }

    private static List<Check> checks(String... options) {
        List<String> all = new ArrayList<>(List.of("billing", "--port", "1"));
        all.addAll(List.of(options));
        all.addAll(List.of("--", "true"));
        ServiceRun command = CommandLine.populateCommand(new ServiceRun(), all.toArray(String[]::new));
        command.check();
        return command.checks;
    }

    @Test
    void theOptionsOfAnHttpsCheckSayWhichCertificatesItAccepts() {
        Check health = Check.http("/health");

        assertThat(checks("--check-https", "/health"))
                .containsExactly(health.accepting(new Check.Tls("", "", true)).every(Duration.ofSeconds(10)));
        assertThat(checks("--check-https", "/health", "--check-ca", "ca.pem", "--check-name", "billing.example.com"))
                .containsExactly(health.accepting(new Check.Tls("ca.pem", "billing.example.com", true))
                        .every(Duration.ofSeconds(10)));
        assertThat(checks("--check-https", "/health", "--check-any-certificate", "--check-every", "3s"))
                .containsExactly(health.accepting(new Check.Tls("", "", false)).every(Duration.ofSeconds(3)));
        assertThat(checks("--check-http", "/health", "--check-tcp"))
                .containsExactly(
                        health.every(Duration.ofSeconds(10)), Check.tcp().every(Duration.ofSeconds(10)));
    }

    @Test
    void aProgramIsInRotationWhileItRunsAndAnswers() throws Exception {
        Path end = folder.resolve("end");
        CompletableFuture<Outcome> running;
        try (ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            String port = Integer.toString(server.getLocalPort());
            String program = "while [ ! -e " + end + " ]; do sleep 0.1; done; exit 7";
            running = CompletableFuture.supplyAsync(() -> run(
                    "service",
                    "run",
                    "billing",
                    "--port",
                    port,
                    "--check-tcp",
                    "--ttl",
                    "2s",
                    "--",
                    "sh",
                    "-c",
                    program));
            String address = "127.0.0.1:" + port;
            awaitLine("billing", address);
            assertThat(run("service", "show", "billing").out()).contains("alpha:" + port);
            assertThat(running).isNotDone();
        }
        Files.createFile(end);
        assertThat(running.get(60, TimeUnit.SECONDS).exitCode()).isEqualTo(7);
        assertThat(run("service", "show", "billing").err()).contains("service 'billing' has no instance");
    }

    @Test
    void theReasonIsShownIfAProgramNeverPassesACheck() throws Exception {
        String port = freePort();
        Path end = folder.resolve("end-of-deaf");
        String program = "while [ ! -e " + end + " ]; do sleep 0.1; done";
        CompletableFuture<Outcome> deaf = CompletableFuture.supplyAsync(
                () -> run("service", "run", "deaf", "--port", port, "--check-tcp", "--", "sh", "-c", program));

        awaitShown("deaf", true, "refused");
        Files.createFile(end);

        assertThat(deaf.get(60, TimeUnit.SECONDS).err()).containsPattern("'alpha:" + port + "' is critical: .*refused");
    }

    @Test
    void aProgramThatCannotBeStartedIsNeverInRotation() {
        Outcome outcome = run(
                "service",
                "run",
                "absent",
                "--port",
                "2",
                "--",
                folder.resolve("none").toString());
        assertThat(outcome.exitCode()).isEqualTo(ExitCode.FAILED);
        assertThat(outcome.err()).startsWith("murmuration: cannot run ").hasLineCount(1);
        assertThat(run("service", "list").out()).doesNotContain("absent");
    }

    @Test
    void aRegistrationIsJsonForPrograms() {
        Outcome outcome = run("service", "run", "js", "--port", "3", "--json", "--", "true");
        assertThat(outcome)
                .isEqualTo(new Outcome(
                        0,
                        "{\"name\":\"js\",\"id\":\"alpha:3\",\"address\":\"127.0.0.1\",\"port\":3,"
                                + "\"health\":\"passing\",\"reason\":\"\"}",
                        ""));
    }

    /** A user's complaint: the second one took the first one's instance along when it failed. */
    @Test
    void aSecondCommandForTheSameInstanceIsRefusedWhileTheProgramRuns() throws Exception {
        Path trace = folder.resolve("second");
        Path end = folder.resolve("end-of-first");
        try (ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            String port = Integer.toString(server.getLocalPort());
            CompletableFuture<Outcome> first = runUntil(end, "twice", port);
            awaitLine("twice", "127.0.0.1:" + port);

            Outcome second = run("service", "run", "twice", "--port", port, "--", "touch", trace.toString());
            assertThat(second.exitCode()).isEqualTo(ExitCode.FAILED);
            assertThat(second.err())
                    .startsWith(
                            "murmuration: 'alpha:" + port + "' of service 'twice' is registered already, with lease ")
                    .contains("its program accepts connections at 127.0.0.1:" + port)
                    .hasLineCount(1);
            assertThat(trace).doesNotExist();
            assertThat(run("service", "watch", "twice", "--once").out()).isEqualTo("127.0.0.1:" + port);
            Files.createFile(end);
            assertThat(first.get(60, TimeUnit.SECONDS).exitCode()).isZero();
        }
    }

    /** As after a crash of the first command: its lease still exists, its program does not. */
    @Test
    void anInstanceWhoseProgramIsGoneIsTakenOverAndOneThatIsRemovedRegistersAgain() throws Exception {
        Path end = folder.resolve("end-of-heir");
        String port = freePort();
        String lease = run("lease", "grant", "1h").out();
        assertThat(run("service", "register", "heir", "--port", port, "--lease", lease, "--meta", "old=yes")
                        .exitCode())
                .isZero();
        CompletableFuture<Outcome> heir = runUntil(end, "heir", port);
        awaitShown("heir", false, "old=yes");
        assertThat(run("lease", "revoke", lease).exitCode()).isZero();
        assertThat(run("service", "show", "heir").out()).contains("alpha:" + port);

        assertThat(run("service", "deregister", "heir", "alpha:" + port).exitCode())
                .isZero();
        awaitShown("heir", true, "passing");
        Files.createFile(end);
        assertThat(heir.get(60, TimeUnit.SECONDS).exitCode()).isZero();
    }

    @Test
    void anInstanceInMaintenanceIsShownWithTheReasonUntilItEnds() {
        run("service", "register", "copier", "--port", "632", "--address", "10.0.0.9");
        assertThat(run("service", "maintenance", "copier", "10.0.0.9:632", "new toner"))
                .isEqualTo(new Outcome(0, "'10.0.0.9:632' of service 'copier' is in maintenance", ""));
        assertThat(run("service", "show", "copier").out()).contains("passing", "out", "in maintenance: new toner");
        assertThat(run("service", "watch", "copier", "--once").out()).isEqualTo("none");

        assertThat(run("service", "maintenance", "copier", "10.0.0.9:632", "--end")
                        .exitCode())
                .isZero();
        assertThat(run("service", "watch", "copier", "--once").out()).isEqualTo("10.0.0.9:632");
        assertThat(run("service", "maintenance", "copier", "10.0.0.9:632", "--end"))
                .isEqualTo(new Outcome(
                        ExitCode.FAILED, "", "murmuration: '10.0.0.9:632' of service 'copier' is not in maintenance"));
        assertThat(run("service", "maintenance", "copier", "none").exitCode()).isEqualTo(ExitCode.FAILED);
    }

    @Test
    void anotherNodeOfTheMachineKeepsTheInstanceOfOneThatEnds() throws Exception {
        NodeProcess beta = client("beta");
        NodeProcess gamma = client("gamma");
        Path end = folder.resolve("end-of-moved");
        String port = freePort();
        String program = "while [ ! -e " + end + " ]; do sleep 0.1; done";
        List<String> command = List.of(
                "service",
                "run",
                "moved",
                "--port",
                port,
                "--http",
                beta.run().http(),
                "--http",
                gamma.run().http());
        CompletableFuture<Integer> running = CompletableFuture.supplyAsync(() -> {
            List<String> all = new ArrayList<>(command);
            all.addAll(List.of("--ttl", "6s", "--", "sh", "-c", program));
            return Murmuration.commandLine().execute(all.toArray(String[]::new));
        });
        awaitShown("moved", true, "beta:" + port);

        beta.leave();
        beta.awaitEnd();
        long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        String shown = "";
        while (!shown.contains("\"node\":\"gamma\"")) {
            shown = run("service", "show", "moved", "--json").out();
            assertThat(System.nanoTime()).isLessThan(until);
        }
        assertThat(shown).containsOnlyOnce("\"id\":").contains("\"id\":\"beta:" + port + "\"");
        Files.createFile(end);
        assertThat(running.get(60, TimeUnit.SECONDS)).isZero();
        gamma.leave();
        gamma.awaitEnd();
    }

    @Test
    void aNodeOfAnotherClusterNeverTakesTheInstance() throws Exception {
        NodeProcess beta = client("brief");
        ConsensusOptions alone = new ConsensusOptions(null, true, 1, ANYWHERE, List.of());
        NodeOptions options = new NodeOptions(
                "stranger", "serving", ANYWHERE, null, List.of(), Map.of(), "fast", null, false, null, alone);
        NodeProcess stranger =
                NodeProcess.start(options, new NodeProcess.Http(ANYWHERE, false), new RunDirectory(folder));
        Path end = folder.resolve("end-of-faithful");
        String port = freePort();
        String program = "while [ ! -e " + end + " ]; do sleep 0.1; done";
        List<String> command =
                new ArrayList<>(List.of("service", "run", "faithful", "--port", port, "--ttl", "6s", "--http"));
        command.addAll(List.of(beta.run().http(), "--http", stranger.run().http(), "--", "sh", "-c", program));
        CompletableFuture<Outcome> running = CompletableFuture.supplyAsync(() -> run(command.toArray(String[]::new)));
        awaitShown("faithful", true, "brief:" + port);

        beta.leave();
        beta.awaitEnd();
        long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        while (!run("service", "show", "faithful", "--json").out().contains("\"node\":\"alpha\"")) {
            assertThat(System.nanoTime()).isLessThan(until);
        }
        Files.createFile(end);
        assertThat(running.get(60, TimeUnit.SECONDS).err())
                .contains(node.run().http())
                .doesNotContain(stranger.run().http());
        stranger.leave();
        stranger.awaitEnd();
    }

    @Test
    void aSilentNodeDoesNotCostTheInstanceItsPlace() throws Exception {
        Path end = folder.resolve("end-of-patient");
        String port = freePort();
        Path begun = folder.resolve("start-of-patient");
        String program = "touch " + begun + "; while [ ! -e " + end + " ]; do sleep 0.1; done";
        List<String> seen = new CopyOnWriteArrayList<>();
        NodeProcess beta = client("silent");
        try (SilentProxy proxy = new SilentProxy(URI.create(beta.run().http()).getPort())) {
            List<String> command =
                    new ArrayList<>(List.of("service", "run", "patient", "--port", port, "--ttl", "15s"));
            command.addAll(
                    List.of("--http", proxy.address(), "--http", node.run().http(), "--", "sh", "-c", program));
            CompletableFuture<Integer> running = CompletableFuture.supplyAsync(
                    () -> Murmuration.commandLine().execute(command.toArray(String[]::new)));
            awaitShown("patient", true, "silent:" + port);
            // The instance is there before the command has its response, for which it waits longer.
            Awaitility.await("the program").atMost(60, TimeUnit.SECONDS).until(() -> Files.exists(begun));
            WatchHandle watch = node.coordination()
                    .orElseThrow()
                    .kv()
                    .watch(WatchSpec.of(KeyRange.prefix(Bytes.of("/_services/patient/"))), event -> {
                        if (event instanceof WatchEvent.Changed changed) {
                            changed.changes().forEach(each -> seen.add(each.isDelete() ? "gone" : "there"));
                        }
                    });

            proxy.fallSilent();
            long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
            while (!run("service", "show", "patient", "--json").out().contains("\"node\":\"alpha\"")) {
                assertThat(System.nanoTime()).isLessThan(until);
            }
            assertThat(seen).contains("there").doesNotContain("gone");
            watch.close();
            Files.createFile(end);
            assertThat(running.get(60, TimeUnit.SECONDS)).isZero();
        }
        beta.leave();
        beta.awaitEnd();
    }

    /**
     * Passes connections on to a node, until it is silent: then it accepts them, and nothing else.
     */
    private static final class SilentProxy implements AutoCloseable {

        private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        private final List<Socket> open = new CopyOnWriteArrayList<>();
        private volatile boolean silent;

        SilentProxy(int port) throws IOException {
            start(() -> {
                while (true) {
                    Socket client = server.accept();
                    open.add(client);
                    if (!silent) {
                        Socket to = new Socket(InetAddress.getLoopbackAddress(), port);
                        open.add(to);
                        start(() -> pass(client, to));
                        start(() -> pass(to, client));
                    }
                }
            });
        }

        private interface Work {
            void run() throws IOException;
        }

        private static void start(Work work) {
            Thread thread = new Thread(() -> {
                try {
                    work.run();
                } catch (IOException closed) {
                    // the connection has ended
                }
            });
            thread.setDaemon(true);
            thread.start();
        }

        private void pass(Socket from, Socket to) throws IOException {
            byte[] part = new byte[8_192];
            for (int count = from.getInputStream().read(part);
                    count >= 0;
                    count = from.getInputStream().read(part)) {
                if (!silent) {
                    to.getOutputStream().write(part, 0, count);
                }
            }
            to.shutdownOutput();
        }

        String address() {
            return "http://127.0.0.1:" + server.getLocalPort();
        }

        void fallSilent() {
            silent = true;
        }

        @Override
        public void close() throws IOException {
            server.close();
            for (Socket each : open) {
                each.close();
            }
        }
    }

    private static NodeProcess client(String name) throws Exception {
        ConsensusOptions client = new ConsensusOptions(null, false, null, null, List.of(), true);
        List<String> seeds = List.of(node.run().gossip());
        NodeOptions options =
                new NodeOptions(name, "serving", ANYWHERE, null, seeds, Map.of(), "fast", null, false, null, client);
        return NodeProcess.start(options, new NodeProcess.Http(ANYWHERE, false), new RunDirectory(folder));
    }

    private static String freePort() throws IOException {
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return Integer.toString(free.getLocalPort());
        }
    }

    private static CompletableFuture<Outcome> runUntil(Path end, String name, String port) {
        String program = "while [ ! -e " + end + " ]; do sleep 0.1; done";
        return CompletableFuture.supplyAsync(
                () -> run("service", "run", name, "--port", port, "--ttl", "2s", "--", "sh", "-c", program));
    }

    private static void awaitShown(String name, boolean present, String text) {
        long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        while (run("service", "show", name).out().contains(text) != present) {
            assertThat(System.nanoTime()).isLessThan(until);
        }
    }

    private static void awaitLine(String name, String address) {
        long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        while (!run("service", "watch", name, "--once").out().equals(address)) {
            assertThat(System.nanoTime()).isLessThan(until);
        }
    }
}
