package io.murmuration.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.typed.javadsl.Adapter;
import akka.coordination.lease.LeaseTimeoutException;
import akka.coordination.lease.javadsl.Lease;
import akka.coordination.lease.javadsl.LeaseProvider;
import io.murmuration.consensus.lock.LockEntry;
import io.murmuration.testkit.cluster.Cluster;
import io.murmuration.testkit.cluster.Node;
import io.murmuration.testkit.junit.MurmurationTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("cluster")
@MurmurationTest(nodes = 3)
class MurmurationLeaseTest {

    private static Lease lease(Node node) {
        return lease(node, "murmuration.lease");
    }

    private static Lease lease(Node node, String settings) {
        return LeaseProvider.get(Adapter.toClassic(node.system())).getLease("shop-akka-sbr", settings, node.name());
    }

    @Test
    void oneOwnerHasTheLeaseAtATime(Cluster cluster) {
        Lease one = lease(cluster.node(1));
        Lease other = lease(cluster.node(2));

        assertThat(cluster.await(one.acquire())).isTrue();
        assertThat(cluster.await(other.acquire())).isFalse();
        assertThat(one.checkLease()).isTrue();
        assertThat(other.checkLease()).isFalse();
    }

    @Test
    void anOwnerThatAcquiresTwiceReleasesOnce(Cluster cluster) {
        Lease one = lease(cluster.node(1));
        cluster.await(one.acquire());
        assertThat(cluster.await(one.acquire())).isTrue();

        assertThat(cluster.await(one.release())).isTrue();

        assertThat(one.checkLease()).isFalse();
        assertThat(cluster.await(lease(cluster.node(2)).acquire())).isTrue();
        assertThat(cluster.await(one.release())).isTrue();
    }

    @Test
    void requestsAtTheSameTimeAreOne(Cluster cluster) {
        Lease one = lease(cluster.node(1));
        CompletableFuture<Boolean> first = one.acquire().toCompletableFuture();
        CompletableFuture<Boolean> second = one.acquire().toCompletableFuture();

        assertThat(cluster.await(first)).isTrue();
        assertThat(cluster.await(second)).isTrue();
        cluster.await(one.release());
        assertThat(locks(cluster)).isEmpty();
    }

    @Test
    void aReleaseWithdrawsARequest(Cluster cluster) {
        Lease one = lease(cluster.node(1));
        CompletableFuture<Boolean> acquired = one.acquire().toCompletableFuture();

        assertThat(cluster.await(one.release())).isTrue();

        assertThat(cluster.await(acquired)).isFalse();
        cluster.await("nobody has the lease", () -> locks(cluster).isEmpty());
    }

    @Test
    void aNodeWithoutAMajorityKnowsFirstThatItLostTheLease(Cluster cluster) {
        Node cut = cluster.follower();
        Lease old = lease(cut);
        List<Optional<Throwable>> losses = new ArrayList<>();
        cluster.await(old.acquire(losses::add));
        cluster.faults().isolate(cut);
        Lease next = lease(cluster.leader());

        while (!cluster.await(next.acquire())) {
            assertThat(old.checkLease()).isEqualTo(losses.isEmpty());
            cluster.time().advance(Duration.ofMillis(100));
        }

        assertThat(old.checkLease()).isFalse();
        assertThat(losses).hasSize(1);
        assertThat(losses.get(0).orElseThrow()).hasMessageContaining("is lost");
    }

    @Test
    void aNodeThatPausedNoLongerHasTheLease(Cluster cluster) {
        Node paused = cluster.follower();
        Lease old = lease(paused);
        cluster.await(old.acquire());
        cluster.faults().pause(paused);
        Lease next = lease(cluster.leader());

        cluster.await("another node has the lease", () -> cluster.await(next.acquire()));

        assertThat(old.checkLease()).isFalse();
    }

    @Test
    void whatRunsUnderALostLeaseHasTimeToStop(Cluster cluster) {
        Node cut = cluster.follower();
        Lease old = lease(cut);
        List<Duration> losses = new ArrayList<>();
        cluster.await(old.acquire(loss -> losses.add(cluster.time().elapsed())));
        cluster.faults().isolate(cut);
        Lease next = lease(cluster.leader());

        cluster.await("another node has the lease", () -> cluster.await(next.acquire()));

        assertThat(cluster.time().elapsed().minus(losses.get(0))).isGreaterThan(Duration.ofSeconds(10));
    }

    @Test
    void aNodeWithoutAMajorityAcquiresNothing(Cluster cluster) {
        Node cut = cluster.node(1);
        Lease lease = lease(cut);
        cluster.faults().isolate(cut);
        Duration before = cluster.time().elapsed();

        assertThatThrownBy(() -> cluster.await(lease.acquire()))
                .isInstanceOf(LeaseTimeoutException.class)
                .hasMessageContaining("'shop-akka-sbr' was not acquired within 5000 ms");

        assertThat(cluster.time().elapsed().minus(before)).isLessThan(Duration.ofMillis(5100));
        assertThat(lease.checkLease()).isFalse();
        cluster.faults().heal();
        cluster.time().advance(Duration.ofSeconds(30));
        assertThat(locks(cluster)).isEmpty();
        assertThat(cluster.await(lease.acquire())).isTrue();
    }

    @Test
    void aReleaseWithoutAMajorityIsDeliveredLater(Cluster cluster) {
        Node cut = cluster.follower();
        Lease lease = lease(cut);
        cluster.await(lease.acquire());
        cluster.faults().isolate(cut);

        assertThatThrownBy(() -> cluster.await(lease.release())).isInstanceOf(LeaseTimeoutException.class);

        assertThat(lease.checkLease()).isFalse();
        cluster.faults().heal();
        assertThat(cluster.await(lease.release())).isTrue();
        assertThat(cluster.await(lease(cluster.leader()).acquire())).isTrue();
    }

    @Test
    @MurmurationTest(nodes = 1, config = "short-lease = ${murmuration.akka-lease} { heartbeat-timeout = 9 s }")
    void aTimeoutThatLocksCannotKeepIsRefused(Cluster cluster) {
        assertThatThrownBy(() -> lease(cluster.node(1), "short-lease"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("heartbeat-timeout of the lease must be at least"
                        + " murmuration.consensus.locks.session-ttl, 10000 ms, not 9000 ms");
    }

    private static List<LockEntry> locks(Cluster cluster) {
        return cluster.await(cluster.leader().coordination().locks().list());
    }
}
