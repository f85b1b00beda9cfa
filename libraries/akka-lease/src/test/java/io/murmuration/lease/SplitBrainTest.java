package io.murmuration.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.AskPattern;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.receptionist.Receptionist;
import akka.actor.typed.receptionist.ServiceKey;
import akka.cluster.sharding.typed.javadsl.ClusterSharding;
import akka.cluster.sharding.typed.javadsl.Entity;
import akka.cluster.sharding.typed.javadsl.EntityTypeKey;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.ClusterSingleton;
import akka.cluster.typed.Join;
import akka.cluster.typed.SingletonActor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Three nodes of Akka Cluster with a singleton, whose oldest node is cut off. */
@Tag("real-time")
@Tag("faults")
@Execution(ExecutionMode.CONCURRENT)
class SplitBrainTest {

    /** A busy machine must not make Akka stop the side that is to survive. */
    private static final String FAST = """
            akka {
              loglevel = WARNING
              remote.artery { canonical.port = 0, advanced.test-mode = on }
              cluster {
                seed-nodes = []
                jmx.multi-mbeans-in-same-jvm = on
                periodic-tasks-initial-delay = 100 ms
                gossip-interval = 200 ms
                leader-actions-interval = 200 ms
                unreachable-nodes-reaper-interval = 200 ms
                failure-detector { heartbeat-interval = 200 ms, acceptable-heartbeat-pause = 10 s }
                split-brain-resolver.down-all-when-unstable = off
                split-brain-resolver { stable-after = 1 s, lease-majority.acquire-lease-delay-for-minority = 1 s }
                singleton { hand-over-retry-interval = 200 ms, lease-retry-interval = 500 ms }
              }
            }
            murmuration.consensus.locks.session-ttl = 10 s
            # A side that loses its lease just after its decision decides again, and downs itself.
            murmuration.akka-lease.heartbeat-timeout = 20 s
            """;

    private static final EntityTypeKey<String> CARTS = EntityTypeKey.create(String.class, "cart");

    private final Set<String> answers = ConcurrentHashMap.newKeySet();
    private final AkkaNode.Links links = new AkkaNode.Links();
    private final List<AkkaNode> nodes = new ArrayList<>();
    private final List<AkkaNode> singletons = new ArrayList<>();
    private int mostSingletons;

    @AfterEach
    void stop() {
        nodes.forEach(AkkaNode::close);
        CompletableFuture.allOf(nodes.stream()
                        .map(node -> node.system.getWhenTerminated().toCompletableFuture())
                        .toArray(CompletableFuture<?>[]::new))
                .join();
    }

    @Test
    void theReceptionistFindsActorsOfAllNodes() {
        start("");
        ServiceKey<String> carts = ServiceKey.create(String.class, "carts");
        for (AkkaNode node : nodes) {
            node.system
                    .receptionist()
                    .tell(Receptionist.register(
                            carts, node.system.systemActorOf(Behaviors.ignore(), "carts", Props.empty())));
        }

        for (AkkaNode node : nodes) {
            until(() -> AskPattern.<Receptionist.Command, Receptionist.Listing>ask(
                                    node.system.receptionist(),
                                    replyTo -> Receptionist.find(carts, replyTo),
                                    Duration.ofSeconds(10),
                                    node.system.scheduler())
                            .toCompletableFuture()
                            .join()
                            .getServiceInstances(carts)
                            .size()
                    == 3);
        }
    }

    private void start(String settings) {
        for (int number = 1; number <= 3; number++) {
            nodes.add(new AkkaNode(links, number, FAST + settings));
        }
        for (AkkaNode node : nodes) {
            Cluster.get(node.system).manager().tell(Join.create(nodes.get(0).akka()));
            // The first is the oldest.
            until(() -> !nodes.get(0).members().isEmpty());
            ClusterSingleton.get(node.system).init(SingletonActor.of(singleton(node), "billing"));
        }
        until(() -> nodes.stream().allMatch(node -> node.members().size() == 3));
        until(() -> singletons().equals(List.of(nodes.get(0))));
    }

    private Behavior<String> singleton(AkkaNode node) {
        return Behaviors.setup(context -> {
            change(() -> singletons.add(node));
            return Behaviors.receive(String.class)
                    .onSignal(PostStop.class, stopped -> {
                        change(() -> singletons.remove(node));
                        return Behaviors.same();
                    })
                    .build();
        });
    }

    private synchronized void change(Runnable change) {
        change.run();
        mostSingletons = Math.max(mostSingletons, singletons.size());
    }

    private synchronized List<AkkaNode> singletons() {
        return List.copyOf(singletons);
    }

    private static void until(Callable<Boolean> condition) {
        await().atMost(Duration.ofMinutes(3))
                .pollInterval(Duration.ofMillis(50))
                .until(condition);
    }

    /** Waits until the other nodes have stopped, and this side is a cluster with one singleton. */
    private void survive(List<AkkaNode> side) {
        until(() -> nodes.stream().allMatch(node -> side.contains(node) || node.isTerminated()));
        assertThat(side).as("the side that survives").noneMatch(AkkaNode::isTerminated);
        until(() -> side.stream().allMatch(node -> node.members().size() == side.size()));
    }

    private void theOthersHaveTheSingleton() {
        List<AkkaNode> others = nodes.subList(1, 3);
        until(() -> singletons().size() == 1 && others.containsAll(singletons()));
        assertThat(mostSingletons).isEqualTo(1);
    }

    @Test
    void theSideWithAMajoritySurvivesWithTheOnlySingleton() {
        start("");

        for (AkkaNode other : nodes.subList(1, 3)) {
            nodes.get(0).cutAkka(other);
            nodes.get(0).cutMurmuration(other);
        }

        survive(nodes.subList(1, 3));
        theOthersHaveTheSingleton();
    }

    /** Both sides reach the store. Usually the larger one is first. */
    @Test
    void oneSideSurvivesIfOnlyAkkasLinksAreCut() {
        start("");

        nodes.subList(1, 3).forEach(nodes.get(0)::cutAkka);

        until(() -> nodes.stream().anyMatch(AkkaNode::isTerminated));
        survive(nodes.get(0).isTerminated() ? nodes.subList(1, 3) : nodes.subList(0, 1));
        assertThat(mostSingletons).isEqualTo(1);
    }

    /** Nobody could have a lease in time if the node had only ended its session. */
    @Test
    void aNodeThatLeavesReleasesItsLeases() {
        start("murmuration.akka-lease.heartbeat-timeout = 10 m\n");
        nodes.forEach(node -> ClusterSharding.get(node.system).init(Entity.of(CARTS, entity -> cart())));
        until(() -> cartsAnswer("before"));

        nodes.get(0).close();

        theOthersHaveTheSingleton();
        until(() -> cartsAnswer("after"));
    }

    private Behavior<String> cart() {
        return Behaviors.receive(String.class)
                .onAnyMessage(message -> {
                    answers.add(message);
                    return Behaviors.same();
                })
                .build();
    }

    private boolean cartsAnswer(String message) {
        List<String> wanted = IntStream.range(0, 9).mapToObj(id -> message + id).toList();
        wanted.forEach(each -> ClusterSharding.get(nodes.get(2).system)
                .entityRefFor(CARTS, each.substring(message.length()))
                .tell(each));
        return answers.containsAll(wanted);
    }

    @Test
    void withoutAgreementTwoSingletonsRun() {
        start("murmuration.akka-lease.lease-class = \"" + EverybodysLease.class.getName() + "\"\n");

        nodes.subList(1, 3).forEach(nodes.get(0)::cutAkka);

        until(() -> singletons().size() == 2);
    }
}
