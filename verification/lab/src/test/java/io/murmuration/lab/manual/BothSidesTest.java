package io.murmuration.lab.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.Behaviors;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.ElectionListener;
import io.murmuration.consensus.Held;
import io.murmuration.consensus.Leadership;
import io.murmuration.consensus.Session;
import io.murmuration.consensus.ShardedWorker;
import io.murmuration.consensus.SingletonWorker;
import io.murmuration.consensus.api.Bytes;
import io.murmuration.consensus.api.ConfigEvent;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyRange;
import io.murmuration.consensus.api.Op;
import io.murmuration.consensus.api.ReadMode;
import io.murmuration.consensus.api.Txn;
import io.murmuration.consensus.api.WatchEvent;
import io.murmuration.consensus.api.WatchSpec;
import io.murmuration.membership.member.Member;
import io.murmuration.membership.member.Tags;
import io.murmuration.testkit.cluster.Cluster;
import io.murmuration.testkit.cluster.Node;
import io.murmuration.testkit.junit.MurmurationTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The behaviour on both sides of a network partition in docs/internals/testing.md. */
@Tag("real-time")
@MurmurationTest(nodes = 3)
class BothSidesTest {

    private final List<String> events = new ArrayList<>();

    /** Isolates a node, and returns the leader of the others. */
    private static Node isolate(Cluster cluster, Node alone) {
        cluster.faults().isolate(alone);
        cluster.time().advance(Duration.ofSeconds(3));
        return cluster.leader();
    }

    private static void assertFails(Cluster cluster, CompletionStage<?> call) {
        assertThatThrownBy(() -> cluster.await(call)).isInstanceOf(CoordinationException.class);
    }

    @Test
    void aLockPassesOnWhenItsHolderHasHeardOfIt(Cluster cluster) {
        Node alone = cluster.leader();
        Held held = cluster.await(alone.coordination().locks().lock("one").acquireAsync());
        Held share = cluster.await(
                alone.coordination().locks().readWrite("many").read().acquireAsync());
        Held permit = cluster.await(
                alone.coordination().locks().semaphore("pool", 1).permits(1).acquireAsync());
        held.onLost(() -> events.add("lost"));

        Coordination other = isolate(cluster, alone).coordination();
        cluster.await(other.locks().lock("one").acquireAsync().thenAccept(next -> events.add("held")));
        cluster.await(other.locks().readWrite("many").write().acquireAsync());
        cluster.await(other.locks().semaphore("pool", 1).permits(1).acquireAsync());

        assertThat(events).containsExactly("lost", "held");
        assertThat(held.isValid() || share.isValid() || permit.isValid()).isFalse();
        assertFails(cluster, alone.coordination().locks().lock("free").acquireAsync(Duration.ofSeconds(5)));
    }

    @Test
    void anOldTokenWritesNothingOnItsSideNorLater(Cluster cluster) {
        Node alone = cluster.leader();
        Held held = cluster.await(alone.coordination().locks().lock("one").acquireAsync());
        assertThat(cluster.await(alone.coordination().kv().commit(guarded(held, "first")))
                        .succeeded())
                .isTrue();

        Coordination other = isolate(cluster, alone).coordination();
        assertFails(cluster, alone.coordination().kv().commit(guarded(held, "late")));
        Held next = cluster.await(other.locks().lock("one").acquireAsync());
        assertThat(cluster.await(other.kv().commit(guarded(next, "next"))).succeeded())
                .isTrue();
        cluster.faults().heal();

        assertThat(cluster.await(alone.coordination().kv().commit(guarded(held, "later")))
                        .succeeded())
                .isFalse();
        assertThat(cluster.await(alone.coordination().kv().get("balance")))
                .map(found -> found.value().utf8())
                .contains("next");
    }

    private static Txn guarded(Held held, String balance) {
        Op write = new Op.Put(Bytes.of("balance"), Bytes.of(balance), 0, false);
        return new Txn(List.of(held.guard()), List.of(write), List.of());
    }

    @Test
    void keysOfASessionGoWithItAndAreStillSeenByStaleReadsOfItsSide(Cluster cluster) {
        Node alone = cluster.follower();
        Session session = cluster.await(alone.coordination().openSession(Duration.ofSeconds(5)));
        session.listen(state -> events.add(state.name()));
        KeyRange mine = KeyRange.prefix(Bytes.of("mine/"));
        for (String key : List.of("mine/a", "mine/b")) {
            cluster.await(alone.coordination().kv().put(Bytes.of(key), Bytes.of("here"), session));
        }

        Coordination other = isolate(cluster, alone).coordination();
        other.kv().watch(WatchSpec.of(mine), event -> {
            if (event instanceof WatchEvent.Changed changed) {
                events.add(changed.changes().size() + " gone");
            }
        });
        cluster.await("they are gone", () -> events.contains("2 gone"));

        assertThat(events).containsExactly("SUSPECT", "LOST", "2 gone");
        Op.Range all = new Op.Range(mine, 0, 10, false, false, false);
        assertThat(cluster.await(other.kv().find(all, ReadMode.LINEARIZABLE)).entries())
                .isEmpty();
        assertThat(cluster.await(alone.coordination().kv().find(all, new ReadMode.Stale(Duration.ofMinutes(1))))
                        .entries())
                .hasSize(2);
    }

