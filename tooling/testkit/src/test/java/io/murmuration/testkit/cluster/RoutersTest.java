package io.murmuration.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.Behaviors;
import io.murmuration.membership.Groups;
import io.murmuration.membership.WireMessage;
import io.murmuration.testkit.junit.MurmurationTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Routers over a group whose actors run on several nodes. */
@Tag("cluster")
@MurmurationTest(nodes = 3)
class RoutersTest {

    record Order(String customer, String item) implements WireMessage {}

    private static final Groups.Key<Order> CLERKS = Groups.Key.of("clerks", Order.class);
    private static final Order STOP = new Order("", "stop");

    private final List<String> customers = new ArrayList<>();
    private final List<String> clerks = new ArrayList<>();

    private static Groups groups(Node node) {
        return node.membership().groups();
    }

    private ActorRef<Order> clerk(Cluster cluster, Node node, String name) {
        ActorRef<Order> clerk = node.spawn(
                Behaviors.receiveMessage(order -> {
                    if (order.equals(STOP)) {
                        return Behaviors.stopped();
                    }
                    customers.add(order.customer());
                    clerks.add(node.name() + "/" + name);
                    return Behaviors.same();
                }),
                name);
        groups(node).join(CLERKS, clerk);
        cluster.time().advance(Duration.ofSeconds(2));
        return clerk;
    }

    private static void send(Cluster cluster, ActorRef<Order> router, int count) {
        IntStream.range(0, count).forEach(number -> router.tell(new Order("c" + number, "book")));
        cluster.time().advance(Duration.ofMillis(10));
    }

    /** Returns the clerk of each of 300 customers, as the router of {@code from} chooses it. */
    private Map<String, String> owners(Cluster cluster, Node from) {
        customers.clear();
        clerks.clear();
        send(cluster, groups(from).routerByKey(CLERKS, "customer", Order::customer), 300);
        Map<String, String> owners = new TreeMap<>();
        IntStream.range(0, customers.size()).forEach(at -> owners.put(customers.get(at), clerks.get(at)));
        assertThat(owners).hasSize(300);
        return owners;
    }

    @Test
    void actorsOfAllNodesGetMessagesInTurnOrAtRandom(Cluster cluster) {
        cluster.nodes().forEach(node -> clerk(cluster, node, "clerk"));
        Groups groups = groups(cluster.node(1));

        // tag::group-routers
        ActorRef<Order> inTurn = groups.routerInTurn(CLERKS);
        ActorRef<Order> atRandom = groups.routerAtRandom(CLERKS);
        ActorRef<Order> byCustomer = groups.routerByKey(CLERKS, "customer", Order::customer);

        byCustomer.tell(new Order("ann", "book"));
        // end::group-routers
        cluster.await("ann is served", () -> customers.equals(List.of("ann")));

        clerks.clear();
        send(cluster, inTurn, 300);
        assertThat(shares()).containsExactly(100, 100, 100);
        clerks.clear();
        send(cluster, atRandom, 300);
        assertThat(shares()).hasSize(3).allMatch(share -> share > 60).isNotEqualTo(List.of(100, 100, 100));
    }

    private List<Integer> shares() {
        return clerks.stream()
                .distinct()
                .map(clerk -> Collections.frequency(clerks, clerk))
                .toList();
    }

    @Test
    void allNodesAgreeOnAKeyAndOnlyTheKeysOfAChangedActorMove(Cluster cluster) {
        groups(cluster.node(1)).routerByKey(CLERKS, "customer", Order::customer);
        List.of(3, 1, 2).forEach(number -> clerk(cluster, cluster.node(number), "clerk"));
        Map<String, String> before = owners(cluster, cluster.node(1));
        assertThat(shares()).hasSize(3).allMatch(share -> share > 60);
        assertThat(owners(cluster, cluster.node(2))).isEqualTo(before);

        ActorRef<Order> extra = clerk(cluster, cluster.node(1), "extra");
        Map<String, String> after = owners(cluster, cluster.node(1));
        assertThat(owners(cluster, cluster.node(3))).isEqualTo(after);
        after.entrySet().removeAll(before.entrySet());
        assertThat(after.values()).hasSizeBetween(45, 105).containsOnly("node-1/extra");

        extra.tell(STOP);
        cluster.time().advance(Duration.ofSeconds(2));
        cluster.nodes().forEach(node -> assertThat(owners(cluster, node)).isEqualTo(before));
    }

    @Test
    void theKeysOfACrashedNodeMoveAndReturn(Cluster cluster) {
        cluster.nodes().forEach(node -> clerk(cluster, node, "clerk"));
        Map<String, String> before = owners(cluster, cluster.node(1));

        cluster.faults().crash(cluster.node(3));
        cluster.time().advance(Duration.ofSeconds(20));
        assertThat(owners(cluster, cluster.node(1))).doesNotContainValue("node-3/clerk");

        cluster.faults().restart(cluster.node(3));
        clerk(cluster, cluster.node(3), "clerk");
        assertThat(owners(cluster, cluster.node(1))).isEqualTo(before);
    }

    @Test
    void messagesWaitInOrderForTheFirstActorAndTheRestIsCounted(Cluster cluster) {
        send(cluster, groups(cluster.node(1)).routerInTurn(CLERKS), 1030);
        assertThat(groups(cluster.node(1)).droppedByRouters(CLERKS)).isEqualTo(6);

        clerk(cluster, cluster.node(1), "clerk");

        assertThat(customers)
                .isEqualTo(IntStream.range(0, 1024)
                        .mapToObj(number -> "c" + number)
                        .toList());
    }

    @Test
    void eachMessageWaitsForThirtySeconds(Cluster cluster) {
        Groups groups = groups(cluster.node(1));
        for (String customer : List.of("ann", "bob", "cy")) {
            groups.routerAtRandom(CLERKS).tell(new Order(customer, "book"));
            cluster.time().advance(Duration.ofSeconds(16));
        }
        assertThat(groups.droppedByRouters(CLERKS)).isEqualTo(2);

        clerk(cluster, cluster.node(2), "clerk");

        assertThat(customers).containsExactly("cy");
    }

    @Test
    void aKeyFunctionThatFailsHarmsNoOtherMessage(Cluster cluster) {
        Groups groups = groups(cluster.node(1));
        ActorRef<Order> router = groups.routerByKey(CLERKS, "failing", order -> switch (order.customer()) {
            case "c1" -> throw new IllegalStateException("no key");
            case "c2" -> throw new AssertionError("no key");
            case "c3" -> null;
            default -> order.customer();
        });
        send(cluster, router, 5);

        clerk(cluster, cluster.node(2), "clerk");

        assertThat(customers).containsExactly("c0", "c4");
        assertThat(groups.droppedByRouters(CLERKS)).isEqualTo(3);
    }

    @Test
    void theSameCallReturnsTheSameRouter(Cluster cluster) {
        Groups groups = groups(cluster.node(1));

        assertThat(groups.routerInTurn(CLERKS))
                .isEqualTo(groups.routerInTurn(CLERKS))
                .isNotEqualTo(groups.routerAtRandom(CLERKS));
        assertThat(groups.routerByKey(CLERKS, "customer", Order::customer))
                .isEqualTo(groups.routerByKey(CLERKS, "customer", order -> order.customer()))
                .isNotEqualTo(groups.routerByKey(CLERKS, "item", Order::item));
        assertThatThrownBy(() -> groups.join(CLERKS, groups.routerInTurn(CLERKS)))
                .hasMessageContaining("cannot join its own group");
    }
}
