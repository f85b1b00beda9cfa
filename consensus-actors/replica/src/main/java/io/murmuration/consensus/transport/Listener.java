package io.murmuration.consensus.transport;

import akka.annotation.InternalApi;
import java.io.IOException;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Accepts connections. After a failure, such as a lack of file handles, it pauses: the operating
 * system keeps reporting the waiting connection, which would keep the event loop busy. For the
 * loop's thread.
 */
@InternalApi
public final class Listener implements EventLoop.Handler {

    /** Where connections come from. */
    public interface Source {

        /** Returns the next connection, null if none waits. */
        @Nullable
        SocketChannel accept() throws IOException;
    }

    /** The backlog to ask for. The system lowers it to its own limit. */
    public static final int BACKLOG = 65_535;

    static final long PAUSE_NANOS = 100_000_000;

    /** Connections accepted in one turn, so that a crowd delays no heartbeat. */
    static final int ACCEPTS_PER_TURN = 256;

    private final EventLoop loop;
    private final Source source;
    private final Consumer<SocketChannel> consumer;
    private boolean failing;

    public Listener(EventLoop loop, Source source, Consumer<SocketChannel> consumer) {
        this.loop = loop;
        this.source = source;
        this.consumer = consumer;
    }

    @Override
    public void ready(SelectionKey key) {
        try {
            for (int i = 0; i < ACCEPTS_PER_TURN; i++) {
                SocketChannel channel = source.accept();
                if (channel == null) {
                    break;
                }
                consumer.accept(channel);
            }
            failing = false;
        } catch (IOException e) {
            if (!failing) {
                SocketShared.LOG.warn("accept failed, retrying: channel={} why={}", key.channel(), e.toString());
            }
            failing = true;
            key.interestOps(0);
            loop.schedule(PAUSE_NANOS, () -> resume(key));
        }
    }

    private static void resume(SelectionKey key) {
        if (key.isValid()) {
            key.interestOps(SelectionKey.OP_ACCEPT);
        }
    }
}
