package io.murmuration.services;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.Behaviors;
import io.murmuration.consensus.EntityType;
import io.murmuration.consensus.SingletonWorker;
import io.murmuration.services.api.ServiceDefinition;
import io.murmuration.services.api.ServiceView;
import io.murmuration.testkit.cluster.Cluster;
import io.murmuration.testkit.cluster.Node;
import io.murmuration.testkit.junit.MurmurationTest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nodes whose actor systems check that messages can be serialized. */
@Tag("cluster")
@MurmurationTest(nodes = 2, config = "akka.actor.serialize-messages = on")
class SerializeMessagesTest {

    @Test
    void anActorHearsOfAnInstance(Cluster cluster) {
        CompletableFuture<ServiceView> seen = new CompletableFuture<>();
        ActorRef<ServiceView> watcher = cluster.node(2)
                .spawn(
                        Behaviors.receiveMessage(view -> {
                            if (!view.instances().isEmpty()) {
                                seen.complete(view);
                            }
                            return Behaviors.same();
                        }),
                        "watcher");
        Services.get(cluster.node(2).system()).manager().tell(new ServicesCommand.Watch("shop", watcher));

        Services.get(cluster.node(1).system()).register(ServiceDefinition.of("shop", 8080));

        assertThat(cluster.await(seen).instances()).hasSize(1);
    }

    @Test
    void workersAndEntitiesGetTheirMessages(Cluster cluster) {
        List<String> handled = new CopyOnWriteArrayList<>();
        var noting = Behaviors.<String>receiveMessage(message -> {
            handled.add(message);
            return Behaviors.same();
        });

        for (Node node : cluster.nodes()) {
            node.coordination()
                    .singleton(SingletonWorker.of("billing", String.class, token -> noting))
                    .tell("bill");
            node.coordination()
                    .entities(EntityType.of("cart", String.class, 2, entity -> noting))
                    .entity("ann")
                    .tell("book");
        }

        cluster.await("all are handled", () -> handled.size() == 4);
        assertThat(handled).containsExactlyInAnyOrder("bill", "bill", "book", "book");
    }
}
