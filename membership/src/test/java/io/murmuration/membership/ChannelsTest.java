package io.murmuration.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.gossip.channel.Channel;
import io.murmuration.gossip.channel.Peer;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("real-time")
class ChannelsTest {

    /** Sends the largest message once, 50 ms after it is asked to. A short one is malformed. */
    private static final class Once implements Channel {

        final Sender sender;
        final CompletableFuture<String> received = new CompletableFuture<>();
        List<Peer> others = List.of();
        boolean asked;
        long sendAt;

        Once(Sender sender) {
            this.sender = sender;
        }

        @Override
        public void members(Peer self, List<Peer> others, long nowNanos) {
            this.others = others;
        }

        @Override
        public void receive(Peer from, ByteBuffer message, long nowNanos) {
            received.complete(message.remaining() + " bytes of " + from.name() + " begin with " + message.getLong());
        }

        @Override
        public void tick(long nowNanos) {
            asked = false;
            sender.send(others, ByteBuffer.allocate(1));
            sender.send(others, ByteBuffer.allocate(MAX_BYTES).putLong(0, 7));
        }

        @Override
        public long untilTickNanos(long nowNanos) {
            return asked ? sendAt - nowNanos : NEVER;
        }
    }

    @Test
    void theLargestMessageOfANodeWithTheLongestNameArrivesAndAMalformedOneIsCounted() {
        String longest = "a".repeat(64);
        try (TestNode first = TestNode.start(longest, "").joined();
                TestNode second = TestNode.start("b", "").joined(first)) {
            first.awaitLive(longest, "b");
            second.awaitLive(longest, "b");
            RunningChannel<Once> receiver = second.membership.channels().start(Channels.Kind.TOPICS, Once::new);

            first.membership.channels().start(Channels.Kind.TOPICS, Once::new).call((once, nowNanos) -> {
                once.asked = true;
                once.sendAt = nowNanos + 50_000_000;
                return null;
            });

            CompletableFuture<String> received = receiver.call((once, nowNanos) -> once.received);
            assertThat(TestNode.get(received)).isEqualTo("1200 bytes of " + longest + " begin with 7");
            assertThat(receiver.dropped()).isEqualTo(1);
        }
    }
}
