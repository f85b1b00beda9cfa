package io.murmuration.management.internal.http;

import com.sun.net.httpserver.HttpExchange;
import io.murmuration.security.internal.Daemons;
import java.io.ByteArrayInputStream;
import java.io.FilterInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The threads of the endpoint. A request has one from its first byte to the end of its response, so
 * a client that sends or reads slowly holds one all the time. It is cut off when others need its
 * place, and when its request has not arrived after {@link #ARRIVAL}. Thread-safe.
 *
 * <p>The JDK's server has a limit of its own for slow requests. It is not used, as it would count
 * for all servers of this process.
 */
final class RequestThreads implements Executor, AutoCloseable {

    /** Requests that arrive at once, TLS handshakes included. */
    static final int MAX_ARRIVING = 256;

    /** Health probes that are answered at once. They do not wait behind other requests. */
    private static final int MAX_PROBES = 16;

    private static final int MAX_UPLOADS = 16;

    /** How long a request may take to arrive. */
    static final Duration ARRIVAL = Duration.ofSeconds(10);

    /** How long a client may keep others waiting who need its place. */
    static final Duration SLOW = Duration.ofSeconds(3);

    private static final long LOOK_MILLIS = 500;
    private static final int PART = 1 << 16;

    /** Bodies that are read before the request takes a place. */
    private static final int SMALL = NodeRoutes.MOST_BODY_BYTES;

    /** What bounds the requests that are answered at once. Each kind has places of its own. */
    enum Place {
        PROBE,
        REQUEST,
        /** A request whose body is still arriving. */
        UPLOAD,
        STREAM
    }

    /** A part of a request that may wait for its client. */
    @FunctionalInterface
    private interface Exchanging {

        void run() throws IOException;
    }

    /** A request. Guarded by the lock of this object. */
    private static final class Turn {
        private final Thread thread = Thread.currentThread();
        private boolean arriving = true;
        private boolean waits = true;
        private boolean cut;
        private long sinceNanos;
        private @Nullable Place place;
    }

    /** The request of a thread, which belongs to one endpoint. */
    private static final ThreadLocal<Turn> CURRENT = new ThreadLocal<>();

    private final LongSupplier clock;
    private final ExecutorService workers;
    private final ScheduledExecutorService looking;
    private final Map<Place, Semaphore> free;
    private final Map<Place, Integer> most;
    private final Semaphore waiting = new Semaphore(MAX_ARRIVING);
    private final Set<Turn> turns = new HashSet<>();
    private int arriving;

    /**
     * @param requests that are answered at once, without event streams and health probes
     * @param streams that are open at once
     */
    RequestThreads(int requests, int streams, LongSupplier clock) {
        this.clock = clock;
        most = Map.of(
                Place.PROBE, MAX_PROBES, Place.REQUEST, requests, Place.UPLOAD, MAX_UPLOADS, Place.STREAM, streams);
        free = new EnumMap<>(Place.class);
        most.forEach((place, count) -> free.put(place, new Semaphore(count)));
        AtomicInteger numbers = new AtomicInteger();
        // The limits of this class bound the number of threads.
        workers = new ThreadPoolExecutor(
                0,
                Integer.MAX_VALUE,
                30,
                TimeUnit.SECONDS,
                new SynchronousQueue<>(),
                task -> Daemons.create("management-" + numbers.incrementAndGet(), task));
        looking = Executors.newSingleThreadScheduledExecutor(Daemons.named("management-clock"));
        var _ = looking.scheduleWithFixedDelay(this::look, LOOK_MILLIS, LOOK_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Runs what reads and answers a request. */
    @Override
    public void execute(Runnable request) {
        workers.execute(() -> {
            Turn turn = begin();
            try {
                request.run();
            } finally {
                end(turn);
            }
        });
    }

    private synchronized Turn begin() {
        Turn turn = new Turn();
        turn.sinceNanos = clock.getAsLong();
        if (arriving >= MAX_ARRIVING) {
            turns.stream()
                    .filter(other -> other.arriving && !other.cut)
                    .min((one, other) -> Long.signum(one.sinceNanos - other.sinceNanos))
                    .ifPresent(RequestThreads::cut);
        }
        turns.add(turn);
        arriving++;
        CURRENT.set(turn);
        return turn;
    }

    private synchronized void end(Turn turn) {
        CURRENT.remove();
        turns.remove(turn);
        hasArrived(turn);
        leave(turn);
        if (turn.cut) {
            Thread.interrupted();
        }
    }

    private void hasArrived(Turn turn) {
        if (turn.arriving) {
            turn.arriving = false;
            arriving--;
        }
    }

    /**
     * Reads the body of this thread's request if it is small, and notes when a larger one has
     * arrived.
     */
    void receive(HttpExchange exchange) throws IOException {
        InputStream body = exchange.getRequestBody();
        String announced = exchange.getRequestHeaders().getFirst("Content-Length");
        boolean isChunked = exchange.getRequestHeaders().containsKey("Transfer-Encoding");
        long length = announced == null ? 0 : Long.parseLong(announced);
        if (isChunked || length > SMALL) {
            exchange.setStreams(new Arrival(body, isChunked ? Long.MAX_VALUE : length), null);
            return;
        }
        if (length > 0) {
            exchange.setStreams(new ByteArrayInputStream(body.readNBytes((int) length)), null);
        }
        arrived();
    }

    /** A body that says when it has arrived. */
    private final class Arrival extends FilterInputStream {

        private long left;

        Arrival(InputStream body, long length) {
            super(body);
            left = length;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] into, int from, int length) throws IOException {
            int read = in.read(into, from, length);
            left -= Math.max(0, read);
            if (read < 0 || left == 0) {
                arrived();
            }
            return read;
        }
    }

    private synchronized void arrived() {
        Turn turn = CURRENT.get();
        if (turn != null) {
            hasArrived(turn);
            turn.waits = false;
        }
    }

    /**
     * Takes a place for the request of this thread until it ends, instead of the one it has. If
     * none becomes free, slow clients lose theirs. Returns false if there is none then.
     */
    boolean enter(Place kind) throws InterruptedException {
        Place wanted = kind == Place.REQUEST && CURRENT.get().arriving ? Place.UPLOAD : kind;
        if (!places(wanted).tryAcquire() && !waitFor(wanted)) {
            return false;
        }
        synchronized (this) {
            Turn turn = CURRENT.get();
            leave(turn);
            turn.place = wanted;
        }
        return true;
    }

    private boolean waitFor(Place wanted) throws InterruptedException {
        if (wanted == Place.STREAM || !waiting.tryAcquire()) {
            return makeRoom(wanted) && places(wanted).tryAcquire(1, TimeUnit.SECONDS);
        }
        try {
            return places(wanted).tryAcquire(SLOW.toMillis(), TimeUnit.MILLISECONDS)
                    || (makeRoom(wanted) && places(wanted).tryAcquire(1, TimeUnit.SECONDS));
        } finally {
            waiting.release();
        }
    }

    private Semaphore places(Place place) {
        return Objects.requireNonNull(free.get(place));
    }

    private void leave(Turn turn) {
        if (turn.place != null) {
            places(turn.place).release();
            turn.place = null;
        }
    }

    /** Returns how many places of a kind are taken. */
    int taken(Place place) {
        return Objects.requireNonNull(most.get(place)) - places(place).availablePermits();
    }

    /** Runs something that lasts as long as the client likes. */
    private void exchange(Exchanging part) throws IOException {
        Turn turn = CURRENT.get();
        if (turn == null || turn.waits) {
            part.run();
            return;
        }
        synchronized (this) {
            turn.sinceNanos = clock.getAsLong();
            turn.waits = true;
        }
        try {
            part.run();
        } finally {
            synchronized (this) {
                turn.waits = false;
            }
        }
    }

    /** Returns a stream to the client, which notes how long the client has taken nothing. */
    OutputStream watched(OutputStream out) {
        return new FilterOutputStream(out) {
            @Override
            public void write(byte[] bytes, int from, int length) throws IOException {
                for (int sent = 0; sent < length; sent += PART) {
                    int start = from + sent;
                    int next = Math.min(PART, length - sent);
                    exchange(() -> out.write(bytes, start, next));
                }
            }

            @Override
            public void flush() throws IOException {
                exchange(out::flush);
            }
        };
    }

    /**
     * Breaks the connection of this thread's request when it ends, so that the client does not take
     * what it has got for the whole response.
     */
    synchronized void breakOff() {
        Turn turn = CURRENT.get();
        if (turn != null) {
            cut(turn);
        }
    }

    /** Cuts off slow clients, so that they free their memory. */
    synchronized void makeRoom() {
        cutSlow(turn -> turn.place != null);
    }

    private synchronized boolean makeRoom(Place place) {
        return cutSlow(turn -> turn.place == place);
    }

    /** Returns false if no client of these has kept this node waiting for {@link #SLOW}. */
    private boolean cutSlow(Predicate<Turn> among) {
        long now = clock.getAsLong();
        List<Turn> slow = turns.stream()
                .filter(turn -> turn.waits && !turn.cut && now - turn.sinceNanos >= SLOW.toNanos())
                .filter(among)
                .toList();
        slow.forEach(RequestThreads::cut);
        return !slow.isEmpty();
    }

    /** Cuts off the clients whose requests have not arrived in time. */
    synchronized void look() {
        long now = clock.getAsLong();
        for (Turn turn : turns) {
            if (turn.arriving && !turn.cut && now - turn.sinceNanos >= ARRIVAL.toNanos()) {
                cut(turn);
            }
        }
    }

    /** An interrupted thread closes its connection as soon as it reads or writes. */
    private static void cut(Turn turn) {
        turn.cut = true;
        turn.thread.interrupt();
    }

    /** Ends all requests. */
    @Override
    public void close() {
        looking.shutdownNow();
        workers.shutdownNow();
        try {
            workers.awaitTermination(500, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
