package io.murmuration.etcd.internal.http;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import io.murmuration.consensus.internal.client.Timing;
import io.murmuration.etcd.internal.call.Code;
import io.murmuration.etcd.internal.call.EtcdException;
import io.murmuration.etcd.internal.call.Method;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.ReadOnlyHttp2Headers;
import io.netty.util.AsciiString;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;

/** A call over gRPC. Each message has a flag for compression, its length, and its bytes. */
final class GrpcLink extends HttpLink {

    private static final int PREFIX_BYTES = 5;
    private static final byte[] NOTHING = {};
    private static final Pattern TIMEOUT = Pattern.compile("(\\d{1,8})([numSMH])");
    private static final List<TimeUnit> UNITS = List.of(
            TimeUnit.NANOSECONDS,
            TimeUnit.MICROSECONDS,
            TimeUnit.MILLISECONDS,
            TimeUnit.SECONDS,
            TimeUnit.MINUTES,
            TimeUnit.HOURS);
    private static final Http2Headers HEAD = ReadOnlyHttp2Headers.serverHeaders(
            false,
            AsciiString.cached("200"),
            AsciiString.cached("content-type"),
            AsciiString.cached("application/grpc"));
    private static final Http2Headers SUCCESS =
            ReadOnlyHttp2Headers.trailers(false, AsciiString.cached("grpc-status"), AsciiString.cached("0"));

    private final Http2Server.OfStream stream;

    /** The beginning of a message whose rest has not come. */
    private byte[] begun = NOTHING;

    private int begunBytes;
    private boolean hasHead;
    private @Nullable ScheduledFuture<?> deadline;

    private GrpcLink(Port port, Http2Server.OfStream stream, Method method) {
        super(port, stream, method);
        this.stream = stream;
    }

    /** @param method null if the port has none of the requested name */
    static void open(Port port, Http2Server.OfStream stream, @Nullable Method method) {
        if (method == null) {
            var _ = stream.headers(status(new EtcdException(Code.UNIMPLEMENTED, "unknown method"), false), true);
        } else {
            GrpcLink link = new GrpcLink(port, stream, method);
            link.keepDeadline();
            link.open();
        }
    }

    /** A client that is paused or cut off cannot cancel its call when the deadline has come. */
    private void keepDeadline() {
        String timeout = http.header("grpc-timeout");
        Matcher parts = timeout == null ? null : TIMEOUT.matcher(timeout);
        if (parts != null && parts.matches()) {
            long nanos = UNITS.get("numSMH".indexOf(parts.group(2))).toNanos(Long.parseLong(parts.group(1)));
            ScheduledFuture<?> timer = http.connection
                    .channel
                    .eventLoop()
                    .schedule(
                            () -> call.fail(new EtcdException(Code.DEADLINE_EXCEEDED, "context deadline exceeded")),
                            Math.min(nanos, Timing.FARTHEST.toNanos()),
                            TimeUnit.NANOSECONDS);
            deadline = timer;
            call.onClose(() -> timer.cancel(false));
        }
    }

    @Override
    public Optional<Duration> remaining() {
        return Optional.ofNullable(deadline)
                .map(timer -> Duration.ofNanos(Math.max(1, timer.getDelay(TimeUnit.NANOSECONDS))));
    }

    @Override
    void parse(byte[] part) {
        byte[] bytes = begunBytes == 0 ? part : append(part);
        int end = begunBytes == 0 ? part.length : begunBytes;
        int from = 0;
        while (end - from >= PREFIX_BYTES && !call.isClosed()) {
            long length = Integer.toUnsignedLong(ByteBuffer.wrap(bytes).getInt(from + 1));
            if (length > MESSAGE_BYTES) {
                throw tooLarge(length);
            } else if (end - from - PREFIX_BYTES < length) {
                break;
            }
            Message request = decode(bytes, from, (int) length);
            from += PREFIX_BYTES + (int) length;
            received(request, end - from);
        }
        // Requests refer to their bytes, so those are never written again.
        begun = from == 0 ? bytes : from == end ? NOTHING : Arrays.copyOfRange(bytes, from, end);
        begunBytes = end - from;
    }

