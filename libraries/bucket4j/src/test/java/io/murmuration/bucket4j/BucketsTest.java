package io.murmuration.bucket4j;

import static io.murmuration.bucket4j.Managers.at;
import static io.murmuration.bucket4j.Managers.bucket;
import static io.murmuration.bucket4j.Managers.granted;
import static io.murmuration.bucket4j.Managers.limit;
import static io.murmuration.bucket4j.Managers.stored;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.bucket4j.Bucket;
import io.github.bucket4j.BucketConfiguration;
import io.github.bucket4j.BucketExceptions.BucketExecutionException;
import io.github.bucket4j.TimeMeter;
import io.github.bucket4j.TimeoutException;
import io.github.bucket4j.TokensInheritanceStrategy;
import io.github.bucket4j.distributed.AsyncBucketProxy;
import io.github.bucket4j.distributed.proxy.ProxyManager;
import io.github.bucket4j.distributed.serialization.Mapper;
import io.murmuration.consensus.Kv;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.Reason;
import io.murmuration.testkit.cluster.Cluster;
import io.murmuration.testkit.cluster.ClusterSettings;
import io.murmuration.testkit.cluster.Node;
import io.murmuration.testkit.junit.MurmurationTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("real-time")
@Tag("slow")
class BucketsTest {

    private static final BucketConfiguration HUNDRED = limit(100, Duration.ofHours(10));

    @Test
    @MurmurationTest(nodes = 1)
    void callsHaveTheResultsOfALocalBucket(Cluster cluster) {
        AtomicLong now = new AtomicLong(1);
        TimeMeter clock = Managers.clock(now::get);
        BucketConfiguration first = limit(20, Duration.ofSeconds(1));
        Bucket local = Bucket.builder()
                .withCustomTimePrecision(clock)
                .addLimit(first.getBandwidths()[0])
                .build();
        ProxyManager<Long> manager = at(cluster, cluster.leader())
                .clientClock(clock)
                .keyMapper(Mapper.LONG)
                .build();
        AsyncBucketProxy remote = bucket(manager, 7L, first);
        assertThat(cluster.await(remote.getAvailableTokens())).isEqualTo(20);
        Random random = new Random(1);
        for (int round = 0; round < 100; round++) {
            now.addAndGet(random.nextInt(300_000_000));
            List<Object> expected = new ArrayList<>();
            List<CompletableFuture<?>> calls = new ArrayList<>();
            for (int tokens : random.ints(1 + random.nextInt(6), 1, 9).toArray()) {
                expected.addAll(List.of(local.getAvailableTokens(), local.tryConsume(tokens)));
                calls.add(remote.asVerbose()
                        .getAvailableTokens()
                        .thenApply(v -> v.getState().getAvailableTokens()));
                calls.add(remote.tryConsume(tokens));
            }
            assertThat(calls.stream().<Object>map(cluster::await).toList())
                    .as("round %s", round)
                    .isEqualTo(expected);
        }

        cluster.await(remote.replaceConfiguration(HUNDRED, TokensInheritanceStrategy.RESET));
        assertThat(cluster.await(manager.asAsync().getProxyConfiguration(7L))).contains(HUNDRED);
        cluster.await(manager.asAsync().removeProxy(7L));
        assertThat(cluster.await(manager.asAsync().getProxyConfiguration(7L))).isEmpty();
    }

    @Test
    @MurmurationTest
    void manyCallsOfThreeInstancesGetTheLimitWithFewWrites(Cluster cluster) {
        List<AsyncBucketProxy> buckets = cluster.nodes().stream()
                .map(node -> bucket(at(cluster, node).build(), "hot", limit(5_000, Duration.ofHours(10))))
                .toList();
        long before = stored(cluster).revision();

        assertThat(granted(cluster, 6_000, i -> buckets.get(i % 3).tryConsume(1)))
                .isEqualTo(5_000);
        assertThat(stored(cluster).revision() - before).isLessThan(60);
        assertThat(stored(cluster).count()).as("no ticket stays").isEqualTo(1);
    }

