package io.murmuration.bucket4j;

import static io.murmuration.bucket4j.Managers.at;
import static io.murmuration.bucket4j.Managers.bucket;
import static io.murmuration.bucket4j.Managers.granted;
import static io.murmuration.bucket4j.Managers.limit;
import static io.murmuration.bucket4j.Managers.stored;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.bucket4j.Bucket;
import io.github.bucket4j.BucketConfiguration;
import io.github.bucket4j.distributed.AsyncBucketProxy;
import io.github.bucket4j.distributed.ExpirationAfterWriteStrategy;
import io.github.bucket4j.distributed.proxy.ProxyManager;
import io.github.bucket4j.distributed.proxy.RecoveryStrategy;
import io.murmuration.consensus.Leases;
import io.murmuration.testkit.cluster.Cluster;
import io.murmuration.testkit.cluster.Node;
import io.murmuration.testkit.junit.MurmurationTest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("real-time")
@MurmurationTest(nodes = 1)
@Tag("slow")
class ExpiryTest {

    private static final BucketConfiguration MINUTE = limit(10, Duration.ofMinutes(1));

    /** {@code -Dmurmuration.buckets=100000} is more than one lease can hold. */
    @Test
    @MurmurationTest(nodes = 3)
    void bucketsOfADeadInstanceGoWhenTheyAreFullAndNotBefore(Cluster cluster) {
        int count = Integer.getInteger("murmuration.buckets", 2_000);
        Node node = cluster.follower();
        ProxyManager<String> manager = at(cluster, node).build();
        for (int from = 0; from < count; from += 1_000) {
            String group = from + "/";
            assertThat(granted(
                            cluster,
                            1_000,
                            i -> bucket(manager, group + i, MINUTE).tryConsume(2)))
                    .isEqualTo(1_000);
        }
        assertThat(cluster.await(node.coordination().leases().list())).hasSizeLessThan(10);
        cluster.faults().crash(node);

        cluster.time().advance(Duration.ofSeconds(21));
        assertThat(stored(cluster).count()).isEqualTo(count);
        cluster.time().advance(Duration.ofSeconds(7));
        assertThat(stored(cluster).count()).isZero();
    }

    @Test
    void aWriteMovesTheExpiryAndNoneKeepsABucket(Cluster cluster) {
        ExpirationAfterWriteStrategy fixed = ExpirationAfterWriteStrategy.fixedTimeToLive(Duration.ofSeconds(10));
        AsyncBucketProxy brief =
                bucket(at(cluster, cluster.leader()).expirationAfterWrite(fixed).build(), "a", MINUTE);
        ProxyManager<String> keeping = at(cluster, cluster.leader())
                .expirationAfterWrite(ExpirationAfterWriteStrategy.none())
                .build();
        cluster.await(bucket(keeping, "b", MINUTE).tryConsume(1));
        for (int i = 0; i < 3; i++) {
            cluster.await(brief.tryConsume(1));
            cluster.time().advance(Duration.ofSeconds(9));
            assertThat(stored(cluster).count()).isEqualTo(2);
        }

        cluster.time().advance(Duration.ofSeconds(4));
        assertThat(stored(cluster).entries()).singleElement().matches(entry -> entry.session() == 0);
    }

    @Test
    void aBucketWhoseTokensANewOneWouldNotHaveStaysUnlessTheApplicationSetsAnExpiry(Cluster cluster) {
        BucketConfiguration empty = BucketConfiguration.builder()
                .addLimit(limit ->
                        limit.capacity(3).refillGreedy(3, Duration.ofSeconds(1)).initialTokens(0))
                .build();
        ProxyManager<String> usual = at(cluster, cluster.leader()).build();
        ProxyManager<String> expiring = at(cluster, cluster.leader())
                .expirationAfterWrite(
                        ExpirationAfterWriteStrategy.basedOnTimeForRefillingBucketUpToMax(Duration.ofSeconds(10)))
                .build();
        assertThat(cluster.await(bucket(usual, "rare", empty).tryConsume(1))).isFalse();
        cluster.await(bucket(expiring, "chosen", empty).tryConsume(1));
        cluster.await(bucket(usual, "gifted", MINUTE).forceAddTokens(5));

        cluster.time().advance(Duration.ofSeconds(30));

        assertThat(stored(cluster).count()).isEqualTo(2);
        assertThat(cluster.await(bucket(usual, "rare", empty).tryConsume(3))).isTrue();
        assertThat(cluster.await(bucket(usual, "gifted", MINUTE).getAvailableTokens()))
                .isEqualTo(15);
    }

