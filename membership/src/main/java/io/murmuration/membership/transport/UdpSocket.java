package io.murmuration.membership.transport;

import io.murmuration.security.internal.Daemons;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.Arrays;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;

/**
 * A UDP socket with a thread that waits for datagrams. While {@code maxWaiting} of them are not
 * handled, it takes no more: the system then keeps those that fit its buffer, and drops the others.
 *
 * <p>The channel does not block. Otherwise a sender would wait up to three seconds once the system
 * keeps many datagrams for neighbours that do not answer, and an interrupted one would close it.
 */
final class UdpSocket implements Closeable {

    /** An event that the thread passes to the owner. */
    sealed interface Event {}

    record Arrived(InetSocketAddress from, ByteBuffer bytes) implements Event {}

    /** The socket is closed, and receives nothing any more. */
    record Failed(Throwable reason) implements Event {}

    private static final int MAX_BYTES = 65_535;
    private static final int BUFFER_BYTES = 1 << 20;

    private final DatagramChannel channel;
    private final Selector selector;
    private final Semaphore room;
    private final Consumer<Event> owner;
    private final Thread thread;
    private volatile boolean closed;

    /** @throws IOException if the address cannot be bound */
    UdpSocket(InetSocketAddress address, int maxWaiting, Consumer<Event> owner) throws IOException {
        channel = DatagramChannel.open();
        try {
            // The system gives what it allows. Datagrams for neighbours that do not answer fill it
            // for seconds.
            channel.setOption(StandardSocketOptions.SO_SNDBUF, BUFFER_BYTES);
            channel.setOption(StandardSocketOptions.SO_RCVBUF, BUFFER_BYTES);
            channel.socket().bind(address);
            channel.configureBlocking(false);
            selector = Selector.open();
            channel.register(selector, SelectionKey.OP_READ);
        } catch (IOException refused) {
            channel.close();
            throw refused;
        }
        room = new Semaphore(maxWaiting);
        this.owner = owner;
        thread = Daemons.create("murmuration-udp-" + port(), this::receive);
        thread.start();
    }

    int port() {
        return channel.socket().getLocalPort();
    }

    /**
     * Sends a datagram, if the system has room for it. Does not wait.
     *
     * @return whether there was room
     * @throws IOException if the system refuses the datagram, for example as there is no route
     */
    boolean send(byte[] bytes, InetSocketAddress to) throws IOException {
        try {
            return channel.send(ByteBuffer.wrap(bytes), to) > 0;
        } catch (IllegalArgumentException unsupported) { // IPv6, where Java has IPv4 only
            throw new SocketException("cannot send to " + to + ": " + unsupported);
        }
    }

    /** The owner has handled a datagram. */
    void handled() {
        room.release();
    }

    /** Releases the port. It is free when this method returns. */
    @Override
    public void close() {
        closed = true;
        selector.wakeup();
        room.release();
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void receive() {
        try (channel;
                selector) {
            ByteBuffer buffer = ByteBuffer.allocate(MAX_BYTES);
            while (!closed) {
                InetSocketAddress from = (InetSocketAddress) channel.receive(buffer.clear());
                if (from == null) {
                    Thread.interrupted(); // of others: the selector would not wait
                    selector.select(ready -> {});
                } else {
                    room.acquireUninterruptibly();
                    owner.accept(new Arrived(from, ByteBuffer.wrap(Arrays.copyOf(buffer.array(), buffer.position()))));
                }
            }
        } catch (Throwable failed) { // the owner has to learn of errors, too
            if (!closed) {
                owner.accept(new Failed(failed));
            }
        }
    }
}