    @Test
    void aLeaderIsStoppedBeforeTheOtherSideHasOne(Cluster cluster) {
        Node alone = cluster.leader();
        campaign(alone);
        cluster.await("one leads", () -> events.contains(alone.name() + " started"));
        cluster.nodes().stream().filter(node -> node != alone).forEach(this::campaign);
        cluster.time().advance(Duration.ofSeconds(1));

        cluster.faults().isolate(alone);
        cluster.await("another leads", () -> events.size() == 3);

        assertThat(events.get(1)).isEqualTo(alone.name() + " stopped");
        assertThat(events.get(2)).endsWith(" started").isNotEqualTo(events.get(0));
    }

    private void campaign(Node node) {
        node.coordination().election("scheduler").campaign(node.name(), new ElectionListener() {
            @Override
            public void started(Leadership leadership) {
                events.add(node.name() + " started");
            }

            @Override
            public void stopped(String why) {
                events.add(node.name() + " stopped");
            }
        });
    }

    @Test
    void aWorkerRunsWhereAMajorityIsAndWhatWasSentToItWaits(Cluster cluster) {
        Node alone = cluster.leader();
        ActorRef<String> there = worker(alone);
        there.tell("one");
        cluster.await("the first is done", () -> events.contains(alone.name() + " one"));
        List<ActorRef<String>> others = cluster.nodes().stream()
                .filter(node -> node != alone)
                .map(this::worker)
                .toList();
        cluster.time().advance(Duration.ofSeconds(1));

        isolate(cluster, alone);
        cluster.time().advance(Duration.ofSeconds(7));
        others.get(0).tell("two");
        cluster.await("the second is done", () -> events.size() == 2);
        there.tell("three");
        cluster.time().advance(Duration.ofSeconds(10));
        assertThat(events).hasSize(2);
        assertThat(events.get(1)).endsWith(" two").doesNotStartWith(alone.name());

        cluster.faults().heal();
        cluster.await("the third is done", () -> events.size() == 3);
        assertThat(events.get(2)).isEqualTo(events.get(1).replace("two", "three"));
    }

    private ActorRef<String> worker(Node node) {
        return node.coordination().singleton(SingletonWorker.of("billing", String.class, token -> billing(node)));
    }

    private Behavior<String> billing(Node node) {
        return Behaviors.receive(String.class)
                .onAnyMessage(bill -> {
                    events.add(node.name() + " " + bill);
                    return Behaviors.same();
                })
                .build();
    }

    @Test
    void aWorkerIsToldToStopAndBegunElsewhereWhenItsSessionHasEnded(Cluster cluster) {
        Node alone = cluster.follower();
        runs(alone);
        cluster.await("it runs", () -> events.size() == 1);
        cluster.nodes().forEach(this::runs);
        cluster.time().advance(Duration.ofSeconds(1));

        cluster.faults().isolate(alone);
        Duration cut = cluster.time().elapsed();
        cluster.await("it is stopped", () -> events.size() == 2);
        Duration stopped = cluster.time().elapsed();
        cluster.await("another runs", () -> events.size() == 3);
        Duration begun = cluster.time().elapsed();

        assertThat(events).startsWith(alone.name() + " begins", alone.name() + " ends");
        assertThat(events.get(2)).endsWith(" begins").doesNotStartWith(alone.name());
        Duration ttl = alone.coordination().settings().client().candidateTtl();
        // The last renewal was up to a third of the TTL before the cut. The margin is a fifth of
        // it.
        assertThat(begun.minus(cut)).isBetween(ttl.multipliedBy(2).dividedBy(3), ttl.plusSeconds(1));
        assertThat(begun.minus(stopped)).isGreaterThanOrEqualTo(ttl.dividedBy(5));
    }

    private void runs(Node node) {
        node.coordination().singleton(SingletonWorker.of("billing", String.class, token -> present(node.name())));
    }

