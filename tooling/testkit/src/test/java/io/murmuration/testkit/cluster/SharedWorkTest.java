package io.murmuration.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.consensus.Delivery;
import io.murmuration.consensus.DoubleBarrier;
import io.murmuration.consensus.Latch;
import io.murmuration.consensus.Queue;
import io.murmuration.consensus.api.QueueCounts;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Queues, barriers and latches when a node dies. */
@Tag("cluster")
class SharedWorkTest {

    private static final Duration LONG = Duration.ofMinutes(10);

    @Test
    void aWorkerDiesHoldingTask1() {
        try (Cluster cluster = Cluster.start(ClusterSettings.of(3))) {
            Node worker = cluster.follower();
            Node other = cluster.leader();
            List<Delivery> first = new CopyOnWriteArrayList<>();
            List<Delivery> second = new CopyOnWriteArrayList<>();
            Queue tasks = worker.coordination().queue("tasks");
            tasks.consume(first::add);
            cluster.await(other.coordination().queue("tasks").put("task 1"));
            cluster.await("the worker has the task", () -> !first.isEmpty());

            cluster.faults().crash(worker);
            other.coordination().queue("tasks").consume(second::add);
            cluster.await("another worker has the task", () -> !second.isEmpty());

            Delivery again = second.get(0);
            assertThat(again.text()).isEqualTo("task 1");
            assertThat(again.deliveries()).isEqualTo(2);
            assertThat(again.token()).isGreaterThan(first.get(0).token());
            cluster.await(again.acknowledge());
            assertThat(cluster.await(other.coordination().queue("tasks").counts()))
                    .isEqualTo(new QueueCounts("tasks", 0, 0, 0, 0, 1));
        }
    }

    @Test
    void aPartyOfABarrierDies() {
        try (Cluster cluster = Cluster.start(ClusterSettings.of(3))) {
            Node dying = cluster.follower();
            Node other = cluster.leader();
            CompletionStage<DoubleBarrier.Inside> one =
                    dying.coordination().doubleBarrier("phase", 2).enterAsync(LONG);
            DoubleBarrier.Inside two =
                    cluster.await(other.coordination().doubleBarrier("phase", 2).enterAsync(LONG));
            cluster.await(one);
            Latch latch = other.coordination().latch("done", 2);
            cluster.await(dying.coordination().latch("done", 2).promise());

            cluster.faults().crash(dying);

            assertThatThrownBy(() -> cluster.await(two.leaveAsync(LONG)))
                    .hasStackTraceContaining("the session of " + dying.name() + " has ended");
            assertThatThrownBy(() -> cluster.await(latch.awaitAsync(LONG)))
                    .hasStackTraceContaining("the session of " + dying.name() + " has ended before it counted down");
        }
    }
}
