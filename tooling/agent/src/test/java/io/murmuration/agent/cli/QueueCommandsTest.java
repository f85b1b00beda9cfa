package io.murmuration.agent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.agent.node.ConsensusOptions;
import io.murmuration.agent.node.NodeOptions;
import io.murmuration.agent.node.NodeProcess;
import io.murmuration.consensus.Barrier;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.Delivery;
import io.murmuration.consensus.DoubleBarrier;
import io.murmuration.consensus.DurableTopic;
import io.murmuration.consensus.Job;
import io.murmuration.consensus.JobTask;
import io.murmuration.consensus.Latch;
import io.murmuration.consensus.Queue;
import io.murmuration.consensus.QueueConsumer;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.QueueItem;
import io.murmuration.consensus.api.RateLimit;
import io.murmuration.management.internal.node.HostPort;
import io.murmuration.management.internal.node.RunDirectory;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/**
 * The commands of queues, barriers, latches, numbers and jobs against a real cluster of one node.
 */
@Tag("real-time")
@Tag("operation")
class QueueCommandsTest {

    private static final HostPort ANYWHERE = new HostPort("127.0.0.1", 0);
    private static final Duration LONG = Duration.ofSeconds(60);

    @TempDir
    private static Path folder;

    private static NodeProcess node;
    private static Coordination coordination;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @BeforeAll
    static void start() throws Exception {
        ConsensusOptions alone = new ConsensusOptions(null, true, 1, ANYWHERE, List.of());
        NodeOptions options = new NodeOptions(
                "alpha", "queues", ANYWHERE, null, List.of(), Map.of(), "fast", null, false, null, alone);
        node = NodeProcess.start(options, new NodeProcess.Http(ANYWHERE, false), new RunDirectory(folder));
        coordination = node.coordination().orElseThrow();
        get(coordination.kv().within(LONG).put("ready", "yes"));
    }

    @AfterAll
    static void stop() {
        node.leave();
        node.awaitEnd();
    }

    private static <T> T get(CompletionStage<T> stage) {
        return stage.toCompletableFuture().orTimeout(60, TimeUnit.SECONDS).join();
    }