    @Test
    @MurmurationTest
    void everyInstanceGetsItsTurnsAtAHotBucket(Cluster cluster) {
        AtomicInteger left = new AtomicInteger(400);
        List<CompletableFuture<Integer>> counts = new ArrayList<>();
        List<AsyncBucketProxy> buckets = cluster.nodes().stream()
                .map(node -> bucket(at(cluster, node).build(), "hot", limit(1_000, Duration.ofHours(10))))
                .toList();
        buckets.forEach(bucket -> cluster.await(bucket.tryConsume(1)));
        granted(cluster, 12, i -> {
            counts.add(keepAsking(buckets.get(i % 3), left, 0));
            return counts.get(i).thenApply(count -> true);
        });

        assertThat(counts.stream().map(cluster::await).toList()).allMatch(count -> count >= 10);
    }

    private static CompletableFuture<Integer> keepAsking(AsyncBucketProxy bucket, AtomicInteger left, int count) {
        return left.decrementAndGet() < 0
                ? CompletableFuture.completedFuture(count)
                : bucket.tryConsume(1).thenCompose(granted -> keepAsking(bucket, left, count + 1));
    }

    @Test
    @MurmurationTest(nodes = 1)
    void theTicketOfADeadInstanceIsDeleted(Cluster cluster) {
        cluster.await(cluster.leader().coordination().kv().put("bucket4j/hot#dead", ""));

        assertThat(cluster.await(bucket(at(cluster, cluster.leader()).build(), "hot", HUNDRED)
                        .tryConsume(1)))
                .isTrue();
        assertThat(stored(cluster).count()).isEqualTo(1);
    }

    @Test
    @MurmurationTest
    void aClockThatIsAheadGivesItsLeadOnce(Cluster cluster) {
        BucketConfiguration limit = limit(100, Duration.ofSeconds(100));
        AtomicLong lead = new AtomicLong(Duration.ofSeconds(5).toNanos());
        AsyncBucketProxy right = bucket(at(cluster, cluster.leader()).build(), "a", limit);
        AsyncBucketProxy ahead = bucket(at(cluster, cluster.follower(), lead).build(), "a", limit);
        long granted = 0;
        for (int second = 0; second < 10; second++) {
            granted += cluster.await(right.tryConsumeAsMuchAsPossible());
            granted += cluster.await(ahead.tryConsumeAsMuchAsPossible());
            cluster.time().advance(Duration.ofSeconds(1));
        }

        assertThat(granted).isEqualTo(100 + 9 + 5);
    }

    @Test
    @MurmurationTest
    void withoutAMajorityCallsFailInTime(Cluster cluster) {
        Node node = cluster.follower();
        AsyncBucketProxy patient = bucket(at(cluster, node).build(), "a", HUNDRED);
        AsyncBucketProxy quick =
                bucket(at(cluster, node).requestTimeout(Duration.ofMillis(200)).build(), "a", HUNDRED);
        cluster.await(quick.tryConsume(1));
        cluster.faults().isolate(node);

        CompletableFuture<Boolean> first = quick.tryConsume(1);
        cluster.time().advance(Duration.ofMillis(100));
        CompletableFuture<Boolean> second = quick.tryConsume(1);
        assertThatThrownBy(() -> cluster.await(second, Duration.ofMillis(220))).isInstanceOf(TimeoutException.class);
        assertThat(first).isCompletedExceptionally();
        cluster.time().advance(Duration.ofSeconds(1));
        List<CompletableFuture<Boolean>> waiting = IntStream.range(0, Buckets.MAX_CALLS)
                .mapToObj(i -> patient.tryConsume(1))
                .toList();
        assertFails(cluster, patient.tryConsume(1), Reason.OVERLOADED);
        assertFails(cluster, waiting.get(Buckets.MAX_CALLS - 1), Reason.NO_QUORUM);

        cluster.faults().heal();
        assertThat(cluster.await(patient.getAvailableTokens())).isEqualTo(99);
    }

