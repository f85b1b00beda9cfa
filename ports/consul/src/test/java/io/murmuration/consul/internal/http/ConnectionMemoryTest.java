package io.murmuration.consul.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.consul.internal.call.Answer;
import io.murmuration.consul.internal.call.PortThread;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The heads of requests and the pieces of answers are counted. */
class ConnectionMemoryTest {

    private static final String UNFINISHED = "GET /v1/kv/a HTTP/1.1\r\nCookie: " + "x".repeat(7_000) + "\r\n";

    private final Listener port = new Listener(
            new PortThread(Runnable::run, null),
            request -> CompletableFuture.completedStage(Answer.DONE),
            new Listener.Bounds(100, 50_000),
            null);

    private EmbeddedChannel send(String text) {
        EmbeddedChannel channel = new EmbeddedChannel();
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

    @Test
    void largePiecesOfAnswersTakeHalfAsMuchAsTheMemory() {
        ClientMemory memory = new ClientMemory(4 * ClientMemory.LARGE_PIECE);
        assertThat(IntStream.range(0, 3).map(each -> memory.takePiece(1 << 20)))
                .containsExactly(ClientMemory.LARGE_PIECE, ClientMemory.LARGE_PIECE, ClientMemory.SMALL_PIECE);
        memory.freePiece(ClientMemory.LARGE_PIECE);
        assertThat(memory.takePiece(1 << 20)).isEqualTo(ClientMemory.LARGE_PIECE);
    }
}
