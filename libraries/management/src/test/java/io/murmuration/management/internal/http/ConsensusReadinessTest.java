package io.murmuration.management.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.CoordinationStats;
import io.murmuration.consensus.bootstrap.NodeAdvertisement;
import io.murmuration.consensus.exchange.GroupStatus;
import io.murmuration.consensus.exchange.GroupStatus.ReplicaStatus;
import io.murmuration.consensus.exchange.ReplicaAddress;
import io.murmuration.consensus.internal.node.ArbiterWatch;
import io.murmuration.membership.member.Address;
import io.murmuration.membership.member.Attributes;
import io.murmuration.membership.member.Member;
import io.murmuration.membership.member.MemberState;
import io.murmuration.membership.member.MembershipEvent;
import io.murmuration.membership.member.NodeId;
import io.murmuration.membership.member.Tags;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The leader is replica 1 at h:1; this node has replica 2 at h:2. */
@Tag("real-time")
class ConsensusReadinessTest {

    private final StubNode node = new StubNode();
    private final StubStore store = new StubStore();
    private final ManagementApi api;

    ConsensusReadinessTest() throws IOException {
        InetSocketAddress anywhere = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        api = ManagementApi.start(node, ManagementApi.Settings.at(anywhere, false, List.of()));
    }

    @BeforeEach
    void joinTheGroup() {
        node.store = Optional.of(store);
        store.own = Optional.of(new ReplicaAddress(2, "alpha", "h:2"));
        store.groups.put("", StubStore.view(1, "leader", 42, 42));
    }

    @AfterEach
    void stop() {
        api.close();
    }

    private String ready(String query, int status) throws IOException {
        String host = "Host: 127.0.0.1:" + api.address().getPort() + "\r\n";
        try (RawRequest answer = new RawRequest(api.address(), "GET", "/health/ready" + query, host, "")) {
            String body = answer.body().strip();
            assertThat(answer.status()).as(body).isEqualTo(status);
            return body;
        }
    }

    @Test
    void aReplicaIsReadyWhenItHasAppliedWhatWasCommittedAtItsStart() throws IOException {
        store.groups.put("h:2", StubStore.view(2, "follower", 42, 38));
        assertThat(ready("?agreement", 503)).contains("\"ready\":false", "38 of the 42 entries");
        assertThat(ready("", 200)).isEqualTo("{\"ready\":true}");
        assertThat(ready("?agreement=false", 200)).isEqualTo("{\"ready\":true}");

        store.groups.put("", StubStore.view(1, "leader", 99, 99));
        store.groups.put("h:2", StubStore.view(2, "follower", 99, 42));
        assertThat(ready("?agreement", 200)).isEqualTo("{\"ready\":true}");
    }

    /** Isolates a node that leads the store, in which one other replica has that role. */
    private void isolateBeside(String role) {
        List<ReplicaStatus> replicas = List.of(
                new ReplicaStatus(new ReplicaAddress(1, "alpha", "h:1"), "leader", 42, true, ""),
                new ReplicaStatus(new ReplicaAddress(2, "beta", "h:2"), role, 42, false, ""));
        var own = new CoordinationStats.Replica(
                StubStore.view(1, "leader", 42, 42).with(replicas, 2), 0, null, null);
        node.stats = Optional.of(new CoordinationStats(List.of(own), List.of(), List.of(), null, 0, 0, null));
        node.publish(new MembershipEvent.ViewIsolated(node.view.version() + 1));
    }

    private void arbiter(long leaseMillis, String problem) {
        store.arbiter = Optional.of(new ArbiterWatch.Status("db", 1, leaseMillis, problem, "", false, Instant.EPOCH));
    }

    @Test
    void anIsolatedNodeIsReadyOnlyWhileItServesAsTheOnlyVoter() throws IOException {
        arbiter(30_000, "");
        isolateBeside("voter");
        assertThat(ready("", 503)).contains("the node is isolated");

        isolateBeside("learner");
        ready("", 200);

        store.refusesReads = true;
        assertThat(ready("", 503)).contains("the node is isolated");
    }

    @Test
    void anIsolatedVoterThatMayHaveBeenReplacedIsNotReady() throws IOException {
        isolateBeside("learner");
        ready("", 503);

        arbiter(0, "the folder is away");
        ready("", 503);
    }

    @Test
    void aNodeThatReachesTheArbiterIsNotReadyWhileTheLeaderWaitsForIt() throws IOException {
        group(1, "voter");
        arbiter(30_000, "");
        ready("?agreement", 200);

        store.refusesReads = true;
        assertThat(ready("?agreement", 503)).contains("may wait for the arbiter");
    }

