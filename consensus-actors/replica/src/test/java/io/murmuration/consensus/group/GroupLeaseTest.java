package io.murmuration.consensus.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.api.Reason;
import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.exchange.Response;
import io.murmuration.consensus.exchange.Response.SessionState;
import io.murmuration.consensus.machine.FeatureLevel;
import io.murmuration.consensus.session.SessionTable;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Leases whose id must be new, and leases of more than a day (S-12). */
class GroupLeaseTest {

    private static final long LEASE = 0xabc;
    private static final long SESSION = 0xdef;
    private static final long TWO_DAYS = Duration.ofDays(2).toMillis();

    /** Takes a snapshot after every few entries. */
    private Cluster cluster = new Cluster(3, 3, Cluster.limits(2, 1_000));

    private Response create(long ttlMillis, long creation) {
        return cluster.ask(
                cluster.leader(), new Request.OpenSession(cluster.nextId(), LEASE, ttlMillis, true, null, creation));
    }

    private static boolean isCreated(Response response) {
        return response instanceof Response.Done done && done.body().length == 0;
    }

    private List<SessionState> sessions() {
        return ((Response.Sessions) cluster.ask(cluster.leader(), new Request.ListSessions(cluster.nextId())))
                .sessions();
    }

    /** Lets time pass in one step, then restarts all replicas from their snapshots. */
    private void restartAfter(Duration time) {
        cluster.leader();
        cluster.now += time.toNanos();
        cluster.ticks(4);
        cluster.nodes.values().forEach(Node::restart);
        cluster.leader();
        cluster.ticks(2);
    }

    @Test
    void leasesLeaveTheLastPlacesToSessions() {
        GroupSettings.Limits usual = GroupSettings.Limits.DEFAULT;
        cluster = new Cluster(
                1,
                1,
                new GroupSettings.Limits(
                        usual.turnEffort(),
                        usual.snapshotEntries(),
                        usual.snapshotBytes(),
                        0,
                        usual.hashEvery(),
                        2_000,
                        100,
                        usual.maxTtlMillis(),
                        usual.sessionWindow()));
        Node leader = cluster.leader();
        long leases = 0;
        while (cluster.ask(leader, new Request.OpenSession(cluster.nextId(), leases + 1, 60_000, true))
                instanceof Response.Done) {
            leases++;
        }

        assertThat(leases).isEqualTo(1_998);
        assertThat(cluster.open(leader, 5_000, 60_000)).isInstanceOf(Response.Done.class);
        assertThat(cluster.open(leader, 5_001, 60_000)).isInstanceOf(Response.Done.class);
    }

    @Test
    void aRetryOfACreationSucceedsAndAnotherCreationDoesNot() {
        assertThat(isCreated(create(60_000, 1))).isTrue();
        restartAfter(Duration.ZERO);

        assertThat(isCreated(create(60_000, 1))).isTrue();
        assertThat(((Response.Done) create(5_000, 2)).body()).isNotEmpty();
        assertThat(sessions()).extracting(SessionState::ttlMillis).containsExactly(60_000L);
    }

    @Test
    void theIdOfAnEndedLeaseIsFreeButNotForALateRetry() {
        create(60_000, 1);
        cluster.ask(cluster.leader(), new Request.CloseSession(cluster.nextId(), LEASE));

        assertThat(create(60_000, 1)).isInstanceOf(Response.Failed.class);
        assertThat(isCreated(create(60_000, 2))).isTrue();
    }

    @Test
    void aKeepAliveForLeasesLeavesSessionsAlone() {
        create(1_000, 1);
        cluster.open(cluster.leader(), SESSION, 1_000);
        cluster.ticks(15);

        Response answer = cluster.ask(
                cluster.leader(), new Request.KeepAlive(cluster.nextId(), new long[] {SESSION, LEASE, 5}, true));
        cluster.ticks(10);

        assertThat(((Response.Sessions) answer).sessions())
                .containsExactly(new SessionState(LEASE, 1_000, 1_000, true));
        assertThat(cluster.leader().machine.ended).containsExactly(SESSION);
    }

