package io.murmuration.lab.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.agent.demo.FreePorts;
import io.murmuration.management.internal.node.RunFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Ten processes without clients for half an hour: three voters and seven learners. Again and again
 * gossip is lost while some are killed and others paused, and afterwards all views must agree. One
 * node lives through all of it, and must not use more in the last quarter than in the second. The
 * properties {@code murmuration.soak.minutes} and {@code murmuration.soak.seed} set the duration
 * and the seed.
 */
@Tag("process")
@Tag("long")
@ExtendWith(WholeMachine.class)
class MembershipSoakTest {

    private static final Duration TIME = Duration.ofMinutes(Long.getLong("murmuration.soak.minutes", 30));
    private static final long SEED = Long.getLong("murmuration.soak.seed", 1);
    private static final int NODES = 10;
    private static final int VOTERS = 3;
    private static final int MAX_VICTIMS = 3;
    private static final List<Integer> LOSS_PERCENT = List.of(0, 5, 10, 20, 40);

    /** Generous: other programs may run on the machine. */
    private static final long START_MILLIS = 300_000;

    /** A disagreement lasts if it is there for so long after all nodes run again. */
    private static final long AGREEMENT_MILLIS = 60_000;

    private static final double GROWTH = 1.1;

    private final Random random = new Random(SEED);
    private final List<StoreProcess> nodes = new ArrayList<>();
    private final List<DatagramRelay> relays = new ArrayList<>();
    private final MemberViews views = new MemberViews();
    private FaultTimeline timeline;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    @Test
    void viewsAgreeAfterEachFaultAndANodeDoesNotGrow(TestReporter reporter) throws Exception {
        timeline = new FaultTimeline(
                moment -> reporter.publishEntry(moment.who(), moment.atMillis() / 1_000 + " s: " + moment.what()));
        describeNodes();
        start(nodes);
        awaitAgreement();
        StoreProcess watched = nodes.get(0);
        Footprint footprint =
                new Footprint(watched.run().orElseThrow().pid(), watched.log().resolveSibling("data"));
        long begin = timeline.nowMillis();
        long slowest = 0;
        while (timeline.nowMillis() - begin < TIME.toMillis()) {
            trouble();
            slowest = Math.max(slowest, awaitAgreement());
            timeline.pass(random.nextLong(1_000, 4_000));
            Footprint.Sample sample = footprint.measure(Duration.ofMillis(timeline.nowMillis() - begin));
            timeline.tell(watched.name(), "uses " + sample.amounts());
        }
        awaitAgreement();

        Map<String, Long> before = footprint.medians(TIME.dividedBy(4), TIME.dividedBy(2));
        Map<String, Long> after = footprint.medians(TIME.multipliedBy(3).dividedBy(4), TIME.multipliedBy(2));
        long lost = relays.stream().mapToLong(DatagramRelay::lost).sum();
        timeline.tell("all", "agreed within " + slowest + " ms each time; " + lost + " packets were lost");
        timeline.tell(watched.name(), "used " + before + " in the second quarter, and " + after + " in the last");
        assertThat(lost).as("lost packets").isPositive();
        SoftAssertions.assertSoftly(softly -> List.of("heap", "threads", "files")
                .forEach(name -> softly.assertThat(after.get(name))
                        .as("%s; seed %d, logs in %s", name, SEED, folder)
                        .isLessThanOrEqualTo(Math.round(GROWTH * before.get(name)))));
    }

    /**
     * Every other node gossips through a relay. The rest advertise the addresses that they have
     * bound, as the evidence of a crash requires.
     */
    private void describeNodes() throws IOException {
        List<Integer> ports = FreePorts.find(3 * NODES, new Random());
        Path settings = Files.writeString(folder.resolve("node.conf"), "murmuration.record.size = 1 MiB\n");
        for (int node = 0; node < NODES; node++) {
            List<String> arguments = new ArrayList<>(List.of("--config", settings.toString()));
            int bound = ports.get(node);
            if (node % 2 == 0) {
                bound = ports.get(NODES + node);
                relays.add(new DatagramRelay(ports.get(node), bound));
                arguments.addAll(List.of("--advertise", address(ports.get(node))));
            }
            arguments.addAll(List.of("--bind", address(bound), "--http", address(0)));
            arguments.addAll(List.of("--raft", address(ports.get(2 * NODES + node))));
            for (int voter = 0; voter < VOTERS; voter++) {
                arguments.addAll(List.of("--seed", address(ports.get(voter)), "--initial-member", name(voter)));
            }
            nodes.add(new StoreProcess(name(node), Files.createDirectory(folder.resolve(name(node))), arguments));
        }
    }

    private static String name(int node) {
        return "n" + (node + 1);
    }

    private static String address(int port) {
        return "127.0.0.1:" + port;
    }

    /** Faults are shorter and longer than it takes to declare a silent member dead. */
    private void trouble() throws IOException, InterruptedException {
        int loss = LOSS_PERCENT.get(random.nextInt(LOSS_PERCENT.size()));
        timeline.tell("relays", "lose " + loss + " %");
        relays.forEach(relay -> relay.lose(loss));
        List<StoreProcess> victims = new ArrayList<>(nodes.subList(1, NODES));
        Collections.shuffle(victims, random);
        List<StoreProcess> killed = new ArrayList<>();
        List<StoreProcess> paused = new ArrayList<>();
        for (StoreProcess victim : victims.subList(0, 1 + random.nextInt(MAX_VICTIMS))) {
            timeline.pass(random.nextLong(2_000));
            if (random.nextBoolean()) {
                timeline.tell(victim.name(), "is killed");
                victim.process().kill();
                killed.add(victim);
            } else {
                timeline.tell(victim.name(), "is paused");
                victim.process().pause();
                paused.add(victim);
            }
        }
        timeline.pass(random.nextLong(200, 12_000));
        for (StoreProcess victim : paused) {
            victim.process().resume();
        }
        start(killed);
        timeline.pass(random.nextLong(3_000));
        relays.forEach(relay -> relay.lose(0));
    }

    private void start(List<StoreProcess> some) throws IOException, InterruptedException {
        for (StoreProcess node : some) {
            views.stopping(node.name());
            node.process().start();
        }
        for (StoreProcess node : some) {
            timeline.await(
                    START_MILLIS, () -> run(node).isPresent() || !node.process().isAlive());
            assertThat(run(node))
                    .as("%s runs; seed %d, logs in %s: %s", node.name(), SEED, folder, node.lastLine())
                    .isPresent();
            views.follow(run(node).orElseThrow());
        }
    }

    private static Optional<RunFile> run(StoreProcess node) {
        try {
            return node.run();
        } catch (IOException beingWritten) {
            return Optional.empty();
        }
    }

    /**
     * Waits until each node sees the present process of each node as alive; returns how long that
     * took.
     */
    private long awaitAgreement() throws InterruptedException {
        List<String> names = nodes.stream().map(StoreProcess::name).toList();
        long begin = timeline.nowMillis();
        assertThat(timeline.await(
                        AGREEMENT_MILLIS, () -> views.missing(names, names).isEmpty()))
                .as("all views agree; seed %d, logs in %s: %s", SEED, folder, views.missing(names, names))
                .isTrue();
        return timeline.nowMillis() - begin;
    }

    @AfterEach
    void endAll() throws InterruptedException {
        nodes.forEach(node -> node.process().destroy());
        for (StoreProcess node : nodes) {
            node.process().kill();
        }
        relays.forEach(DatagramRelay::close);
    }
}