    /** Records when it begins and when it ends. */
    private Behavior<String> present(String name) {
        return Behaviors.setup(context -> {
            events.add(name + " begins");
            return Behaviors.receive(String.class)
                    .onSignal(PostStop.class, signal -> {
                        events.add(name + " ends");
                        return Behaviors.same();
                    })
                    .build();
        });
    }

    @Test
    void slotsOfTheOtherSideRunOnceTheyHaveEndedThere(Cluster cluster) {
        int slots = 6;
        for (Node node : cluster.nodes()) {
            node.coordination()
                    .sharded(ShardedWorker.of(
                            "rooms", String.class, slots, (slot, token) -> present(node.name() + " slot " + slot)));
        }
        Node alone = cluster.follower();
        cluster.await("each has its share", () -> running().size() == slots && runningOn(alone) == slots / 3);
        events.removeIf(line -> !running().contains(line.replace(" begins", "")));

        cluster.faults().isolate(alone);
        cluster.await("the others have all", () -> running().size() == slots && runningOn(alone) == 0);

        List<String> moves = events.subList(slots, events.size());
        assertThat(moves).hasSize(2 * slots / 3);
        assertThat(moves.subList(0, slots / 3))
                .allSatisfy(move -> assertThat(move).startsWith(alone.name()).endsWith(" ends"));
        assertThat(runningOn(cluster.leader())).isEqualTo(slots / 2);
    }

    /** Returns the slots that have begun and not ended. */
    private List<String> running() {
        List<String> running = new ArrayList<>();
        for (String line : events) {
            if (line.endsWith(" begins")) {
                running.add(line.replace(" begins", ""));
            } else {
                running.remove(line.replace(" ends", ""));
            }
        }
        return running;
    }

    private long runningOn(Node node) {
        return running().stream().filter(each -> each.startsWith(node.name())).count();
    }

    @Test
    void configurationIsReadAsItWasAndItsWatchersMissNothing(Cluster cluster) {
        Node alone = cluster.leader();
        cluster.await(alone.coordination().config().publish("limits", "1"));
        List<Long> versions = new ArrayList<>();
        alone.coordination().config().watch("limits", event -> {
            if (event instanceof ConfigEvent.Changed changed) {
                changed.published().forEach(document -> versions.add(document.version()));
            }
        });
        List<Long> changes = new ArrayList<>();
        alone.coordination().kv().watch(WatchSpec.of(KeyRange.single(Bytes.of("key"))), event -> {
            if (event instanceof WatchEvent.Changed changed) {
                changes.add(changed.revision());
            }
        });
        cluster.time().advance(Duration.ofSeconds(1));

        Coordination other = isolate(cluster, alone).coordination();
        cluster.await(other.config().publish("limits", "2"));
        cluster.await(other.config().publish("limits", "3"));
        long revision = cluster.await(other.kv().put("key", "value"));

        assertThat(cluster.await(alone.coordination().config().get("limits", new ReadMode.Stale(Duration.ofHours(1))))
                        .orElseThrow()
                        .text())
                .isEqualTo("1");
        assertFails(cluster, alone.coordination().config().publish("limits", "9"));
        assertThat(versions).isEmpty();
        cluster.faults().heal();
        cluster.await("all is events", () -> versions.size() == 2 && changes.size() == 1);
        assertThat(versions).containsExactly(2L, 3L);
        assertThat(changes).containsExactly(revision);
    }

    @Test
    void aMachineOfOnesOwnGoesOnWithItsMajorityAlone(Cluster cluster) {
        cluster.nodes().forEach(node -> cluster.await(ReadmeTest.count(node.system())));
        Node alone = cluster.leader();
        cluster.time().advance(Duration.ofSeconds(5));

        Node other = isolate(cluster, alone);
        assertThat(cluster.await(ReadmeTest.count(other.system()))).isEqualTo(4 * 42);
        assertFails(cluster, ReadmeTest.count(alone.system()));
    }

    @Test
    @MurmurationTest(nodes = 4)
    void gossipContinuesInPartitionsWithoutAQuorum(Cluster cluster) {
        cluster.faults().isolate(cluster.node(1), cluster.node(2));
        cluster.time().advance(Duration.ofSeconds(20));

        for (int one : List.of(1, 3)) {
            Node here = cluster.node(one);
            Node beside = cluster.node(one + 1);
            cluster.await(here.membership().updateTags(Tags.none().with("load", "low")));
            cluster.time().advance(Duration.ofSeconds(2));

            List<Member> live = beside.membership().view().live();
            assertThat(live).extracting(Member::name).containsExactly(here.name(), beside.name());
            assertThat(live.get(0).tags().values()).containsEntry("load", "low");
            assertFails(cluster, here.coordination().kv().put("load", "low"));
        }
    }
}
