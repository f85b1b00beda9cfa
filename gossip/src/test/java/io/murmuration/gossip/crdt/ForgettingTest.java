package io.murmuration.gossip.crdt;

import static io.murmuration.gossip.channel.VirtualNetwork.MILLI;
import static io.murmuration.gossip.channel.VirtualNetwork.SECOND;
import static io.murmuration.gossip.crdt.Replicas.COUNTER;
import static io.murmuration.gossip.crdt.Replicas.MAP;
import static io.murmuration.gossip.crdt.Replicas.SET;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.gossip.channel.VirtualNetwork;
import io.murmuration.gossip.channel.VirtualNetwork.Host;
import io.murmuration.gossip.crdt.Message.Push;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member forgets writers and shares to stay bounded, and no value changes. */
class ForgettingTest {

    private static final int SEEDS = Integer.getInteger("murmuration.seeds", 100);

    private Replicas replicas = new Replicas(1, Replication.Limits.STANDARD);
    private VirtualNetwork<Replication> network = replicas.network;

    private void reset(long seed, long limitBytes) {
        replicas = new Replicas(seed, new Replication.Limits(limitBytes, 512, 4));
        network = replicas.network;
    }

    private Host<Replication> ready(String name) {
        Host<Replication> host = replicas.start(name);
        replicas.awaitCopy(host);
        return host;
    }

    /** Lets a member see one write each of so many new processes. */
    private void seeWriters(Host<Replication> host, int writers) {
        for (int i = 0; i < writers; i++) {
            network.run(MILLI);
            Writer writer = new Writer(network.wallMicros(host) / 1_000, network.random.nextLong());
            host.channel.replica().apply(new Push(writer, 0, 1, List.of(), List.of()));
            host.channel.replica().retire();
        }
    }

    private List<Long> counts() {
        return network.hosts().stream()
                .map(host -> host.channel.count(COUNTER))
                .distinct()
                .toList();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void thousandsOfStartsOnTheOtherSideLoseNoWriteAndBringNoneBack(boolean wereOneCluster) {
        Host<Replication> busy = ready("busy");
        Host<Replication> quiet = replicas.start("quiet");
        quiet.side = wereOneCluster ? 0 : 1;
        replicas.awaitCopy(quiet);
        replicas.put(busy, SET, "removed", "");
        network.run(SECOND);
        replicas.isolate(quiet);
        replicas.remove(busy, SET, "removed");
        replicas.put(quiet, SET, "unsent", "");
        replicas.add(quiet, 7);

        seeWriters(busy, 16_000);
        replicas.heal();

        assertThat(busy.channel.getAll(SET)).containsOnlyKeys("unsent");
        assertThat(counts()).containsExactly(7L);
        assertThat(replicas.warnings).isZero();
    }

    @Test
    void theWritersStayBoundedAndARepairDoesNotListTheOldOnes() {
        Host<Replication> a = ready("a");
        Host<Replication> b = ready("b");
        seeWriters(a, 17_000);
        replicas.heal();
        network.loss = 1;
        replicas.put(a, MAP, "k", "v");
        network.loss = 0;
        long before = network.bytes;

        replicas.heal();

        assertThat(b.channel.get(MAP, "k")).contains("v");
        assertThat(b.channel.stats().writers()).isEqualTo(16_384);
        assertThat(network.bytes - before).isLessThan(50_000);
    }

    @Test
    void aMemberHandsItsCopyToOneThatDiffersInAnOldWriter() {
        Host<Replication> a = ready("a");
        Host<Replication> b = ready("b");
        Writer old = new Writer(1, 1);
        seeWriters(a, 1_000);
        replicas.heal();
        Entry late = new Entry(new Dot(old, 1), SET, "late", "", 0);
        a.channel.replica().apply(new Push(old, 0, 1, List.of(late), List.of()));

        assertThat(replicas.leave(List.of(a))).isTrue();
        assertThat(b.channel.getAll(SET)).containsOnlyKeys("late");
    }

    @Test
    void aSideWithOnlyNewMembersKeepsTheSharesOfACrashedProcess() {
        Host<Replication> witness = ready("witness");
        Host<Replication> pod = ready("pod");
        replicas.add(pod, 10);
        network.run(SECOND);
        replicas.isolate(witness);
        ready("new");
        pod.side = 1;
        replicas.join(SECOND);
        replicas.add(pod, 1);
        network.run(SECOND);

        replicas.start("pod");
        replicas.join(60 * SECOND);
        replicas.heal();
        network.run(30 * SECOND);

        assertThat(counts()).containsExactly(11L);
    }

    @Test
    void aRemovalBehindAPartitionTakesTheShareOfAMemberThatLeavesMeanwhile() {
        List<Host<Replication>> all = List.of(ready("a"), ready("b"), ready("pod"), ready("remover"));
        replicas.add(all.get(2), 1_000);
        network.run(SECOND);
        replicas.isolate(all.get(3));
        all.get(3).channel.removeCounter(COUNTER, network.now());

        replicas.leave(List.of(all.get(2)));
        network.run(30 * SECOND);
        replicas.heal();
        network.run(30 * SECOND);

        assertThat(counts()).containsExactly(0L);
    }

    /** Members leave or crash, and two others remove the counter at any moment of the folds. */
    @Test
    void removalsDuringFoldsTakeTheOldCountsOnce() {
        for (int seed = 0; seed < SEEDS; seed++) {
            reset(seed, seed % 2 == 0 ? 1 << 20 : 30_000);
            List<Host<Replication>> staying = List.of(ready("a"), ready("b"), ready("c"));
            List<Host<Replication>> pods = List.of(ready("pod-1"), ready("pod-2"));
            replicas.put(staying.get(0), MAP, "k", "x".repeat(16_000));
            network.hosts().stream()
                    .filter(host -> pods.contains(host) || network.random.nextBoolean())
                    .forEach(host -> replicas.add(host, 1_000));
            network.run(2 * SECOND);
            network.delay = (from, to) -> network.random.nextLong(100 * MILLI);
            if (seed % 2 == 0) {
                replicas.leave(pods);
            } else {
                pods.forEach(pod -> replicas.start(pod.peer.name()));
                network.publishViews();
            }
            awaitFold(pods.get(0).channel.replica());

            int added = removeAndAdd(staying);
            network.run(30 * SECOND);

            assertThat(counts()).as("seed %d", seed).containsExactly((long) added);
            assertThat(staying.get(0).channel.replica().size(Counters.REMOVALS))
                    .as("seed %d", seed)
                    .isLessThanOrEqualTo(seed % 2 * pods.size());
        }
    }

    /** Runs until some member has folded a share that a pod had in its last copy. */
    private void awaitFold(StateCopy last) {
        List<Entry> before =
                last.keys(COUNTER).values().stream().flatMap(List::stream).toList();
        for (int millis = 0; millis < 30_000; millis++) {
            if (network.hosts().stream()
                    .filter(host -> host.channel.hasCopy(network.now()))
                    .anyMatch(host -> !host.channel.replica().entries().containsAll(before))) {
                return;
            }
            network.run(MILLI);
        }
        throw new AssertionError("no share was folded");
    }

    /** Returns what was added after the removals. */
    private int removeAndAdd(List<Host<Replication>> staying) {
        for (int i = 0; i < 2; i++) {
            network.run(network.random.nextInt(60) * MILLI);
            Host<Replication> remover = staying.get(network.random.nextInt(staying.size()));
            remover.channel.removeCounter(COUNTER, network.now());
            assertThat(remover.channel.count(COUNTER)).isZero();
        }
        staying.forEach(host -> replicas.add(host, 1));
        return staying.size();
    }
}
