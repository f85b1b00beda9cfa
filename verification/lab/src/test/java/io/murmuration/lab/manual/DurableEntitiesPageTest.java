package io.murmuration.lab.manual;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.Behaviors;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.Effect;
import io.murmuration.consensus.Entities;
import io.murmuration.consensus.EntityContext;
import io.murmuration.consensus.EntityRef;
import io.murmuration.consensus.EntityType;
import io.murmuration.membership.WireMessage;
import io.murmuration.testkit.cluster.Cluster;
import io.murmuration.testkit.junit.MurmurationTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The examples of {@code docs/guides/durable-entities.md}. */
@Tag("cluster")
@MurmurationTest(nodes = 1)
class DurableEntitiesPageTest {

    static final class Carts {

        private Carts() {}

        // tag::durable
        record Cart(List<String> items) {}

        interface Command extends WireMessage {}

        record Add(String item, ActorRef<Integer> replyTo) implements Command {}

        static Effect handle(EntityContext entity, Cart cart, Command command) {
            Add add = (Add) command;
            cart.items().add(add.item());
            return Effect.save(cart).thenReply(add.replyTo(), cart.items().size());
        }

        static CompletionStage<Integer> shop(Coordination coordination) {
            Entities<Command> carts = coordination.entities(EntityType.durable(
                    "cart", Command.class, 64, Cart.class, () -> new Cart(new ArrayList<>()), Carts::handle));
            return carts.entity("ann").ask(replyTo -> new Add("book", replyTo), Duration.ofSeconds(10));
        }
        // end::durable
    }

    record Order(boolean isPaid) {}

    record Expire() implements WireMessage {}

    record Credit(long amount) implements WireMessage {}

    // tag::reminders
    static Effect place(Order order) {
        return Effect.save(order).remind("expire", Duration.ofHours(24), new Expire());
    }

    static Effect pay(Order order) {
        return Effect.save(order).forget("expire");
    }
    // end::reminders

    // tag::durable-messages
    static Effect transfer(long balance, long amount, EntityRef<Credit> to) {
        return Effect.save(balance - amount).send(to, new Credit(amount));
    }
    // end::durable-messages

    private final List<String> log = new ArrayList<>();

    @Test
    void theCartKeepsItsItemsThroughACrash(Cluster cluster) {
        assertThat(cluster.await(Carts.shop(cluster.node(1).coordination()))).isEqualTo(1);
        cluster.faults().crash(cluster.node(1));
        cluster.faults().restart(cluster.node(1));
        cluster.time().advance(Duration.ofSeconds(10));

        assertThat(cluster.await(Carts.shop(cluster.node(1).coordination()))).isEqualTo(2);
    }

    @Test
    void paymentCancelsTheReminder() {
        assertThat(place(new Order(false)).parts()).singleElement().asString().contains("Remind", "expire", "PT24H");
        assertThat(pay(new Order(true)).parts()).singleElement().asString().contains("Forget", "expire");
    }

    @Test
    void theOtherAccountGetsTheAmount(Cluster cluster) {
        Coordination node = cluster.node(1).coordination();
        Entities<Credit> accounts = node.entities(EntityType.of(
                "account",
                Credit.class,
                1,
                entity -> Behaviors.receiveMessage(credit -> {
                    log.add(entity.id() + " gets " + credit.amount());
                    return Behaviors.same();
                })));

        node.entities(EntityType.durable(
                        "payer",
                        String.class,
                        1,
                        Long.class,
                        () -> 100L,
                        (entity, balance, to) -> transfer(balance, 30, accounts.entity(to))))
                .entity("ann")
                .tell("bob");

        cluster.await("it has come", () -> log.equals(List.of("bob gets 30")));
    }
}
