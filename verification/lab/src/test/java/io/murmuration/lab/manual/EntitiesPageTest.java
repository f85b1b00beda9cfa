package io.murmuration.lab.manual;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.murmuration.consensus.Coordination;
import io.murmuration.consensus.Entities;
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

/** The example of {@code docs/guides/workers.md}. */
@Tag("cluster")
@MurmurationTest(nodes = 1)
class EntitiesPageTest {

    // tag::entities
    interface Cart extends WireMessage {
        record Add(String item) implements Cart {}

        record Size(ActorRef<Integer> replyTo) implements Cart {}
    }

    static Behavior<Cart> cart() {
        List<String> items = new ArrayList<>();
        return Behaviors.receiveMessage(message -> {
            if (message instanceof Cart.Add add) {
                items.add(add.item());
            } else if (message instanceof Cart.Size size) {
                size.replyTo().tell(items.size());
            }
            return Behaviors.same();
        });
    }

    static CompletionStage<Integer> shop(Coordination coordination) {
        Entities<Cart> carts = coordination.entities(EntityType.of("cart", Cart.class, 256, entity -> cart()));
        carts.entity("ann").tell(new Cart.Add("book"));
        return carts.entity("ann").ask(Cart.Size::new, Duration.ofSeconds(10));
    }
    // end::entities

    @Test
    void theCartKeepsItsItems(Cluster cluster) {
        assertThat(cluster.await(shop(cluster.node(1).coordination()))).isEqualTo(1);
        cluster.time().advance(Duration.ofSeconds(1));
        assertThat(cluster.await(shop(cluster.node(1).coordination()))).isEqualTo(2);
    }
}
