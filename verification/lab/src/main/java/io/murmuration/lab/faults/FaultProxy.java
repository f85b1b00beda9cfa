package io.murmuration.lab.faults;

import io.murmuration.consensus.wire.LinkCodec;
import io.murmuration.consensus.wire.LinkFrame;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * A TCP proxy in front of one node. Each connection starts with a greeting that has the name of the
 * sender, so single links can be cut, also in one direction. While the node is down the proxy is
 * closed, and connections are refused.
 */
final class FaultProxy implements AutoCloseable {

    private static final int BUFFER_BYTES = 64 << 10;
    private static final int CONNECT_MILLIS = 2_000;
    private static final int MAX_TRIES = 100;
    private static final long PAUSE_NANOS = 100_000_000;

    private final String node;
    private final InetSocketAddress front;
    private final InetSocketAddress back;
    private final Links links;
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();
    private @Nullable ServerSocket listener;

    FaultProxy(String node, int frontPort, int backPort, Links links) {
        this.node = node;
        this.links = links;
        front = new InetSocketAddress(InetAddress.getLoopbackAddress(), frontPort);
        back = new InetSocketAddress(InetAddress.getLoopbackAddress(), backPort);
    }

    /** Returns the advertised address of the node. */
    String endpoint() {
        return front.getAddress().getHostAddress() + ":" + front.getPort();
    }

    /** Opens the proxy. */
    void up() throws IOException {
        ServerSocket socket = bound();
        listener = socket;
        start("accept", () -> accept(socket));
    }

    private ServerSocket bound() throws IOException {
        for (int tries = 1; ; tries++) {
            ServerSocket socket = new ServerSocket();
            try {
                socket.setReuseAddress(true);
                socket.bind(front);
                return socket;
            } catch (BindException taken) {
                socket.close();
                if (tries == MAX_TRIES) {
                    throw taken;
                }
                // The port is free when the accepting thread has noticed the close.
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        }
    }

    /** Closes the port and all connections. */
    @Override
    public void close() {
        closeQuietly(listener);
        open.forEach(FaultProxy::closeQuietly);
    }

    private void start(String what, Runnable task) {
        Thread thread = new Thread(task, "proxy-" + node + "-" + what);
        thread.setDaemon(true);
        thread.start();
    }

    private void accept(ServerSocket socket) {
        while (!socket.isClosed()) {
            try {
                Socket caller = socket.accept();
                open.add(caller);
                start("in", () -> serve(caller));
            } catch (IOException e) {
                // The proxy was closed, which ends the loop, or the client disconnected.
            }
        }
    }

    private void serve(Socket caller) {
        try (Socket target = new Socket()) {
            caller.setTcpNoDelay(true);
            target.setTcpNoDelay(true);
            DataInputStream in = new DataInputStream(caller.getInputStream());
            byte[] greeting = frame(in);
            String name = sender(greeting);
            if (!links.pass(name, node)) {
                return;
            }
            target.connect(back, CONNECT_MILLIS);
            open.add(target);
            OutputStream out = target.getOutputStream();
            out.write(ByteBuffer.allocate(LinkCodec.PREFIX_BYTES + greeting.length)
                    .putInt(greeting.length)
                    .put(greeting)
                    .array());
            start("out", () -> {
                pump(target, caller, node, name);
                closeQuietly(caller);
                closeQuietly(target);
            });
            pump(caller, target, name, node);
            open.remove(target);
        } catch (IOException e) {
            // The connection was closed.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            closeQuietly(caller);
            open.remove(caller);
        }
    }

    private static byte[] frame(DataInputStream in) throws IOException {
        int length = in.readInt();
        if (length < 1 || length > LinkCodec.GREETING_BYTES_MAX) {
            throw new IOException("a connection began with a frame of " + length + " bytes");
        }
        return in.readNBytes(length);
    }

    private static String sender(byte[] frame) throws IOException {
        try {
            return new LinkCodec().decode(ByteBuffer.wrap(frame)) instanceof LinkFrame.Greeting greeting
                    ? greeting.node()
                    : "?";
        } catch (IllegalArgumentException e) {
            throw new IOException("a connection did not begin with a greeting", e);
        }
    }

    private void pump(Socket from, Socket to, String sender, String receiver) {
        byte[] buffer = new byte[BUFFER_BYTES];
        try {
            InputStream in = from.getInputStream();
            OutputStream out = to.getOutputStream();
            int read = in.read(buffer);
            while (read >= 0 && links.pass(sender, receiver)) {
                out.write(buffer, 0, read);
                read = in.read(buffer);
            }
        } catch (IOException e) {
            // The connection was closed.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void closeQuietly(@Nullable AutoCloseable what) {
        try {
            if (what != null) {
                what.close();
            }
        } catch (Exception e) {
            // It is not used any more.
        }
    }
}
