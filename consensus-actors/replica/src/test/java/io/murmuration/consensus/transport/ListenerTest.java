package io.murmuration.consensus.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.SelectionKey;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("real-time")
@Timeout(60)
class ListenerTest {

    private static final int FAILURES = 3;

    private final EventLoop loop = EventLoop.start(Thread::new, 0);
    private final List<Long> triesNanos = new ArrayList<>();

    @Test
    void withoutFileHandlesItPausesAndAcceptsOnceThereAreSome() throws Exception {
        CompletableFuture<SocketChannel> accepted = new CompletableFuture<>();
        try (ServerSocketChannel server = ServerSocketChannel.open()) {
            server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            Listener listener = new Listener(loop, () -> scarce(server), accepted::complete);
            loop.execute(() -> listen(server, listener));

            try (Socket client = new Socket(
                            InetAddress.getLoopbackAddress(), server.socket().getLocalPort());
                    SocketChannel channel = accepted.join()) {
                assertThat(channel.getRemoteAddress()).isEqualTo(client.getLocalSocketAddress());
            } finally {
                loop.shutdown();
                assertThat(loop.awaitTermination(30, TimeUnit.SECONDS)).isTrue();
            }
        }

        for (int i = 1; i <= FAILURES; i++) {
            assertThat(triesNanos.get(i) - triesNanos.get(i - 1)).isGreaterThanOrEqualTo(Listener.PAUSE_NANOS);
        }
    }

    private SocketChannel scarce(ServerSocketChannel server) throws IOException {
        triesNanos.add(System.nanoTime());
        if (triesNanos.size() <= FAILURES) {
            throw new IOException("Too many open files");
        }
        return server.accept();
    }

    private void listen(ServerSocketChannel server, Listener listener) {
        try {
            loop.register(server, SelectionKey.OP_ACCEPT, listener);
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }
}
