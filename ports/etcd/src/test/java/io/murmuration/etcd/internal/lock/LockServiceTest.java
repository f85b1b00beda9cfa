package io.murmuration.etcd.internal.lock;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.KeyValue;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.etcd.internal.MemoryPort;
import io.murmuration.etcd.internal.call.Code;
import io.murmuration.etcd.internal.call.Headers;
import io.murmuration.etcd.internal.proto.CampaignRequest;
import io.murmuration.etcd.internal.proto.CampaignResponse;
import io.murmuration.etcd.internal.proto.LeaderKey;
import io.murmuration.etcd.internal.proto.LeaderRequest;
import io.murmuration.etcd.internal.proto.LeaderResponse;
import io.murmuration.etcd.internal.proto.LockRequest;
import io.murmuration.etcd.internal.proto.LockResponse;
import io.murmuration.etcd.internal.proto.ProclaimRequest;
import io.murmuration.etcd.internal.proto.ResignRequest;
import io.murmuration.etcd.internal.proto.UnlockRequest;
import io.murmuration.testkit.cluster.Cluster;
import io.murmuration.testkit.cluster.ClusterSettings;
import io.murmuration.testkit.cluster.Node;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The tests share a cluster, and each has names and leases of its own. */
@Tag("real-time")
class LockServiceTest {

    private static final String ELECTION = "v3electionpb.Election/";

    private static Cluster cluster;

    private final Node own = cluster.follower();
    private final Coordination node = own.coordination();
    private final MemoryPort port = new MemoryPort(cluster, own);

