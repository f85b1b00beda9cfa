package io.murmuration.consul.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consul.internal.call.Answer;
import io.murmuration.consul.internal.call.PortThread;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.ReferenceCountUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The heads of requests and the pieces of answers are counted. */
class ConnectionMemoryTest {

    private static final String UNFINISHED = "GET /v1/kv/a HTTP/1.1\r\nCookie: " + "x".repeat(7_000) + "\r\n";

    private static final String READ = "GET /v1/kv/a HTTP/1.1\r\n\r\n";

    private final Listener port = new Listener(
            new PortThread(Runnable::run, null),
            request -> CompletableFuture.completedStage(Answer.text(200, "x".repeat(20_000))),
            new Listener.Bounds(100, 50_000),
            null);

    private static EmbeddedChannel channelWith(ChannelHandler... handlers) {
        return new EmbeddedChannel(handlers) {
            @Override
            protected SocketAddress remoteAddress0() {
                return new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
            }
        };
    }

    private EmbeddedChannel send(String text) {
        EmbeddedChannel channel = channelWith();
        port.server.accept(channel);
        channel.writeInbound(Unpooled.copiedBuffer(text, StandardCharsets.UTF_8));
        return channel;
    }

    private static String answer(EmbeddedChannel channel) {
        ByteBuf head = channel.readOutbound();
        return head == null ? "" : head.toString(StandardCharsets.UTF_8);
    }

    @Test
    void headsThatFillTheMemoryAreRefusedUntilOthersHaveGone() {
        List<EmbeddedChannel> held =
                IntStream.range(0, 3).mapToObj(each -> send(UNFINISHED)).toList();
        assertThat(held).map(ConnectionMemoryTest::answer).containsOnly("");
        assertThat(answer(send(UNFINISHED))).startsWith("HTTP/1.1 429");
        held.get(0).finishAndReleaseAll();
        assertThat(answer(send(UNFINISHED))).isEmpty();
    }

    /** A client whose socket takes a piece of its answer only when the test says so. */
    private final class Reader extends ChannelOutboundHandlerAdapter {
        final EmbeddedChannel channel = channelWith(this);
        final List<ChannelPromise> unread = new ArrayList<>();

        Reader() {
            channel.freezeTime();
            port.server.accept(channel);
            channel.writeInbound(Unpooled.copiedBuffer(READ, StandardCharsets.UTF_8));
        }

        @Override
        public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
            ReferenceCountUtil.release(message);
            unread.add(promise);
        }
    }

    @Test
    void aClientThatDoesNotReadGivesWayWhenThereIsNoRoomAndASlowOneDoesNot() {
        Reader slow = new Reader();
        Reader deaf = new Reader();
        assertThat(answer(send(READ))).startsWith("HTTP/1.1 429");
        slow.channel.advanceTimeBy(6, TimeUnit.SECONDS);
        deaf.channel.advanceTimeBy(6, TimeUnit.SECONDS);
        List.copyOf(slow.unread).forEach(ChannelPromise::trySuccess);
        assertThat(answer(send("GET /v1/kv/a HTTP/1.1\r\n"))).isEmpty();
        assertThat(deaf.channel.isOpen()).isTrue();

        assertThat(answer(send(READ))).startsWith("HTTP/1.1 200");

        assertThat(deaf.channel.isOpen()).isFalse();
        assertThat(slow.channel.isOpen()).isTrue();
    }

    @Test
    void aClientThatStopsInItsRequestGivesWay() {
        EmbeddedChannel stalled = send("PUT /v1/kv/a HTTP/1.1\r\nContent-Length: 50000\r\n\r\n");
        stalled.writeInbound(Unpooled.wrappedBuffer(new byte[40_000]));
        stalled.advanceTimeBy(6, TimeUnit.SECONDS);

        assertThat(answer(send(READ))).startsWith("HTTP/1.1 200");
        assertThat(stalled.isOpen()).isFalse();
    }

    @Test
    void largePiecesOfAnswersTakeHalfAsMuchAsTheMemory() {
        ClientMemory memory = new ClientMemory(4 * ClientMemory.LARGE_PIECE);
        assertThat(IntStream.range(0, 3).map(each -> memory.takePiece(1 << 20)))
                .containsExactly(ClientMemory.LARGE_PIECE, ClientMemory.LARGE_PIECE, ClientMemory.SMALL_PIECE);
        memory.freePiece(ClientMemory.LARGE_PIECE);
        assertThat(memory.takePiece(1 << 20)).isEqualTo(ClientMemory.LARGE_PIECE);
    }
}
