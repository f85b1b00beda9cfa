package io.murmuration.consensus.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.exchange.Request;
import io.murmuration.consensus.exchange.Response;
import io.murmuration.consensus.session.SessionValidity;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Expiry of sessions while the leader changes often (S-3, S-4, S-6). */
class GroupRenewalTest {

    private static final long SESSION = 0xabc;
    private static final long TTL_MILLIS = 6_000;
    private static final int TTL_TICKS = (int) (TTL_MILLIS * 1_000_000 / Cluster.TICK_NANOS);
    private static final int TWO_SECONDS = (int) (2_000_000_000L / Cluster.TICK_NANOS);

    private record Sent(Node to, long id, long nanos) {}

    private static void handOver(Cluster cluster, Node leader) {
        leader.ask(new Request.TransferLeader(cluster.nextId(), cluster.follower().id));
        cluster.settle();
    }

    @Test
    void aSessionThatIsNotRenewedExpiresThoughTheLeaderChangesEveryTwoSeconds() {
        Cluster cluster = new Cluster(3);
        cluster.open(cluster.leader(), SESSION, TTL_MILLIS);
        int led = 0;

        while (cluster.leader().machine.ended.isEmpty() && led < 10 * TTL_TICKS) {
            Node leader = cluster.leader();
            cluster.ticks(TWO_SECONDS);
            led += TWO_SECONDS;
            handOver(cluster, leader);
        }

        assertThat(led).isBetween(TTL_TICKS, 3 * TTL_TICKS);
    }

    /** Otherwise the next leader would not know of the renewal. */
    @Test
    void aNewLeaderConfirmsARenewalOnceTheLogHoldsIt() {
        Cluster cluster = new Cluster(3);
        Node first = cluster.leader();
        cluster.open(first, SESSION, TTL_MILLIS);
        handOver(cluster, first);
        Node leader = cluster.leader();
        cluster.ticks(2);
        cluster.nodes.values().forEach(node -> node.diskStalls = node != leader);
        Request.KeepAlive keepAlive = new Request.KeepAlive(cluster.nextId(), new long[] {SESSION});

        leader.ask(keepAlive);
        cluster.settle();
        assertThat(leader.answer(keepAlive.id())).isNull();

        cluster.nodes.values().forEach(node -> node.diskStalls = false);
        cluster.settle();
        assertThat(leader.answer(keepAlive.id())).isInstanceOf(Response.Renewed.class);
    }

    /** Its client relies on the renewal, although the log shows that the session was silent. */
    @Test
    void aRenewalCountsThatArrivedBeforeTheLeaderWasReady() {
        Cluster cluster = new Cluster(3);
        Node first = cluster.leader();
        cluster.open(first, SESSION, TTL_MILLIS);
        handOver(cluster, first);
        Node second = cluster.leader();
        cluster.ticks(TTL_TICKS * 3 / 4);
        Node third = cluster.follower();
        second.ask(new Request.TransferLeader(cluster.nextId(), third.id));
        cluster.settleUntil(third::leads);
        cluster.nodes.values().forEach(node -> node.diskStalls = node != third);
        Request.KeepAlive keepAlive = new Request.KeepAlive(cluster.nextId(), new long[] {SESSION});

        third.ask(keepAlive);
        cluster.settle();
        assertThat(third.answer(keepAlive.id())).isNull();
        cluster.nodes.values().forEach(node -> node.diskStalls = false);
        cluster.settle();
        assertThat(third.answer(keepAlive.id())).isInstanceOf(Response.Renewed.class);

        cluster.ticks(TTL_TICKS - 1);
        assertThat(third.machine.ended).isEmpty();
        cluster.ticks(2);
        assertThat(third.machine.ended).isNotEmpty();
    }

    @Test
    void theRecordEndsWhenALeaderHasLastedForTheLongestTtl() {
        Cluster cluster = new Cluster(3);
        Node first = cluster.leader();
        cluster.open(first, SESSION, TTL_MILLIS);
        handOver(cluster, first);
        Node leader = cluster.leader();
        for (int i = 0; i < 6; i++) {
            cluster.ticks(TTL_TICKS / 3);
            cluster.keepAlive(leader, SESSION);
        }
        long before = leader.replica.raft().lastIndex();

        cluster.ticks(TTL_TICKS / 2);
        cluster.keepAlive(leader, SESSION);

        assertThat(leader.machine.ended).isEmpty();
        assertThat(leader.replica.raft().lastIndex()).isEqualTo(before);
    }

    /** Leaders are cut off, restarted or replaced by a transfer, each after two seconds or more. */
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void aClientKnowsOfTheEndOfItsSessionBeforeItEnds(long seed) {
        Cluster cluster = new Cluster(3, 3, GroupSettings.Limits.DEFAULT, seed);
        SplittableRandom random = new SplittableRandom(seed);
        long opening = cluster.now;
        cluster.open(cluster.leader(), SESSION, TTL_MILLIS);
        SessionValidity client = new SessionValidity(TTL_MILLIS, 0.05, 0.5, opening);
        List<Sent> sent = new ArrayList<>();
        int nextFault = 0;

        for (int tick = 0; tick < 20 * TTL_TICKS; tick++) {
            @Nullable Node leader = leading(cluster);
            if (leader != null && client.isKeepAliveDue(cluster.now) && random.nextInt(4) > 0) {
                long id = cluster.nextId();
                leader.ask(new Request.KeepAlive(id, new long[] {SESSION}));
                sent.add(new Sent(leader, id, cluster.now));
                client.sent(cluster.now);
            }
            if (leader != null && tick >= nextFault) {
                nextFault = tick + TWO_SECONDS + random.nextInt(2 * TWO_SECONDS);
                cluster.cutOff.clear();
                switch (random.nextInt(3)) {
                    case 0 -> cluster.cutOff.add(leader.id);
                    case 1 -> leader.restart();
                    default -> handOver(cluster, leader);
                }
            }
            cluster.ticks(1);
            for (Sent each : List.copyOf(sent)) {
                if (confirmed(each, client, cluster.now)) {
                    sent.remove(each);
                }
            }
            for (Node node : cluster.nodes.values()) {
                assertThat(!node.machine.ended.isEmpty() && client.isValid(cluster.now))
                        .as("ended at tick %d, though the client counts on it", tick)
                        .isFalse();
            }
        }
    }

    private static boolean confirmed(Sent each, SessionValidity client, long now) {
        Response answer = each.to().answer(each.id());
        if (answer instanceof Response.Renewed renewed && renewed.renewed().length == 1) {
            client.confirmed(each.nanos(), now);
        }
        return answer != null;
    }

    private static @Nullable Node leading(Cluster cluster) {
        for (Node node : cluster.nodes.values()) {
            if (node.leads() && !cluster.cutOff.contains(node.id)) {
                return node;
            }
        }
        return null;
    }
}
