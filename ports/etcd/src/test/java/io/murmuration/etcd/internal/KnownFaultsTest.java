package io.murmuration.etcd.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Message;
import io.murmuration.etcd.internal.call.Code;
import io.murmuration.etcd.internal.call.Method;
import io.murmuration.etcd.internal.proto.AuthenticateResponse;
import io.murmuration.etcd.internal.proto.LeaseKeepAliveResponse;
import io.murmuration.etcd.internal.proto.PutResponse;
import io.murmuration.etcd.internal.proto.RangeResponse;
import io.murmuration.etcd.internal.proto.StatusResponse;
import io.murmuration.etcd.internal.proto.WatchResponse;
import io.murmuration.testkit.cluster.Cluster;
import io.murmuration.testkit.cluster.ClusterSettings;
import io.murmuration.testkit.cluster.Node;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Faults that were reported of other servers of this API. */
@Tag("real-time")
class KnownFaultsTest {

    private static final String KV = "etcdserverpb.KV/";
    private static final String AUTH = "etcdserverpb.Auth/";
    private static final String LEASE = "etcdserverpb.Lease/Lease";
    private static final String WATCH = "etcdserverpb.Watch/Watch";
    private static final Map<String, String> NOBODY = Map.of();

    private final Cluster cluster = Cluster.start(
            new ClusterSettings(3, 1, "murmuration.consensus.raft { snapshot-entries = 100, kept-entries = 10 }"));
    private final Node follower = cluster.follower();
    private final MemoryPort leading = new MemoryPort(cluster, cluster.leader());
    private MemoryPort port = new MemoryPort(cluster, follower);

    @AfterEach
    void stop() {
        cluster.close();
    }

    @SuppressWarnings("TypeParameterUnusedInFormals") // the test knows the type of the response
    private static <R extends Message> R call(MemoryPort at, String method, String text, Map<String, String> sender) {
        return at.call(method, at.parse(method, text), sender);
    }

    private long put(String key, Map<String, String> sender) {
        PutResponse response = call(leading, KV + "Put", "key: '" + key + "'", sender);
        return response.getHeader().getRevision();
    }

    private <R extends Message> MemoryPort.Client<R> open(String method, String text, Map<String, String> sender) {
        return port.<R>open(method, sender).request(port.parse(method, text));
    }

    private MemoryPort.Client<WatchResponse> watch(String text, Map<String, String> sender) {
        MemoryPort.Client<WatchResponse> stream = open(WATCH, "create_request { " + text + " }", sender);
        stream.await(0);
        return stream;
    }

    private static List<Long> revisions(MemoryPort.Client<WatchResponse> stream) {
        return stream.responses.stream()
                .flatMap(response -> response.getEventsList().stream())
                .map(event -> event.getKv().getModRevision())
                .toList();
    }

    private void restart() {
        cluster.faults().crash(follower);
        cluster.faults().restart(follower);
        port = new MemoryPort(cluster, follower);
    }

    private void pass(int seconds) {
        cluster.time().advance(Duration.ofSeconds(seconds));
    }

    @Test
    void aDeleteAtTheCompactedRevisionIsWatchedAlsoAfterASnapshotAndARestart() {
        put("k", NOBODY);
        call(leading, KV + "DeleteRange", "key: 'k'", NOBODY);
        put("k", NOBODY);
        call(leading, KV + "Compact", "revision: 3", NOBODY);
        for (int round = 0; round < 2; round++) {
            var stream = watch("key: 'k' start_revision: 3", NOBODY);
            pass(1);
            assertThat(revisions(stream)).containsExactly(3L, 4L);
            for (int i = 0; i < 120; i++) {
                put("other", NOBODY);
            }
            restart();
        }
    }

    @Test
    void watchesOfANodeThatInstallsASnapshotGetEachEventOnceAndNoneBeforeTheirStart() {
        var present = watch("key: 'k'", NOBODY);
        var future = watch("key: 'k' start_revision: 200", NOBODY);
        put("k", NOBODY);
        present.await(1);
        cluster.faults().isolate(follower);
        for (int i = 3; i <= 250; i++) {
            put("k", NOBODY);
        }
        cluster.faults().heal();
        cluster.await("the last event", () -> revisions(future).contains(250L));
        put("k", NOBODY);
        pass(1);

        assertThat(revisions(present))
                .isEqualTo(LongStream.rangeClosed(2, 251).boxed().toList());
        assertThat(revisions(future))
                .isEqualTo(LongStream.rangeClosed(200, 251).boxed().toList());
    }