    @BeforeAll
    static void start() {
        cluster = Cluster.start(ClusterSettings.of(3));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void waitersGetTheLockInTheOrderOfTheirKeysCreation() {
        cluster.await(node.kv().put("order/of-a-recipe", ""));
        var first = lock("order", lease(0x1f));
        var second = lock("order", lease(0x1a));
        assertThat(keys("order")).containsExactly("order/of-a-recipe", "order/1f", "order/1a");
        assertThat(first.responses).isEmpty();

        unlock("order/of-a-recipe");
        assertThat(first.await(0).getKey().toStringUtf8()).isEqualTo("order/1f");
        settle();
        assertThat(second.responses).isEmpty();

        cluster.await(node.leases().revoke(0x1f));
        assertThat(second.await(0).getKey().toStringUtf8()).isEqualTo("order/1a");
    }

    @Test
    void aCancelledWaiterLeavesAndTheNextStillWaitsForTheHolder() {
        lock("cancel", lease(0x21));
        var cancelled = lock("cancel", lease(0x22));
        var next = lock("cancel", lease(0x23));

        cancelled.cancel();
        settle();

        assertThat(keys("cancel")).containsExactly("cancel/21", "cancel/23");
        assertThat(next.responses).isEmpty();
    }

    @Test
    void aCallThatIsCancelledAtOnceLeavesNoKeyAndTakesNoneFromAHolder() {
        lock("held", lease(0x31));

        port.atOnce(() -> {
            open("v3lockpb.Lock/Lock", request("held", 0x31)).cancel();
            open("v3lockpb.Lock/Lock", request("free", 0x31)).cancel();
        });
        settle();

        assertThat(keys("held")).containsExactly("held/31");
        assertThat(keys("free")).isEmpty();
        assertThat(lock("held", 0x31).responses).hasSize(1);
    }

    @Test
    void aWaiterWhoseLeaseEndsGetsAnErrorAtOnce() {
        lock("ends", lease(0x41));
        var waiter = lock("ends", lease(0x42));

        cluster.await(node.leases().revoke(0x42));

        assertThat(cluster.await(waiter.ended, Duration.ofSeconds(1))).hasMessage("mutex: session is expired");
        assertThat(waiter.responses).isEmpty();
    }

    @Test
    void aWaiterKeepsItsPlaceWhileItsNodeIsCutOff() {
        lock("cut", lease(0x51));
        var waiter = lock("cut", lease(0x52));
        var cancelled = lock("cut", lease(0x53));
        cluster.await(cluster.leader().coordination().kv().delete("cut/51"));
        cluster.faults().isolate(own);
        cancelled.cancel();
        cluster.time().advance(Duration.ofSeconds(25));
        cluster.faults().heal();

        assertThat(waiter.await(0).getKey().toStringUtf8()).isEqualTo("cut/52");
        cluster.time().advance(Duration.ofSeconds(10));
        assertThat(keys("cut")).containsExactly("cut/52");
    }

    @Test
    void withoutALeaseTheLockIsHeldForAMinute() {
        String key = lock("minute", 0).await(0).getKey().toStringUtf8();
        long lease = Long.parseLong(key.substring("minute/".length()), 16);

        assertThat(cluster.await(node.leases().describe(lease)).ttlMillis()).isEqualTo(60_000);
        assertThat(cluster.await(node.kv().get(key)).orElseThrow().session()).isEqualTo(lease);
    }

    @Test
    void anUnknownLeaseIsAnErrorWithTheCodeOfEtcdsRecipes() {
        var failure = cluster.await(lock("unknown", 0x61).ended);

        assertThat(failure).hasMessage("etcdserver: requested lease not found");
        assertThat(failure.code()).isEqualTo(Code.UNKNOWN);
    }

    @Test
    void callsBeyondTheLimitAreRefusedUntilOthersEnd() {
        new LockService(new Headers(node), 1).addTo(port.services().methods());
        lock("limit", 0x70);
        lock("limit", lease(0x71));
        var waiter = lock("limit", lease(0x72));
        assertThat(cluster.await(lock("other", 0x72).ended).code()).isEqualTo(Code.RESOURCE_EXHAUSTED);

        waiter.cancel();
        settle();

        assertThat(lock("other", 0x72).responses).hasSize(1);
    }

    @Test
    void anObserverIsToldOfEachLeaderAndValueAlsoIfItReadsLate() {
        LeaderRequest chair =
                LeaderRequest.newBuilder().setName(copyFromUtf8("chair")).build();
        MemoryPort.Client<LeaderResponse> observer = open(ELECTION + "Observe", chair);
        settle();
        observer.full(true);
        LeaderKey ann = campaign("chair", lease(0x81), "ann").await(0).getLeader();
        var bob = campaign("chair", lease(0x82), "bob");
        proclaim(ann, "ann 2");
        campaign("chair", 0x81, "ann 3").await(0);
        port.call(ELECTION + "Resign", ResignRequest.newBuilder().setLeader(ann).build());
        bob.await(0);
        assertThat(observer.responses).hasSize(1);

        observer.full(false);
        observer.await(4);

        assertThat(observer.responses)
                .extracting(each -> each.getKv().getValue().toStringUtf8())
                .as("a repeated campaign first writes the key as it is")
                .containsExactly("ann", "ann 2", "ann 2", "ann 3", "bob");
        assertThat(port.<LeaderResponse>call(ELECTION + "Leader", chair).getKv())
                .isEqualTo(observer.responses.get(4).getKv());
        assertThatThrownBy(() -> proclaim(ann, "late")).hasMessage("election: not leader");
        assertThatThrownBy(() -> port.call(ELECTION + "Resign", ResignRequest.getDefaultInstance()))
                .hasMessage("\"leader\" field must be provided");
    }

    /** The first call's node is cut off before or after it has written the key. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aCallThatWasGivenUpNeverDeletesWhatItsRepetitionHasWon(boolean hasWritten) {
        String name = "again-" + hasWritten;
        long ann = lease(hasWritten ? 0x91 : 0x92);
        MemoryPort other = new MemoryPort(cluster, cluster.leader());
        lock(name + "-before", ann);
        cluster.await(node.kv().put(name + "/holder", ""));
        MemoryPort.Client<LockResponse> first = hasWritten ? lock(name, ann) : null;
        cluster.faults().isolate(own);
        (hasWritten ? first : lock(name, ann)).cancel();

        MemoryPort.Client<LockResponse> second =
                other.<LockResponse>open("v3lockpb.Lock/Lock", Map.of()).request(request(name, ann));
        settle();
        cluster.await(cluster.leader().coordination().kv().delete(name + "/holder"));
        String won = second.await(0).getKey().toStringUtf8();
        cluster.faults().heal();
        cluster.time().advance(Duration.ofSeconds(20));

        assertThat(keys(name)).containsExactly(won);
    }

    @Test
    void aCallWhoseKeyAnotherCallHasTakenAlongJoinsAgain() {
        lock("shared", lease(0xa1));
        var stays = lock("shared", lease(0xa2));
        lock("shared", 0xa2).cancel();
        settle();
        unlock("shared/a1");

        assertThat(stays.await(0).getKey().toStringUtf8()).isEqualTo("shared/a2");
    }

    @Test
    void anUnlockAndACampaignThatWereGivenUpChangeNothingThatWasWonSince() {
        long ann = lease(0xb1);
        MemoryPort other = new MemoryPort(cluster, cluster.leader());
        ByteString key = lock("late", ann).await(0).getKey();
        UnlockRequest unlock = UnlockRequest.newBuilder().setKey(key).build();
        cluster.faults().isolate(own);
        var givenUp = List.of(open("v3lockpb.Lock/Unlock", unlock), campaign("late-vote", ann, "old"));
        givenUp.forEach(MemoryPort.Client::cancel);

        other.call("v3lockpb.Lock/Unlock", unlock);
        other.call("v3lockpb.Lock/Lock", request("late", ann));
        other.call(
                ELECTION + "Campaign",
                other.parse(ELECTION + "Campaign", "name: 'late-vote' lease: 0xb1 value: 'new'"));
        cluster.faults().heal();
        cluster.time().advance(Duration.ofSeconds(20));

        assertThat(keys("late")).containsExactly("late/b1");
        assertThat(cluster.await(node.kv().get("late-vote/b1"))
                        .orElseThrow()
                        .value()
                        .utf8())
                .isEqualTo("new");
    }

    @Test
    void aLockThatWasWonAndReleasedElsewhereDoesNotComeBack() {
        long ann = lease(0xc1);
        MemoryPort other = new MemoryPort(cluster, cluster.leader());
        cluster.await(node.kv().put("back/holder", ""));
        var unheard = lock("back", ann);
        cluster.faults().isolate(own);

        cluster.await(cluster.leader().coordination().kv().delete("back/holder"));
        LockResponse won = other.call("v3lockpb.Lock/Lock", request("back", ann));
        other.call(
                "v3lockpb.Lock/Unlock",
                UnlockRequest.newBuilder().setKey(won.getKey()).build());
        cluster.faults().heal();

        assertThat(cluster.await(unheard.ended)).isNotNull();
        assertThat(keys("back")).isEmpty();
    }

    /** Calls for a lock or an election are given up at any time, and repeated at any node. */
    @Test
    @Tag("slow")
    void noTwoLeasesHoldAtOnceWhileCallsAreRepeatedInPartitions() {
        List<MemoryPort> ports = cluster.nodes().stream()
                .map(each -> new MemoryPort(cluster, each))
                .toList();
        for (int seed = 0; seed < Integer.getInteger("murmuration.seeds", 48) / 4; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            String name = "history-" + seed;
            List<Contender> all = List.of(new Contender(), new Contender(), new Contender());
            int cut = 0;
            for (int step = 0; step < 60; step++) {
                Contender next = all.get(random.nextInt(3));
                if (!next.holds()) {
                    next.askAgain(ports.get(random.nextInt(3)), name, seed % 2 == 0);
                } else if (random.nextInt(4) == 0) {
                    next.release(cluster.nodes().get((cut + 1) % 3));
                }
                if (step % 15 == 5) {
                    cut = random.nextInt(3);
                    cluster.faults().isolate(cluster.nodes().get(cut));
                } else if (step % 15 == 14) {
                    cluster.faults().heal();
                }
                cluster.time().advance(Duration.ofMillis(random.nextInt(400)));
                assertThat(all)
                        .as("seed %d, step %d", seed, step)
                        .filteredOn(Contender::holds)
                        .hasSizeLessThan(2);
            }
            cluster.time().advance(Duration.ofSeconds(10));
            assertThat(all).as("seed %d", seed).filteredOn(Contender::holds).hasSizeLessThan(2);
            all.forEach(each -> cluster.await(node.leases().revoke(each.lease)));
        }
    }

    /** A client with one lease. It releases by revoking that, and then takes another. */
    private static final class Contender {

        private long lease = grant(cluster.leader());
        private MemoryPort.Client<Message> call;

        private static long grant(Node at) {
            return cluster.await(at.coordination().leases().grant(Duration.ofHours(1)));
        }

        boolean holds() {
            return call != null && !call.responses.isEmpty();
        }

        void askAgain(MemoryPort at, String name, boolean locks) {
            if (call != null) {
                call.cancel();
            }
            CampaignRequest campaign = CampaignRequest.newBuilder()
                    .setName(copyFromUtf8(name))
                    .setLease(lease)
                    .build();
            call = at.open(locks ? "v3lockpb.Lock/Lock" : ELECTION + "Campaign", Map.of())
                    .request(locks ? request(name, lease) : campaign);
        }

        void release(Node at) {
            call = null;
            cluster.await(at.coordination().leases().revoke(lease));
            lease = grant(at);
        }
    }

    private long lease(long id) {
        return cluster.await(node.leases().grant(id, Duration.ofHours(1)));
    }

    private static LockRequest request(String name, long lease) {
        return LockRequest.newBuilder()
                .setName(copyFromUtf8(name))
                .setLease(lease)
                .build();
    }

    private <R extends Message> MemoryPort.Client<R> open(String method, Message request) {
        return port.<R>open(method, Map.of()).request(request);
    }

    private MemoryPort.Client<LockResponse> lock(String name, long lease) {
        MemoryPort.Client<LockResponse> call = open("v3lockpb.Lock/Lock", request(name, lease));
        settle();
        return call;
    }

    private void unlock(String key) {
        port.call(
                "v3lockpb.Lock/Unlock",
                UnlockRequest.newBuilder().setKey(copyFromUtf8(key)).build());
    }

    private MemoryPort.Client<CampaignResponse> campaign(String name, long lease, String value) {
        MemoryPort.Client<CampaignResponse> call = open(
                ELECTION + "Campaign",
                CampaignRequest.newBuilder()
                        .setName(copyFromUtf8(name))
                        .setLease(lease)
                        .setValue(copyFromUtf8(value))
                        .build());
        settle();
        return call;
    }

    private void proclaim(LeaderKey leader, String value) {
        port.call(
                ELECTION + "Proclaim",
                ProclaimRequest.newBuilder()
                        .setLeader(leader)
                        .setValue(copyFromUtf8(value))
                        .build());
    }

    private void settle() {
        cluster.time().advance(Duration.ofMillis(200));
    }

    private List<String> keys(String name) {
        Op.Range all = Op.Range.of(KeyRange.prefix(Bytes.of(name + "/")));
        return cluster.await(node.kv().find(all, ReadMode.LINEARIZABLE)).entries().stream()
                .sorted(Comparator.comparingLong(KeyValue::createRevision))
                .map(entry -> entry.key().utf8())
                .toList();
    }
}
