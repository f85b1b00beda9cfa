package io.murmuration.etcd.internal.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.etcd.internal.MemoryPort;
import io.murmuration.etcd.internal.proto.Event;
import io.murmuration.etcd.internal.proto.WatchResponse;
import io.murmuration.testkit.cluster.Cluster;
import io.murmuration.testkit.cluster.ClusterSettings;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Streams create, cancel, stall and ask for progress during writes, with little memory. */
@Tag("real-time")
@Tag("slow")
class WatchRandomTest {

    /** Watches start less than so many revisions ahead. */
    private static final int FUTURE = 9;

    private static Cluster cluster;

    /** The prefix of the key that each revision has written. */
    private final TreeMap<Long, String> written = new TreeMap<>();

    private record Asked(String prefix, long start) {}

    private static final class Client {

        final MemoryPort.Client<WatchResponse> stream;
        /** By their ids, from 1. */
        final List<Asked> watches = new ArrayList<>();
        /** For each request for progress, the newest revision that was acknowledged before. */
        final ArrayDeque<Long> acknowledged = new ArrayDeque<>();

        Client(MemoryPort.Client<WatchResponse> stream) {
            this.stream = stream;
        }

        void watch(String prefix, long start) {
            watches.add(new Asked(prefix, start));
            stream.request(
                    WatchRig.open(WatchRig.below(prefix).setStartRevision(start).setWatchId(watches.size())));
        }

        void askForProgress(long newest) {
            if (watches.stream().allMatch(each -> each.start() <= newest + 1)) {
                acknowledged.add(newest);
                stream.request(WatchRig.PROGRESS);
            }
        }

        boolean isAnswered() {
            return stream.responses.stream()
                            .filter(each -> each.getWatchId() == -1)
                            .count()
                    == acknowledged.size();
        }
    }

    @BeforeAll
    static void start() {
        cluster = Cluster.start(ClusterSettings.of(3));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    static LongStream seeds() {
        return LongStream.range(0, Long.getLong("murmuration.seeds", 8));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void eachWatchGetsItsEventsOnceAndProgressIsNeitherAheadOfThemNorBehind(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        long memory = 2_000L << random.nextInt(8);
        WatchRig rig = new WatchRig(cluster, cluster.node(1 + random.nextInt(3)), 1_000, memory);
        long first = rig.put("first", "");
        written.put(first, "");
        List<Client> clients = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            clients.add(new Client(rig.stream()));
            clients.get(i).watch("a", 0);
        }
        List<CompletableFuture<?>> writes = new ArrayList<>();
        for (int step = 0; step < 400; step++) {
            step(random, clients.get(random.nextInt(clients.size())), writes);
            assertThat(rig.service.feeds.bytes()).isLessThan(memory + 2_000);
        }
        cluster.await(CompletableFuture.allOf(writes.toArray(CompletableFuture[]::new)));
        for (int i = 0; i < FUTURE; i++) {
            written.put(rig.put("last", ""), "");
        }
        for (Client client : clients) {
            client.stream.full(false);
            client.askForProgress(written.lastKey());
            cluster.await("all answers to requests for progress", client::isAnswered);
            check(client);
            client.stream.cancel();
        }
        rig.settle();
        assertThat(rig.service.feeds.count()).isZero();
        assertThat(rig.service.feeds.bytes()).isZero();
        assertThat(rig.service.watches).isZero();
    }

    private void step(SplittableRandom random, Client client, List<CompletableFuture<?>> writes) {
        String prefix = List.of("a", "a", "b", "c").get(random.nextInt(4));
        int kind = random.nextInt(100);
        if (kind < 45) {
            writes.add(cluster.leader()
                    .coordination()
                    .kv()
                    .put(prefix + "/" + random.nextInt(5), "v".repeat(random.nextInt(500)))
                    .thenAccept(revision -> written.put(revision, prefix))
                    .toCompletableFuture());
        } else if (kind < 52) {
            client.watch(
                    prefix, random.nextBoolean() ? 0 : random.nextLong(written.firstKey(), written.lastKey() + FUTURE));
        } else if (kind < 55) {
            client.stream.request(WatchRig.cancel(2 + random.nextInt(client.watches.size())));
        } else if (kind < 65) {
            client.stream.full(random.nextInt(3) == 0);
        } else if (kind < 75) {
            client.askForProgress(written.lastKey());
        } else {
            cluster.time().advance(Duration.ofNanos(random.nextLong(4_000_000)));
        }
    }

    private void check(Client client) {
        Map<Long, Long> positions = new TreeMap<>();
        long highest = 0;
        for (WatchResponse response : client.stream.responses) {
            long id = response.getWatchId();
            long revision = response.getHeader().getRevision();
            if (id == -1) {
                assertThat(revision).as("progress").isGreaterThanOrEqualTo(highest);
                assertThat(revision).as("progress").isGreaterThanOrEqualTo(client.acknowledged.remove());
                positions.forEach((each, position) -> assertThat(next(client, each, position))
                        .as("the next event of watch %d after progress", each)
                        .isGreaterThan(revision));
            } else if (response.getCreated()) {
                long start = client.watches.get((int) id - 1).start();
                positions.put(id, start == 0 ? revision : start - 1);
            } else if (response.getCanceled()) {
                assertThat(response.getCompactRevision()).isZero();
                positions.remove(id);
            }
            for (Event event : response.getEventsList()) {
                long changed = event.getKv().getModRevision();
                assertThat(changed).as("event of watch %d", id).isEqualTo(next(client, id, positions.get(id)));
                positions.put(id, changed);
                highest = Math.max(highest, changed);
            }
        }
    }

    private long next(Client client, long id, long position) {
        String prefix = client.watches.get((int) id - 1).prefix();
        return written.tailMap(position, false).entrySet().stream()
                .filter(each -> each.getValue().equals(prefix))
                .mapToLong(Map.Entry::getKey)
                .findFirst()
                .orElse(Long.MAX_VALUE);
    }
}
