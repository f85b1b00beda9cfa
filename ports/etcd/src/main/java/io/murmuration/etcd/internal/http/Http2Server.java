package io.murmuration.etcd.internal.http;

import io.murmuration.http.internal.Connection;
import io.murmuration.http.internal.Exchange;
import io.murmuration.http.internal.PortSocket;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.DefaultHttp2Connection;
import io.netty.handler.codec.http2.DefaultHttp2ConnectionDecoder;
import io.netty.handler.codec.http2.DefaultHttp2ConnectionEncoder;
import io.netty.handler.codec.http2.DefaultHttp2FrameReader;
import io.netty.handler.codec.http2.DefaultHttp2FrameWriter;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.DefaultHttp2LocalFlowController;
import io.netty.handler.codec.http2.DefaultHttp2RemoteFlowController;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionEncoder;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2FrameListener;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.codec.http2.UniformStreamByteDistributor;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** HTTP/2 on one connection: each stream is an exchange. */
final class Http2Server extends Http2ConnectionHandler {

    /** Clients of etcd have one connection for all calls and watches. */
    private static final int STREAMS = 100_000;

    private static final int WINDOW_BYTES = 1 << 20;

    /**
     * Answers to pings and settings have no window: beyond so many unread bytes, nothing is read.
     */
    private static final int UNREAD_BYTES = 4 << 20;

    /** A client with open calls gets a ping after one silent look, and is gone after three. */
    static final Duration LOOK = Duration.ofSeconds(15);

    private static final int SILENT_LOOKS = 3;

    private final Connection connection;
    private final Consumer<Exchange> router;
    private final Http2Connection.PropertyKey exchanges;
    private @Nullable ChannelHandlerContext context;

    /** -1 if the client has sent or read something since the last look. */
    private int silentLooks;

    private Http2Server(Http2ConnectionEncoder encoder, Connection connection, Consumer<Exchange> router) {
        super(
                new DefaultHttp2ConnectionDecoder(encoder.connection(), encoder, new Reader(encoder.connection())),
                encoder,
                new Http2Settings()
                        .maxConcurrentStreams(STREAMS)
                        .initialWindowSize(WINDOW_BYTES)
                        .maxHeaderListSize(Router.HEADER_BYTES));
        this.connection = connection;
        this.router = router;
        exchanges = connection().newKey();
        decoder().frameListener(new Frames());
        connection().addListener(new Http2ConnectionAdapter() {
            @Override
            public void onStreamClosed(Http2Stream stream) {
                OfStream exchange = stream.getProperty(exchanges);
                if (exchange != null) {
                    exchange.open = false;
                    exchange.closed();
                }
            }
        });
        gracefulShutdownTimeoutMillis(PortSocket.LAST_ANSWERS.toMillis());
    }

    static Http2Server of(Connection connection, Consumer<Exchange> router) {
        DefaultHttp2Connection http2 = new DefaultHttp2Connection(true);
        http2.remote()
                .flowController(new DefaultHttp2RemoteFlowController(http2, new UniformStreamByteDistributor(http2)));
        // The window of the connection refills by itself, so a stream that is not read holds no
        // other up.
        http2.local()
                .flowController(new DefaultHttp2LocalFlowController(
                        http2, DefaultHttp2LocalFlowController.DEFAULT_WINDOW_UPDATE_RATIO, true));
        return new Http2Server(
                new DefaultHttp2ConnectionEncoder(http2, new DefaultHttp2FrameWriter()), connection, router);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext added) throws Exception {
        context = added;
        super.handlerAdded(added);
        decoder().flowController().incrementWindowSize(connection().connectionStream(), 16 * WINDOW_BYTES);
        connection.flushSoon();
        ScheduledFuture<?> looks = added.executor()
                .scheduleWithFixedDelay(() -> look(added), LOOK.toMillis(), LOOK.toMillis(), TimeUnit.MILLISECONDS);
        var _ = added.channel().closeFuture().addListener(closed -> looks.cancel(false));
    }

