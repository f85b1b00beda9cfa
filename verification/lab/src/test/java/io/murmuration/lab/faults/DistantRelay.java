package io.murmuration.lab.faults;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Passes TCP connections on with a delay in each direction. While it is cut, nothing answers. */
final class DistantRelay implements AutoCloseable {

    private final ServerSocket listener = new ServerSocket();
    private final InetSocketAddress target;
    private final Duration delay;
    private final Set<Closeable> open = ConcurrentHashMap.newKeySet();
    private volatile boolean cut;

    DistantRelay(InetSocketAddress front, InetSocketAddress target, Duration delay) throws IOException {
        this.target = target;
        this.delay = delay;
        listener.bind(front);
        start(this::accept);
    }

    void cut() {
        cut = true;
    }

    /** The connections have lost bytes, so they end. */
    void heal() {
        List<Closeable> broken = List.copyOf(open);
        broken.forEach(this::end);
        cut = false;
    }

    private static void start(Runnable work) {
        Thread thread = new Thread(work, "relay");
        thread.setDaemon(true);
        thread.start();
    }

    private void accept() {
        while (!listener.isClosed()) {
            Socket callee = new Socket();
            Socket caller = callee;
            try {
                caller = listener.accept();
                callee.connect(target, 2_000);
                pass(caller, callee);
                pass(callee, caller);
            } catch (IOException closedOrDown) {
                end(caller);
                end(callee);
            }
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the tasks do not fail
    private void pass(Socket from, Socket to) throws IOException {
        open.add(from);
        to.setTcpNoDelay(true);
        InputStream in = from.getInputStream();
        ScheduledExecutorService later = Executors.newSingleThreadScheduledExecutor();
        start(() -> {
            byte[] buffer = new byte[64 << 10];
            try {
                boolean lost = false;
                for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                    byte[] bytes = Arrays.copyOf(buffer, count);
                    lost |= cut;
                    if (!lost) {
                        later.schedule(() -> write(to, bytes), delay.toNanos(), TimeUnit.NANOSECONDS);
                    } else if (!cut) {
                        break;
                    }
                }
            } catch (IOException ended) {
                end(from);
            }
            later.schedule(() -> end(to), delay.toNanos(), TimeUnit.NANOSECONDS);
            later.shutdown();
        });
    }

    private void write(Socket to, byte[] bytes) {
        try {
            to.getOutputStream().write(bytes);
        } catch (IOException ended) {
            end(to);
        }
    }

    private void end(Closeable socket) {
        open.remove(socket);
        try {
            socket.close();
        } catch (IOException ignored) {
            // It is of no use any more.
        }
    }

    @Override
    public void close() {
        end(listener);
        open.forEach(this::end);
    }
}