    private byte[] append(byte[] part) {
        int needed = begunBytes + part.length;
        if (needed > begun.length) {
            begun = Arrays.copyOf(begun, Math.max(needed, Math.min(2 * begun.length, MESSAGE_BYTES)));
        }
        System.arraycopy(part, 0, begun, begunBytes, part.length);
        begunBytes = needed;
        return begun;
    }

    private Message decode(byte[] bytes, int from, int length) {
        try {
            var message = UnsafeByteOperations.unsafeWrap(bytes, from + PREFIX_BYTES, length);
            if (bytes[from] != 0) {
                message = UnsafeByteOperations.unsafeWrap(inflated(message.newInput()));
            }
            var input = message.newCodedInput();
            input.enableAliasing(true);
            return call.method().prototype().getParserForType().parseFrom(input);
        } catch (InvalidProtocolBufferException e) {
            throw new EtcdException(Code.INTERNAL, "grpc: error unmarshalling request: " + e.getMessage());
        } catch (IOException e) {
            throw new EtcdException(Code.INTERNAL, "grpc: failed to decompress the received message");
        }
    }

    private byte[] inflated(InputStream compressed) throws IOException {
        if (!"gzip".equals(http.header("grpc-encoding"))) {
            throw new EtcdException(Code.UNIMPLEMENTED, "grpc: the only encodings are identity and gzip");
        }
        try (InputStream in = new GZIPInputStream(compressed)) {
            byte[] bytes = in.readNBytes(MESSAGE_BYTES + 1);
            if (bytes.length > MESSAGE_BYTES) {
                throw tooLarge(bytes.length);
            }
            return bytes;
        }
    }

    private static EtcdException tooLarge(long bytes) {
        return new EtcdException(
                Code.RESOURCE_EXHAUSTED,
                "grpc: received message larger than max (" + bytes + " vs. " + MESSAGE_BYTES + ")");
    }

    @Override
    public @Nullable String metadata(String name) {
        return http.header(name);
    }

    /**
     * The bytes of several messages, one after the other, are one message with all their fields.
     */
    @Override
    void write(Message piece, long wholeBytes, boolean first, boolean last) {
        int from = first ? PREFIX_BYTES : 0;
        byte[] bytes = new byte[from + piece.getSerializedSize()];
        if (first) {
            ByteBuffer.wrap(bytes).putInt(1, (int) wholeBytes);
        }
        try {
            piece.writeTo(CodedOutputStream.newInstance(bytes, from, bytes.length - from));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (!hasHead) {
            hasHead = true;
            var _ = stream.headers(HEAD, false);
        }
        write(bytes);
    }

    @Override
    ChannelFuture finish(@Nullable EtcdException failure) {
        return stream.headers(failure == null && hasHead ? SUCCESS : status(failure, hasHead), true);
    }

    /** Returns the trailers; those of a response without a head are its head, too. */
    private static Http2Headers status(@Nullable EtcdException failure, boolean hasHead) {
        Http2Headers trailers = new DefaultHttp2Headers(false);
        if (!hasHead) {
            trailers.status("200").set("content-type", "application/grpc");
        }
        return failure == null
                ? trailers.setInt("grpc-status", 0)
                : trailers.setInt("grpc-status", failure.code().number())
                        .set("grpc-message", encoded(failure.getMessage()));
    }

    /**
     * Escapes only what gRPC demands. The client for Node.js does not undo the escape of a colon,
     * and would know no error by its text.
     */
    private static String encoded(String text) {
        StringBuilder encoded = new StringBuilder();
        for (byte next : text.getBytes(StandardCharsets.UTF_8)) {
            if (next >= ' ' && next <= '~' && next != '%') {
                encoded.append((char) next);
            } else {
                encoded.append('%').append(HexFormat.of().withUpperCase().toHexDigits(next));
            }
        }
        // A header must not end with a blank.
        return encoded.toString().strip();
    }
}
