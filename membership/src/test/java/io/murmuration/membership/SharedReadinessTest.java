package io.murmuration.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.membership.member.Address;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("real-time")
class SharedReadinessTest {

    @Test
    void aNodeWhoseSeedIsSilentIsReadyOnlyAfterItsTimeOut() throws IOException {
        String quick = "murmuration.membership { join.grace = 100 ms, shared-state.ready-timeout = 2 s }";
        try (DatagramSocket silent = new DatagramSocket(0, InetAddress.getLoopbackAddress());
                TestNode node = TestNode.start("a", quick)) {
            long began = System.nanoTime();
            node.membership.join(List.of(new Address("127.0.0.1", silent.getLocalPort())));

            TestNode.get(node.membership.shared().ready());

            assertThat(Duration.ofNanos(System.nanoTime() - began)).isGreaterThan(Duration.ofMillis(1_900));
        }
    }

    @Test
    void aNodeThatAsksBeforeItJoinsIsReadyWithTheStateOfTheOnlyHolder() {
        try (TestNode holder = TestNode.start("holder", "").joined();
                TestNode idle = TestNode.start("idle", "").joined(holder);
                TestNode late = TestNode.start("late", "")) {
            TestNode.get(holder.membership.shared().ready());
            holder.membership.shared().counter("visits").add(7);
            SharedState shared = late.membership.shared();
            CompletionStage<Long> whenReady =
                    shared.ready().thenApply(ready -> shared.counter("visits").get());

            late.joined(idle);

            assertThat(TestNode.get(whenReady)).isEqualTo(7);
            assertThat(shared.summaries(10)).containsExactly(new SharedState.Summary("counter", "visits", 7));
            assertThat(idle.membership.shared().takesPart()).isFalse();
        }
    }
}
