package io.murmuration.etcd.internal.http;

import io.murmuration.etcd.internal.call.Methods;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.util.ReferenceCountUtil;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** HTTP/1 on one connection, after Netty's codec: one exchange after the other. */
final class Http1Server extends ChannelDuplexHandler {

    private final Connection connection;
    private final Consumer<Exchange> router;

    /** What has come of later requests. No more is read while there is any. */
    private final ArrayDeque<HttpObject> waiting = new ArrayDeque<>(0);

    private @Nullable OfRequest current;
    private boolean closing;

    Http1Server(Connection connection, Consumer<Exchange> router) {
        this.connection = connection;
        this.router = router;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        waiting.add((HttpObject) message);
        proceed();
    }

    private void proceed() {
        while (!waiting.isEmpty() && (current == null || !current.requestIsWhole)) {
            HttpObject next = waiting.remove();
            try {
                take(next);
            } finally {
                ReferenceCountUtil.release(next);
            }
        }
        connection.channel.config().setAutoRead(waiting.isEmpty() && (current == null || current.reading));
    }

    private void take(HttpObject next) {
        if (next instanceof HttpRequest head) {
            begin(head);
        }
        OfRequest exchange = current;
        if (exchange == null) {
            return;
        }
        if (next.decoderResult().isFailure()) {
            exchange.keepsAlive = false;
            exchange.requestIsWhole = true;
            if (next instanceof HttpRequest) {
                exchange.answer(refusalOf(next.decoderResult().cause()));
            } else {
                connection.abort();
            }
        } else if (next instanceof HttpContent part) {
            exchange.data(part.content());
            if (part instanceof LastHttpContent) {
                exchange.requestIsWhole = true;
                exchange.requestEnded();
                exchange.finishIfOver();
            }
        }
    }

    private static Methods.Page refusalOf(Throwable failure) {
        if (failure instanceof TooLongHttpHeaderException) {
            return Router.plain(431, "Request Header Fields Too Large");
        }
        return failure instanceof TooLongHttpLineException
                ? Router.plain(414, "URI Too Long")
                : Router.plain(400, "Bad Request");
    }

    private void begin(HttpRequest head) {
        // A check of health may close its half of the connection, and wait for the answer. Any
        // other client that does so has given its call up.
        connection
                .channel
                .config()
                .setOption(ChannelOption.ALLOW_HALF_CLOSURE, !head.method().equals(HttpMethod.POST));
        OfRequest exchange = new OfRequest(head);
        current = exchange;
        if (head.decoderResult().isSuccess()) {
            if (HttpUtil.is100ContinueExpected(head)) {
                var unused =
                        exchange.send(new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
            }
            router.accept(exchange);
        }
    }

    /** A request that has begun is answered first. */
    @Override
    public void close(ChannelHandlerContext context, ChannelPromise promise) {
        if (current == null) {
            var unused = context.close(promise);
        } else {
            closing = true;
            var unused = context.channel().closeFuture().addListener(done -> promise.trySuccess());
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            var unused = context.channel().close();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        waiting.forEach(ReferenceCountUtil::release);
        waiting.clear();
        if (current != null) {
            current.closed();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        connection.failed(cause);
    }

    private final class OfRequest extends Exchange {

        private final HttpRequest request;
        private boolean keepsAlive;
        private boolean reading = true;
        private boolean requestIsWhole;
        private boolean ended;
        private boolean responseIsSent;

        OfRequest(HttpRequest request) {
            super(Http1Server.this.connection, request.method().name(), request.uri());
            this.request = request;
            keepsAlive = HttpUtil.isKeepAlive(request);
        }

        @Override
        @Nullable
        String header(String name) {
            return request.headers().get(name);
        }

        @Override
        boolean isOpen() {
            return !ended && connection.channel.isActive();
        }

        @Override
        void head(int status, String contentType, long bytes) {
            boolean hasChunks = request.protocolVersion().equals(HttpVersion.HTTP_1_1);
            HttpResponse head = new DefaultHttpResponse(
                    hasChunks ? HttpVersion.HTTP_1_1 : HttpVersion.HTTP_1_0, HttpResponseStatus.valueOf(status));
            head.headers().set(HttpHeaderNames.CONTENT_TYPE, contentType);
            if (bytes >= 0) {
                HttpUtil.setContentLength(head, bytes);
            } else {
                HttpUtil.setTransferEncodingChunked(head, hasChunks);
                keepsAlive &= hasChunks;
            }
            HttpUtil.setKeepAlive(head, keepsAlive && !closing);
            var unused = send(head);
        }

        private ChannelFuture send(HttpObject part) {
            connection.flushSoon();
            return connection.channel.write(part);
        }

        @Override
        ChannelFuture write(ByteBuf bytes) {
            return send(new DefaultHttpContent(bytes));
        }

        @Override
        ChannelFuture end() {
            ended = true;
            return send(LastHttpContent.EMPTY_LAST_CONTENT)
                    .addListener(sent -> connection.channel.eventLoop().execute(() -> {
                        responseIsSent = true;
                        finishIfOver();
                    }));
        }

        /**
         * A socket that is closed with unread bytes is reset, and its client may lose the response.
         */
        private void finishIfOver() {
            if (requestIsWhole && responseIsSent && equals(current)) {
                current = null;
                closed();
                if (keepsAlive && !closing) {
                    connection.channel.eventLoop().execute(Http1Server.this::proceed);
                } else {
                    waiting.forEach(ReferenceCountUtil::release);
                    waiting.clear();
                    var unused = connection.channel.close();
                }
            }
        }

        @Override
        void reading(boolean on) {
            reading = on;
            connection.channel.config().setAutoRead(on && waiting.isEmpty());
        }

        @Override
        void reset(Http2Error why) {
            ended = true;
            connection.abort();
        }
    }
}
