package io.murmuration.consul.internal.http;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consul.internal.call.Answer;
import io.murmuration.consul.internal.call.Body;
import io.murmuration.consul.internal.call.Request;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** HTTP/1 on one connection, after Netty's codec: one request after the other. */
final class Connection extends ChannelInboundHandlerAdapter {
    /** Consul's limit for a value. */
    static final int BODY_BYTES = 512 << 10;

    /** The heap of a decoded line beyond its text. */
    private static final int LINE_BYTES = 100;

    /** The codec keeps a buffer for the longest line, so a longer one ends its connection. */
    private static final int KEPT_LINE = 2 << 10;

    /** A client that sends or takes no byte of a request or answer for so long is gone. */
    private static final long STALLED_NANOS = Duration.ofSeconds(60).toNanos();

    private static final long IDLE_NANOS = Duration.ofMinutes(10).toNanos();
    private static final Logger LOG = LoggerFactory.getLogger(Connection.class);

    private static final Answer TOO_LARGE = Answer.text(413, "Value exceeds " + BODY_BYTES + " byte limit");
    private static final Answer NO_ROOM =
            Answer.text(429, "the requests and answers of other clients fill this port's memory: try again");

    private enum State {
        IDLE,
        READING,
        HANDLING,
        WRITING,
        LINGERING
    }

    private final Listener port;
    private final Channel channel;

    /** What has come of later requests. No more is read while there is any. */
    private final Queue<HttpObject> waiting = new ArrayDeque<>(0);

    private State state = State.IDLE;
    private long progressNanos = System.nanoTime();
    private boolean isClosing;
    private boolean hasAnswered;
    private @Nullable HttpRequest head;
    private ByteArrayOutputStream received = new ByteArrayOutputStream(0);
    private long takenBytes;

    /** The bytes of this request's head, and of the later requests received so far. */
    private long headBytes;

    private @Nullable Request handled;
    private @Nullable Body sent;
    private int part;
    private int offset;

    Connection(Listener port, Channel channel) {
        this.port = port;
        this.channel = channel;
    }

