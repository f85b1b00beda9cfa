package io.murmuration.membership.internal.crash;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.murmuration.membership.member.Address;
import io.murmuration.membership.member.NodeId;
import io.murmuration.security.internal.Daemons;
import java.io.Closeable;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The crash port of this node, and its idle connections with those of the members that it observes.
 * A port sends a greeting with the uid and the address that it was reached at, and one more byte
 * before it closes in order. One thread does all that, from the first use on.
 */
public final class CrashPorts {

    /** The purpose of the endpoint that has the number of the port. */
    public static final String ENDPOINT = "crash";

    private static final Logger LOG = LoggerFactory.getLogger(CrashPorts.class);
    private static final int GREETING_BYTES = 64;

    /** A member has a few observers. Beyond this number, the oldest connection gives way. */
    private static final int MAX_INCOMING = 128;

    private static final long CONNECT_NANOS = 10_000_000_000L;
    private static final long LOOK_MILLIS = 500;

    private final Supplier<NodeId> self;
    private final BiConsumer<NodeId, Boolean> observer;
    private final Set<SocketChannel> incoming = new LinkedHashSet<>();
    private final Map<NodeId, Subject> subjects = new HashMap<>();
    private volatile Map<NodeId, Address> wanted = Map.of();
    private volatile boolean closed;
    private @Nullable Selector selector;

    /** The observer is told of a broken connection, and whether the port has refused since. */
    public CrashPorts(Supplier<NodeId> self, BiConsumer<NodeId, Boolean> observer) {
        this.self = self;
        this.observer = observer;
    }

    /** The port while it pauses after a failure. For the thread of the ports. */
    private @Nullable SelectionKey refusing;

    private long refusals;

    /** Opens the port of this node, and returns its number. */
    public synchronized int listen(String host, int port) throws IOException {
        ServerSocketChannel server = ServerSocketChannel.open();
        try {
            server.bind(new InetSocketAddress(host, port)).configureBlocking(false);
            server.register(started(), SelectionKey.OP_ACCEPT).selector().wakeup();
            return server.socket().getLocalPort();
        } catch (IOException | RuntimeException e) {
            server.close();
            throw new IOException(e.getMessage(), e);
        }
    }

    /** Sets the ports that this node observes. */
    public synchronized void observe(Map<NodeId, Address> ports) {
        if (!closed && !ports.equals(wanted)) {
            wanted = Map.copyOf(ports);
            try {
                started().wakeup();
            } catch (IOException e) {
                LOG.warn("crash ports are not observed: why={}", e.toString());
            }
        }
    }

    /** Says goodbye to the observers, and ends the thread. */
    public synchronized void close() {
        closed = true;
        if (selector != null) {
            selector.wakeup();
        }
    }

    private Selector started() throws IOException {
        Selector known = selector;
        if (known != null) {
            return known;
        }
        Selector opened = Selector.open();
        selector = opened;
        Daemons.start("murmuration-crash-ports", () -> run(opened));
        return opened;
    }

    private void run(Selector keys) {
        try (keys) {
            try {
                while (!closed) {
                    SelectionKey paused = refusing;
                    keys.select(this::handle, dialWanted(keys) || paused != null ? LOOK_MILLIS : 0);
                    if (paused != null) {
                        refusing = null;
                        paused.interestOps(SelectionKey.OP_ACCEPT);
                    }
                }
            } finally {
                List.copyOf(incoming).forEach(this::dismiss);
                keys.keys().forEach(key -> closeQuietly(key.channel()));
            }
        } catch (IOException | RuntimeException e) {
            LOG.warn("crash ports stopped, so a crash is noticed by its silence only: why={}", e.toString());
        }
    }

    /** Returns whether a connection is still missing. */
    private boolean dialWanted(Selector keys) {
        Map<NodeId, Address> now = wanted;
        subjects.entrySet()
                .removeIf(each ->
                        !now.containsKey(each.getKey()) && each.getValue().hangUp());
        now.forEach((id, address) -> subjects.computeIfAbsent(id, absent -> new Subject(id, address, keys))
                .look());
        return subjects.values().stream().anyMatch(subject -> !subject.greeted);
    }

    private void handle(SelectionKey key) {
        if (!key.isValid()) {
            return;
        }
        if (key.attachment() instanceof Subject subject) {
            subject.proceed(key);
        } else if (key.channel() instanceof ServerSocketChannel server) {
            accept(server, key.selector());
        } else if (key.channel() instanceof SocketChannel connection) {
            dismiss(connection); // An observer sends nothing but the end.
        }
    }