    @Test
    void aLongLeaseExpiresThoughAllNodesRestartEveryFiveHours() {
        create(TWO_DAYS, 1);
        int hours = 0;

        while (!sessions().isEmpty() && hours < 200) {
            restartAfter(Duration.ofHours(5));
            hours += 5;
        }

        assertThat(hours).isEqualTo(50);
    }

    @Test
    void theRenewalOfALongLeaseOutlastsARestart() {
        create(TWO_DAYS, 1);
        restartAfter(Duration.ofHours(40));

        assertThat(((Response.Renewed) cluster.keepAlive(cluster.leader(), LEASE)).renewed())
                .containsExactly(LEASE);
        restartAfter(Duration.ofHours(40));

        assertThat(Duration.ofMillis(sessions().get(0).remainingMillis()))
                .isBetween(Duration.ofHours(8), Duration.ofHours(8).plusMinutes(1));
    }

    @Test
    void theRenewalOfALongLeaseIsConfirmedOnceTheLogHoldsIt() {
        create(TWO_DAYS, 1);
        restartAfter(Duration.ofHours(1));
        Node leader = cluster.leader();
        cluster.nodes.values().forEach(node -> node.diskStalls = node != leader);
        Request.KeepAlive keepAlive = new Request.KeepAlive(cluster.nextId(), new long[] {LEASE});

        leader.ask(keepAlive);
        cluster.settle();
        assertThat(leader.answer(keepAlive.id())).isNull();

        cluster.nodes.values().forEach(node -> node.diskStalls = false);
        cluster.settle();
        assertThat(leader.answer(keepAlive.id())).isInstanceOf(Response.Renewed.class);
    }

    @Test
    void aLongLeaseCostsAnIdleGroupAnEntryInTenMinutesAndNoneForRenewalsOfSessions() {
        create(TWO_DAYS, 1);
        restartAfter(Duration.ofHours(1));
        cluster.now += Duration.ofHours(1).toNanos();
        cluster.open(cluster.leader(), SESSION, 60_000);
        long before = cluster.leader().replica.raft().lastIndex();

        for (int halfMinutes = 0; halfMinutes < 22; halfMinutes++) {
            cluster.ticks(600);
            cluster.keepAlive(cluster.leader(), SESSION);
        }

        assertThat(cluster.leader().replica.raft().lastIndex()).isEqualTo(before + 1);
    }

    @Test
    void theLongestLeaseDelaysNoOtherAndDoesNotExpire() {
        create(SessionTable.MAX_LEASE_TTL_MILLIS, 1);
        cluster.open(cluster.leader(), SESSION, 1_000);
        cluster.keepAlive(cluster.leader(), LEASE);
        cluster.ticks(25);
        assertThat(cluster.leader().machine.ended).containsExactly(SESSION);

        restartAfter(Duration.ofDays(3_650));

        assertThat(Duration.ofMillis(
                        SessionTable.MAX_LEASE_TTL_MILLIS - sessions().get(0).remainingMillis()))
                .isBetween(Duration.ofDays(3_649), Duration.ofDays(3_650));
        assertThat(create(SessionTable.MAX_LEASE_TTL_MILLIS + 1, 2)).isInstanceOf(Response.Failed.class);
    }

    @Test
    void aGroupWithAnOlderReplicaRefusesBoth() {
        cluster = new Cluster(
                2,
                GroupSettings.Limits.DEFAULT,
                4_711,
                List.of(Node.address(1), Node.address(2).atLevel(FeatureLevel.ETCD - 1)));

        assertThat(List.of(create(60_000, 1), create(TWO_DAYS, 0)))
                .extracting(refused -> ((Response.Failed) refused).reason())
                .containsOnly(Reason.UNSUPPORTED);
    }
}
