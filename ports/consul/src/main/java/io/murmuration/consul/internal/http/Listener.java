package io.murmuration.consul.internal.http;

import io.murmuration.consul.internal.call.Answer;
import io.murmuration.consul.internal.call.PortThread;
import io.murmuration.consul.internal.call.Request;
import io.murmuration.http.internal.PortSocket;
import io.murmuration.security.LiveKeys;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The socket of the port. All methods but {@link #open} are for the port's thread. */
public final class Listener {

    /** There is one connection for so many bytes of the memory, which is an eighth of the heap. */
    private static final int CONNECTION_BYTES = 3 << 10;

    /**
     * The limits of the port.
     *
     * @param memoryBytes for the requests and answers that are under way
     */
    public record Bounds(int connections, long memoryBytes) {}

    final PortSocket server;

    /**
     * @param api answers on the port's thread, and never fails
     * @param keys null without TLS
     */
    public Listener(
            PortThread thread, Function<Request, CompletionStage<Answer>> api, Bounds bounds, @Nullable LiveKeys keys) {
        int most = (int) Math.min(bounds.connections(), bounds.memoryBytes() / CONNECTION_BYTES);
        ClientMemory memory = new ClientMemory(bounds.memoryBytes());
        server = new PortSocket("Consul", most, keys, connection -> new Client(connection, thread, api, memory).open());
    }

    /** See {@link PortSocket#open}. */
    public InetSocketAddress open(EventLoopGroup loop, InetSocketAddress bind) throws IOException {
        return server.open(loop, bind);
    }

    public int connections() {
        return server.connections();
    }

    /** Closes the socket, and each connection when it has its answer. */
    public CompletionStage<?> close() {
        return server.close();
    }
}