    private void accept(ServerSocketChannel server, Selector keys) {
        SocketChannel connection = null;
        try {
            connection = server.accept();
            if (connection == null) {
                return;
            }
            connection.configureBlocking(false);
            connection.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
            String address = ObservedPort.text((InetSocketAddress) connection.getLocalAddress());
            ByteBuffer greeting =
                    ByteBuffer.allocate(GREETING_BYTES).putLong(self.get().uid());
            connection.write(greeting.put(address.getBytes(US_ASCII)).clear());
            connection.register(keys, SelectionKey.OP_READ);
            incoming.add(connection);
            if (incoming.size() > MAX_INCOMING) {
                dismiss(incoming.iterator().next());
            }
        } catch (IOException lost) {
            if (connection == null) { // The port stays ready, as when no file can be opened.
                refusing = server.keyFor(keys).interestOps(0);
                if (Long.bitCount(++refusals) == 1) {
                    LOG.warn("crash port accepts no connection: why={} times={}", lost.getMessage(), refusals);
                }
            }
            closeQuietly(connection);
        }
    }

    private void dismiss(SocketChannel connection) {
        incoming.remove(connection);
        try (connection) {
            connection.write(ByteBuffer.allocate(1));
        } catch (IOException gone) {
            // The observer has closed first.
        }
    }

    private static void closeQuietly(@Nullable Closeable channel) {
        try {
            if (channel != null) {
                channel.close();
            }
        } catch (IOException e) {
            // Nothing was waiting to be sent.
        }
    }

    /** The connection with one observed process. */
    private final class Subject {

        private final Address address;
        private final Selector keys;
        private final ObservedPort port;
        private final ByteBuffer received = ByteBuffer.allocate(GREETING_BYTES + 1);
        private @Nullable SocketChannel connection;
        private long dialledAt;
        private boolean greeted;

        Subject(NodeId id, Address address, Selector keys) {
            this.address = address;
            this.keys = keys;
            this.port = new ObservedPort(id, observer, System.nanoTime());
        }

        void look() {
            if (connection != null && !greeted && System.nanoTime() - dialledAt > CONNECT_NANOS) {
                port.provesNothing();
                hangUp();
            } else if (connection == null && port.dials(System.nanoTime())) {
                dial();
            }
        }

        private void dial() {
            InetSocketAddress pinned = port.pinned();
            InetSocketAddress to = pinned != null ? pinned : new InetSocketAddress(address.host(), address.port());
            if (to.isUnresolved()) {
                return;
            }
            dialledAt = System.nanoTime();
            received.clear();
            try {
                SocketChannel opened = SocketChannel.open();
                connection = opened;
                opened.configureBlocking(false);
                opened.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
                opened.register(keys, opened.connect(to) ? SelectionKey.OP_READ : SelectionKey.OP_CONNECT, this);
            } catch (IOException e) {
                ended(e instanceof ConnectException);
            }
        }

        void proceed(SelectionKey key) {
            SocketChannel open = (SocketChannel) key.channel();
            try {
                if (key.isConnectable()) {
                    key.interestOps(open.finishConnect() ? SelectionKey.OP_READ : SelectionKey.OP_CONNECT);
                } else if (open.read(received) < 0) {
                    ended(false);
                } else if (received.position() > GREETING_BYTES) {
                    port.provesNothing();
                    hangUp();
                } else if (received.position() == GREETING_BYTES) {
                    String reachedAt = new String(received.array(), Long.BYTES, GREETING_BYTES - Long.BYTES, US_ASCII);
                    greeted = port.welcomed(
                            received.getLong(0), reachedAt.trim(), (InetSocketAddress) open.getRemoteAddress());
                    if (!greeted) {
                        hangUp();
                    }
                }
            } catch (IOException e) {
                ended(e instanceof ConnectException);
            }
        }

        private void ended(boolean refused) {
            boolean wasGreeted = greeted;
            hangUp();
            if (wasGreeted ? port.lost(System.nanoTime()) : port.failed(refused, System.nanoTime())) {
                dial();
            }
        }

        boolean hangUp() {
            closeQuietly(connection);
            connection = null;
            greeted = false;
            return true;
        }
    }
}
