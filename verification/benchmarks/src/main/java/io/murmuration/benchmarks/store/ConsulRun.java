package io.murmuration.benchmarks.store;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Measures a node with {@code --consul} beside a server of Consul. Both run from the start to the
 * end, and get their load in turn, so that a disturbance of the machine hardly affects the ratios.
 */
public final class ConsulRun {

    /** The name of Consul's own server, and of its program. */
    public static final String PEER = "consul";

    /** The instances of the services that are asked for. All other services have ten. */
    public static final List<Integer> SIZES = List.of(10, 100, 1000);

    /** The instances of these services, and of one more that changes while queries sleep. */
    public static final int LEAST_INSTANCES = 1120;

    private static final String OTHER = "other-0";
    private static final List<Integer> IN_FLIGHT = List.of(1, 16);
    private static final int REGISTERING = 16;

    /** Changes in a window. Their number is even, so that all checks pass afterwards. */
    private static final int CHANGES = 10;

    /** A server gets this long to take a query, and to finish a change. */
    private static final long SETTLE_MILLIS = 30;

    /** What a value says, which decides its limit. */
    public enum Kind {
        RATE,
        TIME,
        /** Threads that were started while queries waited. */
        THREADS,
        /** Queries that were answered without a change of their service. */
        WOKEN,
        /** It has no limit. */
        OTHER
    }

    /** One value of a contender. Values with the same label and window are compared. */
    public record Sample(Kind kind, String label, String contender, int window, double value) {}

    /** What is measured. */
    public record Steps(int instances, int queries, int warmUps, int windows, Duration window) {}

    @FunctionalInterface
    private interface Work<T> {
        T on(HttpConnection connection) throws IOException;
    }

    @FunctionalInterface
    private interface Part {
        void at(ConsulServer server) throws IOException, InterruptedException;
    }

    private final Steps steps;
    private final Consumer<String> progress;
    private final List<ConsulServer> servers = new ArrayList<>();
    private final List<Sample> samples = new ArrayList<>();

    /** Negative during the warm-up. */
    private int window;

    /** Prepares a run. {@code progress} receives lines about what is being done. */
    public ConsulRun(Steps steps, Consumer<String> progress) {
        this.steps = steps;
        this.progress = line -> progress.accept("consul: " + line);
    }

    /** Returns what to install, if Consul is not there. */
    public static Optional<String> missing() {
        return Programs.find(PEER).isPresent()
                ? Optional.empty()
                : Optional.of("no consul on the PATH: conda-forge has it, and --peers none does without");
    }

    /**
     * Measures. The servers' folders stay.
     *
     * @param launcher starts our node; null for the launcher of this checkout
     * @throws IOException if a request has failed, or an answer was wrong
     */
    public List<Sample> run(Home home, @Nullable Path launcher, boolean withPeer)
            throws IOException, InterruptedException {
        try (Children children = new Children()) {
            Path work = home.freshWork("consul");
            FreePorts ports = new FreePorts();
            Path program = Objects.requireNonNullElse(launcher, home.launcher());
            servers.add(ConsulServer.ours(program, work.resolve(Contenders.OURS), ports, children));
            if (withPeer) {
                servers.add(ConsulServer.consul(work.resolve(PEER), ports, children));
            }
            inTurn(this::fill);
            for (window = -steps.warmUps(); window < steps.windows(); window++) {
                progress.accept(window < 0 ? "warm-up" : "window " + (window + 1) + " of " + steps.windows());
                for (int size : SIZES) {
                    for (int inFlight : IN_FLIGHT) {
                        inTurn(server -> read(server, size, inFlight));
                    }
                    inTurn(server -> change(server, size));
                }
                inTurn(this::crowd);
            }
        }
        return List.copyOf(samples);
    }

    private void inTurn(Part part) throws IOException, InterruptedException {
        List<ConsulServer> order = new ArrayList<>(servers);
        Collections.rotate(order, window);
        for (ConsulServer server : order) {
            part.at(server);
        }
    }

    private void fill(ConsulServer server) throws IOException, InterruptedException {
        server.await("GET /v1/catalog/nodes", 1);
        progress.accept(server.name() + " runs as " + server.process().pid() + ", and gets its instances");
        List<String> all = new ArrayList<>();
        for (int size : SIZES) {
            for (int number = 0; number < size; number++) {
                all.add(registration(service(size), number));
            }
        }
        for (int other = 0; all.size() < steps.instances(); other++) {
            all.add(registration("other-" + other / 10, other % 10));
        }
        AtomicInteger next = new AtomicInteger();
        long begun = System.nanoTime();
        together(server, REGISTERING, connection -> {
            for (int i = next.getAndIncrement(); i < all.size(); i = next.getAndIncrement()) {
                connection.ask("PUT /v1/agent/service/register", all.get(i));
            }
            return true;
        });
        // The node has a check, too.
        server.await("GET /v1/health/state/passing", all.size() + 1);
        add(Kind.OTHER, "s to register " + all.size() + " instances", server, (System.nanoTime() - begun) / 1e9);
    }

    private static String registration(String service, int number) {
        return "{\"Name\":\"" + service + "\",\"ID\":\"" + service + "-" + number + "\",\"Address\":\"127.0.0.1\","
                + "\"Port\":" + (30_000 + number) + ",\"Tags\":[\"blue\",\"v1\"],\"Meta\":{\"team\":\"shop\"},"
                + "\"Check\":{\"TTL\":\"1h\",\"Status\":\"passing\"}}";
    }

