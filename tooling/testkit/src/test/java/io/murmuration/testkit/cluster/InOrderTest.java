package io.murmuration.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.consensus.Kv;
import io.murmuration.consensus.api.CoordinationException;
import io.murmuration.consensus.api.KeyValue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@link Kv#inOrder}. */
@Tag("cluster")
class InOrderTest {

    private final Cluster cluster =
            Cluster.start(new ClusterSettings(3, 1, "murmuration.consensus.store.quota = 1 MiB"));
    private final Kv kv = cluster.follower().coordination().kv().within(Duration.ofSeconds(30));

    @AfterEach
    void stop() {
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"pause", "isolate", "crash"})
    void writesTakeEffectAndCompleteInOrderBesideOthersWhileTheLeaderFails(String fault) {
        Kv ordered = kv.inOrder();
        Node leader = cluster.leader();
        List<Integer> completed = new ArrayList<>();
        List<Long> revisions = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            int number = i;
            kv.put("other/" + i, "");
            ordered.put("ordered/" + i, "").thenAccept(revision -> {
                completed.add(number);
                revisions.add(revision);
            });
            if (i == 50) {
                switch (fault) {
                    case "pause" -> cluster.faults().pause(leader);
                    case "isolate" -> cluster.faults().isolate(leader);
                    default -> cluster.faults().crash(leader);
                }
            }
            cluster.time().advance(Duration.ofMillis(10));
        }

        cluster.await("all are done", () -> completed.size() == 300);
        assertThat(completed).isEqualTo(IntStream.range(0, 300).boxed().toList());
        assertThat(revisions).isSorted().doesNotHaveDuplicates();
    }

    @Test
    void aReadSeesTheWritesBeforeItAndNoneBehindIt() {
        Kv ordered = kv.inOrder();
        List<CompletionStage<Optional<KeyValue>>> reads = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            ordered.put("a", "v" + i);
            reads.add(ordered.get("a"));
        }

        for (int i = 0; i < 20; i++) {
            assertThat(cluster.await(reads.get(i)).orElseThrow().value().utf8()).isEqualTo("v" + i);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1_000_000, 2_000_000})
    void noWriteIsDoneBehindOneThatWasRefused(int bytes) {
        Kv ordered = kv.inOrder();
        CompletionStage<Long> first = ordered.put("first", "");
        CompletionStage<Long> large = ordered.put("large", "x".repeat(bytes));
        CompletionStage<Long> ready = ordered.put("ready", "");

        assertThat(cluster.await(first)).isPositive();
        assertThatThrownBy(() -> cluster.await(large)).isInstanceOf(CoordinationException.class);
        assertThatThrownBy(() -> cluster.await(ready))
                .hasMessageContaining("an earlier write in this order has failed");
        assertThatThrownBy(() -> cluster.await(ordered.put("ready", ""))).hasMessageContaining("an earlier write");
        assertThat(cluster.await(kv.inOrder().put("next", ""))).isPositive();
        assertThat(cluster.await(ordered.get("ready"))).isEmpty();
    }

    @Test
    void theTimeInWhichACallWaitsForOthersCountsTowardsItsDeadline() {
        Kv ordered = kv.inOrder().within(Duration.ofSeconds(1));
        cluster.faults().isolate(cluster.leader());
        cluster.faults().isolate(cluster.follower());
        for (int i = 0; i < 10; i++) {
            ordered.get("a");
        }
        CompletionStage<Long> put = ordered.put("a", "");

        cluster.time().advance(Duration.ofMillis(1_100));

        assertThat(put).isCompletedExceptionally();
    }

    @Test
    void tooManyCallsFailNoneBeforeThem() {
        Kv ordered = kv.inOrder();
        ordered.get("a");
        CompletionStage<Long> early = ordered.put("a", "");
        for (int i = 0; i < 65_536; i++) {
            ordered.get("a");
        }
        CompletionStage<Long> late = ordered.put("b", "");

        assertThat(cluster.await(early)).isPositive();
        assertThatThrownBy(() -> cluster.await(late)).hasMessageContaining("calls have waited in this order");
        assertThatThrownBy(() -> cluster.await(ordered.put("c", ""))).hasMessageContaining("calls have waited");
    }

    @Test
    void aWriteWithALongerDeadlineFailsWithTheOneBeforeIt() {
        Kv ordered = kv.inOrder();
        cluster.await(ordered.put("begin", ""));
        cluster.faults().pause(cluster.leader());

        ordered.within(Duration.ofMillis(100)).put("a", "");
        CompletionStage<Long> ready = ordered.put("ready", "");

        assertThatThrownBy(() -> cluster.await(ready)).hasMessageContainingAll("an earlier write", "deadline");
        assertThat(cluster.await(kv.get("ready"))).isEmpty();
    }
}