    @Test
    void aBucketStaysIfItsProxyWouldThrowWithoutIt(Cluster cluster) {
        RecoveryStrategy strict = RecoveryStrategy.THROW_BUCKET_NOT_FOUND_EXCEPTION;
        ProxyManager<String> usual = at(cluster, cluster.leader()).build();
        List<AsyncBucketProxy> buckets = List.of(
                usual.asAsync()
                        .builder()
                        .withRecoveryStrategy(strict)
                        .build("own", () -> CompletableFuture.completedFuture(MINUTE)),
                bucket(
                        at(cluster, cluster.leader())
                                .defaultRecoveryStrategy(strict)
                                .build(),
                        "default",
                        MINUTE),
                bucket(usual, "lenient", MINUTE));
        buckets.forEach(bucket -> cluster.await(bucket.tryConsume(1)));
        Bucket blocking = usual.builder().withRecoveryStrategy(strict).build("blocking", () -> MINUTE);
        cluster.await(CompletableFuture.supplyAsync(() -> blocking.tryConsume(1)));

        cluster.time().advance(Duration.ofSeconds(30));

        assertThat(stored(cluster).entries())
                .extracting(entry -> entry.key().utf8())
                .containsExactly("bucket4j/blocking", "bucket4j/default", "bucket4j/own");
        assertThat(buckets).allMatch(bucket -> cluster.await(bucket.tryConsume(10)));
    }

    @Test
    void aRevokedLeaseIsReplaced(Cluster cluster) {
        ProxyManager<String> manager = at(cluster, cluster.leader()).build();
        cluster.await(bucket(manager, "a", MINUTE).tryConsume(1));
        cluster.await(cluster.leader()
                .coordination()
                .leases()
                .revoke(stored(cluster).entries().get(0).session()));

        assertThat(cluster.await(bucket(manager, "b", MINUTE).tryConsume(1))).isTrue();
    }

    @Test
    void allTimesToLiveShareAboutAHundredLeases(Cluster cluster) {
        Leases leases = cluster.leader().coordination().leases();
        SharedLeases shared =
                new SharedLeases(leases, cluster.leader().coordination().kv().timing());
        for (long millis = SharedLeases.LONGEST_MILLIS; millis > 4_096; millis -= millis / 50) {
            long lease = cluster.await(shared.lasting(millis));
            assertThat(cluster.await(leases.describe(lease)).ttlMillis()).isBetween(millis, millis + millis / 4);
        }

        assertThat(cluster.await(leases.list())).hasSizeLessThan(100);
    }

    @Test
    void bucketsThatOutlastLeasesAreDeletedByALaterWriter(Cluster cluster) {
        BucketConfiguration month = limit(30, Duration.ofDays(30));
        AtomicLong ahead = new AtomicLong();
        ProxyManager<String> first = at(cluster, cluster.leader()).build();
        granted(cluster, 600, i -> bucket(first, "user-" + i, month).tryConsume(i % 2 == 0 ? 2 : 20));
        cluster.await(cluster.leader().coordination().kv().put("bucket4j/other", "not a bucket at all"));
        ProxyManager<String> later = at(cluster, cluster.leader(), ahead).build();

        for (int[] dayAndLeft : new int[][] {{1, 602}, {3, 302}, {21, 2}}) {
            ahead.set(Duration.ofDays(dayAndLeft[0]).toNanos());
            cluster.await(bucket(later, "active", month).tryConsume(5));
            cluster.time().advance(Duration.ofSeconds(1));
            assertThat(stored(cluster).count()).as("day %s", dayAndLeft[0]).isEqualTo(dayAndLeft[1]);
        }
    }
}