    private int run(String... arguments) {
        out.getBuffer().setLength(0);
        err.getBuffer().setLength(0);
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
    void countersValuesAndIdsAreChangedOnlyAsExpected() {
        assertThat(output("counter", "add", "stock")).isEqualTo("1");
        assertThat(output("counter", "add", "stock", "-5")).isEqualTo("-4");
        assertThat(output("counter", "add", "stock", "0")).isEqualTo("-4");
        assertThat(run("counter", "set", "stock", "9", "--if", "0")).isEqualTo(ExitCode.FAILED);
        output("counter", "set", "stock", "0", "--if", "-4");
        assertThat(output("counter", "get", "stock", "--json")).isEqualTo("{\"name\":\"stock\",\"value\":0}");

        assertThat(run("value", "get", "phase")).isEqualTo(ExitCode.FAILED);
        output("value", "set", "phase", "a & b", "--if-absent");
        assertThat(run("value", "set", "phase", "c", "--if", "a")).isEqualTo(ExitCode.FAILED);
        output("value", "set", "phase", "c", "--if", "a & b");
        assertThat(output("value", "get", "phase")).isEqualTo("c");
        output("value", "delete", "phase");
        assertThat(get(coordination.atomicValue("phase").get())).isEmpty();

        assertThat(output("id", "skip-to", "orders", "10")).isEqualTo("10");
        assertThat(output("id", "next", "orders")).isEqualTo("11");
        assertThat(output("id", "next", "orders", "--block", "5")).isEqualTo("12 16");
        assertThat(run("id", "next", "orders", "--block", "0")).isEqualTo(ExitCode.USAGE);
    }

    @Test
    void aRateLimitFailsWhenItIsReached() {
        output("limit", "mails", "--rate", "2", "--per", "10h", "--permits", "2");

        assertThat(run("limit", "mails", "--rate", "2", "--per", "10h")).isEqualTo(ExitCode.FAILED);
        assertThat(err.toString()).contains("rate limit 'mails' is reached: try again in 1");
        assertThat(run("limit", "mails", "--rate", "2", "--permits", "3")).isEqualTo(ExitCode.USAGE);
    }

    @Test
    void aCommandWorksOnTheNextItemAndAcknowledgesIt() {
        String first = output("queue", "put", "mail", "low", "lower")
                .lines()
                .findFirst()
                .orElseThrow();
        String number =
                output("queue", "put", "mail", "high", "--priority", "7").replace("item ", "");
        assertThat(output("queue", "list").lines()).anyMatch(line -> line.matches("mail +3 +0 +0 +0 +0"));

        Path seen = folder.resolve("seen");
        String program = "cat > " + seen + "; echo \" $MURMURATION_ITEM $MURMURATION_ITEM_DELIVERIES\" >> " + seen
                + "; test \"$MURMURATION_ITEM_TOKEN\" -gt 0";
        output("queue", "take", "mail", "--wait", "30s", "--", "sh", "-c", program);
        assertThat(seen).hasContent("high " + number + " 1");
        assertThat(err.toString()).contains("item " + number + " of queue 'mail' taken, delivery 1");

        assertThat(output("queue", "take", "mail", "--json", "--", "true"))
                .startsWith("{\"name\":\"mail\",\"number\":" + first.replace("item ", "") + ",\"priority\":0");
        output("queue", "take", "mail", "--wait", "30s", "--", "true");
        assertThat(output("queue", "list")).doesNotContain("mail");
        assertThat(run("queue", "take", "mail", "--wait", "0s", "--", "true")).isEqualTo(ExitCode.FAILED);
        assertThat(err.toString()).contains("queue 'mail' had no item that was ready in time");
    }

    @Test
    void aNodeThatOnlyGossipsIsNotAskedForAnItemAgain() throws Exception {
        NodeOptions options = new NodeOptions(
                "beta",
                "gossip",
                ANYWHERE,
                null,
                List.of(),
                Map.of(),
                "fast",
                null,
                false,
                null,
                ConsensusOptions.NONE);
        NodeProcess plain = NodeProcess.start(options, new NodeProcess.Http(ANYWHERE, false), new RunDirectory(folder));
        try {
            String[] take = {
                "queue", "take", "mail", "--wait", "11s", "--http", plain.run().http(), "--", "cat"
            };

            int exitCode = Murmuration.commandLine(take)
                    .setErr(new PrintWriter(err, true))
                    .execute(take);

            assertThat(exitCode).isEqualTo(ExitCode.UNDETERMINED);
            assertThat(err.toString()).contains("takes no part in consensus").doesNotContain("trying again");
        } finally {
            plain.leave();
            plain.awaitEnd();
        }
    }

    @Test
    void aCommandThatCannotBeStartedCostsNothing() {
        output("queue", "put", "typos", "job");

        assertThat(run("queue", "take", "typos", "--", "./nosuch")).isEqualTo(ExitCode.USAGE);
        assertThat(err.toString()).isEqualTo("murmuration: cannot run ./nosuch: there is no such file\n");
        assertThat(run("barrier", "typos", "--parties", "1", "--", "./nosuch")).isEqualTo(ExitCode.USAGE);
        assertThat(run("lock", "typos", "--", "./nosuch")).isEqualTo(ExitCode.FAILED);
        assertThat(err.toString()).doesNotContain("held");
        assertThat(run("elect", "campaign", "typos", "--", "./nosuch")).isEqualTo(ExitCode.FAILED);
        assertThat(err.toString()).doesNotContain("leading");

        output("queue", "take", "typos", "--", "true");
        assertThat(err.toString()).contains("taken, delivery 1");
    }

    @Test
    void anItemWhoseCommandFailsIsDeliveredAgain() {
        output("queue", "put", "failing", "job");

        assertThat(run("queue", "take", "failing", "--retry-after", "0s", "--", "sh", "-c", "exit 7"))
                .isEqualTo(7);

        assertThat(run(
                        "queue",
                        "take",
                        "failing",
                        "--wait",
                        "30s",
                        "--",
                        "sh",
                        "-c",
                        "exit $MURMURATION_ITEM_DELIVERIES"))
                .isEqualTo(2);
    }

    @Test
    void aCommandIsStoppedWhenItsItemIsLost() throws InterruptedException {
        output("queue", "put", "lost", "job");
        Path started = folder.resolve("started");
        // The item belongs to the consumer's session. Whoever revokes that takes the item away.
        Thread thief = new Thread(() -> {
            while (!started.toFile().exists()) {
                Thread.onSpinWait();
            }
            coordination
                    .leases()
                    .list()
                    .thenAccept(all -> all.stream()
                            .filter(session -> !session.lease())
                            .forEach(session -> coordination.leases().revoke(session.session())));
        });
        thief.start();

        assertThat(run(
                        "queue",
                        "take",
                        "lost",
                        "--ttl",
                        "1s",
                        "--",
                        "sh",
                        "-c",
                        "touch " + started + "; sleep 60; true"))
                .isEqualTo(ExitCode.FAILED);

        assertThat(err.toString()).contains("of queue 'lost' was lost while the program ran");
        thief.join();
    }

    @Test
    void deadItemsArePrintedRetriedAndDeleted() throws InterruptedException {
        Queue queue = coordination.queue("broken").withDeliveries(1);
        String first = output("queue", "put", "broken", "one", "two\nlines", "three")
                .lines()
                .findFirst()
                .orElseThrow()
                .replace("item ", "");
        for (int i = 0; i < 3; i++) {
            Delivery item = queue.poll(LONG).orElseThrow();
            get(item.retryAfter(Duration.ZERO));
        }

        assertThat(output("queue", "dead", "broken").lines().skip(1))
                .hasSize(3)
                .anyMatch(line -> line.matches(" *" + first + " +1 +one"))
                .anyMatch(line -> line.endsWith(" two\\nlines"));
        assertThat(output("queue", "dead", "broken", "--limit", "1").lines()).hasSize(2);
        assertThat(output("queue", "dead", "broken", "--delete", "--item", first))
                .isEqualTo("1 deleted");
        assertThat(run("queue", "dead", "broken", "--retry", "--item", first)).isEqualTo(ExitCode.FAILED);
        assertThat(err.toString()).contains("queue 'broken' has no dead item " + first);
        assertThat(output("queue", "dead", "broken", "--retry")).isEqualTo("2 ready again");
        assertThat(get(queue.counts()).ready()).isEqualTo(2);
        assertThat(output("queue", "dead", "broken", "--delete", "--json")).isEqualTo("{\"deleted\":0}");
        get(queue.deleteReady());
    }

    @Test
    void moreDeadItemsThanAreShownAreMentioned() {
        Queue queue = coordination.queue("bad").withDeliveries(1);
        get(queue.put(Collections.nCopies(101, QueueItem.of("x")).toArray(new QueueItem[0])));
        QueueConsumer consumer = queue.consume(item -> item.retryAfter(Duration.ZERO));
        Awaitility.await().atMost(LONG).until(() -> get(queue.counts()).dead() == 101);
        get(consumer.stop());

        assertThat(output("queue", "dead", "bad").lines()).hasSize(1 + 100);
        assertThat(err.toString()).contains("100 of 101 dead items are shown: --limit 101 shows all");
        assertThat(output("queue", "dead", "bad", "--limit", "101").lines()).hasSize(1 + 101);
        assertThat(err.toString()).isEmpty();
        assertThat(output("queue", "dead", "bad", "--delete")).isEqualTo("101 deleted");
    }

    @Test
    void theStandardInputIsOneItemWithAllItsBytes() throws InterruptedException {
        byte[] file = {0, (byte) 0xff, 10};
        InputStream before = System.in;
        System.setIn(new ByteArrayInputStream(file));
        try {
            output("queue", "put", "files", "--delay", "100ms");
        } finally {
            System.setIn(before);
        }

        Delivery item = coordination.queue("files").poll(LONG).orElseThrow();

        assertThat(item.content()).isEqualTo(Bytes.wrap(file));
        get(item.acknowledge());
    }

    @Test
    void aBarrierIsWaitedForByCommandsAndNodes() {
        Barrier barrier = coordination.barrier("start", 2);
        CompletionStage<Void> other = barrier.arrive(LONG);

        assertThat(output("barrier", "start", "--parties", "2")).isEqualTo("barrier 'start' is complete: 2 parties");

        get(other);
        assertThat(output("barrier", "alone", "--parties", "1", "--json"))
                .isEqualTo("{\"name\":\"alone\",\"parties\":1}");
        assertThat(run("barrier", "start", "--parties", "2", "--timeout", "100ms"))
                .isEqualTo(ExitCode.FAILED);
        assertThat(err.toString()).contains("barrier 'start' was not complete within 100 ms");
    }

    @Test
    void aCommandRunsInsideADoubleBarrier() throws InterruptedException {
        DoubleBarrier barrier = coordination.doubleBarrier("phase", 2);
        Path log = folder.resolve("phase");
        CompletionStage<Void> other = barrier.enterAsync(LONG).thenCompose(party -> party.leaveAsync(LONG));

        String[] command = {"barrier", "phase", "--parties", "2", "--json", "--", "sh", "-c", "echo here > " + log};
        assertThat(output(command)).isEqualTo("{\"name\":\"phase\",\"parties\":2}");

        get(other);
        assertThat(log).hasContent("here");
        assertThat(run("barrier", "alone", "--parties", "1", "--", "sh", "-c", "exit 7"))
                .isEqualTo(7);
        assertThat(run("barrier", "phase", "--parties", "2", "--timeout", "100ms", "--", "touch", log + "2"))
                .isEqualTo(ExitCode.FAILED);
        assertThat(err.toString()).contains("barrier 'phase' was not complete within 100 ms");
        assertThat(folder.resolve("phase2")).doesNotExist();
    }

    @Test
    void aCommandWaitsForTheOthersToLeave() {
        DoubleBarrier barrier = coordination.doubleBarrier("end", 2);
        CompletionStage<DoubleBarrier.Inside> other = barrier.enterAsync(LONG);

        assertThat(run("barrier", "end", "--parties", "2", "--end-timeout", "100ms", "--", "true"))
                .isEqualTo(ExitCode.FAILED);

        assertThat(err.toString()).contains("not all parties have left barrier 'end' within 100 ms");
        get(get(other).leaveAsync(LONG));
    }

    @Test
    void aDoubleBarrierBreaksWhenTheClientOfAPartyIsGone() {
        CompletionStage<DoubleBarrier.Inside> other =
                coordination.doubleBarrier("gone", 2).enterAsync(LONG);
        NodeClient client = new NodeClient(URI.create(node.run().http()));

        assertThat(client.followUntil("POST", "/barriers/enter?name=gone&parties=2", (type, data) -> true))
                .isTrue();

        assertThat(get(other).leaveAsync(LONG))
                .failsWithin(LONG)
                .withThrowableThat()
                .withMessageContaining("barrier 'gone' is broken: the session of alpha has ended");
    }

    @Test
    void aLatchIsCountedDownAndOpens() {
        String[] down = {"latch", "down", "ready", "--count", "3"};
        assertThat(output(down)).isEqualTo("2");
        assertThat(output("latch", "left", "ready", "--count", "3")).isEqualTo("2");
        assertThat(run("latch", "wait", "ready", "--timeout", "3s")).isEqualTo(ExitCode.FAILED);
        assertThat(err.toString()).contains("latch 'ready' is not open after 3000 ms");
        assertThat(output("latch", "down", "ready", "--count", "3", "--by", "2"))
                .isEqualTo("0");

        assertThat(output("latch", "wait", "ready")).isEqualTo("latch 'ready' is open");

        output("latch", "reset", "ready");
        assertThat(output("latch", "left", "ready", "--count", "3", "--json"))
                .isEqualTo("{\"name\":\"ready\",\"left\":3}");
    }

    @Test
    void aBrokenLatchFailsAtOnce() {
        Latch latch = coordination.latch("promised", 1);
        get(latch.promise());
        get(coordination.leases().list()).stream()
                .filter(session -> !session.lease())
                .forEach(session -> get(coordination.leases().revoke(session.session())));

        assertThat(run("latch", "wait", "promised")).isEqualTo(ExitCode.FAILED);
        assertThat(err.toString()).contains("latch 'promised' is broken: the session of alpha has ended");
    }

    @Test
    void aJobIsListedBeforeItsFirstRun() throws InterruptedException {
        Job yearly = Job.cron("yearly", "0 0 1 1 *", ZoneOffset.UTC);
        try (Coordination.Leading job = coordination.schedule(yearly, run -> {})) {
            assertThat(job).isNotNull();
            Awaitility.await()
                    .atMost(LONG)
                    .until(() -> output("job", "list").lines().anyMatch(line -> line.startsWith("yearly")));
        }

        assertThat(out.toString().lines())
                .anyMatch(line -> line.matches("JOB +FINISHED +RUNNING +NEXT +NODE +FAILURES"))
                .anyMatch(line -> line.matches("yearly +20\\d\\d-01-01T00:00:00Z +alpha"));
        assertThat(output("job", "list")).doesNotContain("yearly");
    }

    @Test
    void jobsAreListedWithTheirNodes() throws InterruptedException {
        CountDownLatch runs = new CountDownLatch(2);
        try (Coordination.Leading job = coordination.every("report", Duration.ofMillis(100), run -> runs.countDown())) {
            assertThat(runs.await(60, TimeUnit.SECONDS)).isTrue();
            assertThat(job).isNotNull();
        }

        assertThat(output("job", "list").lines().filter(line -> line.startsWith("report")))
                .singleElement()
                .asString()
                // A run may have begun when the job was closed.
                .matches("report +20\\S+Z +(20\\S+Z +(\\(cut off\\) +)?)?alpha");
    }

    @Test
    void aJobThatFailsIsListedWithItsLastError() {
        JobTask full = run -> {
            throw new IOException("disk full");
        };
        try (Coordination.Leading job = coordination.every("backup", Duration.ofMillis(100), full)) {
            assertThat(job).isNotNull();
            Awaitility.await()
                    .atMost(LONG)
                    .until(() -> output("job", "list").matches("(?s).*failed \\d+ times, last: disk full.*"));
        }
    }

    @Test
    void aStuckSubscriberIsListedAndItsMessageSkipped() {
        DurableTopic orders = coordination.topic("orders");
        get(orders.publish("poison"));
        orders.subscribe("billing", DurableTopic.Start.oldest(), message -> {
            throw new IOException("no such\narticle");
        });
        Awaitility.await().atMost(LONG).until(() -> output("topic", "list").contains("no such\\narticle"));

        assertThat(output("topic", "skip", "orders", "billing")).isEqualTo("message 1 is skipped");

        assertThat(output("topic", "list", "orders").lines())
                .anyMatch(line -> line.matches("orders +1 +1 +billing +1 +0"));
        assertThat(run("topic", "skip", "orders", "billing")).isEqualTo(ExitCode.FAILED);
    }

    @Test
    void whatANodeCountsAndCachesIsListed() throws InterruptedException {
        output("counter", "add", "listed", "5");
        coordination.rateLimiter("listed", RateLimit.of(1, Duration.ofHours(1))).tryAcquire();

        assertThat(output("counter", "list", "listed")).matches("NAME +VALUE\\Rlisted +5");
        assertThat(output("limits").lines()).anyMatch(line -> line.matches("listed +1 +0"));
        assertThat(output("caches")).startsWith("NAME");
        assertThat(output("topic", "stats")).startsWith("SENT");
        output("shared");
        assertThat(err.toString()).contains("takes no part in shared state");
    }
}
