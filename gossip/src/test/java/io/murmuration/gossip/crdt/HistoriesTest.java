package io.murmuration.gossip.crdt;

import static io.murmuration.gossip.channel.VirtualNetwork.MILLI;
import static io.murmuration.gossip.crdt.Replicas.COUNTER;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.gossip.channel.VirtualNetwork;
import io.murmuration.gossip.channel.VirtualNetwork.Host;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Random histories with partitions, loss, duplication, reordering, wrong clocks and restarts. */
class HistoriesTest {

    private static final int SEEDS = Integer.getInteger("murmuration.seeds", 500);
    private static final List<Name> NAMES = List.of(Replicas.REGISTER, Replicas.SET, Replicas.MAP);

    /** Under these, contexts are abridged, and processes often take a new writer. */
    private static final Replication.Limits FEW_RECENT = new Replication.Limits(32 << 20, 4, 0, 16_384);

    @Test
    @Tag("slow")
    void eachMemberShowsWhatTheModelSaysOfTheWritesItHasSeenAndAllConverge() {
        for (int seed = 0; seed < SEEDS; seed++) {
            try {
                History history = new History(seed, seed % 2 == 0 ? Replication.Limits.STANDARD : FEW_RECENT);
                for (int step = 0; step < 40; step++) {
                    history.step(5);
                    history.checkAgainstModel(history.anyHost());
                }
                history.converge();
                history.network.hosts().forEach(history::checkAgainstModel);
                history.checkThatNoWriteOfASurvivorIsLost();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + seed, e);
            }
        }
    }

    @Test
    void nothingComesBackAndAllConvergeWhileWritersAreRetiredFarTooEarly() {
        int seeds = Math.max(10, SEEDS / 10);
        int retired = 0;
        for (int seed = 0; seed < seeds; seed++) {
            try {
                History history = new History(seed, new Replication.Limits(1 << 20, 4, 0));
                for (int step = 0; step < 100; step++) {
                    history.step(15);
                    history.network.hosts().forEach(history::checkThatNothingCameBack);
                }
                history.converge();
                history.network.hosts().forEach(history::checkThatNothingCameBack);
                retired += history.anyHost().channel.replica().context().floor().equals(Writer.NONE) ? 0 : 1;
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + seed, e);
            }
        }
        assertThat(retired).isGreaterThan(seeds / 4);
    }

    /**
     * A write as the model sees it.
     *
     * @param value null for a removal
     * @param number the amount for a counter, else the time
     * @param after the writes of the same key that counted at its member
     */
    private record Write(
            Host<Replication> by, Dot dot, Name name, String key, String value, long number, Set<Dot> after) {}

    private static final class History {

        final Replicas replicas;
        final VirtualNetwork<Replication> network;
        final SplittableRandom random;
        final List<Write> writes = new ArrayList<>();
        final Map<Host<Replication>, Set<String>> held = new HashMap<>();
        final Map<Host<Replication>, Set<String>> gone = new HashMap<>();

        /** Early writes could move to another writer, and the model would not know their dots. */
        final boolean writesAfterMerge;

        History(long seed, Replication.Limits limits) {
            writesAfterMerge = limits.equals(FEW_RECENT);
            replicas = new Replicas(seed, limits);
            network = replicas.network;
            random = network.random;
            network.loss = random.nextDouble(0.3);
            network.duplication = random.nextDouble(0.2);
            long longest = (1 + random.nextInt(300)) * MILLI;
            network.delay = (from, to) -> random.nextLong(longest);
            for (int i = random.nextInt(3, 6); i > 0; i--) {
                start("m" + i);
            }
            network.publishViews();
        }

        Host<Replication> anyHost() {
            List<Host<Replication>> hosts = network.hosts();
            return hosts.get(random.nextInt(hosts.size()));
        }

        void start(String name) {
            replicas.start(name).wallOffsetMicros = random.nextInt(4) == 0 ? random.nextLong(-1L << 40, 1L << 40) : 0;
        }

        void step(int restartsInPercent) {
            int choice = random.nextInt(100);
            if (choice < restartsInPercent) {
                start(anyHost().peer.name());
                network.publishViews();
            } else if (choice < restartsInPercent + 8) {
                network.hosts().forEach(host -> host.side = random.nextInt(3) / 2);
            } else if (choice < restartsInPercent + 16) {
                network.publishView(anyHost());
            } else {
                Host<Replication> host = anyHost();
                // Bursts are faster than the pace, so their writes are combined.
                for (int i = random.nextInt(40) == 0 ? 30 : 1; i > 0; i--) {
                    write(host);
                }
            }
            network.run(random.nextInt(3) == 0 ? random.nextLong(1_000 * MILLI) : random.nextLong(5 * MILLI));
        }

        void write(Host<Replication> host) {
            if (writesAfterMerge && !writes.isEmpty() && seenBy(host).isEmpty()) {
                return;
            }
            int choice = random.nextInt(10);
            Name name = choice < 2 ? COUNTER : NAMES.get(random.nextInt(NAMES.size()));
            String key = "k" + random.nextInt(2);
            Set<Dot> after = new HashSet<>();
            for (Write earlier : counting(seenBy(host))) {
                if (earlier.name.equals(name) && earlier.key.equals(key)) {
                    after.add(earlier.dot);
                }
            }
            String value = null;
            long number = random.nextInt(-10, 100);
            if (choice < 2) {
                replicas.add(host, number);
            } else if (choice < 7) {
                value = writes.size() + (random.nextInt(20) == 0 ? "x".repeat(1_500) : "");
                replicas.put(host, name, key, value);
                number = host.channel.replica().entries(name, key).get(0).number();
            } else if (!replicas.remove(host, name, key)) {
                return;
            }
            writes.add(new Write(host, host.channel.lastDot(), name, key, value, number, after));
        }

        List<Write> seenBy(Host<Replication> host) {
            Context context = host.channel.replica().context();
            return writes.stream().filter(write -> context.covers(write.dot)).toList();
        }

        static List<Write> counting(List<Write> seen) {
            Set<Dot> replaced = new HashSet<>();
            seen.forEach(write -> replaced.addAll(write.after));
            return seen.stream()
                    .filter(write -> write.value != null && !replaced.contains(write.dot))
                    .toList();
        }

        /** The model: a write counts unless a seen one came after it, and the latest such wins. */
        void checkAgainstModel(Host<Replication> host) {
            List<Write> seen = new ArrayList<>(seenBy(host));
            seen.sort((a, b) -> a.number != b.number ? Long.compare(a.number, b.number) : a.dot.compareTo(b.dot));
            List<Write> counting = counting(seen);
            for (Name name : NAMES) {
                Map<String, String> expected = new TreeMap<>();
                for (Write write : counting) {
                    if (write.name.equals(name)) {
                        expected.put(write.key, write.value);
                    }
                }
                assertEqual(host.channel.getAll(name), expected);
            }
            assertEqual(
                    host.channel.count(COUNTER),
                    seen.stream()
                            .filter(write -> write.name.equals(COUNTER))
                            .mapToLong(Write::number)
                            .sum());
        }

        void checkThatNoWriteOfASurvivorIsLost() {
            List<Write> ofSurvivors = new ArrayList<>(writes);
            ofSurvivors.removeIf(write -> !network.hosts().contains(write.by));
            assertEqual(new HashSet<>(seenBy(anyHost())).containsAll(ofSurvivors), true);
        }

        /** Each write has a value of its own. */
        void checkThatNothingCameBack(Host<Replication> host) {
            Set<String> now = new HashSet<>();
            host.channel.replica().entries().stream()
                    .filter(entry -> NAMES.contains(entry.name()))
                    .forEach(entry -> now.add(entry.value()));
            Set<String> removed = gone.computeIfAbsent(host, key -> new HashSet<>());
            held.getOrDefault(host, Set.of()).stream()
                    .filter(value -> !now.contains(value))
                    .forEach(removed::add);
            held.put(host, now);
            assertEqual(now.stream().filter(removed::contains).toList(), List.of());
        }

        void converge() {
            replicas.heal();
            for (Host<Replication> host : network.hosts()) {
                assertEqual(
                        Replicas.contents(host.channel.replica()),
                        Replicas.contents(network.hosts().get(0).channel.replica()));
            }
        }

        private static void assertEqual(Object actual, Object expected) {
            if (!actual.equals(expected)) {
                assertThat(actual).isEqualTo(expected);
            }
        }
    }
}
