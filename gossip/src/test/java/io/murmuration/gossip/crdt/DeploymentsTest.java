package io.murmuration.gossip.crdt;

import static io.murmuration.gossip.channel.VirtualNetwork.MILLI;
import static io.murmuration.gossip.channel.VirtualNetwork.SECOND;
import static io.murmuration.gossip.crdt.Replicas.COUNTER;
import static io.murmuration.gossip.crdt.Replicas.MAP;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.gossip.channel.VirtualNetwork;
import io.murmuration.gossip.channel.VirtualNetwork.Host;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Members that start, leave and crash, alone and together. */
class DeploymentsTest {

    private static final int SEEDS = Integer.getInteger("murmuration.seeds", 100);

    private Replicas replicas = new Replicas(1, Replication.Limits.STANDARD);
    private VirtualNetwork<Replication> network = replicas.network;

    private Host<Replication> ready(String name) {
        Host<Replication> host = replicas.start(name);
        replicas.awaitCopy(host);
        return host;
    }

    private void countEach(Host<Replication> host, int counters) {
        for (int i = 0; i < counters; i++) {
            host.channel.add(new Name(Name.Type.COUNTER, "c" + i), 1, network.now());
        }
    }

    private static List<Long> counts(Host<Replication> host, int counters) {
        return IntStream.range(0, counters)
                .mapToObj(i -> host.channel.count(new Name(Name.Type.COUNTER, "c" + i)))
                .distinct()
                .toList();
    }