    /** TCP's keep-alive does not find a client that has vanished while data is on its way to it. */
    private void look(ChannelHandlerContext out) {
        silentLooks = connection().numActiveStreams() == 0 ? 0 : silentLooks + 1;
        if (silentLooks == 1) {
            var _ = encoder().writePing(out, false, 0, out.newPromise());
            connection.flushSoon();
        } else if (silentLooks == SILENT_LOOKS) {
            connection.abort();
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext reading) throws Exception {
        silentLooks = -1;
        super.channelReadComplete(reading);
        if (reading.channel().bytesBeforeWritable() > UNREAD_BYTES
                && reading.channel().isActive()) {
            reading.channel().config().setAutoRead(false);
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext writing) throws Exception {
        if (writing.channel().isWritable()) {
            silentLooks = -1;
            writing.channel().config().setAutoRead(true);
        }
        super.channelWritabilityChanged(writing);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext failed, Throwable cause) throws Exception {
        if (Http2CodecUtil.getEmbeddedHttp2Exception(cause) == null) {
            connection.failed(cause);
        } else {
            super.exceptionCaught(failed, cause);
        }
    }

    /** The stream window of a request that is not read may be held back. */
    private final class Frames extends Http2FrameAdapter {

        /** Netty's decoder calls only this one of the two methods for headers. */
        @Override
        public void onHeadersRead(
                ChannelHandlerContext reading,
                int id,
                Http2Headers headers,
                int dependency,
                short weight,
                boolean exclusive,
                int padding,
                boolean ends) {
            Http2Stream stream = connection().stream(id);
            OfStream exchange = stream.getProperty(exchanges);
            if (exchange == null) {
                exchange = new OfStream(stream, headers);
                stream.setProperty(exchanges, exchange);
                router.accept(exchange);
            }
            if (ends) {
                exchange.requestEnded();
            }
        }

        @Override
        public int onDataRead(ChannelHandlerContext reading, int id, ByteBuf data, int padding, boolean ends) {
            OfStream exchange = connection().stream(id).getProperty(exchanges);
            int bytes = data.readableBytes();
            exchange.data(data);
            if (ends) {
                exchange.requestEnded();
            }
            if (exchange.reading) {
                return bytes + padding;
            }
            exchange.heldBytes += bytes;
            return padding;
        }
    }

    /**
     * Ignores the reset of a stream that has not begun, as etcd does. gRPC's C library sends that
     * for a call that times out in its queue, and Netty would close the connection.
     */
    private static final class Reader extends DefaultHttp2FrameReader {

        private final Http2Connection http2;
        private @Nullable Http2FrameListener lenient;

        Reader(Http2Connection http2) {
            super(new DefaultHttp2HeadersDecoder(false, Router.HEADER_BYTES));
            this.http2 = http2;
        }

        @Override
        @SuppressWarnings("ReferenceEquality") // Only the same object counts.
        public void readFrame(ChannelHandlerContext reading, ByteBuf input, Http2FrameListener listener)
                throws Http2Exception {
            if (!(lenient instanceof Lenient known) || known.inner != listener) {
                lenient = new Lenient(listener);
            }
            super.readFrame(reading, input, lenient);
        }

        private final class Lenient extends Http2FrameListenerDecorator {

            final Http2FrameListener inner;

            Lenient(Http2FrameListener inner) {
                super(inner);
                this.inner = inner;
            }

            @Override
            public void onRstStreamRead(ChannelHandlerContext reading, int id, long code) throws Http2Exception {
                if (http2.streamMayHaveExisted(id)) {
                    super.onRstStreamRead(reading, id, code);
                }
            }
        }
    }

    /** The exchange of one stream. */
    final class OfStream extends Exchange {

        private final Http2Stream stream;
        private final Http2Headers headers;
        private final ChannelHandlerContext out = Objects.requireNonNull(context);
        private boolean open = true;
        private boolean reading = true;

        /** Bytes of the request for which the client has got no new window. */
        private int heldBytes;

        private OfStream(Http2Stream stream, Http2Headers headers) {
            super(
                    Http2Server.this.connection,
                    Objects.toString(headers.method(), ""),
                    Objects.toString(headers.path(), "/"));
            this.stream = stream;
            this.headers = headers;
        }

        @Override
        public @Nullable String header(String name) {
            CharSequence value = headers.get(name);
            return value == null ? null : value.toString();
        }

        @Override
        public boolean isOpen() {
            return open;
        }

        @Override
        public void head(int status, Map<String, String> fields, long bytes) {
            Http2Headers head = new DefaultHttp2Headers().status(Integer.toString(status));
            fields.forEach((name, value) -> head.set(name.toLowerCase(Locale.ROOT), value));
            var _ = headers(bytes < 0 ? head : head.setLong("content-length", bytes), false);
        }

        /** Sends the head of the response, or its trailers. */
        ChannelFuture headers(Http2Headers sent, boolean ends) {
            open &= !ends;
            connection.flushSoon();
            return encoder().writeHeaders(out, stream.id(), sent, 0, ends, out.newPromise());
        }

        @Override
        public ChannelFuture write(ByteBuf bytes) {
            connection.flushSoon();
            return encoder().writeData(out, stream.id(), bytes, 0, false, out.newPromise());
        }

        @Override
        public ChannelFuture end(ByteBuf bytes) {
            open = false;
            connection.flushSoon();
            return encoder().writeData(out, stream.id(), bytes, 0, true, out.newPromise());
        }

        @Override
        public void reading(boolean on) {
            reading = on;
            if (on && heldBytes > 0) {
                try {
                    decoder().flowController().consumeBytes(stream, heldBytes);
                    heldBytes = 0;
                    connection.flushSoon();
                } catch (Http2Exception e) {
                    onError(out, false, e);
                }
            }
        }

        @Override
        public void reset(boolean mayRepeat) {
            if (stream.state() != Http2Stream.State.CLOSED) {
                open = false;
                Http2Error why = mayRepeat ? Http2Error.REFUSED_STREAM : Http2Error.ENHANCE_YOUR_CALM;
                var _ = resetStream(out, stream.id(), why.code(), out.newPromise());
                stream.close(); // Netty would wait until the socket has taken the frame
                connection.flushSoon();
            }
        }
    }
}