    @Test
    @MurmurationTest(nodes = 1, config = "murmuration.consensus.store.quota = 1 MiB")
    void aFullStoreServesOldBucketsAndNewOnesWhileTheReserveLasts(Cluster cluster) {
        List<AsyncBucketProxy> old = IntStream.range(0, 5)
                .mapToObj(i -> bucket(at(cluster, cluster.leader()).build(), "old", HUNDRED))
                .toList();
        cluster.await(old.get(0).tryConsume(1));
        Kv kv = cluster.leader().coordination().kv();
        for (int size = 1 << 19; size > 0; size /= 2) {
            cluster.await(kv.put("filler-" + size, "x".repeat(size)).exceptionally(full -> 0L));
        }

        assertThat(cluster.await(bucket(at(cluster, cluster.leader()).build(), "first", HUNDRED)
                        .tryConsume(1)))
                .isTrue();
        for (int size = 1 << 19; size > 0; size /= 2) {
            for (String name : List.of("bucket4j/a", "bucket4j/b")) {
                cluster.await(kv.put(name + size, "x".repeat(size)).exceptionally(full -> 0L));
            }
        }
        assertFails(
                cluster,
                bucket(at(cluster, cluster.leader()).build(), "new", HUNDRED).tryConsume(1),
                Reason.QUOTA);
        assertThat(granted(cluster, 200, i -> old.get(i % 5).tryConsume(1))).isEqualTo(99);
    }

    @Test
    @MurmurationTest(nodes = 1)
    void aKeyWithAnotherValueIsLeftAlone(Cluster cluster) {
        cluster.await(cluster.leader().coordination().kv().put("bucket4j/a", "some other value"));
        AsyncBucketProxy bucket = bucket(at(cluster, cluster.leader()).build(), "a", HUNDRED);

        assertThatThrownBy(() -> cluster.await(bucket.tryConsume(1))).hasMessageContaining("bucket4j/a has no bucket");
        assertThat(stored(cluster).entries().get(0).value().utf8()).isEqualTo("some other value");
    }

    static LongStream seeds() {
        // A run has real nodes, and takes as long as many of a simulator.
        return LongStream.rangeClosed(1, 1 + Long.getLong("murmuration.seeds", 0) / 20);
    }

    /**
     * Each fault comes between the read of a new bucket and its write, and ends before or after the
     * time-out.
     */
    @ParameterizedTest
    @MethodSource("seeds")
    void callsWithUnknownOutcomesAreNotGrantedAndTakeTheirTokensOnceAtMost(long seed) {
        try (Cluster cluster =
                Cluster.start(new ClusterSettings(3, seed, "murmuration.consensus.client.deadline = 1 s"))) {
            Random random = new Random(seed);
            BucketConfiguration limit = limit(10, Duration.ofDays(1_000));
            long lost = 0;
            for (int step = 0; step < 8; step++) {
                Node node = cluster.follower();
                ProxyManager<String> manager = at(cluster, node).build();
                cluster.await(bucket(manager, "connects", HUNDRED).tryConsume(1));
                CompletableFuture<BucketConfiguration> read = new CompletableFuture<>();
                AsyncBucketProxy bucket = manager.asAsync().getProxy("a" + step, () -> read);
                List<CompletableFuture<Boolean>> calls = IntStream.range(0, 6)
                        .mapToObj(i -> bucket.tryConsume(1))
                        .toList();
                cluster.time().advance(Duration.ofMillis(10));
                switch (step == 0 ? 0 : random.nextInt(3)) {
                    case 0 -> cluster.faults().cutOneWay(cluster.leader(), node);
                    case 1 -> cluster.faults().isolate(cluster.leader());
                    default -> cluster.faults().isolate(node);
                }
                node.system().executionContext().execute(() -> read.complete(limit));
                cluster.time().advance(Duration.ofMillis(step == 0 ? 1_500 : random.nextInt(1_500)));
                cluster.faults().heal();
                cluster.time().advance(Duration.ofSeconds(3));

                long granted = granted(cluster, 6, i -> calls.get(i).exceptionally(failure -> false));
                long failed = calls.stream()
                        .filter(CompletableFuture::isCompletedExceptionally)
                        .count();
                long taken = 10
                        - cluster.await(bucket(at(cluster, node).build(), "a" + step, limit)
                                .getAvailableTokens());
                assertThat(granted + failed).as("seed %s", seed).isEqualTo(6);
                assertThat(taken).as("seed %s", seed).isBetween(granted, 6L);
                lost += taken - granted;
            }
            assertThat(lost).as("tokens of lost answers, seed %s", seed).isPositive();
        }
    }

    private static void assertFails(Cluster cluster, CompletableFuture<?> call, Reason reason) {
        assertThatThrownBy(() -> cluster.await(call))
                .isInstanceOf(BucketExecutionException.class)
                .cause()
                .isInstanceOfSatisfying(
                        CoordinationException.class, e -> assertThat(e.reason()).isEqualTo(reason));
    }
}