    /** Returns what counts the bytes before the codec, which holds a head until it is whole. */
    ChannelHandler counter() {
        return new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext context, Object message) {
                if (state != State.LINGERING && (state == State.READING || hasRoomFor((ByteBuf) message))) {
                    context.fireChannelRead(message);
                } else {
                    ReferenceCountUtil.release(message);
                }
            }
        };
    }

    private boolean hasRoomFor(ByteBuf bytes) {
        long lines = 0;
        for (int at = bytes.readerIndex(); at < bytes.writerIndex(); at++) {
            lines += bytes.getByte(at) == '\n' ? 1 : 0;
        }
        // The text is in the codec's buffer, and in the decoded line.
        long more = 2L * bytes.readableBytes() + LINE_BYTES * lines;
        if (port.memory.take(more, headBytes + more)) {
            headBytes += more;
            return true;
        } else if (state == State.IDLE) {
            refuse(NO_ROOM);
        } else {
            close();
        }
        return false;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (message instanceof HttpObject next && state != State.LINGERING) {
            waiting.add(next);
            proceed();
        } else {
            ReferenceCountUtil.release(message);
        }
    }

    private void proceed() {
        while (!waiting.isEmpty() && (state == State.IDLE || state == State.READING)) {
            HttpObject next = waiting.remove();
            progressNanos = System.nanoTime();
            try {
                take(next);
            } finally {
                ReferenceCountUtil.release(next);
            }
        }
        channel.config().setAutoRead(waiting.isEmpty());
    }

    private void take(HttpObject next) {
        Throwable failure = next.decoderResult().cause();
        if (failure != null) {
            int status = failure instanceof TooLongHttpHeaderException
                    ? 431
                    : failure instanceof TooLongHttpLineException ? 414 : 400;
            refuse(Answer.text(status, HttpResponseStatus.valueOf(status).toString()));
        } else if (next instanceof HttpRequest request) {
            head = request;
            state = State.READING;
            isClosing |= request.uri().length() > KEPT_LINE;
            request.headers().forEach(header -> isClosing |= header.getValue().length() > KEPT_LINE);
            if (HttpUtil.getContentLength(request, 0L) > BODY_BYTES) {
                refuse(TOO_LARGE);
            } else if (HttpUtil.is100ContinueExpected(request)) {
                var unused = channel.writeAndFlush(
                        new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
            }
        } else if (next instanceof HttpContent content && head != null) {
            take(head, content);
        }
    }

    private void take(HttpRequest request, HttpContent content) {
        byte[] bytes = new byte[content.content().readableBytes()];
        content.content().readBytes(bytes);
        if (takenBytes + bytes.length > BODY_BYTES) {
            refuse(TOO_LARGE);
        } else if (!port.memory.take(bytes.length, takenBytes + bytes.length)) {
            refuse(NO_ROOM);
        } else {
            takenBytes += bytes.length;
            received.writeBytes(bytes);
            if (content instanceof LastHttpContent) {
                handle(request);
            }
        }
    }

    private void handle(HttpRequest request) {
        state = State.HANDLING;
        isClosing |= !HttpUtil.isKeepAlive(request);
        CompletionStage<Answer> answer;
        try {
            SslHandler tls = channel.pipeline().get(SslHandler.class);
            QueryStringDecoder target =
                    new QueryStringDecoder(request.uri(), StandardCharsets.UTF_8, true, 1_024, true);
            handled = new Request(
                    request.method().name(),
                    pathOf(target.rawPath()),
                    target.parameters(),
                    request.headers()::get,
                    Bytes.wrap(received.toByteArray()),
                    ((InetSocketAddress) channel.remoteAddress()).getAddress(),
                    tls == null ? null : tls.engine().getSession(),
                    new CompletableFuture<>());
            Optional<Answer> unclean = UncleanPaths.answer(handled.method(), target.rawPath(), target.rawQuery());
            answer = unclean.isPresent() ? CompletableFuture.completedStage(unclean.get()) : port.api.apply(handled);
        } catch (IllegalArgumentException e) {
            answer = CompletableFuture.completedStage(Answer.text(400, "the URL has an invalid escape"));
        }
        received = new ByteArrayOutputStream(0);
        answer.thenAccept(this::answer);
    }

    /** Removes the escapes. A key may have any bytes, and a plus is itself. */
    private static Bytes pathOf(String raw) {
        String path = raw.startsWith("/") ? raw : raw.replaceFirst("^https?://[^/]*", "");
        String unescaped = QueryStringDecoder.decodeComponent(path.replace("+", "%2B"), StandardCharsets.ISO_8859_1);
        return Bytes.wrap(unescaped.getBytes(StandardCharsets.ISO_8859_1));
    }

    /** Answers a request of which the rest is not read. */
    private void refuse(Answer answer) {
        isClosing = true;
        answer(answer);
    }

    private void answer(Answer wanted) {
        handled = null;
        freeRequest();
        if (!channel.isActive()) {
            return;
        }
        Answer answer = wanted;
        if (!port.memory.take(answer.body())) {
            answer = NO_ROOM;
            port.memory.take(answer.body());
        }
        HttpResponse response =
                new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(answer.status()));
        answer.headers().forEach(response.headers()::set);
        response.headers().set("Content-Length", answer.body().size());
        if (isClosing || (head != null && head.protocolVersion().equals(HttpVersion.HTTP_1_0))) {
            response.headers().set("Connection", isClosing ? "close" : "keep-alive");
        }
        state = State.WRITING;
        sent = answer.body();
        part = 0;
        offset = 0;
        var unused = channel.write(response);
        write(answer.body());
    }

    private void write(Body body) {
        progressNanos = System.nanoTime();
        List<byte[]> parts = body.parts();
        int most = port.memory.takePiece(body.size());
        ByteBuf piece = channel.alloc().ioBuffer((int) Math.min(body.size(), most));
        while (part < parts.size() && (piece.isWritable() || parts.get(part).length == 0)) {
            byte[] bytes = parts.get(part);
            int count = Math.min(bytes.length - offset, piece.writableBytes());
            piece.writeBytes(bytes, offset, count);
            offset += count;
            if (offset == bytes.length) {
                part++;
                offset = 0;
            }
        }
        boolean isLast = part == parts.size();
        var unused = channel.writeAndFlush(isLast ? new DefaultLastHttpContent(piece) : new DefaultHttpContent(piece))
                .addListener(written -> {
                    port.memory.freePiece(most);
                    if (!written.isSuccess()) {
                        abort();
                    } else {
                        // Other connections have their turn in between.
                        port.thread.execute(isLast ? this::answered : () -> write(body));
                    }
                });
    }

    private void answered() {
        freeAnswer();
        head = null;
        // A request is at least two messages: its head, and the end of its body.
        freeHeads(isClosing ? headBytes : headBytes * 2 / (waiting.size() + 2));
        progressNanos = System.nanoTime();
        if (!isClosing) {
            state = State.IDLE;
            proceed();
            return;
        }
        // A socket that is closed with unread bytes is reset, and its client may lose the answer.
        state = State.LINGERING;
        dropWaiting();
        channel.config().setAutoRead(true);
        if (channel instanceof NioSocketChannel socket && !socket.isInputShutdown() && !port.isClosing) {
            SslHandler tls = channel.pipeline().get(SslHandler.class);
            var unused = tls == null ? socket.shutdownOutput() : tls.closeOutbound();
        } else {
            abort();
        }
    }

    /** Ends the connection if its client has made no progress for too long. */
    void tick(long nowNanos) {
        boolean isUsed = state == State.IDLE && hasAnswered;
        if (state != State.HANDLING && nowNanos - progressNanos > (isUsed ? IDLE_NANOS : STALLED_NANOS)) {
            abort();
        }
    }

    /** Ends the connection after the answer that is due. A query that waits is answered at once. */
    void close() {
        isClosing = true;
        if (handled != null) {
            handled.gone().complete(null);
        } else if (state != State.WRITING) {
            abort();
        }
    }

    private void abort() {
        var unused = channel.close();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ChannelInputShutdownEvent || event instanceof SslCloseCompletionEvent) {
            close();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        state = State.LINGERING;
        dropWaiting();
        freeRequest();
        freeHeads(headBytes);
        freeAnswer();
        port.closed(this);
        if (handled != null) {
            handled.gone().complete(null);
        }
    }

    private void dropWaiting() {
        waiting.forEach(ReferenceCountUtil::release);
        waiting.clear();
    }

    private void freeRequest() {
        port.memory.free(takenBytes);
        takenBytes = 0;
        received = new ByteArrayOutputStream(0);
    }

    private void freeHeads(long bytes) {
        port.memory.free(bytes);
        headBytes -= bytes;
    }

    private void freeAnswer() {
        if (sent != null) {
            port.memory.free(sent);
            sent = null;
            hasAnswered = true;
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (cause.getCause() instanceof SSLException refused) {
            port.warn(
                    "its TLS has failed: "
                            + (refused instanceof NotSslRecordException
                                    ? "it speaks plain HTTP, and a cluster with keys needs https"
                                    : refused.getMessage()),
                    channel);
        } else if (!(cause instanceof IOException)) {
            LOG.error("connection at Consul's port failed: client={}", channel.remoteAddress(), cause);
        }
        abort();
    }
}
