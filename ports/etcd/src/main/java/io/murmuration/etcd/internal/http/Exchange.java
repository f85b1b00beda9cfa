package io.murmuration.etcd.internal.http;

import io.murmuration.etcd.internal.call.Methods;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http2.Http2Error;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** One request and its response, in either version of HTTP. For the port's thread. */
abstract class Exchange {

    /** Takes what comes after the head of the request. */
    interface Handler {

        void data(byte[] part);

        void requestEnded();

        /** The exchange is over, or the client is gone. */
        void closed();
    }

    final Connection connection;
    final String method;
    final String uri;
    private @Nullable Handler handler;

    Exchange(Connection connection, String method, String uri) {
        this.connection = connection;
        this.method = method;
        this.uri = uri;
    }

    /** Without a handler, the body of the request is read and dropped. */
    final void handleWith(Handler taker) {
        handler = taker;
    }

    final void data(ByteBuf part) {
        if (handler != null && part.isReadable()) {
            handler.data(ByteBufUtil.getBytes(part));
        }
    }

    final void requestEnded() {
        if (handler != null) {
            handler.requestEnded();
        }
    }

    final void closed() {
        Handler last = handler;
        handler = null;
        if (last != null) {
            last.closed();
        }
    }

    /** Sends a whole response. */
    final void answer(Methods.Page page) {
        if (isOpen()) {
            byte[] body = page.body().getBytes(StandardCharsets.UTF_8);
            head(page.status(), page.contentType(), body.length);
            if (!method.equals("HEAD")) {
                var unused = write(Unpooled.wrappedBuffer(body));
            }
            var unused = end();
        }
    }

    /** Returns the first header with this name in lower case. */
    abstract @Nullable String header(String name);

    /** Says whether more of the response can be written. */
    abstract boolean isOpen();

    /** @param bytes of the body; -1 if that is not known */
    abstract void head(int status, String contentType, long bytes);

    /** The result is completed when the socket has taken the bytes. */
    abstract ChannelFuture write(ByteBuf bytes);

    abstract ChannelFuture end();

    /** Lets the client send more of the request, or not. Some parts may still come. */
    abstract void reading(boolean on);

    /** Breaks the exchange off, and frees what was not sent. */
    abstract void reset(Http2Error why);
}
