package io.murmuration.http.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** How a connection ends. The tests of the ports have real sockets. */
class Http1ServerTest {

    private static final String GET = "GET / HTTP/1.1\r\n\r\n";
    private static final String EXPECTING = " HTTP/1.1\r\nContent-Length: 5\r\nExpect: 100-continue\r\n\r\n";

    private final List<Exchange> exchanges = new ArrayList<>();
    private final PortSocket server =
            new PortSocket("Test", 10, null, connection -> new Http1Server(connection, 100, this::begin).open(1_000));

    private void begin(Exchange http) {
        exchanges.add(http);
        if (http.uri.equals("/refused")) {
            http.refuse(413, "too large");
        }
    }

    private EmbeddedChannel send(String text) {
        EmbeddedChannel channel = new EmbeddedChannel();
        server.accept(channel);
        channel.writeInbound(Unpooled.copiedBuffer(text, UTF_8));
        return channel;
    }

    private static String sent(EmbeddedChannel channel) {
        channel.runPendingTasks();
        StringBuilder text = new StringBuilder();
        for (ByteBuf part = channel.readOutbound(); part != null; part = channel.readOutbound()) {
            text.append(part.toString(UTF_8));
            part.release();
        }
        return text.toString();
    }

    @Test
    void aClientThatClosesItsHalfIsAnsweredOnlyIfItsRequestIsWhole() {
        EmbeddedChannel whole = send(GET);
        EmbeddedChannel half = send("PUT / HTTP/1.1\r\nContent-Length: 5\r\n\r\nab");
        whole.pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
        half.pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
        exchanges.get(0).answer(200, "well");

        assertThat(sent(whole)).contains("Connection: close").endsWith("well");
        assertThat(whole.isOpen()).isFalse();
        assertThat(half.isOpen()).isFalse();
    }

    @Test
    void aBodyIsAskedForUnlessItsRequestIsRefused() {
        assertThat(sent(send("PUT /" + EXPECTING))).startsWith("HTTP/1.1 100");
        assertThat(sent(send("PUT /refused" + EXPECTING)))
                .startsWith("HTTP/1.1 413")
                .contains("Connection: close");
    }

    @Test
    void afterARefusalInputIsDroppedForAMinute() {
        EmbeddedChannel channel = send("GET /refused HTTP/1.1\r\n\r\n" + GET);
        channel.writeInbound(Unpooled.copiedBuffer(GET, UTF_8));
        assertThat(exchanges).hasSize(1);
        assertThat(channel.isOpen()).isTrue();

        channel.advanceTimeBy(61, TimeUnit.SECONDS);
        server.tick();
        assertThat(channel.isOpen()).isFalse();
        assertThat(server.connections()).isZero();
    }

    @Test
    void aLongLineEndsItsConnectionAfterTheResponse() {
        EmbeddedChannel channel = send("GET / HTTP/1.1\r\nCookie: " + "x".repeat(101) + "\r\n\r\n" + GET);
        exchanges.get(0).answer(200, "well");

        assertThat(sent(channel)).contains("Connection: close").endsWith("well");
        assertThat(exchanges).hasSize(1);
    }

    @Test
    void aBrokenChunkIsABadRequest() {
        assertThat(sent(send("PUT / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\nzz\r\n")))
                .startsWith("HTTP/1.1 400");
    }
}
