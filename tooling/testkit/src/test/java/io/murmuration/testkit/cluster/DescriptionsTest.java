package io.murmuration.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.javadsl.Behaviors;
import io.murmuration.consensus.SingletonWorker;
import io.murmuration.consensus.WorkerEvent;
import io.murmuration.testkit.junit.MurmurationTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A worker whose class of messages is renamed. */
@Tag("cluster")
@MurmurationTest(nodes = 3)
class DescriptionsTest {

    record Bill() {}

    record Invoice() {}

    private static final Duration A_WHILE = Duration.ofSeconds(10);

    private final List<String> events = new ArrayList<>();

    private <M> SingletonWorker<M> billing(Class<M> type) {
        return SingletonWorker.of("billing", type, token -> Behaviors.<M>ignore())
                .withListener(event -> {
                    if (!(event instanceof WorkerEvent.Stopped)) {
                        events.add(type.getSimpleName() + " " + event.getClass().getSimpleName());
                    }
                });
    }

    @Test
    void theNewClassRunsWhenNoSessionHasTheOldOneAndAnOldNodeThatReturnsIsRefused(Cluster cluster) {
        cluster.node(1).coordination().singleton(billing(Bill.class));
        cluster.time().advance(A_WHILE);
        cluster.node(2).coordination().singleton(billing(Invoice.class));
        cluster.time().advance(A_WHILE);
        assertThat(events).containsExactly("Bill Started", "Invoice Refused");

        cluster.faults().pause(cluster.node(1));
        cluster.time().advance(A_WHILE);
        cluster.faults().resume(cluster.node(1));
        cluster.time().advance(A_WHILE);
        assertThat(events).endsWith("Invoice Refused", "Invoice Started", "Bill Refused");

        cluster.faults().leave(cluster.node(2));
        cluster.time().advance(A_WHILE);
        assertThat(events).endsWith("Bill Refused", "Bill Started");
    }

    @Test
    void aNodeThatOnlySendsKeepsItsDescriptionToo(Cluster cluster) {
        cluster.node(1).coordination().singleton(billing(Bill.class).withTag("runs", "elsewhere"));
        cluster.time().advance(A_WHILE);
        cluster.node(2).coordination().singleton(billing(Invoice.class));
        cluster.time().advance(A_WHILE);

        assertThat(events).containsExactly("Invoice Refused");
    }

    @Test
    void underAStableNameBothClassesTakePart(Cluster cluster) {
        cluster.node(1).coordination().singleton(billing(Bill.class).withType("bills"));
        cluster.time().advance(A_WHILE);
        cluster.node(2).coordination().singleton(billing(Invoice.class).withType("bills"));
        cluster.time().advance(A_WHILE);
        cluster.await(cluster.node(1).coordination().handOver("billing"));
        cluster.time().advance(A_WHILE);

        assertThat(events).containsExactly("Bill Started", "Invoice Started");
    }
}
