package io.murmuration.etcd.internal.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.consensus.GroupAdmin;
import io.murmuration.etcd.internal.MemoryPort;
import io.murmuration.etcd.internal.proto.LeaseLeasesRequest;
import io.murmuration.etcd.internal.proto.LeaseLeasesResponse;
import io.murmuration.etcd.internal.proto.Member;
import io.murmuration.etcd.internal.proto.MemberAddRequest;
import io.murmuration.etcd.internal.proto.MemberAddResponse;
import io.murmuration.etcd.internal.proto.MemberListRequest;
import io.murmuration.etcd.internal.proto.MemberListResponse;
import io.murmuration.etcd.internal.proto.MemberPromoteRequest;
import io.murmuration.etcd.internal.proto.MemberRemoveRequest;
import io.murmuration.etcd.internal.proto.MemberRemoveResponse;
import io.murmuration.etcd.internal.proto.MoveLeaderRequest;
import io.murmuration.etcd.internal.proto.ResponseHeader;
import io.murmuration.etcd.internal.proto.StatusRequest;
import io.murmuration.etcd.internal.proto.StatusResponse;
import io.murmuration.membership.member.MembershipView;
import io.murmuration.testkit.cluster.Cluster;
import io.murmuration.testkit.cluster.ClusterSettings;
import io.murmuration.testkit.cluster.Node;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("real-time")
class ClusterServiceTest {

    private static final String MEMBER = "etcdserverpb.Cluster/Member";

    private final Cluster cluster = Cluster.start(ClusterSettings.of(3));

    @AfterEach
    void close() {
        cluster.close();
    }

    private MemoryPort open(Node node) {
        MemoryPort port = new MemoryPort(cluster, node);
        port.services().listening(new InetSocketAddress(2379), "");
        return port;
    }

    private static String urlOf(Node node) {
        MembershipView view = node.membership().view();
        return "http://" + view.member(view.self()).orElseThrow().address().host() + ":2379";
    }

    private static List<Member> list(MemoryPort port) {
        return port.<MemberListResponse>call(MEMBER + "List", MemberListRequest.getDefaultInstance())
                .getMembersList();
    }

    private static Member add(MemoryPort port, String... urls) {
        var request =
                MemberAddRequest.newBuilder().addAllPeerURLs(List.of(urls)).setIsLearner(true);
        return port.<MemberAddResponse>call(MEMBER + "Add", request.build()).getMember();
    }

    private static List<Member> remove(MemoryPort port, long id) {
        var request = MemberRemoveRequest.newBuilder().setID(id);
        return port.<MemberRemoveResponse>call(MEMBER + "Remove", request.build())
                .getMembersList();
    }

    private static StatusResponse status(MemoryPort port) {
        return port.call("etcdserverpb.Maintenance/Status", StatusRequest.getDefaultInstance());
    }

    private static void moveLeader(MemoryPort port, long to) {
        port.call(
                "etcdserverpb.Maintenance/MoveLeader",
                MoveLeaderRequest.newBuilder().setTargetID(to).build());
    }

    @Test
    void aNodeThatRestartsAloneListsAllClientUrlsAndSaysThatNobodyLeads() {
        List<String> urls =
                cluster.nodes().stream().map(ClusterServiceTest::urlOf).toList();
        cluster.nodes().forEach(this::open);
        cluster.time().advance(Duration.ofSeconds(2));
        cluster.nodes().forEach(cluster.faults()::crash);
        cluster.faults().restart(cluster.node(1), cluster.node(2));
        cluster.leader();
        MemoryPort port = open(cluster.node(1));
        cluster.faults().crash(cluster.node(2));
        cluster.time().advance(Duration.ofSeconds(5));

        assertThat(cluster.node(1).membership().view().member("node-3")).isEmpty();
        assertThat(list(port))
                .filteredOn(member -> !member.getName().equals("node-2"))
                .flatExtracting(Member::getClientURLsList)
                .containsExactlyInAnyOrder(urls.get(0), urls.get(2));
        assertThat(status(port).getErrorsList()).containsExactly("etcdserver: no leader");
        assertThat(port.page("/health").status()).isEqualTo(503);
        assertThat(port.page("/readyz").status()).isEqualTo(503);
        assertThat(port.page("/livez").status()).isEqualTo(200);
        assertThat(port.page("/metrics").body()).contains("\netcd_server_has_leader 0\n");
    }

