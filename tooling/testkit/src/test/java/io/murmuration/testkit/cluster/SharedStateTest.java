package io.murmuration.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.membership.Clocks;
import io.murmuration.membership.Membership;
import io.murmuration.membership.SharedMap;
import io.murmuration.membership.SharedState;
import io.murmuration.testkit.junit.MurmurationTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Shared state and clocks of whole nodes, in virtual time. */
@Tag("cluster")
@MurmurationTest
class SharedStateTest {

    private static SharedState shared(Cluster cluster, int index) {
        return cluster.nodes().get(index).membership().shared();
    }

    @Test
    void allFourTypesReachANodeThatBeginsToUseThemLater(Cluster cluster) {
        Membership membership = cluster.nodes().get(0).membership();
        List<Map<String, String>> routes = new CopyOnWriteArrayList<>();
        Executor executor = Runnable::run;

        // tag::shared-state
        SharedState shared = membership.shared();
        shared.counter("requests").increment();
        shared.register("banner").set("Closed on Monday");
        shared.set("blocked").add("203.0.113.7");

        SharedMap weights = shared.map("weights");
        weights.put("eu", "70");
        Membership.Listening listening = weights.subscribe(routes::add, executor);
        // end::shared-state

        SharedState other = shared(cluster, 1);
        cluster.await("a copy", () -> other.counter("requests").get() == 1);
        other.map("weights").put("us", "30");
        cluster.await("a call", () -> routes.size() == 2);
        listening.close();
        other.map("weights").remove("eu");
        cluster.await("the removal", () -> weights.size() == 1);

        assertThat(other.register("banner").get()).contains("Closed on Monday");
        assertThat(other.set("blocked").elements()).containsExactly("203.0.113.7");
        assertThat(other.set("weights").size()).isZero();
        assertThat(routes).containsExactly(Map.of("eu", "70"), Map.of("eu", "70", "us", "30"));
        assertThat(shared(cluster, 2).stats()).isEqualTo(new SharedState.Stats(0, 0, 0, 0));
    }

    @Test
    void writesGoOnInAPartitionAndMergeAfterItAlsoAtARestartedNode(Cluster cluster) {
        shared(cluster, 0).set("s").add("old");
        cluster.await("a copy", () -> shared(cluster, 1).set("s").contains("old"));
        cluster.faults().isolate(cluster.nodes().get(0));
        cluster.time().advance(Duration.ofSeconds(20));

        shared(cluster, 1).set("s").remove("old");
        shared(cluster, 1).counter("c").add(10);
        shared(cluster, 1).register("r").set("earlier");
        cluster.time().advance(Duration.ofMillis(1));
        shared(cluster, 0).counter("c").add(-3);
        shared(cluster, 0).register("r").set("later");
        cluster.faults().heal();
        cluster.await("the merge", () -> shared(cluster, 0).counter("c").get() == 7);
        cluster.time().advance(Duration.ofSeconds(1));
        cluster.faults().crash(cluster.nodes().get(0));
        cluster.faults().restart(cluster.nodes().get(0));
        shared(cluster, 0).counter("c").increment();

        for (int i = 0; i < 3; i++) {
            SharedState each = shared(cluster, i);
            cluster.await("the sum", () -> each.counter("c").get() == 8);
            assertThat(each.register("r").get()).contains("later");
            assertThat(each.set("s").elements()).isEmpty();
        }
    }

    @Test
    void aSlowListenerSkipsToTheNewestValueAlsoAfterItHasFailed(Cluster cluster) {
        Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
        List<Optional<String>> values = new ArrayList<>();
        SharedState shared = shared(cluster, 0);
        shared.register("r")
                .subscribe(
                        value -> {
                            values.add(value);
                            if (value.isEmpty()) {
                                shared.register("r").set("by the listener");
                                throw new IllegalStateException("a listener fails, as the test expects");
                            }
                        },
                        tasks::add);
        cluster.await("the first call", () -> !tasks.isEmpty());
        tasks.remove().run();

        for (int i = 1; i <= 1_000; i++) {
            shared.register("r").set("value " + i);
        }
        cluster.time().advance(Duration.ofSeconds(1));
        assertThat(tasks).hasSize(1);
        tasks.remove().run();

        assertThat(values).containsExactly(Optional.empty(), Optional.of("value 1000"));
    }

    @Test
    void clocksAgreeInVirtualTimeAlsoAfterAPause(Cluster cluster) {
        Membership membership = cluster.nodes().get(0).membership();
        String beta = cluster.nodes().get(1).name();
        String gamma = cluster.nodes().get(2).name();

        // tag::clocks
        Clocks clocks = membership.clocks();
        CompletionStage<Duration> rtt = clocks.rtt(beta, gamma); // any two members, by name
        CompletionStage<List<Clocks.Reading>> nearest = clocks.nearest(3);
        CompletionStage<Clocks.Reading> skew = clocks.skew(beta);
        // end::clocks

        assertThat(cluster.await(rtt)).isBetween(Duration.ZERO, Duration.ofMillis(50));
        assertThat(cluster.await(nearest)).extracting(Clocks.Reading::member).containsExactlyInAnyOrder(beta, gamma);
        assertThat(cluster.await(skew).skew().abs())
                .isLessThanOrEqualTo(cluster.await(skew).error());
        assertThat(clocks.skew("nobody").toCompletableFuture()).isCompletedExceptionally();

        cluster.time().advance(Duration.ofSeconds(11));
        cluster.faults().pause(cluster.nodes().get(1));
        CompletionStage<Clocks.Reading> paused = clocks.skew(beta);
        cluster.time().advance(Duration.ofMillis(2_500));
        cluster.faults().resume(cluster.nodes().get(1));

        Clocks.Reading late = cluster.await(paused);
        assertThat(late.skew()).isGreaterThan(Duration.ofMillis(500)).isLessThanOrEqualTo(late.error());
        assertThat(cluster.nodes())
                .allMatch(node -> node.membership().clocks().largestSkew().isZero());
    }

    @Test
    void rollingRestartsKeepTheSumAndTheSizeAndACounterCanBeRemoved(Cluster cluster) {
        for (int restart = 0; restart < 12; restart++) {
            Node node = cluster.nodes().get(restart % 3);
            cluster.faults().leave(node);
            cluster.faults().restart(node);
            cluster.await(node.membership().shared().ready());

            assertThat(node.membership().shared().counter("c").get()).isEqualTo(restart);
            node.membership().shared().counter("c").increment();
            cluster.time().advance(Duration.ofSeconds(2));
        }
        assertThat(shared(cluster, 0).stats().entries()).isLessThanOrEqualTo(3);

        assertThat(shared(cluster, 0).counter("c").remove()).isTrue();
        cluster.await("the removal", () -> shared(cluster, 1).counter("c").get() == 0);
    }
}