    private void read(ConsulServer server, int size, int inFlight) throws IOException, InterruptedException {
        server.await(query(size), size);
        // Two requests in turn, so that a server cannot just repeat its last answer.
        List<String> queries = List.of(query(size), query(size).replace("?passing", ""));
        long begun = System.nanoTime();
        List<Long> nanos = new ArrayList<>();
        together(server, inFlight, connection -> {
                    List<Long> own = new ArrayList<>();
                    for (long now = System.nanoTime();
                            own.isEmpty() || now - begun < steps.window().toNanos(); ) {
                        long sent = now;
                        connection.ask(queries.get(own.size() % queries.size()), "");
                        now = System.nanoTime();
                        own.add(now - sent);
                    }
                    return own;
                })
                .forEach(nanos::addAll);
        double seconds = (System.nanoTime() - begun) / 1e9;
        String of = ", " + size + " instances, " + inFlight + " in flight";
        add(Kind.RATE, "answers/s" + of, server, nanos.size() / seconds);
        // Under load, a server gets a low median by letting some clients wait, which the p99 shows.
        add(inFlight == 1 ? Kind.TIME : Kind.OTHER, "p50 ms" + of, server, millis(nanos, 0.5));
        add(Kind.TIME, "p99 ms" + of, server, millis(nanos, 0.99));
    }

    /** One query waits, while a check of its service fails and passes again. */
    private void change(ConsulServer server, int size) throws IOException, InterruptedException {
        List<Long> nanos = new ArrayList<>();
        try (HttpConnection writer = server.connect();
                HttpConnection reader = server.connect()) {
            long index = reader.ask(query(size), "");
            for (int change = 0; change < CHANGES; change++) {
                boolean fails = change % 2 == 0;
                reader.send(query(size, index), "");
                Thread.sleep(SETTLE_MILLIS);
                long begun = System.nanoTime();
                writer.send(report(service(size), fails), "");
                index = reader.receive();
                nanos.add(System.nanoTime() - begun);
                writer.receive();
                expect(server, reader, fails ? size - 1 : size);
            }
        }
        add(Kind.TIME, "ms until a query sees a change, " + size + " instances", server, millis(nanos, 0.5));
    }

    /** Many queries wait, while first another service changes, and then theirs. */
    private void crowd(ConsulServer server) throws IOException, InterruptedException {
        int size = SIZES.get(0);
        List<HttpConnection> readers = new ArrayList<>();
        try (HttpConnection writer = server.connect()) {
            long index = writer.ask(query(size), "");
            long threads = server.threads();
            while (readers.size() < steps.queries()) {
                readers.add(server.connect());
                readers.get(readers.size() - 1).send(query(size, index), "");
            }
            Thread.sleep(SETTLE_MILLIS + steps.queries() / 2);
            for (int change = 0; change < CHANGES; change++) {
                writer.ask(report(OTHER, change % 2 == 0), "");
                Thread.sleep(SETTLE_MILLIS);
            }
            String many = steps.queries() + " queries";
            add(Kind.THREADS, "more threads while " + many + " wait", server, (double)
                    Math.max(0, server.threads() - threads));
            int woken = 0;
            for (HttpConnection reader : readers) {
                if (reader.isAnswered()) {
                    woken++;
                    reader.send(query(size, reader.receive()), "");
                }
            }
            add(Kind.WOKEN, "of " + many + ", woken by another service", server, woken);
            long begun = System.nanoTime();
            writer.send(report(service(size), true), "");
            for (HttpConnection reader : readers) {
                reader.receive();
            }
            add(Kind.TIME, "ms until " + many + " see a change", server, (System.nanoTime() - begun) / 1e6);
            writer.receive();
            for (HttpConnection reader : readers) {
                expect(server, reader, size - 1);
            }
            writer.ask(report(service(size), false), "");
        } finally {
            for (HttpConnection reader : readers) {
                reader.close();
            }
        }
    }

    private static void expect(ConsulServer server, HttpConnection reader, int instances) throws IOException {
        int found = ConsulServer.elements(reader);
        if (found != instances) {
            throw new IOException(server.name() + " answers with " + found + " instances, not with " + instances);
        }
    }

    private static String service(int size) {
        return "of-" + size;
    }

    private static String query(int size) {
        return "GET /v1/health/service/" + service(size) + "?passing";
    }

    private static String query(int size, long index) {
        return query(size) + "&index=" + index;
    }

    private static String report(String service, boolean fails) {
        return "PUT /v1/agent/check/" + (fails ? "fail" : "pass") + "/service:" + service + "-0";
    }

    /** Does the work on several connections at once, each with a thread. */
    private static <T> List<T> together(ConsulServer server, int connections, Work<T> work)
            throws IOException, InterruptedException {
        Callable<T> one = () -> {
            try (HttpConnection connection = server.connect()) {
                return work.on(connection);
            }
        };
        ExecutorService threads = Executors.newFixedThreadPool(connections);
        try {
            List<T> results = new ArrayList<>();
            for (Future<T> result : threads.invokeAll(Collections.nCopies(connections, one))) {
                results.add(result.get());
            }
            return results;
        } catch (ExecutionException e) {
            throw new IOException(server.name() + ": " + e.getMessage(), e);
        } finally {
            threads.shutdownNow();
        }
    }

    private static double millis(List<Long> nanos, double quantile) {
        Collections.sort(nanos);
        return nanos.get((int) Math.ceil(quantile * nanos.size()) - 1) / 1e6;
    }

    private void add(Kind kind, String label, ConsulServer server, double value) {
        if (window >= 0) {
            samples.add(new Sample(kind, label, server.name(), window, value));
            progress.accept(String.format(Locale.ROOT, "%s, %s: %,.2f", server.name(), label, value));
        }
    }
}
