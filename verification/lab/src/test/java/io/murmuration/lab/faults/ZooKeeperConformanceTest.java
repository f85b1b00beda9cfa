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
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Programs that were made for ZooKeeper, each against a new cluster. The property {@code
 * murmuration.zk.cases} chooses cases, or parts such as {@code curator/Mutex}, and {@code
 * murmuration.zk.clusters} the clusters: both with commas, or {@code all}.
 */
@Tag("process")
@ExtendWith(WholeMachine.class)
@Tag("zookeeper")
class ZooKeeperConformanceTest {

    private static final String CASES = "cli,kazoo,curator,published,dubbo,kafka,hbase";

    /** They run one by one: together they come near the four minutes that the script allows. */
    private static final List<String> PUBLISHED =
            List.of("published/multi", "published/watches", "published/calls", "published/curator");

    /**
     * These are given all addresses, and try again what a lost connection has left open. The others
     * can fail when a server of ZooKeeper is killed, too: {@code cli} and {@code published} use one
     * address, kazoo passes the loss on to the case, and the other parts of {@code curator} expect
     * that a write takes effect once, or end with their first check.
     */
    private static final List<String> SURVIVING = List.of(
            "curator/Latch",
            "curator/Mutex",
            "curator/ReadWrite",
            "curator/Semaphore",
            "curator/Sessions",
            "kafka",
            "hbase");

    private static final String ONE = "one";
    private static final String THREE = "three";

    /** Three nodes whose leader is killed after the first check of the case. */
    private static final String KILLED = "killed";

    /** A case prints this line when it wants the servers restarted. */
    private static final String RESTART = "waiting for a restart";

    /**
     * Races inside cases, which a busy machine can lose with any server: the start of the case's
     * failures, and what the first one says. {@code Sessions} adds its listener when the client is
     * connected, and can still get that event. In Curator's test, the holder releases the lock
     * after ten seconds, just when the waiter is expected to give up. ZooKeeper's client reports a
     * lost connection before it fails its queued calls, so the next command can be among them.
     * {@code CuratorCache} reads a new node before it reports it, and reports a deletion at once.
     * {@code watches} reads without {@code sync} what a client of another node has just written.
     * {@code testKilledSession} ends the client's session while the waiter may be within a call,
     * and that waiter then hangs in the client, with a real ZooKeeper too. A {@code SharedCount}
     * that still gets the event of the first connection reports its seed, 10, as a change.
     */
    private static final Map<String, String> RACES = Map.of(
            "FAILS Sessions: ", "wanted [SUSPENDED], got [CONNECTED, SUSPENDED",
            "FAILS Caches: the tree tells",
                    "got [NODE_CREATED /b, NODE_CHANGED /b, NODE_DELETED /a, NODE_CREATED /b/deep]",
            "FAILS TestInterProcessMutex.testReentrant2Threads: ", "expected: <false> but was: <true>",
            "FAILS TestInterProcessMutex.testKilledSession: ", "expected: <true> but was: <false>",
            "FAILS TestSharedCount.testMultiClients: ", "expected: <[10, ",
            "FAILS watches: ChildrenWatch does", "wanted [[], ['y']], got [['x'], [], ['y']]",
            "FAILS watches: ", "what is there: wanted [b'c'], got [b'b', b'c']",
            "FAILS request-too-large", "-> numChildren = 0\n    +> KeeperErrorCode = ConnectionLoss for /cli-big");

    private static final int MOST_PLAYS = 4;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    static Stream<Arguments> runs() {
        List<String> clusters = chosen("murmuration.zk.clusters", ONE, List.of(ONE, THREE, KILLED));
        String given = System.getProperty("murmuration.zk.cases", "kazoo/basics");
        return Stream.of((given.equals("all") ? CASES : given).split(",", -1))
                .flatMap(name -> clusters.stream()
                        .flatMap(cluster -> parts(name, cluster).map(part -> Arguments.of(part, cluster))));
    }

    private static boolean belongsTo(String part, String name) {
        return part.equals(name) || part.startsWith(name + "/");
    }

    private static Stream<String> parts(String name, String cluster) {
        if (cluster.equals(KILLED)) {
            return SURVIVING.stream().filter(part -> belongsTo(part, name));
        }
        return name.equals("published") ? PUBLISHED.stream() : Stream.of(name);
    }

