package io.murmuration.consul.internal.http;

import io.murmuration.consensus.api.Bytes;
import io.murmuration.consul.internal.call.Answer;
import io.murmuration.consul.internal.call.Body;
import io.murmuration.consul.internal.call.PortThread;
import io.murmuration.consul.internal.call.Request;
import io.murmuration.http.internal.Connection;
import io.murmuration.http.internal.Exchange;
import io.murmuration.http.internal.Http1Server;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.util.ReferenceCountUtil;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Makes a whole request of each exchange of a connection, sends its answer, and counts the memory
 * of both. It sees the bytes before Netty's codec does, which holds a head until it is whole.
 */
final class Client extends ChannelInboundHandlerAdapter {

    /** Consul's limit for a value. */
    private static final int BODY_BYTES = 512 << 10;

    /** The first line may have the longest key in escapes. */
    private static final int HEAD_BYTES = 16 << 10;

    private static final int KEPT_LINE_BYTES = 2 << 10;

    /** The heap of a decoded line beyond its text. */
    private static final int LINE_BYTES = 100;

    /** A client that sends or takes no byte of a request or answer for so long is gone. */
    private static final Duration STALLED = Duration.ofSeconds(60);

    /** After so long, it gives way to another client that finds no room. */
    private static final Duration GIVES_WAY = Duration.ofSeconds(5);

    private static final Duration IDLE = Duration.ofMinutes(10);

    /** Terraform splits its state when it reads "too large". */
    private static final String TOO_LARGE = "Value exceeds " + BODY_BYTES + " byte limit: the request is too large";

    private static final String NO_ROOM =
            "the requests and answers of other clients fill this port's memory: try again";

    private final Connection connection;
    private final PortThread thread;
    private final Function<Request, CompletionStage<Answer>> api;
    private final ClientMemory memory;
    private final Http1Server server;

    /** The bytes of this request's head, and of the later requests received so far. */
    private long headBytes;

    Client(
            Connection connection,
            PortThread thread,
            Function<Request, CompletionStage<Answer>> api,
            ClientMemory memory) {
        this.connection = connection;
        this.thread = thread;
        this.api = api;
        this.memory = memory;
        server = new Http1Server(connection, KEPT_LINE_BYTES, this::begin);
    }

    void open() {
        connection.expireIn(STALLED);
        connection.channel.pipeline().addLast(this);
        server.open(HEAD_BYTES);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (!server.keepsInput() || hasRoomFor((ByteBuf) message)) {
            context.fireChannelRead(message);
        } else {
            ReferenceCountUtil.release(message);
            server.refuseNext(429, NO_ROOM);
        }
    }

    private boolean hasRoomFor(ByteBuf bytes) {
        long lines = 0;
        for (int at = bytes.readerIndex(); at < bytes.writerIndex(); at++) {
            lines += bytes.getByte(at) == '\n' ? 1 : 0;
        }
        // The text is in the codec's buffer, and in the decoded line.
        long more = 2L * bytes.readableBytes() + LINE_BYTES * lines;
        boolean fits = memory.take(more, headBytes + more);
        headBytes += fits ? more : 0;
        return fits;
    }

    private void freeHeads(long bytes) {
        memory.free(bytes);
        headBytes -= bytes;
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        freeHeads(headBytes);
    }

    private void begin(Exchange http) {
        connection.expireIn(STALLED);
        http.handleWith(new Call(http));
        String length = http.header("Content-Length");
        if (length != null && Long.parseLong(length) > BODY_BYTES) {
            http.refuse(413, TOO_LARGE);
        }
    }

    /** Removes the escapes. A key may have any bytes, and a plus is itself. */
    private static Bytes pathOf(String raw) {
        String path = raw.startsWith("/") ? raw : raw.replaceFirst("^https?://[^/]*", "");
        String unescaped = QueryStringDecoder.decodeComponent(path.replace("+", "%2B"), StandardCharsets.ISO_8859_1);
        return Bytes.wrap(unescaped.getBytes(StandardCharsets.ISO_8859_1));
    }

