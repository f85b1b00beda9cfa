package io.murmuration.agent.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static org.assertj.core.api.Assertions.as;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import akka.actor.typed.javadsl.Behaviors;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.agent.node.ConsensusOptions;
import io.murmuration.agent.node.NodeOptions;
import io.murmuration.agent.node.NodeProcess;
import io.murmuration.consensus.Candidacy;
import io.murmuration.consensus.Config;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.Election;
import io.murmuration.consensus.ElectionListener;
import io.murmuration.consensus.Kv;
import io.murmuration.consensus.Leadership;
import io.murmuration.consensus.Locks;
import io.murmuration.consensus.SingletonWorker;
import io.murmuration.consensus.WatchHandle;
import io.murmuration.consensus.api.Acquire;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.LockSpace;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.api.WatchSpec;
import io.murmuration.consensus.lock.LockKey;
import io.murmuration.management.internal.node.HostPort;
import io.murmuration.management.internal.node.RunDirectory;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** The commands against a real cluster of one node. */
@Tag("real-time")
@Tag("operation")
class AgreeingNodeTest {

    private static final HostPort ANYWHERE = new HostPort("127.0.0.1", 0);

    @TempDir
    private static Path folder;

    private static NodeProcess node;

    private StringWriter out = new StringWriter();
    private StringWriter err = new StringWriter();

