package io.murmuration.lab.faults;

import static io.murmuration.lab.faults.CaseRun.chosen;
import static io.murmuration.lab.faults.CaseRun.skipUnless;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.lab.faults.CaseRun.Ended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Programs that were made for etcd, each against a new cluster. The properties {@code
 * murmuration.cases} and {@code murmuration.clusters} choose some, with commas, or {@code all}.
 */
@Tag("process")
@ExtendWith(WholeMachine.class)
@Tag("etcd")
class EtcdConformanceTest {

    private static final List<String> CASES =
            List.of("etcdctl", "gateway", "python", "jetcd", "traefik", "patroni", "kubernetes");

    /** These kill a server while they run. */
    private static final List<String> KILLING = List.of("jetcd", "traefik", "patroni", "kubernetes");

    private static final String ONE = "one";
    private static final String THREE = "three";

    /** Three nodes whose leader is killed before the case, for those that kill none. */
    private static final String TWO = "two";

    private static final int PACKAGE_MISSING = 2;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    static Stream<Arguments> runs() {
        List<String> clusters = chosen("murmuration.clusters", ONE, List.of(ONE, THREE, TWO));
        return chosen("murmuration.cases", "gateway", CASES).stream()
                .flatMap(name -> clusters.stream()
                        .filter(cluster -> !(cluster.equals(TWO) && KILLING.contains(name)))
                        .map(cluster -> Arguments.of(name, cluster)));
    }

    @ParameterizedTest(name = "{0} on {1}")
    @MethodSource("runs")
    void aProgramForEtcdRunsUnchanged(String name, String cluster, TestReporter reporter) throws Exception {
        Path program = program(name);
        try (EtcdNodes nodes = new EtcdNodes(cluster.equals(ONE) ? 1 : 3, folder)) {
            nodes.start();
            List<String> endpoints = new ArrayList<>(nodes.endpoints());
            if (cluster.equals(TWO)) {
                int leader = nodes.leader();
                nodes.process(leader).kill();
                endpoints.remove(leader);
                nodes.awaitAnswers(endpoints);
            }
            // The gateway's case of the status expects the leader.
            Collections.swap(endpoints, 0, endpoints.indexOf(nodes.endpoints().get(nodes.leader())));
            List<String> command = command(program, name, endpoints);
            boolean kills = cluster.equals(THREE) && KILLING.contains(name);
            if (kills) {
                command.addAll(List.of("--kill", "kill -9 " + nodes.pid(nodes.leader())));
            }

            Ended ended = run(program.getParent(), command);

            skipUnless(ended.code() != PACKAGE_MISSING || !ended.printed().contains("; install "), ended.lastLine());
            assertThat(ended.code())
                    .as("logs of the nodes in %s\n%s", folder, ended.printed())
                    .isZero();
            assertThat(nodes.alive()).as("nodes that run").isEqualTo(endpoints.size() - (kills ? 1 : 0));
            assertThat(nodes.errors()).isEmpty();
            reporter.publishEntry("last line", ended.lastLine());
        }
    }

    private static List<String> command(Path program, String name, List<String> endpoints) throws IOException {
        String at = String.join(",", endpoints);
        if (name.equals("etcdctl")) {
            return new ArrayList<>(List.of(program.toString(), "--endpoint", at, "."));
        } else if (!name.equals("gateway") || endpoints.size() == 1) {
            return new ArrayList<>(List.of(program.toString(), name, at));
        }
        // One of its cases expects a list of one member, so three servers of etcd fail it, too.
        Path cases = program.resolveSibling(name);
        List<String> command = new ArrayList<>(List.of(cases + "/replay", "--endpoint", endpoints.get(0)));
        try (Stream<Path> files = Files.list(cases)) {
            files.map(Path::toString)
                    .filter(file -> file.endsWith(".txt") && !file.endsWith("/members.txt"))
                    .sorted()
                    .forEach(command::add);
        }
        return command;
    }

    /** Returns the script that runs a case; skips the test if it cannot run here. */
    private Path program(String name) throws IOException, InterruptedException {
        Path program = CaseRun.script(name.equals("etcdctl") ? "etcdctl/replay" : "etcd-clients/run");
        skipUnless(Files.exists(Path.of("/usr/bin/python3")), "no /usr/bin/python3 for the case " + name);
        if (name.equals("gateway")) {
            skipUnless(run(folder, List.of("sh", "-c", "curl --version")).code() == 0, "no curl on the PATH");
        } else if (name.equals("etcdctl")) {
            String version = run(folder, List.of("sh", "-c", "etcdctl version")).printed();
            skipUnless(version.contains("version: 3.4."), "no etcdctl 3.4 on the PATH");
        }
        return program;
    }

    private Ended run(Path in, List<String> command) throws IOException, InterruptedException {
        try (CaseRun run = new CaseRun(new ProcessBuilder(command).directory(in.toFile()), folder)) {
            return run.awaitEnd();
        }
    }
}