    @Test
    void anAddedMemberIsListedEverywhereAndChangesNeitherGroupNorRevision() {
        MemoryPort port = open(cluster.follower());
        cluster.time().advance(Duration.ofSeconds(1));
        long revision = status(port).getHeader().getRevision();
        Member added = add(port, "https://b:2380", "http://[::1]:2380");
        cluster.time().advance(Duration.ofSeconds(1));

        assertThat(list(open(cluster.leader()))).hasSize(4).contains(added);
        assertThat(cluster.await(cluster.leader().coordination().admin().status())
                        .replicas())
                .hasSize(3);
        assertThat(status(port).getHeader().getRevision()).isEqualTo(revision);
        assertThatThrownBy(() -> add(port, "http://b:2380")).hasMessage("etcdserver: Peer URLs already exists");
        assertThatThrownBy(() -> port.call(
                        MEMBER + "Promote",
                        MemberPromoteRequest.newBuilder().setID(added.getID()).build()))
                .hasMessage("etcdserver: can only promote a learner member which is in sync with leader");
        for (String bad :
                List.of("", "b:1", "http://b", "http://b:1/x", "http://a b:1", "http://" + "b".repeat(600) + ":1")) {
            assertThatThrownBy(() -> add(port, bad)).hasMessage("etcdserver: given member URLs are invalid");
        }
        assertThat(remove(port, added.getID())).hasSize(3);
    }

    @Test
    void addedMembersAreBounded() {
        MemoryPort port = new MemoryPort(cluster, cluster.leader());
        GroupAdmin admin = cluster.leader().coordination().admin();
        cluster.await(CompletableFuture.allOf(LongStream.rangeClosed(1, 256)
                .mapToObj(id -> admin.note(id, "voter http://late:" + id).toCompletableFuture())
                .toArray(CompletableFuture[]::new)));

        assertThatThrownBy(() -> add(port, "http://late:999")).hasMessageContaining("256 members are noted");
        remove(port, 1);
        assertThat(add(port, "http://late:999").getID()).isPositive();
    }

    @Test
    void aMemberThatRunsIsRemovedAndDoesNotJoinAgain() {
        MemoryPort port = open(cluster.leader());
        long follower = status(open(cluster.follower())).getHeader().getMemberId();

        assertThat(remove(port, follower)).extracting(Member::getID).doesNotContain(follower);
        cluster.time().advance(Duration.ofSeconds(20));

        assertThat(list(port)).hasSize(2);
    }

    @Test
    void onlyTheLeaderHandsOverAndHeadersFollowTheTerm() {
        Node next = cluster.follower();
        MemoryPort leader = open(cluster.leader());
        MemoryPort follower = open(next);
        ResponseHeader before = status(follower).getHeader();

        assertThatThrownBy(() -> moveLeader(follower, before.getMemberId())).hasMessage("etcdserver: not leader");
        assertThatThrownBy(() -> moveLeader(leader, 5)).hasMessage("etcdserver: bad leader transferee");
        moveLeader(leader, before.getMemberId());

        LeaseLeasesResponse after =
                follower.call("etcdserverpb.Lease/LeaseLeases", LeaseLeasesRequest.getDefaultInstance());
        assertThat(cluster.leader()).isSameAs(next);
        assertThat(after.getHeader().getRaftTerm()).isEqualTo(before.getRaftTerm() + 1);
        assertThat(after.getHeader().getClusterId()).isNotZero();
    }

    @Test
    void aClientFromOutsideIsSentToNoLoopbackAddress() throws UnknownHostException {
        InetAddress outside = InetAddress.getByAddress(new byte[] {10, 9, 0, 1});
        Member member = Member.newBuilder()
                .addAllClientURLs(
                        List.of("http://127.0.0.1:2379", "https://[0:0:0:0:0:0:0:1]:1", "http://10.9.0.2:2379"))
                .build();

        assertThat(ClientUrl.seenAt(outside, member).getClientURLsList())
                .containsExactly("http://10.9.0.1:2379", "https://10.9.0.1:1", "http://10.9.0.2:2379");
        assertThat(ClientUrl.seenAt(InetAddress.getLoopbackAddress(), member)).isEqualTo(member);
    }
}