    @ParameterizedTest(name = "{0} on {1}")
    @MethodSource("runs")
    void aProgramForZooKeeperRunsUnchanged(String name, String cluster, TestReporter reporter) throws Exception {
        Ended ended = play(name, cluster, folder);
        for (int play = 2; play <= MOST_PLAYS && hasOnlyLostARace(ended.printed()); play++) {
            System.out.println(name + " has lost a race of its own, and is played again");
            ended = play(name, cluster, Files.createDirectory(folder.resolve("play-" + play)));
        }

        assertThat(ended.code())
                .as("logs of the nodes in %s\n%s", folder, ended.printed())
                .isZero();
        reporter.publishEntry("last line", ended.lastLine());
    }

    @Test
    void aCaseIsPlayedAgainOnlyIfARaceExplainsAllItsFailures() {
        String race = "ok a\nFAILS Sessions: noticed: wanted [SUSPENDED], got [CONNECTED, SUSPENDED, LOST]\n";

        assertThat(hasOnlyLostARace(race + "FAILS Sessions: ends in time")).isTrue();
        assertThat(hasOnlyLostARace(race + "FAILS Mutex: one holder")).isFalse();
        assertThat(hasOnlyLostARace("FAILS Sessions: with its session")).isFalse();
        assertThat(hasOnlyLostARace("ok a")).isFalse();

        String children = "ok a\nFAILS watches: ChildrenWatch does, too: wanted [[], ['y']], got ";
        assertThat(hasOnlyLostARace(children + "[['x'], [], ['y']]\nok b")).isTrue();
        assertThat(hasOnlyLostARace(children + "[['x'], ['y']]\nok b")).isFalse();

        String differs = "FAILS request-too-large\n    -> numChildren = 0\n    +> ";
        assertThat(hasOnlyLostARace(differs + "KeeperErrorCode = ConnectionLoss for /cli-big\nok b"))
                .isTrue();
        assertThat(hasOnlyLostARace(differs + "Node does not exist: /cli-big\nok b"))
                .isFalse();
    }

    private static boolean hasOnlyLostARace(String printed) {
        // A failure goes on in indented lines.
        List<String> failures = Stream.of(printed.split("\n(?! )", -1))
                .filter(part -> part.startsWith("FAILS"))
                .toList();
        return !failures.isEmpty()
                && RACES.entrySet().stream()
                        .anyMatch(race -> failures.get(0).contains(race.getValue())
                                && failures.stream().allMatch(line -> line.startsWith(race.getKey())));
    }

    private static Ended play(String name, String cluster, Path folder) throws Exception {
        Path script = CaseRun.script("zookeeper-clients/run");
        try (ZooKeeperNodes nodes = new ZooKeeperNodes(cluster.equals(ONE) ? 1 : 3, folder)) {
            nodes.start();

            Ended ended = run(script, name, cluster, nodes, folder);

            skipUnless(!ended.lastLine().contains(": missing package: "), ended.lastLine());
            if (ended.code() == 0) {
                assertThat(nodes.alive())
                        .as("nodes that run")
                        .isEqualTo(nodes.endpoints().size() - (cluster.equals(KILLED) ? 1 : 0));
                assertThat(nodes.errors()).isEmpty();
            }
            return ended;
        }
    }

    private static Ended run(Path script, String name, String cluster, ZooKeeperNodes nodes, Path folder)
            throws IOException, InterruptedException {
        int leader = nodes.leader();
        // Some clients use the first address only. It is that of a follower, which is not killed.
        List<String> endpoints = new ArrayList<>(nodes.endpoints());
        Collections.swap(endpoints, leader, endpoints.size() - 1);
        Path restarted = folder.resolve("restarted");
        ProcessBuilder builder = new ProcessBuilder(script.toString(), name, String.join(",", endpoints));
        builder.environment().put("RESTARTED", restarted.toString());
        builder.environment().put("RESTART", "echo " + RESTART + "; until [ -e \"$RESTARTED\" ]; do sleep 0.1; done");
        try (CaseRun run = new CaseRun(builder, folder)) {
            if (cluster.equals(KILLED) && run.awaitLine("ok ")) {
                nodes.process(leader).kill();
            } else if (run.awaitLine(RESTART)) {
                restart(nodes);
                Files.createFile(restarted);
            }
            return run.awaitEnd();
        }
    }

    private static void restart(ZooKeeperNodes nodes) throws IOException, InterruptedException {
        for (int node = 0; node < nodes.endpoints().size(); node++) {
            nodes.process(node).kill();
        }
        nodes.start();
    }
}
