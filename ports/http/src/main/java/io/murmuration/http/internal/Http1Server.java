package io.murmuration.http.internal;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** HTTP/1 on one connection, after Netty's codec: one exchange after the other. */
public final class Http1Server extends ChannelDuplexHandler {

    /** A client has so long to read the last response, while what it sends is dropped. */
    private static final Duration LINGER = Duration.ofSeconds(60);

    private final Connection connection;
    private final int keptLineBytes;
    private final Consumer<Exchange> router;

    /** What has come of later requests. No more is read while there is any. */
    private final ArrayDeque<HttpObject> waiting = new ArrayDeque<>(0);

    private @Nullable OfRequest current;
    private boolean closing;
    private boolean lingers;

    /**
     * @param keptLineBytes the codec keeps a buffer for the longest line of a head, so a longer one
     *     than this ends its connection after the response
     */
    public Http1Server(Connection connection, int keptLineBytes, Consumer<Exchange> router) {
        this.connection = connection;
        this.keptLineBytes = keptLineBytes;
        this.router = router;
    }

    /** Begins to serve the connection, with a limit for the first line and for all headers. */
    public void open(int headBytes) {
        HttpDecoderConfig config = new HttpDecoderConfig()
                .setMaxInitialLineLength(headBytes)
                .setMaxHeaderSize(headBytes)
                .setMaxChunkSize(16 << 10);
        connection.channel.pipeline().addLast(new HttpServerCodec(config, Integer.MAX_VALUE), this);
    }

    /** Says whether the next bytes are kept for a later exchange, and are no part of this one. */
    public boolean keepsInput() {
        return current == null || current.requestIsWhole;
    }

    /** Returns how many heads and parts of bodies wait for their turn. */
    public int waitingMessages() {
        return waiting.size();
    }

    /** Ends the connection after the response that is due, or else after this one. */
    public void refuseNext(int status, String text) {
        OfRequest exchange = current;
        if (exchange == null) {
            exchange = new OfRequest(new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, "/"));
            current = exchange;
            exchange.refuse(status, text);
        } else {
            exchange.keepsAlive = false;
            exchange.closing();
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (lingers) {
            ReferenceCountUtil.release(message);
        } else {
            waiting.add((HttpObject) message);
            proceed();
        }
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
        Throwable failure = next.decoderResult().cause();
        if (failure != null) {
            int status = failure instanceof TooLongHttpHeaderException
                    ? 431
                    : failure instanceof TooLongHttpLineException ? 414 : 400;
            exchange.refuse(status, HttpResponseStatus.valueOf(status).toString());
        } else if (next instanceof HttpContent part) {
            exchange.data(part.content());
            if (part instanceof LastHttpContent && !exchange.requestIsWhole) {
                exchange.requestIsWhole = true;
                exchange.requestEnded();
                exchange.finishIfOver();
            }
        }
    }

