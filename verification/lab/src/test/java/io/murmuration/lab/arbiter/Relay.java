package io.murmuration.lab.arbiter;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** Passes connections on to a port of the loopback address, and breaks or stalls them. */
final class Relay implements AutoCloseable {

    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final int target;
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();
    private final Set<Socket> vanished = ConcurrentHashMap.newKeySet();
    private final AtomicLong answerBytes = new AtomicLong(Long.MAX_VALUE);
    private volatile CompletableFuture<Boolean> flowing = CompletableFuture.completedFuture(true);
    private volatile boolean cut;

    Relay(int target) throws IOException {
        this.target = target;
        start(this::accept);
    }

    int port() {
        return listener.getLocalPort();
    }

    /** Closes all connections, and each new one. */
    void cut() {
        cut = true;
        open.forEach(this::end);
    }

    /** Closes each connection once the server has sent so many more bytes. */
    void cutAfter(long bytes) {
        answerBytes.set(bytes);
    }

    /** Keeps what is sent, until {@link #heal} delivers it. */
    void stall() {
        flowing = new CompletableFuture<>();
    }

    /** Lets the open connections fall silent for good, as if their host had lost its power. */
    void vanish() {
        vanished.addAll(open);
    }

    void heal() {
        cut = false;
        answerBytes.set(Long.MAX_VALUE);
        flowing.complete(true);
    }

    /** Returns whether the server has closed all connections. */
    boolean isIdle() {
        return open.isEmpty();
    }

    private static void start(Runnable work) {
        Thread thread = new Thread(work, "relay");
        thread.setDaemon(true);
        thread.start();
    }

    private void accept() {
        while (!listener.isClosed()) {
            try {
                Socket client = listener.accept();
                if (cut) {
                    client.close();
                    continue;
                }
                open.add(client);
                Socket server = new Socket(InetAddress.getLoopbackAddress(), target);
                open.add(server);
                start(() -> pass(client, server, false));
                start(() -> {
                    pass(server, client, true);
                    end(client);
                    end(server);
                });
            } catch (IOException closed) {
                cut();
            }
        }
    }

    private void pass(Socket from, Socket to, boolean answers) {
        byte[] buffer = new byte[16 << 10];
        try {
            to.setTcpNoDelay(true);
            int read = from.getInputStream().read(buffer);
            while (read >= 0 && flowing.join() && (!answers || answerBytes.addAndGet(-read) >= 0)) {
                to.getOutputStream().write(buffer, 0, vanished.contains(to) ? 0 : read);
                read = from.getInputStream().read(buffer);
            }
            to.shutdownOutput();
        } catch (IOException broken) {
            end(to);
        }
    }

    private void end(Socket socket) {
        try {
            socket.close();
        } catch (IOException broken) {
            // Nobody uses it again.
        }
        open.remove(socket);
    }

    @Override
    public void close() throws IOException {
        listener.close();
        heal();
        cut();
    }
}
