package io.murmuration.http.internal;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** One request and its response, in either version of HTTP. For the port's thread. */
public abstract class Exchange {

    /** Takes what comes after the head of the request. */
    public interface Handler {

        void data(byte[] part);

        void requestEnded();

        /** HTTP/1 closes the connection after this response: the client or the port ends. */
        default void closing() {}

        /** The exchange is over, or the client is gone. */
        void closed();
    }

    private static final Map<String, String> PLAIN =
            Map.of("Content-Type", "text/plain; charset=utf-8", "X-Content-Type-Options", "nosniff");

    public final Connection connection;
    public final String method;
    public final String uri;
    private @Nullable Handler handler;

    protected Exchange(Connection connection, String method, String uri) {
        this.connection = connection;
        this.method = method;
        this.uri = uri;
    }

    /** Without a handler, the body of the request is read and dropped. */
    public final void handleWith(Handler taker) {
        handler = taker;
    }

    public final void data(ByteBuf part) {
        if (handler != null && part.isReadable()) {
            handler.data(ByteBufUtil.getBytes(part));
        }
    }

    public final void requestEnded() {
        if (handler != null) {
            handler.requestEnded();
        }
    }

    final void closing() {
        if (handler != null) {
            handler.closing();
        }
    }

    public final void closed() {
        Handler last = handler;
        handler = null;
        if (last != null) {
            last.closed();
        }
    }

    /** Sends a whole response of plain text. */
    public final void answer(int status, String text) {
        answer(status, PLAIN, text);
    }

    /** Sends a whole response. */
    public final void answer(int status, Map<String, String> headers, String text) {
        if (isOpen()) {
            byte[] body = text.getBytes(StandardCharsets.UTF_8);
            head(status, headers, body.length);
            var _ = end(method.equals("HEAD") ? Unpooled.EMPTY_BUFFER : Unpooled.wrappedBuffer(body));
        }
    }

    /** Answers without the rest of the request. In HTTP/1 that ends the connection. */
    public void refuse(int status, String text) {
        closed();
        answer(status, text);
    }

    /** Returns the first header with this name in lower case. */
    public abstract @Nullable String header(String name);

    /** Says whether more of the response can be written. */
    public abstract boolean isOpen();

    /** Sends the head of the answer, whose body has so many bytes; -1 if that is not known. */
    public abstract void head(int status, Map<String, String> headers, long bytes);

    /** The result is completed when the socket has taken the bytes. */
    public abstract ChannelFuture write(ByteBuf bytes);

    /** Writes the last bytes of the response. */
    public abstract ChannelFuture end(ByteBuf bytes);

    /** Lets the client send more of the request, or not. Some parts may still come. */
    public abstract void reading(boolean on);

    /**
     * Breaks the exchange off, and frees what was not sent.
     *
     * @param mayRepeat whether the client may send the request again
     */
    public abstract void reset(boolean mayRepeat);
}
