package io.murmuration.etcd.internal.http;

import io.murmuration.http.internal.Connection;
import io.murmuration.http.internal.Exchange;
import io.murmuration.http.internal.Http1Server;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Tells HTTP/2 from HTTP/1 by the first bytes of a connection. HTTP/2 gets no answer until the node
 * has reached a leader: clients of gRPC then take the connection for not ready, and use others.
 */
final class VersionChoice extends ByteToMessageDecoder {

    private static final ByteBuf PREFACE =
            Unpooled.unreleasableBuffer(Unpooled.copiedBuffer("PRI * HTTP/2.0", StandardCharsets.US_ASCII));

    /** A client that sends more before it is answered is not read meanwhile. */
    private static final int EARLY_BYTES = 16 << 10;

    private final Connection connection;
    private final Consumer<Exchange> router;
    private final BooleanSupplier isReady;
    private boolean waits;

    VersionChoice(Connection connection, Consumer<Exchange> router, BooleanSupplier isReady) {
        this.connection = connection;
        this.router = router;
        this.isReady = isReady;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        int known = Math.min(in.readableBytes(), PREFACE.readableBytes());
        if (!ByteBufUtil.equals(in, in.readerIndex(), PREFACE, 0, known)) {
            new Http1Server(connection, Router.HEADER_BYTES, router).open(Router.HEADER_BYTES);
            context.pipeline().remove(this);
        } else if (known == PREFACE.readableBytes()) {
            waits = true;
            if (isReady.getAsBoolean()) {
                proceed();
            } else if (in.readableBytes() > EARLY_BYTES) {
                context.channel().config().setAutoRead(false);
            }
        }
    }

    /** The node has reached a leader. */
    void proceed() {
        if (waits) {
            waits = false;
            connection.channel.config().setAutoRead(true);
            connection
                    .channel
                    .pipeline()
                    .addLast(Http2Server.of(connection, router))
                    .remove(this);
        }
    }

    /** The decoder would ask for more bytes, although reading is off. */
    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        context.fireChannelReadComplete();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        connection.failed(cause);
    }
}
