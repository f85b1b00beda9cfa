package io.murmuration.examples.shop;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorRef;
import io.murmuration.consensus.EntityRef;
import io.murmuration.examples.shop.Order.Status;
import io.murmuration.testkit.cluster.Cluster;
import io.murmuration.testkit.junit.MurmurationTest;
import java.time.Duration;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The shop in virtual time. */
@Tag("cluster")
@MurmurationTest(nodes = 3)
class ShopTest {

    private static final Duration TIME_TO_PAY = Duration.ofMinutes(2);

    private Cluster cluster;
    private Shop shop;

    @BeforeEach
    void open(Cluster started) {
        cluster = started;
        shop = cluster.nodes().stream()
                .map(node -> Shop.open(node.coordination(), TIME_TO_PAY))
                .toList()
                .get(0);
        cluster.await(shop.stock("book").send(new Stock.Supply(2)));
    }

    private <M, R> R ask(EntityRef<M> entity, Function<ActorRef<R>, M> command) {
        return cluster.await(entity.ask(command, Duration.ofSeconds(30)));
    }

    private void order(String id, String... items) {
        for (String item : items) {
            this.<Cart.Command, Integer>ask(shop.cart("ann"), replyTo -> new Cart.Add(item, replyTo));
        }
        this.<Cart.Command, Integer>ask(shop.cart("ann"), replyTo -> new Cart.CheckOut(id, replyTo));
        cluster.await("the order has all answers", () -> status(id).compareTo(Status.PLACED) > 0);
        cluster.time().advance(Duration.ofSeconds(1));
    }

    private Status status(String order) {
        return ask(shop.order(order), Order.Show::new);
    }

    private int freeBooks() {
        return ask(shop.stock("book"), Stock.Count::new);
    }

    @Test
    void anUnpaidOrderExpiresAlsoIfANodeCrashes() {
        order("paid", "book");
        order("unpaid", "book");
        assertThat(ask(shop.order("paid"), Order.Pay::new)).isEqualTo(Status.PAID);
        assertThat(freeBooks()).isZero();

        cluster.faults().crash(cluster.node(3));
        cluster.time().advance(TIME_TO_PAY);

        assertThat(status("paid")).isEqualTo(Status.PAID);
        assertThat(ask(shop.order("unpaid"), Order.Pay::new)).isEqualTo(Status.CANCELLED);
        assertThat(freeBooks()).isEqualTo(1);
    }

    @Test
    void anOrderWithAnItemThatIsSoldOutGivesTheOthersBack() {
        order("first", "book", "pen", "book");

        assertThat(status("first")).isEqualTo(Status.CANCELLED);
        assertThat(freeBooks()).isEqualTo(2);
    }
}