    @Test
    void norIsANodeWithoutAnArbiter() throws IOException {
        group(1, "voter");
        String said = new NodeAdvertisement("h:1", 0xc1, 1, true, 3, NodeAdvertisement.State.INITIALISED, 2)
                .as(NodeAdvertisement.Kind.TRANSIENT)
                .withArbiterMark(0x0181)
                .text();
        Attributes attributes = new Attributes(
                1, new Address("127.0.0.1", 7101), Map.of(NodeAdvertisement.ENDPOINT, said), Tags.none(), 1, 1);
        Member leader = new Member(new NodeId("beta", 1), 0, MemberState.ALIVE, attributes);
        node.view = StubNode.view(1, node.view.member("alpha").orElseThrow(), leader);
        ready("?agreement", 200);

        store.refusesReads = true;
        assertThat(ready("?agreement", 503)).contains("may wait for the arbiter");
    }

    @Test
    void noNodeIsReadyWhileTheLeaderTakesNoCommands() throws IOException {
        group(1, "voter");
        GroupStatus leader = store.groups.get("");
        var waits = new GroupStatus.LogAccount(true, 5, List.of(), 1, "it owes a backup");
        store.groups.put("", leader.with(waits));
        assertThat(ready("?agreement", 503)).contains("it owes a backup");

        arbiter(0, "");
        assertThat(ready("?agreement", 503)).contains("it owes a backup");

        store.groups.put("", leader);
        ready("?agreement", 200);
    }

    /** Gives the group these voters beside the leader, and this node that role. */
    private void group(int others, String role) {
        List<ReplicaStatus> replicas = new ArrayList<>();
        replicas.add(new ReplicaStatus(new ReplicaAddress(1, "beta", "h:1"), "leader", 42, true, ""));
        replicas.add(new ReplicaStatus(store.own.orElseThrow(), role, 42, true, "replicate"));
        for (int id = 3; id < 3 + others; id++) {
            replicas.add(new ReplicaStatus(new ReplicaAddress(id, "n" + id, "h:" + id), "voter", 42, true, ""));
        }
        store.groups.put("", StubStore.view(1, "leader", 42, 42).with(replicas, 2));
        store.groups.put("h:2", StubStore.view(2, "follower", 42, 42).with(replicas, 2));
    }

    @Test
    void aLearnerWhoseVoteIsNeededIsReadyWhenItVotes() throws IOException {
        group(1, "learner");
        assertThat(ready("?agreement", 503)).contains("the vote of this node is needed", "the autopilot says");
        ready("", 200);

        group(1, "voter");
        ready("?agreement", 200);
    }

    @Test
    void aLearnerIsReadyWhileTheAutopilotIsPaused() throws IOException {
        group(1, "learner");
        store.paused = true;

        ready("?agreement", 200);
    }

    @Test
    void aLearnerThatWasReadyStaysReadyWhenAVoterIsLost() throws IOException {
        group(2, "learner");
        ready("?agreement", 200);

        group(1, "learner");
        ready("?agreement", 200);
    }

    private void advertiseNoReplica() {
        String said = new NodeAdvertisement("h:2", 0xc1, 0, true, 3, NodeAdvertisement.State.INITIALISED, 2)
                .as(NodeAdvertisement.Kind.TRANSIENT)
                .text();
        Attributes attributes = new Attributes(
                1, new Address("127.0.0.1", 7100), Map.of(NodeAdvertisement.ENDPOINT, said), Tags.none(), 1, 1);
        node.view = StubNode.view(1, new Member(new NodeId("alpha", 1), 0, MemberState.ALIVE, attributes));
        store.own = Optional.empty();
    }

    @Test
    void aTransientNodeThatHasNotAdvertisedItsReplicaYetIsNoClient() throws IOException {
        advertiseNoReplica();
        node.hasReplica = true;

        assertThat(ready("?agreement", 503)).contains("no replica yet");
    }

    @Test
    void aTransientClientStaysReadyWhileItGetsAReplica() throws IOException {
        advertiseNoReplica();
        ready("?agreement", 200);

        node.hasReplica = true;
        ready("?agreement", 200);
    }

    @Test
    void aNodeIsReadyWhenItsPortsServe() throws IOException {
        group(1, "voter");
        node.startingPort = Optional.of("a port is opening");
        assertThat(ready("?agreement", 503)).contains("a port is opening");
        ready("", 200);

        node.startingPort = Optional.empty();
        ready("?agreement", 200);
    }

    @Test
    void aNodeWithoutALeaderIsNotReady() throws IOException {
        store.failure = Optional.of(new IllegalStateException("no leader"));
        store.waiting = "2 of 3 nodes are here";

        assertThat(ready("?agreement", 503)).contains("no leader", "2 of 3 nodes");
        assertThat(ready("", 200)).isEqualTo("{\"ready\":true}");
    }

    @Test
    void aClientNeedsOnlyALeader() throws IOException {
        store.own = Optional.empty();
        assertThat(ready("?agreement", 503)).contains("no replica");

        store.client = true;
        assertThat(ready("?agreement", 200)).isEqualTo("{\"ready\":true}");
    }

    @Test
    void aNodeThatOnlyGossipsAndAWrongValueAreRefused() throws IOException {
        node.store = Optional.empty();

        assertThat(ready("?agreement", 503)).contains("takes no part in consensus");
        assertThat(ready("?agreement=maybe", 400)).contains("agreement", "maybe");
    }
}