    /** One request and its answer. */
    private final class Call implements Exchange.Handler, ClientMemory.Holder {

        private final Exchange http;
        private final CompletableFuture<Void> gone = new CompletableFuture<>();
        private ByteArrayOutputStream received = new ByteArrayOutputStream(0);
        private long takenBytes;
        private @Nullable Body sent;
        private int part;
        private int offset;
        private long progressNanos;

        Call(Exchange http) {
            this.http = http;
        }

        private void progressed() {
            connection.expireIn(STALLED);
            progressNanos = connection.channel.eventLoop().ticker().nanoTime();
            memory.progressed(this);
        }

        @Override
        public boolean isStalled() {
            return connection.channel.eventLoop().ticker().nanoTime() - progressNanos >= GIVES_WAY.toNanos();
        }

        @Override
        public void writeNow() {
            connection.writeNow();
        }

        @Override
        public String drop() {
            String host = connection.host();
            connection.abort();
            http.closed(); // Netty reports the end only in a later task
            return host;
        }

        @Override
        public void data(byte[] bytes) {
            progressed();
            if (takenBytes + bytes.length > BODY_BYTES) {
                http.refuse(413, TOO_LARGE);
            } else if (!memory.take(bytes.length, takenBytes + bytes.length)) {
                http.refuse(429, NO_ROOM);
            } else {
                takenBytes += bytes.length;
                received.writeBytes(bytes);
            }
        }

        @Override
        public void requestEnded() {
            connection.served();
            connection.neverExpire();
            memory.forget(this);
            CompletionStage<Answer> answer;
            try {
                QueryStringDecoder target = new QueryStringDecoder(http.uri, StandardCharsets.UTF_8, true, 1_024, true);
                Request request = new Request(
                        http.method,
                        pathOf(target.rawPath()),
                        target.parameters(),
                        http::header,
                        Bytes.wrap(received.toByteArray()),
                        connection.client(),
                        connection.tls(),
                        gone);
                Optional<Answer> unclean = UncleanPaths.answer(http.method, target.rawPath(), target.rawQuery());
                answer = unclean.isPresent() ? CompletableFuture.completedStage(unclean.get()) : api.apply(request);
            } catch (IllegalArgumentException e) {
                answer = CompletableFuture.completedStage(Answer.text(400, "the URL has an invalid escape"));
            }
            received = new ByteArrayOutputStream(0);
            answer.thenAccept(this::answer);
        }

        private void answer(Answer answer) {
            freeRequest();
            if (!http.isOpen()) {
                return;
            }
            connection.expireIn(STALLED);
            if (memory.take(answer.body())) {
                sent = answer.body();
                progressed();
                http.head(answer.status(), answer.headers(), answer.body().size());
                write(answer.body());
            } else {
                http.answer(429, NO_ROOM);
            }
        }

        private void write(Body body) {
            List<byte[]> parts = body.parts();
            int most = memory.takePiece(body.size());
            ByteBuf piece = connection.channel.alloc().ioBuffer((int) Math.min(body.size(), most));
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
            var _ = (isLast ? http.end(piece) : http.write(piece)).addListener(written -> {
                memory.freePiece(most);
                if (!written.isSuccess()) {
                    connection.abort();
                } else if (isLast) {
                    memory.forget(this);
                } else {
                    progressed();
                    thread.execute(() -> write(body)); // other connections have their turn in between
                }
            });
        }

        /** A query that waits is answered at once. */
        @Override
        public void closing() {
            gone.complete(null);
        }

        @Override
        public void closed() {
            memory.forget(this);
            freeRequest();
            // A request is at least two messages: its head, and the end of its body.
            freeHeads(headBytes * 2 / (server.waitingMessages() + 2));
            connection.expireIn(IDLE);
            if (sent == null) {
                gone.complete(null);
            } else {
                memory.free(sent);
            }
        }

        private void freeRequest() {
            memory.free(takenBytes);
            takenBytes = 0;
        }
    }
}
