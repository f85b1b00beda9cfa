package io.murmuration.consensus.internal.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.bootstrap.ClusterBootstrap.DiscoveredNode;
import io.murmuration.consensus.bootstrap.NodeAdvertisement;
import io.murmuration.consensus.exchange.Response;
import io.murmuration.consensus.group.Parking;
import io.murmuration.consensus.internal.backup.FormerGroups;
import io.murmuration.consensus.internal.client.ClientActor;
import io.murmuration.consensus.internal.client.GroupClient;
import io.murmuration.consensus.internal.client.Timing;
import io.murmuration.consensus.machine.FeatureLevel;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class LogFetchTest {

    private static final DiscoveredNode HOLDER = new DiscoveredNode(
            "a", new NodeAdvertisement("a:1", 0, 0, true, 1, NodeAdvertisement.State.EMPTY, FeatureLevel.NEWEST));

    private final Queue<ClientActor.Command> sent = new ArrayDeque<>();
    private final List<Runnable> timers = new ArrayList<>();
    private final List<LogFetch.Result> results = new ArrayList<>();
    private List<DiscoveredNode> others = List.of(HOLDER);
    private boolean isHeard = true;
    private long nanos;

    private final Timing timing = new Timing() {
        @Override
        public long nowNanos() {
            return nanos;
        }

        @Override
        public Runnable after(Duration delay, Runnable work) {
            timers.add(work);
            return () -> {};
        }

        @Override
        public Runnable again(Duration most, Runnable work) {
            return after(most, work);
        }
    };

    private void start(List<String> restarting) {
        Replicas replicas = new Replicas(new GroupClient(1, sent::add, Duration.ofSeconds(1), timing), Runnable::run);
        LogFetch.Members members = new LogFetch.Members(() -> others, any -> isHeard, () -> restarting);
        new LogFetch(replicas, new FormerGroups(List.of(7L), null), members, () -> false, results::add)
                .start(Parking.Log.NONE);
    }

    private void startWithoutAnswer(List<String> restarting) {
        start(restarting);
        ((ClientActor.Call) sent.remove()).answer().completeExceptionally(new TimeoutException());
    }

    private void pass(int seconds) {
        for (int second = 0; second < seconds; second++) {
            nanos += 1_000_000_000L;
            List<Runnable> due = List.copyOf(timers);
            timers.clear();
            due.forEach(Runnable::run);
        }
    }

    @Test
    void aSuspectedMemberIsAskedAgainIfItRecoversDuringTheFetch() {
        isHeard = false;
        startWithoutAnswer(List.of("b"));
        pass(5);
        assertThat(sent).isEmpty();

        isHeard = true;
        pass(1);

        assertThat(sent).hasSize(1);
    }

    @Test
    void aLiveMemberThatNamesNoReplicaGetsTwoMinutesToOpenItsLog() {
        startWithoutAnswer(List.of());

        for (int second = 0; second < 200 && results.isEmpty(); second++) {
            pass(1);
            ((ClientActor.Call) sent.remove()).answer().completeExceptionally(new TimeoutException());
        }

        assertThat(Duration.ofNanos(nanos)).isEqualTo(Duration.ofMinutes(2));
    }

    @Test
    void aClaimEndsIfTheMemberWithMoreOfTheStoreDiesAsItIsAsked() {
        start(List.of());
        byte[] offer = ByteBuffer.allocate(36)
                .putLong(1)
                .putInt(0)
                .putLong(2)
                .putLong(9)
                .array();
        ((ClientActor.Call) sent.remove()).answer().complete(new Response.Done(1, 0, 0, offer));
        others = List.of();
        ((ClientActor.Call) sent.remove()).answer().completeExceptionally(new TimeoutException());

        pass(33);

        assertThat(results).singleElement().satisfies(result -> {
            assertThat(result.isReachable()).isTrue();
            assertThat(result.lacking()).isEqualTo("a has more of the store, and has not given it");
        });
    }

    @Test
    void aMemberThatHasDiedIsAwaitedButNotAskedAtItsOldAddress() {
        startWithoutAnswer(List.of());
        others = List.of();

        pass(29);
        assertThat(results).isEmpty();
        pass(3);

        assertThat(results).hasSize(1);
        assertThat(sent).isEmpty();
    }
}