    private void begin(HttpRequest head) {
        OfRequest exchange = new OfRequest(head);
        current = exchange;
        if (head.decoderResult().isSuccess()) {
            exchange.keepsAlive &= !hasLongLine(head);
            exchange.awaitsContinue = HttpUtil.is100ContinueExpected(head);
            router.accept(exchange);
            if (exchange.awaitsContinue && !exchange.hasHead) {
                exchange.awaitsContinue = false;
                var _ = exchange.send(new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
            }
        }
    }

    private boolean hasLongLine(HttpRequest head) {
        boolean isLong = head.uri().length() > keptLineBytes;
        for (var headers = head.headers().iteratorCharSequence(); headers.hasNext(); ) {
            isLong |= headers.next().getValue().length() > keptLineBytes;
        }
        return isLong;
    }

    /** A request that has begun is answered first. */
    @Override
    public void close(ChannelHandlerContext context, ChannelPromise promise) {
        if (current == null) {
            var _ = context.close(promise);
        } else {
            closing = true;
            current.closing();
            var _ = context.channel().closeFuture().addListener(done -> promise.trySuccess());
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ChannelInputShutdownEvent || event instanceof SslCloseCompletionEvent) {
            if (current != null && !current.requestIsWhole) {
                connection.abort();
            } else {
                var _ = context.channel().close();
            }
        }
    }

    /** A socket that is closed with unread bytes is reset, and its client may lose the response. */
    private void linger() {
        lingers = true;
        dropWaiting();
        connection.expireIn(LINGER);
        ChannelPipeline pipeline = connection.channel.pipeline();
        SslHandler tls = pipeline.get(SslHandler.class);
        for (ChannelHandler handler : pipeline.toMap().values()) {
            if (!handler.equals(this) && !handler.equals(tls)) {
                pipeline.remove(handler);
            }
        }
        connection.channel.config().setAutoRead(true);
        if (tls != null) {
            var _ = tls.closeOutbound();
        } else if (connection.channel instanceof DuplexChannel socket) {
            var _ = socket.shutdownOutput();
        }
    }

    private void dropWaiting() {
        waiting.forEach(ReferenceCountUtil::release);
        waiting.clear();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        dropWaiting();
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

        /** Whether the client has said that it sends nothing more, and all of it is read. */
        private boolean isLast;

        private boolean awaitsContinue;
        private boolean hasHead;
        private boolean reading = true;
        private boolean requestIsWhole;
        private boolean ended;
        private boolean responseIsSent;

        OfRequest(HttpRequest request) {
            super(Http1Server.this.connection, request.method().name(), request.uri());
            this.request = request;
            keepsAlive = HttpUtil.isKeepAlive(request);
            isLast = !keepsAlive;
            // A client may close its half of the connection, and wait for the response.
            connection.channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
        }

        @Override
        public @Nullable String header(String name) {
            return request.headers().get(name);
        }

        @Override
        public boolean isOpen() {
            return !ended && connection.channel.isActive();
        }

        @Override
        public void refuse(int status, String text) {
            if (hasHead) {
                connection.abort();
            } else {
                readNoMore();
                super.refuse(status, text);
                connection.expireIn(LINGER);
            }
        }

        private void readNoMore() {
            keepsAlive = false;
            isLast = false;
            requestIsWhole = true;
        }

        @Override
        public void head(int status, Map<String, String> headers, long bytes) {
            hasHead = true;
            if (awaitsContinue) {
                readNoMore(); // nobody knows whether the body follows
            }
            boolean isOld = request.decoderResult().isSuccess()
                    && !request.protocolVersion().equals(HttpVersion.HTTP_1_1);
            HttpResponse head = new DefaultHttpResponse(
                    isOld ? HttpVersion.HTTP_1_0 : HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(status));
            headers.forEach(head.headers()::set);
            if (bytes >= 0) {
                head.headers().set("Content-Length", bytes);
            } else {
                HttpUtil.setTransferEncodingChunked(head, !isOld);
                keepsAlive &= !isOld;
            }
            if (!keepsAlive || closing) {
                head.headers().set("Connection", HttpHeaderValues.CLOSE);
            } else if (isOld) {
                head.headers().set("Connection", HttpHeaderValues.KEEP_ALIVE);
            }
            var _ = send(head);
        }

        private ChannelFuture send(HttpObject part) {
            connection.flushSoon();
            return connection.channel.write(part);
        }

        @Override
        public ChannelFuture write(ByteBuf bytes) {
            return send(new DefaultHttpContent(bytes));
        }

        @Override
        public ChannelFuture end(ByteBuf bytes) {
            ended = true;
            return send(new DefaultLastHttpContent(bytes))
                    .addListener(sent -> connection.channel.eventLoop().execute(() -> {
                        responseIsSent = true;
                        finishIfOver();
                    }));
        }

        private void finishIfOver() {
            if (!requestIsWhole || !responseIsSent || !equals(current) || !connection.channel.isActive()) {
                return;
            }
            current = null;
            closed();
            if (closing || (isLast && waiting.isEmpty())) {
                dropWaiting();
                var _ = connection.channel.close();
            } else if (!keepsAlive) {
                linger();
            } else if (!connection.channel.config().isAutoRead()) {
                connection.channel.eventLoop().execute(Http1Server.this::proceed);
            }
        }

        @Override
        public void reading(boolean on) {
            reading = on;
            connection.channel.config().setAutoRead(on && waiting.isEmpty());
        }

        @Override
        public void reset(boolean mayRepeat) {
            ended = true;
            connection.abort();
        }
    }
}