    @Test
    void noProgressLetsAClientResumeAWatchBeforeItsStart() {
        var stream = watch("key: 'k' start_revision: 4 progress_notify: true", NOBODY);
        Message progress = port.parse(WATCH, "progress_request {}");
        stream.request(progress);
        pass(6);
        assertThat(stream.responses).hasSize(1);

        put("other", NOBODY);
        put("other", NOBODY);
        assertThat(stream.request(progress).await(1).getHeader().getRevision()).isEqualTo(3);
    }

    @Test
    void aLeaderThatWasStuckRevokesNoLeaseThatItsSuccessorHasRenewed() {
        Node stuck = cluster.leader();
        call(port, LEASE + "Grant", "ID: 7 TTL: 5", NOBODY);
        call(port, KV + "Put", "key: 'k' lease: 7", NOBODY);
        cluster.faults().pause(stuck);
        for (int second = 0; second < 20; second++) {
            LeaseKeepAliveResponse renewed = call(port, LEASE + "KeepAlive", "ID: 7", NOBODY);
            assertThat(renewed.getTTL()).isEqualTo(5);
            if (second == 12) {
                cluster.faults().resume(stuck);
            }
            pass(1);
        }
        RangeResponse found = call(leading, KV + "Range", "key: 'k'", NOBODY);
        assertThat(found.getCount()).isEqualTo(1);

        call(leading, LEASE + "Revoke", "ID: 7", NOBODY);
        LeaseKeepAliveResponse revoked = call(port, LEASE + "KeepAlive", "ID: 7", NOBODY);
        assertThat(revoked.getTTL()).isZero();
    }

    @Test
    void callsThatAskForALeaderEndWithoutOne() {
        Map<String, String> hasLeader = Map.of("hasleader", "true");
        call(port, LEASE + "Grant", "ID: 7 TTL: 600", NOBODY);
        var renewals = open(LEASE + "KeepAlive", "ID: 7", hasLeader);
        var patient = open(LEASE + "KeepAlive", "ID: 7", NOBODY);
        renewals.await(0);
        patient.await(0);
        cluster.faults().isolate(follower);

        assertThat(cluster.await(renewals.ended, Duration.ofSeconds(5))).hasMessage("etcdserver: no leader");
        assertThat(patient.ended).isNotDone();
        for (Method method : port.services().methods().all()) {
            var refused = open(method.name(), "", hasLeader);
            assertThat(cluster.await(refused.ended, Duration.ofMillis(10)))
                    .as(method.name())
                    .hasMessage("etcdserver: no leader");
        }
        cluster.faults().heal();
        pass(10);
        call(port, KV + "Put", "key: 'k'", hasLeader);
    }

    @Test
    void aNodeThatKnowsNoClusterRefusesBeforeClientsGiveUp() {
        StatusResponse status = call(port, "etcdserverpb.Maintenance/Status", "", NOBODY);
        String id = Long.toUnsignedString(status.getHeader().getMemberId());
        call(leading, "etcdserverpb.Cluster/MemberRemove", "ID: " + id, NOBODY);
        pass(2);
        cluster.faults().isolate(follower);
        port = new MemoryPort(cluster, follower);

        assertThat(cluster.await(open(KV + "Put", "key: 'k'", NOBODY).ended, Duration.ofSeconds(4))
                        .code())
                .isEqualTo(Code.UNAVAILABLE);
    }

    @Test
    void aNodeThatInstallsASnapshotKnowsItsUsersAndTokensAlsoAfterARestart() {
        put("k", NOBODY);
        var ofNobody = watch("key: 'k'", NOBODY);
        cluster.faults().isolate(follower);
        call(leading, AUTH + "UserAdd", "name: 'root'", NOBODY);
        call(leading, AUTH + "RoleAdd", "name: 'root'", NOBODY);
        call(leading, AUTH + "UserGrantRole", "user: 'root' role: 'root'", NOBODY);
        call(leading, AUTH + "AuthEnable", "", NOBODY);
        AuthenticateResponse login = call(leading, AUTH + "Authenticate", "name: 'root'", NOBODY);
        Map<String, String> root = Map.of("token", login.getToken());
        for (int i = 0; i < 120; i++) {
            put("k", root);
        }
        cluster.faults().heal();

        assertThat(ofNobody.await(1).getCanceled()).isTrue();
        String read = "key: 'k' serializable: true";
        for (int round = 0; round < 2; round++) {
            pass(5);
            RangeResponse found = call(port, KV + "Range", read, root);
            assertThat(found.getKvs(0).getVersion()).isEqualTo(121);
            assertThatThrownBy(() -> call(port, KV + "Range", read, NOBODY)).hasMessageEndingWith("name is empty");
            restart();
        }
    }
}