    /**
     * Each history checks that ready members have all, and that no write is lost or counts twice.
     */
    @Test
    void deploymentsWithShortOutagesLoseNothing() {
        for (int seed = 0; seed < SEEDS; seed++) {
            try {
                deploy(seed);
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + seed, e);
            }
        }
    }

    private void deploy(int seed) {
        replicas = new Replicas(seed, Replication.Limits.STANDARD);
        network = replicas.network;
        SplittableRandom random = network.random;
        network.duplication = random.nextDouble(0.1);
        long longest = (1 + random.nextInt(20)) * MILLI;
        network.delay = (from, to) -> random.nextLong(longest);
        List<Host<Replication>> old = List.of(ready("first"));
        replicas.put(old.get(0), MAP, "first", "x".repeat(5_000));
        int writes = 0;
        for (int round = 0; round < 4; round++) {
            List<Host<Replication>> fresh = startTogether(round, old.get(random.nextInt(old.size())));
            for (Host<Replication> host : old) {
                replicas.put(host, MAP, "k" + writes++, "x".repeat(random.nextBoolean() ? 1 : 2_000));
                replicas.add(host, 1);
            }
            assertThat(replicas.leave(old)).isTrue();
            old = fresh;
        }
        replicas.heal();
        for (Host<Replication> host : old) {
            assertThat(host.channel.size(MAP)).isEqualTo(1 + writes);
            assertThat(host.channel.count(COUNTER)).isEqualTo(writes);
            assertThat(host.channel.stats().entries()).isLessThanOrEqualTo(1 + writes + old.size() + 1);
        }
        assertThat(replicas.warnings + replicas.lastHolders).isZero();
    }

    /** Meanwhile one old member cannot be reached, for less time than a verdict takes. */
    private List<Host<Replication>> startTogether(int round, Host<Replication> unreachable) {
        List<Host<Replication>> fresh = new ArrayList<>();
        for (int i = network.random.nextInt(1, 4); i > 0; i--) {
            Host<Replication> host = replicas.start("pod-" + round + "-" + i);
            replicas.put(host, Replicas.SET, "own", "s".repeat(1_500));
            fresh.add(host);
        }
        network.publishViews();
        network.loss = network.random.nextDouble(0.2);
        unreachable.side = 1;
        for (int millis = network.random.nextInt(3_500); millis > 0; millis -= 10) {
            network.run(10 * MILLI);
            fresh.stream().filter(host -> host.channel.hasCopy(network.now())).forEach(DeploymentsTest::hasFirst);
        }
        unreachable.side = 0;
        for (Host<Replication> host : fresh) {
            replicas.awaitCopy(host);
            hasFirst(host);
            replicas.remove(host, Replicas.SET, "own");
        }
        network.loss = 0;
        return fresh;
    }

    private static void hasFirst(Host<Replication> host) {
        assertThat(host.channel.get(MAP, "first")).as("%s", host.peer).isPresent();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag("simulations")
    void aThousandRestartsTakeConstantMemoryAndKeepEachCount(boolean inOrder) {
        replicas = new Replicas(1, new Replication.Limits(inOrder ? 32 << 20 : 200_000, 512, 4));
        network = replicas.network;
        Host<Replication> stays = ready("stays");
        long most = 0;
        for (int start = 1; start <= 1_000; start++) {
            Host<Replication> pod = ready(inOrder ? "pod-" + start : "pod");
            countEach(pod, 10);
            network.run(200 * MILLI);
            if (inOrder) {
                assertThat(replicas.leave(List.of(pod))).isTrue();
            }
            most = Math.max(most, stays.channel.stats().entries());
        }
        replicas.heal();

        assertThat(counts(stays, 10)).containsExactly(1_000L);
        assertThat(most).isLessThanOrEqualTo(inOrder ? 30 : 400);
    }

    @Test
    void aMemberThatWasDeclaredDeadReturnsWithAllThatItCountedInAStateThatIsNearlyFull() {
        replicas = new Replicas(1, new Replication.Limits(450 * 270, 512, 4));
        network = replicas.network;
        Host<Replication> stays = ready("stays");
        Host<Replication> away = ready("away");
        ready("third");
        countEach(away, 100);
        network.run(SECOND);
        replicas.isolate(away);
        for (int start = 0; start < 20; start++) {
            Host<Replication> pod = ready("pod-" + start);
            countEach(pod, 100);
            countEach(away, 100);
            replicas.leave(List.of(pod));
            network.run(2 * SECOND);
        }
        replicas.heal();

        assertThat(counts(stays, 100)).containsExactly(41L);
        assertThat(replicas.warnings).isZero();
    }

    @Test
    void sharesOfCrashedProcessesWithNewNamesAreFoldedWhenTheStateIsHalfFull() {
        replicas = new Replicas(1, new Replication.Limits(1_000 * 270, 512, 4));
        network = replicas.network;
        Host<Replication> one = ready("one");
        ready("two");
        for (int start = 0; start < 30; start++) {
            Host<Replication> pod = ready("pod-" + start);
            countEach(pod, 100);
            network.run(SECOND);
            network.stop(pod);
            replicas.join(12 * SECOND);
        }
        replicas.heal();

        assertThat(counts(one, 100)).containsExactly(30L);
    }

    @Test
    void aSuccessorWaitsForTheLastWritesThatOnlyAMemberBehindAPartitionHas() {
        assertThat(countsAfterARestartInAPartition(0)).containsExactly(11L);
    }

    @Test
    void aStateThatIsNearlyFullWaitsForThoseWritesAndThenFolds() {
        replicas = new Replicas(1, new Replication.Limits(20_000, 512, 4));
        network = replicas.network;
        assertThat(countsAfterARestartInAPartition(16_000)).containsExactly(11L);
    }

    private List<Long> countsAfterARestartInAPartition(int otherBytes) {
        Host<Replication> stays = ready("stays");
        Host<Replication> witness = ready("witness");
        Host<Replication> pod = ready("pod");
        replicas.put(stays, MAP, "k", "x".repeat(otherBytes));
        replicas.add(pod, 10);
        network.run(SECOND);
        stays.side = 1;
        replicas.add(pod, 1);
        network.run(5 * MILLI);
        stays.side = 0;
        replicas.isolate(witness);

        replicas.start("pod");
        replicas.join(30 * SECOND);
        witness.side = 0;
        network.publishViews();
        for (int millis = 0; millis < 90_000; millis += 5) {
            network.run(5 * MILLI);
            assertThat(network.hosts()).allMatch(host -> host.channel.count(COUNTER) <= 11);
        }

        assertThat(stays.channel.stats().entries()).isEqualTo(2);
        assertThat(stays.channel.replica().entriesOf(pod.channel.lastDot().writer(), 0))
                .hasSize(otherBytes > 0 ? 0 : 2);
        return network.hosts().stream()
                .map(host -> host.channel.count(COUNTER))
                .distinct()
                .toList();
    }

    /** The heir starts in the partition, or before it. The majority never hears of it. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aMemberThatLeavesInAMinorityAndReturnsToTheMajorityCountsOnce(boolean heirIsNew) {
        List.of("a", "b", "c").forEach(this::ready);
        Host<Replication> pod = ready("pod");
        Host<Replication> heir = heirIsNew ? replicas.start("heir") : ready("heir");
        replicas.add(pod, 1_000);
        network.run(SECOND);
        pod.side = 1;
        heir.side = 1;
        List.of(pod, heir).forEach(network::publishView);
        network.run(3 * SECOND);

        replicas.leave(List.of(pod));
        replicas.start("pod");
        replicas.join(30 * SECOND);
        replicas.heal();
        network.run(30 * SECOND);

        assertThat(network.hosts()).allMatch(host -> host.channel.count(COUNTER) == 1_000);
    }

    @Test
    void aRemovedCountStaysAwayWhenALaterSumOfACrashedProcessArrives() {
        Host<Replication> remover = ready("remover");
        ready("witness");
        Host<Replication> pod = ready("pod");
        replicas.add(pod, 1_000);
        network.run(SECOND);
        remover.side = 1;
        replicas.add(pod, 1);
        network.run(5 * MILLI);
        network.stop(pod);
        remover.side = 0;
        network.publishViews();

        remover.channel.removeCounter(COUNTER, network.now());
        for (int millis = 0; millis < 20_000; millis += 5) {
            network.run(5 * MILLI);
            assertThat(remover.channel.count(COUNTER)).isBetween(0L, 1L);
        }

        assertThat(network.hosts()).allMatch(host -> host.channel.count(COUNTER) == 1);
    }

    /** The member that is in charge is cut off, at any time, and may not notice that. */
    @Test
    void theSharesOfAnOrphanAreFoldedOnOneSideOfAPartitionOnly() {
        for (int millis = 9_000; millis < 13_000; millis += 50) {
            replicas = new Replicas(millis, new Replication.Limits(20_000, 512, 4));
            network = replicas.network;
            Host<Replication> first = ready("a");
            List<Host<Replication>> others = List.of(ready("b"), ready("c"));
            Host<Replication> pod = ready("pod");
            replicas.put(first, MAP, "k", "x".repeat(16_000));
            replicas.add(pod, 100);
            network.run(SECOND);
            network.stop(pod);
            replicas.join(millis * MILLI);

            first.side = 1;
            others.forEach(network::publishView);
            network.run(30 * SECOND);
            replicas.heal();
            network.run(30 * SECOND);

            assertThat(network.hosts()).as("%d ms", millis).allMatch(host -> host.channel.count(COUNTER) == 100);
            assertThat(first.channel.replica().entriesOf(pod.channel.lastDot().writer(), 0))
                    .isEmpty();
        }
    }

    /** Processes crash and start anew in partitions, of which the views know late or never. */
    @Test
    @Tag("slow")
    void crashesInPartitionsNeverCountAnythingTwice() {
        for (int seed = 0; seed < SEEDS; seed++) {
            replicas = new Replicas(seed, new Replication.Limits(100_000, 512, 4));
            network = replicas.network;
            IntStream.range(0, 4).forEach(i -> ready("n" + i));
            replicas.put(network.hosts().get(0), MAP, "k", "x");
            for (int i = 0; i < 4 * (seed % 2); i++) {
                replicas.put(network.hosts().get(0), MAP, "k" + i, "x".repeat(14_000));
            }
            network.run(SECOND);
            long added = 0;
            for (int step = 0; step < 20; step++) {
                added += disturb(step);
            }
            replicas.heal();
            network.run(30 * SECOND);
            long most = added;
            assertThat(network.hosts()).as("seed %d", seed).allMatch(host -> host.channel.count(COUNTER) <= most);
        }
    }

    /**
     * Returns what was added. Each addition exceeds all later ones, so that no loss hides a double.
     */
    private long disturb(int step) {
        SplittableRandom random = network.random;
        // One member outlives all: two sides that have never heard of each other are two clusters.
        Host<Replication> host =
                network.hosts().get(random.nextInt(1, network.hosts().size()));
        long amount = 1L << (40 - step);
        replicas.add(host, amount);
        network.run(random.nextInt(5) * MILLI);
        switch (random.nextInt(5)) {
            case 0 -> network.hosts().stream().skip(1).forEach(each -> each.side = random.nextInt(2));
            case 1 -> replicas.start(host.peer.name());
            case 4 -> {
                replicas.leave(List.of(host));
                replicas.start(host.peer.name());
            }
            case 2 -> {
                network.stop(host);
                replicas.start("pod-" + step);
            }
            default -> network.hosts().forEach(each -> each.side = 0);
        }
        network.hosts().stream().filter(each -> random.nextInt(4) > 0).forEach(network::publishView);
        network.run(random.nextInt(15_000) * MILLI);
        return amount;
    }

    @Test
    void ofTwoConcurrentRemovalsTheOneThatHasSeenMoreCountsAlsoIfItComesLater() {
        Host<Replication> early = ready("early");
        Host<Replication> late = ready("late");
        Host<Replication> writer = ready("writer");
        replicas.add(writer, 1);
        network.run(SECOND);
        early.side = 1;
        replicas.add(writer, 1_000);
        network.run(10 * MILLI);
        early.side = 0;
        late.side = 1;

        early.channel.removeCounter(COUNTER, network.now());
        late.channel.removeCounter(COUNTER, network.now());
        network.run(3 * SECOND);
        replicas.add(writer, 5);
        replicas.heal();
        network.run(SECOND);

        assertThat(network.hosts()).allMatch(host -> host.channel.count(COUNTER) == 5);
    }

    @Test
    void aRemovedCounterTakesNoMemoryAndOnlyConcurrentAdditionsSurvive() {
        Host<Replication> a = ready("a");
        Host<Replication> b = ready("b");
        Host<Replication> c = ready("c");
        network.hosts().forEach(host -> replicas.add(host, 100));
        network.run(SECOND);
        replicas.isolate(b);
        replicas.add(b, 3);
        assertThat(a.channel.removeCounter(COUNTER, network.now())).isTrue();
        assertThat(c.channel.removeCounter(COUNTER, network.now())).isTrue();
        assertThat(a.channel.count(COUNTER)).isZero();
        replicas.heal();
        assertThat(network.hosts()).allMatch(host -> host.channel.count(COUNTER) == 3);

        c.channel.removeCounter(COUNTER, network.now());
        replicas.heal();
        assertThat(network.hosts()).allMatch(host -> host.channel.stats().bytes() == 0);
        assertThat(a.channel.removeCounter(COUNTER, network.now())).isFalse();
    }

    @Test
    void twoRemovalsAtOnceCancelTheTotalOfRetiredWritersOnce() {
        replicas = new Replicas(1, new Replication.Limits(1 << 20, 16, 0));
        network = replicas.network;
        Host<Replication> a = ready("a");
        Host<Replication> b = ready("b");
        for (int start = 1; start <= 80; start++) {
            Host<Replication> pod = ready("pod-" + start);
            replicas.add(pod, start <= 40 ? 1 : 0);
            network.run(100 * MILLI);
            network.stop(pod);
            if (start == 40) {
                List.of(a, b).forEach(host -> replicas.put(host, MAP, "k", "v"));
                network.run(SECOND);
                assertThat(a.channel.replica().total(COUNTER)).isPositive();
                a.channel.removeCounter(COUNTER, network.now());
                b.channel.removeCounter(COUNTER, network.now());
                replicas.heal();
            }
            assertThat(a.channel.count(COUNTER)).as("start %d", start).isEqualTo(start < 40 ? start : 0);
        }
    }

    @Test
    void membersThatAllLeaveTogetherEachSayThatTheStateIsLost() {
        List<Host<Replication>> all = List.of(ready("a"), ready("b"), ready("c"));
        replicas.put(all.get(0), MAP, "k", "v");
        network.run(2 * SECOND);

        assertThat(replicas.leave(all)).isTrue();
        assertThat(replicas.lastHolders).isEqualTo(3);
    }

    @Test
    void aMemberThatNeverAnswersIsWaitedForAsLongAsAVerdictTakes() {
        network.start("old", (host, sender) -> null);
        Host<Replication> fresh = replicas.start("new");
        replicas.join(7 * SECOND);
        assertThat(fresh.channel.waitsFor(network.now())).isEqualTo("an answer of old");
        network.run(SECOND);

        assertThat(fresh.channel.hasCopy(network.now())).isTrue();
    }
}