    @BeforeAll
    static void start() throws Exception {
        ConsensusOptions alone = new ConsensusOptions(null, true, 1, ANYWHERE, List.of());
        NodeOptions options = new NodeOptions(
                "alpha", "agreeing", ANYWHERE, null, List.of(), Map.of(), "fast", null, false, null, alone);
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

    private int run(String... arguments) {
        out = new StringWriter();
        err = new StringWriter();
        CommandLine line = Murmuration.commandLine(arguments);
        line.setOut(new PrintWriter(out, true));
        line.setErr(new PrintWriter(err, true));
        List<String> all = new ArrayList<>(List.of(arguments));
        int end = all.contains("--") ? all.indexOf("--") : all.size();
        all.addAll(end, List.of("--http", node.run().http()));
        return line.execute(all.toArray(String[]::new));
    }

    private String output(String... arguments) {
        int exitCode = run(arguments);
        assertThat(exitCode).as(err.toString()).isEqualTo(ExitCode.OK);
        return out.toString().strip();
    }

    @Test
    void aKeyIsReadAtEachRevision() {
        String first = output("kv", "put", "fruit/apple", "red").replace("revision ", "");
        output("kv", "put", "fruit/pear", "green");
        assertThat(output("kv", "put", "fruit/apple", "yellow", "--prev")).endsWith("was red");

        assertThat(output("kv", "get", "fruit/apple")).isEqualTo("yellow");
        assertThat(output("kv", "get", "fruit/apple", "--revision", first)).isEqualTo("red");
        assertThat(output("kv", "get", "--prefix", "fruit/"))
                .isEqualTo(String.join(System.lineSeparator(), "fruit/apple = yellow", "fruit/pear = green"));
        assertThat(output("kv", "get", "fruit/", "--prefix", "--count", "--mode", "stale", "--max-age", "1m"))
                .isEqualTo("2");
        assertThat(output("kv", "children", "fruit").lines()).containsExactly("apple", "pear");
        assertThat(output("kv", "del", "--prefix", "fruit/")).startsWith("2 deleted");
        assertThat(run("kv", "get", "fruit/apple")).isEqualTo(ExitCode.FAILED);
        assertThat(err.toString()).contains("no key 'fruit/apple'");
    }

    @Test
    void countersOfDeletedKeysAreShownAndDeleted() {
        String first = output("kv", "put", "orders/7/", "sent", "--sequential");
        assertThat(run("kv", "del-counters", "orders/")).isEqualTo(ExitCode.FAILED);
        output("kv", "del", "orders/", "--prefix");

        assertThat(output("kv", "status")).contains("counters of sequential keys, ");
        assertThat(output("kv", "del-counters", "orders/")).isEqualTo("1 deleted");
        assertThat(first).startsWith("orders/7/0000000001 ");
        assertThat(output("kv", "put", "orders/7/", "sent", "--sequential")).startsWith("orders/7/0000000001 ");
        assertThat(run("kv", "del-counters", "")).isEqualTo(ExitCode.USAGE);
    }

    @Test
    void errorsAreJsonForPrograms() throws Exception {
        ObjectMapper mapper = new ObjectMapper();
        output("config", "set", "json", "1");

        assertThat(run("kv", "get", "missing", "--json")).isEqualTo(ExitCode.FAILED);
        assertThat(mapper.readTree(out.toString()).path("error").asText()).startsWith("no key 'missing'");

        assertThat(run("config", "set", "json", "2", "--if-version", "7", "--json"))
                .isEqualTo(ExitCode.FAILED);
        JsonNode conflict = mapper.readTree(out.toString());
        assertThat(conflict.path("error").asText()).isNotEmpty();
        assertThat(conflict.path("reason").asText()).isEqualTo("stale_version");
        assertThat(conflict.path("current_version").asLong()).isEqualTo(1);
        assertThat(conflict.path("exit_code").asInt()).isEqualTo(ExitCode.FAILED);
        assertThat(err.toString()).startsWith("murmuration: ");

        assertThat(run("kv", "get", "--json", "--colour")).isEqualTo(ExitCode.USAGE);
        assertThat(mapper.readTree(out.toString()).path("exit_code").asInt()).isEqualTo(ExitCode.USAGE);
        assertThat(run("kv", "get", "missing")).isEqualTo(ExitCode.FAILED);
        assertThat(out.toString()).isEmpty();
    }

    @Test
    void watchesEndAfterOneChangeAndTellTheTime() throws Exception {
        output("config", "set", "once", "1");
        Thread later = new Thread(() -> {
            Config config = node.coordination().orElseThrow().config();
            // Published until the watch, which may begin late, has ended.
            while (!Thread.interrupted()) {
                get(config.publish("once", "2"));
            }
        });
        later.start();

        List<String> lines =
                output("config", "watch", "once", "--once", "--time").lines().toList();
        later.interrupt();
        later.join();

        assertThat(lines).hasSize(2).allMatch(line -> line.matches("\\d\\d:\\d\\d:\\d\\d\\.\\d{3}  .*once = .*"));
    }

    @Test
    void binaryValuesStayUnchangedAndBinaryKeysAreTypedAsShown() {
        byte[] file = {0, (byte) 0xff, 1};
        Kv kv = node.coordination().orElseThrow().kv();
        get(kv.put(Bytes.wrap(file), Bytes.wrap(file)));
        assertThat(output("kv", "get", "--all", "--keys-only").lines()).contains("base64:AP8B");

        PrintStream before = System.out;
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        System.setOut(new PrintStream(bytes, true, StandardCharsets.UTF_8));
        try {
            assertThat(run("kv", "get", "base64:AP8B")).isEqualTo(ExitCode.OK);
        } finally {
            System.setOut(before);
        }
        assertThat(bytes.toByteArray()).isEqualTo(file);
        assertThat(output("kv", "del", "base64:AP8B")).startsWith("1 deleted");

        get(kv.put("text", "two\nlines"));
        assertThat(run("kv", "get", "text")).isEqualTo(ExitCode.OK);
        assertThat(out).hasToString("two\nlines");
    }

    @Test
    void aRangeOfSeveralPagesIsPrintedWhole() {
        String value = "x".repeat(500_000);
        Kv kv = node.coordination().orElseThrow().kv();
        List<String> keys = new ArrayList<>();
        for (int i = 10; i < 26; i++) {
            keys.add("long/" + i);
            get(kv.put("long/" + i, value));
        }

        assertThat(output("kv", "get", "long/", "--prefix").lines().map(line -> line.substring(0, 7)))
                .containsExactlyElementsOf(keys);
        assertThat(output("kv", "get", "long/", "--prefix", "--limit", "12").lines())
                .hasSize(12);
        Collections.reverse(keys);
        assertThat(output("kv", "get", "--all", "--descending", "--json").lines())
                .hasSizeGreaterThan(1);
        assertThat(output("kv", "get", "long/", "--prefix", "--descending")
                        .lines()
                        .map(line -> line.substring(0, 7)))
                .containsExactlyElementsOf(keys);
        output("kv", "del", "long/", "--prefix");
    }

    @Test
    void aLeaseThatHasEndedIsNamed() {
        String id = output("lease", "grant", "10s");
        output("lease", "revoke", id);

        assertThat(run("lease", "revoke", id)).isEqualTo(ExitCode.FAILED);
        assertThat(err.toString()).contains("lease " + id + " does not exist");
        assertThat(run("lease", "show", id)).isEqualTo(ExitCode.FAILED);
        assertThat(err.toString()).contains("lease " + id + " does not exist");
    }

    @Test
    void aBackupIsDescribedAsJson() {
        String saved = output("backup", "save", folder.resolve("json.backup").toString(), "--json");

        assertThat(saved)
                .startsWith("{\"cluster\":\"")
                .contains("\"node\":\"alpha\"", "\"current\":true", "\"groups\":[{\"name\":\"store\"");
    }

    @Test
    void aProgramUnderALockFindsTheNodeOfItsCommand() {
        Path seen = folder.resolve("seen");
        output("lock", "found", "--", "sh", "-c", "printf %s \"$MURMURATION_NODE\" > " + seen);

        assertThat(seen).hasContent(node.run().http());
    }

    @Test
    void aConditionThatDoesNotHoldChangesNothing() {
        output("kv", "put", "once", "1", "--if-absent");

        assertThat(run("kv", "put", "once", "2", "--if-absent")).isEqualTo(ExitCode.FAILED);
        assertThat(err.toString()).contains("not put: once was last changed at revision");
        assertThat(output("kv", "get", "once")).isEqualTo("1");
        assertThat(output("kv", "put", "queue/", "job", "--sequential")).startsWith("queue/0000000001 at revision ");
    }

    @Test
    void aTransactionRunsOneBranch() throws Exception {
        Path file = folder.resolve("txn.txt");
        Files.writeString(file, """
                {"if":   [{"key": "switch", "target": "version", "op": "=", "value": 0}],
                 "then": [{"put": {"key": "switch", "value": "on"}}],
                 "else": [{"get": {"key": "switch"}}]}
                """);

        assertThat(output("kv", "txn", "--file", file.toString())).startsWith("then, revision ");
        assertThat(run("kv", "txn", "--file", file.toString())).isEqualTo(ExitCode.FAILED);
        assertThat(out.toString()).startsWith("else, revision ").contains("switch = on");

        Files.writeString(file, "{\"then\": [{\"put\": {\"key\": \"k\u00f6ln\", \"value\": \"1\"}}]}", UTF_16);
        assertThat(output("kv", "txn", "--file", file.toString())).contains("put k\u00f6ln");
        Files.writeString(file, "{\"then\": [{\"put\": {\"key\": \"k\u00f6ln\", \"value\": \"1\"}}]}", ISO_8859_1);
        assertThat(run("kv", "txn", "--file", file.toString())).isEqualTo(ExitCode.USAGE);
        assertThat(err.toString()).contains("txn.txt: line 1", "Windows-1252");

        Files.writeString(file, "{\"then\": [{\"put\": {\"key\": \"switch\"}}]}");
        assertThat(run("kv", "txn", "--file", file.toString())).isEqualTo(ExitCode.FAILED);
        assertThat(err.toString()).contains("then[0].put.value is missing");
    }

    @Test
    void aWatchFromARevisionPrintsEarlierChanges() {
        String revision = output("kv", "put", "seen/a", "1").replace("revision ", "");

        assertThat(output("kv", "watch", "seen/", "--prefix", "--revision", revision, "--once"))
                .endsWith("put     seen/a = 1");
        assertThat(run("kv", "get", "seen/a", "--revision", "999999")).isEqualTo(ExitCode.FAILED);
        assertThat(err.toString()).contains("999999");
    }

    @Test
    void keysBoundToALeaseAreDeletedWithIt() {
        String lease = output("lease", "grant", "1h");
        output("kv", "put", "bound", "1", "--lease", lease);

        assertThat(output("lease", "keep-alive", lease, "--once")).startsWith("lease " + lease + ": ");
        assertThat(output("lease", "list")).contains(lease);
        assertThat(output("lease", "revoke", lease)).isEqualTo("revoked " + lease);
        assertThat(run("kv", "get", "bound")).isEqualTo(ExitCode.FAILED);
        assertThat(run("lease", "show", lease)).isEqualTo(ExitCode.FAILED);
        assertThat(run("kv", "put", "bound", "2", "--lease", lease)).isEqualTo(ExitCode.FAILED);
    }

    @Test
    void documentsArePublishedTogetherAndRolledBack() {
        assertThat(output("config", "set", "limits", "max=3", "colour", "red").lines())
                .containsExactly("limits version 1", "colour version 1");
        output("config", "set", "limits", "max=5", "--if-version", "1", "--who", "ann");

        assertThat(output("config", "get", "limits")).isEqualTo("max=5");
        assertThat(output("config", "get", "limits", "--at", "1")).isEqualTo("max=3");
        assertThat(run("config", "set", "limits", "max=9", "--if-version", "1")).isEqualTo(ExitCode.FAILED);
        assertThat(err.toString()).contains("'limits' is at version 2, not 1");
        assertThat(output("config", "rollback", "limits", "1")).isEqualTo("limits version 3");
        assertThat(output("config", "history", "limits").lines())
                .hasSize(4)
                .anyMatch(line -> line.contains("ann"))
                .anyMatch(line -> line.endsWith("version 1 again"));
        assertThat(output("config", "get", "--prefix").lines()).contains("colour = red", "limits = max=3");
        assertThat(run("config", "rollback", "limits", "8")).isEqualTo(ExitCode.FAILED);
        assertThat(err.toString()).contains("1 to 3 are");
        output("config", "remove", "limits", "--if-version", "3");
        assertThat(run("config", "get", "limits")).isEqualTo(ExitCode.FAILED);
        assertThat(run("config", "history", "nothing")).isEqualTo(ExitCode.FAILED);
        assertThat(run("config", "get", "nothing", "--json")).isEqualTo(ExitCode.FAILED);
    }

    @Test
    void aCommandRunsWhileTheLockIsHeld() {
        assertThat(run("lock", "jobs", "--json", "--", "sh", "-c", "exit 7")).isEqualTo(7);
        assertThat(out.toString()).contains("{\"name\":\"jobs\",\"token\":");
        assertThat(output("lock", "list")).as("released").doesNotContain("jobs");

        String lease = output("lease", "grant", "1h");
        get(node.coordination()
                .orElseThrow()
                .locks()
                .submit(Acquire.exclusive("jobs", Long.parseUnsignedLong(lease, 16), Bytes.of("test"))
                        .from("a test")));
        assertThat(output("lock", "list")).contains("jobs", "held", "exclusive", "a test");
        assertThat(run("lock", "jobs", "--timeout", "0s", "--", "true")).isEqualTo(ExitCode.FAILED);
        assertThat(err.toString()).contains("lock 'jobs' was not acquired in time");
        assertThat(run("lock", "jobs", "--timeout", "200ms", "--", "true")).isEqualTo(ExitCode.FAILED);
        assertThat(run("lock", "jobs", "--timeout", "1100ms", "--", "true"))
                .as("longer than the least wait for an answer")
                .isEqualTo(ExitCode.FAILED);
        assertThat(output("lock", "waits")).isEmpty();
        output("lease", "revoke", lease);
        assertThat(run("lock", "jobs", "--", "sh", "-c", "test -n \"$MURMURATION_LOCK_TOKEN\""))
                .isEqualTo(ExitCode.OK);
        assertThat(run("lock", "jobs")).isEqualTo(ExitCode.USAGE);
    }

    @Test
    void severalLocksAreAcquiredTogether() {
        String lease = output("lease", "grant", "1h");
        Locks locks = node.coordination().orElseThrow().locks();
        get(locks.submit(Acquire.exclusive("right", Long.parseUnsignedLong(lease, 16), Bytes.of("test"))));
        assertThat(run("lock", "left", "--and", "right", "--timeout", "0s", "--", "true"))
                .isEqualTo(ExitCode.FAILED);
        assertThat(err.toString()).contains("lock 'left' and 'right' was not acquired in time");
        output("lease", "revoke", lease);

        assertThat(run("lock", "right", "--and", "left", "--json", "--", "true"))
                .isEqualTo(ExitCode.OK);

        assertThat(out.toString()).contains("\"names\":[\"right\",\"left\"]");
        assertThat(run("lock", "left", "--and", "right", "--shared", "--", "true"))
                .isEqualTo(ExitCode.USAGE);
    }

    @Test
    void aProgramIsStoppedBeforeItsLockIsTakenBack() {
        String command = "lock seats --permits 1 --limit 1 --hold 1s -- sleep 60";

        assertThat(run(command.split(" "))).isEqualTo(ExitCode.FAILED);

        assertThat(err.toString()).contains("lock 'seats' was lost while the program ran, so the program was stopped");
    }

    @Test
    void theDelayOfALockAppliesOnlyIfItsHolderDied() {
        Coordination coordination = node.coordination().orElseThrow();
        String[] free = {"lock", "tape", "--timeout", "0s", "--delay", "1h", "--", "true"};
        assertThat(run(free)).isEqualTo(ExitCode.OK);
        assertThat(run(free)).as("released normally").isEqualTo(ExitCode.OK);

        WatchSpec holders = WatchSpec.of(KeyRange.prefix(LockKey.queue(LockSpace.LOCKS, "tape")));
        WatchHandle watch = coordination.kv().watch(holders, event -> {
            if (event instanceof WatchEvent.Changed changed
                    && !changed.changes().get(0).isDelete()) {
                coordination.leases().revoke(changed.changes().get(0).entry().session());
            }
        });
        assertThat(run("lock", "tape", "--delay", "1h", "--ttl", "1s", "--", "sh", "-c", "sleep 60; true"))
                .isEqualTo(ExitCode.FAILED);
        watch.close();

        assertThat(run(free)).isEqualTo(ExitCode.FAILED);
    }

    @Test
    void aProgramRunsWhileItLeads() {
        String program = "test \"$MURMURATION_ELECTION\" = cron && test \"$MURMURATION_EPOCH\" -gt 0 && exit 7";

        assertThat(run("elect", "campaign", "cron", "--value", "here", "--json", "--", "sh", "-c", program))
                .isEqualTo(7);
        assertThat(out.toString()).contains("{\"name\":\"cron\",\"epoch\":");
        assertThat(output("elect", "list", "cron").lines()).as("resigned").hasSize(1);
        assertThat(run("elect", "campaign", "cron")).isEqualTo(ExitCode.USAGE);
        assertThat(run("elect", "campaign", "cr#n", "--", "true")).isEqualTo(ExitCode.FAILED);
        assertThat(err.toString()).contains("the name of an election must not contain #");
    }

    @Test
    void onlyTheLeaderOfALeaseCanProclaim() {
        String lease = output("lease", "grant", "1h");
        Acquire candidate =
                Acquire.candidate("shell", 0, Bytes.of("one"), Long.parseUnsignedLong(lease, 16), Bytes.of(lease));
        long epoch = get(node.coordination().orElseThrow().locks().submit(candidate.from("a test")))
                .token();

        assertThat(output("elect", "proclaim", "two", "--election", "shell", "--epoch", "" + epoch, "--lease", lease))
                .startsWith("proclaimed at revision ");
        assertThat(run("elect", "proclaim", "three", "--election", "shell", "--epoch", "1", "--lease", lease))
                .isEqualTo(ExitCode.FAILED);
        assertThat(err.toString())
                .contains("the office of 'shell' is not held by who asks under token 1: a test under token " + epoch);
        assertThat(output("elect", "list", "shell")).endsWith("two");
        assertThat(run("elect", "campaign", "shell", "--timeout", "50ms", "--", "true"))
                .isEqualTo(ExitCode.FAILED);
        assertThat(err.toString()).contains("`murmuration elect list` shows who leads");
        assertThat(run("elect", "proclaim", "four")).isEqualTo(ExitCode.USAGE);
        output("lease", "revoke", lease);
    }

    @Test
    void aProgramIsStoppedWhenItsLeadershipIsLost() {
        Coordination coordination = node.coordination().orElseThrow();
        Election election = coordination.election("lost");
        Election.Observation observation = election.observe(leader -> election.candidates()
                .thenCompose(all -> coordination.leases().revoke(all.get(0).session())));

        assertThat(run("elect", "campaign", "lost", "--ttl", "1s", "--", "sh", "-c", "sleep 60; true"))
                .isEqualTo(ExitCode.FAILED);

        assertThat(err.toString())
                .contains("leadership of 'lost' was lost while the program ran, so the program was stopped");
        observation.close();
    }

    private static <T> T get(CompletionStage<T> stage) {
        return stage.toCompletableFuture().orTimeout(60, TimeUnit.SECONDS).join();
    }

    @Test
    void theGroupIsShownAndCannotLoseItsOnlyReplica() {
        assertThat(output("raft", "status")).contains("alpha leads in term ", "NODE ", "leader");
        assertThat(output("raft", "status", "--json"))
                .contains("\"endpoint\":\"" + node.run().raft() + "\"");
        assertThat(output("raft", "autopilot", "pause", "--why", "a test"))
                .isEqualTo("the autopilot is paused: a test");
        assertThat(output("raft", "autopilot", "resume")).isEqualTo("the autopilot is resumed");
        assertThat(output("raft", "autopilot", "status")).startsWith("autopilot: ");
        assertThat(output("raft", "autopilot", "status", "--json")).contains("\"warnings\":[");
        assertThat(output("kv", "status")).contains("keys,");
        assertThat(run("raft", "remove", "alpha")).isEqualTo(ExitCode.FAILED);
        assertThat(run("raft", "transfer", "omega")).isEqualTo(ExitCode.FAILED);
        assertThat(err.toString()).contains("no replica on node 'omega'", "alpha");
    }

    @Test
    void leadersAndRunningWorkersAreShownAndMoved() throws Exception {
        Coordination coordination = node.coordination().orElseThrow();
        CompletableFuture<Long> epoch = new CompletableFuture<>();
        CompletableFuture<Long> token = new CompletableFuture<>();
        Candidacy candidacy = coordination.election("scheduler").campaign("10.0.0.7:8080", new ElectionListener() {
            @Override
            public void started(Leadership leadership) {
                epoch.complete(leadership.epoch());
            }

            @Override
            public void stopped(String why) {
                // Nothing to stop.
            }
        });
        coordination.singleton(SingletonWorker.of("billing", String.class, run -> {
            token.complete(run);
            return Behaviors.ignore();
        }));
        long leading = epoch.get(60, TimeUnit.SECONDS);
        long running = token.get(60, TimeUnit.SECONDS);

        assertThat(output("elect", "list").lines().skip(1))
                .singleElement(as(STRING))
                .matches("scheduler +leads +" + leading + " +0 +alpha +10.0.0.7:8080");
        assertThat(output("singleton", "list").lines().skip(1))
                .singleElement(as(STRING))
                .matches("billing +runs +" + running + " +alpha");
        assertThat(output("elect", "list", "scheduler", "--json")).contains("\"value\":\"10.0.0.7:8080\"");
        assertThat(output("elect", "resign", "scheduler")).isEqualTo("the leader of 'scheduler' resigns");
        assertThat(output("singleton", "move", "billing")).isEqualTo("worker 'billing' moves to the next node");
        assertThat(run("elect", "resign", "nothing")).isEqualTo(ExitCode.FAILED);
        assertThat(err.toString()).contains("no participant of this node leads 'nothing'");
        assertThat(run("singleton", "move", "nothing")).isEqualTo(ExitCode.FAILED);
        assertThat(err.toString()).contains("worker 'nothing' does not run on this node");
        candidacy.withdraw().toCompletableFuture().get(60, TimeUnit.SECONDS);
        assertThat(output("elect", "list", "scheduler").lines()).hasSize(1);
    }
}
