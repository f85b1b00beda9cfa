package io.murmuration.consensus.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consensus.wire.Packet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The ticks of replicas come from {@link Transport#repeat}. */
@Tag("real-time")
class RepeatTest {

    private static final long MILLI = 1_000_000;

    @Test
    void workIsRepeatedUntilItReturnsFalse() throws Exception {
        EventLoop loop = EventLoop.start(Thread::new, 0);
        AtomicInteger runs = new AtomicInteger();
        AtomicInteger later = new AtomicInteger();
        CompletableFuture<Integer> counted = new CompletableFuture<>();
        loop.execute(() -> {
            Transport transport = SocketTransport.dialling(SocketSettings.loopback("flock", "a"), new Deaf());
            transport.repeat(MILLI, () -> runs.incrementAndGet() < 3);
            transport.repeat(MILLI, () -> {
                if (runs.get() >= 3 && later.incrementAndGet() == 5) {
                    counted.complete(runs.get());
                }
                return !counted.isDone();
            });
        });

        assertThat(counted.get(60, TimeUnit.SECONDS)).isEqualTo(3);
        loop.shutdown();
    }

    private static final class Deaf implements Transport.Receiver {

        @Override
        public void received(long connection, List<Packet> packets) {}

        @Override
        public void closed(long connection) {}

        @Override
        public void unreachable(String endpoint, boolean refused, String why) {}
    }
}
